//! Runs one plan and evaluates the result.

mod measures;
mod service_levels;

use crate::experiment::{Experiment, ProbeMode, Threshold, WorkloadKind, WorldKind};
use crate::in_process;
use crate::invariants::{self, CheckResult};
use crate::journal::{Journal, JournalEntry, JournalEvent, Operation, OperationResult};
use crate::outcome::RunOutcome;
use crate::plan::{FaultAction, Plan, SECOND};
use crate::simulator::Traffic;
use measures::measure;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The outcome of a run or a campaign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunVerdict {
    Pass,
    /// The run proves nothing: a fault could not be applied, the steady state did not hold, or a
    /// coverage goal was missed.
    Inconclusive,
    Fail,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationCounts {
    pub ok: u64,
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
    /// Each node's traffic to the others, if the world measures it.
    pub traffic: Vec<Traffic>,
    pub results: Vec<(&'static str, CheckResult)>,
    /// The coverage goals reached.
    pub sometimes: BTreeSet<&'static str>,
    pub inconclusive_reasons: Vec<String>,
    pub tally: OperationCounts,
    /// Metrics over the whole run, in microseconds or percent.
    pub measures: BTreeMap<&'static str, f64>,
}

impl Run {
    /// Runs a plan in the in-process world and evaluates it. A panic violates X1.
    pub fn execute(plan: &Plan, experiment: &Experiment) -> Self {
        let run = || in_process::run(plan).unwrap_or_else(|error| unformed(&error));
        let ran = catch_unwind(AssertUnwindSafe(run));

        let outcome = ran.unwrap_or_else(|panic| {
            let mut journal = Journal::default();
            let message = format!("panic: {}", panic_message(panic.as_ref()));
            journal.record(plan.end(), None, JournalEvent::Broken { invariant: "X1", message });
            RunOutcome { journal, ..RunOutcome::default() }
        });
        Self::evaluate(plan, experiment, outcome)
    }

    pub fn evaluate(plan: &Plan, experiment: &Experiment, outcome: RunOutcome) -> Self {
        let RunOutcome { journal, trace, steps, traffic, skipped } = outcome;
        let mut inconclusive_reasons = inconclusive_reasons(plan, &journal, experiment);
        inconclusive_reasons.extend(skipped);
        let measures = Threshold::MEASURES.map(|name| (name, measure(&journal, name, plan.end())));

        Self {
            plan: plan.clone(),
            trace,
            steps,
            traffic,
            results: invariants::check(plan, &journal, &experiment.invariants),
            sometimes: goals(&journal),
            inconclusive_reasons,
            tally: tally(&journal.entries),
            // A metric is infinite if the world cannot observe it, or if it never happened.
            measures: measures.into_iter().filter(|(_, value)| value.is_finite()).collect(),
            journal,
        }
    }

    pub fn verdict(&self) -> RunVerdict {
        if self.first_violation().is_some() {
            RunVerdict::Fail
        } else if self.inconclusive_reasons.is_empty() {
            RunVerdict::Pass
        } else {
            RunVerdict::Inconclusive
        }
    }

    /// Returns the mean number of events per second that the cluster acknowledged. It is below the
    /// experiment's rate if clients had to wait.
    pub fn acknowledged_event_rate(&self) -> f64 {
        let mut pending = BTreeMap::new();
        let mut events = 0;
        for entry in &self.journal.entries {
            match entry.event {
                JournalEvent::Invoked { op, operation: Operation::Ingest { start, end, .. } } => {
                    pending.insert(op, end - start);
                }
                JournalEvent::Completed { op, result: OperationResult::Ingested } => {
                    events += pending.remove(&op).unwrap_or_default();
                }
                _ => {}
            }
        }
        (events * SECOND) as f64 / self.plan.end() as f64
    }

    pub fn result(&self, invariant: &str) -> Option<&CheckResult> {
        self.results.iter().find(|(id, _)| *id == invariant).map(|(_, result)| result)
    }

    /// Returns the earliest invariant violation.
    pub fn first_violation(&self) -> Option<(&'static str, &CheckResult)> {
        let broken = self.results.iter().filter(|(_, result)| result.is_broken());
        broken.min_by_key(|(_, result)| result.broken_at()).map(|(id, result)| (*id, result))
    }
}

/// Returns the outcome of a run whose cluster did not form. No fault has begun by then, so a node
/// that hangs has a bug.
fn unformed(error: &in_process::Error) -> RunOutcome {
    let message = format!("failed to form the cluster: {error}");
    let mut outcome = RunOutcome::default();
    if matches!(error, in_process::Error::Timeout { .. }) {
        outcome.journal.record(0, None, JournalEvent::Broken { invariant: "X1", message });
    } else {
        outcome.skipped.push(message);
    }
    outcome
}

fn panic_message(panic: &(dyn std::any::Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
    let text = text.or_else(|| panic.downcast_ref::<String>().cloned());
    text.unwrap_or_else(|| "no message".into())
}

/// Returns the coverage goals reached, whether recorded directly or derived from other entries.
fn goals(journal: &Journal) -> BTreeSet<&'static str> {
    let mut goals = BTreeSet::new();
    let mut leader = None;
    let mut last_term = 0;

    for entry in &journal.entries {
        match &entry.event {
            // Forming the cluster, which is recorded at time 0, involves no fault.
            JournalEvent::Sometimes(goal) if entry.at > 0 => {
                goals.insert(*goal);
            }
            JournalEvent::Leads { term } => {
                if leader.is_some() && leader != entry.subject {
                    goals.insert("leader-changed");
                }
                // A skipped term is an election that produced no leader.
                if leader.is_some() && *term > last_term + 1 {
                    goals.insert("split-vote");
                }
                leader = entry.subject;
                last_term = *term;
            }
            JournalEvent::Verdict(verdict) if verdict.by == domain::VerdictSource::Rules => {
                goals.insert("rules-decided");
            }
            _ => {}
        }
    }
    goals
}

fn inconclusive_reasons(plan: &Plan, journal: &Journal, experiment: &Experiment) -> Vec<String> {
    let mut reasons = unsupported_workloads(plan);
    add_fault_reasons(plan, journal, experiment, &mut reasons);
    reasons.extend(failed_probes(plan, journal, experiment));
    reasons
}

/// Describes each workload that the plan's world cannot run.
fn unsupported_workloads(plan: &Plan) -> Vec<String> {
    let mut reasons = Vec::new();
    for workload in &plan.workloads {
        if workload.kind.needs_in_process() && plan.world != WorldKind::InProcess {
            let name = format!("{:?}", workload.kind).to_lowercase();
            reasons.push(format!("the `{name}` workload requires --world in-process"));
        }
    }
    if plan.has_workload(WorkloadKind::Availability) && plan.world != WorldKind::Processes {
        reasons.push("the `availability` workload requires --world processes".into());
    }
    reasons
}

/// Adds the reasons in the journal, and one for each of the experiment's faults without effect.
fn add_fault_reasons(
    plan: &Plan,
    journal: &Journal,
    experiment: &Experiment,
    reasons: &mut Vec<String>,
) {
    let mut started = BTreeSet::new();
    let mut explained = journal.unsupported_faults.clone();
    for entry in &journal.entries {
        match &entry.event {
            JournalEvent::FaultBegins { fault, .. } => {
                started.insert(*fault);
            }
            JournalEvent::Inconclusive(reason) => reasons.push(reason.clone()),
            // A random fault may miss, but a fault listed in the file must be applied.
            JournalEvent::FaultMissed { fault } if *fault < experiment.faults.len() => {
                let missed = &plan.faults[*fault];
                let is_cpu_limit = matches!(missed.action, FaultAction::CpuLimit(..));
                let is_idle = is_cpu_limit && started.contains(fault);
                let problem = if is_idle { "throttled no node" } else { "had no target" };
                reasons.push(format!("fault `{}` {problem}", missed.id));
                explained.insert(*fault);
            }
            _ => {}
        }
    }

    // The plan lists the file's faults first, and then the random ones.
    let named = experiment.faults.len().min(plan.faults.len());
    let seen = |predicate: fn(&JournalEvent) -> bool| {
        journal.entries.iter().any(|entry| predicate(&entry.event))
    };
    for (at, fault) in plan.faults.iter().enumerate().take(named) {
        let took_effect = match fault.action {
            FaultAction::BadInput => seen(|event| matches!(event, JournalEvent::Damaged { .. })),
            FaultAction::BrokenModel(_) => {
                seen(|event| matches!(event, JournalEvent::BadModels(_)))
            }
            _ => true,
        };

        // Give at most one reason per fault.
        if explained.contains(&at) {
            continue;
        }
        if !started.contains(&at) {
            reasons.push(format!("fault `{}` never started", fault.id));
        } else if !took_effect {
            reasons.push(format!("fault `{}` had no effect", fault.id));
        }
    }
}

/// Describes each steady-state probe that exceeded its bound.
fn failed_probes(plan: &Plan, journal: &Journal, experiment: &Experiment) -> Vec<String> {
    let fault_starts = journal
        .entries
        .iter()
        .filter(|entry| matches!(entry.event, JournalEvent::FaultBegins { .. }));
    let first_fault = fault_starts.map(|entry| entry.at).fold(plan.duration, u64::min);

    let mut reasons = Vec::new();
    for probe in &experiment.steady_state.probes {
        // An `Edge` probe covers only the time before the first fault.
        let until = if probe.mode == ProbeMode::Edge { first_fault } else { plan.end() };
        let found = measure(journal, &probe.check.measure, until);
        if found >= probe.check.below {
            let id = &probe.id;
            let check = &probe.check;
            let is_share = check.measure.ends_with("_share");
            let (value, unit) = if is_share { (found, "%") } else { (found / 1e3, " ms") };
            reasons.push(format!("steady state `{id}`: expected {check}, got {value:.1}{unit}"));
        }
    }
    reasons
}

fn tally<'a>(entries: impl IntoIterator<Item = &'a JournalEntry>) -> OperationCounts {
    let mut tally = OperationCounts::default();
    for entry in entries {
        if let JournalEvent::Completed { result, .. } = &entry.event {
            match result {
                OperationResult::At { .. }
                | OperationResult::Ingested
                | OperationResult::Commented { .. }
                | OperationResult::Triaged { .. } => tally.ok += 1,
                OperationResult::Refused => tally.refused += 1,
                OperationResult::Failed => tally.failed += 1,
                OperationResult::Unknown => tally.unknown += 1,
            }
        }
    }
    tally
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::expand;

    #[test]
    fn cpu_limit_without_throttling_is_inconclusive() {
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
        journal.record(1_000_000, None, JournalEvent::FaultBegins { fault: 0, nodes: vec![0] });
        journal.record(6_000_000, None, JournalEvent::FaultMissed { fault: 0 });
        let run =
            Run::evaluate(&plan, &experiment, RunOutcome { journal, ..RunOutcome::default() });
        assert_eq!(run.inconclusive_reasons, ["fault `starved` throttled no node"]);
    }

    #[test]
    fn fault_whose_id_is_a_prefix_of_another_gets_its_own_reason() {
        let text = "format = 1\nname = 'ids'\nduration = '10s'\n\
            [topology]\nregions = { eu = 1 }\n\
            [[fault]]\nid = 'fault-10'\nkind = 'pause'\nat = '1s'\nfor = '1s'\ntarget = 'all'\n\
            [[fault]]\nid = 'fault-1'\nkind = 'pause'\nat = '3s'\nfor = '1s'\ntarget = 'all'\n";
        let experiment = Experiment::parse(text).unwrap();

        let run = Run::evaluate(&expand(&experiment, 1), &experiment, RunOutcome::default());

        let expected = ["fault `fault-10` never started", "fault `fault-1` never started"];
        assert_eq!(run.inconclusive_reasons, expected);
    }
}
