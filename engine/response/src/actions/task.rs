//! One actuator's share of an action request.

use super::accounts::Accounts;
use super::aws::{Aws, VpcChange};
use super::crowdsec::Crowdsec;
use super::http::HttpCall;
use super::nftables::Nftables;
use super::openc2::{self, OpenC2Action, OpenC2Command, OpenC2Target};
use super::ssh::ShellCommand;
use super::traffic::{FirewallRule, FirewallVerdict, format_net};
use super::{AppliedEffect, IoReply, Progress, UndoToken};
use crate::action_request::{ActionKey, ActionRequest};
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy};
use domain::Timestamp;
use ipnet::IpNet;

/// One actuator's share of an action request. It is rebuilt from the request whenever it is needed.
#[derive(Clone, PartialEq)]
pub struct ActuatorTask {
    key: ActionKey,
    actuator: String,
    operation: Operation,
}

#[derive(Clone, PartialEq)]
pub(super) enum Operation {
    /// Enforces an nftables rule for the given seconds.
    AddRule(Nftables, FirewallRule, u32),
    /// Removes an nftables rule for all owners.
    RemoveRule(Nftables, FirewallRule),
    /// Bans a network in CrowdSec for the given seconds.
    Ban(Crowdsec, IpNet, u32),
    /// Removes all of Watchfire's CrowdSec bans on a network.
    Unban(Crowdsec, IpNet),
    /// Locks an account.
    Lock(Accounts, String),
    /// Applies a VPC change until it is undone.
    Aws(Aws, VpcChange),
    /// Sends an HTTP request.
    Http(HttpCall),
    /// Sends an OpenC2 command.
    OpenC2(HttpCall, OpenC2Command),
    /// Runs a shell command.
    Shell(ShellCommand),
}

impl ActuatorTask {
    pub(super) fn new(request: &ActionRequest, actuator: &str, operation: Operation) -> Self {
        Self { key: request.key.clone(), actuator: actuator.to_owned(), operation }
    }

    pub(super) const fn operation(&self) -> &Operation {
        &self.operation
    }

    /// Returns the key of the action request.
    pub const fn key(&self) -> &ActionKey {
        &self.key
    }

    /// Returns the actuator's configured name, or the command type for an external actuator.
    pub fn actuator(&self) -> &str {
        &self.actuator
    }

