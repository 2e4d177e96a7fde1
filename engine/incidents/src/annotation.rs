//! An analyst's annotations of an incident: tags, pinned events and a severity.

use crate::CommentId;
use crate::record::MAX_COMMENT_BYTES;
use domain::{Severity, Text, Timestamp};
use serde::{Deserialize, Serialize};

pub(crate) const MAX_TAGS: usize = 16;
pub(crate) const MAX_TAG_CHARS: usize = 40;
pub(crate) const MAX_PINS: usize = 100;

const MAX_PINNED_SUMMARY_BYTES: usize = 1_024;

/// A change of an incident's annotations.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Annotation {
    Tags {
        add: Vec<Text>,
        remove: Vec<Text>,
    },
    Pin(Vec<PinnedEvent>),
    Unpin(CommentId),
    /// Overrides the detected severity, or with `None` restores it.
    Severity(Option<Severity>),
}

/// A copy of an event, which stays with the incident when the archive expires.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PinnedEvent {
    pub time: Timestamp,
    pub summary: String,
    pub record: String,
}

impl PinnedEvent {
    /// Returns the stored form: the time in microseconds, the summary and the record, separated by
    /// newlines. It is plain text, so that an erasure of personal data finds the names in it.
    pub(crate) fn to_text(&self) -> String {
        let summary = shorten(self.summary.replace('\n', " "), MAX_PINNED_SUMMARY_BYTES);
        shorten(format!("{}\n{summary}\n{}", self.time.micros(), self.record), MAX_COMMENT_BYTES)
    }

    pub(crate) fn from_text(text: &str) -> Option<Self> {
        let (micros, rest) = text.split_once('\n')?;
        let (summary, record) = rest.split_once('\n').unwrap_or((rest, ""));
        let time = Timestamp::from_micros(micros.parse().ok()?);
        Some(Self { time, summary: summary.into(), record: record.into() })
    }
}

fn shorten(mut text: String, max_bytes: usize) -> String {
    if text.len() > max_bytes {
        text.truncate(text.floor_char_boundary(max_bytes - '…'.len_utf8()));
        text.push('…');
    }
    text
}

/// Returns a tag in lower case, or `None` unless it is one short word.
pub(crate) fn normalize_tag(tag: &str) -> Option<String> {
    let tag = tag.trim().to_lowercase();
    let is_word = tag.chars().all(|c| c.is_alphanumeric() || "-_./".contains(c));
    (is_word && (1..=MAX_TAG_CHARS).contains(&tag.chars().count())).then_some(tag)
}
