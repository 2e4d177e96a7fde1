//! Fits PCA, k-means and logistic regression with linfa, reproducibly: the same rows and seed give
//! the same parameters.
//!
//! This is the only crate that uses linfa, and it is used only in training. The results are plain
//! numbers, so stored models and their scores do not depend on linfa's version.

pub mod sparse;

use linfa::prelude::{Dataset, DatasetBase, Fit};
use linfa_clustering::KMeans;
use linfa_logistic::LogisticRegression;
use linfa_reduction::Pca;
use ndarray::{Array1, Array2, ArrayView2, Axis};
use rand_xoshiro::Xoshiro256Plus;
use rand_xoshiro::rand_core::SeedableRng;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Restarts of k-means, of which the best is used.
const KMEANS_RUNS: usize = 3;

const MAX_ITERATIONS: u64 = 100;

fn widen(rows: ArrayView2<'_, f32>) -> Array2<f64> {
    rows.mapv(f64::from)
}

fn narrow(rows: &Array2<f64>) -> Vec<Vec<f32>> {
    rows.outer_iter().map(|row| row.iter().map(|value| *value as f32).collect()).collect()
}

fn dot(a: &[f32], b: &[f32]) -> f32 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}

fn is_unit_vector(vector: &[f32]) -> bool {
    (dot(vector, vector) - 1.0).abs() < 1e-3
}

fn euclidean_distance(a: &[f32], b: &[f32]) -> f32 {
    a.iter().zip(b).map(|(a, b)| (a - b) * (a - b)).sum::<f32>().sqrt()
}

/// Counts the distinct rows, up to `limit`.
fn distinct_rows(rows: ArrayView2<'_, f32>, limit: usize) -> usize {
    let mut distinct = BTreeSet::new();
    for row in rows.outer_iter() {
        if distinct.len() >= limit {
            break;
        }
        // Adding 0 turns −0 into 0.
        distinct.insert(row.iter().map(|value| (value + 0.0).to_bits()).collect::<Vec<_>>());
    }
    distinct.len()
}

/// The mean and the principal components of some rows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Subspace {
    mean: Vec<f32>,
    /// Orthonormal.
    components: Vec<Vec<f32>>,
}

impl Subspace {
    /// Fits up to `components` components. Rows of a lower rank get fewer.
    pub fn fit(rows: ArrayView2<'_, f32>, components: usize) -> Self {
        let data = widen(rows);
        let mean = data.mean_axis(Axis(0)).unwrap_or_else(|| Array1::zeros(rows.ncols()));
        // n distinct rows span at most n − 1 dimensions around their mean.
        let rank = distinct_rows(rows, components + 1).saturating_sub(1).min(rows.ncols());
        let data = DatasetBase::from(data);

        // The iterative solver fails if it is asked for more components than the rows have, and
        // `rank` is only an upper bound. Ask for fewer until the result is valid.
        let fitted = (1..=rank).rev().find_map(|count| {
            let pca = Pca::params(count).fit(&data).ok()?;
            let components = narrow(pca.components());
            components.iter().all(|component| is_unit_vector(component)).then_some(components)
        });

        let mean = mean.iter().map(|value| *value as f32).collect();
        Self { mean, components: fitted.unwrap_or_default() }
    }

    /// Returns the part of `row` that the components do not reconstruct.
    pub fn residual(&self, row: &[f32]) -> Vec<f32> {
        let mut residual: Vec<f32> =
            row.iter().zip(&self.mean).map(|(value, mean)| value - mean).collect();
        for component in &self.components {
            let length = dot(&residual, component);
            for (value, direction) in residual.iter_mut().zip(component) {
                *value -= length * direction;
            }
        }
        residual
    }

    /// Returns the Euclidean distance of `row` from the subspace.
    pub fn distance(&self, row: &[f32]) -> f32 {
        let residual = self.residual(row);
        dot(&residual, &residual).sqrt()
    }

    /// Returns whether a decoded subspace is finite and has `width` columns.
    pub fn is_valid(&self, width: usize) -> bool {
        let is_valid =
            |row: &Vec<f32>| row.len() == width && row.iter().all(|value| value.is_finite());
        is_valid(&self.mean) && self.components.iter().all(is_valid)
    }
}

/// The centroids of k-means clusters.
#[derive(Clone, Debug, PartialEq)]
pub struct Centroids(Vec<Vec<f32>>);

