//! Small widgets shared by all pages: icons, severities, times and freshness indicators.

pub mod api_docs;
pub mod audit;
pub mod controls;
pub mod events;
pub mod evidence;
pub mod forms;
pub mod graph;
mod indicators;
pub mod map;
pub mod overlays;
pub mod plot;
pub mod pseudonyms;
pub mod risk;
pub mod roles;
pub mod summary;
pub mod tenants;

pub use indicators::{freshness, not_allowed, slow_freshness, source_state};
pub use report::graphics::badge;

use domain::{Classification, Incident, Severity, Text, Timestamp};
use formatting::{duration, number, severity_key, time, visible};
use jiff::Timestamp as Instant;
use maud::{Html, html};
use std::collections::BTreeSet;
use std::time::Duration;

/// The staleness threshold for data that is polled every second. Nodes may take two seconds to
/// respond.
const STALE_AFTER: Duration = Duration::from_secs(5);

/// Renders a symbol of `icons.svg`. `class` sets its color, such as `bad`, and may be empty.
pub fn icon(name: &str, class: &str) -> Html {
    html! {
        svg class={ "i " (class) } aria-hidden="true" { use href={ "#i-" (name) } {} }
    }
}

/// Renders a yes or no icon, with text for screen readers.
pub fn yes_no(value: bool) -> Html {
    let (level, word) = if value { ("ok", "yes") } else { ("bad", "no") };
    html! { (icon(level, level)) span.sr { (word) } }
}

pub fn severity_tag(severity: Severity) -> Html {
    html! { span class={ "sev " (severity_key(severity)) } { (severity.name()) } }
}

/// Renders a freshness indicator: a plain dot, or the age once the data is stale.
pub fn age_indicator(age: Option<Duration>) -> Html {
    match age {
        Some(age) if age < STALE_AFTER => html! {
            span.fresh title="live" { span.sr { "live" } }
        },
        Some(age) => html! { span.fresh.stale { (coarse_duration(age)) " old" } },
        None => html! { span.fresh.cut { "no data" } },
    }
}

/// Formats a duration in whole units, so that the text rarely changes.
pub fn coarse_duration(length: Duration) -> String {
    match length.as_secs() {
        secs @ 0..60 => format!("{secs} s"),
        secs @ 60..3_600 => format!("{} min", secs / 60),
        secs => duration((secs / 60 * 60) as f64),
    }
}

/// Formats an age given in milliseconds, with tenths of a second below ten seconds.
pub fn format_age(ms: u64) -> String {
    if ms < 10_000 {
        format!("{:.1} s", ms as f64 / 1e3)
    } else {
        coarse_duration(Duration::from_millis(ms))
    }
}

/// Formats a UTC time, omitting the date if it is the same as that of `now`.
pub fn short_time(at: Timestamp, now: Timestamp) -> String {
    let read = |timestamp: Timestamp| Instant::from_microsecond(timestamp.micros()).ok();
    let full = time(at);
    // Some logs count from their own start. Such a time is formatted with a sign, and has no date.
    let Some((at, now)) = read(at).zip(read(now)).filter(|_| !full.starts_with(['+', '-'])) else {
        return full;
    };

    let day = at.strftime("%Y-%m-%d").to_string();
    let today = now.strftime("%Y-%m-%d").to_string();
    let is_this_year = day[..4] == today[..4];
    let format = if day == today {
        "%H:%M"
    } else if is_this_year {
        "%-d %b %H:%M"
    } else {
        "%-d %b %Y %H:%M"
    };
    at.strftime(format).to_string()
}

/// A length of time with its start or end, such as "5 min" and "since 14:02".
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TimeNote {
    pub length: String,
    pub bound: String,
}

/// Returns the time elapsed since `from` and the start time, as text.
pub fn waiting_time(from: Timestamp, now: Timestamp) -> TimeNote {
    // A relative timestamp has no age.
    if time(from).starts_with(['+', '-']) {
        return Default::default();
    }
    let age = Duration::from_secs_f64(now.since(from).max(0.0));
    TimeNote { length: coarse_duration(age), bound: format!("since {}", short_time(from, now)) }
}

