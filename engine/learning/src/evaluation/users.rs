//! Blocks of accounts' commands, judged by the user-behaviour detector: a block scores by the mean
//! evidence of its commands that somebody else typed them. One that scores as its owner's
//! blocks do is learnt at once, so that the profile moves with its owner.
//!
//! Only that detector knows accounts by their past, so it decides alone, at its own calibrated
//! threshold.

use super::units::{self, Error, Judged};
use detection::block::{Block, History, Token};
use detection::calibration::{Budget, Calibrator};
use detection::detector::TrainOptions;
use detection::detectors::users::Users;
use detection::detectors::users::moving::Moving;
use detection::schema::{ACCOUNT, Category, Group, Schema};
use ndarray::Array2;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;
use threat::Timestamp;
use threat::entity::{Entity, hash_bytes};

/// One in so many of an account's clean blocks is learnt before the others are scored for
/// calibration, each by what was learnt before it, as in use.
const FIRST_PART: usize = 5;

/// A block is learnt while its tail is under this: one of twelve clean blocks is not. It does not
/// depend on the budget, so that asking for fewer verdicts opens no profile to strangers.
const LEARNT_TAIL: f32 = 1.1;

/// Commands of a stretch; they overlap by half.
const STRETCH: usize = 20;

/// A stretch with this tail among the worst ones of clean blocks is not learnt, so that the owner's
/// commands around it do not carry a stranger's into the profile. Less keeps owners out, too.
const STRETCH_TAIL: f32 = 1.5;

/// An account's commands, cut into blocks in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Account {
    /// Its name.
    pub name: String,
    /// Its blocks of commands.
    pub blocks: Vec<Vec<String>>,
    /// Its first so many blocks are known to be its owner's.
    pub clean: usize,
    /// Places of later blocks to judge. Those between them move the profile in the same way.
    pub judged: BTreeSet<usize>,
}

impl Account {
    /// Blocks up to the last that is judged.
    fn end(&self) -> usize {
        self.judged.last().map_or(0, |last| last + 1)
    }

    fn clean(&self) -> Vec<usize> {
        (0..self.blocks.len().min(self.clean)).collect()
    }
}

/// Commands by token. Those of clean blocks come first, so that later ones change no model; those
/// for which no token is left share 0.
struct Alphabet<'a>(BTreeMap<&'a str, Token>);

impl<'a> Alphabet<'a> {
    fn of(accounts: &'a [Account]) -> Result<Self, Error> {
        let clean = accounts.iter().flat_map(|a| a.clean().into_iter().map(|b| &a.blocks[b]));
        let mut all: BTreeMap<&str, Token> =
            clean.flatten().map(|command| (command.as_str(), 0)).collect();
        if all.len() >= usize::from(Token::MAX) {
            return Err(Error::Alphabet(all.len()));
        }
        all.values_mut().zip(1..).for_each(|(token, i)| *token = i);
        for command in accounts.iter().flat_map(|a| a.blocks[..a.end()].iter().flatten()) {
            let next = all.len() as Token + 1;
            if next < Token::MAX {
                all.entry(command).or_insert(next);
            }
        }
        Ok(Self(all))
    }
}

/// The given blocks of each account as rows.
fn rows(accounts: &[Account], wanted: &[Vec<usize>], alphabet: &Alphabet<'_>) -> Block {
    let schema = Schema {
        name: "commands".into(),
        version: 1,
        numeric: Vec::new(),
        categories: vec![Category { name: ACCOUNT.into(), group: Group::Identity }],
        tokens: alphabet.0.len() as Token + 1,
    };
    let (mut entity, mut names, mut token, mut history) = (vec![], vec![], vec![], vec![]);
    for (account, blocks) in accounts.iter().zip(wanted) {
        let id = Entity::User(account.name.as_str().into()).id();
        let mut past = History::default();
        for (i, &block) in blocks.iter().enumerate() {
            if i > 0 && blocks[i - 1] + 1 != block {
                past = History::default();
            }
            for command in &account.blocks[block] {
                let t = alphabet.0.get(command.as_str()).copied().unwrap_or(0);
                entity.push(id);
                names.push(hash_bytes(account.name.as_bytes()));
                token.push(t);
                history.push(past);
                past.push(t);
            }
        }
    }
    let rows = token.len();
    Block {
        schema: Arc::new(schema),
        raw: Array2::zeros((rows, 0)),
        categories: Array2::from_shape_fn((rows, 1), |(r, _)| names[r]),
        encoded: Array2::zeros((rows, 0)),
        entity,
        token,
        history,
        time: vec![Timestamp::default(); rows],
    }
}

