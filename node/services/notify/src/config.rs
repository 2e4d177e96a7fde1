//! A channel's configuration, distributed as a document whose secrets only nodes can read.

use super::channel::Channel;
use super::filter::ChannelFilter;
use super::limits::MAX_CHANGES_PER_SCAN;
use crate::settings_error::SettingsError;
use coordination::features::Feature;
use domain::{Severity, Timestamp};
use host::address::EgressPolicy;
use host::tls::TlsOptions;
use pipeline::adapters::documents::is_private_name;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const FORMAT: u32 = 3;

/// The format without `quote_commands`, which every member can read during an upgrade.
const FORMAT_WITHOUT_QUOTES: u32 = 2;

/// A notification channel to add.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ChannelSpec {
    /// The channel's type and destination.
    pub target: Channel,
    /// Selects the findings to deliver.
    #[serde(default)]
    pub filter: ChannelFilter,
    /// Allow loopback and private network addresses.
    #[serde(default)]
    pub internal: bool,
    /// Allow remote connections without TLS.
    #[serde(default)]
    pub plain: bool,
    /// A private CA, a pinned certificate or a client certificate.
    #[serde(default, skip_serializing_if = "TlsOptions::is_default")]
    pub tls: TlsOptions,
    /// The most findings in one message, 1 to 1,000. The default depends on the type of channel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub batch_size: Option<usize>,
    /// Quote commands, scripts and URLs in the steps of a message for people. They may contain
    /// passwords.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub quote_commands: bool,
}

/// The stored configuration of a channel.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ChannelConfig {
    format: u32,
    pub name: String,
    /// The time it was added, in milliseconds since the epoch.
    pub added: i64,
    /// A random salt, which prevents guessing the secrets from the document's hash.
    salt: String,
    /// The channel's creator, for when the control log does not record one.
    by: String,
    #[serde(rename = "wanted")]
    pub spec: ChannelSpec,
}

/// The part of the document that every release can parse.
#[derive(Deserialize)]
struct DocumentHeader {
    format: u32,
}

impl ChannelSpec {
    /// Returns a channel with the default filter and options.
    pub fn new(target: Channel) -> Self {
        Self {
            target,
            filter: ChannelFilter::default(),
            internal: false,
            plain: false,
            tls: TlsOptions::default(),
            batch_size: None,
            quote_commands: false,
        }
    }

    /// Returns the features that every member needs to read these settings.
    pub(crate) fn required_features(&self) -> impl Iterator<Item = Feature> {
        let for_events = match &self.target {
            Channel::Webhook(webhook) => webhook.required_feature(),
            _ => None,
        };
        let for_quotes = self.quote_commands.then_some(Feature::QuotedCommands);
        for_events.into_iter().chain(for_quotes)
    }

    /// Refuses a channel that reaches the node's files or networks, unless its tenant may.
    pub(crate) fn check_host_access(&self, has_access: bool) -> Result<(), SettingsError> {
        let needs_access = self.internal || matches!(self.target, Channel::File(_));
        if needs_access && !has_access {
            return Err(SettingsError::NoHostAccess);
        }
        Ok(())
    }

    pub const fn egress_policy(&self) -> EgressPolicy {
        EgressPolicy { internal: self.internal, plain: self.plain }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description that contains no secrets.
    pub fn check(&self) -> Result<(), SettingsError> {
        self.filter.check()?;
        self.tls.check()?;

        // A CAEP channel reports changes of entities' risk levels instead of findings.
        let is_risk = matches!(self.target, Channel::Caep(_));
        if is_risk && (!self.filter.is_by_name() || self.batch_size.is_some()) {
            let reason = "risk levels are sent singly, and can only be filtered by name";
            return Err(SettingsError::invalid("filter", reason));
        }
        if self.filter.incidents && (is_risk || self.target.is_human()) {
            let reason = "only webhooks, SIEMs, files and consumers can subscribe to incidents; \
                channels for people receive them already";
            return Err(SettingsError::invalid("incidents", reason));
        }
        if self.quote_commands && !self.target.is_human() {
            let reason = "only the messages of channels for people have steps to quote";
            return Err(SettingsError::invalid("quote_commands", reason));
        }
        if let Channel::Webhook(webhook) = &self.target {
            webhook.check_events(&self.filter)?;
        }
        match self.batch_size {
            Some(_) if self.target.is_human() => {
                let reason = "a channel that notifies people has no batch size";
                return Err(SettingsError::invalid("batch_size", reason));
            }
            Some(size) if !(1..=MAX_CHANGES_PER_SCAN).contains(&size) => {
                let reason = format!("the batch size must be 1 to {MAX_CHANGES_PER_SCAN}");
                return Err(SettingsError::invalid("batch_size", reason));
            }
            _ => {}
        }

        if let Some(client) = self.target.settings().oauth() {
            client.check(self.egress_policy())?;
        }
        self.target.check(self.egress_policy())
    }

    /// Returns the minimum severity of delivered findings, if the filter sets none.
    pub fn default_severity(&self) -> Severity {
        if self.target.is_human() { Severity::Medium } else { Severity::Informational }
    }
}

impl ChannelConfig {
    /// Creates a channel's configuration. `salt` must be random.
    pub fn new(
        name: &str,
        spec: ChannelSpec,
        by: &str,
        now: Timestamp,
        salt: String,
    ) -> Result<Self, SettingsError> {
        if !is_private_name(name) {
            return Err(SettingsError::Name(name.to_owned()));
        }
        spec.check()?;

        let format = if spec.quote_commands { FORMAT } else { FORMAT_WITHOUT_QUOTES };
        Ok(Self { format, name: name.into(), added: now.millis(), salt, by: by.into(), spec })
    }

