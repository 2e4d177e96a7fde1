//! The incremental decoder for one source. It turns bytes into event batches and accounts for every
//! record.
//!
//! Parsing happens in `next_batch` rather than `push`, so a caller applies backpressure by not
//! requesting batches. A decoder resumed from a checkpoint continues exactly where that
//! checkpoint's batch ended. The clock changes that it has inferred are carried over separately.
//!
//! The *framer* splits the bytes into records. Each record becomes an event, a *comment* (a header
//! or blank line), a *repeat* of an earlier record, or a *rejection*, which goes to the quarantine.
//! An event's *weight* is its approximate size in bytes.
//!
//! The submodules add optional features: `ahead` takes events that other threads have parsed,
//! `notes` records what the archive needs, and `alignment` ends a batch where the year, zone or
//! date order of its local times changes.

pub(crate) mod ahead;
pub(crate) mod alignment;
mod ike_peers;
mod lookups;
pub(crate) mod notes;

use crate::declarative::RecordDetails;
use crate::detect::{read, trim_record};
use crate::duplicates::RecentRecords;
use crate::error::Error;
use crate::formats::clock::LocalClock;
use crate::formats::declared::ParserState;
use crate::formats::zeek_tsv::Layouts;
use crate::formats::{DecoderOptions, Format, Headers, ParseContext, csv};
use crate::frame::{Frame, Framer};
use crate::quarantine::Quarantine;
use crate::record::Parsed;
use crate::sender::SenderHeaders;
use crate::table::multiline::RowExtent;
use crate::weight::weight;
use ahead::PreparedRecords;
use alignment::Alignment;
use domain::event::{Position, RawRef};
use domain::limits::MAX_BATCH_SPAN_SECS;
use domain::{Event, EventBatch, IntakeCounts, SourceId, Text, Timestamp};
use ike_peers::IkePeers;
use lookups::Lookups;
use notes::NoteTaker;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// The total [`weight`] at which a batch is closed early, so that it cannot hold 256 large records.
pub const MAX_BATCH_WEIGHT: usize = 3 << 18;

/// The maximum [`weight`] of one event. Heavier events are quarantined.
///
/// The longest records weigh two or three times their length. An event of this weight still fits
/// into one message between nodes, together with the rest of its batch.
pub const MAX_EVENT_WEIGHT: usize = 3 << 20;

/// The state of a decoder at the end of a batch, sufficient to resume from there.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Checkpoint {
    pub source: SourceId,
    /// The byte offset of the next record.
    pub offset: u64,
    /// The number of lines before the next record.
    pub line: u64,
    /// Counts up to `offset`.
    pub counts: IntakeCounts,
    /// Field coverage up to `offset`.
    pub coverage: FieldCoverage,
    format: Option<Format>,
    headers: Headers,
}

/// Counts of typed and untyped fields. A field that fills a typed slot and is also stored in
/// `extra` counts as both.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FieldCoverage {
    pub typed: u64,
    pub extra: u64,
}

impl FieldCoverage {
    /// Returns the fraction of fields that are typed, or 1 if there were none.
    pub fn share(&self) -> f64 {
        let all = self.typed + self.extra;
        if all == 0 { 1.0 } else { self.typed as f64 / all as f64 }
    }
}

/// A [`Checkpoint`] without the headers, which only header lines change.
#[derive(Clone, Copy)]
struct Progress {
    offset: u64,
    line: u64,
    counts: IntakeCounts,
    repeats: u64,
    coverage: FieldCoverage,
    format: Option<Format>,
}

/// A record that was quarantined, or skipped as a repeat.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejection {
    pub line: u64,
    pub error: Error,
}

