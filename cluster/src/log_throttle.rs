//! A rate limiter for repeated log messages.

use domain::lock;
use std::sync::Mutex;
use std::time::Duration;
use tokio::time::Instant;

/// A throttle for logging an event that may occur many times per second.
#[derive(Debug)]
pub(crate) struct LogThrottle {
    interval: Duration,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    last_message: Option<Instant>,
    /// The number of events since the last message.
    suppressed: u64,
}

impl LogThrottle {
    pub(crate) const fn new(interval: Duration) -> Self {
        Self { interval, state: Mutex::new(State { last_message: None, suppressed: 0 }) }
    }

    /// Records an event. If a message is due, returns the number suppressed since the last one.
    pub(crate) fn due(&self) -> Option<u64> {
        let mut state = lock(&self.state);
        if state.last_message.is_some_and(|at| at.elapsed() < self.interval) {
            state.suppressed += 1;
            return None;
        }

        state.last_message = Some(Instant::now());
        Some(std::mem::take(&mut state.suppressed))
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
