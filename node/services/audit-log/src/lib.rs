//! The audit log on a node's disk.
//!
//! The control log chains the entries, but retains only the latest. Each node appends them to a
//! [file](adapters::log_file), and [spools](spool) its own entries while it has no quorum.

pub mod adapters;
pub mod spool;
