//! The detector's state for one peer. All times are on the observer's uptime clock.
//!
//! As phi rises, the peer becomes suspect and then dead. It recovers after a streak of timely
//! heartbeats, which must be longer if it has failed repeatedly.

use super::window::Window;
use super::{
    DEAD_RECOVERY_BEATS, FLAP_RESET_AFTER, FailureDetectorConfig, GRACE_PERIOD, Liveness,
    MAX_DOUBLINGS, PeerStats, SUSPECT_RECOVERY_BEATS,
};
use std::time::Duration;

#[derive(Clone, Debug, Default)]
pub(super) struct Peer {
    pub(super) state: Liveness,
    window: Window,
    /// The start of the current silence: the last heartbeat, or the end of a grace period.
    silent_from: Duration,
    /// Whether `silent_from` is a heartbeat, so that the next one completes an interval.
    beating: bool,
    /// Consecutive heartbeats since the last failure.
    streak: u32,
    /// The time of the last heartbeat counted in `streak`.
    last_counted: Duration,
    /// Recent transitions out of the alive state.
    falls: u32,
    recovered_at: Duration,
}

impl Peer {
    pub(super) fn new(uptime: Duration) -> Self {
        let silent_from = uptime + GRACE_PERIOD;
        Self { silent_from, last_counted: uptime, recovered_at: uptime, ..Self::default() }
    }

    pub(super) fn phi(&self, uptime: Duration, config: &FailureDetectorConfig) -> f64 {
        self.window.phi(uptime.saturating_sub(self.silent_from), config)
    }

    /// Returns whether the silence is within the normal interval. If so, phi (the suspicion level)
    /// is at most about 0.3 regardless of history, and need not be computed. This shortcut is only
    /// used with a threshold of at least 1, which such a phi cannot reach.
    pub(super) fn is_on_time(&self, uptime: Duration, config: &FailureDetectorConfig) -> bool {
        let silence = uptime.saturating_sub(self.silent_from);
        config.suspect >= 1.0 && silence <= config.pause + config.period && silence < config.silence
    }

    /// Learns the interval since the last heartbeat, and counts this one toward recovery.
    pub(super) fn heartbeat(&mut self, uptime: Duration, config: &FailureDetectorConfig) {
        let is_late =
            !self.is_on_time(uptime, config) && self.phi(uptime, config) >= config.suspect;
        // Do not learn from a suspicious silence: it would mask the next one.
        if self.beating && !is_late {
            self.window.push(uptime.saturating_sub(self.silent_from));
        }
        self.silent_from = uptime;
        self.beating = true;
        if self.state == Liveness::Alive {
            return;
        }

        // A burst of buffered heartbeats counts only once.
        if is_late {
            self.streak = 1;
        } else if uptime.saturating_sub(self.last_counted) >= config.period / 2 {
            self.streak += 1;
        } else {
            return;
        }
        self.last_counted = uptime;

        if self.streak >= self.recovery_beats() {
            self.state = Liveness::Alive;
            self.recovered_at = uptime;
        }
    }

    /// Marks the peer as suspect or dead according to `phi`. Only heartbeats improve its state.
    pub(super) fn tick(&mut self, uptime: Duration, phi: f64, config: &FailureDetectorConfig) {
        if phi < config.suspect {
            return;
        }

        self.streak = 0;
        if self.state == Liveness::Alive {
            if uptime.saturating_sub(self.recovered_at) > FLAP_RESET_AFTER {
                self.falls = 0;
            }
            self.falls += 1;
        }

        let observed = if phi < config.dead { Liveness::Suspect } else { Liveness::Dead };
        self.state = self.state.max(observed);
    }

    /// Returns whether the peer would be alive again had it not failed repeatedly.
    pub(super) fn is_damped(&self) -> bool {
        self.state == Liveness::Dead && self.streak >= DEAD_RECOVERY_BEATS
    }

    /// Declares the peer alive before it has sent all required heartbeats. One failure is taken
    /// back, so that after the next one it needs the same number of heartbeats, not twice as many.
    pub(super) const fn end_damping(&mut self, uptime: Duration) {
        self.state = Liveness::Alive;
        self.recovered_at = uptime;
        self.falls = self.falls.saturating_sub(1);
    }

    /// Restarts the grace period after an observer pause, during which silence meant nothing.
    pub(super) fn grant_grace(&mut self, uptime: Duration) {
        self.silent_from = uptime + GRACE_PERIOD;
        self.beating = false;
    }

    pub(super) fn stats(&self, uptime: Duration, config: &FailureDetectorConfig) -> PeerStats {
        let alive = self.state == Liveness::Alive;
        PeerStats {
            state: self.state,
            phi: self.phi(uptime, config),
            mean: Duration::from_secs_f64(self.window.mean(config)),
            deviation: Duration::from_secs_f64(self.window.deviation(config)),
            falls: self.falls,
            owes: if alive { 0 } else { self.recovery_beats().saturating_sub(self.streak) },
        }
    }

    /// Returns the consecutive heartbeats needed to recover, which each recent failure doubles.
    fn recovery_beats(&self) -> u32 {
        let base =
            if self.state == Liveness::Dead { DEAD_RECOVERY_BEATS } else { SUSPECT_RECOVERY_BEATS };
        base << self.falls.saturating_sub(1).min(MAX_DOUBLINGS)
    }
}
