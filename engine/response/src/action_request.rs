//! Action requests, which a run issues to have one agent execute one command.

use crate::document::{Agent, Command, Target};
use derive_more::Display;
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};

/// The idempotency key of an action request: 32 hex digits derived from the run, step and loop
/// iteration. It is stable across restarts, and actuators apply each key once.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Display)]
#[serde(transparent)]
#[display("{_0}")]
pub struct ActionKey(Text);

impl ActionKey {
    pub fn from_parts(parts: &[&str]) -> Self {
        let mut hash = blake3::Hasher::new();
        for part in parts {
            // The length prefix makes the encoding unambiguous.
            hash.update(&(part.len() as u64).to_le_bytes()).update(part.as_bytes());
        }
        Self(Text::from(&hash.finalize().to_hex()[..32]))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// A request for one agent to execute one command.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ActionRequest {
    /// Identifies the request when it is reissued.
    pub key: ActionKey,
    /// The command, with its variables substituted.
    pub command: Command,
    pub agent: Agent,
    pub target: Option<Target>,
    /// The time at which the run treats the request as unanswered.
    pub deadline: Timestamp,
}
