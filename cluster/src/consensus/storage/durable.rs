//! Tracks the durable position of the local log.
//!
//! A leader replicates entries while it is still writing them, so a command waits for the slower of
//! two disks instead of both in sequence (Ongaro, "Consensus: bridging theory and practice", 2014,
//! section 10.2.1). An entry can therefore be committed before it is on this node's disk. The node
//! applies it only afterwards, so that a checkpoint is never ahead of the log.
//!
//! A log ID of `None` stands for the empty log, and sorts before every entry.

use crate::consensus::types::LogId;
use std::sync::Arc;
use tokio::sync::watch;

#[derive(Clone, Copy, Debug)]
enum Position {
    /// The log is durable up to this entry.
    Upto(Option<LogId>),
    /// The disk has failed, and nothing more will become durable.
    Failed,
}

/// A shared, watchable position of the last durable entry.
#[derive(Clone, Debug)]
pub(super) struct DurableLogId(Arc<watch::Sender<Position>>);

impl DurableLogId {
    pub fn new(upto: Option<LogId>) -> Self {
        Self(Arc::new(watch::Sender::new(Position::Upto(upto))))
    }

    fn change(&self, to: impl FnOnce(Option<LogId>) -> Option<LogId>) {
        self.0.send_if_modified(|position| {
            let Position::Upto(old) = *position else { return false };
            let new = to(old);
            *position = Position::Upto(new);
            new != old
        });
    }

    pub fn advance(&self, upto: Option<LogId>) {
        self.change(|old| old.max(upto));
    }

    /// Lowers the position after a truncation to `last`.
    pub fn truncate(&self, last: Option<LogId>) {
        self.change(|old| old.min(last));
    }

    pub fn fail(&self) {
        self.0.send_replace(Position::Failed);
    }

    pub fn has_failed(&self) -> bool {
        matches!(*self.0.borrow(), Position::Failed)
    }

    /// Waits until `entry` is durable. Returns `false` if the disk fails.
    pub async fn wait(&self, entry: Option<LogId>) -> bool {
        let is_settled = |position: &Position| match position {
            Position::Upto(upto) => *upto >= entry,
            Position::Failed => true,
        };
        let mut changes = self.0.subscribe();
        let position = changes.wait_for(is_settled).await.map(|position| *position);
        matches!(position, Ok(Position::Upto(_)))
    }
}
