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
//!
//! A token here stands for one action, such as a command or a kind of logon.

pub mod adaptive;
pub mod columns;
pub mod groups;
pub mod profile;
mod train;

#[cfg(test)]
mod tests;

use crate::block::Block;
use crate::detector::{CatalogueEntry, Error, Explanation, Model, RowScore, Scorer, Trainer};
use crate::encoder::ln_from_one;
use crate::observed::ObservedRow;
use crate::phrases::describe_events;
use crate::schema::HABIT_DAYS;
use columns::{ColumnKind, UserColumns};
use domain::{DetectorKind, codec};
use formatting::{number, value};
use profile::{Profile, ValueCounts};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

pub const ENTRY: CatalogueEntry = CatalogueEntry {
    kind: DetectorKind::Users,
    summary: "user behavior: accounts that deviate from their own baseline and their peers",
    format: FORMAT,
    train: Trainer::Benign(|block, options| Ok(Arc::new(Users::train(block, options)?))),
    decode: |bytes| Ok(Arc::new(Users::decode(bytes)?)),
};

const FORMAT: u8 = 2;

/// The earlier format version. It has the same content, but its scores ignore habits.
const NO_HABITS_FORMAT: u8 = 1;

/// Weight of the other accounts' unigram distribution when smoothing their bigrams.
const OTHERS_PRIOR: f64 = 20.0;

/// Weight of an account's unigrams when smoothing its bigrams, and of its peers' unigrams when
/// smoothing its own. Like the weight above, both were tuned on clean commands only, by
/// distinguishing each account's later blocks from those of other accounts.
const BIGRAM_PRIOR: f64 = 2.0;
const TOKEN_PRIOR: f64 = 1.0;

/// Weight of all other accounts when smoothing the peer distribution.
const PEERS_PRIOR: f64 = 20.0;

/// Pseudo-count added to each value among other accounts (Jeffreys prior).
const PSEUDO_COUNT: f64 = 0.5;

/// Upper bound on one token's evidence: a single unusual command is not a masquerade.
const MAX_TOKEN_EVIDENCE: f64 = 2.0;

/// Lower bound on one token's evidence: no command proves the user's identity.
const MIN_TOKEN_EVIDENCE: f64 = -6.0;

const MAX_COLUMN_EVIDENCE: f64 = 8.0;

/// Minimum training span in seconds before the hour and the weekday count as evidence.
const MIN_SPAN_FOR_HOURS: f64 = 20.0 * 3_600.0;
const MIN_SPAN_FOR_WEEKDAYS: f64 = 6.0 * 86_400.0;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct AccountProfile {
    /// Hash of the account name.
    id: u64,
    group: u16,
    profile: Profile,
}

/// The serialized model.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct UsersParams {
    /// Names of the compared columns, used to check the schema.
    kinds: Vec<String>,
    tokens: u16,
    /// Seconds from the first training row to the last.
    span: f64,
    all: Profile,
    groups: Vec<Profile>,
    /// Sorted by `id`.
    accounts: Vec<AccountProfile>,
    /// Mean score of the training rows, which is the benign baseline.
    mean: f32,
}

/// A trained user behaviour model.
#[derive(Clone, Debug)]
pub struct Users {
    format: u8,
    params: UsersParams,
}

/// The evidence of one compared column on whether the account acts like itself.
struct ColumnEvidence {
    /// Index among the categories.
    category: usize,
    /// ln p(others) − ln p(self).
    log_ratio: f64,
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

fn column_names(block: &Block, columns: &UserColumns) -> Vec<String> {
    columns
        .kinds
        .iter()
        .map(|column| block.schema.categories[column.category].name.clone())
        .collect()
}

impl Users {
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let format =
            if bytes.first() == Some(&NO_HABITS_FORMAT) { NO_HABITS_FORMAT } else { FORMAT };
        let params: UsersParams = codec::decode(format, bytes)?;

