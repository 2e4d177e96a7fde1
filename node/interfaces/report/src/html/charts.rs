//! Full-width charts: the timeline of flagged events and the score distributions.

use super::coordinate;
use crate::model::{Histogram, RunReport, Scorer, TimelineBucket};
use domain::Severity;
use formatting::{duration, number, severity_key, time};
use maud::{Html, html};
use std::collections::BTreeMap;

/// Maximum number of timeline bars; thinner bars would be indistinguishable. Buckets are merged to
/// fit.
const MAX_BARS: usize = 160;

const TIMELINE_WIDTH: f64 = 1_080.0;
const TIMELINE_HEIGHT: f64 = 190.0;

const HISTOGRAM_WIDTH: f64 = 330.0;
const HISTOGRAM_HEIGHT: f64 = 120.0;

/// Merges adjacent buckets until at most [`MAX_BARS`] remain.
fn merge_buckets(buckets: &[TimelineBucket]) -> Vec<TimelineBucket> {
    let per_bar = buckets.len().div_ceil(MAX_BARS).max(1);
    buckets
        .chunks(per_bar)
        .map(|chunk| {
            let mut flagged: BTreeMap<Severity, u64> = BTreeMap::new();
            for (severity, count) in chunk.iter().flat_map(|bucket| &bucket.flagged) {
                *flagged.entry(*severity).or_default() += count;
            }
            TimelineBucket {
                start: chunk[0].start,
                seconds: chunk.iter().map(|bucket| bucket.seconds).sum(),
                events: chunk.iter().map(|bucket| bucket.events).sum(),
                flagged,
            }
        })
        .collect()
}

pub(super) fn timeline(report: &RunReport) -> Html {
    let bars = merge_buckets(&report.timeline);
    let peak = bars.iter().map(|bucket| bucket.flagged.values().sum::<u64>()).max().unwrap_or(0);
    let busiest = bars.iter().map(|bucket| bucket.events).max().unwrap_or(0);

    html! {
        section #timeline aria-labelledby="timeline-h" {
            h2 #timeline-h { "Timeline" }
            @if bars.is_empty() {
                p.empty { "No events." }
            } @else {
                p.sub {
                    "Bars: flagged events by severity, peak " (number(peak))
                    ". Line: all events, peak "
                    (number(busiest)) " in " (duration(bars[0].seconds)) "."
                }
                (legend(&bars))
                figure { (timeline_svg(&bars, peak, busiest)) }
            }
        }
    }
}

fn legend(bars: &[TimelineBucket]) -> Html {
    let is_shown = |severity: Severity| {
        bars.iter().any(|bucket| bucket.flagged.get(&severity).is_some_and(|&count| count > 0))
    };
    html! {
        ul.legend {
            @for severity in Severity::ALL.into_iter().rev() {
                @if is_shown(severity) {
                    li {
                        span class=(format!("swatch {}", severity_key(severity))) {}
                        (severity.name())
                    }
                }
            }
            li { span.swatch.events {} "All events" }
        }
    }
}

/// Draws the bars and the line, each on its own scale: `peak` is the most flagged events in a
/// bucket, and `busiest` the most events.
fn timeline_svg(bars: &[TimelineBucket], peak: u64, busiest: u64) -> Html {
    // 24 units below the bars are left for the labels, and 12 above them stay free.
    let base = TIMELINE_HEIGHT - 24.0;
    let step = TIMELINE_WIDTH / bars.len() as f64;
    let height = |count: u64, max: u64| count as f64 / max.max(1) as f64 * (base - 12.0);

    let line: Vec<String> = bars
        .iter()
        .enumerate()
        .map(|(index, bucket)| {
            format!(
                "{:.1},{:.1}",
                (index as f64 + 0.5) * step,
                base - height(bucket.events, busiest)
            )
        })
        .collect();
    let label =
        format!("{} bars from {}; peak of {peak} flagged events", bars.len(), time(bars[0].start));
    let ticks = 5.min(bars.len());

    html! {
        svg.timeline viewBox=(format!("0 0 {TIMELINE_WIDTH} {TIMELINE_HEIGHT}")) role="img"
            aria-label=(label)
        {
            @for index in 0..=3 {
                @let y = 12.0 + (base - 12.0) * f64::from(index) / 3.0;
                line.grid x1="0" x2=(TIMELINE_WIDTH) y1=(coordinate(y)) y2=(coordinate(y)) {}
            }
            polyline.events points=(line.join(" ")) {}
            @for (index, bucket) in bars.iter().enumerate() {
                (bar(bucket, index as f64 * step, step, base, peak))
            }
            @for tick in 0..ticks {
                @let index = tick * bars.len() / ticks;
                text.tick x=(coordinate(index as f64 * step)) y=(TIMELINE_HEIGHT - 6.0) {
                    (time(bars[index].start))
                }
            }
        }
    }
}

/// The part of a stacked bar for one severity.
struct BarSegment {
    severity: Severity,
    y: f64,
    height: f64,
}

