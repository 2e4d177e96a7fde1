//! Expiring exceptions, which suppress benign findings by host, account, address, rule or filter.

use crate::context::Selector;
use crate::entity::hash_bytes;
use crate::{Text, Timestamp};
use derive_more::Display;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeSet;
use std::fmt;
use utoipa::ToSchema;

/// The pseudo-rule with which an exception suppresses the models' vote.
pub const MODELS: &str = "models";

/// Separates the host from the filter in the binary encoding.
const FILTER_MARK: &str = "\0filter:";

/// The width of an ID: twelve hexadecimal digits, short enough to type.
const ID_BITS: u32 = 48;

/// Maximum total text of an exception: enough for a finding's rule titles and a short reason.
pub const MAX_EXCEPTION_BYTES: usize = 4_096;

/// The ID of an exception, which is a hash of its scope. Adding an exception with the same scope
/// updates the reason and expiry.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Display)]
#[display("{_0:012x}")]
pub struct ExceptionId(pub u64);

impl fmt::Debug for ExceptionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ExceptionId({self})")
    }
}

/// A rule that suppresses the verdicts that match all of the conditions that it sets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(remote = "Self")]
#[schema(as = ExceptionDefinition)]
pub struct Exception {
    /// The host that would be reported, as a name, address or network.
    #[schema(value_type = Option<String>)]
    pub host: Option<Text>,
    #[schema(value_type = Option<String>)]
    pub account: Option<Text>,
    /// An address or network on either side of the event.
    #[schema(value_type = Option<String>)]
    pub address: Option<Text>,
    /// The only rules to suppress, by ID or title, or [`MODELS`] for the models' vote.
    #[schema(value_type = BTreeSet<String>)]
    pub rules: BTreeSet<Text>,
    #[schema(value_type = String)]
    pub reason: Text,
    /// The user that added the exception.
    #[schema(value_type = String)]
    pub by: Text,
    pub added: Timestamp,
    /// The expiry. Events at or after this time are reported again.
    pub until: Timestamp,
    /// A condition on the event's fields, in the language of searches.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "read_filter")]
    #[schema(value_type = Option<String>)]
    pub filter: Option<Text>,
}

/// Reads the filter from JSON. It consumes nothing in the binary encoding, which has it in `host`.
fn read_filter<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Text>, D::Error> {
    if deserializer.is_human_readable() { Option::deserialize(deserializer) } else { Ok(None) }
}

/// The binary encoding is positional and has no place for the filter, so it follows the host. An
/// earlier release reads that as a name that no host has, and suppresses nothing.
impl Serialize for Exception {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // With `remote = "Self"`, `Self::serialize` is the derived code, so this does not recurse.
        let Some(filter) = self.filter.as_ref().filter(|_| !serializer.is_human_readable()) else {
            return Self::serialize(self, serializer);
        };

        let host = format!("{}{FILTER_MARK}{filter}", self.host.as_deref().unwrap_or_default());
        Self::serialize(&Self { host: Some(host.into()), filter: None, ..self.clone() }, serializer)
    }
}

impl<'de> Deserialize<'de> for Exception {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut exception = Self::deserialize(deserializer)?;
        let encoded = exception.host.clone().unwrap_or_default();
        if let Some((host, filter)) = encoded.split_once(FILTER_MARK) {
            exception.host = (!host.is_empty()).then(|| host.into());
            exception.filter = Some(filter.into());
        }
        Ok(exception)
    }
}

/// The reason an exception is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Error {
    #[error("an exception requires a host, account, address or rule, or a filter")]
    HidesAll,
    #[error("an exception requires a reason")]
    NoReason,
    #[error("the exception must expire after its creation time")]
    EndsBefore,
    #[error("the exception's fields total {0} bytes, and the limit is {MAX_EXCEPTION_BYTES}")]
    TooLong(u64),
}

