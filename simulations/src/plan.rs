//! Plans: the complete description of one run, derived from an experiment and a seed.
//!
//! A run has no shared random number stream. Each client operation, message latency and fault
//! target is a hash of the seed and its own coordinates, such as the n-th message on a link.
//! Removing a fault from a plan therefore leaves the rest of the run unchanged, which makes
//! shrinking and fault-free control runs possible.
//!
//! Faults occur in the *safety phase*. At *healing*, they end on a *core* of nodes, which includes
//! a quorum. In the *liveness phase* that follows, the core must recover.

mod expand;
mod export;
mod swarm;

pub use crate::experiment::{MILLI, Micros, SECOND, Tuning};
pub use expand::expand;
pub use export::{ExportError, to_experiment};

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
    pub voter: bool,
}

/// A directed link between two regions.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlannedLink {
    pub delay: Micros,
    pub jitter: Micros,
    /// Packet loss probability, from 0 to 1.
    pub loss: f64,
}

/// A [`Workload`](crate::experiment::Workload) in a plan.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlannedWorkload {
    pub kind: WorkloadKind,
    /// Interval between the operations of one client.
    pub every: Micros,
    pub clients: u32,
    pub batch: u32,
    pub keys: u32,
    pub zipf: f64,
    pub mix: OperationMix,
    /// The only operations to perform, as pairs of client and operation number. `None` is all.
    pub only: Option<Vec<(u32, u32)>>,
}

/// The start condition of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FaultStart {
    At(Micros),
    /// A delay after the start of the fault with this index.
    After {
        fault: usize,
        delay: Micros,
    },
    /// A delay after each of the first `times` occurrences of a trigger.
    On {
        trigger: Trigger,
        delay: Micros,
        times: u32,
    },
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

/// A [`FaultKind`](crate::experiment::FaultKind) with its parameters. An `Option<Micros>` is the
/// restart delay, and an `f64` is a fraction of the messages, the actors or one CPU core.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FaultAction {
    Partition(LinkScope, Direction),
    /// Drops all traffic in every other period.
    Flap(LinkScope, Direction, Micros),
    Delay(LinkScope, Micros),
    Loss(LinkScope, f64),
    Duplicate(LinkScope, f64),
    Reorder(LinkScope, f64),
    /// In kbit/s.
    Bandwidth(LinkScope, u64),
    Clog(LinkScope),
    Reset(LinkScope),
    HalfOpen(LinkScope),
    Kill(Target, Option<Micros>),
    Pause(Target),
    PowerCut(Target, Option<Micros>),
    DiskSlow(Target, Micros),
    DiskError(Target, Option<Micros>),
    DiskFull(Target),
    DiskRot(Target, Option<Micros>),
    DiskLost(Target, Option<Micros>),
    /// Steps the wall clock by this many microseconds.
    ClockStep(Target, i64),
    /// Makes clocks run fast by this many parts per million.
    ClockDrift(Target, f64),
    ActorKill(Target, f64),
    ActorHang(Target, f64),
    /// Multiplies the client request rate.
    Burst(f64),
    BadInput,
    BrokenModel(Target),
    Drain(Target),
    #[serde(rename = "strangers")]
    Intruders(Target),
    NewCertificates(Target),
    Corrupt(LinkScope, f64),
    CpuLimit(Target, f64),
    /// In MiB.
    MemoryLimit(Target, u64),
    Upgrade(Target, Option<Micros>),
    DoubleStart(Target),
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

    /// Returns the nodes or actors that a fault applies to, or `None` for link and load faults.
    pub const fn target(&self) -> Option<&Target> {
        match self {
            Self::Kill(target, _)
            | Self::PowerCut(target, _)
            | Self::DiskSlow(target, _)
            | Self::DiskError(target, _)
            | Self::DiskRot(target, _)
            | Self::DiskLost(target, _)
            | Self::ClockStep(target, _)
            | Self::ClockDrift(target, _)
            | Self::ActorKill(target, _)
            | Self::ActorHang(target, _)
            | Self::CpuLimit(target, _)
            | Self::MemoryLimit(target, _)
            | Self::Upgrade(target, _)
            | Self::Pause(target)
            | Self::DiskFull(target)
            | Self::BrokenModel(target)
            | Self::Drain(target)
            | Self::Intruders(target)
            | Self::NewCertificates(target)
            | Self::DoubleStart(target)
            | Self::Zombie(target) => Some(target),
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

impl PlannedFault {
    /// Returns the fault's ID and kind, such as `fault-1: pause`.
    pub fn label(&self) -> String {
        format!("{}: {}", self.id, export::kind(&self.action).name())
    }
}

/// The complete description of one run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Plan {
    pub experiment: String,
    pub seed: u64,
    pub world: WorldKind,
    /// Length of the safety phase.
    pub duration: Micros,
    /// Length of the liveness phase that follows.
    pub heal: Micros,
    pub core: HealthyCore,
    pub regions: Vec<String>,
    pub nodes: Vec<PlannedNode>,
    /// Links, indexed by source region and then destination region.
    pub links: Vec<Vec<PlannedLink>>,
    pub workloads: Vec<PlannedWorkload>,
    pub faults: Vec<PlannedFault>,
    pub tuning: Tuning,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mutant: Option<String>,
}

impl Plan {
    /// Enables the plan's mutant on this thread, or disables all mutants if the plan has none.
    pub(crate) fn activate_mutant(&self) {
        let named = |mutant: &&Mutant| self.mutant.as_deref() == Some(mutant.name());
        domain::mutants::set_live(Mutant::ALL.iter().find(named).copied());
    }

    pub fn has_workload(&self, kind: WorkloadKind) -> bool {
        self.workloads.iter().any(|work| work.kind == kind)
    }

    /// Returns each client's workload and its index within that workload.
    pub fn clients(&self) -> impl Iterator<Item = (usize, u32)> {
        let workloads = self.workloads.iter().enumerate();
        workloads.flat_map(|(at, work)| (0..work.clients).map(move |index| (at, index)))
    }

    pub fn has_fault(&self, predicate: impl Fn(&FaultAction) -> bool) -> bool {
        self.faults.iter().any(|fault| predicate(&fault.action))
    }

    pub fn node_names(&self) -> Vec<String> {
        self.nodes.iter().map(|node| node.name.clone()).collect()
    }

    pub fn voters(&self) -> Vec<usize> {
        (0..self.nodes.len()).filter(|at| self.nodes[*at].voter).collect()
    }

    /// Returns the link between two nodes, or `None` if either index is past the last node.
    pub fn link(&self, from: usize, to: usize) -> Option<PlannedLink> {
        Some(self.links[self.nodes.get(from)?.region][self.nodes.get(to)?.region])
    }

    pub const fn end(&self) -> Micros {
        self.duration + self.heal
    }

    /// Returns the same plan without faults, as a control run.
    #[must_use]
    pub fn control(&self) -> Self {
        Self { faults: Vec::new(), ..self.clone() }
    }

    /// Returns a pseudo-random number derived from the seed, a stream ID and two coordinates. Each
    /// purpose has an arbitrary stream ID, so that equal coordinates yield unrelated numbers.
    pub fn draw(&self, stream: u64, a: u64, b: u64) -> u64 {
        mix64(mix64(mix64(self.seed ^ mix64(stream)) ^ a) ^ b)
    }
}

/// Maps a random number to `[0, 1)`.
pub fn unit(number: u64) -> f64 {
    // The top 53 bits are as many as an `f64` holds exactly.
    (number >> 11) as f64 * (1.0 / (1u64 << 53) as f64)
}
