//! Model fitting and selection for one series.
//!
//! Every series uses the same selection rule. The four methods of [`Kind::ENSEMBLE`] are combined
//! with error-based weights. If seasonality is weak ([`crate::strength::WEAK`]), a simpler method
//! can replace the ensemble: the profile method for counts if it is about as accurate, otherwise
//! any method that is better both overall and on most origins. Strongly seasonal series always use
//! the ensemble, because simple methods that won on a few origins lost on the following ones.

use crate::forecast::{Band, Forecast, WeightedMethod};
use crate::limits::{MAX_HORIZON_SEASONS, MAX_LEVELS};
use crate::members::{Fit, Kind};
use crate::mix;
use crate::scale::Scale;
use crate::series::Series;
use crate::shift::{self, Shift};
use crate::spread::Residuals;
use crate::strength::{Strength, WEAK};
use crate::validation::{Evaluation, MethodEvaluation, ScaledSeries, Validation};
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum Error {
    #[error("not enough data: {found} time steps, but a forecast needs at least {min}")]
    Short { found: usize, min: usize },
    #[error("invalid horizon of {requested} steps: use 1 to {max}")]
    Horizon { requested: usize, max: usize },
    #[error("invalid prediction interval level {0}: must be between 0 and 1")]
    Level(f64),
    #[error("too many prediction interval levels: {0}; the limit is {MAX_LEVELS}")]
    Levels(usize),
    /// A value is outside the domain of the model's scale: the first 0 in a positive series, or the
    /// first negative value.
    #[error("the forecast model must be refitted: it cannot handle a new zero or negative value")]
    Scale,
    #[error("the time steps of the series differ from those that the model was fitted on")]
    Grid,
}

/// The horizon and interval levels of a forecast.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ForecastConfig {
    pub horizon: usize,
    /// Nominal coverage of each prediction interval.
    pub levels: Vec<f64>,
}

impl Default for ForecastConfig {
    /// Returns a horizon of 72 steps (three days of hours) with 80% and 95% intervals.
    fn default() -> Self {
        Self { horizon: 72, levels: vec![0.8, 0.95] }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct WeightedFit {
    weight: f64,
    fit: Fit,
}

/// A fitted model: parameters, weights and residuals. It is serializable and can forecast from any
/// later state of its series. The caller decides when to refit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Model {
    settings: ForecastConfig,
    grid: crate::Grid,
    scale: Scale,
    parts: Vec<WeightedFit>,
    spread: Residuals,
    strength: Strength,
    shift: Option<Shift>,
    /// Whether the series was too short for full validation.
    weak: bool,
}

/// An alternative must win six of eight origins to replace the ensemble; fewer can be chance.
const MIN_WIN_SHARE: f64 = 6.0 / 8.0;

/// For weakly seasonal counts, the profile method is preferred up to this multiple of the
/// ensemble's error. It is simpler, and errors over one week of origins are noisy.
const TOLERANCE: f64 = 1.05;

/// The chosen methods, and the accuracy of their combination.
struct Selection {
    parts: Vec<WeightedMethod>,
    measured: Evaluation,
}

impl Selection {
    fn single(record: &MethodEvaluation) -> Self {
        let parts = vec![WeightedMethod { kind: record.kind, weight: 1.0 }];
        Self { parts, measured: record.evaluation.clone() }
    }

    fn ensemble(pool: &[&MethodEvaluation], validation: &Validation<'_>) -> Self {
        let measured = validation.score(mix::cross_validate(pool, &validation.plan));
        let origins = 0..validation.plan.origins.len();
        let weights = mix::weights(&mix::errors(pool, origins));
        let parts = weights
            .into_iter()
            .zip(pool)
            .map(|(weight, record)| WeightedMethod { kind: record.kind, weight })
            .collect();
        Self { parts, measured }
    }

    /// Applies the selection rule described in the module documentation.
    fn select(
        records: &[MethodEvaluation],
        validation: &Validation<'_>,
        strength: Strength,
    ) -> Self {
        let (pool, others): (Vec<&MethodEvaluation>, Vec<&MethodEvaluation>) =
            records.iter().partition(|record| Kind::ENSEMBLE.contains(&record.kind));
        // No member could be fitted, as for a short series, so combine the simple methods.
        if pool.is_empty() {
            return Self::ensemble(&others, validation);
        }
        let ensemble = Self::ensemble(&pool, validation);
        if strength.short.max(strength.long) >= WEAK {
            return ensemble;
        }

        let profile = others.iter().find(|record| {
            record.kind == Kind::Profile
                && validation.scaled.series.is_count_data()
                && record.evaluation.mean_error() <= TOLERANCE * ensemble.measured.mean_error()
        });
        if let Some(profile) = profile {
            return Self::single(profile);
        }

        let best = others
            .into_iter()
            .filter(|record| ensemble.is_beaten_by(&record.evaluation))
            .min_by(|a, b| a.evaluation.mean_error().total_cmp(&b.evaluation.mean_error()));
        best.map_or(ensemble, Self::single)
    }

