//! Scores critical windows against a naive baseline, which predicts that a step is critical if the
//! same step of the previous long season was.
//!
//! Window counts alone cannot separate a good rule from one that alerts too rarely or too often: a
//! single window over the whole horizon has a precision and recall of 1. Per-step counts are
//! therefore the deciding metric.
//!
//! A step is *critical* if its value exceeds a capacity threshold. A *window* is a predicted run of
//! such steps, and an *episode* an actual one. Runs at most `gap` steps apart count as one.

use super::{WindowRule, merge_runs, steps};
use crate::forecast::Forecast;
use crate::series::Series;
use crate::stats::median;
use serde::{Deserialize, Serialize};

/// Predicted and actual critical periods, counted over origins. An episode or window is counted
/// once for each origin whose horizon contains it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct WindowTally {
    /// Predicted windows with at least one observed step.
    pub windows: usize,
    /// Predicted windows with a critical step inside them or within the rule's gap.
    pub windows_right: usize,
    /// Runs of actual critical steps, merged like windows.
    pub episodes: usize,
    /// Episodes that overlap a predicted window.
    pub episodes_found: usize,
    /// Observed steps predicted to be critical.
    #[serde(rename = "steps_said")]
    pub steps_predicted: usize,
    pub steps_critical: usize,
    pub steps_right: usize,
    /// For each detected episode, the steps from the origin to its first covered step.
    pub leads: Vec<usize>,
}

fn ratio(part: usize, all: usize) -> Option<f64> {
    (all > 0).then(|| part as f64 / all as f64)
}

/// Returns the harmonic mean, or `None` if either input is missing.
fn harmonic(precision: Option<f64>, recall: Option<f64>) -> Option<f64> {
    let precision = precision?;
    let recall = recall?;
    let sum = precision + recall;
    Some(if sum > 0.0 { 2.0 * precision * recall / sum } else { 0.0 })
}

impl WindowTally {
    /// Counts one origin. An outcome is `None` if its step was not observed.
    pub fn from_origin(predicted: &[bool], outcomes: &[Option<bool>], gap: usize) -> Self {
        let critical: Vec<bool> = outcomes.iter().map(|outcome| *outcome == Some(true)).collect();
        let observed = |step: &usize| outcomes.get(*step).is_some_and(Option::is_some);
        let any_critical = |first: usize, last: usize| {
            critical.iter().take(last + 1).skip(first).any(|critical| *critical)
        };

        let windows = merge_runs(predicted, gap);
        let mut tally = Self::default();
        for (first, last) in windows.iter().copied() {
            if (first..=last).any(|step| observed(&step)) {
                tally.windows += 1;
                let right = any_critical(first.saturating_sub(gap), last + gap);
                tally.windows_right += usize::from(right);
            }
        }

        for (first, last) in merge_runs(&critical, gap) {
            tally.episodes += 1;
            let covered =
                |step: &usize| windows.iter().any(|&(from, to)| (from..=to).contains(step));
            if let Some(step) = (first..=last).find(covered) {
                tally.episodes_found += 1;
                tally.leads.push(step);
            }
        }

        for step in (0..predicted.len()).filter(observed) {
            tally.steps_predicted += usize::from(predicted[step]);
            tally.steps_critical += usize::from(critical[step]);
            tally.steps_right += usize::from(predicted[step] && critical[step]);
        }
        tally
    }

    pub fn add(&mut self, other: &Self) {
        self.windows += other.windows;
        self.windows_right += other.windows_right;
        self.episodes += other.episodes;
        self.episodes_found += other.episodes_found;
        self.steps_predicted += other.steps_predicted;
        self.steps_critical += other.steps_critical;
        self.steps_right += other.steps_right;
        self.leads.extend(&other.leads);
    }

    /// Returns the fraction of predicted windows that were correct.
    pub fn precision(&self) -> Option<f64> {
        ratio(self.windows_right, self.windows)
    }

    /// Returns the fraction of episodes that were detected.
    pub fn recall(&self) -> Option<f64> {
        ratio(self.episodes_found, self.episodes)
    }

    /// Returns the window F1 score, which is 0 if there were episodes but no predictions.
    pub fn f1(&self) -> Option<f64> {
        harmonic(self.precision().or((self.episodes > 0).then_some(0.0)), self.recall())
    }

    /// Returns the fraction of predicted steps that were critical.
    pub fn step_precision(&self) -> Option<f64> {
        ratio(self.steps_right, self.steps_predicted)
    }

    /// Returns the fraction of critical steps that were predicted.
    pub fn step_recall(&self) -> Option<f64> {
        ratio(self.steps_right, self.steps_critical)
    }

    /// Returns the per-step F1 score, which is 0 if there were critical steps but no predictions.
    pub fn step_f1(&self) -> Option<f64> {
        let no_predictions = (self.steps_critical > 0).then_some(0.0);
        harmonic(self.step_precision().or(no_predictions), self.step_recall())
    }

    /// Returns the median of [`WindowTally::leads`] in steps, or `None` if no episode was detected.
    pub fn median_lead(&self) -> Option<f64> {
        (!self.leads.is_empty()).then(|| median(self.leads.iter().map(|lead| *lead as f64)))
    }
}

/// The tallies of a forecaster and of the naive baseline.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct WindowScores {
    pub forecast: WindowTally,
    /// The baseline that repeats the previous long season.
    pub last_season: WindowTally,
}

impl WindowScores {
    /// Scores the forecast that follows `history`. An `actual` value is `None` if unobserved.
    pub fn from_origin(
        forecast: &Forecast,
        history: &Series,
        actual: &[Option<f64>],
        rule: &WindowRule,
    ) -> Self {
        let thresholds = rule.threshold.by_step(history, forecast.mean.len());
        let exceeds = |(step, threshold): (usize, &f64)| Some((*actual.get(step)?)? > *threshold);
        let outcomes: Vec<Option<bool>> = thresholds.iter().enumerate().map(exceeds).collect();
        let tally = |predicted: &[bool]| WindowTally::from_origin(predicted, &outcomes, rule.gap);
        Self {
            forecast: tally(&steps(forecast, history, rule)),
            last_season: tally(&last_season(history, &thresholds)),
        }
    }

    pub fn add(&mut self, other: &Self) {
        self.forecast.add(&other.forecast);
        self.last_season.add(&other.last_season);
    }
}

/// Returns the baseline's prediction for each step after `history`: whether the value one long
/// season earlier exceeded the threshold. Steps without such a value are not critical.
pub fn last_season(history: &Series, thresholds: &[f64]) -> Vec<bool> {
    let long = history.grid().seasons().long;
    let before = |step: usize| {
        // Beyond one season, repeat the last known season.
        let at = (history.len() + step % long).checked_sub(long)?;
        history.values().get(at).copied()
    };
    let exceeded =
        |(step, threshold): (usize, &f64)| before(step).is_some_and(|value| value > *threshold);
    thresholds.iter().enumerate().map(exceeded).collect()
}

#[cfg(test)]
mod tests;
