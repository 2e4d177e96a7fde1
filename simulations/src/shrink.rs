//! Minimizes a failing plan while preserving the violated invariant.
//!
//! The search applies ddmin (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing
//! input", TSE 2002) to faults, workloads and operations, and then shortens durations. This works
//! because a run has no shared random number stream: removing one part of a plan leaves the rest
//! unchanged.

use crate::experiment::{Experiment, ReportConfig};
use crate::invariants;
use crate::journal::JournalEvent;
use crate::plan::{
    ExportError, FaultStart, Micros, Plan, PlannedFault, SECOND, Tuning, to_experiment,
};
use crate::run::Run;

/// The result of shrinking.
#[derive(Debug)]
pub struct ShrinkResult {
    pub plan: Plan,
    pub invariant: &'static str,
    /// Number of runs that the search took.
    pub runs: u64,
    /// Number of remaining client operations.
    pub operations: usize,
}

impl ShrinkResult {
    /// Returns an experiment file that reproduces the failure, for use as a regression test.
    ///
    /// # Errors
    /// Fails if part of the plan cannot be expressed in an experiment file.
    pub fn regression(&self, original: &Experiment) -> Result<String, ExportError> {
        let description = invariants::description(self.invariant);
        let file = to_experiment(&self.plan, original)?;
        let about = format!("Violated {}: {description}.", self.invariant);
        Experiment { about, report: ReportConfig::default(), ..file }
            .to_toml()
            .map_err(ExportError::Encoding)
    }
}

struct Search<'a> {
    experiment: &'a Experiment,
    invariant: &'static str,
    best: Plan,
    runs: u64,
    max_runs: u64,
}

impl Search<'_> {
    /// Runs `plan` and adopts it if it violates the same invariant.
    fn try_plan(&mut self, plan: Plan) -> bool {
        if self.runs >= self.max_runs {
            return false;
        }

        self.runs += 1;
        let run = Run::execute(&plan, self.experiment);
        let same =
            run.results.iter().any(|(id, result)| *id == self.invariant && result.is_broken());
        if same {
            self.best = plan;
        }
        same
    }

    /// Removes as many of `count` items as possible. `with_only` builds the plan that contains just
    /// the given items.
    fn ddmin(&mut self, count: usize, with_only: impl Fn(&Plan, &[usize]) -> Plan) {
        let from = self.best.clone();
        let mut retained: Vec<usize> = (0..count).collect();
        if !retained.is_empty() && self.try_plan(with_only(&from, &[])) {
            return;
        }

        // Try to drop each of `parts` chunks. If none can go, split the items more finely.
        let mut parts = 2;
        while retained.len() >= 2 && self.runs < self.max_runs {
            let size = retained.len().div_ceil(parts);
            let without = |start: usize| {
                [&retained[..start], &retained[(start + size).min(retained.len())..]].concat()
            };
            let mut candidates = (0..retained.len()).step_by(size).map(without);
            match candidates.find(|rest| self.try_plan(with_only(&from, rest))) {
                Some(rest) => {
                    retained = rest;
                    parts = (parts - 1).max(2);
                }
                None if size == 1 => break,
                None => parts = (parts * 2).min(retained.len()),
            }
        }
    }
}

/// Shrinks a failing plan in at most `max_runs` runs. Returns `None` if the plan violates no
/// invariant.
pub fn shrink(plan: &Plan, experiment: &Experiment, max_runs: u64) -> Option<ShrinkResult> {
    let run = Run::execute(plan, experiment);
    let (invariant, _) = run.first_violation()?;

    let mut search = Search { experiment, invariant, best: plan.clone(), runs: 1, max_runs };
    shrink_faults(&mut search);
    shrink_tuning(&mut search);
    shrink_workloads(&mut search);
    shrink_operations(&mut search);
    shrink_durations(&mut search);
    shrink_faults(&mut search);

    let entries = Run::execute(&search.best, experiment).journal.entries;
    let operations =
        entries.iter().filter(|entry| matches!(entry.event, JournalEvent::Invoked { .. })).count();
    let Search { best, runs, .. } = search;
    Some(ShrinkResult { plan: best, invariant, runs, operations })
}

