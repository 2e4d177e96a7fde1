//! The edge nodes on the Sources page.

use super::Console;
use super::widgets::{icon, time_tag};
use formatting::{number, visible};
use maud::{Html, html};
use uplink::EdgeState;

const COLUMNS: [&str; 5] =
    ["Edge node", "State", "Last seen", "Queued findings", "Rules and models"];

/// Renders the edge nodes. The panel is hidden while there are none.
pub fn panel(api: &Console) -> Html {
    let edges = api.edge_nodes();
    let now = api.wall();

    html! {
        section.panel #edges aria-labelledby="edges-title" hidden[edges.is_empty()] {
            header { h2 #edges-title { "Edge nodes" } }

            div.scroll { table {
                thead { tr { @for title in COLUMNS { th scope="col" { (title) } } } }

                tbody {
                    @for edge in &edges {
                        tr {
                            th scope="row" { (visible(&edge.name)) }
                            td {
                                @if edge.state == EdgeState::Offline { (icon("warn", "warn")) " " }
                                (edge.state)
                            }
                            td {
                                @if let Some(at) = edge.seen_at {
                                    (time_tag(at, now))
                                } @else {
                                    "never"
                                }
                            }
                            td { @if let Some(health) = &edge.health { (number(health.queued)) } }
                            td {
                                @if let Some(health) = &edge.health {
                                    (if health.is_current { "current" } else { "outdated" })
                                    @if let Some(warning) = &health.warning { p.soft { (warning) } }
                                }
                            }
                        }
                    }
                }
            } }
        }
    }
}
