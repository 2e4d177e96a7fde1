//! Turns a request into the goal of a scan, and the collected matches into a response.
//!
//! A cursor continues a search on the next page. It holds the rank of the last event and the time
//! of the first request, so that a bound such as `24h` means the same on every page.
//!
//! A query's *stage* is the command that aggregates the matches, if any, and its *steps* transform
//! the resulting table.

use crate::collector::ranking::{MAX_RANKED_BYTES, Ranking};
use crate::collector::{Collector, Goal, Rank};
use crate::error::QueryError;
use crate::event::{FoundEvent, all_fields};
use crate::hints::FieldCensus;
use crate::query::filter::Filter;
use crate::query::{Pipeline, Query, Stage};
use crate::response::{DEFAULT_EVENTS, Gap, MAX_EVENTS, SearchRequest, SearchResponse, Table};
use crate::row::{Restorer, StoredRow};
use crate::stats::key_cells;
use crate::time::{TimeRange, format_time};
use crate::value::{Direction, TIME, column_value};
use domain::{Event, Timestamp};
use rules::{EventView, WindowValues};
use serde_json::Value;
use std::mem::take;

/// The fields that a summary counts, and the values that it lists for each.
const SUMMARY_FIELDS: [&str; 7] = ["log", "class", "src_ip", "dst_ip", "dst_port", "user", "query"];
const SUMMARY_VALUES: usize = 5;

const COUNT_ATTEMPTS: &str = "Linux writes several records for one failed logon. \
    To count attempts instead, use `stats sum(failed_attempts)`.";

