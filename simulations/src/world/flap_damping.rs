//! The harness's own model of the failure detector's flap damping, used to extend liveness bounds.
//!
//! A node that repeatedly fell silent must send more heartbeats before it is trusted again, so that
//! flapping links do not move workloads back and forth. The model gives an upper bound on that
//! time: the coordinator trusts a voter sooner if a failover depends on it.

use super::VirtualWorld;
use crate::plan::Micros;
use cluster::coordinator::limits::HEARTBEAT_INTERVAL;
use coordination::failure_detector::{
    DEAD_RECOVERY_BEATS, FailureDetectorConfig, MAX_DOUBLINGS, PAUSE_THRESHOLD,
    SUSPECT_RECOVERY_BEATS,
};
use std::collections::BTreeSet;

const BEAT: Micros = HEARTBEAT_INTERVAL.as_micros() as Micros;

/// Maximum clock drift in thousandths. It bounds the drift in any plan, and is the amount that
/// leases tolerate.
const MAX_DRIFT_PERMILLE: Micros = 50;

/// The heartbeats that one node has received from another.
#[derive(Clone, Copy, Debug)]
pub struct HeartbeatHistory {
    /// Time of the last heartbeat, or of the listener's start.
    last: Micros,
    /// Upper bound on the number of times that the sender was suspected.
    suspicions: u32,
    /// Whether the sender was certainly declared dead the last time. A node that was only suspected
    /// is trusted after half as many heartbeats, and can be suspected again that much sooner.
    died: bool,
    /// Time at which heartbeats resumed after the last suspicion.
    since: Micros,
    /// Total time for which the listener has been paused since then. Heartbeats from a pause arrive
    /// all at once.
    paused: Micros,
    /// Whether the sender may have been suspected since its last heartbeat.
    suspected: bool,
}

impl HeartbeatHistory {
    pub const fn new(now: Micros) -> Self {
        Self { last: now, suspicions: 0, died: false, since: now, paused: 0, suspected: false }
    }

    pub fn record_heartbeat(&mut self, now: Micros) {
        self.record_silence(now);
        if std::mem::take(&mut self.suspected) {
            self.since = now;
            self.paused = 0;
        }
        self.last = now;
    }

    /// Accounts for the silence up to `now`, during which the listener was running.
    fn record_silence(&mut self, now: Micros) {
        // The failure detector never suspects a peer whose heartbeat is less than three standard
        // deviations late, whatever the history. The limit is lowered for a fast clock.
        let FailureDetectorConfig { period, pause, min_deviation, silence, .. } =
            FailureDetectorConfig::default();
        let late = (pause + period + 3 * min_deviation).as_micros() as Micros;
        let silent = now.saturating_sub(self.last);
        if silent <= late - late * MAX_DRIFT_PERMILLE / 1_000 {
            return;
        }

        if !self.suspected {
            // A node that is not yet trusted again cannot incur a new suspicion. Count one only if
            // enough heartbeats may have arrived to work off the previous penalty.
            let beating = self.last.saturating_sub(self.since);
            let received = (beating + beating * MAX_DRIFT_PERMILLE / 1_000) / BEAT + 1;
            let base = if self.died { DEAD_RECOVERY_BEATS } else { SUSPECT_RECOVERY_BEATS };
            self.suspicions += u32::from(u64::from(self.penalty(base)) <= received);
            self.suspected = true;
            self.died = false;
        }
        self.died |= silent - silent * MAX_DRIFT_PERMILLE / 1_000 >= silence.as_micros() as Micros;
    }

    /// Accounts for a listener pause from `stopped` to `now`. The listener's timeouts restart, but
    /// existing suspicions remain. A short pause goes unnoticed and counts as silence.
    pub fn record_pause(&mut self, stopped: Micros, now: Micros) {
        let paused = now.saturating_sub(stopped);
        if paused - paused * MAX_DRIFT_PERMILLE / 1_000 > PAUSE_THRESHOLD.as_micros() as Micros {
            self.record_silence(stopped);
            self.last = now;
            self.paused += paused;
        }
    }

    /// Returns an upper bound on the heartbeats still needed to regain trust, if none is missed
    /// from now on.
    pub fn heartbeats_owed(mut self, now: Micros) -> u32 {
        self.record_heartbeat(now);
        let received = now.saturating_sub(self.since + self.paused) / BEAT;
        self.penalty(DEAD_RECOVERY_BEATS).saturating_sub(received as u32)
    }

