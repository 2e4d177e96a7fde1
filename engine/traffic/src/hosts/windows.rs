//! Windows process events. Machines have Sysmon, process auditing or both, because most
//! organizations are partway through a migration.
//!
//! A `StoryRunner` plays a story on one machine, at the simulated time `at`. IDs and file hashes
//! are made up, but equal in all events that use them.

use super::placeholders::DOMAIN;
use super::programs;
pub(super) use super::programs::image;
use super::runner::{Account, IntegrityLevel, Process, StoryRunner, fqdn, hash};
use crate::distributions::lognormal;
use crate::names;
use crate::record::{RecordBody, WindowsEvent};
use crate::world::Machine;
use domain::Timestamp;
use domain::entropy::{Rng, mix64};

pub(super) type EventData = Vec<(&'static str, String)>;

/// The story keyword, channel name and default provider of each event log.
const CHANNELS: [(&str, &str, &str); 9] = [
    ("security", "Security", "Microsoft-Windows-Security-Auditing"),
    ("sysmon", "Microsoft-Windows-Sysmon/Operational", "Microsoft-Windows-Sysmon"),
    ("system", "System", "Service Control Manager"),
    ("kernel", "System", "Microsoft-Windows-Kernel-General"),
    ("powershell", "Microsoft-Windows-PowerShell/Operational", "Microsoft-Windows-PowerShell"),
    (
        "defender",
        "Microsoft-Windows-Windows Defender/Operational",
        "Microsoft-Windows-Windows Defender",
    ),
    ("tasks", "Microsoft-Windows-TaskScheduler/Operational", "Microsoft-Windows-TaskScheduler"),
    ("application", "Application", "MsiInstaller"),
    ("eventlog", "Security", "Microsoft-Windows-Eventlog"),
];

/// Returns the command line and account of a long-running process. `first` is the parent of a
/// story's top-level lines, and an unknown name is itself a command line.
pub(super) fn resident_process(name: &str) -> (&str, &str) {
    match name {
        "explorer" => (r"C:\Windows\Explorer.EXE", "user"),
        "winlogon" => ("winlogon.exe", "system"),
        "wininit" => ("wininit.exe", "system"),
        "smss" => (r"\SystemRoot\System32\smss.exe", "system"),
        "lsass" => (r"C:\Windows\system32\lsass.exe", "system"),
        "schedule" => (r"C:\Windows\system32\svchost.exe -k netsvcs -p -s Schedule", "system"),
        "dcom" => (r"C:\Windows\system32\svchost.exe -k DcomLaunch -p", "system"),
        "gpsvc" => (r"C:\Windows\system32\svchost.exe -k netsvcs -p -s gpsvc", "system"),
        "wuauserv" => (r"C:\Windows\system32\svchost.exe -k netsvcs -p -s wuauserv", "system"),
        "bits" => (r"C:\Windows\System32\svchost.exe -k netsvcs -p -s BITS", "system"),
        "appinfo" => (r"C:\Windows\system32\svchost.exe -k netsvcs -p -s Appinfo", "system"),
        "termservice" => (r"C:\Windows\System32\svchost.exe -k termsvcs -s TermService", "network"),
        "dnscache" => {
            (r"C:\Windows\system32\svchost.exe -k NetworkService -p -s Dnscache", "network")
        }
        "wmi" => (r"C:\Windows\system32\wbem\wmiprvse.exe -secured -Embedding", "network"),
        "defender" => (r"C:\ProgramData\Microsoft\Windows Defender\Platform\MsMpEng.exe", "system"),
        "msiserver" => (r"C:\Windows\system32\msiexec.exe /V", "system"),
        "first" | "services" => (r"C:\Windows\system32\services.exe", "system"),
        command => (command, "system"),
    }
}

/// The logs that record processes on a machine.
struct ProcessLogging {
    sysmon: bool,
    /// The Security log.
    audit: bool,
}

/// Of six machines, four have Sysmon, one has auditing and one has both. Servers always audit.
fn process_logging(runner: &StoryRunner<'_>) -> ProcessLogging {
    let kind = mix64(runner.seed ^ hash(&runner.host.name)) % 6;
    ProcessLogging { sysmon: kind < 5, audit: kind > 3 || runner.host.is_server() }
}

impl Account {
    pub fn qualified_name(&self) -> String {
        format!("{}\\{}", self.domain, self.name)
    }
}

impl IntegrityLevel {
    const fn name(self) -> &'static str {
        match self {
            Self::Low => "Low",
            Self::Medium => "Medium",
            Self::High => "High",
            Self::System => "System",
        }
    }

    const fn sid(self) -> &'static str {
        match self {
            Self::Low => "S-1-16-4096",
            Self::Medium => "S-1-16-8192",
            Self::High => "S-1-16-12288",
            Self::System => "S-1-16-16384",
        }
    }
}

