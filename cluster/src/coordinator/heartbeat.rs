//! The heartbeat that each node sends to all peers twice per second.

use super::limits::{DEFAULT_CAPACITY, MAX_WORKLOADS};
use coordination::agreement::Subject;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::collections::{BTreeMap, BTreeSet};

/// A node's nominal capacity and load, by which the shared workloads are spread evenly. Sites are
/// placed by a [`LoadReport`](super::LoadReport) instead.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
pub struct NodeLoad {
    /// Zero while the node's analysis hangs, and for a while after that.
    #[default(DEFAULT_CAPACITY)]
    pub capacity: u64,
    /// The load of each workload that the node owns.
    pub demand: BTreeMap<u32, u64>,
    /// The event position of each checkpoint that the node holds, for its own workloads or others.
    pub checkpoints: BTreeMap<u32, u64>,
}

impl NodeLoad {
    /// Truncates the maps to the maximum number of workloads.
    pub(super) fn bounded(mut self) -> Self {
        for map in [&mut self.demand, &mut self.checkpoints] {
            while map.len() > MAX_WORKLOADS {
                map.pop_last();
            }
        }
        self
    }
}

/// A liveness message with the sender's load and failure report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    /// Increases each time the node opens its state.
    pub incarnation: u64,
    /// Increases with each heartbeat of this incarnation.
    pub number: u64,
    /// Whether the node accepts workloads. One that is about to stop does not.
    pub ready: bool,
    pub load: NodeLoad,
    /// Every node and region that the sender considers dead, repeated in each heartbeat.
    pub dead: BTreeSet<Subject>,
}

impl Heartbeat {
    /// Returns a value that increases with each heartbeat of a node, even across restarts.
    pub(super) const fn sequence(&self) -> (u64, u64) {
        (self.incarnation, self.number)
    }
}
