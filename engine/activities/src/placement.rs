//! Finds the activity of an event, and notes what later events can be connected through.

use crate::activity::{StepId, Target};
use crate::key::{Key, KeyKind, Scope, hash_folded};
use crate::record::{Operation, Process, Record, Session, SessionKind, Start};
use crate::table::{Activities, Node, Role};
use crate::{commands, programs};
use domain::activity::{Action, ActivityId, Link, Trace};
use domain::entropy::mix64;
use domain::event::{Value, file_name};
use domain::{Event, Host, RuleHit, Severity, SiteId, Text, Timestamp};
use identity::short_name;

/// The time within which two logs record the start of one process or session, in seconds.
const SAME_START_SECS: f64 = 5.0;

/// The ports of SSH, RPC, SMB, Remote Desktop and WinRM.
const ADMINISTRATION_PORTS: [u16; 6] = [22, 135, 445, 3_389, 5_985, 5_986];

/// The time since which a file must have been run, to count as older than an intrusion.
const KNOWN_FILE_SECS: f64 = 3_600.0;

/// ATT&CK's Process Injection.
const INJECTION_TECHNIQUE: &str = "T1055";

/// The longest path or name in a trace.
const MAX_NAME_BYTES: usize = 260;

/// The place of an event, which the caller passes back with the event's result.
pub struct Placement {
    pub(crate) site: SiteId,
    pub(crate) trace: Trace,
    /// `None` if the event is too minor to show unless it matches a rule.
    pub(crate) step: Option<StepId>,
    pub(crate) is_change: bool,
    /// The start of the event's parent, rebuilt from this event because the log lacks it. No rule
    /// has seen that process yet.
    pub unlogged_parent: Option<Event>,
    /// The activity that has become part of this one, because its events arrived before this start.
    pub merged: Option<ActivityId>,
}

impl Placement {
    pub const fn trace(&self) -> &Trace {
        &self.trace
    }

    /// Returns whether the event's activity was confirmed before this event.
    pub const fn is_confirmed(&self) -> bool {
        self.trace.is_confirmed
    }
}

/// The activity of an event, and the process through which it belongs there.
#[derive(Clone, Copy)]
struct Cause {
    activity: ActivityId,
    process: Option<u64>,
    link: Option<Link>,
}

impl From<Node> for Cause {
    fn from(node: Node) -> Self {
        Self { activity: node.activity, process: node.process, link: node.link }
    }
}

impl Activities {
    /// Places an event that has matched the rules of `hits`. Returns `None` if its log does not
    /// show a cause, or if it is of no interest.
    pub fn place(&mut self, site: SiteId, event: &Event, hits: &[RuleHit]) -> Option<Placement> {
        let severity = hits.iter().map(|hit| hit.severity).max().unwrap_or_default();
        let record = Record::read(event, severity >= Severity::Low)?;
        self.make_room(event.time);

        let mut placer = Placer {
            table: self,
            site,
            event,
            record: &record,
            severity,
            unlogged_parent: None,
            merged: None,
        };
        let mut trace = match &record.operation {
            Operation::Start(start) => placer.place_start(start),
            Operation::Logon { origin, caller } => placer.place_logon(*origin, *caller),
            _ => placer.place_action(),
        }?;
        trace.action = action(&record);
        placer.follow_effects(&trace, hits);
        trace.is_confirmed = placer.is_confirmed(trace.activity);

        let Placer { unlogged_parent, merged, .. } = placer;
        if let (Some(_), Operation::Start(start)) = (&unlogged_parent, &record.operation) {
            let program = start.parent.map_or("", |parent| parent.program);
            trace.unlogged_parent = Some(readable_command(program, start.parent_command));
        }
        let step = step_id(event, &record, &trace.action);
        let is_change = matches!(record.operation, Operation::Change);
        Some(Placement { site, trace, step, is_change, unlogged_parent, merged })
    }
}

struct Placer<'a, 'e> {
    table: &'a mut Activities,
    site: SiteId,
    event: &'e Event,
    record: &'a Record<'e>,
    /// The level of the most severe rule that matched.
    severity: Severity,
    unlogged_parent: Option<Event>,
    merged: Option<ActivityId>,
}

