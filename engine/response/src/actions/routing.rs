//! Routes an action request to its actuators.
//!
//! `SiteConfig` is the operator's configuration of the actuators.

use super::http::HttpCall;
use super::openc2::{OpenC2Call, OpenC2Command};
use super::site::{Actuator, SiteConfig};
use super::ssh::ShellCommand;
use super::task::{ActuatorTask, Operation};
use super::{AppliedEffect, ExecutionHost, SshLogin};
use crate::action_request::ActionRequest;
use crate::document::{Command, Target};
use domain::Timestamp;
use serde_json::Value;
use std::sync::Arc;

/// The agent type that stands for all of a site's actuators in a category.
const CATEGORY: &str = "security-category";

const OPENC2: &str = "application/openc2+json;version=1.0";

/// The reason that an action request cannot be executed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("manual steps cannot be run automatically")]
    Manual,
    /// The command type can be loaded and displayed, but not run.
    #[error("command type {0} is not supported")]
    UnsupportedCommand(String),
    #[error("`bash` is disabled in the response configuration: set `bash = true` under `[site]`")]
    BashDisabled,
    #[error("no integration is configured for {0}")]
    NoActuator(String),
    #[error(
        "integration {0} made this change, but is no longer configured: add it to \
         `site.actuators`, and undo again"
    )]
    RemovedActuator(String),
    #[error(
        "integration {name} made this change on {location}, which it does not reach from this \
         node now: add an integration of its type for that place, and undo again"
    )]
    MovedActuator { name: String, location: String },
    #[error(
        "integration {0} has no `place`, so it would change any one of the cluster's machines: \
         name the host in `response.toml`"
    )]
    Unplaced(String),
    #[error("integration {actuator} cannot {operation}")]
    Unsupported { actuator: String, operation: &'static str },
    #[error("program {0:?} is not declared: add it under `[site.programs]`")]
    UndeclaredProgram(String),
    #[error(transparent)]
    Program(#[from] super::program::Error),
    #[error("{0}")]
    Invalid(String),
}

/// Returns one task per actuator of an action request. Each task has its own effect, and the
/// request is complete when all of them are.
pub fn tasks(
    request: &ActionRequest,
    site: &SiteConfig,
    now: Timestamp,
) -> Result<Vec<ActuatorTask>, Error> {
    route(request, site, now, || {
        let actuators = built_in_actuators(&request.agent, site)?;
        let is_used = |name: &&str| actuators.iter().any(|(used, _)| used == name);
        match site.unplaced_actuators().find(is_used) {
            Some(name) => Err(Error::Unplaced(name.into())),
            None => Ok(actuators),
        }
    })
}

/// Returns the tasks that have left `effects`. The request's agent may stand for other actuators by
/// now, so it is consulted only if there are none, because the request's outcome is unknown.
pub(super) fn tasks_of_effects(
    request: &ActionRequest,
    effects: &[AppliedEffect],
    site: &SiteConfig,
    now: Timestamp,
) -> Result<Vec<ActuatorTask>, Error> {
    route(request, site, now, || {
        if effects.is_empty() {
            return built_in_actuators(&request.agent, site);
        }

        let mut actuators = Vec::new();
        for name in effects.iter().map(|effect| effect.actuator.as_str()) {
            match site.actuators.get(name) {
                Some(actuator) => actuators.push((name, actuator)),
                // An external actuator is named after the type of its command.
                None if name == request.command.kind() => {}
                None => return Err(Error::RemovedActuator(name.into())),
            }
        }
        Ok(actuators)
    })
}

/// Returns the task that has left `effect`, unless its actuator no longer takes the request.
pub fn task_of_effect(
    request: &ActionRequest,
    effect: &AppliedEffect,
    site: &SiteConfig,
    now: Timestamp,
) -> Option<ActuatorTask> {
    tasks_of_effects(request, std::slice::from_ref(effect), site, now).ok()?.pop()
}

/// Returns the tasks of a request. An OpenC2 command goes to the `built_in` actuators, or to an
/// external one if there are none.
fn route<'a>(
    request: &ActionRequest,
    site: &SiteConfig,
    now: Timestamp,
    built_in: impl FnOnce() -> Result<Vec<(&'a str, &'a Actuator)>, Error>,
) -> Result<Vec<ActuatorTask>, Error> {
    // Some playbooks put the address on the agent, and others on its target.
    let with_address = |target: &&Target| !target.address.is_empty();
    let server = request.target.as_ref().filter(with_address).unwrap_or(&request.agent);

    let operation: Arc<dyn Operation> = match &request.command {
        Command::Manual(_) => return Err(Error::Manual),
        Command::Other(other) => return Err(Error::UnsupportedCommand(other.kind.clone())),
        Command::Bash(_) if !site.bash => return Err(Error::BashDisabled),
        Command::Bash(line) => {
            Arc::new(ShellCommand { host: ExecutionHost::Here, text: line.command.clone() })
        }
        Command::Ssh(line) => {
            let host = ExecutionHost::Ssh(SshLogin::from_target(server).map_err(Error::Invalid)?);
            Arc::new(ShellCommand { host, text: line.command.clone() })
        }
        Command::Program(call) => {
            let program = site.programs.get(&call.command);
            let program = program.ok_or_else(|| Error::UndeclaredProgram(call.command.clone()))?;
            Arc::new(program.with_values(&call.values)?)
        }
        Command::HttpApi(http) => {
            let call = HttpCall::new(http, server, &request.key, "application/json");
            Arc::new(call.map_err(Error::Invalid)?)
        }
        Command::Openc2Http(http) => {
            let content = http.content.as_deref().unwrap_or_default();
            let command = OpenC2Command::parse(content, now).map_err(Error::Invalid)?;
            let built_in = built_in()?;
            if !built_in.is_empty() {
                return plan_tasks(request, &command, &built_in, site);
            }
            let call = HttpCall::new(http, server, &request.key, OPENC2).map_err(Error::Invalid)?;
            Arc::new(OpenC2Call::new(call, command, &request.key))
        }
    };
    Ok(vec![ActuatorTask::new(&request.key, request.command.kind(), operation)])
}

