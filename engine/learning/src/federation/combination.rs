//! Combines the regions' densities so that no single region can make a behaviour normal.
//!
//! A *synthetic* row is drawn at random from a density, so it describes no real event.

use super::{Density, MIN_REGIONS};
use crate::recent::UNUSUAL_SCORE;
use crate::scoring::score_rows;
use crate::training::{CLASS_MIN_ROWS, train_class};
use domain::entropy::Rng;
use domain::{DetectorKind, EventClass};
use models::block::Block;
use models::bundle::ClassModels;
use models::calibration::Budget;
use models::schema::Schema;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Synthetic rows per region. Every region gets the same number, whatever size it claims to have.
const REGION_ROWS: usize = 5_000;

/// Models trained on the regions' densities.
pub struct Combined {
    /// The calibration is provisional until [`Calibration`](super::Calibration) replaces it.
    pub models: ClassModels,
    /// For each density, the share of its synthetic rows that was discarded.
    pub discarded: Vec<f32>,
}

/// The rows drawn from one region's density, and the models trained on them alone.
struct SyntheticRegion {
    /// The position of its density.
    index: usize,
    rows: Block,
    /// The component that each row was drawn from.
    origins: Vec<usize>,
    models: ClassModels,
}

/// Trains models on the behaviour that regions have in common. Returns `None` if there are too few
/// valid densities, or they have too little in common.
pub fn combine(
    class: EventClass,
    schema: &Arc<Schema>,
    densities: &[Density],
    seed: u64,
) -> Option<Combined> {
    let mut rng = Rng::fork(seed, "federation");
    let mut regions = Vec::new();
    for (index, density) in densities.iter().enumerate() {
        let Some((rows, origins)) = density.draw(schema, REGION_ROWS, &mut rng) else { continue };
        let Some(models) = train_synthetic(class, &rows, seed) else { continue };
        regions.push(SyntheticRegion { index, rows, origins, models });
    }
    if regions.len() < MIN_REGIONS {
        return None;
    }

    // An invalid density counts as wholly discarded.
    let mut discarded = vec![1.0; densities.len()];
    let mut blocks = Vec::new();
    for SyntheticRegion { index, rows, origins, .. } in &regions {
        let others: Vec<_> = regions
            .iter()
            .filter(|other| other.index != *index)
            .map(|other| &other.models)
            .collect();
        let retained = corroborated(rows, origins, &others);
        discarded[*index] = 1.0 - retained.len() as f32 / rows.len() as f32;
        blocks.push(rows.select(&retained));
    }

    let rows = Block::concat(&blocks).filter(|rows| rows.len() >= CLASS_MIN_ROWS)?;
    Some(Combined { models: train_synthetic(class, &rows, seed)?, discarded })
}

/// Returns the rows that are ordinary to at least half of the `others`, which with their own region
/// is a majority. A component with mostly unusual rows is discarded whole: if it is an attack, its
/// other rows are the part that is hardest to detect, and must not be learned as normal.
fn corroborated(rows: &Block, origins: &[usize], others: &[&ClassModels]) -> Vec<usize> {
    // A score is −log10 of a share of benign rows. This budget flags from `UNUSUAL_SCORE` up.
    let budget = Budget::PerMillion(1e6 * 10f64.powf(-f64::from(UNUSUAL_SCORE)));
    let mut votes = vec![0; rows.len()];
    for models in others {
        let scores = score_rows(Some(models), rows, &budget);
        for (votes, scored) in votes.iter_mut().zip(scores) {
            *votes += usize::from(!scored.flagged);
        }
    }
    let is_ordinary = |row: usize| 2 * votes[row] >= others.len();

    // Each component's ordinary rows minus its unusual ones.
    let mut balance: BTreeMap<usize, i64> = BTreeMap::new();
    for (row, origin) in origins.iter().enumerate() {
        *balance.entry(*origin).or_default() += if is_ordinary(row) { 1 } else { -1 };
    }
    (0..rows.len()).filter(|&row| is_ordinary(row) && balance[&origins[row]] > 0).collect()
}

/// Trains without the parts that describe individual entities, which synthetic rows do not have.
fn train_synthetic(class: EventClass, rows: &Block, seed: u64) -> Option<ClassModels> {
    // There are no labelled attacks to train on.
    let mut models = train_class(class, rows.clone(), None, seed)?;
    models.models.retain(|entry| entry.kind != DetectorKind::Users);
    models.metrics.remove(&DetectorKind::Users);
    models.reference.expected.remove(&DetectorKind::Users);
    models.entities.clear();
    Some(models)
}