    /// Returns the heartbeat penalty of the latest suspicion, given the penalty of the first.
    fn penalty(&self, first: u32) -> u32 {
        let doublings = self.suspicions.saturating_sub(1).min(MAX_DOUBLINGS);
        if self.suspicions == 0 { 0 } else { first << doublings }
    }
}

impl VirtualWorld<'_> {
    /// Returns the number of heartbeats until a majority of the voters trusts a majority, once
    /// `core` is healthy.
    pub(super) fn heartbeats_until_trust(&self, core: &[usize]) -> u32 {
        // A node that lost its disk has a new identity and no vote on failures.
        let runs = |at: usize| {
            let node = &self.nodes[at];
            !node.disk.lost && (core.contains(&at) || (!node.down && node.paused.is_none()))
        };
        let running: Vec<usize> =
            self.raft_config.voters.iter().copied().filter(|voter| runs(*voter)).collect();

        let owes = |observer: usize, peer: usize| {
            // A node that starts now suspects no other node.
            if observer == peer || self.nodes[observer].down {
                return 0;
            }
            self.nodes[observer].heartbeats[peer].heartbeats_owed(self.now)
        };

        let majority = self.raft_config.majority();
        let has_quorum = |max: u32| {
            let trusted = |observer: usize| {
                running.iter().filter(|peer| owes(observer, **peer) <= max).count()
            };
            running.iter().filter(|observer| trusted(**observer) >= majority).count() >= majority
        };

        // Trust changes only when some pair's count runs out, so these are the only candidates.
        let owed =
            running.iter().flat_map(|observer| running.iter().map(|peer| owes(*observer, *peer)));
        let owed: BTreeSet<u32> = owed.collect();
        owed.into_iter().find(|max| has_quorum(*max)).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::SECOND;

    #[test]
    fn penalty_doubles_with_each_suspicion() {
        let mut history = HeartbeatHistory::new(0);
        let mut now = 0;
        let mut beats = |history: &mut HeartbeatHistory, count: u64| {
            for _ in 0..count {
                now += SECOND / 2;
                history.record_heartbeat(now);
            }
            let left = history.heartbeats_owed(now);
            now += 6 * SECOND;
            (left, history.heartbeats_owed(now))
        };
        assert_eq!(beats(&mut history, 20), (0, 4));
        assert_eq!(beats(&mut history, 20), (0, 8));
        assert_eq!(beats(&mut history, 20), (0, 16));
        assert_eq!(beats(&mut history, 10), (7, 16), "the node was not trusted yet");
        assert_eq!(beats(&mut history, 20), (0, 32));
    }

    #[test]
    fn merely_suspected_node_is_suspected_again_sooner() {
        let mut history = HeartbeatHistory::new(0);
        history.record_heartbeat(22 * SECOND / 10);
        history.record_heartbeat(27 * SECOND / 10);
        assert_eq!(history.heartbeats_owed(6 * SECOND), 8);
    }

    #[test]
    fn suspicion_survives_listener_pause() {
        for (stopped, owes) in [(SECOND, 0), (3 * SECOND, 4)] {
            let mut history = HeartbeatHistory::new(0);
            history.record_pause(stopped, 10 * SECOND);
            history.record_heartbeat(10 * SECOND);
            assert_eq!(history.heartbeats_owed(10 * SECOND), owes, "silent until {stopped}");
        }
        let mut history = HeartbeatHistory::new(0);
        history.record_pause(SECOND, 3 * SECOND / 2);
        history.record_heartbeat(5 * SECOND / 2);
        assert_eq!(history.heartbeats_owed(5 * SECOND / 2), 4, "a short pause goes unnoticed");
    }

    #[test]
    fn heartbeats_queued_during_pause_do_not_reduce_penalty() {
        let mut history = HeartbeatHistory::new(0);
        history.record_heartbeat(10 * SECOND);
        history.record_heartbeat(21 * SECOND / 2);
        history.record_pause(21 * SECOND / 2, 20 * SECOND);
        history.record_heartbeat(20 * SECOND);
        assert_eq!(history.heartbeats_owed(20 * SECOND), 3);
    }

    #[test]
    fn heartbeat_that_ends_silence_counts_toward_penalty() {
        let mut history = HeartbeatHistory::new(0);
        let mut now = 10 * SECOND;
        history.record_heartbeat(now);
        assert_eq!(history.heartbeats_owed(now), 4);
        // Three more heartbeats complete the penalty of four, so the next silence is a second
        // suspicion.
        for _ in 0..3 {
            now += SECOND / 2;
            history.record_heartbeat(now);
        }
        assert_eq!(history.heartbeats_owed(now + 3 * SECOND), 8);
    }
}
