//! Puts back the blocks and rate limits that an nftables firewall has lost.
//!
//! They exist only in the firewall's kernel, so a reboot or a reload of its rules removes them
//! while their runs still count as in effect. The stored runs say which ones should exist.

use super::protection::Lookup;
use super::stored::StoredRun;
use super::{RETRY_DELAY, ResponseService};
use domain::Timestamp;
use response::action_request::ActionRequest;
use response::actions::{
    Actuator, ActuatorTask, AppliedEffect, ExecutionHost, IoReply, IoRequest, Progress, SiteConfig,
    task_of_effect,
};
use response::run::ActionStatus;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

const CHECK_INTERVAL: Duration = Duration::from_secs(60);

/// An effect of an action that has not been undone.
struct Applied<'a> {
    started: Option<&'a Timestamp>,
    stored: &'a StoredRun,
    action: &'a ActionRequest,
    effect: &'a AppliedEffect,
}

impl ResponseService {
    pub(super) async fn watch_blocks(self: Arc<Self>) {
        loop {
            while !(self.deps.control_log.has_caught_up() && self.can_act()) {
                sleep(RETRY_DELAY).await;
            }
            self.restore_blocks().await;
            sleep(CHECK_INTERVAL).await;
        }
    }

    async fn restore_blocks(&self) {
        self.resolve_protected(Lookup::New).await;
        let Some(site) = self.site() else { return };
        let mut lost = self.find_lost(self.expected_blocks(&site), &site).await;

        // The local log may lack the undo that has removed a block.
        if lost.is_empty() || !self.catch_up().await {
            return;
        }
        let expected = self.expected_blocks(&site);
        lost.retain(|task| expected.iter().any(|other| other.is_same(task)));

        for task in lost.iter().take_while(|_| !self.is_halted()) {
            let now = self.deps.clock.wall();
            let policy = site.policy();
            match self.drive(task, |replies| task.apply(&policy, true, now, replies)).await {
                Ok(_) => tracing::warn!(action = %task, "restored a lost firewall entry"),
                Err(reason) => tracing::warn!(action = %task, reason, "cannot restore an entry"),
            }
        }

        // An undo in the meantime may have found nothing to remove.
        self.catch_up().await;
        let expected = self.expected_blocks(&site);
        lost.retain(|task| !expected.iter().any(|other| other.is_same(task)));
        for task in &lost {
            if let Err(reason) = self.drive(task, |replies| task.undo(None, replies)).await {
                tracing::warn!(action = %task, reason, "cannot remove a restored entry");
            }
        }
    }

    /// Waits for the commands that the cluster has committed. Returns `false` without a quorum.
    async fn catch_up(&self) -> bool {
        self.deps.control_log.read_committed(|_| ()).await.is_some()
    }

    /// Returns a task for the remaining time of each block that this node looks after: those on its
    /// own machine, and those of its own runs.
    fn expected_blocks(&self, site: &SiteConfig) -> Vec<ActuatorTask> {
        if !site.actuators.values().any(|actuator| matches!(actuator, Actuator::Nftables(_))) {
            return Vec::new();
        }

        let runs = self.runs().into_values().filter_map(|run| StoredRun::decode(&run.state).ok());
        let runs: Vec<StoredRun> = runs.collect();
        let mut history: Vec<Applied<'_>> = runs.iter().flat_map(applied_effects).collect();
        history.sort_by_key(|applied| applied.started);

        let now = self.deps.clock.wall();
        let mut expected: Vec<ActuatorTask> = Vec::new();
        for Applied { stored, action, effect, .. } in history {
            let placement =
                stored.placements.get(&action.key).map(|all| all.only(&effect.actuator));
            let placed = placement.and_then(|own| own.restore(site, &self.deps.machine).ok());
            let Some(site) = placed else { continue };
            let Some(Actuator::Nftables(firewall)) = site.actuators.get(effect.actuator.as_str())
            else {
                continue;
            };
            let Some(task) = task_of_effect(action, effect, &site, now) else { continue };

            expected.retain(|earlier| !task.lifts(earlier));
            if firewall.place == ExecutionHost::Here || self.run_epoch(stored.run.id()).is_some() {
                expected.extend(task.remainder(effect, now));
            }
        }
        expected
    }

    /// Returns the tasks that would have to change their firewall. It reads each table only once.
    async fn find_lost(&self, tasks: Vec<ActuatorTask>, site: &SiteConfig) -> Vec<ActuatorTask> {
        let policy = site.policy();
        let now = self.deps.clock.wall();
        let mut listings: Vec<(IoRequest, IoReply)> = Vec::new();

        let mut lost = Vec::new();
        for task in tasks {
            let Progress::Request(list) = task.apply(&policy, true, now, &[]) else { continue };
            let listing = match listings.iter().find(|(request, _)| *request == list) {
                Some((_, listing)) => listing.clone(),
                None => {
                    let listing = self.perform_request(list.clone(), Some(task.actuator())).await;
                    listings.push((list, listing.clone()));
                    listing
                }
            };
            let next = task.apply(&policy, true, now, &[listing]);
            if matches!(next, Progress::Request(request) if request.is_mutating()) {
                lost.push(task);
            }
        }
        lost
    }

    /// Performs the requests of a task's operation until it ends.
    async fn drive<T>(
        &self,
        task: &ActuatorTask,
        step: impl Fn(&[IoReply]) -> Progress<T>,
    ) -> Result<T, String> {
        let mut replies = Vec::new();
        loop {
            match step(&replies) {
                Progress::Request(request) => {
                    replies.push(self.perform_request(request, Some(task.actuator())).await);
                }
                Progress::Done(result) => return Ok(result),
                Progress::Failed(reason) | Progress::Unknown(reason) => return Err(reason),
            }
        }
    }
}

fn applied_effects(stored: &StoredRun) -> impl Iterator<Item = Applied<'_>> {
    let done = stored.run.actions().iter().filter(|issued| issued.status == ActionStatus::Done);
    done.flat_map(move |issued| {
        let action = &issued.action;
        let started = stored.attempts.get(&action.key);
        let effects = stored.effects.get(&action.key).into_iter().flatten();
        effects.map(move |effect| Applied { started, stored, action, effect })
    })
}
