//! Routes an action request to its actuators.

use super::aws::{Aws, Measure};
use super::http::Call;
use super::openc2::{Action, Meaning, Subject};
use super::site::{Actuator, Site};
use super::ssh::Line;
use super::task::{Deed, Task};
use super::traffic::{Ruling, Traffic, Verdict};
use super::{Login, Place};
use crate::document::{Command, Target};
use crate::order::Order;
use crate::safety::Touch;
use serde_json::Value;
use threat::Timestamp;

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
    Kind(String),
    /// Local shell commands are disabled.
    #[error("`bash` is off in the configuration of responses")]
    Bash,
    /// No actuator is configured for the agent.
    #[error("no actuator is configured for {0}")]
    Nobody(String),
    /// The actuator does not support the operation.
    #[error("{actuator} cannot {what}")]
    Cannot {
        actuator: String,
        /// The unsupported operation.
        what: String,
    },
    /// The action request is malformed.
    #[error("{0}")]
    Order(String),
}

/// Returns one task per actuator of an action request. Each task has its own effect, and the
/// request is complete when all of them are.
///
/// # Errors
/// Returns an [`Error`] if the request cannot be executed.
pub fn tasks(order: &Order, site: &Site, now: Timestamp) -> Result<Vec<Task>, Error> {
    // Some playbooks put the address on the agent, and others on its target.
    let with_address = |target: &&Target| !target.address.is_empty();
    let server = order.target.as_ref().filter(with_address).unwrap_or(&order.agent);
    let deed = match &order.command {
        Command::Manual(_) => return Err(Error::Manual),
        Command::Other(other) => return Err(Error::Kind(other.kind.clone())),
        Command::Bash(_) if !site.bash => return Err(Error::Bash),
        Command::Bash(line) => Deed::Line(Line { place: Place::Here, text: line.command.clone() }),
        Command::Ssh(line) => {
            let place = Place::Ssh(Login::to(server).map_err(Error::Order)?);
            Deed::Line(Line { place, text: line.command.clone() })
        }
        Command::HttpApi(http) => {
            let call = Call::new(http, server, &order.key, "application/json");
            Deed::Call(call.map_err(Error::Order)?)
        }
        Command::Openc2Http(http) => {
            let content = http.content.as_deref().unwrap_or_default();
            let meaning = Meaning::read(content, now).map_err(Error::Order)?;
            let built_in = built_in(&order.agent, site)?;
            if !built_in.is_empty() {
                let task = |(name, actuator)| {
                    Ok(Task::new(order, name, deed(name, actuator, &meaning, site)?))
                };
                return built_in.into_iter().map(task).collect();
            }
            let call = Call::new(http, server, &order.key, OPENC2).map_err(Error::Order)?;
            Deed::OpenC2(call, meaning)
        }
    };
    Ok(vec![Task::new(order, order.command.kind(), deed)])
}

/// Returns the named built-in actuators for an agent. The result is empty for an external actuator.
fn built_in<'a>(agent: &Target, site: &'a Site) -> Result<Vec<(&'a str, &'a Actuator)>, Error> {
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
        let actuator = named(name).ok_or_else(|| Error::Nobody(name.clone()))?;
        if !found.contains(&actuator) {
            found.push(actuator);
        }
    }
    if found.is_empty() {
        return Err(Error::Nobody(format!("{CATEGORY} {}", categories.join(", "))));
    }
    Ok(found)
}

/// Maps a command to an operation of a built-in actuator.
fn deed(name: &str, actuator: &Actuator, meaning: &Meaning, site: &Site) -> Result<Deed, Error> {
    let cannot = |what: &str| Error::Cannot { actuator: name.to_owned(), what: what.to_owned() };
    let seconds = meaning.seconds.unwrap_or(site.minutes.saturating_mul(60));
    let seconds = seconds.min(site.longest_minutes.saturating_mul(60));
    match (actuator, &meaning.subject, meaning.action) {
        (Actuator::Accounts(accounts), Subject::Account(account), Action::Deny) => {
            Ok(Deed::Lock(accounts.clone(), account.clone()))
        }
        (Actuator::Accounts(_), ..) => Err(cannot("do anything but deny accounts")),
        (Actuator::Nftables(nftables), Subject::Traffic(traffic), action) => {
            let ruling = |verdict| Ruling { verdict, traffic: traffic.clone() };
            match action {
                Action::Deny => Ok(Deed::Rule(nftables.clone(), ruling(Verdict::Deny), seconds)),
                Action::Allow => Ok(Deed::Rule(nftables.clone(), ruling(Verdict::Allow), seconds)),
                Action::Delete => Ok(Deed::Release(nftables.clone(), ruling(Verdict::Deny))),
                Action::Contain | Action::Ask | Action::Other => {
                    Err(cannot("do anything but deny, allow and delete"))
                }
            }
        }
        (Actuator::Crowdsec(crowdsec), Subject::Traffic(Traffic::Network(network)), action) => {
            match action {
                Action::Deny => Ok(Deed::Decide(crowdsec.clone(), *network, seconds)),
                Action::Delete => Ok(Deed::Pardon(crowdsec.clone(), *network)),
                _ => Err(cannot("do anything but deny and delete")),
            }
        }
        (Actuator::Aws(aws), ..) => {
            Ok(Deed::Aws(aws.clone(), measure(aws, meaning).map_err(cannot)?))
        }
        (Actuator::Nftables(_), ..) => Err(cannot("act on anything but networks and connections")),
        (Actuator::Crowdsec(_), ..) => Err(cannot("act on anything but networks")),
    }
}

/// Maps a command to a VPC change, or describes the unsupported operation.
fn measure(aws: &Aws, meaning: &Meaning) -> Result<Measure, &'static str> {
    if meaning.seconds.is_some() {
        return Err("let anything lapse: leave out `duration` and `stop_time`, and undo the run");
    }
    let quarantine = |host: &str| {
        let group = aws.quarantine_group.clone().ok_or("contain without `quarantine_group`")?;
        Ok(Measure::Quarantine { host: host.to_owned(), group })
    };
    match (meaning.action, &meaning.subject) {
        (Action::Contain, Subject::Instance { id, .. }) => quarantine(id),
        (Action::Contain, Subject::Place(Touch::Host(name))) => quarantine(name),
        (Action::Deny, Subject::Traffic(Traffic::Network(network))) => {
            let acl = aws.network_acl.clone().ok_or("deny without `network_acl`")?;
            Ok(Measure::Deny { network: *network, acl })
        }
        _ => Err("do anything but contain instances and deny networks"),
    }
}

#[cfg(test)]
mod tests;
