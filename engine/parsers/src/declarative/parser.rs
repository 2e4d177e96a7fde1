//! One parser: recognizes a record, reads its fields and builds its event.
//!
//! The keys of the parser's YAML define these steps:
//!
//! 1. `contains` and `program` rule out the lines of other logs cheaply.
//! 2. The `reader` splits a line into fields. `regex` and `columns` are *anchored* at the start of
//!    the message, whereas `kv`, `cef` and `leef` search the line for their fields.
//! 3. If the fields meet the conditions in `match`, the record is *recognized*.
//! 4. `derive` and the transformations reshape the fields, and `drop` and `mask` hide secrets.
//! 5. The *mapping*, which consists of `map`, `add` and `events`, builds the event.
//!
//! The *tag* of a syslog header names the program, as in `sshd[812]:`.

use super::definition::{Definition, ParserTest, Reader};
use super::derivation::Derivation;
use super::mapping::{HeaderValues, Mapped, Mapping};
use super::path::NameFilter;
use super::transform::{MASK, Mask};
use super::value::TimeDefaults;
use super::{readers, transform};
use crate::duplicates::VENDOR_ID;
use crate::error::Error;
use crate::json::{self, Fields};
use crate::record::Parsed;
use domain::event::{PathTable, Value};
use domain::{Text, Timestamp, forwarding};
use memchr::memmem::Finder;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::OnceLock;

/// The reason why a parser's YAML cannot be loaded.
#[derive(Debug, thiserror::Error)]
pub enum ParserError {
    /// Too much nesting, or aliases that expand too far.
    #[error(transparent)]
    YamlLimit(#[from] budgets::yaml::Error),
    /// Patterns whose estimated memory exceeds the limit.
    #[error(transparent)]
    PatternLimit(#[from] budgets::patterns::TooLarge),
    /// Text that cannot be read as a definition.
    #[error("{reason}")]
    Unreadable { reason: String },
    /// A definition with a missing, invalid or contradictory setting.
    #[error("{reason}")]
    Invalid { reason: String },
}

/// A parser that is defined in YAML.
#[derive(Debug)]
pub struct Parser {
    /// The settings other than those in `derivation` and `mapping`.
    definition: Definition,
    /// Searchers for the strings in `contains`.
    finders: Vec<Finder<'static>>,
    /// The fields that `match` reads.
    match_paths: PathTable,
    derivation: Option<Derivation>,
    mapping: OnceLock<Mapping>,
    /// The text of a built-in parser. A run uses few of them, so their mappings load on demand.
    built_in_yaml: &'static str,
    /// The hash of an added parser's text.
    digest: u64,
}

/// A line of text, with the data of its syslog header or envelope.
#[derive(Clone, Copy, Default)]
pub(crate) struct Line<'a> {
    pub(crate) whole: &'a str,
    /// The text after a syslog header and its tag.
    pub(crate) message: Option<&'a str>,
    /// The same text including the tag, which may be the first word of the message.
    pub(crate) tagged_message: Option<&'a str>,
    /// The time of a header without a tag, and all text after it. What looks like the host of such
    /// a header may be the start of the message.
    pub(crate) after_time: Option<(Timestamp, &'a str)>,
    pub(crate) host: Option<&'a str>,
    pub(crate) program: Option<&'a str>,
    pub(crate) time: Option<Timestamp>,
    /// Whether the time is that of an envelope, which must not replace a time in the record.
    pub(crate) is_enveloped: bool,
}

/// One way to divide a line into a header and the text that a reader splits.
struct Reading<'a> {
    text: &'a str,
    /// The host, program and time that apply in this reading.
    header: Line<'a>,
}

impl<'a> Line<'a> {
    /// Returns the readings that `parser` tries, in order. The whole line comes last.
    #[inline]
    fn readings(&self, parser: &Parser) -> impl Iterator<Item = Reading<'a>> {
        let line = *self;
        let is_anchored = !parser.searches_line();

        // Syslog headers vary so much that the end of one may have been misjudged. An anchored
        // reader therefore tries the text after the tag, after the host, and after the time.
        let messages = [line.message, line.tagged_message].into_iter().flatten();
        let with_host = messages.map(move |text| Reading { text, header: line });
        let without_host = line.after_time.map(|(time, text)| Reading {
            text,
            header: Line { time: Some(time), ..Line::default() },
        });
        let behind_header = with_host.chain(without_host).filter(move |_| is_anchored);

        // If an anchored reader accepts the whole line, its start only looked like a header, and
        // supplies no host or time.
        let is_false_header = is_anchored && line.message.is_some();
        let header = if is_false_header { Line::default() } else { line };
        behind_header.chain([Reading { text: line.whole, header }])
    }

