//! Entries of the safety policy's protected lists, which name the hosts and networks that automated
//! responses must not cut off.

use super::address;
use derive_more::Display;
use domain::Text;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use std::str::FromStr;

/// A protected address, network or host name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Display)]
#[serde(try_from = "String", into = "String")]
pub enum ProtectedEntry {
    #[display("{}", address::format_net(*_0))]
    Network(IpNet),
    /// A host name. `dc1` also matches `dc1.corp.example`, because logs use both forms.
    #[display("{_0}")]
    Host(Text),
}

/// The error for text that is not a valid entry.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not a valid IP address, network or host name")]
pub struct InvalidEntry(String);

impl FromStr for ProtectedEntry {
    type Err = InvalidEntry;

    fn from_str(text: &str) -> Result<Self, InvalidEntry> {
        let text = text.trim();
        if let Ok(address) = text.parse::<IpAddr>() {
            Ok(address.into())
        } else if let Ok(network) = text.parse::<IpNet>() {
            Ok(Self::Network(network.trunc()))
        } else if is_host_name(text) {
            Ok(Self::Host(text.into()))
        } else {
            Err(InvalidEntry(text.to_owned()))
        }
    }
}

impl From<IpAddr> for ProtectedEntry {
    fn from(address: IpAddr) -> Self {
        Self::Network(address::network_of(address))
    }
}

impl TryFrom<String> for ProtectedEntry {
    type Error = InvalidEntry;

    fn try_from(text: String) -> Result<Self, InvalidEntry> {
        text.parse()
    }
}

impl From<ProtectedEntry> for String {
    fn from(entry: ProtectedEntry) -> Self {
        entry.to_string()
    }
}

impl ProtectedEntry {
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Host(name) => Some(name),
            Self::Network(_) => None,
        }
    }

    pub fn matches(&self, name: &str) -> bool {
        match name.parse::<IpAddr>() {
            Ok(address) => self.overlaps(address.into()),
            Err(_) => self.is_host(name),
        }
    }

    pub(super) fn overlaps(&self, network: IpNet) -> bool {
        matches!(self, Self::Network(own) if address::overlaps(*own, network))
    }

    pub(super) fn is_host(&self, name: &str) -> bool {
        matches!(self, Self::Host(own) if identity::may_be_same_host(own, name))
    }
}

/// Returns whether `text` is a valid host name. The last label must not be numeric, because some
/// resolvers parse `127.1` and `0x7f000001` as addresses.
pub(crate) fn is_host_name(text: &str) -> bool {
    let labels = text.trim_end_matches('.').split('.');
    let last = labels.clone().next_back().unwrap_or_default();
    let is_number = last.bytes().all(|b| b.is_ascii_digit())
        || last.get(..2).is_some_and(|start| start.eq_ignore_ascii_case("0x"));
    let is_label = |label: &str| {
        !label.is_empty() && label.chars().all(|c| c.is_alphanumeric() || matches!(c, '-' | '_'))
    };
    !is_number && labels.into_iter().all(is_label)
}
