//! D1: detection continues when the learned detectors fail. Events that match a rule are always
//! flagged, and no event waits long for detectors.

use super::{CheckContext, CheckResult, Invariant};
use crate::experiment::{ActorPattern, Target};
use crate::journal::{GroundTruth, JournalEvent};
use crate::plan::{FaultAction, Micros};
use std::time::Duration;

pub(super) const INVARIANT: Invariant = Invariant {
    id: "D1",
    description: "rules flag known-bad events on time, even when the detectors are down",
    bound: Some(Duration::from_secs(2)),
    check,
};

/// The actors that hold an event until it has a verdict, and their supervisors.
const ANALYZING_ACTORS: [&str; 6] = [
    "node",
    "node/detection",
    "node/detection/threats",
    "node/detection/shard[0]",
    "node/detection/shard[0]/features",
    "node/detection/shard[0]/ensemble",
];

/// Returns whether a fault pauses the rules too, and not only detectors.
fn pauses_analysis(action: &FaultAction) -> bool {
    let FaultAction::ActorHang(Target::Actor(pattern), _) = action else { return false };
    let pattern = ActorPattern::new(pattern);
    ANALYZING_ACTORS.iter().any(|path| pattern.selects(path))
}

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
            JournalEvent::FaultEnds { fault }
                if pauses_analysis(&case.plan.faults[fault].action) =>
            {
                paused.fill(entry.at);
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
    use crate::plan::{FaultStart, PlannedFault};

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

    #[test]
    fn wait_is_excused_by_a_hung_ensemble_but_not_by_hung_detectors() {
        for (pattern, is_excused) in [("**/ensemble", true), ("detection/**", false)] {
            let action = FaultAction::ActorHang(Target::Actor(pattern.into()), 1.0);
            let fault =
                PlannedFault { id: "hang".into(), when: FaultStart::At(0), lasts: 0, action };
            let late = VerdictRecord { dispatched: 10, decided: 3_000_000, ..verdict(1) };
            let mut bench = JournalBuilder::default();
            bench.plan.faults.push(fault);

            bench.record(None, JournalEvent::FaultEnds { fault: 0 });
            bench.record(0, JournalEvent::Verdict(late));

            assert_eq!(bench.check(&INVARIANT).is_held(), is_excused, "{pattern}");
        }
    }
}
