//! Renders the timeline as SVG: node lanes grouped by region, bands for faults, pins for
//! violations, and charts of client metrics.

use crate::invariants::CheckResult;
use crate::journal::JournalEvent;
use crate::plan::{Micros, SECOND};
use crate::report::timeline::{self, Leadership, ProbeSeries, SecondStats};
use crate::run::Run;
use maud::{Html, html};
use std::collections::BTreeMap;

/// In SVG user units: the left margin, the width of the time axis, the height of a node's lane, the
/// height of a chart, and the top margin.
const LEFT: f64 = 92.0;
const WIDTH: f64 = 1_000.0;
const LANE: f64 = 17.0;
const STRIP: f64 = 42.0;
const TOP: f64 = 34.0;
/// Approximate width of a character in small text.
const CHAR_WIDTH: f64 = 6.5;

struct Scale {
    end: f64,
}

impl Scale {
    fn x(&self, at: Micros) -> f64 {
        LEFT + at as f64 / self.end * WIDTH
    }

    /// Returns the width of a period, with a minimum that keeps an instant visible.
    fn width(&self, from: Micros, to: Micros) -> f64 {
        (self.x(to) - self.x(from)).max(0.8)
    }
}

/// Returns the y coordinate of each node's lane, and of the bottom of the last one.
fn lanes(run: &Run) -> (Vec<f64>, f64) {
    let mut y = TOP;
    let mut region = usize::MAX;
    let mut lanes = Vec::new();
    for node in &run.plan.nodes {
        if node.region != region {
            region = node.region;
            y += 8.0;
        }
        lanes.push(y);
        y += LANE;
    }
    (lanes, y)
}

pub fn timeline(run: &Run) -> Html {
    let scale = Scale { end: run.plan.end().max(1) as f64 };
    let (lanes, bottom) = lanes(run);
    let seconds = timeline::seconds(run);
    let strips = bottom + 16.0;
    let probed = timeline::probe_series(run);

    let chart_y = |index: usize| strips + index as f64 * (STRIP + 18.0);
    let height = chart_y(4 + probed.len()) + 20.0;
    // The probes' charts are far below the nodes, so the faults extend behind them.
    let bottom = if probed.is_empty() { bottom } else { height - 22.0 };
    let view = format!("0 0 {} {height}", LEFT + WIDTH + 12.0);
    let label = format!("timeline of {} seed {}", run.plan.experiment, run.plan.seed);

    html! {
        svg viewBox=(view) role="img" aria-label=(label) {
            (nodes(run, &scale, &lanes))
            (bands(run, &scale, bottom))
            (strip(&scale, chart_y(0), "operations", "per second; red: failed or unknown", &seconds,
                |second| [("ok", second.done as f64), ("lost", second.failed as f64)]))
            (curve(&scale, chart_y(1), "max latency", "ms, completed operations", &seconds,
                |second| second.max_latency as f64 / 1e3))
            (strip(&scale, chart_y(2), "scored events", "per second; purple: rules only", &seconds,
                |second| [("ok", second.by_voters as f64), ("rules", second.by_rules as f64)]))
            (curve(&scale, chart_y(3), "in flight", "operations", &seconds,
                |second| second.open as f64))
            @for (index, series) in probed.iter().enumerate() {
                (probe_chart(&scale, chart_y(4 + index), series))
            }
            (axis(&scale, height - 8.0))
            (pins(run, &scale, height - 22.0))
        }
    }
}

