//! Windows events as XML lines (see `xml`) or JSON. JSON may be flat with an `EventID`, or nested
//! as in EVTX exports (`{"Event": {"System": .., "EventData": ..}}`), whose data fields are lifted
//! to the top level.
//!
//! `extra` uses the field names of Sigma rules (`Image`, `CommandLine`, `Provider_Name`), so fields
//! that fill a typed slot, such as the account or address, also remain there. Channels map to
//! Sigma's service names. Logon records from the Security log become authentication events, and all
//! others are generic. The field names used by shippers and PowerShell are in `names`.

mod names;
mod xml;

use crate::error::Error;
use crate::json::{self, Fields, Json};
use crate::record::{EventDraft, Parsed};
use domain::event::{AuthActivity, AuthOutcome, Authentication, Body};
use domain::{Host, Text};
use std::borrow::Cow;
pub(crate) use xml::sniff as sniffs_xml;

/// Returns whether `fields` are an `Event` object, or an event ID with a Windows-specific member.
pub(crate) fn claims(fields: &Fields<'_>) -> bool {
    if let Some(Json::Map(event)) = json::get(fields, "Event") {
        return json::has(event, "System");
    }
    // `Get-WinEvent | ConvertTo-Json`
    let powershell = ["Id", "LogName", "ProviderName"];
    if shipped_event(fields).is_some() || powershell.iter().all(|name| json::has(fields, name)) {
        return true;
    }
    let markers =
        ["Channel", "Provider_Name", "Provider", "ProviderName", "SourceName", "Computer"];
    json::has(fields, "EventID") && markers.iter().any(|m| json::has(fields, m))
}

/// Returns the event object inside a Winlogbeat, Elastic Agent or Wazuh document.
fn shipped_event<'f, 'a>(fields: &'f Fields<'a>) -> Option<&'f Fields<'a>> {
    let map = json::get_map;
    let winlog = map(fields, "winlog").filter(|w| json::has(w, "event_id"));
    let wazuh = || map(fields, "win").or_else(|| map(map(fields, "data")?, "win"));
    winlog.or_else(|| wazuh().filter(|w| json::has(w, "system")))
}

pub(crate) fn read_xml(record: &[u8]) -> Result<Parsed, Error> {
    let text = std::str::from_utf8(record).map_err(|e| Error::Utf8(e.valid_up_to()))?;
    read(xml::members(text)?)
}

pub(crate) fn read(fields: Fields<'_>) -> Result<Parsed, Error> {
    if !claims(&fields) {
        return Err(Error::Foreign("a Windows event"));
    }
    let mut flat = Vec::with_capacity(fields.len() * 2);
    if let Some(parts) = shipped_event(&fields) {
        names::normalize_shipped(parts.clone(), &mut flat);
        for name in ["@timestamp", "timestamp"] {
            flat.extend(json::get(&fields, name).map(|time| (name.into(), time.clone())));
        }
        return build_event(flat);
    }
    for (name, value) in fields {
        match (name.as_ref(), value) {
            ("Event", Json::Map(parts)) => flatten_event(parts, &mut flat),
            (_, value) => flatten_system_field(name, value, &mut flat),
        }
    }
    names::normalize_powershell(&mut flat);
    build_event(flat)
}

/// Builds an event from flat fields with the event log's names.
fn build_event(mut flat: Fields<'_>) -> Result<Parsed, Error> {
    let event_id = json::get(&flat, "EventID").and_then(|v| v.count().ok().flatten());
    if let (Some(id), Some((_, v))) = (event_id, flat.iter_mut().find(|(n, _)| n == "EventID")) {
        *v = Json::Int(id as i64);
    }
    let mut draft = EventDraft::new(body(event_id, &flat));
    const TIMES: [&str; 6] =
        ["SystemTime", "TimeCreated", "@timestamp", "EventTime", "TimeGenerated", "timestamp"];
    for name in TIMES {
        if draft.time.is_none()
            && let Some(time) = json::remove(&mut flat, name)
        {
            draft.time = Some(time.time(0)?);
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
        let provider = matches!(name.as_ref(), "Provider" | "ProviderName" | "SourceName");
        if provider && !json::has(flat, "Provider_Name") {
            flat.push((Cow::Borrowed("Provider_Name"), value.clone()));
        }
        if value != Json::Null && name != "Provider" {
            flat.push((name, value));
        }
        return;
    };
    if matches!(name.as_ref(), "EventData" | "UserData") {
        return flatten_data(members, flat);
    }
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

/// Flattens event data, unpacking `Data` lists of named values.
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
            (_, Json::Null) => {}
            (_, value) => flat.push((name, value)),
        }
    }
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