/// Renders a short time, with the full timestamp as a tooltip.
pub fn time_tag(at: Timestamp, now: Timestamp) -> Html {
    let full = time(at);
    html! { time datetime=(full) title=(full) { (short_time(at, now)) } }
}

/// Renders an assignee. Unassigned findings of high severity are highlighted.
pub fn assignee_tag(assignee: Option<&Text>, severity: Severity) -> Html {
    match assignee {
        Some(assignee) => html! { (visible(assignee)) },
        None if severity >= Severity::High => html! { b.high { "Unassigned" } },
        None => html! { span.soft { "Unassigned" } },
    }
}

/// Renders the placeholder of a panel without content. `mark` and `class` select its [`icon`].
pub fn empty_state(mark: &str, class: &str, title: &str, details: &Html) -> Html {
    html! {
        div.empty { (icon(mark, class)) b { (title) } p { (details) } }
    }
}

/// Renders the placeholder for a panel whose data could not be loaded.
pub fn error_state(error: Option<&str>) -> Html {
    let error = error.unwrap_or("No node has responded yet.");
    empty_state("bad", "bad", "Failed to load data", &html! { (error) })
}

/// Renders a whole panel whose data could not be loaded.
pub fn error_panel(id: &str, error: Option<&str>) -> Html {
    html! { section.panel id=(id) { (error_state(error)) } }
}

pub fn reason_field(example: &str) -> Html {
    html! {
        label.field {
            span { "Reason (required for the audit log)" }
            input name="reason" required maxlength="120" placeholder={ "e.g. " (example) };
        }
    }
}

/// Renders the links between the two pages of System health. `current` is the path of one.
pub fn health_views(current: &str) -> Html {
    html! {
        nav.acts aria-label="Views" {
            @for (path, name) in [("/actors", "Components"), ("/diagnostics", "Diagnostics")] {
                a.chip href=(path) aria-current=[(path == current).then_some("true")] { (name) }
            }
        }
    }
}

/// Renders text, formatting the parts between backticks as code.
pub fn with_code_spans(text: &str) -> Html {
    html! {
        @for (index, part) in text.split('`').enumerate() {
            @if index % 2 == 1 { code { (part) } } @else { (part) }
        }
    }
}

pub fn classification_label(label: Classification) -> &'static str {
    match label {
        Classification::TruePositive => "True positive",
        Classification::FalsePositive => "False positive",
    }
}

/// Renders the pagination links for the list at `base`, which shows `rows` of `all` entries.
pub fn pagination(base: &str, from: usize, rows: usize, all: usize) -> Html {
    let sign = if base.contains('?') { '&' } else { '?' };
    let page_url = |from: usize| format!("{base}{sign}from={from}");

    html! {
        @if all > rows {
            footer.foot {
                span {
                    (number(from as u64 + 1)) " to " (number((from + rows).min(all) as u64))
                    " of " (number(all as u64))
                }
                span.acts {
                    @let previous = from.saturating_sub(rows);
                    @if from > 0 { a href=(page_url(previous)) rel="prev" { "Previous" } }
                    @if from + rows < all { a href=(page_url(from + rows)) rel="next" { "Next" } }
                }
            }
        }
    }
}

/// Renders a bar filled to the fraction `part`, with an optional threshold mark. `class` is `v` for
/// an ordinary value, or `odd` for one that stands out.
pub fn bar(part: f64, limit: Option<f64>, class: &str) -> Html {
    let at = |part: f64| format!("{:.1}", part.clamp(0.0, 1.0) * 100.0);
    html! {
        svg.vote viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true" {
            rect.t y="2" width="100" height="6" {}
            rect class=(class) y="2" width=(at(part)) height="6" {}
            @if let Some(limit) = limit { path.thr d={ "M" (at(limit)) " 0v10" } {} }
        }
    }
}

/// The time axis shared by the activity lanes of one list.
#[derive(Clone, Copy, Debug)]
pub struct Lanes {
    from: Timestamp,
    to: Timestamp,
    now: Timestamp,
}

/// The possible axis lengths in hours. The shortest one that fits is used, up to a week.
const AXIS_HOURS: [f64; 5] = [6.0, 12.0, 24.0, 72.0, 168.0];

