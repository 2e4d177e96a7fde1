//! Log parsers that turn raw bytes into typed events, with one module per format.
//!
//! [`Decoder`] parses a source incrementally, in bounded memory, into batches of events. [`emit()`]
//! writes an event back as OCSF. Formats are detected from content and may be mixed within a
//! source. A malformed record never stops a source: it is counted and stored in a bounded
//! [`Quarantine`] with its position and the reason. Logs without a module of their own are read by
//! [`Parsers`] that are defined in YAML.
//!
//! A *format*, such as syslog or Zeek's TSV, is written in Rust, whereas a parser is *declared* in
//! YAML. Both fill *slots*, the typed fields of an event. A field with `Slot::Extra` is kept by
//! name.
//!
//! This crate does no I/O and reads no clock. Decompression is in `unpacking`; sources and
//! acknowledgements are in the node. Start reading at [`Decoder`], then see [`formats`].

mod auth_message;
mod commands;
mod common;
mod datagram;
mod declarative;
mod decoder;
mod detect;
mod duplicates;
mod emit;
mod error;
mod extractor;
pub mod formats;
mod frame;
mod journal;
mod json;
mod limits;
mod name_set;
mod number;
mod ocsf_ids;
mod quarantine;
mod raw_record;
mod record;
mod sender;
pub mod table;
mod time;
mod value;
mod weight;
mod zeek;
mod zeek_slots;

pub use datagram::datagram_priority;
pub use declarative::{MAX_PARSER_BYTES, Parser, ParserError, ParserTest, Parsers};
pub use decoder::ahead::{DecodedChunk, Predecoder};
pub use decoder::alignment::TimeSettings;
pub use decoder::notes::{RecordNotes, RejectedRecord, Reparser};
pub use decoder::{
    Checkpoint, Decoder, FieldCoverage, MAX_BATCH_WEIGHT, MAX_EVENT_WEIGHT, Rejection,
};
pub use duplicates::{RECORD_ID_FIELDS, RecentRecords, due_time};
pub use emit::{emit, to_json as value_to_json};
pub use error::Error;
pub use formats::clock::{ClockState, ZoneRules};
pub use formats::declared::explain_mismatch;
pub use formats::{DecoderOptions, Format};
pub use limits::{MAX_JSON_DEPTH, MAX_JSON_MEMBERS};
pub use quarantine::{Quarantine, QuarantinedRecord};
pub use sender::SenderHeaders;
pub use table::DateOrder;
pub use weight::weight;

#[cfg(test)]
testkit::install_content!();
