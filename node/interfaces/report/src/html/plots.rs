//! Inline plots for table cells: a share, a tail score against its threshold, and a value against
//! its baseline. The same information is available as text for screen readers.
//!
//! A baseline holds the 5th, 50th and 95th percentile of a feature among benign events.

use super::coordinate;
use crate::graphics::BaselinePlot;
use crate::words::describe_baseline;
use domain::Contribution;
use formatting::value;
use maud::{Html, html};

/// Plot width, in SVG units and pixels.
const WIDTH: f32 = 180.0;

/// Padding at both ends, so that a dot is not clipped.
const MARGIN: f32 = 7.0;

/// Renders a bar that fills the fraction `part` (0 to 1) of the width.
pub(super) fn share(part: f32) -> Html {
    let width = (part.clamp(0.0, 1.0) * 72.0).max(1.0);
    html! {
        svg.share viewBox="0 0 72 8" width="72" height="8" aria-hidden="true" {
            rect.track width="72" height="8" rx="2" {}
            rect.fill width=(coordinate(width)) height="8" rx="2" {}
        }
    }
}

/// Renders a tail score as a bar with a tick at the threshold. `top` is the largest tail score in
/// the table.
pub(super) fn tail(tail: f32, threshold: Option<f32>, top: f32, is_flagged: bool) -> Html {
    let x = |value: f32| (value / (top * 1.05).max(0.1)).clamp(0.0, 1.0) * WIDTH;
    let class = if is_flagged { "fill hot" } else { "fill" };
    html! {
        svg.tail viewBox="0 0 180 12" width="180" height="12" aria-hidden="true" {
            rect.track y="2" width="180" height="8" rx="2" {}
            rect class=(class) y="2" width=(coordinate(x(tail).max(1.0))) height="8" rx="2" {}
            @if let Some(threshold) = threshold {
                line.threshold x1=(coordinate(x(threshold))) x2=(coordinate(x(threshold))) y1="0"
                    y2="12" {}
            }
        }
    }
}

/// Plots an observed value against its baseline on a signed log scale: a band from the 5th to the
/// 95th percentile, a tick at the median and a dot for the value. For a categorical feature, plots
/// the frequency of the value.
pub(super) fn baseline(contribution: &Contribution) -> Html {
    let plot = BaselinePlot::new(contribution, WIDTH, MARGIN);
    match (contribution.value.zip(plot), contribution.frequency) {
        (Some((observed, plot)), _) => range(observed, &plot, &describe_baseline(contribution)),
        (None, Some(frequency)) => html! {
            svg.frequency viewBox="0 0 180 18" width="180" height="18" role="img"
                aria-label=(describe_baseline(contribution))
            {
                rect.track x="7" y="7" width="166" height="4" rx="2" {}
                rect.band x="7" y="7" width=(coordinate(frequency.clamp(0.0, 1.0) * 166.0))
                    height="4" rx="2" {}
            }
        },
        _ => html! {},
    }
}

fn range(observed: f32, plot: &BaselinePlot, usual: &str) -> Html {
    let dot_class = if plot.is_outside { "dot hot" } else { "dot" };
    let label = format!("observed {}; baseline {usual}", value(observed));
    html! {
        svg.baseline viewBox="0 0 180 18" width="180" height="18" role="img" aria-label=(label) {
            line.axis x1="7" x2="173" y1="9" y2="9" {}
            rect.band x=(coordinate(plot.band_start)) y="4" height="10" rx="2"
                width=(coordinate(plot.band_width)) {}
            line.median x1=(coordinate(plot.median)) x2=(coordinate(plot.median)) y1="3" y2="15" {}
            circle class=(dot_class) cx=(coordinate(plot.dot)) cy="9" r="4.5" {}
        }
    }
}
