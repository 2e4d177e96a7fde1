//! The node's alerts. They are stored, so that the node can end those whose condition ends while
//! it is down.

use crate::alerts::{Alert, AlertKind};
use crate::notifier::Notifier;
use crate::open_alerts::OpenAlerts;
use domain::{Timestamp, lock};
use std::sync::Arc;

impl Notifier {
    /// Replaces the alerts of one kind. Each channel is sent those that it has not received.
    pub fn set_alerts(&self, kind: AlertKind, new: impl IntoIterator<Item = Alert>) {
        let mut alerts = lock(&self.alerts);
        let others = alerts.iter().filter(|alert| alert.kind != kind).cloned();
        let mut updated: Vec<Alert> = others.chain(new).collect();
        // With a fixed order, an update that changes nothing causes no write.
        updated.sort_by_key(|alert| alert.kind);
        *alerts = updated.into();
    }

    /// Returns the alerts of one kind, including those from before the node's last start.
    pub fn alerts_of(&self, kind: AlertKind) -> OpenAlerts {
        self.alerts().iter().filter(|alert| alert.kind == kind).cloned().collect()
    }

    /// Calls `edit` with the texts of each alert, and with the time at which that alert began.
    pub fn edit_alerts(&self, mut edit: impl FnMut(&mut String, Timestamp)) {
        let mut alerts = lock(&self.alerts);
        for alert in Arc::make_mut(&mut alerts) {
            let began = alert.began;
            alert.edit_texts(|text| edit(text, began));
        }
    }

    pub(super) fn alerts(&self) -> Arc<[Alert]> {
        Arc::clone(&lock(&self.alerts))
    }

    /// Stores the alerts, if they have changed.
    pub(super) async fn save_alerts(self: &Arc<Self>) {
        let mut saved = self.saved_alerts.lock().await;
        let alerts = self.alerts();
        if *saved == alerts {
            return;
        }

        // The alerts of silent sources follow from the table of sources, which has its own file.
        let mut stored = alerts.to_vec();
        stored.retain(|alert| alert.kind != AlertKind::SilentSource);
        if let Err(error) = self.with_store(move |store| store.save_alerts(&stored)).await {
            tracing::warn!(%error, "cannot store the alerts");
        }
        // Even after a failure, so that a full disk does not cause a warning every second.
        *saved = alerts;
    }
}
