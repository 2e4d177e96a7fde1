//! E4: every acknowledged event is stored on a disk and counted exactly once, and replicas of the
//! same verdicts agree.

use super::{Case, Finding, Invariant};
use crate::journal::{Done, Operation, What};
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "E4",
    says: "every acknowledged event has its verdict on a disk, once",
    source: "chaos E1, E2; design 4, durability",
    bound: None,
    check,
};

fn check(case: &Case<'_>) -> Finding {
    let mut asked = BTreeMap::new();
    let mut acknowledged: BTreeMap<u32, (u64, usize)> = BTreeMap::new();
    // By source and workload.
    let mut kept: BTreeMap<(u32, u32), Vec<Range>> = BTreeMap::new();
    let mut reborn = 0;
    for (at, entry) in case.entries() {
        match &entry.what {
            What::Asked { op, ask: Operation::Judge { source, end, .. } } => {
                asked.insert(*op, (*source, *end));
            }
            What::Answered { op, done: Done::Judged } => {
                if let Some((source, end)) = asked.get(op) {
                    acknowledged.insert(*source, (*end, at));
                }
            }
            What::Reborn => reborn += 1,
            What::Kept { workload, source, start, end, events } => {
                let range = Range { start: *start, end: *end, events: *events, at };
                kept.entry((*source, *workload)).or_default().push(range);
            }
            _ => {}
        }
    }
    let mut verdicts: BTreeMap<u32, Vec<BTreeMap<u64, Counted>>> = BTreeMap::new();
    for ((source, _), ranges) in kept {
        match counted(&ranges) {
            Ok(counts) => verdicts.entry(source).or_default().push(counts),
            Err(Range { start, end, events, at }) => {
                let what = format!(
                    "a disk has {events} verdicts on source {source} from {start} to {end}, others \
                     say otherwise"
                );
                return Finding::broken(case.plan.end(), what, [at]);
            }
        }
    }
    // Two lost disks, or one in a single-node region, may have held the only copies.
    let alone = (0..case.plan.regions.len())
        .any(|region| case.plan.nodes.iter().filter(|n| n.region == region).count() < 2);
    let may_lack = reborn > usize::from(!alone);
    let mut checked = 0;
    for (source, (end, at)) in acknowledged {
        let of = verdicts.get(&source).into_iter().flatten().map(|counts| upto(counts, end));
        let (least, most) = of.fold((0, 0), |sum, (least, most)| (sum.0 + least, sum.1 + most));
        if least > end as i64 || (most < end as i64 && !may_lack) {
            let judged = if most < end as i64 { most } else { least };
            let what = format!(
                "{end} events of source {source} were acknowledged, disks have {judged} verdicts \
                 on them"
            );
            return Finding::broken(case.plan.end(), what, [at]);
        }
        checked += end;
    }
    Finding::Held(checked)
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
struct Counted {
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
fn counted(ranges: &[Range]) -> Result<BTreeMap<u64, Counted>, Range> {
    let mut ties: BTreeMap<u64, Vec<(u64, i64, Range)>> = BTreeMap::new();
    for range in ranges {
        let events = range.events as i64;
        ties.entry(range.start).or_default().push((range.end, events, *range));
        ties.entry(range.end).or_default().push((range.start, -events, *range));
    }
    let mut counts: BTreeMap<u64, Counted> = BTreeMap::new();
    for from in ties.keys() {
        if counts.contains_key(from) {
            continue;
        }
        counts.insert(*from, Counted { from: *from, events: 0 });
        let mut next = vec![(*from, 0)];
        while let Some((offset, before)) = next.pop() {
            for (to, more, range) in &ties[&offset] {
                let events = before + more;
                match counts.get(to) {
                    Some(known) if known.events != events => return Err(*range),
                    Some(_) => {}
                    None => {
                        counts.insert(*to, Counted { from: *from, events });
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
fn upto(counts: &BTreeMap<u64, Counted>, end: u64) -> (i64, i64) {
    let mut tied: BTreeMap<u64, (u64, i64)> = BTreeMap::new();
    for (offset, counted) in counts.range(..=end) {
        tied.insert(counted.from, (*offset, counted.events));
    }
    let (mut least, mut most, mut covered) = (0, 0, 0);
    for (from, (to, events)) in tied {
        most += events;
        if from >= covered {
            least += events;
        }
        covered = covered.max(to);
    }
    (least, most)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::Bench;
    use super::*;

    fn kept(workload: u32, start: u64, end: u64, events: u64) -> What {
        What::Kept { workload, source: 1, start, end, events }
    }

    #[test]
    fn a_lost_event_and_one_that_counts_twice_are_seen() {
        let ask = Operation::Judge { source: 1, start: 0, end: 8 };
        let mut bench = Bench::default();
        bench.op(1, ask, Done::Judged);
        bench.note(0, kept(3, 0, 8, 5));
        assert!(!bench.check(&INVARIANT).held(), "three are lost");
        // Replicas count once, and unacknowledged events not at all.
        bench.note(1, kept(3, 0, 8, 5)).note(1, kept(4, 0, 8, 3)).note(2, kept(4, 8, 16, 2));
        assert_eq!(bench.check(&INVARIANT), Finding::Held(8));
        // Events that another owner rescored in a longer or shorter range do not count again.
        bench.note(2, kept(4, 0, 4, 2)).note(0, kept(3, 0, 12, 5));
        assert_eq!(bench.check(&INVARIANT), Finding::Held(8));
        bench.note(2, kept(4, 4, 8, 3));
        assert!(!bench.check(&INVARIANT).held(), "two are there twice");
    }

    #[test]
    fn ranges_without_a_common_offset_count_what_is_certain() {
        let ask = Operation::Judge { source: 1, start: 0, end: 8 };
        let mut bench = Bench::default();
        bench.op(1, ask, Done::Judged);
        bench.note(0, kept(3, 0, 6, 6)).note(1, kept(3, 4, 8, 4));
        assert!(bench.check(&INVARIANT).held());
        bench.note(1, kept(5, 0, 8, 3));
        assert!(!bench.check(&INVARIANT).held(), "six and three are more than eight");
    }

    #[test]
    fn nodes_that_count_otherwise_are_seen() {
        let mut bench = Bench::default();
        bench.note(0, kept(3, 0, 8, 5)).note(1, kept(3, 0, 8, 4));
        assert!(!bench.check(&INVARIANT).held());
    }
}
