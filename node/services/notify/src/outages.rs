//! Describes log sources that have fallen silent. `node-health` decides which are.

use crate::alerts::{Alert, AlertKind, WebhookEvent};
use domain::{Severity, Timestamp};
use formatting::{duration, severity_key, time};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The reason why a source is no longer silent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OutageEnd {
    Resumed,
    Dismissed,
    Expired,
}

/// A period in which a source was silent.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outage {
    /// The time at which the silence was noticed.
    pub since: Timestamp,
    pub last_received: Timestamp,
    /// The pause that was exceeded, in seconds.
    pub threshold_secs: u64,
    /// The node that received the source last, if it was unreachable.
    pub unreachable_node: Option<String>,
    pub end: Option<(Timestamp, OutageEnd)>,
    /// Whether the source is a host that has not shown that it runs day and night.
    #[serde(default)]
    pub may_be_asleep: bool,
}

/// A source with its latest outage. The names are printable.
#[derive(Clone, Debug, PartialEq)]
pub struct SourceAlert {
    pub source: String,
    pub sender: String,
    pub outage: Outage,
}

impl From<&SourceAlert> for Alert {
    fn from(silence: &SourceAlert) -> Self {
        Self {
            kind: AlertKind::SilentSource,
            name: silence.source.clone(),
            severity: silence.severity(),
            since: silence.outage.since,
            began: silence.outage.last_received,
            ended: silence.outage.end.map(|(at, _)| at),
            title: silence.title(),
            advice: silence.advice(),
            facts: silence.facts(),
            event: silence.event(),
            incident: None,
        }
    }
}

impl SourceAlert {
    /// Returns high if the source is a whole sender, because all hosts that it forwards for are
    /// then silent too. A host that may be asleep stays below what people are notified of.
    fn severity(&self) -> Severity {
        if self.source == self.sender {
            Severity::High
        } else if self.outage.may_be_asleep {
            Severity::Low
        } else {
            Severity::Medium
        }
    }

    fn verb(&self) -> &'static str {
        match self.outage.end {
            None => "silent",
            Some((_, OutageEnd::Resumed)) => "resumed",
            Some((_, OutageEnd::Dismissed)) => "dismissed",
            Some((_, OutageEnd::Expired)) => "expired",
        }
    }

    fn title(&self) -> String {
        format!("Log source {}: {}", self.verb(), self.source)
    }

    /// Returns the advice for an ongoing outage.
    pub fn advice(&self) -> String {
        match &self.outage.unreachable_node {
            Some(node) => format!("check node {node}, which received it last and is unreachable"),
            None => "check the sender, or dismiss the source on the console's Sources page".into(),
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let Outage { last_received, threshold_secs, end, .. } = self.outage;
        let mut facts =
            vec![("Sender", self.sender.clone()), ("Silent since", time(last_received))];
        match end {
            Some((at, _)) => facts.push(("Duration", duration(at.since(last_received)))),
            None => {
                facts.push(("Longest expected pause", duration(threshold_secs as f64)));
                facts.push(("Recommended action", self.advice()));
            }
        }
        facts
    }

    fn event(&self) -> WebhookEvent {
        let data = json!({
            "source": self.source,
            "sender": self.sender,
            "severity": severity_key(self.severity()),
            "last_received": time(self.outage.last_received),
            "silent_after_secs": self.outage.threshold_secs,
            "unreachable_node": self.outage.unreachable_node,
            "ended": self.outage.end.map(|(at, _)| time(at)),
        });
        WebhookEvent { kind: format!("source.{}", self.verb()), data }
    }
}
