//! The node's store, with its write operations and snapshots.

use crate::database::Database;
use crate::limits::CACHE_BYTES;
use crate::migrate::SCHEMA;
use crate::tables::{blobs, bundles, exceptions, labels};
use crate::{BundleEntry, Commit, CommitOutcome, Result, StoreView, commit};
use domain::exception::{Exception, ExceptionId};
use domain::{FindingId, Label};
use redb::{StorageBackend, WriteTransaction};
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

/// The durable state of a node, in one file. Share it by reference: readers run concurrently with
/// the single writer.
#[derive(Debug)]
pub struct Store(Database, AtomicU64);

impl Store {
    /// Opens the store at `path`, creating it and its directory if needed.
    ///
    /// # Errors
    /// See [`Database::open`].
    pub fn open(path: &Path) -> Result<Self> {
        Ok(Self(Database::open(path, &SCHEMA, CACHE_BYTES)?, AtomicU64::new(0)))
    }

    /// Opens or creates a store on any backend. See [`Database::with_backend`].
    pub fn with_backend(backend: impl StorageBackend) -> Result<Self> {
        Ok(Self(Database::with_backend(backend, &SCHEMA)?, AtomicU64::new(0)))
    }

    /// Returns how often this store has been opened, including this time. It makes identifiers
    /// unique across restarts.
    pub const fn incarnation(&self) -> u64 {
        self.0.incarnation()
    }

    /// Stores `commit` atomically. If it is durable, returns only after the data is on disk, which
    /// takes two fsyncs.
    ///
    /// # Errors
    /// After a fatal error (see [`Error::is_fatal`](crate::Error::is_fatal)), the outcome is
    /// unknown, all further writes fail, and the process must exit. After any other error, nothing
    /// was stored.
    pub fn commit(&self, commit: &Commit) -> Result<CommitOutcome> {
        let outcome = self.write(commit.durable, |txn| commit::apply(txn, commit))?;
        self.1.fetch_add(outcome.evicted, Ordering::Relaxed);
        Ok(outcome)
    }

    /// Returns the sum of [`CommitOutcome::evicted`] since the store was opened.
    pub fn evicted(&self) -> u64 {
        self.1.load(Ordering::Relaxed)
    }

    /// Makes every earlier commit durable.
    pub fn flush(&self) -> Result<()> {
        self.write(true, |_| Ok(()))
    }

    /// Stores a blob durably and returns its BLAKE3 hash.
    pub fn put_blob(&self, bytes: &[u8]) -> Result<[u8; 32]> {
        self.write(true, |txn| blobs::write(txn, bytes))
    }

    /// Durably removes a standalone blob, and returns whether it existed. The blob of a bundle is
    /// removed with the bundle.
    pub fn remove_blob(&self, hash: [u8; 32]) -> Result<bool> {
        self.write(true, |txn| blobs::remove(txn, hash))
    }

    /// Stores a bundle and its bytes atomically and durably. Sets `bundle.hash` to their BLAKE3
    /// hash and returns it.
    pub fn put_bundle(&self, mut bundle: BundleEntry, bytes: &[u8]) -> Result<[u8; 32]> {
        self.write(true, |txn| {
            bundle.hash = blobs::write(txn, bytes)?;
            bundles::write(txn, &bundle)?;
            Ok(bundle.hash)
        })
    }

    /// Removes a bundle, and its bytes unless another bundle shares them. Returns whether it
    /// existed.
    pub fn remove_bundle(&self, version: u64) -> Result<bool> {
        self.write(true, |txn| bundles::remove(txn, version))
    }

    /// Stores a label durably, replacing any earlier label of the same finding.
    ///
    /// # Errors
    /// Returns [`Error::Limit`](crate::Error::Limit) beyond
    /// [`MAX_LABELS`](crate::limits::MAX_LABELS).
    pub fn put_label(&self, label: &Label) -> Result<()> {
        self.write(true, |txn| labels::write(txn, label))
    }

    /// Durably removes a finding's label, and returns whether it existed.
    pub fn remove_label(&self, finding: FindingId) -> Result<bool> {
        self.write(true, |txn| labels::remove(txn, finding))
    }

    /// Stores an exception durably, replacing any earlier one with the same scope.
    ///
    /// # Errors
    /// Returns [`Error::Limit`](crate::Error::Limit) beyond
    /// [`MAX_EXCEPTIONS`](crate::limits::MAX_EXCEPTIONS).
    pub fn put_exception(&self, exception: &Exception) -> Result<()> {
        self.write(true, |txn| exceptions::write(txn, exception))
    }

    /// Durably removes an exception and its suppression counts, and returns whether it existed.
    pub fn remove_exception(&self, id: ExceptionId) -> Result<bool> {
        self.write(true, |txn| exceptions::remove(txn, id))
    }

    /// Returns a snapshot as of the last commit.
    pub fn view(&self) -> Result<StoreView> {
        self.0.read().map(StoreView::new)
    }

    /// Closes the file. Dropping the store does so too, but ignores errors.
    pub fn close(self) -> Result<()> {
        self.0.close()
    }

    fn write<T>(&self, durable: bool, f: impl FnOnce(&WriteTransaction) -> Result<T>) -> Result<T> {
        self.0.write(durable, f)
    }
}
