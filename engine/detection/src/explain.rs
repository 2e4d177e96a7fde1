//! Verdict explanations: the features that raised the voters' scores, their benign baselines, and
//! the inputs needed to re-score the event.

use crate::aggregation::reports_earlier_logon;
use crate::ensemble::{detectors_for, inputs_hash};
use crate::summary::summarize;
use domain::verdict::Ballot;
use domain::{
    Contribution, DetectorKind, EntityId, EventClass, Example, Replay, Text, Timestamp, Verdict,
};
use features::rows::{self, FeatureRow};
use features::{ClassBlock, FeatureBatch};
use models::block::{Block, History};
use models::bundle::{Bundle, ClassModels};
use models::detector::{RowScore, sort_contributions};
use models::schema::HABITS;
use ndarray::Array2;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum number of contributions stored with an example. Further ones are too small to matter.
pub const MAX_CONTRIBUTIONS: usize = 8;

/// Maximum number of bytes of the raw record stored with an example.
pub const MAX_RAW_BYTES: usize = 2_048;

/// An error from re-scoring stored inputs.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the model bundle has no models for {} events", .0.name())]
    NoModels(EventClass),
    #[error("the event was stored with {got} features, but the model bundle expects {expected}")]
    Shape { expected: usize, got: usize },
    #[error(transparent)]
    Detector(#[from] models::detector::Error),
}

/// Truncates `text` to the raw record limit, because the examples of open findings stay in memory.
pub fn truncate(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_RAW_BYTES)]
}

/// Builds the example for an event of a feature batch. `position` indexes `features.rows`, which
/// holds the event's index in the underlying event batch. Each class's block has rows of its own,
/// and lists their positions.
pub fn example(
    features: &FeatureBatch,
    position: usize,
    verdict: &Verdict,
    source: &str,
) -> Example {
    let event = &features.batch.events[features.rows[position] as usize];
    let class = event.class();
    let raw = features.batch.raw(event);
    let shown = &raw[..raw.len().min(MAX_RAW_BYTES)];

    let row = features.blocks.iter().find_map(|ClassBlock { block, positions, .. }| {
        positions
            .iter()
            .position(|&candidate| candidate as usize == position)
            .map(|row| (block, row))
    });
    let models = features.bundle.as_ref().and_then(|bundle| bundle.classes.get(&class));

    // A block holds only the hashes of categories, so the row is built again for their text.
    let mut labelled_row = FeatureRow { labels: Some(Vec::new()), ..FeatureRow::default() };
    rows::fill(event, raw.len(), &features.windows[position], &mut labelled_row);
    let labels = labelled_row.labels.unwrap_or_default();

    let mut summary = truncate(&summarize(event)).to_owned();
    if reports_earlier_logon(verdict) {
        summary += " (followed by a logon success that was delivered first)";
    }

    Example {
        time: event.time,
        source: source.into(),
        position: event.position,
        raw: String::from_utf8_lossy(shown).into_owned(),
        class,
        summary,
        verdict: verdict.clone(),
        contributions: match (row, models) {
            (Some((block, row)), Some(models)) => {
                contributions(models, block, row, verdict, &labels)
            }
            _ => Vec::new(),
        },
        replay: row.map(|(block, row)| replay(block, row)).unwrap_or_default(),
        context: domain::context::added(event),
    }
}

/// Returns the inputs needed to re-score a row.
pub fn replay(block: &Block, row: usize) -> Replay {
    Replay {
        numeric: block.raw.row(row).to_vec(),
        categories: block
            .categories
            .row(row)
            .into_iter()
            .copied()
            .take(block.used_categories())
            .collect(),
        token: block.token[row],
        history: block.history[row].as_slice().to_vec(),
    }
}

