//! O1: no two owners act for one workload.
//!
//! The check looks at effects rather than at beliefs about ownership: effects start in epoch order,
//! and a fencing receiver never accepts an epoch lower than one it has seen.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "O1",
    description: "an earlier owner of a workload never acts after a later owner",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // The epoch and journal position of each workload's latest effect. Every change of owner raises
    // the epoch.
    let mut started: BTreeMap<u32, (u64, usize)> = BTreeMap::new();
    let mut accepted: BTreeMap<u32, (u64, usize)> = BTreeMap::new();
    let mut checked = 0;

    for (position, entry) in case.entries() {
        let (latest, workload, epoch, verb) = match entry.event {
            JournalEvent::Effect { workload, epoch } => (&mut started, workload, epoch, "started"),
            JournalEvent::Received { workload, epoch, accepted: true } => {
                (&mut accepted, workload, epoch, "accepted")
            }
            _ => continue,
        };
        checked += 1;

        let before = latest.insert(workload, (epoch, position));
        if let Some((higher, first)) = before
            && higher > epoch
        {
            let message = format!(
                "workload {workload}: an action of a former owner (epoch {epoch}) was {verb} \
                 after an action of a later owner (epoch {higher})"
            );
            return CheckResult::broken(entry.at, message, [first, position]);
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_effect_from_stale_owner() {
        let effect = |epoch| JournalEvent::Effect { workload: 3, epoch };
        let mut bench = JournalBuilder::default();
        bench.record(0, effect(1)).record(1, effect(2));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(2));
        bench.record(0, effect(1));
        assert!(!bench.check(&INVARIANT).is_held());
    }

    #[test]
    fn detects_accepted_stale_epoch() {
        let received = |epoch, accepted| JournalEvent::Received { workload: 3, epoch, accepted };
        let mut bench = JournalBuilder::default();
        bench.record(0, received(2, true)).record(0, received(1, false));
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(0, received(1, true));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
