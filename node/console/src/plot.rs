//! SVG charts of hourly counts and their forecasts.

use super::widgets::short_time;
use domain::Timestamp;
use forecast::windows::CriticalWindow;
use forecast::{Forecast, Outlook};
use maud::{Markup, html};
use report::forecasting::format_compact;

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
    fn x(&self, at: usize) -> f64 {
        at as f64 / self.steps.max(2).saturating_sub(1) as f64 * WIDTH
    }

    fn y(&self, value: f64) -> f64 {
        self.height - (value / self.top).clamp(0.0, 1.0) * (self.height - 4.0)
    }

    fn point(&self, at: usize, value: f64) -> String {
        format!("{:.1},{:.1} ", self.x(at), self.y(value))
    }

    fn points(&self, from: usize, values: &[f64]) -> String {
        values.iter().enumerate().map(|(at, value)| self.point(from + at, *value)).collect()
    }

    /// Returns the polygon between the lower and upper bounds.
    fn band(&self, from: usize, low: &[f64], high: &[f64]) -> String {
        let back = low.iter().enumerate().rev().map(|(at, value)| self.point(from + at, *value));
        self.points(from, high) + &back.collect::<String>()
    }
}

/// Renders history and forecast, with prediction intervals and any critical windows.
pub fn hourly_chart(
    outlook: &Outlook,
    size: ChartSize,
    critical: &[CriticalWindow],
    now: Timestamp,
) -> Markup {
    let values = outlook.series.values();
    let observed = &values[values.len().saturating_sub(size.past)..];
    let forecast = outlook.forecast.as_ref().ok();
    let next = forecast.map_or(0, |forecast| forecast.mean.len().min(size.next));
    let mean = forecast.map_or(&[][..], |forecast| &forecast.mean[..next]);
    let bands = || forecast.iter().flat_map(|forecast| &forecast.bands);
    let inner = bands().next().map_or(&[][..], |band| &band.high[..next]);
    let max = observed.iter().chain(mean).chain(inner).copied().fold(1.0, f64::max);
    let scale = Scale { steps: observed.len() + next, top: max * 1.08, height: size.height };
    let first = values.len() - observed.len();
    let time = |at: usize| outlook.series.time(first).plus_secs(at as f64 * 3_600.0);
    // Low charts are also narrow, so they get fewer labels.
    let labels = if size.height < 100.0 { 3 } else { AXIS_LABELS };
    let positions = (0..labels).map(|n| n * scale.steps.saturating_sub(1) / (labels - 1));
    // The forecast starts at the last observed value.
    let now_at = observed.len().saturating_sub(1);
    let label = format!(
        "{} per hour, peak {}; {}",
        outlook.subject,
        format_compact(observed.iter().copied().fold(0.0, f64::max)),
        if next > 0 { "with a forecast" } else { "no forecast yet" }
    );
    html! {
        figure {
            svg.plot viewBox=(format!("0 0 {WIDTH} {}", size.height)) height=(size.height)
                preserveAspectRatio="none" role="img" aria-label=(label) {
                path.grid d=(grid(size.height)) {}
                @for window in critical.iter().filter(|window| window.first < next) {
                    @let (from, to) = (scale.x(observed.len() + window.first),
                        scale.x(observed.len() + window.last.min(next - 1) + 1));
                    rect.critical x=(format!("{from:.1}")) y="0" height=(size.height)
                        width=(format!("{:.1}", (to - from).max(3.0))) {}
                }
                @for (n, band) in bands().enumerate().collect::<Vec<_>>().into_iter().rev() {
                    @let class = if n == 0 { "usual" } else { "usual wide" };
                    @let (low, high) = (&band.low[..next], &band.high[..next]);
                    polygon class=(class) points=(scale.band(observed.len(), low, high)) {}
                }
                polyline.line points=(scale.points(0, observed)) {}
                polyline.expected points=(scale.points(observed.len(), mean)) {}
                @if next > 0 {
                    path.limit d=(format!("M{:.1} 0V{}", scale.x(now_at), size.height)) {}
                }
            }
            div.axis {
                @for at in positions { span { (short_time(time(at), now)) } }
            }
        }
    }
}

/// Renders the recent event rate from (age in seconds, events per second) samples.
pub fn rate_chart(all: &[(f64, f64)], height: f64) -> Markup {
    let max = all.iter().map(|(_, value)| *value).fold(1.0, f64::max);
    let oldest = all.iter().map(|(age, _)| *age).fold(60.0, f64::max);
    let scale = Scale { steps: 2, top: max * 1.08, height };
    let points = all
        .iter()
        .map(|(age, value)| format!("{:.1},{:.1}", (1.0 - age / oldest) * WIDTH, scale.y(*value)));
    let points: Vec<String> = points.collect();
    html! {
        figure {
            svg.plot viewBox=(format!("0 0 {WIDTH} {height}")) height=(height)
                preserveAspectRatio="none" role="img"
                aria-label={ "events per second, peak " (format_compact(max.round())) } {
                path.grid d=(grid(height)) {}
                polyline.line points=(points.join(" ")) {}
            }
            div.axis { span { (format!("{:.0} min ago", (oldest / 60.0).ceil())) }
                span { "peak " (format_compact(max.round())) } span { "now" } }
        }
    }
}

/// Returns the path of the bottom, middle and top grid lines.
fn grid(height: f64) -> String {
    format!("M0 {height}H{WIDTH}M0 {:.1}H{WIDTH}M0 4H{WIDTH}", height / 2.0)
}

pub fn legend(forecast: Option<&Forecast>) -> Markup {
    html! {
        ul.key {
            li { i.l {} "observed" }
            @if let Some(forecast) = forecast {
                li { i.m {} "expected" }
                @for (n, band) in forecast.bands.iter().enumerate() {
                    li { i.wide[n > 0] {} (format!("{:.0}% interval", band.level * 100.0)) }
                }
            }
        }
    }
}
