//! C6: a closed finding is garbage-collected only after all relevant nodes know that it is closed,
//! and is never resurrected.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "C6",
    description: "no finding is garbage-collected before peers have it, and none is resurrected",
    bound: None,
    check,
};

/// Reports the checks that the harness made during the run. Each collection is one case.
/// A `Sometimes` entry of the run's journal marks a situation that was reached without a violation.
fn check(case: &CheckContext<'_>) -> CheckResult {
    case.check_entries(|entry| match &entry.event {
        JournalEvent::Broken { invariant: "C6", message } => Some(Err(message.clone())),
        JournalEvent::Sometimes("closed-threat-collected") => Some(Ok(())),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_resurrected_finding() {
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Sometimes("closed-threat-collected"));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(1));
        bench.record(
            1,
            JournalEvent::Broken {
                invariant: "C6",
                message: "garbage-collected finding 7 reappeared".into(),
            },
        );
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