        let kinds = params.kinds.len();
        let own = params.accounts.iter().map(|account| &account.profile);
        if !own.chain(&params.groups).chain([&params.all]).all(|profile| profile.is_valid(kinds)) {
            return Err(invalid("counts are unsorted or do not add up"));
        }
        if !params.accounts.is_sorted_by(|a, b| a.id < b.id) {
            return Err(invalid("accounts are out of order"));
        }
        if params.accounts.iter().any(|account| usize::from(account.group) >= params.groups.len()) {
            return Err(invalid("an account refers to a missing peer group"));
        }
        if !(params.span.is_finite() && params.mean.is_finite()) {
            return Err(invalid("a number is not finite"));
        }

        Ok(Self { format, params })
    }

    fn check_schema(&self, block: &Block, columns: &UserColumns) -> Result<(), Error> {
        let fits = block.schema.tokens == self.params.tokens;
        if fits && column_names(block, columns) == self.params.kinds {
            return Ok(());
        }
        Err(invalid("the columns do not match the schema"))
    }

    fn account(&self, id: u64) -> Option<&AccountProfile> {
        let accounts = &self.params.accounts;
        accounts.binary_search_by_key(&id, |account| account.id).ok().map(|index| &accounts[index])
    }

    /// Returns `None` if the row has no account, or there is neither a profile nor a risk column.
    fn score(&self, block: &Block, columns: &UserColumns, row: usize) -> Option<f32> {
        let id = account_of(block, columns, row)?;
        let risk = risk_of(block, columns, row);
        let Some(account) = self.account(id) else {
            return columns.risk.is_some().then_some(risk as f32);
        };

        let token = self.token_evidence(account, block, row);
        let evidence = self.evidence(account, block, columns, row);
        let sum: f64 =
            evidence.iter().map(|column| column.log_ratio.clamp(0.0, MAX_COLUMN_EVIDENCE)).sum();
        Some((token + sum + risk) as f32)
    }

    /// Returns the evidence of the row's token against the account, given the previous token.
    fn token_evidence(&self, account: &AccountProfile, block: &Block, row: usize) -> f64 {
        self.raw_token_evidence(account, &Profile::default(), BIGRAM_PRIOR, block, row)
            .min(MAX_TOKEN_EVIDENCE)
    }

    /// Returns the token evidence without an upper bound. `since` holds the account's activity
    /// since training, and `prior` replaces [`BIGRAM_PRIOR`].
    fn raw_token_evidence(
        &self,
        account: &AccountProfile,
        since: &Profile,
        prior: f64,
        block: &Block,
        row: usize,
    ) -> f64 {
        if block.schema.tokens == 0 {
            return 0.0;
        }

        let all = &self.params.all;
        let own = &account.profile;
        let group = &self.params.groups[usize::from(account.group)];
        let token = u64::from(block.token[row]);
        let mut others = others_frequency(&all.tokens, &own.tokens, token);
        let peers = peer_frequency(&group.tokens, &own.tokens, token, others);

        let own_count = own.tokens.count(token) + since.tokens.count(token);
        let own_total = own.tokens.total + since.tokens.total;
        let mut own_probability = smooth(own_count, own_total, peers, TOKEN_PRIOR);

        // The unigram estimates become the priors of the bigram estimates.
        if let Some(previous) = profile::previous_token(block, row) {
            let bigram = profile::pair(previous, token);
            let own_pairs = own.pairs.count(bigram);
            let own_contexts = own.before.count(previous);

            let other_pairs = all.pairs.count(bigram).saturating_sub(own_pairs);
            let other_contexts = all.before.count(previous).saturating_sub(own_contexts);
            others = smooth(other_pairs, other_contexts, others, OTHERS_PRIOR);

            let pairs = own_pairs + since.pairs.count(bigram);
            let contexts = own_contexts + since.before.count(previous);
            own_probability = smooth(pairs, contexts, own_probability, prior);
        }

        ln(others / own_probability).max(MIN_TOKEN_EVIDENCE)
    }

