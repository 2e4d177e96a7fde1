//! Credit accounting, which bounds the batches in flight to an actor with an unbounded mailbox.
//!
//! A sender takes a credit before sending. The credit is returned when the message is handled or
//! lost with its actor. Two invariants always hold: `offered = accepted + refused` and `accepted =
//! returned + in flight`. The caller implements waiting for a credit.

use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};

/// The credit account of one actor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credits {
    limit: usize,
    in_flight: usize,
    offered: u64,
    refused: u64,
    returned: u64,
    waits: u64,
    high_water: usize,
}

impl Credits {
    pub const fn new(limit: usize) -> Self {
        Self { limit, in_flight: 0, offered: 0, refused: 0, returned: 0, waits: 0, high_water: 0 }
    }

    /// Takes a credit without waiting. If none is free, counts a refusal and returns `false`.
    pub fn try_take(&mut self) -> bool {
        self.offered += 1;
        let taken = self.take();
        if !taken {
            self.refused += 1;
        }
        taken
    }

    /// Takes a credit for a sender that waits. If none is free, returns `false` and the sender must
    /// retry. The message counts as offered only once it is accepted.
    pub fn take_or_wait(&mut self) -> bool {
        let taken = self.take();
        if taken {
            self.offered += 1;
        } else {
            self.waits += 1;
        }
        taken
    }

    fn take(&mut self) -> bool {
        let free = self.in_flight < self.limit || is_live(Mutant::QueueWithoutBound);
        if free {
            self.in_flight += 1;
            self.high_water = self.high_water.max(self.in_flight);
        }
        free
    }

    /// Returns a credit to the account. If none is in flight, does nothing and returns `false`, so
    /// that a bug cannot raise the limit.
    pub fn release(&mut self) -> bool {
        let was_in_flight = self.in_flight > 0;
        if was_in_flight {
            self.returned += 1;
            let leaks = is_live(Mutant::RoomLeaks) && self.returned.is_multiple_of(100);
            self.in_flight -= usize::from(!leaks);
        }
        was_in_flight
    }

    /// Returns the credit of a message that could not be sent, and counts the message as refused.
    pub const fn refuse_taken(&mut self) {
        if self.in_flight > 0 {
            self.in_flight -= 1;
            self.refused += 1;
        }
    }

    pub const fn in_flight(&self) -> usize {
        self.in_flight
    }

    pub const fn accepted(&self) -> u64 {
        self.offered - self.refused
    }

    pub const fn refused(&self) -> u64 {
        self.refused
    }

    /// Returns how often a sender had to wait.
    pub const fn waits(&self) -> u64 {
        self.waits
    }

    /// Returns the peak number of credits in flight.
    pub const fn high_water(&self) -> usize {
        self.high_water
    }

    /// Returns whether every credit is accounted for and the limit holds.
    pub const fn is_balanced(&self) -> bool {
        self.accepted() == self.returned + self.in_flight as u64 && self.in_flight <= self.limit
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn credits_balance_under_any_interleaving(limit in 0usize..6, ops: Vec<u8>) {
            let mut credits = Credits::new(limit);
            let (mut out, mut accepted, mut refused) = (0usize, 0u64, 0u64);
            for op in ops {
                match op % 4 {
                    0 => if credits.try_take() { out += 1; accepted += 1 } else { refused += 1 },
                    1 => if credits.take_or_wait() { out += 1; accepted += 1 },
                    2 => {
                        credits.refuse_taken();
                        if out > 0 { out -= 1; accepted -= 1; refused += 1 }
                    }
                    _ => {
                        prop_assert_eq!(credits.release(), out > 0);
                        out = out.saturating_sub(1);
                    }
                }
                prop_assert!(credits.is_balanced());
                prop_assert!(out <= limit);
                prop_assert_eq!(credits.in_flight(), out);
                prop_assert_eq!(credits.offered, accepted + refused);
                prop_assert_eq!((credits.accepted(), credits.refused()), (accepted, refused));
            }
        }
    }
}
