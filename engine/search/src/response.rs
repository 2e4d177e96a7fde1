//! A search as users request it, and its answer.

use crate::collector::{Collector, Goal, Rank};
use crate::error::QueryError;
use crate::event::{FoundEvent, all_fields};
use crate::filter::Filter;
use crate::query::{Query, Stage};
use crate::row::{KEYS, Restorer, StoredRow};
use crate::time::{TimeRange, format_time};
use domain::{Event, Timestamp};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const DEFAULT_LIMIT: usize = 100;

/// The events on one page.
const MAX_LIMIT: usize = 10_000;

/// The fields that a summary counts, and the values that it lists for each.
const SUMMARY_FIELDS: [&str; 7] = ["log", "class", "src_ip", "dst_ip", "dst_port", "user", "query"];
const SUMMARY_VALUES: usize = 5;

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
    /// The result of the query's aggregation.
    pub table: Option<Table>,
    /// The interval of the timeline in seconds, and the counts by start in Unix time.
    pub interval_secs: Option<i64>,
    pub timeline: Vec<(i64, u64)>,
    pub summaries: Vec<Table>,
    /// Whether there were too many distinct values, so that some counts are too low or absent.
    pub approximate: bool,
    pub missing: Vec<Gap>,
}

/// A validated search.
pub struct Search {
    pub query: Query,
    pub filter: Filter,
    pub goal: Goal,
    /// The time to which ages refer, which is that of the first page.
    now: Timestamp,
    lists_all_fields: bool,
}

impl Search {
    pub fn new(request: &SearchRequest, now: Timestamp) -> Result<Self, QueryError> {
        let query = Query::parse(&request.query)?;
        let limit = request.limit.unwrap_or(DEFAULT_LIMIT);
        if limit > MAX_LIMIT {
            return Err(QueryError(format!("a page has at most {MAX_LIMIT} events")));
        }
        let cursor = request.after.as_deref().map(parse_cursor).transpose()?;
        let now = cursor.map_or(now, |(_, first)| first);
        let mut goal = Goal {
            range: TimeRange::parse(request.since.as_deref(), request.until.as_deref(), now)?,
            site: request.site.clone(),
            limit: if query.stage.is_none() { limit } else { 0 },
            is_oldest_first: request.oldest_first,
            after: cursor.map(|(rank, _)| rank),
            is_counting: request.after.is_none() || request.summary || query.stage.is_some(),
            groupings: Vec::new(),
            is_rare: false,
            timeline: request.summary.then_some(None),
        };
        match &query.stage {
            Some(Stage::Groups { fields, is_rare, .. }) => {
                (goal.groupings, goal.is_rare) = (vec![fields.clone()], *is_rare);
            }
            Some(Stage::Timeline(interval)) => goal.timeline = Some(*interval),
            None if request.summary => {
                goal.groupings = SUMMARY_FIELDS.map(|name| vec![name.to_owned()]).into();
            }
            _ => {}
        }

        Ok(Self {
            filter: Filter::compile(&query)?,
            query,
            goal,
            now,
            lists_all_fields: request.all_fields,
        })
    }

    /// Returns a response that has only these events. `enrich` adds their context.
    pub fn present(
        &self,
        rows: impl Iterator<Item = StoredRow>,
        enrich: &dyn Fn(&mut [Event]),
    ) -> SearchResponse {
        let mut response = SearchResponse::default();
        let mut restorer = Restorer::default();
        for row in rows {
            let mut event = restorer.restore_row(&row);
            enrich(std::slice::from_mut(&mut event));

            let mut found = FoundEvent::new(row, &event);
            if self.lists_all_fields {
                found.all_fields = all_fields(&event);
            }
            response.events.push(found);
        }
        response
    }

