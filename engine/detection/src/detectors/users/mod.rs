//! User behaviour detector: scores whether an account acts like itself or like other accounts.
//!
//! The account's profile covers the schema's identity columns (hosts, sources, hours, methods), its
//! tokens and its token bigrams. The evidence of a value is the log-likelihood ratio ln p(others) −
//! ln p(self). A value that is new to the account weighs more if the account has a long, stable
//! history, and less if its peers (`groups`) use it.
//!
//! A row's score is the sum of:
//! - the token's evidence, which may be negative;
//! - each column's positive evidence, so that a familiar workstation does not excuse an unfamiliar
//!   server;
//! - the account's risk, which the feature stage accumulates from its recent logons.
//!
//! Profiles are part of the artifact, so a score depends only on the row. Comparing self with
//! others on commands follows Schonlau, DuMouchel, Ju, Karr, Theus and Vardi ("Computer intrusion:
//! detecting masquerades", Statistical Science 2001).
//!
//! Behaviour changes over time. A logon row marks the values that the account has used on several
//! days (`features::habits`), and those add no evidence. Commands have no timestamps and are
//! learned block by block (`adaptive`).

pub mod columns;
pub mod groups;
pub mod moving;
pub mod profile;
mod train;

#[cfg(test)]
mod tests;

use crate::block::Block;
use crate::detector::{Entry, Error, Explanation, Model, RowScore, Scorer, Train};
use crate::encoder::ln_from_one;
use crate::features::habits::HABIT_DAYS;
use crate::features::phrases::events;
use crate::observed::Observed;
use columns::{Columns, Kind};
use profile::{Counts, Profile};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use text::{number, value};
use threat::{DetectorKind, codec};

/// The catalogue entry for this detector.
pub const ENTRY: Entry = Entry {
    kind: DetectorKind::Users,
    summary: "an account that acts unlike its own past and its peers",
    format: FORMAT,
    train: Train::Benign(|block, options| Ok(Arc::new(Users::train(block, options)?))),
    decode: |bytes| Ok(Arc::new(Users::decode(bytes)?)),
};

/// Artifact format version.
const FORMAT: u8 = 2;

/// The earlier format version. It has the same content, but its scores ignore habits.
const FIXED_FORMAT: u8 = 1;

/// Weight of the other accounts' unigram distribution when smoothing their bigrams.
const OTHERS_PRIOR: f64 = 20.0;

/// Weight of an account's unigrams when smoothing its bigrams, and of its peers' unigrams when
/// smoothing its own. Like the weight above, both were tuned on clean commands only, by
/// distinguishing each account's later blocks from those of other accounts.
const AFTER_PRIOR: f64 = 2.0;
const TOKEN_PRIOR: f64 = 1.0;

/// Weight of all other accounts when smoothing the peer distribution.
const PEERS_PRIOR: f64 = 20.0;

/// Pseudo-count added to each value among other accounts (Jeffreys prior).
const UNSEEN: f64 = 0.5;

/// Upper bound on one token's evidence: a single unusual command is not a masquerade.
const TOKEN_MOST: f64 = 2.0;

/// Lower bound on one token's evidence: no command proves the user's identity.
const TOKEN_LEAST: f64 = -6.0;

/// Upper bound on one column's evidence.
const COLUMN_MOST: f64 = 8.0;

/// Minimum training span, in seconds, before the hour (nearly a day) and the weekday (nearly a
/// week) count as evidence.
const DAY_WATCHED: f64 = 20.0 * 3_600.0;
const WEEK_WATCHED: f64 = 6.0 * 86_400.0;

/// One account's profile and peer group.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Account {
    /// Hash of the account name.
    id: u64,
    group: u16,
    profile: Profile,
}

/// The serialized model.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Content {
    /// Names of the compared columns, used to check the schema.
    kinds: Vec<String>,
    tokens: u16,
    /// Seconds from the first training row to the last.
    span: f64,
    all: Profile,
    groups: Vec<Profile>,
    /// Sorted by `id`.
    accounts: Vec<Account>,
    /// Mean score of the training rows, which is the benign baseline.
    mean: f32,
}

