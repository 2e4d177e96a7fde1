//! Derives incidents from the findings and the records: all at once, or those that a
//! [`Tracker`](crate::Tracker) selects.
//!
//! An incident of only noise is folded out of the queue.
//!
//! The *journal* arranges the records into one *log* per incident. A *group* is a set of related
//! findings as detection computes it, without a stable ID, and its *key* identifies what they have
//! in common.

use crate::filing::{Filer, Findings, key};
use crate::grouping::{self, FindingGroup, MAX_REASONS, Precedence};
use crate::journal::{Journal, Log};
use crate::party_lists;
use crate::record::{Change, ClosingReason, Entry, Record};
use crate::risk::peak_score;
use crate::settings::Settings;
use crate::triage::{self, Triage, assignee, label, status};
use crate::view::rank;
use crate::{
    Annotations, Assessment, Details, IncidentId, IncidentList, IncidentRecord, Investigated,
    RecordKey, Records, Snapshot,
};
use coordination::clock::Stamp;
use coordination::findings::{ReplicatedFinding, TriageStatus};
use domain::limits::MAX_FINDING_INDICATORS;
use domain::{Classification, Filings, Finding, FindingId, Incident, Text};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Some incidents, with all that their histories and the actions on them need.
#[derive(Debug, Default)]
pub struct Derivation {
    pub list: IncidentList,
    pub assessment: Assessment,
    /// The records that filing has added. The list already reflects them.
    pub changes: Vec<Record>,
    pub(crate) records: Records,
    pub(crate) journal: Journal,
    pub(crate) triage: Triage,
    /// The incidents that are derived elsewhere, although an entry in `records` names them.
    foreign: BTreeSet<IncidentId>,
}

/// The findings of one incident.
#[derive(Default)]
struct Members {
    open_groups: Vec<Incident>,
    closed: Vec<FindingId>,
}

/// Findings that are divided by the keys of their incidents. Noise is divided apart from the rest,
/// so that an attack on a noisy host opens a new incident.
#[derive(Default)]
pub(crate) struct Partition<'a> {
    pub rest: Vec<FindingGroup<'a>>,
    pub noise: Vec<FindingGroup<'a>>,
}

impl<'a> Partition<'a> {
    pub(crate) fn new(
        findings: impl Iterator<Item = &'a Finding>,
        filings: &Filings,
        assessment: &Assessment,
    ) -> Self {
        let (noise, rest): (Vec<_>, Vec<_>) =
            findings.partition(|finding| assessment.is_noise(finding.id));
        let partition = |part: &[_]| grouping::partition(part, filings, &assessment.escalations);
        Self { rest: partition(&rest), noise: partition(&noise) }
    }

    fn describe(self, filings: &Filings, assessment: &Assessment) -> Vec<Incident> {
        let describe = |groups| grouping::describe(groups, filings, &assessment.escalations);
        [self.rest, self.noise].into_iter().flat_map(describe).collect()
    }
}

impl Derivation {
    /// Files the findings that need it, with `stamp`, and derives all incidents.
    pub fn new(
        all: &[ReplicatedFinding],
        filings: &Filings,
        records: Records,
        stamp: Stamp,
    ) -> Self {
        Self::with_settings(all, filings, Settings::default(), records, stamp)
    }

    /// Like [`Self::new`], with the settings of a cluster.
    pub fn with_settings(
        all: &[ReplicatedFinding],
        filings: &Filings,
        settings: Settings<'_>,
        records: Records,
        stamp: Stamp,
    ) -> Self {
        let triage: Triage =
            all.iter().filter_map(|record| Some((record.id, record.triage()?.clone()))).collect();
        let converted: Vec<Finding> = all.iter().map(ReplicatedFinding::to_finding).collect();
        let findings: Findings<'_> =
            converted.iter().map(|finding| (finding.id, finding)).collect();
        let listed: Vec<&Finding> = findings.values().copied().collect();

        let investigations: Vec<_> = records.investigations().collect();
        let assessment =
            Assessment::new(&listed, &listed, filings, &triage, &investigations, settings);
        let open = listed.iter().copied().filter(|finding| triage::is_open(&triage, finding.id));
        let partition = Partition::new(open, filings, &assessment);

        let mut whole = Self::of_records(records, triage, assessment, BTreeSet::new());
        whole.derive(&findings, partition, filings, settings, stamp);
        whole.list.arrange(stamp.wall);
        whole.assessment.index_risk(&listed, filings, &whole.triage, &whole.records, stamp.wall);
        whole
    }

