//! Fetches the audit logs of cloud services, such as Microsoft 365 and Okta.
//!
//! A collector reads one account at one *service*, which has one or more *logs*. Its settings are a
//! private document of the cluster, and it runs as an actor on the node that owns its site.
//!
//! Services deliver records late, out of order and twice. The reader therefore reads each
//! period several times, and the journal remembers which records have been delivered.
//!
//! To add a service, write one file in [`services`] and list it there. Start reading at
//! `manager/actor/reader.rs`.

mod adapters;
pub mod config;
mod error;
mod journal;
pub mod manager;
pub mod message;
pub mod services;

pub use error::SettingsError;
pub use manager::{Collectors, CollectorsDeps};
