//! T2: a detector's reply is ignored once the ensemble has given up on that detector.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "T2",
    description: "scoring never uses a reply from a detector that was given up",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    case.check_entries(|entry| match entry.event {
        JournalEvent::StaleReply { used: true } => {
            Some(Err("an event was scored with the reply of an abandoned detector".into()))
        }
        JournalEvent::StaleReply { used: false } => Some(Ok(())),
        _ => None,
    })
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
