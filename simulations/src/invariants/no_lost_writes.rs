//! R2: every acknowledged write is in the log of every node that is up at the end.
//!
//! Only settled nodes must have caught up.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEvent, Operation, OperationResult};
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "R2",
    description: "no acknowledged command is lost",
    bound: Some(Duration::from_secs(10)),
    check,
};

/// Compares the writes that clients saw complete with those that the control log applied (`Set`),
/// and with the last index that each node reported (`State`).
fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut requests = BTreeMap::new();
    // Each write has its own value, which is the key of these two maps.
    let mut acknowledged = BTreeMap::new();
    let mut written = BTreeMap::new();
    let mut log_ends = BTreeMap::new();

    for (position, entry) in case.entries() {
        match &entry.event {
            JournalEvent::Invoked { op, operation: Operation::Write { value, .. } } => {
                requests.insert(*op, *value);
            }
            JournalEvent::Completed { op, result: OperationResult::At { .. } } => {
                if let Some(value) = requests.get(op) {
                    acknowledged.insert(*value, position);
                }
            }
            JournalEvent::Set { value, index, .. } => {
                written.entry(*value).or_insert(*index);
            }
            JournalEvent::State { index, .. } => {
                log_ends.insert(entry.subject, (*index, position));
            }
            _ => {}
        }
    }

    let missing = acknowledged.iter().find(|(value, _)| !written.contains_key(value));
    if let Some((value, position)) = missing {
        let message = format!("an acknowledged write (value {value}) is not in the control log");
        return CheckResult::broken(case.journal.entries[*position].at, message, [*position]);
    }

    // Logs have no gaps, so a node that has the last acknowledged write has all of them.
    let last = acknowledged
        .iter()
        .filter_map(|(value, position)| Some((written.get(value)?, position)))
        .max();
    let Some((last, acknowledged_at)) = last else { return CheckResult::Held(0) };
    let settled = case.settled_nodes();
    for (node, (index, position)) in &log_ends {
        if let Some(node) = node.filter(|node| settled.contains(node) && index < last) {
            let message = format!(
                "node {node}'s log ends at entry {index}, but entry {last} was acknowledged"
            );
            return CheckResult::broken(case.plan.end(), message, [*acknowledged_at, *position]);
        }
    }
    CheckResult::Held(acknowledged.len() as u64)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_lost_write_or_lagging_node() {
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Up);
        bench.op(
            1,
            Operation::Write { key: 1, value: 7 },
            OperationResult::At { index: 5, value: None },
        );
        assert!(!bench.check(&INVARIANT).is_held(), "no node applied the write");
        bench.record(None, JournalEvent::Set { index: 5, key: 1, value: 7 });
        bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0] });
        bench.at(75_000_000).record(0, JournalEvent::State { index: 5, digest: 1 });
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(0, JournalEvent::State { index: 4, digest: 1 });
        assert!(!bench.check(&INVARIANT).is_held(), "a node's log is shorter");
    }
}
