//! R7: models that perform worse than their predecessors are rolled back automatically.
//!
//! A fault rolls out a broken bundle. The journal has `BadModels` when it comes into use, and
//! `BadModelsGone` after its rollback.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::BTreeMap;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "R7",
    description: "a model bundle that flags every event is rolled back promptly",
    bound: Some(Duration::from_secs(30)),
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut used = BTreeMap::new();
    let mut rolled_back = 0;
    for (position, entry) in case.entries() {
        match entry.event {
            JournalEvent::BadModels(version) => {
                used.insert(version, position);
            }
            JournalEvent::BadModelsGone(version) => {
                let Some(since) = used.remove(&version) else { continue };
                if entry.at - case.journal.entries[since].at > case.bound {
                    let message = format!("broken model bundle {version} was rolled back too late");
                    return CheckResult::broken(entry.at, message, [since, position]);
                }
                rolled_back += 1;
            }
            _ => {}
        }
    }

    let end = case.plan.end();
    let late = |since: &usize| case.journal.entries[*since].at + case.bound <= end;
    match used.into_iter().find(|(_, since)| late(since)) {
        Some((version, since)) => {
            CheckResult::broken(end, format!("broken bundle {version} is still in use"), [since])
        }
        None => CheckResult::Held(rolled_back),
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_missing_or_late_rollback() {
        let mut bench = JournalBuilder::default();
        bench.at(5_000_000).record(None, JournalEvent::BadModels(4));
        assert!(!bench.check(&INVARIANT).is_held(), "the bundle is still in use");
        bench.at(20_000_000).record(None, JournalEvent::BadModelsGone(4));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(1));
        bench.record(None, JournalEvent::BadModels(5));
        bench.at(55_000_000).record(None, JournalEvent::BadModelsGone(5));
        assert!(!bench.check(&INVARIANT).is_held(), "the rollback was late");
    }
}
