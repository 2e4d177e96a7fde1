//! Checks that a document has the properties that the CACAO 2.0 playbook schema requires.
//!
//! The behaviour of the steps is not validated here.

use super::limits::MAX_PLAYBOOK_BYTES;
use serde_json::Value;

/// A required property: its name, a description of the expected value, and a check that also
/// receives the whole document.
type RequiredProperty = (&'static str, &'static str, fn(&Value, &Value) -> bool);

const TIME_FORMAT: &str = "a time in UTC such as \"2026-01-05T08:00:00.000Z\"";

/// The required properties of the OASIS schema `playbook.json`.
const REQUIRED: [RequiredProperty; 9] = [
    ("type", "\"playbook\"", |it, _| it == "playbook"),
    ("spec_version", "\"cacao-2.0\"", |it, _| it == "cacao-2.0"),
    ("id", "\"playbook--\" and a UUID", |it, _| is_identifier(it, "playbook")),
    ("name", "a text", |it, _| it.as_str().is_some_and(|name| !name.is_empty())),
    ("created_by", "\"identity--\" and a UUID", |it, _| is_identifier(it, "identity")),
    ("created", TIME_FORMAT, |it, _| is_time(it)),
    ("modified", TIME_FORMAT, |it, _| is_time(it)),
    ("workflow", "an object of steps, each under its type, \"--\" and a UUID", |it, _| {
        is_workflow(it)
    }),
    ("workflow_start", "the key of a start step in the workflow", |it, document| {
        is_identifier(it, "start") && document["workflow"].get(it.as_str().unwrap_or("")).is_some()
    }),
];

/// Validates a CACAO 2.0 playbook and returns its name.
///
/// # Errors
/// Returns a description of every missing or invalid property.
pub fn playbook_name(bytes: &[u8]) -> Result<String, String> {
    if bytes.len() > MAX_PLAYBOOK_BYTES {
        return Err(format!("a playbook has at most {MAX_PLAYBOOK_BYTES} bytes"));
    }
    let document: Value =
        serde_json::from_slice(bytes).map_err(|e| format!("a playbook is JSON: {e}"))?;
    let errors: Vec<String> = REQUIRED
        .iter()
        .filter_map(|(name, expected, is_valid)| match document.get(name) {
            None => Some(format!("{name:?} is missing")),
            Some(it) => (!is_valid(it, &document)).then(|| format!("{name:?} is not {expected}")),
        })
        .collect();
    match document["name"].as_str() {
        Some(name) if errors.is_empty() => Ok(name.to_owned()),
        _ => Err(format!("it is no CACAO 2.0 playbook: {}", errors.join("; "))),
    }
}

fn is_workflow(it: &Value) -> bool {
    it.as_object().is_some_and(|steps| {
        !steps.is_empty()
            && steps.iter().all(|(id, step)| {
                step["type"].as_str().is_some_and(|kind| is_identifier_text(id, kind))
            })
    })
}

fn is_identifier(it: &Value, kind: &str) -> bool {
    it.as_str().is_some_and(|id| is_identifier_text(id, kind))
}

/// Returns whether `id` has the form `KIND--UUID`.
fn is_identifier_text(id: &str, kind: &str) -> bool {
    let uuid = id.strip_prefix(kind).and_then(|rest| rest.strip_prefix("--")).unwrap_or("");
    uuid.split('-').map(str::len).eq([8, 4, 4, 4, 12])
        && uuid.bytes().all(|b| b == b'-' || b.is_ascii_hexdigit())
}

fn is_time(it: &Value) -> bool {
    it.as_str().is_some_and(|time| time.ends_with('Z') && time.parse::<jiff::Timestamp>().is_ok())
}
