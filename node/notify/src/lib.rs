//! Notification channels, which deliver findings to people and to systems such as a SIEM.
//!
//! The replicated findings serve as the queue. For each channel, a node stores the last delivered
//! state of each finding ([`delivery_state`]) and sends the differences. An unreachable channel
//! therefore costs no memory, misses nothing, and receives the latest state of each finding when it
//! recovers.
//!
//! One node delivers to a channel at a time: the owner of the workload that the channel's name
//! hashes to. It replicates its delivery state, and a successor merges the state of all nodes.
//! Delivery is at least once: a notification sent just before a takeover is repeated with the same
//! ID.
//!
//! Each channel type has a module that builds its payloads without I/O. Channel configurations are
//! cluster-wide documents ([`config`]).

pub mod adapters;
mod cef;
pub mod change;
pub mod config;
mod ecs;
pub mod elastic;
pub mod file;
pub mod filter;
pub mod format;
pub mod jira;
mod keeping;
mod leef;
pub mod limits;
pub mod mail;
pub mod message;
mod monitoring;
pub mod pagerduty;
mod parties;
mod redaction;
mod rejections;
mod rounds;
pub mod sending;
pub mod slack;
pub mod splunk;
pub mod stories;
pub mod syslog;
pub mod targets;
pub mod teams;
pub mod told;
mod trial;
pub mod webhook;

pub use keeping::{Needs, Sinks};

#[cfg(test)]
mod tests;
