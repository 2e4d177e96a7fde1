//! Linux story steps as auditd records. The simulated audit rules watch program executions, account
//! and startup files, and connections made by interpreters.
//!
//! Each step is a command line, or an action of the enclosing process such as `@file PATH`.

use super::runner::{Account, Process, StoryRunner, hash};
use crate::names;
use crate::record::{AuditEvent, RecordBody};
use domain::entropy::mix64;
use std::fmt::Write as _;

/// The unset login UID or session ID of a daemon.
const UNSET: u32 = u32::MAX;

/// Returns the command line and account of a long-running process. `first` is the parent of a
/// story's top-level lines, and an unknown name is itself a command line.
pub(super) fn resident_process(name: &str) -> (&str, &str) {
    match name {
        "cron" => ("/usr/sbin/cron -f -P", "root"),
        "sshd" => ("/usr/sbin/sshd -D", "root"),
        "bash" => ("-bash", "user"),
        "desktop" => ("/usr/bin/gnome-shell", "user"),
        "nginx" => ("nginx: worker process", "www-data"),
        "php" => ("php-fpm: pool www", "www-data"),
        "java" => ("/usr/lib/jvm/java-21-openjdk-amd64/bin/java -jar /srv/app/app.jar", "app"),
        "dockerd" => ("/usr/bin/dockerd -H fd://", "root"),
        "postgres" => ("/usr/lib/postgresql/15/bin/postgres", "postgres"),
        "runner" => ("/usr/bin/gitlab-runner run", "gitlab-runner"),
        "first" | "systemd" => ("/lib/systemd/systemd --system --deserialize 31", "root"),
        command => (command, "root"),
    }
}

/// System accounts created by packages.
const SYSTEM_ACCOUNTS: [(&str, u32); 9] = [
    ("root", 0),
    ("www-data", 33),
    ("backup", 34),
    ("postgres", 110),
    ("nagios", 115),
    ("deploy", 995),
    ("gitlab-runner", 996),
    ("git", 997),
    ("app", 998),
];

/// Returns a system account's UID. An unlisted name gets a stable one below those of people.
pub(super) fn system_uid(name: &str) -> u32 {
    let known = SYSTEM_ACCOUNTS.iter().find(|(account, _)| *account == name);
    known.map_or(900 + (hash(name) % 90) as u32, |&(_, uid)| uid)
}

/// Returns the name that auditd logs for a UID.
fn user_name(runner: &StoryRunner<'_>, uid: u32) -> String {
    let service = SYSTEM_ACCOUNTS.iter().find(|(_, known)| *known == uid).map(|(name, _)| *name);
    let person = || {
        runner
            .net
            .world
            .people
            .iter()
            .find(|person| person.uid == uid)
            .map(|person| person.name.as_str())
    };
    let none = if uid == UNSET { "unset" } else { "unknown" };
    service.or_else(person).unwrap_or(none).to_owned()
}

/// Returns the path of the executable that a command line runs.
pub(super) fn image(command: &str) -> String {
    const SBIN: [&str; 16] = [
        "useradd",
        "usermod",
        "userdel",
        "groupadd",
        "chpasswd",
        "iptables",
        "ip6tables",
        "nft",
        "sysctl",
        "modprobe",
        "cron",
        "sshd",
        "logrotate",
        "fstrim",
        "reboot",
        "service",
    ];

    if command == "runc init" {
        // runc executes an in-memory copy of itself, so that no container can modify the binary.
        return "/memfd:runc_cloned:/proc/self/exe (deleted)".to_owned();
    }

    // Remove the decoration of process titles, as in `-bash` and `nginx: worker process`.
    let first = command.split(' ').next().unwrap_or(command).trim_start_matches('-');
    let first = first.trim_end_matches(':');
    // As on Debian, `/bin` is a link to `/usr/bin`, and `sh` one to `dash`.
    let first = first.strip_prefix("/bin/").unwrap_or(first);
    if first.starts_with('/') {
        return first.to_owned();
    }
    if let Some(local) = first.strip_prefix("./") {
        return format!("/srv/app/{local}");
    }

    let dir = if SBIN.contains(&first) { "sbin" } else { "bin" };
    format!("/usr/{dir}/{}", if first == "sh" { "dash" } else { first })
}