fn program_hash(program: &str) -> u32 {
    if program.is_empty() { 0 } else { hash_folded(file_name(program)) as u32 }
}

impl Placer<'_, '_> {
    const fn time(&self) -> Timestamp {
        self.event.time
    }

    fn is_match(&self) -> bool {
        self.severity >= Severity::Low
    }

    fn find(&self, key: Key) -> Option<Node> {
        self.table.find(self.site, key, self.time())
    }

    fn is_confirmed(&self, id: ActivityId) -> bool {
        self.table.is_confirmed(self.site, id)
    }

    /// Returns an ID for something that begins now, and whose key may be used again later.
    fn new_id(&self, key: Key) -> u64 {
        mix64(key.0 ^ self.time().secs() as u64)
    }

    fn process_id(&self, process: Process<'_>) -> u64 {
        let reusable = || process.number.map_or(0, |key| self.new_id(key));
        process.guid.map_or_else(reusable, |guid| guid.0)
    }

    fn open(&mut self, id: u64, is_remote: bool) -> Cause {
        let time = self.time();
        let activity = self.table.edit(self.site, ActivityId(id));
        if activity.started == Timestamp::default() {
            activity.owner = self.record.owner;
            activity.started = time;
            activity.last_seen = time;
            activity.logon = self.record.session.map(|session| session.key);
        }
        activity.is_remote |= is_remote;
        Cause { activity: ActivityId(id), process: None, link: None }
    }

    fn node(&self, cause: Cause, role: Role) -> Node {
        let Cause { activity, process, .. } = cause;
        Node { activity, role, process, program: 0, since: self.time(), link: None }
    }

    fn find_process(&self, process: Process<'_>) -> Option<Node> {
        if let Some(node) = process.guid.and_then(|guid| self.find(guid)) {
            return Some(node);
        }

        // The ID may have passed to another process whose start is not in the log.
        let node = self.find(process.number?)?;
        let program = program_hash(process.program);
        let has_other_program = program != 0 && node.program != 0 && program != node.program;
        let has_other_guid =
            process.guid.is_some() && node.role == Role::NumberedProcess { has_guid: true };
        (!has_other_program && !has_other_guid).then_some(node)
    }

    /// Makes a process part of the node's activity, under all of its keys.
    fn bind_process(&mut self, process: Process<'_>, mut node: Node) {
        if !process.program.is_empty() {
            node.program = program_hash(process.program);
        }
        let numbered = Role::NumberedProcess { has_guid: process.guid.is_some() };

        for (key, role) in [(process.guid, Role::Process), (process.number, numbered)] {
            let role = if node.role == Role::Launcher { node.role } else { role };
            if let Some(key) = key {
                self.table.bind(self.site, key, Node { role, ..node });
            }
        }
    }

    /// Returns the cause that a process passes on to its actions and children. A process whose
    /// start is unknown begins a tree. A launcher passes on nothing.
    fn cause_of_process(&mut self, process: Process<'_>) -> Option<Cause> {
        if let Some(node) = self.find_process(process) {
            // Binding it again protects a busy parent from being displaced by its children.
            self.bind_process(process, node);
            return (node.role != Role::Launcher).then(|| node.into());
        }
        if programs::is_launcher(process.program) {
            return None;
        }

        let id = self.process_id(process);
        let inherited = self.planted_file(process.program).or_else(|| self.shared_session());
        let cause = inherited.unwrap_or_else(|| self.open(id, false));
        let cause = Cause { process: Some(id), ..cause };
        self.bind_process(process, self.node(cause, Role::Process));
        Some(cause)
    }

    fn file_key(&self, path: &str) -> Key {
        self.record.scope.text(KeyKind::File, programs::path_ending(path))
    }

    fn arguments_key(&self, command: &str) -> Option<Key> {
        Some(self.record.scope.text(KeyKind::Arguments, commands::distinctive_arguments(command)?))
    }

