//! Cuts the end of a raw record out of its encoded event, so that a segment does not repeat it.
//!
//! For syslog, that is the message. A *shortened* event is [`SHORTENED`], a [`Cut`] and the
//! remaining bytes. Only version 2 has such events.

use domain::codec;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// The first byte of a shortened event. A whole one begins with its version, which is never 0.
pub(super) const SHORTENED: u8 = 0;

/// The shortest text that is worth cutting.
const MIN_BYTES: usize = 16;

#[derive(Serialize, Deserialize)]
struct Cut {
    /// The bytes of the event that follow the text. Unlike its start and length, these two counts
    /// are the same in most records.
    event_after: usize,
    /// The bytes of the record that precede the text.
    raw_before: usize,
}

pub(super) fn shorten<'a>(event: &'a [u8], raw: &[u8]) -> Cow<'a, [u8]> {
    cut(event, raw).map_or(event.into(), Cow::Owned)
}

fn cut(event: &[u8], raw: &[u8]) -> Option<Vec<u8>> {
    if event.is_empty() {
        return None;
    }
    let end = memchr::memmem::rfind(event, raw.last_chunk::<MIN_BYTES>()?)? + MIN_BYTES;
    let backwards = event[..end].iter().rev().zip(raw.iter().rev());
    let length = backwards.take_while(|(a, b)| a == b).count();

    let cut = Cut { event_after: event.len() - end, raw_before: raw.len() - length };
    let mut shortened = Vec::with_capacity(event.len());
    shortened.push(SHORTENED);
    codec::append(&cut, &mut shortened).ok()?;
    shortened.extend_from_slice(&event[..end - length]);
    shortened.extend_from_slice(&event[end..]);
    Some(shortened)
}

/// Returns the whole event, given the bytes after [`SHORTENED`], or `None` if they are malformed.
pub(super) fn restore(mut shortened: &[u8], raw: &[u8]) -> Option<Vec<u8>> {
    let cut: Cut = codec::take(&mut shortened).ok()?;
    let (before, after) = shortened.split_at(shortened.len().checked_sub(cut.event_after)?);
    Some([before, raw.get(cut.raw_before..)?, after].concat())
}
