//! A simulated environment for a run. Agents and users answer deterministically by key, in an order
//! chosen by a seed.

use domain::Timestamp;
use response::action_request::ActionKey;
use response::document::Playbook;
use response::run::{
    IssuedAction, Prompt, Run, RunEffect, RunInput, RunOutcome, RunParams, StepView, UserAnswer,
};
use std::collections::{BTreeMap, BTreeSet};

/// Unanswered effects by key.
type Pending = BTreeMap<ActionKey, RunEffect>;

pub struct Simulation {
    pub run: Run,
    now: Timestamp,
    open: Pending,
    wake: Option<Timestamp>,
    /// Keys of the issued actions, used to detect duplicates.
    issued: BTreeSet<ActionKey>,
    /// Actions that a user retried. These succeed on the retry.
    repeated: BTreeSet<ActionKey>,
    seed: u64,
    /// Whether the run is serialized, restored and restarted after every step.
    killed: bool,
}

/// The final state, which must be independent of the order of answers.
#[derive(Debug, PartialEq)]
pub struct FinalState {
    pub outcome: Option<RunOutcome>,
    steps: Vec<StepView>,
    actions: BTreeMap<ActionKey, IssuedAction>,
}

impl Simulation {
    pub fn new(playbook: Playbook, called: &Playbook, seed: u64, killed: bool) -> Self {
        let now = Timestamp::from_micros(1_800_000_000_000_000);
        let lookup = |id: &str, _: Option<&str>| (id == called.id).then(|| called.clone());
        let (values, approve) = (BTreeMap::new(), BTreeSet::new());
        let start = RunParams {
            id: "run".into(),
            playbook,
            values,
            approve,
            safe_for_text: Default::default(),
            lookup: &lookup,
        };
        let (run, effects) = Run::start(now, start).unwrap();
        let (open, issued, repeated) = (Pending::new(), BTreeSet::new(), BTreeSet::new());
        let mut simulation = Self { run, now, open, wake: None, issued, repeated, seed, killed };
        simulation.record_effects(effects, false);
        simulation
    }

    fn record_effects(&mut self, effects: Vec<RunEffect>, again: bool) {
        for effect in effects {
            let key = match &effect {
                RunEffect::Execute(action) => {
                    let new = self.issued.insert(action.key.clone());
                    assert!(new || again, "{action:?} was issued twice");
                    action.key.clone()
                }
                RunEffect::Undo(undo) => undo.action.key.clone(),
                RunEffect::Ask(question) => question.key.clone(),
                RunEffect::WakeAt(time) => {
                    self.wake = Some(*time);
                    continue;
                }
                RunEffect::Ended(_) => {
                    assert!(self.run.outcome().is_some());
                    continue;
                }
            };
            self.open.insert(key, effect);
        }
    }

    pub fn deliver(&mut self, input: RunInput) {
        let again = match &input {
            RunInput::Answered { answer: UserAnswer::Again, key, .. } => {
                self.repeated.insert(key.clone())
            }
            _ => false,
        };
        let effects = self.run.step(self.now, input);
        self.record_effects(effects, again);
        // Abandoned effects need no answer. All others must have been emitted already.
        let open = self.run.pending_effects();
        self.open.retain(|_, effect| open.contains(effect));
        assert_eq!(self.open.len(), open.len(), "{open:#?}");
        if self.killed {
            let stored = serde_json::to_string(&self.run).unwrap();
            let read: Run = serde_json::from_str(&stored).unwrap();
            assert_eq!(read, self.run);
            self.run = read;
            let effects_after_restart = self.run.step(self.now, RunInput::Restarted);
            let open = std::mem::take(&mut self.open);
            self.record_effects(effects_after_restart, true);
            assert_eq!(open, self.open, "effects differ after a restart");
        }
    }

    /// Answers one pending effect. Returns `false` if the run is waiting for nothing.
    fn advance(&mut self) -> bool {
        if self.open.is_empty() {
            let Some(wake) = self.wake.take() else { return false };
            self.now = self.now.max(wake);
            self.deliver(RunInput::Woken);
            return true;
        }
        self.seed = self.seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let at = (self.seed >> 33) as usize % self.open.len();
        let key = self.open.keys().nth(at).unwrap().clone();
        let effect = self.open.remove(&key).unwrap();
        let drawn = u32::from_str_radix(&key.as_str()[..4], 16).unwrap();
        let chance = if self.repeated.contains(&key) { 3 } else { drawn };
        self.deliver(answer(key, &effect, chance));
        true
    }

    pub fn finish(mut self) -> FinalState {
        for _ in 0..20_000 {
            if self.run.outcome().is_some() {
                let actions = self.run.actions().iter();
                return FinalState {
                    outcome: self.run.outcome().cloned(),
                    steps: self.run.steps(),
                    actions: actions
                        .map(|issued| (issued.action.key.clone(), issued.clone()))
                        .collect(),
                };
            }
            assert!(self.advance(), "neither ended nor waiting: {:#?}", self.run.steps());
        }
        panic!("the run did not end: {:#?}", self.run.steps());
    }

    /// Gives up to `answers` answers and then stops the run.
    pub fn stop_after(mut self, answers: u8) -> FinalState {
        for _ in 0..answers {
            if self.run.outcome().is_none() {
                self.advance();
            }
        }
        self.deliver(RunInput::Stopped { by: "ann".into() });
        self.finish()
    }
}

/// Derives an answer from `chance`, which comes from the first digits of the key.
fn answer(key: ActionKey, effect: &RunEffect, chance: u32) -> RunInput {
    let reason = "chance".to_owned();
    let question = match (effect, chance % 7) {
        (RunEffect::Ask(question), _) => question,
        (RunEffect::Undo(_), 0) => return RunInput::UndoFailed { key, reason },
        (RunEffect::Undo(_), _) => return RunInput::Undone { key },
        (_, 0) => return RunInput::Failed { key, reason },
        (_, 1) => return RunInput::Unknown { key, reason },
        _ => return RunInput::Done { key, output: (chance % 3).to_string() },
    };
    let answer = match (&question.prompt, chance % 4) {
        (Prompt::Approval { .. }, 0) => UserAnswer::Refused { reason },
        (Prompt::Approval { .. }, _) => UserAnswer::Agreed,
        (_, 0) => UserAnswer::NotDone { reason },
        (Prompt::Outcome { .. }, 1) => UserAnswer::Again,
        _ => UserAnswer::Done { values: BTreeMap::new() },
    };
    RunInput::Answered { key, by: "ann".into(), answer }
}
