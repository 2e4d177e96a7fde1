//! nftables actuator: blocks traffic in a dedicated table.
//!
//! The `owners` set maps each action key to its rule. The other sets hold the union of those rules
//! for packet lookups. All elements expire in the kernel. Each change is one transaction that
//! increments a generation number (optimistic concurrency control). If another change came first,
//! the transaction fails as a whole and is retried after rereading the table.
//!
//! Several requests can block the same address, which stays blocked until the last of them is
//! undone or expires.

mod batch;
mod limit;
mod table;
#[cfg(test)]
mod tests;

use super::host::Endpoint;
use super::openc2::{OpenC2Action, OpenC2Command, OpenC2Target};
use super::reconcile::{Reconciler, reconcile};
use super::replay::{Interrupt, Replay};
use super::task::{ALREADY_EXPIRED, ActuatorDriver, Attempt, Operation, PlanResult, UndoAttempt};
use super::traffic::{FirewallRule, FirewallVerdict};
use super::{AppliedEffect, ExecutionHost, IoReply, IoRequest, Progress, UndoToken};
use crate::action_request::ActionKey;
use crate::safety::{PolicyViolation, SafetyPolicy};
use batch::{Change, NewOwner};
use limit::LimitRate;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::any::Any;
use std::sync::Arc;
use table::Table;

/// An actuator for nftables 1.0 or later.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
#[serde(default, deny_unknown_fields)]
pub struct Nftables {
    #[default(ExecutionHost::Here)]
    pub place: ExecutionHost,
    /// The program and its leading arguments, such as `["sudo", "-n", "nft"]`.
    #[default(vec!["nft".into()])]
    pub program: Vec<String>,
}

impl ActuatorDriver for Nftables {
    fn check(&self) -> Result<(), &'static str> {
        if self.program.is_empty() { Err("has an empty `program`") } else { Ok(()) }
    }

    fn endpoint(&self) -> Option<Endpoint<'_>> {
        self.place.endpoint()
    }

    fn location(&self, machine: &str) -> Option<String> {
        Some(self.place.location(machine))
    }

    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
        // Reading the table needs the same privilege as changing it.
        table::read_objects(&replay.send(&self.list())?).map_err(|reason| {
            let remedy = match self.place {
                ExecutionHost::Here => "check `program`, or run `watchfire setup --allow-blocking`",
                ExecutionHost::Ssh(_) => "check `program` and `place`",
            };
            format!("cannot read the firewall; {remedy}: {reason}")
        })?;
        Ok(Vec::new())
    }

    fn plan(&self, command: &OpenC2Command, seconds: u32) -> PlanResult {
        if let OpenC2Target::RateLimit(limit) = command.subject {
            return match command.action {
                OpenC2Action::Deny => {
                    Ok(Arc::new(LimitRate { firewall: self.clone(), limit, seconds }))
                }
                _ => Err("run this action on a rate limit: it supports only deny"),
            };
        }

        let OpenC2Target::Traffic(traffic) = &command.subject else {
            return Err("use this target: it supports only networks and connections");
        };

        let rule = |verdict| FirewallRule { verdict, traffic: traffic.clone() };
        let add = |verdict| AddRule { firewall: self.clone(), rule: rule(verdict), seconds };
        let remove = |verdict| RemoveRule { firewall: self.clone(), rule: rule(verdict) };
        match command.action {
            OpenC2Action::Deny => Ok(Arc::new(add(FirewallVerdict::Deny))),
            OpenC2Action::Allow => Ok(Arc::new(add(FirewallVerdict::Allow))),
            OpenC2Action::Delete => Ok(Arc::new(remove(FirewallVerdict::Deny))),
            _ => Err("run this action: it supports only deny, allow and delete"),
        }
    }
}

pub(super) struct AddRule {
    firewall: Nftables,
    rule: FirewallRule,
    pub seconds: u32,
}

impl Operation for AddRule {
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        self.rule.traffic.check(policy, self.rule.verdict)
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        if self.seconds == 0 {
            return Progress::Failed(ALREADY_EXPIRED.to_owned());
        }

        let description = format!("{}: {}", attempt.actuator(), self.rule);
        let applied = self.firewall.apply(attempt.key(), &self.rule, self.seconds, replies);
        applied.map(|left| AppliedEffect {
            expires: Some(attempt.expiry(left)),
            ..attempt.effect(description, UndoToken::Keyed)
        })
    }

    fn undo(&self, attempt: &UndoAttempt<'_>, replies: &[IoReply]) -> Option<Progress<()>> {
        Some(self.firewall.remove(Some(attempt.key), &self.rule, replies))
    }

    fn with_duration(&self, seconds: u32) -> Option<Arc<dyn Operation>> {
        Some(Arc::new(Self { firewall: self.firewall.clone(), rule: self.rule.clone(), seconds }))
    }

    fn describe(&self, actuator: &str) -> String {
        let verb = if self.rule.verdict == FirewallVerdict::Deny { "Block" } else { "Allow" };
        let minutes = super::format_minutes(self.seconds);
        format!("{verb} {} for {minutes} on {actuator}", self.rule.traffic)
    }
}

