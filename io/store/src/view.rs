//! Consistent snapshot reads, unaffected by later commits.

use crate::tables::{
    blobs, bundles, checkpoints, counts, entities, examples, exceptions, hours, labels, ledger,
    meta, threats,
};
use crate::{Bundle, Count, EntityState, Ledger, Query, Result};
use redb::ReadTransaction;
use std::collections::BTreeMap;
use threat::exception::{Exception, ExceptionId, Hidden};
use threat::{Example, HourCounts, Label, Threat, ThreatId};

/// A snapshot of the store as of one commit. Every record is verified on read, and a damaged one
/// yields [`Error::Corrupt`](crate::Error::Corrupt).
pub struct View {
    txn: ReadTransaction,
}

impl View {
    pub(crate) const fn new(txn: ReadTransaction) -> Self {
        Self { txn }
    }

    pub fn checkpoint(&self, name: &str) -> Result<Option<Vec<u8>>> {
        checkpoints::get(&self.txn, name)
    }

    /// Returns the sorted names of the checkpoints that start with `prefix`.
    pub fn checkpoint_names(&self, prefix: &str) -> Result<Vec<String>> {
        checkpoints::names(&self.txn, prefix)
    }

    /// Calls `f` for each entity state entry of a workload, ordered by kind and key.
    pub fn each_entity(&self, workload: u32, f: impl FnMut(EntityState)) -> Result<()> {
        entities::each(&self.txn, workload, f)
    }

    /// Returns a page of about `bytes` bytes of a workload's entity state following `after`, and
    /// whether it is the last page.
    pub fn entities(
        &self,
        workload: u32,
        after: Option<(u8, u64)>,
        bytes: usize,
    ) -> Result<(Vec<EntityState>, bool)> {
        entities::some(&self.txn, workload, after, bytes)
    }

    pub fn threat(&self, id: ThreatId) -> Result<Option<Threat>> {
        threats::get(&self.txn, id)
    }

    pub fn threat_count(&self) -> Result<u64> {
        threats::len(&self.txn)
    }

    /// Returns one page of findings, at most
    /// [`MAX_LISTED_FINDINGS`](crate::limits::MAX_LISTED_FINDINGS).
    pub fn threats(&self, query: &Query) -> Result<Vec<Threat>> {
        threats::list(&self.txn, query)
    }

    /// Calls `f` for each finding, in ID order.
    pub fn each_threat(&self, f: impl FnMut(Threat)) -> Result<()> {
        threats::each(&self.txn, f)
    }

    /// Returns up to [`MAX_PREFIX_MATCHES`](crate::limits::MAX_PREFIX_MATCHES) IDs whose
    /// hexadecimal form starts with `prefix`.
    pub fn find_threats(&self, prefix: &str) -> Result<Vec<ThreatId>> {
        threats::find(&self.txn, prefix)
    }

    /// Returns a finding's examples, in index order.
    pub fn examples(&self, id: ThreatId) -> Result<Vec<Example>> {
        examples::of(&self.txn, id)
    }

    /// Returns all labels, ordered by finding ID.
    pub fn labels(&self) -> Result<Vec<Label>> {
        labels::all(&self.txn)
    }

    /// Returns all exceptions, ordered by ID.
    pub fn exceptions(&self) -> Result<Vec<Exception>> {
        exceptions::all(&self.txn)
    }

    /// Returns the suppression counts of each exception.
    pub fn hidden(&self) -> Result<BTreeMap<ExceptionId, Hidden>> {
        exceptions::hidden(&self.txn)
    }

    /// Returns a finding's counts per segment, which sum to its total count.
    pub fn counts(&self, id: ThreatId) -> Result<Vec<Count>> {
        counts::of(&self.txn, id)
    }

    /// Calls `f` for each node's hourly counts from hour `from` on, in order.
    pub fn each_hour(&self, from: i64, f: impl FnMut(HourCounts)) -> Result<()> {
        hours::each(&self.txn, from, f)
    }

    /// Returns up to `limit` `(hour, node, sum of counts)` tuples following `after`. If
    /// `inclusive`, starts at `after` itself.
    pub fn hour_heads(
        &self,
        after: Option<(i64, u64)>,
        with: bool,
        most: usize,
    ) -> Result<Vec<(i64, u64, u64)>> {
        hours::heads(&self.txn, after, with, most)
    }

    /// Returns the counts that exist for the `(hour, node)` keys, up to about
    /// [`HOURS_PAGE_BYTES`](crate::limits::HOURS_PAGE_BYTES).
    pub fn hours(&self, of: &[(i64, u64)]) -> Result<Vec<HourCounts>> {
        hours::some(&self.txn, of)
    }

    /// Returns the ledger of a source.
    pub fn ledger(&self, source: &str) -> Result<Ledger> {
        ledger::of(&self.txn, source)
    }

    /// Returns the sorted names of the sources in the ledger.
    pub fn ledger_sources(&self) -> Result<Vec<String>> {
        ledger::sources(&self.txn)
    }

    /// Returns the end of a source's accounted range, or 0 for an unknown source.
    pub fn ledger_end(&self, source: &str) -> Result<u64> {
        ledger::end(&self.txn, source)
    }

    /// Returns a blob after verifying its BLAKE3 hash.
    pub fn blob(&self, hash: [u8; 32]) -> Result<Option<Vec<u8>>> {
        blobs::get(&self.txn, hash)
    }

    pub fn bundle(&self, version: u64) -> Result<Option<Bundle>> {
        bundles::get(&self.txn, version)
    }

    /// Returns the bundle with the highest version.
    pub fn latest_bundle(&self) -> Result<Option<Bundle>> {
        bundles::latest(&self.txn)
    }

    /// Returns all bundles, oldest first.
    pub fn bundles(&self) -> Result<Vec<Bundle>> {
        bundles::all(&self.txn)
    }

    /// Returns the file's schema version.
    pub fn schema(&self) -> Result<u64> {
        meta::need(&self.txn.open_table(meta::TABLE)?, meta::SCHEMA)
    }
}
