//! Read transactions that outlive a rewrite of their database.

use redb::ReadTransaction;
use std::sync::Arc;

/// A read transaction, which keeps its file open.
pub struct Snapshot {
    pub(crate) txn: ReadTransaction,
    /// The file that `txn` reads. A rewrite replaces the database's file with a new one.
    pub(crate) _file: Arc<dyn Send + Sync>,
}

impl std::ops::Deref for Snapshot {
    type Target = ReadTransaction;

    fn deref(&self) -> &ReadTransaction {
        &self.txn
    }
}

#[cfg(test)]
impl From<ReadTransaction> for Snapshot {
    fn from(txn: ReadTransaction) -> Self {
        Self { txn, _file: Arc::new(()) }
    }
}
