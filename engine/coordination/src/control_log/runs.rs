//! Playbook runs. A run's state is opaque here and is updated by compare-and-swap. If two nodes
//! both believe that they own a run, only one can advance it, and that is decided before any
//! external effect.

use super::limits::{MAX_OUTCOME_BYTES, MAX_OUTCOMES, MAX_RUN_BYTES, MAX_RUNS};
use super::reply::{
    ApplyResult, CommandReply, ObjectKind, Rejection, check_name, check_size, truncate_name,
};
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};

/// The kill switch, which stops all responses. Roles that may approve responses may set it.
pub const RESPONSES_STOPPED_FLAG: &str = "responses-stopped";

/// The stored state of a playbook run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunRecord {
    /// The log index of the last change.
    pub version: u64,
    pub state: Vec<u8>,
    /// For an ended run, the time at which its effects expire. The earliest is evicted first.
    pub ended: Option<Timestamp>,
}

/// All runs by id, and the outcomes of recent ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Runs {
    runs: BTreeMap<Text, RunRecord>,
    outcomes: VecDeque<Text>,
}

impl Runs {
    pub const fn all(&self) -> &BTreeMap<Text, RunRecord> {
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
        run: RunRecord,
        outcome: Option<(&Text, Timestamp)>,
    ) -> ApplyResult {
        check_name(ObjectKind::Run, id)?;
        check_size(ObjectKind::Run, run.state.len(), MAX_RUN_BYTES)?;
        check_size(ObjectKind::Run, outcome.map_or(0, |(text, _)| text.len()), MAX_OUTCOME_BYTES)?;
        if self.runs.get(id).map(|current| current.version) != expected {
            return Err(Rejection::Overtaken(ObjectKind::Run, truncate_name(id)));
        }
        if expected.is_none() && self.runs.len() >= MAX_RUNS {
            let ended = self.runs.iter().filter(|(_, run)| run.ended.is_some());
            let first = ended.min_by_key(|(_, run)| (run.ended, run.version));
            let first = first.map(|(id, _)| id.clone());
            let first = first.ok_or(Rejection::Full(ObjectKind::Run, MAX_RUNS as u64))?;
            self.runs.remove(&first);
        }
        let (version, ended) = (run.version, outcome.map(|(_, expires)| expires));
        self.runs.insert(id.clone(), RunRecord { ended, ..run });
        self.outcomes.extend(outcome.map(|(text, _)| text.clone()).filter(|text| !text.is_empty()));
        if self.outcomes.len() > MAX_OUTCOMES {
            self.outcomes.pop_front();
        }
        Ok(CommandReply::Version(version))
    }
}
