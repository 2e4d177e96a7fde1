//! A subscription's settings, distributed as a document whose secrets only nodes can read.

use crate::error::SettingsError;
use host::address::{EgressPolicy, url_host};
use host::tls::TlsOptions;
use http::{HeaderMap, HeaderName, HeaderValue};
use notify::config::describe_parse_error;
use notify::secret::Secret;
use pipeline::adapters::documents::is_private_name;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::ops::RangeInclusive;
use strum::IntoStaticStr;
use vault::signing::PublicKey;

const FORMAT: u32 = 1;

const INTERVALS_SECS: RangeInclusive<u64> = 300..=30 * 86_400;

pub const DEFAULT_LOOK_BACK_DAYS: u32 = 7;
const MAX_LOOK_BACK_DAYS: u32 = 90;

/// The kind of content at a subscription's URL. The content takes the subscription's name.
#[derive(Clone, Debug, Serialize, Deserialize, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ContentKind {
    /// An indicator list. The archive of the last `look_back_days` is searched for additions.
    Indicators { look_back_days: u32 },
    /// Sigma rules. The license applies to those that state none.
    Rules { license: String },
    /// A pack, or an index that lists it, and the public key of its publisher.
    Pack { signer: String },
    /// A context table, such as a GeoIP database.
    Context,
}

impl ContentKind {
    pub const fn name(&self) -> &'static str {
        self.into_str()
    }

    pub const fn default_interval_secs(&self) -> u64 {
        if matches!(self, Self::Indicators { .. }) { 3_600 } else { 86_400 }
    }
}

/// A subscription to add.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SubscriptionSpec {
    pub kind: ContentKind,
    /// Many publishers put a key into the URL.
    pub url: Secret,
    /// Headers of the form `Name: value`, which are sent only to the URL's own server.
    pub headers: Vec<Secret>,
    pub interval_secs: u64,
    /// Whether loopback and private network addresses are allowed.
    pub internal: bool,
    pub tls: TlsOptions,
}

impl SubscriptionSpec {
    pub fn host(&self) -> String {
        url_host(self.url.expose())
    }

    pub(crate) const fn egress_policy(&self) -> EgressPolicy {
        EgressPolicy { internal: self.internal, plain: false }
    }

    pub(crate) fn header_map(&self) -> Result<HeaderMap, SettingsError> {
        let parse = |header: &Secret| {
            let (name, value) = header.expose().split_once(':')?;
            Some((
                name.trim().parse::<HeaderName>().ok()?,
                value.trim().parse::<HeaderValue>().ok()?,
            ))
        };
        self.headers.iter().map(parse).collect::<Option<_>>().ok_or(SettingsError::Header)
    }

    pub(crate) const fn check_host_access(&self, has_access: bool) -> Result<(), SettingsError> {
        if self.internal && !has_access { Err(SettingsError::NoHostAccess) } else { Ok(()) }
    }

    fn check(&self) -> Result<(), SettingsError> {
        if !INTERVALS_SECS.contains(&self.interval_secs) {
            return Err(SettingsError::Interval);
        }
        match &self.kind {
            ContentKind::Indicators { look_back_days } if *look_back_days > MAX_LOOK_BACK_DAYS => {
                return Err(SettingsError::LookBack);
            }
            ContentKind::Pack { signer } => _ = parse_signer(signer)?,
            _ => {}
        }

        self.header_map()?;
        self.tls.check()?;
        Ok(self.egress_policy().check_url(self.url.expose())?)
    }
}

pub(crate) fn parse_signer(signer: &str) -> Result<PublicKey, SettingsError> {
    signer.parse().map_err(|_| SettingsError::Signer)
}

/// The document of a subscription.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SubscriptionConfig {
    format: u32,
    pub name: String,
    /// A random salt, which prevents guessing the secrets from the document's hash.
    salt: String,
    pub spec: SubscriptionSpec,
}

/// The part of the document that every release can parse.
#[derive(Deserialize)]
struct DocumentHeader {
    format: u32,
}

impl SubscriptionConfig {
    /// Validates the settings, and returns their document. `salt` must be random.
    pub fn new(name: &str, spec: SubscriptionSpec, salt: String) -> Result<Self, SettingsError> {
        if !is_private_name(name) {
            return Err(SettingsError::Name(name.to_owned()));
        }
        spec.check()?;
        Ok(Self { format: FORMAT, name: name.to_owned(), salt, spec })
    }

    /// Parses and validates the document of the subscription `name`.
    pub fn read(name: &str, text: &[u8]) -> Result<Self, SettingsError> {
        if parse::<DocumentHeader>(text)?.format > FORMAT {
            return Err(SettingsError::NewerFormat);
        }
        let Self { salt, spec, .. } = parse(text)?;
        Self::new(name, spec, salt)
    }

    pub fn text(&self) -> Vec<u8> {
        // Serializing strings and numbers cannot fail.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// Returns the subscription's name as the author of documents, and as a source of records.
    pub(crate) fn author(&self) -> String {
        format!("subscription:{}", self.name)
    }
}

fn parse<T: DeserializeOwned>(json: &[u8]) -> Result<T, SettingsError> {
    serde_json::from_slice(json)
        .map_err(|error| SettingsError::Malformed(describe_parse_error(&error)))
}
