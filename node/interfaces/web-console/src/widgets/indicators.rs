//! Indicators of stale data, of the state of a source and of missing permissions.

use crate::PageRequest;
use crate::cluster_cache::Cached;
use crate::widgets::{age_indicator, coarse_duration, icon};
use formatting::percent;
use maud::{Html, html};
use node_health::source_monitor::{SourceState, SourceStatus};
use std::time::Duration;

/// The staleness threshold for data that is polled every 15 seconds.
const SLOW_STALE_AFTER: Duration = Duration::from_secs(40);

/// Renders the freshness of data that is polled every 15 seconds.
pub fn slow_freshness<T>(cached: &Cached<T>, now: Duration) -> Html {
    let old = cached.value.as_ref().map(|_| now.saturating_sub(cached.fetched_at));
    // `age_indicator` would mark the data as stale after five seconds, so report a normal age as 0.
    age_indicator(old.map(|old| if old < SLOW_STALE_AFTER { Duration::ZERO } else { old }))
}

/// Renders the freshness of data that is polled every second.
pub fn freshness<T>(cached: &Cached<T>, now: Duration) -> Html {
    age_indicator(cached.value.as_ref().map(|_| now.saturating_sub(cached.fetched_at)))
}

/// Renders a source's state, with the reason if it is degraded, or else its threshold for silence.
pub fn source_state(source: &SourceStatus) -> Html {
    let seconds = |secs| coarse_duration(Duration::from_secs(secs));
    let (mark, class, word) = match source.state {
        SourceState::Silent => ("bad", "bad", "Silent"),
        SourceState::Degraded => ("warn", "warn", "Degraded"),
        SourceState::Active => ("ok", "ok", "Active"),
        SourceState::Idle => ("off", "soft", "Idle"),
    };

    html! {
        (icon(mark, class)) " " b { (word) }
        small.soft {
            @match (source.silent_after_secs, source.state) {
                (_, SourceState::Degraded) => { (degraded_reason(source)) }
                (Some(secs), SourceState::Silent) => { "expected within " (seconds(secs)) }
                (Some(secs), _) => { "silent after " (seconds(secs)) }
                (None, SourceState::Active) => "learning its rhythm",
                (None, _) => "not watched for silence",
            }
        }
    }
}

fn degraded_reason(source: &SourceStatus) -> String {
    if source.has_many_parse_failures() {
        format!("{} failed to parse", percent(source.parse_failures, source.received))
    } else {
        format!("{} not analyzed", percent(source.unanalyzed, source.received))
    }
}

/// Renders the hint that explains disabled buttons.
pub fn not_allowed(request: &PageRequest) -> Html {
    html! { span.soft { "Your role " (request.role) " lacks permission; ask an analyst." } }
}
