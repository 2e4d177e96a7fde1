//! `blobs`: BLAKE3 hash → bytes. Holds model bundles and other content-addressed data.

use crate::error::check_limit;
use crate::limits::MAX_BLOB_BYTES;
use crate::{Error, Result, StoreView, record};
use redb::{ReadTransaction, ReadableTable as _, TableDefinition, WriteTransaction};
use vault::Policy;

pub(crate) const TABLE: TableDefinition<[u8; 32], &[u8]> = TableDefinition::new("blobs");
pub const VERSION: u8 = 1;
/// The version of a blob with its own encryption, which a store that was not encrypted as a whole
/// may have. `record::seal_bytes` only adds a checksum.
const SEALED_VERSION: u8 = 2;

pub(crate) fn write(txn: &WriteTransaction, bytes: &[u8]) -> Result<[u8; 32]> {
    check_limit("bytes in a stored file", bytes.len(), MAX_BLOB_BYTES)?;
    let hash = *blake3::hash(bytes).as_bytes();
    let sealed = record::seal_bytes(VERSION, &hash, bytes);
    txn.open_table(TABLE)?.insert(hash, sealed.as_slice())?;
    Ok(hash)
}

/// Replaces a blob that has its own encryption with its plain content.
pub(crate) fn unseal(
    txn: &WriteTransaction,
    hash: [u8; 32],
    sealed: Vec<u8>,
    policy: &Policy,
) -> Result<()> {
    match policy.unseal(sealed) {
        Ok(bytes) => write(txn, &bytes).map(drop),
        // Its master key has been retired. If it is still needed, it is fetched again.
        Err(vault::Error::UnknownKey(_)) => remove(txn, hash).map(drop),
        Err(error) => Err(Error::Corrupt { detail: format!("a stored file: {error}") }),
    }
}

/// Returns the hash and the encrypted content of each blob with its own encryption.
pub(crate) fn list_sealed(txn: &ReadTransaction) -> Result<Vec<([u8; 32], Vec<u8>)>> {
    let table = txn.open_table(TABLE)?;

    let mut all = Vec::new();
    for entry in table.iter()? {
        let (hash, stored) = entry?;
        let hash = hash.value();
        if stored.value().first() == Some(&SEALED_VERSION) {
            let sealed = record::open_bytes("blobs", SEALED_VERSION, &hash, stored.value())?;
            all.push((hash, sealed.to_vec()));
        }
    }
    Ok(all)
}

/// Removes a blob, which no bundle may reference. Returns whether it existed.
pub(crate) fn remove(txn: &WriteTransaction, hash: [u8; 32]) -> Result<bool> {
    Ok(txn.open_table(TABLE)?.remove(hash)?.is_some())
}

impl StoreView {
    /// Returns a blob after verifying its BLAKE3 hash.
    pub fn blob(&self, hash: [u8; 32]) -> Result<Option<Vec<u8>>> {
        let Some(stored) = self.txn.open_table(TABLE)?.get_owned(hash)? else { return Ok(None) };
        let bytes = record::open_bytes("blobs", VERSION, &hash, stored.value())?;
        if blake3::hash(bytes).as_bytes() != &hash {
            return Err(Error::Corrupt { detail: "a stored file has the wrong hash".into() });
        }
        Ok(Some(bytes.to_vec()))
    }
}
