//! nftables actuator: blocks traffic in a dedicated table.
//!
//! The `owners` set maps each action key to its rule. The other sets hold the union of those rules
//! for packet lookups. All elements expire in the kernel. Each change is one transaction that
//! increments a generation number (optimistic concurrency control). If another change came first,
//! the transaction fails as a whole and is retried after rereading the table.

mod batch;
mod table;
#[cfg(test)]
mod tests;

use super::reconcile::{Reconciler, reconcile};
use super::traffic::FirewallRule;
use super::{ExecutionHost, IoReply, IoRequest, Progress};
use crate::action_request::ActionKey;
use batch::Change;
use serde::{Deserialize, Serialize};
use table::Table;

/// An actuator for nftables 1.0 or later.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Nftables {
    /// The machine that runs the firewall.
    pub place: ExecutionHost,
    /// The program and its leading arguments, such as `["sudo", "-n", "nft"]`.
    pub program: Vec<String>,
}

impl Default for Nftables {
    fn default() -> Self {
        Self { place: ExecutionHost::Here, program: vec!["nft".into()] }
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
        reconcile(
            &Put { firewall: self, key, rule, seconds },
            &self.place.classify_replies(replies),
        )
    }

    /// Returns the seconds remaining on the action request's rule, or `None` if it is not in force.
    pub fn probe(
        &self,
        key: &ActionKey,
        rule: &FirewallRule,
        replies: &[IoReply],
    ) -> Progress<Option<u32>> {
        match self.place.classify_replies(replies).last().map(Table::read) {
            None => Progress::Request(self.list()),
            Some(Ok(table)) => Progress::Done(table.in_force(key, rule)),
            Some(Err(reason)) => Progress::Unknown(reason),
        }
    }

    /// Removes the rule for `key`, or for all owners if `key` is `None`. Other owners' rules stay
    /// in force.
    pub fn remove(
        &self,
        key: Option<&ActionKey>,
        rule: &FirewallRule,
        replies: &[IoReply],
    ) -> Progress<()> {
        reconcile(&Remove { firewall: self, key, rule }, &self.place.classify_replies(replies))
    }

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
        let change = Change {
            rule: self.rule,
            removed: observed.owners_of(self.rule, Some(self.key)),
            added: Some((self.key, self.seconds)),
        };
        Ok(self.firewall.change(observed, &change))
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