/// A trained user behaviour model.
#[derive(Clone, Debug)]
pub struct Users {
    format: u8,
    content: Content,
}

/// One column's evidence about a row.
struct Evidence {
    /// Index among the categories.
    category: usize,
    /// ln p(others) − ln p(self).
    amount: f64,
    /// Number of rows with this value for the account, and for its peers.
    own: u64,
    peers: u64,
    /// Whether the value has become a habit since the profile was trained.
    habit: bool,
}

/// Returns ln of a positive number, with identical bits on every platform.
fn ln(x: f64) -> f64 {
    if x >= 1.0 { ln_from_one(x) } else { -ln_from_one(1.0 / x) }
}

fn invalid(reason: &str) -> Error {
    Error::Invalid { detector: "users", reason: reason.to_owned() }
}

fn names(block: &Block, columns: &Columns) -> Vec<String> {
    columns.kinds.iter().map(|k| block.schema.categories[k.category].name.clone()).collect()
}

impl Users {
    /// Loads an artifact.
    ///
    /// # Errors
    /// Returns [`Error::Codec`] or [`Error::Invalid`] if the bytes are not a valid model.
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let format = if bytes.first() == Some(&FIXED_FORMAT) { FIXED_FORMAT } else { FORMAT };
        let content: Content = codec::decode(format, bytes)?;
        let kinds = content.kinds.len();
        let own = content.accounts.iter().map(|a| &a.profile);
        if !own.chain(&content.groups).chain([&content.all]).all(|p| p.is_valid(kinds)) {
            return Err(invalid("counts are unsorted or do not add up"));
        }
        if !content.accounts.is_sorted_by(|a, b| a.id < b.id) {
            return Err(invalid("accounts are out of order"));
        }
        if content.accounts.iter().any(|a| usize::from(a.group) >= content.groups.len()) {
            return Err(invalid("an account is in no group"));
        }
        if !(content.span.is_finite() && content.mean.is_finite()) {
            return Err(invalid("a number is not finite"));
        }
        Ok(Self { format, content })
    }

    /// Checks that the block has the columns that the model was trained on.
    fn check(&self, block: &Block, columns: &Columns) -> Result<(), Error> {
        let fits = block.schema.tokens == self.content.tokens;
        if fits && names(block, columns) == self.content.kinds {
            return Ok(());
        }
        Err(invalid("the rows have other columns"))
    }

    fn account(&self, id: u64) -> Option<&Account> {
        let accounts = &self.content.accounts;
        accounts.binary_search_by_key(&id, |a| a.id).ok().map(|at| &accounts[at])
    }

    /// Scores a row. Returns `None` if it has no account, or if there is neither a profile nor a
    /// risk column.
    fn score(&self, block: &Block, columns: &Columns, row: usize) -> Option<f32> {
        let id = account_of(block, columns, row)?;
        let risk = risk_of(block, columns, row);
        let Some(account) = self.account(id) else {
            return (columns.risk.is_some()).then_some(risk as f32);
        };
        let token = self.token(account, block, row);
        let against = self.evidence(account, block, columns, row);
        let sum: f64 = against.iter().map(|e| e.amount.clamp(0.0, COLUMN_MOST)).sum();
        Some((token + sum + risk) as f32)
    }

    /// Returns the evidence of the row's token against the account, given the previous token.
    fn token(&self, account: &Account, block: &Block, row: usize) -> f64 {
        self.moved_token(account, &Profile::default(), AFTER_PRIOR, block, row).min(TOKEN_MOST)
    }

    /// Returns the token evidence without an upper bound. `since` holds the account's activity
    /// since training, and `prior` replaces [`BIGRAM_PRIOR`].
    fn moved_token(
        &self,
        account: &Account,
        since: &Profile,
        prior: f64,
        block: &Block,
        row: usize,
    ) -> f64 {
        if block.schema.tokens == 0 {
            return 0.0;
        }
        let (all, own) = (&self.content.all, &account.profile);
        let group = &self.content.groups[usize::from(account.group)];
        let token = u64::from(block.token[row]);
        let mut others = others(&all.tokens, &own.tokens, token);
        let peers = peers(&group.tokens, &own.tokens, token, others);
        let done =
            |of: fn(&Profile) -> &Counts, value| of(own).count(value) + of(since).count(value);
        let total = own.tokens.total + since.tokens.total;
        let mut itself = mixed(done(|p| &p.tokens, token), total, peers, TOKEN_PRIOR);
        if let Some(last) = profile::before(block, row) {
            let both = profile::pair(last, token);
            let less = |of: fn(&Profile) -> &Counts, value| {
                of(all).count(value).saturating_sub(of(own).count(value))
            };
            let (pairs, befores) = (less(|p| &p.pairs, both), less(|p| &p.before, last));
            others = mixed(pairs, befores, others, OTHERS_PRIOR);
            let (pairs, befores) = (done(|p| &p.pairs, both), done(|p| &p.before, last));
            itself = mixed(pairs, befores, itself, prior);
        }
        ln(others / itself).max(TOKEN_LEAST)
    }

    /// Returns the evidence of each compared column that has a value.
    fn evidence(
        &self,
        account: &Account,
        block: &Block,
        columns: &Columns,
        row: usize,
    ) -> Vec<Evidence> {
        let group = &self.content.groups[usize::from(account.group)];
        let mut all = Vec::with_capacity(columns.kinds.len());
        let habits = columns.habits.filter(|_| self.format != FIXED_FORMAT);
        let habits = habits.map_or(0, |c| block.categories[(row, c)]);
        for (i, column) in columns.kinds.iter().enumerate() {
            let value = block.categories[(row, column.category)];
            let watched = match column.kind {
                Kind::Hour => self.content.span >= DAY_WATCHED,
                Kind::Weekday => self.content.span >= WEEK_WATCHED,
                Kind::Thing => true,
            };
            if value == 0 || !watched {
                continue;
            }
            let own = &account.profile.kinds[i];
            let others = others(&self.content.all.kinds[i], own, value);
            let peers_share = peers(&group.kinds[i], own, value, others);
            // Use one pseudo-count per distinct value (Witten and Bell 1991): an account that roams
            // is expected to keep roaming.
            let prior = own.distinct().max(1) as f64;
            let itself = mixed(own.count(value), own.total, peers_share, prior);
            // Values established in the profile score the same with and without habit state, so
            // thresholds remain valid after a cold start.
            let habit = habits.unbounded_shr(i as u32) & 1 == 1
                && own.count(value) <= u64::from(HABIT_DAYS);
            all.push(Evidence {
                habit,
                category: column.category,
                amount: if habit { 0.0 } else { ln(others / itself) },
                own: own.count(value),
                peers: group.kinds[i].count(value).saturating_sub(own.count(value)),
            });
        }
        all
    }
}

