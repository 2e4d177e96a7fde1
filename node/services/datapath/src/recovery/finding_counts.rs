//! Converts local findings into replicated records whose verdict counts are idempotent.
//!
//! After a takeover, the new owner often analyzes the last request again, together with newer
//! events, because its response was lost. It may not have received its predecessor's counts either.
//! An owner therefore counts only the ranges of a source that it has analyzed itself, and keeps two
//! per finding: the latest request, and everything before it. If the latest request is analyzed
//! again, the successor's range contains it and replaces it. Otherwise the ranges add up. Those
//! that overlap in any other way are [recounted](crate::recovery::recount).
//!
//! A node without peers keeps one cumulative counter per source and
//! [slice](crate::recovery::ledger) instead. A verdict that a known counter of either kind
//! covers is not counted again.
//!
//! A counter's `segment` is its key within the source.
//!
//! This module has no state: one job's records are merged before the next job's are built. They are
//! durable before the ledger marks their events as analyzed. A node that crashes in between
//! analyzes the events again and adds nothing.
//!
//! For example, an owner has counted 5 verdicts in 0..100 and 2 in 100..150 when it fails. Its
//! successor gets the last request again, and counts 3 in 100..180. The total is 8, not 10.

use crate::limits::MAX_RECORDS_PER_HIT_LIST;
use crate::protocol::sorted::count_unit;
use cluster::replication::Replication;
use coordination::findings::{MAX_COUNTS, RangeCount, ReplicatedFinding, SitePart, SourceCount};
use domain::entity::hash_bytes;
use domain::{Finding, FindingId, Timestamp};
use std::collections::BTreeMap;
use store::HitList;

/// Added to a slice's number to form its segment ID. Earlier releases used node IDs or 0 as
/// segment IDs; their counts cover other events and must stay separate.
const SLICE_SEGMENT_BASE: u64 = 1 << 32;

/// A finding with this many counters extends its last range instead of adding one, to leave room
/// for further sources.
const CROWDED_COUNTS: usize = MAX_COUNTS / 4;

/// The source under which the alerts without a request are counted.
const LATE_SOURCE: &str = "late alerts";

/// A verdict that was merged into a finding.
#[derive(Clone, Copy, Debug)]
pub struct FindingHit {
    pub finding: FindingId,
    pub slice: u32,
    pub offset: u64,
}

impl FindingHit {
    fn segment(&self) -> u64 {
        SLICE_SEGMENT_BASE + u64::from(self.slice)
    }
}

/// The range of a source for which a job's owner can vouch.
#[derive(Clone, Copy, Debug)]
pub struct CountScope {
    pub part: SitePart,
    /// The offset from which this process has analyzed all events of the part.
    pub tenure_start: u64,
    /// The offset at which a retry of the job's request would start.
    pub request_start: u64,
}

/// Builds the records of the findings changed by a job's `hits`. It ends at `end` of `source`.
pub fn records(
    findings: &[Finding],
    hits: &[FindingHit],
    source: &str,
    end: u64,
    scope: Option<CountScope>,
    known: &Replication,
) -> Vec<ReplicatedFinding> {
    let counter =
        Counter { source: hash_bytes(source.as_bytes()), unit: count_unit(source), end, scope };
    let mut by_finding: BTreeMap<FindingId, Vec<FindingHit>> = BTreeMap::new();
    for hit in hits {
        by_finding.entry(hit.finding).or_default().push(*hit);
    }

    let record = |finding: &Finding| {
        let counts = counter.count(by_finding.get(&finding.id)?, known.counts(finding.id));
        let (first, others) = counts.split_first()?;
        let mut record = ReplicatedFinding::from_finding(finding, *first);
        for count in others {
            record.merge_count(*count);
        }
        Some(record)
    };
    findings.iter().filter_map(record).collect()
}

/// Builds the records of the findings with `late_hits`, which belong to no request. No retry
/// repeats them, so they get a counter of their own, whose offsets are the times of counting.
pub fn late_records(
    findings: &[Finding],
    late_hits: &[FindingId],
    now: Timestamp,
    known: &Replication,
) -> Vec<ReplicatedFinding> {
    let offset = now.micros().unsigned_abs();
    let hits: Vec<_> =
        late_hits.iter().map(|&finding| FindingHit { finding, slice: 0, offset }).collect();
    records(findings, &hits, LATE_SOURCE, offset + 1, None, known)
}

