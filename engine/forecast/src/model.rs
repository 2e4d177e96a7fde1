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
use crate::stats::mean;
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
    weak: bool,
}

/// An alternative must win six of eight origins to replace the ensemble; fewer can be chance.
const MIN_WINS: (usize, usize) = (6, 8);

/// For weakly seasonal counts, the profile method is preferred up to this multiple of the
/// ensemble's error. It is simpler, and errors over one week of origins are noisy.
const TOLERANCE: f64 = 1.05;

struct Selection {
    parts: Vec<(f64, Kind)>,
    measured: Evaluation,
}

impl Selection {
    fn single(record: &MethodEvaluation) -> Self {
        Self { parts: vec![(1.0, record.kind)], measured: record.evaluation.clone() }
    }

    fn ensemble(pool: &[&MethodEvaluation], validation: &Validation<'_>) -> Self {
        let measured = validation.score(mix::cross_validate(pool, &validation.plan));
        let all = 0..validation.plan.origins.len();
        let weights = mix::weights(&mix::errors(pool, all));
        let parts = weights.iter().zip(pool).map(|(w, r)| (*w, r.kind)).collect();
        Self { parts, measured }
    }

    /// Applies the selection rule described in the module documentation.
    fn select(
        records: &[MethodEvaluation],
        validation: &Validation<'_>,
        strength: Strength,
    ) -> Self {
        let (pool, others): (Vec<&MethodEvaluation>, Vec<&MethodEvaluation>) =
            records.iter().partition(|r| Kind::ENSEMBLE.contains(&r.kind));
        if pool.is_empty() {
            return Self::ensemble(&others, validation);
        }
        let mix = Self::ensemble(&pool, validation);
        if strength.short.max(strength.long) >= WEAK {
            return mix;
        }
        let error = mean(&mix.measured.errors);
        let profile = others.iter().find(|r| {
            r.kind == Kind::Profile
                && validation.scaled.series.is_count_data()
                && mean(&r.evaluation.errors) <= TOLERANCE * error
        });
        let better = others.iter().filter(|r| {
            let won =
                r.evaluation.errors.iter().zip(&mix.measured.errors).filter(|(a, b)| a < b).count();
            mean(&r.evaluation.errors) <= error
                && won * MIN_WINS.1 >= MIN_WINS.0 * mix.measured.errors.len()
        });
        let mean_error = |r: &&&MethodEvaluation| mean(&r.evaluation.errors);
        let best = || better.min_by(|a, b| mean_error(a).total_cmp(&mean_error(b)));
        profile.or_else(best).map_or(mix, |record| Self::single(record))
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
        let (scaled, plan) = (&validation.scaled, &validation.plan);
        let records: Vec<MethodEvaluation> =
            Kind::ALL.iter().filter_map(|k| validation.evaluate(*k)).collect();
        let strength = Strength::measure(&scaled.past());
        let choice = Selection::select(&records, &validation, strength);
        let spread =
            Residuals::from_validation(&validation, &choice.measured.forecasts, settings.horizon);
        let fitted = |(weight, kind): &(f64, Kind)| {
            Some(WeightedFit { weight: *weight, fit: kind.fit(&scaled.past())? })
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
        let each: Vec<Vec<f64>> = self.parts.iter().map(|p| predict(&p.fit)).collect();
        let weights: Vec<f64> = self.parts.iter().map(|p| p.weight).collect();
        let mean = mix::combine(&each.iter().map(Vec::as_slice).collect::<Vec<_>>(), &weights);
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
        let to_method = |p: &WeightedFit| WeightedMethod { kind: p.fit.kind(), weight: p.weight };
        self.parts.iter().map(to_method).collect()
    }

    pub const fn strength(&self) -> Strength {
        self.strength
    }
}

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
    match levels.iter().find(|l| !(**l > 0.0 && **l < 1.0)) {
        Some(level) => Err(Error::Level(*level)),
        None => Ok(()),
    }
}

#[cfg(test)]
mod property_tests;
#[cfg(test)]
mod tests;
