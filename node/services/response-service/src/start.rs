//! Creates a run from a playbook and a finding.
//!
//! Starting a run only commits its first state to the control log, where the node that owns it
//! picks it up.

use super::ResponseService;
use super::automatic::AUTOMATIC_INITIATOR;
use super::cache::ActivePlaybook;
use super::message::StartRunRequest;
use super::stored::{Error, RunMetadata, StoredRun};
use super::variables::{PARTY_VARIABLES, finding_variables};
use actors::losses::Loss;
use cluster::replication::ReplicatedFinding;
use cluster::rpc;
use coordination::control_log::ControlLog;
use coordination::control_log::limits::MAX_RUNS;
use domain::{FindingId, Timestamp};
use host::entropy::secret;
use observability::control_log::{IN_EFFECT_HIGH_WATER, RUNS_HIGH_WATER};
use response::document::{Playbook, StepKind};
use response::run::{Run, RunParams};
use std::collections::{BTreeMap, BTreeSet};

const MIN_ID_PREFIX_LEN: usize = 6;

/// The error returned until the site has configured responses.
pub const NOT_CONFIGURED: &str = "responses are not configured: on a server from `watchfire \
    setup`, run `sudo watchfire setup --allow-blocking --never-block NETWORK`; elsewhere, \
    `watchfire respond setup --example` prints a sample configuration";

/// Returns how many runs may be unfinished when one of this kind starts. Approvals wait for up to a
/// day, so each more urgent kind has room that the others cannot take.
pub(super) const fn max_unfinished(is_automatic: bool, awaits_person: bool) -> usize {
    match (is_automatic, awaits_person) {
        (true, true) => RUNS_HIGH_WATER,
        (false, true) => MAX_RUNS * 3 / 4,
        (true, false) => MAX_RUNS * 7 / 8,
        // The control log enforces its own limit.
        (false, false) => usize::MAX,
    }
}

/// Returns whether automatic runs must wait. An unknown count is taken to be too high.
fn has_too_many_in_effect(count: Option<usize>) -> bool {
    count.is_none_or(|count| count >= IN_EFFECT_HIGH_WATER)
}

fn is_run_id(id: &str) -> bool {
    !id.is_empty() && id.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
}

impl ResponseService {
    pub(super) async fn start_run(
        &self,
        request: StartRunRequest,
        by: &str,
        is_held_as_untrusted: bool,
    ) -> Result<String, rpc::Error> {
        let (metadata, run) = self.prepare_run(&request, by).await.map_err(rpc::Error::Rejected)?;
        let id = run.id().to_owned();
        let mut stored = StoredRun::new(metadata, run);
        stored.is_held_as_untrusted = is_held_as_untrusted;
        let awaits_person = request.approval || !self.questions(&stored).is_empty();
        self.check_room(&id, by == AUTOMATIC_INITIATOR, awaits_person)
            .map_err(rpc::Error::Rejected)?;

        match self.save(None, &stored).await {
            // A conflict means that the same run was just started elsewhere.
            Ok(_) | Err(Error::Conflict) => Ok(id),
            Err(Error::Refused(reason)) => Err(rpc::Error::Rejected(reason)),
            Err(Error::Unavailable(reason)) => Err(rpc::Error::OutcomeUnknown(reason)),
        }
    }

    /// Refuses a new run if the remaining room is reserved for more urgent ones. The check is made
    /// before proposing, so that all releases keep applying the control log identically.
    fn check_room(&self, id: &str, is_automatic: bool, awaits_person: bool) -> Result<(), String> {
        let now = self.deps.clock.wall();
        let in_effect = self.deps.control_log.read(|log| log.runs().in_effect(now));
        if is_automatic && has_too_many_in_effect(in_effect) {
            self.deps.losses.record(Loss::CommandOverLimit, 1);
            return Err("too many playbook runs are in effect: undo some".into());
        }

        let count = |log: &ControlLog| {
            let runs = log.runs().all();
            let unfinished = runs.values().filter(|run| run.ended.is_none()).count();
            // Repeating the start of an existing run needs no room.
            (!runs.contains_key(id)).then_some(unfinished)
        };
        match self.deps.control_log.read(count).flatten() {
            Some(unfinished) if unfinished >= max_unfinished(is_automatic, awaits_person) => {
                self.deps.losses.record(Loss::CommandOverLimit, 1);
                Err(format!(
                    "too many unfinished playbook runs ({unfinished}): answer or stop some (see \
                     `watchfire respond list`). The remaining capacity is reserved for more \
                     urgent runs, such as manual ones that need no approval"
                ))
            }
            _ => Ok(()),
        }
    }

    /// Builds a new run without storing it. Its effects are performed only after it is committed.
    pub(super) async fn prepare_run(
        &self,
        request: &StartRunRequest,
        by: &str,
    ) -> Result<(RunMetadata, Run), String> {
        self.config().ok_or(NOT_CONFIGURED)?;
        if request.id.as_ref().is_some_and(|id| !is_run_id(id)) {
            return Err("invalid run ID: use lowercase letters, digits and hyphens".into());
        }

        let playbooks = self.active_playbooks().await;
        let active = find_active(&playbooks, &request.playbook)?;
        let record = match &request.finding {
            Some(id) => Some(self.finding(id).await?),
            None => None,
        };

        let party = PARTY_VARIABLES.iter().find_map(|name| request.values.get(*name)).cloned();
        let mut request = request.clone();
        if let Some(record) = &record {
            let values = self.with_principal(request.values, &active.playbook, record).await;
            request.values = values.map_err(|error| error.to_string())?;
        }

        let run = self.new_run(&active.playbook, &playbooks, record.as_ref(), &request)?;
        let entity =
            party.or_else(|| Some(record.as_ref()?.entity.to_string())).unwrap_or_default();
        let metadata = RunMetadata {
            finding: record.as_ref().map(|record| record.id),
            entity,
            case: record.as_ref().map(|record| self.case(record)),
            playbook: active.name.to_string(),
            playbook_id: active.playbook.id.clone(),
            version: active.version,
            by: by.into(),
            started: self.deps.clock.wall(),
        };
        Ok((metadata, run))
    }

