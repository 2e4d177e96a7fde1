//! Failover plans and their display format.

use crate::agreement::Subject;
use crate::control_log::Command;
use derive_more::Display;
use domain::Text;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};

#[derive(Clone, Debug, PartialEq, Eq, Display)]
pub enum MoveReason {
    /// The owner or its whole region has failed.
    #[display("{_0} has failed")]
    Failed(Subject),
    /// The owner or its whole region is being drained.
    #[display("{_0} is being drained")]
    Draining(Subject),
    /// The owner has left the cluster.
    #[display("its node left the cluster")]
    OwnerLeft,
    #[display("the workload has no owner")]
    NoOwner,
    /// The home region can take the workload again.
    #[display("home region is available again")]
    Failback,
    /// The site's failover settings forbid the owner's region.
    #[display("the site may not be in its owner's region")]
    Residency,
    /// The owner is busy, and the site may move to a less loaded region.
    #[display("its node is overloaded")]
    Overflow,
}

/// One end of a move.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeInRegion {
    pub node: u64,
    pub region: Text,
}

/// The two regions in which a workload may run after a move.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewRegions {
    pub home: Text,
    pub failover: Text,
}

/// The move of one workload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailoverStep {
    pub workload: u32,
    /// The current owner and its region, which is empty if the owner has left the cluster.
    pub from: Option<NodeInRegion>,
    /// The new owner and its region.
    pub to: NodeInRegion,
    /// The epoch at planning time. The control log rejects the move if it has changed.
    pub expected_epoch: u64,
    /// The home and failover regions to set first, if the new owner is in neither current one.
    pub new_regions: Option<NewRegions>,
    pub reason: MoveReason,
    /// The new owner's utilization in percent, at this point of the planning.
    pub fill: u64,
    /// Number of events by which the new region's checkpoint lags the newest one. They are reread,
    /// or lost if the source has discarded them.
    pub checkpoint_lag: u64,
}

impl FailoverStep {
    /// Returns the commands in order. The regions come first, because the control log accepts only
    /// an owner in one of them.
    pub fn commands(&self) -> impl Iterator<Item = Command> + '_ {
        let Self { workload, expected_epoch, .. } = *self;
        let new_owner = self.to.node;

        let place = self.new_regions.clone().map(|NewRegions { home, failover }| {
            Command::PlaceWorkload { workload, home, failover }
        });
        let assign = Command::AssignWorkload { workload, owner: Some(new_owner), expected_epoch };
        place.into_iter().chain([assign])
    }
}

impl Display for FailoverStep {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "workload {}: ", self.workload)?;
        match &self.from {
            Some(NodeInRegion { node, region }) if !region.is_empty() => {
                write!(f, "node {node} ({region})")?;
            }
            Some(NodeInRegion { node, .. }) => write!(f, "node {node}")?,
            None => f.write_str("unassigned")?,
        }
        let NodeInRegion { node, region } = &self.to;
        write!(f, " -> node {node} ({region}) at {}% capacity; {}", self.fill, self.reason)?;

        if let Some(NewRegions { failover, .. }) = &self.new_regions {
            write!(f, "; {failover} becomes the workload's failover region")?;
        }
        if self.checkpoint_lag > 0 {
            write!(f, "; the checkpoint in {region} is {} events behind", self.checkpoint_lag)?;
        }
        write!(f, " (epoch {})", self.expected_epoch)
    }
}

/// The moves that failover requires.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FailoverPlan {
    /// At most one per workload.
    pub steps: Vec<FailoverStep>,
    /// Workloads that should move but fit nowhere, for display to operators.
    pub unplaced: BTreeMap<u32, MoveReason>,
}

impl FailoverPlan {
    /// Returns whether the plan has no moves, either because none is needed or none is possible.
    pub const fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    pub fn commands(&self) -> impl Iterator<Item = Command> + '_ {
        self.steps.iter().flat_map(FailoverStep::commands)
    }
}

impl Display for FailoverPlan {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.steps.is_empty() && self.unplaced.is_empty() {
            return writeln!(f, "no moves needed");
        }

        for step in &self.steps {
            writeln!(f, "{step}")?;
        }
        for (workload, reason) in &self.unplaced {
            writeln!(f, "workload {workload}: not moved, no node has capacity; {reason}")?;
        }
        Ok(())
    }
}
