//! `meta`: name → number. Holds the schema version and the incarnation.

use crate::{Error, Result, StoreView, record};
use redb::{ReadableTable, TableDefinition};

pub(crate) const TABLE: TableDefinition<&str, &[u8]> = TableDefinition::new("meta");
const VERSION: u8 = 1;

/// The key of the file's schema version. See `migrate.rs`.
pub(crate) const SCHEMA: &str = "schema";

/// The key of the number of times the file was opened for writing.
pub(crate) const INCARNATION: &str = "incarnation";

pub(crate) fn get(
    table: &impl ReadableTable<&'static str, &'static [u8]>,
    name: &str,
) -> Result<Option<u64>> {
    let Some(stored) = table.get(name)? else { return Ok(None) };
    record::open("meta", VERSION, name.as_bytes(), stored.value()).map(Some)
}

pub(crate) fn put(table: &mut redb::Table<&str, &[u8]>, name: &str, value: u64) -> Result<()> {
    let sealed = record::seal(VERSION, name.as_bytes(), &value)?;
    table.insert(name, sealed.as_slice())?;
    Ok(())
}

impl StoreView {
    pub fn schema(&self) -> Result<u64> {
        let missing = || Error::Corrupt { detail: format!("table meta has no {SCHEMA} entry") };
        get(&self.txn.open_table(TABLE)?, SCHEMA)?.ok_or_else(missing)
    }
}
