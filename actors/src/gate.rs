//! Pauses an actor's background work while the actor is suspended.

use std::pin::pin;
use tokio::sync::watch;

/// An actor's suspension switch. The default is never suspended. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct Gate(watch::Sender<bool>);

impl Gate {
    pub fn is_suspended(&self) -> bool {
        *self.0.borrow()
    }

    pub(crate) fn set_suspended(&self, is_suspended: bool) {
        self.0.send_replace(is_suspended);
    }

    /// Runs `work`, but does not poll it during a suspension. It keeps any lock that it holds.
    pub async fn run<T>(&self, work: impl Future<Output = T>) -> T {
        let mut work = pin!(work);
        let mut changes = self.0.subscribe();
        loop {
            let is_suspended = *changes.borrow_and_update();
            tokio::select! {
                biased;
                // Cannot fail, because `self` owns the sender.
                _ = changes.changed() => {}
                output = &mut work, if !is_suspended => return output,
            }
        }
    }
}
