//! The panel of the fields that detection relies on, and that a source's events lack.
//!
//! Each node counts the sources that it receives, and reports them with its diagnostics.

use crate::widgets::{error_panel, freshness};
use crate::{Console, PageRequest};
use formatting::{list, number, percent};
use maud::{Html, html};
use observability::health::MissingSourceField;

const MAX_ROWS: usize = 50;

/// One node's count for one field of a source.
struct Row<'a> {
    node: &'a str,
    count: &'a MissingSourceField,
}

impl Row<'_> {
    fn share(&self) -> f64 {
        self.count.missing as f64 / self.count.events as f64
    }
}

/// Renders the missing fields of the sources that match the filter `q`, the largest shares first.
pub async fn panel(api: &Console, request: &PageRequest) -> Html {
    let cached = api.diagnostics().await;
    let Some(reports) = cached.value.as_deref() else {
        return error_panel("missing-fields", cached.error.as_deref());
    };

    let mut rows = Vec::new();
    let mut unreported = Vec::new();
    for (node, report) in reports {
        match report {
            Ok(report) => {
                rows.extend(report.missing_fields.iter().map(|count| Row { node, count }))
            }
            Err(_) => unreported.push(node.clone()),
        }
    }

    let wanted = request.param("q").trim().to_lowercase();
    rows.retain(|row| row.count.source.to_lowercase().contains(&wanted));
    rows.sort_by(|left, right| right.share().total_cmp(&left.share()));

    html! {
        section.panel #missing-fields aria-labelledby="missing-fields-title" {
            header {
                h2 #missing-fields-title { "Missing fields" }
                span.more { "by sender and file, since each node started" }
                (freshness(&cached, api.now()))
            }
            @if rows.is_empty() {
                p.none { "No missing fields to show." }
            } @else {
                (table(&rows))
            }
            p.foot { span {
                "Detection relies on these fields. Some gaps are normal: an unanswered connection "
                "has no duration, and a local logon has no source."
                @if rows.len() > MAX_ROWS {
                    " Filter by name to see " (number((rows.len() - MAX_ROWS) as u64)) " more."
                }
                @if !unreported.is_empty() { " No report from " (list(&unreported)) "." }
            } }
        }
    }
}

fn table(rows: &[Row<'_>]) -> Html {
    html! {
        div.scroll { table.cards.sources {
            thead { tr {
                th scope="col" { "Source" } th scope="col" { "Field" }
                th.r scope="col" { "Missing in" }
            } }
            tbody {
                @for Row { node, count } in rows.iter().take(MAX_ROWS) {
                    tr {
                        th scope="row" { b { (count.source) } small.soft { "at " (node) } }
                        td { code { (count.field) } }
                        td.r data-label="Missing in" {
                            (percent(count.missing, count.events))
                            small.soft {
                                (number(count.missing)) " of " (number(count.events)) " "
                                (count.class) " events"
                            }
                        }
                    }
                }
            }
        } }
    }
}
