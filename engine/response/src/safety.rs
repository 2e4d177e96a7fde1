//! What no response may do, whatever a playbook says. It is asked before each effect, and never
//! before one is undone.
//!
//! Actuators do not apply their own lists to what they are told from outside, so this list is ours.
//! Names are not resolved here: who resolves one asks again with its addresses.

mod address;
mod budget;
mod entry;
#[cfg(test)]
mod tests;
mod url;

pub use budget::Budget;
pub use entry::Entry;
pub(crate) use entry::is_name;
pub(crate) use url::host;

use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::net::IpAddr;
use threat::Text;

/// Accounts without which nobody gets in any more, or a domain stops; by name, in lower case.
const ACCOUNTS: [&str; 10] = [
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

/// What an effect would reach: whom it locks out, cuts off or blocks. Whom a request is sent to is
/// not meant; a gateway may be told to block somebody, and never be blocked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Touch {
    /// One address.
    Address(IpAddr),
    /// All addresses of a network.
    Network(IpNet),
    /// An account: `anna`, `CORP\anna`, `anna@corp.example` or a Windows SID.
    Account(Text),
    /// A host by its name or address.
    Host(Text),
    /// What is behind a URL.
    Url(Text),
}

impl fmt::Display for Touch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Address(address) => write!(f, "{address}"),
            Self::Network(network) if network.prefix_len() == network.max_prefix_len() => {
                write!(f, "{}", network.addr())
            }
            Self::Network(network) => write!(f, "{network}"),
            Self::Account(text) => write!(f, "account {text:?}"),
            Self::Host(text) => write!(f, "host {text:?}"),
            Self::Url(text) => write!(f, "{text:?}"),
        }
    }
}

/// What a site protects, and how much a response may do there.
///
/// An entry of a list is an address, a network or the name of a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Policy {
    /// Where the people work from who run this site. Blocked, they could not take it back.
    pub operators: Vec<Entry>,
    /// The nodes of this cluster and what they need, such as a mail server that tells of findings.
    pub nodes: Vec<Entry>,
    /// Gateways and routers.
    pub gateways: Vec<Entry>,
    /// Proxies, load balancers and mail relays: logs show their address in the place of others'.
    pub proxies: Vec<Entry>,
    /// Name servers.
    pub resolvers: Vec<Entry>,
    /// Machines through which responses act: blocked, they could not be told to end it. Those of
    /// the configured actuators are added by themselves.
    pub actuators: Vec<Entry>,
    /// Whatever else must stay reachable: domain controllers, partners, exits that many share.
    pub others: Vec<Entry>,
    /// Accounts that are never locked, beside those that every system needs (`root`,
    /// `Administrator`, `krbtgt` and the like). Service accounts belong here.
    pub accounts: Vec<Text>,
    /// Accounts that may be locked although every system needs them.
    pub lockable: Vec<Text>,
    /// The shortest prefix of an IPv4 network that may be blocked: 32 is one address.
    pub ipv4_prefix: u8,
    /// The shortest prefix of an IPv6 network that may be blocked: 64 is what one customer has.
    pub ipv6_prefix: u8,
    /// How many effects all runs together may have in an hour.
    pub effects_per_hour: u32,
    /// How many effects the runs of one playbook may have in an hour.
    pub effects_per_playbook: u32,
}

impl Default for Policy {
    fn default() -> Self {
        Self {
            operators: Vec::new(),
            nodes: Vec::new(),
            gateways: Vec::new(),
            proxies: Vec::new(),
            resolvers: Vec::new(),
            actuators: Vec::new(),
            others: Vec::new(),
            accounts: Vec::new(),
            lockable: Vec::new(),
            ipv4_prefix: 32,
            ipv6_prefix: 64,
            // A person can still look at as many, and take them back, within that hour.
            effects_per_hour: 100,
            effects_per_playbook: 40,
        }
    }
}

/// Why a response may not do something.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// The site protects it.
    #[error("{touch} is protected: `{list}` of the safety policy has {entry}")]
    Protected {
        /// What would have been reached.
        touch: String,
        /// The list of the policy.
        list: String,
        /// Its entry.
        entry: String,
    },
    /// Nobody's, or needed by every machine.
    #[error("{touch} is never touched: {entry} is {what}")]
    Never {
        /// What would have been reached.
        touch: String,
        /// The network or the name that it falls under.
        entry: String,
        /// What that is.
        what: String,
    },
    /// More addresses than one response may reach.
    #[error("{network} is too large: `{field}` of the safety policy allows /{prefix} and smaller")]
    TooLarge {
        /// The network.
        network: IpNet,
        /// The field of the policy.
        field: String,
        /// Its value.
        prefix: u8,
    },
    /// It cannot be told what would be reached.
    #[error("{0} is neither a name nor an address, so it cannot be told what would be reached")]
    Unclear(String),
    /// As many effects as an hour may have.
    #[error(
        "{effects} effects in the last hour are all that `{field}` of the safety policy allows"
    )]
    Spent {
        /// How many.
        effects: u32,
        /// The field of the policy.
        field: String,
    },
}

