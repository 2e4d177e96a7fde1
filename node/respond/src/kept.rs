//! The state of a run in the control log. Updates use compare-and-swap on the run's version.

use super::Responses;
use super::experience::line;
use pipeline::adapters::documents::{pack, unpack};
use regions::control_log::{Command, ControlLog, Refusal, Reply};
use response::actions::{Effect, Trace};
use response::choice::Case;
use response::order::Key;
use response::run::{Input, Run, Standing};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use threat::{Text, ThreatId, Timestamp};
use tokio::time::sleep;

/// Interval for polling whether a committed write has been applied locally.
const SOON: Duration = Duration::from_millis(2);

/// Version of the stored format, recorded in each run.
const FORMAT: u32 = 1;

/// The origin of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct About {
    /// The finding that triggered the run, if any.
    pub finding: Option<ThreatId>,
    /// The finding's entity.
    pub entity: String,
    /// The case for which the playbook was selected.
    pub case: Option<Case>,
    /// Name of the playbook.
    pub playbook: String,
    pub playbook_id: String,
    pub version: u64,
    /// The initiator.
    pub by: Text,
    /// Start time.
    pub begun: Timestamp,
}

/// A run and the bookkeeping that a node needs to resume it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Kept {
    format: u32,
    pub about: About,
    /// The state machine.
    pub run: Run,
    /// Actions for which a request may have been sent, with their start times.
    pub begun: BTreeMap<Key, Timestamp>,
    /// Actions for which an undo request may have been sent.
    pub undoing: BTreeSet<Key>,
    /// The applied effects of each action, stored for a later undo.
    pub effects: BTreeMap<Key, Vec<Effect>>,
}

/// An error from storing a run.
#[derive(Debug)]
pub enum Error {
    /// The run was modified concurrently.
    Overtaken,
    /// The write was rejected, and retrying will not help.
    Refused(String),
    /// The cluster did not respond, so the outcome is unknown.
    NoAnswer(String),
}

impl Kept {
    pub fn new(about: About, run: Run) -> Self {
        let (begun, undoing, effects) = (BTreeMap::new(), BTreeSet::new(), BTreeMap::new());
        Self { format: FORMAT, about, run, begun, undoing, effects }
    }

    /// Fails the actions of a stopped run that were never sent, so that they are neither awaited
    /// nor undone.
    pub(super) fn drop_unsent(&mut self, now: Timestamp) {
        let orders = self.run.orders().iter().filter(|given| given.is_under_way());
        let keys = orders.map(|given| given.order.key.clone());
        let unsent: Vec<Key> = keys.filter(|key| !self.begun.contains_key(key)).collect();
        for key in unsent {
            self.run.step(now, Input::Failed { key, reason: "it was never sent".into() });
        }
    }

    /// Returns the time at which the run's last reversible effect expires if it is not undone.
    fn lasts(&self, now: Timestamp) -> Timestamp {
        let is_there = |key: &Key| {
            let mut orders = self.run.orders().iter().filter(|given| given.order.key == *key);
            orders.any(|given| given.standing != Standing::Undone)
        };
        let there = self.effects.iter().filter(|(key, _)| is_there(key));
        let there = there.flat_map(|(_, effects)| effects);
        let lasting = there.filter(|effect| effect.trace != Trace::Final);
        lasting
            .map(|effect| effect.lapses.unwrap_or(Timestamp::from_micros(i64::MAX)))
            .max()
            .unwrap_or(now)
    }

    pub(super) fn read(state: &[u8]) -> Result<Self, String> {
        let text = unpack(state).map_err(|error| error.to_string())?;
        let kept: Self = serde_json::from_slice(&text).map_err(|error| error.to_string())?;
        match kept.format {
            FORMAT => Ok(kept),
            other => Err(format!("it is of format {other}, which this version does not know")),
        }
    }
}

impl Responses {
    /// Loads a run and its version.
    pub(super) fn load(&self, id: &str) -> Option<(u64, Result<Kept, String>)> {
        let look = |log: &ControlLog| log.runs().all().get(id).cloned();
        let run = self.needs.view.read(look)??;
        Some((run.version, Kept::read(&run.state)))
    }

    /// Returns the version of a run.
    pub(super) fn version(&self, id: &str) -> Option<u64> {
        self.needs.view.read(|log| log.runs().all().get(id).map(|run| run.version))?
    }

    /// Commits a run if its version is still `expected`. Returns the new version once this node has
    /// applied it.
    pub(super) async fn save(&self, expected: Option<u64>, kept: &Kept) -> Result<u64, Error> {
        let json = serde_json::to_vec(kept).map_err(|error| Error::Refused(error.to_string()))?;
        let outcome = line(kept, self.needs.clock.wall());
        let (id, state) = (kept.run.id().into(), pack(&json));
        let lasts = kept.lasts(self.needs.clock.wall());
        let put = Command::PutRun { id, expected, state, outcome, lasts };
        match self.needs.view.propose(put).await {
            Ok(Reply::Version(version)) => {
                // A follower may apply the entry shortly after the leader.
                while self.version(kept.run.id()).is_some_and(|known| known < version) {
                    sleep(SOON).await;
                }
                Ok(version)
            }
            Ok(Reply::Refused(Refusal::Overtaken(..))) => Err(Error::Overtaken),
            Ok(other) => Err(Error::Refused(
                other.refusal().map_or_else(|| format!("{other:?}"), ToString::to_string),
            )),
            Err(error) => Err(Error::NoAnswer(error.to_string())),
        }
    }
}
