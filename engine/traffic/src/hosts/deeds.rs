//! Windows story steps other than process creation: files, registry keys, DNS queries, connections,
//! scripts, services and scheduled tasks.

use super::stage::{Account, Process, Stage, hash};
use super::windows::{acting, utc};
use crate::draw::between;
use crate::world::{is_local, outside};
use std::net::IpAddr;
use threat::entropy::Rng;

/// Emits the records of the step `verb`.
pub(super) fn act(
    stage: &mut Stage<'_>,
    above: &Process,
    who: Option<Account>,
    verb: &str,
    text: &str,
) {
    let user = ("User", above.account.full());
    let mut data = acting(stage, above);
    match verb {
        "file" => {
            data.extend([
                ("TargetFilename", text.into()),
                ("CreationUtcTime", utc(stage.at)),
                user,
            ]);
            stage.sysmon(11, data);
        }
        "reg" => {
            let (key, value) = text.split_once(" = ").unwrap_or((text, "Binary Data"));
            data.insert(0, ("EventType", "SetValue".into()));
            data.extend([("TargetObject", key.into()), ("Details", value.into()), user]);
            stage.sysmon(13, data);
        }
        "load" => {
            let signed = text.starts_with(r"C:\Windows") || text.starts_with(r"C:\Program Files");
            data.extend([("ImageLoaded", text.into()), ("Signed", signed.to_string()), user]);
            stage.sysmon(7, data);
        }
        "pipe" => {
            data.insert(0, ("EventType", "CreatePipe".into()));
            data.extend([("PipeName", text.into()), user]);
            stage.sysmon(17, data);
        }
        "dns" => looked_up(stage, above, text),
        "net" => connected(stage, above, text),
        "open" => opened(stage, above, text),
        "script" => script(stage, above, text),
        "service" => service(stage, above, who, text),
        "task" => task(stage, above, who, text),
        _ => super::logons::act(stage, above, who, verb, text),
    }
}

/// Resolves a name. An internal name maps to its machine, and an external one to a stable address.
pub(super) fn address(stage: &Stage<'_>, name: &str) -> IpAddr {
    let short = name.split('.').next().unwrap_or(name);
    let machine = stage.net.world.machines.iter().find(|m| m.name == short);
    name.parse().ok().or_else(|| machine.map(|m| m.addr)).unwrap_or_else(|| {
        let site = stage.net.world.sites.iter().find(|s| s.name == name);
        site.map_or_else(|| outside(&mut Rng::new(hash(name))), |s| s.addrs[0])
    })
}

fn looked_up(stage: &mut Stage<'_>, process: &Process, name: &str) {
    let to = address(stage, name);
    let results = if is_local(to) { format!("{to};") } else { format!("::ffff:{to};") };
    let mut data = acting(stage, process);
    data.insert(2, ("QueryName", name.to_owned()));
    data.insert(3, ("QueryStatus", "0".to_owned()));
    data.insert(4, ("QueryResults", results));
    data.push(("User", process.account.full()));
    stage.sysmon(22, data);
}

fn connected(stage: &mut Stage<'_>, process: &Process, text: &str) {
    let (name, port) = text.rsplit_once(':').unwrap_or((text, "443"));
    let to = address(stage, name);
    let service = match port {
        "443" => "https",
        "80" => "http",
        "445" => "microsoft-ds",
        "88" => "kerberos",
        "389" => "ldap",
        _ => "-",
    };
    let named = if name.parse::<IpAddr>().is_ok() { "-" } else { name };
    let mut data = acting(stage, process);
    data.extend([
        ("User", process.account.full()),
        ("Protocol", "tcp".to_owned()),
        ("Initiated", "true".to_owned()),
        ("SourceIsIpv6", "false".to_owned()),
        ("SourceIp", stage.host.addr.to_string()),
        ("SourceHostname", stage.full_name().to_string()),
        ("SourcePort", between(stage.rng, 49_700, 65_500).to_string()),
        ("SourcePortName", "-".to_owned()),
        ("DestinationIsIpv6", "false".to_owned()),
        ("DestinationIp", to.to_string()),
        ("DestinationHostname", named.to_owned()),
        ("DestinationPort", port.to_owned()),
        ("DestinationPortName", service.to_owned()),
    ]);
    stage.sysmon(3, data);
}

/// Emits a process access event. `text` has the form `lsass 0x1010 | call trace`.
fn opened(stage: &mut Stage<'_>, process: &Process, text: &str) {
    let (what, calls) = text.split_once(" | ").unwrap_or((text, ""));
    let (name, access) = what.split_once(' ').unwrap_or((what, "0x1000"));
    let target = stage.standing(name, None);
    let usual = r"C:\Windows\SYSTEM32\ntdll.dll+9fc24|C:\Windows\System32\KERNELBASE.dll+2c13e";
    let calls = if calls.is_empty() { usual } else { calls };
    let data = vec![
        ("SourceProcessGUID", stage.guid(process)),
        ("SourceProcessId", process.pid.to_string()),
        ("SourceThreadId", (4 * between(stage.rng, 200, 4_000)).to_string()),
        ("SourceImage", process.image.clone()),
        ("TargetProcessGUID", stage.guid(&target)),
        ("TargetProcessId", target.pid.to_string()),
        ("TargetImage", target.image.clone()),
        ("GrantedAccess", access.to_owned()),
        ("CallTrace", calls.to_owned()),
        ("SourceUser", process.account.full()),
        ("TargetUser", target.account.full()),
    ];
    stage.sysmon(10, data);
}