/// Formats a time as Sysmon does: `2026-03-02 09:00:00.123`.
pub(super) fn utc(time: Timestamp) -> String {
    let mut line = Vec::with_capacity(26);
    crate::writers::line::iso(&mut line, time);
    String::from_utf8_lossy(&line[..23]).replace('T', " ")
}

impl StoryRunner<'_> {
    /// Returns the security identifier of a domain account, whose domain part is derived from the
    /// seed, or the well-known one of a built-in account.
    pub fn sid(&self, account: &Account) -> String {
        if account.domain == DOMAIN {
            let part = |n: u64| mix64(self.seed ^ n) >> 33;
            format!("S-1-5-21-{}-{}-{}-{}", part(1), part(2), part(3), account.number)
        } else {
            format!("S-1-5-{}", account.number)
        }
    }

    /// Returns a process's Sysmon GUID, derived from the machine, start time and PID.
    pub fn guid(&self, process: &Process) -> String {
        let secs = process.since.secs() as u32;
        let machine = hash(&self.host.name) as u32;
        let token = mix64(u64::from(process.pid) ^ process.since.micros() as u64) as u32;
        let low = secs & 0xffff;
        let high = secs >> 16;
        format!("{{{machine:08x}-{low:04x}-{high:04x}-{:04x}-{token:012x}}}", process.pid & 0xffff)
    }

    /// Emits an event to the log with this story keyword, or else to the System log.
    pub fn log(&mut self, keyword: &str, id: u16, data: EventData) {
        let &(_, channel, provider) =
            CHANNELS.iter().find(|(word, ..)| *word == keyword).unwrap_or(&CHANNELS[2]);
        let event = WindowsEvent { computer: fqdn(&self.host), channel, provider, id, data };
        self.emit(self.at, RecordBody::Windows(Box::new(event)));
    }

    /// Emits a Sysmon event if the machine runs Sysmon.
    pub fn sysmon(&mut self, id: u16, data: EventData) {
        if process_logging(self).sysmon {
            let first = [("RuleName", "-".to_owned()), ("UtcTime", utc(self.at))];
            self.log("sysmon", id, first.into_iter().chain(data).collect());
        }
    }

    /// Returns the `Subject*` fields of a Security event.
    pub fn subject(&self, account: &Account) -> EventData {
        // SYSTEM (RID 18) is logged as the machine's account.
        let (name, domain) = if account.domain == DOMAIN || account.number != 18 {
            (account.name.to_string(), account.domain.to_string())
        } else {
            (format!("{}$", self.host.name.to_ascii_uppercase()), DOMAIN.to_owned())
        };
        vec![
            ("SubjectUserSid", self.sid(account)),
            ("SubjectUserName", name),
            ("SubjectDomainName", domain),
            ("SubjectLogonId", format!("{:#x}", account.logon)),
        ]
    }
}

/// Emits a process creation and returns the new process.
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

    let ProcessLogging { sysmon, audit } = process_logging(runner);
    if sysmon {
        let data = sysmon_creation_fields(runner, parent, &process);
        runner.sysmon(1, data);
    }
    if audit {
        let data = audit_creation_fields(runner, parent, &process);
        runner.log("security", 4688, data);
    }
    if sysmon {
        log_termination(runner, &process);
    }
    process
}

/// Emits Sysmon's event for the later exit of `process`, without advancing the story's time.
fn log_termination(runner: &mut StoryRunner<'_>, process: &Process) {
    // Applications keep running, while system tools exit quickly.
    let tool = process.image.starts_with(r"C:\Windows\System32");
    let now = runner.at;
    let lifetime = if tool { 1.5 } else { 900.0 };
    runner.at = now.plus_secs(lognormal(runner.rng, lifetime, 1.0) + 2.0);

    let mut data = process_fields(runner, process);
    data.push(("User", process.account.qualified_name()));
    runner.sysmon(5, data);
    runner.at = now;
}

