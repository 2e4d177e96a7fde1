//! Converts local findings into replicated records whose verdict counts are idempotent.
//!
//! Like the ledger, a record counts verdicts per source and workload, since a workload has one
//! owner at a time. Most findings fall into one workload; those of an account can span several. A
//! count is the number of verdicts before a source offset, regardless of which node produced them,
//! and the count with the greater offset wins a merge. An owner therefore starts from the known
//! count and adds only its verdicts beyond the known offset.
//!
//! A new owner often analyzes old events again together with new ones, because the response was
//! lost with the previous owner and the sender retried with more data. The previous owner's count
//! may have arrived without its ledger entry. Its offset then splits the new batch, and each
//! verdict counts once. If the count did not arrive, the new owner counts the same events from the
//! same start and reaches a greater offset.
//!
//! The new owner must know the counts of acknowledged events. Findings are replicated ten times a
//! second, and before the acknowledgement for classes above `local`; both are faster than a
//! takeover. Verdicts that a partitioned owner acknowledged as `local` are unknown to other nodes,
//! so the later count omits them and wins.
//!
//! This module has no state: one job's records are merged before the next job's are built. They are
//! durable before the ledger marks their events as analyzed. A node that crashes in between
//! analyzes the events again and adds nothing.

use cluster::replication::Replication;
use regions::threats::{Count, Record};
use std::collections::BTreeMap;
use threat::entity::hash_bytes;
use threat::{Threat, ThreatId};

/// Added to a workload's number to form its segment ID. Earlier releases used node IDs or 0 as
/// segment IDs; their counts cover other events and must stay separate.
const WORKLOAD: u64 = 1 << 32;

/// A verdict that was merged into a finding.
#[derive(Clone, Copy, Debug)]
pub struct Found {
    pub threat: ThreatId,
    /// The workload of the event.
    pub workload: u32,
    /// The source offset of the event.
    pub offset: u64,
}

/// Builds the records of the findings changed by a job that ends at offset `end` of `source`.
/// `hits` are the job's own verdicts.
pub fn records(
    threats: &[Threat],
    found: &[Found],
    (source, end): (&str, u64),
    known: &Replication,
) -> Vec<Record> {
    let source = hash_bytes(source.as_bytes());
    let mut parts: BTreeMap<(ThreatId, u32), Vec<u64>> = BTreeMap::new();
    for Found { threat, workload, offset } in found {
        parts.entry((*threat, *workload)).or_default().push(*offset);
    }
    let record = |threat: &Threat| {
        let known = known.counts(threat.id);
        let of_threat = parts.range((threat.id, 0)..=(threat.id, u32::MAX));
        let mut counts = of_threat.map(|((_, workload), offsets)| {
            let segment = WORKLOAD + u64::from(*workload);
            let known = known.iter().find(|c| (c.source, c.segment) == (source, segment));
            let none = Count { source, segment, offset: 0, verdicts: 0 };
            grown(known.copied().unwrap_or(none), offsets, end)
        });
        let mut record = Record::of(threat, counts.next()?);
        counts.for_each(|count| _ = record.count(count));
        Some(record)
    };
    threats.iter().filter_map(record).collect()
}

/// Extends a count to `end`, adding the hits that it does not cover yet.
fn grown(known: Count, found: &[u64], end: u64) -> Count {
    let new = found.iter().filter(|offset| **offset >= known.offset).count() as u64;
    Count { offset: known.offset.max(end), verdicts: known.verdicts + new, ..known }
}
