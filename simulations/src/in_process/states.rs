//! Summaries of the nodes at a moment of a run, which `simulate replay` prints.

use super::host::Host;
use super::{Error, InProcessWorld};
use crate::plan::{Micros, Plan};

#[derive(Clone, Debug, Default)]
pub struct NodeState {
    pub name: String,
    /// `up`, `paused` or `down`.
    pub lifecycle: &'static str,
    pub term: u64,
    /// Whether the node believes that it is the leader.
    pub leads: bool,
    pub applied: u64,
    /// Number of workloads with a valid lease.
    pub acting: u32,
    pub findings: usize,
}

/// Runs a plan up to `until` and returns the state of every node.
pub fn states(plan: &Plan, until: Micros) -> Result<Vec<NodeState>, Error> {
    let mut world = InProcessWorld::new(plan).map_err(Error::Harness)?;
    world.set_up()?;
    world.run_until(until);
    Ok(world.hosts.iter().map(|host| world.node_state(host)).collect())
}

impl InProcessWorld {
    fn node_state(&self, host: &Host) -> NodeState {
        let name = self.env.plan.nodes[host.index].name.clone();
        let lifecycle = match (host.is_up(), host.paused) {
            (false, _) => "down",
            (true, Some(_)) => "paused",
            (true, None) => "up",
        };
        let state = NodeState { name, lifecycle, ..NodeState::default() };

        let Some(status) = host.with_node(|node| node.member.status()) else { return state };
        NodeState {
            term: status.term,
            leads: self.leader_terms[host.index].is_some(),
            applied: status.applied,
            acting: self.acting[host.index],
            findings: status.threats.records as usize,
            ..state
        }
    }
}
