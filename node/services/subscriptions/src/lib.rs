//! Keeps indicator lists, rules, packs and context tables current.
//!
//! A subscription names a URL and the kind of content there. Its settings are a private document of
//! the cluster. One node *refreshes* it at intervals: it downloads and validates the content, and
//! distributes it as an operator would. Anything invalid or much smaller leaves the last good
//! version in place.
//!
//! After a refresh has added indicators, a *look-back* searches the archive for them.
//!
//! Rules and packs that an operator updates by hand have URLs too, which are in [`source_urls`].
//!
//! Start reading at [`Subscriptions`].

mod adapters;
pub mod config;
mod content;
mod error;
mod extent;
pub mod message;
mod progress;
mod service;
pub mod source_urls;

pub use error::SettingsError;
pub use service::{ConfigChecker, Subscriptions, SubscriptionsDeps};
