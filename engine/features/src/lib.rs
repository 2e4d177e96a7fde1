//! Feature extraction: turns a batch of events into inputs for detectors and rules.
//!
//! Each node has one [`CrossShardState`], which sees every event first. Each shard has a
//! [`Featurizer`], which owns the state of its entities and survives detector restarts. Windows use
//! event time. The features do not depend on how the stream is split into batches.
//!
//! Throughout, a `window` argument holds the event's window fields, which rules and models read.

pub mod account;
pub mod cross_shard;
pub mod default_accounts;
pub mod domain_logon;
pub mod first_seen;
pub mod floods;
pub mod geo;
pub mod habits;
pub mod identity;
pub mod networks;
pub mod population;
pub mod rows;
pub mod server_names;
pub mod sketch;
pub mod source_state;
pub mod state;
pub mod table;
pub mod timelines;
pub mod window_fields;

mod featurizer;
#[cfg(test)]
mod order_tests;
mod packed;
mod site_featurizer;
mod source_windows;

pub use cross_shard::{CrossShardState, EventContext};
pub use featurizer::{ClassBlock, FeatureBatch, FeatureLimits, Featurizer};
pub use site_featurizer::SiteFeaturizer;
pub use table::TableLosses;
