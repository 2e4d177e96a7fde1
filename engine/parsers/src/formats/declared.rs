//! Offers JSON records, lines of text and table rows to the parsers that are defined in YAML.
//!
//! Each function returns `None` if no parser recognizes the record.
//!
//! An envelope supplies the time, host and program if the record has none.

use super::syslog::history::History;
use super::{DecoderOptions, ParseContext, syslog};
use crate::auth_message;
use crate::declarative::Parsers;
use crate::declarative::{HeaderValues, Line, Parser, Record, RecordDetails, TimeDefaults};
use crate::error::Error;
use crate::json::{self, Fields};
use crate::record::Parsed;
use crate::table::Table;
use crate::table::header::Header;
use crate::table::names::ColumnKind;
use crate::time::dates::{self, DateOrder, ParsedDate};
use crate::zeek_slots::Slot;
use domain::event::Value;
use domain::{Body, Text, Timestamp};
use std::sync::Arc;

/// The start of the header line in the W3C extended log format, which IIS writes.
const W3C_HEADER: &[u8] = b"#Fields:";

/// The time between a message and its header up to which they are taken to be simultaneous.
const MAX_HEADER_DELAY_SECS: f64 = 60.0;

/// The results that parsers return to the decoder besides the event, and their state.
#[derive(Debug, Default)]
pub(crate) struct ParserState {
    /// The parser that recognized the current record.
    pub(crate) parser: Option<Text>,
    pub(crate) details: RecordDetails,
    /// Whether an envelope around the current record holds malformed JSON.
    pub(crate) has_broken_json: bool,
    pub(crate) history: History,
    /// The current table's header, and whether any parser reads such a table.
    table: Option<(Arc<Header>, bool)>,
    /// The cache of the fast path for Zeek's JSON. It stays empty if a user has added a JSON
    /// parser, which must see each record first.
    pub(crate) zeek_layout: super::zeek_json::Layout,
    pub(crate) generic_names: crate::common::ResolvedNames,
}

impl ParserState {
    /// Returns whether any parser reads a table, which is looked up once per header.
    fn is_table_read(&mut self, header: &Arc<Header>, parsers: &Parsers) -> bool {
        if let Some((known, is_read)) = &self.table
            && Arc::ptr_eq(known, header)
        {
            return *is_read;
        }

        let is_read = parsers.reads_table(&header.table.names);
        self.table = Some((Arc::clone(header), is_read));
        is_read
    }
}

/// Builds the event of a record, and notes which parser has recognized it.
fn build(parser: &Parser, record: Record<'_>, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    build_with_offset(parser, record, ctx.options.utc_offset_seconds, ctx)
}

/// Builds the event of a message whose syslog header has a time with a UTC offset. That offset also
/// applies to the message's own time, unless the result shows that the program writes UTC.
fn build_with_header(
    parser: &Parser,
    record: Record<'_>,
    header_time: Timestamp,
    offset: i32,
    ctx: &mut ParseContext<'_>,
) -> Result<Parsed, Error> {
    let mut parsed = build_with_offset(parser, record, offset, ctx)?;
    if let Parsed::Event { event, .. } = &mut parsed {
        let as_utc = event.time.plus_secs(offset.into());
        if as_utc.since(header_time).abs() < MAX_HEADER_DELAY_SECS {
            event.time = as_utc;
        }
    }
    Ok(parsed)
}

/// Returns the offset of the RFC 3339 time that starts a header, unless the user has set the zone.
fn header_offset(line: &str, options: &DecoderOptions) -> Option<i32> {
    if options.is_zone_configured || options.utc_offset_seconds != 0 {
        return None;
    }
    // RFC 5424 has its version before the time.
    let (time, _) = line.strip_prefix("1 ").unwrap_or(line).split_once(' ')?;
    let suffix = &time[time.rfind(['+', '-']).filter(|at| *at > "2026-12-14".len())?..];
    crate::time::zone(suffix.as_bytes(), 0).filter(|offset| *offset != 0)
}

fn build_with_offset(
    parser: &Parser,
    record: Record<'_>,
    utc_offset_seconds: i32,
    ctx: &mut ParseContext<'_>,
) -> Result<Parsed, Error> {
    let DecoderOptions { reference_year: year, not_after, .. } = *ctx.options;
    ctx.declared.parser = Some(parser.name().into());
    let defaults = TimeDefaults { utc_offset_seconds, year, not_after };
    parser.build(record, defaults, &mut ctx.declared.details)
}

