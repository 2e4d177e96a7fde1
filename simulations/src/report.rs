//! Run reports: replayable JSON and an HTML page.

pub mod html;
mod timeline;

use crate::experiment::{Experiment, WorldKind};
use crate::in_process::IS_DETERMINISTIC;
use crate::invariants::{self, CheckResult};
use crate::journal::{JournalEntry, JournalEvent};
use crate::plan::{Micros, Plan};
use crate::run::{OperationCounts, Run, RunVerdict};
use crate::simulator::Traffic;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub const FORMAT_VERSION: u32 = 1;

/// Number of journal entries shown before a violation.
pub const CONTEXT_ENTRIES: usize = 200;

/// The JSON report of a run. Its plan is sufficient to replay the run.
#[derive(Debug, Serialize, Deserialize)]
pub struct RunReport {
    pub format: u32,
    /// Version of the program that produced the report.
    pub version: String,
    pub seed: u64,
    pub verdict: RunVerdict,
    #[serde(rename = "doubts")]
    pub inconclusive_reasons: Vec<String>,
    /// Whether the seed determined the whole run. Older reports do not say.
    #[serde(default)]
    pub reproducible: Option<bool>,
    /// A hash of all delivered events, in hex.
    pub trace_hash: String,
    pub events: u64,
    pub plan: Plan,
    pub experiment: Experiment,
    pub operations: OperationCounts,
    pub invariants: Vec<InvariantReport>,
    /// The coverage goals reached.
    pub sometimes: Vec<String>,
    /// Metrics, in microseconds or percent.
    pub measures: BTreeMap<String, f64>,
    /// Each node's traffic to the others, by its name. Only the in-process world measures it.
    #[serde(default)]
    pub traffic: BTreeMap<String, Traffic>,
    /// The results of the same seed without faults, if it was run.
    pub control: Option<ControlRun>,
    pub recovery: Vec<Recovery>,
    /// Lifecycle, leadership, ownership and fault events, and the entries just before a violation.
    pub timeline: Vec<ReportEntry>,
}

/// The result of one invariant in a report.
#[derive(Debug, Serialize, Deserialize)]
pub struct InvariantReport {
    pub id: String,
    #[serde(rename = "says")]
    pub description: String,
    pub held: bool,
    /// Whether the invariant is unobservable in this world, so that it neither held nor failed.
    #[serde(default, rename = "not_judged")]
    pub not_checked: bool,
    /// Number of cases in which it held.
    pub checked: u64,
    /// Time of the violation.
    pub at: Option<Micros>,
    #[serde(rename = "what")]
    pub message: Option<String>,
    /// The journal entries that show the violation.
    pub evidence: Vec<ReportEntry>,
}

/// The results of the fault-free control run.
#[derive(Debug, Serialize, Deserialize)]
pub struct ControlRun {
    pub operations: OperationCounts,
    pub measures: BTreeMap<String, f64>,
    pub verdict: RunVerdict,
}

/// The recovery time after a fault.
#[derive(Debug, Serialize, Deserialize)]
pub struct Recovery {
    pub fault: String,
    pub at: Micros,
    /// Time from the fault's start until every workload had an active owner again. `None` if
    /// ownership was never disturbed or never recovered.
    pub disturbed_ms: Option<u64>,
}

/// A journal entry in a report.
#[derive(Debug, Serialize, Deserialize)]
pub struct ReportEntry {
    /// Index in the journal.
    #[serde(rename = "place")]
    pub index: usize,
    pub at: Micros,
    /// A node's name, or `client-N`.
    #[serde(rename = "who")]
    pub subject: Option<String>,
    #[serde(rename = "what")]
    pub event: serde_json::Value,
}

fn line(plan: &Plan, index: usize, entry: &JournalEntry) -> ReportEntry {
    let event = serde_json::to_value(&entry.event).unwrap_or_default();
    let subject = entry.subject.map(|subject| name(plan, subject));
    ReportEntry { index, at: entry.at, subject, event }
}

/// Returns the name of a journal entry's subject. Clients are numbered after the nodes.
pub fn name(plan: &Plan, subject: u32) -> String {
    let nodes = plan.nodes.len() as u32;
    match plan.nodes.get(subject as usize) {
        Some(node) => node.name.clone(),
        None => format!("client-{}", subject - nodes + 1),
    }
}

/// Formats a measure, which is a percentage if its name ends in `_share`, and otherwise in
/// microseconds.
pub fn format_measure(name: &str, value: f64) -> String {
    if name.ends_with("_share") {
        format!("{value:.2} %")
    } else {
        format!("{:.1} ms", value / 1e3)
    }
}

