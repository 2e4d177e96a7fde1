//! Hybrid logical clocks (Kulkarni, Demirbas, Madappa, Avva, Leone: "Logical physical clocks",
//! OPODIS 2014). Their stamps are unique, respect causality and stay close to wall time.

use domain::Timestamp;
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Maximum number of seconds that a received stamp may be ahead of the local clock. Without it, a
/// node whose clock is set to next year would win every conflict until then and drag all other
/// clocks forward.
pub const MAX_SKEW_SECS: f64 = 60.0;

/// The identity of a writer: one incarnation of a node. A node that lost its state returns with a
/// new incarnation, so that its earlier writes are not mistaken for newer ones.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    ToSchema,
)]
pub struct Replica {
    pub node: u64,
    pub incarnation: u32,
}

/// A hybrid logical timestamp. Stamps are ordered by time and then by writer, so no two writes tie.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    ToSchema,
)]
pub struct Stamp {
    /// The wall time, or that of an earlier stamp if the wall clock lags behind it.
    pub wall: Timestamp,
    /// Orders stamps with the same wall time.
    pub counter: u32,
    pub replica: Replica,
}

/// The error for a stamp that is too far in the future.
#[derive(Clone, Copy, Debug, PartialEq, thiserror::Error)]
#[error("timestamp from node {node} is {seconds:.0} s ahead; check the clocks of both nodes")]
pub struct StampTooFarAhead {
    pub node: u64,
    pub seconds: f64,
}

/// Returns the wall time of a *lifted* stamp. Garbage collection removes findings that were closed
/// at or before `floor`, and keeps one by lifting its stamp to one microsecond later.
pub(crate) const fn lifted(floor: Timestamp) -> Timestamp {
    Timestamp::from_micros(floor.micros().saturating_add(1))
}

/// The hybrid logical clock of one writer.
#[derive(Clone, Debug)]
pub struct HybridClock {
    replica: Replica,
    wall: Timestamp,
    counter: u32,
}

impl HybridClock {
    /// Creates a clock whose stamps are all later than `last`, the greatest persisted stamp.
    pub const fn new(replica: Replica, last: Stamp) -> Self {
        Self { replica, wall: last.wall, counter: last.counter }
    }

    /// Returns a stamp for wall time `now` that is greater than all issued or observed so far.
    pub fn tick(&mut self, now: Timestamp) -> Stamp {
        if now > self.wall {
            self.wall = now;
            self.counter = 0;
        } else if let Some(next) = self.counter.checked_add(1) {
            self.counter = next;
        } else {
            self.wall = Timestamp::from_micros(self.wall.micros().saturating_add(1));
            self.counter = 0;
        }
        Stamp { wall: self.wall, counter: self.counter, replica: self.replica }
    }

    /// Advances the clock past a committed garbage collection floor and the stamps lifted above it.
    pub fn advance_past(&mut self, floor: Timestamp) {
        let lifted = lifted(floor);
        if self.wall <= lifted {
            self.wall = lifted;
            // Lifted stamps have this counter. The next tick then moves to a later wall time.
            self.counter = u32::MAX;
        }
    }

    /// Merges a received stamp into the clock. If it is more than [`MAX_SKEW_SECS`] ahead of `now`,
    /// the clock is unchanged and the caller must discard the received data.
    pub fn observe(&mut self, now: Timestamp, stamp: Stamp) -> Result<(), StampTooFarAhead> {
        let seconds = stamp.wall.since(now);
        if seconds > MAX_SKEW_SECS {
            return Err(StampTooFarAhead { node: stamp.replica.node, seconds });
        }

        let is_newer = (stamp.wall, stamp.counter) > (self.wall, self.counter);
        if is_newer && !is_live(Mutant::ClockIgnoresOthers) {
            self.wall = stamp.wall;
            self.counter = stamp.counter;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn at(micros: i64) -> Timestamp {
        Timestamp::from_micros(micros)
    }

    proptest! {
        /// Each stamp exceeds all that its writer issued or observed before, however the two wall
        /// clocks behave.
        #[test]
        fn stamps_respect_causality(
            steps in prop::collection::vec((0usize..2, 0i64..50, any::<bool>()), 1..60),
        ) {
            let mut clocks = [1, 2].map(|node| {
                HybridClock::new(Replica { node, incarnation: 1 }, Stamp::default())
            });
            let mut seen = [Stamp::default(); 2];
            for (writer, wall, send) in steps {
                let stamp = clocks[writer].tick(at(wall));
                prop_assert!(stamp > seen[writer]);
                seen[writer] = stamp;
                if send {
                    clocks[1 - writer].observe(at(wall), stamp).unwrap();
                    seen[1 - writer] = seen[1 - writer].max(stamp);
                }
            }
        }
    }

    #[test]
    fn far_future_stamp_is_rejected_without_advancing_clock() {
        let mut clock = HybridClock::new(Replica::default(), Stamp::default());
        let far = Stamp { wall: at(61_000_000), ..Stamp::default() };
        assert_eq!(clock.observe(at(0), far), Err(StampTooFarAhead { node: 0, seconds: 61.0 }));
        assert_eq!(clock.tick(at(5)).wall, at(5));
        let near = Stamp { wall: at(59_000_000), ..Stamp::default() };
        clock.observe(at(0), near).unwrap();
        assert_eq!(clock.tick(at(6)).wall, at(59_000_000));
    }

    #[test]
    fn counter_overflow_advances_wall_time() {
        let full = Stamp { wall: at(7), counter: u32::MAX, replica: Replica::default() };
        let mut clock = HybridClock::new(Replica::default(), full);
        assert_eq!(clock.tick(at(0)), Stamp { wall: at(8), counter: 0, ..full });
    }

    #[test]
    fn stamps_after_floor_exceed_lifted_stamps() {
        let mut clock = HybridClock::new(Replica::default(), Stamp::default());
        clock.advance_past(at(20));
        clock.advance_past(at(3));
        let lifted = Stamp { wall: lifted(at(20)), counter: u32::MAX, ..Stamp::default() };
        assert!(clock.tick(at(0)) > lifted);
        // A clock that is already at the lifted wall time must still skip the lifted stamps.
        let mut clock = HybridClock::new(Replica::default(), Stamp::default());
        clock.tick(at(21));
        clock.advance_past(at(20));
        assert!(clock.tick(at(0)) > lifted);
    }
}
