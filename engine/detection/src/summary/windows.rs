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
        ("system", 7009) => ("service start timed out", &[("service", "param2")]),
        ("system", 7040) => {
            ("start type changed", &[("service", "param1"), ("from", "param2"), ("to", "param3")])
        }
        ("system", 7045) => ("service installed", &[]),
        ("security", 4720) => ("account created", &[]),
        ("security", 4724) => ("password reset", &[]),
        ("security", 4728 | 4732) => ("group member added", &[]),
        ("security", 4741) => ("computer account created", &[]),
        ("security", 4742) => ("computer account changed", &[]),
        _ => return None,
    };
    Some(Description { action, fields })
}
