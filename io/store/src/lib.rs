//! A node's durable state: source checkpoints, findings with their examples and counts, the verdict
//! ledger and model bundles. It is one redb file with a single write path.
//!
//! [`Store::commit`] writes all changes of a batch in one transaction, so a source's position is
//! always consistent with the counts up to it. redb allows one writer, so concurrent commits wait
//! for each other. [`Store::view`] reads a consistent snapshot. The crate also provides the
//! append-only [`journal`].
//!
//! This crate starts no threads, reads no clock, and leaves policy, such as which examples to
//! store, to its callers. Start reading at [`Store`] and [`Commit`].
//!
//! Some values, such as bundles and entity state, are opaque bytes with their own format versions.

mod any_table;
mod backend;
mod commit;
pub mod database;
mod erase;
mod error;
mod file;
pub mod journal;
pub mod limits;
mod migrate;
pub mod record;
mod sealed_file;
#[cfg(any(test, feature = "sim"))]
pub mod sim;
mod snapshot;
mod store;
pub mod tables;
#[cfg(test)]
mod tests;
mod view;

pub use commit::{Commit, CommitOutcome};
pub use database::limit_caches;
pub use erase::PersonalRecord;
pub use error::Error;
pub use file::FileLock;
pub use store::Store;
pub use tables::bundles::BundleEntry;
pub use tables::counts::SegmentCount;
pub use tables::entities::{EntityPage, EntityState, EntityStateId};
pub use tables::findings::{FindingKey, FindingOrder, FindingQuery};
pub use tables::hits::HitList;
pub use tables::ledger::{Ledger, LedgerEntry};
pub use view::StoreView;

/// The result type of this crate.
pub type Result<T> = std::result::Result<T, Error>;
