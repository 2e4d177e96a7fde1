//! Records what an archive needs besides the events: the rejected records, and the schemas with
//! which raw records can be parsed again.
//!
//! Storing only the raw record halves the size of an archive. That is possible if parsing depends
//! on nothing but the record, its format and its header. Other events must be stored whole.

use super::Decoder;
use crate::error::Error;
use crate::formats::declared::ParserState;
use crate::formats::{DecoderOptions, Format, Headers, ParseContext, zeek_tsv};
use crate::record::Parsed;
use crate::table::header::Header;
use crate::weight::weight;
use domain::Event;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use std::sync::Arc;

/// The schemas whose text a decoder caches: as many as a sender has headers.
const MAX_CACHED_SCHEMAS: usize = 128;

/// Beyond this many notes, consecutive rejected records are joined up to this size. A file of short
/// lines in an unknown format would otherwise take many times its size.
const MAX_SEPARATE_REJECTIONS: usize = 1_000;
const MAX_JOINED_BYTES: usize = 16 << 10;

/// Repeated records do not count towards the size of a batch. To bound their memory, the event of
/// one is kept only up to this multiple of the record's size.
const MAX_REPEAT_EXPANSION: usize = 32;

/// One or more records that are not analyzed.
#[derive(Clone, Debug)]
pub struct RejectedRecord {
    pub offset: u64,
    pub reason: String,
    pub raw: Vec<u8>,
    /// The event of a record that was only skipped as a repeat.
    pub repeat: Option<Box<Event>>,
    /// The offset of the source's local times, which a later parser needs. It is that of the last
    /// batch when the notes are taken.
    pub utc_offset_seconds: i32,
}

/// Notes on a range of a source.
#[derive(Clone, Debug, Default)]
pub struct RecordNotes {
    pub rejected: Vec<RejectedRecord>,
    /// The offsets at which the schema changes.
    schemas: Vec<(u64, Option<Arc<str>>)>,
    /// The offset of each table's first row, and its header line.
    tables: Vec<(u64, Arc<str>)>,
}

impl RecordNotes {
    /// Returns the schema of the event at `offset`, if its raw record suffices for a [`Reparser`].
    pub fn schema(&self, offset: u64) -> Option<&Arc<str>> {
        let after = self.schemas.partition_point(|(start, _)| *start <= offset);
        let (_, schema) = self.schemas[..after].last()?;
        schema.as_ref()
    }

    /// Returns the header line of the table that precedes `offset`, which a later parser needs.
    pub fn table_header(&self, offset: u64) -> Option<&str> {
        let after = self.tables.partition_point(|(start, _)| *start <= offset);
        let (_, header) = self.tables[..after].last()?;
        Some(header)
    }

    /// Adds the same decoder's next notes, which repeat the last changes of schema and table.
    pub fn append(&mut self, later: Self) {
        self.rejected.extend(later.rejected);

        let known = self.schemas.last().map(|(start, _)| *start);
        self.schemas.extend(later.schemas.into_iter().filter(|(start, _)| Some(*start) > known));
        let known = self.tables.last().map(|(start, _)| *start);
        self.tables.extend(later.tables.into_iter().filter(|(start, _)| Some(*start) > known));
    }

    /// Moves the notes to a source that starts at `base`.
    #[must_use]
    pub fn shifted(mut self, base: u64) -> Self {
        for record in &mut self.rejected {
            record.offset += base;
        }
        for (offset, _) in &mut self.schemas {
            *offset += base;
        }
        for (offset, _) in &mut self.tables {
            *offset += base;
        }
        self
    }
}

/// The format and the header with which a raw record is parsed again. Archives store it as JSON.
#[derive(Debug, Serialize, Deserialize)]
struct Schema {
    format: Format,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    header: Option<Arc<zeek_tsv::Header>>,
}

#[derive(Debug, Default)]
pub(super) struct NoteTaker {
    pub(super) notes: RecordNotes,
    cache: Vec<(Schema, Arc<str>)>,
    /// The offset after the last rejected record.
    rejected_until: u64,
    last_table: Option<Arc<Header>>,
}

