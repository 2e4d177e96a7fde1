//! A site's event time, protected from records with wrong dates.

use crate::time::{DAY, HOUR, Step};

/// The events in a row that must confirm a jump of more than a day.
const CONFIRMATIONS: u8 = 4;

/// The events in a row, each over a day old, after which the clock itself is taken to be wrong.
const CORRECTIONS: u16 = 1_024;

#[derive(Debug, Default)]
pub(super) struct SiteClock {
    pub now: Option<Step>,
    /// The events in a row that were far ahead, and far behind.
    ahead: u8,
    behind: u16,
    /// The refused events whose jump may yet turn out to be a pause of the site's logs.
    unconfirmed: u8,
    /// The refused events that are known to be wrongly dated.
    pub strays: u64,
}

impl SiteClock {
    /// Advances to the step of an event. Returns `false` if the event is implausibly far ahead: it
    /// would move windows into the future, where no other event counts. `wall` is the time by the
    /// node's own clock.
    pub(super) fn admit(&mut self, step: Step, wall: Step) -> bool {
        let now = *self.now.get_or_insert(step);
        self.behind = if step < now - DAY { self.behind + 1 } else { 0 };
        if self.behind == CORRECTIONS {
            self.now = Some(step);
            self.behind = 0;
        }

        if step <= now {
            self.ahead = 0;
            self.end_jump();
            return true;
        }

        // A site whose time is close to the node's receives live events, which cannot come from the
        // future. A replay of old logs is limited only by the confirmations.
        let is_live = (wall - DAY..=wall + HOUR).contains(&now);
        self.ahead = if step > now + DAY { self.ahead.saturating_add(1) } else { 0 };
        if is_live && step > wall + HOUR {
            self.strays += 1;
            return false;
        }
        if (1..CONFIRMATIONS).contains(&self.ahead) {
            self.unconfirmed = self.unconfirmed.saturating_add(1);
            return false;
        }

        self.end_jump();
        self.now = Some(step);
        true
    }

    /// Counts the refused events of a jump as strays, unless later ones have confirmed it.
    fn end_jump(&mut self) {
        let refused = std::mem::take(&mut self.unconfirmed);
        if self.ahead < CONFIRMATIONS {
            self.strays += u64::from(refused);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gap_in_old_logs_is_accepted_but_one_wrong_date_is_not() {
        let mut clock = SiteClock::default();
        let admitted = [0, 9_000, 1, 900, 900, 900, 900].map(|step| clock.admit(step, 99_999));
        assert_eq!(admitted, [true, false, true, false, false, false, true]);
        assert_eq!(clock.strays, 1);
    }

    #[test]
    fn clock_recovers_from_a_wrong_first_date() {
        let mut clock = SiteClock::default();
        assert!(clock.admit(9_000, 100) && (0..CORRECTIONS).all(|_| clock.admit(100, 100)));
        assert_eq!(clock.now, Some(100));
    }

    #[test]
    fn live_site_never_follows_a_clock_that_is_ahead() {
        let mut clock = SiteClock::default();
        assert!(clock.admit(1_000, 1_000));
        assert!((0..100).all(|_| !clock.admit(1_000 + 9 * HOUR, 1_000)));
        assert_eq!(clock.now, Some(1_000));
    }
}