/// Builds the event of a JSON record that `parser` recognizes.
pub(crate) fn read(
    parser: &Parser,
    fields: Fields,
    ctx: &mut ParseContext<'_>,
) -> Result<Parsed, Error> {
    let header = HeaderValues { host: None, time: ctx.envelope.time };
    build(parser, Record { fields, header }, ctx)
}

/// Splits off a syslog header, if the line has one.
fn split<'a>(text: &'a str, options: &DecoderOptions) -> Line<'a> {
    let whole = syslog::priority(text).map_or(text, |(_, rest)| rest);
    let Ok(header) = syslog::split(text, options) else { return Line { whole, ..Line::default() } };

    // An apparent host or program tag may really be the start of the message, so the parsers
    // also get the text from each of them on.
    let program = header.program.rsplit('/').next().filter(|name| !matches!(*name, "" | "-"));
    let after_time = if program.is_none() { syslog::split_time(whole, options) } else { None };
    let tag_start = program.and_then(|_| text.strip_suffix(header.message)?.rfind(header.program));
    let tagged_message = tag_start.map(|at| &text[at..]);

    // The word after the time may instead start the message, as `src=x` or `INFO` does.
    let is_host = |name: &&str| {
        !matches!(*name, "" | "-")
            && !name.contains(['=', '|', ',', '%'])
            && !syslog::is_log_level(name)
    };
    Line {
        whole,
        message: Some(header.message),
        tagged_message,
        after_time,
        host: Some(header.host).filter(is_host),
        program,
        time: header.time,
        is_enveloped: header.is_envelope,
    }
}

/// Offers a line of text, with or without a syslog header, to the parsers.
pub(crate) fn read_line(text: &str, ctx: &mut ParseContext<'_>) -> Option<Result<Parsed, Error>> {
    let options = ctx.options;
    let candidates = options.parsers.candidates(text, ctx.envelope.program.as_deref())?;

    // Spaces at the end are usually padding, but a pattern may expect them before an empty field.
    let trimmed = text.trim_end_matches(' ');
    if trimmed.len() < text.len()
        && let Some(parsed) = read_line(trimmed, ctx)
    {
        return Some(parsed);
    }

    let mut line = split(text, options);
    // The header of a container runtime or an export wraps a whole record. The syslog format
    // removes it and offers the record again, so only added parsers see the wrapped line.
    let candidates = if line.is_enveloped { candidates.only_added() } else { candidates };

    let header = line.time.and_then(|time| Some((time, header_offset(line.whole, options)?)));
    let envelope = ctx.envelope.clone();
    // From here on, the flag means that the time is not the line's own.
    line.is_enveloped |= line.time.is_none();
    line.host = line.host.or(envelope.host.as_deref());
    line.program = line.program.or(envelope.program.as_deref());
    line.time = line.time.or(envelope.time);

    // Parsers read the message inside `message repeated 5 times: [ .. ]`.
    let repeated = line.message.and_then(|message| auth_message::repeated(message.trim()));
    if let Some((_, message)) = repeated {
        line = Line {
            whole: message,
            message: Some(message),
            tagged_message: None,
            after_time: None,
            ..line
        };
    }

    let (parser, record) = options.parsers.read_line(&line, candidates)?;
    let mut parsed = match header {
        Some((time, offset)) => build_with_header(parser, record, time, offset, ctx),
        None => build(parser, record, ctx),
    };
    if let Some((times, _)) = repeated
        && let Ok(Parsed::Event { event, .. }) = &mut parsed
        && let Body::Authentication(logon) = &mut event.body
    {
        logon.attempts = logon.attempts.saturating_mul(times.max(1));
    }
    Some(parsed)
}

/// Starts a new table if `line` is a header that names the fields of a parser.
pub(crate) fn read_header(line: &[u8], ctx: &mut ParseContext<'_>) -> Option<Parsed> {
    let table = parse_header(line, &ctx.options.parsers)?;
    ctx.headers.csv = Some(Arc::new(Header::new(table)));
    Some(Parsed::Comment)
}

impl Parsers {
    /// Returns whether `line` is the header of a table that one of these parsers reads.
    pub fn is_table_header(&self, line: &[u8]) -> bool {
        parse_header(line, self).is_some()
    }
}

