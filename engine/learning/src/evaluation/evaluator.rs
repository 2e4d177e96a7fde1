//! Scores rows with a bundle, using the same scorers and ensemble as a detection shard.

use detection::ensemble::{DetectorResults, Ensemble, REPEAT_LIMIT};
use detection::scorers::Scorers;
use domain::limits::MAX_BATCH_EVENTS;
use domain::verdict::Absence;
use domain::{Ballot, DetectorKind, EventBatch, EventClass, Verdict};
use features::{ClassBlock, FeatureBatch};
use models::block::Block;
use models::bundle::Bundle;
use models::calibration::Budget;
use models::detector::RowScore;
use std::sync::Arc;

/// The scoring result for one row.
#[derive(Clone, Debug, PartialEq)]
pub struct ScoredRow {
    /// The ensemble score, as a calibrated tail.
    pub score: f32,
    /// Whether the score exceeds the budget's threshold.
    pub flagged: bool,
    /// Whether the source repeated this behaviour too often for it to get its own verdict.
    pub repeat: bool,
    /// The tail from each detector that scored the row.
    pub tails: Vec<(DetectorKind, f32)>,
}

/// The scorers and ensemble of one shard, run offline.
pub struct Evaluator {
    bundle: Arc<Bundle>,
    scorers: Vec<Scorers>,
    ensemble: Ensemble,
}

impl Evaluator {
    pub fn new(bundle: Arc<Bundle>, budget: Budget) -> Self {
        let scorers = DetectorKind::PER_EVENT.into_iter().map(Scorers::new).collect();
        Self { bundle, scorers, ensemble: Ensemble::new(budget) }
    }

    pub const fn bundle(&self) -> &Arc<Bundle> {
        &self.bundle
    }

    fn decide(&mut self, features: &FeatureBatch) -> (DetectorResults, Vec<Verdict>) {
        let scores: DetectorResults = self
            .scorers
            .iter_mut()
            .map(|scorers| (scorers.kind(), scorers.score(features).map_err(|_| Absence::Failed)))
            .collect();
        // No rules run here, so there are no rule matches to pass.
        let verdicts = self.ensemble.decide(features, &scores, Vec::new());
        (scores, verdicts)
    }

    /// Returns the verdict for each row of an unencoded block, in order.
    pub fn verdicts(&mut self, class: EventClass, block: &Block) -> Vec<Verdict> {
        let mut all = Vec::with_capacity(block.len());
        let rows: Vec<usize> = (0..block.len()).collect();
        for rows in rows.chunks(MAX_BATCH_EVENTS) {
            let features = self.features(class, block.select(rows));
            let (_, verdicts) = self.decide(&features);
            all.extend(verdicts);
        }
        all
    }

    /// Scores each row of a batch whose features were extracted with this bundle.
    pub fn score_batch(&mut self, features: &FeatureBatch) -> Vec<ScoredRow> {
        let (scores, verdicts) = self.decide(features);
        let mut rows = Vec::with_capacity(verdicts.len());
        for (verdict, &repeats) in verdicts.into_iter().zip(&features.repeats) {
            let voted = verdict.votes.iter().filter_map(|vote| match vote.ballot {
                Ballot::Voted { tail, .. } => Some((vote.detector, tail)),
                _ => None,
            });
            let labelled = self.supervised_tail(features, &scores, verdict.event);
            let tails = voted.chain(labelled.map(|tail| (DetectorKind::Labelled, tail))).collect();

            let repeat = repeats >= REPEAT_LIMIT;
            rows.push(ScoredRow { score: verdict.score, flagged: verdict.flagged, repeat, tails });
        }
        rows
    }

    /// Scores each row of an unencoded block, in order. Calls `progress` with the number scored so
    /// far.
    pub fn score_block(
        &mut self,
        class: EventClass,
        block: &Block,
        mut progress: impl FnMut(usize),
    ) -> Vec<ScoredRow> {
        let mut scored = Vec::with_capacity(block.len());
        let rows: Vec<usize> = (0..block.len()).collect();
        for rows in rows.chunks(MAX_BATCH_EVENTS) {
            scored.extend(self.score_batch(&self.features(class, block.select(rows))));
            progress(scored.len());
        }
        scored
    }

