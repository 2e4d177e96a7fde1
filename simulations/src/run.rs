//! Runs one plan and evaluates the result.

mod service_levels;

use crate::experiment::{Experiment, ProbeMode, Threshold, WorkloadKind, WorldKind};
use crate::in_process;
use crate::invariants::{self, CheckResult};
use crate::journal::{
    GroundTruth, Journal, JournalEntry, JournalEvent, Operation, OperationResult,
};
use crate::plan::{FaultAction, Micros, Plan};
use crate::world::{RunOutcome, VirtualWorld};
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
    pub results: Vec<(&'static str, CheckResult)>,
    /// The coverage goals reached.
    pub sometimes: BTreeSet<&'static str>,
    pub inconclusive_reasons: Vec<String>,
    pub tally: OperationCounts,
    /// Metrics over the whole run, in microseconds or percent.
    pub measures: BTreeMap<&'static str, f64>,
}

impl Run {
    /// Runs a plan and evaluates it. A panic in the code under test violates X1.
    pub fn execute(plan: &Plan, experiment: &Experiment) -> Self {
        let ran = catch_unwind(AssertUnwindSafe(|| match plan.world {
            WorldKind::InProcess => in_process::run(plan).unwrap_or_else(|error| RunOutcome {
                skipped: vec![format!("failed to form the cluster: {error}")],
                ..RunOutcome::default()
            }),
            _ => VirtualWorld::new(plan).run(),
        }));
        let outcome = ran.unwrap_or_else(|panic| {
            let mut journal = Journal::default();
            let message = format!("panic: {}", panic_message(panic.as_ref()));
            journal.record(plan.end(), None, JournalEvent::Broken { invariant: "X1", message });
            RunOutcome { journal, ..RunOutcome::default() }
        });
        Self::evaluate(plan, experiment, outcome)
    }

