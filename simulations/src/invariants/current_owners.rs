//! R5: a node acts only on a control log that is at most one lease old.
//!
//! Otherwise a node that gets its leases renewed but falls behind the log, as with a slow disk,
//! could use a replaced model bundle or ignore an operator's order for any length of time.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use crate::plan::Micros;
use coordination::lease::LeaseTerms;
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "R5",
    description: "a node with a lease has applied all that was committed one lease period earlier",
    bound: None,
    check,
};

#[derive(Clone, Copy, Default)]
struct NodeProgress {
    applied: u64,
    has_lease: bool,
    is_paused: bool,
    /// The harness cannot see the leases of a paused node expire, so the period starts again here.
    resumed_at: Micros,
}

fn check(case: &CheckContext<'_>) -> CheckResult {
    let period = LeaseTerms::default().safe_wait().as_micros() as Micros;
    // The time and position at which each log entry was first applied.
    let mut committed: BTreeMap<u64, (Micros, usize)> = BTreeMap::new();
    let mut nodes = vec![NodeProgress::default(); case.plan.nodes.len()];

    for (position, entry) in case.entries() {
        // Check the state that has held until this entry, before applying it.
        for (node, planned) in nodes.iter().zip(&case.plan.nodes) {
            let missing = node.applied + 1;
            if let Some(&(since, first)) = committed.get(&missing)
                && node.has_lease
                && !node.is_paused
                && since.max(node.resumed_at) + period < entry.at
            {
                let message = format!("{} holds a lease without log entry {missing}", planned.name);
                return CheckResult::broken(entry.at, message, [first, position]);
            }
        }

        let Some(node) = entry.subject.and_then(|node| nodes.get_mut(node as usize)) else {
            continue;
        };
        match entry.event {
            JournalEvent::Applied { index, .. } | JournalEvent::Installed { index, .. } => {
                committed.entry(index).or_insert((entry.at, position));
                node.applied = index;
            }
            JournalEvent::Acts { workloads } => node.has_lease = workloads > 0,
            JournalEvent::Down => (node.has_lease, node.is_paused) = (false, false),
            JournalEvent::Paused => node.is_paused = true,
            JournalEvent::Resumed => (node.is_paused, node.resumed_at) = (false, entry.at),
            _ => {}
        }
    }
    CheckResult::Held(committed.len() as u64)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_lease_holder_that_lags_for_longer_than_a_lease() {
        let is_held = |workloads, caught_up_at| {
            let applied = JournalEvent::Applied { index: 1, chain: 1 };
            let mut bench = JournalBuilder::default();
            bench.record(1, JournalEvent::Acts { workloads }).record(0, applied.clone());
            bench.at(caught_up_at).record(1, applied).check(&INVARIANT).is_held()
        };

        assert!(is_held(1, 2_000_000));
        assert!(!is_held(1, 2_400_000));
        assert!(is_held(0, 2_400_000));
    }
}
