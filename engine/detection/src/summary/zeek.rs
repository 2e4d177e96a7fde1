//! Plain descriptions of the records in Zeek's logs of Windows protocols.

use super::{MAX_VALUE_CHARS, abbreviate};
use domain::Event;
use domain::event::Value;

/// Describes what a record shows, without its endpoints. Returns `None` for any other log.
pub(super) fn describe(event: &Event) -> Option<String> {
    let text = |name| event.extra(name)?.as_str().map(|text| abbreviate(text, MAX_VALUE_CHARS));
    let outcome = match event.extra("success") {
        Some(Value::Bool(true)) => "success".to_owned(),
        Some(Value::Bool(false)) => text("error_msg").unwrap_or_else(|| "failure".into()),
        _ => "attempt".to_owned(),
    };
    let account = event
        .user
        .as_deref()
        .map_or("an unknown account".into(), |name| abbreviate(name, MAX_VALUE_CHARS));

    Some(match event.origin.service.as_str() {
        "dce_rpc" => format!("remote call {} of {}", text("operation")?, text("endpoint")?),
        "smb_mapping" => format!("share {} connected", text("path")?),
        "smb_files" => {
            let action = text("action")?.trim_start_matches("SMB::").replace('_', " ");
            let share = text("path").map_or(String::new(), |path| format!(" on {path}"));
            format!("{} {}{share}", action.to_lowercase(), text("name")?)
        }
        "ntlm" => format!("NTLM logon as {account}: {outcome}"),
        "kerberos" if text("request_type")? == "AS" => {
            format!("Kerberos logon as {account}: {outcome}")
        }
        "kerberos" => format!("Kerberos ticket for {} as {account}: {outcome}", text("service")?),
        _ => return None,
    })
}