/// Removes a rule for all owners.
struct RemoveRule {
    firewall: Nftables,
    rule: FirewallRule,
}

impl Operation for RemoveRule {
    /// Lifting a block cannot cut off a protected resource.
    fn check(&self, _: &SafetyPolicy) -> Result<(), PolicyViolation> {
        Ok(())
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        let removed = self.firewall.remove(None, &self.rule, replies);
        removed.map(|()| attempt.effect(self.describe(attempt.actuator()), UndoToken::Irreversible))
    }

    fn lifts(&self, earlier: &dyn Any) -> bool {
        earlier.downcast_ref::<AddRule>().is_some_and(|added| added.rule == self.rule)
    }

    fn describe(&self, actuator: &str) -> String {
        format!("Unblock {} on {actuator}", self.rule.traffic)
    }
}

impl Nftables {
    /// Enforces a rule for `seconds`. Returns the seconds remaining.
    pub fn apply(
        &self,
        key: &ActionKey,
        rule: &FirewallRule,
        seconds: u32,
        replies: &[IoReply],
    ) -> Progress<u32> {
        // Over SSH, a failed connection shows as an exit code, which must not count as `nft`'s.
        let replies = self.place.classify_replies(replies);
        reconcile(&Put { firewall: self, key, rule, seconds }, &replies)
    }

    /// Removes the rule for the owner `key` only, or for all owners if `key` is `None`.
    pub fn remove(
        &self,
        key: Option<&ActionKey>,
        rule: &FirewallRule,
        replies: &[IoReply],
    ) -> Progress<()> {
        reconcile(&Remove { firewall: self, key, rule }, &self.place.classify_replies(replies))
    }

    /// Returns the request that runs `nft`. `mutates` is set if it changes the firewall.
    fn run(&self, arguments: &[&str], input: String, mutates: bool) -> IoRequest {
        let arguments = arguments.iter().map(|argument| (*argument).to_owned());
        self.place.run(self.program.iter().cloned().chain(arguments).collect(), input, mutates)
    }

    fn list(&self) -> IoRequest {
        self.run(&["-j", "list", "table", "inet", table::NAME], String::new(), false)
    }

    fn change(&self, observed: &Table, change: &Change<'_>) -> IoRequest {
        self.run(&["-j", "-f", "-"], batch::transaction(observed, change), true)
    }
}

/// Makes `key` an owner of an enforced rule. Its outcome is the number of seconds remaining.
struct Put<'a> {
    firewall: &'a Nftables,
    key: &'a ActionKey,
    rule: &'a FirewallRule,
    seconds: u32,
}

impl Reconciler<Table, u32> for Put<'_> {
    fn read_request(&self) -> IoRequest {
        self.firewall.list()
    }

    fn read(&self, reply: &IoReply) -> Result<Table, String> {
        Table::read(reply)
    }

    fn outcome(&self, observed: &Table) -> Option<u32> {
        observed.in_force(self.key, self.rule)
    }

    fn change(&self, observed: &Table) -> Result<IoRequest, String> {
        // The key may own the rule without it being enforced, in which case its entry is replaced.
        let removed = observed.owners_of(self.rule, Some(self.key));
        let added = Some(NewOwner { key: self.key, seconds: self.seconds });
        Ok(self.firewall.change(observed, &Change { rule: self.rule, removed, added }))
    }

    fn has_conflict(&self, before: &Table, after: &Table) -> bool {
        before.generation != after.generation
    }
}

struct Remove<'a> {
    firewall: &'a Nftables,
    key: Option<&'a ActionKey>,
    rule: &'a FirewallRule,
}

impl Reconciler<Table, ()> for Remove<'_> {
    fn read_request(&self) -> IoRequest {
        self.firewall.list()
    }

    fn read(&self, reply: &IoReply) -> Result<Table, String> {
        Table::read(reply)
    }

    fn outcome(&self, observed: &Table) -> Option<()> {
        observed.owners_of(self.rule, self.key).is_empty().then_some(())
    }

    fn change(&self, observed: &Table) -> Result<IoRequest, String> {
        let removed = observed.owners_of(self.rule, self.key);
        Ok(self.firewall.change(observed, &Change { rule: self.rule, removed, added: None }))
    }

    fn has_conflict(&self, before: &Table, after: &Table) -> bool {
        before.generation != after.generation
    }
}
