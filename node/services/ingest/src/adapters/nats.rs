//! A NATS JetStream pull consumer, built on the JetStream API's plain NATS requests.

use super::credentials::{read_secret, tls_config};
use crate::config_error::InputConfigError;
use async_nats::{Client, ConnectOptions, StatusCode, Subscriber};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use derive_more::{From, Into};
use futures_util::StreamExt as _;
use host::timezone::Timezone;
use percent_encoding::percent_decode_str;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::time::Duration;
use tokio::time::timeout;

/// Messages that are analyzed together. A consumer allows 1,000 unacknowledged ones by default.
const MAX_BATCH_MESSAGES: usize = 1_000;

/// The total size of those messages.
const MAX_BATCH_BYTES: usize = 8 << 20;

/// The time a pull request stays open at the server. Suspending the reader's actor waits for it.
const PULL_EXPIRY: Duration = Duration::from_secs(2);

/// The silence after which a pull request is considered lost with its server.
const IDLE_TIMEOUT: Duration = Duration::from_secs(8);

/// The time the server has to confirm acknowledgements.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

/// JetStream's error code for a message that is not in the stream.
const NO_MESSAGE_FOUND: u64 = 10_037;

/// The time after which an unacknowledged message is redelivered: several owner failovers.
const ACK_WAIT: Duration = Duration::from_secs(60);

/// A `[[nats]]` entry of a node's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NatsConfig {
    /// A server, such as `nats://bus.example.net:4222`, or `tls://` for TLS.
    pub server: String,
    /// The name of an existing stream.
    pub stream: String,
    /// The durable consumer. It is created if missing, and shared by all nodes that name it.
    #[serde(default = "default_consumer")]
    pub consumer: String,
    /// An optional subject filter, such as `logs.>`. It only applies when the consumer is created.
    pub subject: Option<String>,
    /// A NATS credentials file (`.creds`).
    pub credentials: Option<PathBuf>,
    /// A user name. It may also be part of `server`, as in `nats://USER:PASSWORD@HOST`.
    pub user: Option<String>,
    /// A file that holds the user's password.
    pub password: Option<PathBuf>,
    /// A file that holds an authentication token.
    pub token: Option<PathBuf>,
    /// A file that holds the seed of an NKey.
    pub nkey: Option<PathBuf>,
    /// Whether to require TLS. Defaults to true with a password, a token or `credentials`.
    /// `tls://`, `authorities` and `certificate` always require it.
    pub tls: Option<bool>,
    /// CA certificates in PEM, in addition to the host's.
    pub authorities: Option<PathBuf>,
    /// A client certificate in PEM.
    pub certificate: Option<PathBuf>,
    /// The private key of `certificate` in PEM.
    pub key: Option<PathBuf>,
    /// The time zone of timestamps that have none; UTC by default.
    #[serde(default)]
    pub timezone: Timezone,
    /// The site of the logs. By default, the site of this node's region.
    pub site: Option<String>,
}

fn default_consumer() -> String {
    "watchfire".into()
}

impl NatsConfig {
    /// Returns the server's address without any credentials.
    pub(crate) fn display_address(&self) -> &str {
        self.server.rsplit(['@', '/']).next().unwrap_or_default()
    }

    /// Returns the files that the settings name.
    pub fn paths_mut(&mut self) -> impl Iterator<Item = &mut PathBuf> {
        let Self { credentials, password, token, nkey, authorities, certificate, key, .. } = self;
        [credentials, password, token, nkey, authorities, certificate, key].into_iter().flatten()
    }

