//! The harness's own model of the failure detector's flap damping, used to extend liveness bounds.
//!
//! A node that repeatedly fell silent must send more heartbeats before it is trusted again, so that
//! flapping links do not move workloads back and forth. If no voter can be spared, no failure can
//! be committed during that time.

use super::World;
use crate::plan::Micros;
use cluster::coordinator::limits::BEAT_EVERY;
use regions::failure_detector::{DEAD_OWES, DOUBLINGS, OBSERVER_GAP, SUSPECT_OWES, Settings};
use std::collections::BTreeSet;

const BEAT: Micros = BEAT_EVERY.as_micros() as Micros;

/// Maximum clock drift in thousandths. It bounds the drift in any plan, and is the amount that
/// leases tolerate.
const DRIFT: Micros = 50;

/// The heartbeats that one node has received from another.
#[derive(Clone, Copy, Debug)]
pub struct Heard {
    /// Time of the last heartbeat, or of the listener's start.
    last: Micros,
    /// Upper bound on the number of times that the sender was suspected.
    falls: u32,
    /// Whether the sender was certainly declared dead the last time. A node that was only suspected
    /// is trusted after half as many heartbeats, and can be suspected again that much sooner.
    died: bool,
    /// Time at which heartbeats resumed after the last suspicion.
    since: Micros,
    /// Total time for which the listener has been paused since then. Heartbeats from a pause arrive
    /// all at once.
    still: Micros,
    /// Whether the sender may have been suspected since its last heartbeat.
    fell: bool,
}

impl Heard {
    /// Creates an empty history for a listener that starts at `now`.
    pub const fn from(now: Micros) -> Self {
        Self { last: now, falls: 0, died: false, since: now, still: 0, fell: false }
    }

    /// Records a heartbeat.
    pub fn beat(&mut self, now: Micros) {
        self.silent(now);
        if std::mem::take(&mut self.fell) {
            (self.since, self.still) = (now, 0);
        }
        self.last = now;
    }

    /// Accounts for the silence up to `now`, during which the listener was running.
    fn silent(&mut self, now: Micros) {
        // A shorter silence never causes suspicion, whatever the history: phi stays under three
        // within three deviations, measured on the listener's possibly fast clock.
        let Settings { period, pause, min_deviation, silence, .. } = Settings::default();
        let late = (pause + period + 3 * min_deviation).as_micros() as Micros;
        let silent = now.saturating_sub(self.last);
        if silent <= late - late * DRIFT / 1_000 {
            return;
        }
        if !self.fell {
            // A node that is not yet trusted again cannot incur a new suspicion.
            let beating = self.last.saturating_sub(self.since);
            let given = (beating + beating * DRIFT / 1_000) / BEAT + 1;
            let least = if self.died { DEAD_OWES } else { SUSPECT_OWES };
            self.falls += u32::from(u64::from(self.owed(least)) <= given);
            (self.fell, self.died) = (true, false);
        }
        self.died |= silent - silent * DRIFT / 1_000 >= silence.as_micros() as Micros;
    }

    /// Accounts for a listener pause from `stopped` to `now`. The listener's timeouts restart, but
    /// existing suspicions remain. A short pause goes unnoticed and counts as silence.
    pub fn excuse(&mut self, stopped: Micros, now: Micros) {
        let still = now.saturating_sub(stopped);
        if still - still * DRIFT / 1_000 > OBSERVER_GAP.as_micros() as Micros {
            self.silent(stopped);
            self.last = now;
            self.still += still;
        }
    }

    /// Returns an upper bound on the heartbeats still needed to regain trust, if none is missed
    /// from now on.
    pub fn owes(mut self, now: Micros) -> u32 {
        self.beat(now);
        self.left(now)
    }

    /// Returns the heartbeat penalty of the latest suspicion, given the penalty of the first.
    fn owed(&self, first: u32) -> u32 {
        let doublings = self.falls.saturating_sub(1).min(DOUBLINGS);
        if self.falls == 0 { 0 } else { first << doublings }
    }

