//! Writes a segment again with the records that a later parser recognizes.
//!
//! Parsing them during a search would not do: an unparsed record has the time of its arrival, so a
//! search of its true time would not even open the segment.
//!
//! Changed key columns, such as the product, show that a parser has understood more. A *rejected*
//! row could not be parsed at all on arrival. A *table* is a log such as CSV, whose rows need its
//! header line. A parser may *mask* sensitive fields.

use super::read::{self, Group, Result};
use super::{CLASS_KEY, Medium, PRODUCT_KEY, Record, SegmentInfo, Version, write_records};
use crate::frame::UTC_OFFSET;
use domain::event::Value;
use domain::{Event, SourceId, Text, Timestamp};
use parquet::file::reader::FileReader;
use parsers::{Decoder, DecoderOptions, Parsers};
use search::{FieldEncoder, KEYS, Restorer, Row, StoredRow, TimeRange, UNPARSED};
use std::collections::BTreeMap;

/// The decoders that remember a source's table header.
const MAX_DECODERS: usize = 256;

/// A table's header must start within this many bytes of its source. That leaves room for a title
/// or for comments.
const MAX_HEADER_OFFSET: u64 = 512;

#[derive(Clone)]
pub(super) struct KeyedRow {
    row: StoredRow,
    keys: [Text; KEYS.len()],
    /// Empty until the row is written.
    fields: FieldEncoder,
}

impl KeyedRow {
    pub fn read(group: &Group<'_>, at: usize) -> Result<Self> {
        let mut keys: [Text; KEYS.len()] = Default::default();
        for (index, key) in keys.iter_mut().enumerate() {
            *key = Text::from_utf8_lossy(group.key(index)?.get(at));
        }
        Ok(Self { row: group.row(at)?, keys, fields: FieldEncoder::default() })
    }

    /// `raw` is the record as the parser has masked it.
    fn replace_event(&mut self, event: &Event, raw: &[u8]) {
        self.keys = Row::keys_of(event);
        self.row.time = event.time;
        self.row.raw = String::from_utf8_lossy(raw).into_owned();
        self.row.schema.clear();
        self.row.event = Row::encode_event(event);
    }

    fn record(&self) -> Record<'_> {
        let StoredRow { time, site, source, offset, raw, schema, event } = &self.row;
        let keys = self.keys.each_ref().map(Text::as_str);
        let row = Row { time: *time, offset: *offset, keys, raw, event };
        Record {
            site,
            source,
            schema,
            row,
            shape: self.fields.shape(),
            values: self.fields.values(),
        }
    }
}

/// Returns the new segment, or `None` if the added parsers recognize none of its unknown records.
/// The segment keeps its byte ranges, so a search reads either it or an unchanged copy.
///
/// `find_header` returns the [`rejected_header`] of a source, given its key.
pub(crate) fn with_parsers(
    file: &dyn FileReader,
    parsers: &Parsers,
    find_header: &dyn Fn(u64) -> Option<String>,
) -> Result<Option<(SegmentInfo, Vec<u8>)>> {
    let info = read::info(file)?;
    let mut late = LateParser {
        parsers,
        find_header,
        arrival: info.created,
        decoders: BTreeMap::new(),
        headers: BTreeMap::new(),
    };

    let mut replacements = BTreeMap::new();
    for index in 0..file.num_row_groups() {
        let group = Group::open(file, index)?;
        let mut unknown = Vec::new();
        for at in 0..group.len() {
            if is_unknown(&group, at)? {
                unknown.push((at, KeyedRow::read(&group, at)?));
            }
        }

        // A table's header must be read before its rows.
        unknown.sort_by_key(|(_, stored)| (stored.row.time, stored.row.offset));
        for (at, stored) in unknown {
            if let Some(rows) = late.parse_row(stored) {
                replacements.insert((index, at), rows);
            }
        }
    }
    if replacements.is_empty() {
        return Ok(None);
    }

    let mut rows = Vec::new();
    for index in 0..file.num_row_groups() {
        let group = Group::open(file, index)?;
        for at in 0..group.len() {
            match replacements.remove(&(index, at)) {
                Some(parsed) => rows.extend(parsed),
                None => rows.push(KeyedRow::read(&group, at)?),
            }
        }
    }

    write_rows(info, rows, Medium::Disk).map(Some)
}

/// Writes a segment whose columns are chosen and filled anew, from the events of `rows`. They
/// therefore keep nothing that a parser has masked.
pub(super) fn write_rows(
    info: SegmentInfo,
    mut rows: Vec<KeyedRow>,
    medium: Medium,
) -> Result<(SegmentInfo, Vec<u8>)> {
    let version = read::version(&info)?;
    if version == Version::V2 {
        let mut restorer = Restorer::default();
        let mut encoder = FieldEncoder::default();
        for stored in &mut rows {
            encoder.encode(&restorer.restore_row(&stored.row));
            // A clone has no spare capacity.
            stored.fields = encoder.clone();
        }
    }

    let records: Vec<Record<'_>> = rows.iter().map(KeyedRow::record).collect();
    let times = records.iter().map(|record| TimeRange::at(record.row.time)).reduce(TimeRange::hull);
    let written = write_records(SegmentInfo { times, ..info }, &records, version, medium);
    written.map_err(|error| error.to_string())
}

/// Returns the header at the start of a source that was not recognized as a table on arrival.
pub(crate) fn rejected_header(
    file: &dyn FileReader,
    source: u64,
    parsers: &Parsers,
) -> Result<Option<String>> {
    for index in 0..file.num_row_groups() {
        let group = Group::open(file, index)?;
        for at in 0..group.len() {
            if group.key(PRODUCT_KEY)?.get(at) != UNPARSED.as_bytes() {
                continue;
            }
            let row = group.row(at)?;
            if row.offset < MAX_HEADER_OFFSET
                && source_of(&row) == source
                && parsers.is_table_header(row.raw.as_bytes())
            {
                return Ok(Some(row.raw));
            }
        }
    }
    Ok(None)
}

