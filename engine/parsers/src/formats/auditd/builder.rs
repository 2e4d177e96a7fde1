//! Merges the records of one audit event into an event.

use super::{fields, syscalls};
use crate::error::Error;
use crate::formats::wrapper::Envelope;
use crate::record::{EventDraft, Parsed};
use domain::event::{AuthActivity, AuthOutcome, Authentication, Body, Value};
use domain::{Host, Text, Timestamp};
use std::borrow::Cow;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// The number of arguments that get their own field. The command line contains all of them.
const MAX_ARGUMENT_FIELDS: usize = 24;

/// The placeholders that login services record for an account that does not exist.
const UNKNOWN_ACCOUNTS: [&str; 3] = ["(unknown)", "(unknown user)", "(invalid user)"];

/// A path that a system call accessed.
#[derive(Debug, Default)]
pub(super) struct AuditPath<'a> {
    pub(super) name: Cow<'a, str>,
    /// The `nametype`: `NORMAL`, `CREATE`, `DELETE`, or `PARENT` for the containing directory.
    pub(super) kind: Cow<'a, str>,
}

/// The accumulated fields of one audit event, under the daemon's names.
#[derive(Debug, Default)]
pub(super) struct AuditEventBuilder<'a> {
    pub(super) time: Option<Timestamp>,
    pub(super) host: Option<Text>,
    kinds: Vec<Cow<'a, str>>,
    fields: Vec<(Cow<'a, str>, Cow<'a, str>)>,
    arguments: Vec<String>,
    pub(super) paths: Vec<AuditPath<'a>>,
    /// The remote address of a connection.
    pub(super) peer: Option<(IpAddr, u16)>,
}

impl<'a> AuditEventBuilder<'a> {
    pub(super) fn add_kind(&mut self, kind: impl Into<Cow<'a, str>>) {
        let kind = kind.into();
        if !self.kinds.contains(&kind) {
            self.kinds.push(kind);
        }
    }

    /// Adds a field. The first value for a name wins.
    pub(super) fn add_field(&mut self, name: impl Into<Cow<'a, str>>, value: Cow<'a, str>) {
        let name = name.into();
        if self.get(&name).is_none() {
            self.fields.push((name, value));
        }
    }

    /// Returns the `SYSCALL` fields to copy to the other records of the event.
    pub(super) fn syscall_fields(&self) -> Vec<(String, String)> {
        let is_shared = |name: &str| !matches!(name, "arch" | "items" | "exit");
        let fields = self.fields.iter().filter(|(name, _)| is_shared(name));
        fields.map(|(name, value)| (name.to_string(), value.to_string())).collect()
    }

    /// Adds a program argument, or a continuation of the last one.
    pub(super) fn add_argument(&mut self, name: &str, value: &str) {
        let continues = name.split_once('[').is_some_and(|(_, index)| index != "0]");
        match self.arguments.last_mut() {
            Some(argument) if continues => argument.push_str(value),
            _ => self.arguments.push(value.to_owned()),
        }
    }

    /// Sets the peer from a socket address, either in hex or as printed by `ausearch`.
    pub(super) fn set_peer(&mut self, value: &str) {
        let parse_printed = || {
            let inner = value.strip_prefix('{')?.strip_suffix('}')?;
            let find = |key| fields::fields(inner, true, false).find(|(n, _)| *n == key);
            Some((find("laddr")?.1.parse().ok()?, find("lport")?.1.trim().parse().ok()?))
        };
        self.peer = fields::decode_hex(value)
            .and_then(|bytes| parse_sockaddr(&bytes))
            .or_else(parse_printed);
    }

    fn get(&self, name: &str) -> Option<&str> {
        self.fields.iter().find(|(n, _)| n == name).map(|(_, value)| value.as_ref())
    }

    fn has_kind(&self, kind: &str) -> bool {
        self.kinds.iter().any(|k| k == kind)
    }

    /// Returns an account's name, falling back to its number.
    fn account(&self, name: &str, number: &str) -> Option<&str> {
        match self.get(name).or_else(|| self.get(number))? {
            "" | "unset" | "4294967295" | "-1" => None,
            "0" => Some("root"),
            found => Some(found),
        }
    }

    /// Makes `name` absolute if the working directory is known.
    fn absolute_path(&self, name: &str) -> String {
        match self.get("cwd") {
            Some(dir) if !name.starts_with('/') && dir.starts_with('/') => {
                let name = name.strip_prefix("./").unwrap_or(name);
                format!("{}/{name}", dir.trim_end_matches('/'))
            }
            _ => name.to_owned(),
        }
    }

