//! Applies the rollout state in the control log: switches to the active bundle from the next batch
//! on, runs bundles in shadow mode, and reports readiness and measurements.
//!
//! A *trial* compares a bundle with the one that it replaces, on a sample of live events. It runs
//! in the shadow stage, while one region uses the bundle as a canary, and after activation.

use super::limits::{
    EVIDENCE_MILESTONES, MAX_TRIALS, REPORT_INTERVAL, REPORT_TIMEOUT, RETRY_DELAY,
};
use super::message::ModelRequest;
use super::shadow::{Trial, TrialKey};
use super::{ActiveBundle, BundleState, Error, Rollout, RolloutCore, lock};
use cluster::rpc;
use coordination::control_log::{BundleStage, Command, ControlLog};
use coordination::rollout::TrialReport;
use domain::Text;
use models::bundle::Bundle;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::Arc;
use tokio::time::sleep;

/// The bundles that the control log assigns to this node.
#[derive(Debug, Default)]
struct DesiredState {
    /// The version for this node's region, which differs from `active` in a canary region.
    used: Option<u64>,
    /// The bundles that may be used. This excludes rolled-back ones.
    usable: BTreeSet<u64>,
    /// The bundles on trial, most important first.
    trials: Vec<TrialKey>,
    active: Option<u64>,
    /// The version that was active before `active`.
    former: Option<u64>,
}

impl DesiredState {
    fn from_log(log: &ControlLog, region: &str) -> Self {
        let bundles = log.bundles();
        let mut usable = BTreeSet::new();
        let mut ranked = Vec::new();
        for (&version, bundle) in bundles.all() {
            if !matches!(bundle.stage, BundleStage::RolledBack | BundleStage::Registered) {
                usable.insert(version);
            }
            if let Some(rank) = trial_rank(&bundle.stage) {
                ranked.push((rank, TrialKey { version, since: bundle.since() }));
            }
        }
        // Prefer the newest shadow bundles.
        ranked.sort_unstable_by_key(|(rank, trial)| (*rank, Reverse(trial.version)));

        Self {
            used: bundles.used_in(region),
            usable,
            trials: ranked.into_iter().take(MAX_TRIALS).map(|(_, trial)| trial).collect(),
            active: bundles.active(),
            former: bundles.previous(),
        }
    }
}

/// Returns the priority of a stage's trial, lowest first, or `None` if the stage has no trial.
const fn trial_rank(stage: &BundleStage) -> Option<u8> {
    match stage {
        BundleStage::Canary(_) => Some(0),
        BundleStage::Active => Some(1),
        BundleStage::Shadow => Some(2),
        _ => None,
    }
}

/// A statement that this node is ready for a bundle.
struct Announcement {
    version: u64,
    /// The number of [`EVIDENCE_MILESTONES`] that its trial has reached.
    level: usize,
    evidence: Text,
}

impl RolloutCore {
    /// Keeps the models in use and the trials in line with the control log, until shutdown.
    pub(super) async fn follow(&self) -> Result<Infallible, Error> {
        let mut changes = self.deps.view.changes().ok_or(Error::Shutdown)?;
        loop {
            changes.mark_unchanged();
            let region = &self.deps.me.region;
            let desired = self.deps.view.read(|log| DesiredState::from_log(log, region));
            let desired = desired.ok_or(Error::Shutdown)?;
            self.use_bundle(&desired);
            self.shadow.set_trials(self.trials(&desired));

            tokio::select! {
                changed = changes.changed() => changed.map_err(|_| Error::Shutdown)?,
                () = self.fetched.notified() => {}
                // Refresh periodically, since locally trained models can be a trial's baseline.
                () = sleep(REPORT_INTERVAL) => {}
            }
        }
    }

    fn loaded_bundle(&self, version: u64) -> Option<Arc<Bundle>> {
        match lock(&self.bundles).get(&version) {
            Some(BundleState::Ready(bundle)) => Some(Arc::clone(bundle)),
            _ => None,
        }
    }

    /// Returns the version of the assigned bundle if it is loaded but not in use yet.
    pub(super) fn bundle_to_switch_to(&self) -> Option<u64> {
        let assigned = self.deps.view.read(|log| log.bundles().used_in(&self.deps.me.region))??;
        let in_use = self.active_version();
        (in_use != Some(assigned) && self.loaded_bundle(assigned).is_some()).then_some(assigned)
    }

