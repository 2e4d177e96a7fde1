//! D3: the ensemble decides if and only if at least two of its voters responded.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "D3",
    description: "models score an event when two or more detectors vote; otherwise only rules do",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    case.check_entries(|entry| match entry.event {
        JournalEvent::Verdict(verdict)
            if (verdict.by == domain::VerdictSource::Ml) != (verdict.voted >= 2) =>
        {
            let by = if verdict.by == domain::VerdictSource::Ml { "models" } else { "rules alone" };
            Some(Err(format!("the {by} scored an event with {} detector votes", verdict.voted)))
        }
        JournalEvent::Verdict(_) => Some(Ok(())),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::{JournalBuilder, verdict};
    use super::*;
    use crate::journal::VerdictRecord;

    #[test]
    fn detects_decision_by_single_voter() {
        let mut bench = JournalBuilder::default();
        bench.record(0, JournalEvent::Verdict(VerdictRecord { voted: 2, ..verdict(1) }));
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(0, JournalEvent::Verdict(VerdictRecord { voted: 1, ..verdict(2) }));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
