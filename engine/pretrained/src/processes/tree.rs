//! The score of one process tree: the sum of the highest scores of its five worst programs.
//!
//! Counting each program once keeps a loop or a long script from adding up to an attack. The start
//! with a program's highest score is its *leader*.

use super::model::{ProcessModel, ScoredStart};
use super::terms::TermKeys;
use domain::{Contribution, Replay};
use features::state::{Checkpointed, StateKind};
use serde::{Deserialize, Serialize};

const MAX_LEADERS: usize = 5;

/// The commands that a tree remembers as reported.
const MAX_REPORTED: usize = 64;

/// The score of a tree that is reported. It lies just above the ordinary trees of the real logs.
const THRESHOLD: f32 = 10.5;

/// The same for the tree of a management agent, whose inventory resembles an intruder's survey.
const MANAGED_THRESHOLD: f32 = 15.0;

/// The score that one command without a benign label must have. A tree at the threshold has such a
/// command, unless it is labelled. Labelled commands still count in the sum, so that a label on
/// `whoami` in an inventory script does not excuse it in an attack.
pub(super) const MIN_NOVEL_SCORE: f32 = THRESHOLD / MAX_LEADERS as f32;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Leader {
    pub score: f32,
    program: u64,
    command: u64,
    /// It is not saved, because a checkpoint must not have text.
    #[serde(skip)]
    pub description: String,
}

impl Leader {
    fn is_novel(&self, model: &ProcessModel) -> bool {
        self.score >= MIN_NOVEL_SCORE && !model.is_benign(self.command)
    }
}

impl From<&ScoredStart> for Leader {
    fn from(start: &ScoredStart) -> Self {
        let &ScoredStart { score, program, command, .. } = start;
        Self { score, program, command, description: start.description.clone() }
    }
}

/// Adds a start to the leaders, which are ordered from the highest score down.
fn add_leader(leaders: &mut Vec<Leader>, new: Leader) {
    if leaders.iter().any(|own| own.program == new.program && own.score >= new.score) {
        return;
    }
    leaders.retain(|own| own.program != new.program);
    leaders.insert(leaders.partition_point(|own| own.score >= new.score), new);
    leaders.truncate(MAX_LEADERS);
}

fn sum(leaders: &[Leader]) -> f32 {
    leaders.iter().map(|leader| leader.score).sum()
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Tree {
    pub leaders: Vec<Leader>,
    /// Whether a management agent has started one of its scored commands.
    is_managed: bool,
    /// The hashes of the latest commands that have been reported.
    reported: Vec<u64>,
    /// The site's threshold at the first alert. It applies to the rest of the tree too.
    pub reported_threshold: Option<f32>,
}

impl Checkpointed for Tree {
    const KIND: StateKind = StateKind::ProcessTree;

    fn is_valid(&self) -> bool {
        self.leaders.len() <= MAX_LEADERS && sum(&self.leaders).is_finite()
    }
}

impl Tree {
    pub fn add(&mut self, start: &ScoredStart) -> TreeInputs {
        self.is_managed |= start.is_managed;
        let without_text = |leader: &Leader| Leader { description: String::new(), ..*leader };
        let inputs = TreeInputs {
            threshold: self.reported_threshold.unwrap_or(self.threshold()),
            earlier: self.leaders.iter().map(without_text).collect(),
            program: start.program,
            command: start.command,
            terms: start.terms.clone(),
        };

        add_leader(&mut self.leaders, start.into());
        inputs
    }

    pub fn merge(&mut self, other: Self) {
        for leader in other.leaders {
            add_leader(&mut self.leaders, leader);
        }
        self.is_managed |= other.is_managed;
        self.reported_threshold = self.reported_threshold.or(other.reported_threshold);
    }

    pub fn score(&self) -> f32 {
        sum(&self.leaders)
    }

    /// Returns the score from which it is reported, unless its site demands more.
    pub const fn threshold(&self) -> f32 {
        if self.is_managed { MANAGED_THRESHOLD } else { THRESHOLD }
    }

    /// Returns whether a leader or the latest `start` is suspicious and has no benign label. Other
    /// commands are in no alert, so no label could cover them.
    pub fn is_novel(&self, start: &ScoredStart, model: &ProcessModel) -> bool {
        self.leaders.iter().chain([&start.into()]).any(|own| own.is_novel(model))
    }

    /// Notes that a command has been reported, and returns whether that is the first time.
    pub fn report(&mut self, command: u64) -> bool {
        if self.reported.contains(&command) {
            return false;
        }
        if self.reported.len() >= MAX_REPORTED {
            self.reported.remove(0);
        }
        self.reported.push(command);
        true
    }

    /// Returns each leader's share of the score.
    pub fn contributions(&self) -> Vec<Contribution> {
        let contribution = |leader: &Leader| Contribution {
            feature: "command".into(),
            share: leader.score / self.score(),
            observed: match leader.description.as_str() {
                "" => "no longer known".into(),
                description => description.into(),
            },
            ..Contribution::default()
        };
        self.leaders.iter().map(contribution).collect()
    }
}

/// The inputs of a tree's score: one start, and the leaders before it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TreeInputs {
    pub threshold: f32,
    earlier: Vec<Leader>,
    program: u64,
    command: u64,
    pub terms: TermKeys,
}

impl TreeInputs {
    fn start(&self, model: &ProcessModel) -> Leader {
        let Self { program, command, .. } = *self;
        let score = model.log_odds(&self.terms).max(0.0);
        Leader { score, program, command, description: String::new() }
    }

    pub fn score(&self, model: &ProcessModel) -> f32 {
        let mut leaders = self.earlier.clone();
        add_leader(&mut leaders, self.start(model));
        sum(&leaders)
    }

    pub fn is_novel(&self, model: &ProcessModel) -> bool {
        self.earlier.iter().chain([&self.start(model)]).any(|own| own.is_novel(model))
    }

    pub fn commands(&self) -> impl Iterator<Item = u64> {
        self.earlier.iter().map(|leader| leader.command).chain([self.command])
    }

    /// `numeric` holds the threshold and the earlier leaders' scores. `categories` holds the
    /// program and command of the start and of each leader, then the context terms, whose number is
    /// in `token`, and then the words.
    pub fn to_replay(&self) -> Replay {
        let scores = self.earlier.iter().map(|leader| leader.score);
        let mut categories = vec![self.program, self.command];
        categories.extend(self.earlier.iter().flat_map(|leader| [leader.program, leader.command]));
        categories.extend(self.terms.context.iter().chain(&self.terms.words));

        Replay {
            numeric: [self.threshold].into_iter().chain(scores).collect(),
            categories,
            token: self.terms.context.len() as u16,
            history: Vec::new(),
        }
    }

    pub fn from_replay(replay: &Replay) -> Option<Self> {
        let (&threshold, scores) = replay.numeric.split_first()?;
        let (&[program, command], rest) = replay.categories.split_first_chunk()?;
        let (hashes, terms) = rest.split_at_checked(2 * scores.len())?;
        let (context, words) = terms.split_at_checked(replay.token.into())?;

        let (hashes, _) = hashes.as_chunks();
        let leader = |(&score, &[program, command]): (&f32, &[u64; 2])| Leader {
            score,
            program,
            command,
            description: String::new(),
        };
        let earlier = scores.iter().zip(hashes).map(leader).collect();
        let terms = TermKeys { words: words.to_vec(), context: context.to_vec() };
        Some(Self { threshold, earlier, program, command, terms })
    }
}
