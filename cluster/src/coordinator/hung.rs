//! Takes the work from members that are alive, but whose analysis hangs.
//!
//! Only a node itself can tell that. Its heartbeats then report no capacity.

use super::Coordinator;
use super::limits::DEFAULT_CAPACITY;
use std::collections::BTreeSet;

impl Coordinator {
    /// Sets whether this node asks the leader to move its workloads, because its analysis hangs.
    pub(crate) const fn set_hung(&mut self, is_hung: bool) {
        self.load.capacity = if is_hung { 0 } else { DEFAULT_CAPACITY };
    }

    /// Returns the live members that report no capacity.
    pub(super) fn hung_members(&self) -> BTreeSet<u64> {
        let peers = self.heartbeats.iter().map(|(id, received)| (*id, &received.beat.load));
        peers
            .chain([(self.me, &self.load)])
            .filter(|(id, load)| load.capacity == 0 && self.is_alive(*id))
            .map(|(id, _)| id)
            .collect()
    }

    /// Returns the hung members that lose their workloads. None does if most members hang: the
    /// cause then probably moves with a site's input, and would stop the remaining nodes too.
    pub(super) fn failed_by_hanging(&self) -> BTreeSet<u64> {
        let hung = self.hung_members();
        if 2 * hung.len() <= self.admitted.len() { hung } else { BTreeSet::new() }
    }
}
