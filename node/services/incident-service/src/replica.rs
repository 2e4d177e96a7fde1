//! A node's copy of the incident records.
//!
//! Records merge in any order. Nodes compare them by one digest per *bucket* of keys. Names under a
//! privacy *erasure* are masked before a record is stored.

use crate::limits::MAX_RECORDS_PER_MESSAGE;
use crate::local::save;
use actors::ports::ThreadMode;
use cluster::rpc;
use coordination::change_feed::ChangeFeed;
use domain::lock;
use incidents::{Record, RecordKey, Records};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard};
use store::Store;
use tokio::sync::watch;

/// The most records that wait to be sent. Any further ones reach the peers through the periodic
/// comparison of digests.
const MAX_UNSENT: usize = 20 * MAX_RECORDS_PER_MESSAGE;

/// A node's records, in memory and on disk.
pub(crate) struct Replica {
    records: Mutex<Records>,
    /// Locked only while `records` is.
    feed: Mutex<ChangeFeed<RecordKey>>,
    unsent: Mutex<Vec<Record>>,
    /// Held across a change of both the disk and `records`, so that they stay equal.
    writing: tokio::sync::Mutex<()>,
    store: Arc<Store>,
    threads: ThreadMode,
    failure: watch::Sender<Option<String>>,
}

impl Replica {
    pub(crate) fn open(store: Arc<Store>, threads: ThreadMode) -> store::Result<Self> {
        let records = Mutex::new(store.view()?.incident_records::<Record>()?.into_iter().collect());
        Ok(Self {
            records,
            feed: Mutex::default(),
            unsent: Mutex::default(),
            writing: tokio::sync::Mutex::default(),
            store,
            threads,
            failure: watch::Sender::default(),
        })
    }

    pub(crate) fn read(&self) -> MutexGuard<'_, Records> {
        lock(&self.records)
    }

    /// Returns the records that have changed since the last call or that are among `further`, with
    /// `None` for those that are gone. Also returns the digest of all records.
    pub(crate) fn take_changes(
        &self,
        mut further: BTreeSet<RecordKey>,
    ) -> (Vec<(RecordKey, Option<Record>)>, u64) {
        let records = self.read();
        further.extend(lock(&self.feed).take(records.iter().map(|(key, _)| *key)));
        let changes = further.into_iter().map(|key| (key, records.get(key).cloned()));
        (changes.collect(), records.digest())
    }

    /// Replaces the records of `removed` with `added`, in memory.
    fn change(&self, removed: &[RecordKey], added: Vec<Record>) {
        let mut records = self.read();
        let mut feed = lock(&self.feed);
        for key in removed {
            records.remove(*key);
            feed.note(*key);
        }
        for record in &added {
            feed.note(record.key());
        }
        records.merge(added);
    }

    /// Waits until a write has failed, and returns the cause.
    pub(crate) async fn failure(&self) -> String {
        let mut failure = self.failure.subscribe();
        let cause = failure.wait_for(Option::is_some).await.ok().and_then(|cause| cause.clone());
        cause.unwrap_or_default()
    }

    /// Runs a write on a blocking thread, and reports an error to [`Self::failure`].
    async fn on_disk(
        &self,
        write: impl FnOnce(&Store) -> store::Result<()> + Send + 'static,
    ) -> Result<(), rpc::Error> {
        let store = Arc::clone(&self.store);
        let result = self.threads.run_blocking(move || write(&store)).await;
        result.map_err(rpc::Error::outcome_unknown)?.map_err(|error| {
            self.failure.send_replace(Some(error.to_string()));
            rpc::Error::outcome_unknown(error)
        })
    }

    /// Merges records durably, and returns those that changed.
    async fn merge(&self, records: Vec<Record>) -> Result<Vec<Record>, rpc::Error> {
        let _writing = self.writing.lock().await;
        let erasures = self.store.erasures();
        let records =
            records.into_iter().map(|record| record.redacted(&erasures).unwrap_or(record));
        let changes = self.read().changes(records);
        if !changes.is_empty() {
            let stored = changes.clone();
            self.on_disk(move |store| save(store, &stored)).await?;
            self.change(&[], changes.clone());
        }
        Ok(changes)
    }

    /// Stores this node's own records, and queues them for the peers.
    pub(crate) async fn write(&self, records: Vec<Record>) -> Result<(), rpc::Error> {
        let changes = self.merge(records).await?;
        let mut unsent = lock(&self.unsent);
        unsent.extend(changes);
        unsent.truncate(MAX_UNSENT);
        Ok(())
    }

    /// Stores a peer's records, without passing them on.
    pub(crate) async fn receive(&self, records: Vec<Record>) -> Result<(), rpc::Error> {
        self.merge(records).await.map(drop)
    }

    pub(crate) async fn remove(&self, keys: Vec<RecordKey>) -> Result<(), rpc::Error> {
        let _writing = self.writing.lock().await;
        self.change(&keys, Vec::new());
        self.on_disk(move |store| store.remove_incident_records(&keys)).await
    }

    /// Masks the erased names in the stored comments, and returns the number that changed.
    pub(crate) async fn erase(&self) -> Result<usize, rpc::Error> {
        let _writing = self.writing.lock().await;
        let erasures = self.store.erasures();
        let masked: Vec<Record> =
            self.read().iter().filter_map(|(_, record)| record.redacted(&erasures)).collect();
        let count = masked.len();

        let stored = masked.clone();
        self.on_disk(move |store| save(store, &stored)).await?;

        // The stamp is unchanged, so a merge alone would keep the old text.
        self.change(&Vec::from_iter(masked.iter().map(Record::key)), masked);
        Ok(count)
    }

    pub(crate) fn take_unsent(&self) -> Vec<Record> {
        std::mem::take(&mut *lock(&self.unsent))
    }

    /// Returns the buckets whose digests differ.
    pub(crate) fn compare(&self, digests: &[u64]) -> Vec<u16> {
        let records = self.read();
        let pairs = (0..).zip(records.digests().iter().zip(digests));
        pairs.filter(|(_, (own, other))| own != other).map(|(bucket, _)| bucket).collect()
    }
}
