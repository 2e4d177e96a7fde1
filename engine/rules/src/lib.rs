//! Sigma rules: routing by log source, matching and correlation.
//!
//! [`RuleSet`] holds the loaded rules by log source and matches single events statelessly in each
//! shard. [`Correlator`] holds the correlation state, once per node, and receives the shards'
//! matches in batch order from the [`Resequencer`]. [`EventView`] exposes an event to the rules.
//! The built-in rules are in `content/` and use the [`WINDOW_FIELDS`] that the feature stage
//! computes.
//!
//! The rsigma library, the *engine*, does the parsing and evaluation. This crate reads neither
//! files nor a clock.

mod budget;
mod chains;
mod correlation_input;
mod correlation_state;
mod correlator;
mod diagnosis;
mod divisions;
mod documents;
mod event_view;
mod field;
mod hit;
mod index;
mod intent;
mod literals;
mod load;
mod logsource;
pub mod pack;
mod patterns;
mod provenance;
mod resequencer;
mod selection;
mod semantics;
mod set;
mod spelling;
mod taxonomy;
mod validation;

pub use budget::{Error as ParseError, estimated_size, parse_within_budget};
pub use chains::{Chains, Step};
pub use correlation_input::{CorrelationInput, FieldValue};
pub use correlator::{Correlator, CorrelatorCounts};
pub use diagnosis::{Diagnosis, ItemResult, RuleDiagnoser, SelectionResult, field_names};
pub use divisions::{Anchor, PassedMatch};
pub use event_view::{EventView, typed_value};
pub use features::window_fields::{WINDOW_FIELDS, WindowField, WindowValues};
pub use field::{Field, LOG_HOST, RAW_RECORD, TypedField, log_host_fields};
pub use intent::Intent;
pub use load::LoadProblem;
pub use logsource::OWN_PRODUCT;
pub use patterns::PatternCache;
pub use provenance::Provenance;
pub use resequencer::{Error, MAX_PENDING_BATCHES, ReleasedBatch, Resequencer};
pub use rsigma_eval::EventValue;
pub use selection::{Error as SelectionError, Selection, longest_literal};
pub use set::{RuleInfo, RuleMatches, RuleSet};
pub use spelling::diagnostics;

#[cfg(test)]
testkit::install_content!();
