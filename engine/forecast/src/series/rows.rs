//! Builds a series from `(time, value)` rows. Irregularities are handled by policy and counted.

use super::{Error, Grid, Series, check};
use crate::limits::{MAX_ROWS, MAX_STEPS};
use crate::stats::mean;
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The policy for steps without a row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum GapPolicy {
    /// Uses 0. Suitable for event counts from a source that was up.
    #[default]
    Zero,
    /// Treats the step as unobserved. It is imputed from the same position in the adjacent seasons
    /// if they were observed, and otherwise from the nearest observed steps. Imputed values are
    /// excluded from error metrics.
    Unknown,
}

/// The policy for multiple rows in one step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum DuplicatePolicy {
    #[default]
    Sum,
    Mean,
    Largest,
    Refuse,
}

/// The policy for negative values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum NegativePolicy {
    Keep,
    Zero,
    #[default]
    Refuse,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum NanPolicy {
    /// Treats the step as unobserved regardless of the gap policy. See [`GapPolicy::Unknown`].
    Missing,
    #[default]
    Refuse,
}

/// The policies for irregular rows. The default suits event counts. Infinite values are always
/// rejected, and row order never matters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowPolicy {
    pub gaps: GapPolicy,
    pub duplicates: DuplicatePolicy,
    pub negatives: NegativePolicy,
    pub not_a_number: NanPolicy,
}

/// The number of irregularities of each kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowStats {
    /// Steps without a row, between the first and the last one.
    pub gaps: usize,
    /// Rows after the first in their step.
    pub duplicates: usize,
    /// Negative values replaced with 0.
    pub negatives: usize,
    pub not_a_number: usize,
}

/// A row that the policy has accepted.
struct Sample {
    step: i64,
    value: f64,
    /// Zero-based index in input order.
    row: usize,
}

impl Series {
    /// Builds a series from rows in any order. Each row belongs to the step that contains its time.
    ///
    /// # Errors
    /// Returns [`Error::Row`] for the first row that the policy rejects, [`Error::TooMany`] or
    /// [`Error::Empty`].
    pub fn from_rows(
        grid: Grid,
        rows: &[(Timestamp, f64)],
        policy: RowPolicy,
    ) -> Result<(Self, RowStats), Error> {
        if rows.len() > MAX_ROWS {
            return Err(Error::TooMany { unit: "rows", found: rows.len(), max: MAX_ROWS });
        }

        let mut stats = RowStats::default();
        let mut samples = Vec::with_capacity(rows.len());
        let mut unobserved = BTreeSet::new();
        for (row, (time, value)) in rows.iter().enumerate() {
            let step = grid.step_of(*time);
            match accept(row, *value, policy, &mut stats)? {
                Some(value) => samples.push(Sample { step, value, row }),
                None => {
                    unobserved.insert(step);
                }
            }
        }
        // Sort by value within a step, so that the floating-point sum is independent of row order.
        samples.sort_unstable_by(|a, b| {
            a.step.cmp(&b.step).then(a.value.total_cmp(&b.value)).then(a.row.cmp(&b.row))
        });

        let first = samples.first().ok_or(Error::Empty)?.step;
        let last = samples.last().ok_or(Error::Empty)?.step;
        let steps = last.abs_diff(first).saturating_add(1);
        if steps > MAX_STEPS as u64 {
            let found = usize::try_from(steps).unwrap_or(usize::MAX);
            return Err(Error::TooMany { unit: "steps", found, max: MAX_STEPS });
        }

        let mut values = vec![None; steps as usize];
        for group in samples.chunk_by(|a, b| a.step == b.step) {
            stats.duplicates += group.len() - 1;
            let value = join(group, policy.duplicates)?;
            // Valid values can still add up to one that is out of range.
            check(group[0].row, value)?;
            values[group[0].step.abs_diff(first) as usize] = Some(value);
        }

        stats.gaps = values.iter().filter(|value| value.is_none()).count();
        if policy.gaps == GapPolicy::Zero {
            for (step, value) in (first..).zip(&mut values) {
                if !unobserved.contains(&step) {
                    value.get_or_insert(0.0);
                }
            }
        }
        let (values, filled) = impute(&values, grid.seasons().short);
        Ok((Self { grid, first, values, filled }, stats))
    }
}

/// Applies the policy to one value. Returns `None` if it counts as unobserved.
fn accept(
    row: usize,
    value: f64,
    policy: RowPolicy,
    stats: &mut RowStats,
) -> Result<Option<f64>, Error> {
    if value.is_nan() && policy.not_a_number == NanPolicy::Missing {
        stats.not_a_number += 1;
        return Ok(None);
    }
    check(row, value)?;
    if value >= 0.0 {
        return Ok(Some(value));
    }
    match policy.negatives {
        NegativePolicy::Keep => Ok(Some(value)),
        NegativePolicy::Zero => {
            stats.negatives += 1;
            Ok(Some(0.0))
        }
        NegativePolicy::Refuse => Err(Error::Row { row, value, problem: "is negative" }),
    }
}

/// Merges the rows of one step, which must be sorted by value.
fn join(group: &[Sample], duplicates: DuplicatePolicy) -> Result<f64, Error> {
    let sum: f64 = group.iter().map(|sample| sample.value).sum();
    match duplicates {
        DuplicatePolicy::Sum => Ok(sum),
        DuplicatePolicy::Mean => Ok(sum / group.len() as f64),
        DuplicatePolicy::Largest => Ok(group[group.len() - 1].value),
        DuplicatePolicy::Refuse if group.len() == 1 => Ok(sum),
        DuplicatePolicy::Refuse => {
            let later = group.iter().max_by_key(|sample| sample.row).unwrap_or(&group[0]);
            let problem = "is a second value for the same time step";
            Err(Error::Row { row: later.row, value: later.value, problem })
        }
    }
}

/// Imputes missing values. Returns all values and the indices of the imputed ones.
fn impute(values: &[Option<f64>], season: usize) -> (Vec<f64>, Vec<usize>) {
    let nearest = nearest(values);
    let estimate = |at: usize| {
        let season_before = at.checked_sub(season).and_then(|earlier| values[earlier]);
        let season_after = values.get(at + season).copied().flatten();
        match (season_before, season_after) {
            (Some(before), Some(after)) => mean(&[before, after]),
            (Some(only), None) | (None, Some(only)) => only,
            (None, None) => nearest[at],
        }
    };

    let complete = (0..values.len()).map(|at| values[at].unwrap_or_else(|| estimate(at))).collect();
    let filled = (0..values.len()).filter(|at| values[*at].is_none()).collect();
    (complete, filled)
}

/// Returns, for each index, the mean of the nearest observed values on both sides.
fn nearest(values: &[Option<f64>]) -> Vec<f64> {
    let mut after = vec![None; values.len()];
    let mut seen = None;
    for (at, value) in values.iter().enumerate().rev() {
        seen = value.or(seen);
        after[at] = seen;
    }

    let mut before = None;
    let mut means = Vec::with_capacity(values.len());
    for (value, after) in values.iter().zip(after) {
        before = value.or(before);
        // At either end of the series, the only neighbour counts twice.
        means.push(mean(&[before.or(after).unwrap_or(0.0), after.or(before).unwrap_or(0.0)]));
    }
    means
}
