//! Builds a node's rollout status for operators.
//!
//! A bundle's *evidence* is the text recorded with each stage change, and with each node's report
//! that it is ready to use the bundle.

use super::message::{BundleView, LocalBundleState, PlaybookView, RolloutStatus};
use super::{BundleState, RolloutCore, lock};
use coordination::control_log::{BundleRecord, BundleStage, ControlLog, StageChange};
use coordination::rollout::is_automatic;
use formatting::hex;

fn bundle_view(log: &ControlLog, version: u64, bundle: &BundleRecord) -> BundleView {
    let step = |step: &StageChange| (step.stage.name().to_owned(), step.evidence.to_string());
    // Include the nodes' evidence only for bundles on trial, to bound the response size.
    let on_trial =
        matches!(bundle.stage, BundleStage::Shadow | BundleStage::Canary(_) | BundleStage::Active);
    let ready = bundle.ready.iter().map(|(node, evidence)| {
        (*node, if on_trial { evidence.to_string() } else { String::new() })
    });

    BundleView {
        hash: hex(&bundle.hash),
        stage: bundle.stage.name().into(),
        region: match &bundle.stage {
            BundleStage::Canary(region) => Some(region.to_string()),
            _ => None,
        },
        auto: is_automatic(log, version),
        steps: bundle.steps.iter().map(step).collect(),
        ready: ready.collect(),
    }
}

/// Returns the part of a status that comes from the control log.
fn committed_status(log: &ControlLog, region: &str) -> RolloutStatus {
    let bundles = log.bundles();
    let views = bundles
        .all()
        .iter()
        .map(|(version, bundle)| (*version, bundle_view(log, *version, bundle)));
    let playbooks = log.playbooks().all().iter().map(|(name, playbook)| {
        let versions = playbook.versions.iter().map(|(version, hash)| (*version, hex(hash)));
        (name.to_string(), PlaybookView { versions: versions.collect(), active: playbook.active })
    });

    RolloutStatus {
        applied: log.applied(),
        assigned: bundles.used_in(region),
        active: bundles.active(),
        epoch: bundles.epoch(),
        bundles: views.collect(),
        playbooks: playbooks.collect(),
        ..RolloutStatus::default()
    }
}

fn describe(state: &BundleState) -> LocalBundleState {
    match state {
        BundleState::Ready(_) => LocalBundleState::Ready,
        BundleState::Stored => LocalBundleState::Stored,
        BundleState::Missing(reason) => {
            LocalBundleState::Missing { reason: format!("download from peers failed ({reason})") }
        }
        BundleState::Rejected(reason) | BundleState::Untrusted(reason) => {
            LocalBundleState::Refused { reason: reason.clone() }
        }
    }
}

impl RolloutCore {
    /// Returns this node's rollout status, or `None` during shutdown.
    pub(super) fn status(&self) -> Option<RolloutStatus> {
        let me = &self.deps.me;
        let mut status = self.deps.view.read(|log| committed_status(log, &me.region))?;
        status.node = me.id;
        status.name = me.name.clone();
        status.region = me.region.clone();

        status.uses = self.active_version();
        let current = self.deps.host.current();
        status.bundle = current.map(|bundle| format!("{:016x}", bundle.id())).unwrap_or_default();
        status.local_state = lock(&self.bundles)
            .iter()
            .map(|(version, state)| (*version, describe(state)))
            .collect();
        status.reports = self.shadow.reports();
        Some(status)
    }
}
