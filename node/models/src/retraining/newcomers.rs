//! Tracks devices that were absent from the training data. A node has no final report, so it keeps
//! a rolling window of one to two days.

use detection::tally::{Digest, NewDevice};
use std::time::Duration;
use threat::EntityId;

/// The digests of the current and previous day of uptime.
#[derive(Debug, Default)]
pub struct Newcomers {
    day: u64,
    today: Digest,
    yesterday: Digest,
}

impl Newcomers {
    /// Drains detection's digest into today's.
    pub fn take(&mut self, digest: &mut Digest, now: Duration) {
        self.go_on(now);
        digest.hand_on(&mut self.today);
    }

    /// Returns the devices for which `new` still holds, sorted by their most anomalous event.
    pub fn told(&mut self, now: Duration, new: impl Fn(EntityId) -> bool) -> Vec<NewDevice> {
        self.go_on(now);
        let mut both = self.yesterday.clone();
        self.today.clone().hand_on(&mut both);
        both.told(new)
    }

    fn go_on(&mut self, now: Duration) {
        let day = now.as_secs() / 86_400;
        for _ in 0..day.saturating_sub(self.day).min(2) {
            self.yesterday = std::mem::take(&mut self.today);
        }
        self.day = self.day.max(day);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::event::Origin;
    use threat::{Body, Event, Timestamp};

    #[test]
    fn events_count_until_the_next_day_is_over() {
        let (mut all, hours) = (Newcomers::default(), |n| Duration::from_hours(n));
        let event = Event::new(Timestamp::default(), Origin::new("zeek", "x"), Body::Generic);
        for hour in [1, 23, 25] {
            let mut digest = Digest::default();
            digest.count(&event, 0.01, false, 0.0);
            all.take(&mut digest, hours(hour));
        }
        let events = |hour| all.told(hours(hour), |_| true).first().map(|it| it.events);
        assert_eq!([47, 48, 72].map(events), [Some(3), Some(1), None]);
    }
}
