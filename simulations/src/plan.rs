//! Plans: the complete description of one run, derived from an experiment and a seed.
//!
//! A run has no shared random number stream. Each client operation, message latency and fault
//! target is a hash of the seed and its own coordinates, such as the n-th message on a link.
//! Removing a fault from a plan therefore leaves the rest of the run unchanged, which makes
//! shrinking and fault-free control runs possible.

mod expand;
mod export;
mod swarm;

pub use crate::experiment::{MILLI, Micros, SECOND, Tuning};
pub use expand::expand;
pub use export::to_experiment;

use crate::experiment::{
    Direction, HealthyCore, OperationMix, PartitionShape, Target, Trigger, WorkloadKind, WorldKind,
};
use domain::entropy::mix64;
use domain::mutants::Mutant;
use serde::{Deserialize, Serialize};

/// A node in a plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlannedNode {
    pub name: String,
    /// Index into [`Plan::regions`].
    pub region: usize,
    /// Whether the node is a Raft voter.
    pub voter: bool,
}

/// A directed link between two regions.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlannedLink {
    /// One-way latency.
    pub delay: Micros,
    /// Maximum additional latency.
    pub jitter: Micros,
    /// Packet loss probability, from 0 to 1.
    pub loss: f64,
}

/// A client workload in a plan.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlannedWorkload {
    pub kind: WorkloadKind,
    /// Interval between the operations of one client.
    pub every: Micros,
    pub clients: u32,
    /// Events per batch.
    pub batch: u32,
    /// Number of distinct hosts, findings or keys.
    pub keys: u32,
    /// Zipf exponent of the key distribution.
    pub zipf: f64,
    pub mix: OperationMix,
    /// If set, restricts the workload to these `(client, operation number)` pairs.
    pub only: Option<Vec<(u32, u32)>>,
}

/// The start condition of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FaultStart {
    /// At a fixed time.
    At(Micros),
    /// This long after the start of the fault with this index.
    After(usize, Micros),
    /// This long after a trigger event, for up to this many occurrences.
    On(Trigger, Micros, u32),
}

/// The links that a fault applies to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LinkScope {
    /// The links between these groups of node indices.
    Sides(Vec<Vec<usize>>),
    /// The links that a partition shape cuts.
    Shape(PartitionShape, Option<Target>),
    /// The target's links, or all links if there is no target.
    Of(Option<Target>),
}

/// The effect of a fault.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FaultAction {
    /// Drops all traffic.
    Partition(LinkScope, Direction),
    /// Drops all traffic in every other period.
    Flap(LinkScope, Direction, Micros),
    /// Adds latency.
    Delay(LinkScope, Micros),
    /// Drops this fraction of messages.
    Loss(LinkScope, f64),
    /// Duplicates this fraction of messages.
    Duplicate(LinkScope, f64),
    /// Reorders this fraction of messages.
    Reorder(LinkScope, f64),
    /// Limits bandwidth to this many kbit/s.
    Bandwidth(LinkScope, u64),
    /// Holds messages until the fault ends.
    Clog(LinkScope),
    /// Resets connections.
    Reset(LinkScope),
    /// Silently drops connections.
    HalfOpen(LinkScope),
    /// Kills processes and restarts them after the delay.
    Kill(Target, Option<Micros>),
    /// Suspends processes.
    Pause(Target),
    /// Cuts the power and restores it after the delay.
    PowerCut(Target, Option<Micros>),
    /// Adds latency to each fsync.
    DiskSlow(Target, Micros),
    /// Fails the next fsync. The node exits and restarts after the delay.
    DiskError(Target, Option<Micros>),
    /// Fills the disk. The node exits and restarts once there is space again.
    DiskFull(Target),
    /// Flips bits on the disk while the node is down for the given time.
    DiskRot(Target, Option<Micros>),
    /// Discards the disk. The node restarts with an empty one after the delay.
    DiskLost(Target, Option<Micros>),
    /// Steps the wall clock by this many microseconds.
    ClockStep(Target, i64),
    /// Makes clocks run fast by this many parts per million.
    ClockDrift(Target, f64),
    /// Kills this fraction of the actors.
    ActorKill(Target, f64),
    /// Hangs this fraction of the actors.
    ActorHang(Target, f64),
    /// Multiplies the client request rate.
    Burst(f64),
    /// Sends corrupted logs.
    BadInput,
    /// Deploys models to a region that flag every event as an attack.
    BrokenModel(Target),
    /// Drains a region.
    Drain(Target),
    /// Sends requests from unauthenticated peers.
    #[serde(rename = "strangers")]
    Intruders(Target),
    /// Rotates certificates.
    NewCertificates(Target),
    /// Flips a bit in this fraction of messages.
    Corrupt(LinkScope, f64),
    /// Limits each node to this fraction of one CPU core.
    CpuLimit(Target, f64),
    /// Limits each node to this many MiB of memory.
    MemoryLimit(Target, u64),
    /// Stops nodes and restarts them with the newer binary after the delay.
    Upgrade(Target, Option<Micros>),
    /// Starts a second process on a running node's data.
    DoubleStart(Target),
    /// Restarts nodes after they were removed from the cluster.
    Zombie(Target),
}

