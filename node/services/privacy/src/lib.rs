//! Enforces retention, and exports and erases a subject's data on one node.
//!
//! The erasures and legal holds are in the control log, so a node that was down, cut off or
//! restored from a backup applies them as soon as it has caught up. It first sets them as filters
//! on all writes, then sweeps what it has stored, and finally rewrites the files. The crate
//! `erasure` decides which records they cover. Start with [`PrivacyService`].

mod adapters;
mod export;
mod node_data;
pub mod pseudonyms;
mod retention;
mod service;
mod times;

pub use export::{Preview, subject};
pub use node_data::NodeData;
pub use retention::{InvalidRetention, RetentionConfig, RetentionRule};
pub use service::{
    ErasureList, PrivacyRequest, PrivacyResponse, PrivacyService, PrivacyStatus, REQUEST_TIMEOUT,
};

#[cfg(test)]
testkit::install_content!();
