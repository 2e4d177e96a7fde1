//! E4: every acknowledged event is stored on a disk and counted exactly once, and replicas of the
//! same verdicts agree.
//!
//! Each disk has a ledger of scored ranges, such as "7 verdicts among events 10 to 20 of this
//! source". Ranges are replicated and may overlap, so they cannot simply be summed: 0..10 with 4,
//! 10..20 with 7 and 0..20 with 11 are 11 verdicts.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEvent, Operation, OperationResult};
use datapath::WHOLE_SOURCE;
use std::collections::{BTreeMap, BTreeSet};

pub(super) const INVARIANT: Invariant = Invariant {
    id: "E4",
    description: "every acknowledged event has exactly one result on disk",
    bound: None,
    check,
};

/// The acknowledged requests and the verdicts on disk.
struct Ledgers {
    /// By source: the last acknowledged offset, and the journal entry that acknowledged it.
    acknowledged: BTreeMap<u32, (u64, usize)>,
    /// By source and workload.
    stored: BTreeMap<(u32, u32), Vec<Range>>,
}

fn read_ledgers(case: &CheckContext<'_>) -> Ledgers {
    let mut requests = BTreeMap::new();
    let mut acknowledged = BTreeMap::new();
    let mut stored: BTreeMap<_, Vec<Range>> = BTreeMap::new();

    for (at, entry) in case.entries() {
        match &entry.event {
            JournalEvent::Invoked { op, operation: Operation::Ingest { source, end, .. } } => {
                requests.insert(*op, (*source, *end));
            }
            JournalEvent::Completed { op, result: OperationResult::Ingested } => {
                if let Some((source, end)) = requests.get(op) {
                    acknowledged.insert(*source, (*end, at));
                }
            }
            JournalEvent::StoredVerdicts { workload, source, start, end, events } => {
                let range = Range { start: *start, end: *end, events: *events, at };
                stored.entry((*source, *workload)).or_default().push(range);
            }
            _ => {}
        }
    }
    Ledgers { acknowledged, stored }
}

fn check(case: &CheckContext<'_>) -> CheckResult {
    let Ledgers { mut acknowledged, stored } = read_ledgers(case);
    let rescored = rescored_in_other_slices(case);
    let rescored_in = |source: u32, start: u64, end: u64| {
        let range = (source, start + 1)..=(source, end);
        rescored.iter().filter(|event| range.contains(event)).count() as i64
    };

    let mut verdicts: BTreeMap<u32, Vec<BTreeMap<u64, CumulativeCount>>> = BTreeMap::new();
    for ((source, workload), ranges) in stored {
        let counts = cumulative_counts(&ranges).or_else(|conflict| {
            let is_rescored = rescored_in(source, conflict.start, conflict.end) > 0;
            if workload != WHOLE_SOURCE || is_rescored {
                return Err(conflict);
            }
            cumulative_counts(&without_late_marks(&ranges))
        });
        match counts {
            Ok(counts) => verdicts.entry(source).or_default().push(counts),
            // These events were divided among slices differently in two attempts, so the counts may
            // disagree. The source's total then cannot be checked either.
            Err(range) if rescored_in(source, range.start, range.end) > 0 => {
                acknowledged.remove(&source);
            }
            Err(Range { start, end, events, at }) => {
                let message = format!(
                    "a disk has {events} results for events {start} to {end} of source {source}, \
                     which conflicts with other disks"
                );
                return CheckResult::broken(case.plan.end(), message, [at]);
            }
        }
    }

    let may_lack = case.may_have_lost_verdicts();
    let mut checked = 0;
    for (source, (end, at)) in acknowledged {
        // Offsets count events, so the stored total must be able to equal `end`.
        let mut min = 0;
        let mut max = 0;
        for counts in verdicts.get(&source).into_iter().flatten() {
            let (at_least, at_most) = count_bounds(counts, end);
            min += at_least;
            max += at_most;
        }
        min -= rescored_in(source, 0, end);

        if min > end as i64 || (max < end as i64 && !may_lack) {
            let found = if max < end as i64 { max } else { min };
            let message = format!(
                "source {source}: {end} events were acknowledged, but {found} results are on disk"
            );
            return CheckResult::broken(case.plan.end(), message, [at]);
        }
        checked += end;
    }
    CheckResult::Held(checked)
}

/// Returns the source and offset of an event for each further slice in which it was scored. A slice
/// is the part of a source's events that one owner scores, and is journaled as a workload.
///
/// The ranges of two owners normally overlap in one slice. If the site was divided differently
/// between their attempts, they lie in two. E2 limits such rescoring, and C5 checks the counts.
fn rescored_in_other_slices(case: &CheckContext<'_>) -> Vec<(u32, u64)> {
    let mut slices: BTreeMap<(u32, u64), BTreeSet<u32>> = BTreeMap::new();
    for (_, entry) in case.entries() {
        if let JournalEvent::Verdict(verdict) = &entry.event {
            slices.entry((verdict.source, verdict.offset)).or_default().insert(verdict.workload);
        }
    }
    slices.into_iter().flat_map(|(event, all)| std::iter::repeat_n(event, all.len() - 1)).collect()
}

/// Removes the empty ranges for which another disk has verdicts.
///
/// A site marks a range as empty if all of its events went to divisions. Those may have skipped the
/// events, because the site had scored them in an earlier layout on another node. If that node then
/// fails, the site cannot learn of its verdicts. The source's total must still be exact.
fn without_late_marks(ranges: &[Range]) -> Vec<Range> {
    let is_late_mark = |mark: &Range| {
        let overlaps = |other: &Range| other.start < mark.end && mark.start < other.end;
        mark.events == 0 && ranges.iter().any(|other| other.events > 0 && overlaps(other))
    };
    ranges.iter().filter(|range| !is_late_mark(range)).copied().collect()
}

