//! CrowdSec actuator: creates decisions through the local API for bouncers to enforce.
//!
//! The scenario name contains the action key, which is used to find and delete the decisions.
//! CrowdSec does not validate its input or deduplicate requests.
//!
//! In CrowdSec, a decision is a ban, its scenario is the stated reason, and a bouncer is the
//! firewall or proxy plugin that applies it.

use super::host::Endpoint;
use super::openc2::{OpenC2Action, OpenC2Command, OpenC2Target};
use super::reconcile::{Reconciler, reconcile};
use super::replay::{Interrupt, Replay};
use super::task::{ALREADY_EXPIRED, ActuatorDriver, Attempt, Operation, PlanResult, UndoAttempt};
use super::traffic::Traffic;
use super::{AppliedEffect, IoReply, IoRequest, Progress, UndoToken};
use crate::action_request::ActionKey;
use crate::document::Secret;
use crate::safety::{AffectedResource, PolicyViolation, SafetyPolicy, format_net, is_single};
use domain::Timestamp;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::sync::Arc;

const ORIGIN: &str = "watchfire";

/// The user agent. CrowdSec reports a wrong password unless it has the form `name/version`.
const USER_AGENT: &str = concat!("watchfire/", env!("CARGO_PKG_VERSION"));

/// A CrowdSec server with a machine account for Watchfire (`cscli machines add`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Crowdsec {
    /// URL of the local API, such as `https://crowdsec.example:8080`.
    pub url: String,
    pub machine: String,
    pub password: Secret,
}

impl ActuatorDriver for Crowdsec {
    fn endpoint(&self) -> Option<Endpoint<'_>> {
        Some(Endpoint::Url(&self.url))
    }

    fn location(&self, _: &str) -> Option<String> {
        Some(super::redact_urls(&self.url))
    }

    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt> {
        // A machine that can sign in has all the rights that Watchfire needs.
        replay.send(&self.login())?.output().map_err(|reason| self.login_failure(&reason))?;
        Ok(Vec::new())
    }

    fn plan(&self, command: &OpenC2Command, seconds: u32) -> PlanResult {
        let OpenC2Target::Traffic(Traffic::Network(network)) = command.subject else {
            return Err("use this target: it supports only networks");
        };
        match command.action {
            OpenC2Action::Deny => Ok(Arc::new(Ban { server: self.clone(), network, seconds })),
            OpenC2Action::Delete => Ok(Arc::new(Unban { server: self.clone(), network })),
            _ => Err("run this action: it supports only deny and delete"),
        }
    }
}

struct Ban {
    server: Crowdsec,
    network: IpNet,
    seconds: u32,
}

impl Operation for Ban {
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        policy.check(&AffectedResource::Network(self.network))
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        if self.seconds == 0 {
            return Progress::Failed(ALREADY_EXPIRED.to_owned());
        }

        let description = format!("{}: deny {}", attempt.actuator(), format_net(self.network));
        let applied =
            self.server.apply(attempt.key(), self.network, self.seconds, attempt.now, replies);
        applied.map(|left| AppliedEffect {
            expires: Some(attempt.expiry(left)),
            ..attempt.effect(description, UndoToken::Keyed)
        })
    }

    fn undo(&self, attempt: &UndoAttempt<'_>, replies: &[IoReply]) -> Option<Progress<()>> {
        Some(self.server.undo(attempt.key, replies))
    }

    fn describe(&self, actuator: &str) -> String {
        let network = format_net(self.network);
        let minutes = super::format_minutes(self.seconds);
        format!("Block {network} for {minutes} on {actuator}")
    }
}

/// Removes all of Watchfire's bans on a network.
struct Unban {
    server: Crowdsec,
    network: IpNet,
}

impl Operation for Unban {
    /// Lifting a block cannot cut off a protected resource.
    fn check(&self, _: &SafetyPolicy) -> Result<(), PolicyViolation> {
        Ok(())
    }

    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect> {
        let deleted = self.server.delete(self.network, replies);
        deleted.map(|()| attempt.effect(self.describe(attempt.actuator()), UndoToken::Irreversible))
    }

    fn describe(&self, actuator: &str) -> String {
        format!("Unblock {} on {actuator}", format_net(self.network))
    }
}

/// Watchfire's decisions in a listing of alerts.
#[derive(Clone, Debug, PartialEq)]
struct Decisions {
    active: Vec<Decision>,
}

#[derive(Clone, Debug, PartialEq)]
struct Decision {
    /// The banned address or network.
    value: String,
    remaining_secs: u32,
}

