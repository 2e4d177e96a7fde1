//! Tells whether a node has filed all of its findings, and whether it holds the same incidents as
//! another node.

use super::IncidentService;
use cluster::replication::Replication;
use cluster::rpc;
use domain::entropy::mix64;
use domain::filing::signal_horizon;
use domain::{FindingId, Timestamp};
use std::sync::Arc;

/// The state of a node's incidents.
#[derive(Clone, Copy, Debug)]
pub enum IncidentProgress {
    /// Some findings are not filed yet, or readers still get an earlier state.
    Filing,
    /// The digest of the incidents, which is equal on nodes that have converged.
    Filed(u64),
}

impl IncidentService {
    /// Returns the state of the incidents. It updates them as a reader's request does.
    pub async fn progress(&self) -> Result<IncidentProgress, rpc::Error> {
        let snapshot = self.snapshot().await?;
        if snapshot.list.version != self.version()
            || self.latest.lock().await.has_unstored
            || !self.due(&snapshot).is_empty()
        {
            return Ok(IncidentProgress::Filing);
        }

        let findings = Arc::clone(&self.deps.findings);
        let now = self.deps.clock.wall();
        let replica = Arc::clone(&self.replica);
        let settled = self.settled.heads().digest();
        let digest = move || {
            let records = replica.read();
            let live_records = records.digest_without(&records.obsolete(&snapshot.list));
            drop(records);
            mix64(live_records) ^ live_filings_digest(&findings, now) ^ settled
        };
        let digest = self.deps.threads.run_blocking(digest).await.map_err(rpc::Error::rejected)?;
        Ok(IncidentProgress::Filed(digest))
    }
}

/// Returns a digest of the filings that have a finding or a recent signal. Each node removes the
/// others on its own schedule.
fn live_filings_digest(findings: &Replication, now: Timestamp) -> u64 {
    let mut expired: Vec<FindingId> = {
        let filings = findings.filings();
        let horizon = signal_horizon(filings.all(), now);
        let without_signal = filings.all().iter().filter(|(_, filing)| {
            filing.signal.as_ref().is_none_or(|signal| signal.time < horizon)
        });
        without_signal.map(|(id, _)| *id).collect()
    };
    expired.retain(|id| !findings.contains(*id));

    findings.filings().digest_without(&expired)
}