    /// Returns the evidence of each compared column that has a value.
    fn evidence(
        &self,
        account: &AccountProfile,
        block: &Block,
        columns: &UserColumns,
        row: usize,
    ) -> Vec<ColumnEvidence> {
        let group = &self.params.groups[usize::from(account.group)];
        let mut evidence = Vec::with_capacity(columns.kinds.len());
        // Bit `i` marks the value of compared column `i` as a habit.
        let habits = columns.habits.filter(|_| self.format != NO_HABITS_FORMAT);
        let habits = habits.map_or(0, |column| block.categories[(row, column)]);

        for (index, column) in columns.kinds.iter().enumerate() {
            let value = block.categories[(row, column.category)];
            let has_coverage = match column.kind {
                ColumnKind::Hour => self.params.span >= MIN_SPAN_FOR_HOURS,
                ColumnKind::Weekday => self.params.span >= MIN_SPAN_FOR_WEEKDAYS,
                ColumnKind::Nominal => true,
            };
            // A category of 0 means that the value is missing.
            if value == 0 || !has_coverage {
                continue;
            }

            let own = &account.profile.kinds[index];
            let others = others_frequency(&self.params.all.kinds[index], own, value);
            let peers_share = peer_frequency(&group.kinds[index], own, value, others);
            // Use one pseudo-count per distinct value (Witten and Bell 1991): an account that roams
            // is expected to keep roaming.
            let prior = own.distinct().max(1) as f64;
            let own_probability = smooth(own.count(value), own.total, peers_share, prior);

            // A habit excuses only a value that the trained profile has barely seen. The others
            // score the same with and without habits, so the thresholds remain valid on a node that
            // has just started and knows no habits.
            let habit = habits.unbounded_shr(index as u32) & 1 == 1
                && own.count(value) <= u64::from(HABIT_DAYS);
            evidence.push(ColumnEvidence {
                habit,
                category: column.category,
                log_ratio: if habit { 0.0 } else { ln(others / own_probability) },
                own: own.count(value),
                peers: group.kinds[index].count(value).saturating_sub(own.count(value)),
            });
        }
        evidence
    }
}

/// Returns `hits / total`, smoothed toward `prior` with `weight` pseudo-counts.
fn smooth(hits: u64, total: u64, prior: f64, weight: f64) -> f64 {
    (hits as f64 + weight * prior) / (total as f64 + weight)
}

/// Returns the frequency of `value` among all other accounts.
fn others_frequency(all: &ValueCounts, own: &ValueCounts, value: u64) -> f64 {
    let hits = all.count(value).saturating_sub(own.count(value)) as f64;
    let total = all.total.saturating_sub(own.total) as f64;
    // Each known value gets a pseudo-count, and all unseen values share one more.
    (hits + PSEUDO_COUNT) / (total + PSEUDO_COUNT * (all.distinct() + 1) as f64)
}

/// Returns the frequency of `value` among the account's peers.
fn peer_frequency(group: &ValueCounts, own: &ValueCounts, value: u64, others: f64) -> f64 {
    let hits = group.count(value).saturating_sub(own.count(value));
    smooth(hits, group.total.saturating_sub(own.total), others, PEERS_PRIOR)
}

/// Returns the hash of the row's account name. A hash of 0 means that it has none.
fn account_of(block: &Block, columns: &UserColumns, row: usize) -> Option<u64> {
    columns.account.map(|column| block.categories[(row, column)]).filter(|&id| id != 0)
}

fn risk_of(block: &Block, columns: &UserColumns, row: usize) -> f64 {
    columns.risk.map_or(0.0, |column| f64::from(block.raw[(row, column)].max(0.0)))
}

impl Model for Users {
    fn kind(&self) -> DetectorKind {
        DetectorKind::Users
    }

    fn scorer(self: Arc<Self>) -> Box<dyn Scorer> {
        Box::new(UsersScorer(self))
    }

