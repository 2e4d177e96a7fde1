//! Windows story steps other than process creation: files, registry keys, DNS queries, connections,
//! scripts, services and scheduled tasks.
//!
//! Each step handled here is a verb and its text, such as `@file C:\a.log`, and is an action of the
//! enclosing process.

use super::runner::{Account, Process, StoryRunner, fqdn, hash};
use super::windows::{process_fields, utc};
use crate::distributions::between;
use crate::world::{external_address, is_local};
use domain::entropy::Rng;
use std::net::IpAddr;

/// Emits the records of the step `verb`. `text` is the rest of its line, and the numbers are
/// Sysmon's event IDs. `run_as` is the account that the step names in place of the parent's.
pub(super) fn run_step(
    runner: &mut StoryRunner<'_>,
    parent: &Process,
    run_as: Option<Account>,
    verb: &str,
    text: &str,
) {
    let user = ("User", parent.account.qualified_name());
    let mut data = process_fields(runner, parent);

    match verb {
        "file" => {
            let created = ("CreationUtcTime", utc(runner.at));
            data.extend([("TargetFilename", text.into()), created, user]);
            runner.sysmon(11, data);
        }
        "reg" => {
            let (key, value) = text.split_once(" = ").unwrap_or((text, "Binary Data"));
            data.insert(0, ("EventType", "SetValue".into()));
            data.extend([("TargetObject", key.into()), ("Details", value.into()), user]);
            runner.sysmon(13, data);
        }
        "load" => {
            let signed = text.starts_with(r"C:\Windows") || text.starts_with(r"C:\Program Files");
            data.extend([("ImageLoaded", text.into()), ("Signed", signed.to_string()), user]);
            runner.sysmon(7, data);
        }
        "pipe" => {
            data.insert(0, ("EventType", "CreatePipe".into()));
            data.extend([("PipeName", text.into()), user]);
            runner.sysmon(17, data);
        }
        "dns" => dns_query(runner, parent, text),
        "net" => network_connection(runner, parent, text),
        "open" => process_access(runner, parent, text),
        "script" => script(runner, parent, text),
        "service" => service(runner, &run_as.unwrap_or_else(|| parent.account.clone()), text),
        "task" => task(runner, &run_as.unwrap_or_else(|| parent.account.clone()), text),
        _ => super::logons::run_step(runner, parent, run_as, verb, text),
    }
}

/// Resolves a name. An internal name maps to its machine, and an external one to a stable address.
pub(super) fn address(runner: &StoryRunner<'_>, name: &str) -> IpAddr {
    if let Ok(address) = name.parse() {
        return address;
    }

    let world = &runner.net.world;
    let short = name.split('.').next().unwrap_or(name);
    if let Some(machine) = world.machines.iter().find(|machine| machine.name == short) {
        return machine.addr;
    }

    match world.sites.iter().find(|site| site.name == name) {
        Some(site) => site.addrs[0],
        None => external_address(&mut Rng::new(hash(name))),
    }
}

/// Emits Sysmon's event 22 for a successful lookup of `name`.
fn dns_query(runner: &mut StoryRunner<'_>, process: &Process, name: &str) {
    let to = address(runner, name);
    let results = if is_local(to) { format!("{to};") } else { format!("::ffff:{to};") };
    let mut data = process_fields(runner, process);
    data.insert(2, ("QueryName", name.to_owned()));
    data.insert(3, ("QueryStatus", "0".to_owned()));
    data.insert(4, ("QueryResults", results));
    data.push(("User", process.account.qualified_name()));
    runner.sysmon(22, data);
}