    /// Returns the channel's creator, preferring the `committed` name from the control log.
    pub fn added_by<'a>(&'a self, committed: &'a str) -> &'a str {
        if committed.is_empty() { &self.by } else { committed }
    }

    pub fn text(&self) -> Vec<u8> {
        // Serializing strings and numbers cannot fail.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// Parses and validates the document of the channel `name`.
    ///
    /// # Errors
    /// Returns a description that contains no secrets.
    pub fn read(name: &str, text: &[u8]) -> Result<Self, SettingsError> {
        let DocumentHeader { format } = serde_json::from_slice(text).map_err(|_| {
            SettingsError::Malformed { reason: "invalid channel configuration".into() }
        })?;
        if format > FORMAT {
            return Err(SettingsError::NewerFormat(format));
        }

        let config: Self = serde_json::from_slice(text)
            .map_err(|error| SettingsError::Malformed { reason: describe_parse_error(&error) })?;
        if config.name != name {
            return Err(SettingsError::OtherChannel);
        }
        config.spec.check()?;
        Ok(config)
    }
}

/// Describes a parse error without the parser's own message, which may quote secrets.
pub fn describe_parse_error(error: &serde_json::Error) -> String {
    let text = error.to_string();
    // Serde writes "missing field `url`" or "unknown field `ur`, expected `url` or `key`".
    let field = text.split('`').nth(1).filter(|_| text.starts_with("missing field"));
    let is_unknown = text.starts_with("unknown field") || text.starts_with("unknown variant");
    // The part after the input lists only the names in the schema.
    let expected = text.rsplit_once("`, expected ").filter(|_| is_unknown).map(|(_, names)| names);

    let line = error.line();
    let column = error.column();
    match (field, expected) {
        (Some(field), _) => format!("`{field}` is missing"),
        (_, Some(names)) => format!("unknown field or value: expected {names}"),
        _ => format!("invalid configuration (line {line}, column {column})"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pipeline::adapters::documents::{channel_document, channel_of_document};

    #[test]
    fn config_hides_secrets_and_rejects_newer_format() {
        let text = r#"{"target": {"kind": "webhook", "url": "https://example.com/path-secret",
                       "secret": "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"}}"#;
        let spec: ChannelSpec = serde_json::from_str(text).unwrap();
        let config =
            ChannelConfig::new("soc", spec, "ann", Timestamp::default(), "salt".into()).unwrap();
        let read = ChannelConfig::read("soc", &config.text()).unwrap();
        assert_eq!(read, config);
        let debug = format!("{config:?}");
        assert!(!debug.contains("MfKQ") && !debug.contains("path-secret"), "{debug}");
        assert!(ChannelConfig::read("other", &config.text()).is_err());
        let first = ChannelConfig { format: 1, ..config };
        assert_eq!(ChannelConfig::read("soc", &first.text()).unwrap(), first);
        let later = r#"{"format": 4, "all": "is different"}"#;
        assert!(
            ChannelConfig::read("soc", later.as_bytes())
                .unwrap_err()
                .to_string()
                .contains("later release")
        );
        for invalid in [r#"{"target": {"kind": "secret"}}"#, r#"{"target": "secret"}"#] {
            let error = serde_json::from_str::<ChannelSpec>(invalid).unwrap_err();
            assert!(!describe_parse_error(&error).contains("secret"));
        }
        assert_eq!(channel_of_document(&channel_document("soc")), Some("soc"));
        assert_eq!(
            (channel_of_document("notify/../a.json"), channel_of_document("rules.json")),
            (None, None)
        );
    }
}