/// Draws each node's lane: its status over time, a bar at the bottom that grows with the workloads
/// that it owns, and one at the top while it leads.
fn nodes(run: &Run, scale: &Scale, lanes: &[f64]) -> Html {
    let statuses = timeline::by_node(run, timeline::lifecycle);
    let owners = timeline::by_node(run, timeline::active_workloads);
    let end = run.plan.end();
    let all = f64::from(coordination::spread::WORKLOADS);

    html! {
        @for (node, y) in run.plan.nodes.iter().zip(lanes) {
            rect.lane x=(LEFT) y=(y) width=(WIDTH) height=(LANE - 2.0) {}
            text x=(LEFT - 8.0) y=(y + 11.0) text-anchor="end" {
                (node.name) @if node.voter { " •" }
            }
        }
        @for (changes, y) in statuses.iter().zip(lanes) {
            @for (from, to, class) in spans(changes, end) {
                rect class=(class) x=(scale.x(from)) y=(y) width=(scale.width(from, to))
                    height=(LANE - 2.0) {
                    title { (class) " from " (from as f64 / 1e6) " to " (to as f64 / 1e6) " s" }
                }
            }
        }
        @for (changes, y) in owners.iter().zip(lanes) {
            @for (from, to, acts) in spans(changes, end).filter(|(.., acts)| *acts > 0) {
                @let tall = (f64::from(acts) / all * 16.0).clamp(1.5, 8.0);
                rect.acts x=(scale.x(from)) y=(y + LANE - 2.0 - tall)
                    width=(scale.width(from, to)) height=(tall) {
                    title { "owns " (acts) " workloads from " (from as f64 / 1e6) " s" }
                }
            }
        }
        @for Leadership { node, from, to } in timeline::leaders(run) {
            @if let Some(y) = lanes.get(node) {
                rect.lead x=(scale.x(from)) y=(y) width=(scale.width(from, to)) height="3" {
                    title { "leader from " (from as f64 / 1e6) " s" }
                }
            }
        }
    }
}

/// Turns a series of changes into `(from, to, value)` periods, the last of which ends at `end`.
fn spans<T: Copy>(
    changes: &[(Micros, T)],
    end: Micros,
) -> impl Iterator<Item = (Micros, Micros, T)> {
    let ends = changes.iter().skip(1).map(|(at, _)| *at).chain([end]);
    changes.iter().zip(ends).map(|((from, value), to)| (*from, to, *value))
}

/// A period in which a fault was active.
struct FaultSpan {
    fault: usize,
    from: Micros,
    to: Micros,
}

struct FaultLabel {
    x: f64,
    y: f64,
    text: String,
}

/// Places each fault's label in the first row that has space. A label that does not fit is omitted,
/// and remains available as its band's tooltip.
fn fault_labels(run: &Run, spans: &[FaultSpan], scale: &Scale) -> Vec<FaultLabel> {
    let mut starts: Vec<_> = spans.iter().map(|span| (span.from, span.fault)).collect();
    starts.sort_unstable();

    let mut row_ends = [0.0; 2];
    let mut labels = Vec::new();
    for (from, fault) in starts {
        let text = run.plan.faults[fault].label();
        let x = scale.x(from);
        if let Some(row) = row_ends.iter().position(|end| *end <= x) {
            row_ends[row] = x + CHAR_WIDTH * (text.len() + 1) as f64;
            labels.push(FaultLabel { x, y: 10.0 + 11.0 * row as f64, text });
        }
    }
    labels
}

/// Returns the periods of all faults. Those that outlast healing are cut off there.
fn fault_spans(run: &Run) -> Vec<FaultSpan> {
    let mut open: BTreeMap<usize, Micros> = BTreeMap::new();
    let mut spans = Vec::new();
    for entry in &run.journal.entries {
        let mut end = |fault, from| spans.push(FaultSpan { fault, from, to: entry.at });
        match entry.event {
            JournalEvent::FaultBegins { fault, .. } if run.plan.faults[fault].lasts > 0 => {
                open.insert(fault, entry.at);
            }
            JournalEvent::FaultBegins { fault, .. } => end(fault, entry.at),
            JournalEvent::FaultEnds { fault } => {
                if let Some(from) = open.remove(&fault) {
                    end(fault, from);
                }
            }
            JournalEvent::Heals { .. } => {
                for (fault, from) in std::mem::take(&mut open) {
                    end(fault, from);
                }
            }
            _ => {}
        }
    }

    spans
}

/// Shades the period of each fault, and marks the time at which healing begins.
fn bands(run: &Run, scale: &Scale, bottom: f64) -> Html {
    let spans = fault_spans(run);
    let heal = scale.x(run.plan.duration);

    html! {
        @for FaultSpan { fault, from, to } in &spans {
            @let label = run.plan.faults[*fault].label();
            rect.band x=(scale.x(*from)) y=(TOP) width=(scale.width(*from, *to))
                height=(bottom - TOP) {
                title { (label) ", " (from / 1_000) " to " (to / 1_000) " ms" }
            }
        }
        @for label in fault_labels(run, &spans, scale) {
            text.soft x=(label.x) y=(label.y) { (label.text) }
        }
        path.heal d=(format!("M{heal} {TOP}V{bottom}")) {}
    }
}

