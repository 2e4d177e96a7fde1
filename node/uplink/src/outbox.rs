//! Selects the findings that the cluster does not have yet.
//!
//! The node's replica is the queue, and only the record of what was delivered is in memory. After
//! a restart everything is sent again, which changes nothing in the cluster.

use crate::protocol::{self, MAX_REPORT_BYTES, REPORT_BYTES, ReportedFinding};
use cluster::replication::Replication;
use coordination::findings::{ReplicaLimits, TriageStatus, TriageUpdate};
use domain::{Filing, FindingId, Severity};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;
use store::Store;

/// The size of an edge node's replica. With their filings, that many findings take about 30 MB.
pub const QUEUE_LIMITS: ReplicaLimits =
    ReplicaLimits { records: 20_000, bytes: 10 << 20, tombstones: 50_000 };

/// The time after which a delivered finding is closed, and again until it is deleted. By then, its
/// hour is over.
pub const RETENTION: Duration = Duration::from_secs(2 * 3_600);

/// Changes whenever the cluster should get a finding again: its events and its filing's weight.
type Version = (u64, usize);

#[derive(Default)]
pub(crate) struct Outbox {
    /// The delivered version of each finding, with the time of its delivery.
    delivered: BTreeMap<FindingId, (Version, Duration)>,
}

/// A finding that waits for delivery.
pub(crate) type Pending = (FindingId, Version);

impl Outbox {
    /// Returns the undelivered findings, most severe first. It also closes those that were
    /// delivered long ago, so that retention deletes them, and keeps the others open.
    pub async fn scan(&mut self, findings: &Replication, now: Duration) -> Vec<Pending> {
        let mut all: Vec<(Severity, FindingId, u64, bool)> = Vec::new();
        let is_closed = |status| status == TriageStatus::Closed;
        findings
            .for_each(|it| all.push((it.severity, it.id, it.verdicts(), is_closed(it.status()))))
            .await;
        all.sort_by_key(|(severity, ..)| Reverse(*severity));
        self.delivered.retain(|id, _| findings.contains(*id));
        let mut pending = Vec::new();
        for (_, id, verdicts, is_closed) in all {
            let version = (verdicts, findings.filings().all().get(&id).map_or(0, Filing::weight));
            let delivered = self.delivered.get(&id).filter(|(sent, _)| *sent == version);
            pending.extend(delivered.is_none().then_some((id, version)));
            let is_done = delivered.is_some_and(|(_, at)| now >= *at + RETENTION);
            // After a restart, a closed finding is sent again but stays closed.
            let has_changed = delivered.is_none() && self.delivered.contains_key(&id);
            if is_done != is_closed && (is_done || has_changed) {
                let status = Some(if is_done { TriageStatus::Closed } else { TriageStatus::Open });
                // The next scan repeats a failed update.
                let _ =
                    findings.apply_triage(id, &TriageUpdate { status, ..Default::default() }).await;
            }
        }
        pending
    }

    pub fn mark_delivered(&mut self, sent: &[Pending], now: Duration) {
        self.delivered.extend(sent.iter().map(|(id, version)| (*id, (*version, now))));
    }
}

/// Loads the first of `pending` that fill `budget` bytes. Also returns their number.
pub(crate) fn load(
    pending: &[Pending],
    findings: &Replication,
    store: &Store,
    budget: usize,
) -> store::Result<(Vec<ReportedFinding>, usize)> {
    let (view, mut loaded, mut bytes) = (store.view()?, Vec::new(), 0);
    let size = |it: &ReportedFinding| protocol::encode(it).map_or(usize::MAX, |it| it.len());
    for (taken, (id, _)) in pending.iter().enumerate() {
        if bytes >= budget {
            return Ok((loaded, taken));
        }
        let Some(record) = findings.get(*id) else { continue };
        let filing = findings.filings().all().get(id).cloned();
        let (details, examples) = (view.finding(*id)?, view.examples(*id)?);
        let mut finding = ReportedFinding { record, filing, details, examples };
        while size(&finding) > budget * (MAX_REPORT_BYTES / 2 / REPORT_BYTES)
            && finding.examples.pop().is_some()
        {}
        bytes += size(&finding);
        loaded.push(finding);
    }
    Ok((loaded, pending.len()))
}
