//! Consistent snapshot reads, unaffected by later commits.

use crate::tables::{
    blobs, bundles, checkpoints, counts, entities, examples, exceptions, findings, hours, labels,
    ledger, meta,
};
use crate::{BundleEntry, EntityState, FindingQuery, Ledger, Result, SegmentCount};
use domain::exception::{Exception, ExceptionId, SuppressionCounts};
use domain::{Example, Finding, FindingId, HourCounts, Label};
use redb::ReadTransaction;
use std::collections::BTreeMap;

/// A snapshot of the store as of one commit. Every record is verified on read, and a damaged one
/// yields [`Error::Corrupt`](crate::Error::Corrupt).
pub struct StoreView {
    txn: ReadTransaction,
}

impl StoreView {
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
    pub fn for_each_entity(&self, workload: u32, f: impl FnMut(EntityState)) -> Result<()> {
        entities::for_each(&self.txn, workload, f)
    }

    /// Returns a page of about `bytes` bytes of a workload's entity state following `after`, and
    /// whether it is the last page.
    pub fn entities(
        &self,
        workload: u32,
        after: Option<(u8, u64)>,
        bytes: usize,
    ) -> Result<(Vec<EntityState>, bool)> {
        entities::page(&self.txn, workload, after, bytes)
    }

    pub fn finding(&self, id: FindingId) -> Result<Option<Finding>> {
        findings::get(&self.txn, id)
    }

    pub fn finding_count(&self) -> Result<u64> {
        findings::len(&self.txn)
    }

    /// Returns one page of findings, at most
    /// [`MAX_LISTED_FINDINGS`](crate::limits::MAX_LISTED_FINDINGS).
    pub fn findings(&self, query: &FindingQuery) -> Result<Vec<Finding>> {
        findings::list(&self.txn, query)
    }

    /// Calls `f` for each finding, in ID order.
    pub fn for_each_finding(&self, f: impl FnMut(Finding)) -> Result<()> {
        findings::for_each(&self.txn, f)
    }

    /// Returns up to [`MAX_PREFIX_MATCHES`](crate::limits::MAX_PREFIX_MATCHES) IDs whose
    /// hexadecimal form starts with `prefix`.
    pub fn finding_ids_with_prefix(&self, prefix: &str) -> Result<Vec<FindingId>> {
        findings::find(&self.txn, prefix)
    }

    /// Returns a finding's examples, in index order.
    pub fn examples(&self, id: FindingId) -> Result<Vec<Example>> {
        examples::get(&self.txn, id)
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
    pub fn suppressed(&self) -> Result<BTreeMap<ExceptionId, SuppressionCounts>> {
        exceptions::suppressed(&self.txn)
    }

    /// Returns a finding's counts per segment, which sum to its total count.
    pub fn counts(&self, id: FindingId) -> Result<Vec<SegmentCount>> {
        counts::get(&self.txn, id)
    }

    /// Calls `f` for each node's hourly counts from hour `from` on, in order.
    pub fn for_each_hour(&self, from: i64, f: impl FnMut(HourCounts)) -> Result<()> {
        hours::for_each(&self.txn, from, f)
    }

    /// Returns up to `limit` `(hour, node, sum of counts)` tuples following `after`. If
    /// `inclusive`, starts at `after` itself.
    pub fn hour_digests(
        &self,
        after: Option<(i64, u64)>,
        inclusive: bool,
        limit: usize,
    ) -> Result<Vec<(i64, u64, u64)>> {
        hours::digests(&self.txn, after, inclusive, limit)
    }

    /// Returns the counts that exist for the `(hour, node)` keys, up to about
    /// [`HOURS_PAGE_BYTES`](crate::limits::HOURS_PAGE_BYTES).
    pub fn hours(&self, keys: &[(i64, u64)]) -> Result<Vec<HourCounts>> {
        hours::get_many(&self.txn, keys)
    }

    /// Returns the ledger of a source.
    pub fn ledger(&self, source: &str) -> Result<Ledger> {
        ledger::get(&self.txn, source)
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

    pub fn bundle(&self, version: u64) -> Result<Option<BundleEntry>> {
        bundles::get(&self.txn, version)
    }

    /// Returns the bundle with the highest version.
    pub fn latest_bundle(&self) -> Result<Option<BundleEntry>> {
        bundles::latest(&self.txn)
    }

    /// Returns all bundles, oldest first.
    pub fn bundles(&self) -> Result<Vec<BundleEntry>> {
        bundles::all(&self.txn)
    }

    /// Returns the file's schema version.
    pub fn schema(&self) -> Result<u64> {
        meta::require(&self.txn.open_table(meta::TABLE)?, meta::SCHEMA)
    }
}