fn titles(y: f64, name: &str, unit: &str, max: f64) -> Html {
    html! {
        text x=(LEFT - 8.0) y=(y + 12.0) text-anchor="end" { (name) }
        text.soft x=(LEFT - 8.0) y=(y + 25.0) text-anchor="end" { "≤ " (format!("{max:.0}")) }
        text.soft x=(LEFT + WIDTH) y=(y - 3.0) text-anchor="end" { (unit) }
        line.axis x1=(LEFT) x2=(LEFT + WIDTH) y1=(y + STRIP) y2=(y + STRIP) {}
    }
}

/// Renders two stacked bars per second. `bars` returns the CSS class and the value of each.
fn strip(
    scale: &Scale,
    y: f64,
    name: &str,
    unit: &str,
    seconds: &[SecondStats],
    bars: impl Fn(&SecondStats) -> [(&'static str, f64); 2],
) -> Html {
    let total = |second: &SecondStats| bars(second).iter().map(|(_, count)| count).sum::<f64>();
    let max = seconds.iter().map(total).fold(1.0, f64::max);

    html! {
        (titles(y, name, unit, max))
        @for (at, second) in seconds.iter().enumerate() {
            @let from = at as Micros * SECOND;
            @let wide = scale.width(from, from + SECOND) - 0.6;
            @let [lower, upper] = bars(second);
            @let (_, lower_count) = lower;
            @for (low, (class, count)) in [(0.0, lower), (lower_count, upper)] {
                @if count > 0.0 {
                    rect class=(class) x=(scale.x(from)) width=(wide)
                        y=(y + STRIP - (low + count) / max * STRIP) height=(count / max * STRIP) {
                        title { (at) " s: " (count) " " (class) }
                    }
                }
            }
        }
    }
}

fn curve(
    scale: &Scale,
    y: f64,
    name: &str,
    unit: &str,
    seconds: &[SecondStats],
    value: impl Fn(&SecondStats) -> f64,
) -> Html {
    let max = seconds.iter().map(&value).fold(1.0, f64::max);
    let point = |(at, second): (usize, &SecondStats)| {
        let x = scale.x(at as Micros * SECOND + SECOND / 2);
        format!("{x:.1},{:.1}", y + STRIP - value(second) / max * STRIP)
    };
    let points: Vec<String> = seconds.iter().enumerate().map(point).collect();

    html! {
        (titles(y, name, unit, max))
        polyline.curve points=(points.join(" ")) {}
    }
}

/// Plots a measurement that was taken repeatedly during the run, with a bar for each failed
/// attempt.
fn probe_chart(scale: &Scale, y: f64, series: &ProbeSeries) -> Html {
    let max = series.points.iter().map(|(_, value)| *value).fold(1.0, f64::max);
    let point = |(at, value): &(Micros, f64)| {
        format!("{:.1},{:.1}", scale.x(*at), y + STRIP - value / max * STRIP)
    };
    let points: Vec<String> = series.points.iter().map(point).collect();

    html! {
        (titles(y, series.name, series.unit, max))
        polyline.curve points=(points.join(" ")) {}
        @for (at, error) in &series.failures {
            rect.lost x=(scale.x(*at)) y=(y) width="1.5" height=(STRIP) {
                title { "at " (at / SECOND) " s: " (error) }
            }
        }
    }
}

fn axis(scale: &Scale, y: f64) -> Html {
    let seconds = (scale.end / SECOND as f64) as u64;
    // At most about 15 labels, at multiples of five seconds.
    let step = (seconds / 15).max(1).next_multiple_of(5);
    html! {
        @for at in (0..=seconds).step_by(step as usize) {
            text.soft x=(scale.x(at * SECOND)) y=(y) text-anchor="middle" { (at) " s" }
        }
    }
}

/// Marks the time at which each violated invariant broke.
fn pins(run: &Run, scale: &Scale, bottom: f64) -> Html {
    let broken = run.results.iter().filter_map(|(id, result)| match result {
        CheckResult::Broken { at, message, .. } => Some((id, scale.x(*at), message)),
        CheckResult::Held(_) | CheckResult::NotChecked => None,
    });
    html! {
        @for (id, x, message) in broken {
            line.pin x1=(x) x2=(x) y1=(TOP - 8.0) y2=(bottom) {}
            circle.pinhead cx=(x) cy=(TOP - 8.0) r="5" { title { (id) ": " (message) } }
        }
    }
}
