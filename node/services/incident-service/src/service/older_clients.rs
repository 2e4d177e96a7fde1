//! Tells the clients of 0.2.0 from those of 0.3.0, which ask for a history in the same way but
//! cannot decode the same activities.
//!
//! Neither names its release. Both list the incidents first, and only 0.2.0 uses the plain format.

use crate::message::IncidentRequest;
use coordination::control_log::features::{Feature, FeatureLevel};
use domain::{Text, lock};
use std::collections::BTreeSet;
use std::sync::Mutex;

/// The operators whose latest list was in the plain format. Each needs a certificate, so they are
/// few.
#[derive(Default)]
pub(super) struct OlderClients(Mutex<BTreeSet<Text>>);

impl OlderClients {
    pub fn observe(&self, operator: &Text, request: &IncidentRequest) {
        match request {
            IncidentRequest::List { .. } => _ = lock(&self.0).insert(operator.clone()),
            IncidentRequest::AnnotatedList { .. } => _ = lock(&self.0).remove(operator),
            _ => {}
        }
    }

    /// Returns the feature level of a caller that has sent [`IncidentRequest::History`].
    pub fn level(&self, operator: Option<&Text>) -> FeatureLevel {
        let is_plain = operator.is_some_and(|name| lock(&self.0).contains(name));
        let newest = if is_plain { Feature::Incidents } else { Feature::Investigations };
        newest.level()
    }
}
