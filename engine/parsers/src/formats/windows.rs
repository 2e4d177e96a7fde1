//! Windows events as XML (see `xml`) or JSON. JSON may be flat with an `EventID`, or nested
//! as in EVTX exports (`{"Event": {"System": .., "EventData": ..}}`), whose data fields are lifted
//! to the top level.
//!
//! `extra` uses the field names of Sigma rules (`Image`, `CommandLine`, `Provider_Name`), so fields
//! that fill a typed slot, such as the account or address, also remain there. Channels map to
//! Sigma's service names. Logon records from the Security log become authentication events, and all
//! others are generic. The submodules undo the changes that shippers and exporters make.

mod codes;
mod ecs;
mod entities;
mod layouts;
mod message;
mod names;
mod nested;
mod positional;
mod record;
mod row;
mod wazuh;
mod xml;

use crate::error::Error;
use crate::formats::wrapper::lookup;
pub(crate) use crate::frame::xml::starts_event as sniffs_xml;
use crate::json::{self, Fields};
use crate::record::Parsed;
use crate::value::ValueExt;
use domain::Text;
use domain::event::Value;
use record::Record;
pub(crate) use row::read as read_row;

/// Sigma's name for the program that logged an event.
const PROVIDER: &str = "Provider_Name";

/// The ways in which a JSON record can represent an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shape {
    /// The event log's own names, flat or nested.
    Native,
    /// Winlogbeat and Elastic Agent.
    Elastic,
    Wazuh,
    /// `Get-WinEvent` and `Get-EventLog`.
    PowerShell,
    EvtxECmd,
    /// Splunk and Fluent Bit, with the event's XML in the member at this index.
    Xml(usize),
    /// A detection of Chainsaw, which contains the event.
    Chainsaw,
    /// Vector and Winlogbeat 6, which have the members of `winlog` at the top level.
    SnakeCase,
    Hayabusa,
}

/// Whether the data of a record has its field names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Naming {
    /// The data is named. Positions mean nothing, because empty values are omitted.
    Named,
    /// The exporter wrote no names, so they must come from a list of values or the message.
    Unnamed,
    /// The exporter may write either, so the record's fields decide.
    Unknown,
}

/// Returns whether a JSON record is a Windows event, which is how its format is detected.
pub(crate) fn claims(fields: &Fields) -> bool {
    shape(fields).is_some()
}

/// Recognizes a Windows event by its members, in one pass because other JSON comes here too.
fn shape(fields: &Fields) -> Option<Shape> {
    // The spelling of the event's ID suggests a shape, which other members must confirm.
    let mut by_id = None;
    // A marker is a member that names the channel, the provider or the computer.
    let mut has_marker = false;
    let mut has_log = false;
    let mut has_time = false;
    let mut has_strings = false;
    let mut has_title = false;

    for (at, (name, value)) in fields.iter().enumerate() {
        let has = |member| value.member(member).is_some();
        match name.as_str() {
            "Event" if matches!(value, Value::Map(_)) => {
                return has("System").then_some(Shape::Native);
            }
            // Velociraptor omits the `Event` object.
            "System" if has("EventID") => return Some(Shape::Native),
            "System" | "_raw" if value.as_str().is_some_and(is_event_xml) => {
                return Some(Shape::Xml(at));
            }
            "document" if chainsaw_event(value).is_some() => return Some(Shape::Chainsaw),
            "winlog" if has("event_id") || has("channel") => return Some(Shape::Elastic),
            "winlog.event_id" => return Some(Shape::Elastic),
            "win" if has("system") => return Some(Shape::Wazuh),
            "data" if value.member("win").is_some_and(|win| win.member("system").is_some()) => {
                return Some(Shape::Wazuh);
            }
            "EventID" => by_id = Some(Shape::Native),
            "EventId" if by_id != Some(Shape::Native) => by_id = Some(Shape::EvtxECmd),
            "Id" => by_id = by_id.or(Some(Shape::PowerShell)),
            "event_id" if value.count().is_ok() => by_id = by_id.or(Some(Shape::SnakeCase)),
            "LogName" => has_log = true,
            "ProviderName" => {
                has_marker = true;
                has_log = true;
            }
            "Channel" | "Provider_Name" | "Provider" | "SourceName" | "Computer" => {
                has_marker = true;
            }
            "TimeCreated" => has_time = true,
            "RuleTitle" => has_title = true,
            "ReplacementStrings" => has_strings = true,
            _ => {}
        }
    }

    let has_any = |names: [&str; 2]| names.iter().any(|name| json::has(fields, name));
    let shape = by_id?;
    let is_confirmed = match shape {
        // Hayabusa and `Get-EventLog` also write `EventID`, but have these members of their own.
        Shape::Native if has_title && has_marker => return Some(Shape::Hayabusa),
        Shape::Native if has_strings => return Some(Shape::PowerShell),
        Shape::Native => has_marker,
        Shape::SnakeCase => {
            has_any(["channel", "log_name"]) && has_any(["computer", "computer_name"])
        }
        Shape::EvtxECmd => has_marker && has_time,
        // Only PowerShell remains, whose `Id` is also common in other logs.
        _ => has_log && (has_time || (has_marker && json::has(fields, "LogName"))),
    };
    is_confirmed.then_some(shape)
}

