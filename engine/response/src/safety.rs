//! The safety policy, which overrides every playbook. It is checked before each effect and never
//! before an undo.
//!
//! Actuators do not apply their own allowlists to external commands, so Watchfire needs its own.
//! Names are not resolved here; a caller that resolves one must check its addresses too.

mod address;
mod budget;
mod entry;
#[cfg(test)]
mod tests;
mod url;

pub(crate) use address::{format_net, is_single, overlaps};
pub use budget::EffectBudget;
use derive_more::Display;
pub use entry::ProtectedEntry;
pub(crate) use entry::is_host_name;
use smart_default::SmartDefault;
pub(crate) use url::host;
pub use url::is_loopback;

use domain::Text;
use identity::{PrincipalArn, local_name, may_be_same_host};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// Lowercase names of accounts whose loss would lock everyone out or break a domain.
const SYSTEM_ACCOUNTS: [&str; 10] = [
    "root",
    "administrator",
    "administrateur",
    "administrador",
    "admin",
    "system",
    "local service",
    "network service",
    "krbtgt",
    "toor",
];

/// A resource that an effect would lock, isolate or block. This is not the recipient of the
/// request: a gateway may be instructed to block others while being protected itself.
#[derive(Clone, Debug, PartialEq, Eq, Display)]
pub enum AffectedResource {
    #[display("{_0}")]
    Address(IpAddr),
    #[display("{}", format_net(*_0))]
    Network(IpNet),
    /// An account: `anna`, `CORP\anna`, `anna@corp.example`, a Windows SID or an AWS ARN.
    #[display("account {_0:?}")]
    Account(Text),
    /// A host, by name or address.
    #[display("host {_0:?}")]
    Host(Text),
    /// The host behind a URL.
    #[display("{_0:?}")]
    Url(Text),
}

impl AffectedResource {
    fn protected_by(&self, list: &str, entry: impl ToString) -> PolicyViolation {
        PolicyViolation::Protected {
            resource: self.to_string(),
            list: list.into(),
            entry: entry.to_string(),
        }
    }

    fn reserved_as(&self, entry: impl ToString, description: &str) -> PolicyViolation {
        PolicyViolation::Never {
            resource: self.to_string(),
            entry: entry.to_string(),
            description: description.into(),
        }
    }
}

/// A site's protected resources and its limits on responses.
///
/// Each list entry is an address, a network or a host name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
#[serde(default, deny_unknown_fields)]
pub struct SafetyPolicy {
    /// The operators' own addresses. If these were blocked, the operators could not undo the block.
    pub operators: Vec<ProtectedEntry>,
    /// The cluster's nodes and their dependencies, such as the mail server for notifications.
    pub nodes: Vec<ProtectedEntry>,
    pub gateways: Vec<ProtectedEntry>,
    /// Proxies, load balancers and mail relays, which appear in logs in place of their clients.
    pub proxies: Vec<ProtectedEntry>,
    pub resolvers: Vec<ProtectedEntry>,
    /// Machines that execute responses. If these were blocked, they could not receive an undo.
    /// Configured actuators are added automatically.
    pub actuators: Vec<ProtectedEntry>,
    /// Anything else that must stay reachable, such as domain controllers, partners and shared
    /// egress addresses.
    pub others: Vec<ProtectedEntry>,
    /// Accounts that are never locked, such as service accounts. Built-in system accounts (`root`,
    /// `Administrator`, `krbtgt` and others) are protected by default.
    pub accounts: Vec<Text>,
    /// Built-in system accounts that may be locked anyway.
    pub lockable: Vec<Text>,
    /// Shortest IPv4 prefix that may be blocked. 32 is a single address.
    #[default(32)]
    pub ipv4_prefix: u8,
    /// Shortest IPv6 prefix that may be blocked. 64 is one customer's network.
    #[default(64)]
    pub ipv6_prefix: u8,
    /// Maximum effects per hour across all runs.
    // An operator can still review and undo this many within the hour.
    #[default(100)]
    pub effects_per_hour: u32,
    /// Maximum effects per hour for each playbook.
    #[default(40)]
    pub effects_per_playbook: u32,
    /// A protected name whose addresses the caller does not know. Any address may be one of them.
    #[serde(skip)]
    pub unresolved: Option<Text>,
}

