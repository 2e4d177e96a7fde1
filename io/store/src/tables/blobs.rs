//! `blobs`: BLAKE3 hash → bytes. Holds model bundles and other content-addressed data.

use crate::error::check_limit;
use crate::limits::MAX_BLOB_BYTES;
use crate::{Error, Result, StoreView, record};
use redb::{TableDefinition, WriteTransaction};

pub(crate) const TABLE: TableDefinition<[u8; 32], &[u8]> = TableDefinition::new("blobs");
pub const VERSION: u8 = 1;

pub(crate) fn write(txn: &WriteTransaction, bytes: &[u8]) -> Result<[u8; 32]> {
    check_limit("bytes in a stored file", bytes.len(), MAX_BLOB_BYTES)?;
    let hash = *blake3::hash(bytes).as_bytes();
    let sealed = record::seal_bytes(VERSION, &hash, bytes);
    txn.open_table(TABLE)?.insert(hash, sealed.as_slice())?;
    Ok(hash)
}

/// Removes a blob, which no bundle may reference. Returns whether it existed.
pub(crate) fn remove(txn: &WriteTransaction, hash: [u8; 32]) -> Result<bool> {
    Ok(txn.open_table(TABLE)?.remove(hash)?.is_some())
}

impl StoreView {
    /// Returns a blob after verifying its BLAKE3 hash.
    pub fn blob(&self, hash: [u8; 32]) -> Result<Option<Vec<u8>>> {
        let Some(stored) = self.txn.open_table(TABLE)?.get(hash)? else { return Ok(None) };
        let bytes = record::open_bytes("blobs", VERSION, &hash, stored.value())?;
        if blake3::hash(bytes).as_bytes() != &hash {
            return Err(Error::Corrupt { detail: "a stored file has the wrong hash".into() });
        }
        Ok(Some(bytes.to_vec()))
    }
}
