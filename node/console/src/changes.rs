//! Human-readable descriptions of audit entries.

use coordination::control_log::audit::AuditEntry;
use serde_json::Value;

/// Formats an audit entry as one line, for terminals.
pub fn line(entry: &AuditEntry) -> String {
    let AuditEntry { actor, action, detail, .. } = entry;
    // The detail of a command is already a description.
    let summary =
        if action.contains(' ') { format!("({})  ", describe(entry)) } else { String::new() };
    text::visible(&format!("{actor}  {action}  {summary}{detail}"))
}

/// Describes an audit entry as a phrase that follows the user's name.
pub fn describe(entry: &AuditEntry) -> String {
    let (method, path) = entry.action.split_once(' ').unwrap_or(("", &entry.action));
    let path = path.split('?').next().unwrap_or_default();
    let resource = path.strip_prefix("/api/v1/").unwrap_or(path);
    let segments: Vec<&str> = resource.split('/').collect();
    if let Some(status) = entry.detail.strip_prefix("not done: ") {
        return format!("request failed ({status}): {method} {path}");
    }
    if let Some(status) = entry.detail.strip_prefix("outcome unknown: ") {
        return format!("sent a request with unknown outcome ({status}): {method} {path}");
    }
    match (method, segments.as_slice()) {
        ("POST", ["findings", "changes"]) => describe_triage(&entry.detail, "findings"),
        ("PATCH", ["findings", id]) => {
            describe_triage(&entry.detail, &format!("finding {}", &id[..id.len().min(12)]))
        }
        ("PUT", ["notify", "targets", name]) => format!("saved notification channel {name}"),
        ("DELETE", ["notify", "targets", name]) => format!("removed notification channel {name}"),
        ("POST", ["notify", "targets", name, "test"]) => {
            format!("tested notification channel {name}")
        }
        ("POST", ["exceptions"]) => "added an exception".into(),
        ("DELETE", ["exceptions", id]) => format!("removed exception {id}"),
        ("PUT", ["regions", region, "order"]) => {
            format!("started {} of region {region}", json_field(&entry.detail, "order"))
        }
        ("POST", ["actors", "acts"]) => {
            let [act, node, path] =
                ["act", "node", "path"].map(|name| json_field(&entry.detail, name));
            let verb = match &*act {
                "suspend" => "suspended",
                "resume" => "resumed",
                "stop" => "stopped",
                "start" => "started",
                _ => "restarted",
            };
            format!("{verb} {} on {node}", super::actors::display_path(&path))
        }
        ("PUT", ["bundles", version, "stage"]) => {
            format!("moved bundle {version} to {}", json_field(&entry.detail, "stage"))
        }
        ("POST", ["experiments", "runs"]) => {
            format!("started experiment {}", json_field(&entry.detail, "experiment"))
        }
        ("POST", ["experiments", "runs", run, "stop"]) => format!("stopped experiment run {run}"),
        ("POST", ["experiments", "runs", run, _]) => format!("replayed a seed of run {run}"),
        ("DELETE", ["regions", region, "order"]) => format!("resumed region {region}"),
        ("PUT", ["me", "password"]) => "set a password".into(),
        ("POST", ["sessions"]) => entry.detail.to_string(),
        ("DELETE", ["sessions", "current"]) => "signed out".into(),
        ("POST", ["links"]) => format!("invited {}", json_field(&entry.detail, "name")),
        ("POST", ["keys"]) => format!("created API key {}", json_field(&entry.detail, "name")),
        ("DELETE", ["keys", id]) => format!("revoked API key {id}"),
        ("DELETE", ["people", name]) => format!("removed user {name}"),
        ("PUT", ["people", name]) => format!("updated user {name}"),
        ("", _) => describe_command(path, &entry.detail),
        _ => format!("{method} {path}"),
    }
}

/// Describes a command that an operator issued with a certificate. Its `detail` is the outcome and
/// an imperative phrase, or the command's raw fields if version 0.1.0 recorded it.
fn describe_command(command: &str, detail: &str) -> String {
    let is_phrase = |text: &str| text.starts_with(char::is_lowercase) && text.contains(' ');
    match detail.strip_prefix("done: ") {
        Some(phrase) if is_phrase(phrase) => format!("used the CLI to {phrase}"),
        Some(_) => format!("sent the command {command}"),
        None => format!("sent the command {command} ({detail})"),
    }
}

/// Extracts a string field from the audited JSON body, which may be truncated and so cannot be
/// parsed.
fn json_field(detail: &str, name: &str) -> String {
    let text = detail.split_once(&format!("\"{name}\":\"")).map(|(_, text)| text);
    text.and_then(|text| text.split('"').next()).unwrap_or("…").to_owned()
}

fn describe_triage(detail: &str, subject: &str) -> String {
    let change = detail.split_once("\"change\":").map_or(detail, |(_, change)| change);
    let end = change.find('}').map_or(change.len(), |end| end + 1);
    let update: Value = serde_json::from_str(&change[..end]).unwrap_or_default();
    let text = |name: &str| update[name].as_str();
    match (text("classification"), text("assignee"), text("status")) {
        (Some(label), ..) => format!("labelled {subject} as {}", label.replace('_', " ")),
        (_, Some(assignee), _) => format!("assigned {subject} to {assignee}"),
        (.., Some("closed")) => format!("closed {subject}"),
        (.., Some("open")) => format!("reopened {subject}"),
        _ => format!("updated {subject}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn audit_entries_have_readable_descriptions() {
        let description = |action: &str, detail: &str| {
            describe(&AuditEntry {
                at: domain::Timestamp::from_micros(0),
                actor: "ann".into(),
                action: action.into(),
                detail: detail.into(),
            })
        };
        let cut = r#"{"change":{"classification":"false_positive","status":"closed"},"ids":["00"#;
        let many = description("POST /api/v1/findings/changes", cut);
        assert_eq!(many, "labelled findings as false positive");
        let order = description("PUT /api/v1/regions/ap/order", r#"{"order":"drain"}"#);
        assert_eq!(order, "started drain of region ap");
        let unknown = description("PUT /api/v1/regions/ap/order", "outcome unknown: 503");
        assert_eq!(
            unknown,
            "sent a request with unknown outcome (503): PUT /api/v1/regions/ap/order"
        );
        assert_eq!(description("PUT /api/v1/new", ""), "PUT /api/v1/new");
        let drain = description("SetFlag", "done: drain region ap");
        assert_eq!(drain, "used the CLI to drain region ap");
        let refused = description("Remove", "refused, no permission: remove node eu-2");
        assert_eq!(refused, "sent the command Remove (refused, no permission: remove node eu-2)");
        assert_eq!(description("SetFlag", "done: { name: \"a\" }"), "sent the command SetFlag");
    }
}