    fn planted_file(&self, path: &str) -> Option<Cause> {
        let node = programs::is_plantable(path).then(|| self.find(self.file_key(path)))??;
        Some(Cause { link: Some(Link::PlantedProgram), ..node.into() })
    }

    /// Returns the step that installed this command, or that planted one of its files.
    fn planted_command(&self, command: &str) -> Option<Cause> {
        let installed = self.arguments_key(command).and_then(|key| self.find(key));
        let installed =
            installed.map(|node| Cause { link: Some(Link::Installation), ..node.into() });
        let planted =
            || commands::plantable_files(command).find_map(|path| self.planted_file(path));
        installed.or_else(planted)
    }

    /// Returns the key of a file that is to run on `host`. It is unique within the site.
    fn remote_file_key(&self, host: &str, path: &str) -> Key {
        let scope = Scope::new(hash_folded(&short_name(host)), self.event.is_untrusted());
        scope.text(KeyKind::RemoteFile, programs::path_ending(path))
    }

    /// Returns the step on another host that had this host run a file of the command. An
    /// administrator's step links nothing.
    fn remote_command(&self, start: &Start<'_>) -> Option<Cause> {
        let host = start.host?;
        let mut files = commands::plantable_files(start.command);
        let node = files.find_map(|path| self.find(self.remote_file_key(host, path)))?;
        let cause = Cause { link: Some(Link::RemoteExecution), ..node.into() };
        self.is_confirmed(node.activity).then_some(cause)
    }

    /// Returns the record's session if all of it is one activity.
    fn shared_session(&mut self) -> Option<Cause> {
        let Session { key, kind } = self.record.session?;
        let known = self.find(key);
        let is_shared = kind == SessionKind::Shell
            || known.is_some_and(|node| match node.role {
                Role::Session(SessionKind::Desktop) => self.is_confirmed(node.activity),
                role => role == Role::Session(SessionKind::Shell),
            });
        is_shared.then(|| self.session())?
    }

    /// Returns the record's session, which begins now if it is unknown.
    fn session(&mut self) -> Option<Cause> {
        let Session { key, kind } = self.record.session?;
        if let Some(node) =
            self.record.credential.into_iter().chain([key]).find_map(|key| self.find(key))
        {
            return Some(Cause { process: None, ..node.into() });
        }

        // On Windows, only a remote logon gets a shell. On Linux, a cron job has one too.
        let is_remote = kind == SessionKind::Shell && self.event.origin.product == "windows";
        let cause = self.open(self.new_id(key), is_remote);
        self.table.bind(self.site, key, self.node(cause, Role::Session(kind)));
        Some(cause)
    }

    /// Chooses between the cause that a process gives and the record's session. A confirmed process
    /// keeps what it does under another identity.
    fn prefer_session(&mut self, by_process: Option<Cause>) -> Option<Cause> {
        if by_process.is_some_and(|cause| self.is_confirmed(cause.activity)) {
            return by_process;
        }
        match (self.shared_session(), by_process) {
            (Some(session), Some(own)) => Some(Cause { activity: session.activity, ..own }),
            (Some(session), None) => Some(Cause { link: Some(Link::Logon), ..session }),
            (None, own) => own,
        }
    }

    fn cause_of_parent(&mut self, start: &Start<'_>) -> Option<Cause> {
        let parent = start.parent?;
        if self.find_process(parent).is_some() {
            return self.cause_of_process(parent);
        }
        // Older versions of Windows do not name the parent, which may well be a launcher.
        if parent.program.is_empty() && self.event.origin.product == "windows" {
            return None;
        }

        let cause = self.cause_of_process(parent)?;
        self.unlogged_parent = parent_start(self.event, parent.program, start.parent_command);
        Some(cause)
    }

