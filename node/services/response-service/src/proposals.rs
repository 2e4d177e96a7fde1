//! Proposes playbooks for a finding or for the parties of an incident, with a rationale for each.

use super::ResponseService;
use super::cache::ActivePlaybook;
use super::message::{PlaybookPlan, PlaybookProposal, ProposalParty, StartRunRequest};
use super::selector::Ranking;
use super::variables::{incident_variables, party_variables, required_party_variables};
use cluster::replication::ReplicatedFinding;
use domain::party::Role;
use domain::{FindingId, Party};
use incidents::{IncidentId, IncidentRecord, Snapshot};
use response::selection::{Criticality, ResponseCase};
use std::collections::BTreeMap;
use std::sync::Arc;

type Values = BTreeMap<String, String>;

fn start_request(active: &ActivePlaybook, finding: FindingId, values: Values) -> StartRunRequest {
    StartRunRequest {
        playbook: active.name.to_string(),
        finding: Some(finding.to_string()),
        values,
        ..StartRunRequest::default()
    }
}

/// Returns the values with which a playbook acts on a party, or `None` if it is for others.
fn values_for(active: &ActivePlaybook, party: &Party) -> Option<Values> {
    let supplied = party_variables(party);
    let required = required_party_variables(&active.playbook);
    let value = |name: &&str| Some(((*name).to_owned(), (*supplied.get(name)?).to_owned()));
    required.iter().map(value).collect::<Option<Values>>().filter(|values| !values.is_empty())
}

/// Returns whether a playbook would get a victim of the finding's incident as its address.
fn would_block_victim(
    active: &ActivePlaybook,
    record: &ReplicatedFinding,
    snapshot: &Snapshot,
) -> bool {
    let entity = record.entity.to_string();
    let is_victim = |party: &Party| party.role == Role::Victim && party.is_named(&entity);
    required_party_variables(&active.playbook).contains(&"__address__")
        && (snapshot.list.of_finding(record.id))
            .is_some_and(|incident| incident.summary.parties.iter().any(is_victim))
}

impl ResponseService {
    /// Returns the properties of a finding by which playbooks are ranked for it.
    pub(super) fn case(&self, record: &ReplicatedFinding) -> ResponseCase {
        let config = self.config().unwrap_or_default();
        // The criticality of the targets counts as much as that of the finding's entity.
        let entity = record.entity.to_string();
        let names = record.targets.iter().map(|target| &**target).chain([&*entity]);
        let criticality = names.map(|name| config.criticality_of(name)).max();

        let region = self.deps.cluster.region().as_str().into();
        let criticality = criticality.unwrap_or(Criticality::Medium);
        ResponseCase { class: record.class, criticality, region }
    }

    async fn incident_snapshot(&self) -> Result<Arc<Snapshot>, String> {
        let service = self.incident_service().map_err(|error| error.to_string())?;
        service.snapshot().await.map_err(|error| error.to_string())
    }

    /// Returns whether a playbook has the variables and integrations that it needs for a finding,
    /// and the safety policy allows its actions.
    pub(super) async fn can_run(
        &self,
        active: &ActivePlaybook,
        record: &ReplicatedFinding,
    ) -> bool {
        let request = start_request(active, record.id, Values::new());
        self.plan(request).await.is_ok_and(|plan| plan.problems.is_empty())
            && (self.incident_snapshot().await)
                .is_ok_and(|snapshot| !would_block_victim(active, record, &snapshot))
    }

    /// Proposes playbooks for the finding or the incident with this ID. Those that cannot run come
    /// last.
    pub(super) async fn propose(&self, id: &str) -> Result<Vec<PlaybookProposal>, String> {
        let snapshot = self.incident_snapshot().await?;
        let mut proposals = match id.parse::<IncidentId>() {
            // Without its prefix, the ID of an incident could be the start of a finding's.
            Ok(incident) if id.starts_with("inc-") => {
                let unknown = || incidents::Error::UnknownIncident(incident).to_string();
                self.propose_for_incident(snapshot.list.resolve(incident).ok_or_else(unknown)?)
                    .await?
            }
            _ => self.propose_for_finding(&self.finding(id).await?, &snapshot).await?,
        };
        proposals.sort_by_key(|proposal| !proposal.is_eligible);
        Ok(proposals)
    }

