//! Evaluation results: metrics, curves and calibration for the ensemble and each detector, and
//! detections per label. Rendering is left to the caller.

use super::baselines::Baseline;
use super::evaluator::ScoredRow;
use super::metrics::{
    Confusion, Error, RankingMetrics, RocPoint, bootstrap_interval, downsample, roc_curve,
};
use domain::DetectorKind;
use models::calibration::Budget;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Tail spacing between the points of a calibration curve.
const TAIL_STEP: f32 = 0.25;

/// Largest tail on a calibration curve: one in ten thousand, which few data sets are large enough
/// to verify.
const MAX_TAIL: f32 = 4.0;

/// Ranking metrics with the bounds of their 95% bootstrap interval.
#[derive(Clone, Copy, Debug)]
pub struct RankingInterval {
    pub estimate: RankingMetrics,
    pub low: RankingMetrics,
    pub high: RankingMetrics,
}

/// Numbers of rows by their true class.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RowCounts {
    pub benign: usize,
    pub attacks: usize,
}

/// The results for the rows with one attack label.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LabelDetections {
    pub label: String,
    /// The number of the `rows` that were flagged.
    pub hits: usize,
    pub rows: usize,
}

/// The metrics of the ensemble or of one detector.
#[derive(Clone, Debug)]
pub struct ScorerMetrics {
    pub name: &'static str,
    /// `None` if the rows are all benign or all attacks.
    pub ranking: Option<RankingInterval>,
    /// Confusion counts at the scorer's own threshold.
    pub confusion: Confusion,
    /// The ROC curve, downsampled for plotting.
    pub curve: Vec<RocPoint>,
    /// Pairs of the nominal and the observed fraction of benign rows at or above a tail.
    pub calibration: Vec<(f64, f64)>,
}

/// The evaluation of a scored table.
#[derive(Clone, Debug)]
pub struct Evaluation {
    pub budget: Budget,
    pub rows: RowCounts,
    /// The rows that could not be flagged, because their source had repeated itself too often.
    pub repeats: RowCounts,
    /// The ensemble, then the detectors.
    pub scorers: Vec<ScorerMetrics>,
    /// Simple methods for comparison. Their scores are not tails, so they have no calibration.
    pub baselines: Vec<ScorerMetrics>,
    /// One entry for each attack label, most frequent first.
    pub detections: Vec<LabelDetections>,
}

impl Evaluation {
    /// Compares scored rows with their labels. `benign` is the label of benign rows.
    ///
    /// # Errors
    /// Returns [`Error::Length`] if `scored` and `labels` differ in length.
    pub fn new(
        scored: &[ScoredRow],
        labels: &[&str],
        benign: &str,
        budget: Budget,
        seed: u64,
    ) -> Result<Self, Error> {
        if scored.len() != labels.len() {
            return Err(Error::Length { scores: scored.len(), rows: labels.len() });
        }

        let attack: Vec<bool> = labels.iter().map(|label| *label != benign).collect();
        let verdicts = scored.iter().map(|row| row.flagged);
        let scores = scored.iter().map(|row| row.score).collect();
        let mut scorers = vec![measure("ensemble", scores, verdicts, &attack, seed)];
        // A table has no event rate, so a budget per day assumes the default one.
        let threshold = budget.threshold_tail(None);
        for kind in DetectorKind::PER_EVENT {
            let Some(scores) = detector_tails(scored, kind) else { continue };
            let verdicts: Vec<bool> = scores.iter().map(|score| *score >= threshold).collect();
            scorers.push(measure(kind.name(), scores, verdicts, &attack, seed));
        }

        // With repeats in place of verdicts, this counts them among the benign rows and attacks.
        let repeats = Confusion::from_verdicts(scored.iter().map(|row| row.repeat), &attack);
        Ok(Self {
            budget,
            rows: RowCounts { benign: repeats.benign, attacks: repeats.attacks },
            repeats: RowCounts { benign: repeats.false_alarms, attacks: repeats.hits },
            scorers,
            baselines: Vec::new(),
            detections: detections_by_label(scored, labels, benign),
        })
    }

    /// Measures a baseline on the same rows, of which `attack` marks the attacks.
    pub fn add_baseline(&mut self, baseline: Baseline, attack: &[bool], seed: u64) {
        let Baseline { name, scores, threshold } = baseline;
        let verdicts: Vec<bool> = scores.iter().map(|score| *score > threshold).collect();
        let metrics = measure(name, scores, verdicts, attack, seed);
        self.baselines.push(ScorerMetrics { calibration: Vec::new(), ..metrics });
    }
}

