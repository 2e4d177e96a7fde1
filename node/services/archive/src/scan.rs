//! Searches one segment. Key columns decide first, then the columns of other fields, then the raw
//! text, and only the rows that are still undecided are parsed.
//!
//! A key column holds a commonly searched field, and every segment has it. A `Group` is a Parquet
//! row group. Lists of its rows always ascend, because raw records are read front to back.
//!
//! `found` collects this thread's part of the result.

mod cells;
mod census;
mod tally;

pub(crate) use tally::Tally;

use crate::segment::filter::RowFilter;
use crate::segment::read::Group;
use crate::segment::runs::rows_by_run;
use crate::segment::{SCHEMA, SITE, SOURCE};
use cells::{Cells, FieldReader, Occurrences, count_values};
use parquet::file::reader::FileReader;
use rules::{EventView, RuleSet, WindowValues};
use search::{
    Collector, Coverage, Filter, Goal, Match, Operand, Restorer, TIME, cell_value, column_value,
    field_value, format_time, source_key,
};
use serde_json::Value;

/// The reason why a segment was not scanned to its end.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ScanError {
    #[error("the search reached its deadline; narrow it or raise its timeout")]
    Deadline,
    #[error("{0}")]
    Unreadable(String),
}

impl From<String> for ScanError {
    fn from(reason: String) -> Self {
        Self::Unreadable(reason)
    }
}

pub(crate) type Result<T> = std::result::Result<T, ScanError>;

/// Selects the matching events.
pub(crate) enum Selector {
    Filter(Filter),
    Events(Box<dyn Fn(&EventView<'_>) -> bool + Send + Sync>),
}

/// The state of one thread of a scan.
pub(crate) struct Scanner<'a> {
    selector: &'a Selector,
    goal: &'a Goal,
    /// Supplies the context tables.
    rules: &'a RuleSet,
    must_stop: &'a dyn Fn() -> bool,
    restorer: Restorer,
    fields: FieldReader<'a>,
    samples: census::Samples,
    pub found: Collector,
}

impl<'a> Scanner<'a> {
    pub fn new(
        selector: &'a Selector,
        goal: &'a Goal,
        rules: &'a RuleSet,
        must_stop: &'a dyn Fn() -> bool,
    ) -> Self {
        Self {
            selector,
            goal,
            rules,
            must_stop,
            restorer: Restorer::default(),
            fields: FieldReader::new(must_stop),
            samples: census::Samples::new(),
            found: Collector::default(),
        }
    }

    /// Fails once the scan must stop. One row can take milliseconds, so it runs for each.
    pub fn check_deadline(&self) -> Result<()> {
        check_deadline(self.must_stop)
    }

    /// Scans the rows of `file`, or those in `only`.
    /// `only` holds byte ranges of sources. Rows that `erased` covers await deletion, and are
    /// skipped.
    pub fn scan(
        &mut self,
        file: &dyn FileReader,
        only: Option<&Coverage>,
        erased: Option<&RowFilter>,
    ) -> Result<()> {
        let count = file.num_row_groups();
        for step in 0..count {
            let index = if self.goal.is_oldest_first { step } else { count - 1 - step };
            let group = Group::open(file, index)?;
            let Some(span) = group.span().intersection(self.goal.range) else { continue };
            if !self.goal.is_counting && !self.found.wants_range(self.goal, span) {
                continue;
            }
            self.check_deadline()?;

            let rows = self.rows_in_scope(&group, only)?;
            let searched = rows.len() as u64;
            let mut rows = self.select(&group, rows)?;
            self.found.searched += searched;
            if let Some(erased) = erased {
                rows = erased.kept_rows(&group, rows)?;
            }

            if !rows.is_empty() {
                self.count(&group, &rows)?;
                self.collect_fields(&group, &rows)?;
                self.collect_page(&group, &rows)?;
            }
        }
        Ok(())
    }

