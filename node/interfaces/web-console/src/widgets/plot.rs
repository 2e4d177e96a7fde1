//! SVG charts of hourly counts and their forecasts.

use crate::widgets::short_time;
use domain::Timestamp;
use forecast::windows::CriticalWindow;
use forecast::{Forecast, Measure, Outlook};
use formatting::number;
use maud::{Html, html};
use report::forecasting::series_label;
use report::graphics::ChartScale;

/// The width of the view box. The chart is stretched to fit its container.
const WIDTH: f64 = 720.0;

const AXIS_LABELS: usize = 5;

/// The time range and height of a chart.
#[derive(Clone, Copy, Debug)]
pub struct ChartSize {
    /// Hours of history.
    pub past: usize,
    /// Hours of forecast.
    pub next: usize,
    pub height: f64,
}

/// Maps values to chart coordinates.
struct Scale {
    steps: usize,
    top: f64,
    height: f64,
}

impl Scale {
    /// Creates a scale whose top is at least `max`, with round numbers at the top and the middle.
    fn new(steps: usize, max: f64, height: f64) -> Self {
        let half = (max / 2.0).max(1.0);
        // The middle is rounded up to half a power of ten: 230 becomes 250, for a top of 500.
        let unit = (10f64.powf(half.log10().floor()) / 2.0).max(1.0);
        Self { steps, top: 2.0 * (half / unit).ceil() * unit, height }
    }

    /// Renders `marks` on a grid, with the values and `unit` on one axis and `times` on the other.
    fn figure(&self, unit: &str, description: &str, times: &[String], marks: &Html) -> Html {
        let height = self.height;
        html! {
            figure.chart {
                figcaption { (unit) }
                div.scale aria-hidden="true" {
                    @for share in [1.0, 0.5, 0.0] {
                        span { (format_count(self.top * share)) }
                    }
                }
                svg.plot viewBox=(format!("0 0 {WIDTH} {height}")) height=(height)
                    preserveAspectRatio="none" role="img" aria-label=(description)
                {
                    path.grid
                        d=(format!("M0 0H{WIDTH}M0 {}H{WIDTH}M0 {height}H{WIDTH}", height / 2.0)) {}
                    (marks)
                }
                div.axis { @for time in times { span { (time) } } }
            }
        }
    }
}

impl ChartScale for Scale {
    fn x(&self, at: usize) -> f64 {
        at as f64 / self.steps.max(2).saturating_sub(1) as f64 * WIDTH
    }

    fn y(&self, value: f64) -> f64 {
        self.height - (value / self.top).clamp(0.0, 1.0) * self.height
    }
}

/// Returns evenly spaced labels for a time axis that has one step per hour from `start`.
fn hour_labels(scale: &Scale, start: Timestamp, now: Timestamp) -> Vec<String> {
    // Low charts are also narrow, so they get fewer labels.
    let count = if scale.height < 150.0 { 3 } else { AXIS_LABELS };
    let hours = (0..count).map(|index| index * scale.steps.saturating_sub(1) / (count - 1));

    let mut labels: Vec<String> =
        hours.map(|hour| short_time(start.plus_secs(hour as f64 * 3_600.0), now)).collect();
    labels.dedup();
    labels
}

/// Renders history and forecast, with prediction intervals and any critical windows.
pub fn hourly_chart(
    outlook: &Outlook,
    size: ChartSize,
    critical: &[CriticalWindow],
    now: Timestamp,
) -> Html {
    let values = outlook.series.values();
    let observed = &values[values.len().saturating_sub(size.past)..];
    let forecast = outlook.forecast.as_ref().ok();
    let next = forecast.map_or(0, |forecast| forecast.mean.len().min(size.next));
    let mean = forecast.map_or(&[][..], |forecast| &forecast.mean[..next]);
    let bands = || forecast.iter().flat_map(|forecast| &forecast.bands);

    // The bands are prediction intervals, narrowest first. Only that one must fit the scale.
    let inner = bands().next().map_or(&[][..], |band| &band.high[..next]);
    let max = observed.iter().chain(mean).chain(inner).copied().fold(1.0, f64::max);
    let scale = Scale::new(observed.len() + next, max, size.height);
    let start = outlook.series.time(values.len() - observed.len());
    let times = hour_labels(&scale, start, now);

    let unit = format!("{} per hour (times in UTC)", measure_label(outlook.subject.measure));
    let description = format!(
        "{} per hour, peak {}; {}",
        series_label(outlook),
        format_count(observed.iter().copied().fold(0.0, f64::max)),
        if next > 0 { "with a forecast" } else { "no forecast yet" }
    );

    // The forecast starts at the last observed value.
    let now_at = observed.len().saturating_sub(1);
    let marks = html! {
        @for (index, band) in bands().enumerate().collect::<Vec<_>>().into_iter().rev() {
            @let class = if index == 0 { "usual" } else { "usual wide" };
            @let low = &band.low[..next];
            @let high = &band.high[..next];
            polygon class=(class) points=(scale.band(observed.len(), low, high)) {}
        }
        @for window in critical.iter().filter(|window| window.first < next) {
            @let from = scale.x(observed.len() + window.first);
            @let to = scale.x(observed.len() + window.last.min(next - 1) + 1).min(WIDTH);
            rect.critical x=(format!("{from:.1}")) y="0" height=(size.height)
                width=(format!("{:.1}", (to - from).max(3.0))) {}
        }
        polyline.line points=(scale.points(0, observed)) {}
        // A line through one point is invisible, so draw a dot.
        @if let [only] = observed { path.line.point d={ "M" (scale.point(0, *only)) "h0" } {} }
        polyline.expected points=(scale.points(observed.len(), mean)) {}
        @if next > 0 { path.limit d=(format!("M{:.1} 0V{}", scale.x(now_at), size.height)) {} }
    };
    scale.figure(&unit, &description, &times, &marks)
}

