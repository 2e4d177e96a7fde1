//! `checkpoints`: name → opaque bytes, such as a source's position or a shard's state.

use crate::error::check_limit;
use crate::limits::{MAX_CHECKPOINT_BYTES, MAX_KEY_BYTES};
use crate::{Result, StoreView, record};
use redb::ReadableTable as _;
use redb::{TableDefinition, WriteTransaction};

pub(crate) const TABLE: TableDefinition<&str, &[u8]> = TableDefinition::new("checkpoints");
pub const VERSION: u8 = 1;

pub(crate) fn write(
    txn: &WriteTransaction,
    put: &[(String, Vec<u8>)],
    remove: &[String],
) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for name in remove {
        table.remove(name.as_str())?;
    }

    for (name, bytes) in put {
        check_limit("bytes in a checkpoint name", name.len(), MAX_KEY_BYTES)?;
        check_limit("bytes in a checkpoint", bytes.len(), MAX_CHECKPOINT_BYTES)?;
        let sealed = record::seal_bytes(VERSION, name.as_bytes(), bytes);
        table.insert(name.as_str(), sealed.as_slice())?;
    }
    Ok(())
}

impl StoreView {
    pub fn checkpoint(&self, name: &str) -> Result<Option<Vec<u8>>> {
        let Some(stored) = self.txn.open_table(TABLE)?.get_owned(name)? else { return Ok(None) };
        let bytes = record::open_bytes("checkpoints", VERSION, name.as_bytes(), stored.value())?;
        Ok(Some(bytes.to_vec()))
    }

    /// Returns the sorted names of the checkpoints that start with `prefix`.
    pub fn checkpoint_names(&self, prefix: &str) -> Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in self.txn.open_table(TABLE)?.range(prefix..)? {
            let (name, _) = entry?;
            if !name.value().starts_with(prefix) {
                break;
            }
            names.push(name.value().to_owned());
        }
        Ok(names)
    }
}
