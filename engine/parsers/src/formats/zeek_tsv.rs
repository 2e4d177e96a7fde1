//! Zeek TSV logs: `#` header lines declare the separators, columns and types, and rows follow.
//!
//! Columns always come from the header, which may change within a file. Without a header, rows are
//! parsed if they have the shape of the classic conn log and are quarantined otherwise. `zeek` maps
//! the fields. Escapes (`\xHH`, `\\`) are decoded if the result is valid UTF-8.
//!
//! A *directive* is a header line, such as `#path conn`, which names the log, or
//! `#fields ts uid id.orig_h ..`. `state` is the source's current header.

mod byte_positions;
mod layouts;

pub(crate) use layouts::Layouts;

use crate::error::Error;
use crate::record::{EventDraft, Parsed};
use crate::zeek::{self, SCRIPTS_PATH};
use crate::zeek_slots::{CLASSIC_CONN, Slot, ZeekLog, field_slot};
use byte_positions::BytePositions;
use domain::Text;
use domain::event::{ConnState, Protocol, Value};
use memchr::{memchr, memchr_iter};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

/// The maximum number of columns in a header. Zeek's widest logs have under 100.
const MAX_COLUMNS: usize = 1_024;

/// The maximum size of a header line. The widest real ones are about 2 KB, and a source's position
/// carries them with each request.
const MAX_HEADER_BYTES: usize = 64 << 10;

/// The declarations of a `#` header, as stored in a checkpoint.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
struct Declarations {
    #[default(b'\t')]
    separator: u8,
    #[default(",".into())]
    set_separator: Text,
    #[default("(empty)".into())]
    empty: Text,
    #[default("-".into())]
    unset: Text,
    path: Text,
    names: Vec<Text>,
    types: Vec<Text>,
    /// Whether the source had no header, so that the columns are those of Zeek's default conn log.
    assumed: bool,
}

/// A header, prepared for parsing rows.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(from = "Declarations", into = "Declarations")]
pub(crate) struct Header {
    declared: Declarations,
    /// Built lazily for the first row, because a source may have more header lines than rows.
    table: OnceLock<ColumnTable>,
}

/// The separator that IoT-23 captures use before and between the labels after Zeek's last column.
const LABEL_GAP: &str = "   ";

#[derive(Clone, Debug)]
struct ColumnTable {
    log: ZeekLog,
    columns: Vec<Column>,
    /// The names and slots of the labels that follow a [`LABEL_GAP`] in the last column.
    trailing: Vec<(Text, Slot)>,
    /// The number of untyped columns.
    extra: usize,
}

#[derive(Clone, Debug)]
struct Column {
    name: Text,
    slot: Slot,
    /// Whether the type is a collection, such as `set[string]` or `vector[count]`.
    is_set: bool,
    kind: ValueType,
}

/// The value type of an untyped column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ValueType {
    Text,
    Integer,
    Float,
    Bool,
}

impl ValueType {
    fn from_zeek_type(zeek_type: &str) -> Self {
        match zeek_type {
            "count" | "int" | "port" | "int64" => Self::Integer,
            "double" | "interval" | "time" => Self::Float,
            "bool" => Self::Bool,
            _ => Self::Text,
        }
    }
}

impl From<Declarations> for Header {
    fn from(declared: Declarations) -> Self {
        Self { declared, table: OnceLock::new() }
    }
}

impl PartialEq for Header {
    fn eq(&self, other: &Self) -> bool {
        self.declared == other.declared
    }
}

impl Header {
    fn table(&self) -> &ColumnTable {
        self.table.get_or_init(|| ColumnTable::new(&self.declared))
    }
}

impl ColumnTable {
    fn new(declared: &Declarations) -> Self {
        let log = ZeekLog::from_path(&declared.path);
        let types = declared.types.iter().map(Text::as_str).chain(std::iter::repeat("string"));
        let typed_names = declared.names.iter().zip(types);
        let columns: Vec<Column> =
            typed_names.map(|(name, zeek_type)| Column::new(log, name, zeek_type)).collect();
        let extra = columns.iter().filter(|column| column.slot == Slot::Extra).count();

        let last_name = declared.names.last().map_or("", Text::as_str);
        let labels = last_name.split(LABEL_GAP).skip(1);
        let trailing = labels.map(|name| (name.into(), field_slot(log, name))).collect();
        Self { log, columns, trailing, extra }
    }
}

