//! Drives rollouts on the leader: collects the nodes' measurements and proposes the next stage.

use super::limits::{MAX_REPORT_AGE, MAX_TRIALS, STEP_INTERVAL};
use super::{Error, RolloutCore, lock};
use coordination::control_log::{Command, CommandReply};
use coordination::rollout::{RolloutConfig, RolloutController, TrialReport, TrialReports};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Duration;
use tokio::time::sleep;

/// Each node's latest reports, with their arrival time.
pub type NodeReports = BTreeMap<u64, (Duration, Vec<TrialReport>)>;

impl RolloutCore {
    /// Records the reports of the node `name`, which comes from its certificate.
    pub(super) fn record_reports(
        &self,
        name: &str,
        reports: Vec<TrialReport>,
    ) -> Result<(), String> {
        if reports.len() > MAX_TRIALS {
            return Err(format!("a node may send at most {MAX_TRIALS} rollout reports at once"));
        }
        let id = self.deps.view.read(|log| {
            let mut present = log.nodes().members().iter();
            present.find(|(_, n)| n.name == *name).map(|(id, _)| *id)
        });
        let id = id.flatten().ok_or_else(|| format!("{name} is not a cluster member"))?;
        lock(&self.reports).insert(id, (self.deps.clock.now(), reports));
        Ok(())
    }

    pub(super) fn record_own_reports(&self, reports: Vec<TrialReport>) {
        lock(&self.reports).insert(self.deps.me.id, (self.deps.clock.now(), reports));
    }

    /// Runs the rollout controller while this node is the leader.
    pub(super) async fn lead(&self) -> Result<Infallible, Error> {
        let settings = RolloutConfig { budget: self.deps.budget.probability(None) };
        let mut controller = RolloutController::new(settings);
        loop {
            sleep(STEP_INTERVAL).await;
            if !self.deps.view.is_leader() {
                controller = RolloutController::new(settings);
                lock(&self.reports).clear();
                continue;
            }
            let now = self.deps.clock.now();
            let reports: TrialReports = {
                let mut latest = lock(&self.reports);
                latest.retain(|_, (at, _)| now.saturating_sub(*at) < MAX_REPORT_AGE);
                latest.iter().map(|(node, (_, reports))| (*node, reports.clone())).collect()
            };
            let step = self.deps.view.read(|log| controller.step(now, log, &reports));
            for command in step.ok_or(Error::Shutdown)? {
                let description = match &command {
                    Command::ShadowBundle { version, .. } => format!("shadow bundle {version}"),
                    Command::CanaryBundle { version, region, .. } => {
                        format!("run bundle {version} as a canary in region {region}")
                    }
                    Command::ActivateBundle { version, .. } => format!("activate bundle {version}"),
                    Command::RollbackBundle { version, evidence, .. } => {
                        format!("roll back bundle {version}: {evidence}")
                    }
                    other => format!("{other:?}"),
                };
                match self.deps.view.propose(command).await {
                    // A concurrent change won. The next step sees the new state.
                    Ok(CommandReply::Refused(refusal)) => {
                        tracing::info!(%refusal, step = description, "rollout step rejected")
                    }
                    Ok(_) => tracing::info!(step = description, "rollout step committed"),
                    Err(error) => {
                        tracing::warn!(%error, step = description, "rollout step outcome unknown")
                    }
                }
            }
        }
    }
}
