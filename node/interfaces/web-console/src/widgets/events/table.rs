//! The table of a search's events, or of the rows that its commands have computed.
//!
//! `fields::button` repeats the search with one change: `and` adds a term, and `column` toggles a
//! column.

use super::refine::{DEFAULT_COLUMNS, term, toggle_sort};
use super::{MAX_TABLE_ROWS, fields, query_url, url};
use formatting::{number, truncate, visible_record};
use maud::{Html, html};
use search::{Column, FoundEvent, Query, SUMMARY, SearchRequest, SearchResponse, TIME, cell_text};
use serde_json::Value;

const MAX_CELL_CHARS: usize = 600;

pub(super) fn render(request: &SearchRequest, found: &SearchResponse) -> Html {
    match Query::parse(&request.query) {
        Ok(query) if query.is_aggregation() => computed_rows(query.columns(), &found.rows),
        Ok(query) => events(request, &query, found),
        Err(_) => html! {},
    }
}

fn computed_rows(columns: &[Column], rows: &[Vec<Value>]) -> Html {
    let is_numeric = |index: usize| rows.iter().any(|row| row[index].is_number());
    html! {
        section.panel.counts #event-table {
            div.result { table {
                thead { tr {
                    @for (index, column) in columns.iter().enumerate() {
                        th.r[is_numeric(index)] scope="col" { (column.name) }
                    }
                } }
                tbody {
                    @for row in rows.iter().take(MAX_TABLE_ROWS) {
                        tr {
                            @for (column, value) in columns.iter().zip(row) {
                                (computed_cell(column, value))
                            }
                        }
                    }
                }
            } }
            @if rows.is_empty() { p.none { "The commands leave no rows." } }
            @if rows.len() > MAX_TABLE_ROWS {
                p.none { "The export has all " (number(rows.len() as u64)) " rows." }
            }
        }
    }
}

/// Renders one cell. If its column holds a field of the events, a button searches for its value.
fn computed_cell(column: &Column, value: &Value) -> Html {
    let text = cell_text(value);
    let field = column.field.as_deref().filter(|field| ![TIME, SUMMARY].contains(field));
    html! {
        td.mono.r[value.is_number()] {
            @if let Some(field) = field {
                (fields::button("+", "Show these events", "and", &term(field, &text)))
                @if value.is_null() { span.soft { "(none)" } }
            }
            (value.as_u64().map_or_else(|| shorten(&text), number))
        }
    }
}

fn events(request: &SearchRequest, query: &Query, found: &SearchResponse) -> Html {
    let defaults = DEFAULT_COLUMNS.map(String::from);
    let columns = if found.columns.is_empty() { &defaults[..] } else { &found.columns };
    let next = SearchRequest { after: found.next.clone(), ..request.clone() };
    let has_more = (found.events.len() as u64) < query.selected(found.matched);

    html! {
        section.panel #event-list aria-label="Events" {
            div.result { table.events {
                thead { tr {
                    td {}
                    @for name in columns { (heading(request, name)) }
                } }
                // The console's script updates elements with the same ID in place. This ID depends
                // on the search, so that an expanded row does not stay open with another event.
                tbody id={ "rows-" (domain::entity::hash_bytes(url("", request).as_bytes())) } {
                    @for (index, event) in found.events.iter().enumerate() {
                        (event_rows(request, event, columns, found.rows.get(index)))
                    }
                }
            } }
            @if found.next.is_some() {
                footer.foot { span {} a href=(url("/events", &next)) rel="next" { "Next page" } }
            } @else if has_more && request.after.is_none() {
                p.none { "The export has more events in this order." }
            }
        }
    }
}

fn heading(request: &SearchRequest, name: &str) -> Html {
    let sorted = query_url(request, toggle_sort(&request.query, name));
    html! {
        th scope="col" {
            a href=(sorted) title="Sort by this column" { (name) }
            (fields::button("×", "Remove this column", "column", name))
        }
    }
}

/// Renders an event's row, and the row with its fields that shows while the first is expanded.
fn event_rows(
    request: &SearchRequest,
    event: &FoundEvent,
    columns: &[String],
    cells: Option<&Vec<Value>>,
) -> Html {
    // The cells of the default columns. The time is a placeholder, as it is taken from the event.
    let defaults = vec![Value::Null, event.headline().into()];
    let seconds = event.time.split(['.', 'Z']).next().unwrap_or_default().replace('T', " ");
    html! {
        tr.event {
            td { details { summary aria-label="All fields" title="All fields" {} } }
            @for (name, value) in columns.iter().zip(cells.unwrap_or(&defaults)) {
                @if name == TIME {
                    td.event-time { time title=(event.time) { (seconds) } }
                } @else {
                    td.mono[name != SUMMARY] { (shorten(&cell_text(value))) }
                }
            }
        }
        tr.expansion { td colspan=(columns.len() + 1) { (fields::details(request, event)) } }
    }
}

fn shorten(text: &str) -> String {
    visible_record(&truncate(text, MAX_CELL_CHARS))
}