/// Returns the columns' shares of the scores of the voters that flagged the row, or of all that
/// voted if none flagged it. Voters are weighted equally.
pub fn contributions(
    models: &ClassModels,
    block: &Block,
    row: usize,
    verdict: &Verdict,
    labels: &[Text],
) -> Vec<Contribution> {
    let any_flagged = verdict.votes.iter().any(|vote| vote.ballot.is_flagged());
    let mut shares: BTreeMap<usize, f32> = BTreeMap::new();
    let mut account_frequency: BTreeMap<usize, f32> = BTreeMap::new();
    for vote in &verdict.votes {
        let counted =
            matches!(vote.ballot, Ballot::Voted { flagged, .. } if flagged || !any_flagged);
        let Some((model, _)) = models.model(vote.detector).filter(|_| counted) else { continue };
        let explanation = model.explain(block, row);
        account_frequency.extend(&explanation.account_frequency);

        let reasons = explanation.contributions;
        let total: f32 = reasons.iter().map(|(_, share)| share.max(0.0)).sum();
        for (column, share) in reasons.into_iter().filter(|&(_, share)| share > 0.0 && total > 0.0)
        {
            *shares.entry(column).or_default() += share / total;
        }
    }

    let sum: f32 = shares.values().sum();
    let mut sorted: Vec<(usize, f32)> = shares.into_iter().collect();
    sort_contributions(&mut sorted);

    let describe = |(column, share): (usize, f32)| {
        let mut entry = contribution(models, block, row, column, share / sum, labels);
        // The account's own frequency is more informative than the global one.
        entry.frequency = account_frequency.get(&column).copied().or(entry.frequency);
        entry
    };
    sorted.into_iter().take(MAX_CONTRIBUTIONS).map(describe).collect()
}

/// Describes one encoded column. The numeric columns come first and have a value and a baseline.
/// The categories follow and have a frequency, and their text is in `labels`.
fn contribution(
    models: &ClassModels,
    block: &Block,
    row: usize,
    column: usize,
    share: f32,
    labels: &[Text],
) -> Contribution {
    let category = column.checked_sub(block.schema.numeric.len());
    // Adding 0 turns -0, which is the entropy of a one-letter text, into 0.
    let value = category.is_none().then(|| block.raw[(row, column)] + 0.0);
    let label = category.and_then(|index| labels.get(index)).map_or("?", |label| truncate(label));

    Contribution {
        feature: block.schema.column(column).into(),
        share,
        observed: value.map_or_else(|| label.into(), |value| value.to_string().into()),
        value,
        baseline: value.map(|_| models.encoder.baseline(column).map(|percentile| percentile + 0.0)),
        frequency: category
            .map(|index| models.encoder.frequency(index, block.categories[(row, index)])),
    }
}

/// Builds a one-row block from stored inputs.
pub fn replay_block(bundle: &Bundle, class: EventClass, replay: &Replay) -> Result<Block, Error> {
    let models = bundle.classes.get(&class).ok_or(Error::NoModels(class))?;
    let schema = Arc::clone(&models.schema);
    let got = replay.numeric.len() + replay.categories.len();
    let wrong_shape = |_| Error::Shape { expected: schema.width(), got };
    let raw = Array2::from_shape_vec((1, schema.numeric.len()), replay.numeric.clone())
        .map_err(wrong_shape)?;

    let mut categories = replay.categories.clone();
    // A logon that an analyst labelled is scored again by later bundles. Either side may come from
    // a schema without the last column, the account's habits, so it is dropped or filled with 0.
    let without_habits = schema.categories.iter().filter(|column| column.name != HABITS).count();
    if class == EventClass::Authentication
        && (without_habits..=without_habits + 1).contains(&categories.len())
    {
        categories.resize(schema.categories.len(), 0);
    }
    let categories =
        Array2::from_shape_vec((1, schema.categories.len()), categories).map_err(wrong_shape)?;

    let mut history = History::default();
    for &token in &replay.history {
        history.push(token);
    }

    // No score depends on the entity or the time, so they are placeholders.
    Ok(Block {
        encoded: models.encoder.encode(raw.view(), categories.view()),
        schema,
        raw,
        categories,
        entity: vec![EntityId(0)],
        token: vec![replay.token],
        history: vec![history],
        time: vec![Timestamp::default()],
    })
}

/// Re-scores stored inputs. Returns each detector's score and the hash of the inputs.
pub fn rescore(
    bundle: &Bundle,
    class: EventClass,
    replay: &Replay,
) -> Result<(Vec<(DetectorKind, RowScore)>, u64), Error> {
    let block = replay_block(bundle, class, replay)?;
    let models = bundle.classes.get(&class).ok_or(Error::NoModels(class))?;

    let mut scores = Vec::new();
    for kind in detectors_for(class) {
        if let Some((model, _)) = models.model(kind) {
            let mut out = Vec::new();
            Arc::clone(model).scorer().score(&block, &mut out)?;
            if let Some(&score) = out.first() {
                scores.push((kind, score));
            }
        }
    }
    Ok((scores, inputs_hash(&block, 0)))
}
