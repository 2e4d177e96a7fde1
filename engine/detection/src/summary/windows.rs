//! Plain descriptions of Windows events that are common in the timeline of an intrusion.
//!
//! An EVTX record has an ID and data, but not the message that Event Viewer shows for it.

use domain::Event;
use domain::event::Value;

/// The meaning of one event ID in one log.
pub(super) struct Description {
    pub action: &'static str,
    /// The fields to show in place of the usual ones, each as its label and its name.
    pub fields: &'static [(&'static str, &'static str)],
}

/// Returns the description of a Windows event, if it is a known one.
pub(super) fn describe(event: &Event) -> Option<Description> {
    if event.origin.product != "windows" {
        return None;
    }
    let Some(Value::Int(id)) = event.extra("EventID") else { return None };

    let (action, fields): (_, &[_]) = match (event.origin.service.as_str(), id) {
        ("remotedesktopservices-rdpcorets", 131) => ("RDP connection", &[]),
        ("terminalservices-remoteconnectionmanager", 1149) => {
            ("RDP authentication", &[("account", "Param1"), ("from", "Param3")])
        }
        ("terminalservices-localsessionmanager", 21) => {
            ("session logon", &[("account", "User"), ("from", "Address")])
        }
        ("terminalservices-rdpclient", 1024 | 1102) => ("RDP connection", &[("to", "Value")]),
        ("winrm", 91) => ("WinRM shell opened", &[]),
        ("powershell-classic", 400) => ("PowerShell started", &[]),
        ("firewall-as", 2004 | 2005) => ("firewall rule set", &[("name", "RuleName")]),
        ("taskscheduler", 106) => ("task registered", &[]),
        ("windefend", 1116) => ("Defender found malware", &[]),
        ("windefend", 5001) => ("real-time protection disabled", &[]),
        ("wmi", 5861) => ("WMI subscription registered", &[]),
        ("system", 104) => ("log cleared", &[("by", "SubjectUserName")]),
        ("system", 7009) => ("service start timed out", &[("service", "param2")]),
        ("system", 7040) => {
            ("start type changed", &[("service", "param1"), ("from", "param2"), ("to", "param3")])
        }
        ("system", 7045) => ("service installed", &[]),
        ("sysmon", 3) | ("security", 5156) => ("connection", &[("by", "Image")]),
        ("sysmon", 7) => ("library loaded", &[("by", "Image"), ("file", "ImageLoaded")]),
        ("sysmon", 8) => ("thread started", &[("by", "SourceImage"), ("in", "TargetImage")]),
        ("sysmon", 10) => ("process opened", &[("by", "SourceImage"), ("target", "TargetImage")]),
        ("sysmon", 11 | 15 | 29) => ("file written", &[("by", "Image"), ("to", "TargetFilename")]),
        ("sysmon", 12) => ("registry key changed", &[]),
        ("sysmon", 13) => ("registry value set", &[]),
        ("sysmon", 17 | 18) => ("named pipe opened", &[("by", "Image"), ("name", "PipeName")]),
        ("sysmon", 22) => ("name looked up", &[("by", "Image"), ("name", "QueryName")]),
        ("powershell", 4104) => ("PowerShell script", &[]),
        ("security", 1102) => ("Security log cleared", &[("by", "SubjectUserName")]),
        ("security", 4656) => ("handle requested", &[("by", "ProcessName"), ("to", "ObjectName")]),
        ("security", 4697) => ("service installed", &[]),
        ("security", 4698) => ("task created", &[]),
        ("security", 4768) => ("Kerberos logon", &[("account", "TargetUserName")]),
        ("security", 4769) => (
            "Kerberos ticket requested",
            &[("account", "TargetUserName"), ("service", "ServiceName")],
        ),
        ("security", 4771) => ("Kerberos logon failed", &[("account", "TargetUserName")]),
        ("security", 4776) => (
            "NTLM password checked",
            &[("account", "TargetUserName"), ("from", "Workstation"), ("status", "Status")],
        ),
        ("security", 4720) => ("account created", &[]),
        ("security", 4722) => ("account enabled", &[]),
        ("security", 4724) => ("password reset", &[]),
        ("security", 4728 | 4732) => ("group member added", &[]),
        ("security", 4739) => ("domain policy changed", &[]),
        ("security", 4741) => ("computer account created", &[]),
        ("security", 4742) => ("computer account changed", &[]),
        ("security", 4798) => ("account's groups listed", &[]),
        _ => return None,
    };
    Some(Description { action, fields })
}

/// Returns the kind of a Windows logon, from its `LogonType`.
pub(super) fn logon_type(event: &Event) -> Option<&'static str> {
    let number = match event.extra("LogonType")? {
        Value::Int(number) => *number,
        other => other.as_str()?.parse().ok()?,
    };

    Some(match number {
        2 | 11 => "console",
        3 | 8 => "network",
        4 => "batch",
        5 => "service",
        7 => "unlock",
        9 => "run-as",
        10 => "Remote Desktop",
        _ => return None,
    })
}
