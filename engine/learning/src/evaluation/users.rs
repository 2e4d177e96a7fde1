//! Masquerade detection on blocks of commands with the user behaviour detector. A block's score is
//! the mean evidence that its commands were typed by an impostor. Blocks that score like the
//! owner's are learned immediately, so the profile follows the owner's habits.
//!
//! No other detector has per-account history, so this one decides alone at its own calibrated
//! threshold.
//!
//! A *block* of commands is the unit that is judged, and it is *clean* if the owner is known to
//! have typed it. The type `Block` is something else: the detector's input, with one row per
//! command.

use super::units::{self, Error, ScoredUnits};
use domain::Timestamp;
use domain::entity::{Entity, hash_bytes};
use models::block::{Block, History, Token};
use models::calibration::{Budget, Calibrator};
use models::detector::TrainOptions;
use models::detectors::users::Users;
use models::detectors::users::adaptive::AdaptiveProfile;
use models::schema::{ACCOUNT, CategoricalFeature, FeatureGroup, Schema};
use ndarray::Array2;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

/// The first 1/N of an account's clean blocks trains the calibration model. As in production, each
/// later block is scored using only the blocks before it.
const WARMUP_DIVISOR: usize = 5;

/// A block is learned only if its tail is below this value, which excludes one clean block in
/// twelve. It is independent of the budget, so that a stricter budget does not let impostors into a
/// profile.
const MAX_LEARNED_TAIL: f32 = 1.1;

/// Commands per sliding window. Windows overlap by half.
const WINDOW: usize = 20;

/// A window is not learned if it reaches this tail among the worst windows of clean blocks. This
/// stops the owner's surrounding commands from carrying an impostor's into the profile. A lower
/// value would also exclude owners.
const MAX_WINDOW_TAIL: f32 = 1.5;

/// An account's commands, split into consecutive blocks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccountCommands {
    pub name: String,
    pub blocks: Vec<Vec<String>>,
    /// Number of leading blocks known to belong to the owner.
    pub clean: usize,
    /// Indices of the later blocks to score. The blocks in between also update the profile.
    pub test_blocks: BTreeSet<usize>,
}

impl AccountCommands {
    /// Returns the number of blocks up to and including the last test block.
    fn end(&self) -> usize {
        self.test_blocks.last().map_or(0, |last| last + 1)
    }

    fn clean(&self) -> Vec<usize> {
        (0..self.blocks.len().min(self.clean)).collect()
    }
}

/// The scores of one block, or the limits for them.
#[derive(Clone, Copy)]
struct BlockScores {
    whole: f32,
    worst_window: f32,
}

/// Maps commands to tokens. Commands from clean blocks are numbered first, so that later ones do
/// not affect the model. Commands share token 0 once the tokens run out.
struct Alphabet<'a>(BTreeMap<&'a str, Token>);

impl<'a> Alphabet<'a> {
    fn new(accounts: &'a [AccountCommands]) -> Result<Self, Error> {
        let clean = accounts
            .iter()
            .flat_map(|account| account.clean().into_iter().map(|block| &account.blocks[block]));
        let mut tokens: BTreeMap<&str, Token> =
            clean.flatten().map(|command| (command.as_str(), 0)).collect();
        if tokens.len() >= usize::from(Token::MAX) {
            return Err(Error::Alphabet(tokens.len()));
        }
        for (token, number) in tokens.values_mut().zip(1..) {
            *token = number;
        }

        for command in
            accounts.iter().flat_map(|account| account.blocks[..account.end()].iter().flatten())
        {
            let next = tokens.len() as Token + 1;
            if next < Token::MAX {
                tokens.entry(command).or_insert(next);
            }
        }
        Ok(Self(tokens))
    }
}

