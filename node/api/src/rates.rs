//! A token-bucket rate limiter.

use super::limits::CALLERS;
use super::problem::Problem;
use actors::ports::Clock;
use axum::http::StatusCode;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::{Text, lock};

/// Token buckets keyed by name. Unauthenticated clients share the bucket with the empty name.
pub struct Rates {
    clock: Arc<dyn Clock>,
    per_second: f64,
    burst: f64,
    left: Mutex<BTreeMap<Text, (f64, Duration)>>,
}

impl Rates {
    /// Creates a limiter whose buckets start full.
    pub fn new(clock: Arc<dyn Clock>, per_second: f64, burst: f64) -> Self {
        Self { clock, per_second, burst, left: Mutex::default() }
    }

    /// Takes one token from the bucket of `key`.
    ///
    /// # Errors
    /// Returns 429 if the bucket is empty.
    pub fn take(&self, who: &str) -> Result<(), Problem> {
        let now = self.clock.now();
        let filled = |(left, at): (f64, Duration)| {
            (left + now.saturating_sub(at).as_secs_f64() * self.per_second).min(self.burst)
        };
        let mut all = lock(&self.left);
        if all.len() >= CALLERS {
            all.retain(|_, bucket| filled(*bucket) < self.burst);
        }
        let left = all.get(who).map_or(self.burst, |bucket| filled(*bucket));
        if left < 1.0 {
            let seconds = ((1.0 - left) / self.per_second).ceil().max(1.0) as u32;
            let detail = format!("too many requests; retry in {seconds} s");
            return Err(Problem::new(StatusCode::TOO_MANY_REQUESTS, detail).after(seconds));
        }
        all.insert(who.into(), (left - 1.0, now));
        Ok(())
    }
}
