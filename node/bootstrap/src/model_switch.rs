//! Supplies a node's detection with the models that are turned off in its region.

use actors::detection::provider::ValueProvider;
use cluster::member::ControlLogReader;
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
        let disabled = self.view.read(|log| disabled_models(log.settings().flags(), &self.region));
        Arc::new(disabled.unwrap_or_default())
    }
}
