//! A rate limiter for repeated log messages.

use std::sync::Mutex;
use std::time::Duration;
use threat::lock;
use tokio::time::Instant;

/// A throttle for logging an event that may occur many times per second.
#[derive(Debug)]
pub(crate) struct Seldom {
    every: Duration,
    /// The time of the last message, and the number of events suppressed since.
    told: Mutex<(Option<Instant>, u64)>,
}

impl Seldom {
    pub(crate) const fn new(every: Duration) -> Self {
        Self { every, told: Mutex::new((None, 0)) }
    }

    /// Records an event. If a message is due, returns the number of events suppressed since the
    /// last one.
    pub(crate) fn due(&self) -> Option<u64> {
        let mut told = lock(&self.told);
        let (last, since) = *told;
        if last.is_some_and(|at| at.elapsed() < self.every) {
            told.1 += 1;
            return None;
        }
        *told = (Some(Instant::now()), 0);
        Some(since)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn there_is_one_line_in_its_time_and_it_counts_the_others() {
        let seldom = Seldom::new(Duration::from_secs(10));
        assert_eq!([seldom.due(), seldom.due(), seldom.due()], [Some(0), None, None]);
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert_eq!([seldom.due(), seldom.due()], [Some(2), None]);
    }
}
