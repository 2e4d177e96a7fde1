//! Semaphores by name, which exist only while they are in use.

use domain::lock;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// One semaphore for each name, all of the same size.
pub struct Semaphores {
    permits: usize,
    live: Mutex<BTreeMap<String, Weak<Semaphore>>>,
}

impl Semaphores {
    pub const fn new(permits: usize) -> Self {
        Self { permits, live: Mutex::new(BTreeMap::new()) }
    }

    /// Waits for `count` permits, or for all if there are fewer.
    #[expect(clippy::expect_used, reason = "the semaphores are private and never closed")]
    pub async fn acquire(&self, name: &str, count: usize) -> OwnedSemaphorePermit {
        let acquired = self.get(name).acquire_many_owned(self.clamp(count)).await;
        acquired.expect("the semaphore is never closed")
    }

    /// Like [`Self::acquire`], but returns `None` instead of waiting.
    pub fn try_acquire(&self, name: &str, count: usize) -> Option<OwnedSemaphorePermit> {
        self.get(name).try_acquire_many_owned(self.clamp(count)).ok()
    }

    fn clamp(&self, count: usize) -> u32 {
        u32::try_from(count.min(self.permits)).unwrap_or(u32::MAX)
    }

    fn get(&self, name: &str) -> Arc<Semaphore> {
        let mut live = lock(&self.live);
        if let Some(semaphore) = live.get(name).and_then(Weak::upgrade) {
            return semaphore;
        }

        live.retain(|_, semaphore| semaphore.strong_count() > 0);
        let semaphore = Arc::new(Semaphore::new(self.permits));
        live.insert(name.to_owned(), Arc::downgrade(&semaphore));
        semaphore
    }
}
