//! Region health, and the operations that drain, fail over or isolate a whole region.
//!
//! Such an operation is an *order*. It is only recorded in the control log, and the leader then
//! moves the workloads.

use super::client::unexpected;
use super::placement::{PlacementSnapshot, WorkloadStatus};
use super::{ClusterClient, Error};
use cluster::control::{ControlRequest, ControlResponse};
use cluster::coordinator::{MovePreview, PlacementStatus};
use coordination::balancer::BalanceScore;
use coordination::directives::{self, RegionDirective};
use coordination::failure_detector::Liveness;
use serde::Serialize;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{sleep, timeout};
use utoipa::ToSchema;

/// Long enough for a lease to expire, plus the latency of the slowest link.
const MOVE_TIMEOUT: Duration = Duration::from_secs(20);

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The status of all regions and workloads, as the leader sees them.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct RegionsStatus {
    /// The node that provided this view.
    pub seen_by: String,
    pub leads: bool,
    /// That node's applied index.
    pub applied: u64,
    pub regions: BTreeMap<String, RegionStatus>,
    pub workloads: BTreeMap<u32, WorkloadStatus>,
    /// The nodes and regions that the control log records as failed.
    pub failed: Vec<String>,
    /// `failed` with node IDs replaced by names.
    #[serde(skip)]
    pub failed_names: Vec<String>,
    /// The evenness of the workload distribution.
    pub balance: BalanceScore,
    /// `balance` as a single number.
    pub score: f64,
    /// The workloads that no node can take, each with the reason.
    pub unplaced: BTreeMap<u32, String>,
    /// Unreachable nodes, each with its error.
    pub unreachable: BTreeMap<String, String>,
}

/// The health of a region.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct RegionStatus {
    /// Whether every workload homed here has an owner that holds its lease.
    pub serving: bool,
    /// Whether a majority of the region's nodes respond and can commit writes to a quorum.
    pub durable: bool,
    /// The operator's drain, failover or isolation order, if any.
    pub order: Option<RegionDirective>,
    /// The number of workloads homed here.
    pub home: usize,
    /// The number of workloads that the region's nodes own.
    pub owned: usize,
    /// The workloads homed here that have no active owner.
    pub unserved: Vec<u32>,
    /// The age of the oldest last heartbeat of the region's nodes at the leader. `None` if any node
    /// has never been reached.
    pub heard_ms: Option<u64>,
    pub nodes: BTreeMap<String, NodeInRegion>,
}

/// The health of a node.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct NodeInRegion {
    pub reachable: bool,
    /// The number of leases that the node holds.
    pub leases: usize,
    /// The age of the replicated checkpoints of the node's workloads. `None` while any has no
    /// replica.
    pub checkpoint_sent_ms: Option<u64>,
    /// The time since the node last received a complete checkpoint.
    pub checkpoint_held_ms: Option<u64>,
    /// The node's state in the leader's failure detector.
    pub state: Liveness,
    /// The age of the node's last heartbeat at the leader.
    pub heard_ms: Option<u64>,
}

/// A plan of workload moves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct MovePlan {
    /// The steps, in order.
    #[serde(rename = "plan")]
    pub steps: Vec<String>,
    /// The workloads that no node can take, each with the reason.
    pub unplaced: Vec<String>,
    /// The number of workloads that each region would receive.
    #[serde(skip)]
    pub to: BTreeMap<String, usize>,
}

/// The outcome of a set of workload moves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct MoveOutcome {
    /// Moves whose new owner is active.
    pub done: Vec<String>,
    /// The moves that did not complete in time, with their state. The leader continues them.
    pub missing: Vec<String>,
    /// The workloads that no node can take, each with the reason.
    pub unplaced: Vec<String>,
    /// Unreachable nodes, each with its error.
    pub unreachable: BTreeMap<String, String>,
}

impl MoveOutcome {
    pub const fn is_complete(&self) -> bool {
        self.missing.is_empty() && self.unplaced.is_empty()
    }

    pub const fn count(&self) -> usize {
        self.done.len() + self.missing.len() + self.unplaced.len()
    }
}

