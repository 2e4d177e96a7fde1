//! E2: redelivered events are deduplicated by offset. A node scores an event at most once per
//! incarnation, so rescoring happens only after an ownership change or a crash.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "E2",
    description: "events are rescored only after an ownership change or a crash",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut incarnations: BTreeMap<Option<u32>, u32> = BTreeMap::new();
    let mut seen = BTreeMap::new();
    let mut checked = 0;

    for (position, entry) in case.entries() {
        match entry.event {
            JournalEvent::Up => *incarnations.entry(entry.subject).or_default() += 1,
            JournalEvent::Verdict(verdict) => {
                let scorer = (entry.subject, incarnations.get(&entry.subject).copied());
                if let Some(first) = seen.insert((scorer, verdict.source, verdict.offset), position)
                {
                    let message = format!(
                        "event {} of source {} was scored twice by one node",
                        verdict.offset, verdict.source
                    );
                    return CheckResult::broken(entry.at, message, [first, position]);
                }
                checked += 1;
            }
            _ => {}
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::{JournalBuilder, verdict};
    use super::*;

    #[test]
    fn detects_event_scored_twice() {
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Up).record(0, JournalEvent::Verdict(verdict(1)));
        bench.record(1, JournalEvent::Verdict(verdict(1)));
        bench.record(0, JournalEvent::Up).record(0, JournalEvent::Verdict(verdict(1)));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(3));
        bench.record(0, JournalEvent::Verdict(verdict(1)));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
