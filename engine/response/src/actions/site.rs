//! A site's actuator configuration.

use super::accounts::Accounts;
use super::aws::Aws;
use super::crowdsec::Crowdsec;
use super::host::ExecutionHost;
use super::nftables::Nftables;
use crate::safety::{self, ProtectedEntry, SafetyPolicy};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A site's actuators and safety policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SiteConfig {
    /// Limits that apply to every response.
    pub safety: SafetyPolicy,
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

impl Default for SiteConfig {
    fn default() -> Self {
        Self {
            safety: SafetyPolicy::default(),
            actuators: BTreeMap::new(),
            categories: BTreeMap::new(),
            minutes: 60,
            longest_minutes: 7 * 24 * 60,
            bash: false,
        }
    }
}

impl SiteConfig {
    /// Returns the safety policy, extended to protect the actuators' hosts and login accounts.
    pub fn policy(&self) -> SafetyPolicy {
        let mut policy = self.safety.clone();
        for actuator in self.actuators.values() {
            policy.actuators.extend(actuator.host().and_then(|host| host.parse().ok()));
            if let Some(ExecutionHost::Ssh(login)) = actuator.execution_host() {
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
            let lacks_program = match actuator {
                Actuator::Nftables(nftables) => nftables.program.is_empty(),
                Actuator::Aws(aws) => aws.program.is_empty(),
                Actuator::Accounts(_) | Actuator::Crowdsec(_) => false,
            };
            if lacks_program {
                return Err(format!("{name} has no program"));
            }
            if let Actuator::Aws(aws) = actuator {
                aws.check().map_err(|reason| format!("{name} {reason}"))?;
            }
            let host = actuator.host();
            if host.is_some_and(|host| host.parse::<ProtectedEntry>().is_err()) {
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
    const fn execution_host(&self) -> Option<&ExecutionHost> {
        match self {
            Self::Nftables(nftables) => Some(&nftables.place),
            Self::Accounts(accounts) => Some(&accounts.place),
            Self::Crowdsec(_) | Self::Aws(_) => None,
        }
    }

    /// Returns the actuator's host if it is remote.
    fn host(&self) -> Option<&str> {
        match (self, self.execution_host()) {
            (Self::Crowdsec(crowdsec), _) => Some(safety::host(&crowdsec.url).unwrap_or_default()),
            (Self::Aws(aws), _) => Some(safety::host(aws.endpoint.as_ref()?).unwrap_or_default()),
            (_, Some(ExecutionHost::Ssh(login))) => Some(&login.host),
            (_, Some(ExecutionHost::Here) | None) => None,
        }
    }
}
