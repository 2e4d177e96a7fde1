//! The actor that applies erasures and retention, and the requests of operators.
//!
//! Erasures and legal holds are in the control log, under one version. They apply in two steps:
//! filters keep erased data from being written again, and a sweep deletes what is already stored.

use crate::export::Preview;
use crate::node_data::{NodeData, Result};
use crate::retention::{RetentionConfig, RetentionRule};
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::ports::Clock;
use actors::service::Service;
use archive::Deletion;
use cluster::member::{ControlLogReader, LocalNode};
use cluster::transport::{Caller, Permission, Resource};
use cluster::{BoxFuture, rpc};
use coordination::control_log::ControlLog;
use coordination::retention::Retention;
use coordination::roles::Role;
use domain::lock;
use erasure::{Erasure, Hold, Subject, SubjectId};
use observability::{Metrics, Reporter, gauge};
use platform::task::JoinHandle;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};

/// Long enough for a preview, which reads the node's data about a person.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

const INTERVAL: Duration = Duration::from_millis(250);
const RETRY_INTERVAL: Duration = Duration::from_secs(10);
/// The interval of retention, and of sweeps for samples of old logs that were sent again.
const SWEEP_INTERVAL: Duration = Duration::from_secs(3_600);
const FIRST_EXPIRY: Duration = Duration::from_secs(600);

/// The erasures and the bytes of export lines in one response.
const PAGE_ERASURES: usize = 512;
const PAGE_BYTES: usize = 512 << 10;
const PAGE_TIME: Duration = Duration::from_secs(1);
const QUEUED_LINES: usize = 1_024;
/// An export ends if it is not read for this long.
const ABANDONED_AFTER: Duration = Duration::from_secs(60);

#[derive(Serialize, Deserialize)]
pub enum PrivacyRequest {
    Status,
    List {
        after: Option<SubjectId>,
    },
    Preview(Subject),
    Export(Subject),
    /// Returns the next lines of an export.
    Read(u64),
}

#[derive(Debug, Serialize, Deserialize)]
pub enum PrivacyResponse {
    Status(PrivacyStatus),
    /// A page of the erasures, which is empty after the last one.
    List(ErasureList),
    Preview(Preview),
    /// The random ID of an export, which the caller learns only if it has been audited.
    Started(u64),
    Lines {
        lines: Vec<String>,
        is_last: bool,
    },
}

impl rpc::JsonMessage for PrivacyRequest {}
impl rpc::JsonMessage for PrivacyResponse {}

/// The erasures and holds of a cluster, in the format of `watchfire privacy list --output json`.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct ErasureList {
    pub erasures: Vec<Erasure>,
    pub holds: Vec<Hold>,
}

/// The progress of one node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct PrivacyStatus {
    /// The version of the erasures and holds in the node's control log.
    pub version: u64,
    /// Whether its files hold nothing that they cover.
    pub complete: bool,
    pub pending_segments: usize,
    pub error: Option<String>,
    pub erasures: usize,
    pub holds: usize,
    pub pseudonymous_roles: BTreeSet<Role>,
    pub retention: Vec<RetentionRule>,
}

struct RunningExport {
    lines: mpsc::Receiver<String>,
    task: JoinHandle<Result<()>>,
    read_at: Duration,
}

#[derive(Default)]
struct Progress {
    /// The version that is set as a filter, and the one that was last swept for.
    filtered: Option<u64>,
    swept: Option<u64>,
    error: Option<String>,
}

/// Keeps a node's data in line with the erasures and the retention table.
pub struct PrivacyService {
    data: NodeData,
    log: ControlLogReader,
    me: LocalNode,
    retention: RetentionConfig,
    clock: Arc<dyn Clock>,
    progress: Mutex<Progress>,
    exports: Mutex<BTreeMap<u64, RunningExport>>,
}

impl PrivacyService {
    /// Creates the service and sets the filters, before any peer can send erased data.
    pub fn new(
        data: NodeData,
        log: ControlLogReader,
        me: LocalNode,
        retention: RetentionConfig,
        clock: Arc<dyn Clock>,
    ) -> Arc<Self> {
        let this = Self {
            data,
            log,
            me,
            retention,
            clock,
            progress: Mutex::default(),
            exports: Mutex::default(),
        };
        this.update_filters();
        Arc::new(this)
    }

    pub fn service(self: &Arc<Self>) -> Service {
        let this = Arc::clone(self);
        Service::actor("privacy", &Inbox::new(), move |_| PrivacyActor {
            service: Arc::clone(&this),
            is_sweeping: false,
            sweep_at: this.clock.now() + FIRST_EXPIRY,
        })
    }

