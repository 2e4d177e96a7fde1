//! Installs the global allocator of any program that links this crate, and controls how soon it
//! returns freed memory to the system.
//!
//! Events are allocated on one thread and freed on another, which is the system allocator's slowest
//! case, so small blocks come from mimalloc. Large ones do not, because mimalloc retains pages for
//! each of their sizes in every thread. This is a crate of its own so that the entry points are
//! optimized for speed.

mod glibc;
mod split;

pub use glibc::{configure, minimize_memory};

use mimalloc::sys::{mi_option_arena_purge_mult, mi_option_purge_delay};
use std::ffi::c_long;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

#[global_allocator]
static ALLOCATOR: split::SplitAllocator = split::SplitAllocator;

/// mimalloc's own setting, and then those of the live [`ReleaseGuard`]s. The lowest applies.
static DELAYS: Mutex<Vec<c_long>> = Mutex::new(Vec::new());

/// Restores the previous delay when it is dropped.
#[must_use]
pub struct ReleaseGuard(c_long);

/// Returns mimalloc's free memory now, and from now on within `delay`. The default is four seconds.
/// A shorter delay costs CPU time.
pub fn release_within(delay: Duration) -> ReleaseGuard {
    let millis = c_long::try_from(delay.as_millis()).unwrap_or(c_long::MAX);
    // mimalloc multiplies the setting by this factor to get the delay of its arenas.
    let setting = millis / mimalloc::option_get(mi_option_arena_purge_mult).max(1);
    mimalloc::collect(true);
    update(|delays| delays.push(setting));
    ReleaseGuard(setting)
}

impl Drop for ReleaseGuard {
    fn drop(&mut self) {
        update(|delays| {
            if let Some(position) = delays.iter().rposition(|delay| *delay == self.0) {
                delays.remove(position);
            }
        });
    }
}

/// Changes [`DELAYS`] and applies the lowest.
fn update(change: impl FnOnce(&mut Vec<c_long>)) {
    let mut delays = DELAYS.lock().unwrap_or_else(PoisonError::into_inner);
    if delays.is_empty() {
        delays.push(mimalloc::option_get(mi_option_purge_delay));
    }
    change(&mut delays);
    mimalloc::option_set(mi_option_purge_delay, delays.iter().copied().min().unwrap_or_default());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortest_delay_of_the_live_guards_applies() {
        let delay = || mimalloc::option_get(mi_option_purge_delay);
        let (initial, node) = (delay(), release_within(Duration::from_millis(200)));
        let [first, second] = [Duration::ZERO; 2].map(release_within);
        drop(first);
        assert_eq!(delay(), 0);
        drop(second);
        assert_eq!(delay(), 50);
        drop(node);
        assert_eq!(delay(), initial);
    }
}
