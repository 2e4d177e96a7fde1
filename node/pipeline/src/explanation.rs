//! Explains a finding's stored verdicts, using the models that produced them.
//!
//! An example's `replay` lets it be scored again.

use crate::recorder::find_bundle;
use actors::ports;
use detection::dossier::{Dossier, Verification, dossier, verify};
use domain::{EventClass, Example, FindingId};
use entities::row::Row;
use entities::{Snapshot, explain as windows};
use models::bundle::Bundle;
use models::calibration::Budget;
use pretrained::PretrainedModels;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use store::Store;
use utoipa::ToSchema;

/// The budget that applies if the one of the verdicts is unknown.
pub const DEFAULT_BUDGET: Budget = Budget::PerMillion(10.0);

/// A verdict with its explanation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExplainedVerdict {
    pub example: Example,
    pub models: ModelExplanation,
}

/// The models' explanation of a verdict.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ModelExplanation {
    /// No models existed yet, so the rules decided.
    Learning,
    /// The model bundle has been deleted.
    Gone,
    /// The bundle has no models for this event class.
    OtherClass,
    Decided {
        /// The decision paths, nearest benign events and smallest counterfactual found.
        dossier: Box<Dossier>,
        verified: Option<Verification>,
    },
}

impl ExplainedVerdict {
    /// Returns whether verification, if requested, succeeded.
    pub fn is_verified(&self) -> bool {
        match &self.models {
            ModelExplanation::Learning | ModelExplanation::OtherClass => true,
            ModelExplanation::Gone => false,
            ModelExplanation::Decided { verified, .. } => {
                verified.as_ref().is_none_or(Verification::is_exact)
            }
        }
    }
}

/// Options for [`explain`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ExplainOptions {
    /// The alert budget, which sets the threshold that a counterfactual's score must fall below.
    /// Without one, a node uses its configured budget, and a local store [`DEFAULT_BUDGET`].
    pub budget: Option<Budget>,
    /// Whether to rescore the verdicts and compare the results bit for bit.
    pub verify: bool,
}

pub fn explain(
    store: &Store,
    id: FindingId,
    options: &ExplainOptions,
) -> Result<Vec<ExplainedVerdict>, Error> {
    // Cache the bundles: a finding uses few, and each is slow to load.
    let mut bundles = BTreeMap::new();
    let mut explained = Vec::new();
    for example in store.view()?.examples(id)? {
        let bundle_id = example.verdict.bundle;
        // A verdict from before the first models has the bundle ID 0.
        if bundle_id != 0 && !bundles.contains_key(&bundle_id) {
            bundles.insert(bundle_id, find_bundle(store, bundle_id)?);
        }

        let models = match bundles.get(&bundle_id) {
            None => ModelExplanation::Learning,
            Some(None) => ModelExplanation::Gone,
            Some(Some(bundle)) => explain_example(bundle, &example, options)?,
        };
        explained.push(ExplainedVerdict { example, models });
    }
    Ok(explained)
}

fn explain_example(
    bundle: &Bundle,
    example: &Example,
    options: &ExplainOptions,
) -> Result<ModelExplanation, Error> {
    let Example { verdict, class, replay, .. } = example;
    if verdict.pretrained_detector().is_some() {
        let models = PretrainedModels::from_bundle(bundle)?;
        let Some(rescored) =
            models.and_then(|models| pretrained::explain::rescore(&models, example))
        else {
            return Ok(ModelExplanation::Gone);
        };
        let dossier = Box::new(pretrained::explain::dossier(example, rescored));
        let verified = options.verify.then(|| pretrained::explain::verify(example, rescored));
        return Ok(ModelExplanation::Decided { dossier, verified });
    }

    // A verdict on an entity's activity over a time window comes from separate models.
    if *class == EventClass::Window {
        let (Some(snapshot), Some(row)) =
            (Snapshot::from_bundle(bundle)?, Row::from_replay(replay))
        else {
            return Ok(ModelExplanation::Gone);
        };
        let dossier = Box::new(windows::dossier(&row));
        let verified = options.verify.then(|| windows::verify(&snapshot.models, &row, verdict));
        return Ok(ModelExplanation::Decided { dossier, verified });
    }

    if !bundle.classes.contains_key(class) {
        return Ok(ModelExplanation::OtherClass);
    }
    let budget = options.budget.unwrap_or(DEFAULT_BUDGET);
    let dossier = Box::new(dossier(bundle, *class, replay, &budget)?);
    let verified = options.verify.then(|| verify(bundle, *class, verdict, replay)).transpose()?;
    Ok(ModelExplanation::Decided { dossier, verified })
}

/// A failure to explain a finding.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Store(#[from] store::Error),
    #[error(transparent)]
    Bundle(#[from] ports::Error),
    #[error(transparent)]
    Row(#[from] detection::explain::Error),
    #[error(transparent)]
    Windows(#[from] entities::Error),
    #[error(transparent)]
    Pretrained(#[from] pretrained::Error),
}
