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
//! ID. A region that is cut off also delivers on its own (`detached`).
//!
//! Start with [`channel`]: each channel type has a module there that builds its payloads without
//! I/O. Channel configurations are cluster-wide documents ([`config`]). Replicating the findings is
//! left to `cluster`, and the HTTP routes to `api`.

pub mod adapters;
mod alert_list;
mod alert_messages;
pub mod alerts;
mod cef;
pub mod change;
pub mod channel;
mod channel_actor;
pub mod config;
pub mod consumer;
pub mod controls;
mod deferrals;
mod delivery;
pub mod delivery_state;
mod detached;
mod ecs;
pub mod filter;
pub mod format;
mod incident_changes;
pub mod incident_filter;
pub mod incident_message;
mod leef;
pub mod limits;
mod mailbox;
mod manager;
pub mod message;
mod monitoring;
pub mod notices;
mod notifier;
pub mod oauth;
pub mod open_alerts;
pub mod outages;
mod parties;
mod progress;
pub mod protocol;
mod redaction;
mod rejections;
pub mod secret;
mod service;
mod settings_error;
mod test_message;
mod token_exchange;

pub use notifier::{Notifier, NotifierDeps};
pub use settings_error::SettingsError;

#[cfg(test)]
mod tests;

#[cfg(test)]
testkit::install_content!();
