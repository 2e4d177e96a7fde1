//! A digest of the most unusual events from devices that were absent from the training data.
//!
//! On such devices the voters rank events well, but thresholds calibrated on other devices flag
//! little. The unused false positive budget is therefore spent on the top-ranked events at the end
//! of the run. These events are not findings and trigger no storage, notification or response.
//!
//! Scores are tails. Each event adds the accepted probability of a false positive to its device's
//! budget, and each event over the threshold spends 1.

use domain::{EntityId, Event, Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// Maximum tracked devices, enough for a new office. Events from further ones are only counted.
const MAX_DEVICES: usize = 4_096;

/// Maximum number of events stored across all devices, more than anyone reads.
const MAX_EVENTS: usize = 256;

/// Tails up to this value are never unusual under any budget: a third of benign events reach it.
const MIN_UNUSUAL_TAIL: f32 = 0.5;

/// A high-scoring event that was not flagged.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct UnusualEvent {
    pub time: Timestamp,
    /// The ensemble's calibrated tail.
    pub score: f32,
    /// A one-line summary of the event.
    pub summary: String,
    /// The ground-truth label, if the capture has one.
    #[schema(value_type = Option<String>)]
    pub label: Option<Text>,
}

/// A device that was absent from the training data.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct NewDevice {
    /// The device's address or name.
    pub device: String,
    /// Number of its events that the voters scored.
    pub events: u64,
    /// Most unusual first.
    pub unusual: Vec<UnusualEvent>,
}

impl NewDevice {
    /// Orders devices for reporting: by top score, then by event count.
    pub fn most_unusual_first(&self, other: &Self) -> Ordering {
        let top = |device: &Self| device.unusual.first().map_or(0.0, |event| event.score);
        top(other).total_cmp(&top(self)).then(other.events.cmp(&self.events))
    }
}

#[derive(Clone, Debug)]
struct TrackedDevice {
    device: NewDevice,
    /// The false positives that its events were allowed, less those that they caused.
    remaining_budget: f64,
}

/// The unusual events of new devices, collected during a run.
#[derive(Clone, Debug, Default)]
pub struct NewDeviceDigest {
    devices: BTreeMap<EntityId, TrackedDevice>,
    /// Highest score first. Ties go to the earlier event.
    events: Vec<(EntityId, UnusualEvent)>,
    /// The lowest score in the digest that this one was last drained into, if that is full. Lower
    /// scores would be dropped there, so they are not collected.
    floor: f32,
    /// Number of events from devices that did not fit.
    pub dropped: u64,
}

impl NewDeviceDigest {
    /// Returns `true` if the event's entity is a local device. External hosts do not count, because
    /// new ones appear all the time.
    pub fn is_local_device(event: &Event) -> bool {
        match &event.src {
            Some(_) => event.is_src_internal() && !event.is_api_call(),
            // Without a source or an account, a host's own record is about that host.
            None => event.is_host_activity() && event.user.is_none() && event.dst.is_some(),
        }
    }

    /// Counts an event from a new device. `budget` is its false positive probability, and `spent`
    /// is whether it crossed the threshold. Returns `true` if `score` is high enough for
    /// [`Self::insert`].
    pub fn count(&mut self, event: &Event, budget: f64, spent: bool, score: f32) -> bool {
        let entity = event.entity();
        if self.devices.len() >= MAX_DEVICES && !self.devices.contains_key(&entity.id()) {
            self.dropped += 1;
            return false;
        }

        let tracked = self.devices.entry(entity.id()).or_insert_with(|| TrackedDevice {
            device: NewDevice { device: entity.to_string(), ..NewDevice::default() },
            remaining_budget: 0.0,
        });
        tracked.device.events += 1;
        tracked.remaining_budget += budget - f64::from(u8::from(spent));
        score > self.min_score().max(self.floor)
    }

    /// Returns the score that an event must exceed: that of the last stored one if the digest is
    /// full.
    fn min_score(&self) -> f32 {
        self.events.get(MAX_EVENTS - 1).map_or(MIN_UNUSUAL_TAIL, |(_, lowest)| lowest.score)
    }