/// Converts the selected blocks of each account to rows.
fn rows(accounts: &[AccountCommands], selected: &[Vec<usize>], alphabet: &Alphabet<'_>) -> Block {
    let account = CategoricalFeature { name: ACCOUNT.into(), group: FeatureGroup::Identity };
    let schema = Schema {
        name: "commands".into(),
        version: 1,
        numeric: Vec::new(),
        categories: vec![account],
        tokens: alphabet.0.len() as Token + 1,
    };

    let mut entity = Vec::new();
    let mut names = Vec::new();
    let mut tokens = Vec::new();
    let mut history = Vec::new();
    for (account, blocks) in accounts.iter().zip(selected) {
        let id = Entity::User(account.name.as_str().into()).id();
        let mut past = History::default();
        for (i, &block) in blocks.iter().enumerate() {
            // The history does not carry over a gap.
            if i > 0 && blocks[i - 1] + 1 != block {
                past = History::default();
            }
            for command in &account.blocks[block] {
                let token = alphabet.0.get(command.as_str()).copied().unwrap_or(0);
                entity.push(id);
                names.push(hash_bytes(account.name.as_bytes()));
                tokens.push(token);
                history.push(past);
                past.push(token);
            }
        }
    }

    let rows = tokens.len();
    Block {
        schema: Arc::new(schema),
        raw: Array2::zeros((rows, 0)),
        categories: Array2::from_shape_fn((rows, 1), |(row, _)| names[row]),
        encoded: Array2::zeros((rows, 0)),
        entity,
        token: tokens,
        history,
        time: vec![Timestamp::default(); rows],
    }
}

/// Trains on the clean blocks of all accounts and scores the test blocks in account and block
/// order. The threshold is calibrated on clean blocks pooled over all accounts, each scored using
/// only earlier blocks.
///
/// # Errors
/// Returns an error if there is too little training data or too many distinct commands.
pub fn evaluate(
    accounts: &[AccountCommands],
    budget: &Budget,
    seed: u64,
) -> Result<ScoredUnits, Error> {
    let alphabet = Alphabet::new(accounts)?;
    let train = |learnt: &[Vec<usize>]| {
        Users::train(&rows(accounts, learnt, &alphabet), &TrainOptions { seed })
    };
    let clean: Vec<Vec<usize>> = accounts.iter().map(AccountCommands::clean).collect();
    let warmup: Vec<Vec<usize>> = clean
        .iter()
        .map(|blocks| blocks[..blocks.len().div_ceil(WARMUP_DIVISOR)].to_vec())
        .collect();
    let warmup_model = train(&warmup)?;
    let model = train(&clean)?;

    // These blocks are known to be clean, so all of them are learned.
    let no_limits = BlockScores { whole: f32::INFINITY, worst_window: f32::INFINITY };
    let mut holdout = Vec::new();
    let mut worst_windows = Vec::new();
    for ((account, warmup), clean) in accounts.iter().zip(&warmup).zip(&clean) {
        let blocks = warmup.len()..clean.len();
        for scored in score_online(&warmup_model, account, blocks, &alphabet, no_limits) {
            holdout.push(scored.whole);
            worst_windows.push(scored.worst_window);
        }
    }
    let limits = BlockScores {
        whole: Calibrator::fit(&holdout)?.score_at(MAX_LEARNED_TAIL),
        worst_window: Calibrator::fit(&worst_windows)?.score_at(MAX_WINDOW_TAIL),
    };

    let mut scores = Vec::new();
    for account in accounts {
        let later = account.clean..account.end();
        let later_scores = score_online(&model, account, later.clone(), &alphabet, limits);
        for (block, scored) in later.zip(later_scores) {
            if account.test_blocks.contains(&block) {
                scores.push(scored.whole);
            }
        }
    }
    units::decide(&holdout, scores, budget)
}

