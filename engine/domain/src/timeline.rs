//! The events of a forensic timeline, and the steps that outline an attack.

use crate::activity::{Action, Trace};
use crate::entity::{Entity, hash_bytes};
use crate::event::{Position, Value};
use crate::{
    Body, Event, EventClass, Example, Finding, FindingId, Host, Severity, Text, Timestamp, Verdict,
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// The title under which the models' alerts appear among the rules.
pub const MODEL_ALERT: &str = "Anomaly detected by the models";

/// The title under which an event appears that matched no rule, but belongs to a confirmed
/// activity. It is in its finding's timeline, but not in its count.
pub const RELATED_EVENT: &str = "Part of the same activity";

/// The longest name of a host or account.
const MAX_NAME_BYTES: usize = 256;

/// The number of steps after which an outline accepts only those of a new rule.
const MAX_SIMILAR_STEPS: usize = 16;

/// The same for the steps of activities, each of which has a command or object of its own.
pub const MAX_TRACED_STEPS: usize = 400;

const MAX_STEP_SUMMARY_BYTES: usize = 400;

/// The hosts and the account of an event. A name is empty if the event has none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parties {
    /// The organization's host on which the event took place.
    pub host: Text,
    pub account: Text,
    pub source: Text,
    pub destination: Text,
}

impl Parties {
    /// Extracts the parties. Activity in a cloud service has no host. Otherwise, the host is the
    /// one that logged the event or, for a network sensor's event, its internal side.
    pub fn of(event: &Event) -> Self {
        let name = |host: Option<&Host>| {
            let remote = host.filter(|host| !host.is_loopback());
            remote.map(|host| shorten(&host.to_string())).unwrap_or_default()
        };
        let source = name(event.src.as_ref().map(|end| &end.host));
        let account = event.user.as_deref().map(shorten).unwrap_or_default();
        if event.is_api_call() || event.is_service_sign_in() {
            return Self { account, source, ..Self::default() };
        }

        // A resolver is not the target of the queries that it answers.
        let target = event.dst.as_ref().filter(|_| !matches!(event.body, Body::Dns(_)));
        let destination = name(target.map(|end| &end.host));
        let is_logged_by_destination = event.is_from_host_log()
            || event.is_from_access_log()
            || matches!(event.body, Body::Authentication(_));

        let is_on_source = event.is_src_internal() && !is_logged_by_destination;
        let host = if is_on_source { source.clone() } else { destination.clone() };

        let mut parties = Self { host, account, source, destination };
        if event.origin.product == "windows" {
            parties.add_windows_hosts(event);
        }
        parties
    }

    /// Adds the hosts that a Windows record names outside the event's endpoints.
    fn add_windows_hosts(&mut self, event: &Event) {
        let text = |name: &str| event.extra(name).and_then(Value::as_str);
        let computer_fields = ["Computer", "ComputerName", "Hostname", "host.name"];
        if let Some(computer) = computer_fields.into_iter().find_map(text) {
            self.host = shorten(computer);
        }

        let Some(Value::Int(event_id)) = event.extra("EventID") else { return };
        let is_inbound = || {
            event.extra("Initiated") == Some(&Value::Bool(false))
                || text("Initiated").is_some_and(|flag| flag.eq_ignore_ascii_case("false"))
        };
        match (event.origin.service.as_str(), event_id) {
            // An inbound network connection.
            ("sysmon", 3) if is_inbound() => self.destination = self.host.clone(),
            // The Remote Desktop client connects to the server in `Value`.
            ("terminalservices-rdpclient", 1024 | 1102) => {
                self.source = self.host.clone();
                self.destination = text("Value").map(shorten).unwrap_or_default();
            }
            ("terminalservices-localsessionmanager", _) => {
                // A session at the console has the word LOCAL instead.
                let client = text("Address").filter(|address| address.parse::<IpAddr>().is_ok());
                self.source = client.map(shorten).unwrap_or_default();
            }
            _ => {}
        }
    }

    pub fn names(&self) -> [&str; 4] {
        [&self.host, &self.account, &self.source, &self.destination]
    }
}

fn shorten(name: &str) -> Text {
    name[..name.floor_char_boundary(MAX_NAME_BYTES)].into()
}

/// A rule that matched an event, or the models' alert on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    pub title: Text,
    pub severity: Severity,
    pub technique: Option<Text>,
}

impl Cause {
    /// Returns the cause of a [related event](RELATED_EVENT).
    pub fn related() -> Self {
        Self { title: RELATED_EVENT.into(), severity: Severity::Informational, technique: None }
    }

    pub fn is_related(&self) -> bool {
        self.title == RELATED_EVENT
    }

    /// Returns the title, if it is that of a rule.
    pub fn rule(&self) -> Option<&str> {
        (!self.is_related() && self.title != MODEL_ALERT).then_some(&self.title)
    }

    /// Returns a verdict's rules, followed by the models if they have flagged the event.
    pub fn all_of(verdict: &Verdict, is_model_alert: bool) -> Vec<Self> {
        let rules = verdict.rules.iter().map(|hit| Self {
            title: hit.title.clone(),
            severity: hit.severity,
            technique: hit.technique.clone(),
        });
        let models = is_model_alert.then(|| Self {
            title: MODEL_ALERT.into(),
            severity: verdict.severity,
            technique: None,
        });
        rules.chain(models).collect()
    }
}

/// An event that matched a rule, raised a model alert, or is [related](RELATED_EVENT) to one that
/// did. The encoding is positional.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Match {
    pub time: Timestamp,
    /// `None` if the event's rules are too weak to report it.
    pub finding: Option<FindingId>,
    pub parties: Parties,
    pub causes: Vec<Cause>,
    /// Whether the alert is about the window of activity that ends with this event.
    pub is_window: bool,
    pub summary: String,
    /// The name of the file or stream.
    pub log: Text,
    pub position: Position,
    pub record: String,
    /// It is encoded separately, because the encoding has no room for another field.
    #[serde(skip)]
    pub trace: Option<Box<Trace>>,
}

