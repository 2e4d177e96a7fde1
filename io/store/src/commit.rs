//! The single write path, which applies all changes of a batch in one transaction.

use crate::limits::THREATS;
use crate::tables::{checkpoints, counts, entities, examples, exceptions, hours, ledger, threats};
use crate::{Count, EntityState, LedgerEntry, Result};
use redb::WriteTransaction;
use std::collections::BTreeMap;
use threat::exception::{ExceptionId, Hidden};
use threat::{Example, HourCounts, Threat, ThreatId};

/// The changes of one or more batches, which are stored atomically.
#[derive(Clone, Debug, Default)]
pub struct Commit {
    /// Source positions and actor state, by name.
    pub checkpoints: Vec<(String, Vec<u8>)>,
    /// Checkpoints to delete, before `checkpoints` are written.
    pub forget_checkpoints: Vec<String>,
    /// One entry per batch, in source order.
    pub ledger: Vec<LedgerEntry>,
    /// The full state of each changed finding. Beyond [`MAX_FINDINGS`], the least recently seen
    /// findings are evicted.
    pub threats: Vec<Threat>,
    /// The per-segment counts of these findings. A count whose offset does not exceed the stored
    /// one is ignored.
    pub counts: Vec<Count>,
    /// Examples by finding and index, which must be below
    /// [`MAX_FINDING_EXAMPLES`](threat::limits::MAX_FINDING_EXAMPLES).
    pub examples: Vec<(ThreatId, u32, Example)>,
    /// Findings to delete with their counts and examples, before the others are written.
    pub forget_threats: Vec<ThreatId>,
    /// Entity state entries, which replace older ones.
    pub entities: Vec<EntityState>,
    /// Entity state entries to delete, by workload, kind and key, before `entities` are written.
    pub forget_entities: Vec<(u32, u8, u64)>,
    /// Hourly counts to add to the stored ones.
    pub hours: Vec<HourCounts>,
    /// Hourly counts from other nodes, merged by taking the maximum of each count.
    pub told_hours: Vec<HourCounts>,
    /// Suppression counts to add to the stored ones.
    pub hidden: BTreeMap<ExceptionId, Hidden>,
    /// Whether to fsync before [`Store::commit`](crate::Store::commit) returns. Otherwise a crash
    /// may lose this commit and all later ones, but never part of a commit.
    pub durable: bool,
}

/// The outcome of a commit, including the entries ignored to make replays idempotent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Committed {
    /// Counts whose offset did not exceed the stored one.
    pub stale_counts: u64,
    /// Ledger entries for ranges that were already accounted for.
    pub stale_ledger: u64,
    /// Old findings evicted to stay within [`MAX_FINDINGS`].
    pub evicted: u64,
}

/// Applies the changes to `txn` without committing it.
pub(crate) fn apply(txn: &WriteTransaction, c: &Commit) -> Result<Committed> {
    forget(txn, &c.forget_threats)?;
    if !(c.checkpoints.is_empty() && c.forget_checkpoints.is_empty()) {
        checkpoints::write(txn, &c.checkpoints, &c.forget_checkpoints)?;
    }
    if !(c.entities.is_empty() && c.forget_entities.is_empty()) {
        entities::write(txn, &c.entities, &c.forget_entities)?;
    }
    if !(c.hours.is_empty() && c.told_hours.is_empty()) {
        hours::write(txn, &c.hours, &c.told_hours)?;
    }
    if !c.hidden.is_empty() {
        exceptions::hide(txn, &c.hidden)?;
    }
    let mut done = Committed::default();
    if !c.ledger.is_empty() {
        done.stale_ledger = ledger::write(txn, &c.ledger)?;
    }
    if !c.threats.is_empty() {
        threats::write(txn, &c.threats)?;
    }
    if !c.counts.is_empty() {
        done.stale_counts = counts::write(txn, &c.counts)?;
    }
    if !c.examples.is_empty() {
        examples::write(txn, &c.examples)?;
    }
    if !c.threats.is_empty() {
        let oldest = threats::oldest(txn, THREATS)?;
        done.evicted = oldest.len() as u64;
        forget(txn, &oldest)?;
    }
    Ok(done)
}

/// Deletes findings with their counts and examples.
fn forget(txn: &WriteTransaction, those: &[ThreatId]) -> Result<()> {
    if !those.is_empty() {
        threats::remove(txn, those)?;
        counts::remove(txn, those)?;
        examples::remove(txn, those)?;
    }
    Ok(())
}
