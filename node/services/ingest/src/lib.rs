//! Receives logs at a node: syslog, NetFlow and HTTP requests that senders push, and the NATS
//! streams, Kafka topics and S3 buckets that the node reads.
//!
//! Each request gets a *position*, a byte offset in a stream, so that a retry is analyzed only
//! once. Parsing and routing are left to `datapath`, and the HTTP routes to `api`. Start with
//! [`gateway`].

pub mod adapters;
mod config_error;
pub mod gateway;
pub mod kafka;
pub mod nats;
pub mod netflow;
mod poller;
pub mod protocols;
pub mod s3;
mod senders;
pub mod syslog;
mod totals;

pub use config_error::InputConfigError;
