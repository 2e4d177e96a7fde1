//! Renders a playbook run as a graph, with one row per step and edges between steps.

use maud::{Markup, html};
use respond::message::Vertex;
use text::visible;

/// The row height in pixels, which must match the stylesheet, followed by the lane width.
const ROW: usize = 32;
const LANE: usize = 24;

/// Renders the graph next to a list that gives the same information as text.
pub fn graph(all: &[Vertex]) -> Markup {
    let place = |at: usize| (all[at].step.depth * LANE + LANE / 2, at * ROW + ROW / 2);
    let lanes = all.iter().map(|vertex| vertex.step.depth + 1).max().unwrap_or_default();
    let began = |at: usize| all[at].step.since.is_some();
    let ways = all.iter().enumerate().flat_map(|(at, it)| it.next.iter().map(move |to| (at, *to)));
    let mut ways: Vec<_> = ways.filter(|(_, to)| *to < all.len()).collect();
    // Draw the edges that were taken on top.
    ways.sort_by_key(|&(from, to)| began(from) && began(to));
    let status = |at: usize| if began(at) { &*all[at].step.status } else { "unreached" };
    html! {
        div.graph {
            svg width=(lanes * LANE) height=(all.len() * ROW) aria-hidden="true" {
                @for (from, to) in ways {
                    @let ((x, y), (to_x, to_y)) = (place(from), place(to));
                    @let bend = to_y - ROW / 2;
                    path.taken[began(from) && began(to)]
                        d=(format!("M{x} {y}V{bend}Q{x} {to_y} {to_x} {to_y}")) {}
                }
                @for at in 0..all.len() {
                    circle data-status=(status(at)) cx=(place(at).0) cy=(place(at).1) r="6" {}
                }
            }
            ol { @for Vertex { step, when, .. } in all { li.soft[step.since.is_none()] {
                @if !when.is_empty() { span.soft { (visible(when)) ": " } }
                (visible(&step.name))
                @if step.since.is_some() { " " span.soft { "· " (step.status) } }
                @if !step.result.is_empty() { span.soft { ": " (visible(&step.result)) } }
            } } }
        }
    }
}