/// Returns a detector's tail for each row, with 0 where it abstained, or `None` if it always did.
fn detector_tails(scored: &[ScoredRow], kind: DetectorKind) -> Option<Vec<f32>> {
    let tail = |row: &ScoredRow| {
        row.tails.iter().find(|(detector, _)| *detector == kind).map(|(_, tail)| *tail)
    };
    if scored.iter().all(|row| tail(row).is_none()) {
        return None;
    }
    Some(scored.iter().map(|row| tail(row).unwrap_or(0.0)).collect())
}

/// Computes [`Evaluation::detections`].
fn detections_by_label(
    scored: &[ScoredRow],
    labels: &[&str],
    benign: &str,
) -> Vec<LabelDetections> {
    let mut counts: BTreeMap<&str, Confusion> = BTreeMap::new();
    for (row, label) in scored.iter().zip(labels).filter(|(_, label)| **label != benign) {
        let count = counts.entry(label).or_default();
        count.hits += usize::from(row.flagged);
        count.attacks += 1;
    }

    let mut counts = Vec::from_iter(counts);
    counts.sort_by_key(|&(label, count)| (Reverse(count.attacks), label));
    counts
        .into_iter()
        .map(|(label, count)| LabelDetections {
            label: label.to_owned(),
            hits: count.hits,
            rows: count.attacks,
        })
        .collect()
}

/// Computes [`ScorerMetrics::calibration`].
fn calibration_curve(scores: &[f32], attack: &[bool]) -> Vec<(f64, f64)> {
    let benign: Vec<f32> = scores
        .iter()
        .zip(attack)
        .filter(|(_, is_attack)| !**is_attack)
        .map(|(score, _)| *score)
        .collect();

    let point = |step: u32| {
        let tail = step as f32 * TAIL_STEP;
        let nominal = 10f64.powf(f64::from(-tail));
        let above = benign.iter().filter(|score| **score >= tail).count();
        (nominal, above as f64 / benign.len().max(1) as f64)
    };
    (1..=(MAX_TAIL / TAIL_STEP) as u32).map(point).collect()
}

/// Computes one scorer's metrics. For each row, `verdicts` says whether it was flagged, and
/// `attack` whether it should have been. `seed` drives the bootstrap.
fn measure(
    name: &'static str,
    scores: Vec<f32>,
    verdicts: impl IntoIterator<Item = bool>,
    attack: &[bool],
    seed: u64,
) -> ScorerMetrics {
    let ranking = || -> Result<RankingInterval, Error> {
        let (low, high) = bootstrap_interval(&scores, attack, seed)?;
        Ok(RankingInterval { estimate: RankingMetrics::from_scores(&scores, attack)?, low, high })
    };
    ScorerMetrics {
        name,
        ranking: ranking().ok(),
        confusion: Confusion::from_verdicts(verdicts, attack),
        curve: roc_curve(&scores, attack).map(|curve| downsample(&curve)).unwrap_or_default(),
        calibration: calibration_curve(&scores, attack),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evaluation_counts_detections_per_label() {
        let row = |score, flagged| ScoredRow {
            score,
            flagged,
            repeat: false,
            tails: vec![(DetectorKind::Bayes, score / 2.0)],
        };
        let scored = [row(5.0, true), row(1.0, false), row(4.0, true), row(0.5, false)];
        let labels = ["scan", "scan", "ok", "ok"];
        let e = Evaluation::new(&scored, &labels, "ok", Budget::Percent(1.0), 0).unwrap();
        assert_eq!(e.rows, RowCounts { benign: 2, attacks: 2 });
        assert_eq!(e.detections, [LabelDetections { label: "scan".to_owned(), hits: 1, rows: 2 }]);
        let names: Vec<_> = e.scorers.iter().map(|s| s.name).collect();
        assert_eq!(names, ["ensemble", "bayes"]);
        assert_eq!(e.scorers[0].ranking.unwrap().estimate.auc, 0.75);
        let bayes = &e.scorers[1];
        assert_eq!((bayes.confusion.hits, bayes.confusion.false_alarms), (1, 1));
        // One of the two benign rows is at or above every tail up to 2.
        assert_eq!(bayes.calibration[7], (0.01, 0.5));
        let alone = Evaluation::new(&scored[..1], &labels[..1], "ok", Budget::Percent(1.0), 0);
        assert!(alone.unwrap().scorers[0].ranking.is_none());
    }
}
