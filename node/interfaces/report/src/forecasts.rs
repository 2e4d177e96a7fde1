//! Renders forecasts as a self-contained HTML page with history, forecast bands, past forecasts and
//! critical windows. The page has no scripts or external resources.
//!
//! For hourly data, the short season is a day and the long season a week.

use super::document::{head, style_only_policy};
use crate::forecasting::capacity::DailyCapacity;
use crate::forecasting::{SeriesForecast, format_compact, notes, percent};
use crate::graphics::ChartScale;
use forecast::Outlook;
use formatting::{number, time, visible};
use maud::{DOCTYPE, Html, html};

const PAGE_STYLE: &str = include_str!("forecasts.css");

/// Maximum number of series on a page. Each takes about 20 KB, and more would not be read.
pub const MAX_SERIES: usize = 60;

/// Length of the plotted history, in long seasons.
const HISTORY_SEASONS: usize = 2;

/// Plot size, followed by the margins for the labels.
const WIDTH: f64 = 920.0;
const HEIGHT: f64 = 240.0;
const LEFT: f64 = 56.0;
const RIGHT: f64 = 8.0;
const TOP: f64 = 8.0;
const BOTTOM: f64 = 22.0;

/// Renders the page for `results`, which holds at most [`MAX_SERIES`] of the `total` series.
/// Includes the daily capacity table unless `capacity` is empty.
pub fn page(
    results: &[SeriesForecast],
    total: usize,
    subject: &str,
    capacity: &[DailyCapacity],
) -> String {
    let bands = results.first().into_iter().flat_map(|result| &result.forecast.bands);
    let body = html! {
        header { div.hero {
            h1 { "Forecast" }
            p.lede {
                (visible(subject)) ": " (number(total as u64)) " series"
                @if results.len() < total {
                    ", of which " (number(results.len() as u64)) " are shown"
                }
                "."
            }
        } }

        main {
            p.key {
                span { i {} "history" }
                span { i.m {} "forecast" }
                @for (index, band) in bands.enumerate() {
                    span { i.b.wide[index > 0] {} (percent(band.level)) "% band" }
                }
                span { i.p {} "past forecasts" }
            }
            @if !capacity.is_empty() { (capacity_table(capacity)) }
            @for result in results { (series(result)) }
        }
    };

    let body = body.into_string();
    // A hash of the content is a reproducible nonce, which injected text cannot predict.
    let hash = blake3::hash(body.as_bytes()).to_hex();
    let nonce = &hash[..32];
    let title = format!("forecast of {}", visible(subject));
    let policy = style_only_policy(nonce);

    html! {
        (DOCTYPE)
        html lang="en" {
            (head(&title, &policy, nonce, PAGE_STYLE))
            body { (Html::from_already_escaped(body)) }
        }
    }
    .into_string()
}

/// Renders the forecast section of a run report, or nothing if there is no forecast.
pub(super) fn section(outlooks: &[Outlook]) -> Html {
    let results: Vec<SeriesForecast> =
        outlooks.iter().filter_map(SeriesForecast::with_defaults).collect();

    html! {
        @if !results.is_empty() {
            section #next aria-labelledby="next-h" {
                h2 #next-h { "Forecast" }
                p.sub {
                    "Three-day forecast from the last full hour: "
                    @for (index, result) in results.iter().enumerate() {
                        @if index > 0 { "; " }
                        (first_day_summary(result))
                    }
                    "."
                }
                @for result in &results { (series(result)) }
            }
        }
    }
}

/// Returns the stylesheet that the forecast section needs.
pub(super) fn style(outlooks: &[Outlook]) -> &'static str {
    if outlooks.is_empty() { "" } else { PAGE_STYLE }
}

fn first_day_summary(result: &SeriesForecast) -> String {
    let day = result.series.grid().seasons().short;
    let level = result.forecast.bands.first().map_or(0.8, |band| band.level);
    let sum = result.forecast.sum(0..day, level);
    let name = visible(&result.window.name());
    let expected = format_compact(sum.expected);
    let high = format_compact(sum.high);
    format!("{expected} {name} expected in the first day (upper estimate {high})")
}

fn capacity_table(days: &[DailyCapacity]) -> Html {
    html! {
        section.series {
            h2 { "Required capacity" }
            table {
                thead { tr {
                    th { "day" } th { "analyst minutes" } th { "peak cores" }
                    th { "peak events/s" }
                } }
                tbody {
                    @for day in days {
                        tr {
                            td { (day.day) } td { (day.analyst_minutes) }
                            td { (day.scoring_cores) } td { (day.events_per_sec) }
                        }
                    }
                }
            }
        }
    }
}

