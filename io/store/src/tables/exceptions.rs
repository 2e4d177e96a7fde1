//! `exceptions`: ID → exception, and `hidden`: ID → suppression counts. Cluster nodes use only the
//! second table, because their exceptions are in the control log.

use crate::error::check;
use crate::limits::EXCEPTIONS;
use crate::{Result, record};
use redb::{ReadTransaction, ReadableTable, ReadableTableMetadata, TableDefinition};
use redb::{Table, WriteTransaction};
use std::collections::BTreeMap;
use threat::exception::{Exception, ExceptionId, Hidden};

pub(crate) const TABLE: TableDefinition<u64, &[u8]> = TableDefinition::new("exceptions");
pub(crate) const HIDDEN: TableDefinition<u64, &[u8]> = TableDefinition::new("hidden");
/// The format version of exception records.
pub const VERSION: u8 = 1;
/// The format version of suppression count records.
pub const HIDDEN_VERSION: u8 = 1;

/// Writes an exception, replacing any earlier one with the same scope.
pub(crate) fn write(txn: &WriteTransaction, exception: &Exception) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let id = exception.id().0;
    table.insert(id, record::seal(VERSION, &id.to_le_bytes(), exception)?.as_slice())?;
    check("exceptions", table.len()? as usize, EXCEPTIONS)
}

/// Deletes an exception and its suppression counts. Returns whether it existed.
pub(crate) fn remove(txn: &WriteTransaction, id: ExceptionId) -> Result<bool> {
    txn.open_table(HIDDEN)?.remove(id.0)?;
    Ok(txn.open_table(TABLE)?.remove(id.0)?.is_some())
}

pub(crate) fn all(txn: &ReadTransaction) -> Result<Vec<Exception>> {
    let mut exceptions = Vec::new();
    for entry in txn.open_table(TABLE)?.iter()? {
        let (key, stored) = entry?;
        let key = key.value().to_le_bytes();
        exceptions.push(record::open("exceptions", VERSION, &key, stored.value())?);
    }
    Ok(exceptions)
}

/// Adds to the suppression counts. If the table is full, evicts the least recently used entries.
pub(crate) fn hide(txn: &WriteTransaction, more: &BTreeMap<ExceptionId, Hidden>) -> Result<()> {
    let mut table = txn.open_table(HIDDEN)?;
    for (id, hidden) in more {
        let key = id.0.to_le_bytes();
        let known = table.get(id.0)?.map(|s| opened(id.0, s.value())).transpose()?;
        let mut sum = known.unwrap_or_default();
        sum.add(hidden);
        table.insert(id.0, record::seal(HIDDEN_VERSION, &key, &sum)?.as_slice())?;
    }
    make_room(&mut table)
}

fn make_room(table: &mut Table<u64, &[u8]>) -> Result<()> {
    while table.len()? > 2 * EXCEPTIONS as u64 {
        let mut oldest = None;
        for entry in table.iter()? {
            let (key, stored) = entry?;
            let last = (opened(key.value(), stored.value())?.last, key.value());
            oldest = Some(oldest.map_or(last, |oldest| last.min(oldest)));
        }
        if let Some((_, key)) = oldest {
            table.remove(key)?;
        }
    }
    Ok(())
}

fn opened(id: u64, stored: &[u8]) -> Result<Hidden> {
    record::open("hidden", HIDDEN_VERSION, &id.to_le_bytes(), stored)
}

pub(crate) fn hidden(txn: &ReadTransaction) -> Result<BTreeMap<ExceptionId, Hidden>> {
    let mut all = BTreeMap::new();
    for entry in txn.open_table(HIDDEN)?.iter()? {
        let (key, stored) = entry?;
        all.insert(ExceptionId(key.value()), opened(key.value(), stored.value())?);
    }
    Ok(all)
}
