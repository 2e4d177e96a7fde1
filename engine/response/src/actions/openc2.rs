//! OpenC2 commands: parses them for the built-in actuators and sends them to external ones.
//!
//! OpenC2 is an OASIS standard for commands to actuators. For example,
//! `{"action":"deny","target":{"ipv4_net":"203.0.113.7/32"}}` blocks an address.

mod unknown;

use super::http::HttpCall;
use super::task::{Attempt, Operation, UndoAttempt};
use super::traffic::{Connection, FirewallVerdict, Protocol, RateLimit, Traffic};
use super::{AppliedEffect, IoReply, Progress, UndoToken, aws};
use crate::action_request::ActionKey;
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy};
use domain::Timestamp;
use ipnet::IpNet;
use serde_json::{Value, json};
use std::net::IpAddr;

/// Actuator profiles that number their rules: packet filtering and its earlier name.
const NUMBERED_PROFILES: [&str; 2] = ["pf", "slpf"];

/// Extension target for an account, which OpenC2 does not define.
const ACCOUNT: &str = "x-watchfire:account";

/// Extension target for the current sessions of an account.
const SESSIONS: &str = "x-watchfire:sessions";

/// Extension target for the ID of an AWS access key.
const ACCESS_KEY: &str = "x-watchfire:access_key";

/// Extension target for the traffic above a rate. If the rate were an argument of `deny` instead,
/// an actuator that does not know it could ignore it, and block all traffic to the victim.
const RATE_LIMIT: &str = "x-watchfire:rate_limit";