    fn place_start(&mut self, start: &Start<'_>) -> Option<Trace> {
        let process = self.record.process?;
        // The process is known already if another log has recorded its start, or if one of its
        // children arrived first.
        let is_recent = |node: &Node| self.time().since(node.since) <= SAME_START_SECS;
        let known = self.find_process(process).filter(is_recent);
        let id = known.and_then(|node| node.process).unwrap_or_else(|| self.process_id(process));

        let is_scheduled = start.parent.is_some_and(|own| {
            programs::is_scheduler(own.program) || programs::is_remote_shell(own.program)
        });
        let parent = self.cause_of_parent(start);
        let by_process = parent
            .or_else(|| self.planted_file(process.program))
            .or_else(|| self.planted_command(start.command))
            .or_else(|| self.remote_command(start).filter(|_| is_scheduled));
        let inherited = self.prefer_session(by_process);

        // A launcher that an attacker has started may be a hollowed shell.
        let is_launcher = programs::is_launcher(process.program)
            && self.severity < Severity::Medium
            && !parent.is_some_and(|parent| self.is_confirmed(parent.activity));
        let cause = match (inherited.filter(|_| !is_launcher), known) {
            (Some(cause), Some(node)) => {
                self.table.merge(self.site, node.activity, cause.activity);
                self.merged = Some(node.activity).filter(|id| *id != cause.activity);
                cause
            }
            (Some(cause), None) => cause,
            (None, Some(node)) => {
                Cause { process: None, ..self.open(node.activity.0, is_scheduled) }
            }
            (None, None) => self.open(id, is_scheduled),
        };

        let role = if is_launcher { Role::Launcher } else { Role::Process };
        self.bind_process(process, self.node(Cause { process: Some(id), ..cause }, role));
        let is_match = self.is_match();
        let processes = &mut self.table.edit(self.site, cause.activity).processes;
        processes.note_start(id, cause.process, is_match);
        if is_scheduled && inherited.is_none() {
            self.note_known_files(cause, start.command);
        }

        (!is_launcher || self.is_match()).then(|| Trace {
            activity: cause.activity,
            process: Some(id),
            parent: cause.process,
            link: cause.link,
            ..Trace::default()
        })
    }

    fn place_logon(&mut self, origin: Option<&Host>, caller: Option<Key>) -> Option<Trace> {
        let Session { key, kind } = self.record.session?;
        let is_recent = |node: &Node| self.time().since(node.since) <= SAME_START_SECS;
        let known = self.find(key).filter(is_recent);
        let caller = caller.and_then(|key| self.find(key));
        let caller = caller.filter(|caller| self.is_confirmed(caller.activity));

        let id = caller.or(known).map_or_else(|| self.new_id(key), |node| node.activity.0);
        let cause = self.open(id, origin.is_some());
        self.table.bind(self.site, key, self.node(cause, Role::Session(kind)));
        if let Some(origin) = origin {
            self.table.edit(self.site, cause.activity).origin = Some(origin.clone());
        }
        Some(Trace { activity: cause.activity, ..Trace::default() })
    }

    fn place_action(&mut self) -> Option<Trace> {
        let Record { process, operation, .. } = self.record;
        // Most changes are made by programs that never do anything of interest.
        let is_minor = match operation {
            Operation::Write(path) => !programs::is_plantable(path),
            operation => matches!(operation, Operation::Change),
        };
        if is_minor && !self.is_match() {
            let by_process = process.and_then(|process| self.find_process(process));
            let node = by_process.or_else(|| self.find(self.record.session?.key))?;
            let trace =
                Trace { activity: node.activity, process: node.process, ..Trace::default() };
            return self.is_confirmed(node.activity).then_some(trace);
        }

        let installed = match operation {
            Operation::Installation(command) => self.planted_command(command),
            _ => None,
        };
        let by_process = process.and_then(|process| self.cause_of_process(process));
        let cause = self.prefer_session(by_process.or(installed)).or_else(|| self.session());
        let cause = cause.or_else(|| self.open_alone())?;
        let link = cause.link.filter(|link| *link == Link::Injection);
        Some(Trace { activity: cause.activity, process: cause.process, link, ..Trace::default() })
    }

