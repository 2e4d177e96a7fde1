//! Renders an evaluation as a self-contained HTML page with metrics and ROC, precision-recall and
//! calibration curves.
//!
//! The page has no scripts or external resources, and supports light and dark themes. Text from the
//! input tables is untrusted, as in the run report: it passes through `visible` and maud's
//! escaping, and the Content Security Policy allows only the page's own stylesheet.

use super::document::{head, style_only_policy};
use learning::evaluation::metrics::Confusion;
use learning::evaluation::{Evaluation, ScorerMetrics};
use maud::{DOCTYPE, Markup, html};
use text::{number, percent, visible};

const PAGE_STYLE: &str = include_str!("evaluation.css");

/// Plot size, followed by the margins for the axis labels.
const SIDE: f64 = 360.0;
const LEFT: f64 = 44.0;
/// Leaves room for half of the last x-axis label.
const RIGHT: f64 = 18.0;
const BOTTOM: f64 = 34.0;
const TOP: f64 = 8.0;

/// Lower bound of the logarithmic axes. Few tables are large enough to resolve smaller rates.
const MIN_LOG_RATE: f64 = 1e-4;

/// Maximum rows in the per-label detection table. Rarer labels are only counted.
const MAX_LABELS: usize = 60;

/// The names of the evaluated datasets.
#[derive(Clone, Debug)]
pub struct EvaluationInputs {
    pub train: String,
    pub test: String,
}

/// Renders the page. The output is deterministic.
pub fn evaluation(e: &Evaluation, inputs: &EvaluationInputs) -> String {
    let hash = blake3::hash(format!("{e:?}{inputs:?}").as_bytes()).to_hex();
    let nonce = &hash[..32];
    let title = format!("evaluation on {}", visible(&inputs.test));
    let policy = style_only_policy(nonce);
    html! {
        (DOCTYPE)
        html lang="en" {
            (head(&title, &policy, nonce, PAGE_STYLE))
            body {
                header { div.hero {
                    h1 { "Evaluation on labelled data" }
                    p.lede { "Trained on " (visible(&inputs.train)) ", tested on "
                        (visible(&inputs.test)) ": " (number(e.rows.0 as u64)) " benign rows, "
                        (number(e.rows.1 as u64)) " attacks. False positive budget: "
                        (e.budget.to_string()) "."
                        @if e.repeats != (0, 0) {
                            " In the test data, " (number(e.repeats.0 as u64)) " benign rows and "
                            (number(e.repeats.1 as u64)) " attacks are not scored separately, \
                                 because each follows many similar rows from the same source."
                        } }
                } }
                main {
                    (metrics_section(e))
                    (plots(e))
                    (detections_by_label(e))
                }
            }
        }
    }
    .into_string()
}

fn metrics_section(e: &Evaluation) -> Markup {
    html! {
        section aria-labelledby="measures-h" {
            h2 #measures-h { "Metrics" }
            p.sub { "FPR and TPR (false and true positive rates) use the calibrated threshold; "
                "AUC and TPR at 1% FPR do not depend on it. Intervals are at 95% confidence." }
            div.scroll { table {
                thead { tr {
                    th { "" } th.r { "ROC-AUC" } th.r { "interval" } th.r { "PR-AUC" }
                    th.r { "TPR at 1% FPR" } th.r { "interval" } th.r { "FPR" }
                    th.r { "interval" } th.r { "TPR" }
                } }
                tbody { @for s in &e.scorers { (row(s)) } }
            } }
        }
    }
}

fn row(s: &ScorerMetrics) -> Markup {
    let (low, high) = Confusion::wilson(s.confusion.false_alarms, s.confusion.benign);
    let interval = |low: f64, high: f64| format!("{low:.4} to {high:.4}");
    html! {
        tr {
            th { (s.name) }
            @if let Some([at, low, high]) = &s.ranking {
                td.r { (format!("{:.4}", at.auc)) }
                td.r.soft { (interval(low.auc, high.auc)) }
                td.r { (format!("{:.4}", at.precision)) }
                td.r { (format!("{:.4}", at.hits_at_one_percent)) }
                td.r.soft { (interval(low.hits_at_one_percent, high.hits_at_one_percent)) }
            } @else {
                td.r.soft colspan="5" { "needs both benign and attack rows in the test data" }
            }
            td.r { (format!("{:.4}", s.confusion.false_rate())) }
            td.r.soft { (interval(low, high)) }
            td.r { (format!("{:.4}", s.confusion.hit_rate())) }
        }
    }
}

