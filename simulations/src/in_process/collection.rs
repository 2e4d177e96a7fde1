//! Checks C6 by watching the seeded findings appear and disappear on each node.
//!
//! This must happen during the run, because later updates would hide a violation by its end.

use super::InProcessWorld;
use coordination::clock::Stamp;
use coordination::control_log::ControlLog;
use coordination::findings::gc::GcFloor;
use coordination::findings::{ReplicatedFinding, TriageStatus};
use domain::{FindingId, lock};
use std::collections::BTreeMap;

/// The triage of a finding, as it was last seen on a node.
#[derive(Clone, Copy)]
pub(super) struct Sighting {
    is_closed: bool,
    /// The stamps of the latest change of the status, and of any field.
    status: Option<Stamp>,
    latest: Option<Stamp>,
    is_collected: bool,
}

impl Sighting {
    fn new(record: &ReplicatedFinding) -> Self {
        Self {
            is_closed: record.status() == TriageStatus::Closed,
            status: record.triage().and_then(|triage| triage.status.stamp()),
            latest: record.last_triaged(),
            is_collected: false,
        }
    }
}

/// The latest sightings, by node and finding.
pub(super) type Sightings = BTreeMap<(usize, FindingId), Sighting>;

impl InProcessWorld {
    pub(super) fn poll_collection(&mut self) {
        let Some(context) = self.client_context.clone() else { return };
        if context.plan.tuning.retention >= context.plan.end() {
            return;
        }

        // Update all nodes first, because a peer may have received a finding since the last poll.
        let mut collected = Vec::new();
        for node in 0..self.hosts.len() {
            for &id in &context.findings {
                let found = self.hosts[node].with_node(|it| it.member.replication().get(id));
                let Some(found) = found else { break };
                if self.update_sighting(node, id, found.as_ref()) {
                    collected.push((node, id));
                }
            }
        }

        for (node, id) in collected {
            let result = self.check_collected(node, id);
            lock(&self.env.observer).record_check(node, "C6", result);
        }
    }

    /// Notes a node's current record. Returns whether the node has just collected the finding.
    fn update_sighting(
        &mut self,
        node: usize,
        id: FindingId,
        record: Option<&ReplicatedFinding>,
    ) -> bool {
        let Some(now) = record.map(Sighting::new) else {
            // Only a triaged finding can be collected. Others may be lost with unsynced writes.
            let before = self.sightings.get_mut(&(node, id)).filter(|it| it.latest.is_some());
            return before.is_some_and(|before| !std::mem::replace(&mut before.is_collected, true));
        };

        let before = self.sightings.insert((node, id), now);
        let was_collected = before.filter(|before| before.is_collected && before.is_closed);
        if !now.is_closed && was_collected.is_some_and(|before| now.status <= before.status) {
            self.record_violation("C6", node, format!("garbage-collected finding {id} reappeared"));
        }
        false
    }

    fn check_collected(&self, node: usize, id: FindingId) -> Result<(), String> {
        let Some(last) = self.sightings.get(&(node, id)) else { return Ok(()) };
        let floor = |log: &ControlLog| GcFloor::from_settings(log.settings());
        let floor = self.hosts[node].with_node(|it| it.member.read(floor)).flatten();
        // A finding above the floor was not collected, but lost with a node's unsynced writes.
        let Some(floor) = floor.filter(|floor| last.latest.is_some_and(|it| it.wall <= floor.at))
        else {
            return Ok(());
        };
        if !last.is_closed {
            return Err(format!("finding {id} was garbage-collected while open"));
        }

        // The floor does not wait for the nodes that it lists as away, and they wait for none.
        let ids = lock(&self.env.observer).ids.clone();
        let is_awaited = |node: usize| ids[node].is_some_and(|id| !floor.away.contains(&id));
        let lacks_it = |peer: &usize| {
            let theirs = self.sightings.get(&(*peer, id));
            is_awaited(*peer) && theirs.is_some_and(|theirs| theirs.latest < last.latest)
        };
        match (0..self.hosts.len()).find(lacks_it) {
            Some(peer) if is_awaited(node) => {
                Err(format!("finding {id} was deleted before node {peer} had it"))
            }
            _ => Ok(()),
        }
    }

    /// Forgets a node's findings, because it has lost its disk.
    pub(super) fn forget_sightings(&mut self, node: usize) {
        self.sightings.retain(|(holder, _), _| *holder != node);
    }
}
