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
    pub fn start() -> Self {
        Self(Instant::now())
    }
}

impl Clock for TokioClock {
    fn now(&self) -> Duration {
        self.0.elapsed()
    }
}

/// A monotonic clock that includes time spent in suspend (`CLOCK_BOOTTIME`) on Linux. Elsewhere it
/// may exclude that time.
#[derive(Clone, Copy, Debug)]
pub struct BootClock {
    #[cfg(not(target_os = "linux"))]
    start: Instant,
}

impl BootClock {
    pub fn start() -> Self {
        Self {
            #[cfg(not(target_os = "linux"))]
            start: Instant::now(),
        }
    }
}

impl Clock for BootClock {
    #[cfg(target_os = "linux")]
    fn now(&self) -> Duration {
        let time = rustix::time::clock_gettime(rustix::time::ClockId::Boottime);
        // Time since boot is never negative.
        let secs = u64::try_from(time.tv_sec).unwrap_or_default();
        Duration::new(secs, u32::try_from(time.tv_nsec).unwrap_or_default())
    }

    #[cfg(not(target_os = "linux"))]
    fn now(&self) -> Duration {
        self.start.elapsed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn boot_clock_tracks_elapsed_time() {
        let (clock, since) = (BootClock::start(), Instant::now());
        let before = clock.now();
        std::thread::sleep(Duration::from_millis(20));
        let (counted, passed) = (clock.now() - before, since.elapsed());
        assert!(counted >= Duration::from_millis(20) && counted <= passed + passed / 10);
    }
}
