//! One-line event summaries.

mod windows;
mod zeek;

use domain::event::{
    ApiCall, AuthActivity, AuthOutcome, Authentication, Http, Process, Value, file_name,
};
use domain::{Body, Endpoint, Event, Text};

/// Descriptive fields of host logs, most informative first.
const SUMMARY_FIELDS: [&str; 32] = [
    "TargetObject",
    "Details",
    "TargetFilename",
    "ServiceName",
    "ImagePath",
    "ServiceFileName",
    "TaskName",
    "SourceImage",
    "TargetImage",
    "ImageLoaded",
    "PipeName",
    "QueryName",
    "ShareName",
    "RelativeTargetName",
    "ObjectName",
    "ObjectDN",
    "AttributeLDAPDisplayName",
    "AttributeValue",
    "MemberName",
    "MemberSid",
    "TargetUserName",
    "TargetSid",
    "ThreatName",
    "Path",
    "ScriptBlockText",
    "Payload",
    "HostApplication",
    "NewValue",
    "Value",
    "message",
    "exe",
    "acct",
];

/// Maximum number of such fields in a summary. More would obscure the first.
const MAX_SUMMARY_FIELDS: usize = 3;

/// Maximum number of characters per field.
const MAX_VALUE_CHARS: usize = 160;

/// Maximum number of characters of a command line.
const MAX_COMMAND_CHARS: usize = 400;

/// Summarizes an event in one line: source, target and action.
pub fn summarize(event: &Event) -> String {
    if let Some(process) = event.process() {
        return summarize_process(event, &process);
    }
    if let Some(call) = event.api_call() {
        return summarize_call(event, &call);
    }

    let action = summarize_action(event);
    match (&event.src, &event.dst) {
        (None, None) => action,
        // The destination is the host that wrote the record, not the target of a connection.
        (None, Some(own)) if event.is_host_activity() || own.port.is_none() => {
            format!("{}: {action}", own.host)
        }
        (None, Some(dst)) => format!("? -> {} {action}", format_endpoint(dst)),
        (Some(src), None) => format!("{}: {action}", format_endpoint(src)),
        (Some(src), Some(dst)) => {
            format!("{} -> {} {action}", format_endpoint(src), format_endpoint(dst))
        }
    }
}

fn format_endpoint(Endpoint { host, port }: &Endpoint) -> String {
    match port {
        None => host.to_string(),
        Some(port) => format!("{host}:{port}"),
    }
}

fn or_dash(text: &Option<Text>) -> &str {
    text.as_deref().unwrap_or("-")
}

/// Describes what happened, without the endpoints.
fn summarize_action(event: &Event) -> String {
    match &event.body {
        Body::Flow(flow) => format!(
            "{} {} {}, {} bytes out, {} in",
            flow.protocol.name(),
            or_dash(&flow.service),
            flow.state.name(),
            flow.sent().unwrap_or(0),
            flow.received().unwrap_or(0)
        ),
        Body::Http(http) => summarize_request(event, http),
        Body::Dns(dns) => format!(
            "query {} {}: {}",
            or_dash(&dns.qtype),
            or_dash(&dns.query),
            or_dash(&dns.rcode)
        ),
        Body::Tls(tls) => {
            tls.server_name.as_ref().map_or("TLS handshake".into(), |name| format!("TLS to {name}"))
        }
        Body::Authentication(auth) => summarize_logon(event, auth),
        Body::Finding(alert) => format!("alert: {}", alert.name),
        Body::File(file) => format!("file {} ({})", or_dash(&file.name), or_dash(&file.mime)),
        Body::Anomaly(anomaly) => format!("protocol anomaly: {}", anomaly.name),
        Body::Generic if event.is_host_activity() => summarize_host_record(event),
        Body::Generic if let Some(action) = describe_record(event) => action,
        Body::Generic => {
            let by = event.user.as_ref().map_or(String::new(), |user| format!(", by {user}"));
            summarize_host_record(event) + &by
        }
    }
}

/// Describes the generic records of network and web logs that rules report.
fn describe_record(event: &Event) -> Option<String> {
    if event.origin.product == "zeek" {
        return zeek::describe(event);
    }
    let text = |name| event.extra(name)?.as_str().map(|text| abbreviate(text, MAX_VALUE_CHARS));
    let data = text("waf_data").map_or(String::new(), |data| format!(": {data}"));
    Some(format!("ModSecurity rule {} on {}{data}", text("waf_rule")?, text("waf_path")?))
}

/// Returns whether the summary of an event says more than which log it is from.
/// If it does not, the caller quotes the event's data or raw record instead.
pub fn is_described(event: &Event) -> bool {
    !matches!(event.body, Body::Generic)
        || event.process().is_some()
        || event.api_call().is_some()
        || describe_record(event).is_some()
        || (event.origin.product == "windows" && summary_fields(event).next().is_some())
}

/// Summarizes a logon, or the command that sudo was asked to run.
fn summarize_logon(event: &Event, auth: &Authentication) -> String {
    if let Some(command) = event.extra("COMMAND").and_then(Value::as_str) {
        let user = event.user.as_deref().unwrap_or("an account");
        let verb = if auth.outcome == AuthOutcome::Failure { "was refused" } else { "ran" };
        return format!("{user} {verb} through sudo: {}", abbreviate(command, MAX_COMMAND_CHARS));
    }

    let mut words: Vec<&str> = auth.service.as_deref().into_iter().collect();
    words.extend(windows::logon_type(event));
    words.push(if auth.activity == AuthActivity::Logoff { "logoff" } else { "logon" });
    words.push(if auth.outcome == AuthOutcome::Unknown { "attempt" } else { auth.outcome.name() });
    words.extend(event.user.iter().flat_map(|user| ["as", user.as_str()]));
    words.join(" ")
}

