//! The reasons for quarantining a record.
//!
//! Users read these messages in the quarantine, so each describes the record's defect and no
//! program internals. The record's position is stored separately.

use crate::limits::{MAX_JSON_DEPTH, MAX_JSON_MEMBERS, MAX_JSON_NAME_BYTES};

/// The reason a record could not be parsed into an event.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("invalid UTF-8 at byte {0} of the record")]
    Utf8(usize),
    /// The record is longer than `DecoderOptions::max_record_bytes`.
    #[error("record of {0} bytes is over the limit")]
    TooLong(u64),
    #[error("no known format reads this record")]
    Unknown,
    #[error("not JSON: {0}")]
    Json(String),
    #[error("not XML: {0}")]
    Xml(String),
    #[error("nested deeper than {} levels", MAX_JSON_DEPTH)]
    Depth,
    #[error("more than {} members", MAX_JSON_MEMBERS)]
    Members,
    #[error("names of members over {} bytes", MAX_JSON_NAME_BYTES)]
    Names,
    /// The record is within the size limit, but the parsed event is not.
    #[error("as it is kept the record takes {0} bytes, which is over the limit")]
    TooHeavy(usize),
    /// The record does not belong to the expected format.
    #[error("JSON record is not {0}")]
    Foreign(&'static str),
    #[error("no time in the record")]
    NoTime,
    #[error("time `{0}` cannot be read")]
    Time(String),
    /// The day and month of a date are ambiguous.
    #[error(
        "`{0}` may begin with its day or its month, and the order of dates is ambiguous in the \
         whole table: specify it (dmy or mdy)"
    )]
    DateOrder(String),
    /// A numeric field is NaN, infinite or negative.
    #[error("not a finite amount")]
    NotFinite,
    #[error("`{0}` is not a number")]
    Number(String),
    #[error("`{0}` is neither true nor false")]
    Flag(String),
    #[error("port {0} is over 65535")]
    Port(String),
    #[error("{found} columns where the header names {expected}")]
    Columns { found: usize, expected: usize },
    #[error("no column {required:?}; the columns are {available}")]
    Column { required: String, available: String },
    #[error(
        "Zeek row of {0} columns without a #fields line; only classic conn rows can do without"
    )]
    HeaderLost(usize),
    #[error("unusable header: {0}")]
    Header(&'static str),
    #[error("quoted cell does not end on its line")]
    Quote,
    #[error("not a syslog line: {0}")]
    Syslog(&'static str),
    #[error("source broke off: {0}")]
    Aborted(String),
}

/// Truncates `text` for use in an error message.
pub(crate) fn abbreviate(text: &str) -> String {
    text.chars().take(40).collect()
}
