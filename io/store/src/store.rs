//! The node's store, with its write operations and snapshots.

use crate::database::Database;
use crate::limits::CACHE_BYTES;
use crate::migrate::SCHEMA;
use crate::tables::{blobs, bundles, exceptions, incidents, labels};
use crate::{BundleEntry, Commit, CommitOutcome, Result, StoreView, commit, erase};
use domain::exception::{Exception, ExceptionId};
use domain::{FindingId, Label, lock};
use erasure::Erasures;
use redb::{Durability, StorageBackend};
use serde::Serialize;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use vault::{Content, Policy, Vault};

/// The durable state of a node, in one file. Readers run concurrently with the single writer.
#[derive(Debug)]
pub struct Store {
    db: Database,
    evicted: AtomicU64,
    erasures: Mutex<Arc<Erasures>>,
}

/// Removes the blobs' own encryption, which would keep needing its master key after a rotation.
/// Does nothing unless `policy` encrypts the whole database.
fn unseal_blobs(db: &Database, policy: &Policy) -> Result<()> {
    if policy.version(Content::Secret).is_none() {
        return Ok(());
    }

    let all = blobs::list_sealed(&*db.read()?)?;
    for (hash, sealed) in all {
        db.write(|txn| blobs::unseal(txn, hash, sealed, policy))?;
    }
    Ok(())
}

impl Store {
    /// Opens the store at `path`, creating it and its directory if needed.
    pub fn open(path: &Path) -> Result<Self> {
        let db = Database::open(path, &SCHEMA, CACHE_BYTES)?;
        unseal_blobs(&db, &Vault::at(path).policy())?;
        Ok(Self::new(db))
    }

    /// Opens or creates a store on any backend. See [`Database::with_backend`].
    pub fn with_backend(backend: impl StorageBackend) -> Result<Self> {
        Database::with_backend(backend, &SCHEMA).map(Self::new)
    }

    fn new(db: Database) -> Self {
        Self { db, evicted: AtomicU64::new(0), erasures: Mutex::default() }
    }

    /// Sets the privacy filter, which removes erased subjects from all that is written from now on.
    pub fn set_erasures(&self, erasures: Arc<Erasures>) {
        *lock(&self.erasures) = erasures;
    }

    pub fn erasures(&self) -> Arc<Erasures> {
        Arc::clone(&lock(&self.erasures))
    }

    /// Applies the filter to all that is stored, and returns the number of records that changed.
    /// Their bytes remain in the file until the vault rewrites it.
    pub fn erase(&self) -> Result<usize> {
        // A write that began before the filter was set must be in the snapshot.
        self.flush()?;

        let erasures = self.erasures();
        let covered = erase::Covered::find(&self.view()?, &erasures)?;
        self.db.write(|txn| covered.remove(txn, &erasures))
    }

    /// Returns how often the store has been opened, including this time.
    pub fn incarnation(&self) -> u64 {
        self.db.incarnation()
    }

    /// Stores `commit` atomically. See [`Database::write`] for durability and failures.
    pub fn commit(&self, commit: &Commit) -> Result<CommitOutcome> {
        let durability = if commit.durable { Durability::Immediate } else { Durability::None };
        let outcome = self.db.write_with(durability, |txn| {
            commit::apply(txn, &erase::filter(&self.erasures(), commit))
        })?;
        self.evicted.fetch_add(outcome.evicted, Ordering::Relaxed);
        Ok(outcome)
    }

    /// Returns the sum of [`CommitOutcome::evicted`] since the store was opened.
    pub fn evicted(&self) -> u64 {
        self.evicted.load(Ordering::Relaxed)
    }

    /// Makes every earlier commit durable.
    pub fn flush(&self) -> Result<()> {
        self.db.write(|_| Ok(()))
    }

    /// Stores a blob durably and returns its BLAKE3 hash.
    pub fn put_blob(&self, bytes: &[u8]) -> Result<[u8; 32]> {
        self.db.write(|txn| blobs::write(txn, bytes))
    }

    /// Durably removes a blob that belongs to no bundle, and returns whether it existed.
    pub fn remove_blob(&self, hash: [u8; 32]) -> Result<bool> {
        self.db.write(|txn| blobs::remove(txn, hash))
    }

