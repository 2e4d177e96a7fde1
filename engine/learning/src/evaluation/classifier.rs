//! Classifies a row as one of the labelled attack types, using a Bayesian posterior over its binned
//! columns. Rows that resemble no label are classified as `unknown`.

use models::block::Block;
use models::detectors::bayes::posterior::{ClassProbability, Error, MAX_FEATURES, Posterior};
use ndarray::ArrayView1;

/// Bins per column: the deciles of the labelled rows.
const BINS: usize = 10;

/// A classifier trained on labelled attacks.
#[derive(Debug)]
pub struct AttackClassifier {
    posterior: Posterior,
    /// Per column, the lower edge of every bin except the first.
    edges: Vec<Vec<f32>>,
}

impl AttackClassifier {
    /// Trains on an encoded block with one label per row. Columns beyond [`MAX_FEATURES`] are
    /// ignored.
    ///
    /// # Errors
    /// Returns an [`Error`] if there are more labels than the posterior supports.
    pub fn train(block: &Block, labels: &[&str]) -> Result<Self, Error> {
        let columns = block.encoded.columns().into_iter().take(MAX_FEATURES);
        let edges: Vec<Vec<f32>> = columns.map(deciles).collect();
        let bins = edges.iter().map(|column| column.len() as u32 + 1).collect();

        let mut classifier = Self { posterior: Posterior::new(bins)?, edges };
        for (row, label) in labels.iter().enumerate() {
            let evidence = classifier.evidence(block, row);
            classifier.posterior.observe(label, &evidence)?;
        }
        Ok(classifier)
    }

    /// Returns the bin of each of a row's values.
    fn evidence(&self, block: &Block, row: usize) -> Vec<u32> {
        let values = block.encoded.row(row);
        self.edges
            .iter()
            .zip(values)
            .map(|(edges, value)| edges.partition_point(|edge| edge <= value) as u32)
            .collect()
    }

    /// Returns the most likely label for a row of an encoded block.
    ///
    /// # Errors
    /// Returns [`Error::FeatureCount`] if the block has different columns.
    pub fn classify(&self, block: &Block, row: usize) -> Result<Option<ClassProbability>, Error> {
        let beliefs = self.posterior.posterior(&self.evidence(block, row))?;
        Ok(beliefs.into_iter().next())
    }
}

/// Returns the distinct deciles of a column.
fn deciles(column: ArrayView1<'_, f32>) -> Vec<f32> {
    let mut sorted = column.to_vec();
    sorted.sort_unstable_by(f32::total_cmp);
    let lower_edge = |bin| sorted.get(bin * sorted.len() / BINS).copied();
    let mut edges: Vec<f32> = (1..BINS).filter_map(lower_edge).collect();
    edges.dedup();
    edges
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::{EntityId, Timestamp};
    use models::block::History;
    use models::schema::{CategoricalFeature, FeatureGroup, Schema};
    use ndarray::Array2;
    use std::sync::Arc;

    fn block(rows: usize, value: impl Fn(usize, usize) -> f32) -> Block {
        let category = |c| CategoricalFeature { name: format!("c{c}"), group: FeatureGroup::Core };
        let schema = Schema {
            name: "test".into(),
            version: 1,
            numeric: vec![],
            categories: (0..3).map(category).collect(),
            tokens: 0,
        };
        Block {
            schema: Arc::new(schema),
            raw: Array2::zeros((rows, 0)),
            categories: Array2::zeros((rows, 3)),
            encoded: Array2::from_shape_fn((rows, 3), |(r, c)| value(r, c)),
            entity: vec![EntityId(0); rows],
            token: vec![0; rows],
            history: vec![History::default(); rows],
            time: vec![Timestamp::default(); rows],
        }
    }

    #[test]
    fn rows_are_classified_by_closest_label() {
        // A scan is high in the first column and low in the second. A theft is the reverse.
        let training = block(200, |r, c| ((r + c) % 2) as f32 * 9.0 + (r % 7) as f32 * 0.1);
        let labels: Vec<&str> =
            (0..200).map(|r| if r % 2 == 0 { "theft" } else { "scan" }).collect();
        let classifier = AttackClassifier::train(&training, &labels).unwrap();
        let queries = block(3, |r, c| [[0.3, 9.2, 0.1], [9.1, 0.2, 9.3], [0.1, 0.1, 9.6]][r][c]);
        let beliefs: Vec<ClassProbability> =
            (0..3).map(|r| classifier.classify(&queries, r).unwrap().unwrap()).collect();
        assert_eq!((beliefs[0].class.as_str(), beliefs[1].class.as_str()), ("theft", "scan"));
        // A row that resembles neither gets a lower confidence.
        assert!(beliefs[2].mean < beliefs[1].mean.min(beliefs[0].mean), "{beliefs:?}");
    }
}
