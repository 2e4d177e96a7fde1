//! A phi accrual failure detector (Hayashibara, Défago, Yared, Katayama: "The phi accrual failure
//! detector", SRDS 2004). It adds three things for production use: tolerance of lost heartbeats,
//! flap damping, and compensation for pauses of the observer itself.
//!
//! *Phi* is the suspicion level: `-log10` of the probability that a live peer stays silent for this
//! long. *Flap damping* makes a peer that fails repeatedly send more heartbeats to recover.
//!
//! One observer's suspicion never evicts a node; that takes a quorum.

mod limits;
mod peer;
mod window;

pub use limits::*;

use peer::Peer;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;
use utoipa::ToSchema;

/// The observed liveness of a peer.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum Liveness {
    #[default]
    Alive,
    /// Heartbeats are late. The peer keeps its workloads but gets no new ones.
    Suspect,
    /// Silent for too long, and not yet stable for long enough to recover.
    Dead,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct FailureDetectorConfig {
    /// The heartbeat interval.
    pub period: Duration,
    /// Extra silence that is tolerated. A few consecutive lost heartbeats are normal, and the
    /// paper's normal distribution has no tail for them.
    pub pause: Duration,
    /// Lower bound on the standard deviation of the intervals. Without it, a millisecond of delay
    /// on a perfectly regular link would count as a failure.
    pub min_deviation: Duration,
    /// The phi at which a peer becomes suspect. A typical link yields one false suspicion in 10^phi
    /// heartbeats.
    pub suspect: f64,
    /// The phi at which a peer is declared dead.
    pub dead: f64,
    /// The silence after which a peer is dead regardless of its history, so that slowly growing
    /// intervals cannot train the detector to wait forever.
    pub silence: Duration,
}

impl Default for FailureDetectorConfig {
    /// For 500 ms heartbeats on a good link, a peer is suspect after about 2.0 s and dead after
    /// about 2.3 s. With 10% loss it takes slightly longer.
    fn default() -> Self {
        Self {
            period: Duration::from_millis(500),
            pause: Duration::from_secs(1),
            min_deviation: Duration::from_millis(150),
            suspect: 3.0,
            dead: 8.0,
            silence: Duration::from_secs(5),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct LivenessChange {
    pub peer: u64,
    pub from: Liveness,
    pub to: Liveness,
    /// The suspicion level at the time of the change.
    pub phi: f64,
}

/// The detector's statistics for one peer, for operators.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct PeerStats {
    pub state: Liveness,
    pub phi: f64,
    pub mean: Duration,
    pub deviation: Duration,
    /// Number of recent transitions out of the alive state.
    pub falls: u32,
    /// Consecutive heartbeats still needed to recover; 0 for a live peer.
    pub owes: u32,
}

/// A failure to start watching a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("cannot monitor more than {MAX_PEERS} peers")]
    Full,
}

/// One observer's failure detector for all its peers.
#[derive(Clone, Debug, Default)]
pub struct FailureDetector {
    config: FailureDetectorConfig,
    peers: BTreeMap<u64, Peer>,
    /// The time of the last call.
    last_run: Option<Duration>,
    /// The observer's running time, excluding pauses. Silence is measured on this clock, because a
    /// paused observer cannot receive heartbeats.
    uptime: Duration,
}

impl FailureDetector {
    pub fn new(config: FailureDetectorConfig) -> Self {
        Self { config, ..Self::default() }
    }

    /// Starts watching a peer, which has [`limits::GRACE_PERIOD`] until its first heartbeat is due.
    pub fn watch(&mut self, now: Duration, peer: u64) -> Result<(), Error> {
        self.advance(now);
        if !self.peers.contains_key(&peer) {
            if self.peers.len() >= MAX_PEERS {
                return Err(Error::Full);
            }
            self.peers.insert(peer, Peer::new(self.uptime));
        }
        Ok(())
    }

    pub fn unwatch(&mut self, peer: u64) {
        self.peers.remove(&peer);
    }

