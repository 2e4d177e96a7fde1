//! The rollout controller. On the leader, it collects the nodes' measurements and proposes the next
//! stage of each bundle.
//!
//! On every node, this actor also runs the *follower* tasks, which fetch bundles and take those
//! measurements.

use super::limits::{MAX_REPORT_AGE, MAX_TRIALS, STEP_INTERVAL};
use super::{Error, Rollout, RolloutCore};
use actors::behavior::{Behavior, Context, Handled};
use actors::supervise::Fatal;
use cluster::trace;
use coordination::control_log::{Command, CommandReply};
use coordination::rollout::{RolloutConfig, RolloutController, TrialReport, TrialReports};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tracing::{Instrument as _, Span, info_span};

#[derive(Debug)]
pub(super) enum RolloutMessage {
    /// Decides whether a bundle moves to another stage.
    Step,
    /// A node's cumulative measurements of the bundles on trial.
    Reports { node: u64, received_at: Duration, reports: Vec<TrialReport> },
    /// The tasks that follow the control log have ended.
    FollowerFailed(Error),
}

struct NodeReports {
    received_at: Duration,
    reports: Vec<TrialReport>,
}

pub(super) struct RolloutActor {
    rollout: Arc<Rollout>,
    /// Exists while this node is the leader.
    controller: Option<RolloutController>,
    last_step: Duration,
    /// Each node's latest reports.
    reports: BTreeMap<u64, NodeReports>,
}

impl RolloutActor {
    pub(super) const fn new(rollout: Arc<Rollout>) -> Self {
        Self { rollout, controller: None, last_step: Duration::ZERO, reports: BTreeMap::new() }
    }

    async fn step(&mut self) {
        let Some(core) = self.rollout.core.get().filter(|core| core.deps.view.is_leader()) else {
            self.controller = None;
            self.reports.clear();
            return;
        };

        let now = core.deps.clock.now();
        // Time without reports, as during a suspension, must not count towards a trial.
        if now.saturating_sub(self.last_step) > MAX_REPORT_AGE {
            self.controller = None;
        }
        self.last_step = now;

        self.reports.retain(|_, latest| now.saturating_sub(latest.received_at) < MAX_REPORT_AGE);
        let reports: TrialReports =
            self.reports.iter().map(|(node, latest)| (*node, latest.reports.clone())).collect();
        // The accepted false positive rate per event. A budget per day assumes the default load.
        let budget = core.deps.budget.probability(None);
        let controller =
            self.controller.get_or_insert_with(|| RolloutController::new(RolloutConfig { budget }));
        let commands = core.deps.view.read(|log| controller.step(now, log, &reports));

        for command in commands.unwrap_or_default() {
            let step = describe(&command);
            let span = info_span!(target: trace::TARGET, "rollout step", step);
            core.propose_step(command, &step).instrument(span).await;
        }
    }
}

impl Behavior for RolloutActor {
    type Message = RolloutMessage;
    /// The status of the whole rollout is read from [`Rollout`] instead.
    type Status = ();

    fn start(&mut self, cx: &mut Context<RolloutMessage>) {
        let rollout = Arc::clone(&self.rollout);
        cx.inbox().tick(STEP_INTERVAL, || RolloutMessage::Step);
        cx.run(async move {
            let Err(error) = rollout.run().await;
            RolloutMessage::FollowerFailed(error)
        });
    }

    async fn handle(
        &mut self,
        message: RolloutMessage,
        _: &mut Context<RolloutMessage>,
    ) -> Handled {
        match message {
            RolloutMessage::Step => self.step().await,
            RolloutMessage::Reports { node, received_at, reports } => {
                self.reports.insert(node, NodeReports { received_at, reports });
            }
            RolloutMessage::FollowerFailed(Error::Store(error)) => {
                return Err(Fatal(error.to_string()).into());
            }
            // The supervisor restarts this actor, which then fetches the blob again.
            RolloutMessage::FollowerFailed(error @ Error::WritePanicked { .. }) => {
                return Err(error.to_string().into());
            }
            // Shutdown is not a failure of this actor.
            RolloutMessage::FollowerFailed(Error::Shutdown) => {}
        }
        Ok(())
    }

    fn status(&self) {}
}

impl RolloutCore {
    /// Forwards the reports of the node `name`, which comes from its certificate.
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
            present.find(|(_, member)| member.name == *name).map(|(id, _)| *id)
        });
        let id = id.flatten().ok_or_else(|| format!("{name} is not a cluster member"))?;
        self.send_reports(id, reports);
        Ok(())
    }

    pub(super) fn send_reports(&self, node: u64, reports: Vec<TrialReport>) {
        let received_at = self.deps.clock.now();
        // The node reports again within a second.
        let _dropped =
            self.controller.try_send(RolloutMessage::Reports { node, received_at, reports });
    }

    async fn propose_step(&self, command: Command, step: &str) {
        match self.deps.view.propose(command).await {
            // A concurrent change won. The next step sees the new state.
            Ok(CommandReply::Rejected(refusal)) => {
                tracing::info!(%refusal, step, "rollout step rejected");
            }
            Ok(_) => tracing::info!(step, "rollout step committed"),
            Err(error) => {
                trace::record_error(&Span::current(), &error);
                tracing::warn!(%error, step, "rollout step outcome unknown");
            }
        }
    }
}

fn describe(command: &Command) -> String {
    match command {
        Command::ShadowBundle { version, .. } => format!("shadow bundle {version}"),
        Command::CanaryBundle { version, region, .. } => {
            format!("run bundle {version} as a canary in region {region}")
        }
        Command::ActivateBundle { version, .. } => format!("activate bundle {version}"),
        Command::RollbackBundle { version, evidence, .. } => {
            format!("roll back bundle {version}: {evidence}")
        }
        other => format!("{other:?}"),
    }
}
