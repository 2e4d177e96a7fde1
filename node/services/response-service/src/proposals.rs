//! Proposes playbooks for a finding, with a rationale for each.

use super::ResponseService;
use super::cache::ActivePlaybook;
use super::message::{PlaybookPlan, PlaybookProposal, StartRunRequest};
use super::selector::Ranking;
use cluster::replication::ReplicatedFinding;
use domain::FindingId;
use response::selection::{Criticality, ResponseCase};

/// Number of proposals that include a plan: the best one and its closest alternatives.
const MAX_PLANS: usize = 3;

fn start_request(active: &ActivePlaybook, finding: String) -> StartRunRequest {
    StartRunRequest {
        playbook: active.name.to_string(),
        finding: Some(finding),
        ..StartRunRequest::default()
    }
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

    /// Returns whether a playbook has the variables and integrations that it needs for a finding,
    /// and the safety policy allows its actions.
    pub(super) async fn can_run(&self, active: &ActivePlaybook, finding: FindingId) -> bool {
        let request = start_request(active, finding.to_string());
        self.plan(request).await.is_ok_and(|plan| plan.problems.is_empty())
    }

    /// Ranks the active playbooks for a finding, best first and ineligible ones last.
    pub(super) async fn propose(&self, finding: &str) -> Result<Vec<PlaybookProposal>, String> {
        let case = self.case(&self.finding(finding).await?);
        let mut proposals = Vec::new();
        for Ranking { active, ranked, .. } in self.rank(vec![case]).await?.into_iter().flatten() {
            let mut proposal = PlaybookProposal {
                playbook: active.name.to_string(),
                version: active.version,
                description: active.playbook.description.clone(),
                rationale: ranked.to_string(),
                is_eligible: ranked.odds.is_ok(),
                minutes: ranked.odds.as_ref().ok().map(|odds| odds.duration.median.ceil()),
                impact: active.playbook.impact,
                plan: PlaybookPlan::default(),
            };

            if proposal.is_eligible && proposals.len() < MAX_PLANS {
                match self.plan(start_request(&active, finding.to_owned())).await {
                    Ok(plan) => proposal.plan = plan,
                    Err(reason) => proposal.plan.problems.push(reason),
                }
                proposal.is_eligible = proposal.plan.problems.is_empty();
            }
            proposals.push(proposal);
        }

        proposals.sort_by_key(|proposal| !proposal.is_eligible);
        Ok(proposals)
    }
}
