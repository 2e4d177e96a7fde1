//! The state of a run in the control log. Updates use compare-and-swap on the run's version.
//!
//! The log holds a limited number of runs, so new ones displace finished ones. A finished run
//! therefore also records when its effects, such as a blocked address, expire.

pub(crate) mod outcome;
#[cfg(test)]
pub(crate) mod tests;

use super::ResponseService;
use super::message::RunDecision;
use coordination::control_log::limits::MAX_RUNS;
use coordination::control_log::{Command, CommandReply, ControlLog, Rejection};
use domain::{FindingId, Text, Timestamp, lock};
use outcome::encode_outcome;
use pipeline::adapters::documents::{compress, decompress};
use response::action_request::ActionKey;
use response::actions::confinement::LocalActuators;
use response::actions::{AppliedEffect, Placement, UndoToken};
use response::run::{ActionStatus, Run, RunInput};
use response::selection::ResponseCase;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::time::sleep;

/// Interval for polling whether a committed write has been applied locally.
const APPLY_POLL_INTERVAL: Duration = Duration::from_millis(2);

const FORMAT: u32 = 1;

/// The origin of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunMetadata {
    pub finding: Option<FindingId>,
    pub entity: String,
    /// The case for which the playbook was selected.
    pub case: Option<ResponseCase>,
    pub playbook: String,
    pub playbook_id: String,
    pub version: u64,
    /// The initiator.
    pub by: Text,
    #[serde(rename = "begun")]
    pub started: Timestamp,
}

/// The region that started a run while it was cut off from the quorum.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Detachment {
    pub region: String,
    /// The run keeps to these even after the cut, so that an undo goes where its actions went.
    pub actuators: LocalActuators,
}

/// A run and the bookkeeping that a node needs to resume it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoredRun {
    format: u32,
    #[serde(rename = "about")]
    pub metadata: RunMetadata,
    pub run: Run,
    /// Actions for which a request may have been sent, with their start times.
    #[serde(rename = "begun")]
    pub attempts: BTreeMap<ActionKey, Timestamp>,
    /// Actions for which an undo request may have been sent.
    pub undoing: BTreeSet<ActionKey>,
    /// The applied effects of each action, stored for a later undo.
    pub effects: BTreeMap<ActionKey, Vec<AppliedEffect>>,
    /// The actuators of each action at its latest attempt. Release 0.3.0 does not record them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub placements: BTreeMap<ActionKey, Placement>,
    /// Whether the run needs approval only because its evidence is untrusted; for display.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_held_as_untrusted: bool,
    /// The latest answers, for display only.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub decisions: Vec<RunDecision>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detachment: Option<Detachment>,
    /// For each unsettled request to enable an account, the time until which it may take effect.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub enabling_until: Vec<Timestamp>,
}

#[derive(Debug)]
pub enum Error {
    /// The run was modified concurrently.
    Conflict,
    /// The write was rejected, and retrying will not help.
    Refused(String),
    /// The cluster did not respond, so the outcome is unknown.
    Unavailable(String),
}

impl StoredRun {
    pub fn new(metadata: RunMetadata, run: Run) -> Self {
        Self {
            format: FORMAT,
            metadata,
            run,
            attempts: BTreeMap::new(),
            undoing: BTreeSet::new(),
            effects: BTreeMap::new(),
            placements: BTreeMap::new(),
            is_held_as_untrusted: false,
            decisions: Vec::new(),
            detachment: None,
            enabling_until: Vec::new(),
        }
    }

    /// Fails a stopped run's unsent actions, so that they are neither awaited nor undone.
    pub(super) fn drop_unsent(&mut self, now: Timestamp) {
        let unsent: Vec<ActionKey> = self
            .run
            .actions()
            .iter()
            .filter(|issued| issued.is_in_flight())
            .map(|issued| issued.action.key.clone())
            .filter(|key| !self.attempts.contains_key(key))
            .collect();
        for key in unsent {
            let reason = "the action was never sent".into();
            self.run.step(now, RunInput::Failed { key, reason });
        }
    }

    /// Returns the time at which the run's last reversible effect expires if it is not undone.
    pub(super) fn effects_expire_at(&self, now: Timestamp) -> Timestamp {
        let never = Timestamp::from_micros(i64::MAX);
        if self.run.actions().iter().any(|issued| issued.awaits_undo_command()) {
            return never;
        }

        let is_in_force = |key: &ActionKey| {
            let mut actions = self.run.actions().iter().filter(|issued| issued.action.key == *key);
            actions.any(|issued| issued.status != ActionStatus::Undone)
        };
        self.effects
            .iter()
            .filter(|(key, _)| is_in_force(key))
            .flat_map(|(_, effects)| effects)
            .filter(|effect| effect.undo_token != UndoToken::Irreversible)
            .map(|effect| effect.expires.unwrap_or(never))
            .max()
            .unwrap_or(now)
    }

