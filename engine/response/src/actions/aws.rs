//! AWS VPC actuator: quarantines EC2 instances and denies addresses in a network ACL.
//!
//! It uses the `aws` CLI, which resolves the credentials. AWS has no transactions and does not
//! track the owner of a change. An action request therefore first writes a tag with its key and
//! undo data, and removes that tag last. After a crash, the next attempt resumes from the tags.
//! Changes never expire on their own.

mod acl;
mod instance;
mod quarantine;
mod rights;
mod session;
mod tags;

pub(super) use instance::is_id;

use super::aws_cli::AwsCli;
use super::host::Endpoint;
use super::openc2::{OpenC2Action, OpenC2Command, OpenC2Target};
use super::replay::{Interrupt, Replay, into_progress};
use super::task::{ActuatorDriver, Attempt, NO_TIMED_CHANGES, Operation, PlanResult, UndoAttempt};
use super::traffic::Traffic;
use super::{AppliedEffect, AwsCredentials, IoReply, Progress, UndoToken};
use crate::action_request::ActionKey;
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy, format_net};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use session::Ec2Session;
use smart_default::SmartDefault;
use std::sync::Arc;

/// The highest rule number that AWS permits in a network ACL.
const MAX_RULE_NUMBER: u16 = 32_766;

/// The resources in a VPC that are reserved for responses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
#[serde(default, deny_unknown_fields)]
pub struct Aws {
    /// The CLI and its leading arguments, such as `["aws", "--profile", "response"]`.
    #[default(vec!["aws".into()])]
    pub program: Vec<String>,
    /// The region, such as `eu-central-1`. Required because nodes may have different defaults.
    pub region: String,
    /// Overrides the region's EC2 API URL.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint: Option<String>,
    /// Without these, the CLI finds its credentials itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub credentials: Option<AwsCredentials>,
    /// ID of the security group that replaces all others on a quarantined instance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quarantine_group: Option<String>,
    /// ID of the network ACL in which addresses are denied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub network_acl: Option<String>,
    /// Inclusive range of the ACL rule numbers that responses may use.
    // A VPC's default ACL allows everything with rule 100.
    #[default([1, 99])]
    pub rules: [u16; 2],
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum VpcChange {
    /// Makes `group` the only security group of an instance, identified by ID, name or address.
    Quarantine { host: String, group: String },
    /// Drops all traffic from and to `network` in the given ACL.
    Deny { network: IpNet, acl: String },
}

impl ActuatorDriver for Aws {
    fn check(&self) -> Result<(), &'static str> {
        let is_valid_id = |kind, id: &Option<String>| id.as_ref().is_none_or(|id| is_id(kind, id));
        let [first, last] = self.rules;

        if self.program.is_empty() {
            Err("has an empty `program`")
        } else if self.region.is_empty() {
            Err("has no `region`")
        } else if self.quarantine_group.is_none() && self.network_acl.is_none() {
            Err("has neither `quarantine_group` nor `network_acl`")
        } else if !is_valid_id("sg-", &self.quarantine_group) {
            Err("has an invalid `quarantine_group`: expected an ID such as sg-0123abcd")
        } else if !is_valid_id("acl-", &self.network_acl) {
            Err("has an invalid `network_acl`: expected an ID such as acl-0123abcd")
        } else if first == 0 || first > last || last > MAX_RULE_NUMBER {
            Err("has invalid `rules`: expected [first, last] between 1 and 32766")
        } else {
            Ok(())
        }
    }

