//! Evaluation output: a CSV file with one line per row, and a human-readable summary.

use crate::output_file::{Kind, OutputFile};
use anyhow::{Context, Result};
use learning::evaluation::metrics::{Confusion, RankingMetrics, bootstrap_interval};
use learning::evaluation::units::ScoredUnits;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

/// Checks the path of `--scores`, and creates its directory.
pub fn scores_file(path: &Path, inputs: &[&PathBuf]) -> Result<OutputFile> {
    if let Some(dir) = path.parent() {
        std::fs::create_dir_all(dir).with_context(|| dir.display().to_string())?;
    }
    OutputFile::new(path, Kind::Scores, inputs.iter().copied())
}

pub struct EvaluationOutcome<'a> {
    /// The name of each scored session or block, in the order of `positive` and `scored`.
    pub rows: Vec<String>,
    /// Whether each row belongs to the positive (attack) class.
    pub positive: Vec<bool>,
    /// The label of the positive class.
    pub label: &'a str,
    pub detector: &'a str,
    pub scored: ScoredUnits,
}

impl EvaluationOutcome<'_> {
    /// Writes `row,label,score,verdict` and the detector's tail, which says how rarely benign rows
    /// score as high: 3 means 1 in 10^3.
    pub fn write(&self, file: &OutputFile) -> Result<()> {
        let mut text = format!("row,label,score,verdict,{}\n", self.detector);
        for (i, row) in self.rows.iter().enumerate() {
            let label = if self.positive[i] { self.label } else { "benign" };
            let verdict = u8::from(self.scored.verdicts[i]);
            let score = self.scored.scores[i];
            let tail = self.scored.tails[i];
            let _ = writeln!(text, "{row},{label},{score},{verdict},{tail}");
        }
        file.write(text)
    }

    /// Prints ranking metrics and the rates at the detector's own threshold, with 95% confidence
    /// intervals. Fails if all rows belong to one class.
    pub fn print(&self, seed: u64) -> Result<()> {
        let scores = self.scored.scores.as_slice();
        let positive = self.positive.as_slice();
        let positives = positive.iter().filter(|is_positive| **is_positive).count();
        let rows = positive.len();
        let label = self.label;
        println!("{rows} rows, {positives} labelled {label}; 95% confidence intervals in brackets");

        let estimate = RankingMetrics::from_scores(scores, positive)?;
        let (low, high) = bootstrap_interval(scores, positive, seed)?;
        let measure = |name: &str, selected: fn(&RankingMetrics) -> f64| {
            let [estimate, low, high] = [&estimate, &low, &high].map(selected);
            println!("{name:<22} {estimate:.4}  [{low:.4}, {high:.4}]");
        };
        measure("ROC-AUC", |metrics| metrics.auc);
        measure("average precision", |metrics| metrics.precision);
        measure("TPR at FPR <= 1%", |metrics| metrics.hits_at_one_percent);

        println!("at the threshold set from {} held-out benign samples:", self.scored.held_out);
        // The share of flagged rows is the FPR among negative rows, and the TPR among positive
        // ones.
        for (name, class) in [("FPR", false), ("TPR", true)] {
            let verdicts = || {
                positive
                    .iter()
                    .zip(&self.scored.verdicts)
                    .filter(|(is_positive, _)| **is_positive == class)
            };
            let hits = verdicts().filter(|(_, is_flagged)| **is_flagged).count();
            let rows = verdicts().count();
            let (low, high) = Confusion::wilson(hits, rows);
            let share = hits as f64 / rows.max(1) as f64;
            println!("  {name:<20} {share:.4}  [{low:.4}, {high:.4}]  {hits} of {rows}");
        }
        Ok(())
    }
}