/// The highest rate limit, in packets per second. The kernel counts whole nanoseconds per packet.
const MAX_PACKET_RATE: u32 = 10_000_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenC2Command {
    pub action: OpenC2Action,
    pub subject: OpenC2Target,
    /// Duration in seconds, if specified. 0 means already expired, which can still be undone.
    pub seconds: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpenC2Action {
    /// Blocks or locks the subject.
    Deny,
    Allow,
    /// Removes a denial.
    Delete,
    Contain,
    Query,
    /// An action that no built-in actuator supports.
    Other,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OpenC2Target {
    Traffic(Traffic),
    RateLimit(RateLimit),
    Account(String),
    /// The current sessions of the named account.
    Sessions(String),
    AccessKey(String),
    /// A host, a domain or a URL.
    Resource(AffectedResource),
    Instance {
        /// The instance ID, such as `i-0123456789abcdef0`.
        id: String,
        name: Option<String>,
    },
    /// A rule number or any other target.
    Other,
}

/// Returns the command, unwrapping the message envelope used by later versions.
fn command(message: &Value) -> &Value {
    message.pointer("/body/openc2/request").unwrap_or(message)
}

impl OpenC2Command {
    /// Parses a command such as `{"action": "deny", "target": {"ipv4_net": "203.0.113.7"}}`.
    pub(super) fn parse(content: &str, now: Timestamp) -> Result<Self, String> {
        let message: Value = serde_json::from_str(content)
            .map_err(|error| format!("the OpenC2 command is not valid JSON: {error}"))?;
        let command = command(&message);

        let action = match command["action"].as_str().ok_or("the OpenC2 command has no action")? {
            "deny" => OpenC2Action::Deny,
            "allow" => OpenC2Action::Allow,
            "delete" => OpenC2Action::Delete,
            "contain" => OpenC2Action::Contain,
            "query" | "scan" | "locate" | "investigate" => OpenC2Action::Query,
            _ => OpenC2Action::Other,
        };

        let targets = command["target"].as_object().filter(|targets| targets.len() == 1);
        let target = targets.and_then(|targets| targets.iter().next());
        let (kind, target) = target.ok_or("the OpenC2 command must have exactly one target")?;
        Ok(Self { action, subject: subject(kind, target)?, seconds: seconds(command, now)? })
    }
}

fn subject(kind: &str, target: &Value) -> Result<OpenC2Target, String> {
    let invalid = || format!("{target} is not a valid {kind}");
    let text = || target.as_str().ok_or_else(invalid);

    Ok(match kind {
        "ipv4_net" | "ipv6_net" => {
            let network = network(text()?).ok_or_else(invalid)?;
            if matches!(network, IpNet::V4(_)) != (kind == "ipv4_net") {
                return Err(invalid());
            }
            OpenC2Target::Traffic(Traffic::Network(network))
        }
        "ipv4_connection" => {
            OpenC2Target::Traffic(Traffic::Connection(connection(target).ok_or_else(invalid)?))
        }
        ACCOUNT => OpenC2Target::Account(text()?.to_owned()),
        SESSIONS => OpenC2Target::Sessions(text()?.to_owned()),
        ACCESS_KEY => OpenC2Target::AccessKey(text()?.to_owned()),
        RATE_LIMIT => OpenC2Target::RateLimit(rate_limit(target).ok_or_else(|| {
            let rate = format!("`packets_per_second` from 1 to {MAX_PACKET_RATE}");
            format!("{}: it takes an address or network as `dst_addr`, and {rate}", invalid())
        })?),
        "domain_name" => OpenC2Target::Resource(AffectedResource::Host(text()?.into())),
        "uri" => OpenC2Target::Resource(AffectedResource::Url(text()?.into())),
        "device" => device(target),
        _ => OpenC2Target::Other,
    })
}

/// Reads a device as an EC2 instance if it has such an ID, or else as a host.
fn device(target: &Value) -> OpenC2Target {
    let name = target["hostname"].as_str().or(target["idn_hostname"].as_str());
    let instance_id = target["device_id"].as_str().filter(|id| aws::is_id("i-", id));
    match (instance_id, name) {
        (Some(id), _) => OpenC2Target::Instance { id: id.to_owned(), name: name.map(String::from) },
        (None, Some(name)) => OpenC2Target::Resource(AffectedResource::Host(name.into())),
        (None, None) => OpenC2Target::Other,
    }
}

fn network(text: &str) -> Option<IpNet> {
    let address = text.parse::<IpAddr>().map(IpNet::from).ok();
    address.or_else(|| text.parse().ok()).map(|network| network.trunc())
}

fn rate_limit(target: &Value) -> Option<RateLimit> {
    // Ignoring an unknown field would limit more traffic than intended.
    let fields = target.as_object().filter(|fields| fields.len() == 2)?;
    let rate = fields.get("packets_per_second")?;
    // Playbook variables are substituted inside strings.
    let rate = rate.as_u64().or_else(|| rate.as_str()?.parse().ok())?;
    Some(RateLimit {
        network: network(fields.get("dst_addr")?.as_str()?)?,
        packets_per_second: u32::try_from(rate)
            .ok()
            .filter(|rate| (1..=MAX_PACKET_RATE).contains(rate))?,
    })
}

fn connection(target: &Value) -> Option<Connection> {
    let fields = target.as_object().filter(|fields| !fields.is_empty())?;
    let mut connection = Connection::default();
    for (name, value) in fields {
        let address = || match network(value.as_str()?)? {
            IpNet::V4(network) => Some(network),
            IpNet::V6(_) => None,
        };
        let port = || value.as_u64().and_then(|port| u16::try_from(port).ok());
        match name.as_str() {
            "src_addr" => connection.source = Some(address()?),
            "dst_addr" => connection.destination = Some(address()?),
            "src_port" => connection.source_port = Some(port()?),
            "dst_port" => connection.destination_port = Some(port()?),
            "protocol" => connection.protocol = Some(protocol(value.as_str()?)?),
            // Ignoring an unknown field would match more traffic than intended.
            _ => return None,
        }
    }

    let has_port = connection.source_port.or(connection.destination_port).is_some();
    let is_icmp = connection.protocol == Some(Protocol::Icmp);
    (!(has_port && is_icmp)).then_some(connection)
}

fn protocol(name: &str) -> Option<Protocol> {
    let all = [Protocol::Tcp, Protocol::Udp, Protocol::Icmp, Protocol::Sctp];
    all.into_iter().find(|protocol| protocol.name().eq_ignore_ascii_case(name))
}

/// Returns the command's duration in seconds, from its `duration` or `stop_time` in milliseconds.
fn seconds(command: &Value, now: Timestamp) -> Result<Option<u32>, String> {
    let args = &command["args"];
    let start = args["start_time"].as_i64().unwrap_or_else(|| now.millis());
    // A start within the next second counts as immediate.
    if start > now.millis() + 1_000 {
        return Err("an OpenC2 start_time in the future is not supported".to_owned());
    }

    let millis = match (&args["duration"], &args["stop_time"]) {
        (Value::Null, Value::Null) => return Ok(None),
        (Value::Null, stop) => stop.as_i64().map(|stop| stop.saturating_sub(now.millis())),
        (duration, _) => duration.as_i64(),
    };
    let millis = millis.ok_or("OpenC2 times must be integer milliseconds")?.max(0);
    Ok(Some(u32::try_from(millis.saturating_add(999) / 1_000).unwrap_or(u32::MAX)))
}

const REQUEST_ID: &str = "x-request-id";

/// A command for an external actuator, as an HTTP request and parsed for the safety policy.
pub(super) struct OpenC2Call {
    pub call: HttpCall,
    pub command: OpenC2Command,
}

impl OpenC2Call {
    /// Adds the request ID that a producer must send (OpenC2 over HTTPS 1.1, section 3.3.3).
    pub fn new(mut call: HttpCall, command: OpenC2Command, key: &ActionKey) -> Self {
        let message: Value = serde_json::from_slice(&call.body).unwrap_or_default();
        let id = message["headers"]["request_id"].as_str();
        let id = id.filter(|id| !id.contains(char::is_control));
        call.set_default_header(REQUEST_ID, id.map_or_else(|| key.to_string(), str::to_owned));
        Self { call, command }
    }
}

impl Operation for OpenC2Call {
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        let check_host = |name: &String| policy.check(&AffectedResource::Host(name.into()));
        let check_unknown = |verdict| {
            let message: Value = serde_json::from_slice(&self.call.body).unwrap_or_default();
            unknown::check(policy, verdict, "target", &command(&message)["target"])
        };

        match (self.command.action, &self.command.subject) {
            // These actions cut nothing off.
            (OpenC2Action::Delete | OpenC2Action::Query, _) => Ok(()),
            (OpenC2Action::Allow, OpenC2Target::Traffic(traffic)) => {
                traffic.check(policy, FirewallVerdict::Allow)
            }
            (OpenC2Action::Allow, OpenC2Target::Other) => check_unknown(FirewallVerdict::Allow),
            (OpenC2Action::Allow, _) => Ok(()),
            (_, OpenC2Target::Other) => check_unknown(FirewallVerdict::Deny),
            (_, OpenC2Target::Traffic(traffic)) => traffic.check(policy, FirewallVerdict::Deny),
            (_, OpenC2Target::RateLimit(limit)) => {
                policy.check(&AffectedResource::Network(limit.network))
            }
            (
                _,
                OpenC2Target::Account(name)
                | OpenC2Target::Sessions(name)
                | OpenC2Target::AccessKey(name),
            ) => policy.check(&AffectedResource::Account(name.as_str().into())),
            (_, OpenC2Target::Instance { id, name }) => {
                if let Some(name) = name {
                    check_host(name)?;
                }
                check_host(id)
            }
            (_, OpenC2Target::Resource(resource)) => policy.check(resource),
        }
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        send(&self.call, attempt.is_retry, replies).map(|outcome| AppliedEffect {
            expires: self.command.seconds.map(|seconds| attempt.expiry(seconds)),
            output: outcome.output,
            ..attempt.effect(self.call.to_string(), outcome.undo_token)
        })
    }

    fn undo(&self, attempt: &UndoAttempt<'_>, replies: &[IoReply]) -> Option<Progress<()>> {
        let UndoToken::Rule { profile, number } = attempt.token? else { return None };
        Some(undo(&self.call, profile, *number, replies))
    }

    fn describe(&self, _: &str) -> String {
        let message: Value = serde_json::from_slice(&self.call.body).unwrap_or_default();
        let action = &command(&message)["action"];
        let target = &command(&message)["target"];
        super::redact_urls(&format!("Send OpenC2 {action} for {target} to {}", self.call.url))
    }
}

/// The result of a command sent to an external actuator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenC2Outcome {
    pub undo_token: UndoToken,
    pub output: String,
}

