//! One actuator's share of an action request.

use super::accounts::Accounts;
use super::aws::{Aws, Measure};
use super::crowdsec::Crowdsec;
use super::http::Call;
use super::nftables::Nftables;
use super::openc2::{self, Action, Meaning, Subject};
use super::ssh::Line;
use super::traffic::{Ruling, Verdict, net};
use super::{Effect, Next, Reply, Trace};
use crate::order::{Key, Order};
use crate::safety::{Policy, Refusal, Touch};
use ipnet::IpNet;
use threat::Timestamp;

/// One actuator's share of an action request. It is rebuilt from the request whenever it is needed.
#[derive(Clone, PartialEq)]
pub struct Task {
    key: Key,
    actuator: String,
    deed: Deed,
}

#[derive(Clone, PartialEq)]
pub(super) enum Deed {
    /// Enforces an nftables rule for the given seconds.
    Rule(Nftables, Ruling, u32),
    /// Removes an nftables rule for all owners.
    Release(Nftables, Ruling),
    /// Bans a network in CrowdSec for the given seconds.
    Decide(Crowdsec, IpNet, u32),
    /// Removes all of Watchfire's CrowdSec bans on a network.
    Pardon(Crowdsec, IpNet),
    /// Locks an account.
    Lock(Accounts, String),
    /// Applies a VPC change until it is undone.
    Aws(Aws, Measure),
    /// Sends an HTTP request.
    Call(Call),
    /// Sends an OpenC2 command.
    OpenC2(Call, Meaning),
    /// Runs a shell command.
    Line(Line),
}

impl Task {
    pub(super) fn new(order: &Order, actuator: &str, deed: Deed) -> Self {
        Self { key: order.key.clone(), actuator: actuator.to_owned(), deed }
    }

    pub(super) const fn deed(&self) -> &Deed {
        &self.deed
    }

