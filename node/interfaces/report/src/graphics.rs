//! The graphics that reports and the web console have in common.

use domain::{Ballot, Contribution, Severity, Vote};
use formatting::severity_key;
use maud::{Html, html};

/// SVG path of the logo's flame, in a 24 x 24 box.
pub const FLAME: &str = "M12 2c1 4 6 6.5 6 12a6 6 0 0 1-12 0c0-2.5 1.2-4.2 2.5-5.5.2 2 .9 3 2 3.5\
                     C10 8.5 10.5 5 12 2z";

pub fn badge(severity: Severity) -> Html {
    html! { span class={ "badge " (severity_key(severity)) } { (severity.name()) } }
}

/// A mapping from the time steps and values of a series to SVG coordinates.
pub trait ChartScale {
    fn x(&self, step: usize) -> f64;

    fn y(&self, value: f64) -> f64;

    /// Returns the first step that the chart shows. Lines leave out the earlier ones.
    fn first_step(&self) -> usize {
        0
    }

    fn point(&self, step: usize, value: f64) -> String {
        format!("{:.1},{:.1} ", self.x(step), self.y(value))
    }

    /// Returns the points of a line through `values`, of which the first is at the step `from`.
    fn points(&self, from: usize, values: &[f64]) -> String {
        let shown = (from..).zip(values).filter(|(step, _)| *step >= self.first_step());
        shown.map(|(step, value)| self.point(step, *value)).collect()
    }

    /// Returns the outline of an interval: along its upper bound, and back along its lower bound.
    fn band(&self, from: usize, low: &[f64], high: &[f64]) -> String {
        let mut outline = self.points(from, high);
        for (offset, value) in low.iter().enumerate().rev() {
            outline += &self.point(from + offset, *value);
        }
        outline
    }
}

/// Returns the end of the scale for bars of votes: the highest finite tail, but at least `minimum`.
/// A tail of 3 means that one benign event in 1,000 scores as high.
pub fn highest_tail(votes: &[Vote], minimum: f32) -> f32 {
    votes.iter().fold(minimum, |highest, vote| match vote.ballot {
        Ballot::Voted { tail, .. } if tail.is_finite() => highest.max(tail),
        _ => highest,
    })
}

/// The horizontal positions in a plot of one value against its baseline.
pub struct BaselinePlot {
    pub band_start: f32,
    pub band_width: f32,
    pub median: f32,
    pub dot: f32,
    pub is_outside: bool,
}

impl BaselinePlot {
    /// Lays out a feature's value against its 5th, 50th and 95th percentile among benign events.
    /// Returns `None` unless all four are finite numbers, as for a categorical feature.
    pub fn new(contribution: &Contribution, width: f32, margin: f32) -> Option<Self> {
        let (observed, baseline) = contribution.value.zip(contribution.baseline)?;
        if !observed.is_finite() || baseline.iter().any(|bound| !bound.is_finite()) {
            return None;
        }

        let [low, median, high] = baseline.map(signed_log);
        let dot = signed_log(observed);

        let from = low.min(dot);
        let to = high.max(dot);
        // 8% of the range at each end. The minimum avoids a division by zero if all are equal.
        let padding = ((to - from) * 0.08).max(0.05);
        let x = |value: f32| {
            margin + (value - from + padding) / (to - from + 2.0 * padding) * (width - 2.0 * margin)
        };

        Some(Self {
            band_start: x(low),
            band_width: (x(high) - x(low)).max(2.0),
            median: x(median),
            dot: x(dot),
            is_outside: observed < baseline[0] || observed > baseline[2],
        })
    }
}

/// Returns the signed logarithm. Byte counts and durations span many orders of magnitude, so they
/// are compared on this scale.
fn signed_log(value: f32) -> f32 {
    value.signum() * value.abs().ln_1p()
}
