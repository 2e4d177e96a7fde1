//! A profile that adapts to its account, for rows that are scored one block at a time.
//!
//! A token's *evidence* is the natural logarithm of how much likelier other accounts are to produce
//! it than this one.

use super::columns::UserColumns;
use super::profile::Profile;
use super::{Users, account_of};
use crate::block::{Block, Token};
use std::collections::BTreeMap;

/// Bigram smoothing weight and upper bound on a token's evidence. An adaptive profile can be
/// trusted more than a fixed one. Both were tuned on masquerades built from clean commands.
const BIGRAM_PRIOR: f64 = 1.0;
const MAX_TOKEN_EVIDENCE: f64 = 3.0;

/// One account's profile plus the tokens learned since training. Peer and global statistics stay
/// fixed, so one account cannot influence another's scores.
#[derive(Debug)]
pub struct AdaptiveProfile<'a> {
    model: &'a Users,
    /// The counts since training: of tokens, of consecutive `pairs`, and of the tokens that came
    /// `before` another.
    since: Profile,
}

impl<'a> AdaptiveProfile<'a> {
    pub fn new(model: &'a Users) -> Self {
        Self { model, since: Profile::default() }
    }

    /// Returns the mean evidence that another user produced the block's tokens, or `None` if the
    /// block is empty or the account has no profile. The k-th occurrence of a token has weight 1/k,
    /// so a loop does not count as many decisions.
    pub fn score(&self, block: &Block) -> Option<f32> {
        if block.is_empty() {
            return None;
        }
        let columns = UserColumns::from_schema(&block.schema);
        // A block belongs to one account, which its first row names.
        let account = self.model.account(account_of(block, &columns, 0)?)?;

        let mut occurrences: BTreeMap<Token, f64> = BTreeMap::new();
        let mut sum = 0.0;
        let mut weights = 0.0;
        for (row, &token) in block.token.iter().enumerate() {
            let count = occurrences.entry(token).or_default();
            *count += 1.0;
            let evidence =
                self.model.raw_token_evidence(account, &self.since, BIGRAM_PRIOR, block, row);
            sum += evidence.min(MAX_TOKEN_EVIDENCE) / *count;
            weights += 1.0 / *count;
        }
        Some((sum / weights) as f32)
    }

    /// Adds a block to the profile as the account's own activity.
    pub fn learn(&mut self, block: &Block) {
        let rows: Vec<usize> = (0..block.len()).collect();
        let new = Profile::from_rows(block, &UserColumns::from_schema(&block.schema), &rows);
        self.since.tokens.add(&new.tokens);
        self.since.before.add(&new.before);
        self.since.pairs.add(&new.pairs);
    }
}
