//! Entity-window detection: finds hosts and accounts whose activity in the last hour or six hours
//! exceeds both their own past and their peers. Most attacks consist of many ordinary events, which
//! a detector of single events cannot see.
//!
//! [`Monitor`] adds each event to the windows of its host and account, and returns a [`Candidate`]
//! when one of them grows beyond its baseline. Three voters score it with the site's [`Models`],
//! and [`Monitor::decide`] reports it if two agree. A window can only grow through an event, so
//! there are no timers, and every alert has a log record as its evidence.
//!
//! Time is counted in *steps* of ten minutes and *blocks* of six hours. A *profile* holds the
//! windows and baseline of one host or account. Its *row* has a *column* for each feature and
//! window. A column's *excess* is the logarithm of the factor by which it exceeds its baseline, and
//! a row's *length* is the Euclidean norm of its excesses.
//!
//! The crate performs no I/O. Start reading at [`features`], then at [`monitor`].

mod activity;
mod counter;
pub mod explain;
pub mod features;
mod level;
pub mod models;
pub mod monitor;
mod peers;
mod popularity;
mod profile;
pub mod row;
mod seen;
mod site;
pub mod snapshot;
mod table;
mod time;

pub use models::{IncidentBudget, Models};
pub use monitor::{Candidate, Destination, Monitor, MonitorStatus, ReleasedWindows};
pub use snapshot::Snapshot;

/// Invalid stored models or state.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot decode the window models: {0}")]
    Codec(#[from] domain::codec::Error),
    #[error("invalid window {0}")]
    Invalid(&'static str),
}

#[cfg(test)]
mod tests;