    /// Returns the rows that are within the goal's times and site, and within `only`.
    fn rows_in_scope(&self, group: &Group<'_>, only: Option<&Coverage>) -> Result<Vec<usize>> {
        let range = self.goal.range;
        let span = group.span();
        let mut rows: Vec<usize> = (0..group.len()).collect();
        if !range.contains(span.from) || !range.contains(span.to) {
            let times = group.times()?;
            rows.retain(|row| (range.from.micros()..=range.to.micros()).contains(&times[*row]));
        }

        if let Some(site) = &self.goal.site {
            let sites = group.column(SITE)?;
            rows.retain(|row| sites.get(*row) == site.as_bytes());
        }
        if let Some(only) = only {
            let mut source_of = source_keys(group)?;
            let offsets = group.offsets()?;
            rows.retain(|row| only.contains(source_of(*row), offsets[*row].cast_unsigned()));
        }
        Ok(rows)
    }

    /// Returns those of `rows` that match.
    fn select(&mut self, group: &Group<'_>, rows: Vec<usize>) -> Result<Vec<usize>> {
        match self.selector {
            Selector::Filter(filter) if filter.predicates.is_empty() => Ok(rows),
            Selector::Filter(filter) => self.filter(group, &rows, filter),
            Selector::Events(matches) => {
                try_retain(rows, |row| self.with_event(group, row, |view, _| matches(view)))
            }
        }
    }

    fn filter(&mut self, group: &Group<'_>, rows: &[usize], filter: &Filter) -> Result<Vec<usize>> {
        let must_stop = self.must_stop;
        let mut results =
            Results { filter, by_predicate: vec![Vec::new(); filter.predicates.len()] };
        self.evaluate(group, rows, &mut results, |operand| matches!(operand, Operand::Key(_)))?;
        let by_keys = results.clone();

        let undecided = rows_where(rows, &results.combine(group), |result| result.is_none());
        self.evaluate(group, &undecided, &mut results, |operand| operand == Operand::Event)?;

        let decided = results.combine(group);
        let mut is_parsed = vec![false; group.len()];
        let candidates = rows_where(rows, &decided, |result| result != Some(false));
        let matches = try_retain(candidates, |row| {
            if let Some(is_match) = decided[row] {
                return Ok(is_match);
            }
            self.check_deadline()?;
            if let Some(is_match) = results.with_raw(group, row)? {
                return Ok(is_match);
            }

            is_parsed[row] = true;
            self.with_event(group, row, |view, found| {
                found.extension.census.observe(view, filter.event_fields());
                filter.matches(view)
            })
        })?;

        // Hints describe the events that neither keys nor raw text decide, as in a search of files.
        let is_examined = |row| {
            check_deadline(must_stop)?;
            Ok(by_keys.with_raw(group, row)?.is_none())
        };
        let unparsed = rows_where(&undecided, &is_parsed, |is_parsed| !is_parsed);
        for field in filter.event_fields() {
            self.observe(group, &unparsed, field, &is_examined)?;
        }
        Ok(matches)
    }

    /// Evaluates the predicates with the selected operands on the columns.
    fn evaluate(
        &mut self,
        group: &Group<'_>,
        rows: &[usize],
        results: &mut Results<'_>,
        is_selected: fn(Operand) -> bool,
    ) -> Result<()> {
        for (predicate, result) in results.filter.predicates.iter().zip(&mut results.by_predicate) {
            if is_selected(predicate.operand) && !rows.is_empty() {
                *result = self.fields.evaluate(group, rows, predicate)?;
            }
        }
        Ok(())
    }

