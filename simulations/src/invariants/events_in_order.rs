//! E3: a node scores the events of one source and workload in source order.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "E3",
    description: "each source's events are scored in order",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // The offset and journal position of the latest verdict, by node, workload and source.
    let mut last: BTreeMap<(Option<u32>, u32, u32), (u64, usize)> = BTreeMap::new();
    let mut checked = 0;

    for (position, entry) in case.entries() {
        match entry.event {
            // A restarted node may score events again whose verdicts it has lost.
            JournalEvent::Up => last.retain(|(node, ..), _| *node != entry.subject),
            JournalEvent::Verdict(verdict) => {
                let key = (entry.subject, verdict.workload, verdict.source);
                let before = last.insert(key, (verdict.offset, position));
                if let Some((offset, first)) = before
                    && offset >= verdict.offset
                {
                    let message =
                        format!("event {} was scored after event {offset}", verdict.offset);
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
    fn detects_reordering() {
        let mut bench = JournalBuilder::default();
        bench
            .record(0, JournalEvent::Verdict(verdict(1)))
            .record(0, JournalEvent::Verdict(verdict(2)));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(2));
        bench.record(0, JournalEvent::Verdict(verdict(1)));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
