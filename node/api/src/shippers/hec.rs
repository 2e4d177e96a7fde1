//! The bodies and responses of Splunk's HTTP Event Collector.

use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use serde_json::{Map, Value, json};

/// An error code of the collector, with its text.
pub type HecCode = (u8, &'static str);

pub const NO_DATA: HecCode = (5, "No data");
pub const INVALID_FORMAT: HecCode = (6, "Invalid data format");
const EVENT_REQUIRED: HecCode = (12, "Event field is required");

/// Returns an error response. Clients compare `text` literally, so the cause has its own member.
pub fn error((code, text): HecCode, event: Option<usize>, reason: Option<&str>) -> Response {
    let mut body = json!({ "text": text, "code": code });
    if let Some(event) = event {
        body["invalid-event-number"] = event.into();
    }
    if let Some(reason) = reason {
        body["reason"] = reason.into();
    }
    (StatusCode::BAD_REQUEST, Json(body)).into_response()
}

/// The envelopes of a request that could not be read.
pub struct InvalidEnvelopes {
    pub count: u64,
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
    let (mut lines, mut invalid) = (Vec::with_capacity(body.len()), None);
    for number in 0.. {
        rest = rest.trim_start();
        let mut events = serde_json::Deserializer::from_str(rest).into_iter::<Map<String, Value>>();
        let Some(event) = events.next() else { break };
        // Invalid JSON has no end of its own, so reading resumes with the next line.
        rest = match event {
            Ok(_) => &rest[events.byte_offset()..],
            Err(_) => rest.split_once('\n').map_or("", |(_, next)| next),
        };
        let (code, reason) = match event {
            Ok(mut event) if event.contains_key("event") => {
                // The decoder recognizes the envelope by this member.
                event.entry("sourcetype").or_insert_with(|| "".into());
                lines.extend(Value::Object(event).to_string().into_bytes());
                lines.push(b'\n');
                continue;
            }
            Ok(_) => (EVENT_REQUIRED, "the object has no `event` member".to_owned()),
            Err(error) => {
                (INVALID_FORMAT, format!("not a JSON object: {:.100}", error.to_string()))
            }
        };
        invalid.get_or_insert(InvalidEnvelopes { count: 0, code, number, reason }).count += 1;
    }
    (lines, invalid)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_envelopes_do_not_affect_their_neighbours() {
        let body = b"{\"event\":1}{\"time\":2}\n{\"event\": \"cut\n{\"event\":\"\xff\"} ";
        let (lines, invalid) = to_lines(body);
        let invalid = invalid.unwrap();
        assert_eq!(String::from_utf8(lines).unwrap().lines().count(), 2);
        assert_eq!((invalid.count, invalid.number, invalid.code), (2, 1, EVENT_REQUIRED));
    }
}
