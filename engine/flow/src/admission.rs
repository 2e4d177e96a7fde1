//! Admission control and priority-based load shedding.
//!
//! A source that can wait, such as a file or a queue with acknowledgements, gets backpressure and
//! loses nothing. Events from a source that cannot wait, such as UDP, are shed lowest priority
//! first and counted by priority and reason. The invariant `offered = accepted + shed` always holds
//! for each priority. The caller assigns the priorities.

use serde::{Deserialize, Serialize};
use threat::mutants::{Mutant, is_live};

/// The priority of a batch of events. Greater is more urgent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Priority {
    /// Shed first.
    Low,
    Normal,
    /// Authentication events, commands and third-party alerts.
    High,
    /// Shed only when the queue is full.
    Critical,
}

impl Priority {
    /// All priorities, lowest first.
    pub const ALL: [Self; 4] = [Self::Low, Self::Normal, Self::High, Self::Critical];

    /// Returns how many quarters of the capacity this priority may fill. The rest is reserved, so a
    /// flood at one priority never sheds a higher one.
    const fn quarters(self) -> usize {
        self as usize + 1
    }
}

/// The reason events were shed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// The queue was full.
    Full,
    /// The remaining capacity was reserved for higher priorities.
    Reserved,
    /// The node is draining.
    Draining,
}

impl Reason {
    pub const ALL: [Self; 3] = [Self::Full, Self::Reserved, Self::Draining];
}

/// The behavior of a source when the queue is full.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Patience {
    /// The source is not read until there is capacity.
    Waits,
    /// The source cannot pause, so excess events are shed.
    Cannot,
}

/// The result of offering a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    Accept,
    /// Offer the batch again after capacity is released.
    Wait,
    /// Drop the batch. It has been counted.
    Shed(Reason),
}

/// The event counts of one priority.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    /// Events offered, excluding offers that had to wait.
    pub offered: u64,
    pub accepted: u64,
    /// Events shed, indexed like [`ShedReason::ALL`].
    pub shed: [u64; 3],
}

impl Tally {
    /// Returns whether `offered = accepted + shed`.
    pub fn balanced(&self) -> bool {
        self.offered == self.accepted + self.shed.iter().sum::<u64>()
    }
}

/// The admission controller for a queue with a fixed capacity in batches.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Admission {
    room: usize,
    used: usize,
    draining: bool,
    waits: u64,
    tallies: [Tally; 4],
}

impl Admission {
    /// Creates a controller for `capacity` batches.
    pub fn new(room: usize) -> Self {
        Self { room, used: 0, draining: false, waits: 0, tallies: Default::default() }
    }

    /// Decides whether to admit a batch of `events` events. An accepted batch occupies one slot
    /// until [`release`](Self::release).
    pub fn offer(&mut self, priority: Priority, events: u64, patience: Patience) -> Decision {
        let reason = if self.draining {
            Some(Reason::Draining)
        } else if self.used >= self.room && !is_live(Mutant::QueueWithoutBound) {
            Some(Reason::Full)
        } else if patience == Patience::Cannot && self.used >= self.share(priority) {
            Some(Reason::Reserved)
        } else {
            None
        };
        let tally = &mut self.tallies[priority as usize];
        match reason {
            Some(_) if patience == Patience::Waits => {
                self.waits += 1;
                Decision::Wait
            }
            Some(reason) => {
                tally.offered += events;
                if !is_live(Mutant::SheddingNotCounted) {
                    tally.shed[reason as usize] += events;
                }
                Decision::Shed(reason)
            }
            None => {
                tally.offered += events;
                tally.accepted += events;
                self.used += 1;
                Decision::Accept
            }
        }
    }

    /// Returns the number of slots that `priority` may fill, which is at least one unless the
    /// capacity is zero.
    fn share(&self, priority: Priority) -> usize {
        (self.room * priority.quarters()).div_ceil(4)
    }

    /// Frees the slot of a batch that was handled, or lost with its actor.
    pub fn release(&mut self) {
        self.waits += u64::from(is_live(Mutant::RoomLeaks));
        if is_live(Mutant::RoomLeaks) && self.waits.is_multiple_of(100) {
            return;
        }
        self.used = self.used.saturating_sub(1);
    }

    /// Stops admitting batches.
    pub const fn drain(&mut self) {
        self.draining = true;
    }

    /// Returns the number of occupied slots.
    pub const fn used(&self) -> usize {
        self.used
    }

    /// Returns how often a source had to wait.
    pub const fn waits(&self) -> u64 {
        self.waits
    }

    /// Returns the event counts of `priority`.
    pub const fn tally(&self, priority: Priority) -> &Tally {
        &self.tallies[priority as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn every_event_is_accepted_or_shed_and_the_less_urgent_first(
            room in 0usize..12,
            ops in proptest::collection::vec((0usize..6, 0u64..300, any::<bool>()), 0..300),
        ) {
            let mut admission = Admission::new(room);
            let (mut offered, mut accepted, mut held) = (0, 0, 0usize);
            for (op, events, waits) in ops {
                let Some(&priority) = Priority::ALL.get(op) else {
                    admission.release();
                    held = held.saturating_sub(1);
                    continue;
                };
                let patience = if waits { Patience::Waits } else { Patience::Cannot };
                // A priority is only shed if all lower ones are shed too.
                let would = |p| {
                    let decision = admission.clone().offer(p, 1, Patience::Cannot);
                    decision == Decision::Accept
                };
                prop_assert!(Priority::ALL.map(would).is_sorted());
                match admission.offer(priority, events, patience) {
                    Decision::Accept => { offered += events; accepted += events; held += 1 }
                    Decision::Shed(_) => { prop_assert!(!waits); offered += events }
                    Decision::Wait => prop_assert!(waits),
                }
                prop_assert!(held <= room);
                prop_assert_eq!(admission.used(), held);
                prop_assert!(Priority::ALL.iter().all(|&p| admission.tally(p).balanced()));
                let sum = |f: fn(&Tally) -> u64| -> u64 {
                    Priority::ALL.iter().map(|&p| f(admission.tally(p))).sum()
                };
                prop_assert_eq!((sum(|t| t.offered), sum(|t| t.accepted)), (offered, accepted));
            }
        }
    }

    #[test]
    fn a_flood_of_low_leaves_room_for_critical() {
        let mut admission = Admission::new(8);
        for _ in 0..100 {
            admission.offer(Priority::Low, 10, Patience::Cannot);
        }
        assert_eq!(admission.tally(Priority::Low).accepted, 20);
        assert_eq!(admission.tally(Priority::Low).shed, [0, 980, 0]);
        for _ in 0..6 {
            let decision = admission.offer(Priority::Critical, 1, Patience::Cannot);
            assert_eq!(decision, Decision::Accept);
        }
        let decision = admission.offer(Priority::Critical, 1, Patience::Cannot);
        assert_eq!(decision, Decision::Shed(Reason::Full));
        admission.drain();
        let decision = admission.offer(Priority::Critical, 1, Patience::Cannot);
        assert_eq!(decision, Decision::Shed(Reason::Draining));
    }
}
