//! Incidents: groups of related findings, with stable IDs, status, assignee, comments and history.
//!
//! [`grouping`] decides which findings belong together, and escalates them in their context.
//!
//! [`Records`] is a CRDT that holds each finding's incident, and each incident's history and
//! comments. [`Derivation::new`] files the findings that have no incident yet, and derives every
//! incident from the records. [`Derivation::plan`] turns an analyst's [`Action`] into new records.
//! A node uses a [`Tracker`], which gives the same result but derives only what a change touches.
//!
//! Of merged incidents, the oldest ID is the *leader*, and the others are its *aliases*. Tags and
//! pinned events are *attachments*, which are stored like comments.
//!
//! An incident's status is that of its findings, so triage of either agrees with the other, and a
//! finding that nobody has seen keeps its incident open.

mod action;
mod annotation;
mod assessment;
mod derivation;
mod filing;
pub mod grouping;
mod history;
mod id;
pub mod investigation;
mod journal;
pub mod manual;
mod party_lists;
mod reach;
mod record;
mod records;
mod reopening;
pub mod risk;
mod settings;
pub mod settled;
mod snapshot;
pub mod story;
pub mod targets;
mod tracker;
mod triage;
mod view;

pub use action::{Action, Effects, Error, MAX_COMMENTS, Update};
pub use annotation::{Annotation, PinnedEvent};
pub use assessment::Assessment;
pub use coordination::findings::TriageStatus;
pub use derivation::{Derivation, combine};
pub use history::{Activity, HistoryItem};
pub use id::{CommentId, IncidentId, ParseIdError};
pub use reach::Reach;
pub use record::{
    AttachmentKind, Change, ClosingReason, MAX_COMMENT_BYTES, Record, RecordKey, ResponseNote,
    ResponseStep, after,
};
pub use records::{BUCKETS, Records};
pub use settings::Settings;
pub use snapshot::Snapshot;
pub use tracker::{Changes, Tracker};
pub use triage::status as finding_status;
pub use view::{Annotations, Details, IncidentList, IncidentRecord, Investigated};

#[cfg(test)]
mod tests;

#[cfg(test)]
testkit::install_content!();
