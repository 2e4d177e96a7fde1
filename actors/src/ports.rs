//! The ports: traits through which actors reach the outside world.
//!
//! The node's host adapters and tests implement them, and `node` wires them together. Each is
//! object safe and minimal. Two ports that serve a single actor are defined next to it:
//! [`Recorder`](crate::detection::recorder::Recorder) persists results, and
//! [`BundleStore`](crate::detection::models::BundleStore) persists trained models.

use std::pin::Pin;
use tokio::task::JoinError;

pub use domain::time::Clock;

/// A boxed `Send` future, as returned by the asynchronous methods of a port.
pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// An error from a port.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Storage failed. The node stops, because a failed write is never retried.
    #[error("storage error: {0}")]
    Storage(String),
    /// The data does not match its hash or checksum.
    #[error("corrupt data: {0}")]
    Corrupt(String),
    #[error("task panicked: {0}")]
    Panicked(String),
}

/// The place to run blocking work, such as scoring and disk I/O.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ThreadMode {
    /// On dedicated threads, as in production.
    Dedicated,
    /// On the calling thread, so that execution order is deterministic. For simulations, where time
    /// only passes explicitly.
    Inline,
}

impl Default for ThreadMode {
    /// Returns the mode that the current platform needs.
    fn default() -> Self {
        if platform::is_simulated() { Self::Inline } else { Self::Dedicated }
    }
}

impl ThreadMode {
    /// Runs blocking work. Fails if it panics or the runtime shuts down.
    pub async fn run_blocking<T: Send + 'static>(
        self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, JoinError> {
        match self {
            Self::Dedicated => platform::task::spawn_blocking(work).await,
            Self::Inline => Ok(work()),
        }
    }
}

/// Named fault injection points, which let chaos tests reach paths that external faults cannot.
pub trait Buggify: Send + Sync {
    /// Returns whether to inject the fault at `point` on this call.
    fn fires(&self, point: &'static str) -> bool;
}

/// A [`Buggify`] that never injects a fault, as in production.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoFaults;

impl Buggify for NoFaults {
    fn fires(&self, _point: &'static str) -> bool {
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_are_object_safe_and_no_faults_never_fires() {
        fn _takes(_: &dyn Clock, _: &dyn Buggify) {}
        assert!(!NoFaults.fires("anything"));
    }

    #[tokio::test]
    async fn thread_mode_selects_dedicated_or_calling_thread() {
        let here = std::thread::current().id();
        let thread = || std::thread::current().id();
        assert_ne!(ThreadMode::default().run_blocking(thread).await.unwrap(), here);
        assert_eq!(ThreadMode::Inline.run_blocking(thread).await.unwrap(), here);
    }
}
