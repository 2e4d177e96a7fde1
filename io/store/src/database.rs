//! A redb file with a versioned schema, used by [`Store`](crate::Store) and by other crates.
//!
//! The vault can order a *rewrite*, which replaces the file with a copy under the current key.

use crate::file::{self, FileLock};
use crate::limits::CACHE_BYTES_SIMULATED;
use crate::migrate::migrate;
use crate::sealed_file::{DATABASE, SealedBackend, is_exposed};
use crate::{Error, Result};
use domain::MemoryBudget;
use domain::lock;
use platform::process::ProcessLocal;
use redb::{Durability, ReadableDatabase, StorageBackend, WriteTransaction};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use vault::{Copier, KeyVersion, OpenFile, Vault};

pub use crate::migrate::{MigrationStep, Schema, raise_schema};
pub use crate::snapshot::Snapshot;

/// The cache of a database while it is written or verified as a backup.
const COPY_CACHE_BYTES: usize = 16 << 20;

/// A database file locked by this process. Readers run concurrently with the single writer.
#[derive(derive_more::Debug)]
#[debug("Database({:?})", self.0.path())]
pub struct Database(Arc<Shared>);

struct Shared {
    // Fields drop in order, and the file must be closed before the lock lets another process in.
    /// `None` once the database is closed.
    current: Mutex<Option<Arc<Instance>>>,
    /// Held by a write, and by a rewrite from its snapshot to the switch.
    writer: Mutex<()>,
    schema: Schema,
    vault: Arc<Vault>,
    incarnation: u64,
    /// Set after a fatal error, after which all writes are refused.
    failed: AtomicBool,
    /// `None` on a custom backend, which has no path and is never rewritten.
    location: Option<Location>,
}

/// One file of the database. A rewrite replaces it, while snapshots continue to read it.
struct Instance {
    db: redb::Database,
    /// The version of the master key, or `None` if the file is not encrypted.
    version: Option<KeyVersion>,
}

struct Location {
    path: PathBuf,
    cache: usize,
    _lock: FileLock,
}

/// The memory budget of the process. It is global because databases are opened in many places.
static MEMORY: ProcessLocal<OnceLock<MemoryBudget>> = ProcessLocal::new(OnceLock::new);

/// Scales the caches of all databases that are opened from now on. Only the first call counts.
pub fn limit_caches(memory: MemoryBudget) {
    MEMORY.get().get_or_init(|| memory);
}

/// Returns the builder used for every database.
///
/// redb does not verify page checksums on reads, so they are verified on every open (0.35 s for 514
/// MiB). That also rebuilds the allocator state, so quick repair, which saves it on every commit,
/// would gain nothing.
fn builder(cache: usize) -> redb::Builder {
    let cache_bytes = MEMORY.get().get().map_or(cache, |memory| memory.scale(cache));

    let mut builder = redb::Database::builder();
    builder.set_cache_size(cache_bytes).set_check_integrity_on_open(true);
    builder
}

/// Checks every page of a closed database, whatever its schema. Its records stay as they are.
pub fn verify(path: &Path) -> Result<()> {
    let instance = Instance::open_existing(path, &Vault::at(path), COPY_CACHE_BYTES)?;
    Ok(instance.db.close()?)
}

impl Database {
    /// Opens the file at `path`, creating it and its directory if needed. `cache` is in bytes.
    /// A plain file is encrypted first if its vault requires that.
    ///
    /// Returns [`Error::InUse`] if another process has it open, [`Error::Corrupt`] if a page or
    /// record fails its checksum, and [`Error::Newer`] if a newer build wrote it.
    pub fn open(path: &Path, schema: &Schema, cache: usize) -> Result<Self> {
        // With 0, only the schema's own versions are accepted.
        Self::open_up_to(path, schema, 0, cache)
    }

