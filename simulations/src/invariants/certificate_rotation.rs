//! A2: a node remains a working cluster member after its certificate is rotated.
//!
//! Only settled nodes must have caught up.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "A2",
    description: "a node still applies control log entries after a certificate rotation",
    bound: Some(Duration::from_secs(10)),
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // By node: the highest log index in the cluster at its last rotation, with that rotation's
    // position in the journal, and the last index that the node applied.
    let mut changed = BTreeMap::new();
    let mut applied = BTreeMap::new();
    for (position, entry) in case.entries() {
        let Some(node) = entry.subject else { continue };
        match &entry.event {
            JournalEvent::CertificateChanged { applied } => {
                changed.insert(node, (*applied, position));
            }
            JournalEvent::Applied { index, .. } | JournalEvent::Installed { index, .. } => {
                applied.insert(node, *index);
            }
            _ => {}
        }
    }

    let settled = case.settled_nodes();
    let last = applied.values().copied().max().unwrap_or_default();
    for (node, (before, position)) in &changed {
        // If nothing was committed since the rotation, there is nothing to apply.
        let keeps_up = last <= *before || applied.get(node).is_some_and(|applied| applied > before);
        if settled.contains(node) && !keeps_up {
            let message = format!("node {node} stopped replicating after certificate rotation");
            return CheckResult::broken(case.plan.end(), message, [*position]);
        }
    }
    CheckResult::Held(changed.len() as u64)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_lockout_after_rotation() {
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Up).record(1, JournalEvent::Up);
        bench.record(1, JournalEvent::CertificateChanged { applied: 6 });
        bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1] });
        bench.record(1, JournalEvent::Applied { index: 7, chain: 7 });
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(1));
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Up).record(1, JournalEvent::Up);
        bench.record(1, JournalEvent::CertificateChanged { applied: 6 });
        bench.at(60_000_000).record(None, JournalEvent::Heals { core: vec![0, 1] });
        bench.record(0, JournalEvent::Applied { index: 7, chain: 7 });
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
