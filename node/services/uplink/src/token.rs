//! The token with which an edge node joins.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};

const PREFIX: &str = "wfe_";

/// Everything that a new edge node needs to reach its cluster.
#[derive(Serialize, Deserialize)]
pub struct EdgeToken {
    pub name: String,
    pub urls: Vec<String>,
    /// The CA certificates of the URLs in PEM, unless the system trusts them.
    pub authorities: Option<String>,
    /// An API key that can only be exchanged for the permanent one, once.
    pub key: String,
}

impl EdgeToken {
    /// The name of a token's key is that of its edge node with this suffix.
    pub const KEY_SUFFIX: &str = " (invited)";

    pub fn encode(&self) -> String {
        // A struct of strings always serializes.
        let json = serde_json::to_vec(self).unwrap_or_default();
        format!("{PREFIX}{}", BASE64_URL_SAFE_NO_PAD.encode(json))
    }

    pub fn decode(text: &str) -> Option<Self> {
        let json = BASE64_URL_SAFE_NO_PAD.decode(text.trim().strip_prefix(PREFIX)?).ok()?;
        serde_json::from_slice(&json).ok()
    }
}
