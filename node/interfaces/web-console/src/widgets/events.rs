//! The form and the results of a search over the archive, and the result of a backtest.
//!
//! A backtest counts its matches as *hits*.

mod casework;
mod fields;
mod form;
pub mod refine;
mod table;

pub use casework::{incident_form, pin_button, pin_form, search_fields};
pub use form::form;

use crate::widgets::{empty_state, icon, plot, url_encode};
use domain::Timestamp;
use domain::entity::Entity;
use formatting::{number, plural, truncate, visible, visible_record};
use maud::{Html, html};
use search::{BacktestReport, Gap, HitCount, SearchRequest, SearchResponse, Table, quote};

/// The time before and after a finding that "events around this" shows, in seconds.
const MARGIN_SECS: f64 = 900.0;

const MAX_TABLE_ROWS: usize = 500;

const EXAMPLES: [&str; 6] = [
    "class:authentication status:failure | top 10 user",
    "host:10.0.0.0/8 AND NOT dst_port:(53 OR 123) | count by dst_ip",
    "domain:*.example.net | timeline 1h",
    "EventID=4688 | sort time | table time, Computer, user, CommandLine",
    "class:flow | stats sum(orig_bytes) as sent by src_ip | sort -sent | head 10",
    "product:unparsed",
];

/// Returns the URL of a search for `query` over all times.
pub fn search_url(query: &str) -> String {
    format!("/events?q={}", url_encode(query))
}

/// Returns the URL of the page of a `host`, which may be an address, or of an `account`.
pub fn entity_url(kind: &str, name: &str) -> String {
    format!("/entity?{kind}={}", url_encode(name))
}

/// Returns the query for a host's events, under its short and its qualified name.
pub fn host_query(name: &str) -> String {
    // A short name such as `web1` also matches `web1.*`. Addresses and qualified names match
    // exactly, and so do names that would need escaping inside the pattern.
    let names = if name.contains(['.', ':', '"', '\\']) {
        quote(name)
    } else {
        format!("({} OR \"{name}.*\")", quote(name))
    };

    format!("host:{names}")
}

/// Returns the query for an account's events in any domain: `CORP\ann` and `ann@corp` become `ann`.
pub fn account_query(name: &str) -> String {
    let local = identity::local_name(name);
    format!("account:{}", quote(if local.is_empty() { name } else { &local }))
}

/// Returns the query for the events of a host with several names or addresses.
pub fn hosts_query(names: &[impl AsRef<str>]) -> String {
    match names {
        [name] => host_query(name.as_ref()),
        _ => {
            let queries = Vec::from_iter(names.iter().map(|name| host_query(name.as_ref())));
            format!("({})", queries.join(" OR "))
        }
    }
}

fn entity_query(entity: &Entity) -> String {
    match (entity, entity.crowd_target()) {
        (_, Some(target)) => host_query(&target.to_string()),
        (Entity::Host(host), _) if !entity.is_crowd() => host_query(&host.to_string()),
        (Entity::User(name), _) => account_query(name),
        _ => "*".to_owned(),
    }
}

/// Returns the URL of an entity's events shortly before, during and after a period.
pub fn surroundings_url(entity: &Entity, from: Timestamp, to: Timestamp) -> String {
    period_url(entity_query(entity), from, to)
}

/// Returns the URL of an entity's events in the second of `time`.
pub fn moment_url(entity: &Entity, time: Timestamp) -> String {
    let [since, until] = [0, 1].map(|secs| Some(format_secs(time.secs() + secs)));
    let query = entity_query(entity);
    url("/events", &SearchRequest { query, since, until, ..Default::default() })
}

/// Returns the URL of a search shortly before, during and after a period.
pub fn period_url(query: String, from: Timestamp, to: Timestamp) -> String {
    let since = Some(format_secs(from.plus_secs(-MARGIN_SECS).secs()));
    let until = Some(format_secs(to.plus_secs(MARGIN_SECS).secs()));
    url("/events", &SearchRequest { query, since, until, ..Default::default() })
}

/// Formats Unix seconds as the bound of a search.
fn format_secs(secs: i64) -> String {
    search::format_time(Timestamp::from_micros(secs * 1_000_000))
}

/// Returns the URL of a search on the page at `path`.
pub fn url(path: &str, request: &SearchRequest) -> String {
    let options = [("since", &request.since), ("until", &request.until), ("after", &request.after)];
    let given = options.into_iter().filter_map(|(name, value)| Some((name, value.as_ref()?)));
    let options: String =
        given.map(|(name, value)| format!("&{name}={}", url_encode(value))).collect();
    format!("{path}?q={}{options}", url_encode(&request.query))
}

/// Links a value to the search that is narrowed to it.
fn narrow(request: &SearchRequest, field: &str, value: &str) -> Html {
    let query = refine::add_term(&request.query, &refine::term(field, value));
    let label = if value.is_empty() { "(none)".to_owned() } else { visible(&truncate(value, 120)) };
    html! { a href=(query_url(request, query)) { (label) } }
}

/// Returns the URL of another query over the same times.
fn query_url(request: &SearchRequest, query: String) -> String {
    url("/events", &SearchRequest { query, after: None, ..request.clone() })
}

pub fn introduction() -> Html {
    html! {
        section.panel #event-help {
            header { h2 { "Examples" } }
            div.body {
                ul.examples {
                    @for query in EXAMPLES {
                        li { a.mono href=(search_url(query)) { (query) } }
                    }
                }
                p.note {
                    "A term is a field and a value, or any text in the record. Values may have \
                     wildcards, and be networks or ranges. Times are ages such as 24h, or dates in \
                     UTC."
                }
            }
        }
    }
}

