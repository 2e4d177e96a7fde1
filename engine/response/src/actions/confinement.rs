//! Confines a run to what a region may do while it is cut off from the rest of the cluster.
//!
//! Nobody outside can watch or stop such a run. It may therefore only deny traffic, on actuators
//! that are in the region and lift the block by themselves.

use super::openc2::{OpenC2Action, OpenC2Command};
use super::routing::built_in_actuators;
use super::site::{Actuator, SiteConfig};
use crate::action_request::ActionRequest;
use crate::document::{Command, Playbook, Step, StepKind, Target};
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The reason why a cut-off region may not perform a step. Users know actuators as integrations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("a detached region can only send OpenC2 `deny` commands, which expire")]
    Lasting,
    #[error("a detached region can only use the integrations that [regions] lists for it")]
    Remote,
    #[error("a detached region cannot run a step that has its own `approval` or `undo`")]
    Extended,
    #[error("a detached region cannot run a step that calls another playbook")]
    Nested,
}

/// The names of the actuators in one region.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct LocalActuators(pub BTreeSet<String>);

impl Actuator {
    /// Returns whether the actuator lifts every `deny` by itself, even if no node is running.
    pub const fn has_expiring_blocks(&self) -> bool {
        matches!(self, Self::Nftables(_) | Self::Crowdsec(_))
    }
}

impl LocalActuators {
    /// Returns the configuration without the other actuators, whose hosts stay protected.
    pub fn confine(&self, mut site: SiteConfig) -> SiteConfig {
        site.safety = site.policy();
        site.actuators
            .retain(|name, actuator| self.0.contains(name) && actuator.has_expiring_blocks());
        for names in site.categories.values_mut() {
            names.retain(|name| site.actuators.contains_key(name));
        }
        site
    }
}

/// Checks every step of a playbook against a `confined` configuration. Commands still contain
/// variables here, so each action must also pass [`check_action`].
pub fn check_playbook(playbook: &Playbook, confined: &SiteConfig) -> Result<(), Error> {
    playbook.workflow.values().try_for_each(|step| check_step(playbook, step, confined))
}

fn check_step(playbook: &Playbook, step: &Step, confined: &SiteConfig) -> Result<(), Error> {
    let extension = step.extension().map_err(|_| Error::Extended)?;
    if extension.approval.is_some() || extension.undo.is_some() {
        return Err(Error::Extended);
    }

    match &step.kind {
        StepKind::PlaybookAction { .. } => Err(Error::Nested),
        StepKind::Action { commands, agent, .. } => {
            if !commands.iter().all(|command| matches!(command, Command::Openc2Http(_))) {
                return Err(Error::Lasting);
            }
            check_agent(playbook.agent_definitions.get(agent).ok_or(Error::Remote)?, confined)
        }
        _ => Ok(()),
    }
}

/// Checks that an action expires, and goes to the actuators of a `confined` configuration.
pub fn check_action(
    action: &ActionRequest,
    confined: &SiteConfig,
    now: Timestamp,
) -> Result<(), Error> {
    let Command::Openc2Http(http) = &action.command else { return Err(Error::Lasting) };
    let command = OpenC2Command::parse(http.content.as_deref().unwrap_or_default(), now);
    if !command.is_ok_and(|command| matches!(command.action, OpenC2Action::Deny)) {
        return Err(Error::Lasting);
    }
    check_agent(&action.agent, confined)
}

fn check_agent(agent: &Target, confined: &SiteConfig) -> Result<(), Error> {
    // An agent that names no actuator is an external service, which could be anywhere.
    let is_local = built_in_actuators(agent, confined).is_ok_and(|found| !found.is_empty());
    if is_local { Ok(()) } else { Err(Error::Remote) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::actions::tests::key;
    use crate::document::EXTENSION;
    use crate::safety::AffectedResource;
    use serde_json::{Value, from_value, json};

    const NOW: Timestamp = Timestamp::from_micros(1_798_000_000_000_000);

    fn confined() -> SiteConfig {
        let site = json!({
            "actuators": {
                "near": { "type": "nftables" },
                "far": { "type": "nftables", "place": { "ssh": { "host": "45.1.1.1" } } },
                "people": { "type": "accounts" },
            },
            "categories": { "firewall": ["far", "near"] },
        });
        LocalActuators(["near".into(), "people".into()].into()).confine(from_value(site).unwrap())
    }

    fn agent(name: &str) -> Value {
        json!({ "type": "net-address", "name": name })
    }

    fn openc2(action: &str) -> Value {
        let content = json!({ "action": action, "target": { "ipv4_net": "45.2.2.2" } }).to_string();
        json!({ "type": "openc2-http", "command": "POST / HTTP/1.1", "content": content })
    }

    #[test]
    fn remote_actuator_is_dropped_but_stays_protected() {
        let site = confined();
        assert_eq!(site.categories["firewall"], ["near"]);
        assert!(site.policy().check(&AffectedResource::Host("45.1.1.1".into())).is_err());
    }

    #[test]
    fn only_a_local_expiring_block_passes() {
        for (name, command, expected) in [
            ("near", openc2("deny"), Ok(())),
            ("near", openc2("allow"), Err(Error::Lasting)),
            ("near", openc2("delete"), Err(Error::Lasting)),
            ("near", json!({ "type": "bash", "command": "true" }), Err(Error::Lasting)),
            ("far", openc2("deny"), Err(Error::Remote)),
            ("people", openc2("deny"), Err(Error::Remote)),
        ] {
            let action = ActionRequest {
                key: key("one"),
                command: from_value(command).unwrap(),
                agent: from_value(agent(name)).unwrap(),
                target: None,
                deadline: NOW,
            };
            assert_eq!(check_action(&action, &confined(), NOW), expected, "{action:?}");
        }
    }

    #[test]
    fn one_unsuitable_step_rules_out_a_playbook() {
        let action =
            |agent, command| json!({ "type": "action", "agent": agent, "commands": [command] });
        let mut approved = action("near", openc2("deny"));
        approved["step_extensions"] = json!({ EXTENSION: { "approval": {} } });

        for (step, expected) in [
            (json!({ "type": "end" }), Ok(())),
            (action("far", openc2("deny")), Err(Error::Remote)),
            (action("near", json!({ "type": "manual", "command": "Call" })), Err(Error::Lasting)),
            (approved, Err(Error::Extended)),
            (json!({ "type": "playbook-action", "playbook_id": "other" }), Err(Error::Nested)),
        ] {
            let playbook = json!({
                "type": "playbook", "spec_version": "cacao-2.0", "id": "one", "name": "one",
                "created": "2026-01-05T08:00:00.000Z", "modified": "2026-01-05T08:00:00.000Z",
                "created_by": "me", "workflow_start": "block",
                "workflow": { "block": action("near", openc2("deny")), "next": step },
                "agent_definitions": { "near": agent("near"), "far": agent("far") },
            });
            assert_eq!(check_playbook(&from_value(playbook).unwrap(), &confined()), expected);
        }
    }
}
