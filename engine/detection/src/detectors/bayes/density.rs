//! A mixture laid out for scoring: non-empty components in SIMD lanes, with constants folded.
//!
//! The density uses Gaussians at the posterior means (weight, mean, inverse expected precision).
//! The exact Student's t predictive density would cost a logarithm per column and component. The
//! arithmetic is plain and in a fixed order, so results are bit-identical on every machine.

use super::mixture::{Mixture, MixtureStatistics};
use crate::detectors::sequence::math;

/// Number of components processed in parallel.
const LANES: usize = 8;

/// A component with fewer rows has been emptied by the prior and is not scored.
const MIN_COMPONENT_ROWS: f64 = 0.5;

/// The log-density of unused lanes.
const LOG_ZERO: f32 = -1e30;

/// The active components of a mixture, grouped into lanes.
#[derive(Clone, Debug)]
pub struct Density {
    /// Indices of the components in the statistics.
    pub active: Vec<usize>,
    constants: Vec<[f32; LANES]>,
    /// Mean and half precision, by column within each group of lanes.
    terms: Vec<([f32; LANES], [f32; LANES])>,
    columns: usize,
}

impl Density {
    pub fn new(mixture: &Mixture, statistics: &MixtureStatistics) -> Self {
        let columns = statistics.columns;
        let is_active = |k: &usize| statistics.rows[*k] >= MIN_COMPONENT_ROWS;
        let active: Vec<usize> = (0..statistics.rows.len()).filter(is_active).collect();
        let (mut constants, mut terms) = (Vec::new(), Vec::new());
        for group in active.chunks(LANES) {
            let mut constant = [LOG_ZERO; LANES];
            for (lane, &k) in group.iter().enumerate() {
                let own = &mixture.columns[k * columns..(k + 1) * columns];
                let logs: f64 = own.iter().map(|c| (std::f64::consts::TAU * c.variance).ln()).sum();
                constant[lane] = (mixture.weight[k].ln() - 0.5 * logs) as f32;
            }
            constants.push(constant);
            for d in 0..columns {
                let (mut mean, mut half) = ([0.0; LANES], [0.0; LANES]);
                for (lane, &k) in group.iter().enumerate() {
                    let column = mixture.columns[k * columns + d];
                    mean[lane] = column.mean as f32;
                    half[lane] = (0.5 / column.variance) as f32;
                }
                terms.push((mean, half));
            }
        }
        Self { active, constants, terms, columns }
    }

    pub fn is_finite(&self) -> bool {
        let terms = self.terms.iter().flat_map(|(m, h)| m.iter().chain(h));
        self.constants.as_flattened().iter().chain(terms).all(|x| x.is_finite())
    }

    /// Overwrites `logs` with ln(weight · density) of each active component, in groups of lanes.
    #[inline(always)]
    fn log_joint(&self, row: &[f32], logs: &mut Vec<[f32; LANES]>) {
        logs.clear();
        for (g, constant) in self.constants.iter().enumerate() {
            let mut log = *constant;
            let terms = &self.terms[g * self.columns..(g + 1) * self.columns];
            for (x, (mean, half)) in row.iter().zip(terms) {
                for lane in 0..LANES {
                    let delta = x - mean[lane];
                    log[lane] -= delta * delta * half[lane];
                }
            }
            logs.push(log);
        }
    }

    /// Returns −ln of the density at `row`, or 0 if there are no components.
    #[inline(always)]
    pub fn neg_log_density(&self, row: &[f32], logs: &mut Vec<[f32; LANES]>) -> f32 {
        if self.active.is_empty() {
            return 0.0;
        }
        self.log_joint(row, logs);
        let mut max = [LOG_ZERO; LANES];
        for group in logs.iter() {
            for lane in 0..LANES {
                max[lane] = if group[lane] > max[lane] { group[lane] } else { max[lane] };
            }
        }
        let max = max.iter().fold(LOG_ZERO, |a, &b| if b > a { b } else { a });
        let mut sums = [0.0f32; LANES];
        for group in logs.iter() {
            for lane in 0..LANES {
                sums[lane] += math::exp(group[lane] - max);
            }
        }
        -(max + math::ln(sums.iter().sum()))
    }

    /// Returns each active component's responsibility for `row`, in the order of `active`.
    pub fn responsibilities(&self, row: &[f32]) -> Vec<f64> {
        let mut logs = Vec::new();
        self.log_joint(row, &mut logs);
        let logs = &logs.as_flattened()[..self.active.len()];
        let max = logs.iter().copied().fold(LOG_ZERO, f32::max);
        let weights: Vec<f64> = logs.iter().map(|l| f64::from(l - max).exp()).collect();
        let sum: f64 = weights.iter().sum();
        weights.into_iter().map(|p| p / sum).collect()
    }
}
