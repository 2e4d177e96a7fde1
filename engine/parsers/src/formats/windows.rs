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
mod flat;
mod layouts;
mod message;
mod names;
mod positional;
mod record;
mod wazuh;
mod xml;

use crate::error::Error;
use crate::formats::wrapper::lookup;
pub(crate) use crate::frame::xml::starts_event as sniffs_xml;
use crate::json::{self, Fields, Json};
use crate::record::Parsed;
pub(crate) use flat::read as read_flat;
use layouts::Provider;
use record::Record;
use std::borrow::Cow;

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
    /// It has, and positions mean nothing because empty values are omitted.
    Named,
    /// It has not, even if the record has no list of values.
    Unnamed,
    Unknown,
}

pub(crate) fn claims(fields: &Fields<'_>) -> bool {
    shape(fields).is_some()
}

/// Recognizes a Windows event by its members, in one pass because other JSON comes here too.
fn shape(fields: &Fields<'_>) -> Option<Shape> {
    let (mut by_id, mut has_marker, mut has_log, mut has_time) = (None, false, false, false);
    let (mut has_strings, mut has_title) = (false, false);
    for (at, (name, value)) in fields.iter().enumerate() {
        let has = |member| value.member(member).is_some();
        match name.as_ref() {
            "Event" if matches!(value, Json::Map(_)) => {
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
            "ProviderName" => (has_marker, has_log) = (true, true),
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
    match by_id? {
        Shape::SnakeCase => (has_any(["channel", "log_name"])
            && has_any(["computer", "computer_name"]))
        .then_some(Shape::SnakeCase),
        Shape::Native if has_title && has_marker => Some(Shape::Hayabusa),
        Shape::Native if has_strings => Some(Shape::PowerShell),
        Shape::Native => has_marker.then_some(Shape::Native),
        Shape::EvtxECmd => (has_marker && has_time).then_some(Shape::EvtxECmd),
        shape => {
            (has_log && (has_time || has_marker && json::has(fields, "LogName"))).then_some(shape)
        }
    }
}

fn is_event_xml(text: &str) -> bool {
    sniffs_xml(text.as_bytes()) && text.contains("EventID")
}

fn chainsaw_event<'j, 'a>(document: &'j Json<'a>) -> Option<&'j Json<'a>> {
    let Json::Map(members) = document else { return None };
    lookup(members, "data.Event").filter(|event| event.member("System").is_some())
}

pub(crate) fn read_xml(record: &[u8]) -> Result<Parsed, Error> {
    read(xml::members(&xml::decode(record))?, 0)
}

/// Parses a JSON record. `utc_offset` applies to NXLog's `EventTime`, the only local time.
pub(crate) fn read(mut fields: Fields<'_>, utc_offset: i32) -> Result<Parsed, Error> {
    let shape = shape(&fields).ok_or(Error::Foreign("a Windows event"))?;
    let mut flat = Vec::with_capacity(fields.len() * 2);
    let mut naming = Naming::Unknown;
    match shape {
        Shape::Elastic | Shape::Wazuh => return read_shipped(fields, shape, flat),
        Shape::SnakeCase => {
            let naming = names::rename_snake_case(&mut fields);
            names::flatten_shipped(fields, &mut flat);
            return build_event(flat, naming, 0);
        }
        Shape::PowerShell => {
            names::rename_powershell(&mut fields);
            naming = Naming::Unnamed;
        }
        Shape::EvtxECmd => names::rename_evtxecmd(&mut fields),
        Shape::Hayabusa => naming = names::rename_hayabusa(&mut fields),
        Shape::Xml(at) => return read_xml(fields[at].1.as_str().unwrap_or_default().as_bytes()),
        Shape::Chainsaw => {
            let event = json::get(&fields, "document").and_then(chainsaw_event).cloned();
            fields = event.into_iter().map(|event| ("Event".into(), event)).collect();
        }
        Shape::Native => {}
    }
    for (name, value) in fields {
        match (name.as_ref(), value) {
            ("Event", Json::Map(parts)) => flatten_event(parts, &mut flat),
            ("EventData", Json::Text(text)) => match embedded_data(&text) {
                Ok(mut parts) => {
                    // EvtxECmd escapes the values twice and decodes them once.
                    if shape == Shape::EvtxECmd {
                        xml::unescape_all(&mut parts);
                    }
                    flatten_event(parts, &mut flat);
                }
                // The payload is all that EvtxECmd has, whereas Azure repeats it in columns.
                Err(error) if shape == Shape::EvtxECmd => return Err(error),
                Err(_) => flat.push((name, Json::Text(text))),
            },
            ("System" | "EventData" | "UserData", value @ (Json::Map(_) | Json::List(_))) => {
                flatten_event(vec![(name, value)], &mut flat);
            }
            (_, value) => flatten_system_field(name, value, &mut flat),
        }
    }
    build_event(flat, naming, utc_offset)
}

/// Parses a document of Winlogbeat, Elastic Agent or Wazuh.
fn read_shipped<'a>(
    mut fields: Fields<'a>,
    shape: Shape,
    mut flat: Fields<'a>,
) -> Result<Parsed, Error> {
    // The original, where it is preserved, has lost nothing to a module.
    if let Some(Json::Text(original)) = lookup(&fields, "event.original")
        && sniffs_xml(original.as_bytes())
        && let Ok(parsed) = read_xml(original.as_bytes())
    {
        return Ok(parsed);
    }
    let times = ["@timestamp", "timestamp"]
        .map(|name| json::remove(&mut fields, name).map(|time| (name.into(), time)));
    if shape == Shape::Elastic {
        ecs::flatten(fields, &mut flat);
    } else {
        let win =
            json::remove(&mut fields, "win").or_else(|| match json::remove(&mut fields, "data")? {
                Json::Map(mut data) => json::remove(&mut data, "win"),
                _ => None,
            });
        if let Some(Json::Map(parts)) = win {
            wazuh::flatten(parts, &mut flat);
        }
    }
    flat.extend(times.into_iter().flatten());
    build_event(flat, Naming::Named, 0)
}

/// Parses event data that an exporter stored as JSON or XML text, into the parts of an event.
fn embedded_data(text: &str) -> Result<Fields<'static>, Error> {
    let members = match text {
        "" => Vec::new(),
        _ if text.starts_with("<EventData") => xml::members(text)?,
        _ => owned_fields(json::parse(text)?),
    };
    let is_wrapped = json::has(&members, "EventData") || json::has(&members, "UserData");
    Ok(if is_wrapped { members } else { vec![("EventData".into(), Json::Map(members))] })
}

fn owned_fields(fields: Fields<'_>) -> Fields<'static> {
    let owned =
        |(name, value): (Cow<'_, str>, Json<'_>)| (name.into_owned().into(), value.into_owned());
    fields.into_iter().map(owned).collect()
}

fn event_id(flat: &Fields<'_>) -> Option<u64> {
    json::get(flat, "EventID")?.count().ok().flatten()
}

/// Builds an event from flat fields with the event log's names.
fn build_event(mut flat: Fields<'_>, naming: Naming, utc_offset: i32) -> Result<Parsed, Error> {
    names::restore_security_channel(&mut flat);
    if let Some(id) = event_id(&flat) {
        let provider = Provider::from_fields(&flat, id);
        if naming != Naming::Named {
            positional::name_values(&mut flat, provider, id, naming == Naming::Unnamed)?;
        }
        codes::normalize_unsigned(&mut flat, provider);
    }
    let mut record = Record::with_capacity(flat.len());
    flat.into_iter().for_each(|(name, value)| record.push(&name, value.into_value()));
    record.into_event(utc_offset)
}

fn flatten_event<'a>(parts: Fields<'a>, flat: &mut Fields<'a>) {
    for (part, value) in parts {
        match (part.as_ref(), value) {
            ("System", Json::Map(members)) => {
                for (name, value) in members {
                    flatten_system_field(name, value, flat);
                }
            }
            ("EventData", Json::Map(members)) => flatten_data(members, flat),
            ("EventData", values @ Json::List(_)) => {
                flatten_data(vec![("Data".into(), values)], flat)
            }
            // The fields are inside one object named after the event.
            ("UserData", Json::Map(members)) => {
                for (name, value) in members {
                    match value {
                        Json::Map(inner) => flatten_data(inner, flat),
                        value => flat.push((name, value)),
                    }
                }
            }
            (_, Json::Null) | ("#attributes", _) => {}
            (_, value) => flat.push((part, value)),
        }
    }
}

/// The keys under which exporters store an element's attributes.
const ATTRIBUTES: [&str; 2] = ["#attributes", "@attributes"];

/// Flattens a `System` element: its text goes under its own name, and its attributes under
/// `Element_Attribute`. The creation time becomes plain `SystemTime`.
fn flatten_system_field<'a>(name: Cow<'a, str>, value: Json<'a>, flat: &mut Fields<'a>) {
    let Json::Map(members) = value else {
        if is_provider(&name) && !json::has(flat, "Provider_Name") {
            flat.push((Cow::Borrowed("Provider_Name"), value.clone()));
        }
        if value != Json::Null && name != "Provider" {
            flat.push((name, value));
        }
        return;
    };
    // `evtx_dump --separate-json-attributes` stores attributes in a sibling member.
    let name = name.strip_suffix("_attributes").unwrap_or(&name).to_owned();
    for (inner, value) in members {
        match (inner.as_ref(), value) {
            (a, Json::Map(attributes)) if ATTRIBUTES.contains(&a) => {
                for (attribute, value) in attributes {
                    flat.push((attribute_name(&name, &attribute), value));
                }
            }
            ("#text" | "Value", value) => flat.push((name.clone().into(), value)),
            (_, value) => flat.push((attribute_name(&name, &inner), value)),
        }
    }
}

