//! Extracts the values from the record batches of a Kafka partition.
//!
//! Keys, headers and timestamps are never interpreted, so an odd one cannot cost a message.

use crate::protocols::push_payload;
use bytes::{Buf as _, Bytes};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use kafka_protocol::records::{Compression, RecordBatchDecoder};
use std::borrow::Cow;
use std::io::Read;
use std::ops::Range;

/// The offset and the length, with which a batch starts in every version of the format.
const PREFIX_BYTES: usize = 12;
// Byte offsets of fields in a batch's header, and the header's size.
const VERSION_AT: usize = 16;
const LEADER_EPOCH_AT: usize = 12;
const LAST_OFFSET_DELTA_AT: usize = 23;
const MAX_TIMESTAMP_AT: usize = 35;
const PRODUCER_AT: usize = 43;
const RECORD_COUNT_AT: usize = 57;
const HEADER_BYTES: usize = 61;

/// The format since Kafka 0.11.
const VERSION: u8 = 2;

/// The limit for one batch after decompression. Producers fill batches to 1 MB by default.
const MAX_BATCH_BYTES: usize = 128 << 20;

/// Java's Snappy library writes this and two version numbers, and then blocks with their lengths.
const JAVA_SNAPPY_MAGIC: &[u8] = b"\x82SNAPPY\0";
const JAVA_SNAPPY_HEADER_BYTES: usize = 16;

/// The reason why a batch cannot be read.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("their format predates Kafka 0.11")]
    OldFormat,
    #[error("their batch expands to over {} MiB", MAX_BATCH_BYTES >> 20)]
    TooLarge,
    #[error("their batch is corrupt ({0})")]
    Corrupt(String),
}

fn corrupt(cause: impl ToString) -> Error {
    Error::Corrupt(cause.to_string())
}

/// The content of the whole batches in a response.
#[derive(Debug, Default)]
pub struct Messages {
    /// The values, each with a final line break.
    pub lines: Vec<u8>,
    /// The offset after the last batch.
    pub next: i64,
    /// The offsets of the batches that cannot be read.
    pub skipped: Vec<(Range<i64>, Error)>,
}

/// Reads the messages from the offset `from` on, until they have `enough_bytes`. A response may
/// begin before that offset, and end in the middle of a batch.
pub fn read(mut response: Bytes, from: i64, enough_bytes: usize) -> Messages {
    let mut messages = Messages { next: from, ..Messages::default() };

    while messages.lines.len() < enough_bytes
        && let Some((batch, end)) = split_batch(&mut response)
    {
        if end <= messages.next {
            continue;
        }
        match read_batch(&batch, messages.next) {
            Ok(lines) => messages.lines.extend(lines),
            Err(error) => messages.skipped.push((messages.next..end, error)),
        }
        messages.next = end;
    }
    messages
}

/// The facts about a batch that need no decompression.
#[derive(Clone, Copy, Debug)]
pub struct BatchHeader {
    pub start: i64,
    pub end: i64,
    pub leader_epoch: i32,
    pub max_timestamp: i64,
    /// Tells the batch from another one at its offsets. A batch from which compaction has removed
    /// records has none, because its times may have changed.
    pub fingerprint: Option<u32>,
}

/// Returns the headers of the whole batches in a response.
pub fn headers(mut response: Bytes) -> impl Iterator<Item = BatchHeader> {
    let batches = std::iter::from_fn(move || split_batch(&mut response));
    let current =
        batches.filter(|(batch, _)| batch.len() >= HEADER_BYTES && batch[VERSION_AT] == VERSION);
    current.map(|(batch, end)| {
        let max_timestamp = (&batch[MAX_TIMESTAMP_AT..]).get_i64();
        let start = (&batch[..]).get_i64();
        let is_whole =
            i64::from((&batch[RECORD_COUNT_AT..]).get_i32()) == end.saturating_sub(start);
        let identity = hash_bytes(&batch[PRODUCER_AT..RECORD_COUNT_AT]) ^ max_timestamp as u64;
        BatchHeader {
            start,
            end,
            leader_epoch: (&batch[LEADER_EPOCH_AT..]).get_i32(),
            max_timestamp,
            fingerprint: is_whole.then(|| mix64(identity) as u32),
        }
    })
}

/// Takes the next whole batch, and returns it with the offset after it.
fn split_batch(response: &mut Bytes) -> Option<(Bytes, i64)> {
    let mut prefix = response.get(..PREFIX_BYTES)?;
    let offset = prefix.get_i64();
    let length = PREFIX_BYTES + prefix.get_u32() as usize;
    let batch = (length <= response.len()).then(|| response.split_to(length))?;

    // In the older formats, the prefix has the last offset instead of the first.
    let has_delta = length >= HEADER_BYTES && batch[VERSION_AT] == VERSION;
    let delta = if has_delta { (&batch[LAST_OFFSET_DELTA_AT..]).get_i32() } else { 0 };
    Some((batch, offset.saturating_add(i64::from(delta.max(0)) + 1)))
}

fn read_batch(batch: &Bytes, from: i64) -> Result<Vec<u8>, Error> {
    // This verifies the length of the header and the checksum.
    let mut headers = RecordBatchDecoder::decode_batch_info(&mut batch.clone()).map_err(corrupt)?;
    let header = headers.pop().ok_or(Error::OldFormat)?;

    let mut lines = Vec::new();
    // A control batch holds transaction markers instead of messages.
    if header.control || header.record_count == 0 {
        return Ok(lines);
    }

    let records = decompress(&batch[HEADER_BYTES..], header.compression)?;
    let mut records = &records[..];
    for _ in 0..header.record_count {
        let (delta, value) =
            read_record(&mut records).ok_or_else(|| corrupt("truncated record"))?;
        if header.min_offset.saturating_add(delta) >= from {
            push_payload(&mut lines, value);
        }
    }
    Ok(lines)
}

