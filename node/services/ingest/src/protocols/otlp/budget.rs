//! Counts the parts of a Protobuf request without decoding it. An empty attribute takes two bytes
//! on the wire, and dozens of times more in memory.

use super::Error;
use crate::protocols::TooManyRecords;
use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};

/// The attributes, array elements and other repeated values in a request.
const MAX_VALUES: usize = 2_000_000;

/// The decoder refuses deeper messages.
const MAX_DEPTH: usize = 100;

/// The messages of `opentelemetry.proto.collector.logs.v1`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Message {
    Request,
    ResourceLogs,
    Resource,
    EntityRef,
    ScopeLogs,
    Scope,
    LogRecord,
    KeyValue,
    AnyValue,
    Array,
    KeyValueList,
    /// A repeated string, which counts as a value but has no fields.
    Text,
}

impl Message {
    /// Returns the type of a field that is nested or repeated.
    const fn field(self, tag: u32) -> Option<Self> {
        Some(match (self, tag) {
            (Self::Request, 1) => Self::ResourceLogs,
            (Self::ResourceLogs, 1) => Self::Resource,
            (Self::ResourceLogs, 2) => Self::ScopeLogs,
            (Self::Resource, 3) => Self::EntityRef,
            (Self::EntityRef, 3 | 4) => Self::Text,
            (Self::ScopeLogs, 1) => Self::Scope,
            (Self::ScopeLogs, 2) => Self::LogRecord,
            (Self::Resource | Self::KeyValueList, 1) | (Self::Scope, 3) | (Self::LogRecord, 6) => {
                Self::KeyValue
            }
            (Self::LogRecord, 5) | (Self::KeyValue, 2) | (Self::Array, 1) => Self::AnyValue,
            (Self::AnyValue, 5) => Self::Array,
            (Self::AnyValue, 6) => Self::KeyValueList,
            _ => return None,
        })
    }
}

/// Refuses a request that has too many values, or is malformed. The latter cannot be left to the
/// decoder, which notices that a message overruns its parent only after it has allocated it.
pub(super) fn check(body: &[u8]) -> Result<(), Error> {
    let mut values = 0;
    match count(Message::Request, body, 0, &mut values) {
        Some(()) => Ok(()),
        None if values > MAX_VALUES => Err(TooManyRecords.into()),
        None => Err(Error::Invalid("the Protobuf message is malformed".into())),
    }
}

/// Adds the values in `bytes` to `values`. Returns `None` at a limit or at malformed data.
fn count(message: Message, mut bytes: &[u8], depth: usize, values: &mut usize) -> Option<()> {
    while !bytes.is_empty() && message != Message::Text {
        let (tag, wire_type) = decode_key(&mut bytes).ok()?;
        let Some(field) = message.field(tag).filter(|_| wire_type == WireType::LengthDelimited)
        else {
            skip_field(wire_type, tag, &mut bytes, DecodeContext::default()).ok()?;
            continue;
        };

        // A pair's value takes no allocation of its own, and the pair is already counted.
        *values += usize::from(message != Message::KeyValue);
        if *values > MAX_VALUES || depth > MAX_DEPTH {
            return None;
        }
        let length = usize::try_from(decode_varint(&mut bytes).ok()?).ok()?;
        count(field, bytes.split_off(..length)?, depth + 1, values)?;
    }
    Some(())
}