impl Crowdsec {
    /// Bans `network` for `seconds` from `now`. Returns the seconds remaining.
    pub fn apply(
        &self,
        key: &ActionKey,
        network: IpNet,
        seconds: u32,
        now: Timestamp,
        replies: &[IoReply],
    ) -> Progress<u32> {
        self.with_token(replies, |token, replies| {
            // The server does not apply its allowlists to an alert that comes with decisions.
            let value = format_net(network);
            let Some((listed, replies)) = replies.split_first() else {
                let path = format!("allowlists/check/{}", escape(&value));
                return Progress::Request(self.request("GET", &path, Some(token), None, false));
            };

            match check_allowlists(listed) {
                Ok(()) => {
                    reconcile(&Put { server: self, token, key, network, seconds, now }, replies)
                }
                Err(reason) => Progress::Failed(format!("{value} was not banned: {reason}")),
            }
        })
    }

    pub fn undo(&self, key: &ActionKey, replies: &[IoReply]) -> Progress<()> {
        let filter = by_key(key);
        self.remove(&filter, &filter, replies)
    }

    /// Deletes all of Watchfire's decisions about an address or network.
    pub fn delete(&self, network: IpNet, replies: &[IoReply]) -> Progress<()> {
        let value = format!("value={}&origin={ORIGIN}", escape(&format_net(network)));
        let scope = scope(network);
        // The two endpoints use different names for the same filter.
        self.remove(&format!("{value}&scope={scope}"), &format!("{value}&scopes={scope}"), replies)
    }

    /// Deletes the decisions that `delete_filter` selects, and verifies that with `find_filter`.
    fn remove(&self, find_filter: &str, delete_filter: &str, replies: &[IoReply]) -> Progress<()> {
        self.with_token(replies, |token, replies| {
            reconcile(&Remove { server: self, token, find_filter, delete_filter }, replies)
        })
    }

    fn login(&self) -> IoRequest {
        let credentials = json!({ "machine_id": self.machine, "password": self.password.0 });
        self.request("POST", "watchers/login", None, Some(&credentials), false)
    }

    fn login_failure(&self, reason: &str) -> String {
        format!("CrowdSec login as {} failed: {reason}", self.machine)
    }

    /// Logs in, then calls `then` with the token and the remaining replies.
    fn with_token<T>(
        &self,
        replies: &[IoReply],
        then: impl FnOnce(&str, &[IoReply]) -> Progress<T>,
    ) -> Progress<T> {
        let Some((first, rest)) = replies.split_first() else {
            return Progress::Request(self.login());
        };
        if let Some(reason) = first.error() {
            return Progress::Failed(self.login_failure(&reason));
        }

        let body: Value = serde_json::from_str(first.text()).unwrap_or_default();
        match body["token"].as_str() {
            Some(token) => then(token, rest),
            None => Progress::Failed("the CrowdSec login response has no token".to_owned()),
        }
    }

    /// Builds an API request. `mutates` is set if it changes decisions, which a dry run must not.
    fn request(
        &self,
        method: &str,
        path: &str,
        token: Option<&str>,
        body: Option<&Value>,
        mutates: bool,
    ) -> IoRequest {
        let mut headers = vec![("user-agent".to_owned(), USER_AGENT.to_owned())];
        if let Some(token) = token {
            headers.push(("authorization".to_owned(), format!("Bearer {token}")));
        }
        if body.is_some() {
            headers.push(("content-type".to_owned(), "application/json".to_owned()));
        }

        IoRequest::Http {
            method: method.to_owned(),
            url: format!("{}/v1/{path}", self.url.trim_end_matches('/')),
            headers,
            body: body.map(|body| body.to_string().into_bytes()).unwrap_or_default(),
            mutates,
        }
    }

    fn find(&self, token: &str, filter: &str) -> IoRequest {
        let path = format!("alerts?{filter}&has_active_decision=true");
        self.request("GET", &path, Some(token), None, false)
    }
}

fn check_allowlists(reply: &IoReply) -> Result<(), String> {
    // Versions before 1.6.6 have no allowlists.
    if matches!(reply, IoReply::Http { status: 404, .. }) {
        return Ok(());
    }

    let text = reply.output().map_err(|error| format!("cannot check the allowlists: {error}"))?;
    let body: Value = serde_json::from_str(text)
        .map_err(|_| "cannot check the allowlists: the response is not JSON")?;
    if body["allowlisted"] != true {
        return Ok(());
    }

    let entry = super::one_line(body["reason"].as_str().unwrap_or_default());
    Err(format!("it is on a CrowdSec allowlist ({entry})"))
}

fn scenario(key: &ActionKey) -> String {
    format!("{ORIGIN}/{key}")
}

fn by_key(key: &ActionKey) -> String {
    format!("scenario={}", escape(&scenario(key)))
}

fn scope(network: IpNet) -> &'static str {
    if is_single(network) { "Ip" } else { "Range" }
}

