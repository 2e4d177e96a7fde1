//! A circuit breaker, which stops calls to a failing or slow dependency and probes it later.
//!
//! It follows Nygard, "Release It!" (2007), and tracks a failure rate and a slow-call rate over a
//! rolling time window. The window is a ring of ten buckets, so its size is constant. The breaker
//! does not cancel calls: record a timed-out call as a failure, with the time waited.

use domain::entropy::Rng;
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::time::Duration;

/// The number of buckets in the rolling window, which slides by one bucket at a time.
pub const BUCKETS: usize = 10;

/// The number of transitions retained for display: one screenful for a flapping breaker.
pub const MAX_RECENT_TRANSITIONS: usize = 16;

/// The thresholds and timeouts of a [`CircuitBreaker`].
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct BreakerConfig {
    pub window: Duration,
    /// The minimum number of calls in the window before the rates can open the breaker.
    pub minimum_calls: u64,
    /// The fraction of failed calls, from 0 to 1, that opens the breaker.
    pub failure_rate: f64,
    /// The duration above which a call counts as slow.
    pub slow_call: Duration,
    /// The fraction of slow calls, from 0 to 1, that opens the breaker.
    pub slow_rate: f64,
    /// The time the breaker stays open before probing.
    pub open_for: Duration,
    /// The largest fraction of `open_for`, from 0 to 1, that is added at random, so that breakers
    /// that opened together do not probe together.
    pub jitter: f64,
    /// Calls allowed while half-open. The breaker closes if all succeed and none is slow.
    pub probes: u32,
    /// The time after which an unanswered probe counts as failed.
    pub probe_timeout: Duration,
}

