//! A search as users request it, and its answer.

use crate::event::FoundEvent;
use crate::time::{TimeRange, format_time};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

/// The events in one response, by default and at most.
pub const DEFAULT_EVENTS: usize = 100;
pub const MAX_EVENTS: usize = 10_000;

/// A search.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct SearchRequest {
    pub query: String,
    /// A time or an age, like `until`.
    pub since: Option<String>,
    pub until: Option<String>,
    pub site: Option<String>,
    /// The events on a page.
    pub limit: Option<usize>,
    pub oldest_first: bool,
    /// The `next` of the previous page. Only the first page counts the matches.
    pub after: Option<String>,
    /// Whether to add a timeline and the most frequent values of the key fields.
    pub summary: bool,
    pub timeout_secs: Option<u64>,
    /// Whether each event lists all of its fields.
    #[serde(with = "crate::json_only")]
    pub all_fields: bool,
}

/// Records that an answer lacks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = SearchGap)]
pub struct Gap {
    pub node: String,
    /// RFC 3339 times. An absent one is unbounded.
    pub from: Option<String>,
    pub to: Option<String>,
    pub reason: String,
}

impl Gap {
    /// The reason for the gap that records leave at the end of their retention.
    pub const EXPIRED: &str = "records were deleted by retention";

    /// Returns whether the answer lacks records that were asked for. A request without a start asks
    /// for what is retained.
    pub fn is_wanted(&self, has_start: bool) -> bool {
        has_start || self.reason != Self::EXPIRED
    }

    pub fn new(node: &str, range: TimeRange, reason: impl Into<String>) -> Self {
        let from = (range.from != TimeRange::ALL.from).then(|| format_time(range.from));
        let to = (range.to != TimeRange::ALL.to).then(|| format_time(range.to));
        Self { node: node.to_owned(), from, to, reason: reason.into() }
    }
}

impl std::fmt::Display for Gap {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { node, from, to, reason } = self;
        match (from, to) {
            (None, None) => write!(f, "{node}, all times: {reason}"),
            (Some(from), None) => write!(f, "{node}, since {from}: {reason}"),
            (None, Some(to)) => write!(f, "{node}, until {to}: {reason}"),
            (Some(from), Some(to)) => write!(f, "{node}, {from} to {to}: {reason}"),
        }
    }
}

/// Counts by the values of some fields. An empty value means that the field is absent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = SearchTable)]
pub struct Table {
    pub fields: Vec<String>,
    pub rows: Vec<(Vec<String>, u64)>,
}

/// The answer to a search.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct SearchResponse {
    pub matched: u64,
    /// The number of records in the time range.
    pub searched: u64,
    pub events: Vec<FoundEvent>,
    /// Set if there are more events.
    pub next: Option<String>,
    /// The result of `count`, `top`, `rare` or `timeline`, if no other command follows.
    pub table: Option<Table>,
    /// The interval of the timeline in seconds, and the counts by start in Unix time.
    pub interval_secs: Option<i64>,
    pub timeline: Vec<(i64, u64)>,
    pub summaries: Vec<Table>,
    /// Whether there were too many distinct values, so that some counts are too low or absent.
    pub approximate: bool,
    pub missing: Vec<Gap>,
    /// The names of the columns in `rows`.
    #[serde(default)]
    pub columns: Vec<String>,
    /// The result of any other aggregation, or the row that `table` makes of each of `events`.
    #[serde(default)]
    pub rows: Vec<Vec<Value>>,
    /// Advice on the query, such as a field that may be misspelled.
    #[serde(default)]
    pub hints: Vec<String>,
    /// Whether `sort`, `dedup` or `head` has more results, which no further page returns.
    #[serde(default)]
    pub truncated: bool,
}

impl SearchResponse {
    /// Adds the next page. Only the first one has the complete counts and the hints.
    pub fn append(&mut self, mut page: Self) {
        page.events.splice(0..0, self.events.drain(..));
        page.rows.splice(0..0, self.rows.drain(..));
        page.hints.splice(0..0, self.hints.drain(..));
        page.missing.retain(|gap| !self.missing.contains(gap));
        page.missing.splice(0..0, self.missing.drain(..));
        page.matched = page.matched.max(self.matched);
        page.searched = page.searched.max(self.searched);
        *self = page;
    }
}
