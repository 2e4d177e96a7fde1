//! Reads Sysmon, the Security log, and the logs that have Sysmon's fields.

use super::{Operation, Process, Record, Session, SessionKind, Start, logged_fields, number, text};
use crate::key::{KeyKind, Scope};
use crate::programs::is_remote_shell;
use domain::event::{AuthOutcome, Value};
use domain::{Body, Event, Host};

/// The highest logon ID of the accounts that services share. That of `SYSTEM` is 0x3e7.
const MAX_SHARED_LOGON: u64 = 0x3e7;

logged_fields! {
    computer: "Computer" | "ComputerName" | "Hostname" | "host.name",
    guid: "ProcessGuid" | "SourceProcessGuid" | "SourceProcessGUID",
    process_id: "ProcessId" | "SourceProcessId" | "ClientProcessId",
    // The filtering platform's spelling. Some exporters use it for the writer of any record.
    filtered_process_id: "ProcessID",
    writer_id: "Execution_ProcessID" | "ExecutionProcessID",
    program: "Image" | "SourceImage" | "ProcessName" | "Application",
    new_process_id: "NewProcessId",
    new_program: "NewProcessName",
    command: "CommandLine",
    parent_guid: "ParentProcessGuid",
    parent_id: "ParentProcessId",
    parent_program: "ParentImage" | "ParentProcessName",
    parent_command: "ParentCommandLine",
    target_guid: "TargetProcessGuid" | "TargetProcessGUID",
    target_id: "TargetProcessId",
    target_program: "TargetImage",
    logon_id: "LogonId" | "SubjectLogonId",
    target_logon_id: "TargetLogonId",
    logon_type: "LogonType",
    initiated: "Initiated",
    direction: "Direction",
    query: "QueryName",
    file: "TargetFilename",
    registry_key: "TargetObject",
    registry_value: "Details",
    service_command: "ImagePath" | "ServiceFileName",
    task: "TaskContent" | "TaskContentNew",
}

/// The kinds of events that matter even if no rule matches.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Start,
    Logon,
    Connection,
    Thread,
    Write,
    RegistryValue,
    Lookup,
    Service,
    Task,
    AccountChange,
}

fn kind(event: &Event) -> Option<Kind> {
    let id = number(event.extra("EventID"))?;
    // The telemetry of other products has Sysmon's IDs.
    let is_sysmon =
        event.origin.service.ends_with("sysmon") || (id < 30 && event.extra("Image").is_some());

    Some(match (event.origin.service.as_str(), id) {
        ("security", 4624) => Kind::Logon,
        ("security", 4688) => Kind::Start,
        ("security", 4697) | ("system", 7045) => Kind::Service,
        ("security", 4698 | 4702) => Kind::Task,
        ("security", 4720 | 4722 | 4724 | 4726 | 4728 | 4732 | 4756) => Kind::AccountChange,
        ("security", 5156) => Kind::Connection,
        _ if !is_sysmon => return None,
        (_, 1) => Kind::Start,
        (_, 3) => Kind::Connection,
        (_, 8) => Kind::Thread,
        (_, 11 | 29) => Kind::Write,
        (_, 13) => Kind::RegistryValue,
        (_, 22) => Kind::Lookup,
        _ => return None,
    })
}

pub(super) fn read(event: &Event, is_match: bool) -> Option<Record<'_>> {
    let kind = kind(event);
    let is_failed_logon =
        matches!(&event.body, Body::Authentication(logon) if logon.outcome == AuthOutcome::Failure);
    if (kind.is_none() && !is_match) || is_failed_logon {
        return None;
    }

    let fields = Fields::of(event);
    let owner = match text(fields.computer) {
        Some(name) => Host::parse(name).hash64(),
        None => event.dst.as_ref().map_or(0, |own| own.host.hash64()),
    };
    let reader = Reader { event, fields, scope: Scope::new(owner, event.is_untrusted()) };

    let (process, session, operation) = match kind {
        Some(Kind::Start) => reader.start(),
        Some(Kind::Logon) => reader.logon(is_match)?,
        _ => (reader.actor(kind), reader.session(reader.fields.logon_id), reader.operation(kind)),
    };
    Some(Record { scope: reader.scope, owner, process, session, credential: None, operation })
}

struct Reader<'e> {
    event: &'e Event,
    fields: Fields<'e>,
    scope: Scope,
}

type Reading<'e> = (Option<Process<'e>>, Option<Session>, Operation<'e>);

impl<'e> Reader<'e> {
    fn process(
        &self,
        guid: Option<&Value>,
        id: Option<&Value>,
        program: Option<&'e Value>,
    ) -> Option<Process<'e>> {
        // Sysmon writes a GUID of zeros for a process that it does not know.
        let is_known = |guid: &&str| guid.bytes().any(|byte| !b"{0-}".contains(&byte));
        let guid = text(guid).filter(is_known);
        let id = number(id).filter(|id| *id > 0);

