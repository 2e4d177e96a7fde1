//! Builds a node's rollout status for operators.

use super::message::{BundleView, PlaybookView, RolloutStatus};
use super::{BundleState, RolloutCore, lock};
use coordination::control_log::{BundleRecord, BundleStage, ControlLog};
use coordination::rollout::auto_flag;
use text::hex;

fn bundle_view(log: &ControlLog, version: u64, bundle: &BundleRecord) -> BundleView {
    let step = |(_, stage, evidence): &(u64, BundleStage, domain::Text)| {
        (stage.name().to_owned(), evidence.to_string())
    };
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
        auto: log.settings().flags().contains_key(&auto_flag(version)),
        steps: bundle.steps.iter().map(step).collect(),
        ready: ready.collect(),
    }
}

impl RolloutCore {
    /// Returns this node's rollout status, or `None` during shutdown.
    pub(super) fn status(&self) -> Option<RolloutStatus> {
        let me = &self.deps.me;
        let mut status = self.deps.view.read(|log| {
            let bundles = log.bundles();
            let all = bundles.all().iter().map(|(v, b)| (*v, bundle_view(log, *v, b))).collect();
            let playbooks = log.playbooks().all().iter().map(|(name, p)| {
                let versions = p.versions.iter().map(|(v, hash)| (*v, hex(hash))).collect();
                (name.to_string(), PlaybookView { versions, active: p.active })
            });
            RolloutStatus {
                applied: log.applied(),
                assigned: bundles.used_in(&me.region),
                active: bundles.active(),
                epoch: bundles.epoch(),
                bundles: all,
                playbooks: playbooks.collect(),
                ..RolloutStatus::default()
            }
        })?;
        status.node = me.id;
        (status.name, status.region) = (me.name.clone(), me.region.clone());
        status.uses = lock(&self.active).as_ref().map(|(version, _)| *version);
        let current = self.deps.host.current();
        status.bundle = current.map(|b| format!("{:016x}", b.id())).unwrap_or_default();
        let describe = |state: &BundleState| match state {
            BundleState::Ready(_) => "ready".to_owned(),
            BundleState::Stored => "stored".to_owned(),
            BundleState::Missing(reason) => {
                format!("missing: download from peers failed ({reason})")
            }
            BundleState::Rejected(reason) | BundleState::Untrusted(reason) => {
                format!("refused: {reason}")
            }
        };
        status.local_state =
            lock(&self.bundles).iter().map(|(v, state)| (*v, describe(state))).collect();
        status.reports = self.shadow.reports();
        Some(status)
    }
}
