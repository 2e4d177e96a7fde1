//! Windows event logs in their binary format, EVTX.
//!
//! A file is a header and *chunks* of 64 KiB. A record holds only values, and refers to a
//! *template* of binary XML with their locations. A chunk stores each template at its first use.
//!
//! The files are input for forensic readers, and not for Windows itself: they have no checksums or
//! lookup tables, and are marked as still in use, because the header is written first.

use super::{Label, Writer};
use crate::record::{RecordBody, TrafficRecord, WindowsEvent};
use domain::Timestamp;
use smart_default::SmartDefault;
use std::collections::BTreeMap;
use std::io::{self, Write};

const FILE_HEADER_BYTES: usize = 4 << 10;
const CHUNK_BYTES: usize = 64 << 10;
const CHUNK_HEADER_BYTES: usize = 512;

/// The length of the fixed fields in both kinds of header, and the offset of their flags.
const FIXED_FIELDS_BYTES: u32 = 128;
const FLAGS_AT: usize = 120;
const IN_USE: u8 = 1;
const NO_CHECKSUMS: u8 = 4;

// The tokens of binary XML.
const END_OF_STREAM: u8 = 0x00;
const OPEN_START_TAG: u8 = 0x01;
const CLOSE_START_TAG: u8 = 0x02;
const END_TAG: u8 = 0x04;
const TEXT: u8 = 0x05;
const ATTRIBUTE: u8 = 0x06;
const TEMPLATE_INSTANCE: u8 = 0x0c;
const SUBSTITUTION: u8 = 0x0d;
const HAS_ATTRIBUTES: u8 = 0x40;
const FRAGMENT_HEADER: [u8; 4] = [0x0f, 1, 1, 0];

// The types of values.
const STRING: u8 = 0x01;
const UINT16: u8 = 0x06;
const UINT64: u8 = 0x0a;
const FILE_TIME: u8 = 0x11;

/// The microseconds from 1601, where the times of Windows start, to 1970.
const UNIX_EPOCH_MICROS: i64 = 11_644_473_600_000_000;

/// Writes the events of all machines into one log, as a collector does.
#[derive(Clone, Debug, SmartDefault)]
pub struct Evtx {
    #[default(Chunk::new(1))]
    chunk: Chunk,
}

impl Writer for Evtx {
    fn begin(&mut self, out: &mut dyn Write, _start: Timestamp) -> io::Result<()> {
        let mut header = b"ElfFile\0".to_vec();
        header.extend([0; 24]); // The first and last chunk, and the next record.
        header.extend(FIXED_FIELDS_BYTES.to_le_bytes());
        header.extend([1, 0, 3, 0]); // Version 3.1.
        header.extend((FILE_HEADER_BYTES as u16).to_le_bytes());
        header.resize(FILE_HEADER_BYTES, 0);
        header[FLAGS_AT] = IN_USE | NO_CHECKSUMS;
        out.write_all(&header)
    }

    fn write(
        &mut self,
        out: &mut dyn Write,
        record: &TrafficRecord,
        _labels: &[Label],
    ) -> io::Result<u64> {
        let RecordBody::Windows(event) = &record.body else { return Ok(0) };
        while !self.chunk.try_append(event, record.time) {
            if self.chunk.is_empty() {
                return Err(io::Error::other("an event is too large for EVTX"));
            }
            self.chunk.flush(out)?;
        }
        Ok(1)
    }

    fn end(&mut self, out: &mut dyn Write, _end: Timestamp) -> io::Result<()> {
        if self.chunk.is_empty() { Ok(()) } else { self.chunk.flush(out) }
    }
}

/// A value of a record.
struct Field {
    location: Location,
    kind: u8,
    bytes: Vec<u8>,
}