/// Splits a command line at spaces, respecting quotes.
fn arguments(command: &str) -> Vec<String> {
    let mut arguments = Vec::new();
    let mut current = String::new();
    let mut quote = None;
    for character in command.chars() {
        match (character, quote) {
            ('\'' | '"', None) => quote = Some(character),
            (_, Some(opening)) if character == opening => quote = None,
            (' ', None) => arguments.push(std::mem::take(&mut current)),
            _ => current.push(character),
        }
    }
    arguments.push(current);

    arguments.retain(|argument| !argument.is_empty());
    arguments
}

/// Encodes a value as auditd does: quoted, or in hex if it contains spaces, quotes, control
/// characters or non-ASCII bytes.
fn encode(text: &str) -> String {
    let needs_hex = text.bytes().any(|byte| byte <= b' ' || byte == b'"' || byte > b'~');
    if !needs_hex {
        return format!("\"{text}\"");
    }

    let mut hex = String::with_capacity(text.len() * 2);
    for byte in text.bytes() {
        // Writing to a `String` cannot fail.
        let _ = write!(hex, "{byte:02X}");
    }
    hex
}

/// The fixed fields of a `SYSCALL` record.
struct Syscall {
    /// The number on x86-64.
    number: u32,
    /// The return value.
    exit: u32,
    /// The number of `PATH` records that follow.
    items: u32,
}

const EXECVE: Syscall = Syscall { number: 59, exit: 0, items: 3 };
const OPENAT: Syscall = Syscall { number: 257, exit: 3, items: 2 };
const CONNECT: Syscall = Syscall { number: 42, exit: 0, items: 0 };

/// Returns the name of the call in a `SYSCALL` record.
fn syscall_name(record: &str) -> &'static str {
    if record.contains("syscall=42 ") {
        "connect"
    } else if record.contains("syscall=257 ") {
        "openat"
    } else {
        "execve"
    }
}

impl Account {
    /// Returns the login UID and session ID.
    fn login(&self) -> (u32, u32) {
        if self.logon == 0 { (UNSET, UNSET) } else { (self.login, self.logon as u32) }
    }
}

/// Returns a process's `comm`: the program's file name, which the kernel cuts to 15 characters.
fn comm(process: &Process) -> String {
    let first = process.command.split(' ').next().unwrap_or_default().trim_end_matches(':');
    first.rsplit('/').next().unwrap_or(first).chars().take(15).collect()
}

/// Returns the resolved names that auditd's enriched format appends for the IDs in `text`.
fn enriched(runner: &StoryRunner<'_>, text: &str) -> String {
    let number = |field: &str| {
        let value = text.split(' ').find_map(|part| part.strip_prefix(field))?;
        value.parse().ok()
    };
    let name = |field: &str| {
        let name = user_name(runner, number(field)?);
        Some(format!("{}\"{name}\"", field.to_ascii_uppercase()))
    };

    let fields = ["auid=", "uid=", "gid=", "euid=", "suid=", "fsuid=", "egid=", "sgid=", "fsgid="];
    fields.into_iter().filter_map(name).collect::<Vec<_>>().join(" ")
}