impl Centroids {
    /// Fits up to `clusters` clusters with k-means++ seeding, and never more than there are
    /// distinct rows.
    pub fn fit(rows: ArrayView2<'_, f32>, clusters: usize, seed: u64) -> Self {
        let clusters = distinct_rows(rows, clusters);
        let fitted = KMeans::params_with_rng(clusters, Xoshiro256Plus::seed_from_u64(seed))
            .n_runs(KMEANS_RUNS)
            .max_n_iterations(MAX_ITERATIONS)
            .fit(&DatasetBase::from(widen(rows)));
        // Fitting fails only without rows, or with values that are not finite.
        Self(fitted.map(|model| narrow(model.centroids())).unwrap_or_default())
    }

    /// Returns the index of the nearest centroid. Ties go to the first.
    pub fn cluster_of(&self, row: &[f32]) -> usize {
        let (index, _) = self.nearest(row);
        index
    }

    /// Returns the Euclidean distance of `row` from the nearest centroid.
    pub fn distance(&self, row: &[f32]) -> f32 {
        let (_, distance) = self.nearest(row);
        distance
    }

    /// Returns the index and distance of the nearest centroid, or zeros if there is none.
    fn nearest(&self, row: &[f32]) -> (usize, f32) {
        let distances = self.0.iter().map(|centroid| euclidean_distance(centroid, row));
        distances.enumerate().min_by(|(_, a), (_, b)| a.total_cmp(b)).unwrap_or_default()
    }
}

/// A logistic regression with L2 regularization.
#[derive(Clone, Debug, PartialEq)]
pub struct Logistic {
    weights: Vec<f32>,
    intercept: f32,
}

impl Logistic {
    /// Fits the log-odds that a row is `positive`. Returns `None` unless both classes occur.
    pub fn fit(rows: ArrayView2<'_, f32>, positive: &[bool]) -> Option<Self> {
        let data = Dataset::new(widen(rows), Array1::from(positive.to_vec()));
        let model = LogisticRegression::new().max_iterations(MAX_ITERATIONS).fit(&data).ok()?;

        // linfa chooses its positive class by frequency. If it chose `false`, negate the model.
        let sign = if model.labels().pos.class { 1.0 } else { -1.0 };
        let weights = model.params().iter().map(|weight| (sign * weight) as f32).collect();
        Some(Self { weights, intercept: (sign * model.intercept()) as f32 })
    }

    pub fn log_odds(&self, row: &[f32]) -> f32 {
        self.intercept + dot(&self.weights, row)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns rows that vary in the first two of 20 columns only.
    fn plane() -> Array2<f32> {
        Array2::from_shape_fn((200, 20), |(row, column)| match column {
            0 => (row % 10) as f32,
            1 => (row / 10) as f32,
            _ => 1.0,
        })
    }

    #[test]
    fn subspace_distance_ignores_the_directions_in_which_the_rows_vary() {
        let (subspace, mut row) = (Subspace::fit(plane().view(), 3), [1.0; 20]);
        row[..2].copy_from_slice(&[50.0, -7.0]);
        assert!(subspace.distance(&row) < 0.01);
        row[5] = 4.0;
        assert!((subspace.distance(&row) - 3.0).abs() < 0.01);
        assert_eq!(subspace, Subspace::fit(plane().view(), 3));
    }

    #[test]
    fn identical_or_no_rows_give_usable_models() {
        for rows in [0, 1, 50] {
            let rows = Array2::<f32>::zeros((rows, 2));
            assert_eq!(Subspace::fit(rows.view(), 3).distance(&[3.0, 4.0]), 5.0);
            assert_eq!(Centroids::fit(rows.view(), 4, 1).cluster_of(&[3.0, 4.0]), 0);
            assert_eq!(Logistic::fit(rows.view(), &vec![false; rows.nrows()]), None);
        }
    }

    #[test]
    fn clusters_depend_only_on_the_rows_and_the_seed() {
        let fit = |seed| Centroids::fit(plane().view(), 7, seed);
        assert_eq!(fit(1), fit(1));
        assert_ne!(fit(1), fit(2));
    }

    #[test]
    fn log_odds_favor_the_positive_class_whether_it_is_rare_or_common() {
        for boundary in [2, 18] {
            let positive: Vec<bool> = (0..200).map(|row| row / 10 >= boundary).collect();
            let (model, rows) = (Logistic::fit(plane().view(), &positive).unwrap(), plane());
            let odds = |row: usize| model.log_odds(&rows.row(row).to_vec());
            assert!(odds(0) < 0.0 && odds(199) > 0.0, "{boundary}");
        }
    }
}
