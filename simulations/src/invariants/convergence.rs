//! C1, C3: connected nodes converge on the same findings soon after the links heal.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{JournalEntry, JournalEvent};
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "C3",
    description: "connected nodes converge on the same findings",
    bound: Some(Duration::from_secs(10)),
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // With permanent packet loss, differences at the end are legitimate.
    if case.is_lossy() {
        return CheckResult::Held(0);
    }

    // A node that returns late may bring updates that have no time to spread.
    let is_return =
        |entry: &&JournalEntry| matches!(entry.event, JournalEvent::Up | JournalEvent::Resumed);
    let last = case.journal.entries.iter().rev().find(is_return).map(|entry| entry.at);
    if last.is_some_and(|last| last + case.bound > case.plan.end()) {
        return CheckResult::Held(0);
    }

    let settled = case.settled_nodes();
    let mut digests = BTreeMap::new();
    let mut checked = 0;
    for (position, entry) in case.entries() {
        let JournalEvent::FindingsDigest { digest, floor, findings } = entry.event else {
            continue;
        };
        if !entry.subject.is_some_and(|node| settled.contains(&node)) {
            continue;
        }
        checked += 1;

        // Compare only nodes with the same GC floor, the time before which closed findings are
        // deleted. Others differ by the findings between their floors.
        let (first, before) = *digests.entry(floor).or_insert((digest, position));
        if first != digest {
            let message = format!("two nodes have different findings (one has {findings})");
            return CheckResult::broken(entry.at, message, [before, position]);
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_diverged_findings() {
        let knows = |digest| JournalEvent::FindingsDigest { digest, floor: None, findings: 1 };
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Up).record(1, JournalEvent::Up);
        bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1] });
        bench.at(75_000_000).record(0, knows(1)).record(1, knows(1)).record(2, knows(3));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(2), "a node that is down is ignored");
        bench.record(1, knows(2));
        assert!(!bench.check(&INVARIANT).is_held());
        bench.record(2, JournalEvent::Up);
        assert!(bench.check(&INVARIANT).is_held(), "a node has just started");
    }
}