/// Returns whether exporters use `name` for `Provider_Name`.
fn is_provider(name: &str) -> bool {
    matches!(name, "Provider" | "ProviderName" | "SourceName" | "EventSourceName")
}

fn attribute_name<'a>(element: &str, attribute: &str) -> Cow<'a, str> {
    let attribute = attribute.trim_start_matches('@');
    match (element, attribute) {
        ("TimeCreated", "SystemTime") => Cow::Borrowed("SystemTime"),
        ("Security", "UserID") => Cow::Borrowed("Security_UserID"),
        _ => Cow::Owned(format!("{element}_{attribute}")),
    }
}

/// Flattens event data, unpacking the named values in `Data`.
fn flatten_data<'a>(members: Fields<'a>, flat: &mut Fields<'a>) {
    for (name, value) in members {
        match (name.as_ref(), value) {
            (a, _) if ATTRIBUTES.contains(&a) => {}
            ("Data", Json::List(items)) => {
                let mut unnamed = Vec::new();
                for item in items {
                    match named_data(item) {
                        Ok(field) => flat.push(field),
                        Err(value) => unnamed.push(value),
                    }
                }
                if !unnamed.is_empty() {
                    flat.push((name, Json::List(unnamed)));
                }
            }
            ("Data", Json::Map(inner)) if is_data_element(&inner) => {
                match named_data(Json::Map(inner)) {
                    Ok(field) => flat.push(field),
                    Err(value) => flat.push((name, value)),
                }
            }
            ("Data", Json::Map(inner)) => flatten_data(inner, flat),
            (_, Json::Null) => {}
            (_, value) => flat.push((name, value)),
        }
    }
}