/// Scores an account's blocks in order. Commands that stay below both `limits` are learned.
fn score_online(
    model: &Users,
    account: &AccountCommands,
    blocks: Range<usize>,
    alphabet: &Alphabet<'_>,
    limits: BlockScores,
) -> Vec<BlockScores> {
    let mut profile = AdaptiveProfile::new(model);
    let mut scores = Vec::new();
    for block in blocks {
        let block = rows(std::slice::from_ref(account), &[vec![block]], alphabet);
        let whole = profile.score(&block).unwrap_or(0.0);

        let mut worst_window = whole;
        let mut learnt: Vec<usize> = (0..block.len()).collect();
        for start in (0..block.len().saturating_sub(WINDOW / 2)).step_by(WINDOW / 2) {
            let window: Vec<usize> = (start..block.len().min(start + WINDOW)).collect();
            let score = profile.score(&block.select(&window)).unwrap_or(0.0);
            worst_window = worst_window.max(score);
            if score >= limits.worst_window {
                learnt.retain(|row| !window.contains(row));
            }
        }

        if whole < limits.whole {
            profile.learn(&block.select(&learnt));
        }
        scores.push(BlockScores { whole, worst_window });
    }
    scores
}

#[cfg(test)]
mod recorded_tests;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::evaluation::metrics::RankingMetrics;
    use domain::entropy::Rng;

    /// Generates command blocks that favour the four commands starting at `likes`.
    fn blocks(likes: usize, count: usize, rng: &mut Rng) -> Vec<Vec<String>> {
        let mut command = |_| {
            let own = rng.chance(0.7);
            format!("c{}", if own { likes + rng.below(4) } else { rng.below(30) })
        };
        (0..count).map(|_| (0..50).map(&mut command).collect()).collect()
    }

    #[test]
    fn profile_adapts_to_owner_but_not_to_impostor() {
        let mut rng = Rng::new(5);
        let mut account = |user: usize| {
            let mut all = blocks(user * 5, 40, &mut rng);
            all.extend(blocks(if user == 1 { 20 } else { user * 5 }, 100, &mut rng));
            let test_blocks = if user < 2 { (120..140).collect() } else { BTreeSet::new() };
            AccountCommands { name: format!("u{user}"), blocks: all, clean: 40, test_blocks }
        };
        let mut accounts: Vec<AccountCommands> = (0..6).map(&mut account).collect();
        // The first user gradually switches to entirely new commands.
        for (n, block) in accounts[0].blocks[40..].iter_mut().enumerate() {
            block.iter_mut().take(n * 2 / 3).for_each(|command| command.push('+'));
        }
        let result = evaluate(&accounts, &Budget::Percent(1.0), 3).unwrap();
        assert_eq!(result.verdicts, [[false; 20], [true; 20]].concat());
    }

    #[test]
    fn impostor_blocks_are_detected_within_budget() {
        let mut rng = Rng::new(5);
        let mut accounts = Vec::new();
        let mut positive = Vec::new();
        for user in 0..6 {
            let mut own = blocks(user * 5, 60, &mut rng);
            let test_blocks = if user < 3 { (40..60).collect() } else { BTreeSet::new() };
            for b in &test_blocks {
                let bad = b % 4 == 0;
                if bad {
                    own[*b] = blocks((user + 3) * 5, 1, &mut rng).remove(0);
                }
                positive.push(bad);
            }
            accounts.push(AccountCommands {
                name: format!("u{user}"),
                blocks: own,
                clean: 40,
                test_blocks,
            });
        }
        let run = || evaluate(&accounts, &Budget::Percent(1.0), 3).unwrap();
        let found = run();
        assert_eq!(found.scores.len(), positive.len());
        let auc = RankingMetrics::from_scores(&found.scores, &positive).unwrap().auc;
        assert!(auc > 0.99, "{auc}");
        let wrong = found.verdicts.iter().zip(&positive).filter(|(v, p)| **v && !**p).count();
        assert!(wrong <= 3, "{wrong} of 45 clean blocks");
        assert_eq!(run(), found, "same blocks and seed");
    }
}