    /// Gives an activity of its own to a launcher's match, or to a new service without an author.
    fn open_alone(&mut self) -> Option<Cause> {
        let key = match (&self.record.operation, self.record.process) {
            _ if !self.is_match() => return None,
            (Operation::Installation(command), _) => self.record.scope.text(KeyKind::File, command),
            (_, process) => process?.guid.or(process?.number)?,
        };
        Some(
            self.open(
                self.new_id(key),
                matches!(self.record.operation, Operation::Installation(_)),
            ),
        )
    }

    /// Notes what an event has left behind for later ones.
    fn follow_effects(&mut self, trace: &Trace, hits: &[RuleHit]) {
        let time = self.time();
        let activity = self.table.edit(self.site, trace.activity);
        activity.last_seen = activity.last_seen.max(time);
        let is_confirmed = activity.is_confirmed();
        let cause = Cause { activity: trace.activity, process: trace.process, link: None };

        match &self.record.operation {
            Operation::Start(Start { command, .. }) => {
                let program = self.record.process.map_or("", |process| process.program);
                if self.is_match() || is_confirmed {
                    self.plant_named_files(cause, command);
                }
                if self.is_match()
                    && let Action::Command { line, .. } = &trace.action
                {
                    for host in commands::url_hosts(line) {
                        self.add_server(cause, &Host::parse(host));
                    }
                }
                if let Some(installed) = commands::installed_command(program, command) {
                    self.plant_command(cause, installed);
                }
                if let Action::Command { line, .. } = &trace.action
                    && let Some(host) = commands::remote_target(program, line)
                {
                    for path in commands::plantable_files(line) {
                        self.plant(cause, self.remote_file_key(&host, path));
                    }
                    self.add_target(cause, Target { host, is_execution: true });
                }
            }
            Operation::Switch(key) => {
                let node = self.node(cause, Role::Session(SessionKind::Shell));
                self.table.bind(self.site, *key, node);
            }
            Operation::Connection { host, port }
                if ADMINISTRATION_PORTS.contains(port) && !host.is_loopback() =>
            {
                self.add_target(cause, Target { host: host.to_string(), is_execution: false });
            }
            Operation::Connection { host, .. } if is_confirmed && self.is_implant(cause) => {
                self.add_server(cause, host);
            }
            Operation::Write(path) if programs::is_plantable(path) => {
                self.plant(cause, self.file_key(path));
            }
            Operation::Installation(command) => self.plant_command(cause, command),
            Operation::Access { target, is_thread } if !programs::is_shared(target.program) => {
                // Debuggers and virus scanners start threads in other processes all the time.
                let is_reported = hits.iter().filter_map(|hit| hit.technique.as_ref()).any(|id| {
                    id.starts_with(INJECTION_TECHNIQUE) && self.severity >= Severity::Medium
                });
                if is_reported || (*is_thread && is_confirmed) {
                    let link = Some(Link::Injection);
                    self.bind_process(*target, Node { link, ..self.node(cause, Role::Process) });
                }
            }
            _ => {}
        }
    }

    fn add_target(&mut self, cause: Cause, target: Target) {
        self.table.add_target(self.site, cause.activity, self.time(), target);
    }

    /// Returns whether the acting process is the attacker's own, and no helper that it has started.
    fn is_implant(&self, cause: Cause) -> bool {
        let activity = self.table.get(self.site, cause.activity);
        activity.is_some_and(|own| own.processes.is_match(cause.process))
            || self.record.process.is_some_and(|own| programs::is_plantable(own.program))
    }

    fn add_server(&mut self, cause: Cause, host: &Host) {
        let is_outside = match host {
            Host::Ip(address) => !host.is_internal() && !address.is_multicast(),
            Host::Name(name) => name.contains('.'),
        };
        if is_outside && !host.is_loopback() {
            self.add_target(cause, Target { host: host.to_string(), is_execution: false });
        }
    }

    fn known_file_key(&self, path: &str) -> Key {
        self.record.scope.text(KeyKind::KnownFile, programs::path_ending(path))
    }

    /// Notes the files of a job or service, each with the time at which it first ran.
    fn note_known_files(&mut self, cause: Cause, command: &str) {
        for path in commands::plantable_files(command) {
            let key = self.known_file_key(path);
            let since = self.find(key).map_or(self.time(), |known| known.since);
            self.table.bind(self.site, key, Node { since, ..self.node(cause, Role::KnownFile) });
        }
    }

