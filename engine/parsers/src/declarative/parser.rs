//! One parser: recognizes a record, reads its fields and builds its event.

use super::definition::{Definition, EventKind, ParserTest, Reader, TIME};
use super::path::NameFilter;
use super::slots::{Class, Draft};
use super::transform::{MASK, Mask};
use super::value::TimeDefaults;
use super::{readers, transform};
use crate::error::{Error, abbreviate};
use crate::json::{self, Fields};
use crate::record::Parsed;
use crate::value::ValueExt;
use domain::event::Value;
use domain::{Host, Text, Timestamp};
use std::collections::BTreeSet;
use std::fmt;

/// A parser that is defined in YAML.
#[derive(Debug)]
pub struct Parser(pub(super) Definition);

/// A line of text, with the data of its syslog header or envelope.
#[derive(Clone, Copy, Default)]
pub(crate) struct Line<'a> {
    pub(crate) whole: &'a str,
    /// The text after a syslog header, without and with the tag.
    pub(crate) messages: [Option<&'a str>; 2],
    pub(crate) host: Option<&'a str>,
    pub(crate) program: Option<&'a str>,
    pub(crate) time: Option<Timestamp>,
}

/// The fields of a recognized record, with what its header or envelope adds.
pub(crate) struct Record<'a> {
    pub(crate) fields: Fields,
    pub(crate) host: Option<&'a str>,
    pub(crate) time: Option<Timestamp>,
}

/// The reason why a parser does not recognize a record.
pub(crate) enum Mismatch<'a> {
    Contains,
    Program,
    Prefix,
    Reader,
    Conditions(&'a str),
}

impl fmt::Display for Mismatch<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Contains => f.write_str("the line has none of the strings in `contains`"),
            Self::Program => f.write_str("the syslog tag is not in `program`"),
            Self::Prefix => f.write_str(
                "other text precedes the fields; set `program` or use the reader `regex`",
            ),
            Self::Reader => f.write_str("the record does not fit the reader, pattern or layout"),
            Self::Conditions(field) => write!(f, "the field `{field}` does not meet `match`"),
        }
    }
}

impl Parser {
    /// Parses and validates a parser. The error gives the cause and its location.
    pub fn from_yaml(yaml: &str) -> Result<Self, String> {
        let definition = Definition::from_yaml(yaml)?;
        definition.validate()?;
        Ok(Self(definition))
    }

    pub fn name(&self) -> &str {
        &self.0.name
    }

    pub fn description(&self) -> &str {
        self.0.description.trim()
    }

    pub fn tests(&self) -> &[ParserTest] {
        &self.0.tests
    }

    /// Returns the products and services of the parser's events.
    pub fn log_sources(&self) -> BTreeSet<(&str, &str)> {
        let kinds = self.0.events.iter().map(Some).chain([None]);
        kinds.map(|kind| self.log_source(kind)).collect()
    }

