//! Read transactions that outlive a rewrite of their database.

use redb::ReadTransaction;
use std::sync::Arc;

/// A read transaction, which keeps its file open.
#[derive(derive_more::Deref)]
pub struct Snapshot {
    #[deref]
    pub(crate) txn: ReadTransaction,
    /// The file that `txn` reads. A rewrite replaces the database's file with a new one.
    pub(crate) _file: Arc<dyn Send + Sync>,
}

#[cfg(test)]
impl From<ReadTransaction> for Snapshot {
    fn from(txn: ReadTransaction) -> Self {
        Self { txn, _file: Arc::new(()) }
    }
}