impl Policy {
    /// Whether a response may reach `touch`.
    ///
    /// # Errors
    /// Any [`Refusal`] but [`Refusal::Spent`], which is the [`Budget`]'s.
    pub fn check(&self, touch: &Touch) -> Result<(), Refusal> {
        match touch {
            Touch::Address(address) => self.check_network(touch, address::network_of(*address)),
            Touch::Network(network) => self.check_network(touch, *network),
            Touch::Account(name) => self.check_account(touch, name),
            Touch::Host(name) => self.check_host(touch, name),
            Touch::Url(text) => {
                let host = url::host(text).ok_or_else(|| Refusal::Unclear(touch.to_string()))?;
                self.check_host(touch, host)
            }
        }
    }

    /// What is protected by a name alone. Who looks them up adds their addresses.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.lists().into_iter().flat_map(|(_, entries)| entries).filter_map(Entry::name)
    }

    /// The lists of addresses and hosts with the names of their fields.
    fn lists(&self) -> [(&'static str, &[Entry]); 7] {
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

    /// Refuses when an entry of a list is among what `holds` is true for.
    fn check_lists(&self, touch: &Touch, holds: impl Fn(&Entry) -> bool) -> Result<(), Refusal> {
        for (list, entries) in self.lists() {
            if let Some(entry) = entries.iter().find(|entry| holds(entry)) {
                return Err(Refusal::Protected {
                    touch: touch.to_string(),
                    list: list.to_owned(),
                    entry: entry.to_string(),
                });
            }
        }
        Ok(())
    }

    /// Whether a response may reach as many addresses.
    pub(crate) fn check_size(&self, network: IpNet) -> Result<(), Refusal> {
        let (field, prefix) = match network {
            IpNet::V4(_) => ("ipv4_prefix", self.ipv4_prefix),
            IpNet::V6(_) => ("ipv6_prefix", self.ipv6_prefix),
        };
        if network.prefix_len() < prefix {
            return Err(Refusal::TooLarge { network, field: field.to_owned(), prefix });
        }
        Ok(())
    }

    /// Refuses a network of any size in which the site protects an address.
    pub(crate) fn check_listed(&self, network: IpNet) -> Result<(), Refusal> {
        self.check_lists(&Touch::Network(network), |entry| entry.meets(network))
    }

    fn check_network(&self, touch: &Touch, network: IpNet) -> Result<(), Refusal> {
        for network in address::meanings(network) {
            self.check_size(network)?;
            if let Some((entry, what)) = address::never(network) {
                return Err(Refusal::Never {
                    touch: touch.to_string(),
                    entry: entry.to_string(),
                    what: what.to_owned(),
                });
            }
            self.check_lists(touch, |entry| entry.meets(network))?;
        }
        Ok(())
    }

    fn check_host(&self, touch: &Touch, name: &str) -> Result<(), Refusal> {
        let name = name.trim().trim_matches(['[', ']']);
        if let Ok(address) = name.parse::<IpAddr>() {
            return self.check_network(touch, address::network_of(address));
        }
        if !is_name(name) {
            return Err(Refusal::Unclear(touch.to_string()));
        }
        if entry::is_same_host(name, "localhost") {
            return Err(Refusal::Never {
                touch: touch.to_string(),
                entry: "localhost".to_owned(),
                what: "the machine itself".to_owned(),
            });
        }
        self.check_lists(touch, |entry| entry.is_host(name))
    }

    fn check_account(&self, touch: &Touch, name: &str) -> Result<(), Refusal> {
        let name = name.trim();
        let bare = bare_account(name);
        if bare.is_empty() {
            return Err(Refusal::Unclear(touch.to_string()));
        }
        let is = |entry: &Text| {
            let entry = entry.trim().to_lowercase();
            entry == name.to_lowercase() || entry == bare || bare_account(&entry) == bare
        };
        if let Some(entry) = self.accounts.iter().find(|entry| is(entry)) {
            return Err(Refusal::Protected {
                touch: touch.to_string(),
                list: "accounts".to_owned(),
                entry: entry.to_string(),
            });
        }
        if self.lockable.iter().any(is) {
            return Ok(());
        }
        if ACCOUNTS.contains(&bare.as_str()) || is_system_sid(&bare) {
            return Err(Refusal::Never {
                touch: touch.to_string(),
                entry: bare,
                what: "an account that every system needs".to_owned(),
            });
        }
        // The account of a machine in a domain: without it the machine is out.
        bare.strip_suffix('$').map_or(Ok(()), |host| self.check_lists(touch, |e| e.is_host(host)))
    }
}

/// The account without its domain, in lower case.
fn bare_account(name: &str) -> String {
    let local = name.rsplit('\\').next().unwrap_or_default();
    local.split('@').next().unwrap_or_default().trim().to_lowercase()
}

/// Whether a SID in lower case is of the system itself, the first administrator or the account that
/// signs a domain's tickets.
fn is_system_sid(name: &str) -> bool {
    let is_domain = name.starts_with("s-1-5-21-");
    matches!(name, "s-1-5-18" | "s-1-5-19" | "s-1-5-20")
        || (is_domain && (name.ends_with("-500") || name.ends_with("-502")))
}