/// Returns `hits / total`, smoothed toward `prior` with `weight` pseudo-counts.
fn mixed(hits: u64, total: u64, prior: f64, weight: f64) -> f64 {
    (hits as f64 + weight * prior) / (total as f64 + weight)
}

/// Returns the frequency of `value` among all other accounts.
fn others(all: &Counts, own: &Counts, value: u64) -> f64 {
    let hits = all.count(value).saturating_sub(own.count(value)) as f64;
    let total = all.total.saturating_sub(own.total) as f64;
    (hits + UNSEEN) / (total + UNSEEN * (all.distinct() + 1) as f64)
}

/// Returns the frequency of `value` among the account's peers.
fn peers(group: &Counts, own: &Counts, value: u64, others: f64) -> f64 {
    let hits = group.count(value).saturating_sub(own.count(value));
    mixed(hits, group.total.saturating_sub(own.total), others, PEERS_PRIOR)
}

/// Returns the hash of the row's account name, if it has one.
fn account_of(block: &Block, columns: &Columns, row: usize) -> Option<u64> {
    columns.account.map(|c| block.categories[(row, c)]).filter(|&id| id != 0)
}

fn risk_of(block: &Block, columns: &Columns, row: usize) -> f64 {
    columns.risk.map_or(0.0, |c| f64::from(block.raw[(row, c)].max(0.0)))
}

