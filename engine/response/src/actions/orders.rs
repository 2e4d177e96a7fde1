//! From an order to what is done for it, and by whom.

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

/// The type of agents that stand for whatever a site has of a kind.
const CATEGORY: &str = "security-category";

/// The type of content that is a command of OpenC2.
const OPENC2: &str = "application/openc2+json;version=1.0";

/// Why nobody can do what an order says.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// A person does it.
    #[error("a person does it")]
    Manual,
    /// Its command is loaded and shown only.
    #[error("commands of the type {0} cannot be run")]
    Kind(String),
    /// Lines for the shell of a node are off.
    #[error("`bash` is off in the configuration of responses")]
    Bash,
    /// The configuration has nobody for it.
    #[error("no actuator is configured for {0}")]
    Nobody(String),
    /// The actuator does other things.
    #[error("{actuator} cannot {what}")]
    Cannot {
        /// Its name.
        actuator: String,
        /// What was ordered.
        what: String,
    },
    /// The order is broken.
    #[error("{0}")]
    Order(String),
}

/// What is done for an order: one task for each actuator that it is for. They have effects of their
/// own, and an order is done when all are.
///
/// # Errors
/// Any [`Error`].
pub fn tasks(order: &Order, site: &Site, now: Timestamp) -> Result<Vec<Task>, Error> {
    // Some playbooks have the address at the agent, others at its target.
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

/// The built-in actuators that an agent stands for, with their names. None, if it is one elsewhere.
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

/// What a built-in actuator does for a command.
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

/// What AWS does for a command, or what it cannot.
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
