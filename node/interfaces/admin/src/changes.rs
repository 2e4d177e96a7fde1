//! Describes audit entries as plain sentences with their outcome.
//!
//! The action of an API request is its method and path, such as `PATCH /api/v1/incidents/ID`. That
//! of an operator's command is one word, such as `Search`.

use audit_log::spool::OFFLINE_NOTE;
use coordination::control_log::audit::AuditEntry;
use serde_json::Value;
use std::collections::BTreeSet;

/// Precedes the client's address and a closing parenthesis, at the end of a request's detail.
pub const CLIENT_NOTE: &str = " (from ";

/// Splits the note with the client's address, if any, off a request's detail.
pub fn split_client(detail: &str) -> (&str, &str) {
    let is_note = |start: &usize| {
        let address = detail[start + CLIENT_NOTE.len()..].strip_suffix(')');
        address.is_some_and(|address| address.parse::<std::net::IpAddr>().is_ok())
    };
    detail.split_at(detail.rfind(CLIENT_NOTE).filter(is_note).unwrap_or(detail.len()))
}

/// The parts of a request's detail: the node that spooled it, its failure, and the request's body.
struct Detail<'a> {
    offline_on: Option<&'a str>,
    failure: Option<Failure<'a>>,
    body: &'a str,
}

/// The way in which a request failed.
enum Failure<'a> {
    /// The change may have been made.
    UnknownOutcome {
        status: &'a str,
    },
    Refused {
        status: &'a str,
    },
}

impl<'a> Detail<'a> {
    /// Parses `recorded offline on NODE: not done: STATUS: BODY`, in which both prefixes are
    /// optional, and `outcome unknown` may replace `not done`.
    fn parse(detail: &'a str) -> Self {
        let split = |text: &'a str, prefix: &str| {
            text.strip_prefix(prefix).map(|rest| rest.split_once(": ").unwrap_or((rest, "")))
        };
        let offline = split(detail, OFFLINE_NOTE);
        let rest = offline.map_or(detail, |(_, rest)| rest);

        let (failure, body) = if let Some((status, body)) = split(rest, "outcome unknown: ") {
            (Some(Failure::UnknownOutcome { status }), body)
        } else if let Some((status, body)) = split(rest, "not done: ") {
            (Some(Failure::Refused { status }), body)
        } else {
            (None, rest)
        };
        Self { offline_on: offline.map(|(node, _)| node), failure, body }
    }
}

/// Returns an actor's path without its root, for people.
pub fn display_path(path: &str) -> String {
    path.split('/').skip(1).collect::<Vec<_>>().join(" / ")
}

/// Leaves one item per request. A request is recorded before it runs, so one that fails has a
/// second entry, which replaces the first.
pub fn outcomes<T>(mut items: Vec<T>, entry: impl Fn(&T) -> &AuditEntry) -> Vec<T> {
    // Both entries of a request have the same time and actor.
    let key = |entry: &AuditEntry| (entry.at, entry.actor.clone());
    let is_failure = |entry: &AuditEntry| Detail::parse(&entry.detail).failure.is_some();
    let failures = items.iter().map(&entry).filter(|entry| is_failure(entry));
    let failed: BTreeSet<_> = failures.map(key).collect();
    items.retain(|item| is_failure(entry(item)) || !failed.contains(&key(entry(item))));
    items
}

/// Formats an audit entry as one line, for terminals.
pub fn line(entry: &AuditEntry) -> String {
    formatting::visible(&format!("{} {}", entry.actor, describe(entry)))
}

/// Describes an audit entry as a phrase that follows the user's name.
pub fn describe(entry: &AuditEntry) -> String {
    let Some((method, target)) = entry.action.split_once(' ') else {
        return describe_command(&entry.action, &entry.detail);
    };
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let (detail, client) = split_client(&entry.detail);
    let Detail { offline_on, failure, body } = Detail::parse(detail);
    let fields = parse_fields(body);

    let mut clauses = describe_request(method, path, body, &fields);
    if fields["plan"] == true || query.contains("plan=true") {
        clauses = vec![format!("preview a request to {}", clauses.join(" and "))];
    }
    let wanted = clauses.join(" and ");
    let sentence = match failure {
        None => clauses.iter().map(|clause| past_tense(clause)).collect::<Vec<_>>().join(" and "),
        Some(Failure::UnknownOutcome { status }) => {
            format!("tried to {wanted}, with an unknown outcome ({status})")
        }
        Some(Failure::Refused { status }) => {
            format!("tried to {wanted}, but was refused ({status})")
        }
    };

    // On `/incidents`, the reason is already part of the phrase, as in "closed ID as duplicate".
    let reason =
        fields["reason"].as_str().filter(|text| !text.is_empty() && !path.contains("/inc"));
    let reason = reason.map(|reason| format!(" (reason: {reason})")).unwrap_or_default();
    let offline = offline_on.map(|node| format!(" ({OFFLINE_NOTE}{node})")).unwrap_or_default();
    format!("{sentence}{reason}{offline}{client}")
}

