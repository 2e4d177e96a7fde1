//! Activities: events with a common cause, such as a process tree, a logon, or the use of one cloud
//! account from one network.
//!
//! Detection files what it has observed about an activity with each of its findings, and the
//! conclusions are derived from that. An activity is *confirmed* as an intrusion by a hostile
//! match, or by unusual matches of several tactics in a short time.

use crate::technique::class_tactic;
use crate::{FindingClass, Severity, Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// The number of tactics that confirm an activity without a hostile match.
pub const CONFIRMING_TACTICS: usize = 3;

/// The time within which those tactics must occur, in seconds.
const TACTICS_WINDOW_SECS: f64 = 3_600.0;

/// The time for which tactics confirm an activity, in seconds. An agent's tree lives for months.
pub const CONFIRMATION_SECS: f64 = 86_400.0;

/// The time for which a hostile match confirms an activity, and a file counts as planted.
pub const HOSTILE_SECS: f64 = 14.0 * 86_400.0;

/// The ID of an activity. It derives from the activity's first event, so all nodes agree on it.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct ActivityId(pub u64);

impl ActivityId {
    fn parse(text: &str) -> Option<Self> {
        u64::from_str_radix(text, 16).ok().map(Self)
    }
}

impl fmt::Display for ActivityId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// The weight of a match as evidence against its activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Weight {
    /// Administrators also do this, and it is usual for this actor or at this site.
    Routine,
    /// Administrators also do this, but it is not usual here.
    Unusual,
    /// Only attackers do this.
    Hostile,
}

impl Weight {
    const ALL: [Self; 3] = [Self::Routine, Self::Unusual, Self::Hostile];

    const fn name(self) -> &'static str {
        match self {
            Self::Routine => "routine",
            Self::Unusual => "unusual",
            Self::Hostile => "hostile",
        }
    }
}

/// The matches of one finding in one activity: a [term](crate::terms::TermKind::Activity).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Observation {
    /// `None` if the log does not show the events' cause.
    pub activity: Option<ActivityId>,
    /// The severity that the matches have in a confirmed activity.
    pub severity: Severity,
    pub weight: Weight,
    /// The start of the activity, if it began in a way that another host can bring about: as a
    /// service, a scheduled task or a remote logon.
    pub remote_start: Option<Timestamp>,
}

impl Observation {
    /// Parses the text that `Display` writes.
    pub fn parse(text: &str) -> Option<Self> {
        let mut words = text.split(' ');
        let activity = ActivityId::parse(words.next()?);
        let severity = words.next()?;
        let weight = words.next()?;

        Some(Self {
            activity,
            severity: Severity::ALL.into_iter().find(|known| known.name() == severity)?,
            weight: Weight::ALL.into_iter().find(|known| known.name() == weight)?,
            remote_start: words.next().and_then(parse_time),
        })
    }
}

impl fmt::Display for Observation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.activity {
            Some(activity) => write!(f, "{activity}")?,
            None => f.write_str("-")?,
        }
        write!(f, " {} {}", self.severity.name(), self.weight.name())?;
        self.remote_start.map_or(Ok(()), |start| write!(f, " {}", start.secs()))
    }
}

fn parse_time(seconds: &str) -> Option<Timestamp> {
    Some(Timestamp::from_micros(seconds.parse::<i64>().ok()?.checked_mul(1_000_000)?))
}

/// An activity's access to another host: a [term](crate::terms::TermKind::Reach). It is one half of
/// a link, and the other half is an [`Observation::remote_start`] on that host. An outside host is
/// a server that the activity's tools call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reach {
    pub activity: ActivityId,
    pub time: Timestamp,
    /// Whether a command started a program there. Otherwise it was only a connection.
    pub is_execution: bool,
    pub host: Text,
}

impl Reach {
    /// Parses the text that `Display` writes.
    pub fn parse(text: &str) -> Option<Self> {
        let mut words = text.split(' ');
        Some(Self {
            activity: ActivityId::parse(words.next()?)?,
            time: parse_time(words.next()?)?,
            is_execution: words.next()? == "execution",
            host: words.next()?.into(),
        })
    }
}