    /// Returns the path of the program as it was invoked, because `exe` resolves symlinks such as
    /// `sh` to `dash`.
    fn image(&self) -> Option<String> {
        let invoked = self.arguments.first().map_or("", String::as_str);
        let file = |path: &str| path.rsplit('/').next().map(str::to_owned);
        let executed = self.paths.iter().find(|path| file(&path.name) == file(invoked));
        match (executed, self.get("exe")) {
            (Some(path), _) if !invoked.is_empty() => Some(self.absolute_path(&path.name)),
            (_, Some(exe)) => Some(exe.to_owned()),
            _ if invoked.is_empty() => None,
            _ if invoked.contains('/') => Some(invoked.to_owned()),
            // Rules match the name with a leading slash.
            _ => Some(format!("/{invoked}")),
        }
    }

    /// Returns whether the system call opened its file for writing.
    fn opens_for_writing(&self) -> bool {
        let flags = match self.get("SYSCALL") {
            Some("creat" | "truncate") => return true,
            Some("open") => self.get("a1"),
            Some("openat") => self.get("a2"),
            _ => None,
        };
        let Some(flags) = flags else { return false };
        // O_WRONLY or O_RDWR, which `ausearch` prints by name.
        let bits = u64::from_str_radix(flags, 16).is_ok_and(|bits| bits & 3 != 0);
        bits || flags.contains("O_WRONLY") || flags.contains("O_RDWR")
    }

    /// Returns the files created or written. The result is empty if the program is unknown, because
    /// rules need it to exclude package managers and the like.
    fn written_files(&self) -> Vec<String> {
        let find = |kind: &str| -> Vec<String> {
            let found = self.paths.iter().filter(|path| path.kind == kind);
            found.map(|path| self.absolute_path(&path.name)).collect()
        };
        match find("CREATE") {
            _ if self.get("success") == Some("no") || self.get("exe").is_none() => Vec::new(),
            created if !created.is_empty() => created,
            _ if self.opens_for_writing() => find("NORMAL"),
            _ => Vec::new(),
        }
    }

    /// Returns the logon, if PAM or a login service rejected one, or a session was opened.
    fn logon(&self) -> Option<Authentication> {
        let service = self.get("exe")?.rsplit('/').next()?;
        // A server that accepts only keys never calls PAM, and logs only this record.
        let is_login = self.has_kind("USER_LOGIN");
        let outcome = match self.get("res")? {
            "failed" if is_login || self.has_kind("USER_AUTH") => AuthOutcome::Failure,
            "success" if self.has_kind("USER_START") => AuthOutcome::Success,
            _ => return None,
        };
        let activity = match service {
            "sshd" | "sshd-session" | "login" | "gdm-session-worker" => AuthActivity::Logon,
            "su" | "sudo" if outcome == AuthOutcome::Failure => AuthActivity::Switch,
            _ => return None,
        };
        // sshd logs each key and each password itself, beside PAM.
        let method = match self.get("op") {
            _ if is_login => None,
            Some("pubkey" | "pubkey_auth" | "key") => Some("publickey"),
            Some("password") => Some("password"),
            _ => Some("pam"),
        };
        let (service, method) = (Some(service.into()), method.map(Text::from));
        let logon = Authentication { activity, outcome, attempts: 1, ..Authentication::default() };
        let invalid_user = self.get("acct").is_some_and(|name| UNKNOWN_ACCOUNTS.contains(&name));
        Some(Authentication { service, method, invalid_user, ..logon })
    }

    /// Builds the event. The envelope supplies the time and host if no record has them.
    pub(super) fn build(mut self, envelope: &Envelope) -> Result<Parsed, Error> {
        let call = self.get("syscall").and_then(|number| match self.get("arch") {
            Some(arch) if number.bytes().all(|b| b.is_ascii_digit()) => {
                syscalls::name(arch, number).map(str::to_owned)
            }
            _ => Some(number.to_owned()),
        });
        if let Some(call) = call {
            self.add_field("SYSCALL", Cow::Owned(call));
        }
        let logon = self.logon();
        let user = self.account("UID", "uid").map(Text::from);
        let mut draft = EventDraft::new(Body::Generic);
        draft.time = self.time.or(envelope.time);
        draft.dst_host =
            self.host.as_ref().or(envelope.host.as_ref()).map(|host| Host::parse(host.as_str()));
        draft.user = self.account("AUID", "auid").map(Text::from).or_else(|| user.clone());
        if let Some(logon) = logon {
            let account = self.get("acct").filter(|name| !name.is_empty() && !logon.invalid_user);
            draft.user = account.map(Text::from);
            draft.src_host = self.get("addr").map(Host::parse);
            draft.body = Body::Authentication(Box::new(logon));
        }
        draft.typed = 1 + u32::from(draft.dst_host.is_some()) + u32::from(draft.user.is_some());
        self.add_extra_fields(&mut draft, user);
        draft.finish("linux", "auditd")
    }