/// The owners with which a move is complete. After an order, the leader plans afresh and may choose
/// other nodes than in its preview.
#[derive(Clone, Copy)]
pub(super) enum MoveGoal {
    Node(u64),
    /// Any node in the region of this one.
    RegionOf(u64),
    /// Any node but the previous owner.
    Away {
        from: Option<u64>,
        planned: u64,
    },
}

impl MoveGoal {
    const fn planned(self) -> u64 {
        match self {
            Self::Node(planned) | Self::RegionOf(planned) | Self::Away { planned, .. } => planned,
        }
    }

    fn accepts(self, snapshot: &PlacementSnapshot, owner: u64) -> bool {
        match self {
            Self::Node(planned) => owner == planned,
            Self::RegionOf(planned) => snapshot.region_of(owner) == snapshot.region_of(planned),
            Self::Away { from, planned } => owner == planned || Some(owner) != from,
        }
    }
}

impl ClusterClient {
    pub async fn regions(&self) -> Result<RegionsStatus, Error> {
        Ok(status(&PlacementSnapshot::fetch(self).await?))
    }

    /// Plans the moves that would follow from setting a region's order, or clearing it with `None`.
    pub async fn plan_order(
        &self,
        region: &str,
        order: Option<RegionDirective>,
    ) -> Result<MovePlan, Error> {
        let moves = self.would_move(region, order).await?;
        let snapshot = PlacementSnapshot::fetch(self).await?;

        let first = match order {
            Some(order) => format!("record the operation in the control log: {order} {region}"),
            None => format!("record in the control log that {region} is back in service"),
        };
        let steps = moves.steps.iter().map(|step| snapshot.describe_move(step));
        let mut to = BTreeMap::new();
        for step in &moves.steps {
            *to.entry(snapshot.region_of(step.to).to_owned()).or_default() += 1;
        }
        let steps = [first].into_iter().chain(steps).collect();
        Ok(MovePlan { steps, unplaced: describe_unplaced(&moves), to })
    }

    /// Sets or clears a region's order, and waits for its workloads to move.
    pub async fn set_region_order(
        &self,
        region: &str,
        order: Option<RegionDirective>,
    ) -> Result<MoveOutcome, Error> {
        let moves = self.would_move(region, order).await?;
        self.propose(directives::command(region, order)).await?;

        let goal = |from, planned| match order {
            Some(_) => MoveGoal::Away { from, planned },
            None => MoveGoal::RegionOf(planned),
        };
        let goals = moves.steps.iter().map(|step| (step.workload, goal(step.from, step.to)));
        let goals = goals.collect();
        let outcome = self.wait_for_moves(&goals).await?;
        Ok(MoveOutcome { unplaced: describe_unplaced(&moves), ..outcome })
    }

    /// Asks the leader which workloads would move under this order.
    async fn would_move(
        &self,
        region: &str,
        order: Option<RegionDirective>,
    ) -> Result<MovePreview, Error> {
        let request = ControlRequest::PreviewMoves { region: region.to_owned(), order };
        match self.call_leader(&request).await {
            Ok(ControlResponse::MovePreview(moves)) => Ok(*moves),
            Ok(other) => unexpected(&other),
            Err(Error::Declined(reason)) => {
                // If the cause is an unknown region, the error lists the known ones instead.
                let known = self.regions().await?.regions;
                Err(if known.contains_key(region) {
                    Error::Declined(reason)
                } else {
                    Error::unknown("region", region, known.keys())
                })
            }
            Err(error) => Err(error),
        }
    }

    /// Waits until each workload is active at its goal.
    pub(super) async fn wait_for_moves(
        &self,
        to: &BTreeMap<u32, MoveGoal>,
    ) -> Result<MoveOutcome, Error> {
        let unseen = |workload: &u32| format!("workload {workload}: status unknown");
        let mut outcome =
            MoveOutcome { missing: to.keys().map(unseen).collect(), ..MoveOutcome::default() };
        let waiting = async {
            loop {
                outcome = move_outcome(&PlacementSnapshot::fetch(self).await?, to);
                if outcome.missing.is_empty() {
                    return Ok::<(), Error>(());
                }
                sleep(POLL_INTERVAL).await;
            }
        };

        // Workloads that have not moved by the deadline are reported as missing.
        timeout(MOVE_TIMEOUT, waiting).await.unwrap_or(Ok(()))?;
        Ok(outcome)
    }
}

