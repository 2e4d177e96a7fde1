//! Scores rows with a bundle, using the same scorers and ensemble as a detection shard.

use detection::block::Block;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::detector::RowScore;
use detection::ensemble::{Answers, Ensemble, REPEAT_LIMIT};
use detection::features::FeatureBatch;
use detection::scorers::Scorers;
use std::sync::Arc;
use threat::limits::BATCH_EVENTS;
use threat::verdict::Absence;
use threat::{Ballot, DetectorKind, EventBatch, EventClass, Verdict};

/// The scoring result for one row.
#[derive(Clone, Debug, PartialEq)]
pub struct Judged {
    /// The ensemble score, as a calibrated tail.
    pub score: f32,
    /// Whether the score exceeds the budget's threshold.
    pub threat: bool,
    /// Whether the source repeated this behaviour too often for it to get its own verdict.
    pub repeat: bool,
    /// The tail from each detector that scored the row.
    pub tails: Vec<(DetectorKind, f32)>,
}

/// The scorers and ensemble of one shard, run offline.
pub struct Judge {
    bundle: Arc<Bundle>,
    scorers: Vec<Scorers>,
    ensemble: Ensemble,
}

impl Judge {
    pub fn new(bundle: Arc<Bundle>, budget: Budget) -> Self {
        let scorers = DetectorKind::ALL.into_iter().map(Scorers::new).collect();
        Self { bundle, scorers, ensemble: Ensemble::new(budget) }
    }

    pub const fn bundle(&self) -> &Arc<Bundle> {
        &self.bundle
    }

    fn decide(&mut self, features: &FeatureBatch) -> (Answers, Vec<Verdict>) {
        let answers: Answers = self
            .scorers
            .iter_mut()
            .map(|s| (s.kind(), s.score(features).map_err(|_| Absence::Failed)))
            .collect();
        let verdicts = self.ensemble.decide(features, &answers, Vec::new());
        (answers, verdicts)
    }

    /// Returns the verdict for each row of an unencoded block, in order.
    pub fn verdicts(&mut self, class: EventClass, block: &Block) -> Vec<Verdict> {
        let mut all = Vec::with_capacity(block.len());
        let rows: Vec<usize> = (0..block.len()).collect();
        for rows in rows.chunks(BATCH_EVENTS) {
            let features = self.features(class, block.select(rows));
            all.extend(self.decide(&features).1);
        }
        all
    }

    /// Scores each row of a batch whose features were extracted with this bundle.
    pub fn batch(&mut self, features: &FeatureBatch) -> Vec<Judged> {
        let (answers, verdicts) = self.decide(features);
        let labelled = |event: u32| self.labelled(features, &answers, event);
        verdicts
            .into_iter()
            .zip(&features.repeats)
            .map(|(v, &repeats)| Judged {
                score: v.score,
                threat: v.threat,
                repeat: repeats >= REPEAT_LIMIT,
                tails: v
                    .votes
                    .iter()
                    .filter_map(|vote| match vote.ballot {
                        Ballot::Voted { tail, .. } => Some((vote.detector, tail)),
                        _ => None,
                    })
                    .chain(labelled(v.event).map(|tail| (DetectorKind::Labelled, tail)))
                    .collect(),
            })
            .collect()
    }

    /// Scores each row of an unencoded block, in order. Calls `progress` with the number scored so
    /// far.
    pub fn table(
        &mut self,
        class: EventClass,
        block: &Block,
        mut seen: impl FnMut(usize),
    ) -> Vec<Judged> {
        let mut judged = Vec::with_capacity(block.len());
        let rows: Vec<usize> = (0..block.len()).collect();
        for rows in rows.chunks(BATCH_EVENTS) {
            judged.extend(self.batch(&self.features(class, block.select(rows))));
            seen(judged.len());
        }
        judged
    }

    /// Returns the supervised detector's tail for an event, regardless of its ensemble weight.
    fn labelled(&self, features: &FeatureBatch, answers: &Answers, event: u32) -> Option<f32> {
        let scores = answers.get(&DetectorKind::Labelled)?.as_ref().ok()?;
        features.blocks.iter().zip(scores).find_map(|((class, _, places), scores)| {
            let row = places.iter().position(|&p| features.rows[p as usize] == event)?;
            let (_, calibrator) = self.bundle.classes.get(class)?.model(DetectorKind::Labelled)?;
            match scores.as_ref()?.get(row)? {
                RowScore::Score(score) => Some(calibrator.tail(*score)),
                RowScore::Abstain => None,
            }
        })
    }

    /// Encodes a block with the encoder of `class`.
    pub fn encoded(&self, class: EventClass, mut block: Block) -> Block {
        if let Some(models) = self.bundle.classes.get(&class) {
            block.encoded = models.encoder.encode(block.raw.view(), block.categories.view());
        }
        block
    }

    fn features(&self, class: EventClass, block: Block) -> FeatureBatch {
        let block = self.encoded(class, block);
        let places: Vec<u32> = (0..block.len() as u32).collect();
        FeatureBatch {
            batch: Arc::new(EventBatch::default()),
            windows: vec![Default::default(); places.len()],
            repeats: vec![0; places.len()],
            rows: places.clone(),
            blocks: vec![(class, block, places)],
            bundle: Some(Arc::clone(&self.bundle)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use detection::explain::{replay, rescore};
    use detection::features::schemas;
    use ndarray::Array2;
    use threat::entropy::mix64;

    const CLASS: EventClass = EventClass::Authentication;
    const ROWS: usize = 500;

    /// Builds logon rows that lack the last `without` category columns.
    fn logons(without: usize) -> Block {
        let mut schema = schemas::of(CLASS);
        schema.categories.truncate(schema.categories.len() - without);
        let value = |(row, column): (usize, usize)| 1 + mix64((row * 64 + column) as u64) % 3;
        Block {
            raw: Array2::from_shape_fn((ROWS, schema.numeric.len()), |at| value(at) as f32),
            categories: Array2::from_shape_fn((ROWS, schema.categories.len()), value),
            encoded: Array2::zeros((ROWS, 0)),
            schema: Arc::new(schema),
            entity: vec![threat::EntityId(1); ROWS],
            token: vec![1; ROWS],
            history: vec![Default::default(); ROWS],
            time: vec![Default::default(); ROWS],
        }
    }

    #[test]
    fn bundles_and_logons_from_before_habits_go_with_later_ones() {
        let settings = crate::Settings { seed: 1, version: 1, origin: "".into(), class_rows: ROWS };
        let bundle =
            |without| crate::train(&[(CLASS, logons(without))].into(), &settings, None).unwrap();
        let mut earlier = Judge::new(Arc::new(bundle(1)), Budget::Percent(1.0));
        let verdicts = earlier.verdicts(CLASS, &logons(0));
        assert_eq!(verdicts, earlier.verdicts(CLASS, &logons(1)));
        let again = rescore(earlier.bundle(), CLASS, &replay(&logons(0), 0)).unwrap();
        assert_eq!((again.0.len(), again.1), (3, verdicts[0].inputs));
        assert!(rescore(&bundle(0), CLASS, &replay(&logons(1), 0)).is_ok());
        assert!(rescore(earlier.bundle(), CLASS, &replay(&logons(2), 0)).is_err());
    }
}
