//! Applies the rollout state in the control log: switches to the active bundle from the next batch
//! on, runs bundles in shadow mode, and reports readiness and measurements.

use super::limits::{
    EVIDENCE_MILESTONES, MAX_TRIALS, REPORT_INTERVAL, REPORT_TIMEOUT, RETRY_DELAY,
};
use super::message::ModelRequest;
use super::shadow::Trial;
use super::{BundleState, Error, Rollout, RolloutCore, lock};
use cluster::rpc;
use coordination::control_log::{BundleStage, Command, ControlLog};
use coordination::rollout::TrialReport;
use detection::bundle::Bundle;
use domain::Text;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::Arc;
use tokio::time::sleep;

/// The bundles that the control log assigns to this node.
#[derive(Debug, Default)]
struct DesiredState {
    used: Option<u64>,
    /// The bundles that may be used. This excludes rolled-back ones.
    usable: BTreeSet<u64>,
    /// The bundles on trial, most important first: version and log index of the last stage change.
    trials: Vec<(u64, u64)>,
    active: Option<u64>,
    former: Option<u64>,
}

impl DesiredState {
    fn from_log(log: &ControlLog, region: &str) -> Self {
        let bundles = log.bundles();
        let usable = |stage: &BundleStage| {
            !matches!(stage, BundleStage::RolledBack | BundleStage::Registered)
        };
        let rank = |stage: &BundleStage| match stage {
            BundleStage::Canary(_) => Some(0),
            BundleStage::Active => Some(1),
            BundleStage::Shadow => Some(2),
            _ => None,
        };
        let ranked = bundles.all().iter().filter_map(|(version, b)| {
            // Prefer the newest shadow bundles.
            Some((rank(&b.stage)?, u64::MAX - version, (*version, b.since())))
        });
        let mut ranked: Vec<_> = ranked.collect();
        ranked.sort_unstable();
        Self {
            used: bundles.used_in(region),
            usable: bundles.all().iter().filter(|(_, b)| usable(&b.stage)).map(|b| *b.0).collect(),
            trials: ranked.into_iter().take(MAX_TRIALS).map(|(.., trial)| trial).collect(),
            active: bundles.active(),
            former: bundles.previous(),
        }
    }
}

impl RolloutCore {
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
        let in_use = lock(&self.active).as_ref().map(|(version, _)| *version);
        (in_use != Some(assigned) && self.loaded_bundle(assigned).is_some()).then_some(assigned)
    }

    /// Switches to the assigned bundle. Until it loads, the current one stays unless rolled back.
    fn use_bundle(&self, desired: &DesiredState) {
        let mut active = lock(&self.active);
        let next = desired.used.and_then(|version| match self.loaded_bundle(version) {
            Some(bundle) => Some((version, bundle)),
            None => active.clone().filter(|(version, _)| desired.usable.contains(version)),
        });
        let versions = |u: &Option<(u64, Arc<Bundle>)>| u.as_ref().map(|(version, _)| *version);
        if versions(&next) != versions(&active) {
            match &next {
                Some((version, _)) => tracing::info!(version, "switched to model bundle"),
                None => tracing::info!("switched to locally trained models"),
            }
            self.deps.host.assign(next.as_ref().map(|(_, bundle)| Arc::clone(bundle)));
            *active = next;
        }
    }

    fn trials(&self, desired: &DesiredState) -> Vec<Trial> {
        let used = lock(&self.active).clone();
        let trial = |&(version, since): &(u64, u64)| {
            let bundle = self.loaded_bundle(version)?;
            let uses = used.as_ref().is_some_and(|(v, _)| *v == version);
            let replaces =
                if desired.active == Some(version) { desired.former } else { desired.active };
            let baseline = match replaces {
                Some(other) => Some(self.loaded_bundle(other)?),
                None => self.deps.host.local(),
            };
            // Identical models need no comparison.
            let differ = baseline.as_ref().is_none_or(|b| b.id() != bundle.id());
            differ.then_some(Trial { version, since, bundle, baseline, uses })
        };
        desired.trials.iter().filter_map(trial).collect()
    }

    /// Commits this node's readiness for each bundle, and updates it at each evidence milestone.
    pub(super) async fn announce_readiness(&self) -> Result<Infallible, Error> {
        let mut announced: BTreeMap<u64, usize> = BTreeMap::new();
        loop {
            sleep(RETRY_DELAY / 2).await;
            for (version, level, evidence) in self.pending_announcements(&announced)? {
                let node = self.deps.me.id;
                let command = Command::ReadyBundle { version, node, evidence };
                // Retry only without a response: a refusal means that the bundle changed stage.
                if self.deps.view.propose(command).await.is_ok() {
                    announced.insert(version, level);
                }
            }
        }
    }

    fn pending_announcements(
        &self,
        announced: &BTreeMap<u64, usize>,
    ) -> Result<Vec<(u64, usize, Text)>, Error> {
        let me = self.deps.me.id;
        let known = self.deps.view.read(|log| {
            let on_trial = |s: &BundleStage| {
                matches!(s, BundleStage::Shadow | BundleStage::Canary(_) | BundleStage::Active)
            };
            let bundles = log.bundles().all().iter().filter(|(_, b)| on_trial(&b.stage));
            bundles.map(|(v, b)| (*v, b.ready.contains_key(&me))).collect::<Vec<_>>()
        });
        let reports = self.shadow.reports();
        let mut all = Vec::new();
        for (version, known) in known.ok_or(Error::Shutdown)? {
            let Some(bundle) = self.loaded_bundle(version) else { continue };
            let report = reports.iter().find(|r| r.version == version).copied();
            let report = report.unwrap_or(TrialReport { version, ..TrialReport::default() });
            let level = EVIDENCE_MILESTONES.iter().filter(|at| report.pairs.rows >= **at).count();
            // A restarted node may have reported readiness already.
            let before = announced.get(&version).copied().unwrap_or(usize::from(known));
            if level > before {
                let pairs = report.pairs.to_json_fields();
                let id = bundle.id();
                let text = format!("{{\"self_test\":\"passed\",\"id\":\"{id:016x}\",{pairs}}}");
                all.push((version, level, Text::from(text)));
            }
        }
        Ok(all)
    }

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
