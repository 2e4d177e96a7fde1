//! Bytes to events and back: one file per format.
//!
//! [`Decoder`] turns a source's bytes into batches of typed events, incrementally and in bounded
//! memory; [`emit`] writes an event as OCSF. Formats are found by content and may be mixed in one
//! source. A malformed record never stops a source: it is counted and kept in a bounded
//! [`Quarantine`] with its place and reason. Nothing here reads a file, a socket or a clock;
//! sources, decompression and acknowledgement belong to the node.

mod auth_message;
mod commands;
mod common;
mod datagram;
mod decoder;
mod emit;
mod error;
pub mod formats;
mod frame;
mod json;
mod number;
mod quarantine;
mod reading;
mod record;
mod sender;
pub mod table;
mod taker;
mod time;
mod weight;
mod wrapper;
mod zeek;
mod zeek_places;

pub use datagram::urgency;
pub use decoder::{BATCH_BYTES, Checkpoint, Coverage, Decoder, EVENT_BYTES, Options};
pub use emit::emit;
pub use error::Error;
pub use formats::Format;
pub use json::{JSON_DEPTH, JSON_MEMBERS};
pub use quarantine::{Quarantine, Quarantined};
pub use sender::SenderHeaders;
pub use table::DateOrder;
pub use weight::weight;