/// Sends a command and reads its outcome. `is_retry` means that it may already have been sent.
pub(super) fn send(
    call: &HttpCall,
    is_retry: bool,
    replies: &[IoReply],
) -> Progress<OpenC2Outcome> {
    call.send(is_retry, replies).and_then(parse_outcome)
}

fn parse_outcome(output: String) -> Progress<OpenC2Outcome> {
    let response = response(&output);
    // The HTTP status covers only the transport. The OpenC2 status covers the command.
    match response["status"].as_u64() {
        Some(200..=299) | None => {}
        Some(102) => return Progress::Unknown("the OpenC2 command is still running".to_owned()),
        Some(status) => {
            let text = super::one_line(response["status_text"].as_str().unwrap_or_default());
            return Progress::Failed(format!("OpenC2 status {status}: {text}"));
        }
    }

    let rule = NUMBERED_PROFILES.into_iter().find_map(|profile| {
        let number = response["results"][profile]["rule_number"].as_u64()?;
        Some(UndoToken::Rule { profile: profile.to_owned(), number })
    });
    Progress::Done(OpenC2Outcome { undo_token: rule.unwrap_or(UndoToken::Irreversible), output })
}

/// Parses a response, unwrapping the message envelope used by later versions.
fn response(text: &str) -> Value {
    let mut message: Value = serde_json::from_str(text).unwrap_or_default();
    message.pointer_mut("/body/openc2/response").map(Value::take).unwrap_or(message)
}