    fn explain(&self, block: &Block, row: usize) -> Explanation {
        let columns = UserColumns::from_schema(&block.schema);
        if self.check_schema(block, &columns).is_err() {
            return Explanation::default();
        }
        let Some((id, score)) =
            account_of(block, &columns, row).zip(self.score(block, &columns, row))
        else {
            return Explanation::default();
        };

        let mut shares = vec![0.0f64; block.schema.width()];
        let mut account_frequency = BTreeMap::new();
        if let Some(column) = columns.risk {
            shares[column] = risk_of(block, &columns, row);
        }
        if let Some(account) = self.account(id) {
            let rows = account.profile.rows;
            for evidence in self.evidence(account, block, &columns, row) {
                let column = block.schema.numeric.len() + evidence.category;
                shares[column] = evidence.log_ratio.clamp(0.0, MAX_COLUMN_EVIDENCE);
                let frequency = (evidence.own as f64 / rows.max(1) as f64).min(1.0);
                account_frequency.insert(column, frequency as f32);
            }
        }

        let explanation = Explanation::from_shares(score, self.params.mean, &shares);
        Explanation { account_frequency, ..explanation }
    }

    /// Describes the size of the account's history and how typical this activity is for it.
    fn decision_path(&self, row: &ObservedRow<'_>) -> Vec<String> {
        let block = row.block;
        let columns = UserColumns::from_schema(&block.schema);
        if self.check_schema(block, &columns).is_err() {
            return Vec::new();
        }
        let Some(id) = account_of(block, &columns, row.row) else {
            return vec!["the event has no authenticated account".to_owned()];
        };

        let mut lines = Vec::new();
        if let Some(account) = self.account(id) {
            let rows = number(account.profile.rows);
            lines.push(format!("events in the account's baseline: {rows}"));
            for evidence in self.evidence(account, block, &columns, row.row) {
                let name = row.name(block.schema.numeric.len() + evidence.category);
                lines.push(describe_evidence(name, &evidence));
            }
            if block.schema.tokens > 0 {
                let description = describe_events(&block.schema, block.token[row.row], 1);
                let ratio = describe_ratio(self.token_evidence(account, block, row.row));
                lines.push(format!("{description}, given the previous event: {ratio}"));
            }
        } else {
            lines.push("the account has no baseline yet".to_owned());
        }

        if let Some(column) = columns.risk {
            lines.push(format!("{}: {}", row.name(column), row.format_value(column)));
        }
        lines
    }

    fn encode(&self) -> Result<Vec<u8>, Error> {
        Ok(codec::encode(self.format, &self.params)?)
    }
}

fn describe_evidence(name: &str, evidence: &ColumnEvidence) -> String {
    let own = describe_count(evidence.own);
    let peers = describe_count(evidence.peers);
    let ratio = describe_ratio(evidence.log_ratio);
    let ratio = if evidence.habit { "now a habit of this account" } else { &ratio };
    format!("{name}: value seen {own} for this account, {peers} for peer accounts; {ratio}")
}

fn describe_count(count: u64) -> String {
    match count {
        1 => "once".to_owned(),
        _ => format!("{} times", number(count)),
    }
}

/// Describes a log-likelihood ratio in words.
fn describe_ratio(evidence: f64) -> String {
    let times = value(evidence.abs().exp().round() as f32);
    // A smaller ratio would be rounded to "1 times".
    if evidence.abs() < 1.5f64.ln() {
        "equally likely for this account and others".to_owned()
    } else if evidence > 0.0 {
        format!("{times} times as likely for other accounts as for this one")
    } else {
        format!("{times} times as likely for this account as for others")
    }
}

struct UsersScorer(Arc<Users>);

impl Scorer for UsersScorer {
    fn score(&mut self, block: &Block, out: &mut Vec<RowScore>) -> Result<(), Error> {
        out.clear();
        let columns = UserColumns::from_schema(&block.schema);
        self.0.check_schema(block, &columns)?;
        out.extend((0..block.len()).map(|row| {
            self.0.score(block, &columns, row).map_or(RowScore::Abstain, RowScore::Score)
        }));
        Ok(())
    }
}
