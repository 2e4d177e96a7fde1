//! Windows logons, and the corresponding events on the domain controllers.
//!
//! The runner plays a story on `runner.host`. `runner.from` is the machine from which that host is
//! being accessed, if any. In Windows' events, the *subject* is the account that requests a logon,
//! and the *target* the one that logs on. `S-1-0-0` stands for no account.

use super::placeholders::DOMAIN;
use super::runner::{Account, IntegrityLevel, Process, StoryRunner, fqdn};
use super::windows::{EventData, workstation};
use crate::distributions::between;
use crate::record::{RecordBody, WindowsEvent};
use crate::world::Role;

/// Logon types, as they appear in stories and events.
const INTERACTIVE: &str = "2";
const NETWORK: &str = "3";
const BATCH: &str = "4";
const SERVICE: &str = "5";
const UNLOCK: &str = "7";
const REMOTE_INTERACTIVE: &str = "10";

/// The Kerberos encryption type AES256-CTS-HMAC-SHA1-96.
const AES_256: &str = "0x12";

/// Emits the records of an account-related step. If the step names no `account`, that of the
/// `parent` process acts, except in a logon, which uses the story's guest.
pub(super) fn run_step(
    runner: &mut StoryRunner<'_>,
    parent: &Process,
    account: Option<Account>,
    verb: &str,
    text: &str,
) {
    // `text` is a logon type and a package for `logon` (`3 NTLM`), a logon type and a status for
    // `refused`, a service and a cipher for `ticket`, and a status for `check`.
    let (kind, detail) = text.split_once(' ').unwrap_or((text, ""));
    let acting = account.clone().unwrap_or_else(|| parent.account.clone());
    match verb {
        "logon" => {
            let mut account = account.unwrap_or_else(|| runner.account("guest", None));
            if kind != INTERACTIVE && kind != SERVICE {
                // Each logon gets a new ID, except that interactive and service logons keep the
                // account's own.
                account.logon = between(runner.rng, 0x10_0000, 0xffff_ffff);
            }
            logon(runner, &account, kind, detail);
            runner.last_logon = Some(account);
        }
        "logoff" => {
            if let Some(account) = runner.last_logon.clone() {
                let mut data = target(runner, &account);
                data.push(("LogonType", kind.to_owned()));
                runner.log("security", 4634, data);
            }
        }
        "refused" => failed_logon(runner, &acting, kind, detail),
        "ticket" => ticket(runner, &acting, kind, if detail.is_empty() { AES_256 } else { detail }),
        "check" => ntlm_validation(runner, &acting, kind),
        _ => {}
    }
}

fn target(runner: &StoryRunner<'_>, account: &Account) -> EventData {
    vec![
        ("TargetUserSid", runner.sid(account)),
        ("TargetUserName", account.name.to_string()),
        ("TargetDomainName", account.domain.to_string()),
        ("TargetLogonId", format!("{:#x}", account.logon)),
    ]
}

/// The components of Windows that handle a logon.
struct LogonDetails {
    /// The authentication package.
    package: &'static str,
    /// The logon process.
    process: &'static str,
    program: &'static str,
}

/// Returns the components for a logon type. Windows itself pads the process names with spaces.
fn logon_details(kind: &str, package: &str) -> LogonDetails {
    let negotiated = |process, program| LogonDetails { package: "Negotiate", process, program };
    match (kind, package) {
        (NETWORK, "NTLM") => LogonDetails { package: "NTLM", process: "NtLmSsp ", program: "-" },
        (NETWORK, _) => LogonDetails { package: "Kerberos", process: "Kerberos", program: "-" },
        (SERVICE, _) => negotiated("Advapi  ", r"C:\Windows\System32\services.exe"),
        (BATCH, _) => negotiated("Advapi  ", r"C:\Windows\System32\svchost.exe"),
        _ => negotiated("User32 ", r"C:\Windows\System32\svchost.exe"),
    }
}

