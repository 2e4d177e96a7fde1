//! Names the data of events that were exported as a list of values, or only as a message.

use super::layouts::Provider;
use super::message;
use crate::error::Error;
use crate::json::{self, Fields, Json};
use std::borrow::Cow;

/// The members in which `Get-WinEvent`, `Get-EventLog`, Fluent Bit and XML have the values.
const LISTS: [&str; 4] = ["Properties", "ReplacementStrings", "StringInserts", "Data"];

/// Fields whose presence shows that the record has named data too.
const NAMED: [&str; 9] = [
    "TargetUserName",
    "SubjectUserName",
    "IpAddress",
    "UtcTime",
    "Image",
    "CommandLine",
    "ScriptBlockText",
    "ContextInfo",
    "ImagePath",
];

/// The text that `ConvertTo-Json` writes for a value beyond its `-Depth`.
const TOO_DEEP: &str = "System.Diagnostics.Eventing.Reader.EventProperty";

/// Names the values by their position, or else takes the fields from the message.
///
/// Fails if a Security or Sysmon event, or another event with a known layout, is left without
/// fields, because rules would silently miss it. `is_unnamed` means that the exporter never writes
/// names, even if the record has no list.
pub(super) fn name_values(
    flat: &mut Fields<'_>,
    provider: Provider,
    event_id: u64,
    is_unnamed: bool,
) -> Result<(), Error> {
    let list = LISTS.iter().find_map(|list| {
        flat.iter().position(|(name, value)| matches!(value, Json::List(_)) && name == list)
    });
    let has = |name: &str| json::has(flat, name);
    let lacks_names = match list.is_some() || is_unnamed {
        true => !NAMED.into_iter().any(has),
        false => has("Message") && lacks_fields(has, provider, event_id),
    };
    if !lacks_names {
        return Ok(());
    }
    let values: Vec<Json<'_>> = match list.map(|at| flat.remove(at).1) {
        Some(Json::List(items)) if items.iter().all(|item| item.as_str() != Some(TOO_DEEP)) => {
            items.into_iter().map(unwrap_value).collect()
        }
        _ => Vec::new(),
    };
    if let Some(names) = provider.field_names(event_id, values.len()) {
        let fields = names.into_iter().map(Cow::Borrowed).zip(values);
        flat.extend(fields.filter(|(_, value)| *value != Json::Null));
        return Ok(());
    }
    let text = json::get_str(flat, "Message").unwrap_or_default();
    let fields = message::fields(text, provider, event_id);
    let needs_names = match provider {
        // These events have no data, except 1102. A cleared log matters whoever cleared it.
        Provider::Security => !matches!(event_id, 1100 | 1102 | 1104 | 4608),
        Provider::Sysmon => true,
        Provider::PowerShell => provider.has_layout(event_id),
        Provider::ServiceControl | Provider::Other => false,
    };
    if fields.is_empty() && needs_names {
        return Err(Error::Unnamed(event_id));
    }
    flat.extend(fields.into_iter().map(|(name, value)| (name, Json::Text(value.into()))));
    if !values.is_empty() {
        flat.push(("Data".into(), Json::List(values)));
    }
    Ok(())
}

/// Returns whether a known event has none of its fields.
pub(super) fn lacks_fields(has: impl Fn(&str) -> bool, provider: Provider, event_id: u64) -> bool {
    // Shippers use `ProcessID` for the process that logged the event.
    let is_present = |name| name != "ProcessID" && has(name);
    !NAMED.into_iter().any(&has)
        && provider.has_layout(event_id)
        && !provider.known_names(event_id).any(is_present)
}

/// Unwraps `{"Value": …}`, which is nested twice around a SID.
fn unwrap_value(mut value: Json<'_>) -> Json<'_> {
    while let Json::Map(members) = &mut value
        && let Some(inner) = json::remove(members, "Value")
    {
        value = inner;
    }
    value
}
