//! The bodies and acknowledgement IDs of Splunk's HTTP Event Collector.
//!
//! A body is a series of envelopes such as `{"host": "web1", "event": "a log line"}`, with or
//! without white space between them, or a JSON array of them.

use super::{TooManyRecords, join_lines};
use datapath::limits::MAX_RECORD_BYTES;
use datapath::receiver::accounting::RejectReason;
use domain::entity::hash_bytes;
use serde::de::IgnoredAny;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// An error code of the collector, with its text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HecCode {
    pub code: u8,
    pub text: &'static str,
}

pub const NO_DATA: HecCode = HecCode { code: 5, text: "No data" };
pub const INVALID_FORMAT: HecCode = HecCode { code: 6, text: "Invalid data format" };
const EVENT_REQUIRED: HecCode = HecCode { code: 12, text: "Event field is required" };

/// The size above which an envelope is not parsed. Escapes make a record at most six times as long.
const MAX_ENVELOPE_BYTES: usize = 6 * MAX_RECORD_BYTES;

/// The envelopes of a request that could not be read.
pub struct InvalidEnvelopes {
    pub counts: BTreeMap<RejectReason, u64>,
    /// The error code, number and cause of the first one.
    pub code: HecCode,
    pub number: usize,
    pub reason: String,
}

/// Converts concatenated event envelopes to JSON lines. An invalid one does not affect the others,
/// because shippers drop a whole batch that is refused.
pub fn to_lines(body: &[u8]) -> (Vec<u8>, Option<InvalidEnvelopes>) {
    let body = String::from_utf8_lossy(body);
    let mut rest = body.trim_start_matches('\u{feff}');
    let elements = rest.trim_start().strip_prefix('[');
    let is_array = elements.is_some_and(|text| text.trim_start().starts_with(['{', ']']));
    if is_array {
        rest = elements.unwrap_or(rest);
    }

    let mut lines = Vec::with_capacity(body.len());
    let mut invalid = None;

    for number in 0.. {
        rest = rest
            .trim_start_matches(|c: char| c.is_whitespace() || is_array && matches!(c, ',' | ']'));
        let mut events = serde_json::Deserializer::from_str(rest).into_iter::<IgnoredAny>();
        let Some(syntax) = events.next() else { break };
        // Invalid JSON has no end of its own, so reading resumes with the next line.
        let (text, following) = match syntax {
            Ok(_) if rest.starts_with('{') => rest.split_at(events.byte_offset()),
            _ => rest.split_once('\n').unwrap_or((rest, "")),
        };
        rest = following;

        match parse_envelope(text, syntax) {
            Ok(envelope) => {
                lines.extend(envelope.to_string().into_bytes());
                lines.push(b'\n');
            }
            Err(Rejection { kind, code, reason }) => {
                let first = InvalidEnvelopes { counts: BTreeMap::new(), code, number, reason };
                *invalid.get_or_insert(first).counts.entry(kind).or_default() += 1;
            }
        }
    }
    (lines, invalid)
}

/// The reason why one envelope is not read.
struct Rejection {
    kind: RejectReason,
    code: HecCode,
    reason: String,
}

/// Parses one envelope. `syntax` is the result of the scan that found its end.
fn parse_envelope(text: &str, syntax: serde_json::Result<IgnoredAny>) -> Result<Value, Rejection> {
    if text.len() > MAX_ENVELOPE_BYTES {
        let reason = parsers::Error::TooLong(text.len() as u64).to_string();
        return Err(Rejection { kind: RejectReason::Oversized, code: INVALID_FORMAT, reason });
    }

    let malformed = |code, reason| Rejection { kind: RejectReason::Malformed, code, reason };
    let parsed = syntax.and_then(|_| serde_json::from_str::<Map<String, Value>>(text));
    let mut envelope = parsed.map_err(|error| {
        malformed(INVALID_FORMAT, format!("not a JSON object: {:.100}", error.to_string()))
    })?;
    if !envelope.contains_key("event") {
        return Err(malformed(EVENT_REQUIRED, "the object has no `event` member".to_owned()));
    }

    // The decoder recognizes the envelope by this member.
    envelope.entry("sourcetype").or_insert_with(|| "".into());
    Ok(Value::Object(envelope))
}

