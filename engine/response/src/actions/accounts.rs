//! Locks Linux accounts against passwords, SSH keys and every other login method.
//!
//! The OS does not track lock owners, so the machine gets a directory with one file per action
//! request. Each file records the account and its state before the first lock. A single fixed
//! script runs on the machine, with the account and key passed as arguments and never interpolated.
//! Locks do not expire, and open sessions are not terminated.

use super::host::Endpoint;
use super::openc2::{OpenC2Action, OpenC2Command, OpenC2Target};
use super::reconcile::{Reconciler, reconcile};
use super::replay::{Interrupt, Replay};
use super::task::{ActuatorDriver, Attempt, Operation, PlanResult, UndoAttempt};
use super::{AppliedEffect, ExecutionHost, IoReply, IoRequest, Progress, UndoToken};
use crate::action_request::ActionKey;
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The script that runs on the machine: `SCRIPT look|lock|unlock DIR KEY ACCOUNT`.
const SCRIPT: &str = include_str!("accounts/accounts.sh");

/// An actuator for the local accounts of a Linux machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Accounts {
    pub place: ExecutionHost,
    /// Command prefix for running the shell as root, such as `["sudo", "-n"]`. May be empty.
    pub program: Vec<String>,
    /// Directory in which the machine records the lock owners.
    #[serde(rename = "folder")]
    pub dir: String,
}

impl Default for Accounts {
    fn default() -> Self {
        let dir = "/var/lib/watchfire/locks".to_owned();
        Self { place: ExecutionHost::Here, program: Vec::new(), dir }
    }
}

impl ActuatorDriver for Accounts {
    fn endpoint(&self) -> Option<Endpoint<'_>> {
        self.place.endpoint()
    }

    fn location(&self, machine: &str) -> Option<String> {
        Some(self.place.location(machine))
    }

    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
        let argv = self.program.iter().cloned().chain(["sh", "-c", "id -u"].map(String::from));
        let reply = replay.send(&self.place.run(argv.collect(), String::new(), false))?;

        let user =
            reply.output().map_err(|reason| format!("cannot run a shell there: {reason}"))?;
        let problem = "the shell does not run as root: set `program = [\"sudo\", \"-n\"]`";
        Ok(Vec::from_iter((user.trim() != "0").then(|| problem.to_owned())))
    }

    /// Accepts only the denial of an account. The duration is ignored, because locks do not expire.
    fn plan(&self, command: &OpenC2Command, _: u32) -> PlanResult {
        match (command.action, &command.subject) {
            (OpenC2Action::Deny, OpenC2Target::Account(account)) => {
                Ok(Arc::new(LockAccount { accounts: self.clone(), account: account.clone() }))
            }
            _ => Err("run this command: it can only lock accounts"),
        }
    }
}

struct LockAccount {
    accounts: Accounts,
    account: String,
}

impl Operation for LockAccount {
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        policy.check(&AffectedResource::Account(self.account.as_str().into()))
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        let description = format!("{}: account {:?} locked", attempt.actuator(), self.account);
        let locked = self.accounts.lock(attempt.key(), &self.account, replies);
        locked.map(|()| attempt.effect(description, UndoToken::Keyed))
    }

    fn undo(&self, attempt: &UndoAttempt<'_>, replies: &[IoReply]) -> Option<Progress<()>> {
        Some(self.accounts.unlock(attempt.key, &self.account, replies))
    }

    fn describe(&self, actuator: &str) -> String {
        format!("Lock account {:?} on {actuator}", self.account)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct LockState {
    /// The action request owns a lock on the account, which may not be applied yet.
    is_owner: bool,
    is_locked: bool,
}

impl Accounts {
    pub fn lock(&self, key: &ActionKey, account: &str, replies: &[IoReply]) -> Progress<()> {
        let reconciler = Lock { accounts: self, key, account, should_lock: true };
        reconcile(&reconciler, &self.place.classify_replies(replies))
    }

    /// Releases one action request's lock. The last release restores the original state.
    pub fn unlock(&self, key: &ActionKey, account: &str, replies: &[IoReply]) -> Progress<()> {
        let reconciler = Lock { accounts: self, key, account, should_lock: false };
        reconcile(&reconciler, &self.place.classify_replies(replies))
    }

    /// Returns the request that runs the script. `changes` is false if it only reads.
    fn run(&self, verb: &str, key: &ActionKey, account: &str, changes: bool) -> IoRequest {
        // `sh -c` takes the word after the script as `$0`.
        let words = ["sh", "-c", SCRIPT, "watchfire", verb, &self.dir, key.as_str(), account];
        let words = words.into_iter().map(String::from);
        self.place.run(self.program.iter().cloned().chain(words).collect(), String::new(), changes)
    }
}

/// Parses the output of `look`, which is two words such as `owner locked`.
fn parse_state(reply: &IoReply) -> Result<LockState, String> {
    let [owner, state] = reply.output()?.split_whitespace().collect::<Vec<_>>()[..] else {
        return Err("unexpected output from the account lock script".to_owned());
    };
    Ok(LockState { is_owner: owner == "owner", is_locked: state == "locked" })
}

struct Lock<'a> {
    accounts: &'a Accounts,
    key: &'a ActionKey,
    account: &'a str,
    should_lock: bool,
}

impl Reconciler<LockState, ()> for Lock<'_> {
    fn read_request(&self) -> IoRequest {
        self.accounts.run("look", self.key, self.account, false)
    }

    fn read(&self, reply: &IoReply) -> Result<LockState, String> {
        parse_state(reply)
    }

    fn outcome(&self, observed: &LockState) -> Option<()> {
        let LockState { is_owner, is_locked } = *observed;
        // After a release, the account stays locked if other action requests own a lock too.
        let is_done = if self.should_lock { is_owner && is_locked } else { !is_owner };
        is_done.then_some(())
    }

    fn change(&self, _: &LockState) -> Result<IoRequest, String> {
        let verb = if self.should_lock { "lock" } else { "unlock" };
        Ok(self.accounts.run(verb, self.key, self.account, true))
    }
}

#[cfg(test)]
mod tests;