    pub(super) fn encode(&self) -> Result<Vec<u8>, String> {
        serde_json::to_vec(self).map(|json| compress(&json)).map_err(|error| error.to_string())
    }

    pub(super) fn decode(state: &[u8]) -> Result<Self, String> {
        let text = decompress(state).map_err(|error| error.to_string())?;
        let stored: Self = serde_json::from_slice(&text).map_err(|error| error.to_string())?;
        match stored.format {
            FORMAT => Ok(stored),
            other => Err(format!("unsupported run format {other}: upgrade this node")),
        }
    }
}

impl ResponseService {
    /// Returns a run's version and its decoded state, or `None` if this node has no such run.
    pub(super) fn load(&self, id: &str) -> Option<(u64, Result<StoredRun, String>)> {
        let get_run = |log: &ControlLog| log.runs().all().get(id).cloned();
        let run = self.spool.get(id).or_else(|| self.deps.control_log.read(get_run)?)?;
        Some((run.version, StoredRun::decode(&run.state)))
    }

    pub(super) fn version(&self, id: &str) -> Option<u64> {
        self.spool.version(id).or_else(|| self.committed_version(id))
    }

    fn committed_version(&self, id: &str) -> Option<u64> {
        self.deps.control_log.read(|log| log.runs().all().get(id).map(|run| run.version))?
    }

    /// Release 0.2.0 stored a run as expired although its own undo command had not run. Such runs
    /// get their true expiry before a new run can displace them.
    async fn correct_expiries(&self) -> Result<(), Error> {
        let runs = self.committed_runs();
        // Below this number, no run is displaced.
        if runs.len() < MAX_RUNS {
            return Ok(());
        }

        let now = self.deps.clock.wall();
        let checked = *lock(&self.expiries_checked);
        let newest = runs.values().map(|run| run.version).max().unwrap_or(checked);
        for (id, run) in runs.into_iter().filter(|(_, run)| run.version > checked) {
            let (Some(expiry), Ok(stored)) = (run.ended, StoredRun::decode(&run.state)) else {
                continue;
            };
            let lasts = stored.effects_expire_at(now);
            if lasts <= expiry.max(now) {
                continue;
            }

            // An empty outcome is not counted again. If the run has changed meanwhile, the command
            // is refused, and that change has set the expiry.
            let outcome = Some(Text::default());
            let put = Command::PutRun {
                id,
                expected: Some(run.version),
                state: run.state,
                outcome,
                lasts,
            };
            let proposed = self.deps.control_log.propose(put).await;
            proposed.map_err(|error| Error::Unavailable(error.to_string()))?;
        }
        *lock(&self.expiries_checked) = newest;
        Ok(())
    }

    /// Like [`Self::commit`], but a run that is in this node's spool is saved there.
    pub(super) async fn save(
        &self,
        expected: Option<u64>,
        stored: &StoredRun,
    ) -> Result<u64, Error> {
        match self.spool.version(stored.run.id()) {
            Some(_) => self.spool.save(expected, stored).await,
            None => self.commit(expected, stored).await,
        }
    }

    /// Commits a run whose version is `expected`, or a new run for `None`. Returns the new version
    /// once it is applied here.
    pub(super) async fn commit(
        &self,
        expected: Option<u64>,
        stored: &StoredRun,
    ) -> Result<u64, Error> {
        if expected.is_none() {
            self.correct_expiries().await?;
        }

        let put = Command::PutRun {
            id: stored.run.id().into(),
            expected,
            outcome: encode_outcome(stored, self.deps.clock.wall()),
            state: stored.encode().map_err(Error::Refused)?,
            lasts: stored.effects_expire_at(self.deps.clock.wall()),
        };

        match self.deps.control_log.propose(put).await {
            Ok(CommandReply::Version(version)) => {
                // A follower may apply the entry shortly after the leader.
                while self
                    .committed_version(stored.run.id())
                    .is_some_and(|applied| applied < version)
                {
                    sleep(APPLY_POLL_INTERVAL).await;
                }
                Ok(version)
            }
            Ok(CommandReply::Rejected(Rejection::ConcurrentChange { .. })) => Err(Error::Conflict),
            Ok(other) => Err(Error::Refused(
                other.rejection().map_or_else(|| format!("{other:?}"), ToString::to_string),
            )),
            Err(error) => Err(Error::Unavailable(error.to_string())),
        }
    }
}
