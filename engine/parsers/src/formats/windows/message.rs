//! Takes the fields of an event from its rendered message.
//!
//! Sysmon's messages use the field names in every language. Other messages must be in English. A
//! value may contain a line break and so imitate a field, which is why a message that has a field
//! twice yields none.

use super::layouts::Provider;
use crate::limits::MAX_JSON_MEMBERS;
use std::borrow::Cow;
use std::collections::BTreeSet;

type Values = Vec<(Cow<'static, str>, String)>;

/// Returns the fields that `message` reveals, which may be none.
pub(super) fn fields(message: &str, provider: Provider, event_id: u64) -> Values {
    let values = match (provider, event_id) {
        (Provider::Sysmon, _) => sysmon(message, event_id),
        (Provider::Security, _) => security(message, event_id),
        (Provider::PowerShell, 4104) => script_block(message).unwrap_or_default(),
        (Provider::ServiceControl, 7045) => service(message),
        _ => Vec::new(),
    };

    let names: BTreeSet<&str> = values.iter().map(|(name, _)| name.as_ref()).collect();
    let is_unambiguous = names.len() == values.len() && values.len() <= MAX_JSON_MEMBERS;
    if is_unambiguous { values } else { Vec::new() }
}

/// Parses a title followed by `Name: value` lines.
fn sysmon(message: &str, event_id: u64) -> Values {
    // A single letter before a colon is a drive, as in `C:\Windows`.
    let is_name = |name: &str| {
        name.len() > 1
            && name.starts_with(|c: char| c.is_ascii_uppercase())
            && name.bytes().all(|b| b.is_ascii_alphanumeric())
    };

    let mut values = Values::new();
    for line in message.lines().skip(1) {
        // A line such as `Note: x` must not cut off the rest of a command line.
        let in_command = values.last().is_some_and(|(name, _)| name.ends_with("CommandLine"));
        let is_known = |name| Provider::Sysmon.known_names(event_id).any(|known| known == name);
        let field = line.split_once(':');
        let field = field.filter(|(name, _)| is_name(name) && (!in_command || is_known(*name)));

        match (field, values.last_mut()) {
            (Some((name, value)), _) => values.push((name.to_owned().into(), value.trim().into())),
            (None, Some((_, value))) => value.extend(["\n", line]),
            (None, None) => {}
        }
    }
    values
}

/// Parses the message of a PowerShell script block: a title line, the script, its ID and its path.
fn script_block(message: &str) -> Option<Values> {
    let (_, rest) = message.strip_prefix("Creating Scriptblock text")?.split_once('\n')?;
    let (script, trailer) = rest.rsplit_once("\nScriptBlock ID: ")?;
    let (id, path) = trailer.split_once("\nPath:").unwrap_or((trailer, ""));
    let values = [("ScriptBlockText", script), ("ScriptBlockId", id), ("Path", path)];
    Some(values.map(|(name, value)| (name.into(), value.trim().into())).into())
}

/// Parses the `Label: value` lines that report an installed service.
fn service(message: &str) -> Values {
    let field = |line: &str| {
        let (label, value) = line.split_once(':')?;
        let name = match label {
            "Service Name" => "ServiceName",
            "Service File Name" => "ImagePath",
            "Service Type" => "ServiceType",
            "Service Start Type" => "StartType",
            "Service Account" => "AccountName",
            _ => return None,
        };
        Some((name.into(), value.trim().into()))
    };
    message.lines().filter_map(field).collect()
}

/// Parses `Label: value` lines, which are indented under headings.
///
/// Only events whose important fields appear verbatim are read. In others, Windows replaces the
/// codes that rules match with words.
fn security(message: &str, event_id: u64) -> Values {
    let is_verbatim = matches!(
        event_id,
        1102 | 4624 | 4625 | 4634 | 4647 | 4648 | 4672 | 4688 | 4689 | 4697 | 4720 | 4722..=4726
            | 4728 | 4729 | 4732 | 4733 | 4740 | 4756 | 4757 | 4767..=4771 | 4776 | 4798 | 4799
    );
    if !is_verbatim {
        return Values::new();
    }

    let mut values = Values::new();
    let mut heading = "";
    for line in message.lines() {
        let Some((label, value)) = line.split_once(':') else { continue };
        let value = value.trim();
        if value.is_empty() && !label.starts_with([' ', '\t']) {
            heading = label;
        } else if let Some(name) = security_name(heading, label.trim(), event_id) {
            values.push((name.into(), value.into()));
        }
    }
    values
}

/// Returns the field for a label. The heading tells whose account a label describes.
fn security_name(heading: &str, label: &str, event_id: u64) -> Option<&'static str> {
    // The index in the lists below.
    let part = match label {
        "Security ID" | "User ID" => 0,
        "Account Name" | "Group Name" | "Logon Account" => 1,
        "Account Domain" | "Group Domain" | "Domain Name" | "Supplied Realm Name" => 2,
        "Logon ID" => 3,
        _ => return detail_name(label, event_id),
    };

    // Logons, logoffs and process starts (4688) have other names for the target's fields.
    let is_logon = matches!(event_id, 4624 | 4625 | 4634 | 4647 | 4688);
    let names: &[&str] = match heading {
        // The subject of a logoff is the account that logs off.
        "Subject" | "Creator Subject" if !matches!(event_id, 4634 | 4647) => {
            &["SubjectUserSid", "SubjectUserName", "SubjectDomainName", "SubjectLogonId"]
        }
        "Member" => &["MemberSid", "MemberName"],
        _ if is_logon => &["TargetUserSid", "TargetUserName", "TargetDomainName", "TargetLogonId"],
        _ => &["TargetSid", "TargetUserName", "TargetDomainName"],
    };
    names.get(part).copied()
}

fn detail_name(label: &str, event_id: u64) -> Option<&'static str> {
    Some(match (label, event_id) {
        ("Logon Type", _) => "LogonType",
        ("Status" | "Failure Code" | "Result Code" | "Error Code" | "Exit Status", _) => "Status",
        ("Sub Status", _) => "SubStatus",
        ("Source Network Address" | "Client Address" | "Network Address", _) => "IpAddress",
        ("Source Port" | "Client Port" | "Port", _) => "IpPort",
        ("Workstation Name", _) => "WorkstationName",
        ("Source Workstation", _) => "Workstation",
        ("Logon Process", _) => "LogonProcessName",
        ("Authentication Package", 4776) => "PackageName",
        ("Authentication Package", _) => "AuthenticationPackageName",
        ("Package Name (NTLM only)", _) => "LmPackageName",
        ("Key Length", _) => "KeyLength",
        ("Target Server Name", _) => "TargetServerName",
        ("Process Name", 4798 | 4799) => "CallerProcessName",
        ("Process ID", 4798 | 4799) => "CallerProcessId",
        ("Process Name" | "Caller Process Name", _) => "ProcessName",
        ("Process ID" | "Caller Process ID" | "Creator Process ID", _) => "ProcessId",
        ("New Process ID", _) => "NewProcessId",
        ("New Process Name", _) => "NewProcessName",
        ("Creator Process Name", _) => "ParentProcessName",
        ("Process Command Line", _) => "CommandLine",
        ("Service Name", _) => "ServiceName",
        ("Service ID", _) => "ServiceSid",
        ("Service File Name", _) => "ServiceFileName",
        ("Ticket Options", _) => "TicketOptions",
        ("Ticket Encryption Type", _) => "TicketEncryptionType",
        ("Pre-Authentication Type", _) => "PreAuthType",
        ("SAM Account Name", _) => "SamAccountName",
        _ => return None,
    })
}