fn parse_header(line: &[u8], parsers: &Parsers) -> Option<Table> {
    let line = line.strip_prefix(W3C_HEADER).unwrap_or(line).trim_ascii();
    // Split at its commas, JSON behind a prefix would name the fields of its own parser.
    let has_json = || memchr::memmem::find(line, b"{\"").is_some();
    if matches!(line, [b'#' | b'{' | b'[' | b'<', ..]) || has_json() {
        return None;
    }

    let line = &domain::text::decode(line);
    let fits = |names: &[Text]| parsers.reads_table(names);
    Table::from_header(line, fits).or_else(|| Table::from_words(line, fits))
}

/// Offers a row of the current table to the parsers, with the column names as field names.
pub(crate) fn read_row(record: &[u8], ctx: &mut ParseContext<'_>) -> Option<Result<Parsed, Error>> {
    let header = ctx.headers.csv.as_ref()?;
    let parsers = &ctx.options.parsers;
    if !ctx.declared.is_table_read(header, parsers) {
        return None;
    }
    if record.starts_with(b"#") {
        // A comment or the next header, even if it has as many words as a row. The error makes
        // format detection try it as those.
        return Some(Err(Error::Unknown));
    }

    let line = domain::text::decode(record);
    let names = &header.table.names;
    let cells = header.table.row(&line).ok()??;
    // Concatenated exports repeat the header.
    if names.iter().zip(&cells).all(|(name, cell)| name == &**cell) {
        return Some(Ok(Parsed::Comment));
    }

    let named = names.iter().zip(cells).filter(|(_, cell)| !cell.is_empty());
    let fields: Fields = named.map(|(name, cell)| row_field(name, &cell, ctx.options)).collect();
    let parser = parsers.for_row(names, &fields)?;

    // The parser sees the date as it is first, because it may have a format for it.
    let resolved = resolve_date(header, &fields, ctx.options.utc_offset_seconds);
    Some(match (read(parser, fields, ctx), resolved) {
        (Err(Error::Time(_)), Some(resolved)) => {
            resolved.and_then(|fields| read(parser, fields, ctx))
        }
        (parsed, _) => parsed,
    })
}

/// Returns a row's fields with the time read in the table's date order, or `None` if the time needs
/// no order. Fails if the order is unknown.
fn resolve_date(header: &Header, fields: &Fields, offset: i32) -> Option<Result<Fields, Error>> {
    let column = header.columns.iter().position(|kind| *kind == ColumnKind::Slot(Slot::Time))?;
    let name = header.table.names[column].as_str();
    let cell = json::get_str(fields, name)?;
    if dates::read(cell, 0, None) != Some(ParsedDate::Ambiguous) {
        return None;
    }

    Some(header.table.time(cell, offset).map(|time| {
        let mut resolved = fields.clone();
        json::remove(&mut resolved, name);
        resolved.push((name.into(), Value::Int(time.micros())));
        resolved
    }))
}

/// Converts a cell to a field. Log Analytics marks the name of a time column, and writes the time
/// in the browser's locale.
fn row_field(name: &str, cell: &str, options: &DecoderOptions) -> (Text, Value) {
    let Some(name) = name.strip_suffix(" [UTC]") else { return (name.into(), cell.into()) };

    // A 12-hour clock is taken for the US locale. The column is in UTC, so the offset is 0.
    let by_clock = (cell.ends_with("AM") || cell.ends_with("PM")).then_some(DateOrder::MonthFirst);
    let time = match dates::read(&cell.replace(',', ""), 0, options.date_order.or(by_clock)) {
        Some(ParsedDate::At(time)) => jiff::Timestamp::from_microsecond(time.micros()).ok(),
        _ => None,
    };
    (name.into(), time.map_or_else(|| cell.into(), |time| time.to_string().as_str().into()))
}

/// Returns why `parser` does not recognize a JSON record or a line, or `None` if it does.
pub fn explain_mismatch(parser: &Parser, record: &str, options: &DecoderOptions) -> Option<String> {
    let mismatch = match json::parse(record) {
        Ok(fields) if parser.is_json() => parser.check_fields(&fields).err(),
        _ => parser.read_line(&split(record, options)).err(),
    };
    mismatch.map(|reason| reason.to_string())
}
