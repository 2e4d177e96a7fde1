//! Formats evaluation metrics for the terminal.

use detection::detectors::bayes::posterior::{ClassProbability, UNKNOWN};
use detection::ensemble::REPEAT_LIMIT;
use learning::evaluation::metrics::Confusion;
use learning::evaluation::{Evaluation, Faithfulness, TableLayout};
use std::fmt::Write as _;
use text::visible;

/// Maximum number of labels listed. The most frequent come first.
const MAX_LABELS: usize = 12;

/// Maximum number of columns listed by name. The rest are counted.
const MAX_COLUMNS: usize = 12;

/// Lists the feature columns, and the excluded columns with their reasons. `layout` is `None` for a
/// flow log.
pub fn columns(layout: Option<&TableLayout>) -> String {
    let Some(layout) = layout else {
        return "watchfire: flow log: using the features of `detect`\n".into();
    };
    let list = |names: Vec<String>| {
        let more = names.len().saturating_sub(MAX_COLUMNS);
        let shown = names.into_iter().take(MAX_COLUMNS).collect::<Vec<_>>().join(", ");
        if more > 0 { format!("{shown} and {more} more") } else { shown }
    };
    let used = (0..layout.schema.width()).map(|i| visible(layout.schema.column(i)));
    let out = layout.excluded.iter().map(|(name, reason)| format!("{} ({reason})", visible(name)));
    let (used, out) = (list(used.collect()), list(out.collect()));
    format!("watchfire: features: {used}\nwatchfire: excluded: {out}\n")
}

/// Formats a table of metrics for the ensemble, each detector and the baselines.
pub fn summary(e: &Evaluation) -> Result<String, std::fmt::Error> {
    let mut out = String::new();
    let (benign, attacks) = e.rows;
    writeln!(out, "{} rows: {benign} benign, {attacks} attacks", benign + attacks)?;
    writeln!(
        out,
        "{:<14} {:>6} {:>15} {:>7} {:>10} | budget {}: {:>7} {:>15} {:>7}",
        "", "AUC", "95% interval", "PR-AUC", "TPR@1%FPR", e.budget, "FPR", "95% interval", "TPR"
    )?;
    let pad = " ".repeat(e.budget.to_string().len() + 8);
    for s in e.scorers.iter().chain(&e.baselines) {
        let (low, high) = Confusion::wilson(s.confusion.false_alarms, s.confusion.benign);
        let ranking = match &s.ranking {
            Some([at, low, high]) => format!(
                "{:>6.4} {:>15} {:>7.4} {:>10.4}",
                at.auc,
                format!("{:.4}-{:.4}", low.auc, high.auc),
                at.precision,
                at.hits_at_one_percent
            ),
            None => format!("{:>6} {:>15} {:>7} {:>10}", "-", "-", "-", "-"),
        };
        writeln!(
            out,
            "{:<14} {ranking} | {pad} {:>7.4} {:>15} {:>7.4}",
            s.name,
            s.confusion.false_rate(),
            format!("{low:.4}-{high:.4}"),
            s.confusion.hit_rate()
        )?;
    }
    if e.detections.len() > 1 {
        let entry =
            |(label, hits, rows): &(String, _, _)| format!("{} {hits}/{rows}", visible(label));
        let entries = e.detections.iter().take(MAX_LABELS).map(entry);
        let more = e.detections.len().saturating_sub(MAX_LABELS);
        let more = if more > 0 { format!(", and {more} more labels") } else { String::new() };
        writeln!(out, "detected: {}{more}", entries.collect::<Vec<_>>().join(", "))?;
    }
    if e.repeats != (0, 0) {
        writeln!(
            out,
            "repeats: {} benign rows and {} attacks were not scored separately, because each \
             followed {REPEAT_LIMIT} or more similar rows from the same source",
            e.repeats.0, e.repeats.1
        )?;
    }
    Ok(out)
}

pub fn reasons(r: &Faithfulness) -> Result<String, std::fmt::Error> {
    let mut out = String::new();
    writeln!(out, "explanations of {} flagged rows:", r.rows)?;
    writeln!(
        out,
        "  on average, {:.2}% of a score is not attributed to any feature",
        100.0 * r.unattributed
    )?;
    writeln!(
        out,
        "  the mean score falls by {:.2} when the top three features get typical values, and by \
         {:.2} when three random ones do",
        r.named, r.random
    )?;
    let (stated, flipped) = (r.stated, r.flipped);
    writeln!(out, "  {stated} suggest a change to make the row benign; {flipped} changes work")?;
    Ok(out)
}

pub fn classification_summary(
    names: &[Option<ClassProbability>],
    labels: &[&str],
    benign: &str,
) -> String {
    let detected: Vec<(&str, &str)> = names
        .iter()
        .zip(labels)
        .filter(|(_, label)| **label != benign)
        .filter_map(|(name, label)| Some((name.as_ref()?.class.as_str(), *label)))
        .collect();
    let correct = detected.iter().filter(|(name, label)| name == label).count();
    let unknown = detected.iter().filter(|(name, _)| *name == UNKNOWN).count();
    format!(
        "classified: {correct} of {} detected attacks got their true label, {unknown} got the \
         label `{UNKNOWN}`\n",
        detected.len()
    )
}
