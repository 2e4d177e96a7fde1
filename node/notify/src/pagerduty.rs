//! Delivers to PagerDuty through its Events API v2. Each incident is one alert, which is resolved
//! when the incident is closed.

use super::config::Secret;
use super::sending::{Answer, Around, Http, Step, Tells, once};
use super::stories::{News, Story};
use host::address::{Allowed, place};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use text::{cut, visible};
use threat::Severity;
use utoipa::ToSchema;

/// The default endpoint, for accounts outside Europe.
const EVENTS: &str = "https://events.pagerduty.com/v2/enqueue";

/// The length of a summary, in characters.
const SUMMARY: usize = 1_024;

/// A PagerDuty service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PagerDuty {
    /// The integration key of the service.
    #[schema(value_type = String)]
    key: Secret,
    /// The events endpoint. Use `https://events.eu.pagerduty.com/v2/enqueue` for accounts in
    /// Europe.
    #[serde(default = "events")]
    #[schema(default = "https://events.pagerduty.com/v2/enqueue")]
    url: String,
}

fn events() -> String {
    EVENTS.into()
}

impl PagerDuty {
    pub fn new(key: Secret, url: Option<String>) -> Self {
        Self { key, url: url.unwrap_or_else(events) }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        if self.key.show().is_empty() {
            return Err("key: the integration key of a service".into());
        }
        allowed.check_url(&self.url)
    }

    /// Returns the destination, for display.
    pub fn place(&self) -> String {
        place(&self.url)
    }

    fn body(&self, story: &Story) -> Value {
        let key = format!("watchfire-{}", story.lead);
        if story.news == News::Over {
            return json!({
                "routing_key": self.key.show(), "event_action": "resolve", "dedup_key": key,
            });
        }
        let severity = match story.incident.severity {
            Severity::Critical => "critical",
            Severity::High => "error",
            Severity::Medium => "warning",
            Severity::Low | Severity::Informational => "info",
        };
        let facts = story.facts().into_iter();
        let facts: Map<String, Value> =
            facts.map(|(name, value)| (name.to_owned(), value.into())).collect();
        json!({
            "routing_key": self.key.show(), "event_action": "trigger", "dedup_key": key,
            "client": "Watchfire",
            "payload": {
                "summary": cut(&story.title(), SUMMARY),
                "source": visible(&story.incident.entity.to_string()),
                "severity": severity,
                "class": story.incident.class.name(),
                "custom_details": facts,
            },
        })
    }
}

impl Tells for PagerDuty {
    fn step(&self, story: &Story, _: Around<'_>, answers: &[Answer]) -> Step {
        once(answers, || Http::json(&self.url, &self.body(story)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{golden, hostile_story};

    #[test]
    fn an_attack_is_one_alert_until_it_is_closed() {
        let duty = PagerDuty::new(Secret::new("R0".into()), None);
        let mut story = hostile_story();
        let first = duty.body(&story);
        golden("pagerduty.json", &format!("{first:#}\n"));
        story.news = News::Over;
        let last = duty.body(&story);
        assert_eq!(
            (&last["event_action"], &last["dedup_key"]),
            (&json!("resolve"), &first["dedup_key"])
        );
    }
}
