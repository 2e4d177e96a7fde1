//! One node's placement status, for operators.

use super::{CheckpointAges, Coordinator, Ownership};
use coordination::balancer::BalanceScore;
use coordination::control_log::{ControlLog, Workload};
use coordination::directives::{self, RegionDirective};
use coordination::failover::FailoverStep;
use coordination::failure_detector::Liveness;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;
use utoipa::ToSchema;

/// The status of a lease that a node holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LeaseStatus {
    pub epoch: u64,
    /// The remaining validity.
    pub left_ms: u64,
}

/// A node's view of one peer's liveness.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct PeerLiveness {
    pub state: Liveness,
    /// The age of the last heartbeat, or `None` if there was none.
    pub heard_ms: Option<u64>,
    pub phi: f64,
    /// Whether the peer is alive and accepts new workloads.
    pub ready: bool,
}

/// A workload as recorded in the control log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WorkloadView {
    pub shards: u32,
    pub home: String,
    pub failover: String,
    pub owner: Option<u64>,
    pub epoch: u64,
}

impl From<&Workload> for WorkloadView {
    fn from(workload: &Workload) -> Self {
        Self {
            shards: workload.shards.len() as u32,
            home: workload.home.to_string(),
            failover: workload.failover.to_string(),
            owner: workload.owner,
            epoch: workload.epoch,
        }
    }
}

/// A planned move of one workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlannedMove {
    pub workload: u32,
    pub from: Option<u64>,
    pub to: u64,
    pub reason: String,
    /// The new owner's resulting utilization, in percent.
    pub fill: u64,
    /// Number of events by which the new region's checkpoint lags.
    pub behind: u64,
    /// The new failover region, if the workload leaves both of its regions.
    pub failover: Option<String>,
}

impl From<&FailoverStep> for PlannedMove {
    fn from(step: &FailoverStep) -> Self {
        Self {
            workload: step.workload,
            from: step.from.as_ref().map(|from| from.node),
            to: step.to.node,
            reason: step.reason.to_string(),
            fill: step.fill,
            behind: step.checkpoint_lag,
            failover: step.new_regions.as_ref().map(|regions| regions.failover.to_string()),
        }
    }
}

/// The moves that a directive would cause.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MovePreview {
    pub steps: Vec<PlannedMove>,
    /// Workloads that should move but fit nowhere, with the reason.
    pub unplaced: BTreeMap<u32, String>,
}

/// One node's view of regions, workloads and leases.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct PlacementStatus {
    /// The reporting node.
    pub node: u64,
    /// The last applied log index.
    pub applied: u64,
    /// Whether the node believes that it is the leader.
    pub leads: bool,
    /// The node's valid leases, by workload.
    pub leases: BTreeMap<u32, LeaseStatus>,
    /// The liveness of its peers, by id.
    pub links: BTreeMap<u64, PeerLiveness>,
    /// The subjects that it considers failed.
    pub failed: Vec<String>,
    /// Operator directives, by region.
    pub orders: BTreeMap<String, RegionDirective>,
    pub workloads: BTreeMap<u32, WorkloadView>,
    pub balance: BalanceScore,
    pub checkpoints: CheckpointAges,
    /// Workloads that should move but fit nowhere, with the reason. Leader only.
    pub unplaced: BTreeMap<u32, String>,
}

impl Coordinator {
    pub(crate) fn status(
        &self,
        now: Duration,
        leads: bool,
        log: &ControlLog,
        ownership: &Ownership,
    ) -> PlacementStatus {
        let workloads = log.workloads().all().iter();
        let orders = directives::all(log.settings()).into_iter();

        PlacementStatus {
            node: self.me,
            applied: log.applied(),
            leads,
            leases: ownership.lease_statuses(),
            links: self.peer_liveness(now),
            failed: self.failed(now).iter().map(ToString::to_string).collect(),
            orders: orders.map(|(region, directive)| (region.to_string(), directive)).collect(),
            workloads: workloads.map(|(number, workload)| (*number, workload.into())).collect(),
            balance: self.balance(now, log),
            checkpoints: ownership.checkpoint_ages(),
            unplaced: if leads { self.unplaced.clone() } else { BTreeMap::new() },
        }
    }
}