/// A ledger range of one source and workload on one disk.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Range {
    start: u64,
    end: u64,
    events: u64,
    /// Index of the journal entry.
    at: usize,
}

/// The number of verdicts up to an offset, counted from `from`, the lowest offset connected to it
/// by ranges.
#[derive(Clone, Copy, Debug)]
struct CumulativeCount {
    from: u64,
    events: i64,
}

/// Combines all disks' ranges for one source and workload into cumulative counts by offset. Returns
/// the first inconsistent range as the error.
///
/// A client that retries after a lost response may have more data to send by then. A later owner
/// without the previous owner's verdicts then scores the same events as part of a different range.
/// Overlapping ranges therefore do not imply duplicates, but they must agree on the count at every
/// shared offset.
fn cumulative_counts(ranges: &[Range]) -> Result<BTreeMap<u64, CumulativeCount>, Range> {
    // Each range connects its two offsets, with the difference of their counts.
    let mut edges: BTreeMap<u64, Vec<(u64, i64, Range)>> = BTreeMap::new();
    for range in ranges {
        let events = range.events as i64;
        edges.entry(range.start).or_default().push((range.end, events, *range));
        edges.entry(range.end).or_default().push((range.start, -events, *range));
    }

    // Traverse each connected component from its lowest offset.
    let mut counts: BTreeMap<u64, CumulativeCount> = BTreeMap::new();
    for from in edges.keys() {
        if counts.contains_key(from) {
            continue;
        }
        counts.insert(*from, CumulativeCount { from: *from, events: 0 });
        let mut next = vec![(*from, 0)];
        while let Some((offset, before)) = next.pop() {
            for (to, more, range) in &edges[&offset] {
                let events = before + more;
                match counts.get(to) {
                    Some(known) if known.events != events => return Err(*range),
                    Some(_) => {}
                    None => {
                        counts.insert(*to, CumulativeCount { from: *from, events });
                        next.push((*to, events));
                    }
                }
            }
        }
    }
    Ok(counts)
}

/// Returns lower and upper bounds on the number of verdicts up to `end`. The size of an overlap is
/// unknown if the ranges share no offset.
fn count_bounds(counts: &BTreeMap<u64, CumulativeCount>, end: u64) -> (i64, i64) {
    // The last offset and the count of each chain of connected ranges, by its first offset.
    let mut components: BTreeMap<u64, (u64, i64)> = BTreeMap::new();
    for (offset, counted) in counts.range(..=end) {
        components.insert(counted.from, (*offset, counted.events));
    }

    let mut min = 0;
    let mut max = 0;
    let mut covered = 0;
    for (from, (to, events)) in components {
        max += events;
        if from >= covered {
            min += events;
        }
        covered = covered.max(to);
    }
    (min, max)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    fn stored(workload: u32, start: u64, end: u64, events: u64) -> JournalEvent {
        JournalEvent::StoredVerdicts { workload, source: 1, start, end, events }
    }

    #[test]
    fn detects_lost_or_duplicated_event() {
        let operation = Operation::Ingest { source: 1, start: 0, end: 8 };
        let mut bench = JournalBuilder::default();
        bench.op(1, operation, OperationResult::Ingested);
        bench.record(0, stored(3, 0, 8, 5));
        assert!(!bench.check(&INVARIANT).is_held(), "three verdicts are lost");
        // Replicas count once, and unacknowledged events not at all.
        bench
            .record(1, stored(3, 0, 8, 5))
            .record(1, stored(4, 0, 8, 3))
            .record(2, stored(4, 8, 16, 2));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(8));
        // Events that another owner rescored in a longer or shorter range do not count again.
        bench.record(2, stored(4, 0, 4, 2)).record(0, stored(3, 0, 12, 5));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(8));
        bench.record(2, stored(4, 4, 8, 3));
        assert!(!bench.check(&INVARIANT).is_held(), "two verdicts are duplicated");
    }

    #[test]
    fn unaligned_ranges_yield_count_bounds() {
        let operation = Operation::Ingest { source: 1, start: 0, end: 8 };
        let mut bench = JournalBuilder::default();
        bench.op(1, operation, OperationResult::Ingested);
        bench.record(0, stored(3, 0, 6, 6)).record(1, stored(3, 4, 8, 4));
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(1, stored(5, 0, 8, 3));
        assert!(!bench.check(&INVARIANT).is_held(), "nine verdicts for eight events");
    }

    #[test]
    fn empty_mark_of_a_site_neither_hides_nor_replaces_verdicts() {
        let operation = Operation::Ingest { source: 1, start: 0, end: 8 };
        let mut bench = JournalBuilder::default();
        bench.op(1, operation, OperationResult::Ingested);
        bench.record(0, stored(WHOLE_SOURCE, 0, 4, 0)).record(0, stored(WHOLE_SOURCE, 4, 8, 0));
        bench.record(1, stored(WHOLE_SOURCE, 0, 4, 4));
        assert!(!bench.check(&INVARIANT).is_held(), "four verdicts are lost");

        bench.record(0, stored(3, 4, 8, 4));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(8));

        bench.record(0, stored(3, 0, 4, 4));
        assert!(!bench.check(&INVARIANT).is_held(), "four verdicts are duplicated");
    }

    #[test]
    fn detects_replicas_that_disagree() {
        let mut bench = JournalBuilder::default();
        bench.record(0, stored(3, 0, 8, 5)).record(1, stored(3, 0, 8, 4));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