/// Parses the complete fields of a JSON object that may be truncated, by closing it at each comma
/// from the end until it parses. Returns `Null` if it never does.
fn parse_fields(body: &str) -> Value {
    let shortened = body.rmatch_indices(',').map(|(end, _)| format!("{}}}", &body[..end]));
    let mut candidates = std::iter::once(body.to_owned()).chain(shortened);
    candidates.find_map(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
}

/// Puts the first word of an imperative clause into the past tense. It handles only the verbs of
/// this file, some of which double their last letter.
fn past_tense(clause: &str) -> String {
    let (verb, rest) = clause.split_once(' ').unwrap_or((clause, ""));
    let verb = match verb {
        "set" => "set".into(),
        "make" => "made".into(),
        "send" => "sent".into(),
        "undo" => "undid".into(),
        "retry" => "retried".into(),
        "stop" | "bar" | "unbar" | "label" => format!("{verb}{}ed", &verb[verb.len() - 1..]),
        _ => format!("{}ed", verb.trim_end_matches('e')),
    };
    format!("{verb} {rest}")
}

/// Returns a field as text, or an ellipsis if it was not recorded.
fn field(fields: &Value, name: &str) -> String {
    match &fields[name] {
        Value::Null => "…".into(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

/// Describes a request as imperative clauses. Most bodies are JSON, but that of a sign-in is
/// `signed in with METHOD`, and that of a channel has its destination before the JSON.
fn describe_request(method: &str, path: &str, body: &str, fields: &Value) -> Vec<String> {
    let segments: Vec<&str> = path.strip_prefix("/api/v1/").unwrap_or(path).split('/').collect();
    let findings = |ids: &Value| match ids.as_array() {
        Some(ids) => formatting::plural(ids.len() as u64, "finding", "findings"),
        None => "several findings".into(),
    };

    let route = (method, segments.as_slice());
    let phrase = match route {
        ("GET", _) => {
            format!("export {}", if path.ends_with("/export") { "findings" } else { "a report" })
        }
        ("POST", ["pseudonyms", pseudonym, "reveal"]) => format!("reveal the name of {pseudonym}"),
        ("PATCH", ["incidents", id]) => return describe_triage(fields, id),
        ("PATCH", ["findings", id]) => {
            return describe_triage(fields, &format!("finding {}", id.get(..12).unwrap_or(id)));
        }
        ("POST", ["findings", "changes"]) => {
            return describe_triage(&fields["change"], &findings(&fields["ids"]));
        }
        ("POST", [.., "threat", "bulk-operations"]) => {
            return describe_triage(&fields["parameters"], &findings(&fields["threatIds"]));
        }
        ("POST", ["sessions"]) => body.replacen("signed", "sign", 1),
        ("POST", [.., "webhooks", "register"] | [.., "integrations", "siem"]) => {
            format!("add a notification channel ({})", body.split(", {").next().unwrap_or_default())
        }
        ("PUT", ["notify", "targets", name]) => {
            let destination = body.split_once(", {").map(|(target, _)| format!(" ({target})"));
            format!("save notification channel {name}{}", destination.unwrap_or_default())
        }
        ("PUT", ["identity-service"]) => format!("connect the identity service {body}"),
        ("PUT", ["collectors", name]) => format!("save collector {name} ({body})"),
        _ => describe_response(route, fields)
            .or_else(|| describe_access(route, fields))
            .or_else(|| describe_detection(route, fields))
            .or_else(|| describe_operation(route, fields))
            .unwrap_or_else(|| format!("send the request {method} {path}")),
    };
    vec![phrase]
}

fn describe_triage(update: &Value, subject: &str) -> Vec<String> {
    // `None` if the update leaves a field alone, and `Some(None)` if it clears the field.
    let words =
        |name: &str| Some(update.get(name)?.as_str().map(|text| text.replace(['_', '-'], " ")));

    let reason = words("reason").flatten().map(|text| format!(" as {text}")).unwrap_or_default();
    let status = words("status").flatten().map(|status| match &*status {
        "open" => format!("reopen {subject}"),
        "in progress" => format!("acknowledge {subject}"),
        "closed" => format!("close {subject}{reason}"),
        other => format!("set the status of {subject} to {other}"),
    });
    let label = words("classification").map(|label| match label {
        Some(label) => format!("label {subject} as {label}"),
        None => format!("remove the label of {subject}"),
    });
    let assignee = update.get("assignee").map(|name| match name.as_str() {
        Some(name) => format!("assign {subject} to {name}"),
        None => format!("unassign {subject}"),
    });
    let severity = words("severity").map(|severity| {
        format!("set the severity of {subject} to {}", severity.as_deref().unwrap_or("automatic"))
    });
    let contained = update["contained"].as_bool().map(|is_contained| {
        format!("mark {subject} as {}contained", if is_contained { "" } else { "not " })
    });

    let mut all: Vec<_> =
        [label, status, assignee, severity, contained].into_iter().flatten().collect();
    // Only the first clause names the subject.
    let pronoun = if subject.ends_with("findings") { "them" } else { "it" };
    for clause in all.iter_mut().skip(1) {
        *clause = clause.replacen(subject, pronoun, 1);
    }
    if all.is_empty() { vec![format!("update {subject}")] } else { all }
}

/// A request's method and path segments.
type Route<'a> = (&'a str, &'a [&'a str]);

/// Describes the work on incidents, and responses to them.
fn describe_response(route: Route<'_>, fields: &Value) -> Option<String> {
    let get = |name| field(fields, name);
    Some(match route {
        ("POST", ["incidents", id, "comments"]) => format!("comment on {id}"),
        ("PUT", ["incidents", id, "comments", _]) => format!("edit a comment on {id}"),
        ("DELETE", ["incidents", id, "comments", _]) => format!("erase a comment on {id}"),
        ("POST", ["incidents", id, "aliases"]) => format!("merge {id} and {}", get("id")),
        ("DELETE", ["incidents", id, "aliases", alias]) => format!("separate {alias} from {id}"),
        ("POST", ["responses"]) => format!("start playbook {}", get("playbook")),
        ("POST", ["responses", "plan"]) => format!("preview playbook {}", get("playbook")),
        ("POST", ["responses", "replay"]) => "test a playbook against past findings".into(),
        ("PUT", ["responses", "stopped"]) if fields["stopped"] == false => {
            "resume response actions".into()
        }
        ("PUT", ["responses", "stopped"]) => "stop all response actions".into(),
        ("POST", ["responses", run, "answers"]) => describe_answer(&get("answer"), run),
        ("POST", ["responses", run, "undo"]) => format!("undo response {run}"),
        ("POST", ["playbooks"]) => "publish a playbook".into(),
        ("PUT", ["playbooks", name, "active"]) => {
            format!("activate version {} of playbook {name}", get("version"))
        }
        ("DELETE", ["collectors", name]) => format!("remove collector {name}"),
        ("POST", ["collectors", name, "test"]) => format!("test collector {name}"),
        ("DELETE", ["notify", "targets", name]) => format!("remove notification channel {name}"),
        ("POST", ["notify", "targets", name, verb @ ("pause" | "resume" | "replay")]) => {
            format!("{verb} notification channel {name}")
        }
        ("POST", ["notify", "targets", name, "test"]) => {
            format!("test notification channel {name}")
        }
        _ => return None,
    })
}

fn describe_answer(answer: &str, run: &str) -> String {
    match answer {
        "approve" | "reject" => format!("{answer} a step of response {run}"),
        "done" => format!("confirm that an action of response {run} is done"),
        "again" => format!("retry an action of response {run}"),
        _ => format!("answer a question of response {run}"),
    }
}

fn describe_access(route: Route<'_>, fields: &Value) -> Option<String> {
    let name = field(fields, "name");
    let role = field(fields, "role");
    Some(match route {
        ("PUT", ["me", "password"]) => "set a password".into(),
        ("POST", ["me", "second-factor"]) => "create a key for a second factor".into(),
        ("PUT", ["me", "second-factor"]) => "add a second factor".into(),
        ("DELETE", ["me", "second-factor"]) => "remove a second factor".into(),
        ("PUT", ["second-factor"]) if fields["required"] == true => {
            "require a second factor".into()
        }
        ("PUT", ["second-factor"]) => "stop requiring a second factor".into(),
        ("DELETE", ["sessions", "current"]) => "sign out".into(),
        ("POST", ["links"]) => format!("invite {name} (role {role}, if the user is new)"),
        ("POST", ["keys"]) => format!("create API key {name} with role {role}"),
        ("DELETE", ["keys", id]) => format!("revoke API key or invitation {id}"),
        ("DELETE", ["people", name]) => format!("remove user {name}"),
        ("PUT", ["people", name]) if fields["locked"] == true => format!("disable user {name}"),
        ("PUT", ["people", name]) => format!("set the role of user {name} to {role}"),
        ("PUT", ["barred", _, name]) => format!("bar the certificate of {name}"),
        ("DELETE", ["barred", _, name]) => format!("unbar the certificate of {name}"),
        _ => return None,
    })
}

/// Describes changes of rules, exceptions and models.
fn describe_detection(route: Route<'_>, fields: &Value) -> Option<String> {
    let get = |name| field(fields, name);
    let switch = if fields["enabled"] == false { "disable" } else { "enable" };
    Some(match route {
        ("POST", ["exceptions"]) => {
            let scope = ["host", "account", "address"].iter().find_map(|key| fields[key].as_str());
            format!(
                "add an exception{}",
                scope.map(|entity| format!(" for {entity}")).unwrap_or_default()
            )
        }
        ("DELETE", ["exceptions", id]) => format!("remove exception {id}"),
        ("PATCH", ["rules", id]) if fields["enabled"].is_boolean() => format!("{switch} rule {id}"),
        ("PATCH", ["rules", id]) => format!("edit rule {id}"),
        ("DELETE", ["sources", id]) => format!("dismiss log source {id}"),
        ("PUT", ["documents", name]) => format!("update {name}"),
        ("DELETE", ["documents", name]) => format!("remove {name}"),
        ("POST", ["bundles"]) => "register a model bundle".into(),
        ("PUT", ["bundles", version, "stage"]) => {
            format!("move bundle {version} to {}", get("stage"))
        }
        ("DELETE", ["bundles", version]) => format!("retire bundle {version}"),
        ("PUT", ["ml"]) => format!("{switch} {}", fields["model"].as_str().unwrap_or("the models")),
        ("PATCH", ["learning"]) => "change the retraining settings".into(),
        ("POST", [.., "ml", "retraining"]) => "start a training cycle".into(),
        _ => return None,
    })
}

/// Describes the operation of the cluster.
fn describe_operation(route: Route<'_>, fields: &Value) -> Option<String> {
    let get = |name| field(fields, name);
    Some(match route {
        ("PUT", ["regions", region, "order"]) => match &*get("order") {
            "failover" => format!("fail over region {region}"),
            order @ ("drain" | "isolate") => format!("{order} region {region}"),
            _ => format!("change the state of region {region}"),
        },
        ("DELETE", ["regions", region, "order"]) => format!("resume region {region}"),
        ("PUT", ["workloads", id, "owner"]) => format!("move workload {id} to {}", get("node")),
        ("POST", ["sites"]) => format!("add site {}", get("name")),
        ("PATCH", ["sites", name]) => format!("change site {name}"),
        ("DELETE", ["sites", name]) => format!("remove site {name}"),
        ("PUT", ["sites", name, "owner"]) => format!("move site {name} to {}", get("node")),
        ("PUT", ["members", name, "vote"]) if fields["votes"] == false => {
            format!("make node {name} a learner")
        }
        ("PUT", ["members", name, "vote"]) => format!("make node {name} a voter"),
        ("PUT", ["members", name, "log-level"]) => format!("set the log level of {name}"),
        ("DELETE", ["members", name]) => format!("remove node {name}"),
        ("PUT", ["flags", name]) => format!("set flag {name} to {}", get("value")),
        ("DELETE", ["flags", name]) => format!("clear flag {name}"),
        ("POST", ["actors", "acts"]) => {
            let verbs = ["suspend", "resume", "stop", "start", "kill"];
            let verb = verbs.into_iter().find(|verb| fields["act"] == *verb).unwrap_or("restart");
            format!("{verb} {} on {}", display_path(&get("path")), get("node"))
        }
        ("POST", ["experiments", "runs"]) => format!("start experiment {}", get("experiment")),
        ("POST", ["experiments", "runs", run, "stop"]) => format!("stop experiment run {run}"),
        ("POST", ["experiments", "runs", run, _]) => format!("replay a seed of run {run}"),
        _ => return None,
    })
}

/// Describes a command that an operator issued with a certificate. Its `detail` is the outcome and
/// an imperative phrase, or the command's raw fields if version 0.1.0 recorded it.
fn describe_command(command: &str, detail: &str) -> String {
    // The detail is `done: PHRASE` or, for example, `refused, REASON: PHRASE`. A reason may contain
    // a colon, so the last one is the separator. These phrases may contain colons too, and are
    // found by their first words instead.
    let phrases = [": triage ", ": add site ", ": change site ", ": add exception "];
    let end = if detail.starts_with("done: ") {
        detail.find(": ")
    } else {
        phrases.iter().find_map(|phrase| detail.find(phrase)).or_else(|| detail.rfind(": "))
    };
    let (outcome, phrase) = end.map_or((detail, ""), |end| (&detail[..end], &detail[end + 2..]));
    if command == "Search" && outcome == "done" {
        return format!("searched for {phrase}");
    }

    // Text that does not look like a phrase is the raw fields, so only the command is named.
    let answer = phrase.strip_prefix("answer run ").and_then(|rest| rest.split_once(" with "));
    let phrase = match answer {
        Some((run, answer)) => describe_answer(answer.trim_matches('`'), run),
        _ if phrase.starts_with(char::is_lowercase) && phrase.contains(' ') => phrase.to_owned(),
        _ => format!("send the command {command}"),
    };

    match outcome.strip_prefix("refused, ") {
        _ if outcome == "done" => format!("used the CLI to {phrase}"),
        _ if outcome == "unchanged" => format!("used the CLI to {phrase}, which changed nothing"),
        _ if outcome.starts_with("outcome unknown") => {
            format!("tried to {phrase} with the CLI, with an unknown outcome")
        }
        reason => {
            let reason = reason.unwrap_or(outcome);
            format!("tried to {phrase} with the CLI, but was refused ({reason})")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each line has an entry's action, its detail and its description.
    const CASES: &str = r#"
POST /api/v1/findings/changes|{"change":{"status":"closed"},"ids":["00","0|closed several findings
PUT /api/v1/regions/ap/order|{"order":"drain","reason":"rain"}|drained region ap (reason: rain)
PUT /api/v1/sites/a/owner|{"plan":true,"node":"b"}|previewed a request to move site a to b
DELETE /api/v1/sites/a|outcome unknown: 503|tried to remove site a, with an unknown outcome (503)
POST /api/v1/responses/r1/answers|{"answer":"approve"}|approved a step of response r1
POST /api/v1/responses/r1/undo|null|undid response r1
POST /api/v1/sessions|signed in with link|signed in with link
PUT /api/v1/new||sent the request PUT /api/v1/new
SetFlag|done: drain region ap|used the CLI to drain region ap
Remove|refused, no: remove node a|tried to remove node a with the CLI, but was refused (no)
SetFlag|done: { name: "a" }|used the CLI to send the command SetFlag
Search|done: src_ip:203.0.113.50 since 1h|searched for src_ip:203.0.113.50 since 1h
ChangeIncident|done: comment on inc-1|used the CLI to comment on inc-1"#;

    #[test]
    fn audit_entries_have_readable_descriptions() {
        for case in CASES.trim().lines() {
            let [action, detail, expected] = case.split('|').collect::<Vec<_>>()[..] else {
                panic!("{case}")
            };
            let (at, actor) = (domain::Timestamp::from_micros(0), "ann".into());
            let entry = AuditEntry { at, actor, action: action.into(), detail: detail.into() };
            assert_eq!(describe(&entry), expected);
        }
    }
}
