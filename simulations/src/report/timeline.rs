//! Extracts the timeline's data series from a journal.

use crate::journal::{Decider, JournalEvent, OperationResult};
use crate::plan::{Micros, SECOND};
use crate::run::Run;
use std::collections::BTreeMap;

/// The lifecycle status of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeLifecycle {
    Up,
    Paused,
    Down,
}

/// Returns each node's status changes.
pub fn statuses(run: &Run) -> Vec<Vec<(Micros, NodeLifecycle)>> {
    let mut nodes = vec![Vec::new(); run.plan.nodes.len()];
    for entry in &run.journal.entries {
        let Some(node) = entry.subject.and_then(|w| nodes.get_mut(w as usize)) else { continue };
        match entry.event {
            JournalEvent::Up | JournalEvent::Resumed => node.push((entry.at, NodeLifecycle::Up)),
            JournalEvent::Paused => node.push((entry.at, NodeLifecycle::Paused)),
            JournalEvent::Down => node.push((entry.at, NodeLifecycle::Down)),
            _ => {}
        }
    }
    nodes
}

/// Returns the leadership periods as `(node, from, to)`. A period ends at the next election or when
/// the leader goes down.
pub fn leaders(run: &Run) -> Vec<(usize, Micros, Micros)> {
    let mut led: Vec<(usize, Micros, Micros)> = Vec::new();
    let mut leader: Option<(usize, Micros)> = None;
    for entry in &run.journal.entries {
        let ended = match entry.event {
            JournalEvent::Leads { .. } => true,
            JournalEvent::Down => entry.subject == leader.map(|(l, _)| l as u32),
            _ => false,
        };
        if ended && let Some((node, since)) = leader.take() {
            led.push((node, since, entry.at));
        }
        if let (JournalEvent::Leads { .. }, Some(node)) = (&entry.event, entry.subject) {
            leader = Some((node as usize, entry.at));
        }
    }
    led.extend(leader.map(|(node, since)| (node, since, run.plan.end())));
    led
}

/// Returns the changes in each node's number of active workloads.
pub fn owners(run: &Run) -> Vec<Vec<(Micros, u32)>> {
    let mut nodes = vec![Vec::new(); run.plan.nodes.len()];
    for entry in &run.journal.entries {
        let Some(node) = entry.subject.and_then(|w| nodes.get_mut(w as usize)) else { continue };
        match entry.event {
            JournalEvent::Acts { workloads } => node.push((entry.at, workloads)),
            JournalEvent::Down => node.push((entry.at, 0)),
            _ => {}
        }
    }
    nodes
}

/// Returns the changes in the cluster-wide number of workloads with an active owner.
pub fn acting(run: &Run) -> Vec<(Micros, u32)> {
    let mut acts = vec![0u32; run.plan.nodes.len()];
    let mut changes = Vec::new();
    for entry in &run.journal.entries {
        let Some(node) = entry.subject.and_then(|w| acts.get_mut(w as usize)) else { continue };
        match entry.event {
            JournalEvent::Acts { workloads } => *node = workloads,
            JournalEvent::Down => *node = 0,
            _ => continue,
        }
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

/// Returns the statistics for every second of a run.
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
                if matches!(result, OperationResult::Failed | OperationResult::Unknown) {
                    second.failed += 1;
                } else {
                    second.done += 1;
                }
                let latency = open.remove(op).map_or(0, |since| entry.at - since);
                second.max_latency = second.max_latency.max(latency);
            }
            JournalEvent::Verdict(verdict) => match verdict.by {
                Decider::Ml => second.by_voters += 1,
                Decider::Rules => second.by_rules += 1,
            },
            _ => {}
        }
    }
    seconds
}