    /// Like [`Self::open`], but also accepts schema numbers up to `newest`, which need no migration
    /// and are only written by [`raise_schema`].
    pub fn open_up_to(path: &Path, schema: &Schema, newest: u32, cache: usize) -> Result<Self> {
        file::create_parent_dir(path)?;
        let location = Location { path: path.to_owned(), cache, _lock: FileLock::acquire(path)? };
        let vault = Vault::at(path);

        file::remove_unfinished(path)?;
        if !path.try_exists().map_err(Error::files(path))? {
            file::create(path, |temporary| {
                let empty = Instance::create(temporary, &vault, cache, |txn| schema.create(txn))?;
                Ok(empty.db.close()?)
            })?;
        }

        let instance = Instance::open_existing(path, &vault, cache)?;
        let is_exposed = is_exposed(instance.version, &vault.policy());
        let database = Self::new(instance, schema, newest, vault, Some(location))?;
        if is_exposed {
            database.0.replace_file().map_err(|error| match error {
                Error::Corrupt { .. } => error,
                _ => Error::not_encrypted(path, error),
            })?;
        }
        database.0.vault.register(Arc::<Shared>::downgrade(&database.0));
        Ok(database)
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
        Self::new(Instance { db, version: None }, schema, newest, Vault::without_keys(), None)
    }

    fn new(
        instance: Instance,
        schema: &Schema,
        newest: u32,
        vault: Arc<Vault>,
        location: Option<Location>,
    ) -> Result<Self> {
        Ok(Self(Arc::new(Shared {
            incarnation: migrate(&instance.db, schema, newest)?,
            current: Mutex::new(Some(Arc::new(instance))),
            writer: Mutex::default(),
            schema: *schema,
            vault,
            failed: AtomicBool::new(false),
            location,
        })))
    }

    /// Returns how often this database has been opened, including this time. It makes identifiers
    /// unique across restarts.
    pub fn incarnation(&self) -> u64 {
        self.0.incarnation
    }

    /// Runs `f` in a transaction and commits atomically. Returns only after the data is on disk,
    /// which takes two fsyncs. After a fatal error (see [`Error::is_fatal`]), the outcome is
    /// unknown, all further writes fail, and the process must exit. After any other error, nothing
    /// was stored.
    pub fn write<T>(&self, f: impl FnOnce(&WriteTransaction) -> Result<T>) -> Result<T> {
        self.write_with(Durability::Immediate, f)
    }

    /// Like [`Self::write`], but a crash before the next durable write may lose the transaction.
    pub fn write_unsynced<T>(&self, f: impl FnOnce(&WriteTransaction) -> Result<T>) -> Result<T> {
        self.write_with(Durability::None, f)
    }

    pub(crate) fn write_with<T>(
        &self,
        durability: Durability,
        f: impl FnOnce(&WriteTransaction) -> Result<T>,
    ) -> Result<T> {
        let _writer = lock(&self.0.writer);
        let instance = self.0.writable()?;

        let result = begin(&instance.db, durability).and_then(|txn| {
            let value = f(&txn)?;
            txn.commit()?;
            Ok(value)
        });
        self.track_failure(result)
    }

    /// Returns a snapshot as of the last commit.
    pub fn read(&self) -> Result<Snapshot> {
        let instance = self.0.instance()?;
        let txn = self.track_failure(instance.db.begin_read().map_err(Error::from))?;
        Ok(Snapshot { txn, _file: instance })
    }

    /// Closes the file. Dropping the database does so too, but ignores errors.
    pub fn close(self) -> Result<()> {
        let _writer = lock(&self.0.writer);
        // While a snapshot still reads the file, that closes it instead.
        let instance = lock(&self.0.current).take().and_then(Arc::into_inner);
        if let Some(instance) = instance {
            instance.db.close()?;
        }
        Ok(())
    }

    /// Marks the database as failed if `result` is a fatal error.
    fn track_failure<T>(&self, result: Result<T>) -> Result<T> {
        if result.as_ref().is_err_and(Error::is_fatal) {
            self.0.failed.store(true, Ordering::Release);
        }
        result
    }
}

impl Instance {
    fn open(file: SealedBackend, cache: usize) -> Result<Self> {
        Ok(Self { version: file.version(), db: builder(cache).create_with_backend(file)? })
    }