fn is_event_xml(text: &str) -> bool {
    sniffs_xml(text.as_bytes()) && text.contains("EventID")
}

/// Returns the original event inside the `document` member of a detection by Chainsaw.
fn chainsaw_event(document: &Value) -> Option<&Value> {
    let Value::Map(members) = document else { return None };
    lookup(members, "data.Event").filter(|event| event.member("System").is_some())
}

pub(crate) fn read_xml(record: &[u8]) -> Result<Parsed, Error> {
    build_event(xml::event(&domain::text::decode(record))?, Naming::Unknown, 0)
}

/// Parses a record of an EVTX file, faster than [`read`] does. Returns `None` for other records.
pub(crate) fn read_nested(record: &[u8], utc_offset: i32) -> Option<Result<Parsed, Error>> {
    Some(build_event(nested::flatten(record)?, Naming::Unknown, utc_offset))
}

/// Parses a JSON record. `utc_offset` applies to NXLog's `EventTime`, the only local time.
pub(crate) fn read(mut fields: Fields, utc_offset: i32) -> Result<Parsed, Error> {
    let shape = shape(&fields).ok_or(Error::Foreign("a Windows event"))?;
    let mut naming = Naming::Unknown;
    match shape {
        Shape::Elastic | Shape::Wazuh => return read_shipped(fields, shape),
        Shape::SnakeCase => {
            let naming = names::rename_snake_case(&mut fields);
            let mut flat = room_for(&fields);
            names::flatten_shipped(fields, &mut flat);
            return build_event(flat, naming, 0);
        }
        Shape::PowerShell => {
            names::rename_powershell(&mut fields);
            naming = Naming::Unnamed;
        }
        Shape::EvtxECmd => names::rename_evtxecmd(&mut fields),
        Shape::Hayabusa => naming = names::rename_hayabusa(&mut fields),
        Shape::Xml(at) => {
            let (_, xml) = &fields[at];
            return read_xml(xml.as_str().unwrap_or_default().as_bytes());
        }
        Shape::Chainsaw => {
            let event = json::get(&fields, "document").and_then(chainsaw_event).cloned();
            fields = event.into_iter().map(|event| ("Event".into(), event)).collect();
        }
        Shape::Native => {}
    }
    build_event(flatten_native(fields, shape)?, naming, utc_offset)
}

/// Flattens a record that has the event log's own names.
fn flatten_native(mut fields: Fields, shape: Shape) -> Result<Fields, Error> {
    let needs_work = |(name, value): &(Text, Value)| {
        matches!(value, Value::Map(_) | Value::List(_) | Value::Null)
            || matches!(name.as_str(), "EventData" | "Provider")
    };
    // Most exports are flat already, and keep their list.
    if !fields.iter().any(needs_work) {
        add_provider(&mut fields);
        return Ok(fields);
    }

    let mut flat = room_for(&fields);
    for (name, value) in fields {
        flatten_native_field(name, value, shape, &mut flat)?;
    }
    Ok(flat)
}

fn flatten_native_field(
    name: Text,
    value: Value,
    shape: Shape,
    flat: &mut Fields,
) -> Result<(), Error> {
    match (name.as_str(), value) {
        ("Event", Value::Map(parts)) => flatten_event(parts, flat),
        ("EventData", Value::Text(text)) => match embedded_data(&text) {
            Ok(mut parts) => {
                // EvtxECmd escapes the values twice and decodes them once.
                if shape == Shape::EvtxECmd {
                    entities::decode_all(&mut parts);
                }
                flatten_event(parts, flat);
            }
            // The payload is all that EvtxECmd has, whereas Azure repeats it in columns.
            Err(error) if shape == Shape::EvtxECmd => return Err(error),
            Err(_) => flat.push((name, Value::Text(text))),
        },
        ("System" | "EventData" | "UserData", value @ (Value::Map(_) | Value::List(_))) => {
            flatten_part(name, value, flat);
        }
        (_, value) => flatten_system_field(name, value, flat),
    }
    Ok(())
}

