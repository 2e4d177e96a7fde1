//! Tracks the durable position of the local log.
//!
//! A leader replicates entries while it is still writing them, so a command waits for the slower of
//! two disks instead of both in sequence (Ongaro, "Consensus: bridging theory and practice", 2014,
//! section 10.2.1). openraft 0.9 then counts the leader toward the quorum as soon as the entry is
//! sent. To compensate, the leader does not apply, acknowledge or announce as committed any entry
//! that is not yet on its own disk. Every applied entry is therefore durable on a majority that
//! includes the leader.

use crate::consensus::types::LogId;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

#[derive(Clone, Copy, Debug)]
enum Reach {
    /// The log is durable up to this entry.
    Upto(Option<LogId>),
    /// The disk has failed, and nothing more will become durable.
    Failed,
}

/// A shared, watchable position of the last durable entry.
#[derive(Clone, Debug)]
pub(in crate::consensus) struct Stored(Arc<watch::Sender<Reach>>);

impl Stored {
    pub fn new(upto: Option<LogId>) -> Self {
        Self(Arc::new(watch::Sender::new(Reach::Upto(upto))))
    }

    fn change(&self, to: impl FnOnce(Option<LogId>) -> Option<LogId>) {
        self.0.send_if_modified(|reach| {
            let Reach::Upto(old) = *reach else { return false };
            let new = to(old);
            *reach = Reach::Upto(new);
            new != old
        });
    }

    /// Advances the position to at least `upto`.
    pub fn grow(&self, upto: Option<LogId>) {
        self.change(|old| old.max(upto));
    }

    /// Lowers the position after a truncation to `last`.
    pub fn cut(&self, last: Option<LogId>) {
        self.change(|old| old.min(last));
    }

    /// Marks the disk as failed.
    pub fn fail(&self) {
        self.0.send_replace(Reach::Failed);
    }

    pub fn failed(&self) -> bool {
        matches!(*self.0.borrow(), Reach::Failed)
    }

    /// Returns `wanted`, capped at the durable position.
    pub fn least(&self, wanted: Option<LogId>) -> Option<LogId> {
        match *self.0.borrow() {
            Reach::Upto(upto) => wanted.min(upto),
            Reach::Failed => None,
        }
    }

    /// Waits until `entry` is durable. Returns `false` if the disk fails.
    pub async fn wait(&self, entry: Option<LogId>) -> bool {
        let there = |reach: &Reach| match reach {
            Reach::Upto(upto) => *upto >= entry,
            Reach::Failed => true,
        };
        let mut changes = self.0.subscribe();
        let reach = changes.wait_for(there).await.map(|reach| *reach);
        matches!(reach, Ok(Reach::Upto(_)))
    }

    /// Like [`Self::cap`], but first waits up to `max_wait` for `wanted` to become durable.
    pub async fn least_within(&self, wanted: Option<LogId>, while_: Duration) -> Option<LogId> {
        // On timeout, report the part that is durable.
        let _ = timeout(while_, self.wait(wanted)).await;
        self.least(wanted)
    }
}
