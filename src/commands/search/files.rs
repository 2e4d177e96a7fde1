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
use host::InputLocation;
use indicatif::ProgressBar;
use matcher::{Candidate, Matcher, Matches, is_count_of_all};
use parsers::DecoderOptions;
use reader::Reading;
use rules::EventView;
use search::{Collector, Gap, Row, Search, SearchResponse, StoredRow, TimeRange};
use std::sync::Arc;

/// Receives the pages of a long listing.
type PageSink<'a> = &'a mut dyn FnMut(SearchResponse) -> Result<()>;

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
    fn collect(&mut self, source: &str, matches: Matches, printer: PageSink<'_>) -> Result<()> {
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
    fn flush_pending(&mut self, printer: PageSink<'_>) -> Result<()> {
        let Some(rows) = self.pending.as_mut().map(std::mem::take) else { return Ok(()) };
        let Some(sorter) = &mut self.sorter else {
            return self.progress.suspend(|| self.print(rows, printer));
        };
        for row in &rows {
            sorter.add(row)?;
        }
        Ok(())
    }

    fn print(&mut self, rows: Vec<StoredRow>, printer: PageSink<'_>) -> Result<()> {
        let census = &mut self.found.extension.census;
        printer(self.search.present(rows.into_iter(), census, &keep_context))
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

/// Log files, and how to read them.
pub struct Logs {
    locations: Vec<InputLocation>,
    options: DecoderOptions,
    /// The logs that cannot be read.
    missing: Vec<Gap>,
}

/// The way in which a search lists its matches.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Listing {
    OnePage,
    AllByTime,
    AllInFileOrder,
}

impl Logs {
    /// A pipe cannot be read again, so each search reports it as a gap.
    pub fn for_repeated_searches(all: Vec<InputLocation>, options: DecoderOptions) -> Self {
        let (locations, pipes): (_, Vec<_>) =
            all.into_iter().partition(InputLocation::is_regular_file);
        let gap = |pipe: &InputLocation| {
            Gap::new(&pipe.to_string(), TimeRange::ALL, "a pipe cannot be read again".to_owned())
        };
        Self { locations, options, missing: pipes.iter().map(gap).collect() }
    }

    pub fn search_page(&self, search: &Search) -> Result<SearchResponse> {
        // Only a listing of all matches has further pages.
        run(self, search, Listing::OnePage, &ProgressBar::hidden(), &mut |_| Ok(()))
    }
}

pub(super) fn search(
    arguments: &Arguments,
    search: &Search,
    lists_all: bool,
    printer: &mut Printer,
) -> Result<()> {
    let (logs, problems) = paths::require_logs(&arguments.logs, "search")?;
    let unreadable = problems.into_iter().filter(|problem| !problem.is_stray);
    let logs = Logs {
        locations: logs.iter().map(|log| log.location.clone()).collect(),
        options: arguments.dates.options_with(arguments.parsers.load(None)?),
        missing: unreadable.map(|own| Gap::new(&own.name, TimeRange::ALL, own.reason)).collect(),
    };

    // The limit is 0 if the result is computed by commands such as `count`.
    let listing = if !lists_all || search.goal.limit == 0 {
        Listing::OnePage
    } else if arguments.all && !search.goal.is_oldest_first {
        Listing::AllInFileOrder
    } else {
        Listing::AllByTime
    };
    let progress = progress_bar(None, "{spinner} {bytes} searched ({elapsed})");
    let last = run(&logs, search, listing, &progress, &mut |page| printer.page(page))?;
    printer.page(last)
}

/// Returns the last page, and passes the earlier ones to `printer`.
fn run(
    logs: &Logs,
    search: &Search,
    listing: Listing,
    progress: &ProgressBar,
    printer: PageSink<'_>,
) -> Result<SearchResponse> {
    let tables = if is_count_of_all(search) {
        Arc::default()
    } else {
        // The same as `--state` without a directory.
        let local_state = BackendArgs { state: Some(None), cluster: None };
        crate::commands::context::fetch_tables(&local_state)?.current()
    };
    let matcher = Matcher::new(search, &tables, host::clock::wall());

    let mut state = FileSearch {
        search,
        matcher: &matcher,
        progress,
        found: Collector::default(),
        missing: logs.missing.clone(),
        pending: (listing != Listing::OnePage).then(Vec::new),
        sorter: (listing == Listing::AllByTime).then(Sorter::new),
    };
    Reading::new(&matcher, logs.options.clone(), progress, platform::task::cores())
        .run(&logs.locations, &mut |source, matches| state.collect(source, matches, printer))?;
    progress.finish_and_clear();

    if let Some(sorter) = state.sorter.take() {
        sorter.finish(search.goal.is_oldest_first, |rows| state.print(rows, printer))?;
    }
    Ok(search.respond(state.found, state.missing, &keep_context))
}
