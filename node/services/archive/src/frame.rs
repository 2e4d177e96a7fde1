//! The unit in which records are appended to a journal or forwarded: the rows of one byte range of
//! one source.
//!
//! A frame is `length (4) | CRC-32 (4) | version (1) | header | rows`. The length and the checksum
//! cover everything after them. A row holds the raw record, and either the encoded event or the
//! number of a *schema*, which says how to parse the record again. In version 2, the event's
//! fields follow each row, so that sealing need not parse it: their values, and their *shape*,
//! which lists their names and kinds.

use domain::event::Value;
use domain::{Event, EventBatch, Text, Timestamp, codec};
use parsers::RecordNotes;
use search::{
    FieldEncoder, FieldValues, KEYS, Row, TABLE_HEADER, TimeRange, rejected_event, source_key,
};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::sync::Arc;

/// The format of a frame, and of the segment that it becomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Version {
    V1 = 1,
    /// Adds the fields of each event.
    V2 = 2,
}

impl Version {
    pub fn from_number(number: u32) -> Option<Self> {
        [Self::V1, Self::V2].into_iter().find(|version| *version as u32 == number)
    }
}

/// The size at which a frame ends, so that it fits into a message with one more record.
/// From 512 KiB on, the allocator would map fresh pages for each.
const FRAME_BYTES: usize = 448 << 10;

/// The length and the checksum that precede a frame.
const PREFIX_BYTES: usize = 8;

/// The room that is reserved for a frame's prefix and header.
const HEADER_CAPACITY: usize = 1_024;

/// The field of an unparsed record that holds its source's offset from UTC, in seconds.
pub(crate) const UTC_OFFSET: &str = "utc_offset";

/// The largest size of a table's header line relative to a record that is stored with it. A true
/// row takes at least a byte for each column name of up to 64 bytes. A shorter record is not a row
/// of that table, and storing the header with it would multiply the journal's size.
const MAX_HEADER_RATIO: usize = 68;

/// A batch that covers the offsets `start..batch.end_offset` of its source.
#[derive(Clone, Debug)]
pub struct PositionedBatch {
    pub batch: EventBatch,
    pub start: u64,
}

/// The decoded records of one source in one request.
#[derive(Clone, Copy)]
pub struct Received<'a> {
    /// The log or stream to which the offsets refer.
    pub source: &'a str,
    /// Consecutive batches.
    pub batches: &'a [PositionedBatch],
    pub notes: &'a RecordNotes,
}

/// The two journals that a node appends to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JournalKind {
    /// Records that are analyzed on arrival.
    Analyzed,
    /// Records whose analysis waits for the end of an overload.
    Deferred,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Header {
    pub site: Text,
    pub source: Text,
    pub start: u64,
    pub end: u64,
    pub times: TimeRange,
    pub rows: u32,
    /// A row refers to one by its position, counted from 1. The number 0 means that it has none.
    pub schemas: Vec<Arc<str>>,
}

impl Header {
    pub fn source_key(&self) -> u64 {
        source_key(self.site.as_bytes(), self.source.as_bytes())
    }

    /// Returns the position of `schema`, counted from 1, and adds it if it is new.
    fn schema_number(&mut self, schema: &Arc<str>) -> usize {
        if let Some(index) = self.schemas.iter().position(|known| Arc::ptr_eq(known, schema)) {
            return index + 1;
        }
        self.schemas.push(Arc::clone(schema));
        self.schemas.len()
    }
}

/// An encoded frame, as it is stored.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Frame {
    pub(crate) header: Header,
    #[serde(with = "serde_bytes")]
    pub(crate) bytes: Vec<u8>,
}

/// The part of a row that version 2 adds.
#[derive(Default, Serialize, Deserialize)]
struct RowFields<'a> {
    /// The position of the shape among those of the frame.
    shape_number: usize,
    /// The shape, in the first row that has it.
    #[serde(borrow, with = "serde_bytes")]
    new_shape: Option<&'a [u8]>,
    #[serde(borrow)]
    values: FieldValues<'a>,
}

/// A shape that the current frame has.
#[derive(Clone, Copy)]
struct KnownShape {
    number: usize,
    may_have_key: [bool; KEYS.len()],
}

struct FrameBuilder {
    version: Version,
    fields: FieldEncoder,
    shapes: HashMap<Vec<u8>, KnownShape, ahash::RandomState>,
    header: Header,
    rows: Vec<u8>,
    frames: Vec<Frame>,
}

