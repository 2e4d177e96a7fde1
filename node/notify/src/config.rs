//! A target as a person describes it. All nodes get it as a document; what is secret in it is read
//! by nodes alone.

use super::filter::Filter;
use super::targets::Target;
use host::address::Allowed;
use pipeline::adapters::documents::{MAX_CHANNEL_NAME_BYTES, is_channel_name};
use serde::{Deserialize, Serialize};
use std::fmt;
use threat::{Severity, Timestamp};
use utoipa::ToSchema;

/// The format of the documents.
const FORMAT: u32 = 1;

/// Text that no answer, log or error has in it.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Secret(String);

impl Secret {
    /// A secret.
    pub const fn new(text: String) -> Self {
        Self(text)
    }

    /// Its text, for whoever it is meant for.
    pub fn show(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret")
    }
}

/// A target that is to be added.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    /// What it is and where.
    pub target: Target,
    /// Which findings it is told of.
    #[serde(default)]
    pub filter: Filter,
    /// Whether it may be in this machine or network.
    #[serde(default)]
    pub internal: bool,
    /// Whether it may be spoken to without TLS on other machines.
    #[serde(default)]
    pub plain: bool,
}

/// A target as nodes keep it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Config {
    /// Of this document.
    format: u32,
    /// Its name.
    pub name: String,
    /// When it was added, in milliseconds.
    pub added: i64,
    /// Drawn at random: whoever sees the hash of a document cannot try out what is secret in it.
    salt: String,
    /// Who added it, if the control log does not say it.
    by: String,
    /// What was said of it.
    pub wanted: Wanted,
}

/// Only this much is read of a document of any release.
#[derive(Deserialize)]
struct Head {
    format: u32,
}

impl Wanted {
    /// Where it may be.
    pub const fn allowed(&self) -> Allowed {
        Allowed { internal: self.internal, plain: self.plain }
    }

    /// Refuses what cannot be meant.
    ///
    /// # Errors
    /// What is wrong, without what is secret.
    pub fn check(&self) -> Result<(), String> {
        self.filter.check()?;
        self.target.check(self.allowed())
    }

    /// The least severity that it is told of.
    pub const fn least(&self) -> Severity {
        if self.target.is_for_people() { Severity::Medium } else { Severity::Informational }
    }
}

impl Config {
    /// A target of this name, as of now; `salt` is drawn at random.
    ///
    /// # Errors
    /// What is wrong with it.
    pub fn new(
        name: &str,
        wanted: Wanted,
        by: &str,
        now: Timestamp,
        salt: String,
    ) -> Result<Self, String> {
        if !is_channel_name(name) {
            return Err(format!(
                "{name:?}: names have up to {MAX_CHANNEL_NAME_BYTES} lower-case letters, digits, - and _"
            ));
        }
        wanted.check()?;
        Ok(Self {
            format: FORMAT,
            name: name.into(),
            added: now.millis(),
            salt,
            by: by.into(),
            wanted,
        })
    }

    /// Who added it; `agreed` is who the control log says it was.
    pub fn by<'a>(&'a self, agreed: &'a str) -> &'a str {
        if agreed.is_empty() { &self.by } else { agreed }
    }

    /// The text of its document.
    pub fn text(&self) -> Vec<u8> {
        // It has texts and numbers alone.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// Reads a document, which is that of the target of this name.
    ///
    /// # Errors
    /// What is wrong, without what is secret.
    pub fn read(name: &str, text: &[u8]) -> Result<Self, String> {
        let head: Head = serde_json::from_slice(text).map_err(|_| "it is no target".to_owned())?;
        if head.format > FORMAT {
            return Err(format!(
                "a later release made it (format {}): upgrade this node",
                head.format
            ));
        }
        let config: Self = serde_json::from_slice(text).map_err(|error| unread(&error))?;
        if config.name != name {
            return Err("it is of a target with another name".into());
        }
        config.wanted.check()?;
        Ok(config)
    }
}

/// Where a document cannot be read: the reader's own words may repeat what is secret in it.
pub fn unread(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let field = text.split('`').nth(1).filter(|_| text.starts_with("missing field"));
    let (line, column) = (error.line(), error.column());
    match field {
        Some(field) => format!("`{field}` is missing"),
        None => format!("it is no description of a target (line {line}, column {column})"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pipeline::adapters::documents::{channel_document, target_of};

    #[test]
    fn documents_keep_secrets_to_themselves_and_later_ones_are_refused() {
        let text = r#"{"target": {"kind": "webhook", "url": "https://example.com/path-secret",
                       "secret": "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"}}"#;
        let wanted: Wanted = serde_json::from_str(text).unwrap();
        let config =
            Config::new("soc", wanted, "ann", Timestamp::default(), "salt".into()).unwrap();
        let read = Config::read("soc", &config.text()).unwrap();
        assert_eq!(read, config);
        let told = format!("{config:?}");
        assert!(!told.contains("MfKQ") && !told.contains("path-secret"), "{told}");
        assert!(Config::read("other", &config.text()).is_err());
        let later = r#"{"format": 2, "all": "is different"}"#;
        assert!(Config::read("soc", later.as_bytes()).unwrap_err().contains("later release"));
        for wrong in [r#"{"target": {"kind": "secret"}}"#, r#"{"target": "secret"}"#] {
            let error = serde_json::from_str::<Wanted>(wrong).unwrap_err();
            assert!(!unread(&error).contains("secret"));
        }
        assert_eq!(target_of(&channel_document("soc")), Some("soc"));
        assert_eq!((target_of("notify/../a.json"), target_of("rules.json")), (None, None));
    }
}
