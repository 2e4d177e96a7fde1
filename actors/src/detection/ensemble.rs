//! The ensemble actor of a shard. It fans batches out to the detectors, waits for their scores up
//! to a timeout, and produces the verdicts.
//!
//! A *part* is this shard's share of a batch, and its *ticket* is the batch's sequence number.
//!
//! `Gather` is the state machine that tracks which detectors (*voters*) still owe a score. It has
//! the thread of a late one abandoned and replaced, and stops calling one that keeps failing.

use super::findings::FindingsMessage;
use super::messages::{DecidedPart, DetectorMessage, EnsembleMessage, FeaturizedPart};
use super::provider::ValueProvider;
use crate::mailbox::{Envelope, Inbox};
use crate::observe::Observed;
use crate::ports::{Buggify, Clock};
use detection::ensemble::{DetectorResults, Ensemble};
use domain::DetectorKind;
use domain::verdict::Absence;
use flow_control::breaker;
use flow_control::gather::{Gather, GatherEffect, GatherInput};
use models::calibration::Budget;
use models::detector::BatchScores;
use models::detectors::voters;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// The interval between status updates, which only operators read.
pub const PUBLISH_INTERVAL: Duration = Duration::from_millis(500);

/// The fault point at which the actor hangs in the middle of a batch, for as long as it fires.
pub const HANG_FAULT_POINT: &str = "ensemble.hang";

/// The margin by which a deadline check follows the deadline: one tick of the timer's resolution.
const DEADLINE_MARGIN: Duration = Duration::from_millis(1);

/// The wake-ups within one timeout. A gap of two intervals between messages shows that the process
/// was paused or starved, as under a container's CPU limit.
const WAKEUPS_PER_TIMEOUT: u32 = 6;

/// The published status of an ensemble actor.
#[derive(Clone, Debug, Default, Serialize)]
pub struct EnsembleStatus {
    /// Batch parts for which verdicts were produced.
    pub decided: u64,
    /// Batch parts waiting for scores.
    pub waiting: usize,
    /// Threads abandoned at this actor's request.
    pub abandoned: u64,
    pub breakers: BTreeMap<DetectorKind, breaker::BreakerMetrics>,
}

/// The actor that combines detector scores and rule matches into verdicts.
#[derive(Clone)]
pub struct EnsembleActor {
    /// The false positive budget.
    pub budget: Budget,
    /// The longest time a detector may go without progress.
    pub progress_timeout: Duration,
    /// The configuration of each detector's circuit breaker.
    pub breaker: breaker::BreakerConfig,
    pub detectors: BTreeMap<DetectorKind, Inbox<DetectorMessage>>,
    /// The detectors that an operator has turned off.
    pub disabled: Arc<dyn ValueProvider<BTreeSet<DetectorKind>>>,
    /// The recipient of the verdicts.
    pub findings: Inbox<FindingsMessage>,
    pub clock: Arc<dyn Clock>,
    pub buggify: Arc<dyn Buggify>,
    pub observed: Observed<EnsembleStatus>,
}

/// A part that awaits scores.
struct PendingPart {
    part: FeaturizedPart,
    /// The detectors that were off when it arrived.
    disabled: Arc<BTreeSet<DetectorKind>>,
}

/// The state of an [`EnsembleActor`].
pub struct EnsembleState {
    gather: Gather<DetectorKind, BatchScores>,
    ensemble: Ensemble,
    /// By ticket.
    parts: BTreeMap<u64, PendingPart>,
    /// The deadline for which a wake-up is scheduled, if any.
    next_wakeup: Option<Duration>,
    /// The time of the last input to `gather`.
    stepped_at: Duration,
    inbox: Inbox<EnsembleMessage>,
    status: EnsembleStatus,
}

impl EnsembleActor {
    /// Feeds an input to the state machine and executes its effects, which may cause more inputs.
    fn step(
        &self,
        state: &mut EnsembleState,
        input: GatherInput<DetectorKind, BatchScores>,
    ) -> Result<(), ActorProcessingErr> {
        let mut inputs = vec![input];
        let now = self.clock.now();
        let gap = now.saturating_sub(std::mem::replace(&mut state.stepped_at, now));
        if gap > 2 * self.wakeup_interval() {
            inputs.push(GatherInput::Paused);
        }

        while let Some(input) = inputs.pop() {
            let mut effects = Vec::new();
            state.gather.step(self.clock.now(), input, &mut effects);

            for effect in effects {
                match effect {
                    GatherEffect::Call { ticket, voter } => {
                        if !self.request_scores(state, ticket, voter) {
                            inputs.push(GatherInput::Down { voter });
                        }
                    }
                    GatherEffect::Abandon { voter } => {
                        state.status.abandoned += 1;
                        // A detector that is down has no thread to abandon.
                        if let Some(detector) = self.detectors.get(&voter) {
                            let _down = detector.send(DetectorMessage::Abandon);
                        }
                    }
                    GatherEffect::Completed { ticket, results } => {
                        self.decide(state, ticket, results)?
                    }
                }
            }
        }
        Ok(())
    }