    /// Adds the data of the header to the fields that a parser can read.
    fn add_header_fields(&self, fields: &mut Fields) {
        if let Some(host) = self.host {
            fields.push(("syslog.host".into(), host.into()));
        }
        if let Some(program) = self.program {
            fields.push(("syslog.program".into(), program.into()));
        }
        if let Some(time) = self.time
            && !self.is_enveloped
        {
            fields.push(("syslog.time".into(), Value::Int(time.micros())));
        }
    }
}

/// The fields of a recognized record, with what its header or envelope adds.
pub(crate) struct Record<'a> {
    pub(crate) fields: Fields,
    pub(crate) header: HeaderValues<'a>,
}

/// Metadata that a parser extracts from a record in addition to its event.
#[derive(Debug, Default)]
pub(crate) struct RecordDetails {
    /// The replacement for the record, if fields were dropped or masked.
    pub(crate) redacted: Option<Vec<u8>>,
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
    pub fn from_yaml(yaml: &str) -> Result<Self, ParserError> {
        budgets::yaml::check(yaml)?;
        let definition =
            Definition::from_yaml(yaml).map_err(|reason| ParserError::Unreadable { reason })?;

        let invalid = |reason| ParserError::Invalid { reason };
        definition.validate().map_err(invalid)?;
        // Validating the patterns compiles them, so their size is checked first.
        definition.compiled_size()?;
        definition.validate_patterns().map_err(invalid)?;

        Ok(Self { digest: domain::entity::hash_bytes(yaml.as_bytes()), ..Self::new(definition) })
    }

    /// Returns the approximate memory of a parser, without compiling it.
    ///
    /// The size is in bytes.
    pub fn estimated_size(yaml: &str) -> Result<usize, ParserError> {
        let expanded_size = budgets::yaml::check(yaml)?;
        let definition =
            Definition::from_yaml(yaml).map_err(|reason| ParserError::Unreadable { reason })?;
        Ok(expanded_size + definition.compiled_size()?)
    }

    /// Resolves the field names of a valid definition to indexes.
    fn new(mut definition: Definition) -> Self {
        let mut match_paths = PathTable::default();
        definition.conditions.bind(&mut match_paths);
        let finders =
            definition.contains.iter().map(|text| Finder::new(text).into_owned()).collect();
        let derivation = Derivation::take_from(&mut definition);
        let mapping = Mapping::take_from(&mut definition).into();
        Self { definition, finders, match_paths, derivation, mapping, built_in_yaml: "", digest: 0 }
    }

    /// Loads a built-in parser except for its mapping, which [`Self::mapping`] loads on first use.
    pub(super) fn built_in(yaml: &'static str) -> Option<Self> {
        let settings = Definition::built_in_without_mapping(yaml).ok()?;
        Some(Self { mapping: OnceLock::new(), built_in_yaml: yaml, ..Self::new(settings) })
    }

    #[expect(clippy::expect_used, reason = "a test parses every built-in parser")]
    fn mapping(&self) -> &Mapping {
        self.mapping.get_or_init(|| {
            let definition = Definition::built_in(self.built_in_yaml);
            Mapping::take_from(&mut definition.expect("a valid built-in parser"))
        })
    }

    pub(super) const fn digest(&self) -> u64 {
        self.digest
    }

    pub fn name(&self) -> &str {
        &self.definition.name
    }

    pub fn description(&self) -> &str {
        self.definition.description.trim()
    }

    pub fn tests(&self) -> &[ParserTest] {
        &self.definition.tests
    }

    /// Returns the products and services of the parser's events.
    pub fn log_sources(&self) -> BTreeSet<(&str, &str)> {
        let kinds = self.mapping().kinds.iter().chain([&self.mapping().fallback]);
        kinds.map(|kind| (&*kind.product, &*kind.service)).collect()
    }

