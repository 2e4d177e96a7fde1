//! `exceptions`: ID → exception, and `hidden`: ID → suppression counts. Cluster nodes use only the
//! second table, because their exceptions are in the control log.
//!
//! An exception's ID derives from its scope. The counts say how much it has suppressed, and when it
//! last did.

use crate::error::check_limit;
use crate::limits::MAX_EXCEPTIONS;
use crate::{Result, StoreView, record};
use domain::exception::{Exception, ExceptionId, SuppressionCounts};
use redb::{ReadableTable, ReadableTableMetadata, TableDefinition};
use redb::{Table, WriteTransaction};
use std::collections::BTreeMap;

pub(crate) const TABLE: TableDefinition<u64, &[u8]> = TableDefinition::new("exceptions");
pub(crate) const SUPPRESSED: TableDefinition<u64, &[u8]> = TableDefinition::new("hidden");
pub const VERSION: u8 = 1;
pub const SUPPRESSED_VERSION: u8 = 1;

const MAX_SUPPRESSED_ENTRIES: u64 = 2 * MAX_EXCEPTIONS as u64;

/// Writes an exception, replacing any earlier one with the same scope.
pub(crate) fn write(txn: &WriteTransaction, exception: &Exception) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let id = exception.id().0;
    table.insert(id, record::seal(VERSION, &id.to_le_bytes(), exception)?.as_slice())?;
    // An error aborts the transaction. Checking afterwards allows a replacement in a full table.
    check_limit("exceptions", table.len()? as usize, MAX_EXCEPTIONS)
}

/// Deletes an exception and its suppression counts. Returns whether it existed.
pub(crate) fn remove(txn: &WriteTransaction, id: ExceptionId) -> Result<bool> {
    txn.open_table(SUPPRESSED)?.remove(id.0)?;
    Ok(txn.open_table(TABLE)?.remove(id.0)?.is_some())
}

/// Adds to the suppression counts. If the table is full, evicts the least recently used entries.
pub(crate) fn add_suppressed(
    txn: &WriteTransaction,
    increments: &BTreeMap<ExceptionId, SuppressionCounts>,
) -> Result<()> {
    let mut table = txn.open_table(SUPPRESSED)?;
    for (id, counts) in increments {
        let mut sum = match table.get(id.0)? {
            Some(stored) => decode_counts(id.0, stored.value())?,
            None => SuppressionCounts::default(),
        };
        sum.add(counts);

        let sealed = record::seal(SUPPRESSED_VERSION, &id.0.to_le_bytes(), &sum)?;
        table.insert(id.0, sealed.as_slice())?;
    }

    evict_oldest(&mut table)
}

fn evict_oldest(table: &mut Table<u64, &[u8]>) -> Result<()> {
    while table.len()? > MAX_SUPPRESSED_ENTRIES {
        let mut oldest = None;
        for entry in table.iter()? {
            let (key, stored) = entry?;
            let last_used = decode_counts(key.value(), stored.value())?.last;
            let candidate = (last_used, key.value());
            if oldest.is_none_or(|oldest| candidate < oldest) {
                oldest = Some(candidate);
            }
        }

        if let Some((_, key)) = oldest {
            table.remove(key)?;
        }
    }
    Ok(())
}

fn decode_counts(id: u64, stored: &[u8]) -> Result<SuppressionCounts> {
    record::open("hidden", SUPPRESSED_VERSION, &id.to_le_bytes(), stored)
}

impl StoreView {
    /// Returns all exceptions, ordered by ID.
    pub fn exceptions(&self) -> Result<Vec<Exception>> {
        let decode =
            |id: u64, stored: &[u8]| record::open("exceptions", VERSION, &id.to_le_bytes(), stored);
        super::collect(&self.txn.open_table(TABLE)?, decode)
    }

    pub fn suppressed(&self) -> Result<BTreeMap<ExceptionId, SuppressionCounts>> {
        let decode = |id, stored: &[u8]| Ok((ExceptionId(id), decode_counts(id, stored)?));
        super::collect(&self.txn.open_table(SUPPRESSED)?, decode)
    }
}