/// Returns whether a seed determines the whole run when this build runs it in `world`.
pub const fn is_reproducible(world: WorldKind) -> bool {
    match world {
        WorldKind::InProcess => IS_DETERMINISTIC,
        WorldKind::Processes | WorldKind::All => false,
    }
}

/// Builds the report of a run. `control` is the run of the same seed without faults.
pub fn build(run: &Run, experiment: &Experiment, control: Option<&Run>) -> RunReport {
    let plan = &run.plan;
    let measures =
        |run: &Run| run.measures.iter().map(|(name, value)| ((*name).into(), *value)).collect();

    RunReport {
        format: FORMAT_VERSION,
        version: env!("CARGO_PKG_VERSION").into(),
        seed: plan.seed,
        verdict: run.verdict(),
        inconclusive_reasons: run.inconclusive_reasons.clone(),
        reproducible: Some(is_reproducible(plan.world)),
        trace_hash: format!("{:016x}", run.trace),
        events: run.steps,
        plan: plan.clone(),
        experiment: experiment.clone(),
        operations: run.tally,
        invariants: run
            .results
            .iter()
            .map(|(id, result)| invariant_report(run, id, result))
            .collect(),
        sometimes: run.sometimes.iter().map(|goal| (*goal).into()).collect(),
        measures: measures(run),
        traffic: plan.node_names().into_iter().zip(run.traffic.iter().copied()).collect(),
        control: control.map(|control| ControlRun {
            operations: control.tally,
            measures: measures(control),
            verdict: control.verdict(),
        }),
        recovery: recovery(run),
        timeline: lines(run),
    }
}

fn invariant_report(run: &Run, id: &str, result: &CheckResult) -> InvariantReport {
    let plain = |held, checked| InvariantReport {
        id: id.into(),
        description: invariants::description(id).into(),
        held,
        not_checked: !held,
        checked,
        at: None,
        message: None,
        evidence: Vec::new(),
    };

    match result {
        CheckResult::Held(checked) => plain(true, *checked),
        CheckResult::NotChecked => plain(false, 0),
        CheckResult::Broken { at, message, evidence } => {
            let entries = &run.journal.entries;
            let evidence = evidence.iter().filter_map(|index| Some((*index, entries.get(*index)?)));
            let evidence = evidence.map(|(index, entry)| line(&run.plan, index, entry)).collect();
            InvariantReport {
                at: Some(*at),
                message: Some(message.clone()),
                evidence,
                not_checked: false,
                ..plain(false, 0)
            }
        }
    }
}

/// Returns the entries shown in the timeline, and those just before the first violation.
fn lines(run: &Run) -> Vec<ReportEntry> {
    let first = run.first_violation().and_then(|(_, result)| result.broken_at());
    let entries = &run.journal.entries;
    let end = first.map_or(0, |at| entries.partition_point(|entry| entry.at <= at));
    let context = end.saturating_sub(CONTEXT_ENTRIES)..end;

    entries
        .iter()
        .enumerate()
        .filter(|(index, entry)| is_in_timeline(&entry.event) || context.contains(index))
        .map(|(index, entry)| line(&run.plan, index, entry))
        .collect()
}

const fn is_in_timeline(event: &JournalEvent) -> bool {
    matches!(
        event,
        JournalEvent::FaultBegins { .. }
            | JournalEvent::FaultEnds { .. }
            | JournalEvent::FaultMissed { .. }
            | JournalEvent::Heals { .. }
            | JournalEvent::Up
            | JournalEvent::Down
            | JournalEvent::Paused
            | JournalEvent::Resumed
            | JournalEvent::DiskReplaced
            | JournalEvent::Leads { .. }
            | JournalEvent::Acts { .. }
            | JournalEvent::ActorDown { .. }
            | JournalEvent::ActorUp { .. }
            | JournalEvent::Broken { .. }
            | JournalEvent::Inconclusive(_)
    )
}

/// Computes the time after each fault until every workload had an active owner again.
fn recovery(run: &Run) -> Vec<Recovery> {
    // Pairs of a time and the number of workloads that have an active owner from then on.
    let acting = timeline::acting(run);
    let all = coordination::spread::WORKLOADS;

    let mut faults = Vec::new();
    for entry in &run.journal.entries {
        let JournalEvent::FaultBegins { fault, .. } = entry.event else { continue };
        let lost = acting.iter().find(|(at, acts)| *at >= entry.at && *acts < all);
        let disturbed_ms = lost.and_then(|(lost_at, _)| {
            let again = acting.iter().find(|(at, acts)| at > lost_at && *acts >= all);
            again.map(|(at, _)| (at - entry.at) / 1_000)
        });

        let fault = run.plan.faults[fault].id.clone();
        faults.push(Recovery { fault, at: entry.at, disturbed_ms });
    }
    faults
}
