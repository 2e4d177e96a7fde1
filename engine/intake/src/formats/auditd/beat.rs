//! Documents from Auditbeat and other agents that report process activity in the Elastic Common
//! Schema (ECS).

use super::super::Reading;
use super::told::{Path, Told};
use crate::error::Error;
use crate::json::{self, Fields, Json};
use crate::record::Parsed;
use std::borrow::Cow;
use threat::Text;

/// ECS field names and their audit daemon equivalents.
const NAMES: [(&str, &str); 18] = [
    ("process.executable", "exe"),
    ("process.name", "comm"),
    ("process.pid", "pid"),
    ("process.parent.pid", "ppid"),
    ("process.ppid", "ppid"),
    ("process.working_directory", "cwd"),
    ("process.title", "proctitle"),
    ("process.parent.executable", "ParentImage"),
    ("process.parent.command_line", "ParentCommandLine"),
    ("user.name", "UID"),
    ("user.id", "uid"),
    ("user.effective.id", "euid"),
    ("user.audit.name", "AUID"),
    ("user.audit.id", "auid"),
    ("auditd.result", "res"),
    ("auditd.session", "ses"),
    ("source.ip", "addr"),
    ("tags", "key"),
];

/// Returns whether `fields` are an audit event or a Linux process start.
pub(crate) fn claims(fields: &Fields<'_>) -> bool {
    let inside = |outer, inner| match json::get(fields, outer) {
        Some(Json::Map(members)) => json::get(members, inner),
        _ => None,
    };
    if json::has(fields, "@timestamp") && matches!(json::get(fields, "auditd"), Some(Json::Map(_)))
    {
        return true;
    }
    let of_linux = match inside("host", "os") {
        Some(Json::Map(system)) => ["type", "family", "platform"]
            .iter()
            .any(|name| json::get(system, name).and_then(Json::as_str) == Some("linux")),
        _ => false,
    };
    let agent = inside("agent", "type").and_then(Json::as_str);
    agent == Some("auditbeat") || (of_linux && inside("process", "executable").is_some())
}

/// Parses one document.
pub(super) fn read(fields: Fields<'_>, reading: &Reading<'_>) -> Result<Parsed, Error> {
    if !claims(&fields) {
        return Err(Error::Foreign("of Auditbeat"));
    }
    let flat = json::flatten(fields);
    let text = |name: &str| json::get(&flat, name).and_then(Json::text);
    let says = |name: &str, wanted: &str| {
        json::get(&flat, name).is_some_and(|value| value.texts().iter().any(|t| t == wanted))
    };
    let mut told = Told::default();
    let time = json::get(&flat, "@timestamp").ok_or(Error::NoTime)?;
    told.time = Some(time.time(reading.options.utc_offset_seconds)?);
    told.host = ["host.name", "host.hostname", "agent.hostname"].iter().find_map(|n| text(n));
    let kind = text("auditd.message_type").map(|kind| kind.to_ascii_uppercase());
    for (name, value) in &flat {
        if let (Some(own), Some(value)) = (name.strip_prefix("auditd.data."), value.text()) {
            told.field(own.to_owned(), Cow::Owned(value.into()));
        }
    }
    for (name, own) in NAMES {
        // Each tag is the key of an audit rule.
        for value in json::get(&flat, name).map(Json::texts).unwrap_or_default() {
            told.field(own, Cow::Owned(value.into()));
        }
    }
    kind.into_iter().for_each(|kind| told.kind(kind));
    let started =
        ["executed", "process_started", "exec"].iter().any(|how| says("event.action", how))
            || says("event.type", "start")
            || text("auditd.data.syscall").is_some_and(|call| call.starts_with("execve"));
    if started {
        started_with(&flat, &mut told);
    }
    let address = text("destination.ip").and_then(|ip| ip.parse().ok());
    let port = text("destination.port").and_then(|port| port.parse().ok());
    told.peer = address.zip(port);
    told.paths = paths(&flat);
    let changed = ["creation", "change"].iter().any(|how| says("event.type", how));
    if let (Some(path), true) = (text("file.path"), changed && told.paths.is_empty()) {
        told.kind("PATH");
        told.paths.push(Path { name: Cow::Owned(path.into()), kind: "CREATE".into() });
    }
    told.event(&reading.around)
}

/// Adds the arguments of a started program.
fn started_with(flat: &Fields<'_>, told: &mut Told<'_>) {
    let of = |name| json::get(flat, name).map(Json::texts).unwrap_or_default();
    let mut arguments: Vec<Text> = of("process.args");
    if arguments.is_empty() {
        arguments = of("process.command_line");
    }
    told.kind("EXECVE");
    arguments.iter().for_each(|argument| told.argument("", argument));
}

/// Returns the paths of a system call.
fn paths(flat: &Fields<'_>) -> Vec<Path<'static>> {
    let Some(Json::List(items)) = json::get(flat, "auditd.paths") else { return Vec::new() };
    let path = |item: &Json<'_>| {
        let Json::Map(members) = item else { return None };
        let of = |name| json::get(members, name).and_then(Json::text).map(String::from);
        let kind = Cow::Owned(of("nametype").unwrap_or_default());
        Some(Path { name: Cow::Owned(of("name")?), kind })
    };
    items.iter().filter_map(path).collect()
}
