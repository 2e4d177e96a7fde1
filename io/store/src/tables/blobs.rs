//! `blobs`: BLAKE3 hash → bytes. Holds model bundles and other content-addressed data.
//!
//! The *vault* manages encryption at rest. Its *policy* names the current master key, and can
//! require secrets to be encrypted even if the database as a whole is not.

use crate::error::check_limit;
use crate::limits::MAX_BLOB_BYTES;
use crate::{Error, Result, StoreView, record};
use redb::{TableDefinition, WriteTransaction};
use vault::{Content, Header, Policy};

pub(crate) const TABLE: TableDefinition<[u8; 32], &[u8]> = TableDefinition::new("blobs");
pub const VERSION: u8 = 1;
/// The version of a blob that the vault has encrypted. `record::seal_bytes` only adds a checksum.
const SEALED_VERSION: u8 = 2;

pub(crate) fn write(txn: &WriteTransaction, bytes: &[u8]) -> Result<[u8; 32]> {
    check_limit("bytes in a stored file", bytes.len(), MAX_BLOB_BYTES)?;
    let hash = *blake3::hash(bytes).as_bytes();
    let sealed = record::seal_bytes(VERSION, &hash, bytes);
    txn.open_table(TABLE)?.insert(hash, sealed.as_slice())?;
    Ok(hash)
}

/// Writes an encrypted blob under the hash of its plaintext, or a plain one if encryption is off.
pub(crate) fn write_secret(txn: &WriteTransaction, bytes: &[u8], policy: &Policy) -> Result<()> {
    let Some(sealed) = policy.seal(Content::Secret, bytes) else {
        return write(txn, bytes).map(drop);
    };

    check_limit("bytes in a stored file", bytes.len(), MAX_BLOB_BYTES)?;
    let hash = *blake3::hash(bytes).as_bytes();
    let record = record::seal_bytes(SEALED_VERSION, &hash, &sealed);
    txn.open_table(TABLE)?.insert(hash, record.as_slice())?;
    Ok(())
}

enum StoredBlob<'a> {
    Plain(&'a [u8]),
    /// Encrypted by the vault.
    Sealed(&'a [u8]),
}

fn open<'a>(hash: &[u8; 32], stored: &'a [u8]) -> Result<StoredBlob<'a>> {
    if stored.first() == Some(&SEALED_VERSION) {
        record::open_bytes("blobs", SEALED_VERSION, hash, stored).map(StoredBlob::Sealed)
    } else {
        record::open_bytes("blobs", VERSION, hash, stored).map(StoredBlob::Plain)
    }
}

/// Removes a blob, which no bundle may reference. Returns whether it existed.
pub(crate) fn remove(txn: &WriteTransaction, hash: [u8; 32]) -> Result<bool> {
    Ok(txn.open_table(TABLE)?.remove(hash)?.is_some())
}

impl StoreView {
    /// Returns a blob after verifying its BLAKE3 hash. A secret whose master key has been retired
    /// counts as missing, so that it is fetched again.
    pub fn blob(&self, hash: [u8; 32]) -> Result<Option<Vec<u8>>> {
        let Some(stored) = self.txn.open_table(TABLE)?.get_owned(hash)? else { return Ok(None) };
        let bytes = match open(&hash, stored.value())? {
            StoredBlob::Plain(plain) => Ok(plain.to_vec()),
            StoredBlob::Sealed(sealed) => self.txn.vault.policy().unseal(sealed.to_vec()),
        };

        match bytes {
            Ok(bytes) if blake3::hash(&bytes).as_bytes() == &hash => Ok(Some(bytes)),
            Err(vault::Error::UnknownKey(_)) => Ok(None),
            _ => Err(Error::Corrupt { detail: "a stored file has the wrong hash".into() }),
        }
    }

    /// Returns whether a blob exists and is not encrypted as the vault currently requires of
    /// secrets.
    pub(crate) fn is_stale_secret(&self, hash: [u8; 32]) -> Result<bool> {
        let Some(stored) = self.txn.open_table(TABLE)?.get_owned(hash)? else { return Ok(false) };
        let header = match open(&hash, stored.value())? {
            StoredBlob::Plain(_) => None,
            StoredBlob::Sealed(sealed) => Header::parse(sealed).ok().flatten(),
        };

        let key_version = header.map(|header| header.version);
        Ok(self.txn.vault.policy().is_stale(Content::Secret, key_version))
    }
}
