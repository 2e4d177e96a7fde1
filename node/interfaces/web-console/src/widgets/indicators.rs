//! Indicators of stale data and of missing permissions.

use crate::PageRequest;
use crate::cluster_cache::Cached;
use crate::widgets::age_indicator;
use maud::{Markup, html};
use std::time::Duration;

/// The staleness threshold for data that is polled every 15 seconds.
const SLOW_STALE_AFTER: Duration = Duration::from_secs(40);

/// Renders the freshness of data that is polled every 15 seconds.
pub fn slow_freshness<T>(cached: &Cached<T>, now: Duration) -> Markup {
    let old = cached.value.as_ref().map(|_| now.saturating_sub(cached.fetched_at));
    // `age_indicator` would mark the data as stale after five seconds, so report a normal age as 0.
    age_indicator(old.map(|old| if old < SLOW_STALE_AFTER { Duration::ZERO } else { old }))
}

/// Renders the freshness of data that is polled every second.
pub fn freshness<T>(cached: &Cached<T>, now: Duration) -> Markup {
    age_indicator(cached.value.as_ref().map(|_| now.saturating_sub(cached.fetched_at)))
}

/// Renders the hint that explains disabled buttons.
pub fn not_allowed(request: &PageRequest) -> Markup {
    html! { span.soft { "Your role " (request.role) " lacks permission; ask an analyst." } }
}
