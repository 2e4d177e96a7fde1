//! Renders a playbook run as a graph, with one row per step and edges between steps.

use formatting::visible;
use maud::{Html, html};
use response_service::message::RunGraphNode;

/// The row height in pixels, which must match the stylesheet, followed by the lane width.
const ROW_HEIGHT: usize = 32;
const LANE_WIDTH: usize = 24;

/// Renders the graph next to a list that gives the same information as text.
pub fn graph(vertices: &[RunGraphNode]) -> Html {
    // A step's lane is its nesting depth. `since` is the time of its last status change, which a
    // step that was never reached lacks.
    let x = |index: usize| vertices[index].step.depth * LANE_WIDTH + LANE_WIDTH / 2;
    let y = |index: usize| index * ROW_HEIGHT + ROW_HEIGHT / 2;
    let lanes = vertices.iter().map(|vertex| vertex.step.depth + 1).max().unwrap_or_default();
    let has_started = |index: usize| vertices[index].step.since.is_some();

    let edges = vertices
        .iter()
        .enumerate()
        .flat_map(|(index, vertex)| vertex.next.iter().map(move |to| (index, *to)));
    let mut edges: Vec<_> = edges.filter(|(_, to)| *to < vertices.len()).collect();
    // Draw the edges that were taken on top.
    edges.sort_by_key(|&(from, to)| has_started(from) && has_started(to));
    let status = |index: usize| {
        if has_started(index) { vertices[index].step.status.name() } else { "unreached" }
    };

    html! {
        div.graph {
            svg width=(lanes * LANE_WIDTH) height=(vertices.len() * ROW_HEIGHT) aria-hidden="true" {
                @for (from, to) in edges {
                    // An edge runs down its own lane, and curves into the target's last half row.
                    @let bend = y(to) - ROW_HEIGHT / 2;
                    @let line = format!("M{} {}V{bend}", x(from), y(from));
                    @let curve = format!("Q{} {} {} {}", x(from), y(to), x(to), y(to));
                    path.taken[has_started(from) && has_started(to)] d={ (line) (curve) } {}
                }
                @for index in 0..vertices.len() {
                    circle data-status=(status(index)) cx=(x(index)) cy=(y(index)) r="6" {}
                }
            }

            ol {
                @for RunGraphNode { step, when, .. } in vertices {
                    li.soft[step.since.is_none()] {
                        @if !when.is_empty() { span.soft { (visible(when)) ": " } }
                        (visible(&step.name))
                        @if step.since.is_some() { " " span.soft { "· " (step.status) } }
                        @if !step.result.is_empty() { span.soft { ": " (visible(&step.result)) } }
                    }
                }
            }
        }
    }
}
