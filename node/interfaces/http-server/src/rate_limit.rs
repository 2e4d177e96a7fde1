//! Token-bucket rate limits.

use super::client::Client;
use super::limits::{
    CODE_ATTEMPT_BURST, CODE_ATTEMPTS_PER_SECOND, MAX_CALLERS, PASSWORD_ATTEMPT_BURST,
    PASSWORD_ATTEMPTS_PER_SECOND,
};
use super::problem::Problem;
use actors::ports::Clock;
use axum::http::StatusCode;
use domain::{Text, lock};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The balance of one key. It is negative while tokens are reserved in advance.
struct Bucket {
    tokens: f64,
    updated_at: Duration,
}

/// Token buckets keyed by name.
pub struct RateLimiter {
    clock: Arc<dyn Clock>,
    per_second: f64,
    burst: f64,
    buckets: Mutex<BTreeMap<Text, Bucket>>,
}

impl RateLimiter {
    /// Creates a limiter whose buckets start full.
    pub fn new(clock: Arc<dyn Clock>, per_second: f64, burst: f64) -> Self {
        Self { clock, per_second, burst, buckets: Mutex::default() }
    }

    /// Takes one token from the bucket of `key`, or returns 429 if it is empty.
    pub fn acquire(&self, key: &str) -> Result<(), Problem> {
        self.reserve(key, Duration::ZERO).map(drop)
    }

    /// Takes the next token of `key`, and returns the time until it may be used. Returns 429 if
    /// that exceeds `max_delay`.
    pub fn reserve(&self, key: &str, max_delay: Duration) -> Result<Duration, Problem> {
        let now = self.clock.now();
        let refilled = |bucket: &Bucket| {
            let elapsed = now.saturating_sub(bucket.updated_at).as_secs_f64();
            (bucket.tokens + elapsed * self.per_second).min(self.burst)
        };

        let mut buckets = lock(&self.buckets);
        if buckets.len() >= MAX_CALLERS {
            // A full bucket is the same as none.
            buckets.retain(|_, bucket| refilled(bucket) < self.burst);
        }

        let tokens = buckets.get(key).map_or(self.burst, refilled);
        let delay = (1.0 - tokens).max(0.0) / self.per_second;
        if delay > max_delay.as_secs_f64() {
            let seconds = delay.ceil().max(1.0) as u32;
            let detail = format!("too many requests; retry in {seconds} s");
            return Err(
                Problem::new(StatusCode::TOO_MANY_REQUESTS, detail).with_retry_after(seconds)
            );
        }

        buckets.insert(key.into(), Bucket { tokens: tokens - 1.0, updated_at: now });
        Ok(Duration::from_secs_f64(delay))
    }
}

/// The limits on password attempts. A user's limit is five times that of one client for that user,
/// so a single client cannot lock the user out.
pub struct SignInLimits {
    by_client_and_user: RateLimiter,
    /// Keeps one client from occupying the threads that hash passwords.
    by_client: RateLimiter,
    /// Slows down guessing from many addresses.
    by_user: RateLimiter,
    /// Slows down the guessing of one-time codes by someone who knows the password.
    codes: RateLimiter,
    /// Keeps failures from flooding the audit log.
    audited_failures: RateLimiter,
}

impl SignInLimits {
    pub fn new(clock: &Arc<dyn Clock>) -> Self {
        let limiter = |factor: f64| {
            let per_second = factor * PASSWORD_ATTEMPTS_PER_SECOND;
            RateLimiter::new(Arc::clone(clock), per_second, factor * PASSWORD_ATTEMPT_BURST)
        };
        Self {
            by_client_and_user: limiter(1.0),
            by_client: limiter(10.0),
            by_user: limiter(5.0),
            codes: RateLimiter::new(
                Arc::clone(clock),
                CODE_ATTEMPTS_PER_SECOND,
                CODE_ATTEMPT_BURST,
            ),
            audited_failures: limiter(5.0),
        }
    }

    /// Admits the current client's attempt at a user's password, or returns 429.
    pub fn acquire(&self, user: &str) -> Result<(), Problem> {
        let client = Client::rate_limit_key();
        self.by_client.acquire(&client)?;
        self.by_client_and_user.acquire(&format!("{client} {user}"))?;
        self.by_user.acquire(user)
    }

    /// Admits an attempt at a user's one-time code, or returns 429.
    pub fn acquire_code(&self, user: &str) -> Result<(), Problem> {
        self.codes.acquire(user)
    }

    /// Returns whether another failed sign-in may be audited. All share one bucket, the empty key.
    pub fn may_audit_failure(&self) -> bool {
        self.audited_failures.acquire("").is_ok()
    }
}
