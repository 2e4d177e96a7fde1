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
        let mut rows: Vec<(u64, Vec<usize>)> =
            by_account.into_iter().filter(|(_, rows)| rows.len() >= MIN_ACCOUNT_ROWS).collect();
        rows.sort_by(|a, b| b.1.len().cmp(&a.1.len()).then(a.0.cmp(&b.0)));
        rows.truncate(MAX_ACCOUNTS);
        rows.sort_unstable();
        let learn = |rows: &[usize]| Profile::from_rows(block, &columns, rows);
        let profiles: Vec<Profile> = rows.iter().map(|(_, rows)| learn(rows)).collect();
        let grouped = groups::assign(&profiles, options.seed);
        let count = grouped.iter().max().map_or(0, |&g| usize::from(g) + 1);
        let group = |number: usize| -> Vec<usize> {
            let own = rows.iter().zip(&grouped).filter(|(_, g)| usize::from(**g) == number);
            own.flat_map(|((_, rows), _)| rows.iter().copied()).collect()
        };
        let (first, last) = (block.time.iter().min(), block.time.iter().max());
        let groups = (0..count).map(|number| learn(&group(number))).collect();
        let accounts = rows.into_iter().zip(grouped).zip(profiles);
        let accounts =
            accounts.map(|(((id, _), group), profile)| AccountProfile { id, group, profile });
        let params = UsersParams {
            kinds: column_names(block, &columns),
            tokens: block.schema.tokens,
            span: first.zip(last).map_or(0.0, |(first, last)| last.since(*first)),
            all: learn(&account_rows),
            groups,
            accounts: accounts.collect(),
            mean: 0.0,
        };
        let mut model = Self { format: FORMAT, params };
        let scores = (0..block.len()).filter_map(|row| model.score(block, &columns, row));
        let (sum, n) = scores.fold((0.0, 0u32), |(sum, n), s| (sum + f64::from(s), n + 1));
        model.params.mean = (sum / f64::from(n.max(1))) as f32;
        Ok(model)
    }
}