/// Returns the plan with only the `retained` faults. A fault that depends on a removed one gets the
/// equivalent fixed start time.
fn only_faults(plan: &Plan, retained: &[usize]) -> Plan {
    let new_index = |old: usize| retained.iter().position(|index| *index == old);
    let fault = |at: &usize| {
        let fault = plan.faults[*at].clone();
        let when = match fault.when {
            FaultStart::After { fault: first, delay } => match new_index(first) {
                Some(new_index) => FaultStart::After { fault: new_index, delay },
                None => FaultStart::At(start_time(plan, first) + delay),
            },
            when => when,
        };
        PlannedFault { when, ..fault }
    };
    Plan { faults: retained.iter().map(fault).collect(), ..plan.clone() }
}

fn start_time(plan: &Plan, fault: usize) -> Micros {
    match plan.faults[fault].when {
        FaultStart::At(at) => at,
        FaultStart::After { fault: first, delay } if first < fault => {
            start_time(plan, first) + delay
        }
        // A triggered fault has no fixed time. A guess suffices, since every candidate is run.
        _ => 5 * SECOND,
    }
}

fn shrink_faults(search: &mut Search<'_>) {
    search.ddmin(search.best.faults.len(), only_faults);
}

/// Tries the default parameters. Raft's timeouts stay, because they depend on the links.
fn shrink_tuning(search: &mut Search<'_>) {
    let default = Tuning { consensus: search.best.tuning.consensus, ..Tuning::default() };
    if search.best.tuning != default {
        let plan = Plan { tuning: default, ..search.best.clone() };
        search.try_plan(plan);
    }
}

fn shrink_workloads(search: &mut Search<'_>) {
    search.ddmin(search.best.workloads.len(), |plan, retained| {
        let workloads = retained.iter().map(|at| plan.workloads[*at].clone()).collect();
        Plan { workloads, ..plan.clone() }
    });
}

/// An operation that a client has performed.
struct Invocation {
    workload: usize,
    /// The client's index within the workload.
    client: u32,
    number: u32,
}

/// Minimizes the operations that clients actually performed.
fn shrink_operations(search: &mut Search<'_>) {
    let run = Run::execute(&search.best, search.experiment);
    search.runs += 1;

    let nodes = search.best.nodes.len() as u32;
    let clients: Vec<(usize, u32)> = search.best.clients().collect();
    let invoked = run.journal.entries.iter().filter_map(|entry| match entry.event {
        JournalEvent::Invoked { op, .. } => {
            // The journal numbers the clients after the nodes.
            let client = entry.subject?.checked_sub(nodes)? as usize;
            let (workload, client) = clients.get(client).copied()?;
            // The low half of an operation's ID is its number.
            Some(Invocation { workload, client, number: op as u32 })
        }
        _ => None,
    });
    let all: Vec<Invocation> = invoked.collect();

    search.ddmin(all.len(), |plan, retained| {
        let mut plan = plan.clone();
        for (at, workload) in plan.workloads.iter_mut().enumerate() {
            let own =
                retained.iter().map(|index| &all[*index]).filter(|invoked| invoked.workload == at);
            workload.only = Some(own.map(|invoked| (invoked.client, invoked.number)).collect());
        }
        plan
    });
}

/// Shortens the faults and then the run.
fn shrink_durations(search: &mut Search<'_>) {
    for at in 0..search.best.faults.len() {
        for _ in 0..4 {
            let mut plan = search.best.clone();
            plan.faults[at].lasts /= 2;
            if plan.faults[at].lasts == 0 || !search.try_plan(plan) {
                break;
            }
        }
    }

    for _ in 0..3 {
        let mut plan = search.best.clone();
        plan.duration = plan.duration * 2 / 3;
        if plan.duration < 6 * SECOND || !search.try_plan(plan) {
            break;
        }
    }
}
