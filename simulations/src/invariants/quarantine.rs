//! M3: every intact record of a corrupted log is scored, and every other one is quarantined and
//! counted.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "M3",
    description: "whole records of a damaged log are judged, the others are set aside and counted",
    source: "chaos B, load; design 4",
    bound: None,
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    let mut logs = 0;
    for (pos, entry) in case.entries() {
        if let JournalEvent::Damaged { records, whole, scored, quarantined } = entry.event {
            // A truncated record may still parse.
            if scored < whole || scored + quarantined != records {
                let message = format!(
                    "of {records} records {whole} were whole; {scored} judged, {quarantined} set \
                     aside"
                );
                return CheckResult::broken(entry.at, message, [pos]);
            }
            logs += 1;
        }
    }
    CheckResult::Held(logs)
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
