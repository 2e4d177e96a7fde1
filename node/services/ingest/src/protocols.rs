//! Converts the request bodies of other products' ingest protocols to lines for the decoder.

pub mod bulk;
pub mod hec;
pub mod otlp;

/// Appends a message that holds whole records, and ends its last line.
pub(crate) fn push_payload(records: &mut Vec<u8>, payload: &[u8]) {
    records.extend_from_slice(payload);
    if !payload.ends_with(b"\n") {
        records.push(b'\n');
    }
}

/// The size limit for a body after its conversion, which can add much text to each short record.
const MAX_CONVERTED_BYTES: usize = 128 << 20;

/// A request that holds more records than a node converts at once.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("the request holds too many records or values: send smaller batches")]
pub struct TooManyRecords;

/// The arrays, objects and separators in one JSON document.
const MAX_JSON_PARTS: usize = 4_000_000;

/// Refuses a JSON document with so many values that its tree would take many times its size.
pub(crate) fn check_json(document: &[u8]) -> Result<(), TooManyRecords> {
    // Each part takes at least one byte.
    if document.len() <= MAX_JSON_PARTS {
        return Ok(());
    }

    let mut parts = 0;
    let mut is_in_string = false;
    let mut bytes = document.iter();
    while let Some(byte) = bytes.next() {
        match byte {
            b'\\' => _ = bytes.next(),
            b'"' => is_in_string = !is_in_string,
            b'[' | b'{' | b',' if !is_in_string => parts += 1,
            _ => {}
        }
        if parts > MAX_JSON_PARTS {
            return Err(TooManyRecords);
        }
    }
    Ok(())
}

/// The lines in one request. The largest body reaches it only if they average 16 bytes or less.
const MAX_LINES: usize = 4 << 20;

/// Refuses a body of tiny lines, which would take many seconds to reject one by one.
pub fn check_lines(body: &[u8]) -> Result<(), TooManyRecords> {
    let lines = memchr::memchr_iter(b'\n', body).count();
    if lines > MAX_LINES { Err(TooManyRecords) } else { Ok(()) }
}

/// Joins converted records to lines.
pub fn join_lines(records: impl Iterator<Item = String>) -> Result<Vec<u8>, TooManyRecords> {
    let mut lines = Vec::new();
    for record in records {
        if lines.len() + record.len() > MAX_CONVERTED_BYTES {
            return Err(TooManyRecords);
        }
        lines.extend_from_slice(record.as_bytes());
        lines.push(b'\n');
    }
    Ok(lines)
}
