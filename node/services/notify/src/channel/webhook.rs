//! Delivers the changes of findings in requests that are signed according to Standard Webhooks 1.0.

use crate::alerts::{Alert, WebhookEvent};
use crate::change::FindingUpdate;
use crate::filter::ChannelFilter;
use crate::protocol::{
    ChannelDriver, DeliveryContext, DeliveryStep, HttpRequest, MachineChannel, NotificationChannel,
    single_request,
};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use coordination::features::Feature;
use formatting::time;
use host::address::{EgressPolicy, url_host};
use ring::hmac;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

const SECRET_PREFIX: &str = "whsec_";

/// The valid key lengths, in bytes.
const KEY_BYTES: std::ops::RangeInclusive<usize> = 24..=64;

/// The types of events. A subscription may also name a group, as in `finding.*`.
const EVENTS: [&str; 23] = [
    "finding.created",
    "finding.updated",
    "finding.closed",
    "incident.created",
    "incident.updated",
    "incident.merged",
    "incident.closed",
    "source.silent",
    "source.resumed",
    "source.dismissed",
    "source.expired",
    "forecast.critical",
    "forecast.ended",
    "response_target.at_risk",
    "response_target.ended",
    "approval.requested",
    "approval.ended",
    "integration.failing",
    "integration.ended",
    "key.expiring",
    "key.ended",
    "analysis.stalled",
    "analysis.ended",
];

/// The credentials that a webhook's endpoint requires, in addition to the signature.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "type", rename_all = "lowercase", deny_unknown_fields)]
pub enum WebhookAuth {
    /// A bearer token.
    Bearer {
        #[schema(value_type = String)]
        token: Secret,
    },
    /// HTTP basic authentication.
    Basic {
        username: String,
        #[schema(value_type = String)]
        password: Secret,
    },
}

impl WebhookAuth {
    fn header(&self) -> String {
        match self {
            Self::Bearer { token } => format!("Bearer {}", token.expose()),
            Self::Basic { username, password } => {
                format!("Basic {}", STANDARD.encode(format!("{username}:{}", password.expose())))
            }
        }
    }
}

fn matches_event(pattern: &str, event: &str) -> bool {
    pattern.strip_suffix('*').map_or(pattern == event, |group| event.starts_with(group))
}

/// A webhook endpoint.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WebhookChannel {
    /// URL of the endpoint.
    #[schema(value_type = String, example = "https://soar.example.com/findings")]
    url: Secret,
    /// The signing secret: `whsec_` followed by 24 to 64 bytes in Base64.
    #[schema(value_type = String)]
    secret: Secret,
    /// The credentials for the `Authorization` header.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authentication: Option<WebhookAuth>,
    /// The types of events to deliver, such as `finding.created` or `source.*`. Empty means all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<String>,
}

/// Formats random bytes as the signing secret of a new channel.
pub fn secret(random: &[u8; 32]) -> String {
    format!("{SECRET_PREFIX}{}", STANDARD.encode(random))
}

/// Returns the `webhook-signature` header of message `id`, sent `at` this Unix time in seconds.
fn sign(key: &[u8], id: &str, at: i64, body: &[u8]) -> String {
    let mut signed = format!("{id}.{at}.").into_bytes();
    signed.extend(body);
    let key = hmac::Key::new(hmac::HMAC_SHA256, key);
    format!("v1,{}", STANDARD.encode(hmac::sign(&key, &signed)))
}

impl WebhookChannel {
    pub const fn new(url: Secret, secret: Secret) -> Self {
        Self { url, secret, authentication: None, events: Vec::new() }
    }

    /// Refuses the types of events that would never occur with this filter.
    pub(crate) fn check_events(&self, filter: &ChannelFilter) -> Result<(), SettingsError> {
        let (absent, reason) = if filter.incidents {
            ("finding", "a channel for incidents has no `finding.*` events: add a second channel")
        } else {
            ("incident", "`incident.*` events need --incidents, or `incidents` in the filter")
        };

        let mut prefixes = self.events.iter().map(|pattern| pattern.trim_end_matches('*'));
        let is_absent = |prefix: &str| {
            let mut events = EVENTS.iter().filter(|event| event.starts_with(prefix)).peekable();
            events.peek().is_some() && events.all(|event| event.starts_with(absent))
        };
        if prefixes.any(is_absent) {
            return Err(SettingsError::invalid("events", reason));
        }
        Ok(())
    }

    /// Returns the feature without which a member would refuse the subscriptions.
    pub(crate) fn required_feature(&self) -> Option<Feature> {
        let has_stalls = self.events.iter().any(|pattern| pattern.starts_with("analysis."));
        has_stalls.then_some(Feature::StallEvents)
    }

    fn lists(&self, event: &str) -> bool {
        self.events.is_empty() || self.events.iter().any(|pattern| matches_event(pattern, event))
    }

