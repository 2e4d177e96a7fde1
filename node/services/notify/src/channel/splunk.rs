//! Delivers to Splunk through its HTTP Event Collector.
//!
//! This module only builds requests and judges responses. A refused batch is not retried, so an
//! error that an operator can fix in the configuration is turned into a retry.
//!
//! If the token has *indexer acknowledgement* enabled, the collector's response carries an `ackId`.
//! The batch then counts as delivered only once a query for that ID says that it is indexed. IDs
//! count within a *request channel*, a GUID that the client chooses.

use crate::change::FindingUpdate;
use crate::format::OutputFormat;
use crate::protocol::{
    ChannelDriver, ChannelResponse, DeliveryContext, DeliveryStep, HttpRequest, MachineChannel,
    NotificationChannel, Payload, SendOutcome, classify_response,
};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use host::address::{EgressPolicy, url_host};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::time::Duration;
use utoipa::ToSchema;

/// Findings per request.
const DEFAULT_BATCH: usize = 200;

/// Error codes caused by the configuration and not the events: an index that the token cannot write
/// to, or a request channel that is missing or invalid, as when a proxy drops its header.
const CONFIG_ERROR_CODES: [i64; 3] = [7, 10, 11];

/// The pause before the first query for an acknowledgement. It doubles with each further one.
const FIRST_QUERY_PAUSE: Duration = Duration::from_millis(200);
const MAX_QUERY_PAUSE: Duration = Duration::from_secs(10);

/// Queries before a batch is sent again, which take two minutes. The collector answers alike for
/// slow and for lost batches, so giving up early would duplicate events at a busy indexer.
const MAX_QUERIES: usize = 17;

/// A Splunk HTTP Event Collector.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SplunkChannel {
    /// URL of the collector.
    #[schema(example = "https://splunk.example.com:8088")]
    url: String,
    /// The collector's token. If it has indexer acknowledgement enabled, deliveries wait for that.
    #[schema(value_type = String)]
    token: Secret,
    /// The index. Defaults to the token's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    index: Option<String>,
    /// The format of the events. Defaults to OCSF.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format: Option<OutputFormat>,
}

impl SplunkChannel {
    pub const fn new(url: String, token: Secret, index: Option<String>) -> Self {
        Self { url, token, index, format: None }
    }

    /// Returns the URL of `event` or `ack`. Users often configure a whole URL with its path.
    fn endpoint(&self, name: &str) -> String {
        let base = self.url.split("/services/collector").next().unwrap_or_default();
        format!("{}/services/collector/{name}", base.trim_end_matches('/'))
    }

    /// Returns a node's request channel. It is stable, because a collector limits their number.
    fn request_channel(&self, node: &str) -> String {
        let hex = blake3::hash(format!("{node} {}", self.token.expose()).as_bytes()).to_hex();
        [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..32]].join("-")
    }

    fn request(&self, endpoint: &str, body: String, node: &str) -> HttpRequest {
        HttpRequest::post(self.endpoint(endpoint), body)
            .with_header("authorization", format!("Splunk {}", self.token.expose()))
            .with_header("x-splunk-request-channel", self.request_channel(node))
            .with_header("content-type", "application/json".into())
    }

    /// Returns the next query for the acknowledgement `id`, unless the `answers` so far decide. The
    /// `cookies` of the batch's response lead a load balancer to the collector that has issued it.
    fn await_indexing(
        &self,
        id: u64,
        cookies: &[String],
        answers: &[ChannelResponse],
        node: &str,
    ) -> DeliveryStep {
        let retry = |reason| DeliveryStep::Done(SendOutcome::Retry { reason, after_secs: None });
        if let Some(answer) = answers.last() {
            // A refused query says nothing against the findings, so it must never drop them.
            if classify_response(answer) != SendOutcome::Accepted {
                return retry(format!("cannot query the acknowledgement: {}", answer.error_text()));
            }
            if json_body(answer)["acks"][id.to_string()].as_bool() == Some(true) {
                return DeliveryStep::Done(SendOutcome::Accepted);
            }
        }
        if answers.len() >= MAX_QUERIES {
            let reason = "Splunk did not acknowledge the findings within two minutes: check its \
                indexers, and that a load balancer keeps each client on one collector";
            return retry(reason.to_owned());
        }

        let pause = (FIRST_QUERY_PAUSE * 2u32.pow(answers.len() as u32)).min(MAX_QUERY_PAUSE);
        let mut query = self.request("ack", json!({ "acks": [id] }).to_string(), node);
        if !cookies.is_empty() {
            query = query.with_header("cookie", cookies.join("; "));
        }
        DeliveryStep::SendAfter(pause, Payload::Http(query))
    }

    fn event(&self, change: &FindingUpdate, node: &str) -> String {
        let mut event = json!({
            "time": change.record.last_seen.millis() as f64 / 1e3,
            "host": node, "source": "watchfire",
            "sourcetype": format!("watchfire:{}", change.topic()),
            "event": self.format.unwrap_or_default().value(change),
        });
        if let Some(index) = &self.index {
            event["index"] = index.clone().into();
        }
        event.to_string()
    }
}

impl NotificationChannel for SplunkChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Machine(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        if self.token.expose().is_empty() {
            let reason = "an HTTP Event Collector token is required";
            return Err(SettingsError::invalid("token", reason));
        }
        Ok(policy.check_url(&self.url)?)
    }

    fn destination(&self) -> String {
        url_host(&self.url)
    }
}