    /// Records a heartbeat. One from an unwatched peer is ignored.
    pub fn heartbeat(&mut self, now: Duration, peer: u64, changes: &mut Vec<LivenessChange>) {
        self.advance(now);
        let Some(entry) = self.peers.get_mut(&peer) else { return };

        let from = entry.state;
        // A live peer stays alive and produces no change, so its phi is not needed.
        let phi = if from == Liveness::Alive { 0.0 } else { entry.phi(self.uptime, &self.config) };
        entry.heartbeat(self.uptime, &self.config);
        changes.extend(LivenessChange::between(peer, from, entry.state, phi));
    }

    /// Advances time. Call this at least every [`TICK_INTERVAL`]: the observer detects its own
    /// pauses from the gaps between calls.
    pub fn tick(&mut self, now: Duration, changes: &mut Vec<LivenessChange>) {
        self.advance(now);
        for (peer, entry) in &mut self.peers {
            if entry.is_on_time(self.uptime, &self.config) {
                continue;
            }

            let from = entry.state;
            let phi = entry.phi(self.uptime, &self.config);
            entry.tick(self.uptime, phi, &self.config);
            changes.extend(LivenessChange::between(*peer, from, entry.state, phi));
        }
    }

    /// Returns whether only flap damping keeps the peer dead: its heartbeats arrive steadily.
    pub fn is_damped(&self, peer: u64) -> bool {
        self.peers.get(&peer).is_some_and(Peer::is_damped)
    }

    /// Declares a [damped](Self::is_damped) peer alive. Other peers are not affected.
    pub fn end_damping(&mut self, peer: u64, changes: &mut Vec<LivenessChange>) {
        let Some(entry) = self.peers.get_mut(&peer).filter(|entry| entry.is_damped()) else {
            return;
        };
        entry.end_damping(self.uptime);

        let phi = entry.phi(self.uptime, &self.config);
        changes.push(LivenessChange { peer, from: Liveness::Dead, to: Liveness::Alive, phi });
    }

    /// Returns the peers whose heartbeats are overdue. With the default configuration, a peer is
    /// overdue for more than one heartbeat interval before it is declared dead.
    pub fn overdue(&self) -> impl Iterator<Item = u64> + '_ {
        self.peers
            .iter()
            .filter(|(_, peer)| !peer.is_on_time(self.uptime, &self.config))
            .map(|(id, _)| *id)
    }

    /// Returns `-log10` of the probability that the peer's heartbeat is at least this late.
    pub fn phi(&self, now: Duration, peer: u64) -> Option<f64> {
        self.peers.get(&peer).map(|peer| peer.phi(self.uptime_at(now), &self.config))
    }

    pub fn state(&self, peer: u64) -> Option<Liveness> {
        self.peers.get(&peer).map(|peer| peer.state)
    }

    pub fn dead(&self) -> impl Iterator<Item = u64> + '_ {
        self.peers.iter().filter(|(_, peer)| peer.state == Liveness::Dead).map(|(id, _)| *id)
    }

    pub fn peers(&self) -> impl Iterator<Item = u64> + '_ {
        self.peers.keys().copied()
    }

    pub fn stats(&self, now: Duration) -> BTreeMap<u64, PeerStats> {
        let uptime = self.uptime_at(now);
        self.peers.iter().map(|(id, peer)| (*id, peer.stats(uptime, &self.config))).collect()
    }

    /// Returns the observer's running time at `now`, excluding pauses.
    fn uptime_at(&self, now: Duration) -> Duration {
        let gap = self.last_run.map_or(Duration::ZERO, |last_run| now.saturating_sub(last_run));
        self.uptime + if gap > PAUSE_THRESHOLD { Duration::ZERO } else { gap }
    }

    /// Advances the observer's clock. After a pause, every peer gets a new grace period, because
    /// its heartbeats may be buffered or its connection may need to be reestablished.
    fn advance(&mut self, now: Duration) {
        let was_paused =
            self.last_run.is_some_and(|last_run| now.saturating_sub(last_run) > PAUSE_THRESHOLD);
        self.uptime = self.uptime_at(now);
        self.last_run = self.last_run.max(Some(now));

        if was_paused {
            for peer in self.peers.values_mut() {
                peer.grant_grace(self.uptime);
            }
        }
    }
}

impl LivenessChange {
    fn between(peer: u64, from: Liveness, to: Liveness, phi: f64) -> Option<Self> {
        (from != to).then_some(Self { peer, from, to, phi })
    }
}

#[cfg(test)]
mod measured_tests;
#[cfg(test)]
mod tests;
