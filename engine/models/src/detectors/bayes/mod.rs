//! Hybrid Bayesian detector: scores how unlikely an event's volumes and categories are.
//!
//! Volumes are modelled by a variational Gaussian mixture (`mixture`, laid out for scoring in
//! `density`). Categories arrive from the encoder as surprisals under Dirichlet-smoothed
//! frequencies, and only the largest counts: score = −ln p(volumes) + 5 · max surprisal.
//! `posterior` is the supervised part, which classifies findings and quantifies its confidence.
//! Encoding and calibration live elsewhere.
//!
//! *Volumes* are the numeric columns that the schema marks as such, for example bytes and packets.
//!
//! A row's *amounts* are its values in the columns that the mixture models. A component's
//! *responsibility* for a row is the probability that it produced the row.

pub mod density;
pub mod mixture;
pub mod posterior;
pub mod special;

#[cfg(test)]
mod tests;

use crate::block::Block;
use crate::detector::{
    CatalogueEntry, Error, Explanation, Model, RowScore, Scorer, TrainOptions, Trainer,
    sort_contributions,
};
use crate::detectors::sequence::math::PARALLEL_ROWS;
use crate::observed::ObservedRow;
use crate::schema::Schema;
use density::Density;
use domain::{DetectorKind, codec};
use formatting::{one_in, share};
use mixture::{Mixture, MixtureStatistics};
use ndarray::{ArrayView1, ArrayView2, Axis};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub const ENTRY: CatalogueEntry = CatalogueEntry {
    kind: DetectorKind::Bayes,
    summary: "Bayesian mixture: volumes or categorical values that are rare in benign events",
    format: FORMAT,
    train: Trainer::Benign(|block, options| Ok(Arc::new(Bayes::train(block, options)?))),
    decode: |bytes| Ok(Arc::new(Bayes::decode(bytes)?)),
};

const FORMAT: u8 = 1;

/// Minimum number of rows for a density estimate.
const MIN_ROWS: usize = 50;

/// Weight of the largest surprisal relative to the density. Any value from 4 to 20 performs equally
/// on flows. Summing surprisals performs worse, because correlated categories count one anomaly
/// several times.
const SURPRISAL_WEIGHT: f32 = 5.0;

/// Values are clipped at this many standard deviations.
const CLIP: f32 = 20.0;

const MAX_EXPLAINED_COLUMNS: usize = 3;

/// A trained density model of benign events.
#[derive(Clone, Debug)]
pub struct Bayes {
    params: BayesParams,
    mixture: Mixture,
    density: Density,
}

/// The serialized model. Everything else is derived from it.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct BayesParams {
    width: usize,
    /// Number of leading columns that are numeric.
    numeric: usize,
    /// The numeric columns that the mixture models, ascending.
    columns: Vec<usize>,
    statistics: MixtureStatistics,
    /// Number of rows summed in `surprisal`. It decays at the same rate as the mixture statistics.
    rows: f64,
    /// Sum of each row's largest surprisal.
    surprisal: f64,
}

/// Returns the numeric columns to model: the volumes, or all of them if the schema has no volumes.
fn modelled_columns(schema: &Schema) -> Vec<usize> {
    let volumes = schema.volumes();
    if volumes.is_empty() { (0..schema.numeric.len()).collect() } else { volumes }
}

fn invalid(reason: &str) -> Error {
    Error::Invalid { detector: "bayes", reason: reason.into() }
}

impl Bayes {
    /// Fits the density of benign rows.
    pub fn train(block: &Block, options: &TrainOptions) -> Result<Self, Error> {
        let rows = block.len();
        let width = block.schema.width();
        Error::check_rows("bayes", MIN_ROWS, rows)?;

        let mut params = BayesParams {
            width: width.max(1),
            numeric: block.schema.numeric.len(),
            columns: modelled_columns(&block.schema),
            statistics: MixtureStatistics::default(),
            rows: rows as f64,
            surprisal: 0.0,
        };

        let amounts = params.amounts(block)?;
        params.surprisal = params.surprisal_sum(block);
        params.statistics = mixture::fit(&amounts, params.columns.len(), options.seed);
        Ok(Self::from_params(params))
    }