    /// Returns the names of the classes in `events`.
    pub fn classes(&self) -> BTreeSet<&'static str> {
        self.0.events.iter().map(|kind| kind.class.name()).collect()
    }

    fn log_source<'p>(&'p self, kind: Option<&'p EventKind>) -> (&'p str, &'p str) {
        let sources = || kind.map(|it| &it.logsource).into_iter().chain([&self.0.logsource]);
        let product = sources().find_map(|it| it.product.as_deref());
        let service = sources().find_map(|it| it.service.as_deref());
        (product.unwrap_or_default(), service.unwrap_or_default())
    }

    pub(crate) fn is_json(&self) -> bool {
        self.0.reader == Reader::Json
    }

    /// Returns strings of which a line or its program must contain one. Without any, every line may
    /// be this parser's.
    pub(super) fn markers(&self) -> Vec<&str> {
        let Definition { contains, program, reader, .. } = &self.0;
        match reader {
            _ if !contains.0.is_empty() => contains.0.iter().map(String::as_str).collect(),
            Reader::Cef => vec!["CEF:"],
            Reader::Leef => vec!["LEEF:"],
            _ => program.0.iter().map(String::as_str).collect(),
        }
    }

    /// Returns whether the parser reads single lines, as opposed to JSON or only tables.
    pub(super) fn reads_lines(&self) -> bool {
        !self.is_json() && (self.0.reader != Reader::Columns || !self.0.layouts.is_empty())
    }

    /// Returns whether the reader finds its fields anywhere in a line.
    pub(super) fn searches_line(&self) -> bool {
        matches!(self.0.reader, Reader::Kv | Reader::Cef | Reader::Leef)
    }

    /// Returns whether a message is in the reader's format from its start. Without a program, the
    /// plain words of an unknown header may come first, but not the fields of another format.
    fn starts_message(&self, program: Option<&str>, message: &str) -> bool {
        let marker = match self.0.reader {
            Reader::Cef => "CEF:",
            Reader::Leef => "LEEF:",
            _ => "=",
        };
        let before = message.split(marker).next().unwrap_or_default().trim_start();
        match program {
            None => !before.contains(['\t', '<', '=', '"', '\'']),
            Some(_) if marker == "=" => !before.contains(char::is_whitespace),
            Some(program) => before.is_empty() || marker.strip_suffix(':') == Some(program),
        }
    }

    pub(super) fn reads_table(&self, columns: &[Text]) -> bool {
        matches!(self.0.reader, Reader::Json | Reader::Columns)
            && self.0.conditions.fit_columns(columns)
    }

    pub(super) fn recognizes(&self, fields: &Fields, names: NameFilter) -> bool {
        self.0.conditions.hold_among(fields, names)
    }

    pub(crate) fn check_fields(&self, fields: &Fields) -> Result<(), Mismatch<'_>> {
        self.0.conditions.failed_field(fields).map(Mismatch::Conditions).map_or(Ok(()), Err)
    }

    pub(crate) fn read_line<'a>(&'a self, line: &Line<'a>) -> Result<Record<'a>, Mismatch<'a>> {
        let Definition { contains, program, .. } = &self.0;
        if !contains.0.is_empty() && !contains.0.iter().any(|it| line.whole.contains(it)) {
            return Err(Mismatch::Contains);
        }
        let is_own = |name: &str| program.0.iter().any(|it| it == name);
        if !program.0.is_empty() && !line.program.is_some_and(is_own) {
            return Err(Mismatch::Program);
        }
        // The other readers skip a header themselves, whose end may have been misjudged.
        let is_anchored = !self.searches_line();
        // They must not find their format in what an attacker made another program log.
        let message = line.messages[0].unwrap_or(line.whole);
        if !is_anchored && program.0.is_empty() && !self.starts_message(line.program, message) {
            return Err(Mismatch::Prefix);
        }
        let messages = line.messages.into_iter().flatten().filter(|_| is_anchored);
        // A pattern that matches the whole line has read what only looked like a header.
        let is_header = !is_anchored || line.messages[0].is_none();
        let mut mismatch = Mismatch::Reader;
        for (text, has_header) in messages.map(|it| (it, true)).chain([(line.whole, is_header)]) {
            let Some(mut fields) = self.split(text) else { continue };
            let Line { host, program, time, .. } = if has_header { *line } else { Line::default() };
            let named = [("syslog.host", host), ("syslog.program", program)].into_iter();
            fields.extend(named.filter_map(|(name, it)| Some((name.into(), Value::from(it?)))));
            fields.extend(time.map(|time| ("syslog.time".into(), Value::Int(time.micros()))));
            match self.check_fields(&fields) {
                Ok(()) => return Ok(Record { fields, host, time }),
                Err(reason) => mismatch = reason,
            }
        }
        Err(mismatch)
    }

    fn split<'a>(&'a self, text: &'a str) -> Option<Fields> {
        let Definition { flags, separator, layouts, patterns, .. } = &self.0;
        match self.0.reader {
            Reader::Json => None,
            Reader::Kv => readers::key_values(text, &flags.0),
            Reader::Cef => readers::cef(text),
            Reader::Leef => readers::leef(text),
            Reader::Columns => readers::columns(text, separator.unwrap_or(',') as u8, layouts),
            Reader::Regex => readers::groups(text, patterns),
        }
    }

    /// Applies the steps before the mapping. Returns the kind of event, and whether anything was
    /// dropped or masked.
    fn transform(&self, fields: &mut Fields) -> (Option<&EventKind>, bool) {
        let Definition { lift, decode, pairs, drop, mask, absent, .. } = &self.0;
        lift.0.iter().for_each(|name| transform::lift(fields, name));
        decode.0.iter().for_each(|name| transform::decode(fields, name));
        pairs.iter().for_each(|(name, keys)| transform::add_pairs(fields, name, keys));
        let dropped = drop.0.iter().filter(|name| transform::remove(fields, name)).count();
        let masked = mask.iter().filter(|mask| mask.apply(fields)).count();
        if !absent.0.is_empty() {
            fields.retain(|(_, it)| it.as_str().is_none_or(|it| absent.0.iter().all(|a| a != it)));
        }
        let kind = self.0.events.iter().find(|kind| kind.when.hold(fields));
        let own = kind.into_iter().flat_map(|kind| &kind.mask).filter(|mask| mask.apply(fields));
        (kind, dropped + masked + own.count() > 0)
    }

    /// Applies the masks' patterns to an unstructured record, and cuts it after the first name of a
    /// hidden field.
    pub(super) fn redact_text(&self, record: &mut Vec<u8>) {
        let masks = self.0.events.iter().flat_map(|kind| &kind.mask).chain(&self.0.mask);
        let (parts, whole): (Vec<&Mask>, Vec<&Mask>) = masks.partition(|it| it.pattern().is_some());
        for pattern in parts.iter().filter_map(|mask| mask.pattern()?.get().ok()) {
            let text = String::from_utf8_lossy(record);
            if pattern.is_match(&text) {
                *record = pattern.replace_all(&text, MASK).into_owned().into();
            }
        }
        let hidden = whole.into_iter().map(Mask::field);
        let lowercase = record.to_ascii_lowercase();
        let ends = hidden.chain(self.0.drop.0.iter().map(String::as_str)).filter_map(|path| {
            let name = path.rsplit('.').next()?.to_ascii_lowercase();
            let mut ends = memchr::memmem::find_iter(&lowercase, &name).map(|at| at + name.len());
            ends.find(|end| matches!(lowercase.get(*end), Some(b'"' | b'\\' | b'=' | b':')))
        });
        if let Some(end) = ends.min() {
            record.truncate(end + 1);
            record.extend(MASK.as_bytes());
        }
    }

    /// Builds the event of a record. If fields were dropped or masked, sets `redacted` to the text
    /// that replaces the record.
    pub(crate) fn build(
        &self,
        record: Record<'_>,
        defaults: TimeDefaults,
        redacted: &mut Option<Vec<u8>>,
    ) -> Result<Parsed, Error> {
        let Record { mut fields, host, time } = record;
        let (kind, is_redacted) = self.transform(&mut fields);
        *redacted = is_redacted.then(|| json::to_vec(&fields));
        let class = kind.map_or(Class::Generic, |kind| kind.class);
        let source =
            |name| kind.and_then(|kind| kind.map.get(name)).or_else(|| self.0.map.get(name));
        let mut draft = Draft::new(class, defaults.utc_offset_seconds);
        draft.event.time = match source(TIME).and_then(|it| it.scalar(&fields, defaults)) {
            Some(value) => Some(value.time(defaults.utc_offset_seconds)?),
            None => match source(TIME).and_then(|it| it.input(&fields)) {
                Some(text) if time.is_none() => return Err(Error::Time(abbreviate(&text))),
                _ => time,
            },
        };
        for slot in class.slots() {
            match source(slot.0).and_then(|it| it.scalar(&fields, defaults)) {
                Some(value) => draft.set(slot, &value)?,
                None if class.required_slot() == Some(slot.0) => {
                    return Err(Error::Missing(slot.0));
                }
                None => {}
            }
        }
        let mut event = draft.finish();
        if class != Class::Flow && event.dst_host.is_none() {
            event.dst_host = host.map(Host::parse);
        }
        let is_replaced = |name: &String| kind.is_some_and(|kind| kind.add.contains_key(name));
        let shared = self.0.add.iter().filter(|(name, _)| !is_replaced(name));
        for (name, value) in shared.chain(kind.into_iter().flat_map(|kind| &kind.add)) {
            if let Some(value) = value.whole(&fields, defaults) {
                event.add_extra(name, value);
            }
        }
        event.add_missing_extras(fields);
        let (product, service) = self.log_source(kind);
        event.finish(product, service)
    }
}
