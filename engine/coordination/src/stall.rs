//! Decides when a node's analysis has stalled, and for how long the node then takes no work.
//!
//! Analysis has *stalled* if input waits and nothing comes of it. An idle node has no input, and a
//! busy one has results, however far it lags behind.

use std::time::Duration;

/// The time without a result after which analysis has stalled. A batch takes milliseconds, and a
/// failover a few seconds.
pub const STALL_TIME: Duration = Duration::from_secs(30);

/// The further time for which an actor must hang before its node's sites move. A move loses the
/// last seconds of their windows, so a node that recovers by itself retains them.
const FAILOVER_DELAY: Duration = Duration::from_secs(30);

/// The most that the time between two observations counts. A longer gap means that the whole
/// process was paused, which says nothing about its actors.
const MAX_STEP: Duration = Duration::from_secs(2);

/// The time for which a node that has recovered takes no work. It doubles with each further hang,
/// up to the maximum, and starts afresh after a day without one.
const FIRST_PENALTY: Duration = Duration::from_secs(120);
const MAX_PENALTY: Duration = Duration::from_secs(3_600);
const PENALTY_MEMORY: Duration = Duration::from_secs(24 * 3_600);

/// Measures for how long input has waited without a result.
#[derive(Debug, Default)]
pub struct StallTimer {
    observed_at: Duration,
    stuck_for: Duration,
}

impl StallTimer {
    /// Records whether input has waited in vain since the last observation, and returns for how
    /// long it has done so without a break.
    pub fn observe(&mut self, now: Duration, is_stuck: bool) -> Duration {
        let step = now.saturating_sub(std::mem::replace(&mut self.observed_at, now));
        self.stuck_for =
            if is_stuck { self.stuck_for + step.min(MAX_STEP) } else { Duration::ZERO };
        self.stuck_for
    }
}

/// Decides when a node that hangs gives up its work, and keeps that from moving back and forth.
#[derive(Debug, Default)]
pub struct StallDamping {
    hung: StallTimer,
    penalty: Duration,
    excluded_until: Duration,
}

impl StallDamping {
    /// Records whether analysis has stalled without an operator's order, and returns whether the
    /// node must take no work.
    pub fn observe(&mut self, now: Duration, is_hung: bool) -> bool {
        if now >= self.excluded_until + PENALTY_MEMORY {
            self.penalty = Duration::ZERO;
        }
        if self.hung.observe(now, is_hung) >= FAILOVER_DELAY {
            if now >= self.excluded_until {
                self.penalty = (2 * self.penalty).clamp(FIRST_PENALTY, MAX_PENALTY);
            }
            self.excluded_until = now + self.penalty;
        }
        now < self.excluded_until
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn secs(count: u64) -> Duration {
        Duration::from_secs(count)
    }

    #[test]
    fn slow_results_and_a_paused_process_are_no_stall() {
        let mut timer = StallTimer::default();
        for second in 0..600 {
            assert!(timer.observe(secs(second), second % 20 != 0) < STALL_TIME);
        }
        assert!(timer.observe(secs(3_600), true) < STALL_TIME);

        let stuck_for = (3_601..3_630).map(|second| timer.observe(secs(second), true)).max();
        assert!(stuck_for >= Some(STALL_TIME));
    }

    #[test]
    fn repeated_hangs_exclude_a_node_for_longer() {
        let mut damping = StallDamping::default();
        let mut excluded_secs = |start: u64| {
            let end = start + 40;
            let patience = (start..end).filter(|second| !damping.observe(secs(*second), true));
            assert_eq!(patience.count(), 28);
            (end..).take_while(|second| damping.observe(secs(*second), false)).count()
        };

        let penalties = [1, 2, 3, 4, 5, 6, 7, 20].map(|hang| excluded_secs(hang * 10_000));

        assert_eq!(penalties, [119, 239, 479, 959, 1_919, 3_599, 3_599, 119]);
    }
}