impl FaultAction {
    /// Returns the scope and direction of a link fault, or `None` for other faults.
    pub const fn links(&self) -> Option<(&LinkScope, Direction)> {
        match self {
            Self::Partition(scope, direction) | Self::Flap(scope, direction, _) => {
                Some((scope, *direction))
            }
            Self::Delay(scope, _)
            | Self::Loss(scope, _)
            | Self::Duplicate(scope, _)
            | Self::Reorder(scope, _)
            | Self::Corrupt(scope, _)
            | Self::Bandwidth(scope, _)
            | Self::Clog(scope)
            | Self::Reset(scope)
            | Self::HalfOpen(scope) => Some((scope, Direction::Both)),
            _ => None,
        }
    }
}

/// A fault in a plan.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlannedFault {
    pub id: String,
    pub when: FaultStart,
    /// Duration, or 0 for an instantaneous fault.
    pub lasts: Micros,
    pub action: FaultAction,
}

/// The complete description of one run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Plan {
    /// The experiment's name.
    pub experiment: String,
    pub seed: u64,
    #[serde(default = "Plan::default_world", skip_serializing_if = "Plan::is_default_world")]
    pub world: WorldKind,
    /// Length of the safety phase.
    pub duration: Micros,
    /// Length of the liveness phase that follows.
    pub heal: Micros,
    /// The nodes that are healed for the liveness phase.
    pub core: HealthyCore,
    pub regions: Vec<String>,
    pub nodes: Vec<PlannedNode>,
    /// Links, indexed by source region and then destination region.
    pub links: Vec<Vec<PlannedLink>>,
    pub workloads: Vec<PlannedWorkload>,
    pub faults: Vec<PlannedFault>,
    pub tuning: Tuning,
    /// Name of the injected bug to enable, in builds that include mutants.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mutant: Option<String>,
}

impl Plan {
    /// Enables the plan's mutant on this thread, or disables all mutants if the plan has none.
    pub(crate) fn activate_mutant(&self) {
        let named = |m: &&Mutant| self.mutant.as_deref() == Some(m.name());
        domain::mutants::set_live(Mutant::ALL.iter().find(named).copied());
    }

    /// Returns whether the plan has a workload of this kind.
    pub fn has_workload(&self, kind: WorkloadKind) -> bool {
        self.workloads.iter().any(|work| work.kind == kind)
    }

    /// Maps a global client index to the index of its workload.
    pub fn workload_of(&self, client: usize) -> Option<usize> {
        let mut before = 0;
        self.workloads.iter().position(|work| {
            before += work.clients as usize;
            client < before
        })
    }

    const fn default_world() -> WorldKind {
        WorldKind::Virtual
    }

    #[allow(clippy::trivially_copy_pass_by_ref, reason = "serde hands it over so")]
    const fn is_default_world(world: &WorldKind) -> bool {
        matches!(world, WorldKind::Virtual)
    }

    /// Returns the end time of the run.
    pub const fn end(&self) -> Micros {
        self.duration + self.heal
    }

    /// Returns the same plan without faults, as a control run.
    #[must_use]
    pub fn control(&self) -> Self {
        Self { faults: Vec::new(), ..self.clone() }
    }

    /// Returns a pseudo-random number derived from the seed, a stream ID and two coordinates.
    pub fn draw(&self, stream: u64, a: u64, b: u64) -> u64 {
        mix64(mix64(mix64(self.seed ^ mix64(stream)) ^ a) ^ b)
    }
}

/// Maps a random number to `[0, 1)`.
pub fn unit(number: u64) -> f64 {
    (number >> 11) as f64 * (1.0 / (1u64 << 53) as f64)
}
