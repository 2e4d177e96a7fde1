//! Tests events against a search. This part of the work does not depend on their order.

use domain::{Event, EventBatch, Timestamp};
use enrichment::ContextTables;
use parsers::RejectedRecord;
use rules::{EventView, WindowValues};
use search::{Search, UNDATED, is_undated, rejected_event};
use std::borrow::Cow;
use std::sync::atomic::{AtomicBool, Ordering};

/// A batch of events, and the records between them that the decoder has rejected.
pub(super) struct Decoded {
    pub batch: EventBatch,
    pub rejected: Vec<RejectedRecord>,
    /// The time of the log's last event before the batch.
    pub earlier: Option<Timestamp>,
}

impl Decoded {
    /// Returns the events of the rejected records, each dated by the event nearest before it.
    fn rejected_events(&self) -> impl Iterator<Item = Event> {
        let events = &self.batch.events;
        self.rejected.iter().map(move |record| {
            let before = events.partition_point(|event| event.position.offset < record.offset);
            let previous = events[..before].last().map(|event| event.time).or(self.earlier);
            let next = events.first().map(|event| event.time);
            rejected_event(record, previous.or(next).unwrap_or(UNDATED))
        })
    }
}

/// The outcome for consecutive records of a log.
#[derive(Default)]
pub(super) struct Matches {
    pub searched: u64,
    /// The matches that are not in `candidates`, because the search needs only their number.
    pub counted: u64,
    pub candidates: Vec<Candidate>,
    /// The reasons why parts of the log could not be read.
    pub problems: Vec<String>,
}

/// An event that the result or the census needs.
pub(super) struct Candidate {
    pub event: Event,
    pub raw: String,
    pub is_for_result: bool,
    pub is_for_census: bool,
}

/// Returns whether a search needs only the number of its matches.
fn is_count(Search { goal, .. }: &Search) -> bool {
    goal.limit == 0
        && goal.groupings.is_empty()
        && goal.timeline.is_none()
        && !goal.extension.needs_matches()
}

/// Returns whether a search counts all events of its period, and so reads none of their fields.
pub(super) fn is_count_of_all(search: &Search) -> bool {
    is_count(search) && search.filter.evaluate(|_| None) == Some(true)
}

pub(super) struct Matcher<'a> {
    pub search: &'a Search,
    tables: &'a ContextTables,
    /// The start of the search. A period that includes it also includes the undated records.
    started: Timestamp,
    /// Always empty, because a search tracks no entities.
    pub windows: WindowValues,
    is_census_open: AtomicBool,
}

impl<'a> Matcher<'a> {
    pub fn new(search: &'a Search, tables: &'a ContextTables, started: Timestamp) -> Self {
        let is_census_open = search.filter.event_fields().next().is_some().into();
        Self { search, tables, started, windows: WindowValues::default(), is_census_open }
    }

    /// Stops keeping events for the census, which has seen all fields of the filter. A thread that
    /// notices this late only keeps events that the census ignores.
    pub fn close_census(&self) {
        self.is_census_open.store(false, Ordering::Relaxed);
    }

    pub fn test_all(&self, decoded: Vec<Decoded>) -> Matches {
        if is_count_of_all(self.search) {
            let searched = decoded.iter().map(|decoded| self.count_in_period(decoded)).sum();
            return Matches { searched, counted: searched, ..Matches::default() };
        }

        let mut matches = Matches::default();
        for decoded in decoded {
            let unparsed: Vec<Event> = decoded.rejected_events().collect();
            let Decoded { mut batch, rejected, .. } = decoded;
            self.tables.enrich(&mut batch.events);
            for event in std::mem::take(&mut batch.events) {
                let raw = batch.raw(&event);
                self.test(event, raw, &mut matches);
            }

            for (record, mut event) in rejected.iter().zip(unparsed) {
                self.tables.enrich(std::slice::from_mut(&mut event));
                self.test(event, &record.raw, &mut matches);
            }
        }
        matches
    }

    fn count_in_period(&self, decoded: &Decoded) -> u64 {
        let parsed = decoded.batch.events.iter().filter(|event| self.is_in_period(event));
        let rejected = decoded.rejected_events().filter(|event| self.is_in_period(event));
        (parsed.count() + rejected.count()) as u64
    }

    fn is_in_period(&self, event: &Event) -> bool {
        self.search.goal.range.contains(if is_undated(event) { self.started } else { event.time })
    }

    fn test(&self, event: Event, raw: &[u8], matches: &mut Matches) {
        let filter = &self.search.filter;
        if !self.is_in_period(&event) {
            return;
        }
        matches.searched += 1;

        // For valid text, the strict conversion is much faster than the lossy one.
        let raw = str::from_utf8(raw).map_or_else(|_| String::from_utf8_lossy(raw), Cow::from);
        let view = EventView::new(&event, &self.windows, raw.as_bytes());
        // To give the same hints as a search of an archive, the census observes an event only if
        // the match depends on the event's own fields.
        let is_for_census =
            self.is_census_open.load(Ordering::Relaxed) && filter.needs_event_fields(&view);
        let is_match = filter.matches(&view);

        let is_for_result = is_match && !is_count(self.search);
        matches.counted += u64::from(is_match && !is_for_result);
        if is_for_result || is_for_census {
            let raw = raw.into_owned();
            matches.candidates.push(Candidate { event, raw, is_for_result, is_for_census });
        }
    }
}
