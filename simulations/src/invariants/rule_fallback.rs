//! D1: detection continues when the learned detectors fail. Events that match a rule are always
//! flagged, and no event waits long for detectors.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::{GroundTruth, JournalEvent};
use crate::plan::Micros;
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "D1",
    description: "rules flag known-bad events on time, even when the detectors are down",
    bound: Some(Duration::from_secs(2)),
    check,
};

fn check(case: &CheckContext<'_>) -> CheckResult {
    // The time of each node's last pause or resumption. A wait that spans one is excused.
    let mut paused: Vec<Micros> = vec![0; case.plan.nodes.len()];
    let mut checked = 0;

    for (position, entry) in case.entries() {
        match entry.event {
            JournalEvent::Paused | JournalEvent::Resumed => {
                if let Some(last) = entry.subject.and_then(|node| paused.get_mut(node as usize)) {
                    *last = entry.at;
                }
            }
            JournalEvent::Verdict(verdict) => {
                checked += 1;
                if verdict.truth == GroundTruth::KnownBad && !verdict.flagged {
                    return CheckResult::broken(
                        entry.at,
                        "a known-bad event was missed",
                        [position],
                    );
                }

                let last_pause = entry.subject.and_then(|node| paused.get(node as usize)).copied();
                let was_paused = last_pause.unwrap_or_default() >= verdict.dispatched;
                let waited = verdict.decided.saturating_sub(verdict.dispatched);
                if waited > case.bound && !was_paused {
                    let message = format!("an event waited {} ms for detectors", waited / 1_000);
                    return CheckResult::broken(entry.at, message, [position]);
                }
            }
            _ => {}
        }
    }
    CheckResult::Held(checked)
}

#[cfg(test)]
mod tests {
    use super::super::test_bench::{JournalBuilder, verdict};
    use super::*;
    use crate::journal::VerdictRecord;

    #[test]
    fn detects_missed_or_delayed_known_bad_event() {
        let event = |flagged, decided| {
            let truth = GroundTruth::KnownBad;
            JournalEvent::Verdict(VerdictRecord {
                truth,
                flagged,
                dispatched: 10,
                decided,
                ..verdict(1)
            })
        };
        let mut bench = JournalBuilder::default();
        bench.record(0, event(true, 1_000_000));
        assert!(bench.check(&INVARIANT).is_held());
        bench.record(0, event(false, 1_000_000));
        assert!(!bench.check(&INVARIANT).is_held());
        let mut bench = JournalBuilder::default();
        bench.record(0, event(true, 3_000_000));
        assert!(!bench.check(&INVARIANT).is_held());
    }
}
