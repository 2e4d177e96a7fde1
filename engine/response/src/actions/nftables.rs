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

use super::settle::{Matter, settle};
use super::traffic::Ruling;
use super::{Next, Place, Reply, Request};
use crate::order::Key;
use batch::Change;
use serde::{Deserialize, Serialize};
use table::Table;

/// An actuator for nftables 1.0 or later.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Nftables {
    /// The machine that runs the firewall.
    pub place: Place,
    /// The program and its leading arguments, such as `["sudo", "-n", "nft"]`.
    pub program: Vec<String>,
}

impl Default for Nftables {
    fn default() -> Self {
        Self { place: Place::Here, program: vec!["nft".into()] }
    }
}

impl Nftables {
    /// Enforces a rule for `seconds`. Returns the seconds remaining.
    pub fn put(&self, key: &Key, ruling: &Ruling, seconds: u32, replies: &[Reply]) -> Next<u32> {
        settle(&Put { firewall: self, key, ruling, seconds }, &self.place.heard(replies))
    }

    /// Returns the seconds remaining on the action request's rule, or `None` if it is not in force.
    pub fn look(&self, key: &Key, ruling: &Ruling, replies: &[Reply]) -> Next<Option<u32>> {
        match self.place.heard(replies).last().map(Table::read) {
            None => Next::Ask(self.list()),
            Some(Ok(table)) => Next::Done(table.in_force(key, ruling)),
            Some(Err(why)) => Next::Unknown(why),
        }
    }

    /// Removes the rule for `key`, or for all owners if `key` is `None`. Other owners' rules stay
    /// in force.
    pub fn remove(&self, key: Option<&Key>, ruling: &Ruling, replies: &[Reply]) -> Next<()> {
        settle(&Remove { firewall: self, key, ruling }, &self.place.heard(replies))
    }

    fn run(&self, arguments: &[&str], input: String, changes: bool) -> Request {
        let arguments = arguments.iter().map(|argument| (*argument).to_owned());
        self.place.run(self.program.iter().cloned().chain(arguments).collect(), input, changes)
    }

    fn list(&self) -> Request {
        self.run(&["-j", "list", "table", "inet", table::NAME], String::new(), false)
    }

    fn change(&self, seen: &Table, change: &Change<'_>) -> Request {
        self.run(&["-j", "-f", "-"], batch::text(seen, change), true)
    }
}

struct Put<'a> {
    firewall: &'a Nftables,
    key: &'a Key,
    ruling: &'a Ruling,
    seconds: u32,
}

impl Matter<Table, u32> for Put<'_> {
    fn look(&self) -> Request {
        self.firewall.list()
    }

    fn read(&self, reply: &Reply) -> Result<Table, String> {
        Table::read(reply)
    }

    fn settled(&self, seen: &Table) -> Option<u32> {
        seen.in_force(self.key, self.ruling)
    }

    fn change(&self, seen: &Table) -> Result<Request, String> {
        let change = Change {
            ruling: self.ruling,
            removed: seen.owners_of(self.ruling, Some(self.key)),
            added: Some((self.key, self.seconds)),
        };
        Ok(self.firewall.change(seen, &change))
    }

    fn moved(&self, before: &Table, after: &Table) -> bool {
        before.turn != after.turn
    }
}

struct Remove<'a> {
    firewall: &'a Nftables,
    key: Option<&'a Key>,
    ruling: &'a Ruling,
}

impl Matter<Table, ()> for Remove<'_> {
    fn look(&self) -> Request {
        self.firewall.list()
    }

    fn read(&self, reply: &Reply) -> Result<Table, String> {
        Table::read(reply)
    }

    fn settled(&self, seen: &Table) -> Option<()> {
        seen.owners_of(self.ruling, self.key).is_empty().then_some(())
    }

    fn change(&self, seen: &Table) -> Result<Request, String> {
        let removed = seen.owners_of(self.ruling, self.key);
        Ok(self.firewall.change(seen, &Change { ruling: self.ruling, removed, added: None }))
    }

    fn moved(&self, before: &Table, after: &Table) -> bool {
        before.turn != after.turn
    }
}
