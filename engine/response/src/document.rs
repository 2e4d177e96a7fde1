//! The CACAO 2.0 playbook model. Properties that this crate does not use are preserved as JSON, so
//! a playbook survives a round trip.
//!
//! Parsing is lenient. [`crate::check`] reports the problems in a playbook.

mod command;
mod extension;
mod moment;
mod step;
mod target;

pub use command::{Command, Http, Other, ProgramCall, TextCommand};
pub use extension::{Approval, EXTENSION, StepExtension};
pub use step::{Step, StepEdge, StepKind};
pub use target::{Agent, Authentication, Secret, Target};

use domain::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// The identifier of a playbook object: its type, two hyphens and a UUID.
pub type Id = String;

/// Variables by name, such as `__address__`.
pub type Variables = BTreeMap<String, Variable>;

/// A CACAO playbook.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Playbook {
    /// Shared by all versions of the playbook.
    pub id: Id,
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// Categories such as `mitigation` or `notification`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub playbook_types: Vec<String>,
    /// Modification time, which identifies the version.
    #[serde(with = "moment")]
    pub modified: Timestamp,
    #[serde(default)]
    pub revoked: bool,
    /// Earliest time at which it may be started.
    #[serde(default, with = "moment::option", skip_serializing_if = "Option::is_none")]
    pub valid_from: Option<Timestamp>,
    /// Time from which it may not be started.
    #[serde(default, with = "moment::option", skip_serializing_if = "Option::is_none")]
    pub valid_until: Option<Timestamp>,
    /// From 1 (most urgent) to 100, or 0 if unspecified.
    #[serde(default)]
    pub priority: u8,
    /// Severity of the situation that it addresses, from 1 to 100, or 0 if unspecified.
    #[serde(default)]
    pub severity: u8,
    /// Potential business impact of running it, from 1 to 100, or 0 if harmless or unspecified.
    #[serde(default)]
    pub impact: u8,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub playbook_variables: Variables,
    pub workflow_start: Id,
    /// The step that handles otherwise unhandled failures.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub workflow_exception: Option<Id>,
    pub workflow: BTreeMap<Id, Step>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub agent_definitions: BTreeMap<Id, Agent>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub target_definitions: BTreeMap<Id, Target>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub authentication_info_definitions: BTreeMap<Id, Authentication>,
    /// Playbook-level extensions, keyed by definition ID.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    pub playbook_extensions: Map<String, Value>,
    /// All other properties, unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// A variable declaration and its current value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Variable {
    /// One of the 15 CACAO types, such as `ipv4-addr`.
    #[serde(rename = "type")]
    pub kind: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The value as a string, or `None` while unset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    #[serde(default)]
    pub constant: bool,
    /// Whether the value is an input, supplied when the playbook is started.
    #[serde(default)]
    pub external: bool,
}

#[cfg(test)]
mod tests;
