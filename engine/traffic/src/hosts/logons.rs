//! Windows logons, and the corresponding events on the domain controllers.

use super::stage::{Account, Level, Process, Stage, full_name};
use super::windows::{Data, workstation};
use super::words::DOMAIN;
use crate::draw::between;
use crate::record::{Body, WindowsEvent};
use crate::world::Role;

/// Emits the records of an account-related step.
pub(super) fn act(
    stage: &mut Stage<'_>,
    above: &Process,
    who: Option<Account>,
    verb: &str,
    text: &str,
) {
    let (kind, more) = text.split_once(' ').unwrap_or((text, ""));
    match verb {
        "logon" => {
            let mut who = who.unwrap_or_else(|| stage.account("guest", None));
            if kind != "2" && kind != "5" {
                // Each logon gets a new ID, except that interactive and service logons keep the
                // account's own.
                who.logon = between(stage.rng, 0x10_0000, 0xffff_ffff);
            }
            logon(stage, &who, kind, more);
            stage.guest = Some(who);
        }
        "logoff" => {
            if let Some(who) = stage.guest.clone() {
                let mut data = target(stage, &who);
                data.push(("LogonType", kind.to_owned()));
                stage.log("security", 4634, data);
            }
        }
        "refused" => refused(stage, &who.unwrap_or_else(|| above.account.clone()), kind, more),
        "ticket" => {
            let who = who.unwrap_or_else(|| above.account.clone());
            ticket(stage, &who, kind, if more.is_empty() { "0x12" } else { more });
        }
        "check" => checked(stage, &who.unwrap_or_else(|| above.account.clone()), kind),
        _ => {}
    }
}

fn target(stage: &Stage<'_>, who: &Account) -> Data {
    vec![
        ("TargetUserSid", stage.sid(who)),
        ("TargetUserName", who.name.to_string()),
        ("TargetDomainName", who.domain.to_string()),
        ("TargetLogonId", format!("{:#x}", who.logon)),
    ]
}

/// Returns the authentication package, logon process and process name for a logon type.
fn ways(kind: &str, package: &str) -> (&'static str, &'static str, &'static str) {
    match (kind, package) {
        ("3", "NTLM") => ("NTLM", "NtLmSsp ", "-"),
        ("3", _) => ("Kerberos", "Kerberos", "-"),
        ("5", _) => ("Negotiate", "Advapi  ", r"C:\Windows\System32\services.exe"),
        ("4", _) => ("Negotiate", "Advapi  ", r"C:\Windows\System32\svchost.exe"),
        _ => ("Negotiate", "User32 ", r"C:\Windows\System32\svchost.exe"),
    }
}

fn logon(stage: &mut Stage<'_>, who: &Account, kind: &str, package: &str) {
    let (package, process, program) = ways(kind, package);
    let from = stage.from.clone().filter(|_| matches!(kind, "3" | "10"));
    let (addr, port, name) = match &from {
        Some(m) => {
            let port = between(stage.rng, 49_700, 65_500).to_string();
            (m.addr.to_string(), port, workstation(m))
        }
        None if kind == "3" || kind == "5" => ("-".into(), "-".into(), "-".into()),
        None => ("127.0.0.1".into(), "0".into(), workstation(&stage.host)),
    };
    let system = stage.account("system", None);
    let mut data = if kind == "3" {
        vec![
            ("SubjectUserSid", "S-1-0-0".to_owned()),
            ("SubjectUserName", "-".to_owned()),
            ("SubjectDomainName", "-".to_owned()),
            ("SubjectLogonId", "0x0".to_owned()),
        ]
    } else {
        stage.subject(&system)
    };
    data.extend(target(stage, who));
    let elevated = who.level >= Level::High;
    data.extend([
        ("LogonType", kind.to_owned()),
        ("LogonProcessName", process.to_owned()),
        ("AuthenticationPackageName", package.to_owned()),
        ("WorkstationName", if package == "Kerberos" { "-".into() } else { name }),
        ("LogonGuid", format!("{{{}}}", stage.fill("{{guid}}"))),
        ("TransmittedServices", "-".to_owned()),
        ("LmPackageName", if package == "NTLM" { "NTLM V2" } else { "-" }.to_owned()),
        ("KeyLength", if package == "NTLM" { "128" } else { "0" }.to_owned()),
        ("ProcessId", if kind == "3" { "0x0" } else { "0x5d4" }.to_owned()),
        ("ProcessName", program.to_owned()),
        ("IpAddress", addr),
        ("IpPort", port),
        ("ImpersonationLevel", "%%1833".to_owned()),
        ("ElevatedToken", if elevated { "%%1842" } else { "%%1843" }.to_owned()),
    ]);
    stage.log("security", 4624, data);
    if elevated {
        let mut data = stage.subject(who);
        let rights = "SeSecurityPrivilege\r\n\t\t\tSeBackupPrivilege\r\n\t\t\tSeRestorePrivilege\
            \r\n\t\t\tSeTakeOwnershipPrivilege\r\n\t\t\tSeDebugPrivilege\r\n\t\t\t\
            SeSystemEnvironmentPrivilege\r\n\t\t\tSeLoadDriverPrivilege\r\n\t\t\t\
            SeImpersonatePrivilege";
        data.push(("PrivilegeList", rights.to_owned()));
        stage.log("security", 4672, data);
    }
    match (package, kind) {
        ("NTLM", _) => checked(stage, who, "0x0"),
        (_, "2" | "10" | "7") => ticket(stage, who, "krbtgt", "0x12"),
        ("Kerberos", _) => ticket(stage, who, &format!("{}$", workstation(&stage.host)), "0x12"),
        _ => {}
    }
}