impl Column {
    fn new(log: ZeekLog, name: &str, zeek_type: &str) -> Self {
        let item_type = zeek_type.split_once('[').map(|(_, rest)| rest.trim_end_matches(']'));
        let name = name.split(LABEL_GAP).next().unwrap_or_default();
        Self {
            name: name.into(),
            slot: field_slot(log, name),
            is_set: item_type.is_some(),
            kind: ValueType::from_zeek_type(item_type.unwrap_or(zeek_type)),
        }
    }
}

impl From<Header> for Declarations {
    fn from(header: Header) -> Self {
        header.declared
    }
}

/// Returns the Zeek directive that `line` starts with, or `None` for any other line.
fn directive(line: &[u8]) -> Option<&[u8]> {
    const KNOWN: [&[u8]; 9] = [
        b"#separator",
        b"#set_separator",
        b"#empty_field",
        b"#unset_field",
        b"#path",
        b"#open",
        b"#close",
        b"#fields",
        b"#types",
    ];

    KNOWN.into_iter().find(|word| {
        line.starts_with(word)
            && line.get(word.len()).is_none_or(|b| !b.is_ascii_alphanumeric() && *b != b'_')
    })
}

/// Returns whether `line` is a directive, a row of the header's width, or a headerless row that
/// starts with a timestamp and a tab.
pub(crate) fn sniff(line: &[u8], header: Option<&Header>) -> bool {
    if line.first() == Some(&b'#') {
        return directive(line).is_some();
    }

    if let Some(header) = header {
        let row = line.strip_suffix(&[header.declared.separator]).unwrap_or(line);
        let cells = memchr_iter(header.declared.separator, row).count() + 1;
        let width = header.declared.names.len();
        // A final separator may either end the row or precede an empty last cell.
        if width > 1 && (cells == width || (row.len() < line.len() && cells + 1 == width)) {
            return true;
        }
    }

    let Some(tab) = memchr(b'\t', line) else { return false };
    let first = std::str::from_utf8(&line[..tab]).unwrap_or_default();
    first.contains('.') && crate::time::decimal(first).is_some()
}

/// Parses a header line or a row.
pub(crate) fn read(line: &[u8], state: &mut Option<Arc<Header>>) -> Result<Parsed, Error> {
    let text = std::str::from_utf8(line).map_err(|error| Error::Utf8(error.valid_up_to()))?;
    if let Some(word) = directive(line) {
        apply_directive(word, text, state)?;
        return Ok(Parsed::Comment);
    }

    match state {
        // The list of Zeek's loaded scripts has no events.
        Some(header) if header.declared.path == SCRIPTS_PATH => Ok(Parsed::Comment),
        Some(header) if !header.declared.names.is_empty() => parse_row(text, header),
        _ => parse_row(text, state.insert(assumed_header(text)?)),
    }
}

/// Returns the header of the classic conn log, if the row has its shape.
fn assumed_header(text: &str) -> Result<Arc<Header>, Error> {
    let columns = classic_conn(text).ok_or_else(|| Error::HeaderLost(text.split('\t').count()))?;
    Ok(Arc::new(Header::from(Declarations {
        path: "conn".into(),
        names: columns.iter().map(|&(name, _)| name.into()).collect(),
        types: columns.iter().map(|&(_, zeek_type)| zeek_type.into()).collect(),
        assumed: true,
        ..Declarations::default()
    })))
}

/// Returns the classic conn columns if the row has their width and a valid time, protocol and
/// state.
fn classic_conn(text: &str) -> Option<&'static [(&'static str, &'static str)]> {
    const TIME: usize = 0;
    const PROTOCOL: usize = 6;
    const STATE: usize = 11;

    let cells: Vec<&str> = text.split('\t').take(CLASSIC_CONN.len() + 1).collect();
    let columns = CLASSIC_CONN.get(..cells.len())?;
    // Only the last column may be missing.
    if columns.len() + 1 < CLASSIC_CONN.len() {
        return None;
    }

    let protocol = cells[PROTOCOL];
    let fits = crate::time::decimal(cells[TIME]).is_some()
        && (Protocol::parse(protocol) != Protocol::Other || protocol == Protocol::Other.name())
        && ConnState::parse(cells[STATE]).is_some();
    fits.then_some(columns)
}

/// Removes the spaces or empty cells that editors and spreadsheets leave after a directive's value.
/// A value that is itself a space or a tab remains.
fn strip_padding(value: &str) -> &str {
    let trimmed = value.trim_end_matches([' ', '\t']);
    if trimmed.is_empty() { value } else { trimmed }
}

