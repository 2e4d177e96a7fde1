//! The domain model of Watchfire: the events that sensors report ([`event`]), the pipeline's result
//! for each event ([`verdict`]), the findings that verdicts are folded into ([`findings`]), and
//! their supporting value types.
//!
//! This crate has no detection logic, reads no clock and does no I/O. It depends on no other
//! workspace crate, so all of them can use it. Start reading at [`Event`], then [`Verdict`] and
//! [`Finding`].

pub mod activity;
pub mod batch;
pub mod boolean;
pub mod codec;
pub mod context;
pub mod duration;
pub mod entity;
pub mod entropy;
pub mod event;
pub mod event_class;
pub mod evidence;
pub mod exception;
pub mod explanation;
pub mod filing;
pub mod findings;
pub mod forwarding;
pub mod hours;
pub mod label;
pub mod limits;
mod lock;
mod memory;
pub mod mutants;
pub mod party;
pub mod quota;
pub mod severity;
mod status;
pub mod targets;
pub mod technique;
pub mod terms;
pub mod text;
pub mod time;
pub mod timeline;
pub mod verdict;
pub mod wording;

/// A string stored inline up to 24 bytes, so that IDs, services and states need no allocation.
pub type Text = compact_str::CompactString;

pub use batch::{BatchSpan, EventBatch, IntakeCounts, SiteId, SourceId, SourceNames};
pub use entity::EntityId;
pub use event::{Body, Endpoint, Event, Host};
pub use event_class::EventClass;
pub use explanation::{Contribution, Example, Incident, Replay};
pub use filing::{Filing, Filings};
pub use findings::{Finding, FindingClass, FindingId};
pub use hours::{CounterKind, HourCounts};
pub use label::{Classification, Label};
pub use lock::lock;
pub use memory::MemoryBudget;
pub use party::Party;
pub use severity::Severity;
pub use time::Timestamp;
pub use verdict::{Ballot, DetectorKind, RuleHit, Verdict, VerdictSource, Vote};

/// Returns an enum's variants as an array. In a constant, a wrong `N` fails the build.
#[expect(clippy::expect_used, reason = "evaluated at compile time")]
pub const fn variants<T: strum::VariantArray + Copy, const N: usize>() -> [T; N] {
    *T::VARIANTS.as_array().expect("`N` is the number of variants")
}
