//! Converts local findings into replicated records whose verdict counts are idempotent.
//!
//! A record counts verdicts per source and [slice](super::ledger), since a slice of a source has
//! one owner at a time. Most findings fall into one slice; those of an account can span several. A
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
use coordination::findings::{ReplicatedFinding, SourceCount};
use domain::entity::hash_bytes;
use domain::{Finding, FindingId};
use std::collections::BTreeMap;

/// Added to a slice's number to form its segment ID. Earlier releases used node IDs or 0 as
/// segment IDs; their counts cover other events and must stay separate.
const SLICE_SEGMENT_BASE: u64 = 1 << 32;

/// A verdict that was merged into a finding.
#[derive(Clone, Copy, Debug)]
pub struct FindingHit {
    pub finding: FindingId,
    pub slice: u32,
    pub offset: u64,
}

/// Builds the records of the findings changed by a job's `hits`. It ends at `end` of `source`.
pub fn records(
    findings: &[Finding],
    hits: &[FindingHit],
    (source, end): (&str, u64),
    known: &Replication,
) -> Vec<ReplicatedFinding> {
    let source = hash_bytes(source.as_bytes());
    let mut parts: BTreeMap<(FindingId, u32), Vec<u64>> = BTreeMap::new();
    for FindingHit { finding, slice, offset } in hits {
        parts.entry((*finding, *slice)).or_default().push(*offset);
    }
    let record = |finding: &Finding| {
        let known = known.counts(finding.id);
        let segments = parts.range((finding.id, 0)..=(finding.id, u32::MAX));
        let mut counts = segments.map(|((_, slice), offsets)| {
            let segment = SLICE_SEGMENT_BASE + u64::from(*slice);
            let known = known.iter().find(|c| (c.source, c.segment) == (source, segment));
            let zero = SourceCount { source, segment, offset: 0, verdicts: 0 };
            extend_count(known.copied().unwrap_or(zero), offsets, end)
        });
        let mut record = ReplicatedFinding::from_finding(finding, counts.next()?);
        counts.for_each(|count| _ = record.merge_count(count));
        Some(record)
    };
    findings.iter().filter_map(record).collect()
}

/// Extends a count to `end`, adding the hits that it does not cover yet.
fn extend_count(known: SourceCount, hits: &[u64], end: u64) -> SourceCount {
    let new = hits.iter().filter(|offset| **offset >= known.offset).count() as u64;
    SourceCount { offset: known.offset.max(end), verdicts: known.verdicts + new, ..known }
}
