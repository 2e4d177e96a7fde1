//! `incidents`: key → a membership, history entry or comment. `triage`: finding → its status and
//! assignee, in the store of `detect`. `reviewed`: finding → its evidence at the last triage.
//!
//! Their types belong to crates above this one, so the functions are generic.

use crate::{Result, StoreView, record};
use domain::FindingId;
use redb::{TableDefinition, WriteTransaction};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;

type Table = TableDefinition<'static, u128, &'static [u8]>;

pub(crate) const TABLE: Table = TableDefinition::new("incidents");
pub(crate) const TRIAGE: Table = TableDefinition::new("triage");
pub(crate) const REVIEWED: Table = TableDefinition::new("reviewed");
pub const VERSION: u8 = 1;

pub(crate) fn write<'a, T: Serialize + 'a>(
    txn: &WriteTransaction,
    table: Table,
    values: impl Iterator<Item = (u128, &'a T)>,
) -> Result<()> {
    let mut table = txn.open_table(table)?;
    for (key, value) in values {
        table.insert(key, record::seal(VERSION, &key.to_le_bytes(), value)?.as_slice())?;
    }
    Ok(())
}

/// Removes the triage state of deleted findings.
pub(crate) fn remove_triage(txn: &WriteTransaction, findings: &[FindingId]) -> Result<()> {
    remove(txn, REVIEWED, findings.iter().map(|id| id.0))?;
    remove(txn, TRIAGE, findings.iter().map(|id| id.0))
}

pub(crate) fn remove(
    txn: &WriteTransaction,
    table: Table,
    keys: impl Iterator<Item = u128>,
) -> Result<()> {
    let mut table = txn.open_table(table)?;
    for key in keys {
        table.remove(key)?;
    }
    Ok(())
}

impl StoreView {
    pub fn incident_records<T: DeserializeOwned>(&self) -> Result<Vec<T>> {
        let decode = |key: u128, stored: &[u8]| {
            record::open("incidents", VERSION, &key.to_le_bytes(), stored)
        };
        super::collect(&self.txn.open_table(TABLE)?, decode)
    }

    pub fn reviewed_evidence<T: DeserializeOwned>(&self) -> Result<BTreeMap<FindingId, T>> {
        let decode = |id: u128, stored: &[u8]| {
            Ok((FindingId(id), record::open("reviewed", VERSION, &id.to_le_bytes(), stored)?))
        };
        super::collect(&self.txn.open_table(REVIEWED)?, decode)
    }

    pub fn triage_states<T: DeserializeOwned>(&self) -> Result<BTreeMap<FindingId, T>> {
        let decode = |id: u128, stored: &[u8]| {
            Ok((FindingId(id), record::open("triage", VERSION, &id.to_le_bytes(), stored)?))
        };
        super::collect(&self.txn.open_table(TRIAGE)?, decode)
    }
}