    /// Returns a derivation that has no incidents yet.
    pub(crate) fn of_records(
        records: Records,
        triage: Triage,
        assessment: Assessment,
        foreign: BTreeSet<IncidentId>,
    ) -> Self {
        let mut derivation = Self { records, triage, assessment, foreign, ..Self::default() };
        derivation.read_journal();
        derivation
    }

    fn read_journal(&mut self) {
        self.journal = Journal::new(&self.records);
        self.journal.logs.retain(|id, _| !self.foreign.contains(id));
    }

    /// Files `findings`, whose open ones are in `partition`, and lists their incidents in no
    /// particular order.
    pub(crate) fn derive(
        &mut self,
        findings: &Findings<'_>,
        partition: Partition<'_>,
        filings: &Filings,
        settings: Settings<'_>,
        stamp: Stamp,
    ) {
        let groups = partition.describe(filings, &self.assessment);
        let is_unfiled =
            |id: &FindingId| !self.is_open(*id) && self.records.membership(*id).is_none();
        let unfiled: Vec<FindingId> = findings.keys().copied().filter(is_unfiled).collect();
        let unfiled_groups = self.regroup(&unfiled, findings, filings);
        self.file(findings, &groups, &unfiled_groups, stamp);

        // New evidence overturns an analyst's closing or containment, which the history records.
        let overtaken = self.reopenings().chain(self.failed_containments(findings));
        self.apply(overtaken.collect());

        self.list.incidents = self.incidents(findings, groups, filings);
        if settings.records_growth {
            self.apply(self.growths(findings, stamp));
        }

        // Apply the severities that analysts chose. A lowered one lapses with new evidence.
        let lapses = self.override_severities(findings);
        self.apply(lapses);
    }

    pub fn into_snapshot(self) -> Snapshot {
        Snapshot { list: self.list, assessment: self.assessment }
    }

    /// Files the groups of open findings, and those of closed findings that were never filed.
    fn file(
        &mut self,
        findings: &Findings<'_>,
        open: &[Incident],
        closed: &[Incident],
        stamp: Stamp,
    ) {
        let mut filer = Filer::new(&self.records, &self.journal, findings, stamp);
        filer.file_closed(closed);
        let is_background =
            |group: &Incident| self.precedence(group, findings) == Precedence::Background;
        filer.file(open, self.triage.keys().copied(), is_background);
        self.apply(filer.changes);

        // Only now is it known which incidents are left without findings.
        let mut filer = Filer::new(&self.records, &self.journal, findings, stamp);
        filer.adopt_empty();
        self.apply(filer.changes);
    }

    fn precedence(&self, incident: &Incident, findings: &Findings<'_>) -> Precedence {
        self.assessment.escalations.precedence(incident.findings.iter().map(|id| findings[id]))
    }

    /// Merges derived records, and remembers those that changed anything for the caller to store.
    fn apply(&mut self, changes: Vec<Record>) {
        let changes = self.records.changes(changes);
        if !changes.is_empty() {
            self.records.merge(changes.iter().cloned());
            self.read_journal();
            self.changes.extend(changes);
        }
    }

    pub(crate) fn is_open(&self, finding: FindingId) -> bool {
        triage::is_open(&self.triage, finding)
    }

    /// Returns the digest of the records, including [`Self::changes`].
    pub fn digest(&self) -> u64 {
        self.records.digest()
    }

    pub(crate) fn incident_of(&self, finding: FindingId) -> IncidentId {
        match self.records.membership(finding) {
            Some(incident) => self.journal.leader(incident.val),
            // A full store takes no new memberships, but the finding must still be shown.
            None => IncidentId::first(finding),
        }
    }

    fn regroup(
        &self,
        ids: &[FindingId],
        findings: &Findings<'_>,
        filings: &Filings,
    ) -> Vec<Incident> {
        let selected = ids.iter().map(|id| findings[id]);
        Partition::new(selected, filings, &self.assessment).describe(filings, &self.assessment)
    }

