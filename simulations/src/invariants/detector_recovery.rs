//! D2: the learned detectors resume deciding once they have recovered.
//!
//! Events that are dispatched at least the bound after healing must be decided by the models, and
//! no longer by the fallback to rules. `Held` counts the cases checked.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "D2",
    description: "the ensemble resumes scoring soon after its detectors recover",
    bound: Some(Duration::from_secs(10)),
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    let Some(healed) = case.healed_at() else { return CheckResult::Held(0) };
    // Only nodes that have been up and connected for at least the bound must have recovered.
    let settled = case.settled_nodes();
    case.check_entries(|entry| {
        let JournalEvent::Verdict(verdict) = entry.event else { return None };
        let has_recovered =
            settled.contains(&entry.subject?) && verdict.dispatched >= healed + case.bound;
        has_recovered.then(|| match verdict.by {
            domain::VerdictSource::Ml => Ok(()),
            domain::VerdictSource::Rules => {
                Err("only rules score events, although the faults have ended".into())
            }
        })
    })
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::{JournalBuilder, verdict};
    use super::*;
    use crate::journal::VerdictRecord;

    #[test]
    fn detects_fallback_that_never_ends() {
        let event =
            |by| JournalEvent::Verdict(VerdictRecord { by, dispatched: 71_000_000, ..verdict(1) });
        let mut bench = JournalBuilder::default();
        bench
            .record(0, JournalEvent::Up)
            .at(60_000_000)
            .record(None, JournalEvent::Heals { core: vec![0] });
        bench.at(71_000_000).record(0, event(domain::VerdictSource::Ml));
        assert_eq!(bench.check(&INVARIANT), CheckResult::Held(1));
        bench.record(0, event(domain::VerdictSource::Rules));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
