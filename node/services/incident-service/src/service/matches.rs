//! Gathers a finding's *matches*: its events, which stay on the nodes that analyzed them.

use super::IncidentService;
use crate::limits::{PEER_TIMEOUT, STEPS_TIMEOUT, TIMELINE_PAGE_BYTES};
use crate::{IncidentRequest, IncidentResponse, local};
use cluster::rpc;
use domain::FindingId;
use domain::timeline::{Match, Step};
use futures_util::future::join_all;
use incidents::IncidentId;
use store::StoreView;

impl IncidentService {
    async fn own_steps(&self, findings: Vec<FindingId>) -> Result<Vec<Step>, rpc::Error> {
        self.read_store(move |view| local::steps(&view, &findings)).await
    }

    pub(super) async fn respond_with_steps(
        &self,
        findings: Vec<FindingId>,
    ) -> Result<IncidentResponse, rpc::Error> {
        let with_trace = |mut step: Step| {
            let trace = step.trace.take();
            (step, trace)
        };
        let steps = self.own_steps(findings).await?;
        Ok(IncidentResponse::Steps(steps.into_iter().map(with_trace).collect()))
    }

    /// Returns the steps of some findings from each node that responds promptly.
    pub async fn steps(&self, findings: Vec<FindingId>) -> Vec<Step> {
        let mut steps = self.own_steps(findings.clone()).await.unwrap_or_default();

        let request = IncidentRequest::Steps(findings);
        let peers = self.deps.view.live_peers();
        let calls = peers.iter().map(|peer| {
            rpc::call::<Self>(&self.deps.transport, &peer.address, &request, STEPS_TIMEOUT)
        });
        for response in join_all(calls).await {
            steps.extend(response.and_then(IncidentResponse::into_steps).unwrap_or_default());
        }
        steps
    }

    /// Returns the first page of a finding's matches from each node that responds. Only their
    /// number tells whether these are all.
    pub async fn first_matches(&self, finding: FindingId) -> Result<Vec<Match>, rpc::Error> {
        let read = move |view: StoreView| view.timeline_page(&[finding], None, TIMELINE_PAGE_BYTES);
        let mut matches = self.read_store(read).await?;

        // The incident's ID serves only to audit the requests of operators.
        let request =
            IncidentRequest::Timeline { id: IncidentId::MAX, findings: vec![finding], after: None };
        let peers = self.deps.view.live_peers();
        let calls = peers.iter().map(|peer| {
            rpc::call::<Self>(&self.deps.transport, &peer.address, &request, PEER_TIMEOUT)
        });
        for response in join_all(calls).await {
            if let Ok(IncidentResponse::Timeline(page)) = response {
                matches.extend(page);
            }
        }

        matches.retain(|matched| !matched.is_related());
        // After a failover, two nodes may store the same event.
        matches.sort_by_cached_key(Match::key);
        matches.dedup_by_key(|matched| matched.key());
        Ok(matches)
    }
}
