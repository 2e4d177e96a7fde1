//! Runs one plan and evaluates the result.

use crate::experiment::{Bounds, Experiment, Mode, WorkloadKind, World as Place};
use crate::in_process;
use crate::invariants::{self, Finding};
use crate::journal::{Done, Journal, Operation, What};
use crate::plan::{Action, Micros, Plan};
use crate::world::{Outcome, World};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The outcome of a run or a campaign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// All invariants held.
    Pass,
    /// The run proves nothing: a fault could not be applied, the steady state did not hold, or a
    /// coverage goal was missed.
    Inconclusive,
    /// An invariant was violated.
    Fail,
}

/// Operation counts by result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    pub ok: u64,
    /// Refused with a reason.
    pub refused: u64,
    /// Definitely not performed.
    pub failed: u64,
    /// May or may not have been performed.
    pub unknown: u64,
}

/// A finished and evaluated run.
#[derive(Clone, Debug)]
pub struct Run {
    pub plan: Plan,
    pub journal: Journal,
    /// A hash of all delivered events.
    pub trace: u64,
    /// Number of delivered events.
    pub steps: u64,
    /// The result of each invariant, by ID.
    pub findings: Vec<(&'static str, Finding)>,
    /// The coverage goals reached.
    pub sometimes: BTreeSet<&'static str>,
    /// The reasons why the run is inconclusive, if any.
    pub doubts: Vec<String>,
    pub tally: Tally,
    /// Metrics over the whole run, in microseconds or percent.
    pub measures: BTreeMap<&'static str, f64>,
}

impl Run {
    /// Runs a plan and evaluates it. A panic in the code under test violates X1.
    pub fn of(plan: &Plan, experiment: &Experiment) -> Self {
        let ran = catch_unwind(AssertUnwindSafe(|| match plan.world {
            Place::InProcess => in_process::run(plan).unwrap_or_else(|why| Outcome {
                skipped: vec![format!("there was no cluster: {why}")],
                ..Outcome::default()
            }),
            _ => World::new(plan).run(),
        }));
        let outcome = ran.unwrap_or_else(|panic| {
            let mut journal = Journal::default();
            let what = format!("a panic: {}", words(panic.as_ref()));
            journal.note(plan.end(), None, What::Broken { invariant: "X1", what });
            Outcome { journal, ..Outcome::default() }
        });
        Self::judge(plan, experiment, outcome)
    }

    /// Checks the invariants against an outcome.
    pub fn judge(plan: &Plan, experiment: &Experiment, outcome: Outcome) -> Self {
        let Outcome { journal, trace, steps, skipped } = outcome;
        let findings = invariants::check(plan, &journal, &experiment.invariants);
        let sometimes = goals(&journal);
        let mut doubts = doubts(plan, &journal, experiment);
        doubts.extend(skipped);
        let tally = tally(&journal);
        let measures =
            Bounds::MEASURES.map(|(name, _)| (name, measure(&journal, name, plan.end())));
        let (plan, measures) = (plan.clone(), measures.into());
        Self { plan, journal, trace, steps, findings, sometimes, doubts, tally, measures }
    }

    pub fn verdict(&self) -> Verdict {
        if self.broken().is_some() {
            Verdict::Fail
        } else if self.doubts.is_empty() {
            Verdict::Pass
        } else {
            Verdict::Inconclusive
        }
    }

