//! Findings told elsewhere: to people where they look, and to programs such as a SIEM.
//!
//! The threats that all nodes share are the queue. For each target a node keeps what it last told
//! of each threat ([`told`]), and sends what differs from the threats as they are. A target that is
//! away costs no memory, misses nothing, and gets the latest of each threat once it is back.
//!
//! One node sends to a target at a time: the owner of the workload that the target's name falls
//! into. It tells the others what it sent, and who takes over asks all for it. What was sent in
//! between is sent again with the same id.
//!
//! What is sent is made without sending anything, by a file for each kind of target. The targets
//! are documents that all nodes get ([`config`]).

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
