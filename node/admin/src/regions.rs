//! The health of regions, and orders for whole regions.

use super::asking::unexpected;
use super::picture::Picture;
use super::{Cluster, Error};
use cluster::control::{ControlRequest, ControlResponse};
use cluster::coordinator::{Moves, View};
use regions::balancer::Score;
use regions::failure_detector::State;
use regions::orders::{self, Order};
use serde::Serialize;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// How long a move may take: a lease that has to lapse, and the widest links.
const MOVE_TIME: Duration = Duration::from_secs(20);

/// Pause before the nodes are asked again how far a move has come.
const AGAIN: Duration = Duration::from_millis(200);

/// All regions and workloads, as the leader sees them.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RegionsStatus {
    /// Whose view it is.
    pub seen_by: String,
    /// Whether that node leads.
    pub leads: bool,
    /// Up to where it has applied the log.
    pub applied: u64,
    /// By name.
    pub regions: BTreeMap<String, RegionStatus>,
    /// By number.
    pub workloads: BTreeMap<u32, WorkloadStatus>,
    /// Nodes and regions that failed, by agreement.
    pub failed: Vec<String>,
    /// The same with the nodes' names.
    #[serde(skip)]
    pub failed_names: Vec<String>,
    /// How evenly all is borne.
    pub balance: Score,
    /// The same in one number.
    pub score: f64,
    /// Workloads that have nowhere to go, with the reason.
    pub unplaced: BTreeMap<u32, String>,
    /// Nodes that do not answer, with the reason.
    pub unreachable: BTreeMap<String, String>,
}

/// The health of a region.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RegionStatus {
    /// Each workload at home here has an owner that holds its lease.
    pub serving: bool,
    /// A majority of its nodes answers, and their writes are kept by a majority of the voters.
    pub durable: bool,
    /// What an operator ordered for it.
    pub order: Option<Order>,
    /// Workloads that are at home here.
    pub home: usize,
    /// Workloads that its nodes own.
    pub owned: usize,
    /// Workloads at home here without an active owner.
    pub unserved: Vec<u32>,
    /// The age of the oldest news of its nodes at the leader; none if there never were any.
    pub heard_ms: Option<u64>,
    /// By name.
    pub nodes: BTreeMap<String, NodeInRegion>,
}

/// The health of a node.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct NodeInRegion {
    /// It answers.
    pub reachable: bool,
    /// Leases that it holds.
    pub leases: usize,
    /// The age of what others have of all that it owns; none while some of it is nowhere else.
    pub checkpoint_sent_ms: Option<u64>,
    /// Since it last was sent a whole checkpoint.
    pub checkpoint_held_ms: Option<u64>,
    /// Its state in the leader's failure detector.
    pub state: State,
    /// The age of its last news at the leader.
    pub heard_ms: Option<u64>,
}

/// A workload with the names of its nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WorkloadStatus {
    /// Its home region.
    pub home: String,
    /// Where it goes when its home fails.
    pub failover: String,
    /// How many shards it has.
    pub shards: u32,
    /// Who owns it.
    pub owner: Option<String>,
    /// The region of its owner.
    pub region: Option<String>,
    /// Since which epoch.
    pub epoch: u64,
    /// Whether the owner holds its lease.
    pub served: bool,
}

/// What would move.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MovePlan {
    /// Each step, in order.
    #[serde(rename = "plan")]
    pub steps: Vec<String>,
    /// Workloads that no node can take, with the reason.
    pub unplaced: Vec<String>,
    /// How many workloads each region would get.
    #[serde(skip)]
    pub to: BTreeMap<String, usize>,
}

/// The outcome of moves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Moved {
    /// Moves whose new owner is active.
    pub done: Vec<String>,
    /// Moves not completed in time, with their state; the leader continues.
    pub missing: Vec<String>,
    /// Workloads that no node can take, with the reason.
    pub unplaced: Vec<String>,
    /// Nodes that do not answer, with the reason.
    pub unreachable: BTreeMap<String, String>,
}

impl Moved {
    /// Whether all of it was done.
    pub const fn is_whole(&self) -> bool {
        self.missing.is_empty() && self.unplaced.is_empty()
    }

    /// How many workloads were to move.
    pub const fn count(&self) -> usize {
        self.done.len() + self.missing.len() + self.unplaced.len()
    }
}