/// Returns the fields of Sysmon's event 1, a process creation.
fn sysmon_creation_fields(
    runner: &StoryRunner<'_>,
    parent: &Process,
    process: &Process,
) -> EventData {
    let account = &process.account;
    let programs::VersionResource { version, description, product, company, original } =
        programs::version_resource(&process.image);
    let digest = |kind: &str, digits| {
        let mut rng = Rng::fork(hash(&process.image), kind);
        names::hex(&mut rng, digits).to_ascii_uppercase()
    };
    let home = match account.level {
        IntegrityLevel::System | IntegrityLevel::High => r"C:\Windows\system32\".to_owned(),
        _ => format!(r"C:\Users\{}\", account.name),
    };
    // Services run in session 0, and users in session 1.
    let session = if account.domain == DOMAIN { "1" } else { "0" };
    let logon_guid =
        format!("{{{:08x}-0000-0000-0000-{:012x}}}", runner.key() as u32, account.logon);

    vec![
        ("ProcessGuid", runner.guid(process)),
        ("ProcessId", process.pid.to_string()),
        ("Image", process.image.clone()),
        ("FileVersion", version),
        ("Description", description),
        ("Product", product),
        ("Company", company),
        ("OriginalFileName", original),
        ("CommandLine", process.command.clone()),
        ("CurrentDirectory", home),
        ("User", account.qualified_name()),
        ("LogonGuid", logon_guid),
        ("LogonId", format!("{:#x}", account.logon)),
        ("TerminalSessionId", session.to_owned()),
        ("IntegrityLevel", account.level.name().to_owned()),
        ("Hashes", format!("SHA256={},IMPHASH={}", digest("sha256", 64), digest("imphash", 32))),
        ("ParentProcessGuid", runner.guid(parent)),
        ("ParentProcessId", parent.pid.to_string()),
        ("ParentImage", parent.image.clone()),
        ("ParentCommandLine", parent.command.clone()),
        ("ParentUser", parent.account.qualified_name()),
    ]
}

/// Returns the fields of Security event 4688. Its `Target*` fields hold placeholders unless the
/// process runs under another account than its parent.
fn audit_creation_fields(
    runner: &StoryRunner<'_>,
    parent: &Process,
    process: &Process,
) -> EventData {
    let account = &process.account;
    let creator = &parent.account;
    let changes_account = account.name != creator.name;
    let mut data = runner.subject(creator);

    // The token elevation type: full, limited or default.
    let token = match account.level {
        IntegrityLevel::High => "%%1937",
        IntegrityLevel::Medium if account.name.starts_with("adm-") => "%%1938",
        _ => "%%1936",
    };
    let target =
        |value: &str, none: &str| if changes_account { value.to_owned() } else { none.to_owned() };

    data.extend([
        ("NewProcessId", format!("{:#x}", process.pid)),
        ("NewProcessName", process.image.clone()),
        ("TokenElevationType", token.to_owned()),
        ("ProcessId", format!("{:#x}", parent.pid)),
        ("CommandLine", process.command.clone()),
        ("TargetUserSid", target(&runner.sid(account), "S-1-0-0")),
        ("TargetUserName", target(&account.name, "-")),
        ("TargetDomainName", target(&account.domain, "-")),
        ("TargetLogonId", target(&format!("{:#x}", account.logon), "0x0")),
        ("ParentProcessName", parent.image.clone()),
        ("MandatoryLabel", account.level.sid().to_owned()),
    ]);
    data
}

/// Returns the fields that identify a process in a Sysmon event.
pub(super) fn process_fields(runner: &StoryRunner<'_>, process: &Process) -> EventData {
    vec![
        ("ProcessGuid", runner.guid(process)),
        ("ProcessId", process.pid.to_string()),
        ("Image", process.image.clone()),
    ]
}

/// Returns a machine's NetBIOS name, as used in logon events.
pub(super) fn workstation(machine: &Machine) -> String {
    let full = fqdn(machine);
    full.split('.').next().unwrap_or_default().to_ascii_uppercase()
}
