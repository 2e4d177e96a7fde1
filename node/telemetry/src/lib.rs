//! A process's log and traces.
//!
//! [`logging`] installs the `tracing` subscriber, and [`export`] sends its spans to an
//! OpenTelemetry collector. The subsystems create their own spans, and `cluster::trace` carries
//! their context between nodes. Metrics and health are left to `monitor`.

mod adapters;
pub mod export;
mod findings;
pub mod logging;

pub use findings::FindingTraces;
