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

/// Changes whenever the cluster should get a finding again.
#[derive(Clone, Copy, PartialEq)]
struct Version {
    verdicts: u64,
    filing_weight: usize,
}

/// The last delivery of a finding.
struct Delivery {
    version: Version,
    at: Duration,
}

#[derive(Default)]
pub(crate) struct Outbox {
    delivered: BTreeMap<FindingId, Delivery>,
}

/// A finding that waits for delivery.
pub(crate) struct Pending {
    id: FindingId,
    version: Version,
}

/// What a scan needs to know of a finding.
struct Summary {
    id: FindingId,
    severity: Severity,
    verdicts: u64,
    is_closed: bool,
}

/// Lists the replica's findings, most severe first.
async fn summarize(findings: &Replication) -> Vec<Summary> {
    let mut summaries = Vec::new();
    findings
        .for_each(|record| {
            summaries.push(Summary {
                id: record.id,
                severity: record.severity,
                verdicts: record.verdicts(),
                is_closed: record.status() == TriageStatus::Closed,
            });
        })
        .await;
    summaries.sort_by_key(|summary| Reverse(summary.severity));
    summaries
}

impl Outbox {
    /// Returns the undelivered findings, most severe first. It also closes those that were
    /// delivered long ago, so that retention deletes them, and keeps the others open.
    pub async fn scan(&mut self, findings: &Replication, now: Duration) -> Vec<Pending> {
        let summaries = summarize(findings).await;
        self.delivered.retain(|id, _| findings.contains(*id));

        let mut pending = Vec::new();
        for Summary { id, verdicts, is_closed, .. } in summaries {
            let filing_weight = findings.filings().all().get(&id).map_or(0, Filing::weight);
            let version = Version { verdicts, filing_weight };
            let delivered = self.delivered.get(&id).filter(|delivery| delivery.version == version);
            if delivered.is_none() {
                pending.push(Pending { id, version });
            }

            let is_done = delivered.is_some_and(|delivery| now >= delivery.at + RETENTION);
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
        for &Pending { id, version } in sent {
            self.delivered.insert(id, Delivery { version, at: now });
        }
    }
}

/// Loads the first of `pending` that fill `budget` bytes. Also returns their number.
pub(crate) fn load(
    pending: &[Pending],
    findings: &Replication,
    store: &Store,
    budget: usize,
) -> store::Result<(Vec<ReportedFinding>, usize)> {
    let view = store.view()?;
    let max_finding_bytes = budget * (MAX_REPORT_BYTES / 2 / REPORT_BYTES);
    let mut loaded = Vec::new();
    let mut bytes = 0;

    for (taken, Pending { id, .. }) in pending.iter().enumerate() {
        if bytes >= budget {
            return Ok((loaded, taken));
        }

        let Some(record) = findings.get(*id) else { continue };
        let filing = findings.filings().all().get(id).cloned();
        let details = view.finding(*id)?;
        let examples = view.examples(*id)?;
        let mut finding = ReportedFinding { record, filing, details, examples };
        while encoded_size(&finding) > max_finding_bytes && !finding.examples.is_empty() {
            finding.examples.pop();
        }

        bytes += encoded_size(&finding);
        loaded.push(finding);
    }
    Ok((loaded, pending.len()))
}

fn encoded_size(finding: &ReportedFinding) -> usize {
    protocol::encode(finding).map_or(usize::MAX, |bytes| bytes.len())
}
