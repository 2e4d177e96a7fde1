//! Computes the effect of a label on scores and thresholds, for display when it is applied.
//!
//! An example's `replay` lets another bundle score it. Applying labels to a trained bundle derives
//! a new one, which is said to have *feedback*.
//!
//! The thresholds follow from the budget.

use crate::recorder::find_bundle;
use actors::ports;
use detection::dossier::decide;
use detection::ensemble::thresholds;
use detection::explain::rescore;
use detection::labels::{apply_labels, has_feedback};
use domain::{DetectorKind, EventClass, Example, Label};
use models::bundle::Bundle;
use models::calibration::Budget;
use models::detector::RowScore;
use pretrained::{LabelledInputs, PretrainedModels};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use store::Store;

/// A value from the models as they were trained, and after all labels have been applied.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Comparison<T> {
    pub before: T,
    pub after: T,
}

/// The combined result of the detectors for one event.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct EnsembleResult {
    pub score: f32,
    pub is_flagged: bool,
}

/// The effect of the labels on one verdict of a finding.
#[derive(Clone, Debug, PartialEq)]
pub struct LabelEffect {
    pub summary: String,
    pub class: EventClass,
    /// The score of the ensemble or the pretrained model, and whether it raises an alert.
    pub ensemble: Comparison<Option<EnsembleResult>>,
    /// The score of the Bayes detector alone.
    pub bayes: Comparison<Option<f32>>,
    /// The raw tail score that two voters must reach. A pretrained model has none.
    pub threshold: Option<Comparison<f32>>,
}

/// A bundle as trained and with the labels applied.
struct BundlePair {
    trained: Bundle,
    labelled: Bundle,
}

/// Rescores a label's examples without labels and with `all`, if their original bundles are stored.
pub fn label_effects(
    store: &Store,
    label: &Label,
    all: &[Label],
    budget: &Budget,
) -> Result<Vec<LabelEffect>, Error> {
    let mut bundles: BTreeMap<u64, Option<BundlePair>> = BTreeMap::new();
    let mut effects = Vec::new();
    for example in &label.examples {
        if example.verdict.pretrained_detector().is_some() {
            effects.extend(pretrained_effect(store, example, all)?);
            continue;
        }

        let id = example.verdict.bundle;
        if let Entry::Vacant(entry) = bundles.entry(id) {
            entry.insert(bundle_pair(store, id, all)?);
        }
        let Some(Some(BundlePair { trained, labelled })) = bundles.get(&id) else { continue };
        let Some(without) = trained.classes.get(&example.class) else { continue };
        let Some(with) = labelled.classes.get(&example.class) else { continue };

        let ensemble = |bundle| -> Result<_, Error> {
            let decision = decide(bundle, example.class, &example.replay, budget)?;
            Ok(decision.map(|decision| EnsembleResult {
                score: decision.score,
                is_flagged: decision.flagged,
            }))
        };
        effects.push(LabelEffect {
            summary: example.summary.clone(),
            class: example.class,
            ensemble: Comparison { before: ensemble(trained)?, after: ensemble(labelled)? },
            bayes: Comparison {
                before: bayes_score(trained, example)?,
                after: bayes_score(labelled, example)?,
            },
            threshold: Some(Comparison {
                before: thresholds(without, budget).raw,
                after: thresholds(with, budget).raw,
            }),
        });
    }
    Ok(effects)
}

/// Rescores the alert of a pretrained model with the models that raised it, and with `all` labels.
fn pretrained_effect(
    store: &Store,
    example: &Example,
    all: &[Label],
) -> Result<Option<LabelEffect>, Error> {
    let Some(bundle) = find_bundle(store, example.verdict.bundle)? else { return Ok(None) };
    let Some(models) = PretrainedModels::from_bundle(&bundle)? else { return Ok(None) };
    let result = |models: &PretrainedModels| {
        let rescored = pretrained::explain::rescore(models, example)?;
        Some(EnsembleResult { score: rescored.score, is_flagged: rescored.is_reported })
    };

    let before = result(&models);
    let after = result(&models.with_labels(&LabelledInputs::new(all)));
    Ok(Some(LabelEffect {
        summary: example.summary.clone(),
        class: example.class,
        ensemble: Comparison { before, after },
        bayes: Comparison { before: None, after: None },
        threshold: None,
    }))
}

fn bayes_score(bundle: &Bundle, example: &Example) -> Result<Option<f32>, Error> {
    let (scores, _) = rescore(bundle, example.class, &example.replay)?;
    match scores.iter().find(|(kind, _)| *kind == DetectorKind::Bayes) {
        Some((_, RowScore::Score(score))) => Ok(Some(*score)),
        _ => Ok(None),
    }
}

/// Returns both forms of the bundle `id`, or `None` if the trained one is no longer stored.
fn bundle_pair(store: &Store, id: u64, labels: &[Label]) -> Result<Option<BundlePair>, Error> {
    let Some(mut bundle) = find_bundle(store, id)? else { return Ok(None) };
    // A bundle with feedback already has labels applied, so it cannot show the scores without them.
    if has_feedback(&bundle) {
        let Some(trained) = base_bundle(store, &bundle)? else { return Ok(None) };
        bundle = trained;
    }
    let labelled = apply_labels(&bundle, labels)?.unwrap_or_else(|| bundle.clone());
    Ok(Some(BundlePair { trained: bundle, labelled }))
}

/// Finds the trained bundle from which `labelled` was derived.
fn base_bundle(store: &Store, labelled: &Bundle) -> Result<Option<Bundle>, Error> {
    let view = store.view()?;
    for entry in view.bundles()?.iter().rev() {
        let Some(bytes) = view.blob(entry.hash)? else { continue };
        let Ok(bundle) = Bundle::decode(&bytes) else { continue };
        if is_same_training(&bundle, labelled) && !has_feedback(&bundle) {
            return Ok(Some(bundle));
        }
    }
    Ok(None)
}

/// Returns whether two bundles stem from one training run, by the parts that labels do not change.
fn is_same_training(bundle: &Bundle, other: &Bundle) -> bool {
    bundle.version == other.version
        && bundle.seed == other.seed
        && bundle.created_from == other.created_from
        && bundle.classes.iter().all(|(class, models)| {
            other.classes.get(class).is_some_and(|others| others.encoder == models.encoder)
        })
}

/// A failure to compute the effect of a label.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Store(#[from] store::Error),
    #[error(transparent)]
    Bundle(#[from] ports::Error),
    #[error(transparent)]
    ApplyLabels(#[from] detection::labels::Error),
    #[error(transparent)]
    Row(#[from] detection::explain::Error),
    #[error(transparent)]
    Pretrained(#[from] pretrained::Error),
}
