//! The sans-I/O interface of channels: the payloads to send, and the interpretation of responses.

use super::alerts::Alert;
use super::change::FindingUpdate;
use super::notices::IncidentNotice;
use super::oauth::OAuthClient;
use super::secret::Secret;
use super::settings_error::SettingsError;
use domain::Timestamp;
use host::address::EgressPolicy;
use incidents::risk::{EntityRisk, RiskLevel};
use lettre::address::Envelope;
use std::time::Duration;

/// One unit of outbound data.
#[derive(Clone, PartialEq)]
pub enum Payload {
    Http(HttpRequest),
    /// Bytes on a dedicated connection, whose close confirms that they were read.
    Stream(StreamPayload),
    Email(Email),
    Lines(String),
}

/// Bytes to send over TCP.
#[derive(Clone, PartialEq, Eq)]
pub struct StreamPayload {
    /// The server's `host:port`.
    pub server: String,
    pub tls: bool,
    pub bytes: Vec<u8>,
}

/// The TLS mode of an SMTP connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SmtpTls {
    None,
    Implicit,
    /// Mandatory `STARTTLS`.
    StartTls,
}

/// An email with its delivery settings.
#[derive(Clone, PartialEq)]
pub struct Email {
    /// The server's `host:port`.
    pub server: String,
    pub tls: SmtpTls,
    /// The name with which the client greets the server.
    pub greeting: String,
    /// The user name and password. With OAuth, an access token replaces the password.
    pub account: Option<(String, Secret)>,
    pub envelope: Envelope,
    /// The formatted message, including headers.
    pub text: Vec<u8>,
}

/// An HTTP request. It contains secrets, so it does not implement `Debug`.
#[derive(Clone, PartialEq)]
pub struct HttpRequest {
    /// `GET` or `POST`.
    pub method: &'static str,
    pub url: String,
    /// Headers in addition to the defaults.
    pub headers: Vec<(&'static str, String)>,
    pub body: Vec<u8>,
}

impl HttpRequest {
    pub fn json(url: &str, body: &serde_json::Value) -> Self {
        Self::post(url.into(), body.to_string())
            .with_header("content-type", "application/json".into())
    }

    pub fn post(url: String, body: String) -> Self {
        Self { method: "POST", url, headers: Vec::new(), body: body.into() }
    }

    #[must_use]
    pub fn with_header(mut self, name: &'static str, value: String) -> Self {
        self.headers.push((name, value));
        self
    }
}

/// A channel's response, with its HTTP or SMTP status.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChannelResponse {
    pub status: u16,
    /// The `Retry-After` delay, in seconds.
    pub retry_after: Option<u64>,
    /// The cookies that the response sets, each as `name=value`.
    pub cookies: Vec<String>,
    /// The body, up to a size limit.
    pub body: Vec<u8>,
}

