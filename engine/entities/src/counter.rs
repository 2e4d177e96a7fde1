//! A sum over two sliding windows: the last hour, in steps, and the last six hours, in hours.
//!
//! Every pair of values has the short window first.

use crate::time::{HOUR, Step};
use serde::{Deserialize, Serialize};
use std::ops::Add;

const BUCKETS: i32 = 6;

/// The length of each window in hours.
pub(crate) const SPAN_HOURS: [u8; 2] = [1, 6];

/// One ring of six buckets per window. The counter does not store the step at which its windows
/// end: its owner passes that in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Counter<T = f32>([[T; BUCKETS as usize]; 2]);

/// Returns the number of a step's bucket in each window.
const fn buckets(step: Step) -> [i32; 2] {
    [step, step.div_euclid(HOUR)]
}

impl<T: Copy + Default + Add<Output = T> + Into<f32>> Counter<T> {
    /// Moves the end of the windows forward, and clears the buckets that are reused.
    pub(crate) fn advance(&mut self, from: Step, to: Step) {
        for ((ring, from), to) in self.0.iter_mut().zip(buckets(from)).zip(buckets(to)) {
            for bucket in from + 1..=to.min(from + BUCKETS) {
                ring[bucket.rem_euclid(BUCKETS) as usize] = T::default();
            }
        }
    }

    /// Adds `amount` to those windows ending at `now` that contain the step `at`.
    pub(crate) fn add(&mut self, now: Step, at: Step, amount: T) {
        for ((ring, now), at) in self.0.iter_mut().zip(buckets(now)).zip(buckets(at)) {
            if now - at < BUCKETS {
                let bucket = &mut ring[at.rem_euclid(BUCKETS) as usize];
                *bucket = *bucket + amount;
            }
        }
    }

    pub(crate) fn totals(&self) -> [f32; 2] {
        self.0.map(|ring| ring.into_iter().map(Into::into).sum())
    }

    /// Returns the sum over the last six hours.
    pub(crate) fn long_total(&self) -> f32 {
        let [_, long] = self.totals();
        long
    }

    /// Returns whether every bucket is between 0 and `max`.
    pub(crate) fn is_within(&self, max: f32) -> bool {
        self.0.as_flattened().iter().all(|bucket| (0.0..=max).contains(&(*bucket).into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_leave_each_window_when_it_has_passed() {
        let mut counter = Counter::<f32>::default();
        counter.add(600, 600, 1.0);
        counter.add(600, 590, 10.0);
        counter.add(600, 500, 100.0);
        assert_eq!(counter.totals(), [1.0, 11.0]);
        let ends = [(600, 605, [1.0, 11.0]), (605, 606, [0.0, 11.0]), (606, 635, [0.0, 1.0])];
        for (from, to, totals) in ends.into_iter().chain([(635, 9_999, [0.0, 0.0])]) {
            counter.advance(from, to);
            assert_eq!(counter.totals(), totals, "at {to}");
        }
    }
}
