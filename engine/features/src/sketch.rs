//! Fixed-size sketches for counts and distinct counts over event-time windows.
//!
//! A window has two rotating buckets, so it covers one to two widths. Reads and writes are O(1).
//!
//! A `RotatingWindow` has the current period in `now` and the previous one in `before`, and a
//! `DistinctSketch` estimates a number of distinct hashes.

use domain::Timestamp;
use domain::entropy::mix64;
use serde::de::{Error as _, SeqAccess, Visitor};
use serde::ser::SerializeTuple;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::sync::LazyLock;

/// Number of words in the largest sketch. Other sizes divide it by a power of two.
const MAX_WORDS: usize = 16;

/// Precomputed ln of each possible fraction of zero bits.
static LN_ZERO_FRACTION: LazyLock<[f32; MAX_WORDS * 64 + 1]> =
    LazyLock::new(|| std::array::from_fn(|zeros| (zeros as f32 / (MAX_WORDS * 64) as f32).ln()));

/// A distinct counter that uses linear counting (Whang, Vander-Zanden and Taylor, "A linear-time
/// probabilistic counting algorithm", TODS 1990). The standard error is under 8% up to twice its
/// `64 * WORDS` bits. It saturates at about five times that size, far above any threshold in use.
#[derive(Clone, Copy, Debug)]
pub struct DistinctSketch<const WORDS: usize>([u64; WORDS]);

impl<const WORDS: usize> Default for DistinctSketch<WORDS> {
    fn default() -> Self {
        Self([0; WORDS])
    }
}

/// Serializes as a tuple, because serde does not support const-generic arrays.
impl<const WORDS: usize> Serialize for DistinctSketch<WORDS> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut tuple = serializer.serialize_tuple(WORDS)?;
        for word in &self.0 {
            tuple.serialize_element(word)?;
        }
        tuple.end()
    }
}

impl<'de, const WORDS: usize> Deserialize<'de> for DistinctSketch<WORDS> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Words<const WORDS: usize>;

        impl<'de, const WORDS: usize> Visitor<'de> for Words<WORDS> {
            type Value = DistinctSketch<WORDS>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "{WORDS} words")
            }

            fn visit_seq<A: SeqAccess<'de>>(self, mut words: A) -> Result<Self::Value, A::Error> {
                let mut sketch = DistinctSketch::default();
                for (i, word) in sketch.0.iter_mut().enumerate() {
                    let next = words.next_element()?;
                    *word = next.ok_or_else(|| A::Error::invalid_length(i, &self))?;
                }
                Ok(sketch)
            }
        }

        deserializer.deserialize_tuple(WORDS, Words)
    }
}

impl<const WORDS: usize> DistinctSketch<WORDS> {
    /// Adds an item by its hash. Returns `true` if it is definitely new.
    pub fn add(&mut self, hash: u64) -> bool {
        let mixed = mix64(hash);
        let word = &mut self.0[((mixed >> 32) as usize) % WORDS];
        let bit = 1u64 << (mixed & 63);
        let new = *word & bit == 0;
        // Most items are known. A store would stall the wider loads of the estimate that follows.
        if new {
            *word |= bit;
        }
        new
    }

    /// Returns `true` if the item may have been added. There are no false negatives.
    pub fn may_contain(&self, hash: u64) -> bool {
        let mixed = mix64(hash);
        self.0[((mixed >> 32) as usize) % WORDS] & (1u64 << (mixed & 63)) != 0
    }

    fn merge(&mut self, other: &Self) {
        for (word, other_word) in self.0.iter_mut().zip(&other.0) {
            *word |= other_word;
        }
    }

    /// Estimates the number of distinct items.
    pub fn estimate(&self) -> f32 {
        self.union_estimate(self)
    }

    /// Estimates the number of distinct items in the union of both sketches.
    pub fn union_estimate(&self, other: &Self) -> f32 {
        let ones: u32 = self.0.iter().zip(&other.0).map(|(a, b)| (a | b).count_ones()).sum();
        // A saturated sketch has no finite estimate, so assume one zero bit.
        let zeros = (WORDS * 64 - ones as usize).max(1);
        // The estimate for m bits is −m · ln(zeros / m). The table is made for the largest sketch,
        // so the index is scaled up. A negation would turn the estimate 0 into -0.
        (WORDS * 64) as f32 * LN_ZERO_FRACTION[zeros * (MAX_WORDS / WORDS)].abs()
    }
}

/// A sliding window approximated by two buckets that rotate on event time.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct RotatingWindow<T> {
    start: Timestamp,
    started: bool,
    pub now: T,
    pub before: T,
}

impl<T: Default + Copy> RotatingWindow<T> {
    /// Returns the start of the current bucket.
    pub const fn start(&self) -> Timestamp {
        self.start
    }

    /// Returns the start of the current bucket, or `None` before the first event.
    pub fn started_at(&self) -> Option<Timestamp> {
        self.started.then_some(self.start)
    }

    /// Advances the window to `time`, dropping data older than two widths. An earlier `time` has no
    /// effect; callers put much older events on another timeline.
    #[inline]
    pub fn advance(&mut self, time: Timestamp, width: f64) {
        // `width` is a constant number of seconds at every call. Comparing microseconds therefore
        // spares most events the division in `rotate`.
        if !self.started
            || time.micros().saturating_sub(self.start.micros()) >= (width * 1e6) as i64
        {
            self.rotate(time, width);
        }
    }

