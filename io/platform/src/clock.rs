//! The wall clock and the monotonic clock.

use crate::simulation;
use domain::Timestamp;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

pub fn wall() -> Timestamp {
    if let Some(simulation) = simulation::current() {
        return simulation.wall();
    }
    // A clock set before 1970 is broken, so fall back to the epoch.
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp::from_micros(i64::try_from(since.as_micros()).unwrap_or(i64::MAX))
}

/// Returns the [`wall`] time in the form that certificates and files use.
pub fn now() -> SystemTime {
    UNIX_EPOCH + Duration::from_micros(u64::try_from(wall().micros()).unwrap_or_default())
}

/// Reads the monotonic clock. Subtract two readings to measure time, because [`Instant::elapsed`]
/// reads the host's clock even in a simulation.
pub fn instant() -> Instant {
    if simulation::is_simulated() { tokio::time::Instant::now().into_std() } else { Instant::now() }
}
