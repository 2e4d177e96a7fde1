//! Consistent snapshot reads, unaffected by later commits.

/// A snapshot of the store as of one commit. Every record is verified on read, and a damaged one
/// yields [`Error::Corrupt`](crate::Error::Corrupt). Each module of [`tables`](crate::tables) adds
/// the methods that read its table.
pub struct StoreView {
    pub(crate) txn: crate::snapshot::Snapshot,
}