/// Emits Sysmon's event 3 for an outgoing TCP connection. `text` is `host` or `host:port`.
fn network_connection(runner: &mut StoryRunner<'_>, process: &Process, text: &str) {
    let (name, port) = text.rsplit_once(':').unwrap_or((text, "443"));
    let to = address(runner, name);
    let service = match port {
        "443" => "https",
        "80" => "http",
        "445" => "microsoft-ds",
        "88" => "kerberos",
        "389" => "ldap",
        _ => "-",
    };
    let named = if name.parse::<IpAddr>().is_ok() { "-" } else { name };

    let mut data = process_fields(runner, process);
    data.extend([
        ("User", process.account.qualified_name()),
        ("Protocol", "tcp".to_owned()),
        ("Initiated", "true".to_owned()),
        ("SourceIsIpv6", "false".to_owned()),
        ("SourceIp", runner.host.addr.to_string()),
        ("SourceHostname", fqdn(&runner.host).to_string()),
        ("SourcePort", between(runner.rng, 49_700, 65_500).to_string()),
        ("SourcePortName", "-".to_owned()),
        ("DestinationIsIpv6", "false".to_owned()),
        ("DestinationIp", to.to_string()),
        ("DestinationHostname", named.to_owned()),
        ("DestinationPort", port.to_owned()),
        ("DestinationPortName", service.to_owned()),
    ]);
    runner.sysmon(3, data);
}

/// Emits a process access event. `text` has the form `lsass 0x1010 | call trace`.
fn process_access(runner: &mut StoryRunner<'_>, process: &Process, text: &str) {
    let (spec, calls) = text.split_once(" | ").unwrap_or((text, ""));
    let (name, access) = spec.split_once(' ').unwrap_or((spec, "0x1000"));
    let target = runner.resident_process(name, None);
    let default_trace =
        r"C:\Windows\SYSTEM32\ntdll.dll+9fc24|C:\Windows\System32\KERNELBASE.dll+2c13e";
    let calls = if calls.is_empty() { default_trace } else { calls };

    let data = vec![
        ("SourceProcessGUID", runner.guid(process)),
        ("SourceProcessId", process.pid.to_string()),
        ("SourceThreadId", (4 * between(runner.rng, 200, 4_000)).to_string()),
        ("SourceImage", process.image.clone()),
        ("TargetProcessGUID", runner.guid(&target)),
        ("TargetProcessId", target.pid.to_string()),
        ("TargetImage", target.image.clone()),
        ("GrantedAccess", access.to_owned()),
        ("CallTrace", calls.to_owned()),
        ("SourceUser", process.account.qualified_name()),
        ("TargetUser", target.account.qualified_name()),
    ];
    runner.sysmon(10, data);
}

/// Emits a PowerShell script block. In `text`, `¶` separates lines, and an optional prefix
/// `path ::` gives the script's path.
fn script(runner: &mut StoryRunner<'_>, process: &Process, text: &str) {
    let (path, block) = text.split_once(" :: ").unwrap_or(("", text));
    let id = runner.expand("{{guid}}");
    let data = vec![
        ("MessageNumber", "1".to_owned()),
        ("MessageTotal", "1".to_owned()),
        ("ScriptBlockText", block.replace('¶', "\r\n")),
        ("ScriptBlockId", id),
        ("Path", path.to_owned()),
    ];
    runner.log("powershell", 4104, data);

    // A third of the machines also have module logging enabled.
    let mut words = block.split(|c: char| !c.is_alphanumeric() && c != '-');
    if hash(&runner.host.name).is_multiple_of(3)
        && let Some(command) = words.find(|word| is_cmdlet(word))
    {
        let context = format!(
            "        Severity = Informational\r\n        Host Name = ConsoleHost\r\n        \
             Host Application = {}\r\n        Command Name = {command}\r\n        Command Type = \
             Cmdlet\r\n        Script Name = {path}\r\n        User = {}\r\n",
            process.command,
            process.account.qualified_name()
        );
        let payload = format!("CommandInvocation({command}): \"{command}\"\r\n");
        let data =
            vec![("ContextInfo", context), ("UserData", String::new()), ("Payload", payload)];
        runner.log("powershell", 4103, data);
    }
}

/// Returns whether `word` has the form `Verb-Noun`.
fn is_cmdlet(word: &str) -> bool {
    let Some((verb, noun)) = word.split_once('-') else { return false };
    verb.starts_with(char::is_uppercase) && noun.starts_with(char::is_uppercase)
}

