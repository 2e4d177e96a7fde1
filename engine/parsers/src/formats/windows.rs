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
mod layouts;
mod message;
mod names;
mod positional;
mod wazuh;
mod xml;

use crate::error::Error;
use crate::formats::wrapper::lookup;
pub(crate) use crate::frame::xml::starts_event as sniffs_xml;
use crate::json::{self, Fields, Json};
use crate::record::{EventDraft, Parsed};
use domain::event::{AuthActivity, AuthOutcome, Authentication, Body};
use domain::{Host, Text};
use layouts::Provider;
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
    fields.into_iter().map(|(name, value)| (name.into_owned().into(), owned(value))).collect()
}

fn owned(value: Json<'_>) -> Json<'static> {
    match value {
        Json::Null => Json::Null,
        Json::Bool(flag) => Json::Bool(flag),
        Json::Int(n) => Json::Int(n),
        Json::Big(n) => Json::Big(n),
        Json::Float(n) => Json::Float(n),
        Json::Text(text) => Json::Text(text.into_owned().into()),
        Json::List(items) => Json::List(items.into_iter().map(owned).collect()),
        Json::Map(members) => Json::Map(owned_fields(members)),
    }
}

fn event_id(flat: &Fields<'_>) -> Option<u64> {
    json::get(flat, "EventID")?.count().ok().flatten()
}

/// Builds an event from flat fields with the event log's names.
fn build_event(mut flat: Fields<'_>, naming: Naming, utc_offset: i32) -> Result<Parsed, Error> {
    names::restore_security_channel(&mut flat);
    let event_id = event_id(&flat);
    if let Some(id) = event_id {
        if let Some((_, value)) = flat.iter_mut().find(|(name, _)| name == "EventID") {
            *value = Json::Int(id as i64);
        }
        let provider = Provider::from_fields(&flat, id);
        if naming != Naming::Named {
            positional::name_values(&mut flat, provider, id, naming == Naming::Unnamed)?;
        }
        codes::normalize(&mut flat, provider, id);
    }
    let mut draft = EventDraft::new(body(event_id, &flat));
    const TIMES: [&str; 6] =
        ["SystemTime", "TimeCreated", "@timestamp", "EventTime", "TimeGenerated", "timestamp"];
    for name in TIMES {
        if draft.time.is_none()
            && let Some(time) = json::remove(&mut flat, name)
        {
            draft.time = Some(time.time(if name == "EventTime" { utc_offset } else { 0 })?);
            draft.typed += 1;
        }
    }
    if let (None, Some(utc)) = (draft.time, json::get(&flat, "UtcTime")) {
        draft.time = Some(utc.time(0)?);
    }
    fill_user_and_endpoints(&mut draft, &flat)?;
    let service = service(&flat);
    draft.add_extras(flat);
    draft.finish("windows", &service)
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
        let provider =
            matches!(name.as_ref(), "Provider" | "ProviderName" | "SourceName" | "EventSourceName");
        if provider && !json::has(flat, "Provider_Name") {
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

/// Returns a field's text, unless it is empty or a placeholder.
fn text_field(flat: &Fields<'_>, name: &str) -> Option<Text> {
    json::get(flat, name).and_then(Json::text).filter(|t| !matches!(t.as_str(), "-" | "N/A"))
}

/// The domains of built-in local accounts such as `SYSTEM`. Treating them as one account across
/// machines would look like lateral movement.
const LOCAL_DOMAINS: [&str; 3] = ["NT AUTHORITY", "Window Manager", "Font Driver Host"];

fn fill_user_and_endpoints(draft: &mut EventDraft, flat: &Fields<'_>) -> Result<(), Error> {
    let logon = matches!(draft.body, Body::Authentication(_));
    let accounts: &[&str] = if logon {
        &["TargetUserName", "User"]
    } else {
        &["User", "SubjectUserName", "TargetUserName", "UserName"]
    };
    let domain = json::get_str(flat, "TargetDomainName").filter(|_| logon);
    if domain.is_none_or(|d| !LOCAL_DOMAINS.iter().any(|local| local.eq_ignore_ascii_case(d))) {
        draft.user = accounts.iter().find_map(|n| text_field(flat, n));
    }
    let host =
        |names: &[&str]| names.iter().find_map(|n| text_field(flat, n)).map(|t| Host::parse(&t));
    let port = |names: &[&str]| {
        let is_set = |value: &&Json<'_>| value.text().is_some_and(|t| t != "-");
        names.iter().find_map(|n| json::get(flat, n).filter(is_set)).map_or(Ok(None), Json::port)
    };
    draft.src_host = host(&["SourceIp", "IpAddress", "ClientAddress", "SourceAddress"]);
    if logon && draft.src_host.as_ref().is_some_and(Host::is_loopback) {
        // A local logon. The machine itself is set as the destination below.
        draft.src_host = None;
    }
    if draft.src_host.is_some() {
        draft.src_port = port(&["SourcePort", "IpPort"])?.filter(|p| *p != 0);
    } else if let Some(client) = text_field(flat, "ClientIP") {
        // Remote Desktop appends the port to the address.
        let (address, port) = client.rsplit_once(':').unwrap_or((&client, ""));
        draft.src_host = Some(Host::parse(address.trim_matches(['[', ']'])));
        draft.src_port = port.parse().ok();
    }
    draft.dst_host = host(&["DestinationIp", "DestAddress"]);
    if draft.dst_host.is_some() {
        draft.dst_port = port(&["DestinationPort", "DestPort"])?;
    } else {
        draft.dst_host = host(&["Computer", "ComputerName", "Hostname", "host.name"]);
    }
    draft.typed += u32::from(draft.user.is_some()) + u32::from(draft.dst_host.is_some());
    Ok(())
}

/// Returns an authentication body for Security log logons, logoffs and failed logons.
fn body(event_id: Option<u64>, flat: &Fields<'_>) -> Body {
    let security = json::get_str(flat, "Channel") == Some("Security");
    let (activity, outcome) = match event_id {
        Some(4624) if security => (AuthActivity::Logon, AuthOutcome::Success),
        Some(4625) if security => (AuthActivity::Logon, AuthOutcome::Failure),
        Some(4634 | 4647) if security => (AuthActivity::Logoff, AuthOutcome::Success),
        Some(4648) if security => (AuthActivity::Switch, AuthOutcome::Unknown),
        _ => return Body::Generic,
    };
    Body::Authentication(Box::new(Authentication {
        activity,
        outcome,
        service: Some("windows".into()),
        method: text_field(flat, "AuthenticationPackageName"),
        // NTSTATUS STATUS_NO_SUCH_USER
        invalid_user: ["Status", "SubStatus"]
            .iter()
            .any(|n| text_field(flat, n).is_some_and(|t| t.eq_ignore_ascii_case("0xc0000064"))),
        attempts: 1,
        ..Authentication::default()
    }))
}

/// Returns Sigma's service name for the channel, falling back to the provider.
fn service(flat: &Fields<'_>) -> Text {
    // These two have nearly all events.
    match json::get_str(flat, "Channel") {
        Some("Security") => return Text::const_new("security"),
        Some("Microsoft-Windows-Sysmon/Operational") => return Text::const_new("sysmon"),
        _ => {}
    }
    let channel = text_field(flat, "Channel").or_else(|| text_field(flat, "Provider_Name"));
    let lower = channel.unwrap_or_default().to_ascii_lowercase();
    let service = match lower.as_str() {
        "" => "unknown",
        "windows powershell" => "powershell-classic",
        "microsoft-windows-powershell/operational" | "powershellcore/operational" => "powershell",
        "microsoft-windows-windows defender/operational" => "windefend",
        "microsoft-windows-wmi-activity/operational" => "wmi",
        "microsoft-windows-codeintegrity/operational" => "codeintegrity-operational",
        "microsoft-windows-security-mitigations/kernel mode"
        | "microsoft-windows-security-mitigations/user mode" => "security-mitigations",
        "microsoft-windows-windows firewall with advanced security/firewall" => "firewall-as",
        "microsoft-windows-driverframeworks-usermode/operational" => "driver-framework",
        "microsoft-windows-printservice/admin" => "printservice-admin",
        "microsoft-windows-printservice/operational" => "printservice-operational",
        "microsoft-windows-smbclient/security" => "smbclient-security",
        "microsoft-windows-smbclient/connectivity" => "smbclient-connectivity",
        "microsoft-windows-smbserver/connectivity" => "smbserver-connectivity",
        "microsoft-windows-ldap-client/debug" => "ldap",
        "microsoft-windows-dns-client/operational" => "dns-client",
        "microsoft-windows-appxdeploymentserver/operational" => "appxdeployment-server",
        "microsoft-windows-security-auditing" => "security",
        // `Microsoft-Windows-Sysmon/Operational` becomes `sysmon`, and `DNS Server` `dns-server`.
        other => {
            let name = other.strip_prefix("microsoft-windows-").unwrap_or(other);
            return name.split('/').next().unwrap_or(name).replace(' ', "-").into();
        }
    };
    service.into()
}