/// Adds the fields of the context tables to events.
type Enrich<'a> = &'a dyn Fn(&mut [Event]);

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
        let Pipeline { order, head, stage, .. } = &query.pipeline;
        let limit = request.limit.or(*head).unwrap_or(DEFAULT_EVENTS);
        if limit > MAX_EVENTS {
            return Err(QueryError(format!("a page has at most {MAX_EVENTS} events")));
        }

        let cursor = request.after.as_deref().map(parse_cursor).transpose()?;
        let now = cursor.map_or(now, |(_, first)| first);
        let range = TimeRange::parse(request.since.as_deref(), request.until.as_deref(), now)?;
        let is_chronological =
            matches!(&order[..], [(field, Direction::Ascending)] if field == TIME);
        let mut goal = Goal {
            site: request.site.clone(),
            is_oldest_first: request.oldest_first || is_chronological,
            after: cursor.map(|(rank, _)| rank),
            // A summary has a timeline whose interval adapts to the matches. The page starts with a
            // limit of 0 events, which only a plain list raises below.
            timeline: request.summary.then_some(None),
            ..Goal::page(range, 0)
        };

        match stage {
            Some(Stage::Count) => {}
            Some(Stage::Groups { fields, is_rare, .. }) => {
                goal.groupings = vec![fields.clone()];
                goal.is_rare = *is_rare;
            }
            Some(Stage::Timeline(interval)) => goal.timeline = Some(*interval),
            Some(Stage::Stats(stats)) => goal.extension.stats = Some(stats.clone()),
            // Only the order of time can be continued on another page.
            None if head.is_none() && (order.is_empty() || is_chronological) => goal.limit = limit,
            None => {
                let limit = head.map_or(limit, |head| head.min(limit));
                goal.extension.ranking = Some(Ranking { order: order.clone(), limit });
            }
        }
        if request.summary && stage.is_none() {
            goal.groupings = SUMMARY_FIELDS.map(|name| vec![name.to_owned()]).into();
        }
        // Later pages skip the count, unless their result depends on all matches.
        goal.is_counting = cursor.is_none() || request.summary || goal.limit == 0;

        let filter = Filter::compile(&query)?;
        Ok(Self { query, filter, goal, now, lists_all_fields: request.all_fields })
    }

    /// Returns a response that lists the events of these stored rows, without counts or a cursor.
    pub fn present(
        &self,
        rows: impl Iterator<Item = StoredRow>,
        census: &mut FieldCensus,
        enrich: Enrich<'_>,
    ) -> SearchResponse {
        let mut response = SearchResponse { columns: self.column_names(), ..Default::default() };
        let fields = self.query.pipeline.fields();
        let mut restorer = Restorer::default();
        let windows = WindowValues::default();

        for row in rows {
            let mut event = restorer.restore_row(&row);
            enrich(std::slice::from_mut(&mut event));

            if !fields.is_empty() {
                let view = EventView::new(&event, &windows, row.raw.as_bytes());
                census.observe(&view, &fields);
                response.rows.push(fields.iter().map(|field| column_value(&view, field)).collect());
            }

            let mut found = FoundEvent::new(row, &event);
            if self.lists_all_fields {
                found.all_fields = all_fields(&event);
            }
            response.events.push(found);
        }
        response
    }

    /// Builds the response from all matches. `missing` lists the records that could not be
    /// searched.
    pub fn respond(
        &self,
        mut found: Collector,
        missing: Vec<Gap>,
        enrich: Enrich<'_>,
    ) -> SearchResponse {
        let approximate = found.is_truncated || found.extension.groups.is_truncated;
        let mut response = match &self.query.pipeline.stage {
            Some(stage) => self.aggregate(stage, &mut found),
            None => self.list_events(&mut found, enrich),
        };

        if self.goal.after.is_none() {
            if found.matched > 1 && self.query.counts_failed_logons() {
                response.hints.push(COUNT_ATTEMPTS.to_owned());
            }

            // A term such as `id=7` also matches as text. If there are matches, the absence of a
            // field `id` is no sign of a typo.
            let matched_as_text =
                if found.matched > 0 { &self.query.optional_fields[..] } else { &[] };
            response.hints.extend(found.extension.census.hints(matched_as_text));
        }

        SearchResponse {
            matched: found.matched,
            searched: found.searched,
            interval_secs: self.goal.timeline.map(|_| found.interval(&self.goal)),
            timeline: found.timeline.into_iter().collect(),
            approximate,
            missing,
            ..response
        }
    }

    fn list_events(&self, found: &mut Collector, enrich: Enrich<'_>) -> SearchResponse {
        // A cutoff means that more matches follow the page's last event.
        let last = found.cutoff.and(found.events.keys().next_back());
        let next = last.map(|rank| format_cursor(*rank, self.now));

        let is_cut = found.extension.ranked.is_cut();
        let ranked = take(&mut found.extension.ranked).into_rows();
        let rows = take(&mut found.events).into_values().chain(ranked);
        let mut response = self.present(rows, &mut found.extension.census, enrich);
        response.next = next;
        let hint = self.ranking_hint(response.events.len(), found.matched, is_cut);
        response.truncated = hint.is_some();
        response.hints.extend(hint);

        // A list has groupings only if a summary was requested: one for each of `SUMMARY_FIELDS`.
        for grouping in 0..self.goal.groupings.len() {
            // One of the groups may be that of the events without the field.
            let mut summary = self.counts(found, grouping, Some(SUMMARY_VALUES + 1));
            summary.rows.retain(|(values, _)| values.iter().any(|value| !value.is_empty()));
            summary.rows.truncate(SUMMARY_VALUES);
            if !summary.rows.is_empty() {
                response.summaries.push(summary);
            }
        }
        response
    }

    /// Explains why sorted events end early, if a higher limit would not give more.
    fn ranking_hint(&self, listed: usize, matched: u64, is_cut: bool) -> Option<String> {
        let ranking = self.goal.extension.ranking.as_ref()?;
        if ranking.drops_duplicates() {
            let is_short = is_cut && self.query.head().is_none_or(|head| listed < head);
            return is_short
                .then(|| format!("`dedup` leaves more than the {listed} events shown."));
        }
        // Fewer events than requested mean that the limit on bytes was reached, if more matched.
        let is_full = listed < ranking.limit || listed == MAX_EVENTS;
        let is_cut = is_full && (listed as u64) < self.query.selected(matched);
        is_cut.then(|| {
            let mebibytes = MAX_RANKED_BYTES >> 20;
            format!(
                "`sort` and `head` keep at most {MAX_EVENTS} events or {mebibytes} MiB. \
                 Narrow the search for the rest."
            )
        })
    }

    fn aggregate(&self, stage: &Stage, found: &mut Collector) -> SearchResponse {
        let table = match stage {
            Stage::Stats(stats) => {
                return self.run_steps(take(&mut found.extension.groups).into_rows(stats));
            }
            Stage::Count => Table { fields: Vec::new(), rows: vec![(Vec::new(), found.matched)] },
            Stage::Groups { limit, .. } => self.counts(found, 0, *limit),
            Stage::Timeline(_) => {
                let time = |secs: i64| format_time(Timestamp::from_micros(secs * 1_000_000));
                let rows = found.timeline.iter().map(|(start, count)| (vec![time(*start)], *count));
                Table { fields: vec![TIME.into()], rows: rows.collect() }
            }
        };
        if self.query.pipeline.steps.is_empty() {
            return SearchResponse { table: Some(table), ..Default::default() };
        }

        let rows = table.rows.into_iter().map(|(key, count)| {
            let mut row = key_cells(key);
            row.push(count.into());
            row
        });
        self.run_steps(rows.collect())
    }

    fn run_steps(&self, mut rows: Vec<Vec<Value>>) -> SearchResponse {
        for step in &self.query.pipeline.steps {
            step.apply(&mut rows);
        }
        SearchResponse { columns: self.column_names(), rows, ..Default::default() }
    }

    fn counts(&self, found: &mut Collector, grouping: usize, limit: Option<usize>) -> Table {
        // The column gets the name that queries use for this field.
        let name = |field: &String| match field.as_str() {
            "http.hostname" => "http_host".to_owned(),
            _ => field.clone(),
        };
        let fields = self.goal.groupings[grouping].iter().map(name).collect();
        Table { fields, rows: found.take_groups(&self.goal, grouping, limit) }
    }

    fn column_names(&self) -> Vec<String> {
        self.query.columns().iter().map(|column| column.name.clone()).collect()
    }
}

