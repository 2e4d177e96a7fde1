//! M3: intact records of a corrupted log are scored, and the rest are quarantined and counted.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "M3",
    description: "intact records of a corrupted log are scored, and the rest are quarantined",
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
            "a corrupted log had {records} records, {whole} of them intact, but {scored} were \
             scored and {quarantined} quarantined"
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
        assert!(!log(7, 1), "one record is not counted");
        assert!(!log(6, 3), "an intact record was quarantined");
    }
}