impl Exception {
    /// Hashes the conditions, ignoring case in all but the filter.
    pub fn id(&self) -> ExceptionId {
        let part = |text: &Option<Text>| text.as_deref().unwrap_or_default().to_lowercase();
        let mut parts = vec![part(&self.host), part(&self.account), part(&self.address)];
        parts.extend(self.rules.iter().map(|rule| rule.as_str().to_lowercase()));
        parts.extend(self.filter.iter().map(|filter| format!("{FILTER_MARK}{filter}")));
        ExceptionId(hash_bytes(parts.join("\0").as_bytes()) >> (u64::BITS - ID_BITS))
    }

    pub fn validate(&self) -> Result<(), Error> {
        let named = [&self.host, &self.account, &self.address, &self.filter];
        if named.iter().all(|part| part.is_none()) && self.rules.is_empty() {
            return Err(Error::HidesAll);
        }
        if self.reason.trim().is_empty() {
            return Err(Error::NoReason);
        }
        if self.until <= self.added {
            return Err(Error::EndsBefore);
        }

        let texts = named.into_iter().flatten().chain(&self.rules).chain([&self.reason, &self.by]);
        let bytes: usize = texts.map(|text| text.len()).sum();
        if bytes > MAX_EXCEPTION_BYTES { Err(Error::TooLong(bytes as u64)) } else { Ok(()) }
    }

    /// Returns whether a condition is a [`Selector`], such as `zone=lab`, instead of a name. It
    /// then matches on *context*: the attributes that lookup tables add to hosts and accounts.
    pub fn uses_context(&self) -> bool {
        let named = [&self.host, &self.account, &self.address];
        named.into_iter().flatten().any(|text| Selector::parse(text).is_some())
    }

    /// Returns the conditions as human-readable text, such as `rule Port scan · host 10.0.0.5`.
    pub fn scope(&self) -> String {
        let mut parts = Vec::new();
        if !self.rules.is_empty() {
            let rules: Vec<&str> = self.rules.iter().map(Text::as_str).collect();
            parts.push(format!("rule {}", rules.join(", ")));
        }

        let conditions = [
            ("host", &self.host),
            ("account", &self.account),
            ("address", &self.address),
            ("where", &self.filter),
        ];
        for (word, condition) in conditions {
            if let Some(condition) = condition {
                parts.push(format!("{word} {condition}"));
            }
        }
        parts.join(" · ")
    }
}

/// Counts of the verdicts that an exception suppressed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SuppressionCounts {
    /// Verdicts that would have been flagged and were suppressed entirely.
    pub verdicts: u64,
    /// Verdicts that were still reported for other reasons, without the suppressed matches.
    pub partly: u64,
    /// The event time of the latest suppressed verdict.
    pub last: Timestamp,
}

impl SuppressionCounts {
    pub fn add(&mut self, other: &Self) {
        self.verdicts += other.verdicts;
        self.partly += other.partly;
        self.last = self.last.max(other.last);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exception() -> Exception {
        Exception {
            host: Some("10.0.0.5".into()),
            rules: BTreeSet::from(["Port scan".into()]),
            reason: "our scanner".into(),
            until: Timestamp::from_micros(1),
            ..Exception::default()
        }
    }

    #[test]
    fn id_depends_only_on_scope() {
        let one = exception();
        let other = Exception {
            rules: BTreeSet::from(["port SCAN".into()]),
            reason: "another".into(),
            ..exception()
        };
        assert_eq!(one.id(), other.id());
        assert_eq!(one.id().to_string().len(), 12);
        // The same text in a different condition is a different scope.
        let account = Exception { account: one.host.clone(), host: None, ..exception() };
        assert_ne!(one.id(), account.id());
    }

    #[test]
    fn invalid_exceptions_are_rejected() {
        assert_eq!(exception().validate(), Ok(()));
        let all = Exception { host: None, rules: BTreeSet::new(), ..exception() };
        assert_eq!(all.validate(), Err(Error::HidesAll));
        assert_eq!(
            Exception { reason: " ".into(), ..exception() }.validate(),
            Err(Error::NoReason)
        );
        let ended = Exception { until: Timestamp::default(), ..exception() };
        assert_eq!(ended.validate(), Err(Error::EndsBefore));
        let long = Exception { account: Some("a".repeat(4_080).into()), ..exception() };
        assert_eq!(long.validate(), Err(Error::TooLong(4_108)));
    }
}
