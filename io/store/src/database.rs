//! A redb file with a versioned schema, used by [`Store`](crate::Store) and by other crates.

use crate::file::{self, FileLock};
use crate::limits::CACHE_BYTES_SIMULATED;
use crate::migrate::migrate;
use crate::{Error, Result};
use redb::{Durability, ReadTransaction, ReadableDatabase, StorageBackend, WriteTransaction};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

pub use crate::migrate::{MigrationStep, Schema, raise_schema};

/// A database file locked by this process. Readers run concurrently with the single writer.
#[derive(Debug)]
pub struct Database {
    // Fields drop in order, and the file must be closed before the lock lets another process in.
    db: redb::Database,
    incarnation: u64,
    /// Set after a fatal error, after which all writes are refused.
    failed: AtomicBool,
    _lock: Option<FileLock>,
}

/// Returns the builder used for every database.
///
/// redb does not verify page checksums on reads, so they are verified on every open (0.35 s for 514
/// MiB). That also rebuilds the allocator state, so quick repair, which saves it on every commit,
/// would gain nothing.
fn builder(cache: usize) -> redb::Builder {
    let mut b = redb::Database::builder();
    b.set_cache_size(cache).set_check_integrity_on_open(true);
    b
}

impl Database {
    /// Opens the file at `path`, creating it and its directory if needed. `cache` is in bytes.
    /// Returns [`Error::InUse`] if another process has it open, [`Error::Corrupt`] if a page or
    /// record fails its checksum, and [`Error::Newer`] if a newer build wrote it.
    pub fn open(path: &Path, schema: &Schema, cache: usize) -> Result<Self> {
        Self::open_up_to(path, schema, 0, cache)
    }

    /// Like [`Self::open`], but also accepts schema numbers up to `newest`, which need no migration
    /// and are only written by [`raise_schema`].
    pub fn open_up_to(path: &Path, schema: &Schema, newest: u32, cache: usize) -> Result<Self> {
        file::create_parent_dir(path)?;
        let lock = FileLock::acquire(path)?;
        if !path.try_exists().map_err(Error::files(path))? {
            file::create(path, |new| {
                let db = builder(cache).create(new)?;
                let txn = begin(&db, true)?;
                schema.create(&txn)?;
                txn.commit()?;
                Ok(db.close()?)
            })?;
        }
        let db = builder(cache).open(path).map_err(|e| match Error::from(e) {
            Error::InUse { holder, .. } => Error::InUse { path: path.to_owned(), holder },
            other => other,
        })?;
        Self::new(db, schema, newest, Some(lock))
    }

    /// Opens or creates a database on any backend, for tests and simulations.
    ///
    /// Creation is not atomic: a power cut during it leaves a backend that cannot be opened.
    pub fn with_backend(backend: impl StorageBackend, schema: &Schema) -> Result<Self> {
        Self::with_backend_up_to(backend, schema, 0)
    }

    /// Like [`Self::with_backend`], with `newest` as in [`Self::open_up_to`].
    pub fn with_backend_up_to(
        backend: impl StorageBackend,
        schema: &Schema,
        newest: u32,
    ) -> Result<Self> {
        let db = builder(CACHE_BYTES_SIMULATED).create_with_backend(backend)?;
        Self::new(db, schema, newest, None)
    }

    fn new(
        db: redb::Database,
        schema: &Schema,
        newest: u32,
        lock: Option<FileLock>,
    ) -> Result<Self> {
        let incarnation = migrate(&db, schema, newest)?;
        Ok(Self { db, incarnation, failed: AtomicBool::new(false), _lock: lock })
    }

    /// Returns how often this database has been opened, including this time. It makes identifiers
    /// unique across restarts.
    pub const fn incarnation(&self) -> u64 {
        self.incarnation
    }

    /// Runs `f` in a transaction and commits atomically. If `durable`, returns only after the data
    /// is on disk, which takes two fsyncs. After a fatal error (see [`Error::is_fatal`]), the
    /// outcome is unknown, all further writes fail, and the process must exit. After any other
    /// error, nothing was stored.
    pub fn write<T>(
        &self,
        durable: bool,
        f: impl FnOnce(&WriteTransaction) -> Result<T>,
    ) -> Result<T> {
        if self.failed.load(Ordering::Acquire) {
            return Err(Error::Fatal(Box::new(redb::Error::PreviousIo)));
        }
        self.track_failure(begin(&self.db, durable).and_then(|txn| {
            let value = f(&txn)?;
            txn.commit()?;
            Ok(value)
        }))
    }

    /// Returns a snapshot as of the last commit.
    pub fn read(&self) -> Result<ReadTransaction> {
        self.track_failure(self.db.begin_read().map_err(Error::from))
    }

    /// Closes the file. Dropping the database does so too, but ignores errors.
    pub fn close(self) -> Result<()> {
        Ok(self.db.close()?)
    }

    /// Marks the database as failed if `result` is a fatal error.
    fn track_failure<T>(&self, result: Result<T>) -> Result<T> {
        if result.as_ref().is_err_and(Error::is_fatal) {
            self.failed.store(true, Ordering::Release);
        }
        result
    }
}

/// Starts a write transaction with two-phase commit. With one phase, a failed fsync followed by
/// more commits and a power cut can corrupt the file.
fn begin(db: &redb::Database, durable: bool) -> Result<WriteTransaction> {
    let mut txn = db.begin_write()?;
    txn.set_durability(if durable { Durability::Immediate } else { Durability::None })?;
    txn.set_two_phase_commit(true);
    Ok(txn)
}
