//! Supplies a node's detection with the models that are turned off in its region.

use actors::detection::provider::ValueProvider;
use cluster::member::ControlLogReader;
use coordination::features::Feature;
use coordination::model_switch::disabled_models;
use domain::DetectorKind;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Reads the flags for each batch, so that they apply as soon as they are replicated.
pub struct DisabledModels {
    pub view: ControlLogReader,
    pub region: String,
}

impl ValueProvider<BTreeSet<DetectorKind>> for DisabledModels {
    fn current(&self) -> Arc<BTreeSet<DetectorKind>> {
        let disabled = self.view.read(|log| {
            let mut disabled = disabled_models(log.settings().flags(), &self.region);
            // An older member could not read their verdicts.
            if !log.supports(Feature::PretrainedModels) {
                disabled.extend(DetectorKind::PRETRAINED);
            }
            disabled
        });
        Arc::new(disabled.unwrap_or_default())
    }
}