/// Emits `lines` as one event, in auditd's enriched format.
fn write(runner: &mut StoryRunner<'_>, mut lines: Vec<(&'static str, String)>) {
    for (kind, text) in &mut lines {
        let resolved = match *kind {
            "EXECVE" | "CWD" | "PROCTITLE" => continue,
            "PATH" => "OUID=\"root\" OGID=\"root\"".to_owned(),
            "SOCKADDR" => "SADDR={ saddr_fam=inet }".to_owned(),
            "SYSCALL" => {
                let call = syscall_name(text);
                format!("ARCH=x86_64 SYSCALL={call} {}", enriched(runner, text))
            }
            _ => enriched(runner, text),
        };
        // The ASCII group separator divides the raw fields from the resolved ones.
        text.push('\u{1d}');
        text.push_str(&resolved);
    }

    let event = AuditEvent { host: runner.host.name.clone(), lines };
    runner.emit(runner.at, RecordBody::Audit(Box::new(event)));
}

/// Formats a `SYSCALL` record. `key` names the audit rule that matched.
fn syscall(runner: &mut StoryRunner<'_>, process: &Process, call: Syscall, key: &str) -> String {
    let Syscall { number, exit, items } = call;
    let (auid, ses) = process.account.login();
    let uid = process.account.number;
    // Only human users have a terminal.
    let tty = if ses == UNSET || auid < 1_000 { "(none)" } else { "pts0" };
    let [a0, a1, a2, a3] = [(); 4].map(|()| names::hex(runner.rng, 12));

    format!(
        "arch=c000003e syscall={number} success=yes exit={exit} a0={a0} a1={a1} a2={a2} a3={a3} \
         items={items} ppid={} pid={} auid={auid} uid={uid} gid={uid} euid={uid} suid={uid} \
         fsuid={uid} egid={uid} sgid={uid} fsgid={uid} tty={tty} ses={ses} comm={} exe={} \
         subj=unconfined key={}",
        process.parent,
        process.pid,
        encode(&comm(process)),
        encode(&process.image),
        if key.is_empty() { "(null)".to_owned() } else { encode(key) },
    )
}

/// Formats the `PATH` record at position `item` of an event. `mode` is the octal type and
/// permissions. It starts with `0100` for a file, `0120` for a link and `040` for a directory.
fn path(item: u32, name: &str, kind: &str, mode: &str) -> (&'static str, String) {
    let inode = 130_000 + hash(name) % 3_000_000;
    let text = format!(
        "item={item} name={} inode={inode} dev=fd:01 mode={mode} ouid=0 ogid=0 rdev=00:00 \
         nametype={kind} cap_fp=0 cap_fi=0 cap_fe=0 cap_fver=0 cap_frootid=0",
        encode(name)
    );
    ("PATH", text)
}

/// Returns an account's working directory.
fn home(account: &Account) -> String {
    match account.number {
        0 if account.logon == 0 => "/".to_owned(),
        0 => "/root".to_owned(),
        33 => "/var/www/html".to_owned(),
        uid if uid < 1_000 => format!("/var/lib/{}", account.name),
        _ => format!("/home/{}", account.name),
    }
}

/// Emits a program execution and returns the new process.
pub(super) fn start(
    runner: &mut StoryRunner<'_>,
    parent: &Process,
    account: Account,
    command: String,
) -> Process {
    let process = Process {
        pid: runner.pid(),
        since: runner.at,
        image: image(&command),
        command,
        account,
        parent: parent.pid,
    };
    let arguments = arguments(&process.command);
    let call = syscall(runner, &process, EXECVE, "exec");

    let mut encoded_arguments = format!("argc={}", arguments.len());
    for (i, argument) in arguments.iter().enumerate() {
        // Writing to a `String` cannot fail.
        let _ = write!(encoded_arguments, " a{i}={}", encode(argument));
    }
    let called = match arguments.first() {
        Some(first) if first.starts_with('/') => first.clone(),
        _ => process.image.clone(),
    };
    let title: String = arguments.join("\0").chars().take(128).collect();

    let lines = vec![
        ("SYSCALL", call),
        ("EXECVE", encoded_arguments),
        ("CWD", format!("cwd={}", encode(&home(&process.account)))),
        path(0, &called, "NORMAL", "0100755"),
        path(1, &called, "NORMAL", if called == process.image { "0100755" } else { "0120777" }),
        path(2, "/lib64/ld-linux-x86-64.so.2", "NORMAL", "0100755"),
        ("PROCTITLE", format!("proctitle={}", encode(&title))),
    ];
    write(runner, lines);
    process
}