impl Model for Users {
    fn kind(&self) -> DetectorKind {
        DetectorKind::Users
    }

    fn scorer(self: Arc<Self>) -> Box<dyn Scorer> {
        Box::new(UsersScorer(self))
    }

    fn explain(&self, block: &Block, row: usize) -> Explanation {
        let columns = Columns::of(&block.schema);
        if self.check(block, &columns).is_err() {
            return Explanation::default();
        }
        let (Some(id), Some(score)) =
            (account_of(block, &columns, row), self.score(block, &columns, row))
        else {
            return Explanation::default();
        };
        let mut shares = vec![0.0f64; block.schema.width()];
        let mut usual = BTreeMap::new();
        if let Some(column) = columns.risk {
            shares[column] = risk_of(block, &columns, row);
        }
        if let Some(account) = self.account(id) {
            let rows = account.profile.rows;
            for e in self.evidence(account, block, &columns, row) {
                let column = block.schema.numeric.len() + e.category;
                shares[column] = e.amount.clamp(0.0, COLUMN_MOST);
                usual.insert(column, (e.own as f64 / rows.max(1) as f64).min(1.0) as f32);
            }
        }
        let explanation = Explanation::of_shares(score, self.content.mean, &shares);
        Explanation { usual, ..explanation }
    }

    /// Describes the size of the account's history and how typical this activity is for it.
    fn path(&self, row: &Observed<'_>) -> Vec<String> {
        let (block, columns) = (row.block, Columns::of(&row.block.schema));
        if self.check(block, &columns).is_err() {
            return Vec::new();
        }
        let Some(id) = account_of(block, &columns, row.row) else {
            return vec!["the event names no account that was shown to be its user's".to_owned()];
        };
        let mut lines = Vec::new();
        if let Some(account) = self.account(id) {
            let rows = number(account.profile.rows);
            lines.push(format!("events of this account that are known: {rows}"));
            for e in self.evidence(account, block, &columns, row.row) {
                let name = row.name(block.schema.numeric.len() + e.category);
                let (own, peers, whose) = (times(e.own), times(e.peers), whose(e.amount));
                let whose = if e.habit { "a habit by now" } else { &whose };
                lines.push(format!(
                    "{name}: {own} seen with this account, {peers} with accounts like it; {whose}"
                ));
            }
            if block.schema.tokens > 0 {
                let what = events(&block.schema, block.token[row.row], 1);
                let whose = whose(self.token(account, block, row.row));
                lines.push(format!("{what}, after what it did before: {whose}"));
            }
        } else {
            lines.push("the account is new to the model".to_owned());
        }
        lines.extend(columns.risk.map(|c| format!("{}: {}", row.name(c), row.here(c))));
        lines
    }

    fn encode(&self) -> Result<Vec<u8>, Error> {
        Ok(codec::encode(self.format, &self.content)?)
    }
}

fn times(n: u64) -> String {
    match n {
        0 => "never".to_owned(),
        1 => "once".to_owned(),
        _ => format!("{} times", number(n)),
    }
}

/// Describes a log-likelihood ratio in words.
fn whose(evidence: f64) -> String {
    let times = value(evidence.abs().exp().round() as f32);
    match evidence.abs() < 1.5f64.ln() {
        true => "as likely for it as for others".to_owned(),
        false if evidence > 0.0 => format!("{times} times as likely for others"),
        false => format!("{times} times as likely for it as for others"),
    }
}

/// A stateless scorer.
struct UsersScorer(Arc<Users>);

impl Scorer for UsersScorer {
    fn score(&mut self, block: &Block, out: &mut Vec<RowScore>) -> Result<(), Error> {
        out.clear();
        let columns = Columns::of(&block.schema);
        self.0.check(block, &columns)?;
        out.extend((0..block.len()).map(|row| {
            self.0.score(block, &columns, row).map_or(RowScore::Abstain, RowScore::Score)
        }));
        Ok(())
    }
}
