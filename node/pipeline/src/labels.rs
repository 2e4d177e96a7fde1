//! Computes the effect of a label on scores and thresholds, for display when it is applied.

use crate::recorder::find_bundle;
use actors::ports::Error as KeeperError;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::detector::RowScore;
use detection::dossier::answer;
use detection::ensemble::thresholds;
use detection::explain::rescore;
use detection::labels::{is_taught, teach};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use store::Store;
use threat::{DetectorKind, EventClass, Label};

/// One verdict of a finding, scored without labels and with all of them. Each pair is in that
/// order.
#[derive(Clone, Debug, PartialEq)]
pub struct Change {
    /// A one-line summary of the event.
    pub summary: String,
    pub class: EventClass,
    /// The ensemble's score and whether it raises an alert.
    pub judged: [Option<(f32, bool)>; 2],
    /// The Bayes detector's score.
    pub bayes: [Option<f32>; 2],
    /// The raw tail score that two voters must reach.
    pub threshold: [f32; 2],
}

/// Rescores a label's examples with their original bundles, without labels and with `all` labels.
/// Skips examples whose bundle is absent.
///
/// # Errors
/// Fails if the store fails or the labels cannot be applied to a bundle.
pub fn changes(
    store: &Store,
    label: &Label,
    all: &[Label],
    budget: &Budget,
) -> Result<Vec<Change>, Error> {
    let mut bundles: BTreeMap<u64, Option<[Bundle; 2]>> = BTreeMap::new();
    let mut changes = Vec::new();
    for example in &label.examples {
        let id = example.verdict.bundle;
        if let Entry::Vacant(entry) = bundles.entry(id) {
            entry.insert(pair(store, id, all)?);
        }
        let Some(Some(pair)) = bundles.get(&id) else { continue };
        let [Some(without), Some(with)] = pair.each_ref().map(|b| b.classes.get(&example.class))
        else {
            continue;
        };
        let judged = |bundle| -> Result<_, Error> {
            let answer = answer(bundle, example.class, &example.replay, budget)?;
            Ok(answer.map(|a| (a.score, a.threat)))
        };
        let bayes = |bundle| -> Result<_, Error> {
            let (scores, _) = rescore(bundle, example.class, &example.replay)?;
            let score = scores.iter().find(|s| s.0 == DetectorKind::Bayes);
            Ok(score.and_then(|(_, s)| if let RowScore::Score(s) = s { Some(*s) } else { None }))
        };
        changes.push(Change {
            summary: example.summary.clone(),
            class: example.class,
            judged: [judged(&pair[0])?, judged(&pair[1])?],
            bayes: [bayes(&pair[0])?, bayes(&pair[1])?],
            threshold: [thresholds(without, budget).0, thresholds(with, budget).0],
        });
    }
    Ok(changes)
}

/// Returns a bundle as trained and with the labels applied.
fn pair(store: &Store, id: u64, labels: &[Label]) -> Result<Option<[Bundle; 2]>, Error> {
    let Some(mut bundle) = find_bundle(store, id)? else { return Ok(None) };
    if is_taught(&bundle) {
        let Some(trained) = trained(store, &bundle)? else { return Ok(None) };
        bundle = trained;
    }
    let taught = teach(&bundle, labels)?.unwrap_or_else(|| bundle.clone());
    Ok(Some([bundle, taught]))
}

/// Finds the trained bundle from which `labelled` was derived.
fn trained(store: &Store, taught: &Bundle) -> Result<Option<Bundle>, Error> {
    let view = store.view()?;
    for entry in view.bundles()?.iter().rev() {
        let Some(bytes) = view.blob(entry.hash)? else { continue };
        let Ok(bundle) = Bundle::decode(&bytes) else { continue };
        let same = (bundle.version, bundle.seed, &bundle.created_from)
            == (taught.version, taught.seed, &taught.created_from)
            && bundle.classes.iter().all(|(class, models)| {
                taught.classes.get(class).is_some_and(|t| t.encoder == models.encoder)
            });
        if same && !is_taught(&bundle) {
            return Ok(Some(bundle));
        }
    }
    Ok(None)
}

/// A failure to compute the effect of a label.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The store failed.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// A stored bundle failed its checks.
    #[error(transparent)]
    Bundle(#[from] KeeperError),
    /// The labels could not be applied to a bundle.
    #[error(transparent)]
    Teach(#[from] detection::labels::Error),
    /// A row does not match its bundle.
    #[error(transparent)]
    Row(#[from] detection::explain::Error),
}
