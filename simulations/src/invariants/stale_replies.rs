//! T2: a reply from an actor is ignored once that actor is known to have exited.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "T2",
    description: "no verdict rests on the answer of an actor that was known to have ended",
    source: "chaos T2; design 6",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut late = 0;
    for (pos, entry) in case.entries() {
        match entry.event {
            JournalEvent::StaleReply { used: true } => {
                return CheckResult::broken(entry.at, "a former actor's answer was counted", [pos]);
            }
            JournalEvent::StaleReply { used: false } => late += 1,
            _ => {}
        }
    }
    CheckResult::Held(late)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_use_of_stale_reply() {
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::StaleReply { used: false });
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(1));
        bench.record(0, JournalEvent::StaleReply { used: true });
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
