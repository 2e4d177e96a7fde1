//! The clock for leases and failure detection.

use std::time::Duration;
use tokio::time::Instant;

/// A monotonic clock with an arbitrary origin. It must keep counting while the machine is
/// suspended, or a resumed owner would consider its lease still valid.
pub trait Clock: Send + Sync + 'static {
    fn now(&self) -> Duration;
}

/// The tokio clock, which tests can pause. On Linux it stops while the machine is suspended.
#[derive(Clone, Copy, Debug)]
pub struct TokioClock(Instant);

impl TokioClock {
    /// Creates a clock whose origin is the current instant.
    pub fn start() -> Self {
        Self(Instant::now())
    }
}

impl Clock for TokioClock {
    fn now(&self) -> Duration {
        self.0.elapsed()
    }
}