    fn from_params(params: BayesParams) -> Self {
        let mixture = Mixture::from_statistics(&params.statistics);
        Self { density: Density::new(&mixture, &params.statistics), mixture, params }
    }

    /// Returns this model updated with more benign rows, after scaling the existing statistics by
    /// `decay` (0 to 1). Takes one variational step and does not need the old rows. An empty block
    /// changes nothing.
    pub fn absorb(&self, block: &Block, decay: f64) -> Result<Self, Error> {
        let mut params = self.params.clone();
        let amounts = params.amounts(block)?;
        if block.is_empty() {
            return Ok(self.clone());
        }

        let decay = decay.clamp(0.0, 1.0);
        if !params.columns.is_empty() {
            let (new_statistics, _) = self.mixture.e_step(&amounts);
            params.statistics.decay_and_add(decay, &new_statistics);
        }
        params.rows = params.rows * decay + block.len() as f64;
        params.surprisal = params.surprisal * decay + params.surprisal_sum(block);
        Ok(Self::from_params(params))
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let params: BayesParams = codec::decode(FORMAT, bytes)?;
        if let Some(problem) = params.statistics.problem() {
            return Err(invalid(problem));
        }

        let ascending = params.columns.windows(2).all(|pair| pair[0] < pair[1]);
        let in_range = params.columns.last().is_none_or(|&column| column < params.numeric);
        if !ascending || !in_range || params.numeric > params.width {
            return Err(invalid("column indices are out of order or out of range"));
        }
        if params.statistics.columns != params.columns.len() {
            return Err(invalid("statistics do not match the columns"));
        }

        let positive = params.rows > 0.0 && params.surprisal >= 0.0;
        if !positive || !(params.rows + params.surprisal).is_finite() {
            return Err(invalid("surprisals are negative or not finite"));
        }

        let model = Self::from_params(params);
        if model.density.is_finite() { Ok(model) } else { Err(invalid("density is not finite")) }
    }

    /// Returns the number of components that the prior left active.
    pub fn components(&self) -> usize {
        self.density.active.len()
    }

    fn mean_surprisal(&self) -> f32 {
        (self.params.surprisal / self.params.rows) as f32
    }
}

impl BayesParams {
    fn check_width(&self, block: &Block) -> Result<(), Error> {
        Error::check_width(self.width, block.encoded.ncols())
    }

    /// Returns the clipped modelled columns of all rows, in row-major order.
    fn amounts(&self, block: &Block) -> Result<Vec<f64>, Error> {
        self.check_width(block)?;
        let mut all = Vec::with_capacity(block.len() * self.columns.len());
        let mut row = Vec::new();
        for encoded in block.encoded.outer_iter() {
            self.row_amounts(encoded, &mut row);
            all.extend(row.iter().map(|&amount| f64::from(amount)));
        }
        Ok(all)
    }

    #[inline(always)]
    fn row_amounts(&self, encoded: ArrayView1<'_, f32>, row: &mut Vec<f32>) {
        row.clear();
        row.extend(self.columns.iter().map(|&column| encoded[column].clamp(-CLIP, CLIP)));
    }

    /// Returns the category column with the largest surprisal, and its value.
    #[inline(always)]
    fn max_surprisal(&self, encoded: ArrayView1<'_, f32>) -> Option<(usize, f32)> {
        let mut best = None;
        for column in self.numeric..self.width {
            let surprisal = encoded[column];
            if best.is_none_or(|(_, max)| surprisal > max) {
                best = Some((column, surprisal));
            }
        }
        best
    }

    fn surprisal_sum(&self, block: &Block) -> f64 {
        let greatest =
            |row| self.max_surprisal(row).map_or(0.0, |(_, surprisal)| f64::from(surprisal));
        block.encoded.outer_iter().map(greatest).sum()
    }
}