/// Learns from the clean blocks of all accounts and judges later ones: account by account, block by
/// block. The threshold comes from clean blocks alone, pooled over the accounts, each judged by
/// what was learnt before it.
///
/// # Errors
/// When there is too little to learn from, or too many different commands.
pub fn judge(accounts: &[Account], budget: &Budget, seed: u64) -> Result<Judged, Error> {
    let alphabet = Alphabet::of(accounts)?;
    let train = |learnt: &[Vec<usize>]| {
        Users::train(&rows(accounts, learnt, &alphabet), &TrainOptions { seed })
    };
    let clean: Vec<Vec<usize>> = accounts.iter().map(Account::clean).collect();
    let first: Vec<Vec<usize>> =
        clean.iter().map(|b| b[..b.len().div_ceil(FIRST_PART)].to_vec()).collect();
    let (early, model) = (train(&first)?, train(&clean)?);
    let mut held = Vec::new();
    for ((account, first), clean) in accounts.iter().zip(&first).zip(&clean) {
        let all = (f32::INFINITY, f32::INFINITY);
        held.extend(follow(&early, account, first.len()..clean.len(), &alphabet, all));
    }
    let (held, worst): (Vec<f32>, Vec<f32>) = held.into_iter().unzip();
    let own = |scores, tail| Calibrator::fit(scores).map(|it| it.score_at(tail));
    let own = (own(&held, LEARNT_TAIL)?, own(&worst, STRETCH_TAIL)?);
    let mut scores = Vec::new();
    for account in accounts {
        let later = account.clean..account.end();
        let all = later.clone().zip(follow(&model, account, later, &alphabet, own));
        scores.extend(all.filter(|(block, _)| account.judged.contains(block)).map(|b| b.1.0));
    }
    units::decide(&held, scores, budget)
}

/// The scores of an account's blocks in order, each with that of its worst stretch. What scores
/// under `own`, as a block and as a stretch, is learnt.
fn follow(
    model: &Users,
    account: &Account,
    blocks: Range<usize>,
    alphabet: &Alphabet<'_>,
    own: (f32, f32),
) -> Vec<(f32, f32)> {
    let mut profile = Moving::new(model);
    let scores = blocks.map(|block| {
        let block = rows(std::slice::from_ref(account), &[vec![block]], alphabet);
        let score = profile.score(&block).unwrap_or(0.0);
        let (mut worst, mut learnt) = (score, (0..block.len()).collect::<Vec<_>>());
        for start in (0..block.len().saturating_sub(STRETCH / 2)).step_by(STRETCH / 2) {
            let stretch: Vec<usize> = (start..block.len().min(start + STRETCH)).collect();
            let score = profile.score(&block.select(&stretch)).unwrap_or(0.0);
            worst = worst.max(score);
            if score >= own.1 {
                learnt.retain(|row| !stretch.contains(row));
            }
        }
        if score < own.0 {
            profile.learn(&block.select(&learnt));
        }
        (score, worst)
    });
    scores.collect()
}

#[cfg(test)]
mod recorded_tests;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::evaluation::metrics::Summary;
    use threat::entropy::Rng;

    /// Blocks of commands of somebody who likes some commands, one after the other.
    fn blocks(likes: usize, count: usize, rng: &mut Rng) -> Vec<Vec<String>> {
        let mut command = |_| {
            let own = rng.chance(0.7);
            format!("c{}", if own { likes + rng.below(4) } else { rng.below(30) })
        };
        (0..count).map(|_| (0..50).map(&mut command).collect()).collect()
    }

    #[test]
    fn a_profile_follows_its_owner_and_not_a_stranger_who_stays() {
        let mut rng = Rng::new(5);
        let mut account = |user: usize| {
            let mut all = blocks(user * 5, 40, &mut rng);
            all.extend(blocks(if user == 1 { 20 } else { user * 5 }, 100, &mut rng));
            let judged = if user < 2 { (120..140).collect() } else { BTreeSet::new() };
            Account { name: format!("u{user}"), blocks: all, clean: 40, judged }
        };
        let mut accounts: Vec<Account> = (0..6).map(&mut account).collect();
        // The first takes to new commands until it types nothing else.
        for (n, block) in accounts[0].blocks[40..].iter_mut().enumerate() {
            block.iter_mut().take(n * 2 / 3).for_each(|command| command.push('+'));
        }
        let said = judge(&accounts, &Budget::Percent(1.0), 3).unwrap();
        assert_eq!(said.verdicts, [[false; 20], [true; 20]].concat());
    }

    #[test]
    fn another_ones_commands_stand_out_and_the_budget_holds() {
        let mut rng = Rng::new(5);
        let mut accounts = Vec::new();
        let mut positive = Vec::new();
        for user in 0..6 {
            let mut own = blocks(user * 5, 60, &mut rng);
            let judged = if user < 3 { (40..60).collect() } else { BTreeSet::new() };
            for b in &judged {
                let bad = b % 4 == 0;
                if bad {
                    own[*b] = blocks((user + 3) * 5, 1, &mut rng).remove(0);
                }
                positive.push(bad);
            }
            accounts.push(Account { name: format!("u{user}"), blocks: own, clean: 40, judged });
        }
        let run = || judge(&accounts, &Budget::Percent(1.0), 3).unwrap();
        let found = run();
        assert_eq!(found.scores.len(), positive.len());
        let auc = Summary::of(&found.scores, &positive).unwrap().auc;
        assert!(auc > 0.99, "{auc}");
        let wrong = found.verdicts.iter().zip(&positive).filter(|(v, p)| **v && !**p).count();
        assert!(wrong <= 3, "{wrong} of 45 clean blocks");
        assert_eq!(run(), found, "same blocks and seed");
    }
}
