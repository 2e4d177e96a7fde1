//! Actor faults: kills or hangs detector actors, and observes their recovery.

use super::InProcessWorld;
use super::host::Host;
use crate::journal::JournalEvent;
use crate::plan::unit;
use actors::detection::detector::fault_points;
use actors::observe::Directory;
use actors::ports::Buggify;
use domain::DetectorKind;
use domain::entropy::mix64;
use domain::lock;
use flow_control::tree::{LifecycleStatus, diff};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

/// An arbitrary ID that selects a stream of random numbers from the run's seed.
const ACTOR_STREAM: u64 = 120;

/// A detector actor: its node and its kind.
type Detector = (usize, DetectorKind);

/// Failed actors, with their restart count before the failure.
pub type FailedActors = BTreeMap<Detector, u64>;

/// The fault points currently enabled in a node's detectors. A fault point is a named place in the
/// production code that misbehaves on request.
#[derive(Debug, Default)]
pub struct FaultPoints(Mutex<BTreeSet<&'static str>>);

impl FaultPoints {
    fn enable(&self, point: &'static str) {
        lock(&self.0).insert(point);
    }

    pub fn clear(&self) {
        lock(&self.0).clear();
    }
}

impl Buggify for FaultPoints {
    fn fires(&self, point: &'static str) -> bool {
        lock(&self.0).contains(point)
    }
}

/// Returns the path by which experiments address a detector. It matches the virtual world.
const fn experiment_path(kind: DetectorKind) -> &'static str {
    match kind {
        DetectorKind::Forest => "detection/0/forest",
        DetectorKind::Sequence => "detection/0/sequence",
        DetectorKind::Bayes => "detection/0/bayes",
        DetectorKind::Neighbours => "detection/0/neighbours",
        DetectorKind::Users => "detection/0/users",
        DetectorKind::Labelled => "detection/0/labelled",
        DetectorKind::WindowForest | DetectorKind::Pca | DetectorKind::Mixture => {
            "detection/windows"
        }
        DetectorKind::Destinations | DetectorKind::ProcessTrees => "detection/pretrained",
    }
}

/// Returns a detector's real path in the node's registry of actors.
fn directory_path(kind: DetectorKind) -> String {
    format!("node/detection/shard[0]/detectors/{}", kind.name())
}

/// Returns a node's registry of actors, or `None` while the node is paused or not running.
fn directory(host: &Host) -> Option<Directory> {
    if host.paused.is_some() {
        return None;
    }
    host.with_node(|node| node.data.directory().cloned()).flatten()
}

impl InProcessWorld {
    /// Selects a random `share` of the detectors that match `pattern`.
    /// The choice depends only on the run's seed and on `fault`, the fault's index in the plan.
    pub(super) fn detectors(&self, fault: usize, pattern: &str, share: f64) -> Vec<Detector> {
        let drawn = |node: usize, kind: DetectorKind| {
            let which = mix64((node * DetectorKind::PER_EVENT.len() + kind as usize) as u64);
            unit(self.env.plan.draw(ACTOR_STREAM, fault as u64, which))
        };

        let all =
            (0..self.hosts.len()).flat_map(|node| DetectorKind::PER_EVENT.map(|kind| (node, kind)));
        let named =
            all.filter(|(_, kind)| crate::experiment::matches(pattern, experiment_path(*kind)));
        named.filter(|(node, kind)| drawn(*node, *kind) < share).collect()
    }

    /// Kills the selected detectors. Returns the affected nodes.
    pub(super) fn kill_actors(&mut self, detectors: Vec<Detector>) -> Option<Vec<usize>> {
        let mut nodes = BTreeSet::new();
        for (node, kind) in detectors {
            let path = directory_path(kind);
            let Some(directory) = directory(&self.hosts[node]) else { continue };
            let Some(actor) = directory.actor(&path) else { continue };

            let restarts = actor_state(&directory, &path).map_or(0, |state| state.restarts);
            if self.failed.insert((node, kind), restarts).is_none() {
                self.record(node, JournalEvent::ActorDown { path: experiment_path(kind) });
            }
            self.hosts[node].with_node(|_| actor.kill());
            nodes.insert(node);
        }
        (!nodes.is_empty()).then(|| nodes.into_iter().collect())
    }

    /// Hangs the selected detectors until the fault ends. Returns the affected nodes.
    pub(super) fn hang_actors(&self, detectors: Vec<Detector>) -> Option<Vec<usize>> {
        let mut nodes = BTreeSet::new();
        for (node, kind) in detectors {
            if directory(&self.hosts[node]).is_some() {
                let stuck = fault_points(kind).stuck;
                self.hosts[node].fault_points.enable(stuck);
                nodes.insert(node);
            }
        }
        (!nodes.is_empty()).then(|| nodes.into_iter().collect())
    }

    /// Records the failed actors that have restarted.
    pub(super) fn poll_failed_actors(&mut self) {
        for ((node, kind), before) in std::mem::take(&mut self.failed) {
            // A node that is down has no actors to wait for.
            if !self.hosts[node].is_up() {
                continue;
            }

            let state = directory(&self.hosts[node])
                .and_then(|directory| actor_state(&directory, &directory_path(kind)));
            if state.is_some_and(|state| state.is_up && state.restarts > before) {
                self.record(node, JournalEvent::ActorUp { path: experiment_path(kind) });
            } else {
                self.failed.insert((node, kind), before);
            }
        }
    }

    /// Records differences between the live supervision trees and the declared one.
    pub(super) fn check_supervision_trees(&self) {
        // A simulated node has one shard, and runs in cluster mode.
        let declared = pipeline::supervision_tree::tree_spec(1);
        for host in &self.hosts {
            let Some(live) = directory(host).and_then(|all| all.tree("node")) else { continue };
            for difference in diff(&declared, &live) {
                self.record(host.index, JournalEvent::TreeDiffers(difference.to_string()));
            }
        }
    }
}

struct ActorState {
    restarts: u64,
    is_up: bool,
}

fn actor_state(directory: &Directory, path: &str) -> Option<ActorState> {
    let found = directory.list().into_iter().find(|listing| listing.path == path)?;
    Some(ActorState { restarts: found.restarts, is_up: found.status == LifecycleStatus::Up })
}
