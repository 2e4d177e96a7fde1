//! Computes the effect of a label on scores and thresholds, for display when it is applied.

use crate::recorder::find_bundle;
use actors::ports;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::detector::RowScore;
use detection::dossier::decide;
use detection::ensemble::thresholds;
use detection::explain::rescore;
use detection::labels::{apply_labels, has_feedback};
use domain::{DetectorKind, EventClass, Label};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use store::Store;

/// One verdict of a finding. Each pair holds the value without labels, then with all of them.
#[derive(Clone, Debug, PartialEq)]
pub struct LabelEffect {
    pub summary: String,
    pub class: EventClass,
    /// The ensemble's score and whether it raises an alert.
    pub ensemble: [Option<(f32, bool)>; 2],
    pub bayes: [Option<f32>; 2],
    /// The raw tail score that two voters must reach.
    pub threshold: [f32; 2],
}

/// Rescores a label's examples without labels and with `all`, if their original bundles are stored.
pub fn label_effects(
    store: &Store,
    label: &Label,
    all: &[Label],
    budget: &Budget,
) -> Result<Vec<LabelEffect>, Error> {
    let mut bundles: BTreeMap<u64, Option<[Bundle; 2]>> = BTreeMap::new();
    let mut effects = Vec::new();
    for example in &label.examples {
        let id = example.verdict.bundle;
        if let Entry::Vacant(entry) = bundles.entry(id) {
            entry.insert(bundle_pair(store, id, all)?);
        }
        let Some(Some(pair)) = bundles.get(&id) else { continue };
        let [Some(without), Some(with)] = pair.each_ref().map(|b| b.classes.get(&example.class))
        else {
            continue;
        };
        let ensemble = |bundle| -> Result<_, Error> {
            let decision = decide(bundle, example.class, &example.replay, budget)?;
            Ok(decision.map(|a| (a.score, a.flagged)))
        };
        let bayes = |bundle| -> Result<_, Error> {
            let (scores, _) = rescore(bundle, example.class, &example.replay)?;
            let score = scores.iter().find(|s| s.0 == DetectorKind::Bayes);
            Ok(score.and_then(|(_, s)| if let RowScore::Score(s) = s { Some(*s) } else { None }))
        };
        effects.push(LabelEffect {
            summary: example.summary.clone(),
            class: example.class,
            ensemble: [ensemble(&pair[0])?, ensemble(&pair[1])?],
            bayes: [bayes(&pair[0])?, bayes(&pair[1])?],
            threshold: [thresholds(without, budget).0, thresholds(with, budget).0],
        });
    }
    Ok(effects)
}

/// Returns a bundle as trained and with the labels applied.
fn bundle_pair(store: &Store, id: u64, labels: &[Label]) -> Result<Option<[Bundle; 2]>, Error> {
    let Some(mut bundle) = find_bundle(store, id)? else { return Ok(None) };
    if has_feedback(&bundle) {
        let Some(trained) = base_bundle(store, &bundle)? else { return Ok(None) };
        bundle = trained;
    }
    let labelled = apply_labels(&bundle, labels)?.unwrap_or_else(|| bundle.clone());
    Ok(Some([bundle, labelled]))
}

/// Finds the trained bundle from which `labelled` was derived.
fn base_bundle(store: &Store, labelled: &Bundle) -> Result<Option<Bundle>, Error> {
    let view = store.view()?;
    for entry in view.bundles()?.iter().rev() {
        let Some(bytes) = view.blob(entry.hash)? else { continue };
        let Ok(bundle) = Bundle::decode(&bytes) else { continue };
        let same = (bundle.version, bundle.seed, &bundle.created_from)
            == (labelled.version, labelled.seed, &labelled.created_from)
            && bundle.classes.iter().all(|(class, models)| {
                labelled.classes.get(class).is_some_and(|t| t.encoder == models.encoder)
            });
        if same && !has_feedback(&bundle) {
            return Ok(Some(bundle));
        }
    }
    Ok(None)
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
}
