//! `labels`: finding → an analyst's classification, with the examples to train on.

use crate::error::check_limit;
use crate::limits::MAX_LABELS;
use crate::{Result, record};
use domain::{FindingId, Label};
use redb::{
    ReadTransaction, ReadableTable, ReadableTableMetadata, TableDefinition, WriteTransaction,
};

pub(crate) const TABLE: TableDefinition<u128, &[u8]> = TableDefinition::new("labels");
/// The record format version.
pub const VERSION: u8 = 1;

/// Writes a label, replacing any earlier label of the same finding.
pub(crate) fn write(txn: &WriteTransaction, label: &Label) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let id = label.finding.0;
    let sealed = record::seal(VERSION, &id.to_le_bytes(), label)?;
    table.insert(id, sealed.as_slice())?;
    check_limit("labels", table.len()? as usize, MAX_LABELS)
}

/// Deletes a finding's label and returns whether it existed.
pub(crate) fn remove(txn: &WriteTransaction, finding: FindingId) -> Result<bool> {
    Ok(txn.open_table(TABLE)?.remove(finding.0)?.is_some())
}

pub(crate) fn all(txn: &ReadTransaction) -> Result<Vec<Label>> {
    let mut labels = Vec::new();
    for entry in txn.open_table(TABLE)?.iter()? {
        let (key, stored) = entry?;
        let key = key.value().to_le_bytes();
        labels.push(record::open("labels", VERSION, &key, stored.value())?);
    }
    Ok(labels)
}
