//! The ensemble actor of a shard. It fans batches out to the detectors, waits for their scores up
//! to a timeout, and produces the verdicts.

use super::messages::{Decided, DetectorMessage, EnsembleMessage, Part};
use super::threats::ThreatsMessage;
use crate::mailbox::{Envelope, Inbox};
use crate::observe::Observed;
use crate::ports::Clock;
use detection::calibration::Budget;
use detection::ensemble::{Answers, Ensemble, voters};
use detection::scorers::BatchScores;
use flow::breaker;
use flow::gather::{Effect, Gather, Input};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use threat::DetectorKind;

/// The interval between status updates, which only operators read.
pub const SHOW_EVERY: Duration = Duration::from_millis(500);

/// The margin by which a deadline check follows the deadline: one tick of the timer's resolution.
const AFTER: Duration = Duration::from_millis(1);

/// The published status of an ensemble actor.
#[derive(Clone, Debug, Default, Serialize)]
pub struct View {
    /// Batch parts for which verdicts were produced.
    pub decided: u64,
    /// Batch parts waiting for scores.
    pub waiting: usize,
    /// Threads abandoned at this actor's request.
    pub abandoned: u64,
    /// The circuit breaker of each detector.
    pub breakers: BTreeMap<DetectorKind, breaker::Metrics>,
}

/// The actor that combines detector scores and rule matches into verdicts.
#[derive(Clone)]
pub struct EnsembleActor {
    /// The false positive budget.
    pub budget: Budget,
    /// The longest time a detector may go without progress.
    pub patience: Duration,
    /// The configuration of each detector's circuit breaker.
    pub breaker: breaker::Settings,
    pub detectors: BTreeMap<DetectorKind, Inbox<DetectorMessage>>,
    /// The recipient of the verdicts.
    pub threats: Inbox<ThreatsMessage>,
    pub clock: Arc<dyn Clock>,
    pub observed: Observed<View>,
}

/// The state of an [`EnsembleActor`].
pub struct State {
    gather: Gather<DetectorKind, BatchScores>,
    ensemble: Ensemble,
    parts: BTreeMap<u64, Part>,
    /// The deadline for which a wake-up is scheduled, if any.
    alarm: Option<Duration>,
    inbox: Inbox<EnsembleMessage>,
    view: View,
}

impl EnsembleActor {
    fn step(
        &self,
        state: &mut State,
        input: Input<DetectorKind, BatchScores>,
    ) -> Result<(), ActorProcessingErr> {
        let mut inputs = vec![input];
        while let Some(input) = inputs.pop() {
            let mut effects = Vec::new();
            state.gather.step(self.clock.now(), input, &mut effects);
            for effect in effects {
                match effect {
                    Effect::Call { ticket, voter } => {
                        if !self.call(state, ticket, voter) {
                            inputs.push(Input::Down { voter });
                        }
                    }
                    Effect::Abandon { voter } => {
                        state.view.abandoned += 1;
                        // A detector that is down has no thread to abandon.
                        let _down = self
                            .detectors
                            .get(&voter)
                            .is_none_or(|d| d.send(DetectorMessage::Abandon).is_err());
                    }
                    Effect::Done { ticket, answers } => self.decide(state, ticket, &answers)?,
                }
            }
        }
        Ok(())
    }

    /// Schedules a wake-up for the next detector deadline. No timer runs while all detectors are
    /// idle.
    fn wake(&self, state: &mut State) {
        if state.alarm.is_some() {
            return;
        }
        state.alarm = state.gather.due();
        let Some(due) = state.alarm else { return };
        let pause = due.saturating_sub(self.clock.now()) + AFTER;
        let inbox = state.inbox.clone();
        tokio::spawn(async move {
            tokio::time::sleep(pause).await;
            // A stopped ensemble has no deadlines to check.
            let _gone = inbox.send(EnsembleMessage::Due);
        });
    }

    fn call(&self, state: &State, ticket: u64, voter: DetectorKind) -> bool {
        let (Some(part), Some(detector)) = (state.parts.get(&ticket), self.detectors.get(&voter))
        else {
            return false;
        };
        let features = Arc::clone(&part.features);
        detector.send(DetectorMessage::Score { ticket, features }).is_ok()
    }

    fn decide(
        &self,
        state: &mut State,
        ticket: u64,
        answers: &Answers,
    ) -> Result<(), ActorProcessingErr> {
        let Some(part) = state.parts.remove(&ticket) else { return Ok(()) };
        let (hits, correlations) =
            part.matched.into_iter().map(|m| (m.hits, m.correlation)).unzip();
        let verdicts = state.ensemble.decide(&part.features, answers, hits);
        state.view.decided += 1;
        let decided = Decided {
            features: part.features,
            verdicts,
            correlations,
            parts: part.parts,
            read_at: part.read_at,
            slip: part.slip,
        };
        let decided = ThreatsMessage::Decided(Box::new(decided));
        Ok(self.threats.send(decided).map_err(|e| e.to_string())?)
    }
}

/// Returns the detectors that vote on the event classes in `part`, or none if there is no model
/// bundle.
fn asked(part: &Part) -> Vec<DetectorKind> {
    if part.features.bundle.is_none() {
        return Vec::new();
    }
    let classes = part.features.blocks.iter().map(|(class, ..)| *class);
    classes.flat_map(voters).collect::<BTreeSet<_>>().into_iter().collect()
}

impl Actor for EnsembleActor {
    type Msg = Envelope<EnsembleMessage>;
    type State = State;
    type Arguments = Inbox<EnsembleMessage>;

    async fn pre_start(
        &self,
        myself: ActorRef<Self::Msg>,
        inbox: Self::Arguments,
    ) -> Result<State, ActorProcessingErr> {
        inbox.connect(myself);
        inbox.tick(SHOW_EVERY, || EnsembleMessage::Show);
        Ok(State {
            gather: Gather::new(self.patience, self.breaker, 0),
            ensemble: Ensemble::new(self.budget),
            parts: BTreeMap::new(),
            alarm: None,
            inbox,
            view: View::default(),
        })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        let (message, _slip) = envelope.open();
        let input = match message {
            EnsembleMessage::Decide(part) => {
                let ticket = part.features.batch.sequence;
                let voters = asked(&part);
                state.parts.insert(ticket, *part);
                Input::Ask { ticket, voters }
            }
            EnsembleMessage::Answered { ticket, detector, answer } => {
                Input::Answered { ticket, voter: detector, answer }
            }
            EnsembleMessage::Lost(detector) => Input::Down { voter: detector },
            EnsembleMessage::Due => {
                state.alarm = None;
                Input::Tick
            }
            EnsembleMessage::Show => {
                state.view.waiting = state.gather.waiting();
                state.view.breakers = state.gather.breakers(self.clock.now());
                self.observed.publish(state.view.clone());
                return Ok(());
            }
        };
        self.step(state, input)?;
        self.wake(state);
        Ok(())
    }
}