    fn open_existing(path: &Path, vault: &Vault, cache: usize) -> Result<Self> {
        let file = SealedBackend::open(path, &vault.policy(), DATABASE)?;
        // Creation is atomic, so an empty file has lost its data. redb would silently initialize
        // it.
        if file.len().map_err(|error| Error::files(path)(error.into()))? == 0 {
            return Err(Error::Corrupt { detail: format!("{} is empty", path.display()) });
        }

        // redb's error lacks the path.
        Self::open(file, cache).map_err(|error| match error {
            Error::InUse { holder, .. } => Error::InUse { path: path.to_owned(), holder },
            other => other,
        })
    }

    fn create(
        path: &Path,
        vault: &Vault,
        cache: usize,
        fill: impl FnOnce(&WriteTransaction) -> Result<()>,
    ) -> Result<Self> {
        let instance = Self::open(SealedBackend::create(path, &vault.policy(), DATABASE)?, cache)?;

        let txn = begin(&instance.db, Durability::Immediate)?;
        fill(&txn)?;
        txn.commit()?;
        Ok(instance)
    }
}

impl Shared {
    fn instance(&self) -> Result<Arc<Instance>> {
        lock(&self.current).clone().ok_or_else(|| redb::Error::DatabaseClosed.into())
    }

    fn writable(&self) -> Result<Arc<Instance>> {
        if self.failed.load(Ordering::Acquire) {
            return Err(Error::Fatal(Box::new(redb::Error::PreviousIo)));
        }
        self.instance()
    }

    /// Atomically replaces the file with a copy, which is sealed as the vault now requires and has
    /// no traces of deleted records. Writes wait until it is done.
    fn replace_file(&self) -> Result<()> {
        let Some(Location { path, cache, .. }) = &self.location else { return Ok(()) };
        let writer = lock(&self.writer);
        let old = self.writable()?;

        let copy = |to: &WriteTransaction| self.schema.copy(&old.db.begin_read()?, to);
        let new = file::prepare(path, |new| Instance::create(new, &self.vault, *cache, copy))?;

        if let Err(error) = file::install(path) {
            // It is unknown which of the two files a restart will find.
            self.failed.store(true, Ordering::Release);
            return Err(error);
        }
        *lock(&self.current) = Some(Arc::new(new));
        // Let writes continue before `old` is dropped, because closing its file takes a while.
        drop(writer);
        Ok(())
    }
}

impl OpenFile for Shared {
    fn path(&self) -> &Path {
        self.location.as_ref().map_or(Path::new(""), |location| &location.path)
    }

    fn version(&self) -> Option<KeyVersion> {
        lock(&self.current).as_ref()?.version
    }

    fn rewrite(&self) -> std::io::Result<()> {
        self.replace_file().map_err(std::io::Error::other)
    }

    fn freeze(&self, meanwhile: &mut dyn FnMut()) -> std::io::Result<Copier> {
        let _writer = lock(&self.writer);
        meanwhile();
        let instance = self.writable().map_err(std::io::Error::other)?;
        let frozen = instance.db.begin_read().map_err(std::io::Error::other)?;

        let schema = self.schema;
        let vault = Arc::clone(&self.vault);
        let copy = move |path: &Path| -> Result<()> {
            // The transaction needs its file to stay open.
            let _source = instance;
            let new =
                Instance::create(path, &vault, COPY_CACHE_BYTES, |to| schema.copy(&frozen, to))?;
            Ok(new.db.close()?)
        };
        Ok(Box::new(move |path| copy(path).map_err(std::io::Error::other)))
    }
}

/// Starts a write transaction with two-phase commit. With one phase, a failed fsync followed by
/// more commits and a power cut can corrupt the file.
fn begin(db: &redb::Database, durability: Durability) -> Result<WriteTransaction> {
    let mut txn = db.begin_write()?;
    txn.set_durability(durability)?;
    txn.set_two_phase_commit(true);
    Ok(txn)
}
