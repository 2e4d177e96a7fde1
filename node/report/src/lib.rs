//! What a run found, for a person: the [`RunReport`] that the assembly fills, and the HTML page
//! made of it. The terminal summary of the same report is in [`crate::terminal`], the
//! machine-readable findings in [`pipeline::findings`].
//!
//! Nothing here reads a clock or a file: a report is a value, and the page a function of it.

pub mod accounts;
pub mod digest;
pub mod evaluation;
pub mod evidence;
pub mod explanation;
pub mod forecasting;
pub mod forecasts;
mod html;
pub mod model;
pub mod terminal;
pub mod timeline;
pub mod words;

pub use html::{COMPACT_FINDINGS, FULL_FINDINGS, page};
pub use model::RunReport;