/// The reason that the safety policy forbids an action.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PolicyViolation {
    #[error("{resource} is protected: the safety policy lists {entry} in `{list}`")]
    Protected { resource: String, list: String, entry: String },
    /// The resource is reserved or essential to every system.
    #[error("{resource} is always protected: {entry} is {description}")]
    Never {
        resource: String,
        /// The matching built-in network or name.
        entry: String,
        description: String,
    },
    #[error("{network} is too large: the safety policy's `{field}` allows at most a /{prefix}")]
    TooLarge { network: IpNet, field: String, prefix: u8 },
    #[error("cannot check {0} against the safety policy: not a valid name or address")]
    Unclear(String),
    #[error(
        "cannot check {resource} against the safety policy: the protected name {name} does not \
         resolve; correct DNS, or replace the name with its addresses"
    )]
    Unresolved { resource: String, name: Text },
    #[error("the safety policy's `{field}` limit is reached: {effects} actions in the last hour")]
    Spent { effects: u32, field: String },
}

impl SafetyPolicy {
    /// Checks whether a response may affect `resource`.
    ///
    /// # Errors
    /// Returns any [`PolicyViolation`] except [`PolicyViolation::Spent`], which comes from the
    /// [`EffectBudget`].
    pub fn check(&self, resource: &AffectedResource) -> Result<(), PolicyViolation> {
        match resource {
            AffectedResource::Address(address) => {
                self.check_network(resource, address::network_of(*address))
            }
            AffectedResource::Network(network) => self.check_network(resource, *network),
            AffectedResource::Account(name) => self.check_account(name, &[]),
            AffectedResource::Host(name) => self.check_host(resource, name),
            AffectedResource::Url(text) => match url::host(text) {
                Some(host) => self.check_host(resource, host),
                None => Err(PolicyViolation::Unclear(resource.to_string())),
            },
        }
    }

