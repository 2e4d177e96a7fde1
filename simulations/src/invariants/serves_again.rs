//! X2: once a healthy core exists, every kind of operation succeeds again, regardless of the other
//! nodes' state. TigerBeetle's simulator calls this liveness mode.

use super::{Case, Finding, Invariant, one_owner};
use crate::journal::{Done, Operation, What};
use crate::plan::{Micros, SECOND};
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "X2",
    says: "with a healthy core every kind of operation succeeds again",
    source: "chaos X2",
    bound: Some(Duration::from_secs(15)),
    check,
};

/// Only operations that start at least this long before the deadline count. A response may be lost,
/// and clients retry only after five seconds.
const FAIR: Micros = 10 * SECOND;

const fn kind(ask: &Operation) -> &'static str {
    match ask {
        Operation::Write { .. } | Operation::Activate => "commands",
        Operation::Read { .. } => "reads",
        Operation::Judge { .. } => "events",
        Operation::Handle { .. } => "words on threats",
    }
}

fn check(case: &Case<'_>) -> Finding {
    let Some(healed) = case.healed() else { return Finding::Held(0) };
    let deadline = (healed + case.bound).min(case.plan.end());
    // Some workloads may have no owner until then.
    let owned = healed + one_owner::believed(case);
    let mut open = BTreeMap::new();
    let mut asked: BTreeMap<&str, (u64, usize)> = BTreeMap::new();
    let mut succeeded: BTreeMap<&str, u64> = BTreeMap::new();
    for (at, entry) in case.entries().filter(|(_, e)| e.at <= deadline) {
        match &entry.what {
            What::Asked { op, ask } => {
                open.insert(*op, kind(ask));
                let least = if matches!(ask, Operation::Judge { .. }) { owned } else { healed };
                if entry.at > healed && entry.at.max(least) + FAIR <= deadline {
                    asked.entry(kind(ask)).or_insert((0, at)).0 += 1;
                    // An earlier success is no evidence for this operation.
                    succeeded.remove(kind(ask));
                }
            }
            What::Answered { op, done } => {
                let answered = !matches!(done, Done::Failed | Done::Unknown);
                if let Some(kind) = open.remove(op).filter(|_| answered && entry.at > healed) {
                    *succeeded.entry(kind).or_default() += 1;
                }
            }
            _ => {}
        }
    }
    for (kind, (count, first)) in &asked {
        if !succeeded.contains_key(kind) {
            let what = format!("{count} {kind} were asked for, and none succeeded at last");
            return Finding::broken(deadline, what, [*first]);
        }
    }
    Finding::Held(succeeded.values().sum())
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::Bench;
    use super::*;

    #[test]
    fn a_cluster_that_serves_nothing_is_seen() {
        let mut bench = Bench::default();
        bench.at(60_000_000).note(None, What::Heals { core: vec![0, 1, 2] });
        bench.op(1, Operation::Read { key: 1 }, Done::At { index: 1, value: None });
        assert!(bench.check(&INVARIANT).held());
        bench.op(2, Operation::Write { key: 1, value: 1 }, Done::Unknown);
        assert!(!bench.check(&INVARIANT).held());
    }

    #[test]
    fn a_cluster_that_serves_once_and_no_more_is_seen() {
        let mut bench = Bench::default();
        bench.at(60_000_000).note(None, What::Heals { core: vec![0, 1, 2] });
        let read = |done| (Operation::Read { key: 1 }, done);
        for (op, (ask, done)) in
            [read(Done::At { index: 1, value: None }), read(Done::Unknown)].into_iter().enumerate()
        {
            bench.at(61_000_000 + op as u64 * 1_000_000).op(op as u64, ask, done);
            assert_eq!(bench.check(&INVARIANT).held(), op == 0);
        }
    }

    #[test]
    fn events_may_wait_for_owners_until_voters_believe_each_other() {
        for owed in [None, Some(8)] {
            let mut bench = Bench::default();
            bench.at(60_000_000).note(None, What::Heals { core: vec![0, 1, 2] });
            let ask = |end| Operation::Judge { source: 1, start: end - 4, end };
            bench.op(1, ask(4), Done::Judged).op(2, ask(8), Done::Unknown);
            if let Some(beats) = owed {
                bench.note(None, What::Owed(beats));
            }
            assert_eq!(bench.check(&INVARIANT).held(), owed.is_some());
        }
    }

    #[test]
    fn what_was_asked_for_at_the_last_moment_says_nothing() {
        let mut bench = Bench::default();
        bench.at(60_000_000).note(None, What::Heals { core: vec![0, 1, 2] });
        bench.at(69_000_000).op(1, Operation::Read { key: 1 }, Done::Unknown);
        assert_eq!(bench.check(&INVARIANT), Finding::Held(0));
    }
}