    /// Switches to the assigned bundle. Until it loads, the current one stays unless rolled back.
    fn use_bundle(&self, desired: &DesiredState) {
        let mut active = lock(&self.active);
        let next = desired.used.and_then(|version| match self.loaded_bundle(version) {
            Some(bundle) => Some(ActiveBundle { version, bundle }),
            None => active.clone().filter(|current| desired.usable.contains(&current.version)),
        });
        let next_version = next.as_ref().map(|next| next.version);
        if next_version == active.as_ref().map(|current| current.version) {
            return;
        }

        match next_version {
            Some(version) => tracing::info!(version, "switched to model bundle"),
            None => tracing::info!("switched to locally trained models"),
        }
        self.deps.host.assign(next.as_ref().map(|next| Arc::clone(&next.bundle)));
        *active = next;
    }

    /// Pairs each loaded bundle on trial with the one that it replaces.
    fn trials(&self, desired: &DesiredState) -> Vec<Trial> {
        let in_use = self.active_version();
        let trial = |&TrialKey { version, since }: &TrialKey| {
            let bundle = self.loaded_bundle(version)?;
            let uses = in_use == Some(version);
            let replaces =
                if desired.active == Some(version) { desired.former } else { desired.active };
            let baseline = match replaces {
                Some(other) => Some(self.loaded_bundle(other)?),
                None => self.deps.host.local(),
            };
            // Identical models need no comparison.
            let differ = baseline.as_ref().is_none_or(|baseline| baseline.id() != bundle.id());
            differ.then_some(Trial { version, since, bundle, baseline, uses })
        };
        desired.trials.iter().filter_map(trial).collect()
    }

    /// Commits this node's readiness for each bundle, and updates it at each evidence milestone.
    pub(super) async fn announce_readiness(&self) -> Result<Infallible, Error> {
        let mut announced: BTreeMap<u64, usize> = BTreeMap::new();
        loop {
            sleep(RETRY_DELAY / 2).await;
            let pending = self.pending_announcements(&announced)?;
            for Announcement { version, level, evidence } in pending {
                let node = self.deps.me.id;
                let command = Command::MarkBundleReady { version, node, evidence };
                // Retry only without a response: a refusal means that the bundle changed stage.
                if self.deps.view.propose(command).await.is_ok() {
                    announced.insert(version, level);
                }
            }
        }
    }

    /// Returns the loaded bundles whose trial has passed a further *milestone*, a number of
    /// compared events. `announced` holds the milestones that were reported so far, by version.
    fn pending_announcements(
        &self,
        announced: &BTreeMap<u64, usize>,
    ) -> Result<Vec<Announcement>, Error> {
        let me = self.deps.me.id;
        let readiness = self.deps.view.read(|log| {
            log.bundles()
                .all()
                .iter()
                .filter(|(_, bundle)| trial_rank(&bundle.stage).is_some())
                .map(|(version, bundle)| (*version, bundle.ready.contains_key(&me)))
                .collect::<Vec<_>>()
        });
        let reports = self.shadow.reports();

        let mut pending = Vec::new();
        for (version, is_ready) in readiness.ok_or(Error::Shutdown)? {
            let Some(bundle) = self.loaded_bundle(version) else { continue };
            let report = reports.iter().find(|report| report.version == version).copied();
            let report = report.unwrap_or(TrialReport { version, ..TrialReport::default() });
            let level = EVIDENCE_MILESTONES.iter().filter(|at| report.pairs.rows >= **at).count();

            // After a restart, the log may already list this node as ready. That equals level 1,
            // since the first milestone is 0 rows.
            let before = announced.get(&version).copied().unwrap_or(usize::from(is_ready));
            if level > before {
                let pairs = report.pairs.to_json_fields();
                let id = bundle.id();
                let text = format!("{{\"self_test\":\"passed\",\"id\":\"{id:016x}\",{pairs}}}");
                pending.push(Announcement { version, level, evidence: Text::from(text) });
            }
        }
        Ok(pending)
    }

    /// Sends the trials' measurements to the leader periodically.
    pub(super) async fn report(&self) -> Result<Infallible, Error> {
        loop {
            sleep(REPORT_INTERVAL).await;
            let reports = self.shadow.reports();
            if reports.is_empty() {
                continue;
            }
            if self.deps.view.is_leader() {
                self.send_reports(self.deps.me.id, reports);
                continue;
            }

            let Some(leader) = self.deps.view.leader_address() else { continue };
            let request = ModelRequest::Report(reports).into();
            // Reports are cumulative, so a lost one does not matter.
            let _ =
                rpc::call::<Rollout>(&self.deps.transport, &leader, &request, REPORT_TIMEOUT).await;
        }
    }
}
