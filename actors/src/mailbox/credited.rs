//! Credit-based backpressure for an [`Inbox`]. The sender takes a credit, and handling the message
//! returns it.

use super::{Inbox, SendError};
use domain::mutants::{Mutant, is_live};
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// A credit reserved before its message exists, as a source does before it reads.
#[derive(Debug)]
#[must_use = "dropping a credit returns it unused"]
pub struct Credit<M> {
    inbox: Inbox<M>,
    permit: OwnedSemaphorePermit,
}

impl<M: Send + 'static> Credit<M> {
    /// Sends `message`, or returns it if the actor is down.
    pub fn send(self, message: M) -> Result<(), SendError<M>> {
        let sent = self.inbox.send_with(message, Some(self.permit));
        sent.map_err(|(message, _)| SendError::Down(message))
    }

    /// Sends `message`, waiting without a timeout while the actor is down.
    pub async fn send_when_up(self, mut message: M) {
        // This channel changes whenever a restarted actor connects to the inbox.
        let mut incarnations = self.inbox.target.subscribe();
        let mut permit = Some(self.permit);
        loop {
            // Before the attempt, so that a restart right after a failed send ends the wait below.
            incarnations.mark_unchanged();
            match self.inbox.send_with(message, permit) {
                Ok(()) => return,
                Err(returned) => (message, permit) = returned,
            }

            // Cannot fail, because `self.inbox` owns the sender.
            if incarnations.changed().await.is_err() {
                return;
            }
        }
    }
}

/// An actor reference with backpressure. All clones share one limit on in-flight messages.
#[derive(Debug)]
pub struct CreditedRef<M> {
    inbox: Inbox<M>,
    pool: Arc<Semaphore>,
}

impl<M> Clone for CreditedRef<M> {
    fn clone(&self) -> Self {
        Self { inbox: self.inbox.clone(), pool: Arc::clone(&self.pool) }
    }
}

impl<M: Send + 'static> CreditedRef<M> {
    pub(super) fn new(inbox: Inbox<M>, limit: usize) -> Self {
        let limit = if is_live(Mutant::QueueWithoutBound) { Semaphore::MAX_PERMITS } else { limit };
        Self { inbox, pool: Arc::new(Semaphore::new(limit)) }
    }

    /// Sends `message` if a credit is free, and otherwise returns it.
    pub fn try_send(&self, message: M) -> Result<(), SendError<M>> {
        match Arc::clone(&self.pool).try_acquire_owned() {
            Ok(permit) => Credit { inbox: self.inbox.clone(), permit }.send(message),
            Err(_) => Err(SendError::NoCredit(message)),
        }
    }

    /// Waits for a credit, for senders that pause their source until they have one. Cancel safe.
    #[expect(clippy::expect_used, reason = "nothing closes the semaphore")]
    pub async fn acquire(&self) -> Credit<M> {
        let permit = Arc::clone(&self.pool).acquire_owned().await.expect("the pool is open");
        Credit { inbox: self.inbox.clone(), permit }
    }

    /// Waits for a credit and for the actor to be up, then sends.
    pub async fn send(&self, message: M) {
        self.acquire().await.send_when_up(message).await;
    }

    /// Returns the number of credits that are free.
    pub fn available(&self) -> usize {
        self.pool.available_permits()
    }
}
