//! The time and the stamps by which a replica orders triage changes.
//!
//! Peers reject stamps from the future, and the hybrid clock that issues them never goes back. One
//! stamp from a fast wall clock would therefore hold up all later changes too, so the wall clock is
//! bounded by those of the peers.

use super::Replication;
use super::limits::{PEER_CLOCKS_TIMEOUT, PUSH_INTERVAL};
use coordination::clock::Stamp;
use domain::{Timestamp, lock};
use tokio::time::sleep;

impl Replication {
    /// Returns the wall time, bounded by the clocks of the peers that have reported theirs.
    pub(crate) fn time(&self) -> Timestamp {
        lock(&self.peer_time).bound((self.wall)(), self.uptime())
    }

    /// Returns the seconds by which the wall clock is ahead of the cluster median.
    pub fn clock_ahead(&self) -> f64 {
        let wall = (self.wall)();
        wall.since(lock(&self.peer_time).median(wall, self.uptime()))
    }

    /// Returns a new stamp of this node's hybrid clock.
    pub async fn stamp(&self) -> Stamp {
        self.wait_for_peer_clocks().await;
        let now = self.time();
        lock(&self.shared).clock.tick(now)
    }

    /// Returns the next stamp without advancing the clock, for work that may change nothing. A
    /// caller that uses the stamp must pass it to [`Self::commit_stamp`].
    pub async fn preview_stamp(&self) -> Stamp {
        self.wait_for_peer_clocks().await;
        let mut clock = lock(&self.shared).clock.clone();
        clock.tick(self.time())
    }

    /// Makes all further stamps greater than one from [`Self::preview_stamp`].
    pub fn commit_stamp(&self, stamp: Stamp) {
        lock(&self.shared).clock.tick(stamp.wall);
    }

    /// Gives the peers time to report their clocks after this node has started.
    pub(super) async fn wait_for_peer_clocks(&self) {
        while self.uptime() < PEER_CLOCKS_TIMEOUT && !self.knows_peer_clocks() {
            sleep(PUSH_INTERVAL).await;
        }
    }

    fn knows_peer_clocks(&self) -> bool {
        let peers = self.peers();
        let peer_time = lock(&self.peer_time);
        peers.keys().all(|id| peer_time.contains(*id))
    }
}