/// Renders one stacked bar. Every non-empty segment is at least 2 units high.
fn bar(bucket: &TimelineBucket, x: f64, step: f64, base: f64, peak: u64) -> Html {
    let gap = if step > 4.0 { 1.0 } else { 0.0 };
    // Cap the width, so that a short timeline does not get oversized bars.
    let width = (step - gap).min(28.0);
    let x = x + (step - width) / 2.0;

    let mut segments = Vec::new();
    let mut y = base;
    for (&severity, &count) in bucket.flagged.iter().filter(|(_, count)| **count > 0) {
        let height = (count as f64 / peak.max(1) as f64 * (base - 12.0)).max(2.0);
        y -= height;
        segments.push(BarSegment { severity, y, height });
    }

    html! {
        @if !segments.is_empty() {
            g {
                title {
                    (time(bucket.start)) ": " (number(bucket.flagged.values().sum())) " flagged of "
                    (number(bucket.events))
                }
                @for BarSegment { severity, y, height } in segments {
                    rect class=(severity_key(severity)) x=(coordinate(x)) y=(coordinate(y))
                        width=(coordinate(width)) height=(coordinate(height)) {}
                }
            }
        }
    }
}

pub(super) fn scores(report: &RunReport) -> Html {
    html! {
        section #scores aria-labelledby="scores-h" {
            h2 #scores-h { "Scores" }
            @if report.histograms.is_empty() {
                p.empty { "No events were scored by the models." }
            } @else {
                p.sub {
                    "Distribution of calibrated scores: 3 means that one benign event in 1,000 "
                    "scores as high. "
                    "Counts are on a logarithmic scale; the dashed line is the threshold."
                }
                ul.legend {
                    li { span.swatch.benign {} "Benign" }
                    li { span.swatch.threat {} "Flagged" }
                }
                div.multiples { @for scores in &report.histograms { (histogram(scores)) } }
            }
        }
    }
}

/// Space needed to show the threshold label next to the label at the end of the axis.
const LABEL_WIDTH: f64 = 64.0;

fn histogram(scores: &Histogram) -> Html {
    let scorer = match scores.scorer {
        Scorer::Detector(detector) => detector.name(),
        Scorer::Ensemble => "ensemble",
    };

    let bins = scores.benign.len().max(scores.flagged.len()).max(1);
    let top = scores.benign.iter().chain(&scores.flagged).copied().max().unwrap_or(0);
    let base = HISTOGRAM_HEIGHT - 18.0;
    let step = HISTOGRAM_WIDTH / bins as f64;
    let height =
        |count: u64| ((count as f64).ln_1p() / (top.max(1) as f64).ln_1p() * (base - 8.0)).max(1.0);

    let benign: u64 = scores.benign.iter().sum();
    let flagged: u64 = scores.flagged.iter().sum();
    // A bin is `width` wide in scores, and `step` wide in the drawing.
    let width = f64::from(scores.width).max(1e-6);
    let threshold = (f64::from(scores.threshold) / width * step).clamp(0.0, HISTOGRAM_WIDTH);
    let axis_max = bins as f64 * width;
    let name =
        format!("{} {scorer}: {benign} benign and {flagged} flagged events", scores.class.name());

    html! {
        figure.histogram {
            figcaption {
                strong { (scores.class.name()) } " " (scorer)
                span.n { (number(flagged)) " of " (number(benign + flagged)) }
            }

            svg viewBox=(format!("0 0 {HISTOGRAM_WIDTH} {HISTOGRAM_HEIGHT}")) role="img"
                aria-label=(name)
            {
                line.grid x1="0" x2=(HISTOGRAM_WIDTH) y1=(base) y2=(base) {}
                @for index in 0..bins {
                    @let x = index as f64 * step;
                    @if let Some(&count @ 1..) = scores.benign.get(index) {
                        rect.benign x=(coordinate(x + 0.5))
                            width=(coordinate((step - 1.0).max(0.6)))
                            y=(coordinate(base - height(count)))
                            height=(coordinate(height(count))) {}
                    }
                    @if let Some(&count @ 1..) = scores.flagged.get(index) {
                        rect.threat x=(coordinate(x + step * 0.25))
                            width=(coordinate((step * 0.5).max(0.6)))
                            y=(coordinate(base - height(count)))
                            height=(coordinate(height(count))) {}
                    }
                }
                line.threshold x1=(coordinate(threshold)) x2=(coordinate(threshold)) y1="2"
                    y2=(base) {}
                (histogram_labels(scores.threshold, threshold, axis_max))
            }
        }
    }
}

/// Labels the ends of a histogram's axis and the threshold, which is drawn at `threshold_x`.
fn histogram_labels(threshold: f32, threshold_x: f64, axis_max: f64) -> Html {
    let y = HISTOGRAM_HEIGHT - 4.0;
    html! {
        text.tick x="0" y=(y) { "0" }
        @if threshold_x < HISTOGRAM_WIDTH - LABEL_WIDTH {
            text.tick.end x=(HISTOGRAM_WIDTH) y=(y) { (format!("{axis_max:.1}+")) }
            text.tick.mid x=(coordinate(threshold_x.max(30.0))) y=(y) {
                (format!("{threshold:.2}"))
            }
        } @else {
            // The threshold is near or beyond the end of the axis, so two labels would overlap.
            text.tick.end x=(HISTOGRAM_WIDTH) y=(y) { (format!("threshold {threshold:.2}")) }
        }
    }
}