/// Wraps each line of a raw body in an envelope that names its host.
pub fn with_host(body: &[u8], host: &str) -> Result<Vec<u8>, TooManyRecords> {
    let body = String::from_utf8_lossy(body);
    // Leave a body as it is if its lines depend on each other: JSON and XML may span lines, and `#`
    // starts the header of a table.
    if body.trim_start().starts_with(['{', '[', '<', '#']) && !is_syslog(&body) {
        return Ok(body.into_owned().into());
    }
    let lines = body.lines().filter(|line| !line.trim().is_empty());
    join_lines(lines.map(|line| json!({ "host": host, "_raw": line }).to_string()))
}

/// Returns whether `text` starts with a syslog priority such as `<34>`, as opposed to an XML tag.
fn is_syslog(text: &str) -> bool {
    text.strip_prefix('<').is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()))
}

/// The bits of an acknowledgement ID that tie it to its channel.
const CHECK_BITS: u32 = 16;

/// Returns the acknowledgement ID for a channel's request with this serial number.
///
/// An ID is issued only once its request is durable, so there is no state to look up: any node
/// confirms an ID whose check bits are right. It stays below 2^53, for JavaScript clients.
pub fn ack_id(channel: &str, serial: u64) -> u64 {
    let serial = serial % (1 << (53 - CHECK_BITS));
    let hash = hash_bytes(format!("{}/{serial}", channel.to_ascii_lowercase()).as_bytes());
    serial << CHECK_BITS | (hash % (1 << CHECK_BITS))
}

pub fn is_acknowledged(channel: &str, id: u64) -> bool {
    ack_id(channel, id >> CHECK_BITS) == id
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_cannot_multiply_a_body_without_bound() {
        assert_eq!(with_host(&b"a\n".repeat(200), &"h".repeat(1 << 20)), Err(TooManyRecords));
    }

    #[test]
    fn ack_id_is_confirmed_only_on_its_channel() {
        let id = ack_id("A1", u64::MAX);
        assert!(id < 1 << 53 && is_acknowledged("a1", id));
        assert!(!is_acknowledged("b2", id) && !is_acknowledged("a1", id - 1));
    }

    #[test]
    fn invalid_envelopes_do_not_affect_their_neighbours() {
        let body = b"{\"event\":1}{\"time\":2}\n{\"event\": \"cut\n{\"event\":\"\xff\"} ";
        let (lines, invalid) = to_lines(body);
        let invalid = invalid.unwrap();
        assert_eq!(String::from_utf8(lines).unwrap().lines().count(), 2);
        assert_eq!(invalid.counts, [(RejectReason::Malformed, 2)].into());
        assert_eq!((invalid.number, invalid.code), (1, EVENT_REQUIRED));
    }

    #[test]
    fn array_of_envelopes_is_a_batch() {
        let (expected, _) = to_lines(br#"{"event":"a"}{"event":[1]}"#);

        let (lines, invalid) = to_lines(b" [\n {\"event\":\"a\"},\n {\"event\":[1]}\n]\n");

        assert_eq!(lines, expected);
        assert!(invalid.is_none());
    }

    #[test]
    fn event_with_millions_of_values_is_refused_alone() {
        let body = format!(r#"{{"event":[{}0]}}{{"event":"next"}}"#, "0,".repeat(2_000_000));

        let (lines, invalid) = to_lines(body.as_bytes());

        assert!(lines.starts_with(br#"{"event":"next""#));
        assert_eq!(invalid.unwrap().counts, [(RejectReason::Oversized, 1)].into());
    }
}
