//! Exponential smoothing with two seasons and an autocorrelated error.
//!
//! See Taylor, "Short-term electricity demand forecasting using double seasonal exponential
//! smoothing", JORS 2003, and "Triple seasonal methods for short-term electricity demand
//! forecasting", EJOR 2010. The forecast averages several good parameter sets, which is more
//! accurate than using the best one (Hyndman and Athanasopoulos, "Forecasting: principles and
//! practice", 13.4).

use crate::member::{Member, Observations};
use crate::series::Seasons;
use crate::stats::{RunningMean, mean};
use serde::{Deserialize, Serialize};

// Candidate gains of the level and of the two seasons.
const LEVEL: [f64; 4] = [0.002, 0.01, 0.04, 0.1];
const SHORT: [f64; 4] = [0.01, 0.05, 0.15, 0.3];
const LONG: [f64; 4] = [0.03, 0.1, 0.25, 0.45];
/// Candidate error autocorrelations.
const CARRY: [f64; 3] = [0.5, 0.8, 0.95];

const SETS: usize = LEVEL.len() * SHORT.len() * LONG.len();

/// Number of parameter sets that are averaged.
const BEST: usize = 8;

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Params {
    level: f64,
    short: f64,
    long: f64,
    carry: f64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Smoothed {
    sets: [Params; BEST],
}

/// The shares of an error that go to each state, for `N` parameter sets.
struct Gains<const N: usize> {
    level: [f64; N],
    short: [f64; N],
    long: [f64; N],
}

/// The states of `N` parameter sets, laid out so that one pass over the values updates them all.
struct States<const N: usize> {
    level: [f64; N],
    /// Indexed by position in the short season.
    short: Vec<[f64; N]>,
    /// Indexed by position in the long season.
    long: Vec<[f64; N]>,
    error: [f64; N],
}

impl<const N: usize> States<N> {
    /// Initializes the states from up to the first two long seasons.
    fn start(past: &Observations<'_>) -> Self {
        let Seasons { short, long } = past.seasons;
        let first = &past.z[..past.z.len().min(2 * long)];
        let centre = mean(first);

        let mut daily = vec![RunningMean::default(); short];
        for (at, z) in first.iter().enumerate() {
            let position = &mut daily[past.short(at)];
            position.sum = position.sum + z - centre;
            position.count += 1;
        }

        // The long season gets what the short one does not explain.
        let mut weekly = vec![RunningMean::default(); long];
        for (at, z) in first.iter().enumerate() {
            let position = &mut weekly[past.long(at)];
            position.sum = position.sum + z - centre - daily[past.short(at)].mean();
            position.count += 1;
        }

        Self {
            level: [mean(&past.z[..past.z.len().min(long)]); N],
            short: daily.iter().map(|position| [position.mean(); N]).collect(),
            long: weekly.iter().map(|position| [position.mean(); N]).collect(),
            error: [0.0; N],
        }
    }

    /// Updates the states with the next value, which is at the positions `short` and `long` of the
    /// two seasons. Returns the errors of the previous step.
    fn step(&mut self, z: f64, short: usize, long: usize, gains: &Gains<N>) -> [f64; N] {
        let daily = &mut self.short[short];
        let weekly = &mut self.long[long];
        let before = self.error;
        for i in 0..N {
            let error = z - self.level[i] - daily[i] - weekly[i];
            self.level[i] += gains.level[i] * error;
            daily[i] += gains.short[i] * error;
            weekly[i] += gains.long[i] * error;
            self.error[i] = error;
        }
        before
    }
}

/// Returns every combination of the candidate gains.
fn grid() -> Gains<SETS> {
    Gains {
        level: std::array::from_fn(|set| LEVEL[set / (SHORT.len() * LONG.len())]),
        short: std::array::from_fn(|set| SHORT[set / LONG.len() % SHORT.len()]),
        long: std::array::from_fn(|set| LONG[set % LONG.len()]),
    }
}

/// Returns the summed absolute one-step errors, by candidate autocorrelation and set of gains.
fn losses(past: &Observations<'_>, gains: &Gains<SETS>) -> [[f64; SETS]; CARRY.len()] {
    let long = past.seasons.long;
    // Skip the first two long seasons, from which the states were initialized. A short series skips
    // only one, so that enough errors remain.
    let burn_in = if past.z.len() < 3 * long { long } else { 2 * long };

    let mut states = States::<SETS>::start(past);
    let mut losses = [[0.0; SETS]; CARRY.len()];
    for (at, z) in past.z.iter().enumerate() {
        let before = states.step(*z, past.short(at), past.long(at), gains);
        if at < burn_in {
            continue;
        }
        for (carry, losses) in CARRY.iter().zip(&mut losses) {
            for i in 0..SETS {
                losses[i] += (states.error[i] - carry * before[i]).abs();
            }
        }
    }
    losses
}

impl Member for Smoothed {
    const NAME: &'static str = "smoothed";

    fn min_len(seasons: Seasons) -> usize {
        2 * seasons.long + seasons.short
    }

    fn fit(past: &Observations<'_>) -> Option<Self> {
        let gains = grid();
        let mut candidates = Vec::with_capacity(SETS * CARRY.len());
        for (carry, losses) in CARRY.into_iter().zip(losses(past, &gains)) {
            for (set, loss) in losses.into_iter().enumerate() {
                let params = Params {
                    level: gains.level[set],
                    short: gains.short[set],
                    long: gains.long[set],
                    carry,
                };
                candidates.push((loss, params));
            }
        }

        // The sort is stable, so ties resolve deterministically in grid order.
        candidates.sort_by(|(loss, _), (other, _)| loss.total_cmp(other));
        let mut sets = [Params::default(); BEST];
        for (set, (_, params)) in sets.iter_mut().zip(candidates) {
            *set = params;
        }
        Some(Self { sets })
    }

    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
        let gains = Gains {
            level: self.sets.map(|set| set.level),
            short: self.sets.map(|set| set.short),
            long: self.sets.map(|set| set.long),
        };
        // Only the parameters are stored, and `past` may have grown, so the states are rebuilt.
        let mut states = States::<BEST>::start(past);
        for (at, z) in past.z.iter().enumerate() {
            states.step(*z, past.short(at), past.long(at), &gains);
        }

        // The last error persists into the forecast, and fades by its autocorrelation.
        let mut carried = states.error;
        let level = mean(&states.level);
        let mut forecast = Vec::with_capacity(horizon);
        for at in past.z.len()..past.z.len() + horizon {
            for (error, set) in carried.iter_mut().zip(&self.sets) {
                *error *= set.carry;
            }
            let season = mean(&states.short[past.short(at)]) + mean(&states.long[past.long(at)]);
            forecast.push(level + season + mean(&carried));
        }
        forecast
    }
}