impl NoteTaker {
    /// Notes a rejected record, which occupies `range` in its source.
    pub(super) fn reject(&mut self, range: Range<u64>, reason: &Error, raw: Vec<u8>) {
        let is_next = std::mem::replace(&mut self.rejected_until, range.end) == range.start;
        let rejected = &mut self.notes.rejected;
        let may_join = is_next && rejected.len() >= MAX_SEPARATE_REJECTIONS;

        match rejected.last_mut() {
            Some(last) if may_join && last.raw.len() < MAX_JOINED_BYTES => {
                last.raw.push(b'\n');
                last.raw.extend(raw);
            }
            _ => rejected.push(RejectedRecord {
                offset: range.start,
                reason: reason.to_string(),
                raw,
                repeat: None,
                utc_offset_seconds: 0,
            }),
        }
    }

    /// Notes a record that was skipped as a duplicate of an earlier one. Its event is kept unless
    /// its `weight`, the size in bytes, is out of proportion.
    pub(super) fn note_repeat(&mut self, event: Box<Event>, raw: Vec<u8>) {
        self.notes.rejected.push(RejectedRecord {
            offset: event.position.offset,
            reason: Error::Duplicate.to_string(),
            repeat: (weight(&event) <= MAX_REPEAT_EXPANSION * raw.len()).then_some(event),
            utc_offset_seconds: 0,
            raw,
        });
    }

    /// Returns the JSON of a schema. It is cached, so an unchanged schema has the same pointer.
    fn text(&mut self, schema: Schema) -> Option<&Arc<str>> {
        let key = |schema: &Schema| (schema.format, schema.header.as_ref().map(Arc::as_ptr));
        let known = self.cache.iter().position(|(other, _)| key(other) == key(&schema));
        if known.is_none() {
            if self.cache.len() == MAX_CACHED_SCHEMAS {
                self.cache.clear();
            }
            let text = serde_json::to_string(&schema).ok()?;
            self.cache.push((schema, text.into()));
        }

        let (_, text) = &self.cache[known.unwrap_or(self.cache.len() - 1)];
        Some(text)
    }
}

impl Decoder {
    /// Starts taking [`RecordNotes`]. Call [`Self::take_notes`] regularly to bound them.
    pub fn note_records(&mut self) {
        self.notes.get_or_insert_default();
    }

    /// Returns the notes on the batches returned since the last call.
    pub fn take_notes(&mut self) -> RecordNotes {
        let utc_offset_seconds = self.last_utc_offset();
        let Some(NoteTaker { notes, .. }) = &mut self.notes else { return RecordNotes::default() };
        let end = self.checkpoint.offset;
        let rejected = notes
            .rejected
            .extract_if(.., |record| record.offset < end)
            .map(|record| RejectedRecord { utc_offset_seconds, ..record })
            .collect();

        let schemas = notes.schemas.clone();
        // The latest change of schema or table may belong to an event that the decoder holds back
        // for its next batch. It is therefore kept, together with the change before it.
        notes.schemas.drain(..schemas.len().saturating_sub(2));
        let tables = notes.tables.clone();
        notes.tables.drain(..tables.len().saturating_sub(2));

        RecordNotes { rejected, schemas, tables }
    }

    /// Notes the table to which the record at `offset` belongs, if it is a new one.
    pub(super) fn note_table(&mut self, offset: u64) {
        if let Some(header) = &self.headers.csv
            && let Some(taker) = &mut self.notes
            && taker.last_table.as_ref().is_none_or(|last| !Arc::ptr_eq(last, header))
        {
            taker.notes.tables.push((offset, header.table.header_line().into()));
            taker.last_table = Some(Arc::clone(header));
        }
    }

    /// Notes the schema of the event that was just added to the batch.
    pub(super) fn note_last_event(&mut self) {
        if self.notes.is_none() {
            return;
        }
        let Some(event) = self.batch.events.last() else { return };
        let offset = event.position.offset;
        let schema = self.schema(event);
        self.note_table(offset);

        let Some(taker) = &mut self.notes else { return };
        let last = taker.notes.schemas.last().and_then(|(_, text)| text.as_ref()).map(Arc::as_ptr);
        let text = schema.and_then(|schema| taker.text(schema));
        if text.map(Arc::as_ptr) != last {
            let change = (offset, text.cloned());
            taker.notes.schemas.push(change);
        }
    }