/// The location of a value in the XML.
#[derive(Clone, Copy)]
enum Location {
    Element(&'static str),
    Attribute {
        element: &'static str,
        name: &'static str,
    },
    /// A `Data` element with this name.
    Data(&'static str),
}

/// The number of leading [`fields`] that belong in the element `System`.
const SYSTEM_FIELDS: usize = 6;

fn fields(event: &WindowsEvent, record_id: u64, file_time: i64) -> Vec<Field> {
    let text = |location, text: &str| Field { location, kind: STRING, bytes: utf16(text) };
    let number = |location, kind, bytes: &[u8]| Field { location, kind, bytes: bytes.to_vec() };
    let created = Location::Attribute { element: "TimeCreated", name: "SystemTime" };

    let system: [Field; SYSTEM_FIELDS] = [
        text(Location::Attribute { element: "Provider", name: "Name" }, event.provider),
        number(Location::Element("EventID"), UINT16, &event.id.to_le_bytes()),
        number(created, FILE_TIME, &file_time.to_le_bytes()),
        number(Location::Element("EventRecordID"), UINT64, &record_id.to_le_bytes()),
        text(Location::Element("Channel"), event.channel),
        text(Location::Element("Computer"), &event.computer),
    ];
    let data = event.data.iter().map(|(name, value)| text(Location::Data(name), value));
    system.into_iter().chain(data).collect()
}

fn utf16(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

/// The chunk that is being filled.
#[derive(Clone, Debug)]
struct Chunk {
    bytes: Vec<u8>,
    first_id: u64,
    next_id: u64,
    last_record_at: usize,
    /// The offset of each template, by the names of its event data.
    templates: BTreeMap<Vec<&'static str>, usize>,
}

impl Chunk {
    fn new(first_id: u64) -> Self {
        let bytes = vec![0; CHUNK_HEADER_BYTES];
        Self { bytes, first_id, next_id: first_id, last_record_at: 0, templates: BTreeMap::new() }
    }

    const fn is_empty(&self) -> bool {
        self.next_id == self.first_id
    }

    /// Writes the chunk, and starts the next one.
    fn flush(&mut self, out: &mut dyn Write) -> io::Result<()> {
        let mut header = b"ElfChnk\0".to_vec();
        // The range of the records appears twice, as numbers and as IDs.
        let range = [self.first_id, self.next_id - 1].map(u64::to_le_bytes);
        header.extend(range.as_flattened().repeat(2));
        header.extend(FIXED_FIELDS_BYTES.to_le_bytes());
        header.extend((self.last_record_at as u32).to_le_bytes());
        header.extend((self.bytes.len() as u32).to_le_bytes());

        self.bytes[..header.len()].copy_from_slice(&header);
        self.bytes[FLAGS_AT] = NO_CHECKSUMS;
        self.bytes.resize(CHUNK_BYTES, 0);
        out.write_all(&self.bytes)?;
        *self = Self::new(self.next_id);
        Ok(())
    }

    /// Appends a record if it fits. Otherwise returns `false`, and the chunk must be flushed.
    fn try_append(&mut self, event: &WindowsEvent, time: Timestamp) -> bool {
        let file_time = (time.micros() + UNIX_EPOCH_MICROS).saturating_mul(10);
        let start = self.bytes.len();
        self.bytes.extend(b"**\0\0");
        let size_at = self.reserve_size();
        self.bytes.extend(self.next_id.to_le_bytes());
        self.bytes.extend(file_time.to_le_bytes());
        self.push_instance(event, &fields(event, self.next_id, file_time));

        // A record ends with a copy of its size.
        let copy_at = self.reserve_size();
        for at in [size_at, copy_at] {
            self.set_u32(at, self.bytes.len() - start);
        }

        if self.bytes.len() > CHUNK_BYTES {
            self.bytes.truncate(start);
            return false;
        }
        self.last_record_at = start;
        self.next_id += 1;
        true
    }

    /// Appends the reference to a template, and the values that fill it.
    fn push_instance(&mut self, event: &WindowsEvent, fields: &[Field]) {
        self.bytes.extend(FRAGMENT_HEADER);
        self.bytes.extend([TEMPLATE_INSTANCE, 1]);

        // The offset of a template also serves as its ID.
        let inline_at = self.bytes.len() + 2 * size_of::<u32>();
        let names = event.data.iter().map(|(name, _)| *name).collect();
        let template_at = *self.templates.entry(names).or_insert(inline_at);
        self.push_u32(template_at);
        self.push_u32(template_at);
        if template_at == inline_at {
            self.push_u32(0); // The next template.
            self.bytes.extend((template_at as u128).to_le_bytes());
            self.push_template(fields);
        }

        self.push_u32(fields.len());
        for field in fields {
            self.bytes.extend((field.bytes.len() as u16).to_le_bytes());
            self.bytes.extend([field.kind, 0]);
        }
        for field in fields {
            self.bytes.extend(&field.bytes);
        }
        self.bytes.push(END_OF_STREAM);
    }

    fn push_template(&mut self, fields: &[Field]) {
        let size_at = self.reserve_size();
        self.bytes.extend(FRAGMENT_HEADER);

        let event = self.open("Event");
        let sections = [("System", 0..SYSTEM_FIELDS), ("EventData", SYSTEM_FIELDS..fields.len())];
        for (name, indexes) in sections {
            let section = self.open(name);
            for index in indexes {
                self.push_placeholder(index, &fields[index]);
            }
            self.close(section);
        }
        self.close(event);

        self.bytes.push(END_OF_STREAM);
        self.fill_size(size_at);
    }

    /// Appends the element that shows the value with this index.
    fn push_placeholder(&mut self, index: usize, field: &Field) {
        let [low, high] = (index as u16).to_le_bytes();
        let substitution = [SUBSTITUTION, low, high, field.kind];

        let element = match field.location {
            Location::Element(name) => self.open(name),
            Location::Attribute { element, name } => self.open_with(element, name, &substitution),
            Location::Data(name) => {
                self.open_with("Data", "Name", &[vec![TEXT, STRING], counted(name)].concat())
            }
        };
        if !matches!(field.location, Location::Attribute { .. }) {
            self.bytes.extend(substitution);
        }
        self.close(element);
    }

    /// Appends a start tag. Returns the offset of the element's size, for [`Self::close`].
    fn open(&mut self, name: &str) -> usize {
        let size_at = self.push_tag(OPEN_START_TAG, name);
        self.bytes.push(CLOSE_START_TAG);
        size_at
    }

    /// Acts as [`Self::open`] for a tag with one attribute, whose `value` is binary XML.
    fn open_with(&mut self, name: &str, attribute: &str, value: &[u8]) -> usize {
        let size_at = self.push_tag(OPEN_START_TAG | HAS_ATTRIBUTES, name);
        let attributes_size_at = self.reserve_size();
        self.bytes.push(ATTRIBUTE);
        self.push_name(attribute);
        self.bytes.extend(value);
        self.fill_size(attributes_size_at);
        self.bytes.push(CLOSE_START_TAG);
        size_at
    }

    fn close(&mut self, size_at: usize) {
        self.bytes.push(END_TAG);
        self.fill_size(size_at);
    }

    fn push_tag(&mut self, token: u8, name: &str) -> usize {
        self.bytes.extend([token, 0xff, 0xff]); // The element depends on no value.
        let size_at = self.reserve_size();
        self.push_name(name);
        size_at
    }

    /// Appends a name behind a reference to it.
    fn push_name(&mut self, name: &str) {
        self.push_u32(self.bytes.len() + size_of::<u32>());
        self.bytes.extend([0; 6]); // The next name, and the hash.
        self.bytes.extend(counted(name));
        self.bytes.extend([0; 2]);
    }

    /// Leaves room for a size, and returns its offset.
    fn reserve_size(&mut self) -> usize {
        self.push_u32(0);
        self.bytes.len() - size_of::<u32>()
    }

    /// Sets a reserved size to the number of bytes that follow it.
    fn fill_size(&mut self, at: usize) {
        self.set_u32(at, self.bytes.len() - at - size_of::<u32>());
    }

    fn push_u32(&mut self, number: usize) {
        self.bytes.extend((number as u32).to_le_bytes());
    }

    fn set_u32(&mut self, at: usize, number: usize) {
        self.bytes[at..][..size_of::<u32>()].copy_from_slice(&(number as u32).to_le_bytes());
    }
}

/// Encodes text in UTF-16, behind the number of its code units.
fn counted(text: &str) -> Vec<u8> {
    let bytes = utf16(text);
    let units = (bytes.len() / 2) as u16;
    [units.to_le_bytes().as_slice(), &bytes].concat()
}
