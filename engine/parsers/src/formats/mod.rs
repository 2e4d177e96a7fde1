//! The log formats, each with one module and one [`Format`] variant. To add a format, write its
//! module and add its variant to `ALL`, `name`, `matches_record` and `read`. No other code depends
//! on the list of formats.
//!
//! A format parses one record at a time. JSON formats recognize a record by its members in
//! `claims`, and other formats by its bytes in `sniff`. Header state is in `Headers`.

pub(crate) mod auditd;
pub(crate) mod clock;
pub(crate) mod csv;
pub(crate) mod declared;
pub(crate) mod eve;
pub(crate) mod ndjson;
pub(crate) mod ocsf;
mod options;
pub(crate) mod syslog;
pub(crate) mod windows;
pub(crate) mod wrapper;
pub(crate) mod zeek_json;
pub(crate) mod zeek_tsv;

pub use options::DecoderOptions;

use crate::declarative::{Parser, Parsers};
use crate::error::Error;
use crate::json::{self, Fields};
use crate::record::Parsed;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use strum::IntoStaticStr;
use wrapper::Envelope;

/// A supported log format.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, IntoStaticStr,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case", const_into_str)]
pub enum Format {
    ZeekTsv,
    ZeekJson,
    SuricataEve,
    Ocsf,
    /// Windows events as JSON lines, JSON documents or lines of XML.
    Windows,
    /// Syslog according to RFC 5424 or RFC 3164.
    Syslog,
    /// Tables with a header line.
    Csv,
    /// JSON lines with any other schema.
    Ndjson,
    Auditd,
}

/// The current header of each tabular format, which persists between records.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Headers {
    pub(crate) zeek: Option<Arc<zeek_tsv::Header>>,
    pub(crate) csv: Option<Arc<csv::Header>>,
}

impl Headers {
    /// Returns whether `other` is an unchanged clone, without comparing the content.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.zeek.as_ref().map(Arc::as_ptr) == other.zeek.as_ref().map(Arc::as_ptr)
            && self.csv.as_ref().map(Arc::as_ptr) == other.csv.as_ref().map(Arc::as_ptr)
    }
}

/// The state that a parser may read and update while parsing a record.
pub(crate) struct ParseContext<'r> {
    pub(crate) headers: &'r mut Headers,
    /// All Zeek headers of the sender, if the source mixes the lines of several files.
    pub(crate) layouts: Option<&'r mut zeek_tsv::Layouts>,
    pub(crate) declared: &'r mut declared::ParserState,
    pub(crate) options: &'r DecoderOptions,
    /// The metadata of the envelopes around the record.
    pub(crate) envelope: Envelope,
}

impl<'r> ParseContext<'r> {
    pub(crate) fn new(
        headers: &'r mut Headers,
        layouts: Option<&'r mut zeek_tsv::Layouts>,
        declared: &'r mut declared::ParserState,
        options: &'r DecoderOptions,
    ) -> Self {
        Self { headers, layouts, declared, options, envelope: Envelope::default() }
    }

    /// Returns whether a user has added a parser for JSON. Such a parser gets the first look at the
    /// members of every record, which rules out the fast paths.
    fn has_added_json_parser(&self) -> bool {
        self.options.parsers.added().iter().any(Parser::is_json)
    }
}

impl Format {
    /// All formats in detection order, most distinctive first.
    pub const ALL: [Self; 9] = [
        Self::ZeekTsv,
        Self::ZeekJson,
        Self::SuricataEve,
        Self::Ocsf,
        Self::Windows,
        Self::Auditd,
        Self::Syslog,
        Self::Csv,
        Self::Ndjson,
    ];

