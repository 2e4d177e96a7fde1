//! The forecast page: hourly history with prediction intervals for the coming days.
//!
//! An hour's counts are read `SETTLE_DELAY` after its end.

use super::plot::{self, ChartSize, format_count, measure_label};
use super::widgets::{empty_state, error_state, short_time, slow_freshness};
use super::{Console, PageContent, PageRequest};
use domain::Timestamp;
use forecast::{Measure, Outlook};
use formatting::{list, visible};
use maud::{Html, html};
use report::forecasting::{SETTLE_DELAY, SeriesForecast, notes, series_label, skill_note};
use std::mem::discriminant;

/// Chart sizes. The large chart shows a week of history and the full forecast.
const LARGE_CHART: ChartSize = ChartSize { past: 168, next: 72, height: 170.0 };
const SMALL_CHART: ChartSize = ChartSize { past: 72, next: 24, height: 70.0 };

/// The number of classes that get their own chart, most frequent first.
const MAX_CLASS_CHARTS: usize = 12;

const MAX_WINDOWS: usize = 12;

/// An outlook, which is a series of hourly counts with its forecast, and the analysis of that
/// forecast if there is one.
struct SeriesView<'a> {
    outlook: &'a Outlook,
    analysis: Option<SeriesForecast>,
    /// The forecast's measured error, against that of repeating the previous day.
    skill: Option<forecast::skill::Skill>,
}