    fn wakeup_interval(&self) -> Duration {
        self.progress_timeout / WAKEUPS_PER_TIMEOUT
    }

    /// Schedules a wake-up on the way to the next deadline, unless one is pending or all detectors
    /// are idle. Handling a wake-up schedules the next.
    fn schedule_wakeup(&self, state: &mut EnsembleState) {
        if state.next_wakeup.is_some() {
            return;
        }
        state.next_wakeup = state.gather.next_deadline();
        let Some(due) = state.next_wakeup else { return };

        let delay =
            due.saturating_sub(self.clock.now()).min(self.wakeup_interval()) + DEADLINE_MARGIN;
        let inbox = state.inbox.clone();
        platform::task::spawn(async move {
            tokio::time::sleep(delay).await;
            // A stopped ensemble has no deadlines to check.
            let _gone = inbox.send(EnsembleMessage::CheckDeadlines);
        });
    }

    /// Sends a part to a detector, and returns whether that succeeded.
    fn request_scores(&self, state: &EnsembleState, ticket: u64, voter: DetectorKind) -> bool {
        let Some(pending) = state.parts.get(&ticket) else { return false };
        let Some(detector) = self.detectors.get(&voter) else { return false };

        let features = Arc::clone(&pending.part.features);
        detector.send(DetectorMessage::Score { ticket, features }).is_ok()
    }

    /// Turns a part's scores and rule matches into verdicts, and sends them to the findings actor.
    fn decide(
        &self,
        state: &mut EnsembleState,
        ticket: u64,
        mut answers: DetectorResults,
    ) -> Result<(), ActorProcessingErr> {
        let Some(PendingPart { part, disabled }) = state.parts.remove(&ticket) else {
            return Ok(());
        };
        // Disabled detectors were never called, but the verdicts must say why they did not vote.
        answers.extend(disabled.iter().map(|&kind| (kind, Err(Absence::Disabled))));

        let FeaturizedPart { features, matched, parts, read_at, guard } = part;
        let (hits, correlations) =
            matched.into_iter().map(|row| (row.hits, row.correlation)).unzip();
        let verdicts = state.ensemble.decide(&features, &answers, hits);
        state.status.decided += 1;

        let decided = DecidedPart { features, verdicts, correlations, parts, read_at, guard };
        let decided = FindingsMessage::Decided(Box::new(decided));
        Ok(self.findings.send(decided).map_err(|e| e.to_string())?)
    }
}

/// Returns the detectors that vote on the event classes in `part`; none without a model bundle.
fn required_detectors(part: &FeaturizedPart) -> Vec<DetectorKind> {
    if part.features.bundle.is_none() {
        return Vec::new();
    }
    let classes = part.features.blocks.iter().map(|block| block.class);
    classes.flat_map(voters).collect::<BTreeSet<_>>().into_iter().collect()
}

impl Actor for EnsembleActor {
    type Msg = Envelope<EnsembleMessage>;
    type State = EnsembleState;
    type Arguments = Inbox<EnsembleMessage>;

    async fn pre_start(
        &self,
        myself: ActorRef<Self::Msg>,
        inbox: Self::Arguments,
    ) -> Result<EnsembleState, ActorProcessingErr> {
        inbox.connect(myself);
        inbox.tick(PUBLISH_INTERVAL, || EnsembleMessage::PublishStatus);

        Ok(EnsembleState {
            // The last argument is the random seed of the circuit breakers.
            gather: Gather::new(self.progress_timeout, self.breaker, 0),
            ensemble: Ensemble::new(self.budget),
            parts: BTreeMap::new(),
            next_wakeup: None,
            stepped_at: self.clock.now(),
            inbox,
            status: EnsembleStatus::default(),
        })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut EnsembleState,
    ) -> Result<(), ActorProcessingErr> {
        let (message, _guard) = envelope.open();
        let input = match message {
            EnsembleMessage::Decide(part) => {
                while self.buggify.fires(HANG_FAULT_POINT) {
                    tokio::time::sleep(PUBLISH_INTERVAL).await;
                }

                let ticket = part.features.batch.sequence;
                let disabled = self.disabled.current();
                let mut voters = required_detectors(&part);
                voters.retain(|voter| !disabled.contains(voter));
                state.parts.insert(ticket, PendingPart { part: *part, disabled });
                GatherInput::Submit { ticket, voters }
            }
            EnsembleMessage::Scored { ticket, detector, result } => {
                GatherInput::Responded { ticket, voter: detector, result }
            }
            EnsembleMessage::DetectorLost(detector) => GatherInput::Down { voter: detector },
            EnsembleMessage::CheckDeadlines => {
                state.next_wakeup = None;
                GatherInput::Tick
            }
            EnsembleMessage::PublishStatus => {
                state.status.waiting = state.gather.waiting();
                state.status.breakers = state.gather.breakers(self.clock.now());
                self.observed.publish(state.status.clone());
                return Ok(());
            }
        };

        self.step(state, input)?;
        self.schedule_wakeup(state);
        Ok(())
    }
}
