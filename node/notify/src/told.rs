//! The state of each finding as last delivered to a channel. Comparing it with the current findings
//! yields the pending notifications, so no queue grows while a channel is down.

use cluster::replication::Record;
use regions::threats::Status;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use threat::{Classification, Severity, ThreatId};

/// The magic string of a state file. Its format version follows.
const HEAD: &str = "watchfire told";
const FORMAT: u32 = 1;

/// The parts of a finding whose change triggers a notification: severity, status and
/// classification. They are packed into one byte, since there can be a million findings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct State(u8);

/// The flag of the finding that identifies an incident's notices.
const LEAD: u8 = 1 << 7;

impl State {
    pub fn of(record: &Record) -> Self {
        let status = match record.status() {
            Status::Open => 0,
            Status::InProgress => 1,
            Status::Closed => 2,
        };
        let said = record.handling().and_then(|h| h.classification.get()).copied().flatten();
        let said = match said {
            None => 0,
            Some(Classification::TruePositive) => 1,
            Some(Classification::FalsePositive) => 2,
        };
        Self(record.gravity().id() | status << 3 | said << 5)
    }

    pub fn severity(self) -> Severity {
        let id = self.0 & 7;
        Severity::ALL.into_iter().find(|s| s.id() == id).unwrap_or_default()
    }

    /// Returns whether the finding was closed.
    pub const fn is_closed(self) -> bool {
        self.0 >> 3 & 3 == 2
    }

    /// Returns whether this is the lead finding of a notice.
    pub const fn leads(self) -> bool {
        self.0 & LEAD != 0
    }

    /// Sets or clears the lead flag.
    #[must_use]
    pub const fn leading(self, leads: bool) -> Self {
        Self(if leads { self.0 | LEAD } else { self.0 & !LEAD })
    }
}

/// The delivered state of one finding. Times are in milliseconds, and the later entry wins a merge.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Entry {
    /// The time of this entry.
    pub at: i64,
    /// The time of the last message; 0 for findings that predate the channel.
    pub said: i64,
    pub state: State,
}

/// A channel's delivery state: a last-writer-wins map CRDT, keyed by finding.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Told {
    threats: BTreeMap<ThreatId, Entry>,
    /// The `added` time of the configuration whose endpoint returned 410 Gone.
    gone: Option<i64>,
}

/// An update to a [`DeliveryState`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct News {
    pub threats: Vec<(ThreatId, Entry)>,
    /// The `added` time of the configuration whose endpoint returned 410 Gone.
    pub gone: Option<i64>,
}

/// A failure to parse a state file.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The file has a newer format.
    #[error("it was written by a later release (format {0}; this one reads {FORMAT})")]
    Later(u32),
    /// The file is not a state file.
    #[error("it does not say what was told")]
    Other,
}

impl Told {
    /// Returns the delivered state of a finding.
    pub fn get(&self, id: ThreatId) -> Option<Entry> {
        self.threats.get(&id).copied()
    }

    /// Returns whether a finding differs from its delivered state.
    pub fn lacks(&self, record: &Record) -> bool {
        self.get(record.id).is_none_or(|known| known.state.leading(false) != State::of(record))
    }

    /// Returns the `added` time of the configuration whose endpoint returned 410 Gone.
    pub const fn gone(&self) -> Option<i64> {
        self.gone
    }

    /// Merges an update. Merging is commutative and idempotent.
    pub fn join(&mut self, news: &News) {
        for (id, entry) in &news.threats {
            let known = self.threats.entry(*id).or_insert(*entry);
            *known = (*known).max(*entry);
        }
        self.gone = self.gone.max(news.gone);
    }

    /// Removes entries of deleted findings that are older than `before`, since a newly joined node
    /// may not know recent findings yet. Returns whether any were removed.
    pub fn forget(&mut self, before: i64, is_there: impl Fn(ThreatId) -> bool) -> bool {
        let known = self.threats.len();
        self.threats.retain(|id, entry| entry.at >= before || is_there(*id));
        self.threats.len() < known
    }