    /// Returns whether `rival` is no worse overall, and better on most origins.
    fn is_beaten_by(&self, rival: &Evaluation) -> bool {
        let own_errors = &self.measured.errors;
        let wins = rival.errors.iter().zip(own_errors).filter(|(rival, own)| rival < own).count();
        rival.mean_error() <= self.measured.mean_error()
            && wins as f64 >= MIN_WIN_SHARE * own_errors.len() as f64
    }
}

impl Model {
    /// Fits all methods and selects among them.
    ///
    /// # Errors
    /// Returns [`Error::Short`] if the series has fewer than two short seasons, and
    /// [`Error::Horizon`], [`Error::Level`] or [`Error::Levels`] if the settings are invalid.
    pub fn fit(series: &Series, settings: &ForecastConfig) -> Result<Self, Error> {
        check(series, settings)?;
        let series = series.fit_window();
        let shift = shift::latest(&series);
        let series = after_shift(series, shift);

        let validation = Validation::new(&series, settings.horizon);
        let Validation { scaled, plan, .. } = &validation;
        let records: Vec<MethodEvaluation> =
            Kind::ALL.iter().filter_map(|kind| validation.evaluate(*kind)).collect();
        let strength = Strength::measure(&scaled.past());
        let choice = Selection::select(&records, &validation, strength);
        let spread =
            Residuals::from_validation(&validation, &choice.measured.forecasts, settings.horizon);

        // Validation fitted the methods to a prefix, so fit the chosen ones to the whole series.
        let fitted = |method: &WeightedMethod| {
            Some(WeightedFit { weight: method.weight, fit: method.kind.fit(&scaled.past())? })
        };
        Ok(Self {
            settings: settings.clone(),
            grid: series.grid(),
            scale: scaled.scale,
            parts: choice.parts.iter().filter_map(fitted).collect(),
            spread,
            strength,
            shift,
            weak: plan.is_short(settings.horizon),
        })
    }

    /// Forecasts the steps after `series`, which may have grown since the fit.
    ///
    /// # Errors
    /// Returns [`Error::Grid`] or [`Error::Short`] if `series` is not the fitted series, and
    /// [`Error::Scale`] if the model must be refitted.
    pub fn forecast(&self, series: &Series) -> Result<Forecast, Error> {
        if series.grid() != self.grid {
            return Err(Error::Grid);
        }
        check(series, &self.settings)?;
        let history = after_shift(series.fit_window(), self.shift);
        // On a log scale, a 0 would be an enormous outlier.
        if !self.scale.can_represent(history.values()) {
            return Err(Error::Scale);
        }

        let horizon = self.settings.horizon;
        let scaled = ScaledSeries::new(&history, self.scale);
        let predict = |fit: &Fit| scaled.forecast(fit, history.len(), horizon);
        let points: Vec<Vec<f64>> = self.parts.iter().map(|part| predict(&part.fit)).collect();
        let weights: Vec<f64> = self.parts.iter().map(|part| part.weight).collect();
        let mean = mix::combine(&points.iter().map(Vec::as_slice).collect::<Vec<_>>(), &weights);

        let baselines = Kind::BASELINES.iter().filter_map(|kind| {
            let fit = kind.fit(&scaled.past())?;
            Some((*kind, predict(&fit)))
        });
        let band = |level: &f64| Band::from_residuals(&self.spread, &mean, *level);
        Ok(Forecast {
            start: series.end(),
            step_secs: self.grid.step_secs(),
            bands: self.settings.levels.iter().map(band).collect(),
            mean,
            baselines: baselines.collect(),
            methods: self.methods(),
            spread: self.spread.clone(),
            shift: self.shift,
            weak: self.weak,
        })
    }

    /// Returns the methods with their weights, which sum to 1.
    pub fn methods(&self) -> Vec<WeightedMethod> {
        let to_method =
            |part: &WeightedFit| WeightedMethod { kind: part.fit.kind(), weight: part.weight };
        self.parts.iter().map(to_method).collect()
    }

    pub const fn strength(&self) -> Strength {
        self.strength
    }
}

/// Drops the values before a level shift, which describe a level that no longer holds.
fn after_shift(series: Series, shift: Option<Shift>) -> Series {
    shift.map(|shift| series.since(series.index_of(shift.at))).unwrap_or(series)
}

fn check(series: &Series, settings: &ForecastConfig) -> Result<(), Error> {
    let seasons = series.grid().seasons();
    let min = 2 * seasons.short;
    if series.len() < min {
        return Err(Error::Short { found: series.len(), min });
    }
    let max = MAX_HORIZON_SEASONS * seasons.long;
    if !(1..=max).contains(&settings.horizon) {
        return Err(Error::Horizon { requested: settings.horizon, max });
    }
    check_levels(&settings.levels)
}

pub(crate) fn check_levels(levels: &[f64]) -> Result<(), Error> {
    if levels.len() > MAX_LEVELS {
        return Err(Error::Levels(levels.len()));
    }
    match levels.iter().find(|level| !(**level > 0.0 && **level < 1.0)) {
        Some(level) => Err(Error::Level(*level)),
        None => Ok(()),
    }
}

#[cfg(test)]
mod property_tests;
#[cfg(test)]
mod tests;
