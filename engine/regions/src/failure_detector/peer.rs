//! The detector's state for one peer. All times are on the observer's uptime clock.

use super::window::Window;
use super::{CALM, DEAD_OWES, DOUBLINGS, PeerView, SETTLE, SUSPECT_OWES, Settings, State};
use std::time::Duration;

#[derive(Clone, Debug)]
pub(super) struct Peer {
    pub(super) state: State,
    window: Window,
    /// The start of the current silence: the last heartbeat, or the end of a grace period.
    silent_from: Duration,
    /// Whether `silent_from` is a heartbeat, so that the next one completes an interval.
    beating: bool,
    /// Consecutive heartbeats since the last failure.
    steady: u32,
    /// The time of the last heartbeat counted in `streak`.
    counted: Duration,
    /// Recent transitions out of the alive state.
    falls: u32,
    back: Duration,
}

impl Peer {
    pub(super) fn new(awake: Duration) -> Self {
        Self {
            state: State::Alive,
            window: Window::default(),
            silent_from: awake + SETTLE,
            beating: false,
            steady: 0,
            counted: awake,
            falls: 0,
            back: awake,
        }
    }

    pub(super) fn phi(&self, awake: Duration, settings: &Settings) -> f64 {
        self.window.phi(awake.saturating_sub(self.silent_from), settings)
    }

    /// Returns whether the silence is within the normal interval. If so, phi is at most log10 2
    /// regardless of history and need not be computed.
    pub(super) fn is_in_time(&self, awake: Duration, settings: &Settings) -> bool {
        let silence = awake.saturating_sub(self.silent_from);
        settings.suspect >= 1.0
            && silence <= settings.pause + settings.period
            && silence < settings.silence
    }

    pub(super) fn heartbeat(&mut self, awake: Duration, settings: &Settings) {
        let late =
            !self.is_in_time(awake, settings) && self.phi(awake, settings) >= settings.suspect;
        // Do not learn from a suspicious silence: it would mask the next one.
        if self.beating && !late {
            self.window.push(awake.saturating_sub(self.silent_from));
        }
        (self.silent_from, self.beating) = (awake, true);
        if self.state == State::Alive {
            return;
        }
        // A burst of buffered heartbeats counts only once.
        if late {
            self.steady = 1;
        } else if awake.saturating_sub(self.counted) >= settings.period / 2 {
            self.steady += 1;
        } else {
            return;
        }
        self.counted = awake;
        if self.steady >= self.owed() {
            (self.state, self.back) = (State::Alive, awake);
        }
    }

    pub(super) fn tick(&mut self, awake: Duration, phi: f64, settings: &Settings) {
        if phi < settings.suspect {
            return;
        }
        self.steady = 0;
        if self.state == State::Alive {
            if awake.saturating_sub(self.back) > CALM {
                self.falls = 0;
            }
            self.falls += 1;
        }
        let now = if phi < settings.dead { State::Suspect } else { State::Dead };
        self.state = self.state.max(now);
    }

    /// Restarts the grace period after an observer pause, during which silence meant nothing.
    pub(super) fn excuse(&mut self, awake: Duration) {
        (self.silent_from, self.beating) = (awake + SETTLE, false);
    }

    pub(super) fn view(&self, awake: Duration, settings: &Settings) -> PeerView {
        let alive = self.state == State::Alive;
        PeerView {
            state: self.state,
            phi: self.phi(awake, settings),
            mean: Duration::from_secs_f64(self.window.mean(settings)),
            deviation: Duration::from_secs_f64(self.window.deviation(settings)),
            falls: self.falls,
            owes: if alive { 0 } else { self.owed().saturating_sub(self.steady) },
        }
    }

    /// Returns the number of consecutive heartbeats needed to recover.
    fn owed(&self) -> u32 {
        let base = if self.state == State::Dead { DEAD_OWES } else { SUSPECT_OWES };
        base << self.falls.saturating_sub(1).min(DOUBLINGS)
    }
}