    /// Sorts the open `groups` and the closed findings by incident. A group that spans several
    /// incidents is grouped again within each.
    fn members(
        &self,
        findings: &Findings<'_>,
        groups: Vec<Incident>,
        filings: &Filings,
    ) -> BTreeMap<IncidentId, Members> {
        let mut members = BTreeMap::<IncidentId, Members>::new();
        for group in groups {
            let mut parts = BTreeMap::<IncidentId, Vec<FindingId>>::new();
            for &finding in &group.findings {
                parts.entry(self.incident_of(finding)).or_default().push(finding);
            }

            if parts.len() == 1
                && let Some(&id) = parts.keys().next()
            {
                members.entry(id).or_default().open_groups.push(group);
                continue;
            }
            for (id, part) in parts {
                let regrouped = self.regroup(&part, findings, filings);
                members.entry(id).or_default().open_groups.extend(regrouped);
            }
        }

        for finding in findings.keys().filter(|id| !self.is_open(**id)) {
            members.entry(self.incident_of(*finding)).or_default().closed.push(*finding);
        }
        members
    }

    fn incidents(
        &self,
        findings: &Findings<'_>,
        groups: Vec<Incident>,
        filings: &Filings,
    ) -> Vec<IncidentRecord> {
        let mut aliases = BTreeMap::<IncidentId, Vec<IncidentId>>::new();
        for (alias, leader) in &self.journal.leaders {
            aliases.entry(*leader).or_default().push(*alias);
        }

        let mut incidents = Vec::new();
        for (id, Members { open_groups, closed }) in self.members(findings, groups, filings) {
            // The summary covers the closed findings only if there are no others.
            let (groups, closed) = if open_groups.is_empty() {
                (self.regroup(&closed, findings, filings), Vec::new())
            } else {
                (open_groups, closed)
            };
            let aliases = aliases.remove(&id).unwrap_or_default();
            let Some(mut record) = self.describe(id, groups, closed, aliases) else { continue };

            let summarized = record.summary.findings.iter().map(|id| findings[id]);
            record.risk = peak_score(summarized, filings, &self.assessment.escalations);
            record.details = self.details(&record, findings);
            incidents.push(record);
        }
        incidents
    }

