//! The most unusual events of devices that the models learnt nothing from.
//!
//! On such a device the voters rank well, and thresholds of other devices find little. So what its
//! verdicts left of the budget is spent at the end, on the events that rank highest. They are no
//! threats: nothing is stored, told or done about them.

use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use threat::{Body, EntityId, Event, Text, Timestamp};

/// Devices counted: a new office. Events of further ones are only counted.
const DEVICES: usize = 4_096;

/// Events kept of all devices together: more than anybody reads.
const EVENTS: usize = 256;

/// Tail up to which an event is not unusual, whatever the budget: a third of benign ones reach it.
const ORDINARY: f32 = 0.5;

/// An event that is no threat.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Unusual {
    /// Its time.
    pub time: Timestamp,
    /// The ensemble's calibrated tail.
    pub score: f32,
    /// Who did what to whom.
    pub summary: String,
    /// Its ground truth, where the capture has any.
    pub label: Option<Text>,
}

/// A device that the models learnt nothing from.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct NewDevice {
    /// Its address or name.
    pub device: String,
    /// Its events that the voters judged.
    pub events: u64,
    /// The most unusual first.
    pub unusual: Vec<Unusual>,
}

impl NewDevice {
    /// The order in which devices are told.
    pub fn most_unusual_first(&self, other: &Self) -> Ordering {
        let top = |it: &Self| it.unusual.first().map_or(0.0, |event| event.score);
        top(other).total_cmp(&top(self)).then(other.events.cmp(&self.events))
    }
}

/// What is gathered of new devices during a run.
#[derive(Clone, Debug, Default)]
pub struct Digest {
    /// Each with the verdicts that are left of its part of the budget.
    devices: BTreeMap<EntityId, (NewDevice, f64)>,
    /// The highest score first; of equal ones the earlier.
    events: Vec<(EntityId, Unusual)>,
    /// The score up to which events found no room when some were [handed on](Self::hand_on).
    floor: f32,
    /// Events of devices that found no room.
    pub turned_away: u64,
}

impl Digest {
    /// Whether an event's entity is a device of the site: strangers outside are always new.
    pub fn is_of_device(event: &Event) -> bool {
        let local = matches!(&event.body, Body::Flow(flow) if flow.local_orig == Some(true));
        match &event.src {
            Some(src) => local || src.host.is_internal(),
            None => event.is_of_host() && event.user.is_none() && event.dst.is_some(),
        }
    }

    /// Counts an event of a new device, which may get a false verdict with the probability `budget`
    /// and has `spent` one or not. Whether an event of that score is worth [`Self::keep`].
    pub fn count(&mut self, event: &Event, budget: f64, spent: bool, score: f32) -> bool {
        let entity = event.entity();
        if self.devices.len() >= DEVICES && !self.devices.contains_key(&entity.id()) {
            self.turned_away += 1;
            return false;
        }
        let new = || (NewDevice { device: entity.to_string(), ..NewDevice::default() }, 0.0);
        let (device, left) = self.devices.entry(entity.id()).or_insert_with(new);
        device.events += 1;
        *left += budget - f64::from(u8::from(spent));
        score > self.least().max(self.floor)
    }

    fn least(&self) -> f32 {
        self.events.get(EVENTS - 1).map_or(ORDINARY, |least| least.1.score)
    }

    /// Moves all that was gathered into a digest of a longer time.
    pub fn hand_on(&mut self, to: &mut Self) {
        let Self { devices, events, turned_away, .. } = std::mem::take(self);
        to.turned_away += turned_away;
        for (id, (device, left)) in devices {
            if let Some(known) = to.devices.get_mut(&id) {
                (known.0.events, known.1) = (known.0.events + device.events, known.1 + left);
            } else if to.devices.len() < DEVICES {
                to.devices.insert(id, (device, left));
            } else {
                to.turned_away += device.events;
            }
        }
        to.events.extend(events.into_iter().filter(|(id, _)| to.devices.contains_key(id)));
        to.events.sort_by(|a, b| b.1.score.total_cmp(&a.1.score));
        to.events.truncate(EVENTS);
        self.floor = to.least();
    }

    /// Keeps an event that was counted; the least unusual one makes room.
    pub fn keep(&mut self, event: &Event, score: f32, summary: String) {
        let unusual = Unusual { time: event.time, score, summary, label: event.label.clone() };
        let at = self.events.partition_point(|kept| kept.1.score >= score);
        self.events.insert(at, (event.entity_id(), unusual));
        self.events.truncate(EVENTS);
    }

    /// The devices that are still `new`, that with the most unusual event first. Together they have
    /// as many events as is left of their budget, rounded up.
    pub fn told(&self, new: impl Fn(EntityId) -> bool) -> Vec<NewDevice> {
        let mut devices = self.devices.clone();
        devices.retain(|id, _| new(*id));
        let left: f64 = devices.values().map(|d| d.1).sum();
        // Narrowed first, so that what summing added to a whole number is not rounded up.
        let room = (left as f32).ceil() as usize;
        for (id, unusual) in self.events.iter().filter(|e| new(e.0)).take(room) {
            devices.entry(*id).and_modify(|d| d.0.unusual.push(unusual.clone()));
        }
        let mut all: Vec<NewDevice> = devices.into_values().map(|d| d.0).collect();
        all.sort_by(NewDevice::most_unusual_first);
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::event::Origin;
    use threat::{Endpoint, Host};

    fn event(from: &str) -> Event {
        let mut event = Event::new(Timestamp::default(), Origin::new("zeek", "x"), Body::Generic);
        event.src = Some(Endpoint { host: Host::parse(from), port: None });
        event
    }

    /// What is told of 1,000 events with rising scores, when verdicts have `spent` so many.
    fn told(budget: f64, spent: u16, step: f32) -> Vec<f32> {
        let (mut digest, event) = (Digest::default(), event("10.0.0.1"));
        let (mut part, mut parts) = (Digest::default(), Digest::default());
        for n in 0..1_000 {
            for digest in [&mut digest, &mut part] {
                if digest.count(&event, budget, n < spent, f32::from(n) * step) {
                    digest.keep(&event, f32::from(n) * step, String::new());
                }
            }
            if n % 100 == 99 {
                part.hand_on(&mut parts);
            }
        }
        assert_eq!(parts.told(|_| true), digest.told(|_| true), "handed on piece by piece");
        assert_eq!(digest.told(|_| false), [], "a later bundle learnt from it");
        digest.told(|_| true)[0].unusual.iter().map(|u| u.score).collect()
    }

    #[test]
    fn the_most_unusual_events_fill_what_verdicts_left_of_the_budget() {
        assert_eq!(told(0.003, 0, 1.0), [999.0, 998.0, 997.0]);
        assert_eq!(told(0.003, 1, 1.0), [999.0, 998.0]);
        assert_eq!(told(1e-5, 0, 1.0), [999.0]);
        assert!(told(0.003, 5, 1.0).is_empty());
        assert!(told(1.0, 0, 1e-4).is_empty(), "all are ordinary");
        assert_eq!(told(1.0, 0, 1.0).len(), EVENTS);
    }

    #[test]
    fn devices_are_inside_and_bounded() {
        assert!(
            Digest::is_of_device(&event("10.0.0.1")) && !Digest::is_of_device(&event("8.8.8.8"))
        );
        let mut digest = Digest::default();
        for n in 0..DEVICES + 3 {
            digest.count(&event(&format!("h{n}")), 0.01, false, 1.0);
        }
        assert_eq!((digest.told(|_| true).len(), digest.turned_away), (DEVICES, 3));
    }
}