/// Deletes the rule with the `number` that the actuator reported when it created the rule.
pub fn undo(call: &HttpCall, profile: &str, number: u64, replies: &[IoReply]) -> Progress<()> {
    // Only an OpenC2 404 shows that the rule is gone. An HTTP 404 could also be a wrong URL.
    if replies.first().is_some_and(|reply| response(reply.text())["status"] == 404) {
        return Progress::Done(());
    }
    // `false`: not marked as a retry, which would keep a POST from being sent.
    let is_retry = false;
    send(&delete_call(call, profile, number), is_retry, replies).map(|_| ())
}

/// Builds the delete request for a rule, in the same format as the original call.
fn delete_call(call: &HttpCall, profile: &str, number: u64) -> HttpCall {
    let mut message: Value = serde_json::from_slice(&call.body).unwrap_or_default();
    let mut request = json!({
        "action": "delete",
        "target": { format!("{profile}:rule_number"): number },
        "args": { "response_requested": "complete" },
    });
    // Only the actuator that created the rule knows it.
    for part in ["actuator", "profile"] {
        if let Some(value) = command(&message).get(part) {
            request[part] = value.clone();
        }
    }

    if let Some(Value::String(id)) = message.pointer_mut("/headers/request_id") {
        id.push_str("-undo");
    }
    match message.pointer_mut("/body/openc2/request") {
        Some(wrapped) => *wrapped = request,
        None => message = request,
    }

    let mut call = HttpCall { body: message.to_string().into_bytes(), ..call.clone() };
    // This is a different request, so it must not reuse the idempotency key.
    call.headers.retain(|(name, _)| !name.eq_ignore_ascii_case("idempotency-key"));
    for (name, value) in &mut call.headers {
        if name.eq_ignore_ascii_case(REQUEST_ID) {
            value.push_str("-undo");
        }
    }
    call
}

#[cfg(test)]
mod tests;