/// Returns whether `members` are a single `Data` element, rather than fields by name.
fn is_data_element(members: &Fields<'_>) -> bool {
    let is_part = |key: &str| {
        matches!(key, "@Name" | "Name" | "#text" | "Value" | "content") || ATTRIBUTES.contains(&key)
    };
    members.iter().all(|(key, _)| is_part(key))
}

/// Converts `{"#attributes": {"Name": n}, "#text": v}` or `{"@Name": n, "#text": v}` to a field. An
/// unnamed value is returned as `Err`.
fn named_data(item: Json<'_>) -> Result<(Cow<'_, str>, Json<'_>), Json<'_>> {
    let Json::Map(members) = item else { return Err(item) };
    let mut name = None;
    let mut text = Json::cell("");
    for (key, value) in members {
        match (key.as_ref(), value) {
            ("@Name" | "Name", Json::Text(n)) => name = Some(n),
            ("#text" | "Value" | "content", value) => text = value,
            (a, Json::Map(attributes)) if ATTRIBUTES.contains(&a) => {
                name = attributes.into_iter().find_map(|(k, v)| match v {
                    Json::Text(n) if k == "Name" => Some(n),
                    _ => None,
                });
            }
            _ => {}
        }
    }
    name.map(|n| (n, text.clone())).ok_or(text)
}