impl Bayes {
    /// Scores up to `ROWS` rows at once. The results beyond the last row are meaningless.
    #[inline(always)]
    fn score<const ROWS: usize>(
        &self,
        encoded: ArrayView2<'_, f32>,
        scratch: &mut Scratch<ROWS>,
    ) -> [f32; ROWS] {
        let mut surprisals = [0.0; ROWS];
        scratch.amounts.resize(self.params.columns.len(), [0.0; ROWS]);
        for (lane, row) in encoded.outer_iter().enumerate() {
            for (amounts, &column) in scratch.amounts.iter_mut().zip(&self.params.columns) {
                amounts[lane] = row[column].clamp(-CLIP, CLIP);
            }
            surprisals[lane] = self.params.max_surprisal(row).map_or(0.0, |(_, max)| max);
        }

        let mut scores = self.density.neg_log_densities(&scratch.amounts, &mut scratch.logs);
        for (score, surprisal) in scores.iter_mut().zip(surprisals) {
            *score += SURPRISAL_WEIGHT * surprisal;
        }
        scores
    }

    /// Describes the component with the highest responsibility for the row: its share of benign
    /// events, and the values that are unusual even within it.
    fn describe_closest_component(&self, row: &ObservedRow<'_>, amounts: &[f32]) -> Option<String> {
        if amounts.is_empty() {
            return None;
        }

        let responsibilities = self.density.responsibilities(amounts);
        let (dominant, _) =
            responsibilities.iter().enumerate().max_by(|(_, a), (_, b)| a.total_cmp(b))?;
        let component = self.density.active[dominant];
        let columns =
            &self.mixture.columns[component * amounts.len()..(component + 1) * amounts.len()];

        // A value is unusual if it lies over one standard deviation from the component's mean.
        let z_score = |index: &usize| {
            (f64::from(amounts[*index]) - columns[*index].mean).abs()
                / columns[*index].variance.sqrt()
        };
        let mut unusual: Vec<usize> =
            (0..amounts.len()).filter(|index| z_score(index) > 1.0).collect();
        unusual.sort_by(|a, b| z_score(b).total_cmp(&z_score(a)).then(a.cmp(b)));

        let differences = unusual.iter().take(MAX_EXPLAINED_COLUMNS).map(|&index| {
            let mean = columns[index].mean;
            let deviation = columns[index].variance.sqrt();
            let column = self.params.columns[index];
            let low = row.format_encoded(column, (mean - deviation) as f32);
            let high = row.format_encoded(column, (mean + deviation) as f32);
            let name = row.name(column);
            let value = row.format_value(column);
            format!("{name} ({value}; usual in the group: {low} to {high})")
        });
        let differences: Vec<String> = differences.collect();

        let group = share(self.mixture.weight[component]);
        let but = if differences.is_empty() { "" } else { "; this event differs in " };
        let differences = differences.join(", ");
        Some(format!("the closest group of benign events holds {group} of them{but}{differences}"))
    }

    /// Compares the frequency of the row's rarest categorical value with that of a benign event.
    fn describe_rarest_value(&self, row: &ObservedRow<'_>) -> Option<String> {
        let (column, _) = self.params.max_surprisal(row.block.encoded.row(row.row))?;
        let frequency = row.frequency(row.category(column)?);

        let name = row.name(column);
        let seen = if frequency > 0.0 { one_in(frequency) } else { "0%".to_owned() };
        let usual = one_in(f64::from(-self.mean_surprisal()).exp());
        let usual = format!("a typical benign event's rarest value: {usual}");
        Some(format!("rarest value is the {name}: frequency {seen} in training ({usual})"))
    }
}

impl Model for Bayes {
    fn kind(&self) -> DetectorKind {
        DetectorKind::Bayes
    }

    fn scorer(self: Arc<Self>) -> Box<dyn Scorer> {
        Box::new(BayesScorer { model: self, scratch: Scratch::default() })
    }