/// Percent-encodes an address or key for a query string.
fn escape(text: &str) -> String {
    text.replace('/', "%2F").replace(':', "%3A")
}

impl Decisions {
    fn read(reply: &IoReply) -> Result<Self, String> {
        // An empty list may arrive as `null`.
        let alerts: Option<Vec<Value>> = serde_json::from_str(reply.output()?)
            .map_err(|error| format!("cannot parse the CrowdSec alert list: {error}"))?;
        let alerts = alerts.unwrap_or_default();

        let decisions = alerts.iter().filter_map(|alert| alert["decisions"].as_array()).flatten();
        let own = decisions.filter(|decision| decision["origin"] == ORIGIN);
        let active = own.filter_map(|decision| {
            let left = parse_duration(decision["duration"].as_str()?).filter(|left| *left > 0.0)?;
            let value = decision["value"].as_str()?.to_owned();
            Some(Decision { value, remaining_secs: left as u32 })
        });
        Ok(Self { active: active.collect() })
    }
}

/// Parses a Go duration such as `59m48.25s`, `-25.5ms` or `1h0m0s` into seconds.
fn parse_duration(duration: &str) -> Option<f64> {
    let (sign, mut rest) = duration.strip_prefix('-').map_or((1.0, duration), |rest| (-1.0, rest));
    let mut sum = 0.0;
    while !rest.is_empty() {
        let unit_start = rest.find(|c: char| !c.is_ascii_digit() && c != '.')?;
        let (number, tail) = rest.split_at(unit_start);
        let unit_len = tail.find(|c: char| c.is_ascii_digit()).unwrap_or(tail.len());
        let (unit, tail) = tail.split_at(unit_len);

        let scale = match unit {
            "h" => 3_600.0,
            "m" => 60.0,
            "s" => 1.0,
            "ms" => 1e-3,
            "µs" => 1e-6,
            "ns" => 1e-9,
            _ => return None,
        };
        sum += number.parse::<f64>().ok()? * scale;
        rest = tail;
    }
    Some(sign * sum)
}

/// Creates a ban unless it exists. Its outcome is the number of seconds remaining.
struct Put<'a> {
    server: &'a Crowdsec,
    token: &'a str,
    key: &'a ActionKey,
    network: IpNet,
    seconds: u32,
    now: Timestamp,
}

impl Reconciler<Decisions, u32> for Put<'_> {
    fn read_request(&self) -> IoRequest {
        self.server.find(self.token, &by_key(self.key))
    }

    fn read(&self, reply: &IoReply) -> Result<Decisions, String> {
        Decisions::read(reply)
    }

    fn outcome(&self, observed: &Decisions) -> Option<u32> {
        let value = format_net(self.network);
        let decision = observed.active.iter().find(|decision| decision.value == value)?;
        Some(decision.remaining_secs)
    }

    fn change(&self, _: &Decisions) -> Result<IoRequest, String> {
        let scenario = scenario(self.key);
        let value = format_net(self.network);
        let scope = scope(self.network);
        // A decision's duration counts from the end of its alert.
        let now = jiff::Timestamp::from_second(self.now.secs())
            .map_err(|_| "the node's clock is out of range".to_owned())?
            .to_string();

        let alert = json!([{
            "scenario": scenario, "scenario_hash": "", "scenario_version": "",
            "message": format!("{value} denied by {ORIGIN}"),
            "events": [], "events_count": 1, "capacity": 0, "leakspeed": "0", "simulated": false,
            "start_at": now, "stop_at": now,
            "source": { "scope": scope, "value": value },
            "decisions": [{
                "origin": ORIGIN, "scenario": scenario, "type": "ban",
                "scope": scope, "value": value, "duration": format!("{}s", self.seconds),
            }],
        }]);
        Ok(self.server.request("POST", "alerts", Some(self.token), Some(&alert), true))
    }
}

struct Remove<'a> {
    server: &'a Crowdsec,
    token: &'a str,
    find_filter: &'a str,
    delete_filter: &'a str,
}

impl Reconciler<Decisions, ()> for Remove<'_> {
    fn read_request(&self) -> IoRequest {
        self.server.find(self.token, self.find_filter)
    }

    fn read(&self, reply: &IoReply) -> Result<Decisions, String> {
        Decisions::read(reply)
    }

    fn outcome(&self, observed: &Decisions) -> Option<()> {
        observed.active.is_empty().then_some(())
    }

    fn change(&self, _: &Decisions) -> Result<IoRequest, String> {
        let path = format!("decisions?{}", self.delete_filter);
        Ok(self.server.request("DELETE", &path, Some(self.token), None, true))
    }
}

#[cfg(test)]
mod tests;
