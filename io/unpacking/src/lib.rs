//! Logs as they lie on disks to log text: whatever they are packed in, one stream of UTF-8, as it
//! comes and in bounded memory.
//!
//! [`Unpacked`] looks at the first bytes, never at a name. Packings lie in one another: an archive
//! may hold packed logs, and be packed itself. Anything that is not text is skipped and reported
//! ([`Unpacked::problems`]); a source without any text is refused, with advice.

mod binxml;
mod codec;
mod event_log;
mod files;
mod frames;
mod journal;
mod members;
mod notes;
mod open;
mod packing;
mod tar;
mod text;
mod zip;

pub use codec::Damage;
pub use files::Files;
pub use open::{Error, Seekable, Source, Unpacked};
pub use packing::{Packing, SNIFF_BYTES, sniff};

#[cfg(test)]
mod tests;
