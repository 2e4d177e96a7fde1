//! Draws the nodes in one column and the external services in another.
//!
//! The links between nodes are arcs on the left. An arc's width grows with the rows that it spans,
//! so no two labels share a place.

use super::Reports;
use super::connections::{Condition, Connection, format_latency, kind_name};
use formatting::{number, truncate, visible};
use maud::{Html, html};
use observability::health::DependencyKind;
use std::collections::BTreeMap;

/// Beyond these, the lines could not be told apart.
const MAX_NODES: usize = 9;
const MAX_SERVICES: usize = 24;

const ROW_HEIGHT: usize = 64;
const BOX_HEIGHT: usize = 46;
const NODE_WIDTH: usize = 140;
const SERVICE_WIDTH: usize = 340;
const COLUMN_GAP: usize = 170;

/// The width of an arc for each row that it spans.
const ARC_STEP: usize = 64;

/// A generous width of one character in a box's name.
const CHAR_WIDTH: usize = 9;

/// An external service, which several nodes may use.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Service<'a> {
    kind: &'static str,
    name: &'a str,
}

/// Boxes that are spread evenly over the height of the diagram.
struct Column {
    left: usize,
    width: usize,
    height: usize,
    rows: usize,
}

impl Column {
    const fn right(&self) -> usize {
        self.left + self.width
    }

    const fn middle_of(&self, row: usize) -> usize {
        self.height * (2 * row + 1) / (2 * self.rows)
    }

    fn draw_box(&self, row: usize, name: &str, note: &str, condition: Condition) -> Html {
        let x = self.left + self.width / 2;
        let y = self.middle_of(row);
        let name = visible(name);
        html! {
            g class={ "box " (condition.class()) } {
                title { (name) }
                rect x=(self.left) y=(y - BOX_HEIGHT / 2) width=(self.width) height=(BOX_HEIGHT)
                    rx="9" {}
                text x=(x) y=(y - 3) { (truncate(&name, self.width / CHAR_WIDTH)) }
                text.s x=(x) y=(y + 14) { (note) }
            }
        }
    }
}

/// The worst of several connections: both directions of a link, or all users of a service.
struct Summary {
    condition: Condition,
    /// The latency or the condition, and then the failures if there were any.
    notes: Vec<String>,
}

impl Summary {
    fn of(connections: &[Connection<'_>]) -> Self {
        let worst = connections.iter().map(Connection::condition).max();
        let condition = worst.unwrap_or(Condition::Unused);
        let calls = || connections.iter().map(|connection| connection.to.recent);
        let slowest = calls().filter_map(|recent| recent.latency_ms).reduce(f64::max);
        let failures: u64 = calls().map(|recent| recent.failures).sum();

        let mut notes = match slowest {
            Some(ms) if condition != Condition::Down => vec![format_latency(ms)],
            _ => vec![condition.label().to_owned()],
        };
        if failures > 0 {
            notes.push(format!("{} failed", number(failures)));
        }
        Self { condition, notes }
    }
}

pub fn draw(reports: &Reports, connections: &[Connection<'_>]) -> Html {
    let rows: BTreeMap<&str, usize> = reports.keys().map(String::as_str).zip(0..).collect();
    let mut links = BTreeMap::<[usize; 2], Vec<Connection<'_>>>::new();
    let mut services = BTreeMap::<Service<'_>, Vec<Connection<'_>>>::new();
    for &connection in connections {
        let name = connection.to.name.as_str();
        if connection.to.kind != DependencyKind::Peer {
            let service = Service { kind: kind_name(connection.to.kind), name };
            services.entry(service).or_default().push(connection);
        } else if let Some(&to) = rows.get(name) {
            let from = rows[connection.from];
            links.entry([from.min(to), from.max(to)]).or_default().push(connection);
        }
    }
    if rows.len() > MAX_NODES || services.len() > MAX_SERVICES {
        return html! { p.none { "There are too many nodes or services to draw." } };
    }

    let height = ROW_HEIGHT * rows.len().max(services.len());
    let nodes = Column { left: ARC_STEP * rows.len(), width: NODE_WIDTH, height, rows: rows.len() };
    let left = nodes.right() + COLUMN_GAP;
    let external = Column { left, width: SERVICE_WIDTH, height, rows: services.len() };
    // One more unit leaves room for the border of the boxes.
    let width = 1 + if services.is_empty() { nodes.right() } else { external.right() };

    html! {
        div.body.scroll { svg.map.dependencies width=(width) height=(height) role="img"
            aria-label="The connections that the following table lists"
        {
            @for (ends, directions) in &links { (link(&nodes, *ends, &Summary::of(directions))) }

            @for (row, (service, users)) in services.iter().enumerate() {
                @for user in users.iter().filter(|user| user.is_used()) {
                    line class={ "link " (user.condition().class()) }
                        x1=(nodes.right()) y1=(nodes.middle_of(rows[user.from]))
                        x2=(external.left) y2=(external.middle_of(row)) {}
                }
                @let summary = Summary::of(users);
                @let note = format!("{}: {}", service.kind, summary.notes.join(", "));
                (external.draw_box(row, service.name, &note, summary.condition))
            }

            @for (row, (name, report)) in reports.iter().enumerate() {
                @if report.is_ok() {
                    (nodes.draw_box(row, name, "node", Condition::Up))
                } @else {
                    (nodes.draw_box(row, name, "no report", Condition::Down))
                }
            }
        } }
    }
}

/// Draws half an ellipse between the nodes in two rows, with its label inside the apex.
fn link(nodes: &Column, rows: [usize; 2], summary: &Summary) -> Html {
    let [upper, lower] = rows;
    let top = nodes.middle_of(upper);
    let bottom = nodes.middle_of(lower);
    let radius_x = ARC_STEP * (lower - upper);
    let radius_y = (bottom - top) / 2;
    let x = nodes.left;

    html! {
        path class={ "link " (summary.condition.class()) }
            d=(format!("M{x} {top}A{radius_x} {radius_y} 0 0 0 {x} {bottom}")) {}
        @for (line, note) in summary.notes.iter().enumerate() {
            text.s.start x=(x - radius_x + 8) y=(top + radius_y + 13 * line) { (note) }
        }
    }
}
