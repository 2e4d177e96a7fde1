//! Reads auditd, and the logons and `sudo` commands in syslog.

use super::{Operation, Process, Record, Session, SessionKind, Start, logged_fields, number, text};
use crate::key::{KeyKind, Scope};
use domain::event::{AuthActivity, AuthOutcome, Authentication};
use domain::{Body, Event, Host};

/// The session of a process that no logon has started.
const UNSET_SESSION: u64 = u32::MAX as u64;

logged_fields! {
    guid: "ProcessGuid",
    process_id: "ProcessId",
    parent_guid: "ParentProcessGuid",
    parent_id: "ParentProcessId",
    program: "Image",
    parent_program: "ParentImage",
    command: "CommandLine",
    parent_command: "ParentCommandLine",
    session: "ses",
    terminal: "terminal" | "tty",
    address: "DestinationIp",
    port: "DestinationPort",
    file: "TargetFilename",
}

pub(super) fn read(event: &Event) -> Option<Record<'_>> {
    let owner = event.dst.as_ref().map_or(0, |own| own.host.hash64());
    let scope = Scope::new(owner, event.is_untrusted());
    let logon = match &event.body {
        Body::Authentication(logon) if logon.activity == AuthActivity::Switch => Some(&**logon),
        Body::Authentication(logon) if logon.outcome == AuthOutcome::Success => Some(&**logon),
        Body::Generic => None,
        _ => return None,
    };

    let (process, session, operation) = match logon {
        Some(logon) if event.origin.service != "auditd" => {
            let key = scope.text(KeyKind::Account, event.user.as_ref()?);
            let session = Session { key, kind: SessionKind::Shell };
            (None, Some(session), logon_operation(event, logon, scope))
        }
        _ => {
            let fields = Fields::of(event);
            let operation = logon.map(|logon| logon_operation(event, logon, scope));
            let operation = operation.unwrap_or_else(|| fields.operation(scope));
            (fields.process(scope), fields.session(scope), operation)
        }
    };
    let has_cause = process.is_some() || session.is_some();
    has_cause.then_some(Record { scope, owner, process, session, credential: None, operation })
}

fn logon_operation<'e>(event: &'e Event, logon: &Authentication, scope: Scope) -> Operation<'e> {
    let is_success = logon.outcome == AuthOutcome::Success;
    match (logon.activity, &event.src) {
        (AuthActivity::Logon, Some(src)) => {
            Operation::Logon { origin: Some(&src.host), caller: None }
        }
        (AuthActivity::Switch, _) if event.extra("COMMAND").is_some() => Operation::Call,
        (AuthActivity::Switch, _) if is_success => text(event.extra("message"))
            .and_then(su_target)
            .map_or(Operation::Other, |name| Operation::Switch(scope.text(KeyKind::Account, name))),
        _ => Operation::Other,
    }
}

/// Returns the account in `(to root) ann on pts/0` or `Successful su for root by ann`.
fn su_target(message: &str) -> Option<&str> {
    let rest = message.strip_prefix("(to ").or(message.strip_prefix("Successful su for "))?;
    rest.split([')', ' ']).next()
}

impl<'e> Fields<'e> {
    fn process(&self, scope: Scope) -> Option<Process<'e>> {
        let process = Process {
            guid: text(self.guid).map(|guid| scope.text(KeyKind::ProcessGuid, guid)),
            number: number(self.process_id).map(|id| scope.number(KeyKind::ProcessId, id)),
            // Only a start has the name under which the program was invoked.
            program: self.command.and(text(self.program)).unwrap_or(""),
        };
        process.if_identified()
    }

    fn parent(&self, scope: Scope) -> Option<Process<'e>> {
        // The first process adopts all orphans.
        let id = number(self.parent_id).filter(|id| *id > 1);
        let parent = Process {
            guid: text(self.parent_guid).map(|guid| scope.text(KeyKind::ProcessGuid, guid)),
            number: id.map(|id| scope.number(KeyKind::ProcessId, id)),
            program: text(self.parent_program).unwrap_or(""),
        };
        parent.if_identified()
    }

    /// Returns the audit session, which outlasts `su` and `sudo`. A shell that a service has
    /// started has none, but its terminal does the same.
    fn session(&self, scope: Scope) -> Option<Session> {
        let key = match number(self.session).filter(|id| *id != UNSET_SESSION) {
            Some(id) => scope.number(KeyKind::Logon, id),
            None => {
                // The terminal is written as `/dev/pts/1`, `pts/1` or `pts1`.
                let (_, terminal) = text(self.terminal)?.split_once("pts")?;
                scope.text(KeyKind::Terminal, terminal.trim_start_matches('/'))
            }
        };
        Some(Session { key, kind: SessionKind::Shell })
    }

    fn operation(&self, scope: Scope) -> Operation<'e> {
        if let Some(command) = text(self.command) {
            let parent_command = text(self.parent_command).unwrap_or("");
            return Operation::Start(Start {
                command,
                parent: self.parent(scope),
                parent_command,
                host: None,
            });
        }
        if let Some(address) = text(self.address)
            && let Some(port) = number(self.port).and_then(|port| port.try_into().ok())
        {
            return Operation::Connection { host: Host::parse(address), port };
        }
        text(self.file).map_or(Operation::Other, Operation::Write)
    }
}
