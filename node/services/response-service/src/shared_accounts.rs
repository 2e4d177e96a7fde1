//! Keeps an undo from enabling an account that another run still contains.
//!
//! An identity service has one switch per account, and does not record who needs it off. The
//! stored runs do. A refused undo leaves its run in effect, so it can be repeated later.
//!
//! An action is committed before it starts. An undo or a rollback likewise commits an
//! *announcement* before each request that enables an account. Of two that overlap, at least one
//! therefore sees the other. The request is then withheld, whereas an action waits.

use super::stored::{self, StoredRun};
use super::{POLL_INTERVAL, ResponseService};
use coordination::control_log::ControlLog;
use domain::{Text, Timestamp};
use response::actions::{AccountState, AppliedEffect, UndoToken, disables_account};
use response::run::ActionStatus;
use std::slice;
use tokio::time::sleep;

/// The longest timeout of a request.
const MAX_REQUEST_SECS: f64 = 60.0;

/// The lifetime of an announcement whose request has an unknown outcome. It leaves room for a slow
/// service and for clock skew.
const ANNOUNCEMENT_SECS: f64 = 2.0 * MAX_REQUEST_SECS;

/// The attempts to change a run that its actor or a user may be changing too.
const MAX_SAVE_ATTEMPTS: usize = 5;

/// A committed notice that a run may be enabling an account.
pub(super) struct Announcement {
    until: Timestamp,
}

impl Announcement {
    /// Fails if a request that is sent `now` could outlast the announcement.
    pub(super) fn check_time_left(&self, now: Timestamp) -> Result<(), Error> {
        if self.until.since(now) > MAX_REQUEST_SECS { Ok(()) } else { Err(Error::Unavailable) }
    }
}

#[derive(Debug, thiserror::Error)]
pub(super) enum Error {
    #[error("run {0} also contains this account: undo that run, and then this one again")]
    Shared(Text),
    #[error("run {0} is disabling an account that may be this one: undo again when it is done")]
    Pending(Text),
    #[error("cannot tell whether run {run} also contains this account: {reason}")]
    UnreadableRun { run: Text, reason: String },
    #[error("cannot tell whether another run also contains this account: undo again")]
    Unavailable,
}

impl ResponseService {
    /// Fails if undoing `own_run`'s `effects` could enable an account that another run contains.
    pub(super) fn check_accounts_unshared(
        &self,
        own_run: &str,
        effects: &[AppliedEffect],
    ) -> Result<(), Error> {
        let accounts: Vec<&str> = effects.iter().filter_map(account_to_enable).collect();
        if accounts.is_empty() {
            return Ok(());
        }

        let now = self.deps.clock.wall();
        let runs = self.deps.control_log.read(|log: &ControlLog| log.runs().all().clone());
        for (run, record) in runs.ok_or(Error::Unavailable)? {
            match StoredRun::decode(&record.state) {
                // A run gives up its claim once stopped, so two undos never block each other.
                Ok(stored) if stored.run.id() == own_run || stored.run.stopped_by().is_some() => {}
                Ok(stored) if contains_any(&stored, &accounts) => return Err(Error::Shared(run)),
                Ok(stored) if is_disabling(&stored, now) => return Err(Error::Pending(run)),
                Ok(_) => {}
                Err(reason) => return Err(Error::UnreadableRun { run, reason }),
            }
        }
        Ok(())
    }

    /// Announces a request that reverts `effect`, if that enables an account. Fails if the request
    /// must not be sent.
    pub(super) async fn announce_enabling(
        &self,
        run: &str,
        effect: Option<&AppliedEffect>,
    ) -> Result<Option<Announcement>, Error> {
        let Some(effect) = effect.filter(|effect| account_to_enable(effect).is_some()) else {
            return Ok(None);
        };

        let now = self.deps.clock.wall();
        let until = now.plus_secs(ANNOUNCEMENT_SECS);
        let add = |expiries: &mut Vec<Timestamp>| {
            expiries.retain(|expiry| *expiry > now);
            expiries.push(until);
        };
        self.change_announcements(run, add).await?;
        let announcement = Some(Announcement { until });

        // This node has now applied every action that was committed before the announcement.
        if let Err(error) = self.check_accounts_unshared(run, slice::from_ref(effect)) {
            self.withdraw(run, announcement).await;
            return Err(error);
        }
        Ok(announcement)
    }

    /// Withdraws the announcement of a request that can no longer change its account.
    pub(super) async fn withdraw(&self, run: &str, announcement: Option<Announcement>) {
        let Some(Announcement { until }) = announcement else { return };
        let remove = |expiries: &mut Vec<Timestamp>| {
            if let Some(index) = expiries.iter().position(|expiry| *expiry == until) {
                expiries.remove(index);
            }
        };
        if self.change_announcements(run, remove).await.is_err() {
            tracing::warn!(run, "cannot save the end of an undo; disabling accounts is delayed");
        }
    }

    async fn change_announcements(
        &self,
        run: &str,
        change: impl Fn(&mut Vec<Timestamp>),
    ) -> Result<(), Error> {
        for _ in 0..MAX_SAVE_ATTEMPTS {
            let Some((version, Ok(mut stored))) = self.load(run) else { break };
            // Saving a finished run would count its outcome again.
            if stored.run.outcome().is_some() {
                break;
            }

            change(&mut stored.enabling_until);
            match self.commit(Some(version), &stored).await {
                Ok(_) => return Ok(()),
                Err(stored::Error::Conflict) => sleep(POLL_INTERVAL).await,
                Err(stored::Error::Refused(_) | stored::Error::Unavailable(_)) => break,
            }
        }
        Err(Error::Unavailable)
    }

    /// Returns whether a request may still enable an account, even one of a run that has ended.
    pub(super) fn is_enabling_any_account(&self) -> bool {
        let now = self.deps.clock.wall();
        self.committed_runs()
            .into_values()
            .filter_map(|run| StoredRun::decode(&run.state).ok())
            .flat_map(|stored| stored.enabling_until)
            .any(|until| until > now)
    }
}

/// Returns whether a run is disabling any account. Only the result will tell the account's ID.
fn is_disabling(stored: &StoredRun, now: Timestamp) -> bool {
    stored.run.actions().iter().any(|issued| {
        issued.status == ActionStatus::Open
            && stored.attempts.contains_key(&issued.action.key)
            && disables_account(&issued.action, now)
    })
}

fn account_to_enable(effect: &AppliedEffect) -> Option<&str> {
    match &effect.undo_token {
        UndoToken::Account { id, before: Some(AccountState::Enabled) } => Some(id),
        _ => None,
    }
}

fn contains_any(stored: &StoredRun, accounts: &[&str]) -> bool {
    stored.effects.values().flatten().any(|effect| match &effect.undo_token {
        UndoToken::Account { id, .. } => accounts.contains(&id.as_str()),
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_is_withheld_if_it_could_outlast_its_announcement() {
        let start = Timestamp::from_micros(0);
        let announcement = Announcement { until: start.plus_secs(ANNOUNCEMENT_SECS) };
        for (stall, is_sent) in [(0.0, true), (59.0, true), (61.0, false), (500.0, false)] {
            let result = announcement.check_time_left(start.plus_secs(stall));
            assert_eq!(result.is_ok(), is_sent, "{stall}");
        }
    }
}
