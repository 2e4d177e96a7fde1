//! Feed parsing: detects the format, extracts the indicators and reports skipped entries by reason.

use crate::value::{Kind, Value};
use crate::{Indicator, Says, columns, misp, stix};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::Display;
use threat::Text;

/// Maximum length of the excerpt shown for a skipped entry.
const EXCERPT_BYTES: usize = 80;

/// Comment prefixes in plain lists.
const COMMENTS: [&str; 4] = ["#", ";", "//", "!"];

/// An error that makes a whole feed unusable.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The feed starts like JSON but is malformed.
    #[error("not JSON: {0}")]
    Json(#[from] serde_json::Error),
    /// The feed is JSON, but neither STIX nor MISP.
    #[error("JSON, but neither a STIX bundle (`objects`) nor a MISP event (`Event`, `Attribute`)")]
    Other,
    /// No line contains an indicator.
    #[error("no indicator in {lines} lines; the first one is: {first}")]
    None {
        /// Number of non-comment lines.
        lines: u64,
        /// Excerpt of the first such line.
        first: String,
    },
}

/// The entries skipped for one reason.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeftOut {
    pub count: u64,
    /// Location and excerpt of the first entry.
    pub first: String,
}

/// The outcome of parsing a feed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    /// The detected format.
    pub format: String,
    /// Accepted indicators by kind.
    pub kept: BTreeMap<Kind, u64>,
    /// Skipped entries by reason.
    pub left_out: BTreeMap<String, LeftOut>,
}

impl Account {
    /// Returns the number of accepted indicators.
    pub fn total(&self) -> u64 {
        self.kept.values().sum()
    }

    /// Merges the report of another file of the same list.
    pub fn add(&mut self, other: Self) {
        if !self.format.contains(&other.format) {
            let both = if self.format.is_empty() { "" } else { ", " };
            self.format = format!("{}{both}{}", self.format, other.format);
        }
        for (kind, count) in other.kept {
            *self.kept.entry(kind).or_default() += count;
        }
        for (why, left) in other.left_out {
            let first = left.first;
            let known = self.left_out.entry(why).or_insert(LeftOut { count: 0, first });
            known.count += left.count;
        }
    }
}

/// Reasons for skipping an entry.
pub(crate) mod why {
    pub const UNREADABLE: &str = "not an address, domain, URL or hash";
    pub const NOT_FOR_DETECTION: &str = "marked as not for detection";
    pub const WITHDRAWN: &str = "withdrawn by the list";
    pub const OTHER_TYPE: &str = "of types that are not searched for";
    pub const PATTERN: &str = "patterns that need more than these comparisons";
}

/// Passes parsed indicators to a callback and records the statistics.
pub(crate) struct Reading<'t> {
    account: Account,
    take: &'t mut dyn FnMut(Indicator),
}

impl Reading<'_> {
    /// Accepts a value unless [`IndicatorValue::rejection`] rules it out.
    pub fn take(&mut self, place: impl Display, value: Value, says: Says) {
        if let Some(refusal) = value.refusal() {
            return self.leave(refusal.words(), place, &value.to_string());
        }
        *self.account.kept.entry(value.kind()).or_default() += 1;
        (self.take)(Indicator { value, says });
    }

    /// Parses `text` as an indicator and accepts it, or records it as unreadable.
    pub fn text(&mut self, place: impl Display, text: &str, says: Says) {
        match Value::parse(text) {
            Some(value) => self.take(place, value, says),
            None => self.leave(why::UNREADABLE, place, text),
        }
    }

    /// Records a skipped entry.
    pub fn leave(&mut self, why: &str, place: impl Display, text: &str) {
        if let Some(known) = self.account.left_out.get_mut(why) {
            known.count += 1;
            return;
        }
        let first = format!("{place}: {}", excerpt(text));
        self.account.left_out.insert(why.to_owned(), LeftOut { count: 1, first });
    }
}

fn excerpt(text: &str) -> String {
    let end = text.floor_char_boundary(EXCERPT_BYTES);
    format!("{}{}", &text[..end], if end < text.len() { "…" } else { "" })
}

/// Parses a feed in any supported format and calls `emit` for each indicator.
///
/// # Errors
/// Returns an [`Error`] if the feed as a whole is unusable.
pub fn read(bytes: &[u8], take: &mut dyn FnMut(Indicator)) -> Result<Account, Error> {
    let mut reading = Reading { account: Account::default(), take };
    let text = String::from_utf8_lossy(bytes);
    let text = text.trim_start_matches('\u{feff}');
    let begin = text.trim_start();
    if begin.starts_with(['{', '[']) && !begin.starts_with("[.") {
        json(begin, &mut reading)?;
    } else if let Some(columns) = columns::find(text) {
        reading.account.format = "table".into();
        columns.read(text, &mut reading);
    } else {
        reading.account.format = "text".into();
        lines(text, &mut reading);
    }
    let account = reading.account;
    let unreadable = account.left_out.get(why::UNREADABLE);
    match unreadable {
        Some(LeftOut { count, first }) if account.total() == 0 && account.left_out.len() == 1 => {
            Err(Error::None { lines: *count, first: first.clone() })
        }
        _ => Ok(account),
    }
}

fn json(text: &str, reading: &mut Reading<'_>) -> Result<(), Error> {
    let documents: Vec<misp::Part> = match text.starts_with('[') {
        true => serde_json::from_str(text)?,
        false => vec![serde_json::from_str(text)?],
    };
    for document in documents {
        if let Some(objects) = &document.objects {
            reading.account.format = "STIX".into();
            stix::read(objects, reading);
        } else if document.is_some() {
            reading.account.format = "MISP".into();
            document.read("", reading);
        } else {
            return Err(Error::Other);
        }
    }
    Ok(())
}

/// Parses one indicator per line. The rest of the line is a description or, in a hosts file, the
/// blocked name.
fn lines(text: &str, reading: &mut Reading<'_>) {
    for (number, line) in text.lines().enumerate() {
        let line = line.trim();
        if line.is_empty() || COMMENTS.iter().any(|mark| line.starts_with(mark)) {
            continue;
        }
        let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let (number, rest) = (number + 1, rest.trim());
        // Hosts file syntax for blocking a name: `0.0.0.0 bad.example`.
        let name = rest.split_whitespace().next().filter(|_| SINKS.contains(&first));
        let says = match name {
            Some(_) => Says::default(),
            None => Says::new(rest.trim_start_matches(['#', ';', '/', ' '])),
        };
        reading.text(format_args!("line {number}"), name.unwrap_or(first), says);
    }
}

/// The sinkhole addresses used in hosts files.
const SINKS: [&str; 4] = ["0.0.0.0", "127.0.0.1", "::", "::1"];

/// Joins the non-empty parts with `: `.
pub(crate) fn joined<'a>(parts: impl IntoIterator<Item = &'a str>) -> Text {
    let parts: Vec<&str> = parts.into_iter().filter(|part| !part.trim().is_empty()).collect();
    parts.join(": ").into()
}

#[cfg(test)]
mod tests;
