//! The part of a model bundle that holds the pretrained models.

use crate::Error;
use crate::destinations::DestinationModel;
use crate::labels::LabelledInputs;
use crate::processes::ProcessModel;
use domain::codec;
use models::bundle::Bundle;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const FORMAT: u8 = 1;

/// The parameters of both models.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PretrainedModels {
    pub destinations: DestinationModel,
    pub processes: ProcessModel,
    /// Whether a user has trained `processes`. Otherwise retraining starts from the built-in model,
    /// so that a bundle does not keep that of an earlier release forever.
    pub(crate) is_custom: bool,
}

impl PretrainedModels {
    /// Returns the models of this release.
    pub fn built_in() -> Result<Self, Error> {
        Ok(Self { is_custom: false, ..Self::with_process_weights(built_in::process_weights())? })
    }

    /// Returns the built-in models, with the weights that [`crate::processes::train`] has written.
    pub fn with_process_weights(weights: &str) -> Result<Self, Error> {
        let processes = ProcessModel::parse(weights)?;
        Ok(Self { destinations: DestinationModel::default(), processes, is_custom: true })
    }

    pub fn from_bundle(bundle: &Bundle) -> Result<Option<Self>, Error> {
        let Some(bytes) = &bundle.pretrained else { return Ok(None) };
        let models: Self = codec::decode(FORMAT, bytes)?;

        if !models.destinations.is_valid() || !models.processes.is_valid() {
            return Err(Error::Invalid);
        }
        Ok(Some(models))
    }

    /// Returns the models that apply with `bundle`: its own, or else the built-in ones.
    pub fn used_with(bundle: Option<&Bundle>) -> Result<Self, Error> {
        let own = bundle.map(Self::from_bundle).transpose()?.flatten();
        own.map_or_else(Self::built_in, Ok)
    }

    /// Stores the models in `bundle`, in place of any others. The bundle's hash is recomputed.
    pub fn add_to(&self, bundle: Bundle) -> Result<Bundle, Error> {
        Ok(bundle.with_pretrained(Some(codec::encode(FORMAT, self)?.into()))?)
    }

    /// Excuses exactly the servers and commands of false positives. Whatever affects others is
    /// left to [`crate::retrain`], because it needs a trial.
    #[must_use]
    pub fn with_labels(mut self, labels: &LabelledInputs) -> Self {
        self.destinations.excuse(&labels.destinations);
        self.processes.excuse(&labels.trees);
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
        let models = PretrainedModels::used_with(active)?.with_labels(labels);

        let empty = Bundle::new(1, 0, "destinations and process trees", BTreeMap::new())?;
        let bundle = models.add_to(empty)?.into();
        Ok(Self { models, bundle })
    }
}
