//! Writes hexadecimal codes as the event log does: `0x18`, not `0x00000018`, `0X18` or `24`. Rules
//! compare them as text.

use super::layouts::Provider;
use crate::value::ValueExt;
use domain::Text;
use domain::event::Value;

/// Returns the width in bits of a field that the event log shows in hexadecimal.
fn width(name: &str) -> Option<u32> {
    match name {
        "Status"
        | "SubStatus"
        | "FailureCode"
        | "TicketOptions"
        | "TicketEncryptionType"
        | "SessionKeyEncryptionType"
        | "PreAuthEncryptionType"
        | "AccessMask"
        | "ServiceType"
        | "GrantedAccess"
        | "OldUacValue"
        | "NewUacValue" => Some(32),
        "Keywords" | "HandleId" | "LogonID" => Some(64),
        _ => (name.ends_with("LogonId") || is_process_id(name)).then_some(64),
    }
}

fn is_process_id(name: &str) -> bool {
    matches!(name, "ProcessId" | "NewProcessId" | "CallerProcessId")
}

/// Returns whether a provider writes these fields in hexadecimal. Others use the same names for
/// decimal numbers.
const fn has_codes(provider: Provider) -> bool {
    matches!(provider, Provider::Security | Provider::Sysmon)
}

/// Normalizes the codes among `fields`.
pub(super) fn normalize(fields: &mut [(Text, Value)], provider: Provider, event_id: u64) {
    // Process IDs are decimal in Sysmon and in the events of the filtering platform.
    let has_hex_pids =
        provider == Provider::Security && !matches!(event_id, 5150..=5159 | 5440..=5450);

    for (name, value) in fields {
        let Some(bits) = width(name) else { continue };
        let code = match value {
            Value::Text(text)
                if has_codes(provider)
                    && let Some(code) = large_decimal(text) =>
            {
                Some(code)
            }
            Value::Text(text) => irregular_code(text),
            Value::Int(number) if has_codes(provider) && (has_hex_pids || !is_process_id(name)) => {
                // .NET reads an NTSTATUS as a negative 32-bit number.
                Some(*number as u64 & (u64::MAX >> (64 - bits)))
            }
            _ => None,
        };
        if let Some(code) = code {
            *value = Value::Text(format!("{code:#x}").into());
        }
    }
}

/// Parses an integer above `i64::MAX`, which a [`Value`] holds as text.
fn large_decimal(text: &str) -> Option<u64> {
    const MIN_DIGITS: usize = 19;

    if text.len() < MIN_DIGITS {
        return None;
    }
    text.parse().ok().filter(|code| i64::try_from(*code).is_err())
}

/// Parses a code that is padded or in upper case.
fn irregular_code(text: &str) -> Option<u64> {
    let [b'0', b'x' | b'X', digits @ ..] = text.as_bytes() else { return None };
    let is_irregular =
        matches!(digits, [b'0', _, ..]) || text.bytes().any(|b| b.is_ascii_uppercase());
    if is_irregular { u64::from_str_radix(&text[2..], 16).ok() } else { None }
}

/// Returns the `Keywords` of an audit result that an exporter wrote as a word.
pub(super) fn audit_keywords(words: &Value) -> Option<Value> {
    words.texts().iter().find_map(|word| match word.to_ascii_lowercase().as_str() {
        "audit success" => Some(Value::from("0x8020000000000000")),
        "audit failure" => Some(Value::from("0x8010000000000000")),
        _ => None,
    })
}
