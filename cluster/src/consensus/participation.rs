//! Participation levels. A node normally participates fully. One restored from a backup may have
//! forgotten votes and acknowledgments, so it rejoins in stages.

use std::sync::Arc;
use tokio::sync::watch;

/// The extent to which a node takes part in Raft. Each level includes the previous ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Participation {
    /// Serves no Raft RPCs.
    Silent,
    /// Accepts entries and snapshots from a leader.
    Follows,
    /// Grants votes.
    Votes,
    /// Runs for election.
    Full,
}

/// A restored node's policy for unreachable voters that it needs for a safe recovery.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingVoters {
    /// Wait for them.
    Awaited,
    /// Treat them as permanently lost, along with any entries that only they had.
    Lost,
}

/// A shared, monotonically increasing participation level.
#[derive(Clone, Debug)]
pub(super) struct SharedParticipation(Arc<watch::Sender<Participation>>);

impl SharedParticipation {
    pub fn new(initial: Participation) -> Self {
        Self(Arc::new(watch::Sender::new(initial)))
    }

    pub fn get(&self) -> Participation {
        *self.0.borrow()
    }

    pub async fn wait_full(&self) {
        // Cannot fail: `self` keeps the sender alive.
        let _ = self.0.subscribe().wait_for(|level| *level == Participation::Full).await;
    }

    pub fn raise(&self, to: Participation) {
        self.0.send_modify(|level| *level = to.max(*level));
    }
}
