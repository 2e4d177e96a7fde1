//! Opaque pagination cursors.

use super::problem::Problem;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Encodes a list position as a cursor (hex-encoded JSON).
pub fn encode_cursor(position: &impl Serialize) -> String {
    formatting::hex(&serde_json::to_vec(position).unwrap_or_default())
}

pub fn decode_cursor<T: DeserializeOwned>(text: &str) -> Result<T, Problem> {
    let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).ok()?, 16).ok();
    let bytes: Option<Vec<u8>> = text.as_bytes().chunks(2).map(byte).collect();
    let decoded = bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok());
    let detail = "invalid cursor: pass the previous page's `next_cursor` unchanged";
    decoded.ok_or_else(|| Problem::bad_request(detail))
}