fn format_cursor(rank: Rank, now: Timestamp) -> String {
    let Rank { time, source, offset } = rank;
    format!("{time}_{source}_{offset}_{}", now.micros())
}

fn parse_cursor(text: &str) -> Result<(Rank, Timestamp), QueryError> {
    let parse = || {
        let [time, source, offset, now] = text.split('_').collect::<Vec<_>>()[..] else {
            return None;
        };
        let rank = Rank {
            time: time.parse().ok()?,
            source: source.parse().ok()?,
            offset: offset.parse().ok()?,
        };
        Some((rank, Timestamp::from_micros(now.parse().ok()?)))
    };
    parse().ok_or_else(|| QueryError("`after` must be the `next` of the previous page".into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Answers a query from distinct values of 100 bytes, of which the last occurs twice.
    fn count(query: &str, values: usize) -> SearchResponse {
        let request = SearchRequest { query: query.into(), ..Default::default() };
        let search = Search::new(&request, Timestamp::default()).unwrap();
        let mut found = Collector::default();
        for number in (1..=values).chain([values]) {
            found.add_group(0, vec![format!("{number:100}")], 1);
        }
        search.respond(found, Vec::new(), &|_| ())
    }

    #[test]
    fn top_of_more_values_than_fit_a_message_is_exact() {
        let response = count("* | top 3 f", 30_000);
        assert!(!response.approximate);

        let rows = response.table.unwrap().rows;
        let rows = Vec::from_iter(rows.iter().map(|(values, count)| (values[0].trim(), *count)));
        assert_eq!(rows, [("30000", 2), ("1", 1), ("2", 1)]);
    }

    #[test]
    fn counts_beyond_the_memory_limit_are_marked() {
        assert!(count("* | top f", 80_000).approximate);
    }
}
