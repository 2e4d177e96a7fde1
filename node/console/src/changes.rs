//! Human-readable descriptions of audit entries.

use coordination::control_log::audit::AuditEntry;
use serde_json::Value;

/// Describes an audit entry as a phrase that follows the user's name.
pub fn describe(entry: &AuditEntry) -> String {
    let (method, path) = entry.action.split_once(' ').unwrap_or(("", &entry.action));
    let path = path.split('?').next().unwrap_or_default();
    let resource = path.strip_prefix("/api/v1/").unwrap_or(path);
    let segments: Vec<&str> = resource.split('/').collect();
    if let Some(status) = entry.detail.strip_prefix("not done: ") {
        return format!("was refused ({status}): {method} {path}");
    }
    if let Some(status) = entry.detail.strip_prefix("outcome unknown: ") {
        return format!("got no result ({status}): {method} {path}");
    }
    match (method, segments.as_slice()) {
        ("POST", ["findings", "changes"]) => describe_triage(&entry.detail, "findings"),
        ("PATCH", ["findings", id]) => {
            describe_triage(&entry.detail, &format!("finding {}", &id[..id.len().min(12)]))
        }
        ("PUT", ["notify", "targets", name]) => format!("had {name} told of findings"),
        ("DELETE", ["notify", "targets", name]) => format!("removed the target {name}"),
        ("POST", ["notify", "targets", name, "test"]) => format!("sent a test message to {name}"),
        ("POST", ["exceptions"]) => "added an exception".into(),
        ("DELETE", ["exceptions", id]) => format!("removed exception {id}"),
        ("PUT", ["regions", region, "order"]) => {
            format!("ordered region {region}: {}", json_field(&entry.detail, "order"))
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
            format!("took bundle {version} to {}", json_field(&entry.detail, "stage"))
        }
        ("POST", ["experiments", "runs"]) => {
            format!("started the experiment {}", json_field(&entry.detail, "experiment"))
        }
        ("POST", ["experiments", "runs", run, "stop"]) => format!("stopped experiment run {run}"),
        ("POST", ["experiments", "runs", run, _]) => format!("replayed a seed of run {run}"),
        ("DELETE", ["regions", region, "order"]) => format!("ended the order for region {region}"),
        ("PUT", ["me", "password"]) => "set a password".into(),
        ("POST", ["sessions"]) => entry.detail.to_string(),
        ("DELETE", ["sessions", "current"]) => "signed out".into(),
        ("POST", ["links"]) => format!("invited {}", json_field(&entry.detail, "name")),
        ("POST", ["keys"]) => format!("made a key for {}", json_field(&entry.detail, "name")),
        ("DELETE", ["keys", id]) => format!("revoked key {id}"),
        ("DELETE", ["people", name]) => format!("removed {name}"),
        ("PUT", ["people", name]) => format!("changed who {name} is"),
        ("", _) => describe_command(path, &entry.detail),
        _ => format!("{method} {path}"),
    }
}

/// Describes a command that an operator issued with a certificate. These are recorded under their
/// command name, such as `AddPass`.
fn describe_command(name: &str, detail: &str) -> String {
    let mut words = String::from("by certificate:");
    for letter in name.chars() {
        if letter.is_uppercase() {
            words.push(' ');
        }
        words.extend(letter.to_lowercase());
    }
    let text = detail.split_once("name: \"").and_then(|(_, text)| text.split('"').next());
    text.map_or_else(|| words.clone(), |name| format!("{words}, {name}"))
}

/// Extracts a string field from the audited JSON body, which may be truncated and so cannot be
/// parsed.
fn json_field(detail: &str, name: &str) -> String {
    let text = detail.split_once(&format!("\"{name}\":\"")).map(|(_, text)| text);
    text.and_then(|text| text.split('"').next()).unwrap_or("…").to_owned()
}

/// Describes a triage update.
fn describe_triage(detail: &str, subject: &str) -> String {
    let change = detail.split_once("\"change\":").map_or(detail, |(_, change)| change);
    let end = change.find('}').map_or(change.len(), |end| end + 1);
    let update: Value = serde_json::from_str(&change[..end]).unwrap_or_default();
    let text = |name: &str| update[name].as_str();
    match (text("classification"), text("assignee"), text("status")) {
        (Some(label), ..) => format!("labelled {subject} as {}", label.replace('_', " ")),
        (_, Some(assignee), _) => format!("gave {subject} to {assignee}"),
        (.., Some("closed")) => format!("closed {subject}"),
        (.., Some("open")) => format!("opened {subject} again"),
        _ => format!("changed {subject}"),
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
        assert_eq!(order, "ordered region ap: drain");
        let unknown = description("PUT /api/v1/regions/ap/order", "outcome unknown: 503");
        assert_eq!(unknown, "got no result (503): PUT /api/v1/regions/ap/order");
        assert_eq!(description("PUT /api/v1/new", ""), "PUT /api/v1/new");
        let pass = description("AddPass", r#"done: { pass: Pass { kind: Link, name: "ann" } }"#);
        assert_eq!(pass, "by certificate: add pass, ann");
    }
}