/// Renders the recent event rate from (age in seconds, events per second) samples.
pub fn rate_chart(samples: &[(f64, f64)], height: f64) -> Html {
    let max = samples.iter().map(|(_, value)| *value).fold(0.0, f64::max);
    let minutes = (samples.iter().map(|(age, _)| *age).fold(60.0, f64::max) / 60.0).ceil();
    // Only the vertical scale is used, so the 2 steps are a placeholder.
    let scale = Scale::new(2, max, height);

    let point = |(age, value): &(f64, f64)| {
        format!("{:.1},{:.1} ", (1.0 - age / 60.0 / minutes) * WIDTH, scale.y(*value))
    };
    let marks = html! { polyline.line points=(samples.iter().map(point).collect::<String>()) {} };

    let description = format!("events per second, peak {}", format_count(max));
    let times = [format!("{minutes} min ago"), "now".into()];
    scale.figure("Events per second", &description, &times, &marks)
}

/// Renders hourly risk scores up to the present, oldest first.
pub fn risk_chart(scores: &[f64]) -> Html {
    let max = scores.iter().copied().fold(0.0, f64::max);
    let hours = scores.len().max(2) - 1;
    // Only the vertical scale is used. It reaches at least 10, so that a low risk looks low.
    let scale = Scale::new(2, max.max(10.0), 110.0);

    let point = |(hour, score): (usize, &f64)| {
        format!("{:.1},{:.1} ", hour as f64 / hours as f64 * WIDTH, scale.y(*score))
    };
    let points: String = scores.iter().enumerate().map(point).collect();
    let marks = html! { polyline.line points=(points) {} };

    let times = [format!("{} days ago", hours / 24), "now".into()];
    scale.figure("Risk score", &format!("risk score, peak {max:.0}"), &times, &marks)
}

/// Renders counts by the start of their interval, in seconds. `link` returns an interval's URL.
pub fn histogram(counts: &[(i64, u64)], interval: i64, link: impl Fn(i64) -> String) -> Html {
    let Some(((first, _), (last, _))) = counts.first().zip(counts.last()) else { return html! {} };
    let steps = (last - first) / interval + 1;
    let max = counts.iter().map(|(_, count)| *count).max().unwrap_or(0);
    let scale = Scale::new(steps as usize, max as f64, 110.0);
    let width = WIDTH / steps as f64;
    let at = |secs: i64| formatting::time(Timestamp::from_micros(secs * 1_000_000));

    let marks = html! {
        @for (start, count) in counts {
            @let height = (*count as f64 / scale.top * scale.height).max(1.5);
            // A click zooms to the interval. The bars are no links, because keyboard users can
            // enter the same times in the search form.
            g.bar data-href=(link(*start)) {
                title { (formatting::number(*count)) " from " (at(*start)) }
                rect x=(format!("{:.2}", ((start - first) / interval) as f64 * width))
                    y=(format!("{:.1}", scale.height - height))
                    width=(format!("{:.2}", width * 0.9)) height=(format!("{height:.1}")) {}
            }
        }
    };

    let length = super::coarse_duration(std::time::Duration::from_secs(interval.unsigned_abs()));
    let unit = format!("Events per {length}");
    let times = [at(*first), at(last + interval)];
    let total: u64 = counts.iter().map(|(_, count)| count).sum();
    let description = format!("{total} events from {} to {}", times[0], times[1]);
    scale.figure(&unit, &description, &times, &marks)
}

/// Formats an estimated count as a whole number.
pub fn format_count(value: f64) -> String {
    number(value.round() as u64)
}

pub const fn measure_label(measure: Measure) -> &'static str {
    match measure {
        Measure::Events(_) => "Events",
        Measure::Attacks(_) => "Flagged events",
        Measure::Findings(_) => "New findings",
    }
}

pub fn legend(forecast: Option<&Forecast>) -> Html {
    html! {
        ul.key {
            li { i.l {} "observed" }
            @if let Some(forecast) = forecast {
                li { i.m {} "expected" }
                @for (index, band) in forecast.bands.iter().enumerate() {
                    li { i.wide[index > 0] {} (format!("{:.0}% interval", band.level * 100.0)) }
                }
            }
        }
    }
}
