//! The detection pipeline of one process: reads inputs, dispatches events and records findings.
//!
//! `watchfire detect` and cluster nodes share this crate. Detection itself is in the engine, and
//! routing between nodes in `datapath`. Start with [`supervision_tree`], which declares and starts
//! the actors, then follow an event through [`dispatcher`] and [`recorder`].

pub mod adapters;
pub mod dispatcher;
pub mod explanation;
pub mod findings;
pub mod inputs;
pub mod labels;
pub mod malformed;
pub mod missing_fields;
pub mod parallel_decoding;
pub mod reader;
pub mod recognition;
pub mod recorder;
pub mod relays;
pub mod rules;
pub mod stored_record;
pub mod supervision_tree;
#[cfg(feature = "testing")]
pub mod testing;
pub mod training;

#[cfg(test)]
testkit::install_content!();
