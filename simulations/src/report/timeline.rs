//! Extracts the data series for the timeline in a chaos run's report from its journal.
//!
//! `Acts` gives the number of workloads for which a node holds a valid lease.

use crate::journal::JournalEvent;
use crate::plan::{Micros, SECOND};
use crate::run::Run;
use std::collections::BTreeMap;

/// Returns the changes in a value on each node. `value_after` extracts it from an event.
pub fn by_node<T: Clone>(
    run: &Run,
    value_after: fn(&JournalEvent) -> Option<T>,
) -> Vec<Vec<(Micros, T)>> {
    let mut nodes = vec![Vec::new(); run.plan.nodes.len()];
    for entry in &run.journal.entries {
        let Some(node) = entry.subject.and_then(|index| nodes.get_mut(index as usize)) else {
            continue;
        };
        if let Some(value) = value_after(&entry.event) {
            node.push((entry.at, value));
        }
    }
    nodes
}

pub fn lifecycle(event: &JournalEvent) -> Option<&'static str> {
    match event {
        JournalEvent::Up | JournalEvent::Resumed => Some("up"),
        JournalEvent::Paused => Some("paused"),
        JournalEvent::Down => Some("down"),
        _ => None,
    }
}

pub fn active_workloads(event: &JournalEvent) -> Option<u32> {
    match event {
        JournalEvent::Acts { workloads } => Some(*workloads),
        JournalEvent::Down => Some(0),
        _ => None,
    }
}

/// A period in which a node was the leader.
pub struct Leadership {
    pub node: usize,
    pub from: Micros,
    pub to: Micros,
}

/// Returns the leadership periods. A period ends at the next election or when the leader goes down.
pub fn leaders(run: &Run) -> Vec<Leadership> {
    let mut led = Vec::new();
    let mut leader: Option<(usize, Micros)> = None;
    for entry in &run.journal.entries {
        let ended = match entry.event {
            JournalEvent::Leads { .. } => true,
            JournalEvent::Down => entry.subject == leader.map(|(node, _)| node as u32),
            _ => false,
        };
        if ended && let Some((node, since)) = leader.take() {
            led.push(Leadership { node, from: since, to: entry.at });
        }
        if let (JournalEvent::Leads { .. }, Some(node)) = (&entry.event, entry.subject) {
            leader = Some((node as usize, entry.at));
        }
    }

    if let Some((node, since)) = leader {
        led.push(Leadership { node, from: since, to: run.plan.end() });
    }
    led
}

/// Returns the changes in the cluster-wide number of workloads with an active owner.
pub fn acting(run: &Run) -> Vec<(Micros, u32)> {
    let mut acts = vec![0u32; run.plan.nodes.len()];
    let mut changes = Vec::new();
    for entry in &run.journal.entries {
        let Some(node) = entry.subject.and_then(|index| acts.get_mut(index as usize)) else {
            continue;
        };
        let Some(workloads) = active_workloads(&entry.event) else { continue };
        *node = workloads;
        changes.push((entry.at, acts.iter().sum()));
    }
    changes
}

/// Client and verdict statistics for one second.
#[derive(Clone, Copy, Debug, Default)]
pub struct SecondStats {
    pub done: u64,
    pub failed: u64,
    /// Maximum latency of the operations that completed.
    pub max_latency: Micros,
    pub by_voters: u64,
    pub by_rules: u64,
    /// Number of operations in flight at the end of the second.
    pub open: u64,
}

pub fn seconds(run: &Run) -> Vec<SecondStats> {
    let count = (run.plan.end() / SECOND + 1) as usize;
    let mut seconds = vec![SecondStats::default(); count];
    let mut open: BTreeMap<u64, Micros> = BTreeMap::new();
    let mut at = 0;

    for entry in &run.journal.entries {
        let now = ((entry.at / SECOND) as usize).min(count - 1);
        while at < now {
            seconds[at].open = open.len() as u64;
            at += 1;
        }

        let second = &mut seconds[now];
        match &entry.event {
            JournalEvent::Invoked { op, .. } => {
                open.insert(*op, entry.at);
            }
            JournalEvent::Completed { op, result } => {
                if result.is_failed_or_unknown() {
                    second.failed += 1;
                } else {
                    second.done += 1;
                }
                let latency = open.remove(op).map_or(0, |since| entry.at - since);
                second.max_latency = second.max_latency.max(latency);
            }
            JournalEvent::Verdict(verdict) => match verdict.by {
                domain::VerdictSource::Ml => second.by_voters += 1,
                domain::VerdictSource::Rules => second.by_rules += 1,
            },
            _ => {}
        }
    }
    seconds
}

/// One quantity that the `availability` workload has observed.
pub struct ProbeSeries {
    pub name: &'static str,
    pub unit: &'static str,
    pub points: Vec<(Micros, f64)>,
    pub failures: Vec<(Micros, String)>,
}

pub fn probe_series(run: &Run) -> Vec<ProbeSeries> {
    const MIB: f64 = 1_048_576.0;

    let series = |name, unit| ProbeSeries { name, unit, points: Vec::new(), failures: Vec::new() };
    // In the order of the variants of `Service`.
    let mut services =
        ["ingest", "search", "API", "notification"].map(|name| series(name, "ms; red: failed"));
    let mut memory = series("memory", "MiB, largest node");
    let mut disk = series("disk", "MiB, largest node");
    let mut threads = series("threads", "largest node");

    for entry in &run.journal.entries {
        match &entry.event {
            JournalEvent::Probed(probe) => {
                let service = &mut services[probe.service as usize];
                service.points.push((entry.at, probe.took as f64 / 1e3));
                service.failures.extend(probe.error.clone().map(|error| (entry.at, error)));
            }
            JournalEvent::Used(used) => {
                memory.points.push((entry.at, used.memory_bytes as f64 / MIB));
                disk.points.push((entry.at, used.disk_bytes as f64 / MIB));
                threads.points.push((entry.at, used.threads as f64));
            }
            _ => {}
        }
    }

    let all = services.into_iter().chain([memory, disk, threads]);
    all.filter(|series| !series.points.is_empty()).collect()
}