/// Derives the health of all regions and workloads from a snapshot.
pub(super) fn status(snapshot: &PlacementSnapshot) -> RegionsStatus {
    let PlacementStatus { node, leads, applied, failed, balance, unplaced, .. } =
        snapshot.authoritative.clone();
    let regions = snapshot.regions().into_iter();
    let workloads = snapshot.authoritative.workloads.iter();
    RegionsStatus {
        seen_by: snapshot.name(node).to_owned(),
        leads,
        applied,
        regions: regions
            .map(|region| (region.to_owned(), region_status(snapshot, region)))
            .collect(),
        workloads: workloads
            .map(|(number, workload)| (*number, snapshot.workload(*number, workload)))
            .collect(),
        failed_names: failed.iter().map(|subject| snapshot.subject(subject)).collect(),
        failed,
        score: balance.value(),
        balance,
        unplaced,
        unreachable: snapshot.unreachable(),
    }
}

/// Compares each workload's owner with its goal.
fn move_outcome(snapshot: &PlacementSnapshot, to: &BTreeMap<u32, MoveGoal>) -> MoveOutcome {
    let mut outcome = MoveOutcome { unreachable: snapshot.unreachable(), ..MoveOutcome::default() };
    for (number, goal) in to {
        let Some(workload) = snapshot.authoritative.workloads.get(number) else { continue };
        let owner = workload.owner.map_or("no owner", |owner| snapshot.name(owner));
        let served = snapshot.is_served(*number, workload);
        let word = if served { "is active" } else { "is not processing it yet" };
        let text = format!("workload {number}: {owner} {word}, epoch {}", workload.epoch);

        if served && workload.owner.is_some_and(|owner| goal.accepts(snapshot, owner)) {
            outcome.done.push(text);
        } else {
            let expected = snapshot.name(goal.planned());
            outcome.missing.push(format!("{text}; expected owner: {expected}"));
        }
    }
    outcome
}

fn describe_unplaced(moves: &MovePreview) -> Vec<String> {
    let text = |(workload, reason): (&u32, &String)| {
        format!("workload {workload}: not moved, no eligible node; {reason}")
    };
    moves.unplaced.iter().map(text).collect()
}

fn region_status(snapshot: &PlacementSnapshot, region: &str) -> RegionStatus {
    let placement = &snapshot.authoritative;
    let ids = snapshot.nodes_of(region);
    let nodes = ids.iter().map(|id| (snapshot.name(*id).to_owned(), node_status(snapshot, *id)));
    let nodes: BTreeMap<String, NodeInRegion> = nodes.collect();

    let home = || placement.workloads.iter().filter(|(_, workload)| workload.home == region);
    let unserved = home().filter(|(number, workload)| !snapshot.is_served(**number, workload));
    let unserved: Vec<u32> = unserved.map(|(number, _)| *number).collect();
    let owned = placement
        .workloads
        .values()
        .filter(|workload| workload.owner.is_some_and(|owner| ids.contains(&owner)));
    let is_durable = |id: &&u64| snapshot.node(**id).is_some_and(|(status, _)| status.durable);
    let ages = nodes.values().map(|node| node.heard_ms).collect::<Option<Vec<u64>>>();

    RegionStatus {
        serving: unserved.is_empty(),
        durable: 2 * ids.iter().filter(is_durable).count() > ids.len(),
        order: placement.orders.get(region).copied(),
        home: home().count(),
        owned: owned.count(),
        unserved,
        heard_ms: ages.and_then(|ages| ages.into_iter().max()),
        nodes,
    }
}

fn node_status(snapshot: &PlacementSnapshot, id: u64) -> NodeInRegion {
    let view = snapshot.node(id).map(|(_, view)| view);
    // The leader has no link to itself, so a node without one counts as alive and just heard.
    let link = snapshot.authoritative.links.get(&id);
    NodeInRegion {
        reachable: view.is_some(),
        leases: view.map_or(0, |view| view.leases.len()),
        checkpoint_sent_ms: view.and_then(|view| view.checkpoints.sent_ms),
        checkpoint_held_ms: view.and_then(|view| view.checkpoints.held_ms),
        state: link.map_or(Liveness::Alive, |link| link.state),
        heard_ms: link.map_or(Some(0), |link| link.heard_ms),
    }
}