impl Cluster {
    /// The health of all regions and workloads.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn regions(&self) -> Result<RegionsStatus, Error> {
        Ok(status(&Picture::take(self).await?))
    }

    /// What would move if a region had this order, or none.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn plan_order(&self, region: &str, order: Option<Order>) -> Result<MovePlan, Error> {
        let moves = self.would_move(region, order).await?;
        let picture = Picture::take(self).await?;
        let first = match order {
            Some(order) => format!("store the order in the control log: {region} {order}"),
            None => format!("remove the order for {region} from the control log"),
        };
        let steps = moves.steps.iter().map(|step| picture.step(step));
        let mut to = BTreeMap::new();
        for step in &moves.steps {
            *to.entry(picture.region_of(step.to).to_owned()).or_default() += 1;
        }
        let steps = [first].into_iter().chain(steps).collect();
        Ok(MovePlan { steps, unplaced: stays(&moves), to })
    }

    /// Sets or ends the order for a region, and waits until its workloads have moved.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn order(&self, region: &str, order: Option<Order>) -> Result<Moved, Error> {
        let moves = self.would_move(region, order).await?;
        self.propose(orders::command(region, order)).await?;
        let to = moves.steps.iter().map(|step| (step.workload, step.to)).collect();
        Ok(Moved { unplaced: stays(&moves), ..self.moved(&to).await? })
    }

    async fn would_move(&self, region: &str, order: Option<Order>) -> Result<Moves, Error> {
        let request = ControlRequest::WouldMove { region: region.to_owned(), order };
        match self.leader(&request).await {
            Ok(ControlResponse::Moves(moves)) => Ok(*moves),
            Ok(other) => unexpected(&other),
            Err(Error::Declined(why)) => {
                let known = self.regions().await?.regions;
                let is_known = known.contains_key(region);
                let (name, known) = (region.to_owned(), known.into_keys().collect());
                Err(match is_known {
                    true => Error::Declined(why),
                    false => Error::Unknown { what: "region", name, known },
                })
            }
            Err(error) => Err(error),
        }
    }

    /// Waits until all of these workloads are where they should be and have an active owner.
    pub(super) async fn moved(&self, to: &BTreeMap<u32, u64>) -> Result<Moved, Error> {
        let unseen = |workload: &u32| format!("workload {workload}: no node has said how it is");
        let mut moved = Moved { missing: to.keys().map(unseen).collect(), ..Moved::default() };
        let waiting = async {
            loop {
                moved = became(&Picture::take(self).await?, to);
                if moved.missing.is_empty() {
                    return Ok::<(), Error>(());
                }
                sleep(AGAIN).await;
            }
        };
        // What has not moved by then is reported as missing.
        timeout(MOVE_TIME, waiting).await.unwrap_or(Ok(()))?;
        Ok(moved)
    }
}

/// The health of all regions and workloads, in a picture of them.
pub(super) fn status(picture: &Picture) -> RegionsStatus {
    let View { node, leads, applied, failed, balance, unplaced, .. } = picture.agreed().clone();
    let regions = picture.regions().into_iter();
    let workloads = picture.agreed().workloads.iter();
    RegionsStatus {
        seen_by: picture.name(node).to_owned(),
        leads,
        applied,
        regions: regions.map(|r| (r.to_owned(), region(picture, r))).collect(),
        workloads: workloads.map(|(n, w)| (*n, picture.workload(*n, w))).collect(),
        failed_names: failed.iter().map(|subject| picture.subject(subject)).collect(),
        failed,
        score: balance.value(),
        balance,
        unplaced,
        unreachable: picture.unreachable(),
    }
}

/// The outcome for workloads that should move to these nodes.
fn became(picture: &Picture, to: &BTreeMap<u32, u64>) -> Moved {
    let mut moved = Moved { unreachable: picture.unreachable(), ..Moved::default() };
    for (number, expected) in to {
        let Some(workload) = picture.agreed().workloads.get(number) else { continue };
        let owner = workload.owner.map_or("nobody", |owner| picture.name(owner));
        let served = picture.is_served(*number, workload);
        let word = if served { "is active" } else { "is not active yet" };
        let text = format!("workload {number}: {owner} {word}, epoch {}", workload.epoch);
        if workload.owner == Some(*expected) && served {
            moved.done.push(text);
        } else {
            let expected = picture.name(*expected);
            moved.missing.push(format!("{text}; it should move to {expected}"));
        }
    }
    moved
}

fn stays(moves: &Moves) -> Vec<String> {
    let text = |(workload, reason): (&u32, &String)| {
        format!("workload {workload}: stays, no node can take it; {reason}")
    };
    moves.unplaced.iter().map(text).collect()
}

fn region(picture: &Picture, region: &str) -> RegionStatus {
    let agreed = picture.agreed();
    let ids = picture.nodes_of(region);
    let nodes = ids.iter().map(|id| (picture.name(*id).to_owned(), node(picture, *id)));
    let nodes: BTreeMap<String, NodeInRegion> = nodes.collect();
    let home = || agreed.workloads.iter().filter(|(_, w)| w.home == region);
    let unserved = home().filter(|(number, w)| !picture.is_served(**number, w));
    let unserved: Vec<u32> = unserved.map(|(number, _)| *number).collect();
    let owned = agreed.workloads.values().filter(|w| w.owner.is_some_and(|o| ids.contains(&o)));
    let well = |id: &&u64| picture.node(**id).is_some_and(|(status, _)| status.durable);
    let ages = nodes.values().map(|node| node.heard_ms).collect::<Option<Vec<u64>>>();
    RegionStatus {
        serving: unserved.is_empty(),
        durable: 2 * ids.iter().filter(well).count() > ids.len(),
        order: agreed.orders.get(region).copied(),
        home: home().count(),
        owned: owned.count(),
        unserved,
        heard_ms: ages.and_then(|ages| ages.into_iter().max()),
        nodes,
    }
}

fn node(picture: &Picture, id: u64) -> NodeInRegion {
    let view = picture.node(id).map(|(_, view)| view);
    // The leader has no link to itself.
    let link = picture.agreed().links.get(&id);
    NodeInRegion {
        reachable: view.is_some(),
        leases: view.map_or(0, |view| view.leases.len()),
        checkpoint_sent_ms: view.and_then(|view| view.checkpoints.sent_ms),
        checkpoint_held_ms: view.and_then(|view| view.checkpoints.held_ms),
        state: link.map_or(State::Alive, |link| link.state),
        heard_ms: link.map_or(Some(0), |link| link.heard_ms),
    }
}