    /// The attribution is exact. With responsibilities r, −ln p = Σ r (−ln density − ln weight + ln
    /// r). A column contributes its term minus that term's mean over the components' benign rows.
    /// Those means and the components' rarity form the base.
    fn explain(&self, block: &Block, row: usize) -> Explanation {
        if self.params.check_width(block).is_err() {
            return Explanation::default();
        }

        let encoded = block.encoded.row(row);
        let mut scratch = Scratch::default();
        let [score] = self.score(encoded.insert_axis(Axis(0)), &mut scratch);
        let amounts = scratch.amounts.as_flattened();
        let responsibilities = self.density.responsibilities(amounts);

        let mut base = 0.0;
        let mut shares = vec![0.0; amounts.len()];
        let components = responsibilities.iter().zip(&self.density.active);
        for (&responsibility, &component) in components.filter(|(share, _)| **share > 0.0) {
            base += responsibility * (responsibility.ln() - self.mixture.weight[component].ln());
            for (index, share) in shares.iter_mut().enumerate() {
                let column = self.mixture.columns[component * amounts.len() + index];
                let distance = f64::from(amounts[index]) - column.mean;
                // −ln of a Gaussian density is `constant + distance² / (2 · variance)`. `spread`
                // is the mean of distance² over the component's benign rows.
                let constant = 0.5 * (std::f64::consts::TAU * column.variance).ln();
                base += responsibility * (constant + 0.5 * column.spread / column.variance);
                *share +=
                    responsibility * 0.5 * (distance * distance - column.spread) / column.variance;
            }
        }

        let mut contributions: Vec<(usize, f32)> = self
            .params
            .columns
            .iter()
            .zip(&shares)
            .map(|(&column, &share)| (column, share as f32))
            .collect();
        if let Some((column, surprisal)) = self.params.max_surprisal(encoded) {
            let usual = self.mean_surprisal();
            base += f64::from(SURPRISAL_WEIGHT * usual);
            contributions.push((column, SURPRISAL_WEIGHT * (surprisal - usual)));
        }
        contributions.retain(|(_, share)| *share != 0.0);
        sort_contributions(&mut contributions);

        let base = base as f32;
        let sum: f32 = contributions.iter().map(|(_, share)| share).sum();
        let unattributed = score - base - sum;
        Explanation { score, base, contributions, unattributed, ..Default::default() }
    }

    /// Describes the closest group of benign events and the rarest categorical value.
    fn decision_path(&self, row: &ObservedRow<'_>) -> Vec<String> {
        if self.params.check_width(row.block).is_err() {
            return Vec::new();
        }

        let encoded = row.block.encoded.row(row.row);
        let mut amounts = Vec::new();
        self.params.row_amounts(encoded, &mut amounts);

        let closest = self.describe_closest_component(row, &amounts);
        let rarest = self.describe_rarest_value(row);
        closest.into_iter().chain(rarest).collect()
    }

    fn encode(&self) -> Result<Vec<u8>, Error> {
        Ok(codec::encode(FORMAT, &self.params)?)
    }
}

#[derive(Default)]
struct Scratch<const ROWS: usize> {
    /// The modelled columns of the rows that were scored last.
    amounts: Vec<[f32; ROWS]>,
    /// ln(weight · density) of each active component for those rows, in groups of eight.
    logs: Vec<[[f32; ROWS]; 8]>,
}

/// A scorer that reuses its buffers and has no per-entity state.
struct BayesScorer {
    model: Arc<Bayes>,
    scratch: Scratch<PARALLEL_ROWS>,
}

impl Scorer for BayesScorer {
    fn score(&mut self, block: &Block, out: &mut Vec<RowScore>) -> Result<(), Error> {
        out.clear();
        self.model.params.check_width(block)?;

        out.reserve(block.len());
        crate::simd::vectorized(
            #[inline(always)]
            || {
                for encoded in block.encoded.axis_chunks_iter(Axis(0), PARALLEL_ROWS) {
                    let scores = self.model.score(encoded, &mut self.scratch);
                    out.extend(scores[..encoded.nrows()].iter().copied().map(RowScore::Score));
                }
            },
        );
        Ok(())
    }
}