    /// Returns the stable short name used on the command line and in configuration.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|format| format.name() == name)
    }

    /// Returns whether `record` looks like this format, without parsing it into an event.
    pub(crate) fn matches_record(
        self,
        record: &[u8],
        headers: &Headers,
        options: &DecoderOptions,
    ) -> bool {
        match self {
            Self::ZeekTsv => zeek_tsv::sniff(record, headers.zeek.as_deref()),
            Self::Csv => csv::sniff(record, headers.csv.as_deref()),
            Self::Syslog => syslog::sniff(record, options),
            // Auditd and Windows also come as JSON, which the last arm handles.
            Self::Auditd if !record.starts_with(b"{") => auditd::sniff(record),
            Self::Windows if record.starts_with(b"<") => windows::sniffs_xml(record),
            _ => parse_members(record).is_ok_and(|fields| self.claims(&fields)),
        }
    }

    /// Returns whether a JSON record belongs to this format. `Ndjson` takes every record that no
    /// other format claims.
    fn claims(self, fields: &Fields) -> bool {
        match self {
            Self::ZeekJson => zeek_json::claims(fields),
            Self::SuricataEve => eve::claims(fields),
            Self::Ocsf => ocsf::claims(fields),
            Self::Windows => windows::claims(fields),
            Self::Auditd => auditd::claims(fields),
            Self::Ndjson => !JSON_FORMATS.into_iter().any(|format| format.claims(fields)),
            Self::ZeekTsv | Self::Syslog | Self::Csv => false,
        }
    }

    /// Parses a record in this format. `declared` offers it to the parsers that are defined in
    /// YAML, and `wrapper` extracts a record that an export has put inside it.
    pub(crate) fn read(self, record: &[u8], ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
        match self {
            Self::ZeekTsv => match &mut ctx.layouts {
                Some(layouts) => layouts.read(record, &mut ctx.headers.zeek),
                None => zeek_tsv::read(record, &mut ctx.headers.zeek),
            },
            Self::Csv => declared::read_row(record, ctx).unwrap_or_else(|| {
                let row = csv::read(record, &mut ctx.headers.csv, ctx.options)?;
                wrapper::unwrap_row(row, ctx)
            }),
            Self::Syslog => syslog::read(record, ctx),
            Self::Auditd if !record.starts_with(b"{") => auditd::read(record, ctx),
            Self::Windows if windows::sniffs_xml(record) => windows::read_xml(record),
            Self::Windows
                if !ctx.has_added_json_parser()
                    && let Some(parsed) =
                        windows::read_nested(record, ctx.options.utc_offset_seconds) =>
            {
                parsed
            }
            Self::SuricataEve | Self::Ocsf
                if !ctx.has_added_json_parser()
                    && let Some(fields) = self.parse_flattened(record) =>
            {
                self.read_members(fields, ctx)
            }
            Self::Ndjson => match parse_members(record)? {
                fields if self.claims(&fields) => self.read_members(fields, ctx),
                // The error makes format detection switch to the format that claims the record.
                _ => Err(Error::Foreign("generic JSON, the format detected for this source")),
            },
            Self::ZeekJson => self.read_zeek_json(record, ctx),
            _ => self.read_members(parse_members(record)?, ctx),
        }
    }

    /// Parses a record straight into the dotted names that EVE and OCSF use. Returns `None` if the
    /// format needs the nested objects to recognize or read it.
    fn parse_flattened(self, record: &[u8]) -> Option<Fields> {
        let text = str::from_utf8(record).ok()?;
        // The object that Watchfire adds to its own OCSF output is read in its nested form.
        let has_extension = self == Self::Ocsf && text.contains(crate::emit::EXTENSION_KEY);
        if has_extension {
            return None;
        }
        json::parse_flattened(text).ok().filter(|fields| self.claims(fields))
    }

    /// Tries the fast path, which expects the members in the order of earlier records. Otherwise,
    /// it parses the record in full and learns that order.
    fn read_zeek_json(self, record: &[u8], ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
        if let Some(parsed) = ctx.declared.zeek_layout.read(record) {
            return Ok(parsed);
        }

        let fields = parse_members(record)?;
        if !ctx.has_added_json_parser() {
            ctx.declared.zeek_layout.learn(&fields);
        }
        self.read_members(fields, ctx)
    }

    /// Parses the members of a JSON record in this format.
    fn read_members(self, fields: Fields, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
        // An application's log may use the member names by which a format claims records.
        if let Some(parser) = ctx.options.parsers.added_for_json(&fields) {
            return declared::read(parser, fields, ctx);
        }

        match self {
            Self::ZeekJson => zeek_json::read(fields),
            Self::SuricataEve => eve::read(fields),
            Self::Ocsf => ocsf::read(fields),
            Self::Windows => windows::read(fields, ctx.options.utc_offset_seconds),
            Self::Auditd => auditd::read_members(fields, ctx),
            _ => ndjson::read(fields, ctx),
        }
    }
}

/// The JSON formats that recognize their records by member names.
const JSON_FORMATS: [Format; 5] =
    [Format::ZeekJson, Format::SuricataEve, Format::Ocsf, Format::Windows, Format::Auditd];

/// Returns whether a parser, or a format other than generic JSON, recognizes a record.
pub(crate) fn is_known_json(fields: &Fields, parsers: &Parsers) -> bool {
    !Format::Ndjson.claims(fields)
        || parsers.added_for_json(fields).or_else(|| parsers.built_in_for_json(fields)).is_some()
}

/// Parses the members of a JSON record in the format that claims them.
pub(crate) fn read_members(fields: Fields, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    let format =
        JSON_FORMATS.into_iter().find(|format| format.claims(&fields)).unwrap_or(Format::Ndjson);
    format.read_members(fields, ctx)
}

/// Parses a JSON record into its members.
fn parse_members(record: &[u8]) -> Result<Fields, Error> {
    let text = std::str::from_utf8(record).map_err(|error| Error::Utf8(error.valid_up_to()))?;
    json::parse(text)
}