/// Renders the parts of the archive that the search could not cover.
fn gaps(missing: &[Gap]) -> Html {
    html! {
        @if !missing.is_empty() {
            div.say.warn #missing role="status" {
                (icon("warn", "warn"))
                div {
                    b { "Not searched" }
                    ul { @for gap in missing { li { (visible(&gap.to_string())) } } }
                }
            }
        }
    }
}

/// Renders the main column: the total with its histogram, and the table or the events.
pub fn results(request: &SearchRequest, found: &SearchResponse) -> Vec<Html> {
    let mut panels = vec![total_panel(request, found)];
    if found.matched > 0 {
        match &found.table {
            // A plain `| count` has only the total, which is already shown.
            Some(table) if table.fields.is_empty() => {}
            Some(table) => panels.push(counts("event-table", request, table)),
            None => panels.push(table::render(request, found)),
        }
    }
    panels
}

fn total_panel(request: &SearchRequest, found: &SearchResponse) -> Html {
    let interval = found.interval_secs.unwrap_or(1);
    let zoom = |start: i64| {
        let since = Some(format_secs(start));
        let until = Some(format_secs(start + interval));
        url("/events", &SearchRequest { since, until, after: None, ..request.clone() })
    };
    let export = url("/events/export", &SearchRequest { after: None, ..request.clone() });

    html! {
        section.panel #event-total {
            header {
                h2 { (number(found.matched)) " of " (plural(found.searched, "record", "records")) }
                span.more.acts {
                    @for format in ["csv", "json"] {
                        a href={ (export) "&format=" (format) } {
                            "Export " (format.to_uppercase())
                        }
                    }
                }
            }

            div.body.stack {
                (gaps(&found.missing))
                @for hint in &found.hints {
                    p.say.warn.query-hint role="status" { (icon("warn", "warn")) (visible(hint)) }
                }
                @if found.approximate {
                    p.note.warn {
                        "There are too many distinct values, so the result is incomplete."
                    }
                }
                (plot::histogram(&found.timeline, interval, zoom))
                @if found.matched == 0 {
                    (empty_state("find", "", "No events match", &html! {
                        "Check the field names and the times. A value must match the whole field \
                         unless it has wildcards."
                    }))
                }
            }
        }
    }
}

/// Renders counts by value. Each value, except a time, links to the search for its events.
fn counts(id: &str, request: &SearchRequest, Table { fields, rows }: &Table) -> Html {
    html! {
        section.panel.counts id=(id) {
            table {
                thead { tr {
                    @for field in fields { th scope="col" { (field) } }
                    th.r scope="col" { "Events" }
                } }

                tbody {
                    @for (values, count) in rows.iter().take(MAX_TABLE_ROWS) {
                        tr {
                            @for (field, value) in fields.iter().zip(values) {
                                td.mono {
                                    @if field == "time" {
                                        (visible(value))
                                    } @else {
                                        (narrow(request, field, value))
                                    }
                                }
                            }
                            td.r { (number(*count)) }
                        }
                    }
                }
            }

            @if rows.len() > MAX_TABLE_ROWS {
                p.none { "The export has all " (number(rows.len() as u64)) " rows." }
            }
        }
    }
}

/// Renders the most frequent values of the key fields, and the fields of the listed events.
pub fn summaries(request: &SearchRequest, found: &SearchResponse) -> Vec<Html> {
    let summary = |table: &Table| counts(&format!("top-{}", table.fields.concat()), request, table);
    found.summaries.iter().map(summary).chain(fields::list(request, found)).collect()
}

pub fn save_form(query: &str) -> Html {
    html! {
        form.panel #save-rule method="post" action="/events" data-whole {
            header { h2 { "Save as a rule" } }
            div.body.stack {
                input type="hidden" name="q" value=(query);
                label.field { span { "Title" } input name="title" required maxlength="120"; }
                label.field {
                    span { "Severity" }
                    select name="level" {
                        @for level in ["low", "medium", "high", "critical"] {
                            option selected[level == "medium"] { (level) }
                        }
                    }
                }
                div.acts {
                    button.btn { "Save" }
                    p.note { "It starts disabled, so that you can backtest it." }
                }
            }
        }
    }
}

/// Renders a backtest's hits by day or by entity, or nothing without any.
fn hit_table(title: &str, counts: &[HitCount], label: impl Fn(&HitCount) -> Html) -> Html {
    html! {
        @if !counts.is_empty() {
            table {
                thead { tr { th scope="col" { (title) } th.r scope="col" { "Hits" } } }
                tbody {
                    @for count in counts {
                        tr { td.mono { (label(count)) } td.r { (number(count.hits)) } }
                    }
                }
            }
        }
    }
}

pub fn backtest(report: &BacktestReport) -> Html {
    let search_link = |entity: &HitCount| {
        html! {
            a href=(search_url(&quote(&entity.name))) { (visible(&entity.name)) }
        }
    };

    html! {
        div.stack.counts #backtest role="status" {
            h3 {
                (plural(report.hits, "hit", "hits")) " by "
                (plural(report.entity_count, "entity", "entities"))
            }
            (gaps(&report.missing))
            (hit_table("Day (UTC)", &report.days, |day| html! { (day.name) }))
            (hit_table("Entity", &report.entities, search_link))
            @if !report.examples.is_empty() { h3 { "First matches" } }
            @for example in &report.examples {
                pre { (visible_record(&truncate(&example.raw, 600))) }
            }
        }
    }
}
