//! Maps the field names of Winlogbeat, Wazuh and PowerShell to those of the Windows event log.

use super::flatten_data;
use crate::json::{self, Fields, Json};
use std::borrow::Cow;

/// The names of system fields, as shipped and as in the event log.
const SYSTEM: [(&str, &str); 13] = [
    ("event_id", "EventID"),
    ("eventID", "EventID"),
    ("channel", "Channel"),
    ("provider_name", "Provider_Name"),
    ("providerName", "Provider_Name"),
    ("computer_name", "Computer"),
    ("computer", "Computer"),
    ("record_id", "EventRecordID"),
    ("eventRecordID", "EventRecordID"),
    ("systemTime", "SystemTime"),
    ("opcode", "Opcode"),
    ("task", "Task"),
    ("level", "Level"),
];

/// Flattens Winlogbeat's `winlog` or Wazuh's `win` object.
///
/// System fields are at the top level or in `system`. Data fields are in `event_data`, `user_data`
/// or `eventdata`. Wazuh lowercases the first letter of every name.
pub(super) fn normalize_shipped<'a>(parts: Fields<'a>, flat: &mut Fields<'a>) {
    for (name, value) in parts {
        match (name.as_ref(), value) {
            ("system", Json::Map(members)) => normalize_shipped(members, flat),
            ("event_data" | "user_data", Json::Map(members)) => flatten_data(members, flat),
            ("eventdata", Json::Map(members)) => {
                let named = members.into_iter().map(|(name, value)| (capitalize(name), value));
                flatten_data(named.collect(), flat);
            }
            (shipped, value) => {
                let known = SYSTEM.iter().find(|(from, _)| *from == shipped);
                flat.push((known.map_or(name, |(_, to)| Cow::Borrowed(*to)), value));
            }
        }
    }
}

fn capitalize(name: Cow<'_, str>) -> Cow<'_, str> {
    let mut letters = name.chars();
    match letters.next() {
        Some(first) if first.is_ascii_lowercase() => {
            Cow::Owned(format!("{}{}", first.to_ascii_uppercase(), letters.as_str()))
        }
        _ => name,
    }
}

/// The ordered data field names of a logon (4624) and a failed logon (4625), because PowerShell's
/// `Properties` are unnamed.
fn property_names(event_id: u64) -> Option<impl Iterator<Item = &'static str>> {
    const SUBJECT: [&str; 4] =
        ["SubjectUserSid", "SubjectUserName", "SubjectDomainName", "SubjectLogonId"];
    const TARGET: [&str; 3] = ["TargetUserSid", "TargetUserName", "TargetDomainName"];
    const LOGON: [&str; 4] =
        ["LogonType", "LogonProcessName", "AuthenticationPackageName", "WorkstationName"];
    const PACKAGE: [&str; 3] = ["TransmittedServices", "LmPackageName", "KeyLength"];
    const ORIGIN: [&str; 4] = ["ProcessId", "ProcessName", "IpAddress", "IpPort"];
    let (result, guid): (&[&str], &[&str]) = match event_id {
        4624 => (&["TargetLogonId"], &["LogonGuid"]),
        4625 => (&["Status", "FailureReason", "SubStatus"], &[]),
        _ => return None,
    };
    let groups: [&[&str]; 7] = [&SUBJECT, &TARGET, result, &LOGON, guid, &PACKAGE, &ORIGIN];
    Some(groups.into_iter().flatten().copied())
}

/// Normalizes the output of `Get-WinEvent | ConvertTo-Json`, which has `Id`, `LogName`,
/// `MachineName`, and `Properties` as a list of objects with a `Value`.
pub(super) fn normalize_powershell(flat: &mut Fields<'_>) {
    if json::has(flat, "EventID") || !json::has(flat, "LogName") {
        return;
    }
    for (name, _) in flat.iter_mut() {
        match name.as_ref() {
            "Id" => *name = Cow::Borrowed("EventID"),
            "LogName" => *name = Cow::Borrowed("Channel"),
            "MachineName" => *name = Cow::Borrowed("Computer"),
            _ => {}
        }
    }
    let id = json::get(flat, "EventID").and_then(|id| id.count().ok().flatten());
    if let Some(names) = id.and_then(property_names)
        && let Some(Json::List(values)) = json::remove(flat, "Properties")
    {
        let value = |value| match value {
            Json::Map(mut members) => json::remove(&mut members, "Value"),
            plain => Some(plain),
        };
        flat.extend(names.zip(values).filter_map(|(n, v)| Some((Cow::Borrowed(n), value(v)?))));
    }
}