/// Emits a successful logon (4624), and its authentication on a domain controller.
fn logon(runner: &mut StoryRunner<'_>, account: &Account, kind: &str, package: &str) {
    let LogonDetails { package, process, program } = logon_details(kind, package);
    let from = runner.from.clone().filter(|_| matches!(kind, NETWORK | REMOTE_INTERACTIVE));
    let (addr, port, name) = match &from {
        Some(machine) => {
            let port = between(runner.rng, 49_700, 65_500).to_string();
            (machine.addr.to_string(), port, workstation(machine))
        }
        None if kind == NETWORK || kind == SERVICE => ("-".into(), "-".into(), "-".into()),
        None => ("127.0.0.1".into(), "0".into(), workstation(&runner.host)),
    };

    let system = runner.account("system", None);
    let mut data = if kind == NETWORK {
        vec![
            ("SubjectUserSid", "S-1-0-0".to_owned()),
            ("SubjectUserName", "-".to_owned()),
            ("SubjectDomainName", "-".to_owned()),
            ("SubjectLogonId", "0x0".to_owned()),
        ]
    } else {
        runner.subject(&system)
    };
    data.extend(target(runner, account));

    let elevated = account.level >= IntegrityLevel::High;
    // In Windows' message codes, `%%1833` is "Impersonation", `%%1842` "Yes" and `%%1843` "No".
    data.extend([
        ("LogonType", kind.to_owned()),
        ("LogonProcessName", process.to_owned()),
        ("AuthenticationPackageName", package.to_owned()),
        ("WorkstationName", if package == "Kerberos" { "-".into() } else { name }),
        ("LogonGuid", format!("{{{}}}", runner.expand("{{guid}}"))),
        ("TransmittedServices", "-".to_owned()),
        ("LmPackageName", if package == "NTLM" { "NTLM V2" } else { "-" }.to_owned()),
        ("KeyLength", if package == "NTLM" { "128" } else { "0" }.to_owned()),
        ("ProcessId", if kind == NETWORK { "0x0" } else { "0x5d4" }.to_owned()),
        ("ProcessName", program.to_owned()),
        ("IpAddress", addr),
        ("IpPort", port),
        ("ImpersonationLevel", "%%1833".to_owned()),
        ("ElevatedToken", if elevated { "%%1842" } else { "%%1843" }.to_owned()),
    ]);
    runner.log("security", 4624, data);

    if elevated {
        special_privileges(runner, account);
    }
    // The domain controller validates an NTLM password, issues a ticket-granting ticket to a person
    // at a desktop, or issues a service ticket for the host's machine account.
    match (package, kind) {
        ("NTLM", _) => ntlm_validation(runner, account, "0x0"),
        (_, INTERACTIVE | REMOTE_INTERACTIVE | UNLOCK) => {
            ticket(runner, account, "krbtgt", AES_256)
        }
        ("Kerberos", _) => {
            ticket(runner, account, &format!("{}$", workstation(&runner.host)), AES_256)
        }
        _ => {}
    }
}

/// Emits the privileges that an elevated logon receives (4672).
fn special_privileges(runner: &mut StoryRunner<'_>, account: &Account) {
    let mut data = runner.subject(account);
    let privileges = "SeSecurityPrivilege\r\n\t\t\tSeBackupPrivilege\r\n\t\t\t\
        SeRestorePrivilege\r\n\t\t\tSeTakeOwnershipPrivilege\r\n\t\t\t\
        SeDebugPrivilege\r\n\t\t\t\
        SeSystemEnvironmentPrivilege\r\n\t\t\tSeLoadDriverPrivilege\r\n\t\t\t\
        SeImpersonatePrivilege";
    data.push(("PrivilegeList", privileges.to_owned()));
    runner.log("security", 4672, data);
}

