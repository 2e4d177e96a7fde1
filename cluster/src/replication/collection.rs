//! Drives garbage collection: applies committed floors and, on the leader, chooses the next one.
//! See [`regions::findings::gc`] for the safety argument.

use super::limits::{COLLECT_AT_LEAST, COLLECT_AT_MOST};
use super::peers::Around;
use super::{Error, Replication};
use regions::clock::Stamp;
use regions::control_log::Command;
use regions::threats::collection::{Collected, Floor};
use regions::threats::{Handling, Status, ThreatState};
use std::time::Duration;
use threat::ThreatId;
use threat::lock;

impl Replication {
    /// Applies the floor from the local control log and returns whether it advanced. Removed
    /// records leave the disk with the next commit.
    pub(super) fn settle(&self, around: &Around) -> bool {
        let Some(floor) = &around.floor else { return false };
        let mut held = lock(&self.held);
        let before = held.state.collected();
        let mut removed = self.watched(&held.state, floor);
        if !held.state.advance(floor, self.id(), &around.members()) {
            return false;
        }
        removed.retain(|(id, _)| held.state.get(*id).is_none());
        // Later stamps must lie above the floor, regardless of the local clock.
        held.clock.pass(floor.at);
        let Collected { collected, kept, .. } = held.state.collected();
        let (collected, kept) = (collected - before.collected, kept - before.kept);
        tracing::info!("{collected} closed threats are collected, {kept} wait for other nodes");
        drop(held);
        if let Some(watch) = &self.watch {
            removed.into_iter().for_each(|(id, last)| watch(id, last));
        }
        true
    }

    /// Returns the findings that a new floor might remove, with their last stamps, if there is an
    /// observer.
    fn watched(&self, state: &ThreatState, floor: &Floor) -> Vec<(ThreatId, Stamp)> {
        if self.watch.is_none() || state.floor() >= Some(floor.at) {
            return Vec::new();
        }
        let closed = state.iter().filter(|record| record.status() == Status::Closed);
        closed.filter_map(|r| Some((r.id, r.handling().and_then(Handling::last)?))).collect()
    }

    /// Returns the command that raises the floor, if one is due. Call this on the leader after it
    /// has applied all committed entries.
    pub fn raise_floor(&self) -> Option<Command> {
        let around = self.around();
        self.settle(&around);
        let answering = lock(&self.links).answering();
        let (now, held) = (self.time(), lock(&self.held));
        let floor = held.state.next_floor(now, self.retention, &around.members(), &answering)?;
        Some(Command::RaiseFloor { expected: held.state.floor(), floor })
    }

    /// Returns the interval at which to call [`Self::next_floor_command`].
    pub fn collect_every(&self) -> Duration {
        let part = self.retention / regions::threats::limits::FLOOR_STEPS;
        part.clamp(COLLECT_AT_LEAST, COLLECT_AT_MOST)
    }

    /// Checks that a peer's message was sent under the local floor.
    pub(super) fn same_floor(
        theirs: Option<threat::Timestamp>,
        held: &super::Held,
    ) -> Result<(), Error> {
        let own = held.state.floor();
        if theirs == own { Ok(()) } else { Err(Error::OtherFloor) }
    }
}
