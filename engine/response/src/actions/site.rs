//! A site's actuator configuration.

use super::host::{Endpoint, ExecutionHost};
use super::program::Program;
use super::replay::{Replay, into_progress};
use super::task::ActuatorDriver;
use super::{IoReply, Progress};
use crate::safety::{ProtectedEntry, SafetyPolicy};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::collections::BTreeMap;

/// A site's actuators and safety policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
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
    #[default(60)]
    pub minutes: u32,
    /// Maximum duration in minutes, regardless of the playbook. A forgotten block would hit the
    /// next owner of the address.
    #[default(7 * 24 * 60)]
    pub longest_minutes: u32,
    /// Whether playbooks may run shell commands on the nodes.
    pub bash: bool,
    /// The programs that `program` commands may run, by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub programs: BTreeMap<String, Program>,
    /// Whether runs can execute on more than one machine. The node sets it.
    #[serde(skip)]
    pub has_several_machines: bool,
}

/// A setting that would make a response fail. Users know actuators as integrations.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SiteConfigError {
    #[error("category `{category}` lists integration {name}, but `actuators` lacks it")]
    UnknownActuator { category: String, name: String },
    #[error("integration {name} {reason}")]
    InvalidSettings { name: String, reason: &'static str },
    #[error("integration {name} has an invalid host or address: {host:?}")]
    InvalidHost { name: String, host: String },
    #[error("program {name} {reason}")]
    InvalidProgram { name: String, reason: &'static str },
}

impl SiteConfig {
    /// Returns the safety policy, extended to protect the actuators' hosts and login accounts.
    pub fn policy(&self) -> SafetyPolicy {
        let mut policy = self.safety.clone();
        for endpoint in self.actuators.values().filter_map(|actuator| actuator.driver().endpoint())
        {
            policy.actuators.extend(endpoint.host().parse().ok());
            if let Endpoint::Ssh(login) = endpoint {
                policy.accounts.extend(login.user.as_deref().map(Into::into));
            }
        }
        policy
    }

    /// Returns the actuators that would change whichever machine happens to execute a run.
    pub fn unplaced_actuators(&self) -> impl Iterator<Item = &str> {
        let is_unplaced = |actuator: &Actuator| self.has_several_machines && actuator.is_local();
        let unplaced = self.actuators.iter().filter(move |(_, actuator)| is_unplaced(actuator));
        unplaced.map(|(name, _)| name.as_str())
    }

    /// Rejects a configuration that would fail when it is used.
    pub fn check(&self) -> Result<(), SiteConfigError> {
        for (category, names) in &self.categories {
            if let Some(name) = names.iter().find(|name| !self.actuators.contains_key(*name)) {
                return Err(SiteConfigError::UnknownActuator {
                    category: category.clone(),
                    name: name.clone(),
                });
            }
        }

        for (name, program) in &self.programs {
            let invalid = |reason| SiteConfigError::InvalidProgram { name: name.clone(), reason };
            program.check().map_err(invalid)?;
        }

        for (name, actuator) in &self.actuators {
            let driver = actuator.driver();
            driver.check().map_err(|reason| SiteConfigError::InvalidSettings {
                name: name.clone(),
                reason,
            })?;
            let host = driver.endpoint().map(Endpoint::host);
            if let Some(host) = host.filter(|host| host.parse::<ProtectedEntry>().is_err()) {
                return Err(SiteConfigError::InvalidHost { name: name.clone(), host: host.into() });
            }
        }
        Ok(())
    }
}

impl Actuator {
    /// Returns whether it changes the machine of the node that executes the run.
    const fn is_local(&self) -> bool {
        let place = match self {
            Self::Nftables(firewall) => &firewall.place,
            Self::Accounts(accounts) => &accounts.place,
            _ => return false,
        };
        matches!(place, ExecutionHost::Here)
    }

    /// Checks the credentials and rights, and returns the problems. No request changes anything.
    pub fn probe(&self, replies: &[IoReply]) -> Progress<Vec<String>> {
        into_progress(self.driver().probe(&mut Replay::new(replies)))
    }
}

macro_rules! actuators {
    ($($(#[doc = $doc:tt])* $variant:ident($module:ident::$settings:ident),)*) => {
        /// A built-in actuator.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(tag = "type", rename_all = "snake_case")]
        pub enum Actuator {
            $($(#[doc = $doc])* $variant(super::$module::$settings),)*
        }

        impl Actuator {
            pub(super) const fn driver(&self) -> &dyn ActuatorDriver {
                match self {
                    $(Self::$variant(settings) => settings,)*
                }
            }
        }
    };
}

// The variant's name in snake case is the `type` in the configuration.
actuators! {
    Nftables(nftables::Nftables),
    Crowdsec(crowdsec::Crowdsec),
    Accounts(accounts::Accounts),
    Aws(aws::Aws),
    AwsIam(aws_iam::AwsIam),
    Entra(entra::Entra),
    Okta(okta::Okta),
    ActiveDirectory(active_directory::ActiveDirectory),
}
