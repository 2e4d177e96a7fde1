//! What a target was last told of each threat: compared with the threats as they are, it gives what
//! is left to tell. So nothing waits in a queue, however long a target is away.

use cluster::replication::Record;
use regions::threats::Status;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use threat::{Classification, Severity, ThreatId};

/// What the file of a target begins with, and the format of its lines.
const HEAD: &str = "watchfire told";
const FORMAT: u32 = 1;

/// What of a threat is worth telling: its severity, where the work stands, and what it turned out
/// to be. In one byte, since there may be a million.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct State(u8);

/// Set for the threat that a message to people is known by.
const LEAD: u8 = 1 << 7;

impl State {
    /// That of a record.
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

    /// The severity that was told.
    pub fn severity(self) -> Severity {
        let id = self.0 & 7;
        Severity::ALL.into_iter().find(|s| s.id() == id).unwrap_or_default()
    }

    /// Whether it was closed.
    pub const fn is_closed(self) -> bool {
        self.0 >> 3 & 3 == 2
    }

    /// Whether a message is known by this threat.
    pub const fn leads(self) -> bool {
        self.0 & LEAD != 0
    }

    /// The same, with or without a message that is known by it.
    #[must_use]
    pub const fn leading(self, leads: bool) -> Self {
        Self(if leads { self.0 | LEAD } else { self.0 & !LEAD })
    }
}

/// What was told of a threat, and when, in milliseconds. Of two entries the later one holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Entry {
    /// When this was noted.
    pub at: i64,
    /// When a message told of it; 0 for what was there before the target.
    pub said: i64,
    /// What was told.
    pub state: State,
}

/// What a target was told.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Told {
    threats: BTreeMap<ThreatId, Entry>,
    /// Which description of it was told that nothing is wanted any more: when that was added.
    gone: Option<i64>,
}

/// What is new of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct News {
    /// By threat.
    pub threats: Vec<(ThreatId, Entry)>,
    /// Which description of the target was told that nothing is wanted any more.
    pub gone: Option<i64>,
}

/// Why a file is not read.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// It is of a later release, or none.
    #[error("it was written by a later release (format {0}; this one reads {FORMAT})")]
    Later(u32),
    /// It is something else.
    #[error("it does not say what was told")]
    Other,
}

impl Told {
    /// What was last told of a threat.
    pub fn get(&self, id: ThreatId) -> Option<Entry> {
        self.threats.get(&id).copied()
    }

    /// Whether there is something to tell of a record.
    pub fn lacks(&self, record: &Record) -> bool {
        self.get(record.id).is_none_or(|known| known.state.leading(false) != State::of(record))
    }

    /// Which description of the target was told that nothing is wanted any more: when it was added.
    pub const fn gone(&self) -> Option<i64> {
        self.gone
    }

    /// Takes in what is new: in whatever order, the result is the same.
    pub fn join(&mut self, news: &News) {
        for (id, entry) in &news.threats {
            let known = self.threats.entry(*id).or_insert(*entry);
            *known = (*known).max(*entry);
        }
        self.gone = self.gone.max(news.gone);
    }

    /// Forgets threats that are not there any more, if they were told of before a time: a node that
    /// has just joined does not know all of them yet. Says whether there were any.
    pub fn forget(&mut self, before: i64, is_there: impl Fn(ThreatId) -> bool) -> bool {
        let known = self.threats.len();
        self.threats.retain(|id, entry| entry.at >= before || is_there(*id));
        self.threats.len() < known
    }

    /// Up to so many entries after a threat, for another node.
    pub fn page(&self, after: Option<ThreatId>, most: usize) -> News {
        let from = after.map_or(0, |id| id.0.saturating_add(1));
        let threats = self.threats.range(ThreatId(from)..).take(most);
        News { threats: threats.map(|(id, entry)| (*id, *entry)).collect(), gone: self.gone }
    }

    /// The text of a file with all of it.
    pub fn text(&self) -> String {
        head() + &self.page(None, usize::MAX).lines()
    }

    /// Reads a file. What a kill cut off at its end is as if it had not been noted.
    ///
    /// # Errors
    /// Any [`Error`].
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

/// The first line of a file.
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
    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.threats.is_empty() && self.gone.is_none()
    }

    /// As lines of the file.
    pub fn lines(&self) -> String {
        let mut lines = String::new();
        for (id, Entry { at, said, state }) in &self.threats {
            // Writing to a string does not fail.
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
        // A line that a kill cut off is none; a later format is refused.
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