impl FrameBuilder {
    /// Adds a row. Without a `schema` by which to parse `raw` again, it stores the event too.
    fn add(&mut self, event: &Event, raw: &[u8], schema: Option<&Arc<str>>) {
        let time = event.time;
        let offset = event.position.offset;
        if self.rows.len() >= FRAME_BYTES {
            self.close(offset);
        }

        let text = str::from_utf8(raw).map_or_else(|_| String::from_utf8_lossy(raw), Into::into);
        // Text whose invalid UTF-8 was replaced would not parse to the same event, so the event is
        // stored instead of the schema.
        let schema = schema.filter(|_| matches!(text, std::borrow::Cow::Borrowed(_)));
        let schema_number = schema.map_or(0, |schema| self.header.schema_number(schema));
        let encoded = if schema.is_none() { self.encode_event(event) } else { Vec::new() };

        if self.version == Version::V2 {
            self.fields.encode(event);
        }
        let known = self.shapes.get(self.fields.shape()).copied();
        let keys = match known {
            Some(shape) => Row::keys_among(event, shape.may_have_key),
            None => Row::keys_of(event),
        };
        let keys = keys.each_ref().map(Text::as_str);
        let row = Row { time, offset, keys, raw: &text, event: &encoded };

        // This fails only above the codec's size limit, and the decoder rejects such records.
        if codec::append(&(schema_number as u32, &row), &mut self.rows).is_ok()
            && self.add_fields(&row, known).is_ok()
        {
            let Header { rows, times, .. } = &mut self.header;
            *times = if *rows == 0 { TimeRange::at(time) } else { times.hull(TimeRange::at(time)) };
            *rows += 1;
        }
    }

    fn encode_event(&self, event: &Event) -> Vec<u8> {
        if self.version == Version::V1 {
            return Row::encode_event(event);
        }
        // The row has these already, and they compress badly.
        Row::encode_event(&Event {
            time: Timestamp::default(),
            position: Default::default(),
            raw: Default::default(),
            ..event.clone()
        })
    }

    /// Appends the fields that were encoded last, which are those of `row`.
    fn add_fields(&mut self, row: &Row<'_>, known: Option<KnownShape>) -> Result<(), codec::Error> {
        if self.version == Version::V1 {
            return Ok(());
        }

        let shape = self.fields.shape();
        let shape_number = known.map_or(self.shapes.len(), |known| known.number);
        if known.is_none() {
            let may_have_key =
                row.keys.map(|key| !key.is_empty() || !self.fields.is_shape_complete());
            self.shapes.insert(shape.to_vec(), KnownShape { number: shape_number, may_have_key });
        }

        let new_shape = known.is_none().then_some(shape);
        let fields = RowFields { shape_number, new_shape, values: self.fields.values() };
        codec::append(&fields, &mut self.rows)
    }

    /// Ends the current frame at the offset `end`, where the next one starts.
    fn close(&mut self, end: u64) {
        self.header.end = end;
        let mut bytes = Vec::with_capacity(self.rows.len() + HEADER_CAPACITY);
        bytes.extend([0; PREFIX_BYTES].into_iter().chain([self.version as u8]));
        if self.header.rows > 0 && codec::append(&self.header, &mut bytes).is_ok() {
            bytes.append(&mut self.rows);
            let (prefix, payload) = bytes.split_at_mut(PREFIX_BYTES);
            prefix[..4].copy_from_slice(&(payload.len() as u32).to_le_bytes());
            prefix[4..].copy_from_slice(&crc32fast::hash(payload).to_le_bytes());
            self.frames.push(Frame { header: self.header.clone(), bytes });
        }

        self.header.start = end;
        self.header.rows = 0;
        self.header.schemas.clear();
        self.shapes.clear();
    }
}

/// Encodes the events and the rejected records. Unparsed ones get the time of their arrival, `now`.
pub(crate) fn encode(
    site: &str,
    received: Received<'_>,
    now: Timestamp,
    version: Version,
) -> Vec<Frame> {
    let Received { source, batches, notes } = received;
    let Some(PositionedBatch { start, .. }) = batches.first() else { return Vec::new() };
    let Some(PositionedBatch { batch: last, .. }) = batches.last() else { return Vec::new() };
    let header = Header {
        site: site.into(),
        source: source.into(),
        start: *start,
        end: *start,
        times: TimeRange::at(now),
        rows: 0,
        schemas: Vec::new(),
    };
    // A row takes about twice as much as its record, and the last one exceeds the frame's size.
    let raw_bytes: usize = batches.iter().map(|positioned| positioned.batch.bytes.len()).sum();
    let capacity = (2 * raw_bytes).min(FRAME_BYTES + FRAME_BYTES / 16);
    let mut builder = FrameBuilder {
        version,
        fields: FieldEncoder::default(),
        shapes: HashMap::default(),
        header,
        rows: Vec::with_capacity(capacity),
        frames: Vec::new(),
    };

    // Rejected records are merged in by offset, so that each frame covers one byte range.
    let mut rejected = notes.rejected.iter().peekable();
    let mut add_rejected = |builder: &mut FrameBuilder, before: u64| {
        while let Some(record) = rejected.next_if(|record| record.offset < before) {
            let mut event = rejected_event(record, now);
            // A parser that is added later needs the time zone. A repeat is already parsed.
            if record.repeat.is_none() && record.utc_offset_seconds != 0 {
                event.extra.push((UTC_OFFSET.into(), Value::Int(record.utc_offset_seconds.into())));
            }
            event.extra.extend(header_field(notes, record.offset, &record.raw));
            builder.add(&event, &record.raw, None);
        }
    };

    for PositionedBatch { batch, .. } in batches {
        for event in &batch.events {
            let offset = event.position.offset;
            let raw = batch.raw(event);
            add_rejected(&mut builder, offset);
            // A generic CSV row keeps its table's header, for a parser that is added later.
            if event.origin.product == "csv" {
                let mut row = event.clone();
                row.extra.extend(header_field(notes, offset, raw));
                builder.add(&row, raw, None);
            } else {
                builder.add(event, raw, notes.schema(offset));
            }
        }
    }

    add_rejected(&mut builder, last.end_offset);
    builder.close(last.end_offset);
    builder.frames
}

