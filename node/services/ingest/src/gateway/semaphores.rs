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

    #[expect(clippy::expect_used, reason = "the semaphores are private and never closed")]
    pub async fn acquire(&self, name: &str, count: u32) -> OwnedSemaphorePermit {
        self.get(name).acquire_many_owned(count).await.expect("the semaphore is never closed")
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