    /// Reads the credentials for each connection, so that they can be rotated without a restart.
    fn connect_options(&self) -> Result<ConnectOptions, String> {
        let mut options = ConnectOptions::new().name("watchfire");

        // The client library ignores credentials in the address.
        let account = self.server.split_once("://").and_then(|(_, rest)| rest.rsplit_once('@'));
        if let Some((account, _)) = account {
            let decode = |text| percent_decode_str(text).decode_utf8_lossy().into_owned();
            options = match account.split_once(':') {
                Some((user, password)) => options.user_and_password(decode(user), decode(password)),
                None => options.token(decode(account)),
            };
        }

        if let Some((user, password)) = self.user.clone().zip(read_secret(&self.password)?) {
            options = options.user_and_password(user, password);
        }
        if let Some(token) = read_secret(&self.token)? {
            options = options.token(token);
        }
        if let Some(seed) = read_secret(&self.nkey)? {
            options = options.nkey(seed);
        }
        if let Some(text) = read_secret(&self.credentials)? {
            // The parser needs the final line break, which `read_secret` has trimmed.
            let parsed = options.credentials(&(text + "\n"));
            options = parsed.map_err(|error| format!("invalid `credentials`: {error}"))?;
        }

        let tls = tls_config(&self.authorities, &self.certificate, &self.key)?;
        let options = options.tls_client_config(tls);
        Ok(if self.requires_tls() { options.require_tls(true) } else { options.tls_optional() })
    }

    /// Returns whether to refuse a server that does not offer TLS. An NKey only signs a challenge,
    /// so it reveals no secret.
    fn requires_tls(&self) -> bool {
        let secrets = [&self.password, &self.token, &self.credentials];
        let sends_secret = self.server.contains('@') || secrets.into_iter().any(Option::is_some);
        self.tls.unwrap_or(sends_secret) || self.authorities.is_some() || self.certificate.is_some()
    }

    /// Validates the settings without contacting the server.
    pub fn check(&self) -> Result<(), InputConfigError> {
        let rest = ["nats://", "tls://"].iter().find_map(|scheme| self.server.strip_prefix(scheme));
        if rest.is_none_or(str::is_empty) {
            let server = self.display_address();
            return Err(InputConfigError::NatsServer { server: server.to_owned() });
        }

        if self.user.is_some() != self.password.is_some() {
            return Err(InputConfigError::IncompleteLogin);
        }
        if self.certificate.is_some() != self.key.is_some() {
            return Err(InputConfigError::IncompleteIdentity);
        }
        let methods = [&self.credentials, &self.password, &self.token, &self.nkey];
        if methods.into_iter().flatten().count() > 1 {
            return Err(InputConfigError::SeveralNatsLogins);
        }

        let names = [("stream", &self.stream), ("consumer", &self.consumer)];
        let is_invalid = |name: &str| name.is_empty() || name.contains(['.', '*', '>', ' ', '/']);
        match names.into_iter().find(|(_, name)| is_invalid(name)) {
            Some((kind, name)) => Err(InputConfigError::NatsName { kind, name: name.clone() }),
            None => Ok(()),
        }
    }
}

/// A durable consumer of a stream.
pub struct Consumer {
    client: Client,
    stream: String,
    /// The subject for pull requests. Messages arrive under `inbox`.
    next: String,
    inbox: String,
    messages: Subscriber,
    /// Pull requests so far. Each has its own reply subject, so a late status cannot end the next.
    pulls: u64,
}

impl Consumer {
    /// Connects to the configured consumer, creating it if necessary.
    pub async fn open(settings: &NatsConfig) -> Result<Self, String> {
        let options = settings.connect_options()?;
        let client = options.connect(&settings.server).await.map_err(|error| error.to_string())?;

        let NatsConfig { stream, consumer, .. } = settings;
        let info =
            call_api(&client, format!("$JS.API.CONSUMER.INFO.{stream}.{consumer}"), None).await;
        if info.is_err() {
            create_consumer(&client, settings).await?;
        }

        let inbox = client.new_inbox();
        let messages =
            client.subscribe(format!("{inbox}.*")).await.map_err(|error| error.to_string())?;
        let next = format!("$JS.API.CONSUMER.MSG.NEXT.{stream}.{consumer}");
        Ok(Self { client, stream: stream.clone(), next, inbox, messages, pulls: 0 })
    }

