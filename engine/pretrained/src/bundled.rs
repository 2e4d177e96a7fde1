//! The part of a model bundle that holds the pretrained models, and the labels that adjust them.

use crate::Error;
use crate::destinations::{DestinationInputs, DestinationModel};
use crate::labels::{Labelled, read};
use crate::processes::{ProcessModel, TreeInputs};
use domain::{DetectorKind, Label, codec};
use models::bundle::Bundle;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const FORMAT: u8 = 1;

/// The part of the analysts' labels that concerns the pretrained models.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LabelledInputs {
    destinations: Vec<Labelled<DestinationInputs>>,
    trees: Vec<Labelled<TreeInputs>>,
}

impl LabelledInputs {
    /// The result does not depend on the order of `labels`, so all nodes derive the same models.
    pub fn new<'a>(labels: impl IntoIterator<Item = &'a Label>) -> Self {
        let mut labels: Vec<&Label> = labels.into_iter().collect();
        labels.sort_by_key(|label| label.finding);

        Self {
            destinations: read(&labels, DetectorKind::Destinations, DestinationInputs::from_replay),
            trees: read(&labels, DetectorKind::ProcessTrees, TreeInputs::from_replay),
        }
    }
}

/// The parameters of both models.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PretrainedModels {
    pub destinations: DestinationModel,
    pub processes: ProcessModel,
}

impl PretrainedModels {
    /// Returns the models of this release.
    pub fn built_in() -> Result<Self, Error> {
        Self::with_process_weights(built_in::process_weights())
    }

    /// Returns the built-in models, with the weights that [`crate::processes::train`] has written.
    pub fn with_process_weights(weights: &str) -> Result<Self, Error> {
        let processes = ProcessModel::parse(weights)?;
        Ok(Self { destinations: DestinationModel::default(), processes })
    }

    /// Returns the models in a bundle, if it has any.
    pub fn from_bundle(bundle: &Bundle) -> Result<Option<Self>, Error> {
        let Some(bytes) = &bundle.pretrained else { return Ok(None) };
        let models: Self = codec::decode(FORMAT, bytes)?;

        if !models.destinations.is_valid() || !models.processes.is_valid() {
            return Err(Error::Invalid);
        }
        Ok(Some(models))
    }

    /// Stores the models in `bundle`, in place of any others. The bundle's hash is recomputed.
    pub fn add_to(&self, bundle: Bundle) -> Result<Bundle, Error> {
        Ok(bundle.with_pretrained(Some(codec::encode(FORMAT, self)?.into()))?)
    }

    #[must_use]
    pub fn with_labels(mut self, labels: &LabelledInputs) -> Self {
        self.destinations.learn(&labels.destinations);
        self.processes.learn(&labels.trees);
        self
    }
}

/// The models in use, with the bundle that holds only them. A verdict refers to that bundle.
#[derive(Debug)]
pub struct BundledModels {
    pub models: PretrainedModels,
    pub bundle: std::sync::Arc<Bundle>,
}

impl BundledModels {
    /// Applies `labels` to the models of the `active` bundle, or else to the built-in ones.
    pub fn new(active: Option<&Bundle>, labels: &LabelledInputs) -> Result<Self, Error> {
        let own = active.map(PretrainedModels::from_bundle).transpose()?.flatten();
        let models = own.map_or_else(PretrainedModels::built_in, Ok)?.with_labels(labels);

        let empty = Bundle::new(1, 0, "destinations and process trees", BTreeMap::new())?;
        let bundle = models.add_to(empty)?.into();
        Ok(Self { models, bundle })
    }
}