    /// Applies the control log's erasures and holds to all writes, and returns their version.
    fn update_filters(&self) -> Option<u64> {
        let mut progress = lock(&self.progress);
        // A joining node's log may lack erasures, so its archive must not be searched yet. Once the
        // log lists this node, it has every erasure that was completed before.
        let has_joined = self.log.read(|log| log.nodes().members().contains_key(&self.me.id))?;

        let changed = self.log.read(|log| {
            let privacy = log.privacy();
            (Some(privacy.version()) != progress.filtered).then(|| privacy.clone())
        });
        if let Some(privacy) = changed? {
            self.data.set_erasures(&privacy.filter().into());
            progress.filtered = Some(privacy.version());
        }

        self.data.archive.suspend_searches(!has_joined);

        // In this order, expiry never resumes with a period from before the log had caught up.
        let deletion = self.log.read(|log| self.deletion(log)).unwrap_or(Deletion::Postponed);
        if let Some(policy) = self.log.read(Retention::committed) {
            self.data.archive.set_policy_days(policy.archive_days);
        }
        self.data.archive.set_deletion(deletion);
        progress.filtered
    }

    fn effective_retention(&self, log: &ControlLog) -> RetentionConfig {
        self.retention.with_policy(Retention::committed(log))
    }

    /// Returns whether retention applies, which any legal hold prevents. Until the log records this
    /// start of the node (its incarnation), it may lack a hold that was placed during the downtime.
    fn deletion(&self, log: &ControlLog) -> Deletion {
        let me = log.nodes().members().get(&self.me.id);
        if log.privacy().holds().len() > 0 {
            Deletion::Forbidden
        } else if me.is_some_and(|member| member.incarnation >= self.me.incarnation) {
            Deletion::Allowed
        } else {
            Deletion::Postponed
        }
    }

    pub fn status(&self) -> PrivacyStatus {
        let read = |log: &ControlLog| PrivacyStatus {
            version: log.privacy().version(),
            erasures: log.privacy().erasures().len(),
            holds: log.privacy().holds().len(),
            pseudonymous_roles: log.privacy().pseudonymous_roles().clone(),
            retention: self.effective_retention(log).table(),
            ..PrivacyStatus::default()
        };
        let status = self.log.read(read).unwrap_or_default();

        let progress = lock(&self.progress);
        let archive = &self.data.archive;
        let has_erasures = status.erasures > 0;
        let pending_segments = if has_erasures { archive.unchecked_files() } else { 0 };
        let obstacle = || archive.erasure_obstacle().filter(|_| has_erasures);

        PrivacyStatus {
            complete: progress.swept == Some(status.version) && pending_segments == 0,
            pending_segments,
            error: progress.error.clone().or_else(obstacle),
            ..status
        }
    }

    async fn sweep(&self, with_retention: bool) -> Result<()> {
        self.data.erase().await?;

        let due = self.log.read(|log| {
            (self.deletion(log) == Deletion::Allowed).then(|| self.effective_retention(log))
        });
        if with_retention && let Some(retention) = due.flatten() {
            self.data.expire(retention, self.clock.wall()).await?;
        }
        Ok(())
    }

    fn list(&self, after: Option<SubjectId>) -> ErasureList {
        let read = |log: &ControlLog| {
            let rest = log.privacy().erasures().filter(|erasure| Some(erasure.subject.id) > after);
            // The holds are sent with the first page only.
            let holds = log.privacy().holds().filter(|_| after.is_none()).cloned().collect();
            ErasureList { erasures: rest.take(PAGE_ERASURES).cloned().collect(), holds }
        };
        self.log.read(read).unwrap_or_default()
    }

    /// Starts an export in the background, and returns its ID.
    fn start_export(&self, subject: Subject) -> u64 {
        let id = host::entropy::random();
        let (sender, lines) = mpsc::channel(QUEUED_LINES);
        let task = platform::task::spawn(self.data.clone().export(subject, sender));
        lock(&self.exports).insert(id, RunningExport { lines, task, read_at: self.clock.now() });
        id
    }

    /// Returns the next page of an export. It is taken out of the table while this waits for lines,
    /// and put back unless it has ended.
    async fn read_export(&self, id: u64) -> std::result::Result<PrivacyResponse, rpc::Error> {
        let export = lock(&self.exports).remove(&id);
        let mut export =
            export.ok_or_else(|| rpc::Error::rejected("the export was interrupted; repeat it"))?;

        let deadline = Instant::now() + PAGE_TIME;
        let mut lines = Vec::new();
        let mut bytes = 0;
        while bytes < PAGE_BYTES
            && let Ok(line) = timeout_at(deadline, export.lines.recv()).await
        {
            let Some(line) = line else {
                export.task.await.map_err(rpc::Error::rejected)?.map_err(rpc::Error::rejected)?;
                return Ok(PrivacyResponse::Lines { lines, is_last: true });
            };
            bytes += line.len();
            lines.push(line);
        }

        lock(&self.exports).insert(id, RunningExport { read_at: self.clock.now(), ..export });
        Ok(PrivacyResponse::Lines { lines, is_last: false })
    }
}

enum Message {
    Tick,
    Swept { version: Option<u64>, result: Result<()> },
}

