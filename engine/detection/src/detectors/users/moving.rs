//! A profile that moves with its owner, for rows that are judged a block at a time.

use super::columns::Columns;
use super::profile::Profile;
use super::{Users, account_of};
use crate::block::{Block, Token};
use std::collections::BTreeMap;

/// Weight of an account's tokens in what it does after a token, and the evidence of a token at
/// most. A profile that keeps up can be trusted further than a fixed one. Chosen on masquerades
/// made of clean commands.
const AFTER_PRIOR: f64 = 1.0;
const TOKEN_MOST: f64 = 3.0;

/// One account's profile with the tokens that it has learnt since training. What peers and others
/// do stays as it was trained, so that no account teaches anything about another.
#[derive(Debug)]
pub struct Moving<'a> {
    model: &'a Users,
    since: Profile,
}

impl<'a> Moving<'a> {
    /// As it was trained.
    pub fn new(model: &'a Users) -> Self {
        Self { model, since: Profile::default() }
    }

    /// Mean evidence that somebody else gave a block's tokens; `None` without a row or a profile.
    /// The k-th time of a token weighs 1/k: a loop is one decision, not a hundred.
    pub fn score(&self, block: &Block) -> Option<f32> {
        if block.is_empty() {
            return None;
        }
        let account = self.model.account(account_of(block, &Columns::of(&block.schema), 0)?)?;
        let mut times: BTreeMap<Token, f64> = BTreeMap::new();
        let (mut sum, mut weights) = (0.0, 0.0);
        for (row, &token) in block.token.iter().enumerate() {
            let time = times.entry(token).or_default();
            *time += 1.0;
            let evidence = self.model.moved_token(account, &self.since, AFTER_PRIOR, block, row);
            sum += evidence.min(TOKEN_MOST) / *time;
            weights += 1.0 / *time;
        }
        Some((sum / weights) as f32)
    }

    /// Takes a block for its owner's.
    pub fn learn(&mut self, block: &Block) {
        let rows: Vec<usize> = (0..block.len()).collect();
        let new = Profile::learn(block, &Columns::of(&block.schema), &rows);
        self.since.tokens.add(&new.tokens);
        self.since.before.add(&new.before);
        self.since.pairs.add(&new.pairs);
    }
}
