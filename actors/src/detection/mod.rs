//! The detection pipeline as actors. Each shard has a features actor, detector actors and an
//! ensemble actor. Each node has one findings actor, which processes all verdicts in batch order.
//!
//! ```text
//! dispatcher ─credits─> features ──> ensemble ⇄ detector[kind] (one abandonable thread each)
//!                                       └──> findings (re-sequenced) ──> store, outputs, learning
//!                                               ⇅
//!                              window voters, destinations, process trees
//! ```
//!
//! The decision logic is in the `detection` and `flow-control` crates. This module only passes
//! messages and executes effects.

pub mod detector;
pub mod ensemble;
pub mod features;
pub mod findings;
pub mod messages;
pub mod models;
pub mod observer;
pub mod pretrained;
pub mod provider;
pub mod recorder;
pub mod requests;
pub mod windows;

pub use messages::{
    DecidedPart, DetectorMessage, DivisionMessage, EnsembleMessage, FeaturesMessage,
    FeaturizedPart, ShardBatch,
};
