//! Recovery: the state that lets a retry or a new owner continue without loss or repetition.
//!
//! `verdict_writer` persists each job's results, and records its source ranges in the `ledger`.
//! `checkpoints` holds entity state. The other modules replicate these, or reconcile them after a
//! failover.

pub(crate) mod checkpoint_fetch;
pub(crate) mod checkpoint_replication;
pub(crate) mod checkpoints;
pub(crate) mod filing_replication;
pub(crate) mod finding_counts;
pub(crate) mod job;
pub(crate) mod layout;
pub(crate) mod ledger;
pub(crate) mod passed_matches;
pub(crate) mod peer_ledgers;
pub(crate) mod recount;
pub mod registers;
pub(crate) mod verdict_copies;
pub(crate) mod verdict_replication;
pub(crate) mod verdict_writer;
