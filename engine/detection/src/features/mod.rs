//! Features: what a batch of events looks like to the detectors and rules.
//!
//! [`Surroundings`] is kept once per node and sees every event first; a [`Featurizer`] is kept per
//! shard and owns its entities' state, which no restart of a detector touches. Windows run on event
//! time. A batch gives the same numbers however the stream was cut into batches.

pub mod account;
pub mod company;
pub mod habits;
pub mod phrases;
pub mod places;
pub mod rows;
pub mod schemas;
pub mod sketch;
pub mod source_state;
pub mod state;
pub mod surroundings;
pub mod table;
pub mod tokens;
pub mod words;

mod featurizer;
#[cfg(test)]
mod order_tests;
mod packed;
mod processes;
mod source_windows;
pub(crate) mod timelines;

pub use featurizer::{FeatureBatch, Featurizer, Limits};
pub use surroundings::{Around, Surroundings};
pub use table::TableLosses;
