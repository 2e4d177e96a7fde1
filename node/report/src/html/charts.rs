//! Full-width charts: the timeline of flagged events and the score distributions.

use crate::model::{Histogram, RunReport, Scorer, TimelineBucket};
use domain::Severity;
use maud::{Markup, html};
use std::collections::BTreeMap;
use text::{duration, number, severity_key, time};

/// Maximum number of timeline bars; thinner bars would be indistinguishable. Buckets are merged to
/// fit.
const MAX_BARS: usize = 160;

/// Size of the timeline.
const W: f64 = 1_080.0;
const H: f64 = 190.0;

const HW: f64 = 330.0;
const HH: f64 = 120.0;

/// Merges adjacent buckets until at most [`MAX_BARS`] remain.
fn merge_buckets(buckets: &[TimelineBucket]) -> Vec<TimelineBucket> {
    let per = buckets.len().div_ceil(MAX_BARS).max(1);
    buckets
        .chunks(per)
        .map(|chunk| {
            let mut flagged: BTreeMap<Severity, u64> = BTreeMap::new();
            for (s, n) in chunk.iter().flat_map(|b| &b.flagged) {
                *flagged.entry(*s).or_default() += n;
            }
            TimelineBucket {
                start: chunk[0].start,
                seconds: chunk.iter().map(|b| b.seconds).sum(),
                events: chunk.iter().map(|b| b.events).sum(),
                flagged,
            }
        })
        .collect()
}

pub(super) fn timeline(r: &RunReport) -> Markup {
    let bars = merge_buckets(&r.timeline);
    let peak = bars.iter().map(|b| b.flagged.values().sum::<u64>()).max().unwrap_or(0);
    let busiest = bars.iter().map(|b| b.events).max().unwrap_or(0);
    html! {
        section #timeline aria-labelledby="timeline-h" {
            h2 #timeline-h { "Timeline" }
            @if bars.is_empty() {
                p.empty { "No events." }
            } @else {
                p.sub { "Bars: flagged events by severity, peak " (number(peak))
                    ". Line: all events, peak "
                    (number(busiest)) " in " (duration(bars[0].seconds)) "." }
                (legend(&bars))
                figure { (timeline_svg(&bars, peak, busiest)) }
            }
        }
    }
}

fn legend(bars: &[TimelineBucket]) -> Markup {
    html! {
        ul.legend {
            @for s in Severity::ALL.into_iter().rev() {
                @if bars.iter().any(|b| b.flagged.get(&s).is_some_and(|&n| n > 0)) {
                    li { span class=(format!("swatch {}", severity_key(s))) {} (s.name()) }
                }
            }
            li { span.swatch.events {} "All events" }
        }
    }
}

fn timeline_svg(bars: &[TimelineBucket], peak: u64, busiest: u64) -> Markup {
    let base = H - 24.0;
    let step = W / bars.len() as f64;
    let height = |n: u64, max: u64| n as f64 / max.max(1) as f64 * (base - 12.0);
    let line: Vec<String> = bars
        .iter()
        .enumerate()
        .map(|(i, b)| {
            format!("{:.1},{:.1}", (i as f64 + 0.5) * step, base - height(b.events, busiest))
        })
        .collect();
    let label =
        format!("{} bars from {}; peak of {peak} flagged events", bars.len(), time(bars[0].start));
    let ticks = 5.min(bars.len());
    html! {
        svg.timeline viewBox=(format!("0 0 {W} {H}")) role="img" aria-label=(label) {
            @for i in 0..=3 {
                @let y = 12.0 + (base - 12.0) * f64::from(i) / 3.0;
                line.grid x1="0" x2=(W) y1=(format!("{y:.1}")) y2=(format!("{y:.1}")) {}
            }
            polyline.events points=(line.join(" ")) {}
            @for (i, b) in bars.iter().enumerate() { (bar(b, i as f64 * step, step, base, peak)) }
            @for k in 0..ticks {
                @let i = k * bars.len() / ticks;
                text.tick x=(format!("{:.1}", i as f64 * step)) y=(H - 6.0) { (time(bars[i].start))
                    }
            }
        }
    }
}