/// The place of a match in a timeline. Events with equal times keep the order of their log, and an
/// event that is analyzed again has the same key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MatchKey {
    pub time: Timestamp,
    pub offset: u64,
    pub digest: u64,
    pub finding: Option<FindingId>,
    pub is_window: bool,
}

impl Match {
    /// The longest record that a store retains.
    pub const MAX_STORED_BYTES: usize = 8 << 10;

    /// Converts an example: a flagged event that is stored with its finding. It has no endpoints,
    /// so the finding's entity is the only party. If no rule matched, the models must have alerted.
    pub fn from_example(finding: &Finding, example: Example) -> Self {
        let name = finding.entity.with_text(shorten);
        let parties = match finding.entity {
            Entity::User(_) => Parties { account: name, ..Parties::default() },
            Entity::Host(_) | Entity::Source(_) => Parties { host: name, ..Parties::default() },
        };

        Self {
            time: example.time,
            finding: Some(finding.id),
            parties,
            causes: Cause::all_of(&example.verdict, example.verdict.rules.is_empty()),
            is_window: example.class == EventClass::Window,
            summary: example.summary,
            log: example.source,
            position: example.position,
            record: example.raw,
            trace: None,
        }
    }

    pub fn is_related(&self) -> bool {
        self.causes.first().is_some_and(Cause::is_related)
    }

    pub fn key(&self) -> MatchKey {
        MatchKey {
            time: self.time,
            offset: self.position.offset,
            digest: hash_bytes(self.stored_part().as_bytes()),
            finding: self.finding,
            is_window: self.is_window,
        }
    }

    /// Returns the part of the record that survives `into_stored`, so that both have the same key.
    fn stored_part(&self) -> &str {
        &self.record[..self.record.floor_char_boundary(Self::MAX_STORED_BYTES - '…'.len_utf8())]
    }

    /// Cuts the record to the length that a store retains, and marks the cut.
    #[must_use]
    pub fn into_stored(mut self) -> Self {
        if self.record.len() > Self::MAX_STORED_BYTES {
            self.record = format!("{}…", self.stored_part());
        }
        self
    }

    /// Returns the texts that may name a person.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        let action = self.trace.iter().flat_map(|trace| trace.texts());
        self.parties.names().into_iter().chain([&*self.summary, &*self.record]).chain(action)
    }

    /// Returns the approximate size in memory.
    pub fn weight(&self) -> usize {
        let texts: usize = self.texts().map(str::len).sum();
        let causes = self.causes.iter().map(|cause| size_of::<Cause>() + cause.title.len());
        size_of::<Self>() + self.log.len() + texts + causes.sum::<usize>()
    }
}

/// The first event of one rule among the same parties or, in an activity, with the same action.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Step {
    pub time: Timestamp,
    pub parties: Parties,
    pub cause: Cause,
    pub summary: String,
    /// It is encoded separately, like that of a [`Match`].
    #[serde(skip)]
    pub trace: Option<Box<Trace>>,
    /// The record of a related event, which no example has. It is never sent to other nodes.
    #[serde(skip)]
    pub record: String,
}

impl Step {
    /// Returns the command line, if the step started a process of an activity.
    pub fn command(&self) -> Option<&str> {
        match &self.trace.as_ref()?.action {
            Action::Command { line, .. } => Some(line),
            _ => None,
        }
    }

    /// Returns whether `matched` does what this step did.
    fn has_action_of(&self, matched: &Match) -> bool {
        match (&self.trace, &matched.trace) {
            (Some(own), Some(other)) => {
                // A rule on the details of a process may match thousands of its events.
                let is_same_detail = || {
                    self.summary == summary_of(matched)
                        || (own.process.is_some() && !self.cause.is_related())
                };
                let is_same_actor = || own.process == other.process && is_same_detail();
                own.activity == other.activity
                    && own.action == other.action
                    && (own.action != Action::Other || is_same_actor())
            }
            (None, None) => self.parties == matched.parties,
            _ => false,
        }
    }
}

fn summary_of(matched: &Match) -> &str {
    &matched.summary[..matched.summary.floor_char_boundary(MAX_STEP_SUMMARY_BYTES)]
}

/// The distinct steps of one finding.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Outline {
    pub steps: Vec<Step>,
}

impl Outline {
    /// Adds a match under its most severe cause, unless it repeats an earlier step.
    pub fn add(&mut self, matched: &Match) {
        // A rule's title says more than the models' alert. Reversing makes the first of equal
        // causes win.
        let priority = |cause: &&Cause| (cause.title != MODEL_ALERT, cause.severity);
        let Some(cause) = matched.causes.iter().rev().max_by_key(priority) else { return };

        let is_confirmed = matched.trace.as_ref().is_some_and(|trace| trace.is_confirmed);
        let limit = if is_confirmed { MAX_TRACED_STEPS } else { MAX_SIMILAR_STEPS };
        let is_full = self.steps.len() >= limit;
        let is_repeated =
            |step: &Step| step.cause == *cause && (is_full || step.has_action_of(matched));
        if self.steps.iter().any(is_repeated) {
            return;
        }

        self.steps.reserve_exact(1);
        self.steps.push(Step {
            time: matched.time,
            parties: matched.parties.clone(),
            cause: cause.clone(),
            summary: summary_of(matched).to_owned(),
            trace: matched.trace.clone(),
            record: if cause.is_related() { matched.stored_part() } else { "" }.to_owned(),
        });
    }
}