    async fn propose_for_finding(
        &self,
        record: &ReplicatedFinding,
        snapshot: &Snapshot,
    ) -> Result<Vec<PlaybookProposal>, String> {
        let mut proposals = Vec::new();
        for ranking in self.rank(vec![self.case(record)]).await?.into_iter().flatten() {
            let mut proposal = self.proposal(&ranking, record.id, Values::new()).await;
            if would_block_victim(&ranking.active, record, snapshot) {
                proposal.is_eligible = false;
                proposal.plan.problems.insert(0, format!("{} is a victim", record.entity));
            }
            proposals.push(proposal);
        }
        Ok(proposals)
    }

    /// Proposes the playbooks for each party, best first, and then those that need no party.
    async fn propose_for_incident(
        &self,
        incident: &IncidentRecord,
    ) -> Result<Vec<PlaybookProposal>, String> {
        let parties = incident.summary.parties.iter().map(|party| (Some(party), &party.findings));
        let mut subjects = Vec::new();
        let mut cases = Vec::new();
        for (party, findings) in parties.chain([(None, &incident.summary.findings)]) {
            let Some(record) = findings.iter().find_map(|id| self.deps.findings.get(*id)) else {
                continue;
            };
            subjects.push((party, record.id));
            cases.push(
                party.map_or_else(|| self.case(&record), |own| self.party_case(own, &record)),
            );
        }

        let mut proposals = Vec::new();
        for ((party, finding), rankings) in subjects.into_iter().zip(self.rank(cases).await?) {
            for ranking in rankings {
                let playbook = &ranking.active.playbook;
                let values = match party {
                    Some(party) => values_for(&ranking.active, party),
                    None => required_party_variables(playbook).is_empty().then(Values::new),
                };
                let Some(mut values) = values else { continue };
                values.extend(incident_variables(playbook, incident));

                let party = party.map(|party| ProposalParty {
                    role: party.role.name().into(),
                    kind: party.kind.name().into(),
                    name: party.name.to_string(),
                });
                let proposal = self.proposal(&ranking, finding, values).await;
                proposals.push(PlaybookProposal { party, ..proposal });
            }
        }
        Ok(proposals)
    }

    /// Returns the case of a party, which is as critical as the finding or any of its own names.
    fn party_case(&self, party: &Party, record: &ReplicatedFinding) -> ResponseCase {
        let config = self.config().unwrap_or_default();
        let case = self.case(record);
        let own = party.names().map(|name| config.criticality_of(name));
        let critical = own.filter(|criticality| *criticality > Criticality::Medium);
        ResponseCase { criticality: critical.fold(case.criticality, Criticality::max), ..case }
    }

    async fn proposal(
        &self,
        ranking: &Ranking,
        finding: FindingId,
        values: Values,
    ) -> PlaybookProposal {
        let Ranking { active, ranked, is_offered, .. } = ranking;
        let mut plan = PlaybookPlan::default();
        let mut rationale = ranked.to_string();
        if *is_offered {
            match self.plan(start_request(active, finding, values.clone())).await {
                Ok(planned) => plan = planned,
                Err(reason) => plan.problems.push(reason),
            }
        }

        let is_eligible = *is_offered && plan.problems.is_empty();
        if is_eligible && ranked.odds.is_err() {
            rationale = "No success estimate for this kind of attack".into();
        }
        PlaybookProposal {
            playbook: active.name.to_string(),
            version: active.version,
            description: active.playbook.description.clone(),
            rationale,
            is_eligible,
            minutes: ranked.odds.as_ref().ok().map(|odds| odds.duration.median.ceil()),
            impact: active.playbook.impact,
            plan,
            finding: finding.to_string(),
            values,
            party: None,
        }
    }
}
