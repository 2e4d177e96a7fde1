//! Training: groups rows by account, clusters accounts into peer groups, and builds their profiles.

use super::columns::UserColumns;
use super::profile::Profile;
use super::{AccountProfile, FORMAT, Users, UsersParams, account_of, column_names, groups};
use crate::block::Block;
use crate::detector::{Error, TrainOptions};
use std::collections::BTreeMap;

/// Minimum total number of rows that have an account.
const MIN_ROWS: usize = 50;

/// Minimum number of rows for an account to get a profile.
const MIN_ACCOUNT_ROWS: usize = 10;

/// Maximum number of profiles; the most active accounts are chosen. This covers the busiest servers
/// of a large site, and clustering them takes at most a second.
const MAX_ACCOUNTS: usize = 8_192;

/// The training rows of one account.
struct AccountRows {
    id: u64,
    rows: Vec<usize>,
}

impl Users {
    pub fn train(block: &Block, options: &TrainOptions) -> Result<Self, Error> {
        let columns = UserColumns::from_schema(&block.schema);
        let mut by_account: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
        for row in 0..block.len() {
            if let Some(id) = account_of(block, &columns, row) {
                by_account.entry(id).or_default().push(row);
            }
        }
        let account_rows: Vec<usize> = by_account.values().flatten().copied().collect();
        Error::check_rows("users", MIN_ROWS, account_rows.len())?;

        let selected = select_accounts(by_account);
        let learn = |rows: &[usize]| Profile::from_rows(block, &columns, rows);
        let profiles: Vec<Profile> = selected.iter().map(|account| learn(&account.rows)).collect();
        let assignments = groups::assign(&profiles, options.seed);

        let group_count = assignments.iter().max().map_or(0, |&group| usize::from(group) + 1);
        let mut group_rows: Vec<Vec<usize>> = vec![Vec::new(); group_count];
        let mut accounts = Vec::with_capacity(selected.len());
        for ((account, group), profile) in selected.into_iter().zip(assignments).zip(profiles) {
            group_rows[usize::from(group)].extend(account.rows);
            accounts.push(AccountProfile { id: account.id, group, profile });
        }

        let first = block.time.iter().min();
        let last = block.time.iter().max();
        let params = UsersParams {
            kinds: column_names(block, &columns),
            tokens: block.schema.tokens,
            span: first.zip(last).map_or(0.0, |(first, last)| last.since(*first)),
            all: learn(&account_rows),
            groups: group_rows.iter().map(|rows| learn(rows)).collect(),
            accounts,
            mean: 0.0,
        };

        let mut model = Self { format: FORMAT, params };
        model.params.mean = model.mean_score(block, &columns);
        Ok(model)
    }

    /// Returns the mean score of the training rows. Explanations use it as the benign baseline.
    fn mean_score(&self, block: &Block, columns: &UserColumns) -> f32 {
        let mut sum = 0.0;
        let mut count = 0u32;
        for score in (0..block.len()).filter_map(|row| self.score(block, columns, row)) {
            sum += f64::from(score);
            count += 1;
        }
        (sum / f64::from(count.max(1))) as f32
    }
}

/// Returns the accounts that get a profile, sorted by ID.
fn select_accounts(by_account: BTreeMap<u64, Vec<usize>>) -> Vec<AccountRows> {
    let mut accounts: Vec<AccountRows> = by_account
        .into_iter()
        .filter(|(_, rows)| rows.len() >= MIN_ACCOUNT_ROWS)
        .map(|(id, rows)| AccountRows { id, rows })
        .collect();

    accounts.sort_by_key(|account| (std::cmp::Reverse(account.rows.len()), account.id));
    accounts.truncate(MAX_ACCOUNTS);
    accounts.sort_unstable_by_key(|account| account.id);
    accounts
}
