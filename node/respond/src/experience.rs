//! Run outcomes for playbook selection, stored as one line per run in the control log.

use super::ResponseService;
use super::message::ComparisonArm;
use super::start::find_active;
use super::stored::StoredRun;
use domain::{FindingClass, Text, Timestamp};
use learning::gate::{E_VALUE_THRESHOLD, EProcess};
use response::run;
use response::selection::{Criticality, Experience, OutcomeRecord};
use std::collections::BTreeMap;

/// Version of the line format.
const FORMAT: u8 = 1;

/// Encodes the outcome of a finished run, or returns `None` if it has not finished. The line is
/// empty for a run without a finding.
pub fn encode_outcome(stored: &StoredRun, now: Timestamp) -> Option<Text> {
    let success = *stored.run.outcome()? == run::RunOutcome::Succeeded;
    // A run that the safety policy blocked is not evidence about the playbook either.
    let case = stored.metadata.case.as_ref().filter(|_| success || !stored.attempts.is_empty());
    let Some(case) = case else { return Some(Text::default()) };
    let seconds = now.since(stored.metadata.started).clamp(0.0, f64::from(u32::MAX)) as u32;
    let (class, criticality, region) = (case.class, case.criticality, &case.region);
    let (id, run, started) =
        (&stored.metadata.playbook_id, stored.run.id(), stored.metadata.started);
    let all = (FORMAT, now, started, run, id, class, criticality, region, success, seconds);
    Some(serde_json::to_string(&all).unwrap_or_default().into())
}

fn decode_outcome(line: &str) -> Option<OutcomeRecord> {
    type Line =
        (u8, Timestamp, Timestamp, Text, String, FindingClass, Criticality, Text, bool, u32);
    let (format, reported, at, run, playbook, class, criticality, region, success, seconds): Line =
        serde_json::from_str(line).ok()?;
    let outcome =
        OutcomeRecord { reported, at, run, playbook, class, criticality, region, success, seconds };
    (format == FORMAT).then_some(outcome)
}

impl ResponseService {
    fn outcomes(&self) -> Vec<OutcomeRecord> {
        let lines =
            self.deps.control_log.read(|log| log.runs().outcomes().clone()).unwrap_or_default();
        lines.iter().filter_map(|line| decode_outcome(line)).collect()
    }

    /// Builds the experience from all stored outcomes.
    pub(super) fn experience(&self) -> Experience {
        let mut experience = Experience::default();
        for outcome in self.outcomes() {
            experience.record(outcome);
        }
        experience
    }

    /// Compares the success rates of two playbooks.
    pub(super) async fn compare(&self, [a, b]: &[String; 2]) -> Result<[ComparisonArm; 2], String> {
        let playbooks = self.active_playbooks().await;
        // The latest outcome of a run wins, because it may have been undone after succeeding.
        let runs = self.outcomes().into_iter().map(|it| ((it.at, it.run.clone()), it));
        let runs: BTreeMap<_, OutcomeRecord> = runs.collect();
        let ids =
            [find_active(&playbooks, a)?, find_active(&playbooks, b)?].map(|it| &it.playbook.id);
        let runs_of = |id| runs.values().filter(move |it| it.playbook == id);
        // Compare only the period in which both playbooks were in use.
        let since = ids.iter().filter_map(|id| Some(runs_of(id.as_str()).next()?.at)).max();
        let [a, b] = ids.map(|id| {
            runs_of(id.as_str())
                .filter(|it| Some(it.at) >= since)
                .map(|it| it.success)
                .collect::<Vec<_>>()
        });
        Ok([arm(&a, &b), arm(&b, &a)])
    }
}

/// Tests whether `own` succeeds more often than `other`. Runs are paired in order, so new runs
/// never change existing pairs.
fn arm(own: &[bool], other: &[bool]) -> ComparisonArm {
    let mut bet = EProcess::default();
    for (own, other) in own.iter().zip(other) {
        bet.add(f64::from(*own) - f64::from(*other));
    }
    let succeeded = own.iter().filter(|is| **is).count();
    // Double the threshold, because either playbook could win by chance.
    ComparisonArm { runs: own.len(), succeeded, better: bet.wealth() >= 2.0 * E_VALUE_THRESHOLD }
}

#[cfg(test)]
mod tests {
    use super::super::config::ResponseConfig;
    use super::arm;

    #[test]
    fn ab_test_splits_evenly_and_needs_enough_runs() {
        let text = b"[[automatic]]\nplaybook = 'a'\nagainst = 'b'\nseverity = 'high'";
        let both = &ResponseConfig::parse(text).unwrap().automatic[0];
        let first = (0..1_000).filter(|n| both.arm(domain::EntityId(*n)) == "a").count();
        assert!((450..550).contains(&first), "{first}");
        let (good, poor) = ([true; 40], [true, false].repeat(20));
        assert!(arm(&good, &poor).better && !arm(&poor, &good).better);
        assert!(!arm(&good[..6], &poor).better);
    }
}
