//! Run reports: replayable JSON and an HTML page.

pub mod html;
mod timeline;

use crate::experiment::Experiment;
use crate::invariants::{CATALOGUE, Finding};
use crate::journal::{Entry, What};
use crate::plan::{Micros, Plan};
use crate::run::{Run, Tally, Verdict};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The format version of [`RunReport`].
pub const FORMAT: u32 = 1;

/// Number of journal entries shown before a violation.
pub const SHOWN: usize = 200;

/// The JSON report of a run. Its plan is sufficient to replay the run.
#[derive(Debug, Serialize, Deserialize)]
pub struct File {
    /// Always [`FORMAT_VERSION`].
    pub format: u32,
    /// Version of the program that produced the report.
    pub version: String,
    pub seed: u64,
    pub verdict: Verdict,
    /// The reasons why the run is inconclusive, if any.
    pub doubts: Vec<String>,
    /// A hash of all delivered events, in hex.
    pub trace_hash: String,
    /// Number of delivered events.
    pub events: u64,
    pub plan: Plan,
    pub experiment: Experiment,
    pub operations: Tally,
    /// The result of each invariant.
    pub invariants: Vec<Found>,
    /// The coverage goals reached.
    pub sometimes: Vec<String>,
    /// Metrics, in microseconds or percent.
    pub measures: BTreeMap<String, f64>,
    /// The results of the same seed without faults, if it was run.
    pub control: Option<Control>,
    /// The recovery time after each fault.
    pub recovery: Vec<Recovery>,
    /// Lifecycle, leadership, ownership and fault events, and the entries just before a violation.
    pub timeline: Vec<Line>,
}

/// The result of one invariant in a report.
#[derive(Debug, Serialize, Deserialize)]
pub struct Found {
    pub id: String,
    /// The property that must hold.
    pub says: String,
    pub held: bool,
    /// Whether the invariant is unobservable in this world, so that it neither held nor failed.
    #[serde(default)]
    pub not_judged: bool,
    /// Number of cases in which it held.
    pub checked: u64,
    /// Time of the violation.
    pub at: Option<Micros>,
    /// Description of the violation.
    pub what: Option<String>,
    /// The journal entries that show the violation.
    pub evidence: Vec<Line>,
}

/// The results of the fault-free control run.
#[derive(Debug, Serialize, Deserialize)]
pub struct Control {
    pub operations: Tally,
    pub measures: BTreeMap<String, f64>,
    pub verdict: Verdict,
}

/// The recovery time after a fault.
#[derive(Debug, Serialize, Deserialize)]
pub struct Recovery {
    /// The fault's ID.
    pub fault: String,
    /// The fault's start time.
    pub at: Micros,
    /// Time from the fault's start until every workload had an active owner again. `None` if
    /// ownership was never disturbed or never recovered.
    pub disturbed_ms: Option<u64>,
}

/// A journal entry in a report.
#[derive(Debug, Serialize, Deserialize)]
pub struct Line {
    /// Index in the journal.
    pub place: usize,
    pub at: Micros,
    /// A node's name, or `client-N`.
    pub who: Option<String>,
    pub what: serde_json::Value,
}

fn line(plan: &Plan, place: usize, entry: &Entry) -> Line {
    let what = serde_json::to_value(&entry.what).unwrap_or_default();
    Line { place, at: entry.at, who: entry.who.map(|who| name(plan, who)), what }
}

/// Returns the display name of a node or client index.
pub fn name(plan: &Plan, who: u32) -> String {
    let nodes = plan.nodes.len() as u32;
    match plan.nodes.get(who as usize) {
        Some(node) => node.name.clone(),
        None => format!("client-{}", who - nodes + 1),
    }
}

/// Builds the report of a run. `control` is the run of the same seed without faults.
pub fn file(run: &Run, experiment: &Experiment, control: Option<&Run>) -> File {
    let plan = &run.plan;
    let measures = |run: &Run| run.measures.iter().map(|(k, v)| ((*k).into(), *v)).collect();
    File {
        format: FORMAT,
        version: env!("CARGO_PKG_VERSION").into(),
        seed: plan.seed,
        verdict: run.verdict(),
        doubts: run.doubts.clone(),
        trace_hash: format!("{:016x}", run.trace),
        events: run.steps,
        plan: plan.clone(),
        experiment: experiment.clone(),
        operations: run.tally,
        invariants: run.findings.iter().map(|(id, finding)| found(run, id, finding)).collect(),
        sometimes: run.sometimes.iter().map(|goal| (*goal).into()).collect(),
        measures: measures(run),
        control: control.map(|control| Control {
            operations: control.tally,
            measures: measures(control),
            verdict: control.verdict(),
        }),
        recovery: recovery(run),
        timeline: lines(run),
    }
}

fn found(run: &Run, id: &str, finding: &Finding) -> Found {
    let says = CATALOGUE.iter().find(|i| i.id == id).map(|i| i.says.into()).unwrap_or_default();
    let plain = |held, checked| Found {
        id: id.into(),
        says,
        held,
        not_judged: !held,
        checked,
        at: None,
        what: None,
        evidence: Vec::new(),
    };
    match finding {
        Finding::Held(checked) => plain(true, *checked),
        Finding::NotJudged => plain(false, 0),
        Finding::Broken { at, what, evidence } => {
            let entries = &run.journal.entries;
            let evidence = evidence.iter().filter_map(|place| Some((*place, entries.get(*place)?)));
            let evidence = evidence.map(|(place, entry)| line(&run.plan, place, entry)).collect();
            let (at, what) = (Some(*at), Some(what.clone()));
            Found { at, what, evidence, not_judged: false, ..plain(false, 0) }
        }
    }
}

/// Returns the entries shown in the timeline, and those just before the first violation.
fn lines(run: &Run) -> Vec<Line> {
    let first = run.broken().and_then(|(_, finding)| match finding {
        Finding::Broken { at, .. } => Some(*at),
        Finding::Held(_) | Finding::NotJudged => None,
    });
    let all = run.journal.entries.iter().enumerate();
    let end = first.map_or(0, |at| run.journal.entries.partition_point(|e| e.at <= at));
    let kept = all.filter(|(place, entry)| {
        let shown = matches!(
            entry.what,
            What::FaultBegins { .. }
                | What::FaultEnds { .. }
                | What::FaultMissed { .. }
                | What::Heals { .. }
                | What::Up
                | What::Down
                | What::Paused
                | What::Resumed
                | What::Reborn
                | What::Leads { .. }
                | What::Acts { .. }
                | What::ActorDown { .. }
                | What::Broken { .. }
                | What::Doubt(_)
        );
        shown || (*place < end && place + SHOWN >= end)
    });
    kept.map(|(place, entry)| line(&run.plan, place, entry)).collect()
}

/// Computes the time after each fault until every workload had an active owner again.
fn recovery(run: &Run) -> Vec<Recovery> {
    let acting = timeline::acting(run);
    let all = regions::spread::WORKLOADS;
    let mut faults = Vec::new();
    for entry in &run.journal.entries {
        let What::FaultBegins { fault, .. } = entry.what else { continue };
        let after = acting.iter().filter(|(at, _)| *at >= entry.at);
        let lost = after.clone().find(|(_, acts)| *acts < all).map(|(at, _)| *at);
        let back = lost.and_then(|lost| {
            let again = acting.iter().find(|(at, acts)| *at > lost && *acts >= all);
            again.map(|(at, _)| (at - entry.at) / 1_000)
        });
        let fault = run.plan.faults[fault].id.clone();
        faults.push(Recovery { fault, at: entry.at, disturbed_ms: back });
    }
    faults
}
