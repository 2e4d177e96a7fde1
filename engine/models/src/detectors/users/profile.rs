//! Behaviour profiles: value counts for an account, a peer group or all accounts.
//!
//! The *compared columns* are those that show who acts, such as the host and the hour.

use super::columns::{ColumnKind, UserColumns};
use crate::block::Block;
use serde::{Deserialize, Serialize};

/// Hours per day. Adjacent hours are counted too, because habits do not end on the hour.
const HOURS: u64 = 24;

/// A frequency table.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ValueCounts {
    pub total: u64,
    /// `(value, count)` pairs, sorted by value.
    values: Vec<(u64, u32)>,
}

impl ValueCounts {
    /// Counts `values`, which may be in any order.
    pub fn from_values(mut values: Vec<u64>) -> Self {
        values.sort_unstable();
        let counted = values.chunk_by(|a, b| a == b).map(|same| (same[0], same.len() as u32));
        Self { total: values.len() as u64, values: counted.collect() }
    }

    pub fn add(&mut self, other: &Self) {
        self.total += other.total;
        for (value, count) in other.iter() {
            match self.search(value) {
                Ok(index) => {
                    let (_, known) = &mut self.values[index];
                    *known = known.saturating_add(count);
                }
                Err(index) => self.values.insert(index, (value, count)),
            }
        }
    }

    pub fn count(&self, value: u64) -> u64 {
        let Ok(index) = self.search(value) else { return 0 };
        let (_, count) = self.values[index];
        u64::from(count)
    }

    /// Returns the index of `value`, or else the index at which it belongs.
    fn search(&self, value: u64) -> Result<usize, usize> {
        self.values.binary_search_by_key(&value, |&(known, _)| known)
    }

    pub fn distinct(&self) -> usize {
        self.values.len()
    }

    pub fn iter(&self) -> impl Iterator<Item = (u64, u32)> + '_ {
        self.values.iter().copied()
    }

    /// Returns `true` if the values are sorted and the counts are positive and sum to `total`.
    pub fn is_valid(&self) -> bool {
        let sum: u64 = self.iter().map(|(_, count)| u64::from(count)).sum();
        self.values.is_sorted_by(|(a, _), (b, _)| a < b)
            && self.iter().all(|(_, count)| count > 0)
            && sum == self.total
    }
}

/// Frequency tables for all compared columns and tokens.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Profile {
    pub rows: u64,
    /// One table per compared column, in column order.
    pub kinds: Vec<ValueCounts>,
    pub tokens: ValueCounts,
    /// Tokens that were followed by another token.
    pub before: ValueCounts,
    /// Token bigrams, keyed by [`pair`].
    pub pairs: ValueCounts,
}

/// Packs a token bigram into one key.
pub fn pair(before: u64, token: u64) -> u64 {
    before << 16 | token
}

/// Returns the token that precedes a row's own, if any.
pub fn previous_token(block: &Block, row: usize) -> Option<u64> {
    block.history[row].as_slice().last().map(|&token| u64::from(token))
}

impl Profile {
    pub fn from_rows(block: &Block, columns: &UserColumns, rows: &[usize]) -> Self {
        // A category of 0 means that the value is missing.
        let kinds = columns.kinds.iter().map(|column| {
            let values = rows
                .iter()
                .map(|&row| block.categories[(row, column.category)])
                .filter(|&value| value != 0)
                .flat_map(|value| with_neighbours(column.kind, value));
            ValueCounts::from_values(values.collect())
        });
        let mut profile =
            Self { rows: rows.len() as u64, kinds: kinds.collect(), ..Self::default() };

        if block.schema.tokens > 0 {
            let tokens = rows.iter().map(|&row| u64::from(block.token[row]));
            profile.tokens = ValueCounts::from_values(tokens.collect());

            let mut befores = Vec::new();
            let mut pairs = Vec::new();
            for &row in rows {
                if let Some(last) = previous_token(block, row) {
                    befores.push(last);
                    pairs.push(pair(last, u64::from(block.token[row])));
                }
            }
            profile.before = ValueCounts::from_values(befores);
            profile.pairs = ValueCounts::from_values(pairs);
        }
        profile
    }

    /// Returns `true` if the profile has `kinds` columns and all of its tables are valid.
    pub fn is_valid(&self, kinds: usize) -> bool {
        let tokens = [&self.tokens, &self.before, &self.pairs];
        self.kinds.len() == kinds && self.kinds.iter().chain(tokens).all(ValueCounts::is_valid)
    }
}

/// Returns the values that one observation counts toward. An hour includes its neighbours.
fn with_neighbours(kind: ColumnKind, value: u64) -> Vec<u64> {
    match kind {
        // Hours are numbered from 1 to 24. Modulo 24, a step of 23 leads to the previous hour.
        ColumnKind::Hour => [HOURS - 1, 0, 1].map(|step| (value - 1 + step) % HOURS + 1).to_vec(),
        ColumnKind::Weekday | ColumnKind::Nominal => vec![value],
    }
}
