//! Stores, replicates and serves incidents. The `incidents` crate has their logic.
//!
//! [`IncidentService`] runs on each node and needs no quorum. [`client`] calls it, and [`local`]
//! offers the same operations on the store of `standalone`.

pub mod client;
pub mod limits;
pub mod local;
mod message;
mod replica;
mod service;
mod settled;
pub use limits::MAX_RANKED_ENTITIES;
pub use message::{
    IncidentRequest, IncidentResponse, Outcome, RiskQuery, SettledKey, SettledPage, SettledSearch,
};
pub use service::{IncidentDeps, IncidentProgress, IncidentService};
pub use settled::{SETTLED_FILE, SettledStore};

#[cfg(test)]
testkit::install_content!();
