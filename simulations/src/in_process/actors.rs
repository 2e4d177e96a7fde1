//! Actor faults: kills or hangs any actor of a node's supervision tree, and observes its recovery.

use super::InProcessWorld;
use super::host::Host;
use crate::experiment::{ActorPattern, declared_tree, event_detector};
use crate::journal::JournalEvent;
use crate::plan::{Micros, unit};
use actors::detection::detector::fault_points;
use actors::observe::Directory;
use actors::ports::Buggify;
use domain::DetectorKind;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::limits::SHARD_CREDITS;
use domain::lock;
use flow_control::tree::diff;
use pipeline::supervision_tree::supervisor_policy;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

/// An arbitrary ID that selects a stream of random numbers from the run's seed.
const ACTOR_STREAM: u64 = 120;

const FEATURES: &str = "node/detection/shard[0]/features";

/// Each batch needs a credit. The few messages about the state of entities need none.
const MAX_FEATURES_MESSAGES: u64 = SHARD_CREDITS as u64 + 8;

/// An actor that a fault has selected.
pub(super) struct SelectedActor {
    node: usize,
    path: String,
}

/// The effects of actor faults on one process.
#[derive(Default)]
pub struct ActorFaults {
    /// The killed actors that have not restarted yet, with their restart count before the kill.
    failed: BTreeMap<String, u64>,
    /// The times of the kills, by the path of the supervisor that had to handle them.
    kills: BTreeMap<String, Vec<Micros>>,
    /// The paths of the hung actors, by the index of the fault.
    hung: BTreeMap<usize, Vec<String>>,
    /// Whether the kills have exceeded a supervisor's restart limit, so that the node must exit.
    pub has_escalated: bool,
}

impl ActorFaults {
    fn count_kill(&mut self, path: &str, now: Micros) {
        let supervisor = path.rsplit_once('/').zip(supervisor_policy(path));
        // Nothing restarts the root.
        let Some(((parent, _), policy)) = supervisor else {
            self.has_escalated = true;
            return;
        };

        let kills = self.kills.entry(parent.to_owned()).or_default();
        kills.retain(|at| u128::from(now - at) <= policy.intensity.window.as_micros());
        kills.push(now);
        self.has_escalated |= kills.len() > policy.intensity.restarts as usize;
    }
}

