//! Applies analyst labels to a bundle immediately, without retraining.
//!
//! A false positive is an observed benign row. The Bayes density absorbs it, and its class's
//! thresholds rise slightly, because such scores are less rare than estimated. A true positive that
//! the voters flagged limits this: a false positive that scores at least as high moves no
//! threshold. Labels are always applied to the bundle as trained, so they can be changed or
//! removed. Similar rows are not suppressed, so a false positive far above the threshold is
//! reported again.

use crate::dossier::tails;
use crate::explain::{self, replay_block};
use domain::{Classification, DetectorKind, EventClass, Example, Label};
use models::bundle::{Bundle, CalibratedModel, ClassModels};
use models::detector::{self, Model};
use models::detectors::bayes::Bayes;
use std::sync::Arc;

/// Name of the Bayes metric that counts the absorbed feedback rows.
const FEEDBACK_METRIC: &str = "taught";

/// An error from applying labels to a bundle.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot apply a labelled event: {0}")]
    Model(#[from] detector::Error),
    #[error(transparent)]
    Bundle(#[from] models::bundle::Error),
    #[error("cannot apply a labelled event: {0}")]
    Row(#[from] explain::Error),
}

/// Returns `true` if `bundle` was produced by [`apply_labels`].
pub fn has_feedback(bundle: &Bundle) -> bool {
    let mut metrics =
        bundle.classes.values().filter_map(|models| models.metrics.get(&DetectorKind::Bayes));
    metrics.any(|metrics| metrics.contains_key(FEEDBACK_METRIC))
}

/// Returns `bundle` updated with `labels`, or `None` if they change nothing. Rows whose class or
/// schema has no models are ignored.
pub fn apply_labels(bundle: &Bundle, labels: &[Label]) -> Result<Option<Bundle>, Error> {
    let mut classes = bundle.classes.clone();
    for (&class, models) in &mut classes {
        let benign = labelled_examples(bundle, class, labels, Classification::FalsePositive);
        if !benign.is_empty() {
            absorb(bundle, class, models, &benign)?;
        }
    }

    let rebuild = |classes| {
        Bundle::new(bundle.version, bundle.seed, &*bundle.created_from, classes)?
            .with_parts_of(bundle)
    };
    let absorbed = rebuild(classes.clone())?;
    if absorbed.hash == bundle.hash {
        return Ok(None);
    }

    // The thresholds move by the scores that the updated models give to the labelled rows.
    for (&class, models) in &mut classes {
        let tails_of = |examples: Vec<&Example>| {
            let tails =
                examples.into_iter().map(|example| tails(&absorbed, class, &example.replay));
            tails.collect::<Result<Vec<_>, _>>()
        };
        let benign =
            tails_of(labelled_examples(&absorbed, class, labels, Classification::FalsePositive))?;
        let mut attacks = labelled_examples(&absorbed, class, labels, Classification::TruePositive);
        attacks.retain(|example| is_flagged_by_voters(example));
        models.ensemble = models.ensemble.with_feedback(&benign, &tails_of(attacks)?);
    }
    Ok(Some(rebuild(classes)?))
}

/// Returns the examples of `class` with the given classification that match the bundle's schema.
fn labelled_examples<'a>(
    bundle: &Bundle,
    class: EventClass,
    labels: &'a [Label],
    classification: Classification,
) -> Vec<&'a Example> {
    let labels = labels.iter().filter(|label| label.classification == classification);
    let examples =
        labels.flat_map(|label| &label.examples).filter(|example| example.has_inputs_of(class));
    examples.filter(|example| replay_block(bundle, class, &example.replay).is_ok()).collect()
}

/// Returns `true` if at least two voters flagged the example.
fn is_flagged_by_voters(example: &Example) -> bool {
    example.verdict.votes.iter().filter(|vote| vote.ballot.is_flagged()).count() > 1
}

/// Adds `benign` rows to the class's Bayes model. A bundle tests its models against the recorded
/// scores of some `reference` rows, so those scores are updated too.
fn absorb(
    bundle: &Bundle,
    class: EventClass,
    models: &mut ClassModels,
    benign: &[&Example],
) -> Result<(), Error> {
    let Some(CalibratedModel { model, .. }) =
        models.models.iter_mut().find(|entry| entry.kind == DetectorKind::Bayes)
    else {
        return Ok(());
    };

    // The round trip turns the shared trait object into an owned `Bayes`.
    let mut bayes = Bayes::decode(&model.encode()?)?;
    for example in benign {
        // A decay of 1 keeps the full weight of the training rows.
        bayes = bayes.absorb(&replay_block(bundle, class, &example.replay)?, 1.0)?;
    }
    let bayes: Arc<dyn Model> = Arc::new(bayes);
    *model = Arc::clone(&bayes);

    models.reference.update_expected(
        DetectorKind::Bayes,
        &models.schema,
        &models.encoder,
        &bayes,
    )?;
    let metrics = models.metrics.entry(DetectorKind::Bayes).or_default();
    metrics.insert(FEEDBACK_METRIC.into(), benign.len() as f64);
    Ok(())
}
