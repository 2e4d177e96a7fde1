//! C5: findings count each event once, however often it is replicated or scored.
//!
//! The journal has a `Verdict` for each scoring during the run, and ends with each node's `Counted`
//! totals and its `FindingsDigest`. A total may neither exceed the distinct flagged events nor miss
//! an acknowledged one.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEvent, Operation, OperationResult};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "C5",
    description: "findings count each acknowledged event exactly once",
    bound: Some(Duration::from_secs(10)),
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // The offsets of the flagged events, by host and source.
    let mut scored: BTreeMap<(Option<u32>, u32), BTreeSet<u64>> = BTreeMap::new();
    // By node and source.
    let mut counted: BTreeMap<(Option<u32>, u32), u64> = BTreeMap::new();
    let mut checked = 0;

    for (position, entry) in case.entries() {
        match entry.event {
            JournalEvent::Verdict(verdict) if verdict.flagged => {
                // Also count it under no host, for the findings about an account.
                for host in [Some(verdict.host), None] {
                    scored.entry((host, verdict.source)).or_default().insert(verdict.offset);
                }
            }
            JournalEvent::Counted { host, source, verdicts } => {
                let events = scored.get(&(host, source)).map_or(0, BTreeSet::len);
                if verdicts > events as u64 {
                    let message = format!("findings count {verdicts} events instead of {events}");
                    return CheckResult::broken(entry.at, message, [position]);
                }
                *counted.entry((entry.subject, source)).or_default() += verdicts;
                checked += 1;
            }
            _ => {}
        }
    }

    find_undercount(case, &counted).unwrap_or(CheckResult::Held(checked))
}

/// Returns a violation if a settled node has `counted` fewer events of a source than it must.
fn find_undercount(
    case: &CheckContext<'_>,
    counted: &BTreeMap<(Option<u32>, u32), u64>,
) -> Option<CheckResult> {
    let settled = case.settled_nodes();
    let is_settled = |node: Option<u32>| node.is_some_and(|node| settled.contains(&node));

    for (source, min) in min_counts(case) {
        let digests = case
            .entries()
            .filter(|(_, entry)| matches!(entry.event, JournalEvent::FindingsDigest { .. }));
        for (position, entry) in digests.filter(|(_, entry)| is_settled(entry.subject)) {
            let verdicts = counted.get(&(entry.subject, source)).copied().unwrap_or_default();
            if verdicts < min {
                let message = format!(
                    "findings count only {verdicts} of source {source}'s {min} acknowledged events"
                );
                return Some(CheckResult::broken(entry.at, message, [position]));
            }
        }
    }
    None
}

/// Returns a lower bound on each source's verdict count: the events that were acknowledged at least
/// one bound before the end and flagged by every node that scored them.
///
/// All nodes eventually count these, unless a disk was lost or closed findings were collected.
/// An event may be counted twice if two owners attributed it to different findings.
fn min_counts(case: &CheckContext<'_>) -> BTreeMap<u32, u64> {
    let mut requests = BTreeMap::new();
    let mut acknowledged: BTreeMap<u32, u64> = BTreeMap::new();
    let mut flagged: BTreeMap<(u32, u64), bool> = BTreeMap::new();
    for (_, entry) in case.entries() {
        match &entry.event {
            JournalEvent::Invoked { op, operation: Operation::Ingest { source, end, .. } } => {
                requests.insert(*op, (*source, *end));
            }
            JournalEvent::Completed { op, result: OperationResult::Ingested }
                if entry.at + case.bound <= case.plan.end() =>
            {
                acknowledged.extend(requests.get(op).copied())
            }
            JournalEvent::Verdict(verdict) => {
                let is_flagged = flagged.entry((verdict.source, verdict.offset)).or_insert(true);
                *is_flagged &= verdict.flagged;
            }
            JournalEvent::DiskReplaced | JournalEvent::FindingsDigest { floor: Some(_), .. } => {
                return BTreeMap::new();
            }
            _ => {}
        }
    }

    let mut counts = BTreeMap::new();
    for ((source, offset), is_flagged) in flagged {
        if is_flagged && acknowledged.get(&source).is_some_and(|end| offset <= *end) {
            *counts.entry(source).or_default() += 1;
        }
    }
    counts
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::{JournalBuilder, verdict};
    use super::*;
    use crate::journal::VerdictRecord;

    #[test]
    fn detects_double_count() {
        let counted = |verdicts| JournalEvent::Counted { host: Some(5), source: 1, verdicts };
        let mut bench = JournalBuilder::default();
        for offset in 1..=4 {
            let record = VerdictRecord { flagged: true, ..verdict(offset) };
            bench.record(0, JournalEvent::Verdict(record));
        }
        bench.record(0, counted(4));
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(0, counted(8));
        assert!(!bench.check(&INVARIANT).is_held());
    }

    #[test]
    fn detects_uncounted_acked_event() {
        let counted = |verdicts| {
            let mut bench = JournalBuilder::default();
            bench.record(0, JournalEvent::Up);
            for offset in 1..=4 {
                let flagged = offset != 3;
                bench
                    .record(0, JournalEvent::Verdict(VerdictRecord { flagged, ..verdict(offset) }));
            }
            bench.op(
                1,
                Operation::Ingest { source: 1, start: 0, end: 3 },
                OperationResult::Ingested,
            );
            let counted = JournalEvent::Counted { host: None, source: 1, verdicts };
            let knows = JournalEvent::FindingsDigest { digest: 1, floor: None, findings: 1 };
            bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0] });
            bench.at(75_000_000).record(0, counted).record(0, knows).check(&INVARIANT)
        };
        // The fourth event was not acknowledged, so it may be lost.
        assert_eq!([1, 2, 3, 4].map(|n| counted(n).is_held()), [false, true, true, false]);
    }
}