    /// Returns up to `limit` entries after the finding `after`, for a peer.
    pub fn page(&self, after: Option<ThreatId>, most: usize) -> News {
        let from = after.map_or(0, |id| id.0.saturating_add(1));
        let threats = self.threats.range(ThreatId(from)..).take(most);
        News { threats: threats.map(|(id, entry)| (*id, *entry)).collect(), gone: self.gone }
    }

    /// Serializes the whole state as a file.
    pub fn text(&self) -> String {
        head() + &self.page(None, usize::MAX).lines()
    }

    /// Parses a file, ignoring a torn last line.
    ///
    /// # Errors
    /// Fails if the header is invalid or has a newer format.
    pub fn read(text: &str) -> Result<Self, Error> {
        let (first, rest) = text.split_once('\n').ok_or(Error::Other)?;
        let format = first.strip_prefix(HEAD).and_then(|rest| rest.trim().parse().ok());
        match format {
            Some(FORMAT) => {}
            Some(later) => return Err(Error::Later(later)),
            None => return Err(Error::Other),
        }
        let (mut told, mut news) = (Self::default(), News::default());
        let whole = rest.rfind('\n').map_or("", |end| &rest[..end]);
        for line in whole.lines() {
            match line.strip_prefix("gone ") {
                Some(at) => news.gone = news.gone.max(at.parse().ok()),
                None => news.threats.extend(entry(line)),
            }
        }
        told.join(&news);
        Ok(told)
    }
}

/// Returns the first line of a state file.
pub fn head() -> String {
    format!("{HEAD} {FORMAT}\n")
}

fn entry(line: &str) -> Option<(ThreatId, Entry)> {
    let mut parts = line.split(' ');
    let id = parts.next()?.parse().ok()?;
    let state = State(u8::from_str_radix(parts.next()?, 16).ok()?);
    let (at, said) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
    Some((id, Entry { at, said, state }))
}

impl News {
    pub fn is_empty(&self) -> bool {
        self.threats.is_empty() && self.gone.is_none()
    }

    /// Serializes the update as lines of the file.
    pub fn lines(&self) -> String {
        let mut lines = String::new();
        for (id, Entry { at, said, state }) in &self.threats {
            // Writing to a string cannot fail.
            let _ = writeln!(lines, "{id} {:02x} {at} {said}", state.0);
        }
        if let Some(at) = self.gone {
            let _ = writeln!(lines, "gone {at}");
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::record;
    use regions::clock::{Replica, Stamp};
    use regions::threats::{Handling, Said};
    use threat::Timestamp;

    #[test]
    fn what_was_told_is_kept_in_lines_and_joins_in_any_order() {
        let mut record = record("10.0.0.5", Severity::High);
        let state = State::of(&record);
        assert_eq!((state.severity(), state.is_closed()), (Severity::High, false));
        let first = Entry { at: 1, said: 1, state: state.leading(true) };
        let news = News { threats: vec![(record.id, first)], gone: None };
        let mut told = Told::default();
        assert!(told.lacks(&record));
        told.join(&news);
        assert!(!told.lacks(&record));
        let mut handling = Handling::default();
        let stamp = Stamp {
            wall: Timestamp::from_micros(1),
            counter: 0,
            replica: Replica { node: 1, incarnation: 1 },
        };
        handling.say(&Said { status: Some(Status::Closed), ..Said::default() }, stamp);
        record.handle(&handling);
        assert!(told.lacks(&record) && State::of(&record).is_closed());
        let later = Entry { at: 2, said: 1, state: State::of(&record) };
        let later = News { threats: vec![(record.id, later)], gone: Some(7) };
        let mut other = Told::default();
        other.join(&later);
        other.join(&news);
        told.join(&later);
        assert_eq!(told, other);
        let text = told.text();
        assert_eq!(Told::read(&text).unwrap(), told);
        // A torn line is ignored, and a newer format is rejected.
        let cut = format!("{text}{}", &text[text.len() - 5..text.len() - 1]);
        assert_eq!(Told::read(&cut).unwrap(), told);
        assert!(matches!(Told::read("watchfire told 2\n"), Err(Error::Later(2))));
        assert!(Told::read("something\n").is_err());
        assert!(!told.forget(3, |_| true));
        assert_eq!(told.threats.len(), 1);
        assert!(told.forget(3, |_| false));
        assert_eq!(told.threats.len(), 0);
    }
}