struct PrivacyActor {
    service: Arc<PrivacyService>,
    is_sweeping: bool,
    /// The time of the next periodic sweep, or of the retry of a failed one.
    sweep_at: Duration,
}

impl PrivacyActor {
    /// Starts a sweep if one is due or the erasures have changed.
    fn tick(&mut self, now: Duration, cx: &mut Context<Message>) {
        let service = Arc::clone(&self.service);
        cx.schedule(INTERVAL, Message::Tick);
        lock(&service.exports).retain(|_, export| now < export.read_at + ABANDONED_AFTER);

        // The filters follow the log even during a sweep, so that a hold applies at once.
        let version = service.update_filters();
        if self.is_sweeping {
            return;
        }

        let is_due = now >= self.sweep_at;
        // After a failure, the retry waits for `sweep_at` instead of running on every tick.
        let is_behind = |progress: &Progress| progress.swept != version && progress.error.is_none();
        if is_due {
            self.sweep_at = now + SWEEP_INTERVAL;
        } else if !is_behind(&lock(&service.progress)) {
            return;
        }

        self.is_sweeping = true;
        let inbox = cx.inbox().clone();
        cx.spawn(async move {
            let result = service.sweep(is_due).await;
            let _stopping = inbox.send(Message::Swept { version, result });
        });
    }

    fn finish_sweep(&mut self, version: Option<u64>, result: Result<()>, now: Duration) {
        let mut progress = lock(&self.service.progress);
        match result {
            Ok(()) => {
                progress.swept = version;
                progress.error = None;
            }
            Err(error) => {
                progress.error = Some(error.to_string());
                self.sweep_at = now + RETRY_INTERVAL;
            }
        }
        self.is_sweeping = false;
    }
}

impl Behavior for PrivacyActor {
    type Message = Message;
    type Status = PrivacyStatus;

    fn start(&mut self, cx: &mut Context<Message>) {
        cx.schedule(Duration::ZERO, Message::Tick);

        // Also update the filters on every change of the log, because a new node can catch up and
        // take over a site between two ticks.
        let Some(mut changes) = self.service.log.changes() else { return };
        let service = Arc::clone(&self.service);
        cx.spawn(async move {
            while changes.changed().await.is_ok() {
                service.update_filters();
            }
        });
    }

    async fn handle(&mut self, message: Message, cx: &mut Context<Message>) -> Handled {
        let now = self.service.clock.now();
        match message {
            Message::Tick => self.tick(now, cx),
            Message::Swept { version, result } => self.finish_sweep(version, result, now),
        }
        Ok(())
    }

    fn status(&self) -> PrivacyStatus {
        PrivacyStatus { retention: Vec::new(), ..self.service.status() }
    }
}

impl Reporter for PrivacyService {
    fn warnings(&self) -> Vec<String> {
        Vec::from_iter(
            self.status().error.map(|error| format!("cannot erase or expire data: {error}")),
        )
    }

    fn metrics(&self, out: &mut Metrics) {
        let help = "Files of the archive that may still hold erased records.";
        out.one(gauge("erasure_pending_segments", help), self.status().pending_segments as f64);
    }
}

impl rpc::Service for PrivacyService {
    const NAME: &'static str = "privacy";
    const TIME_LIMIT: Option<Duration> = Some(REQUEST_TIMEOUT);
    type Request = PrivacyRequest;
    type Response = PrivacyResponse;

    fn permission(request: &PrivacyRequest) -> Permission {
        match request {
            PrivacyRequest::Status => Permission::Read,
            PrivacyRequest::List { .. }
            | PrivacyRequest::Preview(_)
            | PrivacyRequest::Export(_)
            | PrivacyRequest::Read(_) => Permission::Write(Resource::People),
        }
    }

    fn is_export(request: &PrivacyRequest) -> bool {
        matches!(request, PrivacyRequest::Export(_))
    }

    fn audit(request: &PrivacyRequest) -> Option<String> {
        let PrivacyRequest::Export(subject) = request else { return None };
        Some(format!("ExportSubject export the data of subject {}", subject.id))
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        request: PrivacyRequest,
    ) -> BoxFuture<'_, std::result::Result<PrivacyResponse, rpc::Error>> {
        Box::pin(async move {
            Ok(match request {
                PrivacyRequest::Preview(subject) | PrivacyRequest::Export(subject)
                    if !subject.is_valid() =>
                {
                    return Err(rpc::Error::rejected("the subject is invalid"));
                }
                PrivacyRequest::Status => PrivacyResponse::Status(self.status()),
                PrivacyRequest::List { after } => PrivacyResponse::List(self.list(after)),
                PrivacyRequest::Preview(subject) => PrivacyResponse::Preview(
                    self.data.preview(&subject).await.map_err(rpc::Error::rejected)?,
                ),
                PrivacyRequest::Export(subject) => {
                    PrivacyResponse::Started(self.start_export(subject))
                }
                PrivacyRequest::Read(id) => self.read_export(id).await?,
            })
        })
    }
}