impl Default for BreakerConfig {
    /// Suits a detector that is called once per batch. Opens when half of at least ten calls within
    /// 5 s fail or take over 50 ms, and probes after 1 to 1.2 s.
    fn default() -> Self {
        Self {
            window: Duration::from_secs(5),
            minimum_calls: 10,
            failure_rate: 0.5,
            slow_call: Duration::from_millis(50),
            slow_rate: 0.5,
            open_for: Duration::from_secs(1),
            jitter: 0.2,
            probes: 3,
            probe_timeout: Duration::from_secs(1),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BreakerState {
    /// Calls are allowed.
    Closed,
    /// Calls are rejected.
    Open,
    /// A limited number of probe calls is allowed.
    HalfOpen,
}

/// The outcome of a call. Slowness is derived separately from its duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallOutcome {
    Success,
    /// The call returned an error, panicked or timed out.
    Failure,
}

/// Permission for one call, to be returned with its outcome. A state transition invalidates it, so
/// a late response can neither open nor close the breaker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use = "the outcome of a permitted call must be recorded"]
pub struct Permit(u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transition {
    /// The time since the node started.
    pub at: Duration,
    pub from: BreakerState,
    pub to: BreakerState,
}

/// A snapshot of a breaker's state and statistics.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BreakerMetrics {
    pub state: BreakerState,
    pub calls: u64,
    /// The fraction of calls in the window that failed, or 0 without calls.
    pub failure_rate: f64,
    /// The fraction of calls in the window that were slow, or 0 without calls.
    pub slow_rate: f64,
    /// Mean duration of the calls in the window.
    pub mean_response: Duration,
    /// The time of the last failed call, since the node started.
    pub last_failure: Option<Duration>,
    pub rejected: u64,
    pub transitions: u64,
    /// The most recent transitions, oldest first.
    pub recent: Vec<Transition>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Bucket {
    calls: u64,
    failures: u64,
    slow: u64,
    time: Duration,
}

/// A circuit breaker for one detector or external dependency.
#[derive(Clone, Debug)]
pub struct CircuitBreaker {
    config: BreakerConfig,
    state: BreakerState,
    /// Incremented on every transition, which invalidates older permits.
    generation: u64,
    /// When an open breaker becomes half-open, or a half-open breaker's probes time out.
    deadline: Duration,
    /// The probes that were allowed since the breaker became half-open.
    issued: u32,
    /// The probes that have succeeded. A failure reopens the breaker, so all others are in flight.
    succeeded: u32,
    buckets: [Bucket; BUCKETS],
    /// The index of the newest bucket, counted from the node's start.
    newest: u64,
    last_failure: Option<Duration>,
    rejected: u64,
    recent: VecDeque<Transition>,
    rng: Rng,
}

impl CircuitBreaker {
    /// Creates a closed breaker. `seed` seeds the jitter.
    pub fn new(config: BreakerConfig, seed: u64) -> Self {
        Self {
            config,
            state: BreakerState::Closed,
            generation: 0,
            deadline: Duration::ZERO,
            issued: 0,
            succeeded: 0,
            buckets: Default::default(),
            newest: 0,
            last_failure: None,
            rejected: 0,
            recent: VecDeque::new(),
            rng: Rng::new(seed),
        }
    }

    /// Returns a permit for one call, or counts a rejection.
    pub fn allow(&mut self, now: Duration) -> Option<Permit> {
        self.advance(now);
        let is_allowed = match self.state {
            BreakerState::Closed => true,
            BreakerState::Open => false,
            BreakerState::HalfOpen => self.issue_probe(now),
        };

        if !is_allowed {
            self.rejected += 1;
            return None;
        }
        Some(Permit(self.generation))
    }

    /// Counts a probe, unless all have been issued.
    fn issue_probe(&mut self, now: Duration) -> bool {
        if self.issued >= self.config.probes.max(1) {
            return false;
        }

        // A probe that is still in flight keeps its earlier deadline.
        if self.issued == self.succeeded {
            self.deadline = now + self.config.probe_timeout;
        }
        self.issued += 1;
        true
    }

    /// Records the outcome of a permitted call.
    pub fn record(
        &mut self,
        now: Duration,
        permit: Permit,
        outcome: CallOutcome,
        elapsed: Duration,
    ) {
        self.advance(now);
        if outcome == CallOutcome::Failure {
            self.last_failure = Some(now);
        }
        if permit != Permit(self.generation) {
            return;
        }

        let is_slow = elapsed > self.config.slow_call;
        match self.state {
            BreakerState::Closed => {
                let bucket = &mut self.buckets[(self.newest % BUCKETS as u64) as usize];
                bucket.calls += 1;
                bucket.failures += u64::from(outcome == CallOutcome::Failure);
                bucket.slow += u64::from(is_slow);
                bucket.time = bucket.time.saturating_add(elapsed);
                if self.should_open() {
                    self.open(now);
                }
            }
            BreakerState::HalfOpen if outcome == CallOutcome::Failure || is_slow => self.open(now),
            BreakerState::HalfOpen => {
                self.succeeded += 1;
                // Any probes still in flight were sent later, so restart their timeout.
                self.deadline = now + self.config.probe_timeout;
                if self.succeeded >= self.config.probes.max(1) {
                    self.buckets = Default::default();
                    self.transition(now, BreakerState::Closed);
                }
            }
            BreakerState::Open => {}
        }
    }

    /// Opens a closed breaker regardless of its rates, for failures too costly to let accumulate.
    pub fn trip(&mut self, now: Duration) {
        self.advance(now);
        if self.state == BreakerState::Closed {
            self.open(now);
        }
    }

    /// Returns the state as of the last update.
    pub const fn state(&self) -> BreakerState {
        self.state
    }

    /// Advances the breaker to `now` and returns its metrics.
    pub fn metrics(&mut self, now: Duration) -> BreakerMetrics {
        self.advance(now);
        let sum = self.sum();
        let share = |part: u64| if sum.calls == 0 { 0.0 } else { part as f64 / sum.calls as f64 };

        BreakerMetrics {
            state: self.state,
            calls: sum.calls,
            failure_rate: share(sum.failures),
            slow_rate: share(sum.slow),
            mean_response: Duration::from_secs_f64(
                sum.time.as_secs_f64() / sum.calls.max(1) as f64,
            ),
            last_failure: self.last_failure,
            rejected: self.rejected,
            transitions: self.generation,
            recent: self.recent.iter().copied().collect(),
        }
    }

    /// Slides the window and applies time-based transitions.
    fn advance(&mut self, now: Duration) {
        let width = (nanos(self.config.window) / BUCKETS as u64).max(1);
        let bucket = nanos(now) / width;
        // An open breaker makes no calls, so it retains the rates that opened it.
        if self.state == BreakerState::Closed && bucket > self.newest {
            for passed in (self.newest + 1..=bucket).take(BUCKETS) {
                self.buckets[(passed % BUCKETS as u64) as usize] = Bucket::default();
            }
        }
        self.newest = self.newest.max(bucket);

        match self.state {
            BreakerState::Open if now >= self.deadline && !is_live(Mutant::BreakerStaysOpen) => {
                self.issued = 0;
                self.succeeded = 0;
                self.transition(now, BreakerState::HalfOpen);
            }
            // Only a pending probe can time out; idle time between probes is not a failure.
            BreakerState::HalfOpen if self.issued > self.succeeded && now >= self.deadline => {
                self.last_failure = Some(now);
                self.open(now);
            }
            _ => {}
        }
    }

    fn sum(&self) -> Bucket {
        self.buckets.iter().fold(Bucket::default(), |sum, bucket| Bucket {
            calls: sum.calls + bucket.calls,
            failures: sum.failures + bucket.failures,
            slow: sum.slow + bucket.slow,
            time: sum.time.saturating_add(bucket.time),
        })
    }

    fn should_open(&self) -> bool {
        let sum = self.sum();
        if sum.calls < self.config.minimum_calls.max(1) {
            return false;
        }

        // Without the first test, a rate of 0 would open a breaker whose calls all succeed.
        let reaches = |count: u64, rate: f64| count > 0 && count as f64 >= rate * sum.calls as f64;
        reaches(sum.failures, self.config.failure_rate) || reaches(sum.slow, self.config.slow_rate)
    }

    fn open(&mut self, now: Duration) {
        let extra = self.config.jitter.clamp(0.0, 1.0) * self.rng.unit();
        self.deadline = now + self.config.open_for.mul_f64(1.0 + extra);
        self.transition(now, BreakerState::Open);
    }

    fn transition(&mut self, now: Duration, to: BreakerState) {
        if self.recent.len() == MAX_RECENT_TRANSITIONS {
            self.recent.pop_front();
        }
        self.recent.push_back(Transition { at: now, from: self.state, to });
        self.state = to;
        self.generation += 1;
    }
}

/// Converts to `u64` nanoseconds, which cover five centuries and avoid slow 128-bit division.
fn nanos(time: Duration) -> u64 {
    u64::try_from(time.as_nanos()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests;
