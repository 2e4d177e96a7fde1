//! Playbook runs. A run's state is opaque here and is updated by compare-and-swap. If two nodes
//! both believe that they own a run, only one can advance it, and that is decided before any
//! external effect.

use super::limits::{OUTCOME_BYTES, OUTCOMES, RUN_BYTES, RUNS};
use super::reply::{Answer, Noun, Refusal, Reply, check_name, check_size, short};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use threat::{Text, Timestamp};

/// The kill switch flag, which stops all responses while set. Roles that may approve responses may
/// set it.
pub const STOPPED: &str = "responses-stopped";

/// The stored state of a playbook run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// The log index of the last change.
    pub version: u64,
    pub state: Vec<u8>,
    /// For an ended run, the time at which its effects expire. The earliest is evicted first.
    pub ended: Option<Timestamp>,
}

/// All runs by id, and the outcomes of recent ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Runs {
    runs: BTreeMap<Text, Run>,
    outcomes: VecDeque<Text>,
}

impl Runs {
    pub const fn all(&self) -> &BTreeMap<Text, Run> {
        &self.runs
    }

    /// Returns the outcomes of the most recently ended runs, oldest first.
    pub const fn outcomes(&self) -> &VecDeque<Text> {
        &self.outcomes
    }

    /// Creates or updates a run if its version equals `expected`. An outcome ends the run; an empty
    /// outcome is not stored.
    pub(super) fn put(
        &mut self,
        id: &Text,
        expected: Option<u64>,
        run: Run,
        outcome: Option<(&Text, Timestamp)>,
    ) -> Answer {
        check_name(Noun::Run, id)?;
        check_size(Noun::Run, run.state.len(), RUN_BYTES)?;
        check_size(Noun::Run, outcome.map_or(0, |(outcome, _)| outcome.len()), OUTCOME_BYTES)?;
        if self.runs.get(id).map(|known| known.version) != expected {
            return Err(Refusal::Overtaken(Noun::Run, short(id)));
        }
        if expected.is_none() && self.runs.len() >= RUNS {
            let ended = self.runs.iter().filter(|(_, run)| run.ended.is_some());
            let first = ended.min_by_key(|(_, run)| (run.ended, run.version));
            let first = first.map(|(id, _)| id.clone());
            let first = first.ok_or(Refusal::Full(Noun::Run, RUNS as u64))?;
            self.runs.remove(&first);
        }
        let (version, ended) = (run.version, outcome.map(|(_, lasts)| lasts));
        self.runs.insert(id.clone(), Run { ended, ..run });
        self.outcomes.extend(outcome.map(|(text, _)| text.clone()).filter(|text| !text.is_empty()));
        if self.outcomes.len() > OUTCOMES {
            self.outcomes.pop_front();
        }
        Ok(Reply::Version(version))
    }
}
