//! The detection pipeline: feature extraction, anomaly detectors, Sigma rules, calibration to a
//! false positive budget, the ensemble vote, and an explanation for every verdict.
//!
//! The crate performs no I/O. Log parsing belongs to `parsers`, training schedules to `learning`,
//! and concurrency to `actors`.
//!
//! [`features`] turns a batch of events into [`block::Block`]s, and each detector in
//! [`detectors::CATALOGUE`] scores them. [`rules`] matches each event and its window, [`ensemble`]
//! combines the results into verdicts, and [`processor`] aggregates those into findings in event
//! order. Start reading at [`engine`], which runs one shard's stages sequentially. The actors call
//! the same stages from several threads.

pub mod aggregation;
pub mod blend;
pub mod block;
pub mod bundle;
pub mod calibration;
pub mod counterfactual;
mod default_accounts;
pub mod descriptions;
pub mod detector;
pub mod detectors;
mod domain_logon;
pub mod dossier;
pub mod drift;
pub mod encoder;
pub mod engine;
pub mod ensemble;
pub mod exceptions;
pub mod explain;
pub mod features;
pub mod filer;
mod floods;
pub mod incidents;
pub mod labels;
pub mod lineage;
pub mod networks;
pub mod observed;
pub mod phrases;
pub mod processor;
mod rank;
pub mod rules;
pub mod schema;
pub mod scorers;
pub mod shadow;
mod simd;
pub mod summary;
pub mod tally;
pub mod tokens;
pub mod window_fields;