/// Emits a failed logon (4625). `status` is the NTSTATUS sub-status, by default a wrong password.
fn refused(stage: &mut Stage<'_>, who: &Account, kind: &str, status: &str) {
    let (package, process, program) = ways(kind, "NTLM");
    let from = stage.from.clone();
    let system = stage.account("system", None);
    let mut data = stage.subject(&system);
    let status = if status.is_empty() { "0xc000006a" } else { status };
    data.extend([
        ("TargetUserSid", "S-1-0-0".to_owned()),
        ("TargetUserName", who.name.to_string()),
        ("TargetDomainName", DOMAIN.to_owned()),
        ("Status", "0xc000006d".to_owned()),
        ("FailureReason", "%%2313".to_owned()),
        ("SubStatus", status.to_owned()),
        ("LogonType", kind.to_owned()),
        ("LogonProcessName", process.to_owned()),
        ("AuthenticationPackageName", package.to_owned()),
        ("WorkstationName", workstation(from.as_ref().unwrap_or(&stage.host))),
        ("TransmittedServices", "-".to_owned()),
        ("LmPackageName", "-".to_owned()),
        ("KeyLength", "0".to_owned()),
        ("ProcessId", "0x5d4".to_owned()),
        ("ProcessName", program.to_owned()),
        ("IpAddress", from.as_ref().map_or("127.0.0.1".into(), |m| m.addr.to_string())),
        ("IpPort", "0".to_owned()),
    ]);
    stage.log("security", 4625, data);
    if kind == "3" { checked(stage, who, status) } else { no_ticket(stage, who) }
}

/// Emits a domain controller's NTLM credential validation (4776).
fn checked(stage: &mut Stage<'_>, who: &Account, status: &str) {
    let name = workstation(stage.from.as_ref().unwrap_or(&stage.host));
    let data = vec![
        ("PackageName", "MICROSOFT_AUTHENTICATION_PACKAGE_V1_0".to_owned()),
        ("TargetUserName", who.name.to_string()),
        ("Workstation", name),
        ("Status", status.to_owned()),
    ];
    at_directory(stage, 4776, data);
}

/// Emits a domain controller's Kerberos pre-authentication failure (4771).
fn no_ticket(stage: &mut Stage<'_>, who: &Account) {
    let from = stage.from.as_ref().unwrap_or(&stage.host).addr;
    let port = between(stage.rng, 49_700, 65_500).to_string();
    let data = vec![
        ("TargetUserName", who.name.to_string()),
        ("TargetSid", stage.sid(who)),
        ("ServiceName", format!("krbtgt/{DOMAIN}")),
        ("TicketOptions", "0x40810010".to_owned()),
        ("Status", "0x18".to_owned()),
        ("PreAuthType", "2".to_owned()),
        ("IpAddress", format!("::ffff:{from}")),
        ("IpPort", port),
    ];
    at_directory(stage, 4771, data);
}

/// Emits a domain controller's TGT (4768) or service ticket (4769) request.
fn ticket(stage: &mut Stage<'_>, who: &Account, service: &str, cipher: &str) {
    let asked = stage.from.as_ref().unwrap_or(&stage.host).addr;
    let (first, realm) = (service == "krbtgt", crate::names::CORP.to_ascii_uppercase());
    let port = between(stage.rng, 49_700, 65_500).to_string();
    let mut data = if first {
        vec![
            ("TargetUserName", who.name.to_string()),
            ("TargetDomainName", DOMAIN.to_owned()),
            ("TargetSid", stage.sid(who)),
        ]
    } else {
        vec![("TargetUserName", format!("{}@{realm}", who.name)), ("TargetDomainName", realm)]
    };
    let options = if first { "0x40810010" } else { "0x40810000" };
    data.extend([
        ("ServiceName", service.to_owned()),
        ("TicketOptions", options.to_owned()),
        ("Status", "0x0".to_owned()),
        ("TicketEncryptionType", cipher.to_owned()),
        ("IpAddress", format!("::ffff:{asked}")),
        ("IpPort", port),
    ]);
    if first {
        data.push(("PreAuthType", "2".to_owned()));
    }
    at_directory(stage, if first { 4768 } else { 4769 }, data);
}

fn at_directory(stage: &mut Stage<'_>, id: u16, data: Data) {
    let servers: Vec<_> = stage.net.world.of_role(Role::Directory).map(full_name).collect();
    let Some(computer) = stage.rng.pick(&servers).cloned() else { return };
    let (channel, provider) = ("Security", "Microsoft-Windows-Security-Auditing");
    let event = WindowsEvent { computer, channel, provider, id, data };
    stage.emit(stage.at, Body::Windows(Box::new(event)));
}
