//! Searches log files by parsing every record.
//!
//! Other threads read the logs and test their events. This one collects the matches in file order,
//! so that sums, limits and hints are the same on any number of cores.
//!
//! A search has a filter and a goal, which lists the outputs and the period. The census notes which
//! of the query's fields occur in events, so that the result can point out unknown fields.

mod matcher;
mod pool;
mod reader;

use super::Arguments;
use super::output::Printer;
use super::sorting::Sorter;
use crate::backend::BackendArgs;
use crate::paths;
use crate::prompt::progress_bar;
use anyhow::Result;
use domain::Event;
use indicatif::ProgressBar;
use matcher::{Candidate, Matcher, Matches, is_count_of_all};
use reader::Reading;
use rules::EventView;
use search::{Collector, Gap, Row, Search, StoredRow, TimeRange};
use std::sync::Arc;

struct FileSearch<'a> {
    search: &'a Search,
    matcher: &'a Matcher<'a>,
    progress: &'a ProgressBar,
    found: Collector,
    /// The logs that could not be read completely.
    missing: Vec<Gap>,
    /// If all matches are listed, those that are not printed yet. Otherwise `None`, and `found`
    /// keeps them.
    pending: Option<Vec<StoredRow>>,
    /// Collects the pending matches, if they must be printed in the order of time.
    sorter: Option<Sorter>,
}

impl FileSearch<'_> {
    fn collect(&mut self, source: &str, matches: Matches, printer: &mut Printer) -> Result<()> {
        self.found.searched += matches.searched;
        self.found.matched += matches.counted;
        for candidate in &matches.candidates {
            self.add(source, candidate);
        }
        for reason in matches.problems {
            self.add_gap(source, reason);
        }

        let census = &self.found.extension.census;
        if self.search.filter.event_fields().all(|field| census.has_seen(field)) {
            self.matcher.close_census();
        }
        self.flush_pending(printer)
    }

    fn add_gap(&mut self, source: &str, reason: String) {
        self.missing.push(Gap::new(source, TimeRange::ALL, reason));
    }

    /// Prints the pending matches, or passes them to the sorter.
    fn flush_pending(&mut self, printer: &mut Printer) -> Result<()> {
        let Some(rows) = self.pending.as_mut().map(std::mem::take) else { return Ok(()) };
        let Some(sorter) = &mut self.sorter else {
            return self.progress.suspend(|| self.print(rows, printer));
        };
        for row in &rows {
            sorter.add(row)?;
        }
        Ok(())
    }

    fn print(&mut self, rows: Vec<StoredRow>, printer: &mut Printer) -> Result<()> {
        let census = &mut self.found.extension.census;
        printer.page(self.search.present(rows.into_iter(), census, &keep_context))
    }

    fn add(&mut self, source: &str, candidate: &Candidate) {
        let Candidate { event, raw, .. } = candidate;
        let view = EventView::new(event, &self.matcher.windows, raw.as_bytes());
        if candidate.is_for_census {
            self.found.extension.census.observe(&view, self.search.filter.event_fields());
        }
        if !candidate.is_for_result {
            return;
        }

        let row = || StoredRow {
            time: event.time,
            source: source.into(),
            offset: event.position.offset,
            raw: raw.clone(),
            event: Row::encode_event(event),
            ..StoredRow::default()
        };
        match &mut self.pending {
            Some(pending) => {
                self.found.matched += 1;
                pending.push(row());
            }
            None => self.found.add_match(&self.search.goal, &view, source, row),
        }
    }
}

/// Adds nothing, because the events of files were enriched as they were read.
const fn keep_context(_: &mut [Event]) {}

pub(super) fn search(
    arguments: &Arguments,
    search: &Search,
    lists_all: bool,
    printer: &mut Printer,
) -> Result<()> {
    let (logs, problems) = paths::require_logs(&arguments.logs, "search")?;
    let logs: Vec<_> = logs.iter().map(|log| log.location.clone()).collect();
    let options = arguments.dates.options_with(arguments.parsers.load(None)?);
    let tables = if is_count_of_all(search) {
        Arc::default()
    } else {
        // The same as `--state` without a directory.
        let local_state = BackendArgs { state: Some(None), cluster: None };
        crate::commands::context::fetch_tables(&local_state)?.current()
    };
    let matcher = Matcher::new(search, &tables, host::clock::wall());

    // The limit is 0 if the result is computed by commands such as `count`.
    let prints_all = lists_all && search.goal.limit > 0;
    let is_in_file_order = arguments.all && !search.goal.is_oldest_first;
    let sorter = (prints_all && !is_in_file_order).then(Sorter::new);
    let progress = progress_bar(None, "{spinner} {bytes} searched ({elapsed})");
    let mut state = FileSearch {
        search,
        matcher: &matcher,
        progress: &progress,
        found: Collector::default(),
        missing: Vec::new(),
        pending: prints_all.then(Vec::new),
        sorter,
    };

    for problem in problems.into_iter().filter(|problem| !problem.is_stray) {
        state.add_gap(&problem.name, problem.reason);
    }
    Reading::new(&matcher, options, &progress, platform::task::cores())
        .run(&logs, &mut |source, matches| state.collect(source, matches, printer))?;
    progress.finish_and_clear();

    if let Some(sorter) = state.sorter.take() {
        sorter.finish(search.goal.is_oldest_first, |rows| state.print(rows, printer))?;
    }
    printer.page(search.respond(state.found, state.missing, &keep_context))
}
