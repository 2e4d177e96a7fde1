//! C5: findings count each event once, however often it is replicated or scored.

use super::{Case, Finding, Invariant};
use crate::experiment::World;
use crate::journal::{Done, Operation, Truth, What};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "C5",
    says: "threats count no event twice, and each that was acknowledged",
    source: "design 4, counts; chaos C2",
    bound: Some(Duration::from_secs(10)),
    check,
};

fn check(case: &Case<'_>) -> Finding {
    let mut judged: BTreeMap<(Option<u32>, bool, u32), BTreeSet<u64>> = BTreeMap::new();
    let mut counted: BTreeMap<(Option<u32>, u32), u64> = BTreeMap::new();
    // A virtual node can count a verdict and crash before the verdict is journaled.
    let slack = if case.plan.world == World::InProcess { 0 } else { in_flight(case) };
    let mut checked = 0;
    for (at, entry) in case.entries() {
        match entry.what {
            What::Verdict(verdict) if verdict.threat => {
                // Real nodes have several finding classes per host, which do not map to the ground
                // truth.
                let known_bad =
                    case.plan.world != World::InProcess && verdict.truth == Truth::KnownBad;
                for (host, known_bad) in [(Some(verdict.host), known_bad), (None, false)] {
                    let events = judged.entry((host, known_bad, verdict.source)).or_default();
                    events.insert(verdict.offset);
                }
            }
            What::Counted { host, known_bad, source, verdicts } => {
                let events = judged.get(&(host, known_bad, source)).map_or(0, BTreeSet::len);
                if verdicts > events as u64 + slack {
                    let what = format!("{verdicts} verdicts are counted of {events} events");
                    return Finding::broken(entry.at, what, [at]);
                }
                *counted.entry((entry.who, source)).or_default() += verdicts;
                checked += 1;
            }
            _ => {}
        }
    }
    let settled = case.settled();
    let there = |who: Option<u32>| who.is_some_and(|who| settled.contains(&who));
    for (source, least) in certain(case) {
        let knows = case.entries().filter(|(_, e)| matches!(e.what, What::Knows { .. }));
        for (at, entry) in knows.filter(|(_, entry)| there(entry.who)) {
            let verdicts = counted.get(&(entry.who, source)).copied().unwrap_or_default();
            if verdicts < least {
                let what = format!(
                    "{verdicts} verdicts on source {source} are counted, of {least} events that \
                     were acknowledged"
                );
                return Finding::broken(entry.at, what, [at]);
            }
        }
    }
    Finding::Held(checked)
}

/// Returns a lower bound on each source's verdict count: the events that were acknowledged at least
/// one bound before the end and flagged by every node that scored them.
///
/// All real nodes eventually count these, unless a disk was lost or closed findings were collected.
/// An event may be counted twice if two owners attributed it to different findings.
fn certain(case: &Case<'_>) -> BTreeMap<u32, u64> {
    if case.plan.world != World::InProcess {
        return BTreeMap::new();
    }
    let mut asked = BTreeMap::new();
    let mut acknowledged: BTreeMap<u32, u64> = BTreeMap::new();
    let mut threats: BTreeMap<(u32, u64), bool> = BTreeMap::new();
    for (_, entry) in case.entries() {
        match &entry.what {
            What::Asked { op, ask: Operation::Judge { source, end, .. } } => {
                asked.insert(*op, (*source, *end));
            }
            What::Answered { op, done: Done::Judged }
                if entry.at + case.bound <= case.plan.end() =>
            {
                acknowledged.extend(asked.get(op).copied())
            }
            What::Verdict(verdict) => {
                let threat = threats.entry((verdict.source, verdict.offset)).or_insert(true);
                *threat &= verdict.threat;
            }
            What::Reborn | What::Knows { floor: Some(_), .. } => return BTreeMap::new(),
            _ => {}
        }
    }
    let mut certain = BTreeMap::new();
    for ((source, offset), threat) in threats {
        if threat && acknowledged.get(&source).is_some_and(|end| offset <= *end) {
            *certain.entry(source).or_default() += 1;
        }
    }
    certain
}

/// Returns the number of events that may have been counted but not journaled because a node crashed
/// in between.
fn in_flight(case: &Case<'_>) -> u64 {
    let ends = |what: &What| matches!(what, What::Down);
    let downs = case.journal.entries.iter().filter(|e| ends(&e.what)).count() as u64;
    let batch = case.plan.workloads.iter().map(|w| u64::from(w.batch)).max().unwrap_or(1);
    // One more batch may be in flight at the end of the run.
    (downs + 1) * batch
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::{Bench, verdict};
    use super::*;
    use crate::journal::Judged;

    #[test]
    fn counting_twice_is_seen() {
        let counted =
            |verdicts| What::Counted { host: Some(5), known_bad: true, source: 1, verdicts };
        let mut bench = Bench::default();
        for offset in 1..=4 {
            let judged = Judged { threat: true, truth: Truth::KnownBad, ..verdict(offset) };
            bench.note(0, What::Verdict(judged));
        }
        bench.note(0, counted(4));
        assert!(bench.check(&INVARIANT).held());
        bench.note(0, counted(8));
        assert!(!bench.check(&INVARIANT).held());
    }

    #[test]
    fn an_acknowledged_event_that_no_threat_counts_is_seen() {
        let counted = |verdicts| {
            let mut bench = Bench::default();
            bench.plan.world = World::InProcess;
            bench.note(0, What::Up);
            for offset in 1..=4 {
                let threat = offset != 3;
                bench.note(0, What::Verdict(Judged { threat, ..verdict(offset) }));
            }
            bench.op(1, Operation::Judge { source: 1, start: 0, end: 3 }, Done::Judged);
            let counted = What::Counted { host: None, known_bad: false, source: 1, verdicts };
            let knows = What::Knows { digest: 1, floor: None, threats: 1 };
            bench.at(60_000_000).note(None, What::Heals { core: vec![0] });
            bench.at(75_000_000).note(0, counted).note(0, knows).check(&INVARIANT)
        };
        // The fourth event was not acknowledged, so it may be lost.
        assert_eq!([1, 2, 3, 4].map(|n| counted(n).held()), [false, true, true, false]);
    }
}