/// Emits a PowerShell script block. In `text`, a pilcrow separates lines, and an optional `path ::
/// ` prefix gives the script's path.
fn script(stage: &mut Stage<'_>, by: &Process, text: &str) {
    let (path, block) = text.split_once(" :: ").unwrap_or(("", text));
    let id = stage.fill("{{guid}}");
    let data = vec![
        ("MessageNumber", "1".to_owned()),
        ("MessageTotal", "1".to_owned()),
        ("ScriptBlockText", block.replace('¶', "\r\n")),
        ("ScriptBlockId", id),
        ("Path", path.to_owned()),
    ];
    stage.log("powershell", 4104, data);
    // A third of the machines also have module logging enabled.
    let is_command = |w: &&str| {
        let (verb, noun) = w.split_once('-').unwrap_or(("", ""));
        verb.starts_with(char::is_uppercase) && noun.starts_with(char::is_uppercase)
    };
    let words = block.split(|c: char| !c.is_alphanumeric() && c != '-');
    if hash(&stage.host.name).is_multiple_of(3)
        && let Some(command) = words.into_iter().find(is_command)
    {
        let context = format!(
            "        Severity = Informational\r\n        Host Name = ConsoleHost\r\n        \
             Host Application = {}\r\n        Command Name = {command}\r\n        Command Type = \
             Cmdlet\r\n        Script Name = {path}\r\n        User = {}\r\n",
            by.command,
            by.account.full()
        );
        let payload = format!("CommandInvocation({command}): \"{command}\"\r\n");
        let data =
            vec![("ContextInfo", context), ("UserData", String::new()), ("Payload", payload)];
        stage.log("powershell", 4103, data);
    }
}

/// Emits a service installation. `text` has the form `name | path | start type`.
fn service(stage: &mut Stage<'_>, above: &Process, who: Option<Account>, text: &str) {
    let mut parts = text.split(" | ");
    let mut part = |or: &str| parts.next().unwrap_or(or).to_owned();
    let (name, path, start) = (part("-"), part("-"), part("auto start"));
    let by = who.unwrap_or_else(|| above.account.clone());
    stage.log(
        "system",
        7045,
        vec![
            ("ServiceName", name.clone()),
            ("ImagePath", path.clone()),
            ("ServiceType", "user mode service".to_owned()),
            ("StartType", start.clone()),
            ("AccountName", "LocalSystem".to_owned()),
        ],
    );
    if stage.host.is_server() {
        let mut data = stage.subject(&by);
        let number = if start.starts_with("auto") { "2" } else { "3" };
        data.extend([
            ("ServiceName", name),
            ("ServiceFileName", path),
            ("ServiceType", "0x10".to_owned()),
            ("ServiceStartType", number.to_owned()),
            ("ServiceAccount", "LocalSystem".to_owned()),
        ]);
        stage.log("security", 4697, data);
    }
}

/// Emits a scheduled task registration. `text` has the form `\name | command | arguments`.
fn task(stage: &mut Stage<'_>, above: &Process, who: Option<Account>, text: &str) {
    let mut parts = text.split(" | ");
    let mut part = || parts.next().unwrap_or_default().to_owned();
    let (name, command, arguments) = (part(), part(), part());
    let by = who.unwrap_or_else(|| above.account.clone());
    let escaped = |text: &str| text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    let content = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-16\"?>\r\n<Task version=\"1.2\" \
         xmlns=\"http://schemas.microsoft.com/windows/2004/02/mit/task\">\r\n  <RegistrationInfo>\
         \r\n    <Author>{}</Author>\r\n    <URI>{name}</URI>\r\n  </RegistrationInfo>\r\n  \
         <Actions Context=\"Author\">\r\n    <Exec>\r\n      <Command>{}</Command>\r\n      \
         <Arguments>{}</Arguments>\r\n    </Exec>\r\n  </Actions>\r\n</Task>",
        by.full(),
        escaped(&command),
        escaped(&arguments),
    );
    let mut data = stage.subject(&by);
    data.extend([("TaskName", name.clone()), ("TaskContent", content)]);
    stage.log("security", 4698, data);
    stage.log("tasks", 106, vec![("TaskName", name), ("UserContext", by.full())]);
}

/// Emits an arbitrary event. `text` has the form `channel id name=value; name=value`.
pub(super) fn told(
    stage: &mut Stage<'_>,
    above: &Process,
    who: Option<Account>,
    text: &'static str,
) {
    let mut words = text.splitn(3, ' ');
    let channel = words.next().unwrap_or_default();
    let id = words.next().and_then(|id| id.parse().ok()).unwrap_or_default();
    let by = who.unwrap_or_else(|| above.account.clone());
    let mut data = match channel {
        "security" => stage.subject(&by),
        "sysmon" => acting(stage, above),
        _ => Vec::new(),
    };
    for pair in words.next().unwrap_or_default().split("; ") {
        if let Some((name, value)) = pair.split_once('=') {
            data.push((name, stage.fill(value)));
        }
    }
    if channel == "sysmon" { stage.sysmon(id, data) } else { stage.log(channel, id, data) }
}
