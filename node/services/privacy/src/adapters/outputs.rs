//! Masks erased names in the files to which a node writes findings for other programs.
//!
//! A line is overwritten in place and keeps its length. The node can therefore go on appending, and
//! a shipper that follows the file neither loses its position nor reads the file again.

use crate::times::parse_time;
use domain::Timestamp;
use erasure::{Erasures, UNDATED};
use host::files::{Error, io_error};
use platform::disk::{self, FileChange};
use serde_json::Value;
use std::fs::File;
use std::io::{self, BufRead as _, BufReader};
use std::os::unix::fs::FileExt as _;
use std::path::Path;

/// The keys of CEF and LEEF that hold a finding's time in milliseconds.
const TIME_KEYS: [&str; 2] = ["start=", "devTime="];

/// Masks the covered lines of a file. A pipe, a device or a missing file holds none.
pub(crate) fn mask(path: &Path, erasures: &Erasures) -> Result<(), Error> {
    if !path.is_file() {
        return Ok(());
    }
    let file = File::options().read(true).write(true).open(path);
    file.and_then(|file| mask_lines(&file, erasures)).map_err(io_error(path))
}

fn mask_lines(file: &File, erasures: &Erasures) -> io::Result<()> {
    let mut offset = 0;
    for line in BufReader::new(file).split(b'\n') {
        let line = line?;
        let end = offset + line.len() as u64;
        if let Some(masked) = str::from_utf8(&line).ok().and_then(|line| masked(line, erasures)) {
            // Masking never lengthens a line, and JSON allows spaces at its end.
            let mut bytes = masked.into_bytes();
            bytes.resize(line.len(), b' ');
            disk::before_change(file, FileChange::Overwrite(offset..end))?;
            file.write_all_at(&bytes, offset)?;
        }
        offset = end + 1;
    }
    disk::sync_data(file)
}

/// Returns a line of any output format without the erased names, if it is covered.
fn masked(line: &str, erasures: &Erasures) -> Option<String> {
    let Ok(json) = serde_json::from_str::<Value>(line) else {
        // Spaces at the end would become a part of the last value, so a mask grows instead.
        let masked = erasures.redact(line, time_of_text(line))?;
        return Some(masked.replacen('*', &"*".repeat(1 + line.len() - masked.len()), 1));
    };

    // The strings are masked one by one, because a name may follow an escape sequence.
    let time = time_of_json(&json);
    let mask = |text: String| erasures.redact(&text, time).unwrap_or(text);
    erasures.covers(texts(&json), time).then(|| map_texts(json, &mask).to_string())
}

/// Returns all strings and keys.
fn texts(value: &Value) -> Vec<&str> {
    match value {
        Value::String(text) => vec![text],
        Value::Array(items) => items.iter().flat_map(texts).collect(),
        Value::Object(fields) => {
            fields.keys().map(String::as_str).chain(fields.values().flat_map(texts)).collect()
        }
        _ => Vec::new(),
    }
}

/// Applies `edit` to all strings and keys.
fn map_texts(value: Value, edit: &impl Fn(String) -> String) -> Value {
    match value {
        Value::String(text) => edit(text).into(),
        Value::Array(items) => items.into_iter().map(|item| map_texts(item, edit)).collect(),
        Value::Object(fields) => {
            fields.into_iter().map(|(key, field)| (edit(key), map_texts(field, edit))).collect()
        }
        other => other,
    }
}

/// Returns the start of a finding in OCSF or ECS.
fn time_of_json(json: &Value) -> Timestamp {
    let in_ecs = || json["event"]["start"].as_str().map(parse_time);
    json["start_time"].as_i64().map(from_millis).or_else(in_ecs).unwrap_or(UNDATED)
}

/// Returns the time of a finding in CEF or LEEF. Log text may imitate a key, so the earliest
/// counts.
fn time_of_text(line: &str) -> Timestamp {
    let fields = line.split([' ', '^', '|']);
    let values =
        fields.filter_map(|field| TIME_KEYS.iter().find_map(|key| field.strip_prefix(key)));
    values.filter_map(|millis| millis.parse().ok()).min().map_or(UNDATED, from_millis)
}

fn from_millis(millis: i64) -> Timestamp {
    Timestamp::from_micros(millis.saturating_mul(1_000))
}
