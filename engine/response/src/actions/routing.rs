//! Routes an action request to its actuators.

use super::aws::{Aws, VpcChange};
use super::http::HttpCall;
use super::openc2::{OpenC2Action, OpenC2Command, OpenC2Target};
use super::site::{Actuator, SiteConfig};
use super::ssh::ShellCommand;
use super::task::{ActuatorTask, Operation};
use super::traffic::{FirewallRule, FirewallVerdict, Traffic};
use super::{ExecutionHost, SshLogin};
use crate::action_request::ActionRequest;
use crate::document::{Command, Target};
use crate::safety::AffectedResource;
use domain::Timestamp;
use serde_json::Value;

/// The agent type that stands for all of a site's actuators in a category.
const CATEGORY: &str = "security-category";

/// Content type of an OpenC2 command.
const OPENC2: &str = "application/openc2+json;version=1.0";

/// The reason that an action request cannot be executed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The command is a manual step.
    #[error("a person does it")]
    Manual,
    /// The command type can be loaded and displayed, but not run.
    #[error("commands of the type {0} cannot be run")]
    UnsupportedCommand(String),
    /// Local shell commands are disabled.
    #[error("`bash` is off in the configuration of responses")]
    BashDisabled,
    /// No actuator is configured for the agent.
    #[error("no actuator is configured for {0}")]
    NoActuator(String),
    /// The actuator does not support the operation.
    #[error("{actuator} cannot {operation}")]
    Unsupported {
        actuator: String,
        /// The unsupported operation.
        operation: String,
    },
    /// The action request is malformed.
    #[error("{0}")]
    Invalid(String),
}

/// Returns one task per actuator of an action request. Each task has its own effect, and the
/// request is complete when all of them are.
///
/// # Errors
/// Returns an [`Error`] if the request cannot be executed.
pub fn tasks(
    request: &ActionRequest,
    site: &SiteConfig,
    now: Timestamp,
) -> Result<Vec<ActuatorTask>, Error> {
    // Some playbooks put the address on the agent, and others on its target.
    let with_address = |target: &&Target| !target.address.is_empty();
    let server = request.target.as_ref().filter(with_address).unwrap_or(&request.agent);
    let operation = match &request.command {
        Command::Manual(_) => return Err(Error::Manual),
        Command::Other(other) => return Err(Error::UnsupportedCommand(other.kind.clone())),
        Command::Bash(_) if !site.bash => return Err(Error::BashDisabled),
        Command::Bash(line) => {
            Operation::Shell(ShellCommand { host: ExecutionHost::Here, text: line.command.clone() })
        }
        Command::Ssh(line) => {
            let host = ExecutionHost::Ssh(SshLogin::from_target(server).map_err(Error::Invalid)?);
            Operation::Shell(ShellCommand { host, text: line.command.clone() })
        }
        Command::HttpApi(http) => {
            let call = HttpCall::new(http, server, &request.key, "application/json");
            Operation::Http(call.map_err(Error::Invalid)?)
        }
        Command::Openc2Http(http) => {
            let content = http.content.as_deref().unwrap_or_default();
            let command = OpenC2Command::parse(content, now).map_err(Error::Invalid)?;
            let built_in = built_in_actuators(&request.agent, site)?;
            if !built_in.is_empty() {
                let task = |(name, actuator)| {
                    Ok(ActuatorTask::new(
                        request,
                        name,
                        built_in_operation(name, actuator, &command, site)?,
                    ))
                };
                return built_in.into_iter().map(task).collect();
            }
            let call = HttpCall::new(http, server, &request.key, OPENC2).map_err(Error::Invalid)?;
            Operation::OpenC2(call, command)
        }
    };
    Ok(vec![ActuatorTask::new(request, request.command.kind(), operation)])
}

