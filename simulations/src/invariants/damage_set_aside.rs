//! M3: every intact record of a corrupted log is scored, and every other one is quarantined and
//! counted.

use super::{Case, Finding, Invariant};
use crate::journal::What;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "M3",
    says: "whole records of a damaged log are judged, the others are set aside and counted",
    source: "chaos B, load; design 4",
    bound: None,
    check,
};

fn check(case: &Case<'_>) -> Finding {
    let mut logs = 0;
    for (at, entry) in case.entries() {
        if let What::Damaged { records, whole, judged, aside } = entry.what {
            // A truncated record may still parse.
            if judged < whole || judged + aside != records {
                let what = format!(
                    "of {records} records {whole} were whole; {judged} judged, {aside} set aside"
                );
                return Finding::broken(entry.at, what, [at]);
            }
            logs += 1;
        }
    }
    Finding::Held(logs)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::Bench;
    use super::*;

    #[test]
    fn records_that_vanish_are_seen() {
        let log = |judged, aside| {
            let mut bench = Bench::default();
            bench.note(None, What::Damaged { records: 9, whole: 7, judged, aside });
            bench.check(&INVARIANT).held()
        };
        assert!(log(7, 2));
        assert!(!log(7, 1), "one is not counted");
        assert!(!log(6, 3), "a whole one was set aside");
    }
}
