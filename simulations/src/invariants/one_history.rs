//! R3: all nodes apply the same entries in the same order.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "R3",
    description: "all nodes have the same control log and state",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // The first hash and digest seen for an index, with its position in the journal.
    let mut chains: Vec<Option<(u64, usize)>> = Vec::new();
    let mut states: BTreeMap<u64, (u64, usize)> = BTreeMap::new();
    let mut last_applied: BTreeMap<Option<u32>, u64> = BTreeMap::new();
    let mut checked = 0;

    for (position, entry) in case.entries() {
        match entry.event {
            // A restarted node may apply entries again, and a snapshot may skip some.
            JournalEvent::Up => {
                last_applied.remove(&entry.subject);
            }
            JournalEvent::Applied { index, chain } | JournalEvent::Installed { index, chain } => {
                let before = last_applied.insert(entry.subject, index);
                let is_in_order = matches!(entry.event, JournalEvent::Installed { .. })
                    || before.is_none_or(|before| index == before + 1);
                if !is_in_order {
                    let before = before.unwrap_or_default();
                    let message = format!("log entry {index} was applied after entry {before}");
                    return CheckResult::broken(entry.at, message, [position]);
                }

                let slot = index as usize;
                if chains.len() <= slot {
                    chains.resize(slot + 1, None);
                }
                let (expected, first) = *chains[slot].get_or_insert((chain, position));
                if expected != chain {
                    let message = format!("log entry {index} differs between two nodes");
                    return CheckResult::broken(entry.at, message, [first, position]);
                }
                checked += 1;
            }
            JournalEvent::State { index, digest } => {
                let (expected, first) = *states.entry(index).or_insert((digest, position));
                if expected != digest {
                    let message = format!("two nodes have different state after log entry {index}");
                    return CheckResult::broken(entry.at, message, [first, position]);
                }
            }
            _ => {}
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_diverged_entry_gap_or_state() {
        let applied = |index, chain| JournalEvent::Applied { index, chain };
        let mut bench = JournalBuilder::default();
        bench.record(0, applied(1, 5)).record(1, applied(1, 5));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(2));
        bench.record(2, applied(1, 6));
        assert!(!bench.check(&INVARIANT).is_held(), "the entries differ");
        let mut bench = JournalBuilder::default();
        bench.record(0, applied(1, 5)).record(0, applied(3, 5));
        assert!(!bench.check(&INVARIANT).is_held(), "a gap");
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::State { index: 9, digest: 1 });
        bench.record(1, JournalEvent::State { index: 9, digest: 2 });
        assert!(!bench.check(&INVARIANT).is_held(), "the states differ");
    }
}