fn series(result: &SeriesForecast) -> Html {
    let forecast = &result.forecast;
    // Only the expected value is used, so the level of the interval does not matter.
    let total = forecast.sum(0..forecast.mean.len(), 0.0).expected;

    html! {
        section.series {
            h2 { (visible(&result.window.name())) }
            p {
                "Next " (forecast.mean.len()) " steps: " (format_compact(total)) " in total. "
                "Methods: " (result.methods()) "."
            }
            @for note in notes(result) { p.note { (note) } }
            (plot(result))

            @if !result.critical.is_empty() {
                table {
                    thead { tr {
                        th { "critical from" } th { "to" } th { "probability" }
                        th { "expected" } th { "upper bound" }
                    } }
                    tbody {
                        @for window in &result.critical {
                            tr {
                                td { (time(window.start)) } td { (time(window.end)) }
                                td { (format!("{:.0}%", window.probability * 100.0)) }
                                td { (format_compact(window.expected)) }
                                td { (format_compact(window.upper)) }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// Maps steps and values to plot coordinates.
struct Frame {
    /// Series index of the first step shown.
    first: usize,
    steps: usize,
    low: f64,
    high: f64,
}

impl Frame {
    /// Shows the recent history and the whole forecast, on a value axis that fits all their lines.
    fn new(result: &SeriesForecast) -> Self {
        let horizon = result.forecast.mean.len();
        let history = (HISTORY_SEASONS * result.series.grid().seasons().long).max(3 * horizon);
        let first = result.series.len().saturating_sub(history);
        let steps = result.series.len() - first + horizon;

        let values = result.series.values()[first..].iter().copied();
        let bands = result
            .forecast
            .bands
            .iter()
            .flat_map(|band| band.low.iter().chain(&band.high))
            .copied();
        let past = result.past.iter().flat_map(|forecast| forecast.mean.iter()).copied();
        let all = || values.clone().chain(past.clone()).chain(result.forecast.mean.iter().copied());
        let max = all().fold(f64::MIN, f64::max);
        let min = all().fold(f64::MAX, f64::min);

        // Clip very wide bands, so that they do not flatten the rest of the plot.
        let headroom = (max - min).max(max.abs() * 0.1).max(1e-9);
        let high = bands.clone().fold(max, f64::max).min(max + headroom);
        let low = bands.fold(min, f64::min).max(min - headroom);
        Self { first, steps, low: if min >= 0.0 { low.max(0.0) } else { low }, high }
    }
}

impl ChartScale for Frame {
    fn x(&self, at: usize) -> f64 {
        let share =
            at.saturating_sub(self.first) as f64 / self.steps.max(2).saturating_sub(1) as f64;
        LEFT + share.min(1.0) * (WIDTH - LEFT - RIGHT)
    }

    fn y(&self, value: f64) -> f64 {
        let share = (value - self.low) / (self.high - self.low).max(1e-12);
        TOP + (1.0 - share.clamp(0.0, 1.0)) * (HEIGHT - TOP - BOTTOM)
    }

    fn first_step(&self) -> usize {
        self.first
    }
}

/// Draws one series as SVG: its history and earlier forecasts, and then the current forecast with
/// its bands and critical windows.
fn plot(result: &SeriesForecast) -> Html {
    let frame = Frame::new(result);
    let now = result.series.len();
    let day = result.series.grid().seasons().short.max(1);
    // Labels are whole days apart, as many days as it takes to have at most ten.
    let tick_steps = day * frame.steps.div_ceil(day).div_ceil(10).max(1);
    let ticks: Vec<usize> = (frame.first..frame.first + frame.steps)
        .filter(|at| step(result, *at).rem_euclid(tick_steps as i64) == 0)
        .collect();
    let levels = [frame.low, (frame.low + frame.high) / 2.0, frame.high];
    let bottom = HEIGHT - BOTTOM;

    html! {
        svg viewBox=(format!("0 0 {WIDTH} {HEIGHT}")) role="img"
            aria-label=(format!("history and forecast of {}", visible(&result.window.name())))
        {
            @for level in levels {
                line.grid x1=(LEFT) x2=(WIDTH - RIGHT) y1=(frame.y(level)) y2=(frame.y(level)) {}
                text x=(LEFT - 6.0) y=(frame.y(level) + 4.0) text-anchor="end" {
                    (format_compact(level))
                }
            }
            @for at in ticks {
                text x=(format!("{:.1}", frame.x(at))) y=(HEIGHT - 6.0) text-anchor="middle" {
                    (label(result, at))
                }
            }
            @for window in &result.critical {
                @let from = frame.x(now + window.first);
                @let to = frame.x(now + window.last + 1);
                rect.critical x=(format!("{from:.1}")) y=(TOP) height=(bottom - TOP)
                    width=(format!("{:.1}", (to - from).max(2.0))) {}
            }
            @for band in result.forecast.bands.iter().rev() {
                polygon.band points=(frame.band(now, &band.low, &band.high)) {}
            }
            polyline.history points=(frame.points(0, result.series.values())) {}
            @for past in &result.past {
                @let from = result.series.grid().step_of(past.start) - step(result, 0);
                @let from = from.max(0) as usize;
                polyline.past points=(frame.points(from, &past.mean)) {}
            }
            polyline.mean points=(frame.points(now, &result.forecast.mean)) {}
            line.now x1=(frame.x(now)) x2=(frame.x(now)) y1=(TOP) y2=(bottom) {}
        }
    }
}

/// Converts a series index to a step number on the series' grid.
fn step(result: &SeriesForecast, at: usize) -> i64 {
    result.series.grid().step_of(result.series.time(0)) + at as i64
}

/// Returns the axis label of a step: its date, or its step number.
fn label(result: &SeriesForecast, at: usize) -> String {
    let grid = result.series.grid();
    let start = result.series.time(0).plus_secs(at as f64 * f64::from(grid.step_secs()));
    let formatted = result.window.format_time(grid, start);
    // Cuts `2026-03-01T14:00:00Z` to `03-01`. A step number is shorter, and stays whole.
    formatted.get(5..10).filter(|_| formatted.len() > 10).unwrap_or(&formatted).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn format_compact_limits_digits() {
        let formatted: Vec<String> =
            [0.0, 1.5, 99.999, 100.4, 1_234_567.8, 1e-9, -3.25].map(format_compact).to_vec();
        assert_eq!(formatted, ["0", "1.50", "100.00", "100", "1,234,568", "1.00e-9", "-3.25"]);
    }
}
