//! Groups the findings of a run into incidents.

use crate::RunRequest;
use domain::{Filings, Finding, FindingId, Incident};
use incidents::grouping::{Benign, Escalations, group_with};
use incidents::investigation::Investigation;
use incidents::{IncidentId, IncidentList, combine};
use pipeline::adapters::examples::ExampleStore;
use report::evidence::add_techniques;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The groups of findings that make up one incident.
struct IncidentParts {
    /// The position of the first group in the run's own order.
    rank: usize,
    groups: Vec<Incident>,
}

/// The findings of a run, with their escalations.
pub struct Grouping<'a> {
    pub by_id: BTreeMap<FindingId, &'a Finding>,
    findings: &'a [Finding],
    filings: &'a Filings,
    escalations: Escalations,
    /// The incidents, as they are without a store.
    pub groups: Vec<Incident>,
}

impl<'a> Grouping<'a> {
    pub fn new(findings: &'a [Finding], filings: &'a Filings, request: &RunRequest) -> Self {
        let all: Vec<&Finding> = findings.iter().collect();
        let chains = &request.rules.chains;
        let mut escalations = Escalations::new(&all, filings, chains, &Benign::default());
        escalations.background_severity = request.background_severity;

        let by_id = findings.iter().map(|finding| (finding.id, finding)).collect();
        let groups = group_with(findings, filings, &escalations);
        Self { by_id, findings, filings, escalations, groups }
    }

    pub fn is_background(&self, incident: &Incident) -> bool {
        incident.findings.iter().all(|id| self.escalations.is_background(self.by_id[id]))
    }

    /// Joins the findings that arose during the visits of these investigations.
    pub fn follow_visits(&mut self, investigations: &[&Investigation]) {
        let all: Vec<&Finding> = self.findings.iter().collect();
        if self.escalations.follow_visits(&all, self.filings, investigations) {
            self.groups = group_with(self.findings, self.filings, &self.escalations);
        }
    }

    /// Returns the incidents, each with the techniques of all rules that matched. They follow the
    /// `filed` incidents of the store, which an analyst may have merged or separated.
    pub fn into_incidents(self, examples: &ExampleStore, filed: &IncidentList) -> Vec<Incident> {
        let Self { by_id, filings, escalations, groups, .. } = self;
        let stored = filed
            .incidents
            .iter()
            .flat_map(|incident| incident.findings().map(|id| (id, incident.id)));
        let stored: BTreeMap<FindingId, IncidentId> = stored.collect();

        let group = |findings: &[Finding]| group_with(findings, filings, &escalations);
        // Each of the run's groups is divided by the stored incident of its findings, and the parts
        // with the same incident ID are then combined.
        let mut members = BTreeMap::<Option<IncidentId>, IncidentParts>::new();
        for (rank, whole) in groups.into_iter().enumerate() {
            // A finding that is not stored follows the first one of its group that is.
            let own = || whole.findings.iter().filter_map(|id| by_id.get(id).copied());
            let first = own().find_map(|finding| stored.get(&finding.id).copied());
            let default = first.or_else(|| IncidentId::for_findings(own()));
            let mut parts = BTreeMap::<_, Vec<Finding>>::new();
            for finding in own() {
                let id = stored.get(&finding.id).copied().or(default);
                parts.entry(id).or_default().push(finding.clone());
            }

            // Only a group that the store has divided needs to be grouped again.
            let mut whole = (parts.len() == 1).then_some(whole);
            for (id, part) in parts {
                let groups = whole.take().map_or_else(|| group(&part), |whole| vec![whole]);
                let entry = members.entry(id).or_insert(IncidentParts { rank, groups: Vec::new() });
                entry.groups.extend(groups);
            }
        }

        let describe =
            |(id, IncidentParts { rank, groups }): (Option<IncidentId>, IncidentParts)| {
                let mut incident = Incident { id: id?.into(), ..combine(groups)? };
                for id in incident.findings.clone() {
                    add_techniques(&mut incident, examples.get(id).iter());
                }
                Some((rank, incident))
            };
        let mut all: Vec<_> = members.into_iter().filter_map(describe).collect();
        all.sort_by_key(|(rank, incident)| (Reverse(incident.severity), *rank));
        all.into_iter().map(|(_, incident)| incident).collect()
    }
}
