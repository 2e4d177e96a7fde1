//! `labels`: finding → an analyst's classification, with the examples to train on.

use crate::error::check_limit;
use crate::limits::MAX_LABELS;
use crate::{Result, StoreView, record};
use domain::{FindingId, Label};
use redb::{ReadableTableMetadata, TableDefinition, WriteTransaction};

pub(crate) const TABLE: TableDefinition<u128, &[u8]> = TableDefinition::new("labels");
pub const VERSION: u8 = 1;

/// Writes a label, replacing any earlier label of the same finding.
pub(crate) fn write(txn: &WriteTransaction, label: &Label) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    let id = label.finding.0;
    let sealed = record::seal(VERSION, &id.to_le_bytes(), label)?;
    table.insert(id, sealed.as_slice())?;
    // An error aborts the transaction. Checking afterwards allows a replacement in a full table.
    check_limit("labels", table.len()? as usize, MAX_LABELS)
}

pub(crate) fn remove(txn: &WriteTransaction, finding: FindingId) -> Result<bool> {
    Ok(txn.open_table(TABLE)?.remove(finding.0)?.is_some())
}

pub(crate) fn decode(id: u128, stored: &[u8]) -> Result<Label> {
    let mut label: Label = record::open("labels", VERSION, &id.to_le_bytes(), stored)?;
    for example in &mut label.examples {
        super::examples::hide_source_url(example);
    }
    Ok(label)
}

impl StoreView {
    /// Returns all labels, ordered by finding ID.
    pub fn labels(&self) -> Result<Vec<Label>> {
        super::collect(&self.txn.open_table(TABLE)?, decode)
    }
}