    /// Returns the next messages, or none if none arrive within [`PULL_EXPIRY`].
    ///
    /// No pull request stays open afterwards. Otherwise messages would wait here unnoticed while
    /// the caller is busy, and the server would deliver them a second time. Fails if the connection
    /// is unusable. Unacknowledged messages are redelivered.
    pub async fn next(&mut self) -> Result<Vec<NatsMessage>, String> {
        let available =
            json!({ "batch": MAX_BATCH_MESSAGES, "max_bytes": MAX_BATCH_BYTES, "no_wait": true });
        // If nothing is available, wait for one message. This request has no `max_bytes`, so that a
        // larger message cannot block the stream.
        let first = json!({ "batch": 1, "expires": PULL_EXPIRY.as_nanos() as u64 });

        for (request, count) in [(&available, MAX_BATCH_MESSAGES), (&first, 1)] {
            let mut messages = Vec::new();
            let result = self.pull(request, count, &mut messages).await;
            if !messages.is_empty() {
                return Ok(without_duplicates(messages));
            }
            result?;
        }
        Ok(Vec::new())
    }

    /// Sends one pull request, and appends its messages until there are `count` or it has ended.
    async fn pull(
        &mut self,
        request: &Value,
        count: usize,
        messages: &mut Vec<NatsMessage>,
    ) -> Result<(), String> {
        self.pulls += 1;
        let reply = format!("{}.{}", self.inbox, self.pulls);
        let body = request.to_string();
        let sent = self.client.publish_with_reply(self.next.clone(), reply.clone(), body.into());
        sent.await.map_err(|error| error.to_string())?;

        while messages.len() < count {
            let Ok(message) = timeout(IDLE_TIMEOUT, self.messages.next()).await else { break };
            let message = message.ok_or("the connection was closed")?;
            let description = message.description.as_deref().unwrap_or_default();
            match message.status {
                None | Some(StatusCode::OK) => messages.push(NatsMessage(message)),
                // A late status of an earlier pull request.
                Some(_) if message.subject.as_str() != reply => {}
                Some(StatusCode::NOT_FOUND | StatusCode::TIMEOUT) => break,
                // Reaching `max_bytes` ends a batch normally. Its status, 409, is shared with real
                // errors, so only the description identifies it.
                Some(_) if description.contains("MaxBytes") => break,
                Some(status) => return Err(format!("status {status} {description}")),
            }
        }
        Ok(())
    }

    /// Reads a message from the stream, or returns `None` if the stream no longer has it.
    pub async fn get(&self, sequence: u64) -> Result<Option<Vec<u8>>, String> {
        let subject = format!("$JS.API.STREAM.MSG.GET.{}", self.stream);
        let response = request(&self.client, subject, Some(&json!({ "seq": sequence }))).await?;
        if response["error"]["err_code"] == NO_MESSAGE_FOUND {
            return Ok(None);
        }
        let response = check(response)?;
        let data = response["message"]["data"].as_str().unwrap_or_default();
        STANDARD.decode(data).map(Some).map_err(|error| error.to_string())
    }

    /// Asks the server not to redeliver messages yet. `+WPI` is JetStream's "work in progress".
    pub async fn extend(&self, messages: &[NatsMessage]) {
        self.reply(messages, "+WPI").await;
    }

    /// Acknowledges messages, and returns whether the server has confirmed that.
    pub async fn acknowledge(&self, messages: &[NatsMessage]) -> bool {
        let Some((NatsMessage(last), others)) = messages.split_last() else { return true };
        self.reply(others, "+ACK").await;
        // The server handles them in order, so its reply to the last one covers all.
        let Some(subject) = last.reply.clone() else { return true };
        let confirmed = timeout(CONFIRM_TIMEOUT, self.client.request(subject, "+ACK".into()));
        matches!(confirmed.await, Ok(Ok(_)))
    }

    async fn reply(&self, messages: &[NatsMessage], verb: &'static str) {
        for subject in messages.iter().filter_map(|message| message.0.reply.clone()) {
            // If it is lost, the server redelivers the message.
            let _ = self.client.publish(subject, verb.into()).await;
        }
    }
}

async fn create_consumer(client: &Client, settings: &NatsConfig) -> Result<(), String> {
    let NatsConfig { stream, consumer, subject, .. } = settings;
    let mut config = json!({
        "durable_name": consumer,
        "ack_policy": "explicit",
        "deliver_policy": "all",
        "ack_wait": ACK_WAIT.as_nanos() as u64,
    });
    if let Some(subject) = subject {
        config["filter_subject"] = json!(subject);
    }

    let create_subject = format!("$JS.API.CONSUMER.DURABLE.CREATE.{stream}.{consumer}");
    let body = json!({ "stream_name": stream, "config": config });
    call_api(client, create_subject, Some(&body)).await?;
    Ok(())
}