    /// Plants the files that a command names, except those that an ordinary job has run before.
    fn plant_named_files(&mut self, cause: Cause, command: &str) {
        for path in commands::plantable_files(command) {
            let has_run = self.find(self.known_file_key(path)).is_some_and(|known| {
                self.time().since(known.since) > KNOWN_FILE_SECS
                    && !self.is_confirmed(known.activity)
            });
            if !has_run {
                self.plant(cause, self.file_key(path));
            }
        }
    }

    /// Marks something as planted, unless a confirmed activity has done so before.
    fn plant(&mut self, cause: Cause, key: Key) {
        if !self.find(key).is_some_and(|earlier| self.is_confirmed(earlier.activity)) {
            self.table.bind(self.site, key, self.node(cause, Role::Planted));
        }
    }

    fn plant_command(&mut self, cause: Cause, command: &str) {
        for path in commands::plantable_files(command) {
            self.plant(cause, self.file_key(path));
        }
        if let Some(key) = self.arguments_key(command) {
            self.plant(cause, key);
        }
    }
}

/// Rebuilds the start of a parent from the event of its child.
fn parent_start(child: &Event, program: &str, command: &str) -> Option<Event> {
    if program.is_empty() {
        return None;
    }

    let mut start = Event::new(child.time, child.origin.clone(), child.body.clone());
    start.dst.clone_from(&child.dst);
    // These fields select the rules that apply.
    let routing = child.extra.iter().filter(|(name, _)| matches!(&**name, "Channel" | "EventID"));
    start.extra.extend(routing.cloned());
    start.extra.push(("Image".into(), Value::from(program)));
    start.extra.push(("CommandLine".into(), Value::from(command)));
    Some(start)
}

fn shorten(name: &str) -> Text {
    name[..name.floor_char_boundary(MAX_NAME_BYTES)].into()
}

/// Returns a command for people. The Security log may have only its program.
fn readable_command(program: &str, command: &str) -> String {
    commands::readable(if command.is_empty() { program } else { command })
}

fn action(record: &Record<'_>) -> Action {
    match &record.operation {
        Operation::Start(Start { command, .. }) => {
            let program = record.process.map_or("", |process| process.program);
            Action::Command { program: shorten(program), line: readable_command(program, command) }
        }
        Operation::Connection { host: Host::Ip(address), port } => {
            Action::Connection(std::net::SocketAddr::new(*address, *port).to_string().into())
        }
        Operation::Lookup(name) => Action::Lookup(shorten(name)),
        Operation::Write(path) if programs::is_plantable(path) => Action::File(shorten(path)),
        _ => Action::Other,
    }
}

/// Returns the ID of the event as a plain step, or `None` if it is not worth showing as one.
fn step_id(event: &Event, record: &Record<'_>, action: &Action) -> Option<StepId> {
    let field = |name| event.extra(name).and_then(Value::as_str).unwrap_or("");
    let (texts, is_major) = match (&record.operation, action) {
        // Windows starts one for every console program.
        (_, Action::Command { program, .. }) if programs::is_one_of(program, &["conhost.exe"]) => {
            return None;
        }
        (_, Action::Command { line, .. }) => ([line.as_str(), ""], true),
        (_, Action::Connection(_) | Action::Lookup(_) | Action::File(_)) => (action.texts(), false),
        (Operation::Installation(command), _) => ([command.as_str(), ""], true),
        (Operation::Logon { .. } | Operation::Switch(_) | Operation::Call, _) => {
            match event.api_call() {
                Some(call) => ([call.operation, call.status.unwrap_or("")], true),
                None => ([event.user.as_deref().unwrap_or(""), field("COMMAND")], true),
            }
        }
        (Operation::Change, _) => ([field("TargetObject"), field("TargetUserName")], false),
        _ => return None,
    };

    let [first, second] = texts.map(hash_folded);
    Some(StepId { hash: (mix64(first) ^ second) as u32, is_major })
}
