//! T1: a failed actor restarts promptly, and undisturbed supervision trees match the declared tree.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "T1",
    description: "failed actors restart promptly, and the supervision tree is as declared",
    bound: Some(Duration::from_secs(10)),
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // The position of each failed actor's failure, by node and path.
    let mut down: BTreeMap<(Option<u32>, &str), usize> = BTreeMap::new();
    let mut last_pause: BTreeMap<Option<u32>, u64> = BTreeMap::new();
    let mut checked = 0;
    // The nodes that have been up and connected for at least the bound at the end of the run.
    let settled = case.settled_nodes();
    // A pause of the node restarts the bound.
    let is_late = |since: usize, now: u64, last_pause: &BTreeMap<Option<u32>, u64>| {
        let entry = &case.journal.entries[since];
        let from = entry.at.max(last_pause.get(&entry.subject).copied().unwrap_or_default());
        now.saturating_sub(from) > case.bound
    };

    for (position, entry) in case.entries() {
        match entry.event {
            JournalEvent::Down => down.retain(|(node, _), _| *node != entry.subject),
            JournalEvent::Paused | JournalEvent::Resumed => {
                last_pause.insert(entry.subject, entry.at);
            }
            JournalEvent::ActorDown { ref path } => {
                down.entry((entry.subject, path.as_str())).or_insert(position);
            }
            JournalEvent::ActorUp { ref path } => {
                let since = down.remove(&(entry.subject, path.as_str()));
                if let Some(since) = since.filter(|since| is_late(*since, entry.at, &last_pause)) {
                    let message = format!("actor {path} failed and took too long to restart");
                    return CheckResult::broken(entry.at, message, [since, position]);
                }
                checked += 1;
            }
            JournalEvent::TreeDiffers(ref difference)
                if entry.subject.is_some_and(|id| settled.contains(&id)) =>
            {
                return CheckResult::broken(entry.at, difference.as_str(), [position]);
            }
            _ => {}
        }
    }

    let up = case.up_at_end();
    for ((node, path), since) in &down {
        let is_running = node.and_then(|node| up.get(node as usize)).is_some_and(Option::is_some);
        if is_running && is_late(*since, case.plan.end(), &last_pause) {
            let message = format!("actor {path} failed and did not restart");
            return CheckResult::broken(case.plan.end(), message, [*since]);
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_missing_or_late_restart() {
        let path = || "detection/0/forest".to_owned();
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Up).record(0, JournalEvent::ActorDown { path: path() });
        assert!(!bench.check(&INVARIANT).is_held(), "the actor never restarted");
        bench.record(0, JournalEvent::ActorUp { path: path() });
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(1));
        bench
            .record(0, JournalEvent::ActorDown { path: path() })
            .at(30_000_000)
            .record(0, JournalEvent::ActorUp { path: path() });
        assert!(!bench.check(&INVARIANT).is_held(), "the restart was late");
    }

    #[test]
    fn detects_incomplete_tree() {
        let mut bench = JournalBuilder::default();
        bench
            .record(0, JournalEvent::Up)
            .at(60_000_000)
            .record(None, JournalEvent::Heals { core: vec![0] });
        bench
            .at(75_000_000)
            .record(1, JournalEvent::TreeDiffers("the node has just restarted".into()));
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(0, JournalEvent::TreeDiffers("node/detection/threats is missing".into()));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
