//! A phi accrual failure detector (Hayashibara, Défago, Yared, Katayama: "The phi accrual failure
//! detector", SRDS 2004). It adds three things for production use: tolerance of lost heartbeats,
//! flap damping, and compensation for pauses of the observer itself.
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

/// The observed liveness of a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Heartbeats arrive as usual.
    Alive,
    /// Heartbeats are late. The peer keeps its workloads but gets no new ones.
    Suspect,
    /// The peer has been silent for too long, and has not yet been stable for long enough to
    /// recover.
    Dead,
}

/// Failure detector thresholds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Settings {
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

impl Default for Settings {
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

/// A change in a peer's liveness.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Change {
    pub peer: u64,
    pub from: State,
    pub to: State,
    /// The suspicion level at the time of the change.
    pub phi: f64,
}

/// The detector's statistics for one peer, for operators.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct PeerView {
    pub state: State,
    pub phi: f64,
    /// The mean heartbeat interval.
    pub mean: Duration,
    /// The standard deviation of the intervals.
    pub deviation: Duration,
    /// Number of recent transitions out of the alive state.
    pub falls: u32,
    /// Consecutive heartbeats still needed to recover; 0 for a live peer.
    pub owes: u32,
}

/// A failure to start watching a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("{PEERS} peers are watched already, which is the limit")]
    Full,
}

/// One observer's failure detector for all its peers.
#[derive(Clone, Debug)]
pub struct FailureDetector {
    settings: Settings,
    peers: BTreeMap<u64, Peer>,
    /// The time of the last call.
    ran: Option<Duration>,
    /// The observer's running time, excluding pauses. Silence is measured on this clock, because a
    /// paused observer cannot receive heartbeats.
    awake: Duration,
    pauses: u64,
    strangers: u64,
}

impl FailureDetector {
    pub const fn new(settings: Settings) -> Self {
        Self {
            settings,
            peers: BTreeMap::new(),
            ran: None,
            awake: Duration::ZERO,
            pauses: 0,
            strangers: 0,
        }
    }

    /// Starts watching a peer, which has [`GRACE_PERIOD`] until its first heartbeat is due.
    ///
    /// # Errors
    /// Returns [`Error::Full`] if [`MAX_PEERS`] peers are already watched.
    pub fn watch(&mut self, now: Duration, peer: u64) -> Result<(), Error> {
        self.run(now);
        if !self.peers.contains_key(&peer) {
            if self.peers.len() >= PEERS {
                return Err(Error::Full);
            }
            self.peers.insert(peer, Peer::new(self.awake));
        }
        Ok(())
    }

    pub fn forget(&mut self, peer: u64) {
        self.peers.remove(&peer);
    }

    /// Records a heartbeat. One from an unwatched peer is only counted.
    pub fn heartbeat(&mut self, now: Duration, peer: u64, changes: &mut Vec<Change>) {
        self.run(now);
        let (awake, settings) = (self.awake, &self.settings);
        let Some(known) = self.peers.get_mut(&peer) else {
            self.strangers += 1;
            return;
        };
        let from = known.state;
        // A live peer stays alive and produces no change, so its phi is not needed.
        let phi = if from == State::Alive { 0.0 } else { known.phi(awake, settings) };
        known.heartbeat(awake, settings);
        told(peer, from, known.state, phi, changes);
    }

    /// Advances time. Call this at least every [`TICK_INTERVAL`]: the observer detects its own
    /// pauses from the gaps between calls.
    pub fn tick(&mut self, now: Duration, changes: &mut Vec<Change>) {
        self.run(now);
        for (peer, known) in &mut self.peers {
            if known.is_in_time(self.awake, &self.settings) {
                continue;
            }
            let (from, phi) = (known.state, known.phi(self.awake, &self.settings));
            known.tick(self.awake, phi, &self.settings);
            told(*peer, from, known.state, phi, changes);
        }
    }

    /// Returns a peer's suspicion level: `-log10` of the probability that a heartbeat is at least
    /// this late.
    pub fn phi(&self, now: Duration, peer: u64) -> Option<f64> {
        self.peers.get(&peer).map(|p| p.phi(self.awake_at(now), &self.settings))
    }

    pub fn state(&self, peer: u64) -> Option<State> {
        self.peers.get(&peer).map(|p| p.state)
    }

    pub fn dead(&self) -> impl Iterator<Item = u64> + '_ {
        self.peers.iter().filter(|(_, p)| p.state == State::Dead).map(|(id, _)| *id)
    }

    pub fn peers(&self) -> impl Iterator<Item = u64> + '_ {
        self.peers.keys().copied()
    }

    /// Returns the statistics of all peers.
    pub fn view(&self, now: Duration) -> BTreeMap<u64, PeerView> {
        let awake = self.awake_at(now);
        self.peers.iter().map(|(id, p)| (*id, p.view(awake, &self.settings))).collect()
    }

    /// Returns the number of detected observer pauses.
    pub const fn pauses(&self) -> u64 {
        self.pauses
    }

    /// Returns the number of heartbeats from unwatched peers.
    pub const fn strangers(&self) -> u64 {
        self.strangers
    }

    /// Returns the observer's running time at `now`, excluding pauses.
    fn awake_at(&self, now: Duration) -> Duration {
        let gap = self.ran.map_or(Duration::ZERO, |ran| now.saturating_sub(ran));
        self.awake + if gap > OBSERVER_GAP { Duration::ZERO } else { gap }
    }

    /// Advances the observer's clock. After a pause, every peer gets a new grace period, because
    /// its heartbeats may be buffered or its connection may need to be reestablished.
    fn run(&mut self, now: Duration) {
        let stopped = self.ran.is_some_and(|ran| now.saturating_sub(ran) > OBSERVER_GAP);
        self.awake = self.awake_at(now);
        self.ran = self.ran.max(Some(now));
        if stopped {
            self.pauses += 1;
            self.peers.values_mut().for_each(|p| p.excuse(self.awake));
        }
    }
}

fn told(peer: u64, from: State, to: State, phi: f64, changes: &mut Vec<Change>) {
    if from != to {
        changes.push(Change { peer, from, to, phi });
    }
}

#[cfg(test)]
mod measured_tests;
#[cfg(test)]
mod tests;
