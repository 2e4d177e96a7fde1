//! The single write path, which applies all changes of a batch in one transaction.
//!
//! After a crash, a batch may be *replayed* (read and committed again), and must not count twice. A
//! *segment* here is one file of a source.

use crate::limits::{MAX_FINDINGS, MAX_HIT_LISTS, MAX_MATCHES};
use crate::tables::{
    checkpoints, counts, entities, examples, exceptions, filings, findings, hits, hours, incidents,
    ledger, matches,
};
use crate::{EntityState, EntityStateId, HitList, LedgerEntry, Result, SegmentCount};
use domain::exception::{ExceptionId, SuppressionCounts};
use domain::timeline::Match;
use domain::{Example, Filings, Finding, FindingId, HourCounts};
use redb::WriteTransaction;
use std::collections::BTreeMap;

/// The changes of one or more batches, which are stored atomically.
#[derive(Clone, Debug, Default)]
pub struct Commit {
    /// Source positions and actor state, by name.
    pub checkpoints: Vec<(String, Vec<u8>)>,
    /// Checkpoints to delete, before `checkpoints` are written.
    pub remove_checkpoints: Vec<String>,
    /// One entry per batch, in source order.
    pub ledger: Vec<LedgerEntry>,
    /// The full state of changed findings. Beyond [`MAX_FINDINGS`], the least recent are evicted.
    pub findings: Vec<Finding>,
    /// The per-segment counts of these findings. Only a count with a greater offset is stored.
    pub counts: Vec<SegmentCount>,
    /// Examples by finding and index, which must be below
    /// [`MAX_FINDING_EXAMPLES`](domain::limits::MAX_FINDING_EXAMPLES).
    pub examples: Vec<(FindingId, u32, Example)>,
    /// Settled findings, whose examples are compressed. Releases up to 0.3.0 cannot read those.
    pub pack_examples: Vec<FindingId>,
    /// Events for the timelines of findings. Beyond [`MAX_MATCHES`], the oldest are evicted.
    pub matches: Vec<Match>,
    /// The offsets that findings have counted. Beyond [`MAX_HIT_LISTS`], the oldest are evicted.
    pub hits: Vec<HitList>,
    /// Filings, which are merged into the stored ones.
    pub filings: Filings,
    /// Filings to delete, of findings that were replicated from other nodes.
    pub remove_filings: Vec<FindingId>,
    /// Findings to delete with everything that belongs to them, before the others are written.
    pub remove_findings: Vec<FindingId>,
    /// Entity state entries, which replace older ones.
    pub entities: Vec<EntityState>,
    /// Entity state entries to delete, before `entities` are written.
    pub remove_entities: Vec<EntityStateId>,
    /// Hourly counts to add to the stored ones.
    pub hours: Vec<HourCounts>,
    /// Hourly counts from other nodes, merged by taking the maximum of each count.
    pub peer_hours: Vec<HourCounts>,
    /// Suppression counts to add to the stored ones.
    pub suppressed: BTreeMap<ExceptionId, SuppressionCounts>,
    /// Whether to fsync before [`Store::commit`](crate::Store::commit) returns. Otherwise a crash
    /// may lose this commit and all later ones, but never part of a commit.
    pub durable: bool,
}

/// The outcome of a commit, including the entries ignored to make replays idempotent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CommitOutcome {
    /// Counts whose offset did not exceed the stored one.
    pub stale_counts: u64,
    /// Ledger entries for ranges that were already accounted for.
    pub stale_ledger: u64,
    /// Old findings evicted to stay within [`MAX_FINDINGS`].
    pub evicted: u64,
}

/// Applies the changes to `txn` without committing it.
pub(crate) fn apply(txn: &WriteTransaction, commit: &Commit) -> Result<CommitOutcome> {
    remove_findings(txn, &commit.remove_findings)?;

    if !(commit.checkpoints.is_empty() && commit.remove_checkpoints.is_empty()) {
        checkpoints::write(txn, &commit.checkpoints, &commit.remove_checkpoints)?;
    }
    if !(commit.entities.is_empty() && commit.remove_entities.is_empty()) {
        entities::write(txn, &commit.entities, &commit.remove_entities)?;
    }
    if !(commit.hours.is_empty() && commit.peer_hours.is_empty()) {
        hours::write(txn, &commit.hours, &commit.peer_hours)?;
    }
    if !commit.suppressed.is_empty() {
        exceptions::add_suppressed(txn, &commit.suppressed)?;
    }
    if !(commit.filings.is_empty() && commit.remove_filings.is_empty()) {
        filings::remove(txn, &commit.remove_filings)?;
        filings::write(txn, &commit.filings)?;
    }

    let mut outcome = CommitOutcome::default();
    if !commit.ledger.is_empty() {
        outcome.stale_ledger = ledger::write(txn, &commit.ledger)?;
    }
    if !commit.findings.is_empty() {
        findings::write(txn, &commit.findings)?;
    }
    if !commit.counts.is_empty() {
        outcome.stale_counts = counts::write(txn, &commit.counts)?;
    }
    if !commit.examples.is_empty() {
        examples::write(txn, &commit.examples)?;
    }
    if !commit.pack_examples.is_empty() {
        examples::pack(txn, &commit.pack_examples)?;
    }
    if !commit.hits.is_empty() {
        hits::write(txn, &commit.hits, MAX_HIT_LISTS)?;
    }
    if !commit.matches.is_empty() {
        matches::write(txn, &commit.matches, MAX_MATCHES)?;
    }

    if !commit.findings.is_empty() {
        let oldest = findings::oldest(txn, MAX_FINDINGS)?;
        outcome.evicted = oldest.len() as u64;
        remove_findings(txn, &oldest)?;
    }
    Ok(outcome)
}

/// Deletes findings with everything that belongs to them.
pub(crate) fn remove_findings(txn: &WriteTransaction, ids: &[FindingId]) -> Result<()> {
    if ids.is_empty() {
        return Ok(());
    }

    findings::remove(txn, ids)?;
    counts::remove(txn, ids)?;
    examples::remove(txn, ids)?;
    hits::remove(txn, ids)?;
    matches::remove(txn, ids)?;
    filings::remove(txn, ids)?;
    incidents::remove_triage(txn, ids)?;
    Ok(())
}