/// Emits the records of a step other than a program execution.
/// The step is written `@verb text`, and `account` is the one that it names, if any.
pub(super) fn run_step(
    runner: &mut StoryRunner<'_>,
    parent: &Process,
    account: Option<Account>,
    verb: &str,
    text: &str,
) {
    match verb {
        "file" => file(runner, parent, text),
        "net" => connection(runner, parent, text),
        "unit" => {
            let (name, kind) = text.split_once(' ').unwrap_or((text, "SERVICE_START"));
            let kind = if kind == "stop" { "SERVICE_STOP" } else { "SERVICE_START" };
            let message = format!(
                "pid=1 uid=0 auid={UNSET} ses={UNSET} subj=unconfined msg='unit={name} \
                 comm=\"systemd\" exe=\"/usr/lib/systemd/systemd\" hostname=? addr=? terminal=? \
                 res=success'"
            );
            write(runner, vec![(kind, message)]);
        }
        "logon" => logon(runner, account, text),
        "logoff" => {
            if let Some(account) = runner.last_logon.clone() {
                session(runner, parent, &account, &["USER_END", "CRED_DISP"], "/usr/sbin/sshd");
            }
        }
        "session" => {
            let account = account.unwrap_or_else(|| parent.account.clone());
            let kinds = ["USER_ACCT", "CRED_ACQ", "USER_START"];
            session(runner, parent, &account, &kinds, &parent.image.clone());
        }
        "refused" => {
            let account = account.unwrap_or_else(|| runner.account("user", None));
            let message =
                pam(runner, parent, &account, "authentication", "failed", "/usr/sbin/sshd");
            write(runner, vec![("USER_AUTH", message)]);
        }
        "sudo" => {
            let uid = parent.account.number;
            let (auid, ses) = parent.account.login();
            let message = format!(
                "pid={} uid={uid} auid={auid} ses={ses} subj=unconfined msg='cwd={} cmd={} \
                 exe=\"/usr/bin/sudo\" terminal=pts/0 res=success'",
                parent.pid,
                encode(&home(&parent.account)),
                encode(text),
            );
            write(runner, vec![("USER_CMD", message)]);
        }
        "log" => {
            let (kind, text) = text.split_once(' ').unwrap_or((text, ""));
            if let Some(kind) = RAW_RECORD_TYPES.iter().find(|known| **known == kind) {
                let uid = parent.account.number;
                let (auid, ses) = parent.account.login();
                let first = format!("pid={} uid={uid} auid={auid} ses={ses}", parent.pid);
                write(runner, vec![(kind, format!("{first} subj=unconfined {text}"))]);
            }
        }
        _ => {}
    }
}

/// Record types that a story can emit verbatim.
const RAW_RECORD_TYPES: [&str; 9] = [
    "ADD_USER",
    "ADD_GROUP",
    "DEL_USER",
    "USER_MGMT",
    "USER_CHAUTHTOK",
    "CONFIG_CHANGE",
    "DAEMON_ROTATE",
    "ANOM_PROMISCUOUS",
    "NETFILTER_CFG",
];

/// Emits a write to a watched file. `text` has the form `path key`.
fn file(runner: &mut StoryRunner<'_>, process: &Process, text: &str) {
    let (name, key) = text.rsplit_once(' ').unwrap_or((text, ""));
    let call = syscall(runner, process, OPENAT, key);
    let dir = name.rsplit_once('/').map_or("/", |(dir, _)| dir);
    let title = encode(&arguments(&process.command).join("\0"));

    let lines = vec![
        ("SYSCALL", call),
        ("CWD", format!("cwd={}", encode(&home(&process.account)))),
        path(0, &format!("{dir}/"), "PARENT", "040755"),
        path(1, name, "CREATE", "0100644"),
        ("PROCTITLE", format!("proctitle={title}")),
    ];
    write(runner, lines);
}