    /// Returns the part of the penalty that may still be outstanding.
    fn left(&self, now: Micros) -> u32 {
        let given = now.saturating_sub(self.since + self.still) / BEAT;
        self.owed(DEAD_OWES).saturating_sub(given as u32)
    }
}

impl World<'_> {
    /// Returns the number of heartbeats until a majority of the voters trusts a majority, once
    /// `core` is healthy.
    pub(super) fn owed(&self, core: &[usize]) -> u32 {
        // A node that lost its disk has a new identity and no vote on failures.
        let runs = |at: usize| {
            let node = &self.nodes[at];
            !node.disk.lost && (core.contains(&at) || (!node.down && node.paused.is_none()))
        };
        let there: Vec<usize> = self.shape.voters.iter().copied().filter(|v| runs(*v)).collect();
        let owes = |by: usize, of: usize| {
            // A node that starts now suspects no other node.
            let knows = by != of && !self.nodes[by].down;
            if knows { self.nodes[by].heard[of].owes(self.now) } else { 0 }
        };
        let majority = self.shape.majority();
        let agree = |most: u32| {
            let believes = |by: usize| there.iter().filter(|of| owes(by, **of) <= most).count();
            there.iter().filter(|by| believes(**by) >= majority).count() >= majority
        };
        let all = there.iter().flat_map(|by| there.iter().map(|of| owes(*by, *of)));
        let all: BTreeSet<u32> = all.collect();
        all.into_iter().find(|most| agree(*most)).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::SECOND;

    #[test]
    fn who_fell_more_often_owes_more() {
        let mut heard = Heard::from(0);
        let mut now = 0;
        let mut beats = |heard: &mut Heard, count: u64| {
            for _ in 0..count {
                now += SECOND / 2;
                heard.beat(now);
            }
            let left = heard.owes(now);
            now += 6 * SECOND;
            (left, heard.owes(now))
        };
        assert_eq!(beats(&mut heard, 20), (0, 4));
        assert_eq!(beats(&mut heard, 20), (0, 8));
        assert_eq!(beats(&mut heard, 20), (0, 16));
        assert_eq!(beats(&mut heard, 10), (7, 16), "it was not believed yet");
        assert_eq!(beats(&mut heard, 20), (0, 32));
    }

    #[test]
    fn who_was_suspect_alone_falls_again_sooner() {
        let mut heard = Heard::from(0);
        heard.beat(22 * SECOND / 10);
        heard.beat(27 * SECOND / 10);
        assert_eq!(heard.owes(6 * SECOND), 8);
    }

    #[test]
    fn who_was_suspected_stays_so_while_the_listener_stands_still() {
        for (stopped, owes) in [(SECOND, 0), (3 * SECOND, 4)] {
            let mut heard = Heard::from(0);
            heard.excuse(stopped, 10 * SECOND);
            heard.beat(10 * SECOND);
            assert_eq!(heard.owes(10 * SECOND), owes, "silent until {stopped}");
        }
        let mut heard = Heard::from(0);
        heard.excuse(SECOND, 3 * SECOND / 2);
        heard.beat(5 * SECOND / 2);
        assert_eq!(heard.owes(5 * SECOND / 2), 4, "so short a while is not noticed");
    }

    #[test]
    fn beats_that_waited_for_the_listener_are_not_given_one_by_one() {
        let mut heard = Heard::from(0);
        heard.beat(10 * SECOND);
        heard.beat(21 * SECOND / 2);
        heard.excuse(21 * SECOND / 2, 20 * SECOND);
        heard.beat(20 * SECOND);
        assert_eq!(heard.owes(20 * SECOND), 3);
    }

    #[test]
    fn the_beat_that_ends_a_silence_is_given_too() {
        let mut heard = Heard::from(0);
        let mut now = 10 * SECOND;
        heard.beat(now);
        assert_eq!(heard.owes(now), 4);
        // Three more heartbeats complete the penalty of four, so the next silence is a second
        // suspicion.
        for _ in 0..3 {
            now += SECOND / 2;
            heard.beat(now);
        }
        assert_eq!(heard.owes(now + 3 * SECOND), 8);
    }
}
