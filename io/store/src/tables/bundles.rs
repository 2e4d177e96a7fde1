//! `bundles`: version → blob hash, metadata and creation time.

use super::blobs;
use crate::error::check_limit;
use crate::limits::MAX_METADATA_BYTES;
use crate::{Result, record};
use domain::Timestamp;
use redb::{ReadTransaction, ReadableTable, TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};

pub(crate) const TABLE: TableDefinition<u64, &[u8]> = TableDefinition::new("bundles");
/// The record format version.
pub const VERSION: u8 = 1;

/// The catalog entry of a stored model bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleEntry {
    /// Increases with every bundle.
    pub version: u64,
    /// The BLAKE3 hash of the bundle's bytes.
    pub hash: [u8; 32],
    /// JSON metadata from the trainer: kinds, metrics, training window and seed.
    pub metadata: String,
    pub created: Timestamp,
}

pub(crate) fn write(txn: &WriteTransaction, bundle: &BundleEntry) -> Result<()> {
    check_limit("the metadata of a bundle", bundle.metadata.len(), MAX_METADATA_BYTES)?;
    let sealed = record::seal(VERSION, &bundle.version.to_le_bytes(), bundle)?;
    txn.open_table(TABLE)?.insert(bundle.version, sealed.as_slice())?;
    Ok(())
}

/// Removes a bundle, and its blob unless another bundle shares it.
pub(crate) fn remove(txn: &WriteTransaction, version: u64) -> Result<bool> {
    let mut table = txn.open_table(TABLE)?;
    let Some(bundle) = table.remove(version)?.map(|s| decode(version, s.value())).transpose()?
    else {
        return Ok(false);
    };
    for entry in table.iter()? {
        let (key, stored) = entry?;
        if decode(key.value(), stored.value())?.hash == bundle.hash {
            return Ok(true);
        }
    }
    txn.open_table(blobs::TABLE)?.remove(bundle.hash)?;
    Ok(true)
}

fn decode(version: u64, stored: &[u8]) -> Result<BundleEntry> {
    record::open("bundles", VERSION, &version.to_le_bytes(), stored)
}

pub(crate) fn all(txn: &ReadTransaction) -> Result<Vec<BundleEntry>> {
    let mut bundles = Vec::new();
    for entry in txn.open_table(TABLE)?.iter()? {
        let (key, stored) = entry?;
        bundles.push(decode(key.value(), stored.value())?);
    }
    Ok(bundles)
}

pub(crate) fn get(txn: &ReadTransaction, version: u64) -> Result<Option<BundleEntry>> {
    let table = txn.open_table(TABLE)?;
    table.get(version)?.map(|stored| decode(version, stored.value())).transpose()
}

pub(crate) fn latest(txn: &ReadTransaction) -> Result<Option<BundleEntry>> {
    let table = txn.open_table(TABLE)?;
    table.last()?.map(|(key, stored)| decode(key.value(), stored.value())).transpose()
}
