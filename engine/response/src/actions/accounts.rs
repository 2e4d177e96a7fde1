//! Locks Linux accounts against passwords, SSH keys and every other login method.
//!
//! The OS does not track lock owners, so the machine gets a directory with one file per action
//! request. Each file records the account and its state before the first lock. A single fixed
//! script runs on the machine, with the account and key passed as arguments and never interpolated.
//! Locks do not expire, and open sessions are not terminated.

use super::settle::{Matter, settle};
use super::{Next, Place, Reply, Request};
use crate::order::Key;
use serde::{Deserialize, Serialize};

/// The script that runs on the machine: `SCRIPT look|lock|unlock DIR KEY ACCOUNT`.
const SCRIPT: &str = include_str!("accounts/accounts.sh");

/// An actuator for the local accounts of a Linux machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Accounts {
    /// The machine that holds the accounts.
    pub place: Place,
    /// Command prefix for running the shell as root, such as `["sudo", "-n"]`. May be empty.
    pub program: Vec<String>,
    /// Directory in which the machine records the lock owners.
    pub folder: String,
}

impl Default for Accounts {
    fn default() -> Self {
        let folder = "/var/lib/watchfire/locks".to_owned();
        Self { place: Place::Here, program: Vec::new(), folder }
    }
}

/// The observed state of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Seen {
    /// The action request owns a lock on the account, which may not be applied yet.
    is_owner: bool,
    is_locked: bool,
}

impl Accounts {
    pub fn lock(&self, key: &Key, account: &str, replies: &[Reply]) -> Next<()> {
        let matter = Lock { accounts: self, key, account, wants: true };
        settle(&matter, &self.place.heard(replies))
    }

    /// Returns whether the action request still holds a lock on the account.
    pub fn look(&self, key: &Key, account: &str, replies: &[Reply]) -> Next<bool> {
        match self.place.heard(replies).last().map(read) {
            None => Next::Ask(self.run("look", key, account, false)),
            Some(Ok(seen)) => Next::Done(seen.is_owner && seen.is_locked),
            Some(Err(why)) => Next::Unknown(why),
        }
    }

    /// Releases the lock of one action request. Releasing the last lock restores the account's
    /// original state.
    pub fn unlock(&self, key: &Key, account: &str, replies: &[Reply]) -> Next<()> {
        let matter = Lock { accounts: self, key, account, wants: false };
        settle(&matter, &self.place.heard(replies))
    }

    fn run(&self, verb: &str, key: &Key, account: &str, changes: bool) -> Request {
        let words = ["sh", "-c", SCRIPT, "watchfire", verb, &self.folder, key.as_str(), account];
        let words = words.into_iter().map(String::from);
        self.place.run(self.program.iter().cloned().chain(words).collect(), String::new(), changes)
    }
}

fn read(reply: &Reply) -> Result<Seen, String> {
    if let Some(why) = reply.refusal() {
        return Err(why);
    }
    match reply.text().split_whitespace().collect::<Vec<_>>()[..] {
        [owner, state] => Ok(Seen { is_owner: owner == "owner", is_locked: state == "locked" }),
        _ => Err("the machine did not say how the account is".to_owned()),
    }
}

struct Lock<'a> {
    accounts: &'a Accounts,
    key: &'a Key,
    account: &'a str,
    wants: bool,
}

impl Matter<Seen, ()> for Lock<'_> {
    fn look(&self) -> Request {
        self.accounts.run("look", self.key, self.account, false)
    }

    fn read(&self, reply: &Reply) -> Result<Seen, String> {
        read(reply)
    }

    fn settled(&self, seen: &Seen) -> Option<()> {
        let is_done = if self.wants { seen.is_owner && seen.is_locked } else { !seen.is_owner };
        is_done.then_some(())
    }

    fn change(&self, _: &Seen) -> Result<Request, String> {
        let verb = if self.wants { "lock" } else { "unlock" };
        Ok(self.accounts.run(verb, self.key, self.account, true))
    }
}

#[cfg(test)]
mod tests;