    pub fn evaluate(plan: &Plan, experiment: &Experiment, outcome: RunOutcome) -> Self {
        let RunOutcome { journal, trace, steps, skipped } = outcome;
        let mut inconclusive_reasons = inconclusive_reasons(plan, &journal, experiment);
        inconclusive_reasons.extend(skipped);
        let measures = Threshold::MEASURES.map(|name| (name, measure(&journal, name, plan.end())));
        Self {
            plan: plan.clone(),
            trace,
            steps,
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

    /// Returns the earliest invariant violation.
    pub fn first_violation(&self) -> Option<(&'static str, &CheckResult)> {
        let broken = self.results.iter().filter(|(_, result)| result.is_broken());
        broken.min_by_key(|(_, result)| result.broken_at()).map(|(id, result)| (*id, result))
    }
}

fn panic_message(panic: &(dyn std::any::Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(|s| (*s).to_owned());
    let text = text.or_else(|| panic.downcast_ref::<String>().cloned());
    text.unwrap_or_else(|| "no message".into())
}

/// Returns the coverage goals reached, whether recorded directly or derived from other entries.
fn goals(journal: &Journal) -> BTreeSet<&'static str> {
    let mut goals = BTreeSet::new();
    let (mut leader, mut terms) = (None, 0);
    for entry in &journal.entries {
        match &entry.event {
            JournalEvent::Sometimes(goal) => {
                goals.insert(*goal);
            }
            JournalEvent::Leads { term } => {
                if leader.is_some() && leader != entry.subject {
                    goals.insert("leader-changed");
                }
                if leader.is_some() && *term > terms + 1 {
                    goals.insert("split-vote");
                }
                (leader, terms) = (entry.subject, *term);
            }
            JournalEvent::Verdict(verdict) if verdict.by == crate::journal::Decider::Rules => {
                goals.insert("rules-decided");
            }
            _ => {}
        }
    }
    goals
}

fn inconclusive_reasons(plan: &Plan, journal: &Journal, experiment: &Experiment) -> Vec<String> {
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
    if plan.has_workload(WorkloadKind::Incidents) && plan.world == WorldKind::Virtual {
        reasons.push("the `incidents` workload requires --world in-process or processes".into());
    }
    let mut started = BTreeSet::new();
    let mut first = plan.duration;
    for entry in &journal.entries {
        match &entry.event {
            JournalEvent::FaultBegins { fault, .. } => {
                started.insert(*fault);
                first = first.min(entry.at);
            }
            JournalEvent::Inconclusive(event) => reasons.push(event.clone()),
            // A random fault may miss, but a fault listed in the file must be applied.
            JournalEvent::FaultMissed { fault } if *fault < experiment.faults.len() => {
                let missed = &plan.faults[*fault];
                let is_cpu_limit = matches!(missed.action, FaultAction::CpuLimit(..));
                let is_idle = is_cpu_limit && started.contains(fault);
                let problem = if is_idle { "throttled no node" } else { "had no target" };
                reasons.push(format!("fault `{}` {problem}", missed.id));
            }
            _ => {}
        }
    }
    let named = experiment.faults.len().min(plan.faults.len());
    let seen =
        |predicate: fn(&JournalEvent) -> bool| journal.entries.iter().any(|e| predicate(&e.event));
    for (at, fault) in plan.faults.iter().enumerate().take(named) {
        let took_effect = match fault.action {
            FaultAction::BadInput => seen(|event| matches!(event, JournalEvent::Damaged { .. })),
            FaultAction::BrokenModel(_) => {
                seen(|event| matches!(event, JournalEvent::BadModels(_)))
            }
            _ => true,
        };
        if reasons.iter().any(|reason| reason.contains(&fault.id)) {
            continue;
        }
        if !started.contains(&at) {
            reasons.push(format!("fault `{}` never started", fault.id));
        } else if !took_effect {
            reasons.push(format!("fault `{}` had no effect", fault.id));
        }
    }
    for probe in &experiment.steady_state.probes {
        let until = if probe.mode == ProbeMode::Edge { first } else { plan.end() };
        let found = measure(journal, &probe.check.measure, until);
        if found >= probe.check.below {
            let (id, check) = (&probe.id, &probe.check);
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

/// Returns the longest time from first sending a known attack until a node flags it.
fn detection_delay<'a>(entries: impl Iterator<Item = &'a JournalEntry>) -> f64 {
    let (mut sent, mut delays) = (BTreeMap::new(), BTreeMap::new());
    for entry in entries {
        match entry.event {
            JournalEvent::Invoked { operation: Operation::Ingest { source, end, .. }, .. } => {
                sent.entry((source, end)).or_insert(entry.at);
            }
            JournalEvent::Verdict(it) if it.truth == GroundTruth::KnownBad => {
                let key = (it.source, it.offset);
                let since = sent.range(key..).next().filter(|_| it.flagged);
                let delay = since.map_or(f64::INFINITY, |(_, at)| (entry.at - at) as f64);
                let shortest = delays.entry(key).or_insert(delay);
                *shortest = delay.min(*shortest);
            }
            _ => {}
        }
    }
    delays.into_values().reduce(f64::max).unwrap_or(f64::INFINITY)
}

/// Computes the metric `name` over the journal up to `until`.
fn measure(journal: &Journal, name: &str, until: Micros) -> f64 {
    let entries = || journal.entries.iter().take_while(|e| e.at <= until);
    if let Some(value) = service_levels::measure(name, entries()) {
        return value;
    }
    match name {
        "verdict_gap_max" => {
            let mut last = None;
            let mut gap = 0;
            // In worlds where verdicts are not observable, use acknowledgements instead.
            let seen = journal.entries.iter().any(|e| matches!(e.event, JournalEvent::Verdict(_)));
            let verdict = |event: &JournalEvent| match event {
                JournalEvent::Verdict(_) => true,
                JournalEvent::Completed { result, .. } => {
                    !seen && *result == OperationResult::Ingested
                }
                _ => false,
            };
            for entry in entries().filter(|e| verdict(&e.event)) {
                gap = gap.max(entry.at - last.unwrap_or(entry.at));
                last = Some(entry.at);
            }
            gap as f64
        }
        "detection_delay_max" => detection_delay(entries()),
        "convergence_time" => {
            let at = |is_wanted: fn(&JournalEvent) -> bool| {
                journal.entries.iter().find(|entry| is_wanted(&entry.event)).map(|entry| entry.at)
            };
            let healed = at(|event| matches!(event, JournalEvent::Heals { .. }));
            let converged = at(|event| matches!(event, JournalEvent::Converged));
            healed.zip(converged).map_or(f64::INFINITY, |(from, to)| to.saturating_sub(from) as f64)
        }
        "failed_share" => {
            let OperationCounts { ok, refused, failed, unknown } = tally(entries());
            (failed + unknown) as f64 * 100.0 / (ok + refused + failed + unknown).max(1) as f64
        }
        _ => {
            let events = name.starts_with("verdict");
            let mut invoked = BTreeMap::new();
            let mut latencies: Vec<Micros> = Vec::new();
            for entry in entries() {
                match &entry.event {
                    JournalEvent::Invoked { op, operation } => {
                        let is_ingest = matches!(operation, Operation::Ingest { .. });
                        let is_command =
                            matches!(operation, Operation::Write { .. } | Operation::Activate);
                        if (events && is_ingest) || (!events && is_command) {
                            invoked.insert(*op, entry.at);
                        }
                    }
                    JournalEvent::Completed { op, .. } => {
                        latencies.extend(invoked.remove(op).map(|since| entry.at - since));
                    }
                    _ => {}
                }
            }
            latencies.sort_unstable();
            let at = (latencies.len() * 99 / 100).min(latencies.len().saturating_sub(1));
            latencies.get(at).copied().unwrap_or_default() as f64
        }
    }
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
}
