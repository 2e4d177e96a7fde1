//! Renders an evaluation as a self-contained HTML page with metrics and ROC, precision-recall and
//! calibration curves.
//!
//! The page has no scripts or external resources, and supports light and dark themes. Text from the
//! input tables is untrusted, as in the run report: it passes through `visible` and maud's
//! escaping, and the Content Security Policy allows only the page's own stylesheet.
//!
//! An evaluation trains on one table and tests on another, whose rows are labelled as benign or as
//! attacks.

use super::document::{head, style_only_policy};
use formatting::{number, percent, visible};
use learning::evaluation::metrics::Confusion;
use learning::evaluation::{
    Evaluation, LabelDetections, RankingInterval, RowCounts, ScorerMetrics,
};
use maud::{DOCTYPE, Html, html};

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
pub fn evaluation(evaluation: &Evaluation, inputs: &EvaluationInputs) -> String {
    // A hash of the content is a reproducible nonce, which injected text cannot predict.
    let hash = blake3::hash(format!("{evaluation:?}{inputs:?}").as_bytes()).to_hex();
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
                    (lede(evaluation, inputs))
                } }
                main {
                    (metrics_section(evaluation))
                    (plots(evaluation))
                    (detections_by_label(evaluation))
                }
            }
        }
    }
    .into_string()
}

fn lede(evaluation: &Evaluation, inputs: &EvaluationInputs) -> Html {
    let RowCounts { benign: benign_rows, attacks } = evaluation.rows;
    let RowCounts { benign: repeated_benign_rows, attacks: repeated_attacks } = evaluation.repeats;

    html! {
        p.lede {
            "Trained on " (visible(&inputs.train)) ", tested on " (visible(&inputs.test)) ": "
            (number(benign_rows as u64)) " benign rows, " (number(attacks as u64))
            " attacks. False positive budget: " (evaluation.budget.to_string()) "."
            @if evaluation.repeats != RowCounts::default() {
                " In the test data, " (number(repeated_benign_rows as u64)) " benign rows and "
                (number(repeated_attacks as u64))
                " attacks are not scored separately, because each follows many similar rows from \
                 the same source."
            }
        }
    }
}

fn metrics_section(evaluation: &Evaluation) -> Html {
    html! {
        section aria-labelledby="measures-h" {
            h2 #measures-h { "Metrics" }
            p.sub {
                "FPR and TPR (false and true positive rates) use the calibrated threshold; "
                "AUC and TPR at 1% FPR do not depend on it. Intervals are at 95% confidence."
            }
            div.scroll { table {
                thead { tr {
                    th { "" } th.r { "ROC-AUC" } th.r { "interval" } th.r { "PR-AUC" }
                    th.r { "TPR at 1% FPR" } th.r { "interval" } th.r { "FPR" }
                    th.r { "interval" } th.r { "TPR" }
                } }
                tbody { @for scorer in &evaluation.scorers { (row(scorer)) } }
            } }
        }
    }
}

fn row(scorer: &ScorerMetrics) -> Html {
    // The Wilson confidence interval of the false positive rate.
    let (low, high) = Confusion::wilson(scorer.confusion.false_alarms, scorer.confusion.benign);
    let interval = |low: f64, high: f64| format!("{low:.4} to {high:.4}");

    html! {
        tr {
            th { (scorer.name) }
            @if let Some(RankingInterval { estimate, low, high }) = &scorer.ranking {
                td.r { (format!("{:.4}", estimate.auc)) }
                td.r.soft { (interval(low.auc, high.auc)) }
                td.r { (format!("{:.4}", estimate.precision)) }
                td.r { (format!("{:.4}", estimate.hits_at_one_percent)) }
                td.r.soft { (interval(low.hits_at_one_percent, high.hits_at_one_percent)) }
            } @else {
                td.r.soft colspan="5" { "needs both benign and attack rows in the test data" }
            }
            td.r { (format!("{:.4}", scorer.confusion.false_rate())) }
            td.r.soft { (interval(low, high)) }
            td.r { (format!("{:.4}", scorer.confusion.hit_rate())) }
        }
    }
}

/// Maps a rate to its position, from 0 to 1, on a logarithmic axis.
fn log_position(rate: f64) -> f64 {
    1.0 - rate.max(MIN_LOG_RATE).log10() / MIN_LOG_RATE.log10()
}

fn roc_points(scorer: &ScorerMetrics) -> Vec<(f64, f64)> {
    scorer.curve.iter().map(|point| (log_position(point.false_rate), point.hit_rate)).collect()
}

fn precision_points(scorer: &ScorerMetrics) -> Vec<(f64, f64)> {
    scorer.curve.iter().map(|point| (point.hit_rate, point.precision)).collect()
}

/// Returns the predicted against the observed shares. A share of 0 has no place on a log axis.
fn calibration_points(scorer: &ScorerMetrics) -> Vec<(f64, f64)> {
    scorer
        .calibration
        .iter()
        .filter(|(_, observed)| *observed > 0.0)
        .map(|&(predicted, observed)| (log_position(predicted), log_position(observed)))
        .collect()
}