/// An incremental decoder for one source.
#[derive(Debug)]
pub struct Decoder {
    source: SourceId,
    options: DecoderOptions,
    framer: Framer,
    /// The offset after the last byte pushed.
    pushed: u64,
    /// The events of the buffered chunks that were parsed ahead.
    prepared: VecDeque<PreparedRecords>,
    /// The number of events that were taken from `prepared`.
    predecoded: u64,
    format: Option<Format>,
    headers: Headers,
    /// The headers of all Zeek logs in the source, in a decoder [for a sender](Self::for_sender).
    layouts: Option<Layouts>,
    /// Present after [`Self::list_rejections`].
    rejections: Option<Vec<Rejection>>,
    /// The notes for the archive, after [`Self::note_records`].
    notes: Option<NoteTaker>,
    /// The time settings of the batches, after [`Self::align_batches`].
    alignment: Option<Alignment>,
    /// The tracker of daylight saving time and the turn of the year. It is not checkpointed, so a
    /// resumed decoder starts from the configured year and offset, unless its clock is restored.
    clock: LocalClock,
    /// Recognizes records that the source delivers twice. It is not checkpointed, and the pipeline
    /// finds the repeats that span decoders. Absent after [`Self::next_event`].
    recent: Option<RecentRecords>,
    /// The DNS servers that log their replies. It is not checkpointed.
    lookups: Lookups,
    /// The clients that strongSwan's threads are serving. They are not checkpointed.
    ike_peers: IkePeers,
    repeats: u64,
    repeats_at_checkpoint: u64,
    /// The state of the parsers that are declared in YAML.
    declared: ParserState,
    /// The last parser that yielded an event, and the number of events from all parsers.
    last_parser: Option<(Text, u64)>,
    counts: IntakeCounts,
    coverage: FieldCoverage,
    quarantine: Quarantine,
    batch: EventBatch,
    /// The total weight of the events in `batch`.
    weight: usize,
    /// An event, with its raw bytes, that is too far in time from the start of its batch and
    /// therefore starts the next one.
    deferred: Option<(Event, Vec<u8>)>,
    abort_reason: String,
    /// The state at the end of the last batch returned.
    checkpoint: Checkpoint,
}

impl Decoder {
    pub fn new(source: SourceId, options: DecoderOptions) -> Self {
        let checkpoint = Checkpoint {
            source,
            offset: 0,
            line: 0,
            counts: IntakeCounts::default(),
            coverage: FieldCoverage::default(),
            format: options.format,
            headers: Headers::default(),
        };
        Self::resume(options, &checkpoint)
    }

    /// Creates a decoder that continues at `checkpoint.offset`, with the checkpoint's format,
    /// headers and counts. The quarantine starts empty.
    pub fn resume(options: DecoderOptions, checkpoint: &Checkpoint) -> Self {
        Self {
            source: checkpoint.source,
            framer: Framer::new(checkpoint.offset, checkpoint.line, options.max_record_bytes),
            pushed: checkpoint.offset,
            prepared: VecDeque::new(),
            predecoded: 0,
            format: options.format.or(checkpoint.format),
            headers: checkpoint.headers.clone(),
            layouts: None,
            rejections: None,
            notes: None,
            alignment: None,
            clock: LocalClock::new(&options),
            recent: Some(RecentRecords::default()),
            lookups: Lookups::default(),
            ike_peers: IkePeers::default(),
            repeats: 0,
            repeats_at_checkpoint: 0,
            declared: ParserState::default(),
            last_parser: None,
            counts: checkpoint.counts,
            coverage: checkpoint.coverage,
            quarantine: Quarantine::default(),
            batch: EventBatch { source: checkpoint.source, ..EventBatch::default() },
            weight: 0,
            deferred: None,
            abort_reason: String::new(),
            checkpoint: checkpoint.clone(),
            options,
        }
    }

    /// Creates a decoder for one request of a sender. The request may continue several files, whose
    /// `headers` arrived in earlier requests.
    pub fn for_sender(options: DecoderOptions, headers: SenderHeaders) -> Self {
        let decoder = Self::new(SourceId::default(), options);
        Self { headers: headers.current, layouts: Some(headers.zeek), ..decoder }
    }

    /// Returns the headers for the sender's next request.
    pub fn sender_headers(&self) -> SenderHeaders {
        let zeek = self.layouts.clone().unwrap_or_default();
        SenderHeaders { current: self.headers.clone(), zeek }
    }

    /// Starts recording every rejected record, whereas the quarantine stores only the first ones.
    /// Call [`Self::take_rejections`] after each chunk to bound the list.
    pub fn list_rejections(&mut self) {
        self.rejections.get_or_insert_default();
    }