/// Applies a header line. `#separator` starts a new header, and `#fields` replaces the columns.
fn apply_directive(word: &[u8], text: &str, state: &mut Option<Arc<Header>>) -> Result<(), Error> {
    if text.len() > MAX_HEADER_BYTES {
        return Err(Error::Header("line exceeds 64 KiB"));
    }

    let rest = strip_padding(&text[word.len()..]);
    if word == b"#separator" {
        let declared =
            Declarations { separator: parse_separator(rest)?, ..Declarations::default() };
        *state = Some(Arc::new(Header::from(declared)));
        return Ok(());
    }
    if matches!(word, b"#open" | b"#close") {
        return Ok(());
    }

    let default_header = || Arc::new(Header::from(Declarations::default()));
    // A real directive replaces an assumed header instead of amending it.
    if state.as_ref().is_none_or(|header| header.declared.assumed) {
        *state = None;
    }
    // Copy on write: the header is cloned only if a checkpoint shares it.
    let header = Arc::make_mut(state.get_or_insert_with(default_header));
    // The column table is rebuilt for the next row.
    header.table.take();
    declare(&mut header.declared, word, rest)
}

fn parse_separator(text: &str) -> Result<u8, Error> {
    match unescape(text.strip_prefix(' ').unwrap_or(text)).as_bytes() {
        b"\\t" => Ok(b'\t'),
        [separator] => Ok(*separator),
        _ => Err(Error::Header("#separator must be a single byte")),
    }
}

/// Stores the value of the directive `word`, which is in the `rest` of its line.
fn declare(declared: &mut Declarations, word: &[u8], rest: &str) -> Result<(), Error> {
    let separator = char::from(declared.separator);
    let rest = rest.strip_prefix([separator, '\t', ' ']).unwrap_or(rest);

    match word {
        b"#set_separator" => declared.set_separator = rest.into(),
        b"#empty_field" => declared.empty = rest.into(),
        b"#unset_field" => declared.unset = rest.into(),
        b"#path" => declared.path = rest.into(),
        b"#types" => {
            declared.types = rest.split(separator).take(MAX_COLUMNS).map(Text::from).collect()
        }
        // Only `#fields` remains. Its types follow on the next line.
        _ => {
            let names: Vec<Text> =
                rest.split(separator).take(MAX_COLUMNS + 1).map(Text::from).collect();
            if names.len() > MAX_COLUMNS {
                return Err(Error::Header("#fields lists more than 1,024 columns"));
            }
            declared.names = names;
            declared.types = Vec::new();
        }
    }
    Ok(())
}

/// Parses a row in one pass, writing each cell directly to its slot.
fn parse_row(text: &str, header: &Header) -> Result<Parsed, Error> {
    let line = text.as_bytes();
    // Do not build the column table for a line that is not a row.
    if header.table.get().is_none()
        && let Some(error) = width_error(line, header)
    {
        return Err(error);
    }

    let ColumnTable { log, columns, trailing, extra } = header.table();
    let width = columns.len();
    let declared = &header.declared;
    let unset = declared.unset.as_str();
    let empty = declared.empty.as_str();
    let has_escapes = memchr(b'\\', line).is_some();

    let mut draft = log.draft();
    // Trailing spaces are padding, unless they separate cells.
    let text = if declared.separator == b' ' { text } else { text.trim_end_matches(' ') };
    let text = take_labels(text, trailing, unset, &mut draft)?;
    let line = text.as_bytes();

    let mut start = 0;
    let mut found = 0;
    let ends = BytePositions::new(declared.separator, line).chain(std::iter::once(line.len()));
    for end in ends {
        let Some(column) = columns.get(found) else {
            // Some writers end each row with a separator, which does not start another cell.
            found += usize::from(start < line.len());
            break;
        };
        // A hostile separator could be one byte of a multi-byte character, so slice with `get`.
        let Some(cell) = text.get(start..end) else { return Err(Error::Utf8(start)) };
        start = end + 1;
        found += 1;

        if is_same(cell, unset) {
            continue;
        }
        // Most cells are plain, and fill their slot without becoming a `Value` first.
        if !has_escapes
            && !column.is_set
            && !is_same(cell, empty)
            && zeek::assign_fast(&mut draft, column.slot, cell)
        {
            continue;
        }

        let value = parse_cell(cell, column, declared, has_escapes);
        if column.slot == Slot::Extra {
            // Room is reserved only now, because most connections have no untyped field.
            draft.extra.reserve_exact(extra.saturating_sub(draft.extra.len()));
            draft.extra.push((column.name.clone(), value));
            continue;
        }
        if let Err(error) = zeek::assign(&mut draft, column.slot, &column.name, value) {
            // A wrong row width is a more useful reason than one bad cell.
            return Err(width_error(line, header).unwrap_or(error));
        }
    }

    if found != width {
        return Err(width_error(line, header).unwrap_or(Error::Columns { found, expected: width }));
    }
    let service = if declared.path.is_empty() { "unknown" } else { declared.path.as_str() };
    draft.finish("zeek", service)
}

