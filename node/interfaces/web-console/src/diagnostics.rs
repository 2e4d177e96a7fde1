//! The Diagnostics view of System health: each node's connections to its peers and to external
//! services, its logged errors, and its own metrics beside their forecasts.

mod connections;
mod diagram;

use super::widgets::{error_panel, freshness, health_views, icon, time_tag, with_code_spans};
use super::{Console, PageContent, PageRequest};
use admin::NodeResults;
use connections::Connection;
use domain::Timestamp;
use forecast::ceiling::{MIN_HOURS, SUSTAINED_SAMPLES};
use formatting::{number, plural, visible};
use maud::{Html, html};
use node_health::diagnostics::{NodeDiagnostics, ProcessDiagnostics};
use node_health::own_metrics::MetricStatus;
use observability::calls::WINDOW_MINUTES;
use observability::error_groups::ErrorGroup;
use std::cmp::Reverse;
use std::collections::BTreeMap;

const TITLE: &str = "System health";

type Reports = NodeResults<NodeDiagnostics>;

/// The reports about the nodes' processes, by node. A tenant gets none.
type Processes<'a> = BTreeMap<&'a str, &'a ProcessDiagnostics>;

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let cached = api.diagnostics().await;
    let Some(reports) = cached.value.as_deref() else {
        let panel = error_panel("connections", cached.error.as_deref());
        return PageContent::unavailable(TITLE, "whole", TITLE, panel);
    };

    let connections = connections::list(reports);
    let processes: Processes<'_> = reports
        .iter()
        .filter_map(|(node, report)| Some((node.as_str(), report.as_ref().ok()?.process.as_ref()?)))
        .collect();

    let fresh = freshness(&cached, api.now());
    let mut panels = vec![connections_panel(reports, &connections, &fresh)];
    if !processes.is_empty() {
        panels.push(errors_panel(&processes, api.wall(), &fresh));
        panels.push(metrics_panel(&processes, &fresh));
    }
    PageContent::single_column(TITLE, head(request, reports, &connections), panels)
}

/// Describes the nodes that sent no report, and the metrics that are above their forecasts.
fn node_problems(reports: &Reports) -> Vec<String> {
    let mut problems = Vec::new();
    for (node, report) in reports {
        match report {
            Ok(report) => {
                let metrics = report.process.iter().flat_map(|process| &process.metrics);
                let warnings = metrics.filter_map(MetricStatus::warning);
                problems.extend(warnings.map(|warning| format!("{node}: {warning}")));
            }
            Err(error) => problems.push(format!("{node} sent no report: {error}")),
        }
    }
    problems
}

fn head(request: &PageRequest, reports: &Reports, connections: &[Connection<'_>]) -> Html {
    let problems = node_problems(reports);
    let down = connections.iter().filter(|connection| connection.is_down()).count();
    let headline = if down > 0 {
        plural(down as u64, "connection is down", "connections are down")
    } else if problems.is_empty() {
        "No connection is down".to_owned()
    } else {
        plural(problems.len() as u64, "problem needs attention", "problems need attention")
    };

    html! {
        div.head #head {
            div {
                h1 { (headline) }
                @for problem in &problems { p.lede { (with_code_spans(&visible(problem))) } }
            }
            (health_views(request.page))
        }
    }
}

fn connections_panel(reports: &Reports, connections: &[Connection<'_>], fresh: &Html) -> Html {
    html! {
        section.panel #connections aria-labelledby="connections-title" {
            header {
                h2 #connections-title { "Nodes and external services" }
                span.more { "last " (WINDOW_MINUTES) " minutes" } (fresh)
            }
            (diagram::draw(reports, connections))
            @if !connections.is_empty() { (connections::table(connections)) }
        }
    }
}

/// A group of errors, summed over the nodes.
struct ClusterErrors {
    total: ErrorGroup,
    /// The name of each node that logged it, with its count.
    nodes: Vec<String>,
}

/// Merges the groups of all nodes, the most frequent first.
fn merge_errors(processes: &Processes<'_>) -> Vec<ClusterErrors> {
    let mut by_pattern = BTreeMap::new();
    for (node, process) in processes {
        for group in &process.errors {
            let merged = by_pattern.entry(&group.pattern).or_insert_with(|| ClusterErrors {
                total: ErrorGroup { count: 0, ..group.clone() },
                nodes: Vec::new(),
            });
            merged.total.count += group.count;
            merged.total.first_seen = merged.total.first_seen.min(group.first_seen);
            merged.total.last_seen = merged.total.last_seen.max(group.last_seen);
            merged.nodes.push(format!("{node} ({})", number(group.count)));
        }
    }

    let mut merged: Vec<ClusterErrors> = by_pattern.into_values().collect();
    merged.sort_by_key(|errors| Reverse(errors.total.count));
    merged
}

fn errors_panel(processes: &Processes<'_>, now: Timestamp, fresh: &Html) -> Html {
    let groups = merge_errors(processes);
    html! {
        section.panel #errors aria-labelledby="errors-title" {
            header {
                h2 #errors-title { "Logged errors and warnings" }
                span.more { "most frequent first" } (fresh)
            }
            @if groups.is_empty() {
                p.none { "None in the last day." }
            } @else {
                div.scroll { table {
                    thead { tr {
                        th scope="col" { "Message" } th.r scope="col" { "Count" }
                        th scope="col" { "Nodes" }
                        th scope="col" { "First seen" } th scope="col" { "Last seen" }
                    } }
                    tbody {
                        @for group in &groups {
                            tr {
                                th scope="row" { (visible(&group.total.pattern)) }
                                td.r { (number(group.total.count)) }
                                td { (group.nodes.join(", ")) }
                                td { (time_tag(group.total.first_seen, now)) }
                                td { (time_tag(group.total.last_seen, now)) }
                            }
                        }
                    }
                } }
                p.foot { "For the details, search the node's log for the message." }
            }
        }
    }
}

fn metrics_panel(processes: &Processes<'_>, fresh: &Html) -> Html {
    html! {
        section.panel #own-metrics aria-labelledby="own-metrics-title" {
            header {
                h2 #own-metrics-title { "Node metrics" }
                span.more { "warns after " (SUSTAINED_SAMPLES) " minutes above the limit" } (fresh)
            }
            div.scroll { table {
                thead { tr {
                    th scope="col" { "Node" } th scope="col" { "Metric" }
                    th.r scope="col" { "Last minute" } th.r scope="col" { "Forecast" }
                    th.r scope="col" { "Limit" } th scope="col" { "Status" }
                } }
                tbody {
                    @for (node, process) in processes {
                        @for status in &process.metrics { (metric_row(node, status)) }
                    }
                }
            } }
        }
    }
}

fn metric_row(node: &str, status: &MetricStatus) -> Html {
    let show = |value: Option<f64>| match value {
        Some(value) => status.metric.format(value),
        None => "–".to_owned(),
    };
    html! {
        tr {
            th scope="row" { (node) }
            td { (status.metric.name()) }
            td.r { (show(status.latest)) }
            td.r { (show(status.ceiling.map(|ceiling| ceiling.expected))) }
            td.r { (show(status.ceiling.map(|ceiling| ceiling.limit))) }
            @if status.warning().is_some() {
                td.warn { (icon("warn", "warn")) " Above forecast" }
            } @else if status.observed_hours < MIN_HOURS {
                td.soft { "Learning: " (status.observed_hours) " of " (MIN_HOURS) " hours" }
            } @else if status.ceiling.is_none() {
                td.soft { "No forecast" }
            } @else {
                td { "Normal" }
            }
        }
    }
}
