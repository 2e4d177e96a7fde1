//! Searches log files by parsing every record.

use super::Arguments;
use super::output::Printer;
use super::sorting::Sorter;
use crate::backend::BackendArgs;
use crate::paths;
use crate::prompt::progress_bar;
use anyhow::Result;
use detection::rules::{EventView, WindowValues};
use domain::{Event, SourceId};
use host::ByteSource;
use parsers::Decoder;
use search::{Collector, Gap, Row, Search, StoredRow, TimeRange, rejected_event};

struct FileSearch<'a> {
    search: &'a Search,
    found: Collector,
    /// The matches that are not printed yet, if all are wanted.
    pending: Option<Vec<StoredRow>>,
}

impl FileSearch<'_> {
    fn print(&mut self, rows: Vec<StoredRow>, printer: &mut Printer) -> Result<()> {
        let census = &mut self.found.extension.census;
        printer.page(self.search.present(rows.into_iter(), census, &keep_context))
    }

    fn add(&mut self, source: &str, event: &Event, raw: &[u8]) {
        let (goal, windows) = (&self.search.goal, WindowValues::default());
        if !goal.range.contains(event.time) {
            return;
        }
        self.found.searched += 1;
        let raw = String::from_utf8_lossy(raw);
        let view = EventView::new(event, &windows, raw.as_bytes());
        let filter = &self.search.filter;

        // These are the events that a node would parse, so both give the same hints.
        let census = &mut self.found.extension.census;
        let is_any_unseen = filter.event_fields().any(|field| !census.has_seen(field));
        if is_any_unseen && filter.needs_event_fields(&view) {
            census.observe(&view, filter.event_fields());
        }

        if !filter.matches(&view) {
            return;
        }
        let row = || StoredRow {
            time: event.time,
            source: source.into(),
            offset: event.position.offset,
            raw: raw.to_string(),
            event: Row::encode_event(event),
            ..StoredRow::default()
        };
        match &mut self.pending {
            Some(pending) => {
                self.found.matched += 1;
                pending.push(row());
            }
            None => self.found.add_match(goal, &view, source, row),
        }
    }
}

/// Adds nothing, because the events of files were enriched as they were read.
const fn keep_context(_: &mut [Event]) {}

pub(super) fn search(arguments: &Arguments, search: &Search, printer: &mut Printer) -> Result<()> {
    let (logs, problems) = paths::require_logs(&arguments.logs, false, false, "search")?;
    let options = arguments.dates.options_with(arguments.parsers.load(None)?);
    let tables =
        crate::commands::context::fetch_tables(&BackendArgs { state: Some(None), cluster: None })?
            .current();
    let gap = |(name, reason): (String, String)| Gap::new(&name, TimeRange::ALL, reason);
    let mut missing: Vec<Gap> = problems.into_iter().map(gap).collect();
    let pending = (arguments.all && search.goal.limit > 0).then(Vec::new);
    let mut sorter =
        (pending.is_some() && search.goal.is_oldest_first).then(Sorter::new).transpose()?;
    let (mut state, now) =
        (FileSearch { search, found: Collector::default(), pending }, host::clock::wall());
    let progress = progress_bar(None, "{spinner} {bytes} searched ({elapsed})");
    for (input, _) in &logs {
        let (name, mut source) = (input.to_string(), ByteSource::open(input)?);
        let (mut decoder, mut chunk) = (Decoder::new(SourceId(0), options.clone()), Vec::new());
        decoder.note_records();
        let mut is_open = true;
        while is_open {
            chunk.clear();
            let read = source.read_chunk(&mut chunk).map_err(|error| error.to_string());
            is_open = read.as_ref().is_ok_and(|bytes| *bytes > 0);
            missing.extend(read.err().map(|reason| gap((name.clone(), reason))));
            progress.inc(chunk.len() as u64);
            decoder.push(&chunk);
            if !is_open {
                decoder.finish();
            }
            while let Some(mut batch) = decoder.next_batch(true) {
                tables.enrich(&mut batch.events);
                batch.events.iter().for_each(|event| state.add(&name, event, batch.raw(event)));
                for record in decoder.take_notes().rejected {
                    let mut event = rejected_event(&record, now);
                    tables.enrich(std::slice::from_mut(&mut event));
                    state.add(&name, &event, &record.raw);
                }
            }
            if let Some(rows) = state.pending.as_mut().map(std::mem::take) {
                match &mut sorter {
                    Some(sorter) => rows.iter().try_for_each(|row| sorter.add(row))?,
                    None => progress.suspend(|| state.print(rows, printer))?,
                }
            }
        }
        missing.extend(source.problems().into_iter().map(|reason| gap((name.clone(), reason))));
    }
    progress.finish_and_clear();
    if let Some(sorter) = sorter {
        sorter.finish(|rows| state.print(rows, printer))?;
    }
    printer.page(search.respond(state.found, missing, &keep_context))
}
