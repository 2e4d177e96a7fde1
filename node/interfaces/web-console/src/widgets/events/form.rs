//! The search form, with its time picker and the names for field completion.

use super::url;
use domain::Timestamp;
use maud::{Html, html};
use search::{KEYS, SearchRequest, SearchResponse, TimeRange, format_time, is_plain_field};
use std::collections::BTreeSet;

const PERIODS: [(&str, &str); 6] = [
    ("15m", "15 minutes"),
    ("1h", "1 hour"),
    ("24h", "24 hours"),
    ("7d", "7 days"),
    ("30d", "30 days"),
    ("all", "Any time"),
];

pub fn form(request: &SearchRequest, found: Option<&SearchResponse>, now: Timestamp) -> Html {
    // The console's script keeps the typed text of a form with the same ID. This ID depends on the
    // search, so that a new search replaces the form and its text.
    let id = format!("ask-{:x}", domain::entity::hash_bytes(url("", request).as_bytes()));

    html! {
        form.event-search id=(id) method="get" action="/events" role="search" {
            label.field.wide {
                span { "Query" }
                input.mono #event-query name="q" value=(request.query) data-filter
                    list="completions" data-fields=(field_names(found)) autocomplete="off"
                    spellcheck="false" placeholder="host:10.0.0.5 AND NOT dst_port:53";
            }
            datalist #completions {}
            label.field {
                span { "Since" }
                input name="since" value=[&request.since] placeholder="any time, or 24h";
            }
            label.field {
                span { "Until" }
                input name="until" value=[&request.until] placeholder="any time";
            }
            button.btn.main { "Search" }
            (time_picker(request, now))
        }

        // The choice of dates submits this form.
        form #refine method="get" action="/events" hidden {
            div id={ (id) "-current" } { (current_search(request)) }
        }
    }
}

/// Renders the hidden fields that repeat a search.
pub(super) fn current_search(request: &SearchRequest) -> Html {
    html! {
        input type="hidden" name="q" value=(request.query);
        input type="hidden" name="since" value=[&request.since];
        input type="hidden" name="until" value=[&request.until];
    }
}

fn time_picker(request: &SearchRequest, now: Timestamp) -> Html {
    let current = request.until.is_none().then(|| request.since.as_deref().unwrap_or("all"));
    html! {
        div.chips #periods role="group" aria-label="Time range" {
            @for (period, label) in PERIODS {
                button.chip name="period" value=(period) aria-pressed=(current == Some(period)) {
                    (label)
                }
            }
            details {
                summary.chip { "Dates…" }
                div.event-search {
                    (date_input("From (UTC)", "from", request.since.as_deref(), now))
                    (date_input("To (UTC)", "to", request.until.as_deref(), now))
                    button.btn form="refine" name="period" value="dates" { "Apply" }
                }
            }
        }
    }
}

/// Renders a bound, which may be an age such as `24h`, as a time like `2026-01-05T08:00:00`.
fn date_input(label: &str, name: &str, bound: Option<&str>, now: Timestamp) -> Html {
    let range = bound.and_then(|bound| TimeRange::parse(Some(bound), None, now).ok());
    let time = range.map(|range| format_time(range.from));
    let whole_seconds = time.as_deref().and_then(|time| time.split(['.', 'Z']).next());
    html! {
        label.field {
            span { (label) }
            input type="datetime-local" step="1" form="refine" name=(name) value=[whole_seconds];
        }
    }
}

/// Returns the key fields and those of the listed events, separated by spaces.
fn field_names(found: Option<&SearchResponse>) -> String {
    // These are shorthands of the query language, which stand for other fields.
    let mut names = BTreeSet::from(["account", "domain", "host", "port"]);
    names.extend(KEYS.map(|key| key.column));
    for event in found.iter().flat_map(|found| &found.events) {
        names.extend(
            event.all_fields.keys().map(String::as_str).filter(|name| is_plain_field(name)),
        );
    }
    Vec::from_iter(names).join(" ")
}
