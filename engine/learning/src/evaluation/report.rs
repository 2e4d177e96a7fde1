//! Evaluation results: metrics, curves and calibration for the ensemble and each detector, and
//! detections per label. Rendering is left to the caller.

use super::baselines::Baseline;
use super::evaluator::ScoredRow;
use super::metrics::{
    Confusion, Error, RankingMetrics, RocPoint, bootstrap_interval, downsample, roc_curve,
};
use detection::calibration::Budget;
use domain::DetectorKind;
use std::collections::BTreeMap;

/// Tail spacing between the points of a calibration curve.
const TAIL_STEP: f32 = 0.25;

/// Largest tail on a calibration curve: one in ten thousand, which few data sets are large enough
/// to verify.
const MAX_TAIL: f32 = 4.0;

/// The metrics of the ensemble or of one detector.
#[derive(Clone, Debug)]
pub struct ScorerMetrics {
    pub name: &'static str,
    /// Ranking metrics as `[estimate, lower bound, upper bound]`. `None` if the rows are all benign
    /// or all attacks.
    pub ranking: Option<[RankingMetrics; 3]>,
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
    /// Number of benign rows and of attack rows.
    pub rows: (usize, usize),
    /// Number of benign rows and of attack rows suppressed as repeats.
    pub repeats: (usize, usize),
    /// The ensemble, then the detectors.
    pub scorers: Vec<ScorerMetrics>,
    /// Simple methods for comparison. Their scores are not tails, so they have no calibration.
    pub baselines: Vec<ScorerMetrics>,
    /// `(label, detected rows, total rows)` for each attack label, most frequent first.
    pub detections: Vec<(String, usize, usize)>,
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
        let attack: Vec<bool> = labels.iter().map(|l| *l != benign).collect();
        let attacks = attack.iter().filter(|a| **a).count();
        let verdicts = scored.iter().map(|j| j.flagged);
        let scores = scored.iter().map(|j| j.score).collect();
        let mut scorers = vec![measure("ensemble", scores, verdicts, &attack, seed)];
        let threshold = budget.threshold_tail(None);
        for kind in DetectorKind::PER_EVENT {
            let tail = |j: &ScoredRow| j.tails.iter().find(|t| t.0 == kind).map(|t| t.1);
            if scored.iter().any(|j| tail(j).is_some()) {
                let scores: Vec<f32> = scored.iter().map(|j| tail(j).unwrap_or(0.0)).collect();
                let verdicts: Vec<bool> = scores.iter().map(|s| *s >= threshold).collect();
                scorers.push(measure(kind.name(), scores, verdicts, &attack, seed));
            }
        }
        let mut detections: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
        for (j, label) in scored.iter().zip(labels).filter(|(_, l)| **l != benign) {
            let counts = detections.entry(label).or_default();
            counts.0 += usize::from(j.flagged);
            counts.1 += 1;
        }
        let flatten = |(label, (hits, rows)): (&str, _)| (label.to_owned(), hits, rows);
        let mut detections: Vec<(String, usize, usize)> =
            detections.into_iter().map(flatten).collect();
        detections.sort_by(|a, b| b.2.cmp(&a.2).then(a.0.cmp(&b.0)));
        let rows_by_truth =
            |attacks: bool| scored.iter().zip(&attack).filter(move |(_, a)| **a == attacks);
        let repeats = |attacks| rows_by_truth(attacks).filter(|(j, _)| j.repeat).count();
        let repeats = (repeats(false), repeats(true));
        let rows = (attack.len() - attacks, attacks);
        Ok(Self { budget, rows, repeats, scorers, baselines: Vec::new(), detections })
    }

    /// Measures a baseline on the same rows, of which `attack` marks the attacks.
    pub fn add_baseline(&mut self, baseline: Baseline, attack: &[bool], seed: u64) {
        let Baseline { name, scores, threshold } = baseline;
        let verdicts: Vec<bool> = scores.iter().map(|score| *score > threshold).collect();
        let metrics = measure(name, scores, verdicts, attack, seed);
        self.baselines.push(ScorerMetrics { calibration: Vec::new(), ..metrics });
    }
}

fn measure(
    name: &'static str,
    scores: Vec<f32>,
    verdicts: impl IntoIterator<Item = bool>,
    attack: &[bool],
    seed: u64,
) -> ScorerMetrics {
    let ranking = || -> Result<[RankingMetrics; 3], Error> {
        let (low, high) = bootstrap_interval(&scores, attack, seed)?;
        Ok([RankingMetrics::from_scores(&scores, attack)?, low, high])
    };
    let benign: Vec<f32> =
        scores.iter().zip(attack).filter(|(_, a)| !**a).map(|(s, _)| *s).collect();
    let points = (MAX_TAIL / TAIL_STEP) as u32;
    let calibration = (1..=points).map(|i| {
        let tail = i as f32 * TAIL_STEP;
        let above = benign.iter().filter(|s| **s >= tail).count();
        (10f64.powf(f64::from(-tail)), above as f64 / benign.len().max(1) as f64)
    });
    ScorerMetrics {
        name,
        ranking: ranking().ok(),
        confusion: Confusion::from_verdicts(verdicts, attack),
        curve: roc_curve(&scores, attack).map(|s| downsample(&s)).unwrap_or_default(),
        calibration: calibration.collect(),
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
        assert_eq!((e.rows, e.detections.clone()), ((2, 2), vec![("scan".to_owned(), 1, 2)]));
        let names: Vec<_> = e.scorers.iter().map(|s| s.name).collect();
        assert_eq!(names, ["ensemble", "bayes"]);
        assert_eq!(e.scorers[0].ranking.unwrap()[0].auc, 0.75);
        let bayes = &e.scorers[1];
        assert_eq!((bayes.confusion.hits, bayes.confusion.false_alarms), (1, 1));
        // One of the two benign rows is at or above every tail up to 2.
        assert_eq!(bayes.calibration[7], (0.01, 0.5));
        let alone = Evaluation::new(&scored[..1], &labels[..1], "ok", Budget::Percent(1.0), 0);
        assert!(alone.unwrap().scorers[0].ranking.is_none());
    }
}
