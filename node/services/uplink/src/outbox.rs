//! Selects the findings that the cluster does not have yet.
//!
//! The edge node's replica serves as the queue. Each finding is sent with its filing. Only the
//! record of what was delivered is in memory. After a restart everything is sent again, which
//! changes nothing in the cluster.

use crate::protocol::{self, MAX_REPORT_BYTES, REPORT_BYTES, ReportedFinding};
use cluster::replication::Replication;
use coordination::filings::FilingReplica;
use coordination::findings::{ReplicaLimits, TriageStatus, TriageUpdate};
use domain::{FindingId, Severity};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;
use store::Store;

/// The size of an edge node's replica. With their filings, that many findings take about 30 MB.
pub const QUEUE_LIMITS: ReplicaLimits =
    ReplicaLimits { records: 20_000, bytes: 10 << 20, tombstones: 50_000 };

/// The time from a finding's delivery until it is closed, and also from then until it is deleted. A
/// finding covers one hour of events, so it has normally stopped growing by then.
pub const RETENTION: Duration = Duration::from_secs(2 * 3_600);

/// Changes whenever the cluster should get a finding again.
#[derive(Clone, Copy, PartialEq)]
struct Version {
    /// The number of events that the finding has counted.
    verdicts: u64,
    filing_hash: Option<u64>,
}

impl Version {
    fn new(id: FindingId, verdicts: u64, filings: &FilingReplica) -> Self {
        Self { verdicts, filing_hash: filings.hash_of(id) }
    }
}

/// The last delivery of a finding.
struct Delivery {
    version: Version,
    /// The time on the monotonic clock.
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

/// The fields of a finding that a scan needs.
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
            let version = Version::new(id, verdicts, &findings.filings());
            let delivered = self.delivered.get(&id).filter(|delivery| delivery.version == version);
            if delivered.is_none() {
                pending.push(Pending { id, version });
            }

            let is_done = delivered.is_some_and(|delivery| now >= delivery.at + RETENTION);
            // A finding that is not on record at all has not changed. So after a restart, a closed
            // finding is sent again but stays closed.
            let has_changed = delivered.is_none() && self.delivered.contains_key(&id);
            // Close an open finding that is done, and reopen a closed one that has changed, so that
            // retention does not delete it before its next delivery.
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

/// Loads findings from the start of `pending` until they fill `budget` bytes, which the last one
/// may exceed. Also returns how many of `pending` were taken, including any that no longer exist.
pub(crate) fn load(
    pending: &[Pending],
    findings: &Replication,
    store: &Store,
    budget: usize,
) -> store::Result<(Vec<ReportedFinding>, usize)> {
    let view = store.view()?;
    // A finding that is larger than this loses examples. At the full budget of `REPORT_BYTES`, the
    // limit is half of the largest report that the cluster accepts, which leaves room for the
    // findings before it. On a slow line, it shrinks in proportion to the budget.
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

/// Returns the size in a report. A finding that cannot be encoded exceeds every limit.
fn encoded_size(finding: &ReportedFinding) -> usize {
    protocol::encode(finding).map_or(usize::MAX, |bytes| bytes.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::{Filing, Host};

    #[test]
    fn changed_filing_of_the_same_size_is_a_new_version() {
        let id = FindingId(1);
        let mut filings = FilingReplica::default();
        let mut file = |count, name: &str| {
            let victim = Some((count, Host::Name(name.into())));
            filings.merge([(id, Filing { victim, ..Filing::default() })].into());
            Version::new(id, 1, &filings)
        };

        let first = file(1, "web1");

        assert!(file(1, "web1") == first);
        assert!(file(2, "web2") != first);
    }
}
