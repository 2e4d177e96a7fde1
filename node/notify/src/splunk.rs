//! Delivers to Splunk through its HTTP Event Collector.

use super::change::Change;
use super::config::Secret;
use super::format::ocsf;
use super::sending::{Answer, Around, Feeds, Http, Judged, Piece, Step, judged};
use host::address::{Allowed, place};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

/// Findings per request.
const MOST: usize = 200;

/// Error codes caused by the configuration and not the events: an index that the token cannot write
/// to, or a token that requires acknowledgements.
const MENDED: [i64; 3] = [7, 10, 11];

/// A Splunk HTTP Event Collector.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Splunk {
    /// URL of the collector.
    #[schema(example = "https://splunk.example.com:8088")]
    url: String,
    /// The collector's token, with indexer acknowledgement disabled.
    #[schema(value_type = String)]
    token: Secret,
    /// The index. Defaults to the token's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    index: Option<String>,
}

impl Splunk {
    pub const fn new(url: String, token: Secret, index: Option<String>) -> Self {
        Self { url, token, index }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        if self.token.show().is_empty() {
            return Err("token: that of an HTTP Event Collector".into());
        }
        allowed.check_url(&self.url)
    }

    /// Returns the destination, for display.
    pub fn place(&self) -> String {
        place(&self.url)
    }

    fn event(&self, change: &Change, node: &str) -> String {
        let mut event = json!({
            "time": change.record.last_seen.millis() as f64 / 1e3,
            "host": node, "source": "watchfire", "sourcetype": "watchfire:finding",
            "event": ocsf(change),
        });
        if let Some(index) = &self.index {
            event["index"] = index.clone().into();
        }
        event.to_string()
    }
}

impl Feeds for Splunk {
    fn most(&self) -> usize {
        MOST
    }

    fn step(&self, changes: &[Change], around: Around<'_>, answers: &[Answer]) -> Step {
        if let Some(answer) = answers.first() {
            let said: Value = serde_json::from_slice(&answer.body).unwrap_or_default();
            let code = said["code"].as_i64();
            return Step::Over(match judged(answer) {
                Judged::Refused(why) if code.is_some_and(|code| MENDED.contains(&code)) => {
                    Judged::Again(format!("check the token and the index: {why}"), None)
                }
                other => other,
            });
        }
        let body: Vec<String> =
            changes.iter().map(|change| self.event(change, around.node)).collect();
        let url = format!("{}/services/collector/event", self.url.trim_end_matches('/'));
        let token = format!("Splunk {}", self.token.show());
        let headers = vec![("authorization", token), ("content-type", "application/json".into())];
        let body = body.join("\n").into_bytes();
        Step::Send(Piece::Http(Http { method: "POST", url, headers, body }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{around, record};
    use threat::Severity;

    #[test]
    fn events_follow_each_other_and_a_wrong_index_can_be_mended() {
        let url = "https://splunk.example.com:8088/".to_owned();
        let splunk = Splunk::new(url, Secret::new("t".into()), Some("soc".into()));
        let change = Change::since(None, record("10.0.0.5", Severity::High));
        let changes = [change.clone(), change];
        let Step::Send(Piece::Http(sent)) = splunk.step(&changes, around(), &[]) else { panic!() };
        assert_eq!(sent.url, "https://splunk.example.com:8088/services/collector/event");
        let events = serde_json::Deserializer::from_slice(&sent.body).into_iter::<Value>();
        let events: Vec<Value> = events.map(Result::unwrap).collect();
        assert_eq!((events.len(), &events[1]["index"]), (2, &json!("soc")));
        assert_eq!(events[0]["event"]["class_uid"], 2004);
        let answer = |code: u8| {
            let body = format!("{{\"text\":\"\",\"code\":{code}}}").into_bytes();
            splunk.step(&changes, around(), &[Answer { status: 400, retry_after: None, body }])
        };
        assert!(matches!(answer(7), Step::Over(Judged::Again(..))));
        assert!(matches!(answer(6), Step::Over(Judged::Refused(_))));
    }
}
