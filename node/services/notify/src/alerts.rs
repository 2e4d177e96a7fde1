//! Conditions other than attacks that channels are notified of when they begin and end.

use domain::entity::Entity;
use domain::{FindingClass, FindingId, Severity, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The subject of an alert.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AlertKind {
    /// A log source has paused for much longer than usual.
    SilentSource,
    /// Unusually many events, attacks or findings are forecast for a period.
    CriticalWindow,
    /// The deadline for handling an incident is at risk.
    ResponseTarget,
    /// A response waits for an approval, and no person who started it expects that.
    HeldResponse,
    /// An integration has failed its check.
    Integration,
    /// An API key or a certificate expires soon.
    ExpiringKey,
    /// Events wait, and get no verdicts.
    StalledAnalysis,
}

impl AlertKind {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::SilentSource => "source",
            Self::CriticalWindow => "forecast",
            Self::ResponseTarget => "response_target",
            Self::HeldResponse => "approval",
            Self::Integration => "integration",
            Self::ExpiringKey => "key",
            Self::StalledAnalysis => "analysis",
        }
    }

    /// Returns the title of a summary, without its count.
    pub(crate) const fn summary_title(self) -> &'static str {
        match self {
            Self::SilentSource => "more log sources are silent",
            Self::CriticalWindow => "more critical windows are forecast",
            Self::ResponseTarget => "more response targets are at risk",
            Self::HeldResponse => "more responses wait for approval",
            Self::Integration => "more integrations have failed their checks",
            Self::ExpiringKey => "more API keys expire soon",
            Self::StalledAnalysis => "more stalls hold up the analysis",
        }
    }

    /// Returns the console's page with the details.
    pub(crate) const fn page(self) -> &'static str {
        match self {
            Self::SilentSource => "Sources",
            Self::CriticalWindow => "Forecast",
            Self::ResponseTarget => "Incidents",
            Self::HeldResponse => "Responses",
            Self::Integration | Self::ExpiringKey | Self::StalledAnalysis => "Overview",
        }
    }
}

/// The latest occurrence of a condition. All text is printable.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Alert {
    pub kind: AlertKind,
    /// Identifies the condition on all nodes.
    pub name: String,
    pub severity: Severity,
    /// Identifies the occurrence. A later one is notified again.
    pub since: Timestamp,
    /// The time that is reported as its beginning.
    pub began: Timestamp,
    pub ended: Option<Timestamp>,
    pub title: String,
    pub advice: String,
    /// Not stored, because an alert that is still open gets them again after a restart.
    #[serde(skip)]
    pub facts: Vec<(&'static str, String)>,
    pub event: WebhookEvent,
    /// The incident of which it is a reminder, and whose ticket it updates.
    pub incident: Option<incidents::IncidentId>,
}

/// The form in which a webhook receives an alert.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookEvent {
    /// The type to which receivers subscribe, such as `forecast.critical`.
    pub kind: String,
    pub data: Value,
}

impl Alert {
    /// Calls `edit` with each text that may contain the name of a person or a host.
    pub(crate) fn edit_texts(&mut self, mut edit: impl FnMut(&mut String)) {
        edit(&mut self.title);
        self.facts.iter_mut().for_each(|(_, text)| edit(text));

        let mut values = vec![&mut self.event.data];
        while let Some(value) = values.pop() {
            match value {
                Value::String(text) => edit(text),
                Value::Array(items) => values.extend(items),
                Value::Object(fields) => values.extend(fields.values_mut()),
                _ => {}
            }
        }
    }

    pub(crate) fn entity(&self) -> Entity {
        Entity::Source(self.name.as_str().into())
    }

    /// Returns the alert's key in the delivery state, which is keyed by finding ID. The kind takes
    /// the place of a finding's hour, with a value that no real hour has.
    pub(crate) fn key(&self) -> FindingId {
        FindingId::new(&self.entity(), FindingClass::Anomaly, i64::MIN + self.kind as i64)
    }
}