    /// Restores and enriches the event of a row, and passes it to `read`.
    fn with_event<T>(
        &mut self,
        group: &Group<'_>,
        row: usize,
        read: impl FnOnce(&EventView<'_>, &mut Collector) -> T,
    ) -> Result<T> {
        self.check_deadline()?;
        let raw = group.raw(row)?;
        let raw = raw.data();
        let schema = group.column(SCHEMA)?.get(row);
        let encoded = group.event(row)?;

        let mut event = [self.restorer.restore(group.time(row)?, raw, schema, encoded.data())];
        self.rules.context.current().enrich(&mut event);
        Ok(read(&EventView::new(&event[0], &WindowValues::default(), raw), &mut self.found))
    }

    /// Adds the matching rows to the total, the timeline and the groupings.
    fn count(&mut self, group: &Group<'_>, rows: &[usize]) -> Result<()> {
        self.found.matched += rows.len() as u64;
        if self.goal.timeline.is_some() {
            let times = group.times()?;
            let secs = self.found.interval(self.goal);
            // The start of a row's interval in seconds. The times are in microseconds.
            let start = |row: &usize| times[*row].div_euclid(secs * 1_000_000) * secs;
            for run in rows.chunk_by(|a, b| start(a) == start(b)) {
                self.found.add_interval(self.goal, start(&run[0]), run.len() as u64);
            }
        }

        for (grouping, fields) in self.goal.groupings.iter().enumerate() {
            let Projection { columns, known, unknown } = self.project(group, rows, fields)?;
            for Occurrences { row, count } in count_values(&columns, &known) {
                let values = columns.iter().map(|cells| cell_value(cells.get(row).value()));
                self.found.add_cells(grouping, &Vec::from_iter(values), count);
            }
            for row in unknown {
                let values = self.with_event(group, row, |view, found| {
                    found.extension.census.observe(view, fields);
                    Vec::from_iter(fields.iter().map(|field| field_value(view, field)))
                })?;
                self.found.add_cells(grouping, &values, 1);
            }
        }
        Ok(())
    }

    /// Reads `fields` from the columns, and keeps the census for the rows that need no parsing.
    fn project<'g>(
        &mut self,
        group: &'g Group<'_>,
        rows: &[usize],
        fields: &[String],
    ) -> Result<Projection<'g>> {
        let mut columns = Vec::new();
        for field in fields {
            self.check_deadline()?;
            columns.push(self.fields.read(group, rows, field)?);
        }

        let (known, unknown) = if columns.iter().all(|cells| cells.is_complete(rows.len())) {
            (rows.to_vec(), Vec::new())
        } else {
            rows.iter().partition(|row| columns.iter().all(|cells| cells.get(**row).is_known()))
        };
        for field in fields {
            self.observe(group, &known, field, &|_| Ok(true))?;
        }
        Ok(Projection { columns, known, unknown })
    }

    /// Passes the matches to `stats` or `sort`.
    fn collect_fields(&mut self, group: &Group<'_>, rows: &[usize]) -> Result<()> {
        let goal = self.goal;
        if !goal.extension.needs_matches() {
            return Ok(());
        }
        let fields: Vec<String> =
            goal.extension.fields().filter(|name| *name != TIME).cloned().collect();
        let Projection { columns, known, unknown } = self.project(group, rows, &fields)?;

        let mut source_of = source_keys(group)?;
        let offsets = group.offsets()?;
        let mut add =
            |found: &mut Collector, Occurrences { row, count }, read: &dyn Fn(&str) -> Value| {
                let offset = offsets[row].cast_unsigned();
                let event =
                    Match { time: group.time(row)?, source: source_of(row), offset, count, read };
                found.extension.add(goal, &event, || group.row(row))
            };

        let distinct = if goal.extension.needs_positions() {
            known.into_iter().map(|row| Occurrences { row, count: 1 }).collect()
        } else {
            count_values(&columns, &known)
        };
        for occurrences in distinct {
            let time = group.time(occurrences.row)?;
            let read = |name: &str| match fields.iter().position(|field| field == name) {
                Some(index) => cell_value(columns[index].get(occurrences.row).value()),
                // `TIME` is the only requested field that is not in `fields`.
                None => format_time(time).into(),
            };
            add(&mut self.found, occurrences, &read)?;
        }

        for row in unknown {
            self.with_event(group, row, |view, found| {
                found.extension.census.observe(view, &fields);
                add(found, Occurrences { row, count: 1 }, &|name| column_value(view, name))
            })??;
        }
        Ok(())
    }