/// Emits a service installation. `text` has the form `name | path | start type`.
fn service(runner: &mut StoryRunner<'_>, account: &Account, text: &str) {
    let mut parts = text.split(" | ");
    let name = parts.next().unwrap_or("-").to_owned();
    let path = parts.next().unwrap_or("-").to_owned();
    let start = parts.next().unwrap_or("auto start").to_owned();

    let data = vec![
        ("ServiceName", name.clone()),
        ("ImagePath", path.clone()),
        ("ServiceType", "user mode service".to_owned()),
        ("StartType", start.clone()),
        ("AccountName", "LocalSystem".to_owned()),
    ];
    runner.log("system", 7045, data);

    // Servers also audit the installation. Start type 2 is automatic, and 3 is on demand.
    if runner.host.is_server() {
        let mut data = runner.subject(account);
        let number = if start.starts_with("auto") { "2" } else { "3" };
        data.extend([
            ("ServiceName", name),
            ("ServiceFileName", path),
            ("ServiceType", "0x10".to_owned()),
            ("ServiceStartType", number.to_owned()),
            ("ServiceAccount", "LocalSystem".to_owned()),
        ]);
        runner.log("security", 4697, data);
    }
}

/// Emits a scheduled task registration. `text` has the form `\name | command | arguments`.
fn task(runner: &mut StoryRunner<'_>, account: &Account, text: &str) {
    let mut parts = text.split(" | ");
    let name = parts.next().unwrap_or_default().to_owned();
    let command = parts.next().unwrap_or_default();
    let arguments = parts.next().unwrap_or_default();

    let escaped = |text: &str| text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    let content = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-16\"?>\r\n<Task version=\"1.2\" \
         xmlns=\"http://schemas.microsoft.com/windows/2004/02/mit/task\">\r\n  <RegistrationInfo>\
         \r\n    <Author>{}</Author>\r\n    <URI>{name}</URI>\r\n  </RegistrationInfo>\r\n  \
         <Actions Context=\"Author\">\r\n    <Exec>\r\n      <Command>{}</Command>\r\n      \
         <Arguments>{}</Arguments>\r\n    </Exec>\r\n  </Actions>\r\n</Task>",
        account.qualified_name(),
        escaped(command),
        escaped(arguments),
    );

    let mut data = runner.subject(account);
    data.extend([("TaskName", name.clone()), ("TaskContent", content)]);
    runner.log("security", 4698, data);
    runner.log("tasks", 106, vec![("TaskName", name), ("UserContext", account.qualified_name())]);
}

/// Emits an arbitrary event. `text` has the form `channel id name=value; name=value`.
pub(super) fn raw_event(
    runner: &mut StoryRunner<'_>,
    parent: &Process,
    run_as: Option<Account>,
    text: &'static str,
) {
    let mut words = text.splitn(3, ' ');
    let channel = words.next().unwrap_or_default();
    let id = words.next().and_then(|id| id.parse().ok()).unwrap_or_default();
    let account = run_as.unwrap_or_else(|| parent.account.clone());

    let mut data = match channel {
        "security" => runner.subject(&account),
        "sysmon" => process_fields(runner, parent),
        _ => Vec::new(),
    };
    for pair in words.next().unwrap_or_default().split("; ") {
        if let Some((name, value)) = pair.split_once('=') {
            let value = runner.expand(value);
            // A story may override the `Subject*` fields filled in above. Others are appended.
            match data.iter_mut().find(|(known, _)| *known == name && name.starts_with("Subject")) {
                Some((_, default)) => *default = value,
                None => data.push((name, value)),
            }
        }
    }

    // Windows names the client of a remote logon and of every access to a share.
    let has_client = data.iter().any(|(name, _)| *name == "IpAddress");
    if let Some(client) = &runner.from
        && matches!(id, 4625 | 5140 | 5145)
        && !has_client
    {
        data.push(("IpAddress", client.addr.to_string()));
    }
    if channel == "sysmon" { runner.sysmon(id, data) } else { runner.log(channel, id, data) }
}
