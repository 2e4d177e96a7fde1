//! A rate limiter for repeated log messages.

use domain::lock;
use std::sync::Mutex;
use std::time::Duration;
use tokio::time::Instant;

/// A throttle for logging an event that may occur many times per second.
#[derive(Debug)]
pub(crate) struct LogThrottle {
    interval: Duration,
    /// The time of the last message, and the number of events suppressed since.
    state: Mutex<(Option<Instant>, u64)>,
}

impl LogThrottle {
    pub(crate) const fn new(interval: Duration) -> Self {
        Self { interval, state: Mutex::new((None, 0)) }
    }

    /// Records an event. If a message is due, returns the number suppressed since the last one.
    pub(crate) fn due(&self) -> Option<u64> {
        let mut state = lock(&self.state);
        let (last, suppressed) = *state;
        if last.is_some_and(|at| at.elapsed() < self.interval) {
            state.1 += 1;
            return None;
        }
        *state = (Some(Instant::now()), 0);
        Some(suppressed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn logs_once_per_interval_with_suppressed_count() {
        let throttle = LogThrottle::new(Duration::from_secs(10));
        assert_eq!([throttle.due(), throttle.due(), throttle.due()], [Some(0), None, None]);
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert_eq!([throttle.due(), throttle.due()], [Some(2), None]);
    }
}
