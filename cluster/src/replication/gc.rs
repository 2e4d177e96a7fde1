//! Drives garbage collection: applies committed floors and, on the leader, chooses the next one. A
//! closed finding that some member may lack is *lifted* above the floor instead of removed. See
//! [`coordination::findings::gc`] for the safety argument.

use super::Replication;
use super::limits::{MAX_GC_INTERVAL, MIN_GC_INTERVAL};
use super::peers::ClusterView;
use coordination::clock::Stamp;
use coordination::control_log::Command;
use coordination::findings::gc::GcFloor;
use coordination::findings::{FindingReplica, TriageStatus};
use domain::FindingId;
use domain::lock;
use std::time::Duration;

impl Replication {
    /// Applies the floor from the local control log and returns whether it advanced. Removed
    /// records leave the disk with the next commit.
    pub(super) fn apply_floor(&self, view: &ClusterView) -> bool {
        let Some(floor) = &view.floor else { return false };

        let mut shared = lock(&self.shared);
        let before = shared.state.gc_stats();
        let mut removed = self.gc_candidates(&shared.state, floor);
        if !shared.state.advance_floor(floor, self.id(), &view.members()) {
            return false;
        }
        removed.retain(|(id, _)| shared.state.get(*id).is_none());
        // Later stamps must lie above the floor, regardless of the local clock.
        shared.clock.advance_past(floor.at);

        let after = shared.state.gc_stats();
        let collected = after.collected - before.collected;
        let lifted = after.lifted - before.lifted;
        tracing::info!(removed = collected, postponed = lifted, "removed expired closed findings");
        drop(shared);

        if let Some(observer) = &self.observer {
            for (id, last_triaged) in removed {
                observer(id, last_triaged);
            }
        }
        true
    }

    /// Returns the findings that a new floor might remove, if there is an observer.
    /// The observer is a callback that receives each removed finding with the time of its last
    /// triage, which must be read before the removal.
    fn gc_candidates(&self, state: &FindingReplica, floor: &GcFloor) -> Vec<(FindingId, Stamp)> {
        if self.observer.is_none() || state.floor() >= Some(floor.at) {
            return Vec::new();
        }
        let closed = state.iter().filter(|record| record.status() == TriageStatus::Closed);
        closed.filter_map(|record| Some((record.id, record.last_triaged()?))).collect()
    }

    /// Returns the command that raises the floor, if one is due. Call this on the leader after it
    /// has applied all committed entries.
    pub fn next_floor_command(&self, retention: Duration) -> Option<Command> {
        let view = self.cluster_view();
        self.apply_floor(&view);

        let reachable = lock(&self.links).reachable();
        let now = self.time();
        let shared = lock(&self.shared);
        let floor = shared.state.next_floor(now, retention, &view.members(), &reachable)?;
        Some(Command::RaiseGcFloor { expected: shared.state.floor(), floor })
    }

    /// Returns the retention of closed findings that this node is configured with.
    pub const fn retention(&self) -> Duration {
        self.retention
    }

    /// Returns the interval at which to call [`Self::next_floor_command`].
    pub fn gc_interval(&self) -> Duration {
        let step = self.retention / coordination::findings::limits::FLOOR_STEPS;
        step.clamp(MIN_GC_INTERVAL, MAX_GC_INTERVAL)
    }
}