    /// Moves all contents into a digest that covers a longer period.
    pub fn drain_into(&mut self, to: &mut Self) {
        let Self { devices, events, dropped, .. } = std::mem::take(self);
        to.dropped += dropped;
        for (id, tracked) in devices {
            if let Some(existing) = to.devices.get_mut(&id) {
                existing.device.events += tracked.device.events;
                existing.remaining_budget += tracked.remaining_budget;
            } else if to.devices.len() < MAX_DEVICES {
                to.devices.insert(id, tracked);
            } else {
                to.dropped += tracked.device.events;
            }
        }

        to.events.extend(events.into_iter().filter(|(id, _)| to.devices.contains_key(id)));
        to.events.sort_by(|(_, a), (_, b)| b.score.total_cmp(&a.score));
        to.events.truncate(MAX_EVENTS);
        self.floor = to.min_score();
    }

    /// Stores a counted event, evicting the least unusual one if the digest is full.
    pub fn insert(&mut self, event: &Event, score: f32, summary: String) {
        let unusual = UnusualEvent { time: event.time, score, summary, label: event.label.clone() };
        let rank = self.events.partition_point(|(_, stored)| stored.score >= score);
        self.events.insert(rank, (event.entity_id(), unusual));
        self.events.truncate(MAX_EVENTS);
    }

    /// Returns the devices for which `new` still holds, most unusual first. A device stops being
    /// new once a later bundle has been trained on it. Together, they list at most as many events
    /// as their remaining budget, rounded up.
    pub fn report(&self, new: impl Fn(EntityId) -> bool) -> Vec<NewDevice> {
        let mut devices = self.devices.clone();
        devices.retain(|id, _| new(*id));

        let remaining: f64 = devices.values().map(|tracked| tracked.remaining_budget).sum();
        // Narrow to `f32` first, so that summation error does not round a whole number up.
        let quota = (remaining as f32).ceil() as usize;
        for (id, unusual) in self.events.iter().filter(|(id, _)| new(*id)).take(quota) {
            if let Some(tracked) = devices.get_mut(id) {
                tracked.device.unusual.push(unusual.clone());
            }
        }

        let mut report: Vec<NewDevice> =
            devices.into_values().map(|tracked| tracked.device).collect();
        report.sort_by(NewDevice::most_unusual_first);
        report
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::Origin;
    use domain::{Endpoint, Host};

    fn event(from: &str) -> Event {
        let mut event =
            Event::new(Timestamp::default(), Origin::new("zeek", "x"), domain::Body::Generic);
        event.src = Some(Endpoint { host: Host::parse(from), port: None });
        event
    }

    /// Returns the reported scores for 1,000 events with rising scores, after `spent` of them used
    /// up budget.
    fn reported_scores(budget: f64, spent: u16, step: f32) -> Vec<f32> {
        let (mut digest, event) = (NewDeviceDigest::default(), event("10.0.0.1"));
        let (mut part, mut parts) = (NewDeviceDigest::default(), NewDeviceDigest::default());
        for n in 0..1_000 {
            for digest in [&mut digest, &mut part] {
                if digest.count(&event, budget, n < spent, f32::from(n) * step) {
                    digest.insert(&event, f32::from(n) * step, String::new());
                }
            }
            if n % 100 == 99 {
                part.drain_into(&mut parts);
            }
        }
        assert_eq!(parts.report(|_| true), digest.report(|_| true), "drained incrementally");
        assert_eq!(digest.report(|_| false), [], "a later bundle trained on the device");
        digest.report(|_| true)[0].unusual.iter().map(|u| u.score).collect()
    }

    #[test]
    fn top_events_fill_remaining_budget() {
        assert_eq!(reported_scores(0.003, 0, 1.0), [999.0, 998.0, 997.0]);
        assert_eq!(reported_scores(0.003, 1, 1.0), [999.0, 998.0]);
        assert_eq!(reported_scores(1e-5, 0, 1.0), [999.0]);
        assert!(reported_scores(0.003, 5, 1.0).is_empty());
        assert!(reported_scores(1.0, 0, 1e-4).is_empty(), "all are ordinary");
        assert_eq!(reported_scores(1.0, 0, 1.0).len(), MAX_EVENTS);
    }

    #[test]
    fn devices_are_local_and_bounded() {
        assert!(
            NewDeviceDigest::is_local_device(&event("10.0.0.1"))
                && !NewDeviceDigest::is_local_device(&event("8.8.8.8"))
        );
        let mut digest = NewDeviceDigest::default();
        for n in 0..MAX_DEVICES + 3 {
            digest.count(&event(&format!("h{n}")), 0.01, false, 1.0);
        }
        assert_eq!((digest.report(|_| true).len(), digest.dropped), (MAX_DEVICES, 3));
    }
}