/// Emits an outgoing connection. `text` has the form `address:port`.
fn connection(runner: &mut StoryRunner<'_>, process: &Process, text: &str) {
    let (name, port) = text.rsplit_once(':').unwrap_or((text, "443"));
    let port: u16 = port.parse().unwrap_or(443);
    let std::net::IpAddr::V4(to) = super::activity::address(runner, name) else { return };

    let call = syscall(runner, process, CONNECT, "network");
    let octets: String = to.octets().iter().map(|octet| format!("{octet:02X}")).collect();
    let title = encode(&arguments(&process.command).join("\0"));

    // `saddr` is a `sockaddr_in` in hex: the family, the port, the address and padding.
    let lines = vec![
        ("SYSCALL", call),
        ("SOCKADDR", format!("saddr=0200{port:04X}{octets}0000000000000000")),
        ("PROCTITLE", format!("proctitle={title}")),
    ];
    write(runner, lines);
}

/// Formats the record of one PAM operation.
fn pam(
    runner: &StoryRunner<'_>,
    process: &Process,
    account: &Account,
    operation: &str,
    outcome: &str,
    program: &str,
) -> String {
    let ssh = program.ends_with("sshd");
    let from = runner.from.as_ref().map(|machine| machine.addr.to_string()).filter(|_| ssh);
    let from = from.as_deref().unwrap_or("?");
    let (auid, ses) = account.login();
    let terminal = match program.rsplit('/').next() {
        Some("sshd") => "ssh",
        Some("cron") => "cron",
        _ => "/dev/pts/0",
    };

    format!(
        "pid={} uid=0 auid={auid} ses={ses} subj=unconfined msg='op=PAM:{operation} \
         grantors=pam_permit acct={} exe={} hostname={from} addr={from} terminal={terminal} \
         res={outcome}'",
        process.pid,
        encode(&account.name),
        encode(program),
    )
}

/// Emits a successful PAM record of each of `kinds`.
fn session(
    runner: &mut StoryRunner<'_>,
    process: &Process,
    account: &Account,
    kinds: &[&'static str],
    program: &str,
) {
    for kind in kinds {
        let operation = match *kind {
            "USER_ACCT" => "accounting",
            "USER_START" => "session_open",
            "USER_END" => "session_close",
            _ => "setcred",
        };
        let message = pam(runner, process, account, operation, "success", program);
        write(runner, vec![(kind, message)]);
        runner.at = runner.at.plus_secs(0.002);
    }
}

/// Emits an SSH login, by key unless `text` is `password`.
fn logon(runner: &mut StoryRunner<'_>, account: Option<Account>, text: &str) {
    let mut account = account.unwrap_or_else(|| runner.account("user", None));
    account.logon = 1 + mix64(runner.key() ^ runner.at.micros() as u64) % 9_000;
    account.login = account.number;
    let mut daemon = runner.resident_process("sshd", None);
    daemon.pid = runner.pid();

    if text == "password" {
        let message = pam(runner, &daemon, &account, "authentication", "success", "/usr/sbin/sshd");
        write(runner, vec![("USER_AUTH", message)]);
    }
    session(runner, &daemon, &account, &["USER_ACCT", "CRED_ACQ"], "/usr/sbin/sshd");

    let (auid, ses) = account.login();
    let login = format!(
        "pid={} uid=0 subj=unconfined old-auid={UNSET} auid={auid} tty=(none) old-ses={UNSET} \
         ses={ses} res=1",
        daemon.pid
    );
    write(runner, vec![("LOGIN", login)]);
    session(runner, &daemon, &account, &["USER_START"], "/usr/sbin/sshd");
    runner.last_logon = Some(account);
}
