//! The forecast page: hourly history with prediction intervals for the coming days.

use super::look::{clock, empty, failed, fresh_enough};
use super::plot::{self, Frame};
use super::{Ask, Part, Sheet};
use crate::Console;
use forecast::windows::Rule;
use forecast::{Measure, Outlook, Settings};
use maud::{Markup, html};
use report::forecasting::{Made, notes};
use report::forecasts::short;
use text::{list, visible};
use threat::Timestamp;

/// Chart sizes. The large chart shows a week of history and the full forecast.
const LARGE: Frame = Frame { past: 168, next: 72, height: 170.0 };
const SMALL: Frame = Frame { past: 72, next: 24, height: 70.0 };

/// The number of classes that get their own chart, most frequent first.
const CLASSES: usize = 12;

const WINDOWS: usize = 12;

/// An outlook and, if it has a forecast, the analysis derived from it.
struct One<'a> {
    outlook: &'a Outlook,
    made: Option<Made>,
}

pub async fn page(api: &Console, _: &Ask) -> Sheet {
    let (heard, now, wall) = (api.outlooks().await, api.now(), api.wall());
    let hours = Settings::default().horizon;
    let outlooks = heard.value.as_ref().map_or(&[][..], |heard| &heard.outlooks[..]);
    let all: Vec<One<'_>> = outlooks
        .iter()
        .filter(|outlook| !outlook.series.is_empty())
        .map(|outlook| One {
            outlook,
            made: Made::of(outlook.clone(), hours, &Rule::default()).ok(),
        })
        .collect();
    let (whole, mut classes): (Vec<&One<'_>>, Vec<&One<'_>>) =
        all.iter().partition(|one| one.outlook.subject.measure.class().is_none());
    classes.sort_by_key(|one| std::cmp::Reverse(last_day(one.outlook)));
    let mut left: Vec<Part> =
        whole.iter().map(|one| large(one, wall, fresh_enough(&heard, now))).collect();
    if left.is_empty() {
        let why = match (&heard.value, &heard.error) {
            (None, Some(error)) => failed(Some(error)),
            _ => empty(
                "clock",
                "",
                "There is nothing to go by yet",
                &html! {
                    "Forecasts begin with the hours that are counted from now on. Logs of other \
                        days \
                        tell \
                     nothing of tomorrow; " code { "watchfire forecast" } " forecasts any table."
                },
            ),
        };
        left.push(html! { section.panel #forecast-none { (why) } }.into());
    }
    let right = if all.is_empty() {
        Vec::new()
    } else {
        vec![critical(&all, wall), by_class(&classes, wall)]
    };
    Sheet {
        title: "Forecast".into(),
        class: "cluster forecast",
        head: head(&all, wall),
        left,
        right,
    }
}

fn last_day(outlook: &Outlook) -> u64 {
    let values = outlook.series.values();
    values[values.len().saturating_sub(24)..].iter().sum::<f64>() as u64
}

/// Returns the display name of a measure.
const fn word(measure: Measure) -> &'static str {
    match measure {
        Measure::Events(_) => "Events",
        Measure::Attacks(_) => "Flagged events",
        Measure::Threats(_) => "New threats",
    }
}

fn head(all: &[One<'_>], now: Timestamp) -> Part {
    let windows = || all.iter().filter_map(|one| one.made.as_ref()).flat_map(|made| &made.critical);
    let next = windows().min_by_key(|window| window.start);
    let day = |measure: Measure| {
        let one = all.iter().find(|one| one.outlook.subject.measure == measure)?;
        let made = one.made.as_ref()?;
        let sum = made.forecast.sum(0..24.min(made.forecast.mean.len()), 0.8);
        Some(format!(
            "{} {} (up to {})",
            short(sum.expected),
            word(measure).to_lowercase(),
            short(sum.high)
        ))
    };
    let said: Vec<String> =
        [Measure::Events(None), Measure::Threats(None)].into_iter().filter_map(day).collect();
    html! {
        div.head #head { div {
            h1 { @match next {
                Some(window) => { "A busy time may begin " (clock(window.start, now)) }
                None if said.is_empty() => { "No forecast yet" }
                None => { "The next days look ordinary" }
            } }
            p.lede { @if said.is_empty() { "It takes some hours of events." }
                @else { "In the next 24 hours: " (list(&said)) "." } }
        } }
    }
    .into()
}

fn large(one: &One<'_>, now: Timestamp, fresh: Markup) -> Part {
    let subject = &one.outlook.subject;
    let id = format!("forecast-{}", subject.to_string().replace(' ', "-"));
    let critical = one.made.as_ref().map_or(&[][..], |made| &made.critical[..]);
    html! {
        section.panel id=(id) {
            header { h2 { (word(subject.measure)) " an hour" } (fresh) }
            div.body {
                (plot::hours(one.outlook, LARGE, critical, now))
                (plot::key(one.outlook.forecast.as_ref().ok()))
                @match (&one.made, &one.outlook.forecast) {
                    (Some(made), _) => { ul.notes { @for note in notes(made) { li { (visible(&note))
                        } } } }
                    (None, Err(why)) => { p.note { "No forecast yet: " (visible(why)) "." } }
                    _ => {}
                }
            }
        }
    }
    .into()
}

/// Renders the critical windows, in which unusually high counts are likely.
fn critical(all: &[One<'_>], now: Timestamp) -> Part {
    let mut windows: Vec<_> = all
        .iter()
        .filter_map(|one| Some((one.outlook, one.made.as_ref()?)))
        .flat_map(|(outlook, made)| made.critical.iter().map(move |window| (outlook, window)))
        .collect();
    windows.sort_by_key(|(_, window)| window.start);
    html! {
        section.panel #critical aria-labelledby="critical-title" {
            header { h2 #critical-title { "Critical windows" } }
            @if windows.is_empty() { p.none { "None in the next days: nothing is likely to go \
                far above \
                                               what is usual." } }
            @else { div.scroll { table {
                thead { tr { th scope="col" { "What" } th scope="col" { "When" }
                    th.r scope="col" { "Chance" } th.r scope="col" { "Up to" } } }
                tbody { @for (outlook, window) in windows.iter().take(WINDOWS) { tr {
                    th scope="row" { (visible(&outlook.subject.to_string())) }
                    td { (clock(window.start, now)) " to " (clock(window.end, now)) }
                    td.r { (format!("{:.0}%", window.probability * 100.0)) }
                    td.r { (short(window.upper)) }
                } } }
            } } }
        }
    }
    .into()
}

fn by_class(classes: &[&One<'_>], now: Timestamp) -> Part {
    html! {
        section.panel #classes aria-labelledby="classes-title" {
            header { h2 #classes-title { "By class" } span.more { "the busiest first" } }
            div.body.stack { @for one in classes.iter().take(CLASSES) {
                div { h3 { (visible(&one.outlook.subject.to_string())) }
                    (plot::hours(one.outlook, SMALL, &[], now)) }
            } }
        }
    }
    .into()
}
