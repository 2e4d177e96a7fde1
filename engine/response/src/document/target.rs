//! Agents, which execute commands, and targets, which the commands affect. CACAO uses one schema
//! for both.

use super::Id;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// An entity that executes commands.
pub type Agent = Target;

/// An entity that commands act on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    /// The type, such as `ssh`, `http-api`, `linux`, `net-address` or `individual`.
    #[serde(rename = "type")]
    pub kind: String,
    /// Display name. Some playbooks also use it to select the actuator.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// Addresses by kind: `ipv4`, `ipv6`, `dname`, `url`, `l2mac` or `vlan`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub address: BTreeMap<String, Vec<Value>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<String>,
    /// ID of the playbook's authentication definition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authentication_info: Option<Id>,
    /// The resolved authentication definition. Set only in an action request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authentication: Option<Authentication>,
    /// All other properties, unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

impl Target {
    pub fn addresses(&self, kind: &str) -> impl Iterator<Item = &str> {
        self.address.get(kind).into_iter().flatten().filter_map(Value::as_str)
    }
}

/// Credentials for an agent or target.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Authentication {
    /// `http-basic`, `oauth2` or `user-auth`.
    #[serde(rename = "type")]
    pub kind: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    #[serde(default, alias = "user_id", skip_serializing_if = "Option::is_none")]
    pub username: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<Secret>,
    /// A bearer token.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<Secret>,
    /// Name of an externally stored secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kms_key_identifier: Option<String>,
    /// All other properties, unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// A string that is redacted in debug output.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, derive_more::Debug)]
#[serde(transparent)]
#[debug("(secret)")]
pub struct Secret(pub String);
