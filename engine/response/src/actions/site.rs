//! What a site acts with.

use super::accounts::Accounts;
use super::aws::Aws;
use super::crowdsec::Crowdsec;
use super::nftables::Nftables;
use super::place::Place;
use crate::safety::{self, Entry, Policy};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What a site acts with, and what it protects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Site {
    /// What no response may do.
    pub safety: Policy,
    /// Built-in actuators by the names that agents of playbooks have.
    pub actuators: BTreeMap<String, Actuator>,
    /// Which of them stand for an agent of the type `security-category`: for `firewall`, say. All
    /// that are named do what is ordered.
    pub categories: BTreeMap<String, Vec<String>>,
    /// For how many minutes something is denied or allowed if a playbook does not say.
    pub minutes: u32,
    /// For how many minutes at most, whatever a playbook says: a block that everybody has forgotten
    /// hits whoever has the address by then.
    pub longest_minutes: u32,
    /// Whether playbooks may run lines for a shell on the machines of nodes.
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
    /// The safety policy, with the machines of the actuators and the accounts that log on to them
    /// among what it protects.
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

    /// Refuses a configuration that would fail when it is needed.
    ///
    /// # Errors
    /// What is wrong with it.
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
    /// Linux' own firewall.
    Nftables(Nftables),
    /// CrowdSec with its bouncers.
    Crowdsec(Crowdsec),
    /// Accounts of a Linux machine.
    Accounts(Accounts),
    /// A VPC of AWS.
    Aws(Aws),
}

impl Actuator {
    /// Where its programs run, if it has any.
    const fn place(&self) -> Option<&Place> {
        match self {
            Self::Nftables(nftables) => Some(&nftables.place),
            Self::Accounts(accounts) => Some(&accounts.place),
            Self::Crowdsec(_) | Self::Aws(_) => None,
        }
    }

    /// The machine that it is on, if that is another than the node's.
    fn host(&self) -> Option<&str> {
        match (self, self.place()) {
            (Self::Crowdsec(crowdsec), _) => Some(safety::host(&crowdsec.url).unwrap_or_default()),
            (Self::Aws(aws), _) => Some(safety::host(aws.endpoint.as_ref()?).unwrap_or_default()),
            (_, Some(Place::Ssh(login))) => Some(&login.host),
            (_, Some(Place::Here) | None) => None,
        }
    }
}