/// Emits a failed logon (4625). `status` is the NTSTATUS sub-status, by default a wrong password.
fn failed_logon(runner: &mut StoryRunner<'_>, account: &Account, kind: &str, status: &str) {
    let LogonDetails { package, process, program } = logon_details(kind, "NTLM");
    let from = runner.from.clone();
    let system = runner.account("system", None);
    let mut data = runner.subject(&system);
    let status = if status.is_empty() { "0xc000006a" } else { status };

    data.extend([
        ("TargetUserSid", "S-1-0-0".to_owned()),
        ("TargetUserName", account.name.to_string()),
        ("TargetDomainName", DOMAIN.to_owned()),
        ("Status", "0xc000006d".to_owned()),
        ("FailureReason", "%%2313".to_owned()),
        ("SubStatus", status.to_owned()),
        ("LogonType", kind.to_owned()),
        ("LogonProcessName", process.to_owned()),
        ("AuthenticationPackageName", package.to_owned()),
        ("WorkstationName", workstation(from.as_ref().unwrap_or(&runner.host))),
        ("TransmittedServices", "-".to_owned()),
        ("LmPackageName", "-".to_owned()),
        ("KeyLength", "0".to_owned()),
        ("ProcessId", "0x5d4".to_owned()),
        ("ProcessName", program.to_owned()),
        ("IpAddress", from.as_ref().map_or("127.0.0.1".into(), |machine| machine.addr.to_string())),
        ("IpPort", "0".to_owned()),
    ]);
    runner.log("security", 4625, data);

    if kind == NETWORK {
        ntlm_validation(runner, account, status)
    } else {
        preauth_failure(runner, account)
    }
}

/// Emits a domain controller's NTLM credential validation (4776).
fn ntlm_validation(runner: &mut StoryRunner<'_>, account: &Account, status: &str) {
    let name = workstation(runner.from.as_ref().unwrap_or(&runner.host));
    let data = vec![
        ("PackageName", "MICROSOFT_AUTHENTICATION_PACKAGE_V1_0".to_owned()),
        ("TargetUserName", account.name.to_string()),
        ("Workstation", name),
        ("Status", status.to_owned()),
    ];
    emit_on_dc(runner, 4776, data);
}

/// Emits a domain controller's Kerberos pre-authentication failure (4771).
fn preauth_failure(runner: &mut StoryRunner<'_>, account: &Account) {
    let from = runner.from.as_ref().unwrap_or(&runner.host).addr;
    let port = between(runner.rng, 49_700, 65_500).to_string();
    let data = vec![
        ("TargetUserName", account.name.to_string()),
        ("TargetSid", runner.sid(account)),
        ("ServiceName", format!("krbtgt/{DOMAIN}")),
        ("TicketOptions", "0x40810010".to_owned()),
        ("Status", "0x18".to_owned()),
        ("PreAuthType", "2".to_owned()),
        ("IpAddress", format!("::ffff:{from}")),
        ("IpPort", port),
    ];
    emit_on_dc(runner, 4771, data);
}

/// Emits a domain controller's TGT (4768) or service ticket (4769) request.
fn ticket(runner: &mut StoryRunner<'_>, account: &Account, service: &str, cipher: &str) {
    let client = runner.from.as_ref().unwrap_or(&runner.host).addr;
    let is_tgt = service == "krbtgt";
    let realm = crate::names::CORP.to_ascii_uppercase();
    let port = between(runner.rng, 49_700, 65_500).to_string();

    let mut data = if is_tgt {
        vec![
            ("TargetUserName", account.name.to_string()),
            ("TargetDomainName", DOMAIN.to_owned()),
            ("TargetSid", runner.sid(account)),
        ]
    } else {
        vec![("TargetUserName", format!("{}@{realm}", account.name)), ("TargetDomainName", realm)]
    };
    let options = if is_tgt { "0x40810010" } else { "0x40810000" };
    data.extend([
        ("ServiceName", service.to_owned()),
        ("TicketOptions", options.to_owned()),
        ("Status", "0x0".to_owned()),
        ("TicketEncryptionType", cipher.to_owned()),
        ("IpAddress", format!("::ffff:{client}")),
        ("IpPort", port),
    ]);
    if is_tgt {
        data.push(("PreAuthType", "2".to_owned()));
    }

    emit_on_dc(runner, if is_tgt { 4768 } else { 4769 }, data);
}

/// Emits a Security event on a random domain controller.
fn emit_on_dc(runner: &mut StoryRunner<'_>, id: u16, data: EventData) {
    let servers: Vec<_> = runner.net.world.with_role(Role::Directory).map(fqdn).collect();
    let Some(computer) = runner.rng.pick(&servers).cloned() else { return };
    let provider = "Microsoft-Windows-Security-Auditing";
    let event = WindowsEvent { computer, channel: "Security", provider, id, data };
    runner.emit(runner.at, RecordBody::Windows(Box::new(event)));
}
