//! Ridge regression via the normal equations, used to fit the autoregressive members.
//!
//! See Hoerl and Kennard, "Ridge regression", Technometrics 1970. Coefficients can be shrunk
//! towards a prior instead of 0. Huber weights ("Robust estimation of a location parameter", 1964)
//! prevent a single burst from dominating the coefficients.

use crate::stats::{MAD_TO_SD, median};

/// Residuals within this many standard deviations get full weight.
const HUBER: f64 = 2.5;

/// A pivot below this fraction of the largest diagonal element indicates collinear columns. The
/// ridge penalty prevents that unless the series is almost constant.
const MIN_PIVOT_RATIO: f64 = 1e-12;

/// A row-major design matrix with one target per row.
#[derive(Debug, Default)]
pub(crate) struct DesignMatrix {
    columns: usize,
    inputs: Vec<f64>,
    targets: Vec<f64>,
}

/// The shrinkage strength and target of one column.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Prior {
    /// Added to the diagonal.
    pub(crate) strength: f64,
    /// The coefficient in the absence of data.
    pub(crate) mean: f64,
}

impl DesignMatrix {
    pub(crate) fn new(columns: usize, rows: usize) -> Self {
        let inputs = Vec::with_capacity(columns * rows);
        Self { columns, inputs, targets: Vec::with_capacity(rows) }
    }

    /// Builds the regression of each value on its `lags`, which must be ascending.
    pub(crate) fn autoregression(values: &[f64], lags: &[usize]) -> Option<Self> {
        let longest = *lags.last()?;
        let mut design = Self::new(lags.len(), values.len() - longest);
        for at in longest..values.len() {
            design.push(lags.iter().map(|lag| values[at - lag]), values[at]);
        }
        Some(design)
    }

    pub(crate) fn push(&mut self, inputs: impl IntoIterator<Item = f64>, target: f64) {
        self.inputs.extend(inputs);
        self.targets.push(target);
        debug_assert_eq!(self.inputs.len(), self.columns * self.targets.len());
    }

    /// Returns the coefficients for the row `weights` (all 1 if empty), or `None` if singular.
    pub(crate) fn solve(&self, priors: &[Prior], weights: &[f64]) -> Option<Vec<f64>> {
        let columns = self.columns;
        // Accumulate the upper triangle of X'WX in `gram`, row-major, and X'Wy in `right`.
        let mut gram = vec![0.0; columns * columns];
        let mut right = vec![0.0; columns];
        for (index, (row, target)) in
            self.inputs.chunks_exact(columns).zip(&self.targets).enumerate()
        {
            let weight = weights.get(index).copied().unwrap_or(1.0);
            for (i, input) in row.iter().enumerate() {
                // Most columns are hour indicators, which are 0 in most rows.
                if *input == 0.0 {
                    continue;
                }
                let scaled = weight * input;
                right[i] += scaled * target;
                for (sum, other) in
                    gram[i * columns + i..(i + 1) * columns].iter_mut().zip(&row[i..])
                {
                    *sum += scaled * other;
                }
            }
        }

        for (i, prior) in priors.iter().enumerate() {
            gram[i * columns + i] += prior.strength;
            right[i] += prior.strength * prior.mean;
        }
        cholesky(gram, right, columns)
    }

    /// Solves for the coefficients, iteratively down-weighting rows with large residuals.
    pub(crate) fn solve_robustly(&self, priors: &[Prior], rounds: usize) -> Option<Vec<f64>> {
        let mut coefficients = self.solve(priors, &[])?;
        for _ in 0..rounds {
            let residuals = self.residuals(&coefficients);
            let bound = HUBER * MAD_TO_SD * median(residuals.iter().map(|residual| residual.abs()));
            // Most rows fit exactly, which leaves no scale to weigh the others by.
            if bound <= 0.0 {
                break;
            }
            let weights: Vec<f64> =
                residuals.iter().map(|residual| 1.0 / (residual.abs() / bound).max(1.0)).collect();
            coefficients = self.solve(priors, &weights)?;
        }
        Some(coefficients)
    }

    fn residuals(&self, coefficients: &[f64]) -> Vec<f64> {
        let rows = self.inputs.chunks_exact(self.columns).zip(&self.targets);
        rows.map(|(row, target)| target - dot(row, coefficients)).collect()
    }
}

pub(crate) fn dot(a: &[f64], b: &[f64]) -> f64 {
    a.iter().zip(b).map(|(x, y)| x * y).sum()
}

/// Predicts the next value from its `lags` and their coefficients.
pub(crate) fn predict_next(values: &[f64], lags: &[usize], coefficients: &[f64]) -> f64 {
    lags.iter()
        .zip(coefficients)
        .map(|(lag, coefficient)| values[values.len() - lag] * coefficient)
        .sum()
}

/// Solves `gram · x = right` for a symmetric positive definite matrix, given its upper triangle.
fn cholesky(mut gram: Vec<f64>, mut right: Vec<f64>, size: usize) -> Option<Vec<f64>> {
    let largest = (0..size).map(|i| gram[i * size + i]).fold(0.0, f64::max);

    // Row i of the upper half becomes row i of the factor U with U'U = gram.
    for i in 0..size {
        let pivot = gram[i * size + i];
        if !(pivot.is_finite() && pivot > MIN_PIVOT_RATIO * largest) {
            return None;
        }
        let root = pivot.sqrt();
        let (upper, lower) = gram.split_at_mut((i + 1) * size);
        let row = &mut upper[i * size..];
        for entry in &mut row[i..] {
            *entry /= root;
        }
        for (below, j) in lower.chunks_exact_mut(size).zip(i + 1..) {
            let factor = row[j];
            if factor != 0.0 {
                for (entry, above) in below[j..].iter_mut().zip(&row[j..]) {
                    *entry -= factor * above;
                }
            }
        }
    }

    // Forward substitution with U'.
    for i in 0..size {
        right[i] /= gram[i * size + i];
        let solved = right[i];
        for j in i + 1..size {
            right[j] -= gram[i * size + j] * solved;
        }
    }

    // Back substitution with U.
    for i in (0..size).rev() {
        let sum = dot(&gram[i * size + i + 1..(i + 1) * size], &right[i + 1..]);
        right[i] = (right[i] - sum) / gram[i * size + i];
    }
    right.iter().all(|value| value.is_finite()).then_some(right)
}

#[cfg(test)]
mod tests;
