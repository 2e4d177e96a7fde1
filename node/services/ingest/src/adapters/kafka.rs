//! A Kafka consumer without a group: its settings, and its connections to the brokers.
//!
//! It builds on the protocol's messages instead of a client library, because it must skip a batch
//! that it cannot decode, and keep reading the partitions that are available.

mod connection;
mod topic;

pub use topic::{PartitionError, Topic};

use crate::config_error::InputConfigError;
use host::timezone::Timezone;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Kafka's limit for the name of a topic.
const MAX_NAME_BYTES: usize = 249;

/// A SASL mechanism.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SaslMechanism {
    #[default]
    #[serde(rename = "plain")]
    Plain,
    #[serde(rename = "scram-sha-256")]
    ScramSha256,
    #[serde(rename = "scram-sha-512")]
    ScramSha512,
}

/// The first message to read from a topic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StartOffset {
    #[default]
    Earliest,
    Latest,
}

/// A `[[kafka]]` entry of a node's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KafkaConfig {
    /// Some brokers of the cluster, as `host:port`.
    pub brokers: Vec<String>,
    /// The name of an existing topic.
    pub topic: String,
    /// The name under which the offsets are stored. Defaults to the topic. Topics of the same name
    /// in different Kafka clusters need different names.
    pub name: Option<String>,
    /// The first offset if none is stored: `earliest`, the default, or `latest`.
    #[serde(default)]
    pub start: StartOffset,
    /// Whether to use TLS. Defaults to true if `password` is set. `authorities` and `certificate`
    /// always turn it on.
    pub tls: Option<bool>,
    /// CA certificates in PEM, in addition to the host's.
    pub authorities: Option<PathBuf>,
    /// A client certificate in PEM.
    pub certificate: Option<PathBuf>,
    /// The private key of `certificate` in PEM.
    pub key: Option<PathBuf>,
    /// A user name for SASL.
    pub user: Option<String>,
    /// A file that holds the user's password.
    pub password: Option<PathBuf>,
    /// The SASL mechanism: `plain`, the default, `scram-sha-256` or `scram-sha-512`.
    #[serde(default)]
    pub mechanism: SaslMechanism,
    /// The time zone of timestamps that have none; UTC by default.
    #[serde(default)]
    pub timezone: Timezone,
    /// The site of the logs. By default, the site of the region that reads the topic first.
    pub site: Option<String>,
}

impl KafkaConfig {
    pub fn name(&self) -> &str {
        self.name.as_deref().unwrap_or(&self.topic)
    }

    fn uses_tls(&self) -> bool {
        self.tls.unwrap_or(self.password.is_some())
            || self.authorities.is_some()
            || self.certificate.is_some()
    }

    /// Returns the files that the settings name.
    pub fn paths_mut(&mut self) -> impl Iterator<Item = &mut PathBuf> {
        let Self { password, authorities, certificate, key, .. } = self;
        [password, authorities, certificate, key].into_iter().flatten()
    }

    /// Validates the settings without contacting a broker.
    pub fn check(&self) -> Result<(), InputConfigError> {
        let has_brokers =
            !self.brokers.is_empty() && self.brokers.iter().all(|broker| is_address(broker));
        let problem = if !has_brokers {
            InputConfigError::KafkaBrokers
        } else if !is_name(&self.topic) || !is_name(self.name()) {
            InputConfigError::KafkaName
        } else if self.user.is_some() != self.password.is_some() {
            InputConfigError::IncompleteLogin
        } else if self.certificate.is_some() != self.key.is_some() {
            InputConfigError::IncompleteIdentity
        } else {
            return Ok(());
        };
        Err(problem)
    }
}

fn is_address(broker: &str) -> bool {
    let Some((host, port)) = broker.rsplit_once(':') else { return false };
    !host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok()
}

fn is_name(name: &str) -> bool {
    (1..=MAX_NAME_BYTES).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
}