/// Returns the field that lets a later parser read a table row on its own.
fn header_field(notes: &RecordNotes, offset: u64, raw: &[u8]) -> Option<(Text, Value)> {
    let header = notes.table_header(offset)?;
    (header.len() <= MAX_HEADER_RATIO * raw.len()).then(|| (TABLE_HEADER.into(), header.into()))
}

/// The frames of a journal.
#[derive(Default)]
pub(crate) struct Contents<'a> {
    pub frames: Vec<StoredFrame<'a>>,
    /// The complete frames that cannot be read.
    pub damaged: u64,
}

/// Splits a journal. A frame that is cut off at the end was never acknowledged, and is ignored.
pub(crate) fn decode(mut journal: &[u8]) -> Contents<'_> {
    let mut contents = Contents::default();
    // A crash can leave zeros at the end of a file, which look like an empty frame.
    while let Some(length) = take_u32(&mut journal)
        && let Some(checksum) = take_u32(&mut journal)
        && let Some(payload) = journal.split_off(..length as usize)
        && !payload.is_empty()
    {
        let mut rows = &payload[1..];
        if crc32fast::hash(payload) == checksum
            && let Some(version) = Version::from_number(payload[0].into())
            && let Ok(header) = codec::take(&mut rows)
        {
            contents.frames.push(StoredFrame { version, header, rows });
        } else {
            contents.damaged += 1;
        }
    }
    contents
}

fn take_u32(bytes: &mut &[u8]) -> Option<u32> {
    let word = bytes.split_off(..size_of::<u32>())?;
    Some(u32::from_le_bytes(*word.first_chunk()?))
}

/// Returns the length of the fewest whole frames at the start of a journal that take `min_bytes`.
/// Searches use it to convert a growing journal piece by piece.
pub(crate) fn prefix_len(journal: &[u8], min_bytes: usize) -> Option<usize> {
    let mut end = 0;
    while end < min_bytes {
        let length = u32::from_le_bytes(*journal.get(end..)?.first_chunk()?);
        if length == 0 {
            return None;
        }
        end += PREFIX_BYTES + length as usize;
    }
    (end <= journal.len()).then_some(end)
}

/// A frame in a journal.
pub(crate) struct StoredFrame<'a> {
    pub version: Version,
    pub header: Header,
    pub rows: &'a [u8],
}

/// A row with everything that a segment stores about it.
pub(crate) struct Record<'a> {
    pub site: &'a str,
    pub source: &'a str,
    pub schema: &'a str,
    pub row: Row<'a>,
    /// Empty if the fields are not stored.
    pub shape: &'a [u8],
    pub values: FieldValues<'a>,
}

impl StoredFrame<'_> {
    pub fn records(&self) -> impl Iterator<Item = Record<'_>> {
        let Header { site, source, schemas, .. } = &self.header;
        let mut bytes = self.rows;
        let mut shapes = Vec::new();

        std::iter::from_fn(move || {
            let (schema_number, row): (u32, Row<'_>) = codec::take(&mut bytes).ok()?;
            let schema = (schema_number as usize).checked_sub(1).and_then(|at| schemas.get(at));
            let schema = schema.map_or("", |schema| schema);

            let fields = match self.version {
                Version::V1 => RowFields::default(),
                Version::V2 => codec::take(&mut bytes).ok()?,
            };
            shapes.extend(fields.new_shape);
            let shape = shapes.get(fields.shape_number).copied().unwrap_or_default();
            Some(Record { site, source, schema, row, shape, values: fields.values })
        })
    }
}
