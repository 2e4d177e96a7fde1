//! Admission control and priority-based load shedding.
//!
//! A source that can wait, such as a file or a queue with acknowledgements, gets backpressure and
//! loses nothing. Events from a source that cannot wait, such as UDP, are shed lowest priority
//! first and counted by priority and reason. The invariant `offered = accepted + shed` always holds
//! for each priority. The caller assigns the priorities.

use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};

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
pub enum ShedReason {
    Full,
    /// The remaining capacity was reserved for higher priorities.
    Reserved,
    Draining,
}

impl ShedReason {
    pub const ALL: [Self; 3] = [Self::Full, Self::Reserved, Self::Draining];
}

/// The behavior of a source when the queue is full.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OverflowPolicy {
    /// The source is not read until there is capacity.
    Wait,
    /// The source cannot pause, so excess events are shed.
    Shed,
}

/// The result of offering a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AdmissionDecision {
    Accept,
    /// Offer the batch again after capacity is released.
    Wait,
    /// Drop the batch. It has been counted.
    Shed(ShedReason),
}

/// The event counts of one priority.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdmissionCounts {
    /// Events offered, excluding offers that had to wait.
    pub offered: u64,
    pub accepted: u64,
    /// Events shed, indexed like [`ShedReason::ALL`].
    pub shed: [u64; 3],
}

impl AdmissionCounts {
    /// Returns whether `offered = accepted + shed`.
    pub fn is_balanced(&self) -> bool {
        self.offered == self.accepted + self.shed.iter().sum::<u64>()
    }
}

/// The admission controller for a queue with a fixed capacity in batches.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Admission {
    #[serde(rename = "room")]
    capacity: usize,
    used: usize,
    draining: bool,
    waits: u64,
    tallies: [AdmissionCounts; 4],
}

impl Admission {
    pub fn new(capacity: usize) -> Self {
        Self { capacity, used: 0, draining: false, waits: 0, tallies: Default::default() }
    }

    /// Decides whether to admit a batch of `events` events. An accepted batch occupies one slot
    /// until [`release`](Self::release).
    pub fn offer(
        &mut self,
        priority: Priority,
        events: u64,
        policy: OverflowPolicy,
    ) -> AdmissionDecision {
        let reason = if self.draining {
            Some(ShedReason::Draining)
        } else if self.used >= self.capacity && !is_live(Mutant::QueueWithoutBound) {
            Some(ShedReason::Full)
        } else if policy == OverflowPolicy::Shed && self.used >= self.share(priority) {
            Some(ShedReason::Reserved)
        } else {
            None
        };

        let counts = &mut self.tallies[priority as usize];
        match reason {
            Some(_) if policy == OverflowPolicy::Wait => {
                self.waits += 1;
                AdmissionDecision::Wait
            }
            Some(reason) => {
                counts.offered += events;
                if !is_live(Mutant::SheddingNotCounted) {
                    counts.shed[reason as usize] += events;
                }
                AdmissionDecision::Shed(reason)
            }
            None => {
                counts.offered += events;
                counts.accepted += events;
                self.used += 1;
                AdmissionDecision::Accept
            }
        }
    }

    /// Returns the slots that `priority` may fill: at least one, unless the capacity is zero.
    fn share(&self, priority: Priority) -> usize {
        (self.capacity * priority.quarters()).div_ceil(4)
    }

    /// Frees the slot of a batch that was handled, or lost with its actor.
    pub fn release(&mut self) {
        // This deliberate bug borrows `waits` as a counter, to leak one slot in 100.
        self.waits += u64::from(is_live(Mutant::RoomLeaks));
        if is_live(Mutant::RoomLeaks) && self.waits.is_multiple_of(100) {
            return;
        }
        self.used = self.used.saturating_sub(1);
    }

    /// Stops admitting batches for good.
    pub const fn drain(&mut self) {
        self.draining = true;
    }

    pub const fn used(&self) -> usize {
        self.used
    }

    /// Returns how often a source had to wait.
    pub const fn waits(&self) -> u64 {
        self.waits
    }

    pub const fn counts(&self, priority: Priority) -> &AdmissionCounts {
        &self.tallies[priority as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn counts_balance_and_lower_priorities_are_shed_first(
            capacity in 0usize..12,
            ops in proptest::collection::vec((0usize..6, 0u64..300, any::<bool>()), 0..300),
        ) {
            let mut admission = Admission::new(capacity);
            let (mut offered, mut accepted, mut held) = (0, 0, 0usize);
            for (op, events, waits) in ops {
                let Some(&priority) = Priority::ALL.get(op) else {
                    admission.release();
                    held = held.saturating_sub(1);
                    continue;
                };
                let policy = if waits { OverflowPolicy::Wait } else { OverflowPolicy::Shed };
                // A priority is only shed if all lower ones are shed too.
                let is_accepted = |p| {
                    let decision = admission.clone().offer(p, 1, OverflowPolicy::Shed);
                    decision == AdmissionDecision::Accept
                };
                prop_assert!(Priority::ALL.map(is_accepted).is_sorted());
                match admission.offer(priority, events, policy) {
                    AdmissionDecision::Accept => {
                        offered += events;
                        accepted += events;
                        held += 1;
                    }
                    AdmissionDecision::Shed(_) => { prop_assert!(!waits); offered += events }
                    AdmissionDecision::Wait => prop_assert!(waits),
                }
                prop_assert!(held <= capacity);
                prop_assert_eq!(admission.used(), held);
                prop_assert!(Priority::ALL.iter().all(|&p| admission.counts(p).is_balanced()));
                let sum = |f: fn(&AdmissionCounts) -> u64| -> u64 {
                    Priority::ALL.iter().map(|&p| f(admission.counts(p))).sum()
                };
                prop_assert_eq!((sum(|t| t.offered), sum(|t| t.accepted)), (offered, accepted));
            }
        }
    }

    #[test]
    fn low_priority_flood_leaves_capacity_for_critical() {
        let mut admission = Admission::new(8);
        for _ in 0..100 {
            admission.offer(Priority::Low, 10, OverflowPolicy::Shed);
        }
        assert_eq!(admission.counts(Priority::Low).accepted, 20);
        assert_eq!(admission.counts(Priority::Low).shed, [0, 980, 0]);
        for _ in 0..6 {
            let decision = admission.offer(Priority::Critical, 1, OverflowPolicy::Shed);
            assert_eq!(decision, AdmissionDecision::Accept);
        }
        let decision = admission.offer(Priority::Critical, 1, OverflowPolicy::Shed);
        assert_eq!(decision, AdmissionDecision::Shed(ShedReason::Full));
        admission.drain();
        let decision = admission.offer(Priority::Critical, 1, OverflowPolicy::Shed);
        assert_eq!(decision, AdmissionDecision::Shed(ShedReason::Draining));
    }
}
