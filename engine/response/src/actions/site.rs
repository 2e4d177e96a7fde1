//! A site's actuator configuration.

use super::accounts::Accounts;
use super::aws::Aws;
use super::crowdsec::Crowdsec;
use super::nftables::Nftables;
use super::place::Place;
use crate::safety::{self, Entry, Policy};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A site's actuators and safety policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Site {
    /// Limits that apply to every response.
    pub safety: Policy,
    /// Built-in actuators, keyed by the agent names used in playbooks.
    pub actuators: BTreeMap<String, Actuator>,
    /// Actuator names for each `security-category` agent, such as `firewall`. All listed actuators
    /// execute the action.
    pub categories: BTreeMap<String, Vec<String>>,
    /// Default duration of a deny or allow rule, in minutes.
    pub minutes: u32,
    /// Maximum duration in minutes, regardless of the playbook. A forgotten block would hit the
    /// next owner of the address.
    pub longest_minutes: u32,
    /// Whether playbooks may run shell commands on the nodes.
    pub bash: bool,
}

impl Default for Site {
    fn default() -> Self {
        Self {
            safety: Policy::default(),
            actuators: BTreeMap::new(),
            categories: BTreeMap::new(),
            minutes: 60,
            longest_minutes: 7 * 24 * 60,
            bash: false,
        }
    }
}

impl Site {
    /// Returns the safety policy, extended to protect the actuators' hosts and login accounts.
    pub fn policy(&self) -> Policy {
        let mut policy = self.safety.clone();
        for actuator in self.actuators.values() {
            policy.actuators.extend(actuator.host().and_then(|host| host.parse().ok()));
            if let Some(Place::Ssh(login)) = actuator.place() {
                policy.accounts.extend(login.user.as_deref().map(Into::into));
            }
        }
        policy
    }

    /// Rejects a configuration that would fail when it is used.
    ///
    /// # Errors
    /// Returns a description of the first problem.
    pub fn check(&self) -> Result<(), String> {
        for (category, names) in &self.categories {
            if let Some(name) = names.iter().find(|name| !self.actuators.contains_key(*name)) {
                return Err(format!("`{category}` names {name}, which is none of the actuators"));
            }
        }
        for (name, actuator) in &self.actuators {
            let program = match actuator {
                Actuator::Nftables(nftables) => nftables.program.is_empty(),
                Actuator::Aws(aws) => aws.program.is_empty(),
                Actuator::Accounts(_) | Actuator::Crowdsec(_) => false,
            };
            if program {
                return Err(format!("{name} has no program"));
            }
            if let Actuator::Aws(aws) = actuator {
                aws.check().map_err(|why| format!("{name} {why}"))?;
            }
            let host = actuator.host();
            if host.is_some_and(|host| host.parse::<Entry>().is_err()) {
                return Err(format!("{name} is at {host:?}, which is neither name nor address"));
            }
        }
        Ok(())
    }
}

/// A built-in actuator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Actuator {
    /// The Linux nftables firewall.
    Nftables(Nftables),
    /// CrowdSec and its bouncers.
    Crowdsec(Crowdsec),
    /// The local accounts of a Linux machine.
    Accounts(Accounts),
    /// An AWS VPC.
    Aws(Aws),
}

impl Actuator {
    /// Returns the machine that runs the actuator's programs, if it has any.
    const fn place(&self) -> Option<&Place> {
        match self {
            Self::Nftables(nftables) => Some(&nftables.place),
            Self::Accounts(accounts) => Some(&accounts.place),
            Self::Crowdsec(_) | Self::Aws(_) => None,
        }
    }

    /// Returns the actuator's host if it is remote.
    fn host(&self) -> Option<&str> {
        match (self, self.place()) {
            (Self::Crowdsec(crowdsec), _) => Some(safety::host(&crowdsec.url).unwrap_or_default()),
            (Self::Aws(aws), _) => Some(safety::host(aws.endpoint.as_ref()?).unwrap_or_default()),
            (_, Some(Place::Ssh(login))) => Some(&login.host),
            (_, Some(Place::Here) | None) => None,
        }
    }
}
