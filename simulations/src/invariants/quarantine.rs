//! M3: every intact record of a corrupted log is scored, and every other one is quarantined and
//! counted.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "M3",
    description: "whole records of a damaged log are judged, the others are set aside and counted",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    case.check_entries(|entry| {
        let JournalEvent::Damaged { records, whole, scored, quarantined } = entry.event else {
            return None;
        };
        // A truncated record may still parse.
        if scored >= whole && scored + quarantined == records {
            return Some(Ok(()));
        }
        Some(Err(format!(
            "of {records} records {whole} were whole; {scored} judged, {quarantined} set aside"
        )))
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::JournalBuilder;
    use super::*;

    #[test]
    fn detects_lost_records() {
        let log = |scored, quarantined| {
            let mut bench = JournalBuilder::default();
            bench.record(None, JournalEvent::Damaged { records: 9, whole: 7, scored, quarantined });
            bench.check(&INVARIANT).is_held()
        };
        assert!(log(7, 2));
        assert!(!log(7, 1), "one is not counted");
        assert!(!log(6, 3), "a whole one was set aside");
    }
}
