//! The fast path for flat JSON, as NXLog and most SIEM exports write it. Each member goes straight
//! into the event, without a tree in between.

use super::record::{Key, Record};
use super::{is_provider, names, positional};
use crate::json::FlatObject;
use crate::limits::{MAX_JSON_MEMBERS, MAX_JSON_NAME_BYTES};
use crate::record::Parsed;
use domain::event::Value;

/// The most fields for which room is reserved. Commas inside values inflate the estimate.
const MAX_RESERVED_FIELDS: usize = 64;

/// Returns the same event as [`super::read`], or `None` if the record needs that function.
pub(crate) fn read(bytes: &[u8], utc_offset: i32) -> Option<Parsed> {
    let text = str::from_utf8(bytes).ok().filter(|text| text.len() <= MAX_JSON_NAME_BYTES)?;
    // One more than the members, for `Provider_Name`.
    let fields = (memchr::memchr_iter(b',', bytes).count() + 2).min(MAX_RESERVED_FIELDS);
    let (mut object, mut record) = (FlatObject::new(text), Record::with_capacity(fields));
    let (mut has_marker, mut has_message) = (false, false);
    for _ in 0..MAX_JSON_MEMBERS {
        let (name, value) = (object.name()?, object.field()?);
        match name {
            // These indicate another shape, or hold further fields as text.
            "System" | "_raw" | "winlog.event_id" | "RuleTitle" | "ReplacementStrings"
            | "EventData" => return None,
            "Channel" | "Provider_Name" | "Provider" | "ProviderName" | "SourceName"
            | "Computer" => has_marker = true,
            "Message" => has_message = true,
            _ => {}
        }
        if is_provider(name) && record.get(Key::ProviderName).is_none() {
            record.push("Provider_Name", value.clone());
        }
        if !matches!(value, Value::Null) && name != "Provider" {
            record.push(name, value);
        }
        if object.is_complete() {
            break;
        }
    }
    let id = record.event_id().filter(|_| has_marker && object.is_complete())?;
    let needs_repair = names::lacks_security_channel(
        record.get_str(Key::Channel),
        record.get_str(Key::ProviderName),
    ) || has_message
        && positional::lacks_fields(|it| record.has(it), record.provider(id), id);
    if needs_repair { None } else { record.into_event(utc_offset).ok() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::json;
    use proptest::prelude::*;

    const START: &str = r#""EventTime":"2026-01-05 08:00:01""#;

    /// The first value of each member is the usual one.
    const MEMBERS: [(&str, &[&str]); 16] = [
        ("EventID", &["4625", "1", r#""4624""#, "null", "-1", "4688.0", "18446744073709551615"]),
        ("Channel", &[r#""Security""#, r#""Microsoft-Windows-Sysmon/Operational""#, "null", "7"]),
        ("SourceName", &[r#""Microsoft-Windows-Security-Auditing""#, r#""other""#, "null"]),
        ("Provider", &[r#""Service Control Manager""#, r#"{"Name":"a"}"#]),
        ("Computer", &[r#""dc1""#, r#""-""#, r#""a\u00e4\/b""#, r#""\ud83d\ude00""#, r#""\x""#]),
        ("TargetUserName", &[r#""ana""#, r#""""#, "17", "true", "\"a\tb\"", r#""\u12""#]),
        ("IpAddress", &[r#""10.0.0.1""#, r#""::1""#]),
        ("IpPort", &[r#""445""#, "70000", r#""-""#, "007"]),
        ("Status", &[r#""0xC0000064""#, "-1073741724", r#""0x00000000000000000000000000000018""#]),
        ("Keywords", &["-9214364837600034816", "9232379236109516800"]),
        ("Message", &["MESSAGE", r#""Account Name:\tana""#]),
        ("Data", &[r#""a""#, r#"["a","b"]"#]),
        ("SystemTime", &["1767600000.5", r#""soon""#]),
        ("Computer", &[r#""LONG""#]),
        ("Id", &["3"]),
        ("note", &["1", r#"1,"RuleTitle":"a""#, r#"1,"EventData":"{\"a\":1}""#, r#"1,"#]),
    ];

    fn record(members: impl Iterator<Item = (&'static str, &'static str)>, gap: &str) -> String {
        let members = members.map(|(name, value)| format!(",{gap}\"{name}\":{gap}{value}"));
        let message = format!("\"{}\"", r"Account Name:\t\u20acana\r\n".repeat(12));
        let members = members.collect::<String>().replace("LONG", &"ä".repeat(200));
        format!("{{{START}{}}}", members.replace("MESSAGE", &message))
    }

    #[test]
    fn usual_record_takes_the_fast_path() {
        for gap in ["", " "] {
            let text = record(MEMBERS.iter().map(|(name, values)| (*name, values[0])), gap);
            assert!(read(text.as_bytes(), 0).is_some(), "{text}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(2_000))]

        #[test]
        fn fast_path_gives_the_event_of_the_full_parser(
            choices in prop::array::uniform16(prop::option::weighted(0.7, 0..16usize)),
            gap in " ?",
        ) {
            let members = MEMBERS.iter().zip(choices).filter_map(|((name, values), choice)| {
                Some((*name, *values.get(choice?).unwrap_or(&values[0])))
            });
            let text = record(members, &gap);
            if let Some(Parsed::Event(event, typed)) = read(text.as_bytes(), 3_600) {
                let full = super::super::read(json::parse(&text).unwrap(), 3_600);
                let Ok(Parsed::Event(expected, expected_typed)) = full else { panic!("{text}") };
                prop_assert_eq!(crate::weight(&event), crate::weight(&expected));
                prop_assert_eq!((event, typed), (expected, expected_typed));
            }
        }
    }
}
