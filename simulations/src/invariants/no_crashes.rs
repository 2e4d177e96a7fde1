//! X1: no panics, no hangs and no unreadable state. The whole run counts as one checked case.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant =
    Invariant { id: "X1", description: "no panics, hangs or unreadable state", bound: None, check };

fn check(case: &CheckContext<'_>) -> CheckResult {
    for (position, entry) in case.entries() {
        // Violations that the harness recorded count as X1, unless they have their own invariant.
        if let JournalEvent::Broken { invariant, message } = &entry.event
            && (*invariant == "X1" || super::description(invariant).is_empty())
        {
            return CheckResult::broken(entry.at, format!("{invariant}: {message}"), [position]);
        }
    }
    CheckResult::Held(1)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_inline_violation() {
        let mut bench = JournalBuilder::default();
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(0, JournalEvent::Broken { invariant: "X3", message: "no snapshot".into() });
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