/// Copies the first field that names the provider to [`PROVIDER`], unless it has that name.
fn add_provider(fields: &mut Fields) {
    let Some(at) = fields.iter().position(|(name, _)| name == PROVIDER || is_provider(name)) else {
        return;
    };
    let (name, provider) = &fields[at];
    if name != PROVIDER {
        fields.insert(at, (Text::const_new(PROVIDER), provider.clone()));
    }
}

/// Returns an empty list with room for the flattened `fields` and for [`PROVIDER`].
fn room_for(fields: &Fields) -> Fields {
    fn count(fields: &Fields) -> usize {
        let leaves =
            |value: &Value| if let Value::Map(members) = value { count(members) } else { 1 };
        fields.iter().map(|(_, value)| leaves(value)).sum()
    }

    Fields::with_capacity(count(fields) + 1)
}

/// Parses a document of Winlogbeat, Elastic Agent or Wazuh.
fn read_shipped(mut fields: Fields, shape: Shape) -> Result<Parsed, Error> {
    // Prefer the original XML if it is preserved, because the shipper's modules move and drop
    // fields.
    if let Some(Value::Text(original)) = lookup(&fields, "event.original")
        && sniffs_xml(original.as_bytes())
        && let Ok(parsed) = read_xml(original.as_bytes())
    {
        return Ok(parsed);
    }

    // Flattening keeps only the event, so the shipper's times are set aside as a fallback.
    let mut flat = room_for(&fields);
    let times = ["@timestamp", "timestamp"]
        .map(|name| json::remove(&mut fields, name).map(|time| (name.into(), time)));
    if shape == Shape::Elastic {
        ecs::flatten(fields, &mut flat);
    } else if let Some(Value::Map(parts)) = take_wazuh_event(&mut fields) {
        wazuh::flatten(parts, &mut flat);
    }
    flat.extend(times.into_iter().flatten());
    build_event(flat, Naming::Named, 0)
}

/// Removes `win`, which is at the top level or inside `data`.
fn take_wazuh_event(fields: &mut Fields) -> Option<Value> {
    if let Some(event) = json::remove(fields, "win") {
        return Some(event);
    }
    let Value::Map(mut data) = json::remove(fields, "data")? else { return None };
    json::remove(&mut data, "win")
}

/// Parses event data that an exporter stored as JSON or XML text, into the parts of an event.
fn embedded_data(text: &str) -> Result<Fields, Error> {
    let members = match text {
        "" => Vec::new(),
        _ if text.starts_with("<EventData") => xml::event_data(text)?,
        _ => json::parse(text)?,
    };
    let is_wrapped = json::has(&members, "EventData") || json::has(&members, "UserData");
    Ok(if is_wrapped { members } else { vec![("EventData".into(), Value::Map(members))] })
}

fn event_id(flat: &Fields) -> Option<u64> {
    json::get(flat, "EventID")?.count().ok().flatten()
}

/// Builds an event from flat fields with the event log's names.
///
/// `utc_offset` is in seconds, and applies only to NXLog's `EventTime`. Callers for other exporters
/// pass 0.
fn build_event(mut flat: Fields, naming: Naming, utc_offset: i32) -> Result<Parsed, Error> {
    names::restore_security_channel(&mut flat);
    if naming != Naming::Named {
        positional::name_values(&mut flat, naming == Naming::Unnamed)?;
    }
    Record::new(flat).into_event(utc_offset)
}

/// Appends the fields in the parts of an `Event` element, such as `System`, to `flat`.
fn flatten_event(parts: Fields, flat: &mut Fields) {
    for (part, value) in parts {
        flatten_part(part, value, flat);
    }
}

fn flatten_part(part: Text, value: Value, flat: &mut Fields) {
    match (part.as_str(), value) {
        ("System", Value::Map(members)) => {
            for (name, value) in members {
                flatten_system_field(name, value, flat);
            }
        }
        ("EventData", Value::Map(members)) => flatten_data(members, flat),
        ("EventData", values @ Value::List(_)) => flatten_data_field("Data".into(), values, flat),
        // The fields are inside one object named after the event.
        ("UserData", Value::Map(members)) => {
            for (name, value) in members {
                match value {
                    Value::Map(inner) => flatten_data(inner, flat),
                    value => flat.push((name, value)),
                }
            }
        }
        (_, Value::Null) | ("#attributes", _) => {}
        (_, value) => flat.push((part, value)),
    }
}

/// The keys under which exporters store an element's attributes.
const ATTRIBUTES: [&str; 2] = ["#attributes", "@attributes"];

