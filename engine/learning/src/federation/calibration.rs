//! Calibrates combined models on real rows, whose scores differ from those of synthetic ones.
//!
//! Each region calibrates the combined models on its own rows, and the median of the results is
//! used. The ensemble, a `Blend`, has two calibrators: `decision` for flagging an event, and `rank`
//! for ordering events.

use super::median;
use crate::training::{CalibrationModels, weight_metrics};
use domain::DetectorKind;
use models::blend::Blend;
use models::block::Block;
use models::bundle::{CalibratedModel, ClassModels};
use models::calibration::Calibrator;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Upper bound on the number of quantiles from which a median calibrator is fitted.
const MAX_QUANTILES: u64 = 20_000;

/// The distribution of scores in one region, as quantiles and a fitted tail.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Calibration {
    detectors: BTreeMap<DetectorKind, Calibrator>,
    ensemble: Blend,
}

impl Calibration {
    /// Calibrates `models` on a region's held-out rows. Federated models have no detector that is
    /// trained on labels, so its weight is 0.
    pub fn fit(models: &ClassModels, holdout: &Block, seed: u64) -> Option<Self> {
        let trained = models.models.iter().map(|entry| (entry.kind, Arc::clone(&entry.model)));
        let fitted = CalibrationModels::fit(models.encoder.clone(), trained.collect(), holdout);
        let ensemble =
            Blend::fit(fitted.weights(holdout, seed), 0.0, &fitted.tails(holdout)?).ok()?;
        Some(Self { detectors: fitted.into_calibrators(), ensemble })
    }

    /// Gives `models` the median of each quantile and weight, which no single region can raise
    /// above the value of another. Returns `None` if a region lacks a detector, or a fit fails.
    pub fn apply_median(regions: &[Self], models: &mut ClassModels) -> Option<()> {
        let mut weights = Vec::new();
        for CalibratedModel { kind, calibrator, .. } in &mut models.models {
            let regional = regions.iter().map(|region| region.detectors.get(kind));
            *calibrator = median_calibrator(&regional.collect::<Option<Vec<_>>>()?)?;
            let regional_weights = regions.iter().map(|region| region.weight(*kind));
            weights.push((*kind, median(regional_weights, f32::total_cmp)?));
        }

        let ensemble = |part: fn(&Self) -> &Calibrator| {
            median_calibrator(&regions.iter().map(part).collect::<Vec<_>>())
        };
        let decision = ensemble(|region| &region.ensemble.decision)?;
        let rank = ensemble(|region| &region.ensemble.rank)?;

        models.metrics = weight_metrics(&weights);
        models.ensemble = Blend { weights, labels: 0.0, decision, rank };
        Some(())
    }

    fn weight(&self, kind: DetectorKind) -> f32 {
        let found = self.ensemble.weights.iter().find(|(detector, _)| *detector == kind);
        found.map_or(0.0, |(_, weight)| *weight)
    }
}

/// Fits a calibrator to the regions' median score at each of many evenly spaced quantiles.
fn median_calibrator(regions: &[&Calibrator]) -> Option<Calibrator> {
    let rows = median(regions.iter().map(|region| region.rows()), Ord::cmp)?;
    let count = rows.saturating_mul(regions.len() as u64).min(MAX_QUANTILES);
    let quantile = |rank: u64| {
        // The tail of the `rank`-th highest among `count` scores.
        let tail = ((count + 1) as f64 / rank as f64).log10() as f32;
        median(regions.iter().map(|region| region.score_at(tail)), f32::total_cmp)
    };
    Calibrator::fit(&(1..=count).map(quantile).collect::<Option<Vec<_>>>()?).ok()
}