impl MachineChannel for SplunkChannel {
    fn emits_confidence(&self) -> bool {
        self.format.unwrap_or_default().has_confidence()
    }

    fn default_batch(&self) -> usize {
        DEFAULT_BATCH
    }

    /// Returns the request with the events, then any queries for their acknowledgement, and
    /// finally the outcome.
    fn step(&self, changes: &[FindingUpdate], ctx: DeliveryContext<'_>) -> DeliveryStep {
        let Some((response, answers)) = ctx.responses.split_first() else {
            let events: Vec<_> =
                changes.iter().map(|change| self.event(change, ctx.node)).collect();
            return DeliveryStep::Send(Payload::Http(self.request(
                "event",
                events.join("\n"),
                ctx.node,
            )));
        };

        let body = json_body(response);
        let is_misconfigured =
            body["code"].as_i64().is_some_and(|code| CONFIG_ERROR_CODES.contains(&code));
        match (classify_response(response), body["ackId"].as_u64()) {
            (SendOutcome::Accepted, Some(id)) => {
                self.await_indexing(id, &response.cookies, answers, ctx.node)
            }
            (SendOutcome::Refused(reason), _) if is_misconfigured => {
                let reason = format!("check the token and the index: {reason}");
                DeliveryStep::Done(SendOutcome::Retry { reason, after_secs: None })
            }
            (outcome, _) => DeliveryStep::Done(outcome),
        }
    }
}

/// Returns null for a body that is not JSON, such as a proxy's error page.
fn json_body(response: &ChannelResponse) -> Value {
    serde_json::from_slice(&response.body).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{context, record};
    use domain::Severity;

    #[test]
    fn collector_path_is_not_doubled() {
        for path in ["", "/", "/services/collector", "/services/collector/event/1.0"] {
            let splunk = SplunkChannel::new(format!("https://a{path}"), Secret::default(), None);
            assert_eq!(splunk.endpoint("event"), "https://a/services/collector/event");
        }
    }

    #[test]
    fn only_its_own_acknowledgement_completes_a_batch() {
        let splunk = SplunkChannel::new("https://a".into(), Secret::default(), None);
        let response = |status, body: &str| ChannelResponse {
            status,
            retry_after: None,
            cookies: Vec::new(),
            body: body.into(),
        };
        let after = |status, answer| {
            let responses = [response(200, r#"{"code":0,"ackId":0}"#), response(status, answer)];
            splunk.step(&[], context(&responses))
        };

        for undecided in [r#"{"acks":{"0":false}}"#, r#"{"acks":{"1":true}}"#, "<html>"] {
            assert!(matches!(after(200, undecided), DeliveryStep::SendAfter(..)), "{undecided}");
        }
        for status in [400, 410, 503] {
            assert!(matches!(after(status, ""), DeliveryStep::Done(SendOutcome::Retry { .. })));
        }
        let indexed = after(200, r#"{"acks":{"0":true}}"#);
        assert!(matches!(indexed, DeliveryStep::Done(SendOutcome::Accepted)));
    }

    #[test]
    fn query_returns_the_cookies_of_a_load_balancer() {
        let splunk = SplunkChannel::new("https://a".into(), Secret::default(), None);
        let cookies = vec!["AWSALB=a".to_owned(), "AWSALBCORS=b".to_owned()];
        let body = br#"{"code":0,"ackId":0}"#.to_vec();
        let accepted = [ChannelResponse { status: 200, retry_after: None, cookies, body }];

        let step = splunk.step(&[], context(&accepted));

        let DeliveryStep::SendAfter(_, Payload::Http(query)) = step else { panic!() };
        assert!(query.headers.contains(&("cookie", "AWSALB=a; AWSALBCORS=b".to_owned())));
    }

    #[test]
    fn events_are_batched_and_wrong_index_is_retried() {
        let url = "https://splunk.example.com:8088/".to_owned();
        let splunk = SplunkChannel::new(url, Secret::new("t".into()), Some("soc".into()));
        let change = FindingUpdate::since(None, record("10.0.0.5", Severity::High));
        let changes = [change.clone(), change];
        let DeliveryStep::Send(Payload::Http(sent)) = splunk.step(&changes, context(&[])) else {
            panic!()
        };
        assert_eq!(sent.url, "https://splunk.example.com:8088/services/collector/event");
        let events = serde_json::Deserializer::from_slice(&sent.body).into_iter::<Value>();
        let events: Vec<Value> = events.map(Result::unwrap).collect();
        assert_eq!((events.len(), &events[1]["index"]), (2, &json!("soc")));
        assert_eq!(events[0]["event"]["class_uid"], 2004);
        let response = |code: u8| {
            let body = format!("{{\"text\":\"\",\"code\":{code}}}").into_bytes();
            splunk.step(
                &changes,
                context(&[ChannelResponse {
                    status: 400,
                    retry_after: None,
                    cookies: Vec::new(),
                    body,
                }]),
            )
        };
        assert!(matches!(response(7), DeliveryStep::Done(SendOutcome::Retry { .. })));
        assert!(matches!(response(6), DeliveryStep::Done(SendOutcome::Refused(_))));
    }
}