fn plots(evaluation: &Evaluation) -> Html {
    let roc = Plot {
        title: "ROC",
        x_label: "false positive rate (log scale)",
        y_label: "recall",
        x_ticks: LOG_TICKS,
        y_ticks: LINEAR_TICKS,
        has_diagonal: false,
        points: roc_points,
    };
    let precision = Plot {
        title: "Precision and recall",
        x_label: "recall",
        y_label: "precision",
        x_ticks: LINEAR_TICKS,
        y_ticks: LINEAR_TICKS,
        has_diagonal: false,
        points: precision_points,
    };
    let calibration = Plot {
        title: "Calibration",
        x_label: "predicted share of benign rows",
        y_label: "observed share",
        x_ticks: LOG_TICKS,
        y_ticks: LOG_TICKS,
        has_diagonal: true,
        points: calibration_points,
    };

    html! {
        section aria-labelledby="plots-h" {
            h2 #plots-h { "Curves" }
            ul.legend {
                @for (index, scorer) in evaluation.scorers.iter().enumerate() {
                    li { span class=(format!("swatch s{index}")) {} (scorer.name) }
                }
            }
            div.plots {
                @for plot in [roc, precision, calibration] { (draw_plot(plot, evaluation)) }
            }
        }
    }
}

/// The positions, from 0 to 1, and the labels of an axis.
type Ticks = [(f64, &'static str); 5];

const LINEAR_TICKS: Ticks = [(0.0, "0"), (0.25, "25%"), (0.5, "50%"), (0.75, "75%"), (1.0, "100%")];
const LOG_TICKS: Ticks =
    [(0.0, "0.01%"), (0.25, "0.1%"), (0.5, "1%"), (0.75, "10%"), (1.0, "100%")];

struct Plot {
    title: &'static str,
    x_label: &'static str,
    y_label: &'static str,
    x_ticks: Ticks,
    y_ticks: Ticks,
    /// Whether the diagonal is drawn as the ideal curve.
    has_diagonal: bool,
    points: fn(&ScorerMetrics) -> Vec<(f64, f64)>,
}

/// Draws one line per scorer through points in the unit square.
fn draw_plot(plot: Plot, evaluation: &Evaluation) -> Html {
    let Plot { title, x_label, y_label, x_ticks, y_ticks, has_diagonal, points } = plot;

    let width = SIDE - LEFT - RIGHT;
    let height = SIDE - BOTTOM - TOP - 40.0;
    let x = |share: f64| LEFT + share.clamp(0.0, 1.0) * width;
    let y = |share: f64| TOP + (1.0 - share.clamp(0.0, 1.0)) * height;
    let line = |scorer: &ScorerMetrics| {
        let at = |(px, py): (f64, f64)| format!("{:.1},{:.1}", x(px), y(py));
        points(scorer).into_iter().map(at).collect::<Vec<_>>().join(" ")
    };
    let base = y(0.0);

    html! {
        figure.plot {
            figcaption { strong { (title) } span.n { (y_label) } }
            svg viewBox=(format!("0 0 {SIDE} {}", base + BOTTOM)) role="img"
                aria-label=(format!("{title}: {y_label} over {x_label}"))
            {
                @for (at, text) in y_ticks {
                    line.grid x1=(LEFT) x2=(x(1.0)) y1=(format!("{:.1}", y(at)))
                        y2=(format!("{:.1}", y(at))) {}
                    text.tick.end x=(LEFT - 5.0) y=(format!("{:.1}", y(at) + 4.0)) { (text) }
                }
                @for (at, text) in x_ticks {
                    text.tick.mid x=(format!("{:.1}", x(at))) y=(base + 15.0) { (text) }
                }
                text.tick.mid x=(x(0.5)) y=(base + 30.0) { (x_label) }
                @if has_diagonal { line.ideal x1=(x(0.0)) y1=(y(0.0)) x2=(x(1.0)) y2=(y(1.0)) {} }
                // In reverse, so that the first scorer's line is on top.
                @for (index, scorer) in evaluation.scorers.iter().enumerate().rev() {
                    polyline class=(format!("s{index}")) points=(line(scorer)) {}
                }
            }
        }
    }
}

fn detections_by_label(evaluation: &Evaluation) -> Html {
    html! {
        @if !evaluation.detections.is_empty() {
            section aria-labelledby="found-h" {
                h2 #found-h { "Detections by label" }
                p.sub { "At the ensemble's calibrated threshold." }

                div.scroll { table {
                    thead { tr {
                        th { "label" } th.r { "detected" } th.r { "rows" } th.r { "share" }
                    } }
                    tbody {
                        @for detections in evaluation.detections.iter().take(MAX_LABELS) {
                            @let LabelDetections { label, hits, rows } = detections;
                            tr {
                                th { (visible(label)) }
                                td.r { (number(*hits as u64)) }
                                td.r { (number(*rows as u64)) }
                                td.r { (percent(*hits as u64, *rows as u64)) }
                            }
                        }
                    }
                } }

                @if evaluation.detections.len() > MAX_LABELS {
                    p.soft { "and " (evaluation.detections.len() - MAX_LABELS) " rarer labels" }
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