/// Renders one stacked bar. Every non-empty segment is at least 2 units high.
fn bar(b: &TimelineBucket, x: f64, step: f64, base: f64, peak: u64) -> Markup {
    let mut y = base;
    let gap = if step > 4.0 { 1.0 } else { 0.0 };
    // Cap the width, so that a short timeline does not get oversized bars.
    let width = (step - gap).min(28.0);
    let x = x + (step - width) / 2.0;
    let parts: Vec<(Severity, f64, f64)> = b
        .flagged
        .iter()
        .filter(|(_, n)| **n > 0)
        .map(|(&s, &n)| {
            let h = (n as f64 / peak.max(1) as f64 * (base - 12.0)).max(2.0);
            y -= h;
            (s, y, h)
        })
        .collect();
    html! {
        @if !parts.is_empty() {
            g {
                title { (time(b.start)) ": " (number(b.flagged.values().sum())) " flagged of "
                    (number(b.events)) }
                @for (s, y, h) in parts {
                    rect class=(severity_key(s)) x=(format!("{x:.1}")) y=(format!("{y:.1}"))
                        width=(format!("{width:.1}")) height=(format!("{h:.1}")) {}
                }
            }
        }
    }
}

pub(super) fn scores(r: &RunReport) -> Markup {
    html! {
        section #scores aria-labelledby="scores-h" {
            h2 #scores-h { "Scores" }
            @if r.histograms.is_empty() {
                p.empty { "No events were scored by the models." }
            } @else {
                p.sub { "Distribution of calibrated scores: 3 means that one benign event in 1,000 "
                    "scores as high. "
                    "Counts are on a logarithmic scale; the dashed line is the threshold." }
                ul.legend {
                    li { span.swatch.benign {} "Benign" }
                    li { span.swatch.threat {} "Flagged" }
                }
                div.multiples { @for h in &r.histograms { (histogram(h)) } }
            }
        }
    }
}

/// Space needed to show the threshold label next to the label at the end of the axis.
const LABEL_WIDTH: f64 = 64.0;

fn histogram(h: &Histogram) -> Markup {
    let scorer = match h.scorer {
        Scorer::Detector(d) => d.name(),
        Scorer::Ensemble => "ensemble",
    };
    let bins = h.benign.len().max(h.flagged.len()).max(1);
    let top = h.benign.iter().chain(&h.flagged).copied().max().unwrap_or(0);
    let (base, step) = (HH - 18.0, HW / bins as f64);
    let height =
        |n: u64| ((n as f64).ln_1p() / (top.max(1) as f64).ln_1p() * (base - 8.0)).max(1.0);
    let benign: u64 = h.benign.iter().sum();
    let flagged: u64 = h.flagged.iter().sum();
    let width = f64::from(h.width).max(1e-6);
    let threshold = (f64::from(h.threshold) / width * step).clamp(0.0, HW);
    let axis_max = bins as f64 * width;
    let name = format!("{} {scorer}: {benign} benign and {flagged} flagged events", h.class.name());
    html! {
        figure.histogram {
            figcaption { strong { (h.class.name()) } " " (scorer)
                span.n { (number(flagged)) " of " (number(benign + flagged)) } }
            svg viewBox=(format!("0 0 {HW} {HH}")) role="img" aria-label=(name) {
                line.grid x1="0" x2=(HW) y1=(base) y2=(base) {}
                @for i in 0..bins {
                    @let (b, f) = (h.benign.get(i).copied().unwrap_or(0),
                        h.flagged.get(i).copied().unwrap_or(0));
                    @let x = i as f64 * step;
                    @if b > 0 {
                        rect.benign x=(format!("{:.1}", x + 0.5)) width=(format!("{:.1}", (step -
                            1.0).max(0.6)))
                            y=(format!("{:.1}", base - height(b))) height=(format!("{:.1}",
                                height(b))) {}
                    }
                    @if f > 0 {
                        rect.threat x=(format!("{:.1}", x + step * 0.25)) width=(format!("{:.1}",
                            (step * 0.5).max(0.6)))
                            y=(format!("{:.1}", base - height(f))) height=(format!("{:.1}",
                                height(f))) {}
                    }
                }
                line.threshold x1=(format!("{threshold:.1}")) x2=(format!("{threshold:.1}")) y1="2"
                    y2=(base) {}
                text.tick x="0" y=(HH - 4.0) { "0" }
                @if threshold < HW - LABEL_WIDTH {
                    text.tick.end x=(HW) y=(HH - 4.0) { (format!("{axis_max:.1}+")) }
                    text.tick.mid x=(format!("{:.1}", threshold.max(30.0))) y=(HH - 4.0) {
                        (format!("{:.2}", h.threshold))
                    }
                } @else {
                    // The threshold is near or beyond the end of the axis, so two labels would
                    // overlap.
                    text.tick.end x=(HW) y=(HH - 4.0) {
                        (format!("threshold {:.2}", h.threshold))
                    }
                }
            }
        }
    }
}
