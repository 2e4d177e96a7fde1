//! Action requests, which a run issues to have one agent execute one command.

use crate::document::{Agent, Command, Target};
use serde::{Deserialize, Serialize};
use std::fmt;
use threat::{Text, Timestamp};

/// The idempotency key of an action request: 32 hex digits derived from the run, step and loop
/// iteration. It is stable across restarts, and actuators apply each key once.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Key(Text);

impl Key {
    /// Derives a key by hashing `parts`.
    pub fn of(words: &[&str]) -> Self {
        let mut hash = blake3::Hasher::new();
        for word in words {
            // The length prefix makes the encoding unambiguous.
            hash.update(&(word.len() as u64).to_le_bytes()).update(word.as_bytes());
        }
        Self(Text::from(&hash.finalize().to_hex()[..32]))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A request for one agent to execute one command.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Order {
    /// Identifies the request when it is reissued.
    pub key: Key,
    /// The command, with its variables substituted.
    pub command: Command,
    pub agent: Agent,
    pub target: Option<Target>,
    /// The time at which the run treats the request as unanswered.
    pub deadline: Timestamp,
}
