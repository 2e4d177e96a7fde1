//! The trainer actor, which runs one training cycle at a time while this node is the trainer.
//!
//! Each tick starts a review, which checks whether a cycle is due. The next tick is scheduled only
//! after the review and its cycle have ended.
//!
//! Enough new labels from analysts are one reason for a cycle.

use super::Retraining;
use super::cluster_state::LearningState;
use actors::behavior::{Behavior, Context, Handled};
use cluster::trace;
use learning::schedule::CycleTrigger;
use ractor::ActorProcessingErr as Error;
use serde::Serialize;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tracing::{Instrument as _, info_span};

const TICK_INTERVAL: Duration = Duration::from_secs(1);

/// Reviews between label counts, which scan all findings. A state change triggers one at once.
const LABEL_COUNT_REVIEWS: u64 = 60;

pub(super) enum TrainerMessage {
    Tick,
    /// A review has found whether a cycle is due under this state.
    Reviewed(LearningState, Result<Option<CycleTrigger>, Error>),
    /// The running cycle has reached this step.
    Progress(String),
    CycleEnded(Handled),
    /// Returns the step of the running cycle.
    GetStep(oneshot::Sender<Option<String>>),
}

#[derive(Clone, Default, Serialize)]
pub(super) struct TrainerStatus {
    /// Whether this node runs the cluster's cycles.
    is_trainer: bool,
    /// Whether a forecast critical window holds back the scheduled cycles.
    is_postponed: bool,
    step: Option<String>,
    cycles: u64,
}

pub(super) struct Trainer {
    retraining: Arc<Retraining>,
    /// The state at the previous review.
    reviewed: Option<LearningState>,
    reviews: u64,
    /// Whether a review or a cycle is in progress.
    is_busy: bool,
    status: TrainerStatus,
}

impl Trainer {
    pub(super) fn new(retraining: Arc<Retraining>) -> Self {
        Self { retraining, reviewed: None, reviews: 0, is_busy: false, status: Default::default() }
    }

    /// If this node is the trainer, checks in the background whether a cycle is due. The answer
    /// comes back to this actor as `Reviewed`.
    fn start_review(&mut self, cx: &mut Context<TrainerMessage>) {
        let retraining = Arc::clone(&self.retraining);
        let state = retraining.trainer_state().filter(|_| retraining.has_lease());
        self.status.is_trainer = state.is_some();
        let Some(state) = state else { return };

        let has_changed = self.reviewed.as_ref() != Some(&state);
        let counts_labels = has_changed || self.reviews.is_multiple_of(LABEL_COUNT_REVIEWS);
        self.reviewed = Some(state.clone());
        self.reviews += 1;
        self.is_busy = true;

        cx.run(async move {
            let cause = retraining.review(&state, counts_labels).await;
            TrainerMessage::Reviewed(state, cause)
        });
    }

    fn start_cycle(
        &self,
        state: LearningState,
        cause: CycleTrigger,
        cx: &mut Context<TrainerMessage>,
    ) {
        let retraining = Arc::clone(&self.retraining);
        // The gate lets the training thread pause while this actor is suspended.
        let gate = cx.gate().clone();
        let cycle = state.next_cycle() as i64;
        let span = info_span!(target: trace::TARGET, "training cycle", cycle);

        let training = async move { retraining.run_cycle(&state, cause, gate).await };
        cx.run(async { TrainerMessage::CycleEnded(training.instrument(span).await) });
    }
}

impl Behavior for Trainer {
    type Message = TrainerMessage;
    type Status = TrainerStatus;

    fn start(&mut self, cx: &mut Context<TrainerMessage>) {
        cx.schedule(TICK_INTERVAL, TrainerMessage::Tick);
    }

    async fn handle(
        &mut self,
        message: TrainerMessage,
        cx: &mut Context<TrainerMessage>,
    ) -> Handled {
        match message {
            TrainerMessage::Tick => self.start_review(cx),
            TrainerMessage::Reviewed(state, cause) => match cause? {
                Some(cause) => self.start_cycle(state, cause, cx),
                None => self.is_busy = false,
            },
            TrainerMessage::Progress(step) => {
                if self.is_busy && self.status.step.as_ref() != Some(&step) {
                    tracing::info!(target: "learning", step, "training cycle progress");
                    self.status.step = Some(step);
                }
                return Ok(());
            }
            TrainerMessage::CycleEnded(result) => {
                result?;
                self.is_busy = false;
                self.status.step = None;
                self.status.cycles += 1;
            }
            TrainerMessage::GetStep(reply) => {
                let _gone = reply.send(self.status.step.clone());
                return Ok(());
            }
        }

        // The pause lets this node apply the commands of the cycle before it looks again.
        if !self.is_busy {
            cx.schedule(TICK_INTERVAL, TrainerMessage::Tick);
        }
        Ok(())
    }

    fn status(&self) -> TrainerStatus {
        TrainerStatus { is_postponed: self.retraining.is_postponed(), ..self.status.clone() }
    }
}