/// Summarizes an API call: `ann called DeleteBucket from 203.0.113.9 on logs (aws s3, eu-west-1)`.
fn summarize_call(event: &Event, call: &ApiCall<'_>) -> String {
    let part = |before: &str, text: Option<&str>| {
        text.map_or(String::new(), |text| format!("{before}{}", abbreviate(text, MAX_VALUE_CHARS)))
    };
    let source = event.src.as_ref().map(|src| src.host.to_string());

    [
        part("", event.user.as_deref().or(Some("an anonymous client"))),
        part(" called ", Some(call.operation)),
        part(" from ", source.as_deref()),
        part(" on ", call.resource),
        part(" (", Some(&event.origin.product)),
        part(" ", call.service.filter(|service| *service != event.origin.product)),
        part(", ", call.region),
        ")".to_owned(),
        part(": ", call.status.filter(|status| *status != "success")),
    ]
    .concat()
}

/// Summarizes a web request. An access log adds the status, which shows whether an attack worked.
fn summarize_request(event: &Event, http: &Http) -> String {
    let method = or_dash(&http.method);
    let uri = or_dash(&http.uri);
    let status = http.status.filter(|_| event.is_from_access_log());
    let status = status.map_or(String::new(), |status| format!(": {status}"));

    match &http.host {
        // Prepend the host, unless the URI already has it, as in a request to a proxy.
        Some(host) if uri.starts_with('/') || !uri.contains(host.as_str()) => {
            format!("{method} http://{host}{uri}{status}")
        }
        _ => format!("{method} {uri}{status}"),
    }
}

/// Summarizes a process start: `ws1: winword.exe > powershell.exe, as ann: powershell -enc ...`
fn summarize_process(event: &Event, process: &Process<'_>) -> String {
    let mut line = event.dst.as_ref().map_or_else(String::new, |dst| format!("{}: ", dst.host));
    if !process.parent.is_empty() {
        line += &format!("{} > ", file_name(process.parent));
    }
    line.push_str(file_name(process.program));

    if !process.user.is_empty() {
        line += &format!(", as {}", process.user);
    }
    if !process.command_line.is_empty() {
        line += &format!(": {}", abbreviate(process.command_line, MAX_COMMAND_CHARS));
    }
    line
}

/// Summarizes a host log record by its meaning or log, event ID and most informative fields.
fn summarize_host_record(event: &Event) -> String {
    let mut line = event.origin.service.to_string();
    if let Some(Value::Int(id)) = event.extra("EventID") {
        line = match windows::describe(event) {
            Some(description) => format!("{} (event {id})", description.action),
            None => format!("{line} {id}"),
        };
    }
    for (name, value) in summary_fields(event).take(MAX_SUMMARY_FIELDS) {
        line.push_str(&format!(", {name} {}", abbreviate(value, MAX_VALUE_CHARS)));
    }
    line
}

/// Returns the labels and values of the event's own descriptive fields, or else of the usual ones.
fn summary_fields(event: &Event) -> impl Iterator<Item = (&str, &str)> {
    let value = |name| event.extra(name)?.as_str().filter(|value| !value.is_empty());

    let own = windows::describe(event).into_iter().flat_map(|description| description.fields);
    let own: Vec<_> = own.filter_map(|&(label, name)| Some((label, value(name)?))).collect();
    let usual: &[&str] = if own.is_empty() { &SUMMARY_FIELDS } else { &[] };

    own.into_iter().chain(usual.iter().filter_map(move |&name| Some((name, value(name)?))))
}

/// Collapses whitespace and truncates `text` to `chars` characters.
pub fn abbreviate(text: &str, chars: usize) -> String {
    let flat = text.split_whitespace().collect::<Vec<_>>().join(" ");
    match flat.char_indices().nth(chars) {
        None => flat,
        Some((end, _)) => format!("{}…", &flat[..end]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;
    use domain::event::Origin;

    fn windows_summary(log: &str, id: i64, fields: &[(&str, &str)]) -> String {
        let mut event =
            Event::new(Timestamp::default(), Origin::new("windows", log), Body::Generic);
        event.extra.push(("EventID".into(), Value::Int(id)));
        for &(name, value) in fields {
            event.extra.push((name.into(), Value::Text(value.into())));
        }
        summarize(&event)
    }

    #[test]
    fn known_windows_event_is_described_in_words() {
        let fields = [("Param1", "ann"), ("Param3", "203.0.113.9")];

        assert_eq!(
            windows_summary("terminalservices-remoteconnectionmanager", 1149, &fields),
            "RDP authentication (event 1149), account ann, from 203.0.113.9"
        );
    }

    #[test]
    fn known_windows_event_without_its_fields_shows_its_message() {
        assert_eq!(
            windows_summary("system", 7009, &[("message", "Timeout")]),
            "service start timed out (event 7009), message Timeout"
        );
    }

    #[test]
    fn same_id_in_another_log_is_not_described() {
        assert_eq!(windows_summary("application", 1149, &[]), "application 1149");
    }
}
