//! Logistic regression on sparse rows. linfa takes only dense ones, and the 5,000 commands with
//! 10,000 terms that train the process model would fill 400 MB with zeros.

/// Descent ends when no weight's gradient is greater, or after this many steps.
const TOLERANCE: f64 = 1e-5;
const MAX_STEPS: usize = 20_000;

/// A row as its columns that are not zero, with their values.
#[derive(Clone, Debug)]
pub struct SparseRow {
    pub cells: Vec<(usize, f32)>,
    pub is_positive: bool,
}

/// A fitted logistic regression, with one weight per column.
#[derive(Clone, Debug, PartialEq)]
pub struct SparseLogistic {
    pub weights: Vec<f64>,
    pub intercept: f64,
}

/// A row, and the factor of its loss.
struct WeightedRow<'r> {
    row: &'r SparseRow,
    cost: f64,
}

impl SparseLogistic {
    /// Minimizes half the squared weights plus `cost` times the log loss, in which both classes
    /// weigh the same. Returns `None` unless both occur. All columns must be below `width`.
    pub fn fit(rows: &[SparseRow], width: usize, cost: f64) -> Option<Self> {
        let positives = rows.iter().filter(|row| row.is_positive).count();
        if positives == 0 || positives == rows.len() {
            return None;
        }
        let weighted = |row| {
            let row: &SparseRow = row;
            let class = if row.is_positive { positives } else { rows.len() - positives };
            WeightedRow { row, cost: cost * rows.len() as f64 / (2 * class) as f64 }
        };
        let rows: Vec<WeightedRow<'_>> = rows.iter().map(weighted).collect();

        // Nesterov's method. The penalty's curvature is 1, and `curvature` bounds that of the sum.
        let curvature = 1.0 + rows.iter().map(WeightedRow::max_curvature).sum::<f64>();
        let momentum = (curvature.sqrt() - 1.0) / (curvature.sqrt() + 1.0);
        // The intercept follows the weights.
        let mut current = vec![0.0; width + 1];
        let mut ahead = current.clone();
        for _ in 0..MAX_STEPS {
            let gradient = gradient(&rows, &ahead);
            if gradient.iter().all(|slope| slope.abs() < TOLERANCE) {
                break;
            }
            for ((current, ahead), slope) in current.iter_mut().zip(&mut ahead).zip(gradient) {
                let next = *ahead - slope / curvature;
                *ahead = next + momentum * (next - *current);
                *current = next;
            }
        }

        let intercept = ahead.pop()?;
        Some(Self { weights: ahead, intercept })
    }
}

impl WeightedRow<'_> {
    fn max_curvature(&self) -> f64 {
        let squares: f64 = self.row.cells.iter().map(|(_, value)| f64::from(value * value)).sum();
        self.cost * (1.0 + squares) / 4.0
    }
}

/// Returns the gradient at `parameters`, whose last is the intercept and has no penalty.
fn gradient(rows: &[WeightedRow<'_>], parameters: &[f64]) -> Vec<f64> {
    let intercept = parameters.len() - 1;
    let mut gradient = parameters.to_vec();
    gradient[intercept] = 0.0;

    for WeightedRow { row, cost } in rows {
        let terms = row.cells.iter().map(|&(column, value)| parameters[column] * f64::from(value));
        let log_odds = parameters[intercept] + terms.sum::<f64>();
        let error = cost * (1.0 / (1.0 + (-log_odds).exp()) - f64::from(row.is_positive));

        gradient[intercept] += error;
        for &(column, value) in &row.cells {
            gradient[column] += error * f64::from(value);
        }
    }
    gradient
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Logistic;
    use ndarray::Array2;

    #[test]
    fn result_equals_that_of_linfa() {
        let dense =
            Array2::from_shape_fn((60, 4), |(row, column)| (row * (column + 2) % 7 / 3) as f32);
        let positive: Vec<bool> = (0..60).map(|row| (row % 7 + row / 7) % 2 == 0).collect();
        assert_eq!(positive.iter().filter(|flag| **flag).count(), 30, "linfa does not balance");

        let rows = dense.outer_iter().zip(&positive).map(|(row, &is_positive)| SparseRow {
            cells: row.iter().copied().enumerate().filter(|(_, value)| *value != 0.0).collect(),
            is_positive,
        });
        let sparse = SparseLogistic::fit(&rows.collect::<Vec<_>>(), 4, 1.0).unwrap();
        let expected = Logistic::fit(dense.view(), &positive).unwrap();

        for (own, linfa) in sparse.weights.iter().zip(&expected.weights) {
            assert!((own - f64::from(*linfa)).abs() < 1e-3, "{sparse:?} {expected:?}");
        }
        assert!((sparse.intercept - f64::from(expected.intercept)).abs() < 1e-3);
    }
}
