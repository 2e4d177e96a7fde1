//! Linux story steps as auditd records. The simulated audit rules watch program executions, account
//! and startup files, and connections made by interpreters.

use super::stage::{Account, Process, Stage, hash};
use crate::names;
use crate::record::{AuditEvent, Body};
use std::fmt::Write as _;
use threat::entropy::mix64;

/// The unset login UID or session ID of a daemon.
const UNSET: u32 = u32::MAX;

/// Returns the command line and account of a long-running process.
pub(super) fn standing(name: &str) -> (&str, &str) {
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
const SERVICES: [(&str, u32); 9] = [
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

/// Returns the UID of a system account.
pub(super) fn number(name: &str) -> u32 {
    SERVICES.iter().find(|(n, _)| *n == name).map_or(900 + (hash(name) % 90) as u32, |s| s.1)
}

/// Returns the name that auditd logs for a UID.
fn name_of(stage: &Stage<'_>, uid: u32) -> String {
    let service = SERVICES.iter().find(|(_, n)| *n == uid).map(|(name, _)| *name);
    let person = || stage.net.world.people.iter().find(|p| p.uid == uid).map(|p| p.name.as_str());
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
    let first = command.split(' ').next().unwrap_or(command).trim_start_matches('-');
    let first = first.trim_end_matches(':');
    let first = first.strip_prefix("/bin/").unwrap_or(first);
    if first.starts_with('/') {
        return first.to_owned();
    }
    if let Some(local) = first.strip_prefix("./") {
        return format!("/srv/app/{local}");
    }
    let folder = if SBIN.contains(&first) { "sbin" } else { "bin" };
    format!("/usr/{folder}/{}", if first == "sh" { "dash" } else { first })
}

/// Splits a command line at spaces, respecting quotes.
fn arguments(command: &str) -> Vec<String> {
    let (mut all, mut one, mut quote) = (Vec::new(), String::new(), None);
    for c in command.chars() {
        match (c, quote) {
            ('\'' | '"', None) => quote = Some(c),
            (c, Some(q)) if c == q => quote = None,
            (' ', None) => all.extend(Some(std::mem::take(&mut one)).filter(|a| !a.is_empty())),
            _ => one.push(c),
        }
    }
    all.extend(Some(one).filter(|a| !a.is_empty()));
    all
}

/// Encodes a value as auditd does: quoted, or in hex if it contains spaces, quotes, control
/// characters or non-ASCII bytes.
fn told(text: &str) -> String {
    if text.bytes().any(|b| b <= b' ' || b == b'"' || b > b'~') {
        text.bytes().fold(String::with_capacity(text.len() * 2), |mut hex, b| {
            // Writing to a `String` cannot fail.
            let _ = write!(hex, "{b:02X}");
            hex
        })
    } else {
        format!("\"{text}\"")
    }
}

const CALLS: [(&str, &str); 2] = [("syscall=42 ", "connect"), ("syscall=257 ", "openat")];

impl Account {
    /// Returns the login UID and session ID.
    fn login(&self) -> (u32, u32) {
        if self.logon == 0 { (UNSET, UNSET) } else { (self.login, self.logon as u32) }
    }
}

/// Returns a process's `comm`.
fn short(by: &Process) -> String {
    let first = by.command.split(' ').next().unwrap_or_default().trim_end_matches(':');
    first.rsplit('/').next().unwrap_or(first).chars().take(15).collect()
}

/// Returns the resolved names that auditd's enriched format appends for the IDs in `text`.
fn enriched(stage: &Stage<'_>, text: &str) -> String {
    let number = |field: &str| {
        let value = text.split(' ').find_map(|part| part.strip_prefix(field))?;
        value.parse().ok()
    };
    let mut names = String::new();
    for field in ["auid=", "uid=", "gid=", "euid=", "suid=", "fsuid=", "egid=", "sgid=", "fsgid="] {
        if let Some(uid) = number(field) {
            let name = name_of(stage, uid);
            let field = field.to_ascii_uppercase();
            // Writing to a `String` cannot fail.
            let _ = write!(names, "{}{field}\"{name}\"", if names.is_empty() { "" } else { " " });
        }
    }
    names
}

fn write(stage: &mut Stage<'_>, mut lines: Vec<(&'static str, String)>) {
    for (kind, text) in &mut lines {
        let more = match *kind {
            "EXECVE" | "CWD" | "PROCTITLE" => continue,
            "PATH" => "OUID=\"root\" OGID=\"root\"".to_owned(),
            "SOCKADDR" => "SADDR={ saddr_fam=inet }".to_owned(),
            "SYSCALL" => {
                let call = CALLS.iter().find(|c| text.contains(c.0)).map_or("execve", |c| c.1);
                format!("ARCH=x86_64 SYSCALL={call} {}", enriched(stage, text))
            }
            _ => enriched(stage, text),
        };
        text.push('\u{1d}');
        text.push_str(&more);
    }
    let event = AuditEvent { host: stage.host.name.clone(), lines };
    stage.emit(stage.at, Body::Audit(Box::new(event)));
}

/// Formats a `SYSCALL` record.
fn call(
    stage: &mut Stage<'_>,
    by: &Process,
    (number, exit, items): (u32, u32, u32),
    key: &str,
) -> String {
    let who = &by.account;
    let ((auid, ses), uid) = (who.login(), who.number);
    // Only human users have a terminal.
    let tty = if ses == UNSET || auid < 1_000 { "(none)" } else { "pts0" };
    let a: Vec<String> = (0..4).map(|_| names::hex(stage.rng, 12)).collect();
    format!(
        "arch=c000003e syscall={number} success=yes exit={exit} a0={} a1={} a2={} a3={} \
         items={items} ppid={} pid={} auid={auid} uid={uid} gid={uid} euid={uid} suid={uid} \
         fsuid={uid} egid={uid} sgid={uid} fsgid={uid} tty={tty} ses={ses} comm={} exe={} \
         subj=unconfined key={}",
        a[0],
        a[1],
        a[2],
        a[3],
        by.parent,
        by.pid,
        told(&short(by)),
        told(&by.image),
        if key.is_empty() { "(null)".to_owned() } else { told(key) },
    )
}

fn path(item: u32, name: &str, kind: &str, mode: &str) -> (&'static str, String) {
    let inode = 130_000 + hash(name) % 3_000_000;
    let text = format!(
        "item={item} name={} inode={inode} dev=fd:01 mode={mode} ouid=0 ogid=0 rdev=00:00 \
         nametype={kind} cap_fp=0 cap_fi=0 cap_fe=0 cap_fver=0 cap_frootid=0",
        told(name)
    );
    ("PATH", text)
}

/// Returns an account's working directory.
fn home(who: &Account) -> String {
    match who.number {
        0 if who.logon == 0 => "/".to_owned(),
        0 => "/root".to_owned(),
        33 => "/var/www/html".to_owned(),
        n if n < 1_000 => format!("/var/lib/{}", who.name),
        _ => format!("/home/{}", who.name),
    }
}

/// Emits a program execution and returns the new process.
pub(super) fn start(
    stage: &mut Stage<'_>,
    above: &Process,
    account: Account,
    command: String,
) -> Process {
    let (pid, since, image) = (stage.pid(), stage.at, image(&command));
    let process = Process { pid, since, image, command, account, parent: above.pid };
    let arguments = arguments(&process.command);
    let call = call(stage, &process, (59, 0, 3), "exec");
    let mut told_arguments = format!("argc={}", arguments.len());
    for (i, argument) in arguments.iter().enumerate() {
        // Writing to a `String` cannot fail.
        let _ = write!(told_arguments, " a{i}={}", told(argument));
    }
    let called = match arguments.first() {
        Some(first) if first.starts_with('/') => first.clone(),
        _ => process.image.clone(),
    };
    let title: String = arguments.join("\0").chars().take(128).collect();
    let lines = vec![
        ("SYSCALL", call),
        ("EXECVE", told_arguments),
        ("CWD", format!("cwd={}", told(&home(&process.account)))),
        path(0, &called, "NORMAL", "0100755"),
        path(1, &called, "NORMAL", if called == process.image { "0100755" } else { "0120777" }),
        path(2, "/lib64/ld-linux-x86-64.so.2", "NORMAL", "0100755"),
        ("PROCTITLE", format!("proctitle={}", told(&title))),
    ];
    write(stage, lines);
    process
}

/// Emits the records of a step other than a program execution.
pub(super) fn act(
    stage: &mut Stage<'_>,
    above: &Process,
    who: Option<Account>,
    verb: &str,
    text: &str,
) {
    match verb {
        "file" => file(stage, above, text),
        "net" => connection(stage, above, text),
        "unit" => {
            let (name, kind) = text.split_once(' ').unwrap_or((text, "SERVICE_START"));
            let kind = if kind == "stop" { "SERVICE_STOP" } else { "SERVICE_START" };
            let message = format!(
                "pid=1 uid=0 auid={UNSET} ses={UNSET} subj=unconfined msg='unit={name} \
                 comm=\"systemd\" exe=\"/usr/lib/systemd/systemd\" hostname=? addr=? terminal=? \
                 res=success'"
            );
            write(stage, vec![(kind, message)]);
        }
        "logon" => logon(stage, who, text),
        "logoff" => {
            if let Some(who) = stage.guest.clone() {
                session(stage, above, &who, &["USER_END", "CRED_DISP"], "/usr/sbin/sshd");
            }
        }
        "session" => {
            let who = who.unwrap_or_else(|| above.account.clone());
            let kinds = ["USER_ACCT", "CRED_ACQ", "USER_START"];
            session(stage, above, &who, &kinds, &above.image.clone());
        }
        "refused" => {
            let who = who.unwrap_or_else(|| stage.account("user", None));
            let message = pam(stage, above, &who, ("authentication", "failed"), "/usr/sbin/sshd");
            write(stage, vec![("USER_AUTH", message)]);
        }
        "sudo" => {
            let (uid, (auid, ses)) = (above.account.number, above.account.login());
            let message = format!(
                "pid={} uid={uid} auid={auid} ses={ses} subj=unconfined msg='cwd={} cmd={} \
                 exe=\"/usr/bin/sudo\" terminal=pts/0 res=success'",
                above.pid,
                told(&home(&above.account)),
                told(text),
            );
            write(stage, vec![("USER_CMD", message)]);
        }
        "log" => {
            let (kind, text) = text.split_once(' ').unwrap_or((text, ""));
            if let Some(kind) = KINDS.iter().find(|k| **k == kind) {
                let (uid, (auid, ses)) = (above.account.number, above.account.login());
                let first = format!("pid={} uid={uid} auid={auid} ses={ses}", above.pid);
                write(stage, vec![(kind, format!("{first} subj=unconfined {text}"))]);
            }
        }
        _ => {}
    }
}

/// Record types that a story can emit verbatim.
const KINDS: [&str; 9] = [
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
fn file(stage: &mut Stage<'_>, by: &Process, text: &str) {
    let (name, key) = text.rsplit_once(' ').unwrap_or((text, ""));
    let call = call(stage, by, (257, 3, 2), key);
    let folder = name.rsplit_once('/').map_or("/", |(folder, _)| folder);
    let title = told(&arguments(&by.command).join("\0"));
    let lines = vec![
        ("SYSCALL", call),
        ("CWD", format!("cwd={}", told(&home(&by.account)))),
        path(0, &format!("{folder}/"), "PARENT", "040755"),
        path(1, name, "CREATE", "0100644"),
        ("PROCTITLE", format!("proctitle={title}")),
    ];
    write(stage, lines);
}

/// Emits an outgoing connection. `text` has the form `address:port`.
fn connection(stage: &mut Stage<'_>, by: &Process, text: &str) {
    let (name, port) = text.rsplit_once(':').unwrap_or((text, "443"));
    let port: u16 = port.parse().unwrap_or(443);
    let std::net::IpAddr::V4(to) = super::deeds::address(stage, name) else { return };
    let call = call(stage, by, (42, 0, 0), "network");
    let octets: String = to.octets().iter().map(|b| format!("{b:02X}")).collect();
    let title = told(&arguments(&by.command).join("\0"));
    let lines = vec![
        ("SYSCALL", call),
        ("SOCKADDR", format!("saddr=0200{port:04X}{octets}0000000000000000")),
        ("PROCTITLE", format!("proctitle={title}")),
    ];
    write(stage, lines);
}

/// Formats a PAM record.
fn pam(
    stage: &Stage<'_>,
    by: &Process,
    who: &Account,
    (operation, outcome): (&str, &str),
    program: &str,
) -> String {
    let ssh = program.ends_with("sshd");
    let from = stage.from.as_ref().map(|m| m.addr.to_string()).filter(|_| ssh);
    let from = from.as_deref().unwrap_or("?");
    let (auid, ses) = who.login();
    let terminal = match program.rsplit('/').next() {
        Some("sshd") => "ssh",
        Some("cron") => "cron",
        _ => "/dev/pts/0",
    };
    format!(
        "pid={} uid=0 auid={auid} ses={ses} subj=unconfined msg='op=PAM:{operation} \
         grantors=pam_permit acct={} exe={} hostname={from} addr={from} terminal={terminal} \
         res={outcome}'",
        by.pid,
        told(&who.name),
        told(program),
    )
}

fn session(
    stage: &mut Stage<'_>,
    by: &Process,
    who: &Account,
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
        let message = pam(stage, by, who, (operation, "success"), program);
        write(stage, vec![(kind, message)]);
        stage.at = stage.at.plus_secs(0.002);
    }
}

/// Emits an SSH login, by key unless `text` is `password`.
fn logon(stage: &mut Stage<'_>, who: Option<Account>, text: &str) {
    let mut who = who.unwrap_or_else(|| stage.account("user", None));
    who.logon = 1 + mix64(stage.key() ^ stage.at.micros() as u64) % 9_000;
    who.login = who.number;
    let mut daemon = stage.standing("sshd", None);
    daemon.pid = stage.pid();
    if text == "password" {
        let message = pam(stage, &daemon, &who, ("authentication", "success"), "/usr/sbin/sshd");
        write(stage, vec![("USER_AUTH", message)]);
    }
    session(stage, &daemon, &who, &["USER_ACCT", "CRED_ACQ"], "/usr/sbin/sshd");
    let (auid, ses) = who.login();
    let login = format!(
        "pid={} uid=0 subj=unconfined old-auid={UNSET} auid={auid} tty=(none) old-ses={UNSET} \
         ses={ses} res=1",
        daemon.pid
    );
    write(stage, vec![("LOGIN", login)]);
    session(stage, &daemon, &who, &["USER_START"], "/usr/sbin/sshd");
    stage.guest = Some(who);
}
