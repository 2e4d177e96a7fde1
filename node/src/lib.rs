//! One process of Watchfire: assembles its actors, reads its sources, reports its findings.
//!
//! [`run`](run::run) is one run of detection from request to report; [`assembly`] declares and
//! starts the actors; [`host`] is the only place that touches clock, files and environment. All
//! decisions are made in the engine.

pub mod accounting;
pub mod api;
pub mod assembly;
pub mod bench;
pub mod console;
pub mod datapath;
pub mod dealer;
pub mod experiments;
pub mod explanation;
pub mod feeding;
pub mod findings;
pub mod forecasting;
pub mod gateway;
pub mod health;
pub mod host;
pub mod inputs;
pub mod labels;
pub mod learn;
pub mod membership;
pub mod monitor;
pub mod nats;
pub mod operations;
pub mod reading;
pub mod recognition;
pub mod recorder;
pub mod renewal;
pub mod report;
pub mod reporting;
pub mod responding;
pub mod retraining;
pub mod rollout;
pub mod rules;
pub mod run;
pub mod sending;
pub mod sinks;
pub mod steward;
pub mod summary;
pub mod syslog;
pub mod teaching;
pub mod timezone;
pub mod traces;

/// The version that reports and findings name.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
