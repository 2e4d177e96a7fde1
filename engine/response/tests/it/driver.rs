//! A simulated environment for a run. Agents and users answer deterministically by key, in an order
//! chosen by a seed.

use response::document::Playbook;
use response::order::Key;
use response::run::{Answer, Asked, Effect, Given, Input, Outcome, Run, Shown, Start};
use std::collections::{BTreeMap, BTreeSet};
use threat::Timestamp;

/// Unanswered effects by key.
type Open = BTreeMap<Key, Effect>;

pub struct World {
    pub run: Run,
    now: Timestamp,
    open: Open,
    wake: Option<Timestamp>,
    /// Keys of the issued actions, used to detect duplicates.
    given: BTreeSet<Key>,
    /// Actions that a user retried. These succeed on the retry.
    repeated: BTreeSet<Key>,
    seed: u64,
    /// Whether the run is serialized, restored and restarted after every step.
    killed: bool,
}

/// The final state, which must be independent of the order of answers.
#[derive(Debug, PartialEq)]
pub struct End {
    pub outcome: Option<Outcome>,
    steps: Vec<Shown>,
    orders: BTreeMap<Key, Given>,
}

impl World {
    pub fn new(playbook: Playbook, called: &Playbook, seed: u64, killed: bool) -> Self {
        let now = Timestamp::from_micros(1_800_000_000_000_000);
        let lookup = |id: &str, _: Option<&str>| (id == called.id).then(|| called.clone());
        let (values, approve) = (BTreeMap::new(), BTreeSet::new());
        let start = Start { id: "run".into(), playbook, values, approve, lookup: &lookup };
        let (run, effects) = Run::start(now, start).unwrap();
        let (open, given, repeated) = (Open::new(), BTreeSet::new(), BTreeSet::new());
        let mut world = Self { run, now, open, wake: None, given, repeated, seed, killed };
        world.take(effects, false);
        world
    }

    fn take(&mut self, effects: Vec<Effect>, again: bool) {
        for effect in effects {
            let key = match &effect {
                Effect::Do(order) => {
                    let new = self.given.insert(order.key.clone());
                    assert!(new || again, "{order:?} is given twice");
                    order.key.clone()
                }
                Effect::Undo(undo) => undo.order.key.clone(),
                Effect::Ask(question) => question.key.clone(),
                Effect::WakeAt(time) => {
                    self.wake = Some(*time);
                    continue;
                }
                Effect::Ended(_) => {
                    assert!(self.run.outcome().is_some());
                    continue;
                }
            };
            self.open.insert(key, effect);
        }
    }

    pub fn tell(&mut self, input: Input) {
        let again = match &input {
            Input::Answered { answer: Answer::Again, key, .. } => self.repeated.insert(key.clone()),
            _ => false,
        };
        let effects = self.run.step(self.now, input);
        self.take(effects, again);
        // Abandoned effects need no answer. All others must have been emitted already.
        let open = self.run.open();
        self.open.retain(|_, effect| open.contains(effect));
        assert_eq!(self.open.len(), open.len(), "{open:#?}");
        if self.killed {
            let stored = serde_json::to_string(&self.run).unwrap();
            let read: Run = serde_json::from_str(&stored).unwrap();
            assert_eq!(read, self.run);
            self.run = read;
            let told = self.run.step(self.now, Input::Restarted);
            let open = std::mem::take(&mut self.open);
            self.take(told, true);
            assert_eq!(open, self.open, "a restart tells something else");
        }
    }

    /// Answers one pending effect. Returns `false` if the run is waiting for nothing.
    fn go_on(&mut self) -> bool {
        if self.open.is_empty() {
            let Some(wake) = self.wake.take() else { return false };
            self.now = self.now.max(wake);
            self.tell(Input::Woken);
            return true;
        }
        self.seed = self.seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let at = (self.seed >> 33) as usize % self.open.len();
        let key = self.open.keys().nth(at).unwrap().clone();
        let effect = self.open.remove(&key).unwrap();
        let drawn = u32::from_str_radix(&key.as_str()[..4], 16).unwrap();
        let chance = if self.repeated.contains(&key) { 3 } else { drawn };
        self.tell(answer(key, &effect, chance));
        true
    }

    pub fn finish(mut self) -> End {
        for _ in 0..20_000 {
            if self.run.outcome().is_some() {
                let orders = self.run.orders().iter();
                return End {
                    outcome: self.run.outcome().cloned(),
                    steps: self.run.steps(),
                    orders: orders.map(|given| (given.order.key.clone(), given.clone())).collect(),
                };
            }
            assert!(self.go_on(), "neither ended nor waiting: {:#?}", self.run.steps());
        }
        panic!("no end: {:#?}", self.run.steps());
    }

    /// Gives up to `answers` answers and then stops the run.
    pub fn stop_after(mut self, answers: u8) -> End {
        for _ in 0..answers {
            if self.run.outcome().is_none() {
                self.go_on();
            }
        }
        self.tell(Input::Stopped { by: "ann".into() });
        self.finish()
    }
}

/// Derives an answer from `chance`, which comes from the first digits of the key.
fn answer(key: Key, effect: &Effect, chance: u32) -> Input {
    let reason = "chance".to_owned();
    let question = match (effect, chance % 7) {
        (Effect::Ask(question), _) => question,
        (Effect::Undo(_), 0) => return Input::Stays { key, reason },
        (Effect::Undo(_), _) => return Input::Undone { key },
        (_, 0) => return Input::Failed { key, reason },
        (_, 1) => return Input::Unknown { key, reason },
        _ => return Input::Done { key, output: (chance % 3).to_string() },
    };
    let answer = match (&question.asked, chance % 4) {
        (Asked::Approval { .. }, 0) => Answer::Refused { reason },
        (Asked::Approval { .. }, _) => Answer::Agreed,
        (_, 0) => Answer::NotDone { reason },
        (Asked::Outcome { .. }, 1) => Answer::Again,
        _ => Answer::Done { values: BTreeMap::new() },
    };
    Input::Answered { key, by: "ann".into(), answer }
}