impl fmt::Display for Reach {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = if self.is_execution { "execution" } else { "connection" };
        write!(f, "{} {} {kind} {}", self.activity, self.time.secs(), self.host)
    }
}

/// Returns the most tactics that the `matches` of an activity show within one hour, and the time
/// at which they first do. The matches must be in order of time.
pub fn tactics_within_hour(
    matches: impl IntoIterator<Item = (Timestamp, FindingClass)>,
) -> (usize, Timestamp) {
    let mut latest = BTreeMap::new();
    let mut most = 0;
    let mut reached_at = Timestamp::default();
    for (time, class) in matches {
        let Some(tactic) = class_tactic(class) else { continue };
        latest.insert(tactic, time);
        latest.retain(|_, seen| time.since(*seen) <= TACTICS_WINDOW_SECS);
        if latest.len() > most {
            most = latest.len();
            reached_at = time;
        }
    }
    (most, reached_at)
}

/// The place of an event in its activity. The encoding is positional.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Trace {
    pub activity: ActivityId,
    /// Whether the activity was confirmed when the event was recorded.
    pub is_confirmed: bool,
    /// Identifies the process that acted or was started, if the log names it.
    pub process: Option<u64>,
    /// The process that started this one, or that caused it as `link` says.
    pub parent: Option<u64>,
    pub link: Option<Link>,
    pub action: Action,
    /// The parent's command, if the log lacks its start and this is its first child.
    pub unlogged_parent: Option<String>,
}

impl Trace {
    /// Returns the texts, which may name a person.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.action.texts().into_iter().chain(self.unlogged_parent.as_deref())
    }
}

/// The reason why a process belongs to an activity, if its parent does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Link {
    Injection,
    PlantedProgram,
    Installation,
    Logon,
    RemoteExecution,
}

impl Link {
    pub const fn reason(self) -> &'static str {
        match self {
            Self::Injection => "from a process that was injected into",
            Self::PlantedProgram => "runs a file that an earlier step wrote or named",
            Self::Installation => "runs a service or task that an earlier step created",
            Self::Logon => "in the same logon session",
            Self::RemoteExecution => "started by an earlier step on another host",
        }
    }
}

/// The details of an event that a story needs besides its summary.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Action {
    /// Started a process. Encoded PowerShell in the command line is decoded.
    Command { program: Text, line: String },
    /// Connected to this address and port.
    Connection(Text),
    /// Looked up this domain.
    Lookup(Text),
    /// Wrote a program or script to this path.
    File(Text),
    #[default]
    Other,
}

impl Action {
    pub fn texts(&self) -> [&str; 2] {
        match self {
            Self::Command { program, line } => [program, line],
            Self::Connection(text) | Self::Lookup(text) | Self::File(text) => [text, ""],
            Self::Other => ["", ""],
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minute(minute: i64) -> Timestamp {
        Timestamp::from_micros(minute * 60_000_000)
    }

    #[test]
    fn terms_survive_their_text() {
        let activity = ActivityId(0xab);
        let full = Observation {
            activity: Some(activity),
            severity: Severity::High,
            weight: Weight::Unusual,
            remote_start: Some(minute(5)),
        };
        for observation in [full, Observation { activity: None, remote_start: None, ..full }] {
            assert_eq!(Observation::parse(&observation.to_string()), Some(observation));
        }

        let reach = Reach { activity, time: minute(5), is_execution: true, host: "fs-02".into() };
        assert_eq!(Reach::parse(&reach.to_string()), Some(reach));
    }

    #[test]
    fn tactics_count_only_within_an_hour() {
        let matches = [
            (minute(0), FindingClass::Discovery),
            (minute(30), FindingClass::Persistence),
            (minute(40), FindingClass::Persistence),
            (minute(70), FindingClass::Execution),
        ];
        assert_eq!(tactics_within_hour(matches), (2, minute(30)));
    }
}