    /// Returns the line and the error of each record that was rejected since the last call.
    pub fn take_rejections(&mut self) -> Vec<Rejection> {
        self.rejections.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// Returns the number of rejected records, repeats included, after the last batch returned.
    pub const fn rejections_after_checkpoint(&self) -> u64 {
        let quarantined = self.counts.quarantined - self.checkpoint.counts.quarantined;
        quarantined + self.repeats - self.repeats_at_checkpoint
    }

    /// Sets the handling of dates without a year from the next record on. See [`DecoderOptions`].
    pub const fn set_reference_year(&mut self, reference_year: i16, not_after: Option<Timestamp>) {
        self.options.reference_year = reference_year;
        self.options.not_after = not_after;
    }

    /// Appends a chunk of any size. Drain all batches before pushing again, so that at most one
    /// chunk and one record are buffered.
    pub fn push(&mut self, bytes: &[u8]) {
        self.pushed += bytes.len() as u64;
        self.framer.push(bytes);
    }

    /// Signals the end of the source. A final line without a terminator counts as a record.
    pub fn finish(&mut self) {
        self.framer.finish();
    }

    /// Signals that the source ended abnormally, as with a truncated archive.
    ///
    /// The remainder of the last record is quarantined with `reason`. An empty remainder is
    /// quarantined too, so that the failure is visible.
    pub fn abort(&mut self, reason: &str) {
        self.abort_reason = reason.to_owned();
        self.framer.abort();
    }

    /// Returns the next full batch, or `None` if more input is needed.
    #[inline]
    pub fn next_full_batch(&mut self) -> Option<EventBatch> {
        let flush = false;
        self.next_batch(flush)
    }

    /// Returns the next batch, even if it is not full. It has no events if only comments or
    /// rejected records advanced the offset.
    #[inline]
    pub fn flush_batch(&mut self) -> Option<EventBatch> {
        let flush = true;
        self.next_batch(flush)
    }

    /// Acts as [`Self::flush_batch`] if `flush` is set, and otherwise as [`Self::next_full_batch`].
    /// The batch's `sequence` is 0, because the caller numbers batches.
    pub fn next_batch(&mut self, flush: bool) -> Option<EventBatch> {
        if let Some((event, raw)) = self.deferred.take() {
            self.weight += weight(&event);
            append_event(&mut self.batch, event, &raw);
        }

        loop {
            let is_full = self.batch.events.len() >= self.options.batch_events.max(1)
                || self.weight >= MAX_BATCH_WEIGHT;
            let before = self.progress();
            if is_full {
                return Some(self.take_batch(before));
            }

            // The rows of a new table wait until the upcoming ones show whether dates have the day
            // or the month first.
            let (ahead, at_end) = self.framer.unframed();
            if self.headers.csv.as_ref().is_some_and(|header| !header.is_resolved()) {
                if !csv::resolve_date_order(&mut self.headers.csv, ahead, at_end, &self.options) {
                    break;
                }
                // An aligned batch has only one date order, so it ends before the new rows.
                if self.start_table() {
                    return Some(self.take_batch(before));
                }
            }

            let Some((position, frame)) = self.next_frame() else { break };
            let event_count = self.batch.events.len();
            self.decode_record(position, frame);
            let has_new_event = self.batch.events.len() > event_count;
            if has_new_event {
                self.note_last_event();
            }

            // The first event sets the year and offset of its batch. A later one that does not fit
            // starts the next batch, so this one ends at the state `before` it.
            if event_count == 0 {
                self.adopt_clock();
            } else if has_new_event && self.defer_last_event() {
                return Some(self.take_batch(before));
            }
        }

        let has_advanced = self.framer.position().offset != self.checkpoint.offset
            || self.counts != self.checkpoint.counts;
        (flush && has_advanced).then(|| self.take_batch(self.progress()))
    }

    /// Frames the next record. Only the header of a table tells where a quoted line break is valid.
    #[inline]
    fn next_frame(&mut self) -> Option<(Position, Frame)> {
        if let (Some(Format::Csv), Some(header)) = (self.format, &self.headers.csv)
            && self.framer.is_between_records()
        {
            let (ahead, at_end) = self.framer.unframed();
            match header.table.row_extent(ahead, at_end) {
                RowExtent::Lines(length) => return Some(self.framer.take_lines(length)),
                RowExtent::Incomplete => return None,
                RowExtent::Line => {}
            }
        }
        self.framer.next()
    }

    /// Returns the next event with its raw record, for tools that inspect [`Self::parser`] after
    /// each. It also returns repeated records. Do not mix it with [`Self::next_batch`].
    pub fn next_event(&mut self) -> Option<(Event, Vec<u8>)> {
        self.options.batch_events = 1;
        self.recent = None;
        let mut batch = self.next_full_batch()?;
        Some((batch.events.pop()?, batch.bytes))
    }

    /// Moves the last event to the next batch if it makes this one span too much time, or a clock
    /// change. Returns whether it did.
    fn defer_last_event(&mut self) -> bool {
        let [first, .., last] = self.batch.events.as_slice() else { return false };
        if last.seconds_apart(first) <= MAX_BATCH_SPAN_SECS && !self.has_clock_changed() {
            return false;
        }

        self.deferred = self.batch.events.pop().map(|event| {
            let raw = self.batch.bytes.split_off(event.raw.start as usize);
            (event, raw)
        });
        true
    }

    /// Returns the counts of all records decoded so far, which always balance.
    pub const fn counts(&self) -> IntakeCounts {
        self.counts
    }

    /// Returns the number of repeated records that were skipped since this decoder was created.
    pub const fn repeats(&self) -> u64 {
        self.repeats
    }

    /// Returns the format of the last recognized record.
    pub const fn format(&self) -> Option<Format> {
        self.format
    }

    /// Returns the name of the parser that yielded the last event, if parsers yielded at least half
    /// of the events, and otherwise the name of the [format](Self::format).
    pub fn format_name(&self) -> Option<&str> {
        let is_main = |events| 2 * events >= self.counts.events || self.format.is_none();
        let parser = self.last_parser.as_ref().filter(|(_, events)| is_main(*events));
        parser.map(|(name, _)| name.as_str()).or(self.format.map(Format::name))
    }

    /// Returns the name of the parser that recognized the last record, if any did.
    pub fn parser(&self) -> Option<&str> {
        self.declared.parser.as_deref()
    }

    /// Returns the records quarantined since this decoder was created.
    pub const fn quarantine(&self) -> &Quarantine {
        &self.quarantine
    }

    pub const fn coverage(&self) -> FieldCoverage {
        self.coverage
    }

    /// Returns the state at the end of the last batch returned, or else the initial state.
    pub const fn checkpoint(&self) -> &Checkpoint {
        &self.checkpoint
    }

    fn progress(&self) -> Progress {
        let position = self.framer.position();
        Progress {
            offset: position.offset,
            // The position has the number of the next line, counted from 1.
            line: position.line - 1,
            counts: self.counts,
            repeats: self.repeats,
            coverage: self.coverage,
            format: self.format,
        }
    }

    /// Closes the batch, and moves the checkpoint to its end `at`.
    fn take_batch(&mut self, at: Progress) -> EventBatch {
        self.checkpoint = Checkpoint {
            source: self.source,
            offset: at.offset,
            line: at.line,
            counts: at.counts,
            coverage: at.coverage,
            format: at.format,
            // Only header lines change these, and a header line is never deferred.
            headers: self.headers.clone(),
        };
        self.repeats_at_checkpoint = at.repeats;
        self.close_settings();

        // Without spare room, every other batch would outgrow its buffer and be copied.
        let expected_bytes = self.batch.bytes.len() + self.batch.bytes.len() / 8;
        let next = EventBatch {
            source: self.source,
            events: Vec::with_capacity(self.batch.events.len()),
            bytes: Vec::with_capacity(expected_bytes),
            ..EventBatch::default()
        };
        let mut batch = std::mem::replace(&mut self.batch, next);
        self.weight = 0;
        batch.end_offset = at.offset;
        batch.counts = at.counts;
        batch
    }

    /// Counts a record, and resets what the previous one has left behind.
    fn begin_record(&mut self, position: Position) {
        self.counts.read += 1;
        self.counts.bytes += self.framer.position().offset - position.offset;
        self.declared.parser = None;
        self.declared.details = RecordDetails::default();
        self.declared.has_broken_json = false;
    }

    /// Parses a record and accounts for it as an event, a comment, a repeat or a rejection.
    fn decode_record(&mut self, position: Position, frame: Frame) {
        self.begin_record(position);
        let (record, parsed) = match &frame {
            Frame::Record { start, end } => {
                let mut prepared = self.take_prepared(position, *start..*end);
                let record = trim_record(&self.framer.bytes()[*start..*end], position);
                let mut parse = |options: &DecoderOptions| {
                    if let Some(parsed) = prepared.take() {
                        return (Ok(parsed), self.format);
                    }
                    let layouts = self.layouts.as_mut();
                    let mut ctx =
                        ParseContext::new(&mut self.headers, layouts, &mut self.declared, options);
                    (read(record, &mut self.format, &mut ctx), self.format)
                };

                let (mut parsed, format) = parse(&self.options);
                if let Ok(Parsed::Event { event, .. }) = &mut parsed {
                    let is_syslog = format == Some(Format::Syslog);
                    // The clock parses the record again to try another year or offset.
                    self.clock.follow(event.time, is_syslog, &mut self.options, |options| {
                        let (Ok(Parsed::Event { event: new, .. }), _) = parse(options) else {
                            return None;
                        };
                        *event = new;
                        Some(event.time)
                    });
                }
                (self.declared.details.redacted.as_deref().unwrap_or(record), parsed)
            }
            Frame::TooLong { length, excerpt } => {
                (excerpt.as_slice(), Err(Error::TooLong(*length)))
            }
            Frame::Broken { start, end } => {
                (&self.framer.bytes()[*start..*end], Err(Error::Aborted(self.abort_reason.clone())))
            }
        };

        let weight = match &parsed {
            Ok(Parsed::Event { event, .. }) => record.len() + weight(event),
            _ => 0,
        };
        let parsed = match &parsed {
            _ if weight > MAX_EVENT_WEIGHT => Err(Error::TooHeavy(weight)),
            // No parser can recognize malformed JSON, so its envelope became a generic event. That
            // event would expose the fields that the parser drops or masks.
            Ok(_) if self.declared.has_broken_json && self.options.parsers.hides_part(record) => {
                Err(Error::Foreign("valid JSON inside its envelope"))
            }
            _ => parsed,
        };

        match parsed {
            Ok(Parsed::Event { event, .. })
                if self.recent.as_mut().is_some_and(|recent| !recent.insert(&event)) =>
            {
                self.skip_repeat(position, event, record.to_vec());
            }
            Ok(Parsed::Event { mut event, typed }) => {
                self.counts.events += 1;
                self.coverage.typed += u64::from(typed);
                self.coverage.extra += event.extra.len() as u64;
                event.position = position;
                if let Some(name) = &self.declared.parser {
                    let events = self.last_parser.take().map_or(0, |(_, events)| events);
                    self.last_parser = Some((name.clone(), events + 1));
                }

                self.ike_peers.add_source(&mut event);
                self.lookups.count_once(&mut event, &mut self.batch.events);
                self.weight += weight;
                append_event(&mut self.batch, *event, record);
            }
            Ok(Parsed::Comment) => self.counts.comments += 1,
            Err(reason) => self.reject(position, reason, record.to_vec()),
        }
    }

    /// Counts a repeated record as a comment instead of quarantining it. Cloud logs routinely
    /// repeat a fifth of their records, which is no sign of damage.
    fn skip_repeat(&mut self, position: Position, mut event: Box<Event>, raw: Vec<u8>) {
        self.counts.comments += 1;
        self.repeats += 1;

        if let Some(taker) = &mut self.notes {
            event.position = position;
            taker.note_repeat(event, raw);
        }
        if let Some(rejections) = &mut self.rejections {
            rejections.push(Rejection { line: position.line, error: Error::Duplicate });
        }
    }

    fn reject(&mut self, position: Position, reason: Error, mut raw: Vec<u8>) {
        // A parser that recognized the record has already redacted it.
        if self.declared.parser.is_none() {
            let last = self.last_parser.as_ref().map(|(name, _)| name.as_str());
            self.options.parsers.redact_unrecognized(&mut raw, last);
        }

        self.counts.quarantined += 1;
        self.quarantine.add(position, &reason, &raw);

        self.note_table(position.offset);
        if let Some(taker) = &mut self.notes {
            taker.reject(position.offset..self.framer.position().offset, &reason, raw);
        }
        if let Some(rejections) = &mut self.rejections {
            rejections.push(Rejection { line: position.line, error: reason });
        }
    }
}

#[inline(always)] // an event is large, and would be copied once more
fn append_event(batch: &mut EventBatch, event: Event, raw: &[u8]) {
    let range = RawRef { start: batch.bytes.len() as u32, len: raw.len() as u32 };
    batch.events.push_mut(event).raw = range;
    batch.bytes.extend_from_slice(raw);
}
