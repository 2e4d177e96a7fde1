//! The detection pipeline as actors. Each shard has a features actor, detector actors and an
//! ensemble actor. Each node has one findings actor, which processes all verdicts in batch order.
//!
//! ```text
//! dispatcher ─credits─> features ──> ensemble ⇄ detector[kind] (one abandonable thread each)
//!                                       └─────> findings (re-sequenced) ──> store, outputs, learning
//! ```
//!
//! The decision logic is in the `detection` and `flow` crates. This module only passes messages and
//! executes effects.

pub mod current;
pub mod detector;
pub mod ensemble;
pub mod features;
pub mod messages;
pub mod models;
pub mod recorder;
pub mod threats;
pub mod watch;

pub use messages::{Deal, Decided, DetectorMessage, EnsembleMessage, FeaturesMessage, Part};