    /// Returns the names of the classes in `events`.
    pub fn classes(&self) -> BTreeSet<&'static str> {
        self.mapping().kinds.iter().map(|kind| kind.class.name()).collect()
    }

    pub(crate) fn is_json(&self) -> bool {
        self.definition.reader == Reader::Json
    }

    /// Returns strings of which a line or its program must contain one. Without any, every line may
    /// be this parser's.
    pub(super) fn markers(&self) -> Vec<&str> {
        let Definition { contains, program, reader, .. } = &self.definition;
        match reader {
            _ if !contains.is_empty() => contains.iter().map(String::as_str).collect(),
            Reader::Cef => vec!["CEF:"],
            Reader::Leef => vec!["LEEF:"],
            _ => program.iter().map(String::as_str).collect(),
        }
    }

    /// Returns whether the parser reads single lines, as opposed to JSON or only tables.
    pub(super) fn reads_lines(&self) -> bool {
        !self.is_json()
            && (self.definition.reader != Reader::Columns || !self.definition.layouts.is_empty())
    }

    /// Returns whether the reader finds its fields anywhere in a line.
    pub(super) fn searches_line(&self) -> bool {
        matches!(self.definition.reader, Reader::Kv | Reader::Cef | Reader::Leef)
    }

    /// Returns whether the parser reads the CEF or LEEF of every product.
    pub(super) fn takes_whole_format(&self) -> bool {
        self.searches_line() && self.definition.conditions.is_empty()
    }

    /// Returns whether a message is in the reader's format from its start. Without a program, the
    /// plain words of an unknown header may come first, but not the fields of another format.
    fn starts_message(&self, program: Option<&str>, message: &str) -> bool {
        let marker = match self.definition.reader {
            Reader::Cef => "CEF:",
            Reader::Leef => "LEEF:",
            _ => "=",
        };
        let before = message.split(marker).next().unwrap_or_default().trim_start();

        match program {
            // These characters indicate the fields of another format.
            None => !before.contains(['\t', '<', '=', '"', '\'']),
            // Only the first key may precede the first `=`.
            Some(_) if marker == "=" => !before.contains(char::is_whitespace),
            // The `CEF:` or `LEEF:` of a line without a tag is itself taken for the tag.
            Some(program) => before.is_empty() || marker.strip_suffix(':') == Some(program),
        }
    }

    /// Returns whether the parser takes the rows of a table with these columns. A JSON parser may
    /// too, because a row gives it named fields just as an object does.
    pub(super) fn reads_table(&self, columns: &[Text]) -> bool {
        matches!(self.definition.reader, Reader::Json | Reader::Columns)
            && self.definition.conditions.fit_columns(columns)
    }

    /// Returns whether `fields` meet `match`. `names` is a Bloom filter of their names, which rules
    /// out most records without a lookup.
    pub(super) fn recognizes(&self, fields: &Fields, names: NameFilter) -> bool {
        let conditions = &self.definition.conditions;
        conditions.may_hold(names) && conditions.hold(&self.match_paths.resolve(fields))
    }

    /// Tests `match`, and names a field that fails it.
    pub(crate) fn check_fields(&self, fields: &Fields) -> Result<(), Mismatch<'_>> {
        if self.definition.conditions.is_empty() {
            return Ok(());
        }
        let failed = self.definition.conditions.failed_field(&self.match_paths.resolve(fields));
        match failed {
            Some(field) => Err(Mismatch::Conditions(field)),
            None => Ok(()),
        }
    }

    /// Applies the tests that need no fields.
    #[inline]
    fn check_line(&self, line: &Line<'_>) -> Result<(), Mismatch<'static>> {
        let is_found = |finder: &Finder<'_>| finder.find(line.whole.as_bytes()).is_some();
        if !self.finders.is_empty() && !self.finders.iter().any(is_found) {
            return Err(Mismatch::Contains);
        }

        let programs = &self.definition.program;
        let is_own = |name: &str| programs.iter().any(|program| program == name);
        if !programs.is_empty() && !line.program.is_some_and(is_own) {
            return Err(Mismatch::Program);
        }

        // A reader must not find its format in what an attacker made another program log.
        let message = line.message.unwrap_or(line.whole);
        if self.searches_line()
            && programs.is_empty()
            && !self.starts_message(line.program, message)
        {
            return Err(Mismatch::Prefix);
        }
        Ok(())
    }

    /// Reads the first of the line's possible messages whose fields meet `match`.
    pub(crate) fn read_line<'a>(&'a self, line: &Line<'a>) -> Result<Record<'a>, Mismatch<'a>> {
        self.check_line(line)?;

        let mut mismatch = Mismatch::Reader;
        for reading in line.readings(self) {
            let Some(mut fields) = self.split(reading.text) else { continue };
            reading.header.add_header_fields(&mut fields);

            let header = HeaderValues { host: reading.header.host, time: reading.header.time };
            match self.check_fields(&fields) {
                Ok(()) => return Ok(Record { fields, header }),
                Err(reason) => mismatch = reason,
            }
        }
        Err(mismatch)
    }

    /// Splits `text` into fields with the reader, or returns `None` if it does not fit. JSON
    /// records are split before they reach a parser.
    fn split<'a>(&'a self, text: &'a str) -> Option<Fields> {
        let Definition { flags, unique, separator, layouts, patterns, .. } = &self.definition;
        match self.definition.reader {
            Reader::Json => None,
            Reader::Kv => {
                let mut fields = readers::key_values(text, flags)?;
                readers::remove_repeated(&mut fields, unique);
                Some(fields)
            }
            Reader::Cef => readers::cef(text),
            Reader::Leef => readers::leef(text),
            Reader::Columns => readers::columns(text, separator.unwrap_or(',') as u8, layouts),
            Reader::Regex => readers::groups(text, patterns),
        }
    }

    /// Applies the steps before the mapping. Returns whether anything was dropped or masked.
    ///
    /// `lift` moves an object's members to the top level, `decode` parses JSON inside a string, and
    /// `pairs` turns a list of name and value objects into fields. `absent` lists the placeholders
    /// that a log writes for a missing value.
    fn transform(&self, fields: &mut Fields) -> bool {
        let Definition { lift, decode, pairs, drop, mask, absent, .. } = &self.definition;
        for name in lift.iter() {
            transform::lift(fields, name);
        }
        for name in decode.iter() {
            transform::decode(fields, name);
        }
        for (name, keys) in pairs {
            transform::add_pairs(fields, name, keys);
        }

        let mut is_redacted = false;
        for name in drop.iter() {
            is_redacted |= transform::remove(fields, name);
        }
        for mask in mask {
            is_redacted |= mask.apply(fields);
        }

        if !absent.is_empty() {
            let means_absent = |text: &str| absent.iter().any(|placeholder| placeholder == text);
            fields.retain(|(_, value)| !value.as_str().is_some_and(means_absent));
        }
        is_redacted
    }

    /// Hides the secrets in a record that is too damaged to be split into fields. It applies the
    /// masks' patterns to the text, and cuts it after the first name of a hidden field.
    pub(super) fn redact_text(&self, record: &mut Vec<u8>) {
        let masks =
            self.mapping().kinds.iter().flat_map(|kind| &kind.masks).chain(&self.definition.mask);
        let (parts, whole): (Vec<&Mask>, Vec<&Mask>) =
            masks.partition(|mask| mask.pattern().is_some());
        for pattern in parts.iter().filter_map(|mask| mask.pattern()?.get().ok()) {
            let text = String::from_utf8_lossy(record);
            if pattern.is_match(&text) {
                *record = pattern.replace_all(&text, MASK).into_owned().into();
            }
        }

        let dropped = self.definition.drop.iter().map(String::as_str);
        let hidden = whole.into_iter().map(Mask::field).chain(dropped);
        let lowercase = record.to_ascii_lowercase();
        if let Some(end) = hidden.filter_map(|path| end_of_key(&lowercase, path)).min() {
            // The delimiter after the key stays. Where the value ends is unknown.
            record.truncate(end + 1);
            record.extend(MASK.as_bytes());
        }
    }

    /// Builds the event of a record, and sets its `details`.
    pub(crate) fn build(
        &self,
        record: Record<'_>,
        defaults: TimeDefaults,
        details: &mut RecordDetails,
    ) -> Result<Parsed, Error> {
        let Record { mut fields, header } = record;
        // Deriving comes first, so that masks also cover the new names.
        if let Some(derivation) = &self.derivation {
            derivation.apply(&mut fields, defaults);
        }
        let mut is_redacted = self.transform(&mut fields);
        let mapped = self.mapping().apply(&mut fields, header, defaults, &mut is_redacted);
        // This precedes the error check, so that a rejected record is also stored without secrets.
        details.redacted = is_redacted.then(|| json::to_vec(&fields));

        let Mapped { kind, mut event, hops, record_id } = mapped?;
        if let Some(id) = record_id {
            event.add_extra(VENDOR_ID, id.as_str().into());
        }
        event.add_missing_extras(fields);

        let mut parsed = event.finish(&kind.product, &kind.service)?;
        // `hops` are the addresses through which a request was relayed, as in `X-Forwarded-For`.
        if let (Parsed::Event { event, .. }, Some(hops)) = (&mut parsed, hops) {
            forwarding::attach(event, &hops);
        }
        Ok(parsed)
    }
}

/// Returns the offset after the first use of the last segment of `path` as a key.
fn end_of_key(lowercase_record: &[u8], path: &str) -> Option<usize> {
    let name = path.rsplit('.').next()?.to_ascii_lowercase();
    let mut ends = memchr::memmem::find_iter(lowercase_record, &name).map(|at| at + name.len());
    // These bytes end a key in JSON, escaped JSON, `key=value` and `key: value`.
    ends.find(|end| matches!(lowercase_record.get(*end), Some(b'"' | b'\\' | b'=' | b':')))
}
