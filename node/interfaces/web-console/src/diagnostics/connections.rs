//! The table of connections. A *connection* is one node's view of a peer or an external service.

use super::Reports;
use formatting::{number, visible};
use maud::{Html, html};
use observability::health::{Dependency, DependencyKind, DependencyStatus};
use std::cmp::Reverse;

/// The links grow with the square of the nodes. The rows that are left out are the healthiest.
const MAX_ROWS: usize = 100;

/// The state of a connection, from the least to the most alarming.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Condition {
    Unused,
    Up,
    /// Not down, but it has failed recently.
    Unsteady,
    Down,
}

impl Condition {
    pub const fn label(self) -> &'static str {
        match self {
            Self::Unused => "not used yet",
            Self::Up => "up",
            Self::Unsteady => "failed recently",
            Self::Down => "down",
        }
    }

    pub const fn class(self) -> &'static str {
        match self {
            Self::Unused => "soft",
            Self::Up => "",
            Self::Unsteady => "warn",
            Self::Down => "bad",
        }
    }
}

/// A dependency, and the node that reported it.
#[derive(Clone, Copy)]
pub struct Connection<'a> {
    pub from: &'a str,
    pub to: &'a Dependency,
}

impl Connection<'_> {
    pub const fn condition(&self) -> Condition {
        match self.to.status {
            DependencyStatus::Down => Condition::Down,
            _ if self.to.recent.failures > 0 => Condition::Unsteady,
            DependencyStatus::Unknown if self.to.recent.calls == 0 => Condition::Unused,
            _ => Condition::Up,
        }
    }

    pub fn is_down(&self) -> bool {
        self.condition() == Condition::Down
    }

    pub fn is_used(&self) -> bool {
        self.condition() != Condition::Unused
    }
}

/// Returns the connections of all nodes that reported, the most alarming first.
pub fn list(reports: &Reports) -> Vec<Connection<'_>> {
    let mut connections = Vec::new();
    for (from, report) in reports {
        let Ok(report) = report else { continue };
        connections.extend(report.dependencies.iter().map(|to| Connection { from, to }));
    }
    connections.sort_by_key(|connection| Reverse(connection.condition()));
    connections
}

pub const fn kind_name(kind: DependencyKind) -> &'static str {
    match kind {
        DependencyKind::Peer => "node",
        DependencyKind::Channel => "notification channel",
        DependencyKind::Stream => "log source",
        DependencyKind::IdentityProvider => "identity provider",
        DependencyKind::Actuator => "actuator",
    }
}

pub fn format_latency(ms: f64) -> String {
    if ms < 10.0 { format!("{ms:.1} ms") } else { format!("{} ms", number(ms.round() as u64)) }
}

pub fn table(connections: &[Connection<'_>]) -> Html {
    let used: Vec<_> = connections.iter().filter(|connection| connection.is_used()).collect();
    html! {
        div.scroll { table {
            thead { tr {
                th scope="col" { "From" } th scope="col" { "To" }
                th.r scope="col" { "Mean latency" } th.r scope="col" { "Failed" }
                th scope="col" { "Status" }
            } }
            tbody { @for connection in used.iter().take(MAX_ROWS) { (row(connection)) } }
        } }
        @if used.len() > MAX_ROWS { p.foot { (used.len() - MAX_ROWS) " more are not shown." } }
    }
}

fn row(connection: &Connection<'_>) -> Html {
    let Dependency { kind, name, error, recent, .. } = connection.to;
    let condition = connection.condition();
    html! {
        tr {
            th scope="row" { (connection.from) }
            td { (visible(name)) " " span.soft { (kind_name(*kind)) } }
            td.r { (recent.latency_ms.map_or_else(|| "–".to_owned(), format_latency)) }
            td.r { (number(recent.failures)) " of " (number(recent.calls)) }
            td class=(condition.class()) {
                (condition.label())
                @if let Some(error) = error { ": " (visible(error)) }
            }
        }
    }
}
