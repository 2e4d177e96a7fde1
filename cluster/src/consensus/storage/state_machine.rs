//! The openraft state machine: the control log in memory, with checkpoints on disk.
//!
//! A *checkpoint* shortens the replay at startup, and lets the log be purged up to it. A *snapshot*
//! has the same content, and is what Raft sends to lagging followers. The *observer* is a hook with
//! which simulations check what a node applies.

use super::durable::DurableLogId;
use super::state_disk::{Checkpoint, StateDisk};
use super::worker::Worker;
use super::{Closed, FatalHandler, RaftObserver, storage_error};
use crate::consensus::types::{
    Batch, Entry, LogId, Replies, Snapshot, SnapshotMeta, StoredMembership, Types,
};
use coordination::control_log::{self, ControlLog};
use domain::mutants::{Mutant, is_live};
use futures_util::{Stream, TryStreamExt as _};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend, RaftSnapshotBuilder};
use std::io;
use std::sync::{Arc, OnceLock, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use tokio::sync::watch;

/// The control log and its position in the Raft log.
#[derive(Clone, Debug, Default)]
pub(in crate::consensus) struct AppliedState {
    pub log: ControlLog,
    pub last: Option<LogId>,
    membership: StoredMembership,
}

/// The number of entries in the checkpoint, or `None` after a disk failure.
pub(in crate::consensus) type CheckpointedCount = Option<u64>;

struct Shared {
    applied: RwLock<AppliedState>,
    index: watch::Sender<u64>,
    /// The last applied index for which [`is_watched`] holds.
    watched: watch::Sender<u64>,
    durable: watch::Sender<CheckpointedCount>,
    disk: Worker<StateDisk>,
    /// The log's durable position, beyond which nothing is applied. `None` in openraft's test
    /// suite, which applies entries without appending them.
    durable_log: Option<DurableLogId>,
    observer: OnceLock<Arc<dyn RaftObserver>>,
    fatal: FatalHandler,
}

/// A shared handle that applies entries and builds snapshots.
#[derive(Clone)]
pub(in crate::consensus) struct StateMachine {
    shared: Arc<Shared>,
}

fn entry_count(last: Option<LogId>) -> u64 {
    last.map_or(0, |id| id.index + 1)
}

/// Decodes a checkpoint's control log. A node without a checkpoint passes no bytes.
fn decode(bytes: &[u8]) -> store::Result<ControlLog> {
    if bytes.is_empty() {
        return Ok(ControlLog::default());
    }
    ControlLog::decode(bytes).map_err(|control_log::Error::Codec(error)| {
        store::Error::undecodable("the control log", &error)
    })
}

impl StateMachine {
    pub(super) fn load(
        disk: Worker<StateDisk>,
        durable_log: Option<DurableLogId>,
        fatal: FatalHandler,
    ) -> store::Result<Self> {
        let Checkpoint { last, membership, log } = disk.disk().checkpoint()?.unwrap_or_default();
        let applied = AppliedState { log: decode(&log)?, last, membership };
        let shared = Arc::new(Shared {
            index: watch::Sender::new(last.map_or(0, |id| id.index)),
            watched: watch::Sender::new(0),
            durable: watch::Sender::new(Some(entry_count(last))),
            applied: RwLock::new(applied),
            disk,
            durable_log,
            observer: OnceLock::new(),
            fatal,
        });
        Ok(Self { shared })
    }

    /// Sets the observer. Only the first call has an effect.
    pub fn set_observer(&self, observer: Arc<dyn RaftObserver>) {
        let _ = self.shared.observer.set(observer);
    }

    pub fn observer(&self) -> Option<Arc<dyn RaftObserver>> {
        self.shared.observer.get().cloned()
    }

    /// Subscribes to the number of checkpointed entries.
    pub fn durable(&self) -> watch::Receiver<CheckpointedCount> {
        self.shared.durable.subscribe()
    }

    /// Subscribes to the index of the last applied entry.
    pub fn index(&self) -> watch::Receiver<u64> {
        self.shared.index.subscribe()
    }

    /// Subscribes to the last applied index with a watched command.
    pub fn watched(&self) -> watch::Receiver<u64> {
        self.shared.watched.subscribe()
    }

    /// Locks the applied state for reading. The guard blocks the state machine, so hold it briefly.
    pub fn read(&self) -> RwLockReadGuard<'_, AppliedState> {
        // Only a panic while applying poisons the lock, and then openraft has stopped.
        self.shared.applied.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, AppliedState> {
        self.shared.applied.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// Checkpoints the applied state if it has advanced.
    pub async fn checkpoint(&self) -> io::Result<()> {
        if Some(entry_count(self.read().last)) <= *self.shared.durable.borrow() {
            return Ok(());
        }
        let state = self.capture()?;
        self.store(state, None).await
    }

    /// Encodes the applied state in memory, for `store` to write.
    fn capture(&self) -> io::Result<Checkpoint> {
        let applied = self.read();
        let log = applied.log.encode().map_err(|e| storage_error(&e))?;
        Ok(Checkpoint { last: applied.last, membership: applied.membership.clone(), log })
    }

    /// Writes a checkpoint, optionally also as the snapshot, and publishes its position.
    async fn store(&self, state: Checkpoint, snapshot: Option<SnapshotMeta>) -> io::Result<()> {
        let reached = entry_count(state.last);
        let level = self.read().log.level();

        let job = move |disk: &StateDisk| disk.store(&state, level, snapshot.as_ref());
        let stored = self.shared.disk.run(job).await.map_err(|e| storage_error(&e))?;
        if let Err(error) = stored {
            // Wake the waiters, which would otherwise hang.
            self.shared.durable.send_replace(None);
            return Err(self.shared.fatal.abort(&error));
        }

        self.shared.durable.send_if_modified(|known| {
            let advanced = known.is_some_and(|count| reached > count);
            if advanced {
                *known = Some(reached);
            }
            advanced
        });
        Ok(())
    }
}

/// Returns whether an entry should wake the tasks that watch members, owners and models. A blank
/// entry marks a new leader.
fn is_watched(entry: &Entry) -> bool {
    match &entry.payload {
        EntryPayload::Normal(batch) => batch.0.iter().any(|request| request.command.is_watched()),
        EntryPayload::Blank | EntryPayload::Membership(_) => true,
    }
}

impl AppliedState {
    fn apply(&mut self, entry: Entry, observer: Option<&Arc<dyn RaftObserver>>) -> Replies {
        let index = entry.log_id.index;
        self.last = Some(entry.log_id);

        let (requests, replies): (Batch, Replies) = match entry.payload {
            EntryPayload::Blank => Default::default(),
            EntryPayload::Normal(batch) => {
                let replies =
                    batch.0.iter().map(|request| self.log.apply(index, request)).collect();
                (batch, replies)
            }
            EntryPayload::Membership(members) => {
                self.membership = StoredMembership::new(Some(entry.log_id), members);
                Default::default()
            }
        };

        if let Some(observer) = observer {
            observer.on_applied(index, &requests.0, &replies, &self.log);
        }
        replies
    }
}

impl RaftSnapshotBuilder<Types> for StateMachine {
    type SnapshotData = Vec<u8>;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let state = self.capture()?;
        let meta =
            SnapshotMeta { last_log_id: state.last, last_membership: state.membership.clone() };

        let snapshot = state.log.clone();
        self.store(state, Some(meta.clone())).await?;
        Ok(Snapshot { meta, snapshot })
    }
}

impl RaftStateMachine<Types> for StateMachine {
    type SnapshotData = Vec<u8>;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        let applied = self.read();
        Ok((applied.last, applied.membership.clone()))
    }

    async fn apply<S>(&mut self, entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + OptionalSend,
    {
        let (entries, responders): (Vec<Entry>, Vec<_>) = entries.try_collect().await?;

        // Entries can be committed before they are on this node's disk, so wait for it.
        if let Some(durable_log) = &self.shared.durable_log
            && !is_live(Mutant::AppliedBeforeStored)
            && !durable_log.wait(entries.last().map(|entry| entry.log_id)).await
        {
            return Err(storage_error(&Closed));
        }

        let watched =
            entries.iter().rev().find(|entry| is_watched(entry)).map(|entry| entry.log_id.index);
        let (replies, last) = {
            let mut applied = self.write();
            let observer = self.shared.observer.get();
            let replies: Vec<_> =
                entries.into_iter().map(|entry| applied.apply(entry, observer)).collect();
            (replies, applied.last)
        };

        self.shared.index.send_replace(last.map_or(0, |id| id.index));
        if let Some(index) = watched {
            self.shared.watched.send_replace(index);
        }

        for (responder, replies) in responders.into_iter().zip(replies) {
            if let Some(responder) = responder {
                responder.send(replies);
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, bytes: Vec<u8>) -> io::Result<()> {
        let log = decode(&bytes).map_err(|e| storage_error(&e))?;
        let last = meta.last_log_id;
        let membership = meta.last_membership.clone();
        let state = Checkpoint { last, membership: membership.clone(), log: bytes };

        let index = last.map_or(0, |id| id.index);
        if let Some(observer) = self.shared.observer.get() {
            observer.on_snapshot_installed(index, &log);
        }

        // Update memory first, so that a concurrent checkpoint captures the new state.
        *self.write() = AppliedState { log, last, membership };
        self.store(state, Some(meta.clone())).await?;
        self.shared.index.send_replace(index);
        self.shared.watched.send_replace(index);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        let read =
            self.shared.disk.run(StateDisk::snapshot).await.map_err(|e| storage_error(&e))?;
        let found = read.map_err(|e| self.shared.fatal.abort(&e))?;
        Ok(found.map(|(meta, snapshot)| Snapshot { meta, snapshot }))
    }
}