    /// Offers the matches to the result's page of events. A row is read in full only if its rank,
    /// its position in time order, can still put it on the page.
    fn collect_page(&mut self, group: &Group<'_>, rows: &[usize]) -> Result<()> {
        if !self.found.wants_range(self.goal, group.span()) {
            return Ok(());
        }

        let mut source_of = source_keys(group)?;
        let offsets = group.offsets()?;
        let mut candidates = Vec::new();
        for &row in rows {
            let rank =
                self.goal.rank(group.time(row)?, source_of(row), offsets[row].cast_unsigned());
            if self.found.wants(self.goal, rank) {
                candidates.push((rank, row));
            }
        }

        // One row beyond the limit tells the collector that there is another page.
        candidates.sort_unstable();
        candidates.dedup_by_key(|(rank, _)| *rank);
        candidates.truncate(self.goal.limit.saturating_add(1));
        candidates.sort_unstable_by_key(|(_, row)| *row);
        for (rank, row) in candidates {
            if self.found.wants(self.goal, rank) {
                self.found.add_event(self.goal, rank, group.row(row)?);
            }
        }
        Ok(())
    }
}

fn check_deadline(must_stop: &dyn Fn() -> bool) -> Result<()> {
    if must_stop() { Err(ScanError::Deadline) } else { Ok(()) }
}

/// Some fields of the matching rows.
struct Projection<'g> {
    columns: Vec<Cells<'g>>,
    /// The rows for which `columns` have all of the fields.
    known: Vec<usize>,
    /// The rows that must be parsed.
    unknown: Vec<usize>,
}

/// The results of a filter's predicates in one group, as far as they are known.
#[derive(Clone)]
struct Results<'f> {
    filter: &'f Filter,
    /// A result for each row of the group, or none before the predicate is evaluated.
    by_predicate: Vec<Vec<Option<bool>>>,
}

impl Results<'_> {
    /// Returns for each row whether it matches, or `None` if that depends on an unknown result.
    fn combine(&self, group: &Group<'_>) -> Vec<Option<bool>> {
        self.filter.evaluate_rows(&self.by_predicate, group.len())
    }

    /// Returns the same for one row, with the help of its raw text.
    fn with_raw(&self, group: &Group<'_>, row: usize) -> Result<Option<bool>> {
        let predicates = &self.filter.predicates;
        let needs_raw = predicates.iter().any(|predicate| predicate.operand == Operand::Raw);
        let raw = needs_raw.then(|| group.raw(row)).transpose()?;

        Ok(self.filter.evaluate(|index| match predicates[index].operand {
            Operand::Raw => Some(predicates[index].matches_text(raw.as_ref()?.data())),
            _ => *self.by_predicate[index].get(row)?,
        }))
    }
}

/// Returns those of `rows` whose entry in `values` passes a test.
fn rows_where<T: Copy + Eq>(rows: &[usize], values: &[T], test: impl Fn(T) -> bool) -> Vec<usize> {
    let passing: Vec<&[usize]> =
        rows_by_run(rows, values).filter(|run| test(values[run[0]])).collect();
    passing.concat()
}

fn try_retain(
    mut rows: Vec<usize>,
    mut keep: impl FnMut(usize) -> Result<bool>,
) -> Result<Vec<usize>> {
    let mut kept = 0;
    for index in 0..rows.len() {
        if keep(rows[index])? {
            rows[kept] = rows[index];
            kept += 1;
        }
    }
    rows.truncate(kept);
    Ok(rows)
}

/// Returns a function from a row to its [`source_key`].
fn source_keys<'g>(group: &'g Group<'_>) -> Result<impl FnMut(usize) -> u64 + 'g> {
    let sites = group.column(SITE)?;
    let sources = group.column(SOURCE)?;

    // Caches the key by the index of the source. It also depends on the site, whose index is stored
    // with it.
    let mut known = vec![None; sources.values.len()];
    Ok(move |row: usize| match &mut known[sources.rows[row] as usize] {
        Some((site, key)) if *site == sites.rows[row] => *key,
        slot => {
            let key = source_key(sites.get(row), sources.get(row));
            *slot = Some((sites.rows[row], key));
            key
        }
    })
}