    /// Returns the protected host names. A caller that resolves them should add their addresses to
    /// the policy.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.lists().into_iter().flat_map(|(_, entries)| entries).filter_map(ProtectedEntry::name)
    }

    fn lists(&self) -> [(&'static str, &[ProtectedEntry]); 7] {
        [
            ("operators", &self.operators),
            ("nodes", &self.nodes),
            ("gateways", &self.gateways),
            ("proxies", &self.proxies),
            ("resolvers", &self.resolvers),
            ("actuators", &self.actuators),
            ("others", &self.others),
        ]
    }

    fn check_lists(
        &self,
        resource: &AffectedResource,
        is_match: impl Fn(&ProtectedEntry) -> bool,
    ) -> Result<(), PolicyViolation> {
        for (list, entries) in self.lists() {
            if let Some(entry) = entries.iter().find(|entry| is_match(entry)) {
                return Err(resource.protected_by(list, entry));
            }
        }
        Ok(())
    }

    /// Fails if `network` is larger than a response may affect.
    pub(crate) fn check_size(&self, network: IpNet) -> Result<(), PolicyViolation> {
        let (field, prefix) = match network {
            IpNet::V4(_) => ("ipv4_prefix", self.ipv4_prefix),
            IpNet::V6(_) => ("ipv6_prefix", self.ipv6_prefix),
        };
        if network.prefix_len() < prefix {
            return Err(PolicyViolation::TooLarge { network, field: field.to_owned(), prefix });
        }
        Ok(())
    }

    /// Fails if `network`, whatever its size, contains a protected address.
    pub(crate) fn check_listed(&self, network: IpNet) -> Result<(), PolicyViolation> {
        let resource = AffectedResource::Network(network);
        self.check_lists(&resource, |entry| entry.overlaps(network))?;
        self.check_resolved(&resource)
    }

    /// Fails while a protected name is unresolved, since any address could belong to it.
    fn check_resolved(&self, resource: &AffectedResource) -> Result<(), PolicyViolation> {
        let Some(name) = self.unresolved.clone() else { return Ok(()) };
        Err(PolicyViolation::Unresolved { resource: resource.to_string(), name })
    }

    fn check_network(
        &self,
        resource: &AffectedResource,
        network: IpNet,
    ) -> Result<(), PolicyViolation> {
        // An IPv6 network may embed an IPv4 one, which must pass too.
        for network in address::aliases(network) {
            self.check_size(network)?;
            if let Some((entry, description)) = address::find_reserved(network) {
                return Err(resource.reserved_as(entry, description));
            }
            self.check_lists(resource, |entry| entry.overlaps(network))?;
        }
        self.check_resolved(resource)
    }

    fn check_host(&self, resource: &AffectedResource, name: &str) -> Result<(), PolicyViolation> {
        let name = name.trim().trim_matches(['[', ']']);
        if let Ok(address) = name.parse::<IpAddr>() {
            return self.check_network(resource, address::network_of(address));
        }
        if !is_host_name(name) {
            return Err(PolicyViolation::Unclear(resource.to_string()));
        }
        if may_be_same_host(name, "localhost") {
            return Err(resource.reserved_as("localhost", "the local host"));
        }
        self.check_lists(resource, |entry| entry.is_host(name))
    }

    /// Checks an account under `name` and all of its `aliases`. The policy may list any of them.
    pub(crate) fn check_account(
        &self,
        name: &str,
        aliases: &[&str],
    ) -> Result<(), PolicyViolation> {
        let resource = AffectedResource::Account(name.into());
        if bare_account(name).is_empty() && PrincipalArn::parse(name).is_none() {
            return Err(PolicyViolation::Unclear(resource.to_string()));
        }
        let full_names = || [name].into_iter().chain(aliases.iter().copied());
        let names: Vec<String> = full_names().map(bare_account).collect();

        let matches = |entry: &Text| names.contains(&bare_account(entry));
        if let Some(entry) = self.accounts.iter().find(|&entry| matches(entry)) {
            return Err(resource.protected_by("accounts", entry));
        }
        if self.lockable.iter().any(matches) {
            return Ok(());
        }

        // IAM has no built-in users or roles, and an attacker can give a new one any name.
        let outside_iam = full_names().filter(|name| PrincipalArn::parse(name).is_none());
        for name in outside_iam.map(bare_account) {
            if SYSTEM_ACCOUNTS.contains(&name.as_str()) || is_system_sid(&name) {
                return Err(resource.reserved_as(name, "a built-in system account"));
            }
            // Locking a domain machine account would cut off that machine.
            if let Some(host) = name.strip_suffix('$') {
                self.check_lists(&resource, |entry| entry.is_host(host))?;
            }
        }
        Ok(())
    }

    /// Fails if the policy lists one of an account's mail addresses. Users can often choose these,
    /// so only the whole address counts: `admin@attacker.example` must not earn protection.
    pub(crate) fn check_mail_addresses(
        &self,
        name: &str,
        addresses: &[String],
    ) -> Result<(), PolicyViolation> {
        for address in addresses.iter().filter(|address| address.contains('@')) {
            let address = address.to_lowercase();
            // Microsoft's directories prefix an address with its protocol.
            let address = address.trim_start_matches("smtp:");
            let listed = self.accounts.iter().find(|entry| entry.trim().to_lowercase() == address);
            if let Some(entry) = listed {
                return Err(AffectedResource::Account(name.into()).protected_by("accounts", entry));
            }
        }
        Ok(())
    }
}

/// Returns the form in which accounts are compared with the protected ones.
fn bare_account(name: &str) -> String {
    // A distinguished name may be written with spaces between its parts.
    local_name(name).replace(", ", ",")
}

/// Returns whether a lowercase SID is a system service, the built-in administrator or `krbtgt`.
fn is_system_sid(name: &str) -> bool {
    let is_domain = name.starts_with("s-1-5-21-");
    matches!(name, "s-1-5-18" | "s-1-5-19" | "s-1-5-20")
        || (is_domain && (name.ends_with("-500") || name.ends_with("-502")))
}
