//! Determines a log's start time without reading all of it.

use host::part::length;
use host::{ByteSource, Place};
use intake::{Decoder, Options};
use threat::{SourceId, Timestamp};

/// Returns the time of a file's first records, or `None` if they have no time or the input can only
/// be read once.
pub fn beginning(place: &Place, options: &Options) -> Option<Timestamp> {
    let Place::File(path) = place else { return None };
    length(path).ok()??;
    let mut bytes = Vec::new();
    ByteSource::open(place).ok()?.read_chunk(&mut bytes).ok()?;
    let mut decoder = Decoder::new(SourceId::default(), options.clone());
    decoder.push(&bytes);
    decoder.next_batch(true)?.begins()
}
