//! `bundles`: version → blob hash, metadata and creation time.

use super::blobs;
use crate::error::check_limit;
use crate::limits::MAX_METADATA_BYTES;
use crate::{Result, StoreView, record};
use domain::Timestamp;
use redb::{ReadableTable, TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};

pub(crate) const TABLE: TableDefinition<u64, &[u8]> = TableDefinition::new("bundles");
pub const VERSION: u8 = 1;

/// The catalog entry of a stored model bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleEntry {
    /// Increases with every bundle.
    pub version: u64,
    pub hash: [u8; 32],
    /// JSON metadata from the trainer: kinds, metrics, training window and seed.
    pub metadata: String,
    pub created: Timestamp,
}

pub(crate) fn write(txn: &WriteTransaction, bundle: &BundleEntry) -> Result<()> {
    check_limit("bytes of model bundle metadata", bundle.metadata.len(), MAX_METADATA_BYTES)?;
    let sealed = record::seal(VERSION, &bundle.version.to_le_bytes(), bundle)?;
    txn.open_table(TABLE)?.insert(bundle.version, sealed.as_slice())?;
    Ok(())
}

/// Removes a bundle, and its blob unless another bundle shares it. Returns whether it existed.
pub(crate) fn remove(txn: &WriteTransaction, version: u64) -> Result<bool> {
    let mut table = txn.open_table(TABLE)?;
    let bundle = match table.remove(version)? {
        Some(stored) => decode(version, stored.value())?,
        None => return Ok(false),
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

impl StoreView {
    /// Returns all bundles, oldest first.
    pub fn bundles(&self) -> Result<Vec<BundleEntry>> {
        super::collect(&self.txn.open_table(TABLE)?, decode)
    }
}