/// Flattens a `System` element: its text goes under its own name, and its attributes under
/// `Element_Attribute`. The creation time becomes plain `SystemTime`.
#[inline]
fn flatten_system_field(name: Text, value: Value, flat: &mut Fields) {
    let Value::Map(members) = value else {
        if is_provider(&name) && !json::has(flat, PROVIDER) {
            flat.push((Text::const_new(PROVIDER), value.clone()));
        }
        if !matches!(value, Value::Null) && name != "Provider" {
            flat.push((name, value));
        }
        return;
    };

    for (inner, value) in members {
        flatten_element_member(element_name(&name), &inner, value, flat);
    }
}

/// Returns the element that a member of `System` describes.
fn element_name(member: &str) -> &str {
    // `evtx_dump --separate-json-attributes` stores attributes in a sibling member.
    member.strip_suffix("_attributes").unwrap_or(member)
}

/// Flattens the member `inner` of the `System` element `name`.
fn flatten_element_member(name: &str, inner: &str, value: Value, flat: &mut Fields) {
    match (inner, value) {
        (key, Value::Map(attributes)) if ATTRIBUTES.contains(&key) => {
            for (attribute, value) in attributes {
                flat.push((attribute_name(name, &attribute), value));
            }
        }
        ("#text" | "Value", value) => flat.push((name.into(), value)),
        (_, value) => flat.push((attribute_name(name, inner), value)),
    }
}

/// Returns whether exporters use `name` for [`PROVIDER`].
fn is_provider(name: &str) -> bool {
    matches!(name, "Provider" | "ProviderName" | "SourceName" | "EventSourceName")
}

fn attribute_name(element: &str, attribute: &str) -> Text {
    match (element, attribute.trim_start_matches('@')) {
        ("TimeCreated", "SystemTime") => Text::const_new("SystemTime"),
        // Most events have these, and joining their names would allocate.
        ("Provider", "Name") => Text::const_new(PROVIDER),
        ("Provider", "Guid") => Text::const_new("Provider_Guid"),
        ("Provider", "EventSourceName") => Text::const_new("Provider_EventSourceName"),
        ("EventID", "Qualifiers") => Text::const_new("EventID_Qualifiers"),
        ("Correlation", "ActivityID") => Text::const_new("Correlation_ActivityID"),
        ("Execution", "ProcessID") => Text::const_new("Execution_ProcessID"),
        ("Execution", "ThreadID") => Text::const_new("Execution_ThreadID"),
        ("Security", "UserID") => Text::const_new("Security_UserID"),
        (element, attribute) => [element, "_", attribute].concat().into(),
    }
}

/// Flattens event data, unpacking the named values in `Data`.
fn flatten_data(members: Fields, flat: &mut Fields) {
    for (name, value) in members {
        flatten_data_field(name, value, flat);
    }
}

fn flatten_data_field(name: Text, value: Value, flat: &mut Fields) {
    match (name.as_str(), value) {
        (key, _) if ATTRIBUTES.contains(&key) => {}
        ("Data", Value::List(items)) => {
            let mut unnamed = Vec::new();
            for item in items {
                match named_data(item) {
                    Ok(field) => flat.push(field),
                    Err(value) => unnamed.push(value),
                }
            }
            if !unnamed.is_empty() {
                flat.push((name, Value::List(unnamed)));
            }
        }
        ("Data", Value::Map(inner)) if is_data_element(&inner) => {
            match named_data(Value::Map(inner)) {
                Ok(field) => flat.push(field),
                Err(value) => flat.push((name, value)),
            }
        }
        ("Data", Value::Map(inner)) => flatten_data(inner, flat),
        (_, Value::Null) => {}
        (_, value) => flat.push((name, value)),
    }
}

/// Returns whether `members` are a single `Data` element, rather than fields by name.
fn is_data_element(members: &Fields) -> bool {
    let is_part = |key: &str| {
        matches!(key, "@Name" | "Name" | "#text" | "Value" | "content") || ATTRIBUTES.contains(&key)
    };
    members.iter().all(|(key, _)| is_part(key))
}

/// Converts `{"#attributes": {"Name": n}, "#text": v}` or `{"@Name": n, "#text": v}` to a field. An
/// unnamed value is returned as `Err`.
fn named_data(item: Value) -> Result<(Text, Value), Value> {
    let Value::Map(members) = item else { return Err(item) };
    let mut name = None;
    let mut text = Value::from("");
    for (key, value) in members {
        match (key.as_str(), value) {
            ("@Name" | "Name", Value::Text(own)) => name = Some(own),
            ("#text" | "Value" | "content", value) => text = value,
            (key, Value::Map(attributes)) if ATTRIBUTES.contains(&key) => {
                name = attributes.into_iter().find_map(|(attribute, value)| match value {
                    Value::Text(own) if attribute == "Name" => Some(own),
                    _ => None,
                });
            }
            _ => {}
        }
    }

    match name {
        Some(name) => Ok((name.into_text(), text)),
        None => Err(text),
    }
}