pub async fn page(api: &Console, _: &PageRequest) -> PageContent {
    let cached = api.outlooks().await;
    let now = api.now();
    let wall = api.wall();
    let measured = cached.value.as_deref();
    let outlooks = reconciled(measured.map_or(&[], |measured| &measured.forecasts.outlooks));
    let all: Vec<SeriesView<'_>> = outlooks
        .iter()
        .filter(|outlook| !outlook.series.is_empty())
        .map(|outlook| SeriesView {
            outlook,
            skill: measured.and_then(|measured| measured.skills.get(&outlook.subject).copied()),
            analysis: SeriesForecast::with_defaults(outlook),
        })
        .collect();

    let (totals, mut classes): (Vec<&SeriesView<'_>>, Vec<&SeriesView<'_>>) =
        all.iter().partition(|view| view.outlook.subject.measure.class().is_none());
    classes.sort_by_key(|view| std::cmp::Reverse(last_day_total(view.outlook)));

    let mut left: Vec<Html> =
        totals.iter().map(|view| large_chart(view, wall, slow_freshness(&cached, now))).collect();
    if left.is_empty() {
        let placeholder = match (&cached.value, &cached.error) {
            (None, Some(error)) => error_state(Some(error)),
            _ => not_enough_data(),
        };
        left.push(html! { section.panel #forecast-none { (placeholder) } });
    }
    let right = if all.is_empty() {
        Vec::new()
    } else {
        vec![critical_windows(&all, wall), by_class(&classes, wall)]
    };

    let head = head(&all, wall);
    PageContent { title: "Forecast".into(), class: "cluster forecast", head, left, right }
}

fn not_enough_data() -> Html {
    let hint = html! {
        "Forecasts count the events of the last 13 weeks by their timestamps, including logs that \
         you send later. To forecast from a CSV file of counts, use "
        code { "watchfire forecast" } "."
    };
    empty_state("clock", "", "Not enough data yet", &hint)
}

/// Returns the outlooks with each total raised to cover its classes. They are forecast by separate
/// models, so a total could otherwise be lower than its parts.
fn reconciled(outlooks: &[Outlook]) -> Vec<Outlook> {
    let mut all = outlooks.to_vec();
    for total in &mut all {
        let Ok(forecast) = &mut total.forecast else { continue };
        let classes = outlooks.iter().filter(|other| {
            let measure = other.subject.measure;
            measure.class().is_some() && measure.all_classes() == total.subject.measure
        });
        let parts: Vec<_> = classes.filter_map(|class| class.forecast.as_ref().ok()).collect();
        forecast.reconcile(&parts);
    }
    all
}

pub fn last_day_total(outlook: &Outlook) -> u64 {
    let values = outlook.series.values();
    values[values.len().saturating_sub(24)..].iter().sum::<f64>() as u64
}

/// Returns the time at which the forecaster next reads an hour's counts.
fn next_update(now: Timestamp) -> Timestamp {
    let delay = SETTLE_DELAY.as_secs_f64();
    let hour = now.plus_secs(-delay).hour() + 1;
    Timestamp::from_micros(hour * 3_600_000_000).plus_secs(delay)
}

/// Returns the expected count of the next 24 hours and its upper bound. So that the headline agrees
/// with the rest of the page, the count is at least the sum of the classes, and the bound is at
/// least that of any of their critical windows.
fn day_total(all: &[SeriesView<'_>], measure: Measure) -> Option<(f64, f64)> {
    let mut total = None;
    let mut classes = 0.0;
    let mut high = 0.0_f64;
    for view in all {
        let own = view.outlook.subject.measure;
        let is_related = discriminant(&own) == discriminant(&measure);
        let Some(analysis) = view.analysis.as_ref().filter(|_| is_related) else { continue };

        // 0.8 selects the 80% prediction interval.
        let sum = analysis.forecast.sum(0..24, 0.8);
        match own.class() {
            None => total = Some(sum.expected),
            Some(_) => classes += sum.expected,
        }
        let windows = analysis.critical.iter().filter(|window| window.last < 24);
        high = windows.map(|window| window.upper).fold(high.max(sum.high), f64::max);
    }

    let expected = total?.max(classes);
    Some((expected, high.max(expected)))
}

fn head(all: &[SeriesView<'_>], now: Timestamp) -> Html {
    let windows = || {
        all.iter().filter_map(|view| view.analysis.as_ref()).flat_map(|analysis| &analysis.critical)
    };
    let next = windows().min_by_key(|window| window.start);

    let day = |measure: Measure| {
        let (expected, high) = day_total(all, measure)?;
        let expected = format_count(expected);
        let high = format_count(high);
        Some(format!("{expected} {} (up to {high})", measure_label(measure).to_lowercase()))
    };
    let summaries: Vec<String> =
        [Measure::Events(None), Measure::Findings(None)].into_iter().filter_map(day).collect();

    html! {
        div.head #head { div {
            h1 {
                @match next {
                    Some(window) => {
                        "High activity expected from " (short_time(window.start, now))
                    }
                    None if summaries.is_empty() => { "No forecast yet" }
                    None => { "No unusual activity expected" }
                }
            }
            p.lede {
                @if summaries.is_empty() {
                    "Forecasting needs 48 hours of events."
                } @else {
                    "In the next 24 hours: " (list(&summaries)) "."
                }
                " Next update at " (short_time(next_update(now), now)) " UTC."
            }
        } }
    }
}

fn large_chart(view: &SeriesView<'_>, now: Timestamp, fresh: Html) -> Html {
    let subject = &view.outlook.subject;
    let id = format!("forecast-{}", subject.to_string().replace(' ', "-"));
    let critical = view.analysis.as_ref().map_or(&[][..], |analysis| &analysis.critical[..]);

    html! {
        section.panel id=(id) {
            header { h2 { (measure_label(subject.measure)) } (fresh) }
            div.body {
                (plot::hourly_chart(view.outlook, LARGE_CHART, critical, now))
                (plot::legend(view.outlook.forecast.as_ref().ok()))
                @match (&view.analysis, &view.outlook.forecast) {
                    (Some(analysis), _) => {
                        ul.notes {
                            li { (skill_note(view.skill)) }
                            @for note in notes(analysis) { li { (visible(&note)) } }
                        }
                    }
                    (None, Err(reason)) => { p.note { "No forecast yet: " (visible(reason)) "." } }
                    _ => {}
                }
            }
        }
    }
}

/// Renders the critical windows, in which unusually high counts are likely.
fn critical_windows(all: &[SeriesView<'_>], now: Timestamp) -> Html {
    let mut windows: Vec<_> = all
        .iter()
        .filter_map(|view| Some((view.outlook, view.analysis.as_ref()?)))
        .flat_map(|(outlook, analysis)| {
            analysis.critical.iter().map(move |window| (outlook, window))
        })
        .collect();
    windows.sort_by_key(|(_, window)| window.start);

    html! {
        section.panel #critical aria-labelledby="critical-title" {
            header { h2 #critical-title { "Critical windows" } }

            @if all.iter().all(|view| view.analysis.is_none()) {
                p.none { "No forecast yet." }
            } @else if windows.is_empty() {
                p.none {
                    "No unusually high counts are expected in the next few days."
                }
            } @else {
                table {
                    thead { tr {
                        th scope="col" { "Series and time" }
                        th.r scope="col" { "Chance" } th.r scope="col" { "Count, up to" }
                    } }
                    tbody {
                        @for (outlook, window) in windows.iter().take(MAX_WINDOWS) {
                            tr {
                                th scope="row" {
                                    (visible(&series_label(outlook)))
                                    p.soft {
                                        (short_time(window.start, now)) " to "
                                        (short_time(window.end, now))
                                    }
                                }
                                td.r { (format!("{:.0}%", window.probability * 100.0)) }
                                td.r { (format_count(window.upper)) }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn by_class(classes: &[&SeriesView<'_>], now: Timestamp) -> Html {
    html! {
        section.panel #classes aria-labelledby="classes-title" {
            header { h2 #classes-title { "By class" } span.more { "most active first" } }
            div.body.stack {
                @for view in classes.iter().take(MAX_CLASS_CHARTS) {
                    div {
                        h3 { (visible(&series_label(view.outlook))) }
                        (plot::hourly_chart(view.outlook, SMALL_CHART, &[], now))
                    }
                }
            }
        }
    }
}