fn source_of(row: &StoredRow) -> u64 {
    search::source_key(row.site.as_bytes(), row.source.as_bytes())
}

/// Returns whether a record was rejected, or was read only as plain JSON, CSV or syslog.
fn is_unknown(group: &Group<'_>, at: usize) -> Result<bool> {
    Ok(match str::from_utf8(group.key(PRODUCT_KEY)?.get(at)) {
        Ok(UNPARSED | "json" | "csv") => true,
        Ok("linux") => group.key(CLASS_KEY)?.get(at) == b"generic",
        _ => false,
    })
}

struct LateParser<'a> {
    parsers: &'a Parsers,
    find_header: &'a dyn Fn(u64) -> Option<String>,
    arrival: Timestamp,
    decoders: BTreeMap<RowContext, Decoder>,
    /// The latest rejected header of each source.
    headers: BTreeMap<u64, Option<String>>,
}

/// Everything besides its text on which the meaning of a row depends.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct RowContext {
    source: u64,
    utc_offset_seconds: i32,
    header: Option<Text>,
}

impl LateParser<'_> {
    /// Returns the rows that replace `stored`, or `None` if it stays as it is.
    fn parse_row(&mut self, mut stored: KeyedRow) -> Option<Vec<KeyedRow>> {
        if stored.keys[PRODUCT_KEY] == UNPARSED {
            return self.parse_rejected(stored);
        }

        let context = RowContext {
            source: source_of(&stored.row),
            utc_offset_seconds: 0,
            header: Restorer::table_header(&stored.row),
        };
        let (event, raw) = self.parse(&stored.row, &context)?;

        // Keep the stored time. It was read in the source's zone, which is not known any more.
        let event = Event { time: stored.row.time, ..event };
        let known_keys = stored.keys.clone();
        stored.replace_event(&event, &raw);
        (stored.keys != known_keys).then(|| vec![stored])
    }

    /// A row of rejected records may hold many lines, of which each gets its own row.
    fn parse_rejected(&mut self, mut stored: KeyedRow) -> Option<Vec<KeyedRow>> {
        let utc_offset = match Restorer::default().restore_row(&stored.row).extra(UTC_OFFSET) {
            Some(Value::Int(seconds)) => *seconds as i32,
            _ => 0,
        };

        let source = source_of(&stored.row);
        if self.parsers.is_table_header(stored.row.raw.as_bytes()) {
            self.headers.insert(source, Some(stored.row.raw.clone()));
        }
        let header = Restorer::table_header(&stored.row).or_else(|| {
            let found = self.headers.entry(source).or_insert_with(|| (self.find_header)(source));
            found.as_deref().map(Text::from)
        });
        let context = RowContext { source, utc_offset_seconds: utc_offset, header };

        let mut rows: Vec<KeyedRow> = Vec::new();
        for line in std::mem::take(&mut stored.row.raw).split('\n') {
            let mut next = stored.clone();
            next.row.raw = line.to_owned();
            // Count characters, because replacing invalid UTF-8 may have given the line more bytes
            // than it had in its source.
            stored.row.offset += line.chars().count() as u64 + 1;

            if let Some((event, raw)) = self.parse(&next.row, &context) {
                next.replace_event(&event, &raw);
            } else if let Some(last) = rows.last_mut().filter(|last| last.keys == next.keys) {
                // Consecutive lines that remain unparsed stay together in one row.
                last.row.raw.extend(["\n", line]);
                continue;
            }
            rows.push(next);
        }
        rows.iter().any(|row| row.keys != stored.keys).then_some(rows)
    }

    /// Returns the event and the masked record, if an added parser recognizes the row.
    fn parse(&mut self, row: &StoredRow, context: &RowContext) -> Option<(Event, Vec<u8>)> {
        if self.decoders.len() > MAX_DECODERS {
            self.decoders.clear();
        }
        let decoder = self.decoders.entry(context.clone()).or_insert_with(|| {
            let parsers = self.parsers.clone();
            let utc_offset_seconds = context.utc_offset_seconds;
            let mut options = DecoderOptions { parsers, utc_offset_seconds, ..Default::default() };
            host::clock::set_reference_date(&mut options, self.arrival);

            let mut decoder = Decoder::new(SourceId::default(), options);
            if let Some(header) = &context.header {
                decoder.push(header.as_bytes());
                decoder.push(b"\n");
                decoder.flush_batch();
            }
            decoder
        });

        let records_before = decoder.counts().read;
        decoder.push(row.raw.as_bytes());
        decoder.push(b"\n");
        let mut parsed = decoder.next_event();
        if decoder.counts().read == records_before {
            // The decoder is waiting for further lines of this record. End its input and discard
            // it, so that it does not join this row with the next.
            decoder.finish();
            parsed = decoder.next_event();
            let is_added = is_from_added_parser(decoder, self.parsers);
            self.decoders.remove(context);
            return parsed.filter(|_| is_added);
        }

        let is_added = is_from_added_parser(decoder, self.parsers);
        let further_events = std::iter::from_fn(|| decoder.next_event()).count();
        let is_one_record = further_events == 0 && decoder.counts().read == records_before + 1;
        parsed.filter(|_| is_added && is_one_record)
    }
}

fn is_from_added_parser(decoder: &Decoder, parsers: &Parsers) -> bool {
    parsers.added().iter().any(|parser| Some(parser.name()) == decoder.parser())
}
