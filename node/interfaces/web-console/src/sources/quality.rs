//! The panel of the ongoing changes in the content of logs, such as a field that has disappeared.

use crate::{Console, PageRequest};
use formatting::{number, visible};
use maud::{Html, html};

const MAX_ROWS: usize = 50;

/// Renders the changes in the sources that match the filter `q`. It is hidden if there are none.
pub async fn panel(api: &Console, request: &PageRequest) -> Html {
    let cached = api.diagnostics().await;
    let reports = cached.value.iter().flat_map(|nodes| nodes.values().flatten());
    let wanted = request.param("q").trim().to_lowercase();
    let issues: Vec<_> = reports
        .flat_map(|report| &report.data_quality)
        .filter(|issue| issue.source.to_lowercase().contains(&wanted))
        .collect();

    html! {
        section.panel #quality aria-labelledby="quality-title" hidden[issues.is_empty()] {
            header { h2 #quality-title { "Changes in content" } }
            div.scroll { table.cards.sources {
                thead { tr { th scope="col" { "Source" } th scope="col" { "Change" } } }
                tbody {
                    @for issue in issues.iter().take(MAX_ROWS) {
                        tr {
                            th scope="row" { b { (visible(&issue.source)) } }
                            td { (visible(&issue.description)) }
                        }
                    }
                }
            } }
            p.foot { span {
                "If you did not expect a change, check the configuration of its source."
                @if issues.len() > MAX_ROWS {
                    " Filter by name to see " (number((issues.len() - MAX_ROWS) as u64)) " more."
                }
            } }
        }
    }
}
