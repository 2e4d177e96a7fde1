//! X2: once a healthy core exists, every kind of operation succeeds again, regardless of the other
//! nodes' state. TigerBeetle's simulator calls this liveness mode.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEvent, Operation};
use crate::plan::{Micros, SECOND};
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "X2",
    description: "every kind of operation succeeds again once enough nodes are healthy",
    bound: Some(Duration::from_secs(15)),
    check,
};

/// Only operations that start at least this long before the deadline count. A response may be lost,
/// and clients retry only after five seconds.
const GRACE_PERIOD: Micros = 10 * SECOND;

const fn kind(operation: &Operation) -> &'static str {
    match operation {
        Operation::Write { .. } | Operation::Activate => "commands",
        Operation::Read { .. } => "reads",
        Operation::Ingest { .. } => "ingest requests",
        Operation::Triage { .. } => "triage updates",
        Operation::Comment => "comments",
    }
}

fn check(case: &CheckContext<'_>) -> CheckResult {
    let Some(healed) = case.healed_at() else { return CheckResult::Held(0) };
    let deadline = (healed + case.bound).min(case.plan.end());

    let mut open = BTreeMap::new();
    // The number of operations of each kind that count, and the position of the first.
    let mut invoked: BTreeMap<&str, (u64, usize)> = BTreeMap::new();
    let mut succeeded: BTreeMap<&str, u64> = BTreeMap::new();
    for (position, entry) in case.entries().filter(|(_, entry)| entry.at <= deadline) {
        match &entry.event {
            JournalEvent::Invoked { op, operation } => {
                open.insert(*op, kind(operation));
                if entry.at > healed && entry.at + GRACE_PERIOD <= deadline {
                    let (count, _) = invoked.entry(kind(operation)).or_insert((0, position));
                    *count += 1;
                    // An earlier success is no evidence for this operation.
                    succeeded.remove(kind(operation));
                }
            }
            JournalEvent::Completed { op, result } => {
                let completed = !result.is_failed_or_unknown();
                if let Some(kind) = open.remove(op)
                    && completed
                    && entry.at > healed
                {
                    *succeeded.entry(kind).or_default() += 1;
                }
            }
            _ => {}
        }
    }

    for (kind, (count, first)) in &invoked {
        if !succeeded.contains_key(kind) {
            let message =
                format!("{kind} still fail after the faults ended ({count} sent since then)");
            return CheckResult::broken(deadline, message, [*first]);
        }
    }
    CheckResult::Held(succeeded.values().sum())
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;
    use crate::journal::OperationResult;

    #[test]
    fn detects_unavailable_cluster() {
        let mut bench = JournalBuilder::default();
        bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1, 2] });
        bench.op(1, Operation::Read { key: 1 }, OperationResult::At { index: 1, value: None });
        assert!(bench.check(&INVARIANT).is_held());
        bench.op(2, Operation::Write { key: 1, value: 1 }, OperationResult::Unknown);
        assert!(!bench.check(&INVARIANT).is_held());
    }

    #[test]
    fn detects_cluster_that_stops_serving() {
        let mut bench = JournalBuilder::default();
        bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1, 2] });
        let read = |done| (Operation::Read { key: 1 }, done);
        for (op, (operation, done)) in
            [read(OperationResult::At { index: 1, value: None }), read(OperationResult::Unknown)]
                .into_iter()
                .enumerate()
        {
            bench.at(61_000_000 + op as u64 * 1_000_000).op(op as u64, operation, done);
            assert_eq!(bench.check(&INVARIANT).is_held(), op == 0);
        }
    }

    #[test]
    fn ignores_operations_near_deadline() {
        let mut bench = JournalBuilder::default();
        bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1, 2] });
        bench.at(69_000_000).op(1, Operation::Read { key: 1 }, OperationResult::Unknown);
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(0));
    }
}