impl ChannelResponse {
    /// Returns the status and the service's own text. Redact it before showing it.
    pub fn error_text(&self) -> String {
        match String::from_utf8_lossy(&self.body).trim() {
            "" => format!("HTTP {}", self.status),
            text => format!("HTTP {}: {text}", self.status),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SendOutcome {
    Accepted,
    /// Some findings of a batch, given by index, or some recipients of a mail were rejected.
    Partial(Vec<(usize, String)>),
    /// It was rejected. The fault may be in the message or in the channel.
    Refused(String),
    /// A temporary failure, with the requested retry delay in seconds.
    Retry {
        reason: String,
        after_secs: Option<u64>,
    },
    /// The endpoint is permanently gone.
    Gone,
}

/// The next step in delivering a message.
pub enum DeliveryStep {
    Send(Payload),
    /// Sends after a pause, to poll for the result of an earlier step.
    SendAfter(Duration, Payload),
    Done(SendOutcome),
}

#[derive(Clone, Copy, Debug)]
pub struct DeliveryContext<'a> {
    pub now: Timestamp,
    pub node: &'a str,
    /// The node's region, if it sends on its own because it is cut off from the quorum.
    pub detached_region: Option<&'a str>,
    /// Whether the channel is configured for more than one finding per message.
    pub is_batched: bool,
    /// The responses to this message's earlier steps.
    pub responses: &'a [ChannelResponse],
}

/// A type of notification channel, implemented by its settings.
pub trait NotificationChannel {
    fn driver(&self) -> ChannelDriver<'_>;

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description of the invalid value that contains no secrets.
    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError>;

    /// Returns the destination without secrets, for display.
    fn destination(&self) -> String;

    /// Returns the client whose access token authenticates each payload.
    fn oauth(&self) -> Option<OAuthClient> {
        None
    }
}

/// A channel's delivery interface.
pub enum ChannelDriver<'a> {
    /// Receives one message per incident.
    Human(&'a dyn HumanChannel),
    /// Receives every change of every finding.
    Machine(&'a dyn MachineChannel),
    /// Fetches those changes itself, as this user or API key.
    Consumer(&'a str),
    /// Receives the changes of risk levels.
    Risk(&'a dyn RiskChannel),
}

/// A channel that notifies people of incidents.
pub trait HumanChannel: Sync {
    /// Returns the next payload or the outcome. It is called again after each response.
    fn step(&self, notice: &IncidentNotice, ctx: DeliveryContext<'_>) -> DeliveryStep;

    /// Returns the number of the incident's ticket, once the `responses` to a notice name it.
    fn ticket(&self, _responses: &[ChannelResponse]) -> Option<String> {
        None
    }

    /// Returns whether a message raises an alert that stays active until its incident is closed.
    fn raises_alerts(&self) -> bool {
        false
    }
}

/// A channel that feeds finding updates to another system.
pub trait MachineChannel: Sync {
    /// Returns the findings per message, unless the channel has a batch size.
    fn default_batch(&self) -> usize {
        1
    }

    /// Returns whether the channel takes events of this type, such as `finding.closed`.
    /// Forecasts and response targets have no form as a finding, so a channel must ask for them.
    fn subscribes_to(&self, event: &str) -> bool {
        ["finding.", "incident.", "source."].iter().any(|group| event.starts_with(group))
    }

    /// Returns whether messages include a finding's confidence, which must wait for the incidents.
    fn emits_confidence(&self) -> bool {
        false
    }

    /// Like [`HumanChannel::step`], for a batch of findings.
    fn step(&self, changes: &[FindingUpdate], ctx: DeliveryContext<'_>) -> DeliveryStep;

    /// Like [`Self::step`], for an alert. `change` describes it as a finding.
    fn alert_step(
        &self,
        _alert: &Alert,
        change: &FindingUpdate,
        ctx: DeliveryContext<'_>,
    ) -> DeliveryStep {
        self.step(std::slice::from_ref(change), ctx)
    }
}

/// A change of the risk level of a host or account.
pub struct RiskChange {
    /// The message ID, which is the same on retries.
    pub id: String,
    pub risk: EntityRisk,
    /// The level that the channel was last sent.
    pub previous: Option<RiskLevel>,
}

/// A channel that feeds risk levels to an identity provider or a gateway.
pub trait RiskChannel: Sync {
    /// Like [`HumanChannel::step`]. Without a change, it sends a test.
    fn step(&self, change: Option<&RiskChange>, ctx: DeliveryContext<'_>) -> DeliveryStep;
}

/// Implements `step` for a message that takes one request: sends it, then classifies the response.
pub fn single_request(
    ctx: DeliveryContext<'_>,
    request: impl FnOnce() -> HttpRequest,
) -> DeliveryStep {
    match ctx.responses.first() {
        None => DeliveryStep::Send(Payload::Http(request())),
        Some(response) => DeliveryStep::Done(classify_response(response)),
    }
}

/// Classifies an HTTP response. Errors that a wrong URL or secret could cause are retried, so that
/// the message is delivered once they are fixed.
pub fn classify_response(response: &ChannelResponse) -> SendOutcome {
    let status = response.status;
    let retry = |reason| SendOutcome::Retry { reason, after_secs: None };
    match status {
        200..300 => SendOutcome::Accepted,
        300..400 => retry(format!("HTTP {status} redirect not followed: check the URL")),
        410 => SendOutcome::Gone,
        400 | 409 | 413 | 422 => SendOutcome::Refused(response.error_text()),
        401 | 403 | 404 => {
            retry(format!("check the URL and the secret: {}", response.error_text()))
        }
        _ => SendOutcome::Retry { reason: response.error_text(), after_secs: response.retry_after },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fixable_errors_are_retried() {
        let classify = |status| {
            classify_response(&ChannelResponse {
                status,
                retry_after: Some(7),
                cookies: Vec::new(),
                body: Vec::new(),
            })
        };
        assert_eq!((classify(204), classify(410)), (SendOutcome::Accepted, SendOutcome::Gone));
        assert!(matches!(classify(400), SendOutcome::Refused(_)));
        for later in [429, 500, 502, 503] {
            assert!(
                matches!(classify(later), SendOutcome::Retry { after_secs: Some(7), .. }),
                "{later}"
            );
        }
        for fixable in [302, 401, 404] {
            assert!(
                matches!(classify(fixable), SendOutcome::Retry { after_secs: None, .. }),
                "{fixable}"
            );
        }
    }
}