    /// Returns the supervised detector's tail for an event, regardless of its ensemble weight.
    fn supervised_tail(
        &self,
        features: &FeatureBatch,
        scores_by_detector: &DetectorResults,
        event: u32,
    ) -> Option<f32> {
        let scores = scores_by_detector.get(&DetectorKind::Labelled)?.as_ref().ok()?;
        features.blocks.iter().zip(scores).find_map(|(block, scores)| {
            let ClassBlock { class, positions, .. } = block;
            // `positions` maps a block's rows to `features.rows`, which maps them to events.
            let row = positions.iter().position(|&index| features.rows[index as usize] == event)?;
            let (_, calibrator) = self.bundle.classes.get(class)?.model(DetectorKind::Labelled)?;
            match scores.as_ref()?.get(row)? {
                RowScore::Score(score) => Some(calibrator.tail(*score)),
                RowScore::Abstain => None,
            }
        })
    }

    /// Encodes a block with the encoder of `class`.
    pub fn encode(&self, class: EventClass, mut block: Block) -> Block {
        if let Some(models) = self.bundle.classes.get(&class) {
            block.encoded = models.encoder.encode(block.raw.view(), block.categories.view());
        }
        block
    }

    /// Wraps a block as a batch. Its rows have no events, so they have no windows and no repeats.
    fn features(&self, class: EventClass, block: Block) -> FeatureBatch {
        let block = self.encode(class, block);
        let positions: Vec<u32> = (0..block.len() as u32).collect();
        FeatureBatch {
            batch: Arc::new(EventBatch::default()),
            windows: vec![Default::default(); positions.len()],
            repeats: vec![0; positions.len()],
            rows: positions.clone(),
            blocks: vec![ClassBlock { class, block, positions }],
            bundle: Some(Arc::clone(&self.bundle)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use detection::explain::{replay, rescore};
    use domain::entropy::mix64;
    use models::schemas;
    use ndarray::Array2;

    const CLASS: EventClass = EventClass::Authentication;
    const ROWS: usize = 500;

    /// Builds logon rows that lack the last `without` category columns.
    fn logons(without: usize) -> Block {
        let mut schema = schemas::for_class(CLASS);
        schema.categories.truncate(schema.categories.len() - without);
        let value = |(row, column): (usize, usize)| 1 + mix64((row * 64 + column) as u64) % 3;
        Block {
            raw: Array2::from_shape_fn((ROWS, schema.numeric.len()), |at| value(at) as f32),
            categories: Array2::from_shape_fn((ROWS, schema.categories.len()), value),
            encoded: Array2::zeros((ROWS, 0)),
            schema: Arc::new(schema),
            entity: vec![domain::EntityId(1); ROWS],
            token: vec![1; ROWS],
            history: vec![Default::default(); ROWS],
            time: vec![Default::default(); ROWS],
        }
    }

    #[test]
    fn added_category_column_is_backward_compatible() {
        let settings =
            crate::TrainingConfig { seed: 1, version: 1, origin: "".into(), class_rows: ROWS };
        let bundle =
            |without| crate::train([(CLASS, logons(without))].into(), &settings, None).unwrap();
        let mut earlier = Evaluator::new(Arc::new(bundle(1)), Budget::Percent(1.0));
        let verdicts = earlier.verdicts(CLASS, &logons(0));
        assert_eq!(verdicts, earlier.verdicts(CLASS, &logons(1)));
        let again = rescore(earlier.bundle(), CLASS, &replay(&logons(0), 0)).unwrap();
        assert_eq!((again.0.len(), again.1), (3, verdicts[0].inputs));
        assert!(rescore(&bundle(0), CLASS, &replay(&logons(1), 0)).is_ok());
        assert!(rescore(earlier.bundle(), CLASS, &replay(&logons(2), 0)).is_err());
    }
}
