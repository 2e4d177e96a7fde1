//! Displays the evidence that the control log stores with each rollout step.

use serde_json::{Map, Value};

/// The stored keys that need a label, in the order of display. Other keys follow as they are.
const LABELS: [(&str, &str); 17] = [
    ("why", "reason"),
    ("auto", "decided automatically"),
    ("self_test", "self-test"),
    ("by", "uploaded by"),
    ("rows", "events"),
    ("judged", "events"),
    ("both", "alerts in common"),
    ("new", "new alerts"),
    ("gone", "alerts no longer raised"),
    ("alarms", "alerts"),
    ("lacking", "events with missing scores"),
    ("lacked", "with the previous models"),
    ("micros", "µs per event"),
    ("took", "with the previous models"),
    ("batches", "batches"),
    ("late", "late batches"),
    ("classes", "event classes"),
];

/// Returns stored evidence as a line of text. It is a JSON object, or else an operator's reason or
/// a fixed phrase, which is replicated state and can only be reworded here.
pub fn describe_evidence(stored: &str) -> String {
    let Ok(mut fields) = serde_json::from_str::<Map<String, Value>>(stored) else {
        return match stored.strip_prefix("bundle ").and_then(|rest| rest.split_once(' ')) {
            Some((version, "took its place")) => format!("replaced by bundle {version}"),
            Some((version, "was taken back")) => format!("bundle {version} was rolled back"),
            _ => stored.to_owned(),
        };
    };

    let field = |label: &str, value: Value| match value {
        // Released bundles have this phrase in their origin, which their hash covers. It can
        // therefore only be reworded for display.
        Value::String(text) => format!("{label}: {}", text.replace("what was watched", "events")),
        Value::Bool(true) => label.to_owned(),
        other => format!("{label}: {other}"),
    };

    let mut parts = Vec::new();
    for (key, label) in LABELS {
        if let Some(value) = fields.remove(key) {
            parts.push(field(label, value));
        }
    }
    parts.extend(fields.into_iter().map(|(key, value)| field(&key, value)));
    parts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_fields_are_labelled_and_none_is_dropped() {
        let stored = r#"{"region":"eu","why":"scoring is slow","micros":90,"took":7,"auto":true}"#;
        let expected = "reason: scoring is slow, decided automatically, µs per event: 90, \
             with the previous models: 7, region: eu";
        assert_eq!(describe_evidence(stored), expected);
    }

    #[test]
    fn only_fixed_phrases_are_reworded() {
        assert_eq!(describe_evidence("bundle 3 took its place"), "replaced by bundle 3");
        assert_eq!(describe_evidence("bundle 3 was taken back"), "bundle 3 was rolled back");
        for reason in ["", "42", "bundle 3 is noisy", "the old one took its place"] {
            assert_eq!(describe_evidence(reason), reason);
        }
    }
}
