//! A run as the cluster agrees on it: changed by whoever knows how it is, and by nobody else.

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

/// How often it is looked whether something came that was agreed on.
const SOON: Duration = Duration::from_millis(2);

/// The format of a run's state; it stands in each.
const FORMAT: u32 = 1;

/// What a run is for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct About {
    /// The finding, if it is for one.
    pub finding: Option<ThreatId>,
    /// Whom the finding is about.
    pub entity: String,
    /// The case that it is.
    pub case: Option<Case>,
    /// The name of the playbook.
    pub playbook: String,
    /// Its id.
    pub playbook_id: String,
    /// Its version.
    pub version: u64,
    /// Who began it.
    pub by: Text,
    /// When.
    pub begun: Timestamp,
}

/// A run with what its node has to know to go on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Kept {
    format: u32,
    /// What it is for.
    pub about: About,
    /// The machine.
    pub run: Run,
    /// Orders for which something may have been sent, and since when.
    pub begun: BTreeMap<Key, Timestamp>,
    /// Orders for whose undoing something may have been sent.
    pub undoing: BTreeSet<Key>,
    /// What they did, to undo exactly that.
    pub effects: BTreeMap<Key, Vec<Effect>>,
}

/// Why a run was not stored.
#[derive(Debug)]
pub enum Error {
    /// Somebody changed it in between.
    Overtaken,
    /// It cannot be stored, whoever tries.
    Refused(String),
    /// The cluster did not answer.
    NoAnswer(String),
}

impl Kept {
    /// A run that begins.
    pub fn new(about: About, run: Run) -> Self {
        let (begun, undoing, effects) = (BTreeMap::new(), BTreeSet::new(), BTreeMap::new());
        Self { format: FORMAT, about, run, begun, undoing, effects }
    }

    /// A run that is stopped need not wait for orders of which nothing was sent, nor undo them.
    pub(super) fn drop_unsent(&mut self, now: Timestamp) {
        let orders = self.run.orders().iter().filter(|given| given.is_under_way());
        let keys = orders.map(|given| given.order.key.clone());
        let unsent: Vec<Key> = keys.filter(|key| !self.begun.contains_key(key)).collect();
        for key in unsent {
            self.run.step(now, Input::Failed { key, reason: "it was never sent".into() });
        }
    }

    /// Until when what it did lasts, if nobody undoes it.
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
    /// A run with its version.
    pub(super) fn load(&self, id: &str) -> Option<(u64, Result<Kept, String>)> {
        let look = |log: &ControlLog| log.runs().all().get(id).cloned();
        let run = self.needs.view.read(look)??;
        Some((run.version, Kept::read(&run.state)))
    }

    /// The version of a run.
    pub(super) fn version(&self, id: &str) -> Option<u64> {
        self.needs.view.read(|log| log.runs().all().get(id).map(|run| run.version))?
    }

    /// Has the cluster agree on how far a run is; gives its new version, once it is known here.
    pub(super) async fn save(&self, expected: Option<u64>, kept: &Kept) -> Result<u64, Error> {
        let json = serde_json::to_vec(kept).map_err(|error| Error::Refused(error.to_string()))?;
        let outcome = line(kept, self.needs.clock.wall());
        let (id, state) = (kept.run.id().into(), pack(&json));
        let lasts = kept.lasts(self.needs.clock.wall());
        let put = Command::PutRun { id, expected, state, outcome, lasts };
        match self.needs.view.propose(put).await {
            Ok(Reply::Version(version)) => {
                // This node may hear of it a moment after the one that leads.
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
