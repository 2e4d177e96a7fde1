//! The detection pipeline, which joins [`features`], [`models`] and [`rules`], and turns events
//! into explained verdicts and findings.
//!
//! [`scorers`] run the detectors on a batch's features, [`ensemble`] combines their votes with the
//! matching rules into verdicts, and [`processor`] aggregates those into findings in event order.
//! Start reading at [`engine`], which runs the stages sequentially. The actors call the
//! same stages from several threads.
//!
//! Log parsing belongs to `parsers`, the grouping of findings to `incidents`, and concurrency to
//! `actors`.

pub mod aggregation;
pub mod dossier;
pub mod engine;
pub mod ensemble;
pub mod exceptions;
pub mod explain;
pub mod filer;
pub mod labels;
pub mod processor;
pub mod scorers;
pub mod shadow;
pub mod summary;
pub mod taint;
pub mod tally;

#[cfg(test)]
testkit::install_content!();
