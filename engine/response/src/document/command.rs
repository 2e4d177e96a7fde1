//! The commands of action steps.

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// A command of an action step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub enum Command {
    Manual(TextCommand),
    HttpApi(Http),
    #[serde(alias = "openc2")]
    Openc2Http(Http),
    Ssh(TextCommand),
    Bash(TextCommand),
    /// Watchfire's own type, which runs a declared program without a shell.
    Program(ProgramCall),
    /// An unsupported command, which can be loaded and displayed but not run.
    #[serde(untagged)]
    Other(Other),
}

/// The type names that do not map to [`Command::Other`].
const SUPPORTED_TYPES: [&str; 6] = ["manual", "http-api", "openc2-http", "openc2", "ssh", "bash"];

impl Command {
    pub fn kind(&self) -> &str {
        match self {
            Self::Manual(_) => "manual",
            Self::HttpApi(_) => "http-api",
            Self::Openc2Http(_) => "openc2-http",
            Self::Ssh(_) => "ssh",
            Self::Bash(_) => "bash",
            Self::Program(_) => "program",
            Self::Other(other) => &other.kind,
        }
    }
}

/// A command that consists of text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TextCommand {
    /// The command text. Always set in an action request.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub command: String,
    /// Base64 alternative to `command`. Never set in an action request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command_b64: Option<String>,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// All other properties, unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// A call of a program that the response configuration declares.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgramCall {
    /// The program's name in the configuration. Variables are not substituted in it.
    pub command: String,
    /// The named values that the program receives.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub values: BTreeMap<String, String>,
    /// All other properties, unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// An HTTP request command.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Http {
    /// The request line, such as `GET /hosts?id=1 HTTP/1.1`.
    pub command: String,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub headers: BTreeMap<String, Vec<String>>,
    /// The body as text. An action request always uses this field for text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub content: Option<String>,
    /// The body in base64. An action request uses this field only for binary data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub content_b64: Option<String>,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// All other properties, unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

impl Http {
    /// Parses the request line into method and path. Tolerates `GET get HTTP1.1`, which some
    /// playbooks use for `GET /get`.
    pub fn request_line(&self) -> Option<(&str, String)> {
        let mut words = self.command.split_ascii_whitespace();
        let method = words.next()?;
        let path = words.next()?;
        let is_version_valid = words.next().is_none_or(|word| word.starts_with("HTTP"));
        let is_valid = is_version_valid
            && words.next().is_none()
            && method.chars().all(|c| c.is_ascii_uppercase());

        let slash = if path.starts_with('/') || path.contains("://") { "" } else { "/" };
        is_valid.then(|| (method, format!("{slash}{path}")))
    }
}

/// A command of an unsupported type.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Other {
    /// The command type, such as `powershell`.
    #[serde(rename = "type", deserialize_with = "unsupported_type")]
    pub kind: String,
    /// All other properties, unchanged.
    #[serde(flatten)]
    pub rest: Map<String, Value>,
}

/// Rejects supported type names, so that a malformed command is not parsed as an unsupported one.
fn unsupported_type<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let kind = String::deserialize(deserializer)?;
    if SUPPORTED_TYPES.contains(&kind.as_str()) {
        let reason = format!("the {kind} command lacks a property, or has one of the wrong type");
        return Err(serde::de::Error::custom(reason));
    }
    Ok(kind)
}