        let process = Process {
            guid: guid.map(|guid| self.scope.text(KeyKind::ProcessGuid, guid)),
            number: id.map(|id| self.scope.number(KeyKind::ProcessId, id)),
            program: text(program).unwrap_or(""),
        };
        process.if_identified()
    }

    fn session(&self, logon_id: Option<&Value>) -> Option<Session> {
        let id = number(logon_id).filter(|id| *id > MAX_SHARED_LOGON)?;
        Some(Session { key: self.scope.number(KeyKind::Logon, id), kind: SessionKind::Console })
    }

    /// Returns the process that acted in an event other than its start.
    fn actor(&self, kind: Option<Kind>) -> Option<Process<'e>> {
        let Fields { guid, process_id, filtered_process_id, writer_id, program, .. } = self.fields;
        // PowerShell writes its log itself. Other logs are written by a service.
        if self.event.origin.service == "powershell" {
            return self.process(None, writer_id.or(filtered_process_id), None);
        }

        // Without its program, an ID may be that of the log's writer.
        let is_attributed = program.is_some() || matches!(kind, Some(Kind::Service | Kind::Task));
        let id = process_id.or(filtered_process_id.filter(|_| kind == Some(Kind::Connection)));
        self.process(guid, id.filter(|_| is_attributed), program)
    }

    fn start(&self) -> Reading<'e> {
        let fields = &self.fields;
        // `ProcessId` is the parent in the Security log, but the process itself in other logs.
        let (process, parent) = if fields.new_process_id.is_some() {
            let process = self.process(None, fields.new_process_id, fields.new_program);
            (process, self.process(None, fields.process_id, fields.parent_program))
        } else {
            let process = self.process(fields.guid, fields.process_id, fields.program);
            (process, self.process(fields.parent_guid, fields.parent_id, fields.parent_program))
        };

        // The target is set only if the process runs under another logon than its parent.
        let mut session = match number(fields.target_logon_id) {
            Some(1..) => self.session(fields.target_logon_id),
            _ => self.session(fields.logon_id),
        };
        if let Some(session) = &mut session
            && process.iter().chain(&parent).any(|own| is_remote_shell(own.program))
        {
            session.kind = SessionKind::Shell;
        }

        let start = Start {
            command: text(fields.command).unwrap_or(""),
            parent,
            parent_command: text(fields.parent_command).unwrap_or(""),
            host: text(fields.computer),
        };
        (process, session, Operation::Start(start))
    }

    fn logon(&self, is_match: bool) -> Option<Reading<'e>> {
        // Machines and services log on all the time, and start nothing of interest.
        if !is_match && self.event.user.as_ref().is_none_or(|name| name.ends_with('$')) {
            return None;
        }

        let kind = match number(self.fields.logon_type) {
            Some(3 | 8) => SessionKind::Shell,
            Some(10) => SessionKind::Desktop,
            _ => SessionKind::Console,
        };
        let session = Session { kind, ..self.session(self.fields.target_logon_id)? };
        let origin = self.event.src.as_ref().map(|src| &src.host);
        let caller = self.session(self.fields.logon_id).map(|caller| caller.key);
        Some((None, Some(session), Operation::Logon { origin, caller }))
    }

    fn operation(&self, kind: Option<Kind>) -> Operation<'e> {
        let fields = &self.fields;
        let installation = |command: &str| Operation::Installation(command.to_owned());

        let operation = match kind {
            Some(Kind::Connection) => self.outgoing_connection(),
            Some(Kind::Lookup) => text(fields.query).map(Operation::Lookup),
            Some(Kind::Write) => text(fields.file).map(Operation::Write),
            Some(Kind::Service) => text(fields.service_command).map(installation),
            Some(Kind::Task) => {
                text(fields.task).and_then(task_command).map(Operation::Installation)
            }
            Some(Kind::RegistryValue)
                if text(fields.registry_key).is_some_and(|key| key.ends_with(r"\ImagePath")) =>
            {
                text(fields.registry_value).map(installation)
            }
            Some(Kind::RegistryValue | Kind::AccountChange) => Some(Operation::Change),
            _ => self
                .process(fields.target_guid, fields.target_id, fields.target_program)
                .map(|target| Operation::Access { target, is_thread: kind == Some(Kind::Thread) }),
        };
        operation.unwrap_or(Operation::Other)
    }

    fn outgoing_connection(&self) -> Option<Operation<'e>> {
        let is_inbound = self.fields.initiated == Some(&Value::Bool(false))
            || text(self.fields.initiated).is_some_and(|flag| flag.eq_ignore_ascii_case("false"))
            || matches!(text(self.fields.direction), Some("%%14592" | "Inbound"));
        let dst = self.event.dst.as_ref().filter(|_| !is_inbound)?;
        Some(Operation::Connection { host: dst.host.clone(), port: dst.port? })
    }
}

/// Returns the command in the XML definition of a scheduled task.
fn task_command(xml: &str) -> Option<String> {
    let element = |name: &str| {
        let (_, rest) = xml.split_once(&format!("<{name}>"))?;
        rest.split("</").next()
    };
    let program = element("Command")?.trim_matches('"');
    let arguments = element("Arguments").unwrap_or("");
    let arguments = arguments.replace("&gt;", ">").replace("&lt;", "<").replace("&amp;", "&");
    Some(format!("\"{program}\" {arguments}"))
}
