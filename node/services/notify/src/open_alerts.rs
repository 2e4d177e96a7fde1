//! Ends the alerts whose condition no longer holds, so that pagers and tickets are resolved.

use crate::alerts::Alert;
use domain::Timestamp;
use std::collections::BTreeMap;

/// The time for which a channel that is down can still receive the end of an alert, in seconds.
const RETENTION_SECS: f64 = 7.0 * 86_400.0;

/// The current and the recently ended alerts of one kind.
pub struct OpenAlerts(BTreeMap<String, Alert>);

impl OpenAlerts {
    /// Returns the start of an alert's occurrence, if it is open.
    pub fn since(&self, name: &str) -> Option<Timestamp> {
        self.0.get(name).filter(|alert| alert.ended.is_none()).map(|alert| alert.since)
    }

    pub fn open_count(&self) -> usize {
        self.0.values().filter(|alert| alert.ended.is_none()).count()
    }

    /// Replaces the current alerts, and returns them together with the ended ones.
    pub fn update(self, current: Vec<Alert>, now: Timestamp) -> Vec<Alert> {
        let mut alerts = Self::from_iter(current).0;
        for (name, known) in self.0 {
            if known.ended.is_none_or(|at| now.since(at) < RETENTION_SECS) {
                alerts.entry(name).or_insert_with(|| end(known, now));
            }
        }
        alerts.into_values().collect()
    }
}

impl FromIterator<Alert> for OpenAlerts {
    fn from_iter<I: IntoIterator<Item = Alert>>(alerts: I) -> Self {
        Self(alerts.into_iter().map(|alert| (alert.name.clone(), alert)).collect())
    }
}

/// Returns the alert as it is sent once it has ended.
fn end(mut alert: Alert, at: Timestamp) -> Alert {
    if alert.ended.is_none() {
        // For example, `forecast.critical` becomes `forecast.ended`.
        let event_type = &mut alert.event.kind;
        let group = event_type.split('.').next().unwrap_or_default();
        *event_type = format!("{group}.ended");
        alert.ended = Some(at);
        alert.title = format!("Resolved: {}", alert.title);
        alert.facts.retain(|(name, _)| *name != "Recommended action");
    }
    alert
}
