//! Operations that apply to a table of any type.

use crate::Result;
use redb::{Key, ReadTransaction, ReadableTable as _, TableDefinition, TableHandle as _};
use redb::{Value, WriteTransaction};

/// A table without its key and value types.
pub trait AnyTable: Sync {
    fn table_name(&self) -> &str;
    fn create(&self, txn: &WriteTransaction) -> Result<()>;
    fn copy(&self, from: &ReadTransaction, to: &WriteTransaction) -> Result<()>;
}

impl<K: Key + Sync + 'static, V: Value + Sync + 'static> AnyTable
    for TableDefinition<'static, K, V>
{
    fn table_name(&self) -> &str {
        self.name()
    }

    fn create(&self, txn: &WriteTransaction) -> Result<()> {
        // Opening a table in a write transaction creates it.
        txn.open_table(*self)?;
        Ok(())
    }

    fn copy(&self, from: &ReadTransaction, to: &WriteTransaction) -> Result<()> {
        let mut copy = to.open_table(*self)?;
        for entry in from.open_table(*self)?.iter()? {
            let (key, value) = entry?;
            copy.insert(key.value(), value.value())?;
        }
        Ok(())
    }
}