/// Returns the offsets of a job's hits, in the form in which they are stored for a recount.
pub fn hit_lists(mut hits: Vec<FindingHit>, source: &str, part: SitePart) -> Vec<HitList> {
    hits.sort_unstable_by_key(|hit| (hit.finding, hit.offset));

    let mut lists = Vec::new();
    for same_finding in hits.chunk_by(|a, b| a.finding == b.finding) {
        let records: Vec<(u64, u32)> = same_finding
            .chunk_by(|a, b| a.offset == b.offset)
            .map(|same_record| (same_record[0].offset, same_record.len() as u32))
            .collect();
        lists.extend(records.chunks(MAX_RECORDS_PER_HIT_LIST).map(|records| HitList {
            finding: same_finding[0].finding,
            source: hash_bytes(source.as_bytes()),
            unit: count_unit(source),
            layout: part.layout,
            index: part.index,
            records: records.to_vec(),
        }));
    }
    lists
}

/// Counts the hits of one job.
struct Counter {
    source: u64,
    /// The number of offsets per position in a range: 1 for a log, and more for a sorted stream,
    /// whose offsets would be too large to store.
    unit: u64,
    end: u64,
    scope: Option<CountScope>,
}

impl Counter {
    /// Returns the counters to merge into a finding that has the `known` ones.
    fn count(&self, hits: &[FindingHit], mut known: Vec<SourceCount>) -> Vec<SourceCount> {
        let is_crowded = known.len() >= CROWDED_COUNTS;
        known.retain(|count| count.source == self.source);
        let ranges: Vec<RangeCount> = known.iter().filter_map(SourceCount::range).collect();
        let cumulative = |segment: u64| {
            let zero = SourceCount { source: self.source, segment, offset: 0, verdicts: 0 };
            known.iter().copied().find(|count| count.segment == segment).unwrap_or(zero)
        };

        // A site finishes a range after its divisions, so its counts imply theirs.
        let part = self.scope.map(|scope| scope.part);
        let covering =
            ranges.iter().filter(|range| range.part.index == 0 || Some(range.part) == part);
        let counted_until = covering.map(|range| range.end).max().unwrap_or(0);
        let is_new = |hit: &FindingHit| {
            hit.offset / self.unit >= counted_until
                && hit.offset >= cumulative(hit.segment()).offset
        };

        // Use cumulative counters without a scope, or if the position is too large for a range.
        let Some(scope) = self.scope.filter(|_| self.end / self.unit < RangeCount::MAX_START)
        else {
            let mut counts = BTreeMap::new();
            for hit in hits {
                let count = counts.entry(hit.slice).or_insert_with(|| cumulative(hit.segment()));
                count.offset = count.offset.max(self.end);
                count.verdicts += u64::from(is_new(hit));
            }
            return counts.into_values().collect();
        };

        let verdicts = hits.iter().filter(|hit| is_new(hit)).count() as u64;
        // Nothing is new, but without any counter the finding would get no record.
        if verdicts == 0 {
            return known;
        }
        let new = RangeCount {
            part: scope.part,
            start: scope
                .request_start
                .max(scope.tenure_start)
                .div_ceil(self.unit)
                .max(counted_until),
            end: self.end / self.unit,
            verdicts,
        };

        // Extending a range that has been recounted would outdate the recount.
        let recounted_until = known.iter().find_map(SourceCount::recounted_until).unwrap_or(0);
        let own = ranges
            .into_iter()
            .filter(|range| range.part == scope.part && range.end > recounted_until)
            .collect();
        self.combine(own, new, scope, is_crowded)
    }

    /// Combines the ranges of a part into one for the latest request and one for the tenure before
    /// it. Earlier tenures stay apart, because their owners may have counted more than is known.
    fn combine(
        &self,
        mut known: Vec<RangeCount>,
        mut latest: RangeCount,
        scope: CountScope,
        is_crowded: bool,
    ) -> Vec<SourceCount> {
        let request_start = scope.request_start / self.unit;
        let is_same_request =
            |range: &RangeCount| range.end > request_start && range.end >= latest.start;
        if let Some(previous) = known.pop_if(|range| is_crowded || is_same_request(range)) {
            latest = join(previous, latest);
        }

        let tenure_start = scope.tenure_start.div_ceil(self.unit);
        let earlier = known.into_iter().filter(|range| range.start >= tenure_start).reduce(join);
        earlier.into_iter().chain([latest]).map(|range| range.in_source(self.source)).collect()
    }
}

fn join(first: RangeCount, second: RangeCount) -> RangeCount {
    RangeCount { end: second.end, verdicts: first.verdicts + second.verdicts, ..first }
}