    pub fn respond(
        &self,
        mut found: Collector,
        missing: Vec<Gap>,
        enrich: &dyn Fn(&mut [Event]),
    ) -> SearchResponse {
        let goal = &self.goal;
        found.shrink(goal);
        let mut tables = Vec::from_iter((0..goal.groupings.len()).map(|index| {
            let name =
                |it: &String| if it == "http.hostname" { "http_host".into() } else { it.clone() };
            let fields = goal.groupings[index].iter().map(name).collect();
            Table { fields, rows: found.take_groups(goal, index) }
        }));
        let table = self.query.stage.as_ref().map(|stage| match stage {
            Stage::Count => Table { fields: Vec::new(), rows: vec![(Vec::new(), found.matched)] },
            Stage::Groups { limit, .. } => {
                let mut table = tables.pop().unwrap_or_default();
                table.rows.truncate(limit.unwrap_or(usize::MAX));
                table
            }
            Stage::Timeline(_) => {
                let time = |secs: i64| format_time(Timestamp::from_micros(secs * 1_000_000));
                let rows = found.timeline.iter().map(|(start, n)| (vec![time(*start)], *n));
                Table { fields: vec!["time".into()], rows: rows.collect() }
            }
        });
        for summary in &mut tables {
            summary.rows.retain(|(values, _)| values.iter().any(|value| !value.is_empty()));
            summary.rows.truncate(SUMMARY_VALUES);
        }
        let last = found.cutoff.and(found.events.keys().next_back());
        let next = last.map(|(time, source, offset)| {
            format!("{time}_{source}_{offset}_{}", self.now.micros())
        });
        let interval_secs = goal.timeline.map(|_| found.interval(goal));
        SearchResponse {
            matched: found.matched,
            searched: found.searched,
            events: self.present(found.events.into_values(), enrich).events,
            next,
            table,
            interval_secs,
            timeline: found.timeline.into_iter().collect(),
            summaries: tables.into_iter().filter(|table| !table.rows.is_empty()).collect(),
            approximate: found.is_truncated,
            missing,
        }
    }
}

fn parse_cursor(text: &str) -> Result<(Rank, Timestamp), QueryError> {
    let parse = || {
        let [time, source, offset, now] = text.split('_').collect::<Vec<_>>()[..] else {
            return None;
        };
        let rank = (time.parse().ok()?, source.parse().ok()?, offset.parse().ok()?);
        Some((rank, Timestamp::from_micros(now.parse().ok()?)))
    };
    parse().ok_or_else(|| QueryError("`after` must be the `next` of the previous page".into()))
}

impl SearchResponse {
    /// Adds the next page. Only the first one has the complete counts.
    pub fn append(&mut self, mut page: Self) {
        page.events.splice(0..0, self.events.drain(..));
        page.missing.retain(|gap| !self.missing.contains(gap));
        page.missing.splice(0..0, self.missing.drain(..));
        let (matched, searched) =
            (self.matched.max(page.matched), self.searched.max(page.searched));
        *self = Self { matched, searched, ..page };
    }

    /// Returns the table, or else the events, as CSV.
    pub fn to_csv(&self, has_header: bool) -> String {
        let line = |cells: Vec<&str>| {
            cells.into_iter().map(csv_cell).collect::<Vec<_>>().join(",") + "\r\n"
        };
        let (header, rows): (Vec<&str>, String) = match &self.table {
            Some(Table { fields, rows }) => {
                let row = |(values, count): &(Vec<String>, u64)| {
                    line(values.iter().chain([&count.to_string()]).map(|it| &**it).collect())
                };
                let header = fields.iter().map(|it| &**it).chain(["count"]).collect();
                (header, rows.iter().map(row).collect())
            }
            None => {
                let row = |it: &FoundEvent| {
                    let keys = KEYS.map(|key| it.fields.get(key.column).map_or("", |it| it));
                    line(
                        [&[&*it.time, &it.site, &it.source][..], &keys, &[&it.raw, &it.summary]]
                            .concat(),
                    )
                };
                let keys = KEYS.map(|key| key.column);
                let header = [&["time", "site", "source"][..], &keys, &["raw", "summary"]].concat();
                (header, self.events.iter().map(row).collect())
            }
        };
        if has_header { line(header) + &rows } else { rows }
    }
}

fn csv_cell(text: &str) -> String {
    let cell = text::spreadsheet_cell(text);
    if cell.contains([',', '"', '\n', ';']) {
        format!("\"{}\"", cell.replace('"', "\"\""))
    } else {
        cell
    }
}