    fn details(&self, incident: &IncidentRecord, findings: &Findings<'_>) -> Details {
        let escalations = &self.assessment.escalations;
        let log = self.journal.logs.get(&incident.id);
        let filed = incident.findings().filter_map(|id| self.records.membership(id));
        let last_filed_at = filed.map(|filed| filed.marker.stamp.wall).max();
        let is_handled = log.is_some_and(Log::is_handled)
            || incident.findings().any(|id| self.triage.contains_key(&id));

        Details {
            precedence: self.precedence(&incident.summary, findings),
            is_background: incident.findings().all(|id| escalations.is_background(findings[&id])),
            untouched_since: last_filed_at.filter(|_| !is_handled),
            tickets: log.map(Log::tickets).unwrap_or_default(),
            runs: log.map(Log::runs).unwrap_or_default(),
            is_settled: false,
        }
    }
    /// Builds an incident's record, except for its risk, its details and its predecessor.
    fn describe(
        &self,
        id: IncidentId,
        mut groups: Vec<Incident>,
        closed_findings: Vec<FindingId>,
        aliases: Vec<IncidentId>,
    ) -> Option<IncidentRecord> {
        // A group that an analyst opened by hand takes the analyst's title.
        for group in &mut groups {
            crate::manual::retitle(group);
        }

        let empty = Log::default();
        let log = self.journal.logs.get(&id).unwrap_or(&empty);
        let keys: BTreeSet<IncidentId> = log.keys().chain(groups.iter().filter_map(key)).collect();
        let mut summary = Incident { id: id.into(), ..combine(groups)? };
        let investigation = (log.investigation.clone())
            .map(|latest| Investigated { result: latest.val, stamp: latest.marker });
        if let Some(Investigated { result, .. }) = &investigation {
            result.add_parties_to(&mut summary);
        }

        let states = || summary.findings.iter().map(|finding| self.triage.get(finding));
        // The findings are all open or all closed, and one in progress speaks for the others.
        let status = states().map(status).max()?;
        let is_closed = status == TriageStatus::Closed;
        let mut assignees: BTreeSet<Text> =
            log.assignee().read().val.into_iter().flatten().collect();
        if assignees.is_empty() {
            assignees.extend(states().filter_map(assignee).cloned());
        }

        let times = |is_wanted: fn(&Change) -> bool| {
            let entries = log.entries.iter().filter(move |entry| is_wanted(&entry.change));
            entries.map(|entry| entry.stamp.wall)
        };
        let opened_at = times(|change| matches!(change, Change::Opened { .. })).next();
        let action_times =
            times(|change| matches!(change, Change::Status { .. } | Change::Assigned { .. }));
        let triage_times = || {
            states()
                .flatten()
                .filter_map(|state| state.status.stamp().or(state.last_stamp()))
                .map(|stamp| stamp.wall)
        };

        let reason = closing_reason(&log.entries, states().find_map(label));
        let noise = summary.findings.iter().copied().filter(|id| self.assessment.is_noise(*id));
        let comments = log.comments.iter().filter(|comment| comment.text.val.is_some());
        let escalations =
            summary.findings.iter().filter_map(|id| self.assessment.escalations.get(*id));
        let chains = escalations.filter_map(|escalation| escalation.chain.clone()).collect();
        Some(IncidentRecord {
            risk: 0.0,
            relevance: self.assessment.relevance(&summary.findings),
            noise: noise.filter(|_| !is_closed).collect(),
            id,
            aliases,
            keys: keys.into_iter().collect(),
            previous: None,
            status,
            assignees: assignees.into_iter().collect(),
            closing_reason: reason.filter(|_| is_closed),
            opened_at: opened_at.unwrap_or(summary.first_seen),
            acknowledged_at: action_times.chain(triage_times()).min(),
            contained_at: log.contained_at().map(|stamp| stamp.wall),
            closed_at: triage_times().max().filter(|_| is_closed),
            comments: comments.count() as u64,
            summary,
            closed_findings,
            annotations: Annotations { tags: log.tags(), detected_severity: None, chains },
            details: Details::default(),
            investigation,
        })
    }

    /// Returns the keys of the records whose finding or incident no longer exists.
    pub fn obsolete(&self) -> BTreeSet<RecordKey> {
        self.records.obsolete(&self.list)
    }
}

/// Returns the reason of the latest closing, or else the one that a finding's label implies.
fn closing_reason(entries: &[Entry], label: Option<Classification>) -> Option<ClosingReason> {
    let latest = entries.iter().rev().find_map(|entry| match entry.change {
        Change::Status { reason, .. } => Some(reason),
        _ => None,
    });
    latest.flatten().or(label.map(|label| match label {
        Classification::TruePositive => ClosingReason::TruePositive,
        Classification::FalsePositive => ClosingReason::FalsePositive,
    }))
}

/// Describes several groups as one. The most severe gives the title and the advice.
pub fn combine(mut groups: Vec<Incident>) -> Option<Incident> {
    groups.sort_by_cached_key(rank);
    let mut groups = groups.into_iter();
    let mut combined = groups.next()?;
    if groups.len() == 0 {
        return Some(combined);
    }

    let mut actors: BTreeMap<Text, u64> = combined.actors.drain(..).collect();
    for group in groups {
        combined.first_seen = combined.first_seen.min(group.first_seen);
        combined.last_seen = combined.last_seen.max(group.last_seen);
        combined.score = combined.score.max(group.score);
        combined.count += group.count;

        let shared = group.actors.iter().filter(|(name, _)| actors.contains_key(name)).count();
        combined.actor_count += group.actor_count - shared as u64;
        for (name, count) in group.actors {
            *actors.entry(name).or_default() += count;
        }

        combined.techniques.extend(group.techniques);
        combined.findings.extend(group.findings);
        combined.escalations.extend(group.escalations);
        party_lists::merge(&mut combined.parties, group.parties);
    }

    combined.escalations.truncate(MAX_REASONS);
    combined.techniques.sort();
    combined.techniques.dedup();
    combined.actors = actors.into_iter().collect();
    combined.actors.sort_by_key(|(_, count)| Reverse(*count));
    combined.actors.truncate(MAX_FINDING_INDICATORS);
    Some(combined)
}
