//! A2: a node remains a working cluster member after its certificate is rotated.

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
    let (mut changed, mut applied) = (BTreeMap::new(), BTreeMap::new());
    for (pos, entry) in case.entries() {
        match &entry.event {
            JournalEvent::CertificateChanged { applied } => {
                changed.extend(entry.subject.map(|id| (id, (*applied, pos))));
            }
            JournalEvent::Applied { index, .. } | JournalEvent::Installed { index, .. } => {
                applied.extend(entry.subject.map(|id| (id, *index)));
            }
            _ => {}
        }
    }
    let settled = case.settled_nodes();
    let last = applied.values().copied().max().unwrap_or_default();
    for (node, (before, pos)) in &changed {
        // If nothing was committed since the rotation, there is nothing to apply.
        let ok = last <= *before || applied.get(node).is_some_and(|applied| applied > before);
        if settled.contains(node) && !ok {
            let message = format!("node {node} stopped replicating after certificate rotation");
            return CheckResult::broken(case.plan.end(), message, [*pos]);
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
