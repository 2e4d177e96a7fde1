//! E2: redelivered events are deduplicated by offset. A node scores an event at most once per
//! incarnation, so rescoring happens only after an ownership change or a crash.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::collections::BTreeMap;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "E2",
    description: "events are judged again only after a change of owners or a crash",
    source: "chaos E2; design 4",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut incarnations = vec![0u32; case.plan.nodes.len()];
    let mut seen: BTreeMap<(u32, u64), Vec<(u32, u32, usize)>> = BTreeMap::new();
    let mut checked = 0;
    for (pos, entry) in case.entries() {
        match entry.event {
            JournalEvent::Up => {
                if let Some(incarnation) =
                    entry.subject.and_then(|w| incarnations.get_mut(w as usize))
                {
                    *incarnation += 1;
                }
            }
            JournalEvent::Verdict(verdict) => {
                let scorer = entry.subject.unwrap_or_default();
                let incarnation = incarnations.get(scorer as usize).copied().unwrap_or_default();
                let before = seen.entry((verdict.source, verdict.offset)).or_default();
                let same = before.iter().find(|(node, l, _)| (*node, *l) == (scorer, incarnation));
                if let Some((.., first)) = same {
                    let message = format!(
                        "event {} of source {} was judged twice by one node",
                        verdict.offset, verdict.source
                    );
                    return CheckResult::broken(entry.at, message, [*first, pos]);
                }
                before.push((scorer, incarnation, pos));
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