    /// Stores a bundle and its bytes atomically and durably. Sets and returns `bundle.hash`.
    pub fn put_bundle(&self, mut bundle: BundleEntry, bytes: &[u8]) -> Result<[u8; 32]> {
        self.db.write(|txn| {
            bundle.hash = blobs::write(txn, bytes)?;
            bundles::write(txn, &bundle)?;
            Ok(bundle.hash)
        })
    }

    /// Removes a bundle, and its bytes unless another shares them. Returns whether it existed.
    pub fn remove_bundle(&self, version: u64) -> Result<bool> {
        self.db.write(|txn| bundles::remove(txn, version))
    }

    /// Stores a label durably, replacing any earlier label of the same finding. Returns
    /// [`Error::Limit`](crate::Error::Limit) beyond [`MAX_LABELS`](crate::limits::MAX_LABELS).
    pub fn put_label(&self, label: &Label) -> Result<()> {
        self.db.write(|txn| {
            let mut label = label.clone();
            self.erasures().filter_label(&mut label);
            labels::write(txn, &label)
        })
    }

    /// Durably removes a finding's label, and returns whether it existed.
    pub fn remove_label(&self, finding: FindingId) -> Result<bool> {
        self.db.write(|txn| labels::remove(txn, finding))
    }

    /// Stores an exception durably, replacing any earlier one with the same scope. Returns
    /// [`Error::Limit`](crate::Error::Limit) beyond
    /// [`MAX_EXCEPTIONS`](crate::limits::MAX_EXCEPTIONS).
    pub fn put_exception(&self, exception: &Exception) -> Result<()> {
        self.db.write(|txn| exceptions::write(txn, exception))
    }

    /// Durably removes an exception and its suppression counts, and returns whether it existed.
    pub fn remove_exception(&self, id: ExceptionId) -> Result<bool> {
        self.db.write(|txn| exceptions::remove(txn, id))
    }

    /// Shrinks, and later deletes, the ledgers of sources that have ended. Call it regularly.
    pub fn expire_ledgers(&self, now: domain::Timestamp) -> Result<()> {
        /// Other writes get their turn after this many sources.
        const SOURCES_PER_WRITE: usize = 64;

        let view = self.view()?;
        for sources in view.ledger_sources()?.chunks(SOURCES_PER_WRITE) {
            self.db
                .write_unsynced(|txn| crate::tables::ledger::expire(txn, &view, sources, now))?;
        }
        Ok(())
    }

    /// Stores records of incidents durably, replacing those with the same keys.
    pub fn put_incident_records<'a, T: Serialize + 'a>(
        &self,
        records: impl Iterator<Item = (u128, &'a T)>,
    ) -> Result<()> {
        self.db.write(|txn| incidents::write(txn, incidents::TABLE, records))
    }

    /// Removes obsolete records of incidents without an fsync, so a crash may bring them back.
    pub fn remove_incident_records(&self, keys: &[u128]) -> Result<()> {
        if keys.is_empty() {
            return Ok(());
        }
        self.db.write_unsynced(|txn| incidents::remove(txn, incidents::TABLE, keys.iter().copied()))
    }

    /// Stores the triage state of findings durably, with the evidence that it is based on.
    pub fn put_triage_states(
        &self,
        states: &BTreeMap<FindingId, impl Serialize>,
        evidence: &BTreeMap<FindingId, impl Serialize>,
    ) -> Result<()> {
        if states.is_empty() {
            return Ok(());
        }

        let states = states.iter().map(|(id, state)| (id.0, state));
        let evidence = evidence.iter().map(|(id, seen)| (id.0, seen));
        self.db.write(|txn| {
            incidents::write(txn, incidents::TRIAGE, states)?;
            incidents::write(txn, incidents::REVIEWED, evidence)
        })
    }

    /// Returns a snapshot as of the last commit.
    pub fn view(&self) -> Result<StoreView> {
        self.db.read().map(|txn| StoreView { txn })
    }

    /// Closes the file. Dropping the store does so too, but ignores errors.
    pub fn close(self) -> Result<()> {
        self.db.close()
    }
}