    /// Returns the earliest invariant violation.
    pub fn broken(&self) -> Option<(&'static str, &Finding)> {
        let broken = self.findings.iter().filter_map(|(id, finding)| match finding {
            Finding::Broken { at, .. } => Some((*at, *id, finding)),
            Finding::Held(_) | Finding::NotJudged => None,
        });
        broken.min_by_key(|(at, ..)| *at).map(|(_, id, finding)| (id, finding))
    }
}

fn words(panic: &(dyn std::any::Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(|s| (*s).to_owned());
    let text = text.or_else(|| panic.downcast_ref::<String>().cloned());
    text.unwrap_or_else(|| "without words".into())
}

/// Returns the coverage goals reached, whether recorded directly or derived from other entries.
fn goals(journal: &Journal) -> BTreeSet<&'static str> {
    let mut goals = BTreeSet::new();
    let (mut leader, mut terms) = (None, 0);
    for entry in &journal.entries {
        match &entry.what {
            What::Sometimes(goal) => {
                goals.insert(*goal);
            }
            What::Leads { term } => {
                if leader.is_some() && leader != entry.who {
                    goals.insert("leader-changed");
                }
                if leader.is_some() && *term > terms + 1 {
                    goals.insert("split-vote");
                }
                (leader, terms) = (entry.who, *term);
            }
            What::Verdict(verdict) if verdict.by == crate::journal::Source::Rules => {
                goals.insert("rules-decided");
            }
            _ => {}
        }
    }
    goals
}

/// Returns the reasons why the run is inconclusive.
fn doubts(plan: &Plan, journal: &Journal, experiment: &Experiment) -> Vec<String> {
    let mut doubts = Vec::new();
    if plan.has(WorkloadKind::Responses) && plan.world != Place::InProcess {
        doubts.push("responses are run in the world in-process alone".to_owned());
    }
    let mut begun = BTreeSet::new();
    let mut first = plan.duration;
    for entry in &journal.entries {
        match &entry.what {
            What::FaultBegins { fault, .. } => {
                begun.insert(*fault);
                first = first.min(entry.at);
            }
            What::Doubt(what) => doubts.push(what.clone()),
            // A random fault may miss, but a fault listed in the file must be applied.
            What::FaultMissed { fault } if *fault < experiment.faults.len() => {
                let missed = &plan.faults[*fault];
                let starved = matches!(missed.action, Action::CpuLimit(..));
                let wants =
                    if starved && begun.contains(fault) { "who wants more" } else { "to hit" };
                doubts.push(format!("fault {} found nobody {wants}", missed.id));
            }
            _ => {}
        }
    }
    let named = experiment.faults.len().min(plan.faults.len());
    let seen = |wanted: fn(&What) -> bool| journal.entries.iter().any(|e| wanted(&e.what));
    for (at, fault) in plan.faults.iter().enumerate().take(named) {
        let came = match fault.action {
            Action::BadInput => seen(|what| matches!(what, What::Damaged { .. })),
            Action::BrokenModel(_) => seen(|what| matches!(what, What::BadModels(_))),
            _ => true,
        };
        if doubts.iter().any(|doubt| doubt.contains(&fault.id)) {
            continue;
        }
        if !begun.contains(&at) {
            doubts.push(format!("fault {} never began", fault.id));
        } else if !came {
            doubts.push(format!("fault {} came to nothing", fault.id));
        }
    }
    for probe in &experiment.steady_state.probes {
        let until = if probe.mode == Mode::Edge { first } else { plan.end() };
        let found = measure(journal, &probe.check.measure, until);
        if found >= probe.check.below {
            let id = &probe.id;
            doubts.push(format!("steady state {id}: {} does not hold: {found:.0}", probe.check));
        }
    }
    doubts
}

fn tally(journal: &Journal) -> Tally {
    let mut tally = Tally::default();
    for entry in &journal.entries {
        if let What::Answered { done, .. } = &entry.what {
            match done {
                Done::At { .. } | Done::Judged | Done::Handled { .. } => tally.ok += 1,
                Done::Refused => tally.refused += 1,
                Done::Failed => tally.failed += 1,
                Done::Unknown => tally.unknown += 1,
            }
        }
    }
    tally
}

/// Computes the metric `name` over the journal up to `until`.
pub fn measure(journal: &Journal, name: &str, until: Micros) -> f64 {
    let entries = || journal.entries.iter().take_while(|e| e.at <= until);
    match name {
        "verdict_gap_max" => {
            let mut last = None;
            let mut gap = 0;
            // In worlds where verdicts are not observable, use acknowledgements instead.
            let seen = journal.entries.iter().any(|e| matches!(e.what, What::Verdict(_)));
            let verdict = |what: &What| match what {
                What::Verdict(_) => true,
                What::Answered { done, .. } => !seen && *done == Done::Judged,
                _ => false,
            };
            for entry in entries().filter(|e| verdict(&e.what)) {
                gap = gap.max(entry.at - last.unwrap_or(entry.at));
                last = Some(entry.at);
            }
            gap as f64
        }
        "failed_share" => {
            let (mut all, mut failed) = (0u64, 0u64);
            for entry in entries() {
                if let What::Answered { done, .. } = &entry.what {
                    all += 1;
                    failed += u64::from(matches!(done, Done::Failed | Done::Unknown));
                }
            }
            failed as f64 * 100.0 / all.max(1) as f64
        }
        _ => {
            let events = name.starts_with("verdict");
            let mut asked = BTreeMap::new();
            let mut took: Vec<Micros> = Vec::new();
            for entry in entries() {
                match &entry.what {
                    What::Asked { op, ask } => {
                        let of_events = matches!(ask, Operation::Judge { .. });
                        let of_commands =
                            matches!(ask, Operation::Write { .. } | Operation::Activate);
                        if (events && of_events) || (!events && of_commands) {
                            asked.insert(*op, entry.at);
                        }
                    }
                    What::Answered { op, .. } => {
                        took.extend(asked.remove(op).map(|since| entry.at - since));
                    }
                    _ => {}
                }
            }
            took.sort_unstable();
            let at = (took.len() * 99 / 100).min(took.len().saturating_sub(1));
            took.get(at).copied().unwrap_or_default() as f64
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::expand;

    #[test]
    fn a_limit_that_nobody_felt_is_no_pass() {
        let text = r#"
            format = 1
            name = "content"
            world = "processes"
            duration = "10s"
            [topology]
            regions = { eu = 1 }
            [[fault]]
            id = "starved"
            kind = "cpu-limit"
            at = "1s"
            for = "5s"
            target = "all"
            percent = 50
        "#;
        let experiment = Experiment::parse(text).unwrap();
        let plan = expand(&experiment, 1);
        let mut journal = Journal::default();
        journal.note(1_000_000, None, What::FaultBegins { fault: 0, nodes: vec![0] });
        journal.note(6_000_000, None, What::FaultMissed { fault: 0 });
        let run = Run::judge(&plan, &experiment, Outcome { journal, ..Outcome::default() });
        assert_eq!(run.doubts, ["fault starved found nobody who wants more"]);
    }
}