/// The fault points currently enabled in a node's detectors. A fault point is a named place in the
/// production code that misbehaves on request.
#[derive(Debug, Default)]
pub struct FaultPoints(Mutex<BTreeSet<&'static str>>);

impl FaultPoints {
    fn enable(&self, point: &'static str) {
        lock(&self.0).insert(point);
    }

    fn disable(&self, point: &'static str) {
        lock(&self.0).remove(point);
    }
}

impl Buggify for FaultPoints {
    fn fires(&self, point: &'static str) -> bool {
        lock(&self.0).contains(point)
    }
}

/// Returns a node's registry of actors, or `None` while the node is paused or not running.
fn directory(host: &Host) -> Option<Directory> {
    if host.paused.is_some() {
        return None;
    }
    host.with_node(|node| node.data.directory().cloned()).flatten()
}

fn restart_count(directory: &Directory, path: &str) -> Option<u64> {
    directory.tree(path).map(|actor| actor.restarts)
}

/// Hangs or releases an actor. A detector of events gets stuck in the middle of a batch. Any other
/// actor is suspended with all that it supervises, as by `watchfire actors suspend`.
fn set_hung(host: &Host, path: &str, is_hung: bool) {
    match event_detector(path).map(|kind| fault_points(kind).stuck) {
        Some(point) if is_hung => host.fault_points.enable(point),
        Some(point) => host.fault_points.disable(point),
        None => {
            host.with_node(|node| {
                let change = if is_hung { Directory::suspend } else { Directory::resume };
                node.data.directory().map(|directory| change(directory, path))
            });
        }
    }
}

impl InProcessWorld {
    /// Selects a random `share` of the actors that match `pattern`. A supervisor stands for all
    /// that it supervises. The choice depends only on the run's seed and on `fault`, the fault's
    /// index in the plan.
    pub(super) fn select_actors(
        &self,
        fault: usize,
        pattern: &str,
        share: f64,
    ) -> Vec<SelectedActor> {
        let pattern = ActorPattern::new(pattern);
        let drawn = |node: usize, path: &str| {
            // Stored seeds depend on the numbering of the detectors.
            let actor =
                event_detector(path).map_or(hash_bytes(path.as_bytes()), |kind| kind as u64);
            let which = actor.wrapping_add((node * DetectorKind::PER_EVENT.len()) as u64);
            unit(self.env.plan.draw(ACTOR_STREAM, fault as u64, mix64(which)))
        };

        let mut selected: Vec<SelectedActor> = Vec::new();
        for (node, host) in self.hosts.iter().enumerate() {
            // The list names each supervisor directly before its descendants.
            let listed = directory(host).and_then(|all| host.with_node(|_| all.list()));
            for path in listed.into_iter().flatten().map(|actor| actor.path) {
                let is_covered = selected.last().is_some_and(|last| {
                    last.node == node && path.starts_with(&format!("{}/", last.path))
                });
                if !is_covered && pattern.selects(&path) && drawn(node, &path) < share {
                    selected.push(SelectedActor { node, path });
                }
            }
        }
        selected
    }

    /// Kills the selected actors. Returns the affected nodes.
    pub(super) fn kill_actors(&mut self, selected: Vec<SelectedActor>) -> Option<Vec<usize>> {
        let mut nodes = BTreeSet::new();
        for SelectedActor { node, path } in selected {
            let host = &mut self.hosts[node];
            let Some(directory) = directory(host) else { continue };
            let Some(actor) = directory.actor(&path) else { continue };

            let restarts = restart_count(&directory, &path).unwrap_or_default();
            host.with_node(|_| actor.kill());
            host.actor_faults.count_kill(&path, self.now);
            if host.actor_faults.failed.insert(path.clone(), restarts).is_none() {
                self.record(node, JournalEvent::ActorDown { path });
            }
            nodes.insert(node);
        }
        (!nodes.is_empty()).then(|| nodes.into_iter().collect())
    }

    /// Hangs the selected actors until `fault` ends. Returns the affected nodes.
    pub(super) fn hang_actors(
        &mut self,
        fault: usize,
        selected: Vec<SelectedActor>,
    ) -> Option<Vec<usize>> {
        let mut nodes = BTreeSet::new();
        for SelectedActor { node, path } in selected {
            let host = &mut self.hosts[node];
            set_hung(host, &path, true);
            host.actor_faults.hung.entry(fault).or_default().push(path);
            nodes.insert(node);
        }
        (!nodes.is_empty()).then(|| nodes.into_iter().collect())
    }

    /// Releases the actors that `fault` has hung on a node, unless another fault holds them too.
    pub(super) fn release_actors(&mut self, fault: usize, node: usize) {
        let host = &mut self.hosts[node];
        for path in host.actor_faults.hung.remove(&fault).unwrap_or_default() {
            set_hung(host, &path, false);
        }
        for path in host.actor_faults.hung.values().flatten() {
            set_hung(host, path, true);
        }
    }

    /// Records the killed actors that have restarted.
    pub(super) fn poll_failed_actors(&mut self) {
        for node in 0..self.hosts.len() {
            if self.hosts[node].actor_faults.failed.is_empty() {
                continue;
            }
            let Some(directory) = directory(&self.hosts[node]) else { continue };

            for (path, before) in std::mem::take(&mut self.hosts[node].actor_faults.failed) {
                // A member of a group, such as a playbook run, leaves the tree when it is done.
                let has_recovered = restart_count(&directory, &path)
                    .is_none_or(|restarts| restarts > before && directory.actor(&path).is_some());
                if has_recovered {
                    self.record(node, JournalEvent::ActorUp { path });
                } else {
                    self.hosts[node].actor_faults.failed.insert(path, before);
                }
            }
        }
    }

    /// Records how full the mailbox through which all events pass has been on each node.
    pub(super) fn record_mailbox_peaks(&self) {
        for host in &self.hosts {
            let listed = directory(host).and_then(|all| host.with_node(|_| all.list()));
            let features = listed.into_iter().flatten().find(|actor| actor.path == FEATURES);
            if let Some(mailbox) = features.and_then(|actor| actor.mailbox) {
                let (peak, limit) = (mailbox.high_water as u64, MAX_FEATURES_MESSAGES);
                self.record(host.index, JournalEvent::Queue { name: "features", peak, limit });
            }
        }
    }

    /// Records differences between the live supervision trees and the declared one.
    pub(super) fn check_supervision_trees(&self) {
        let declared = declared_tree();
        for host in &self.hosts {
            let Some(live) = directory(host).and_then(|all| all.tree("node")) else { continue };
            for difference in diff(&declared, &live) {
                self.record(host.index, JournalEvent::TreeDiffers(difference.to_string()));
            }
        }
    }
}