    /// Returns the type under which the endpoint receives an event. A merge also closes an ID,
    /// which an endpoint that takes only closings must learn.
    fn event_type<'a>(&self, event: &'a str) -> &'a str {
        if event == "incident.merged" && !self.lists(event) { "incident.closed" } else { event }
    }

    /// Decodes the signing key, or returns `None` if the secret is malformed.
    fn key(&self) -> Option<Vec<u8>> {
        let bytes = STANDARD.decode(self.secret.expose().strip_prefix(SECRET_PREFIX)?).ok()?;
        KEY_BYTES.contains(&bytes.len()).then_some(bytes)
    }

    /// Builds the signed request for an event of type `kind`. Receivers recognize a retry by `id`.
    fn request(
        &self,
        id: String,
        kind: &str,
        data: &Value,
        ctx: DeliveryContext<'_>,
    ) -> HttpRequest {
        let mut body = json!({ "type": kind, "timestamp": time(ctx.now), "data": data });
        if let Some(region) = ctx.detached_region {
            body["detachedRegion"] = region.into();
        }
        let mut request = HttpRequest::json(self.url.expose(), &body);
        if let Some(authentication) = &self.authentication {
            request.headers.push(("authorization", authentication.header()));
        }

        let at = ctx.now.secs();
        // The empty key is never used: `check` rejects a malformed secret whenever a channel is
        // added or loaded.
        let signature = sign(&self.key().unwrap_or_default(), &id, at, &request.body);
        request
            .with_header("webhook-id", id)
            .with_header("webhook-timestamp", at.to_string())
            .with_header("webhook-signature", signature)
    }
}

impl NotificationChannel for WebhookChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Machine(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        policy.check_url(self.url.expose())?;
        let is_unknown =
            |pattern: &&String| !EVENTS.iter().any(|event| matches_event(pattern, event));
        if let Some(event) = self.events.iter().find(is_unknown) {
            let reason = format!("unknown event {event:?}: use {}", EVENTS.join(", "));
            return Err(SettingsError::invalid("events", reason));
        }
        if self.authentication.iter().any(|auth| auth.header().contains(char::is_control)) {
            let reason = "the token contains a line break or control character";
            return Err(SettingsError::invalid("authentication", reason));
        }
        let invalid = "invalid secret: expected `whsec_` and then 24 to 64 random bytes in Base64";
        if self.key().is_none() {
            return Err(SettingsError::invalid("secret", invalid));
        }
        Ok(())
    }

    fn destination(&self) -> String {
        url_host(self.url.expose())
    }
}

impl MachineChannel for WebhookChannel {
    fn subscribes_to(&self, event: &str) -> bool {
        self.lists(self.event_type(event))
    }

    /// Returns the request on the first call, and the outcome once `ctx` has its response.
    fn step(&self, changes: &[FindingUpdate], ctx: DeliveryContext<'_>) -> DeliveryStep {
        single_request(ctx, || match changes {
            // A channel that is configured for batches gets even a single change as a batch.
            [change] if !ctx.is_batched => {
                self.request(change.id(), self.event_type(change.event()), &change.to_json(), ctx)
            }
            _ => {
                // The ID depends only on the changes, so a retry of the same batch repeats it.
                let ids: String = changes.iter().map(FindingUpdate::id).collect();
                let id = format!("batch-{}", &blake3::hash(ids.as_bytes()).to_hex()[..32]);
                let item = |change: &FindingUpdate| {
                    let id = change.id();
                    let kind = self.event_type(change.event());
                    json!({ "data": change.to_json(), "id": id, "type": kind })
                };
                self.request(id, "batch", &changes.iter().map(item).collect(), ctx)
            }
        })
    }

    /// Sends an alert, such as a silent log source, as its own type of event. `change` describes
    /// the alert as a finding, and only supplies the message ID.
    fn alert_step(
        &self,
        alert: &Alert,
        change: &FindingUpdate,
        ctx: DeliveryContext<'_>,
    ) -> DeliveryStep {
        let WebhookEvent { kind, data } = &alert.event;
        single_request(ctx, || self.request(change.id(), kind, data, ctx))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::Payload;
    use crate::tests::{context, record};
    use domain::Severity;

    #[test]
    fn signature_covers_id_time_and_body() {
        let secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
        let hook = WebhookChannel::new(
            Secret::new("https://soar.example.com/a".into()),
            Secret::new(secret.into()),
        );
        hook.check(EgressPolicy::default()).unwrap();
        let change = FindingUpdate::since(None, record("10.0.0.5", Severity::High));
        let DeliveryStep::Send(Payload::Http(sent)) =
            hook.step(std::slice::from_ref(&change), context(&[]))
        else {
            panic!("expected a request")
        };
        let header = |name: &str| &sent.headers.iter().find(|(n, _)| *n == name).unwrap().1;
        assert_eq!(header("webhook-id"), &change.id());
        let at = header("webhook-timestamp").parse().unwrap();
        let signed = sign(&hook.key().unwrap(), &change.id(), at, &sent.body);
        assert_eq!(header("webhook-signature"), &signed);
        let body: serde_json::Value = serde_json::from_slice(&sent.body).unwrap();
        assert_eq!(
            (&body["type"], &body["data"]["severity"]),
            (&json!("finding.created"), &json!("high"))
        );
    }

    #[test]
    fn signature_matches_reference_vector() {
        // The test vector of the reference libraries.
        let hook = WebhookChannel::new(
            Secret::default(),
            Secret::new("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw".into()),
        );
        let (id, body) = ("msg_p5jXN8AQM9LWM0D4loKWxJek", br#"{"test": 2432232314}"#);
        let signed = sign(&hook.key().unwrap(), id, 1_614_265_330, body);
        assert_eq!(signed, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }
}
