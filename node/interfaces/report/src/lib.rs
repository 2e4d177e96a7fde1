//! Renders results for people: the report of a detection run, explanations of findings, evaluations
//! and forecasts, as terminal text, JSON or self-contained HTML.
//!
//! A report is a plain value that `standalone` builds, and rendering it reads no clock or file.
//! Machine-readable findings are in [`pipeline::findings`]. Start with [`RunReport`], then see
//! [`terminal`] and [`page`].

pub mod accounts;
pub mod attack_picture;
pub mod case;
pub mod controls;
pub mod digest;
mod document;
pub mod evaluation;
pub mod evidence;
pub mod explanation;
pub mod forecasting;
pub mod forecasts;
pub mod graphics;
mod html;
pub mod model;
pub mod story;
pub mod story_views;
pub mod summary;
pub mod terminal;
pub mod timeline;
pub mod timeline_file;
pub mod views;
pub mod words;

pub use html::{COMPACT_FINDINGS, FULL_FINDINGS, page};
pub use model::{IncidentEvidence, RunReport};

#[cfg(test)]
testkit::install_content!();