    /// Returns the schema of the last event, unless its raw record cannot be parsed on its own.
    fn schema(&self, event: &Event) -> Option<Schema> {
        let raw = self.batch.raw(event);
        let format = self.format?;
        let parser = self.declared.parser.as_deref();
        let is_added =
            self.options.parsers.added().iter().any(|added| Some(added.name()) == parser);
        // A `Reparser` has only the built-in parsers, and a redacted record is not the original.
        if is_added || self.declared.details.redacted.is_some() {
            return None;
        }

        // The first byte confirms that the record itself is in the source's format.
        let header = match (format, raw.first()?) {
            (Format::ZeekTsv, first) if parser.is_none() && first.is_ascii_graphic() => {
                // A sender may interleave several Zeek logs. `layouts` then has all their headers.
                Some(match &self.layouts {
                    Some(layouts) => layouts.best_match(str::from_utf8(raw).ok()?)?,
                    None => self.headers.zeek.as_ref()?,
                })
            }
            (Format::ZeekJson | Format::SuricataEve | Format::Ocsf | Format::Windows, b'{') => None,
            (Format::Windows, b'<') if parser.is_none() => None,
            // These products in generic JSON are syslog or Zeek lines in a shipper's envelope,
            // which may depend on the lines before them.
            (Format::Ndjson, b'{') if !matches!(&*event.origin.product, "linux" | "zeek") => None,
            _ => return None,
        };
        Some(Schema { format, header: header.cloned() })
    }
}

/// Parses raw records of one schema. The caller restores their times, which may depend on a zone.
pub struct Reparser {
    format: Format,
    headers: Headers,
    options: DecoderOptions,
}

impl Reparser {
    /// Returns `None` if this release does not know the schema.
    pub fn new(schema: &str) -> Option<Self> {
        let Schema { format, header } = serde_json::from_str(schema).ok()?;
        let headers = Headers { zeek: header, csv: None };
        Some(Self { format, headers, options: DecoderOptions::default() })
    }

    /// Parses one archived record independently of all others. Returns `None` if it is no event.
    pub fn parse(&mut self, raw: &[u8]) -> Option<Event> {
        let mut state = ParserState::default();
        let mut ctx = ParseContext::new(&mut self.headers, None, &mut state, &self.options);
        match self.format.read(raw, &mut ctx) {
            Ok(Parsed::Event { event, .. }) => Some(*event),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::SourceId;

    #[test]
    fn rejected_records_keep_the_utc_offset_of_their_batch() {
        let options = DecoderOptions { reference_year: 2026, ..DecoderOptions::default() };
        let mut decoder = Decoder::new(SourceId::default(), options);
        decoder.note_records();
        decoder.align_batches();
        for time in ["02:50:00", "02:10:00"] {
            decoder.push(format!("Oct 25 {time} gate cron[1]: ran\n{{broken}}\n").as_bytes());
        }
        decoder.finish();

        let mut notes = RecordNotes::default();
        while decoder.flush_batch().is_some() {
            notes.append(decoder.take_notes());
        }
        let offsets = notes.rejected.iter().map(|record| record.utc_offset_seconds);
        assert_eq!(offsets.collect::<Vec<_>>(), [0, -3_600]);
    }

    #[test]
    fn appended_notes_equal_those_taken_at_once() {
        let json = "{\"ts\":1767600000.0,\"a\":1}\n";
        let syslog = "<38>1 2026-12-14T09:00:00Z a sshd 7 - - Failed password for b\n";
        let text = format!("{json}{{broken\n{syslog}").repeat(4);
        let start = || {
            let mut decoder = Decoder::new(SourceId::default(), DecoderOptions::default());
            decoder.note_records();
            decoder.push(text.as_bytes());
            decoder.finish();
            decoder
        };

        let mut at_once = start();
        let mut by_batch = start();
        let mut appended = RecordNotes::default();
        while at_once.flush_batch().and(by_batch.flush_batch()).is_some() {
            appended.append(by_batch.take_notes());
        }
        assert!(appended.schemas.len() > 2 && !appended.rejected.is_empty());
        assert_eq!(format!("{appended:?}"), format!("{:?}", at_once.take_notes()));
    }
}
