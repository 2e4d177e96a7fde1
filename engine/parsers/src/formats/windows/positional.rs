//! Names the data of events that were exported as a list of values, or only as a message.
//!
//! Rules need `TargetUserName: ana`, but `Get-WinEvent` writes only
//! `"Properties": [{"Value": "S-1-5-18"}, {"Value": "ana"}]`. An event's *layout* lists the names
//! of its values in order. `flat` is the record's list of top-level fields.

use super::layouts::Provider;
use super::{event_id, message};
use crate::error::Error;
use crate::json::{self, Fields};
use domain::Text;
use domain::event::Value;

/// The members in which `Get-WinEvent`, `Get-EventLog`, Fluent Bit and XML have the values.
const LISTS: [&str; 4] = ["Properties", "ReplacementStrings", "StringInserts", "Data"];

/// The text that `ConvertTo-Json` writes for a value beyond its `-Depth`.
const TOO_DEEP: &str = "System.Diagnostics.Eventing.Reader.EventProperty";

/// Names the values by their position, or else takes the fields from the message.
///
/// Fails if a Security or Sysmon event, or another event with a known layout, is left without
/// fields, because rules would silently miss it. `is_unnamed` means that the exporter never writes
/// names, even if the record has no list.
pub(super) fn name_values(flat: &mut Fields, is_unnamed: bool) -> Result<(), Error> {
    if flat.iter().any(|(name, _)| is_named_data(name)) {
        return Ok(());
    }
    let may_hold_data =
        |(name, value): &(Text, Value)| matches!(value, Value::List(_)) || name == "Message";
    if !is_unnamed && !flat.iter().any(may_hold_data) {
        return Ok(());
    }

    let Some(event_id) = event_id(flat) else { return Ok(()) };
    let provider = Provider::from_fields(flat, event_id);

    let list = LISTS.iter().find_map(|list| {
        flat.iter().position(|(name, value)| matches!(value, Value::List(_)) && name == list)
    });
    // The third case is an export that has only the text which Event Viewer displays.
    let lacks_names = list.is_some()
        || is_unnamed
        || (json::has(flat, "Message") && lacks_fields(flat, provider, event_id));
    if !lacks_names {
        return Ok(());
    }

    let values = list.map(|at| take_values(flat, at)).unwrap_or_default();
    // The number of values identifies the version of the event, and so its layout.
    if let Some(names) = provider.field_names(event_id, values.len()) {
        let fields = names.into_iter().map(Text::const_new).zip(values);
        flat.extend(fields.filter(|(_, value)| *value != Value::Null));
        return Ok(());
    }

    // No layout fits, so the `Label: value` lines of the message are the last source of names.
    let text = json::get_str(flat, "Message").unwrap_or_default();
    let fields = message::fields(text, provider, event_id);
    if fields.is_empty() && needs_names(provider, event_id) {
        return Err(Error::Unnamed(event_id));
    }

    flat.extend(fields.into_iter().map(|(name, value)| (name.into(), Value::Text(value.into()))));
    // The values stay available as `Data`, where the event's XML has unnamed values.
    if !values.is_empty() {
        flat.push(("Data".into(), Value::List(values)));
    }
    Ok(())
}

/// Removes the list at this index and returns its values, or none if the exporter has lost any.
fn take_values(flat: &mut Fields, at: usize) -> Vec<Value> {
    let (_, Value::List(items)) = flat.remove(at) else { return Vec::new() };
    if items.iter().any(|item| item.as_str() == Some(TOO_DEEP)) {
        return Vec::new();
    }
    items.into_iter().map(unwrap_value).collect()
}

/// Returns whether an event is rejected if its values have no names.
fn needs_names(provider: Provider, event_id: u64) -> bool {
    match provider {
        // 1100 (logging stopped), 1104 (log full) and 4608 (startup) have no data. The data of 1102
        // (log cleared) says who cleared the log, but the event matters without it.
        Provider::Security => !matches!(event_id, 1100 | 1102 | 1104 | 4608),
        Provider::Sysmon => true,
        // Only module logging (4103) and script blocks (4104) have a layout.
        Provider::PowerShell => provider.has_layout(event_id),
        // These events are kept, with any values as `Data`.
        Provider::ServiceControl | Provider::Other => false,
    }
}

/// Returns whether `name` is a common data field of the known providers. One of them suffices to
/// show that the exporter has kept the names.
fn is_named_data(name: &str) -> bool {
    matches!(
        name,
        "TargetUserName"
            | "SubjectUserName"
            | "IpAddress"
            | "UtcTime"
            | "Image"
            | "CommandLine"
            | "ScriptBlockText"
            | "ContextInfo"
            | "ImagePath"
    )
}

/// Returns whether a known event has none of its fields.
fn lacks_fields(flat: &Fields, provider: Provider, event_id: u64) -> bool {
    // `ProcessID` is in the layout of the firewall events 5156 and 5157. Shippers also use that
    // name for the process that logged any event, so it is no sign of named data.
    let is_present = |name| name != "ProcessID" && json::has(flat, name);
    provider.has_layout(event_id) && !provider.known_names(event_id).any(is_present)
}

/// Unwraps the `{"Value": …}` that `Get-WinEvent` puts around each value. A security identifier is
/// itself such an object, so it is wrapped twice.
fn unwrap_value(mut value: Value) -> Value {
    while let Value::Map(members) = &mut value
        && let Some(inner) = json::remove(members, "Value")
    {
        value = inner;
    }
    value
}