/// Drops repeated deliveries within one pull, which occur if it outlasts the consumer's `ack_wait`.
fn without_duplicates(mut messages: Vec<NatsMessage>) -> Vec<NatsMessage> {
    let mut seen = std::collections::BTreeSet::new();
    messages.retain(|message| message.delivery().is_none_or(|(_, id)| seen.insert(id)));
    messages
}

/// Calls JetStream's API, and turns an error response into an error.
async fn call_api(client: &Client, subject: String, body: Option<&Value>) -> Result<Value, String> {
    check(request(client, subject, body).await?)
}

async fn request(client: &Client, subject: String, body: Option<&Value>) -> Result<Value, String> {
    let payload = body.map(ToString::to_string).unwrap_or_default();
    let reply = client.request(subject, payload.into()).await.map_err(|error| error.to_string())?;
    serde_json::from_slice(&reply.payload).map_err(|error| error.to_string())
}

fn check(response: Value) -> Result<Value, String> {
    match response["error"]["description"].as_str() {
        Some(description) => Err(description.to_owned()),
        None => Ok(response),
    }
}

/// Identifies a message across deliveries.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, From, Into,
)]
#[serde(from = "(u64, u64)", into = "(u64, u64)")]
pub struct MessageId {
    pub sequence: u64,
    /// The time it was stored. A recreated stream reuses sequence numbers.
    nanos: u64,
}

/// A message that waits for its acknowledgement.
pub struct NatsMessage(async_nats::Message);

impl NatsMessage {
    pub fn payload(&self) -> &[u8] {
        &self.0.payload
    }

    pub fn id(&self) -> MessageId {
        self.delivery().map(|(_, id)| id).unwrap_or_default()
    }

    pub fn is_redelivered(&self) -> bool {
        self.delivery().is_some_and(|(count, _)| count > 1)
    }

    fn delivery(&self) -> Option<(u64, MessageId)> {
        parse_ack_subject(self.0.reply.as_ref()?.as_str())
    }
}

/// Returns the delivery count and the id in `$JS.ACK.stream.consumer.count.sequence.n.time.n`.
/// Newer servers may put a domain and an account before the stream, and more tokens at the end.
fn parse_ack_subject(subject: &str) -> Option<(u64, MessageId)> {
    let tokens: Vec<&str> = subject.split('.').collect();
    let (count, sequence, nanos) = match tokens[..] {
        [_, _, _stream, _consumer, count, sequence, _, nanos, _] => (count, sequence, nanos),
        [_, _, _domain, _account, _stream, _consumer, count, sequence, _, nanos, ..] => {
            (count, sequence, nanos)
        }
        _ => return None,
    };

    let id = MessageId { sequence: sequence.parse().ok()?, nanos: nanos.parse().ok()? };
    Some((count.parse().ok()?, id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_delivered_twice_in_one_pull_is_returned_once() {
        let message = |(count, sequence): (u64, u64)| {
            NatsMessage(async_nats::Message {
                subject: "logs.auth".into(),
                reply: Some(format!("$JS.ACK.logs.c.{count}.{sequence}.40.999.0").into()),
                payload: "line".into(),
                headers: None,
                status: None,
                description: None,
                length: 0,
            })
        };
        let unique = without_duplicates([(1, 17), (1, 18), (2, 17)].map(message).into());
        assert_eq!(unique.iter().map(|it| it.id().sequence).collect::<Vec<_>>(), [17, 18]);
    }

    #[test]
    fn both_forms_of_the_ack_subject_are_parsed() {
        for subject in ["$JS.ACK.logs.c.2.17.40.999.0", "$JS.ACK._.HASH.logs.c.2.17.40.999.0.x"] {
            assert_eq!(parse_ack_subject(subject), Some((2, (17, 999).into())));
        }
    }
}
