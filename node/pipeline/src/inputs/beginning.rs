//! When a log begins, told without reading it.

use host::part::length;
use host::{ByteSource, Place};
use intake::{Decoder, Options};
use threat::{SourceId, Timestamp};

/// When the first records of a file are from; `None` when they tell no time, or can be read only
/// once.
pub fn beginning(place: &Place, options: &Options) -> Option<Timestamp> {
    let Place::File(path) = place else { return None };
    length(path).ok()??;
    let mut bytes = Vec::new();
    ByteSource::open(place).ok()?.read_chunk(&mut bytes).ok()?;
    let mut decoder = Decoder::new(SourceId::default(), options.clone());
    decoder.push(&bytes);
    decoder.next_batch(true)?.begins()
}