fn plots(e: &Evaluation) -> Markup {
    let logarithmic = |p: f64| 1.0 - (p.max(MIN_LOG_RATE)).log10() / MIN_LOG_RATE.log10();
    let shares = [(0.0, "0"), (0.25, "25%"), (0.5, "50%"), (0.75, "75%"), (1.0, "100%")];
    let decades = [(0.0, "0.01%"), (0.25, "0.1%"), (0.5, "1%"), (0.75, "10%"), (1.0, "100%")];
    let roc = |s: &ScorerMetrics| {
        let steps = s.curve.iter().map(|c| (logarithmic(c.false_rate), c.hit_rate));
        steps.collect::<Vec<_>>()
    };
    let precision =
        |s: &ScorerMetrics| s.curve.iter().map(|c| (c.hit_rate, c.precision)).collect::<Vec<_>>();
    let calibration = |s: &ScorerMetrics| {
        let points = s.calibration.iter().filter(|p| p.1 > 0.0);
        points
            .map(|&(predicted, observed)| (logarithmic(predicted), logarithmic(observed)))
            .collect::<Vec<_>>()
    };
    html! {
        section aria-labelledby="plots-h" {
            h2 #plots-h { "Curves" }
            ul.legend { @for (i, s) in e.scorers.iter().enumerate() {
                li { span class=(format!("swatch s{i}")) {} (s.name) }
            } }
            div.plots {
                (plot("ROC", "false positive rate (log scale)", "recall", e, (decades, shares),
                    false, roc))
                (plot("Precision and recall", "recall", "precision", e, (shares, shares),
                    false, precision))
                (plot("Calibration", "predicted share of benign rows", "observed share", e,
                    (decades, decades), true, calibration))
            }
        }
    }
}

type Ticks = [(f64, &'static str); 5];

/// Draws one line per scorer through points in the unit square.
fn plot(
    title: &str,
    x_label: &str,
    y_label: &str,
    e: &Evaluation,
    (ticks, side_ticks): (Ticks, Ticks),
    ideal: bool,
    points: impl Fn(&ScorerMetrics) -> Vec<(f64, f64)>,
) -> Markup {
    let (width, height) = (SIDE - LEFT - RIGHT, SIDE - BOTTOM - TOP - 40.0);
    let x = |v: f64| LEFT + v.clamp(0.0, 1.0) * width;
    let y = |v: f64| TOP + (1.0 - v.clamp(0.0, 1.0)) * height;
    let line = |s: &ScorerMetrics| {
        let at = |(px, py): (f64, f64)| format!("{:.1},{:.1}", x(px), y(py));
        points(s).into_iter().map(at).collect::<Vec<_>>().join(" ")
    };
    let base = y(0.0);
    html! {
        figure.plot {
            figcaption { strong { (title) } span.n { (y_label) } }
            svg viewBox=(format!("0 0 {SIDE} {}", base + BOTTOM)) role="img"
                aria-label=(format!("{title}: {y_label} over {x_label}")) {
                @for (at, text) in side_ticks {
                    line.grid x1=(LEFT) x2=(x(1.0)) y1=(format!("{:.1}", y(at)))
                        y2=(format!("{:.1}", y(at))) {}
                    text.tick.end x=(LEFT - 5.0) y=(format!("{:.1}", y(at) + 4.0)) { (text) }
                }
                @for (at, text) in ticks {
                    text.tick.mid x=(format!("{:.1}", x(at))) y=(base + 15.0) { (text) }
                }
                text.tick.mid x=(x(0.5)) y=(base + 30.0) { (x_label) }
                @if ideal { line.ideal x1=(x(0.0)) y1=(y(0.0)) x2=(x(1.0)) y2=(y(1.0)) {} }
                @for (i, s) in e.scorers.iter().enumerate().rev() {
                    polyline class=(format!("s{i}")) points=(line(s)) {}
                }
            }
        }
    }
}

fn detections_by_label(e: &Evaluation) -> Markup {
    html! {
        @if !e.detections.is_empty() {
            section aria-labelledby="found-h" {
                h2 #found-h { "Detections by label" }
                p.sub { "At the ensemble's calibrated threshold." }
                div.scroll { table {
                    thead { tr {
                        th { "label" } th.r { "detected" } th.r { "rows" } th.r { "share" }
                    } }
                    tbody { @for (label, hits, rows) in e.detections.iter().take(MAX_LABELS) {
                        tr {
                            th { (visible(label)) }
                            td.r { (number(*hits as u64)) }
                            td.r { (number(*rows as u64)) }
                            td.r { (percent(*hits as u64, *rows as u64)) }
                        }
                    } }
                } }
                @if e.detections.len() > MAX_LABELS {
                    p.soft { "and " (e.detections.len() - MAX_LABELS) " rarer labels" }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use learning::evaluation::ScoredRow;

    #[test]
    fn page_is_self_contained_and_escapes_table_text() {
        let scored: Vec<ScoredRow> = (0..200)
            .map(|i| ScoredRow {
                score: i as f32 / 50.0,
                flagged: i > 150,
                repeat: false,
                tails: vec![],
            })
            .collect();
        let labels: Vec<&str> =
            (0..200).map(|i| if i > 120 { "<script>x</script>" } else { "ok" }).collect();
        let budget = "1%".parse().unwrap();
        let e = Evaluation::new(&scored, &labels, "ok", budget, 1).unwrap();
        let inputs = EvaluationInputs { train: "a.csv".into(), test: "<b>.csv".into() };
        let page = evaluation(&e, &inputs);
        assert_eq!(page, evaluation(&e, &inputs));
        assert!(!page.contains("<script") && !page.contains("<b>"));
        assert!(page.contains("&lt;script&gt;") && !page.contains("http://"));
        assert_eq!(page.matches("<polyline").count(), 3);
        assert!(page.contains("prefers-color-scheme:dark"));
        // 49 of 79 attacks are detected: rows above 150, out of the rows above 120.
        assert!(page.contains("62.0%"), "{page}");
    }
}
