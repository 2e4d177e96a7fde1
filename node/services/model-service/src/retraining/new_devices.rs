//! Tracks devices absent from the training data, in a rolling window of one to two days.
//! A node runs indefinitely, so it cannot collect them for one report at the end.

use detection::tally::{NewDevice, NewDeviceDigest};
use domain::EntityId;
use std::time::Duration;

/// The digests of the current and previous day of uptime.
#[derive(Debug, Default)]
pub struct NewDeviceTracker {
    day: u64,
    today: NewDeviceDigest,
    yesterday: NewDeviceDigest,
}

impl NewDeviceTracker {
    /// Drains detection's digest into today's.
    pub fn absorb(&mut self, digest: &mut NewDeviceDigest, now: Duration) {
        self.advance(now);
        digest.drain_into(&mut self.today);
    }

    /// Returns the devices for which `new` still holds, sorted by their most anomalous event.
    /// `now` is the node's uptime, and `new` tests whether the training data lacks a device.
    pub fn devices(&mut self, now: Duration, new: impl Fn(EntityId) -> bool) -> Vec<NewDevice> {
        self.advance(now);
        let mut merged = self.yesterday.clone();
        self.today.clone().drain_into(&mut merged);
        merged.report(new)
    }

    fn advance(&mut self, now: Duration) {
        let day = now.as_secs() / 86_400;
        // Two rotations empty both digests, however many days have passed.
        for _ in 0..day.saturating_sub(self.day).min(2) {
            self.yesterday = std::mem::take(&mut self.today);
        }
        self.day = self.day.max(day);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::Origin;
    use domain::{Body, Event, Timestamp};

    #[test]
    fn events_expire_after_the_following_day() {
        let (mut all, hours) = (NewDeviceTracker::default(), |n| Duration::from_hours(n));
        let event = Event::new(Timestamp::default(), Origin::new("zeek", "x"), Body::Generic);
        for hour in [1, 23, 25] {
            let mut digest = NewDeviceDigest::default();
            digest.count(&event, 0.01, false, 0.0);
            all.absorb(&mut digest, hours(hour));
        }
        let events = |hour| all.devices(hours(hour), |_| true).first().map(|it| it.events);
        assert_eq!([47, 48, 72].map(events), [Some(3), Some(1), None]);
    }
}