/// Takes a record, and returns its offset within the batch and its value.
fn read_record<'a>(input: &mut &'a [u8]) -> Option<(i64, &'a [u8])> {
    let record = &mut read_bytes(input)?;
    let _attributes = record.split_off_first()?;
    let _timestamp_delta = read_varint(record)?;
    let offset_delta = read_varint(record)?;
    let _key = read_bytes(record)?;
    Some((offset_delta, read_bytes(record)?))
}

/// Takes a length and as many bytes. Null, which has the length -1, is read as empty.
fn read_bytes<'a>(input: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = read_varint(input)?.max(0);
    input.split_off(..usize::try_from(length).ok()?)
}

/// Takes a number in the zigzag encoding of Protobuf.
fn read_varint(input: &mut &[u8]) -> Option<i64> {
    let zigzag = prost::encoding::decode_varint(input).ok()?;
    Some((zigzag >> 1).cast_signed() ^ -(zigzag & 1).cast_signed())
}

fn decompress(input: &[u8], codec: Compression) -> Result<Cow<'_, [u8]>, Error> {
    let decoder: Box<dyn Read> = match codec {
        Compression::None => return Ok(input.into()),
        Compression::Snappy => return decompress_snappy(input).map(Cow::Owned),
        Compression::Gzip => Box::new(flate2::read::MultiGzDecoder::new(input)),
        Compression::Lz4 => Box::new(lz4_flex::frame::FrameDecoder::new(input)),
        Compression::Zstd => Box::new(zstd::Decoder::new(input).map_err(corrupt)?),
    };

    let mut output = Vec::new();
    decoder.take(MAX_BATCH_BYTES as u64 + 1).read_to_end(&mut output).map_err(corrupt)?;
    if output.len() > MAX_BATCH_BYTES { Err(Error::TooLarge) } else { Ok(output.into()) }
}

fn decompress_snappy(input: &[u8]) -> Result<Vec<u8>, Error> {
    let mut output = Vec::new();
    let mut append = |block: &[u8]| {
        if output.len() + snap::raw::decompress_len(block).map_err(corrupt)? > MAX_BATCH_BYTES {
            return Err(Error::TooLarge);
        }
        output.extend(snap::raw::Decoder::new().decompress_vec(block).map_err(corrupt)?);
        Ok(())
    };

    if input.starts_with(JAVA_SNAPPY_MAGIC) {
        let mut blocks = input.get(JAVA_SNAPPY_HEADER_BYTES..).unwrap_or_default();
        while let Ok(length) = blocks.try_get_u32() {
            append(blocks.split_off(..length as usize).ok_or_else(|| corrupt("truncated block"))?)?;
        }
    } else {
        append(input)?;
    }
    Ok(output)
}

#[cfg(test)]
mod tests {
    use super::*;
    use kafka_protocol::records::{Record, RecordBatchEncoder, RecordEncodeOptions, TimestampType};

    /// Encodes messages whose values are their offsets, each with a header that has no value.
    fn batch(offsets: Range<i64>, control: bool) -> Vec<u8> {
        let record = |offset: i64| Record {
            transactional: control,
            control,
            delete_horizon: false,
            partition_leader_epoch: 0,
            producer_id: 1,
            producer_epoch: 0,
            timestamp_type: TimestampType::Creation,
            offset,
            sequence: offset as i32,
            timestamp: i64::MAX,
            key: None,
            value: Some(offset.to_string().into()),
            headers: [("trace".into(), None)].into_iter().collect(),
        };
        let records: Vec<Record> = offsets.map(record).collect();
        let options = RecordEncodeOptions { version: 2, compression: Compression::None };

        let mut encoded = Vec::new();
        RecordBatchEncoder::encode(&mut encoded, &records, &options).unwrap();
        encoded
    }

    #[test]
    fn earlier_messages_markers_and_a_partial_batch_are_left_out() {
        let mut response = [batch(0..3, false), batch(3..4, true), batch(4..6, false)].concat();
        response.pop();

        let messages = read(response.into(), 1, usize::MAX);

        assert_eq!(messages.lines, b"1\n2\n");
        assert_eq!(messages.next, 4);
        assert_eq!(messages.skipped, []);
    }

    #[test]
    fn corrupt_batch_is_reported_and_costs_no_other() {
        let mut damaged = batch(1..4, false);
        damaged[HEADER_BYTES + 2] ^= 1;

        let messages =
            read([batch(0..1, false), damaged, batch(4..5, false)].concat().into(), 0, usize::MAX);

        assert_eq!(messages.lines, b"0\n4\n");
        assert!(
            matches!(&messages.skipped[..], [(offsets, Error::Corrupt(_))] if *offsets == (1..4))
        );
    }

    #[test]
    fn snappy_blocks_of_java_producers_are_joined() {
        let mut stream = [JAVA_SNAPPY_MAGIC, &[0, 0, 0, 1, 0, 0, 0, 1]].concat();
        for text in ["first ", "second"] {
            let block = snap::raw::Encoder::new().compress_vec(text.as_bytes()).unwrap();
            stream.extend((block.len() as u32).to_be_bytes());
            stream.extend(block);
        }
        assert_eq!(decompress_snappy(&stream).unwrap(), b"first second");
    }

    #[test]
    fn expansion_is_bounded() {
        let mebibyte = zstd::encode_all(&vec![0; 1 << 20][..], 1).unwrap();
        assert_eq!(decompress(&mebibyte.repeat(4_096), Compression::Zstd), Err(Error::TooLarge));
        assert_eq!(decompress_snappy(b"\xff\xff\xff\xff\x07"), Err(Error::TooLarge));
    }
}
