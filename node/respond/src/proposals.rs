//! Proposes playbooks for a finding, with a rationale for each.

use super::Responses;
use super::message::{Begin, Plan, Proposal};
use cluster::replication::Record;
use response::choice::{Candidate, Case, Criticality, weigh};

/// Number of proposals that include a plan: the best one and its closest alternatives.
const PLANNED: usize = 3;

impl Responses {
    /// Returns the response case for a finding.
    pub(super) fn case(&self, record: &Record) -> Case {
        let config = self.config().unwrap_or_default();
        // The criticality of the targets counts as much as that of the finding's entity.
        let entity = record.entity.to_string();
        let all = record.targets.iter().map(|target| &**target).chain([&*entity]);
        let criticality = all.map(|name| config.criticality_of(name)).max();
        let region = self.needs.cluster.region().as_str().into();
        let criticality = criticality.unwrap_or(Criticality::Medium);
        Case { class: record.class, criticality, region }
    }

    /// Ranks the active playbooks for a finding, best first and ineligible ones last.
    pub(super) async fn propose(&self, finding: &str) -> Result<Vec<Proposal>, String> {
        let (record, now) = (self.finding(finding).await?, self.needs.clock.wall());
        let (case, playbooks) = (self.case(&record), self.playbooks().await);
        let candidates: Vec<Candidate> =
            playbooks.iter().map(|one| Candidate::new(&one.playbook, now)).collect();
        let mut proposals = Vec::new();
        for weighed in weigh(&case, &candidates, &self.experience(), now) {
            let Some(active) = playbooks.iter().find(|one| one.playbook.id == weighed.playbook)
            else {
                continue;
            };
            let mut proposal = Proposal {
                playbook: active.name.to_string(),
                version: active.version,
                says: active.playbook.description.clone(),
                why: weighed.to_string(),
                fits: weighed.odds.is_ok(),
                minutes: weighed.odds.as_ref().ok().map(|odds| odds.duration.median.ceil()),
                impact: active.playbook.impact,
                plan: Plan::default(),
            };
            if proposal.fits && proposals.len() < PLANNED {
                let (playbook, finding) = (proposal.playbook.clone(), Some(finding.to_owned()));
                let begin = Begin { playbook, finding, ..Begin::default() };
                match self.plan(begin).await {
                    Ok(plan) => proposal.plan = plan,
                    Err(why) => proposal.plan.problems.push(why),
                }
                proposal.fits = proposal.plan.problems.is_empty();
            }
            proposals.push(proposal);
        }
        proposals.sort_by_key(|proposal| !proposal.fits);
        Ok(proposals)
    }
}