    /// Adds the untyped fields, starting with those under Sysmon's names.
    fn add_extra_fields(self, draft: &mut EventDraft, user: Option<Text>) {
        let mut text = |name: &str, value: &str| draft.add_extra(name, Value::from(value));
        let is_exec = !self.arguments.is_empty();
        let command = match (is_exec, self.get("cmd")) {
            (true, _) => Some(self.arguments.join(" ")),
            // A command passed to sudo.
            (false, Some(command)) if self.has_kind("USER_CMD") => Some(command.to_owned()),
            _ => None,
        };
        let invoked = command.as_deref().and_then(|c| c.split(' ').next()).unwrap_or_default();
        let image = match is_exec || command.is_none() {
            true => self.image(),
            false if invoked.contains('/') => Some(invoked.to_owned()),
            false => Some(format!("/{invoked}")),
        };
        let files = self.written_files();
        for (name, value) in [("Image", &image), ("CommandLine", &command)] {
            value.iter().for_each(|value| text(name, value));
        }
        user.iter().for_each(|user| text("User", user));
        const NAMES: [(&str, &str); 3] =
            [("CurrentDirectory", "cwd"), ("ProcessId", "pid"), ("ParentProcessId", "ppid")];
        for (name, audit_name) in NAMES {
            self.get(audit_name).iter().for_each(|value| text(name, value));
        }
        if let Some((address, port)) = self.peer {
            text("DestinationIp", &address.to_string());
            text("DestinationPort", &port.to_string());
        }
        let names = self.paths.iter().filter(|path| path.kind != "PARENT");
        let (names, kinds): (Vec<_>, Vec<_>) =
            names.map(|path| (self.absolute_path(&path.name), path.kind.to_string())).unzip();
        add_values(draft, "TargetFilename", files);
        add_values(draft, "type", self.kinds.into_iter().map(Cow::into_owned).collect());
        add_values(draft, "name", names);
        add_values(draft, "nametype", kinds);
        for (at, argument) in self.arguments.iter().take(MAX_ARGUMENT_FIELDS).enumerate() {
            draft.add_extra(&format!("a{at}"), argument.as_str().into());
        }
        for (name, value) in self.fields {
            // In the `SYSCALL` record of a program start, these are only memory addresses.
            let replaced = is_exec && fields::is_argument(&name);
            if !replaced && !OMITTED_FIELDS.contains(&name.as_ref()) {
                draft.add_extra(&name, Value::Text(value.into()));
            }
        }
    }
}

/// Fields that no rule uses. They remain available in the raw record.
const OMITTED_FIELDS: [&str; 9] =
    ["arch", "egid", "fsgid", "fsuid", "gid", "items", "sgid", "subj", "suid"];

/// Adds one value as a scalar, or several as a list.
fn add_values(draft: &mut EventDraft, name: &str, mut values: Vec<String>) {
    let one = |value: String| Value::Text(value.into());
    match values.len() {
        0 => {}
        1 => draft.add_extra(name, one(values.remove(0))),
        _ => draft.add_extra(name, Value::List(values.into_iter().map(one).collect())),
    }
}

/// Parses an IPv4 or IPv6 `sockaddr`: the family in host byte order, then the port and address in
/// network byte order.
fn parse_sockaddr(bytes: &[u8]) -> Option<(IpAddr, u16)> {
    const INET: u8 = 2;
    const INET6: u8 = 10;
    let port = u16::from_be_bytes([*bytes.get(2)?, *bytes.get(3)?]);
    let address = match *bytes.first()? {
        INET => IpAddr::from(Ipv4Addr::from(<[u8; 4]>::try_from(bytes.get(4..8)?).ok()?)),
        INET6 => IpAddr::from(Ipv6Addr::from(<[u8; 16]>::try_from(bytes.get(8..24)?).ok()?)),
        _ => return None,
    };
    Some((address, port))
}
