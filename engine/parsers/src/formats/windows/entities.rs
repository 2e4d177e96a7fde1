//! XML entities, in XML itself and in the values in which exporters leave them.

use crate::json::Fields;
use domain::event::Value;

/// Decodes the entities that an exporter left in the values of `fields`, at any depth.
pub(super) fn decode_all(fields: &mut Fields) {
    for (_, value) in fields {
        decode_value(value);
    }
}

fn decode_value(value: &mut Value) {
    match value {
        Value::Text(text) if text.contains('&') => *text = decode(text).into(),
        Value::List(items) => {
            for item in items {
                decode_value(item);
            }
        }
        Value::Map(members) => decode_all(members),
        _ => {}
    }
}

/// Replaces entities such as `&amp;` and `&#x41;`. An `&` that starts none is kept.
pub(super) fn decode(text: &str) -> String {
    let mut parts = text.split('&');
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let decoded = part.split_once(';').and_then(|(name, rest)| Some((resolve(name)?, rest)));
        let (letter, rest) = decoded.unwrap_or(('&', part));
        plain.push(letter);
        plain.push_str(rest);
    }
    plain
}

/// Returns the character for the text between `&` and `;`.
pub(super) fn resolve(name: &str) -> Option<char> {
    match name {
        "amp" => Some('&'),
        "lt" => Some('<'),
        "gt" => Some('>'),
        "quot" => Some('"'),
        "apos" => Some('\''),
        _ => char::from_u32(match name.strip_prefix("#x") {
            Some(digits) => u32::from_str_radix(digits, 16).ok()?,
            None => name.strip_prefix('#')?.parse().ok()?,
        }),
    }
}
