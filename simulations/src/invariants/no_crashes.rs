//! X1: no panics, no event storms and no unreadable state.
//!
//! An *event storm* is a simulation that exceeds its limit of steps. The whole run counts as one
//! checked case.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "X1",
    description: "no panics, event storms or unreadable state",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    for (position, entry) in case.entries() {
        // Violations that the harness recorded during the run count as X1, except those of the
        // listed invariants, whose own checkers report them.
        if let JournalEvent::Broken { invariant, message } = &entry.event
            && !["R4", "P4", "S1", "S2", "N1", "N2", "Q1", "Q2", "V1", "V2", "G1"]
                .contains(invariant)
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
