//! Delivers to PagerDuty through its Events API v2. Each incident is one alert, which is resolved
//! when the incident is closed.

use crate::notices::{IncidentNotice, NoticeReason};
use crate::protocol::{
    ChannelDriver, DeliveryContext, DeliveryStep, HttpRequest, HumanChannel, NotificationChannel,
    single_request,
};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use domain::Severity;
use formatting::{truncate, visible};
use host::address::{EgressPolicy, url_host};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use utoipa::ToSchema;

/// The default endpoint, for accounts outside Europe.
const DEFAULT_URL: &str = "https://events.pagerduty.com/v2/enqueue";

const MAX_SUMMARY_CHARS: usize = 1_024;

/// A PagerDuty service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PagerDutyChannel {
    /// The integration key of the service.
    #[schema(value_type = String)]
    key: Secret,
    /// The events endpoint. Use `https://events.eu.pagerduty.com/v2/enqueue` for accounts in
    /// Europe.
    #[serde(default = "default_url")]
    #[schema(default = "https://events.pagerduty.com/v2/enqueue")]
    url: String,
}

fn default_url() -> String {
    DEFAULT_URL.into()
}

impl PagerDutyChannel {
    pub fn new(key: Secret, url: Option<String>) -> Self {
        Self { key, url: url.unwrap_or_else(default_url) }
    }

    fn body(&self, notice: &IncidentNotice) -> Value {
        // The lead finding is the same in all notices about an incident.
        let key = format!("watchfire-{}", notice.lead);
        if notice.reason == NoticeReason::Closed {
            return json!({
                "routing_key": self.key.expose(), "event_action": "resolve", "dedup_key": key,
            });
        }

        let severity = match notice.incident.severity {
            Severity::Critical => "critical",
            Severity::High => "error",
            Severity::Medium => "warning",
            Severity::Low | Severity::Informational => "info",
        };
        let facts: Map<String, Value> = notice
            .facts()
            .into_iter()
            .map(|(name, value)| match name {
                // Event rules may match this value, so it is the title that exports use.
                "Type" => (name, notice.incident.class.title().to_owned()),
                _ => (name, value),
            })
            .map(|(name, value)| (detail_key(name, notice).to_owned(), value.into()))
            .collect();

        json!({
            "routing_key": self.key.expose(), "event_action": "trigger", "dedup_key": key,
            "client": "Watchfire",
            "payload": {
                "summary": truncate(&notice.title(), MAX_SUMMARY_CHARS),
                "source": visible(&notice.incident.entity.to_string()),
                "severity": severity,
                "class": notice.class_name(),
                "custom_details": facts,
            },
        })
    }
}

/// Returns the key of a fact in `custom_details`. PagerDuty event rules match on these keys, so
/// they do not follow changes of the labels.
fn detail_key<'a>(label: &'a str, notice: &IncidentNotice) -> &'a str {
    match label {
        "Type" => "What",
        "Time" => "When",
        "Recommended action" => "What to do",
        "Details" if matches!(notice.reason, NoticeReason::Overflow(_)) => "See them",
        "Details" => "See more",
        other => other,
    }
}

impl NotificationChannel for PagerDutyChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Human(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        if self.key.expose().is_empty() {
            let reason = "a PagerDuty integration key is required";
            return Err(SettingsError::invalid("key", reason));
        }
        Ok(policy.check_url(&self.url)?)
    }

    fn destination(&self) -> String {
        url_host(&self.url)
    }
}

impl HumanChannel for PagerDutyChannel {
    /// Returns the request on the first call, and the outcome once `ctx` has its response.
    fn step(&self, notice: &IncidentNotice, ctx: DeliveryContext<'_>) -> DeliveryStep {
        single_request(ctx, || HttpRequest::json(&self.url, &self.body(notice)))
    }

    /// Returns true, because a PagerDuty alert stays active until its incident is closed.
    fn raises_alerts(&self) -> bool {
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{golden, hostile_notice};

    #[test]
    fn closing_resolves_the_same_alert() {
        let channel = PagerDutyChannel::new(Secret::new("R0".into()), None);
        let mut notice = hostile_notice();
        let first = channel.body(&notice);
        golden("pagerduty.json", &format!("{first:#}\n"));
        notice.reason = NoticeReason::Closed;
        let last = channel.body(&notice);
        assert_eq!(
            (&last["event_action"], &last["dedup_key"]),
            (&json!("resolve"), &first["dedup_key"])
        );
    }
}
