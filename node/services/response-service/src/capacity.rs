//! Measures how much of each shared limit the stored runs use, to [admit](response::admission)
//! automatic runs by their urgency.

use super::ResponseService;
use super::automatic::AUTOMATIC_INITIATOR;
use super::message::StartRunRequest;
use super::start::max_unfinished;
use super::stored::StoredRun;
use domain::{Text, Timestamp, lock};
use observability::control_log::IN_EFFECT_HIGH_WATER;
use response::admission::{Urgency, Usage};
use response::document::StepKind;
use std::collections::BTreeMap;

const HOUR_SECS: f64 = 3_600.0;

/// The demand of each stored run, by its ID. Under noise, every finding is checked against the
/// limits, so a run is decoded only when it has changed.
pub(super) type Demands = BTreeMap<Text, Demand>;

/// The share of the limits that one version of a run uses.
pub(super) struct Demand {
    version: u64,
    playbook: String,
    started: Timestamp,
    is_automatic: bool,
    is_detached: bool,
    is_finished: bool,
    /// The times of its actions.
    actions: Vec<Timestamp>,
    /// The actions that it is about to take. In a burst, runs start before the first one acts.
    upcoming_actions: usize,
}

impl Demand {
    fn actions_since(&self, start: Timestamp) -> usize {
        self.actions.iter().filter(|time| **time > start).count() + self.upcoming_actions
    }
}

/// Returns the number of commands in a run's playbooks.
fn count_commands(stored: &StoredRun) -> usize {
    let steps = stored.run.playbooks().flat_map(|playbook| playbook.workflow.values());
    let commands = steps.map(|step| match &step.kind {
        StepKind::Action { commands, .. } => commands.len(),
        _ => 0,
    });
    commands.sum()
}

impl ResponseService {
    /// Returns whether an automatic run fits into the hourly limit, and leaves the reserves for
    /// more urgent runs.
    pub(super) fn has_room_for(&self, request: &StartRunRequest, urgency: Urgency) -> bool {
        let Some(config) = self.config() else { return false };
        let now = self.deps.clock.wall();
        let Some(in_effect) = self.deps.control_log.read(|log| log.runs().in_effect(now)) else {
            return false;
        };
        let is_detached = self.detachment().is_some();
        let hour_ago = now.plus_secs(-HOUR_SECS);

        let mut demands = lock(&self.demands);
        self.refresh_demands(&mut demands);

        let recent_runs = demands
            .values()
            .filter(|run| run.is_automatic && run.started > hour_ago)
            // The cluster follows up on each run of a detached region, so those must leave it room.
            .filter(|run| is_detached || !run.is_detached)
            .count();
        let unfinished = demands.values().filter(|run| !run.is_finished).count();
        let mut usages = vec![
            Usage { used: recent_runs, limit: config.automatic_run_limit() },
            Usage { used: unfinished, limit: max_unfinished(true, request.approval) },
            Usage { used: in_effect, limit: IN_EFFECT_HIGH_WATER },
        ];

        // The actions of a run that needs approval are a user's decision.
        if !request.approval {
            let safety = &config.site.safety;
            let actions = |run: &Demand| run.actions_since(hour_ago);
            let of_playbook = demands.values().filter(|run| run.playbook == request.playbook);
            usages.push(Usage {
                used: demands.values().map(actions).sum(),
                limit: safety.effects_per_hour as usize,
            });
            usages.push(Usage {
                used: of_playbook.map(actions).sum(),
                limit: safety.effects_per_playbook as usize,
            });
        }

        recent_runs < config.automatic_run_limit()
            && !usages.iter().any(|usage| usage.is_reserved_against(urgency))
    }

    fn refresh_demands(&self, demands: &mut Demands) {
        let runs = self.runs();
        demands.retain(|id, demand| runs.get(id).is_some_and(|run| run.version == demand.version));

        for (id, run) in runs {
            if !demands.contains_key(&id)
                && let Ok(stored) = StoredRun::decode(&run.state)
            {
                demands.insert(id, self.demand(run.version, &stored));
            }
        }
    }

    fn demand(&self, version: u64, stored: &StoredRun) -> Demand {
        let is_finished = stored.run.outcome().is_some();
        let is_acting = !is_finished && self.questions(stored).is_empty();
        let planned = if is_acting { count_commands(stored) } else { 0 };

        Demand {
            version,
            playbook: stored.metadata.playbook.clone(),
            started: stored.metadata.started,
            is_automatic: stored.metadata.by == AUTOMATIC_INITIATOR,
            is_detached: stored.detachment.is_some(),
            is_finished,
            actions: stored.attempts.values().copied().collect(),
            upcoming_actions: planned.saturating_sub(stored.attempts.len()),
        }
    }
}