/// Returns the named built-in actuators for an agent. The result is empty for an external actuator.
fn built_in_actuators<'a>(
    agent: &Target,
    site: &'a SiteConfig,
) -> Result<Vec<(&'a str, &'a Actuator)>, Error> {
    let named = |name: &str| site.actuators.get_key_value(name).map(|(n, a)| (n.as_str(), a));
    if agent.kind != CATEGORY {
        return Ok(named(&agent.name).into_iter().collect());
    }
    let categories = match agent.rest.get("category") {
        Some(Value::Array(all)) => all.iter().filter_map(Value::as_str).collect(),
        Some(Value::String(one)) => vec![one.as_str()],
        _ => Vec::new(),
    };
    let mut found = Vec::new();
    for name in categories.iter().filter_map(|category| site.categories.get(*category)).flatten() {
        let actuator = named(name).ok_or_else(|| Error::NoActuator(name.clone()))?;
        if !found.contains(&actuator) {
            found.push(actuator);
        }
    }
    if found.is_empty() {
        return Err(Error::NoActuator(format!("{CATEGORY} {}", categories.join(", "))));
    }
    Ok(found)
}

/// Maps a command to an operation of a built-in actuator.
fn built_in_operation(
    name: &str,
    actuator: &Actuator,
    command: &OpenC2Command,
    site: &SiteConfig,
) -> Result<Operation, Error> {
    let unsupported = |operation: &str| Error::Unsupported {
        actuator: name.to_owned(),
        operation: operation.to_owned(),
    };
    let seconds = command.seconds.unwrap_or(site.minutes.saturating_mul(60));
    let seconds = seconds.min(site.longest_minutes.saturating_mul(60));
    match (actuator, &command.subject, command.action) {
        (Actuator::Accounts(accounts), OpenC2Target::Account(account), OpenC2Action::Deny) => {
            Ok(Operation::Lock(accounts.clone(), account.clone()))
        }
        (Actuator::Accounts(_), ..) => Err(unsupported("do anything but deny accounts")),
        (Actuator::Nftables(nftables), OpenC2Target::Traffic(traffic), action) => {
            let rule = |verdict| FirewallRule { verdict, traffic: traffic.clone() };
            match action {
                OpenC2Action::Deny => {
                    Ok(Operation::AddRule(nftables.clone(), rule(FirewallVerdict::Deny), seconds))
                }
                OpenC2Action::Allow => {
                    Ok(Operation::AddRule(nftables.clone(), rule(FirewallVerdict::Allow), seconds))
                }
                OpenC2Action::Delete => {
                    Ok(Operation::RemoveRule(nftables.clone(), rule(FirewallVerdict::Deny)))
                }
                OpenC2Action::Contain | OpenC2Action::Query | OpenC2Action::Other => {
                    Err(unsupported("do anything but deny, allow and delete"))
                }
            }
        }
        (
            Actuator::Crowdsec(crowdsec),
            OpenC2Target::Traffic(Traffic::Network(network)),
            action,
        ) => match action {
            OpenC2Action::Deny => Ok(Operation::Ban(crowdsec.clone(), *network, seconds)),
            OpenC2Action::Delete => Ok(Operation::Unban(crowdsec.clone(), *network)),
            _ => Err(unsupported("do anything but deny and delete")),
        },
        (Actuator::Aws(aws), ..) => {
            Ok(Operation::Aws(aws.clone(), vpc_change(aws, command).map_err(unsupported)?))
        }
        (Actuator::Nftables(_), ..) => {
            Err(unsupported("act on anything but networks and connections"))
        }
        (Actuator::Crowdsec(_), ..) => Err(unsupported("act on anything but networks")),
    }
}

/// Maps a command to a VPC change, or describes the unsupported operation.
fn vpc_change(aws: &Aws, command: &OpenC2Command) -> Result<VpcChange, &'static str> {
    if command.seconds.is_some() {
        return Err("let anything lapse: leave out `duration` and `stop_time`, and undo the run");
    }
    let quarantine = |host: &str| {
        let group = aws.quarantine_group.clone().ok_or("contain without `quarantine_group`")?;
        Ok(VpcChange::Quarantine { host: host.to_owned(), group })
    };
    match (command.action, &command.subject) {
        (OpenC2Action::Contain, OpenC2Target::Instance { id, .. }) => quarantine(id),
        (OpenC2Action::Contain, OpenC2Target::Resource(AffectedResource::Host(name))) => {
            quarantine(name)
        }
        (OpenC2Action::Deny, OpenC2Target::Traffic(Traffic::Network(network))) => {
            let acl = aws.network_acl.clone().ok_or("deny without `network_acl`")?;
            Ok(VpcChange::Deny { network: *network, acl })
        }
        _ => Err("do anything but contain instances and deny networks"),
    }
}

#[cfg(test)]
mod tests;