    /// Creates the state machine for `playbook`, which may call `others`.
    pub(super) fn new_run(
        &self,
        playbook: &Playbook,
        others: &[ActivePlaybook],
        record: Option<&ReplicatedFinding>,
        request: &StartRunRequest,
    ) -> Result<Run, String> {
        // Twelve random characters, unless the caller chose an ID.
        let id = request.id.clone().unwrap_or_else(|| secret()[..12].to_owned());

        let mut values = record.map_or_else(BTreeMap::new, finding_variables);
        let config = self.config().unwrap_or_default();
        if let Some(link) = config.link(&id) {
            values.insert("__link__".into(), link);
        }
        // These are offered to every playbook, but a run rejects any that it does not expect.
        let declared = &playbook.playbook_variables;
        values.retain(|name, _| declared.get(name).is_some_and(|variable| variable.external));
        values.extend(request.values.clone());

        let safe_for_text = config.steps_safe_for_text(&with_callees(playbook, others));
        let others = || others.iter().map(|entry| &*entry.playbook);
        let mut approve = BTreeSet::new();
        if request.approval {
            for playbook in others().chain([playbook]) {
                approve.extend(playbook.workflow.keys().cloned());
            }
        }

        let lookup = |id: &str, version: Option<&str>| {
            let is_match = |entry: &&Playbook| {
                entry.id == id
                    && version.is_none_or(|version| is_same_time(version, entry.modified))
            };
            others().find(is_match).cloned()
        };
        let params = RunParams {
            id: id.as_str().into(),
            playbook: playbook.clone(),
            values,
            approve,
            safe_for_text,
            lookup: &lookup,
        };
        // The run's owner obtains the effects again from the stored state.
        let (run, _effects) =
            Run::start(self.deps.clock.wall(), params).map_err(|error| error.to_string())?;
        Ok(run)
    }

    /// Finds a finding by its ID, or by a unique prefix as shown in lists.
    pub(super) async fn finding(&self, id: &str) -> Result<ReplicatedFinding, String> {
        if let Some(record) = id.parse().ok().and_then(|id: FindingId| self.deps.findings.get(id)) {
            return Ok(record);
        }

        // A second match is enough to show that the prefix is ambiguous.
        let mut found = Vec::new();
        let visit = |record: &ReplicatedFinding| {
            if id.len() >= MIN_ID_PREFIX_LEN
                && found.len() < 2
                && record.id.to_string().starts_with(id)
            {
                found.push(record.clone());
            }
        };
        self.deps.findings.for_each(visit).await;

        match (found.pop(), found.is_empty()) {
            (Some(record), true) => Ok(record),
            (Some(_), false) => Err(format!("ambiguous finding ID {id}: use more digits")),
            (None, _) => Err(format!("finding {id} not found")),
        }
    }
}

pub fn find_active<'a>(
    playbooks: &'a [ActivePlaybook],
    name: &str,
) -> Result<&'a ActivePlaybook, String> {
    playbooks.iter().find(|entry| *entry.name == *name).ok_or_else(|| {
        let all: Vec<&str> = playbooks.iter().map(|entry| &*entry.name).collect();
        let known = if all.is_empty() { "none".into() } else { all.join(", ") };
        format!("playbook {name:?} has no active version; active playbooks: {known}")
    })
}

/// Returns the active versions of `playbook` and of all that it calls.
pub(super) fn with_callees<'a>(
    playbook: &Playbook,
    active: &'a [ActivePlaybook],
) -> Vec<&'a ActivePlaybook> {
    let mut found: Vec<_> = active.iter().filter(|entry| *entry.playbook == *playbook).collect();
    let mut visited = 0;
    while let Some(&caller) = found.get(visited) {
        for step in caller.playbook.workflow.values() {
            let StepKind::PlaybookAction { playbook_id, .. } = &step.kind else { continue };
            for callee in active.iter().filter(|entry| entry.playbook.id == *playbook_id) {
                if !found.iter().any(|known| known.name == callee.name) {
                    found.push(callee);
                }
            }
        }
        visited += 1;
    }
    found
}

/// Returns whether `text` denotes `at`. A playbook's version is its modification time.
fn is_same_time(text: &str, at: Timestamp) -> bool {
    text.parse::<jiff::Timestamp>().is_ok_and(|time| time.as_millisecond() == at.millis())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn high_or_unknown_number_of_runs_in_effect_is_too_many() {
        assert!(!has_too_many_in_effect(Some(IN_EFFECT_HIGH_WATER - 1)));
        assert!(has_too_many_in_effect(Some(IN_EFFECT_HIGH_WATER)));
        assert!(has_too_many_in_effect(None));
    }

    #[test]
    fn run_id_has_only_lowercase_letters_digits_and_hyphens() {
        assert!(is_run_id("run-1"));
        for id in ["", "Run", "a b", "../a", "é"] {
            assert!(!is_run_id(id), "{id}");
        }
    }
}
