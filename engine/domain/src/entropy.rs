//! Seeded randomness for reproducible training, sampling, generation and jitter.
//!
//! Seeds are expanded with SplitMix64 (Steele, Lea, Flood: "Fast splittable pseudorandom number
//! generators", OOPSLA 2014). The generator is xoshiro256++ (Blackman, Vigna: "Scrambled linear
//! pseudorandom number generators", TOMS 2021). It is not cryptographically secure.

use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{RngCore as _, SeedableRng as _};

/// The increment of SplitMix64: 2^64 divided by the golden ratio.
const GOLDEN_GAMMA: u64 = 0x9e37_79b9_7f4a_7c15;

/// Mixes the bits of `x` with one step of SplitMix64.
pub const fn mix64(x: u64) -> u64 {
    let z = x.wrapping_add(GOLDEN_GAMMA);
    let z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

/// A seeded pseudorandom number generator. A seed yields the same stream on every machine.
#[derive(Clone, Debug)]
pub struct Rng(Xoshiro256PlusPlus);

impl Rng {
    pub fn new(seed: u64) -> Self {
        // Stored seeds depend on this offset, which skips the first output of SplitMix64.
        Self(Xoshiro256PlusPlus::seed_from_u64(seed.wrapping_add(GOLDEN_GAMMA)))
    }

    /// Creates an independent stream for a named task, so that tasks cannot affect each other.
    pub fn fork(seed: u64, name: &str) -> Self {
        Self::new(name.bytes().fold(mix64(seed), |hash, byte| mix64(hash ^ u64::from(byte))))
    }

    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a uniform value in `[0, 1)`.
    pub fn unit(&mut self) -> f64 {
        // The top 53 bits are as many as an `f64` holds exactly.
        (self.next_u64() >> 11) as f64 * (1.0 / (1u64 << 53) as f64)
    }

    /// Returns a uniform value in `[low, high)`.
    pub fn range(&mut self, low: f64, high: f64) -> f64 {
        low + (high - low) * self.unit()
    }

    /// Returns a uniform value in `0..n`, or 0 if `n` is 0.
    pub fn below(&mut self, n: usize) -> usize {
        ((u128::from(self.next_u64()) * n as u128) >> 64) as usize
    }

    /// Returns `true` with probability `p`.
    pub fn chance(&mut self, p: f64) -> bool {
        self.unit() < p
    }

    /// Samples the standard normal distribution (Box–Muller).
    pub fn normal(&mut self) -> f64 {
        let radius = (-2.0 * (1.0 - self.unit()).ln()).sqrt();
        radius * (std::f64::consts::TAU * self.unit()).cos()
    }

    /// Samples the exponential distribution with the given mean.
    pub fn exponential(&mut self, mean: f64) -> f64 {
        -mean * (1.0 - self.unit()).ln()
    }

    /// Returns a random element, or `None` if `items` is empty.
    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        items.get(self.below(items.len()))
    }

    /// Shuffles `items` in place (Fisher–Yates).
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for i in (1..items.len()).rev() {
            items.swap(i, self.below(i + 1));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seed_determines_stream() {
        let draw = |seed| {
            let mut r = Rng::new(seed);
            (0..4).map(|_| r.next_u64()).collect::<Vec<_>>()
        };
        assert_eq!(draw(7), draw(7));
        assert_eq!(draw(7)[0], 0x237b_6a1b_ef78_75d8, "stored seeds need the same stream");
        assert_ne!(draw(7), draw(8));
        assert_ne!(Rng::fork(7, "a").next_u64(), Rng::fork(7, "b").next_u64());
    }

    #[test]
    fn distributions_have_expected_moments() {
        let mut r = Rng::new(1);
        let n = 200_000;
        let (mut sum, mut squares, mut below) = (0.0, 0.0, [0usize; 5]);
        for _ in 0..n {
            let x = r.normal();
            sum += x;
            squares += x * x;
            below[r.below(5)] += 1;
        }
        assert!((sum / n as f64).abs() < 0.01);
        assert!((squares / n as f64 - 1.0).abs() < 0.02);
        assert!(below.iter().all(|&c| (c as f64 / n as f64 - 0.2).abs() < 0.01));
    }
}
