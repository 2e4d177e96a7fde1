//! The graphics that reports and the web console have in common.

use domain::Severity;
use formatting::severity_key;
use maud::{Markup, html};

/// SVG path of the logo's flame, in a 24 x 24 box.
pub const FLAME: &str = "M12 2c1 4 6 6.5 6 12a6 6 0 0 1-12 0c0-2.5 1.2-4.2 2.5-5.5.2 2 .9 3 2 3.5\
                     C10 8.5 10.5 5 12 2z";

pub fn badge(severity: Severity) -> Markup {
    html! { span class={ "badge " (severity_key(severity)) } { (severity.name()) } }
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
    /// Lays out a plot. `baseline` holds the 5th, 50th and 95th percentiles.
    pub fn new(observed: f32, baseline: [f32; 3], width: f32, margin: f32) -> Self {
        let [low, median, high] = baseline.map(signed_log);
        let dot = signed_log(observed);

        let from = low.min(dot);
        let to = high.max(dot);
        // 8% of the range at each end. The minimum avoids a division by zero if all are equal.
        let padding = ((to - from) * 0.08).max(0.05);
        let x = |value: f32| {
            margin + (value - from + padding) / (to - from + 2.0 * padding) * (width - 2.0 * margin)
        };

        Self {
            band_start: x(low),
            band_width: (x(high) - x(low)).max(2.0),
            median: x(median),
            dot: x(dot),
            is_outside: observed < baseline[0] || observed > baseline[2],
        }
    }
}

/// Returns the signed logarithm. Byte counts and durations span many orders of magnitude, so they
/// are compared on this scale.
fn signed_log(value: f32) -> f32 {
    value.signum() * value.abs().ln_1p()
}
