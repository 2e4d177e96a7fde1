//! The fields of one event and of a page of events, with buttons that refine the search.
//!
//! A *plain* field is one that a query can refer to by its name. Only those get buttons.

use super::refine::term;
use super::{entity_url, pin_button};
use formatting::{plural, truncate, visible, visible_record};
use maud::{Html, html};
use search::{FoundEvent, SearchRequest, SearchResponse, is_plain_field};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

const TOP_VALUES: usize = 5;
const MAX_LISTED_FIELDS: usize = 500;
const MAX_LIST_ITEMS: usize = 20;

/// A longer value would not fit into the URL of a search.
const MAX_FILTER_BYTES: usize = 1_024;

/// Renders all fields of an event, followed by its record.
pub(super) fn details(request: &SearchRequest, event: &FoundEvent) -> Html {
    let table = html! {
        table.event-fields { tbody {
            @for (name, values) in &event.all_fields {
                tr {
                    th scope="row" { (column_button(name)) (visible(name)) }
                    td.mono {
                        @for value in values.iter().take(MAX_LIST_ITEMS) {
                            div { (filter_buttons(name, value)) (linked_value(name, value)) }
                        }
                        @if values.len() > MAX_LIST_ITEMS {
                            span.soft { "and " (values.len() - MAX_LIST_ITEMS) " more" }
                        }
                    }
                }
            }
        } }
    };
    html! {
        (pin_button(&event.time, event.headline(), &event.raw))
        (own_form(request, &table))
        p.note { "From " (visible(&event.source)) ", site " (visible(&event.site)) }
        pre { (visible_record(&event.raw)) }
    }
}

/// Renders the fields that the listed events have, each with its most frequent values.
pub(super) fn list(request: &SearchRequest, found: &SearchResponse) -> Option<Html> {
    let mut fields: BTreeMap<&str, BTreeMap<&str, usize>> = BTreeMap::new();
    for (name, values) in found.events.iter().flat_map(|event| &event.all_fields) {
        for value in BTreeSet::from_iter(values) {
            *fields.entry(name).or_default().entry(value).or_default() += 1;
        }
    }
    if fields.is_empty() {
        return None;
    }

    let events = plural(found.events.len() as u64, "listed event", "listed events");
    Some(html! {
        section.panel.counts #field-list {
            header { h2 { "Fields of the " (events) } }
            @for (name, counts) in fields.iter().take(MAX_LISTED_FIELDS) {
                details {
                    summary { (visible(name)) " " span.soft title="Values" { (counts.len()) } }
                    (own_form(request, &top_values(name, counts)))
                }
            }
            @if fields.len() > MAX_LISTED_FIELDS {
                p.none { "Narrow the search to see the other fields." }
            }
        }
    })
}

fn top_values(name: &str, counts: &BTreeMap<&str, usize>) -> Html {
    let mut counts = Vec::from_iter(counts);
    counts.sort_by_key(|(_, count)| Reverse(**count));
    html! {
        table { tbody {
            @for (value, count) in counts.into_iter().take(TOP_VALUES) {
                tr {
                    td.mono { (filter_buttons(name, value)) (visible(&truncate(value, 120))) }
                    td.r { (count) }
                }
            }
        } }
        @if is_plain_field(name) {
            button.btn.quiet name="column" value=(name) { "Toggle column" }
        }
    }
}

fn linked_value(field: &str, value: &str) -> Html {
    match field {
        "src_ip" | "dst_ip" => html! { a href=(entity_url("host", value)) { (visible(value)) } },
        "user" => html! { a href=(entity_url("account", value)) { (visible(value)) } },
        _ => html! { (visible_record(value)) },
    }
}

fn filter_buttons(field: &str, value: &str) -> Html {
    if !is_plain_field(field) || value.len() > MAX_FILTER_BYTES {
        return html! {};
    }
    // The query is shown in a text input, which drops line breaks. The wildcard `?` matches each.
    let term = term(field, value).replace(['\r', '\n'], "?");
    html! {
        (button_of(None, "+", "Only this value", "and", &term))
        (button_of(None, "−", "Exclude this value", "and", &format!("NOT {term}")))
    }
}

fn column_button(field: &str) -> Html {
    html! { @if is_plain_field(field) { (button_of(None, "▥", "Toggle column", "column", field)) } }
}

/// Renders a button that repeats the current search through the page's hidden form `#refine`. Its
/// `name` is `and` to add `value` as a term, or `column` to toggle that column.
pub(super) fn button(symbol: &str, label: &str, name: &str, value: &str) -> Html {
    button_of(Some("refine"), symbol, label, name, value)
}

/// Wraps a group of buttons in a form that does the same as `#refine`. Chromium's time grows with
/// the square of the buttons of one form, and a page of events has over ten thousand.
fn own_form(request: &SearchRequest, buttons: &Html) -> Html {
    let search = super::form::current_search(request);
    html! { form method="get" action="/events" { (search) (buttons) } }
}

/// Renders a [`button`] of the form with this ID, or else of the form around it.
fn button_of(form: Option<&str>, symbol: &str, label: &str, name: &str, value: &str) -> Html {
    html! {
        button.refine form=[form] name=(name) value=(value) title=(label) aria-label=(label) {
            (symbol)
        }
    }
}