    fn rotate(&mut self, time: Timestamp, width: f64) {
        if !self.started {
            self.start = time;
            self.started = true;
            return;
        }

        let elapsed = time.since(self.start);
        if elapsed < width {
            return;
        }

        if elapsed < 2.0 * width {
            self.before = self.now;
            self.start = self.start.plus_secs(width);
        } else {
            self.before = T::default();
            self.start = time;
        }
        self.now = T::default();
    }
}

impl RotatingWindow<u32> {
    /// Adds `amount` to the current bucket. A negative one takes back the latest counts.
    pub fn add(&mut self, amount: i64) {
        let now = i64::from(self.now) + amount;
        self.before = (i64::from(self.before) + now.min(0)).max(0) as u32;
        self.now = now.clamp(0, u32::MAX.into()) as u32;
    }

    pub fn total(&self) -> f32 {
        (self.now.saturating_add(self.before)) as f32
    }
}

impl<const WORDS: usize> RotatingWindow<DistinctSketch<WORDS>> {
    /// Advances the window to `time` and adds an item by its hash.
    pub fn record(&mut self, time: Timestamp, width: f64, hash: u64) {
        self.advance(time, width);
        self.now.add(hash);
    }

    /// Estimates the number of distinct items in both buckets.
    pub fn estimate(&self) -> f32 {
        self.now.union_estimate(&self.before)
    }

    /// Returns the union of two windows of `width` seconds. A misaligned bucket is merged into the
    /// bucket that it overlaps most.
    pub fn merged(mut self, mut other: Self, width: f64) -> Self {
        // Make `self` the window that started later.
        if !self.started || (other.started && other.start > self.start) {
            std::mem::swap(&mut self, &mut other);
        }

        let lag = self.start.since(other.start);
        if other.started && lag < width / 2.0 {
            self.now.merge(&other.now);
            self.before.merge(&other.before);
        } else if other.started && lag < 2.0 * width {
            self.before.merge(&other.now);
        }
        self
    }
}

/// Running mean and variance (Welford), which adapt by favoring roughly the last `cap` values.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Moments {
    count: u32,
    mean: f32,
    /// The sum of squared differences from the mean.
    m2: f32,
}

impl Moments {
    /// Adds a value. After `cap` values, older ones decay exponentially.
    pub fn add(&mut self, value: f32, cap: u32) {
        let weight = if self.count >= cap {
            self.m2 *= (cap as f32 - 1.0) / cap as f32;
            cap
        } else {
            self.count += 1;
            self.count
        };

        let delta = value - self.mean;
        self.mean += delta / weight as f32;
        self.m2 += delta * (value - self.mean);
    }

    /// Validates state received from another node.
    pub const fn is_valid(&self) -> bool {
        self.mean.is_finite() && self.m2.is_finite()
    }

    /// Returns the number of values added, up to the cap.
    pub const fn count(&self) -> u32 {
        self.count
    }

    pub const fn mean(&self) -> f32 {
        self.mean
    }

    /// Returns the coefficient of variation, or 0 with fewer than two values or a mean of 0.
    pub fn variation(&self) -> f32 {
        if self.count < 2 || self.mean.abs() < f32::EPSILON {
            return 0.0;
        }
        (self.m2.max(0.0) / self.count as f32).sqrt() / self.mean.abs()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_sketch_does_not_count_a_negative_zero() {
        let empty = DistinctSketch::<4>::default();
        assert_eq!(empty.union_estimate(&empty).to_string(), "0");
    }

    #[test]
    fn distinct_counts_are_close() {
        for n in [1u64, 10, 100, 400] {
            let mut d = DistinctSketch::<4>::default();
            for i in 0..n {
                d.add(i);
                d.add(i);
            }
            let estimate = d.union_estimate(&DistinctSketch::default());
            assert!((estimate - n as f32).abs() <= 1.0 + n as f32 * 0.2, "{n}: {estimate}");
        }
    }

    #[test]
    fn window_expires_after_two_widths() {
        let at = |s: f64| Timestamp::from_secs_f64(s).unwrap();
        let mut w = RotatingWindow::<u32>::default();
        for s in [0.0, 10.0, 59.0] {
            w.advance(at(s), 60.0);
            w.now += 1;
        }
        assert_eq!(w.total(), 3.0);
        w.advance(at(61.0), 60.0);
        assert_eq!(w.total(), 3.0);
        w.advance(at(125.0), 60.0);
        assert_eq!(w.total(), 0.0);
        w.now += 1;
        w.advance(at(3.0), 60.0);
        assert_eq!(w.total(), 1.0);
    }

    #[test]
    fn moments_match_definition() {
        let mut m = Moments::default();
        for v in [2.0, 4.0, 4.0, 4.0, 5.0, 5.0, 7.0, 9.0] {
            m.add(v, 100);
        }
        assert!((m.mean() - 5.0).abs() < 1e-6);
        assert!((m.variation() - 2.0 / 5.0).abs() < 1e-6);
        for _ in 0..2_000 {
            m.add(50.0, 100);
        }
        assert!((m.mean() - 50.0).abs() < 0.01 && m.variation() < 0.01);
    }
}