/// Compares a cell with a marker such as `-`, which is too short for a call to `memcmp`.
#[inline(always)]
fn is_same(cell: &str, marker: &str) -> bool {
    cell.len() == marker.len() && cell.bytes().zip(marker.bytes()).all(|(a, b)| a == b)
}

/// Parses the labels after the last column and returns the rest of the row.
fn take_labels<'a>(
    mut text: &'a str,
    trailing: &[(Text, Slot)],
    unset: &str,
    draft: &mut EventDraft,
) -> Result<&'a str, Error> {
    for (name, slot) in trailing.iter().rev() {
        let Some((rest, cell)) = text.rsplit_once(LABEL_GAP) else { break };
        text = rest;
        if cell != unset {
            zeek::assign(draft, *slot, name, Value::from(cell))?;
        }
    }
    Ok(text)
}

/// Returns an error if the row's width differs from the header's.
fn width_error(line: &[u8], header: &Header) -> Option<Error> {
    let separator = header.declared.separator;
    let found = memchr_iter(separator, line).count() + 1;
    let expected = header.declared.names.len();
    let fits = found == expected || (found == expected + 1 && line.last() == Some(&separator));
    let is_assumed = header.declared.assumed;
    let error =
        if is_assumed { Error::HeaderLost(found) } else { Error::Columns { found, expected } };
    (!fits).then_some(error)
}

/// Converts a cell according to its column: a list for sets and vectors, and a number or boolean
/// for untyped columns.
fn parse_cell(cell: &str, column: &Column, declared: &Declarations, has_escapes: bool) -> Value {
    if column.is_set {
        return parse_set(cell, column, declared, has_escapes);
    }
    if cell == declared.empty {
        return Value::from("");
    }

    // These slots may fall back to an untyped field, so retain the declared type.
    let is_untyped =
        matches!(column.slot, Slot::Extra | Slot::Status | Slot::AuthAttempts | Slot::NoticePort);
    scalar(cell, if is_untyped { column.kind } else { ValueType::Text }, has_escapes)
}

fn parse_set(cell: &str, column: &Column, declared: &Declarations, has_escapes: bool) -> Value {
    if cell == declared.empty || declared.set_separator.is_empty() {
        return Value::List(Vec::new());
    }

    let is_present = |item: &&str| *item != declared.unset;
    let read = |item| scalar(item, column.kind, has_escapes);
    Value::List(match declared.set_separator.as_bytes() {
        [one] if one.is_ascii() => {
            cell.split(char::from(*one)).filter(is_present).map(read).collect()
        }
        _ => cell.split(declared.set_separator.as_str()).filter(is_present).map(read).collect(),
    })
}

/// Parses a value of the declared type, falling back to text.
fn scalar(cell: &str, kind: ValueType, has_escapes: bool) -> Value {
    let typed = match kind {
        ValueType::Text => None,
        ValueType::Integer => cell.parse().ok().map(Value::Int),
        ValueType::Float => {
            cell.parse().ok().filter(|float: &f64| float.is_finite()).map(Value::Float)
        }
        ValueType::Bool => match cell {
            "T" => Some(Value::Bool(true)),
            "F" => Some(Value::Bool(false)),
            _ => None,
        },
    };
    typed.unwrap_or_else(
        || if has_escapes { Value::Text(unescape(cell).into()) } else { cell.into() },
    )
}

/// Decodes Zeek's `\xHH` and `\\` escapes. Returns `cell` unchanged if the result is not valid
/// UTF-8.
fn unescape(cell: &str) -> Cow<'_, str> {
    if !cell.contains('\\') {
        return Cow::Borrowed(cell);
    }

    let mut rest = cell.as_bytes();
    let mut out = Vec::with_capacity(rest.len());
    while let Some(&first) = rest.first() {
        let (byte, length) = match rest {
            [b'\\', b'x', high, low, ..] if high.is_ascii_hexdigit() && low.is_ascii_hexdigit() => {
                (hex(*high) * 16 + hex(*low), 4)
            }
            [b'\\', b'\\', ..] => (b'\\', 2),
            _ => (first, 1),
        };
        out.push(byte);
        rest = &rest[length..];
    }
    String::from_utf8(out).map_or(Cow::Borrowed(cell), Cow::Owned)
}

fn hex(digit: u8) -> u8 {
    char::from(digit).to_digit(16).unwrap_or(0) as u8
}
