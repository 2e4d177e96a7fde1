//! A mixture of diagonal Gaussians, fitted by classification EM from k-means clusters.
//!
//! A row is scored against its most likely component. That needs no exponential, so scores are
//! identical on every platform.

use fitting::Centroids;
use ndarray::{ArrayView2, Axis};
use serde::{Deserialize, Serialize};

const COMPONENTS: usize = 4;
const ROUNDS: usize = 5;

/// Added to each variance, because most columns of a component are always 0.
pub(super) const MIN_VARIANCE: f32 = 0.05;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Component {
    /// The negative log density at the mean, relative to the densest component.
    cost: f32,
    /// The mean and variance of each column.
    columns: Vec<(f32, f32)>,
}

impl Component {
    fn cost_of(&self, row: &[f32]) -> f32 {
        let term = |((mean, variance), x): (&(f32, f32), &f32)| (x - mean) * (x - mean) / variance;
        self.cost + self.columns.iter().zip(row).map(term).sum::<f32>() / 2.0
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Mixture(Vec<Component>);

impl Mixture {
    pub(super) fn fit(rows: ArrayView2<'_, f32>, seed: u64) -> Self {
        let points: Vec<Vec<f32>> = rows.outer_iter().map(|row| row.to_vec()).collect();
        let centroids = Centroids::fit(rows, COMPONENTS, seed);
        let mut labels: Vec<usize> = points.iter().map(|row| centroids.nearest(row).0).collect();
        let mut mixture = Self::default();
        for _ in 0..ROUNDS {
            mixture = Self::from_labels(rows, &labels);
            labels = points.iter().map(|row| mixture.nearest(row).0).collect();
        }
        mixture
    }

    fn from_labels(rows: ArrayView2<'_, f32>, labels: &[usize]) -> Self {
        let component = |label: usize| {
            let members: Vec<usize> = (0..labels.len()).filter(|it| labels[*it] == label).collect();
            let members = rows.select(Axis(0), &members);
            let means = members.mean_axis(Axis(0))?;
            let variances = members.var_axis(Axis(0), 0.0) + MIN_VARIANCE;
            let cost = variances.mapv(f32::ln).sum() / 2.0 - (members.nrows() as f32).ln();
            Some(Component { cost, columns: means.into_iter().zip(variances).collect() })
        };
        let mut components: Vec<Component> = (0..COMPONENTS).filter_map(component).collect();
        let least = components.iter().map(|it| it.cost).fold(f32::INFINITY, f32::min);
        components.iter_mut().for_each(|component| component.cost -= least);
        Self(components)
    }

    fn nearest(&self, row: &[f32]) -> (usize, f32) {
        let costs = self.0.iter().map(|component| component.cost_of(row)).enumerate();
        costs.min_by(|a, b| a.1.total_cmp(&b.1)).unwrap_or_default()
    }

    /// Returns the square root of the row's negative log density, relative to the peak density.
    pub(super) fn score(&self, row: &[f32]) -> f32 {
        self.nearest(row).1.sqrt()
    }

    pub(super) fn is_valid(&self, width: usize) -> bool {
        let is_valid = |it: &Component| {
            it.cost >= 0.0 && it.columns.len() == width && it.columns.iter().all(|c| c.1 > 0.0)
        };
        self.0.iter().all(is_valid)
    }
}