impl Lanes {
    /// Creates an axis that covers `spans`. It ends at `now`, or at the last activity if that is
    /// more than a day away.
    pub fn covering(spans: impl Iterator<Item = (Timestamp, Timestamp)>, now: Timestamp) -> Self {
        let ends = spans
            .reduce(|(earliest, latest), (first, last)| (earliest.min(first), latest.max(last)));
        let (first, last) = ends.unwrap_or((now, now));

        let is_now = now.since(last).abs() < AXIS_HOURS[2] * 3_600.0;
        let to = if is_now { now.max(last) } else { last };
        let hours = AXIS_HOURS.into_iter().find(|hours| to.since(first) <= hours * 3_600.0);
        let from = to.plus_secs(-hours.unwrap_or(AXIS_HOURS[4]) * 3_600.0);
        Self { from, to, now }
    }

    pub fn axis(&self) -> Html {
        let end = if self.to >= self.now { "now".into() } else { short_time(self.to, self.now) };
        html! { span.axis { span { (short_time(self.from, self.now)) } span { (end) } } }
    }

    /// Draws a row's periods of activity on the axis, which runs from 0 to 100. Each is at least
    /// one unit wide, so that a single event is visible.
    pub fn lane(&self, spans: impl Iterator<Item = (Timestamp, Timestamp)>) -> Html {
        let length = self.to.since(self.from).max(1.0);
        let x = |at: Timestamp| (at.since(self.from) / length * 100.0).clamp(0.0, 100.0);

        let mut drawn = BTreeSet::new();
        let mut ends = None;
        for (first, last) in spans {
            let (from, to) = ends.unwrap_or((first, last));
            ends = Some((first.min(from), last.max(to)));
            // Skip spans that ended before the axis starts.
            if last >= self.from {
                let left = x(first).min(99.0);
                let right = x(last);
                // The set merges identical shapes, of which there can be thousands.
                drawn.insert(format!("M{left:.1} 2h{:.1}v6H{left:.1}z", (right - left).max(1.0)));
            }
        }

        let path: String = drawn.into_iter().collect();
        let words = ends.map_or_else(String::new, |(first, last)| {
            format!("{} to {}", short_time(first, self.now), short_time(last, self.now))
        });
        html! {
            svg.lane viewBox="0 0 100 10" preserveAspectRatio="none" role="img" aria-label=(words) {
                path.track d="M0 4.4h100v1.2H0z" {}
                path.on d=(path) {}
            }
        }
    }
}

pub fn incident_url(incident: &Incident) -> String {
    format!("/incidents/{}", url_encode(&incident.id))
}

/// Returns the sign-in URL that redirects to `to` afterwards.
pub fn sign_in_url(to: &str) -> String {
    format!("/sign-in?to={}", url_encode(to))
}

pub fn url_encode(text: &str) -> String {
    let encode = |byte: u8| {
        let is_unreserved = byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte);
        if is_unreserved { char::from(byte).to_string() } else { format!("%{byte:02X}") }
    };
    text.bytes().map(encode).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_time_omits_redundant_parts() {
        let at = |secs: i64| Timestamp::from_micros(secs * 1_000_000);
        let now = at(1_767_621_600);
        assert_eq!(short_time(at(1_767_620_226), now), "13:37");
        assert_eq!(short_time(at(1_767_533_826), now), "4 Jan 13:37");
        assert_eq!(short_time(at(1_664_462_456), now), "29 Sep 2022 14:40");
        assert_eq!(short_time(at(123), now), "+123.0 s");
    }

    #[test]
    fn lanes_for_old_log_end_at_last_activity() {
        let at = |secs: i64| Timestamp::from_micros(secs * 1_000_000);
        let lanes =
            Lanes::covering([(at(1_000_000), at(1_003_600))].into_iter(), at(1_767_621_600));
        assert_eq!((lanes.from, lanes.to), (at(1_003_600 - 6 * 3_600), at(1_003_600)));
        let drawn = lanes.lane([(at(1_000_000), at(1_003_600))].into_iter()).into_string();
        assert!(drawn.contains("M83.3 2h16.7v6H83.3z"), "{drawn}");
    }
}