/// Plans an OpenC2 command on each of the named built-in `actuators`.
fn plan_tasks(
    request: &ActionRequest,
    command: &OpenC2Command,
    actuators: &[(&str, &Actuator)],
    site: &SiteConfig,
) -> Result<Vec<ActuatorTask>, Error> {
    // The effect lasts as long as the command asks, or for the default time, up to a maximum.
    let requested_secs = command.seconds.unwrap_or(site.minutes.saturating_mul(60));
    let seconds = requested_secs.min(site.longest_minutes.saturating_mul(60));

    let mut tasks = Vec::new();
    for &(name, actuator) in actuators {
        let operation = actuator
            .driver()
            .plan(command, seconds)
            .map_err(|operation| Error::Unsupported { actuator: name.into(), operation })?;
        tasks.push(ActuatorTask::new(&request.key, name, operation));
    }
    Ok(tasks)
}

/// Returns the named built-in actuators for an agent. The result is empty for an external actuator.
pub(super) fn built_in_actuators<'a>(
    agent: &Target,
    site: &'a SiteConfig,
) -> Result<Vec<(&'a str, &'a Actuator)>, Error> {
    let named = |name: &str| {
        site.actuators.get_key_value(name).map(|(name, actuator)| (name.as_str(), actuator))
    };
    if agent.kind != CATEGORY {
        return Ok(named(&agent.name).into_iter().collect());
    }

    let categories = match agent.rest.get("category") {
        Some(Value::Array(categories)) => categories.iter().filter_map(Value::as_str).collect(),
        Some(Value::String(category)) => vec![category.as_str()],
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

#[cfg(test)]
mod tests;
