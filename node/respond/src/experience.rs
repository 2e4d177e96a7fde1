//! Run outcomes for playbook selection, stored as one line per run in the control log.

use super::Responses;
use super::kept::Kept;
use super::message::Arm;
use super::starting::named;
use learning::gate::{Bet, PROOF};
use response::choice::{Criticality, Experience, Outcome};
use response::run;
use std::collections::BTreeMap;
use threat::{Text, ThreatClass, Timestamp};

/// Version of the line format.
const FORMAT: u8 = 1;

/// Encodes the outcome of a finished run, or returns `None` if it has not finished. The line is
/// empty for a run without a finding.
pub fn line(kept: &Kept, now: Timestamp) -> Option<Text> {
    let success = *kept.run.outcome()? == run::Outcome::Succeeded;
    // A run that the safety policy blocked is not evidence about the playbook either.
    let case = kept.about.case.as_ref().filter(|_| success || !kept.begun.is_empty());
    let Some(case) = case else { return Some(Text::default()) };
    let seconds = now.since(kept.about.begun).clamp(0.0, f64::from(u32::MAX)) as u32;
    let (class, criticality, region) = (case.class, case.criticality, &case.region);
    let (id, run, begun) = (&kept.about.playbook_id, kept.run.id(), kept.about.begun);
    let all = (FORMAT, now, begun, run, id, class, criticality, region, success, seconds);
    Some(serde_json::to_string(&all).unwrap_or_default().into())
}

fn read(line: &str) -> Option<Outcome> {
    type Line = (u8, Timestamp, Timestamp, Text, String, ThreatClass, Criticality, Text, bool, u32);
    let (format, said, at, run, playbook, class, criticality, region, success, seconds): Line =
        serde_json::from_str(line).ok()?;
    let outcome = Outcome { said, at, run, playbook, class, criticality, region, success, seconds };
    (format == FORMAT).then_some(outcome)
}

impl Responses {
    fn outcomes(&self) -> Vec<Outcome> {
        let lines = self.needs.view.read(|log| log.runs().outcomes().clone()).unwrap_or_default();
        lines.iter().filter_map(|line| read(line)).collect()
    }

    /// Builds the experience from all stored outcomes.
    pub(super) fn experience(&self) -> Experience {
        let mut experience = Experience::default();
        for outcome in self.outcomes() {
            experience.learn(outcome);
        }
        experience
    }

    /// Compares the success rates of two playbooks.
    pub(super) async fn compare(&self, [a, b]: &[String; 2]) -> Result<[Arm; 2], String> {
        let playbooks = self.playbooks().await;
        // The latest outcome of a run wins, because it may have been undone after succeeding.
        let runs = self.outcomes().into_iter().map(|it| ((it.at, it.run.clone()), it));
        let runs: BTreeMap<_, Outcome> = runs.collect();
        let ids = [named(&playbooks, a)?, named(&playbooks, b)?].map(|it| &it.playbook.id);
        let of = |id| runs.values().filter(move |it| it.playbook == id);
        // Compare only the period in which both playbooks were in use.
        let since = ids.iter().filter_map(|id| Some(of(id.as_str()).next()?.at)).max();
        let [a, b] = ids.map(|id| {
            of(id.as_str())
                .filter(|it| Some(it.at) >= since)
                .map(|it| it.success)
                .collect::<Vec<_>>()
        });
        Ok([arm(&a, &b), arm(&b, &a)])
    }
}

/// Tests whether `own` succeeds more often than `other`. Runs are paired in order, so new runs
/// never change existing pairs.
fn arm(own: &[bool], other: &[bool]) -> Arm {
    let mut bet = Bet::default();
    for (own, other) in own.iter().zip(other) {
        bet.add(f64::from(*own) - f64::from(*other));
    }
    let succeeded = own.iter().filter(|is| **is).count();
    // Double the threshold, because either playbook could win by chance.
    Arm { runs: own.len(), succeeded, better: bet.wealth() >= 2.0 * PROOF }
}

#[cfg(test)]
mod tests {
    use super::super::config::Config;
    use super::arm;

    #[test]
    fn each_arm_gets_half_and_a_few_runs_prove_nothing() {
        let text = b"[[automatic]]\nplaybook = 'a'\nagainst = 'b'\nseverity = 'high'";
        let both = &Config::read(text).unwrap().automatic[0];
        let first = (0..1_000).filter(|n| both.arm(threat::EntityId(*n)) == "a").count();
        assert!((450..550).contains(&first), "{first}");
        let (good, poor) = ([true; 40], [true, false].repeat(20));
        assert!(arm(&good, &poor).better && !arm(&poor, &good).better);
        assert!(!arm(&good[..6], &poor).better);
    }
}
