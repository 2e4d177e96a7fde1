//! The hashes under which processes, sessions and planted programs are found.

use domain::entropy::mix64;
use serde::{Deserialize, Serialize};

/// Identifies something through which a later event can be connected to an activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Key(pub u64);

/// The kind of value that a key stands for. The discriminants are part of stored keys.
#[derive(Clone, Copy)]
pub(crate) enum KeyKind {
    ProcessGuid = 1,
    ProcessId = 2,
    Logon = 3,
    Terminal = 4,
    Account = 5,
    Credential = 6,
    File = 7,
    Arguments = 8,
    RemoteFile = 9,
    KnownFile = 10,
}

/// The host within which a key is unique, or the whole site for cloud logs.
#[derive(Clone, Copy)]
pub(crate) struct Scope(u64);

impl Scope {
    /// Untrusted events get a scope of their own, so that forged ones cannot confirm a real tree.
    pub fn new(host: u64, is_untrusted: bool) -> Self {
        Self(mix64(host) ^ u64::from(is_untrusted))
    }

    pub fn number(self, kind: KeyKind, value: u64) -> Key {
        Key(mix64(mix64(self.0 ^ (kind as u64) << 8) ^ value))
    }

    pub fn text(self, kind: KeyKind, text: &str) -> Key {
        self.number(kind, hash_folded(text))
    }
}

/// Hashes a text without regard to ASCII case, as Windows compares names.
pub(crate) fn hash_folded(text: &str) -> u64 {
    text.as_bytes().chunks(8).fold(text.len() as u64, |hash, chunk| {
        let mut word = [0; 8];
        word[..chunk.len()].copy_from_slice(chunk);
        word.make_ascii_lowercase();
        mix64(hash ^ u64::from_le_bytes(word))
    })
}