    fn endpoint(&self) -> Option<Endpoint<'_>> {
        self.endpoint.as_deref().map(Endpoint::Url)
    }

    fn location(&self, _: &str) -> Option<String> {
        Some(format!("region {}", self.region))
    }

    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
        rights::missing(self, replay)
    }

    /// An error completes the sentence "integration NAME cannot …".
    fn plan(&self, command: &OpenC2Command, _: u32) -> PlanResult {
        if command.seconds.is_some() {
            return Err(NO_TIMED_CHANGES);
        }

        let quarantine = |host: &str| {
            let group = self.quarantine_group.clone().ok_or("contain without `quarantine_group`");
            group.map(|group| VpcChange::Quarantine { host: host.to_owned(), group })
        };
        let change = match (command.action, &command.subject) {
            (OpenC2Action::Contain, OpenC2Target::Instance { id, .. }) => quarantine(id)?,
            (OpenC2Action::Contain, OpenC2Target::Resource(AffectedResource::Host(name))) => {
                quarantine(name)?
            }
            (OpenC2Action::Deny, OpenC2Target::Traffic(Traffic::Network(network))) => {
                let acl = self.network_acl.clone().ok_or("deny without `network_acl`")?;
                VpcChange::Deny { network: *network, acl }
            }
            _ => return Err("run this command: it only isolates instances and blocks networks"),
        };

        Ok(Arc::new(VpcOperation { aws: self.clone(), change }))
    }
}

struct VpcOperation {
    aws: Aws,
    change: VpcChange,
}

impl Operation for VpcOperation {
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        policy.check(&match &self.change {
            VpcChange::Quarantine { host, .. } => AffectedResource::Host(host.as_str().into()),
            VpcChange::Deny { network, .. } => AffectedResource::Network(*network),
        })
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        self.aws.apply(attempt, &self.change, replies).map(|id| {
            let name = attempt.actuator();
            let description = match self.change {
                VpcChange::Quarantine { .. } => format!("{name}: {id} quarantined"),
                VpcChange::Deny { network, .. } => format!("{name}: deny {}", format_net(network)),
            };
            AppliedEffect { output: id, ..attempt.effect(description, UndoToken::Keyed) }
        })
    }

    fn undo(&self, attempt: &UndoAttempt<'_>, replies: &[IoReply]) -> Option<Progress<()>> {
        Some(self.aws.undo(attempt.key, &self.change, replies))
    }

    fn describe(&self, actuator: &str) -> String {
        match &self.change {
            VpcChange::Quarantine { host, .. } => format!(
                "Quarantine instance {host:?} on {actuator} until undone (established connections \
                 stay open)"
            ),
            VpcChange::Deny { network, acl } => {
                format!("Block {} in {acl} on {actuator} until undone", format_net(*network))
            }
        }
    }
}

impl Aws {
    fn cli(&self) -> AwsCli<'_> {
        let Self { program, region, endpoint, credentials, .. } = self;
        AwsCli { program, region, endpoint: endpoint.as_deref(), credentials: credentials.as_ref() }
    }

    /// Applies a change completely or not at all, and returns the ID of the instance or ACL. On a
    /// retry, the change may already be partly applied.
    fn apply(
        &self,
        attempt: &Attempt<'_>,
        change: &VpcChange,
        replies: &[IoReply],
    ) -> Progress<String> {
        let key = attempt.key();
        let mut session = Ec2Session::new(self, key, replies);
        let result = into_progress(match change {
            VpcChange::Quarantine { host, group } => {
                quarantine::apply(&mut session, host, group, attempt.policy)
            }
            VpcChange::Deny { network, acl } => acl::apply(&mut session, acl, *network, self.rules),
        });

        match result {
            // Failed action requests are never undone later, so roll back now.
            Progress::Failed(reason) if attempt.is_retry || session.has_changed() => {
                match self.undo(key, change, session.remaining_replies()) {
                    Progress::Request(request) => Progress::Request(request),
                    Progress::Done(()) => Progress::Failed(reason),
                    Progress::Failed(undo_error) | Progress::Unknown(undo_error) => {
                        Progress::Unknown(format!("{reason}; rollback failed: {undo_error}"))
                    }
                }
            }
            other => other,
        }
    }

    /// Undoes the change of an action request on every resource that has its tag. The change is
    /// reverted when its last owner is undone.
    fn undo(&self, key: &ActionKey, change: &VpcChange, replies: &[IoReply]) -> Progress<()> {
        let mut session = Ec2Session::new(self, key, replies);
        into_progress(match change {
            VpcChange::Quarantine { .. } => quarantine::undo(&mut session),
            VpcChange::Deny { network, .. } => acl::undo(&mut session, *network),
        })
    }
}

#[cfg(test)]
mod tests;