    /// Returns the key of the action request.
    pub const fn key(&self) -> &Key {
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
    pub fn check(&self, policy: &Policy) -> Result<(), Refusal> {
        let check_host = |name: &String| policy.check(&Touch::Host(name.as_str().into()));
        match &self.deed {
            Deed::Rule(_, ruling, _) => ruling.traffic.check(policy, ruling.verdict),
            Deed::Aws(_, Measure::Quarantine { host, .. }) => check_host(host),
            Deed::Decide(_, network, _) | Deed::Aws(_, Measure::Deny { network, .. }) => {
                policy.check(&Touch::Network(*network))
            }
            Deed::Lock(_, account) => policy.check(&Touch::Account(account.as_str().into())),
            Deed::OpenC2(_, meaning) => match (meaning.action, &meaning.subject) {
                (Action::Delete | Action::Ask, _) | (_, Subject::Other) => Ok(()),
                (Action::Allow, Subject::Traffic(traffic)) => traffic.check(policy, Verdict::Allow),
                (Action::Allow, _) => Ok(()),
                (_, Subject::Traffic(traffic)) => traffic.check(policy, Verdict::Deny),
                (_, Subject::Account(name)) => policy.check(&Touch::Account(name.as_str().into())),
                (_, Subject::Instance { id, name }) => {
                    name.iter().chain([id]).try_for_each(check_host)
                }
                (_, Subject::Place(touch)) => policy.check(touch),
            },
            Deed::Release(..) | Deed::Pardon(..) | Deed::Call(_) | Deed::Line(_) => Ok(()),
        }
    }

    /// Applies the task and returns its effect once it is verified. If `is_retry` is set, a
    /// mutating request may already have been sent.
    pub fn act(
        &self,
        policy: &Policy,
        begun: bool,
        now: Timestamp,
        replies: &[Reply],
    ) -> Next<Effect> {
        if let Err(refusal) = self.check(policy) {
            return Next::Failed(refusal.to_string());
        }
        if let Deed::Rule(_, _, 0) | Deed::Decide(_, _, 0) = self.deed {
            return Next::Failed("it was to end before it begins".to_owned());
        }
        let lapses = |seconds: u32| Some(now.plus_secs(f64::from(seconds)));
        let (key, name) = (&self.key, &self.actuator);
        match &self.deed {
            Deed::Rule(nftables, ruling, seconds) => {
                nftables.put(key, ruling, *seconds, replies).map(|left| Effect {
                    lapses: lapses(left),
                    ..self.effect(format!("{name}: {ruling}"), Trace::Keyed)
                })
            }
            Deed::Release(nftables, ruling) => nftables
                .remove(None, ruling, replies)
                .map(|()| self.effect(format!("{name}: no longer {ruling}"), Trace::Final)),
            Deed::Decide(crowdsec, network, seconds) => {
                crowdsec.put(key, *network, (*seconds, now), replies).map(|left| Effect {
                    lapses: lapses(left),
                    ..self.effect(format!("{name}: deny {}", net(*network)), Trace::Keyed)
                })
            }
            Deed::Pardon(crowdsec, network) => crowdsec.delete(*network, replies).map(|()| {
                self.effect(format!("{name}: no longer deny {}", net(*network)), Trace::Final)
            }),
            Deed::Lock(accounts, account) => accounts
                .lock(key, account, replies)
                .map(|()| self.effect(format!("{name}: account {account:?} locked"), Trace::Keyed)),
            Deed::Aws(aws, measure) => aws.take(key, measure, (policy, begun), replies).map(|id| {
                let says = match measure {
                    Measure::Quarantine { .. } => format!("{name}: {id} in quarantine"),
                    Measure::Deny { network, .. } => format!("{name}: deny {}", net(*network)),
                };
                Effect { output: id, ..self.effect(says, Trace::Keyed) }
            }),
            Deed::Call(call) => call
                .send(begun, replies)
                .map(|output| Effect { output, ..self.effect(call.to_string(), Trace::Final) }),
            Deed::OpenC2(call, meaning) => openc2::send(call, begun, replies).map(|done| Effect {
                lapses: meaning.seconds.and_then(lapses),
                output: done.output,
                ..self.effect(call.to_string(), done.trace)
            }),
            Deed::Line(line) => line
                .run(begun, replies)
                .map(|output| Effect { output, ..self.effect(line.to_string(), Trace::Final) }),
        }
    }

    fn effect(&self, says: String, trace: Trace) -> Effect {
        let (key, actuator) = (self.key.clone(), self.actuator.as_str().into());
        Effect { key, actuator, says, lapses: None, trace, output: String::new() }
    }

    /// Returns whether the effect is still in force.
    pub fn look(&self, replies: &[Reply]) -> Next<bool> {
        match &self.deed {
            Deed::Rule(nftables, ruling, _) => {
                nftables.look(&self.key, ruling, replies).map(|left| left.is_some())
            }
            Deed::Decide(crowdsec, ..) => {
                crowdsec.look(&self.key, replies).map(|left| left.is_some())
            }
            Deed::Lock(accounts, account) => accounts.look(&self.key, account, replies),
            Deed::Aws(aws, measure) => aws.look(&self.key, measure, replies),
            _ => Next::Unknown(format!("{} cannot be asked about it", self.actuator)),
        }
    }

    /// Undoes this task's effect without affecting other owners. `effect` is `None` if the original
    /// outcome is unknown.
    pub fn undo(&self, effect: Option<&Effect>, replies: &[Reply]) -> Next<()> {
        match (&self.deed, effect.map(|effect| &effect.trace)) {
            (Deed::Rule(nftables, ruling, _), _) => {
                nftables.remove(Some(&self.key), ruling, replies)
            }
            (Deed::Decide(crowdsec, ..), _) => crowdsec.undo(&self.key, replies),
            (Deed::Lock(accounts, account), _) => accounts.unlock(&self.key, account, replies),
            (Deed::Aws(aws, measure), _) => aws.undo(&self.key, measure, replies),
            (Deed::Call(call), _) if !call.changes() => Next::Done(()),
            (Deed::OpenC2(call, _), Some(Trace::Rule { profile, number })) => {
                openc2::undo(call, profile, *number, replies)
            }
            _ => Next::Failed(format!("what {} did cannot be undone", self.actuator)),
        }
    }
}