    /// Checks the task against the safety policy. Generic HTTP requests and shell commands are
    /// opaque and always pass.
    ///
    /// # Errors
    /// Returns a [`PolicyViolation`] if the policy forbids the task.
    pub fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        let check_host =
            |name: &String| policy.check(&AffectedResource::Host(name.as_str().into()));
        match &self.operation {
            Operation::AddRule(_, rule, _) => rule.traffic.check(policy, rule.verdict),
            Operation::Aws(_, VpcChange::Quarantine { host, .. }) => check_host(host),
            Operation::Ban(_, network, _) | Operation::Aws(_, VpcChange::Deny { network, .. }) => {
                policy.check(&AffectedResource::Network(*network))
            }
            Operation::Lock(_, account) => {
                policy.check(&AffectedResource::Account(account.as_str().into()))
            }
            Operation::OpenC2(_, command) => match (command.action, &command.subject) {
                (OpenC2Action::Delete | OpenC2Action::Query, _) | (_, OpenC2Target::Other) => {
                    Ok(())
                }
                (OpenC2Action::Allow, OpenC2Target::Traffic(traffic)) => {
                    traffic.check(policy, FirewallVerdict::Allow)
                }
                (OpenC2Action::Allow, _) => Ok(()),
                (_, OpenC2Target::Traffic(traffic)) => traffic.check(policy, FirewallVerdict::Deny),
                (_, OpenC2Target::Account(name)) => {
                    policy.check(&AffectedResource::Account(name.as_str().into()))
                }
                (_, OpenC2Target::Instance { id, name }) => {
                    name.iter().chain([id]).try_for_each(check_host)
                }
                (_, OpenC2Target::Resource(touch)) => policy.check(touch),
            },
            Operation::RemoveRule(..)
            | Operation::Unban(..)
            | Operation::Http(_)
            | Operation::Shell(_) => Ok(()),
        }
    }

    /// Applies the task and returns its effect once it is verified. If `is_retry` is set, a
    /// mutating request may already have been sent.
    pub fn apply(
        &self,
        policy: &SafetyPolicy,
        is_retry: bool,
        now: Timestamp,
        replies: &[IoReply],
    ) -> Progress<AppliedEffect> {
        if let Err(violation) = self.check(policy) {
            return Progress::Failed(violation.to_string());
        }
        if let Operation::AddRule(_, _, 0) | Operation::Ban(_, _, 0) = self.operation {
            return Progress::Failed("it was to end before it begins".to_owned());
        }
        let expiry = |seconds: u32| Some(now.plus_secs(f64::from(seconds)));
        let (key, name) = (&self.key, &self.actuator);
        match &self.operation {
            Operation::AddRule(nftables, rule, seconds) => {
                nftables.apply(key, rule, *seconds, replies).map(|left| AppliedEffect {
                    expires: expiry(left),
                    ..self.effect(format!("{name}: {rule}"), UndoToken::Keyed)
                })
            }
            Operation::RemoveRule(nftables, rule) => {
                nftables.remove(None, rule, replies).map(|()| {
                    self.effect(format!("{name}: no longer {rule}"), UndoToken::Irreversible)
                })
            }
            Operation::Ban(crowdsec, network, seconds) => {
                crowdsec.apply(key, *network, (*seconds, now), replies).map(|left| AppliedEffect {
                    expires: expiry(left),
                    ..self
                        .effect(format!("{name}: deny {}", format_net(*network)), UndoToken::Keyed)
                })
            }
            Operation::Unban(crowdsec, network) => crowdsec.delete(*network, replies).map(|()| {
                self.effect(
                    format!("{name}: no longer deny {}", format_net(*network)),
                    UndoToken::Irreversible,
                )
            }),
            Operation::Lock(accounts, account) => accounts.lock(key, account, replies).map(|()| {
                self.effect(format!("{name}: account {account:?} locked"), UndoToken::Keyed)
            }),
            Operation::Aws(aws, change) => {
                aws.apply(key, change, (policy, is_retry), replies).map(|id| {
                    let description = match change {
                        VpcChange::Quarantine { .. } => format!("{name}: {id} in quarantine"),
                        VpcChange::Deny { network, .. } => {
                            format!("{name}: deny {}", format_net(*network))
                        }
                    };
                    AppliedEffect { output: id, ..self.effect(description, UndoToken::Keyed) }
                })
            }
            Operation::Http(call) => call.send(is_retry, replies).map(|output| AppliedEffect {
                output,
                ..self.effect(call.to_string(), UndoToken::Irreversible)
            }),
            Operation::OpenC2(call, command) => {
                openc2::send(call, is_retry, replies).map(|outcome| AppliedEffect {
                    expires: command.seconds.and_then(expiry),
                    output: outcome.output,
                    ..self.effect(call.to_string(), outcome.undo_token)
                })
            }
            Operation::Shell(line) => line.run(is_retry, replies).map(|output| AppliedEffect {
                output,
                ..self.effect(line.to_string(), UndoToken::Irreversible)
            }),
        }
    }

    fn effect(&self, description: String, undo_token: UndoToken) -> AppliedEffect {
        let (key, actuator) = (self.key.clone(), self.actuator.as_str().into());
        AppliedEffect {
            key,
            actuator,
            description,
            expires: None,
            undo_token,
            output: String::new(),
        }
    }

    /// Returns whether the effect is still in force.
    pub fn probe(&self, replies: &[IoReply]) -> Progress<bool> {
        match &self.operation {
            Operation::AddRule(nftables, rule, _) => {
                nftables.probe(&self.key, rule, replies).map(|left| left.is_some())
            }
            Operation::Ban(crowdsec, ..) => {
                crowdsec.probe(&self.key, replies).map(|left| left.is_some())
            }
            Operation::Lock(accounts, account) => accounts.probe(&self.key, account, replies),
            Operation::Aws(aws, change) => aws.probe(&self.key, change, replies),
            _ => Progress::Unknown(format!("{} cannot be asked about it", self.actuator)),
        }
    }

    /// Undoes this task's effect without affecting other owners. `effect` is `None` if the original
    /// outcome is unknown.
    pub fn undo(&self, effect: Option<&AppliedEffect>, replies: &[IoReply]) -> Progress<()> {
        match (&self.operation, effect.map(|effect| &effect.undo_token)) {
            (Operation::AddRule(nftables, rule, _), _) => {
                nftables.remove(Some(&self.key), rule, replies)
            }
            (Operation::Ban(crowdsec, ..), _) => crowdsec.undo(&self.key, replies),
            (Operation::Lock(accounts, account), _) => accounts.unlock(&self.key, account, replies),
            (Operation::Aws(aws, change), _) => aws.undo(&self.key, change, replies),
            (Operation::Http(call), _) if !call.is_mutating() => Progress::Done(()),
            (Operation::OpenC2(call, _), Some(UndoToken::Rule { profile, number })) => {
                openc2::undo(call, profile, *number, replies)
            }
            _ => Progress::Failed(format!("what {} did cannot be undone", self.actuator)),
        }
    }
}
