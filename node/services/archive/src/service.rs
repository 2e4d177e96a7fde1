//! Serves the requests of operators and of other nodes.
//!
//! Work that may outlast a request is a *job*, which the caller starts and then polls: a search, a
//! backtest, a scan or the copying of a segment.

use crate::Archive;
use crate::catalog::Entry;
use crate::frame::JournalKind;
use crate::message::{ArchiveRequest, ArchiveResponse, Job, encode_scanned};
use crate::writer::OnTimeout;
use cluster::BoxFuture;
use cluster::rpc::{self, Error};
use cluster::transport::{Caller, Permission, Resource};
use domain::lock;
use platform::task::JoinHandle;
use platform::task::spawn_blocking;
use search::{BacktestSubject, SearchRequest, TimeRange};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use tokio::time::timeout;

/// The time for which a request waits for its job.
const POLL_TIME: Duration = Duration::from_secs(1);

/// A job is canceled if it has not been polled for this long.
const ABANDONED_AFTER: Duration = Duration::from_secs(15);

const MAX_JOBS: usize = 32;

/// The size of a fetched part, and the segments and ranges on a page of the list.
const PART_BYTES: usize = 1 << 20;
const PAGE_ITEMS: usize = 20_000;

type Result<T> = std::result::Result<T, String>;

/// The jobs that wait for a poll, by ID.
#[derive(Default)]
pub(crate) struct Jobs(Mutex<BTreeMap<u64, WaitingJob>>);

struct WaitingJob {
    job: RunningJob,
    polled_at: Duration,
}

struct RunningJob(JoinHandle<Result<ArchiveResponse>>);

impl Drop for RunningJob {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Jobs {
    pub fn cancel_abandoned(&self, now: Duration) {
        lock(&self.0).retain(|_, waiting| now < waiting.polled_at + ABANDONED_AFTER);
    }

    fn is_full(&self) -> bool {
        lock(&self.0).len() >= MAX_JOBS
    }

    fn insert(&self, id: u64, job: RunningJob, now: Duration) {
        lock(&self.0).insert(id, WaitingJob { job, polled_at: now });
    }

    fn take(&self, id: u64) -> Option<RunningJob> {
        lock(&self.0).remove(&id).map(|waiting| waiting.job)
    }
}

impl Archive {
    pub(crate) async fn serve(
        self: &Arc<Self>,
        request: ArchiveRequest,
    ) -> Result<ArchiveResponse> {
        match request {
            ArchiveRequest::Start(id, job) => self.start(id, job).await,
            ArchiveRequest::Poll(id) => {
                let job = self.jobs.take(id).ok_or("the node has restarted; repeat the search")?;
                self.poll(id, job).await
            }
            ArchiveRequest::List { range, after, has_coverage } => {
                self.list_page(range, &after, has_coverage)
            }
            ArchiveRequest::Fetch { id, offset } => self.read_part(id, offset).await,
            ArchiveRequest::Export { range, after } => {
                // Only sealed segments can be fetched, so the listed journals are closed now.
                let page = self.list_page(range, &after, false);
                self.with_catalog(move |catalog| {
                    catalog.close_journals();
                    page
                })
                .await
            }
            ArchiveRequest::Inventory { digests, from } => {
                self.inventory_page(&digests, from).map(ArchiveResponse::Inventory)
            }
            ArchiveRequest::Losses(range) => Ok(ArchiveResponse::Losses(self.known_losses(range))),
            ArchiveRequest::RecordsWithoutCopy => {
                self.check_open().map(|()| ArchiveResponse::Records(self.records_without_copy()))
            }
            ArchiveRequest::Append(frame) => {
                if self.is_enabled() {
                    self.append(&Arc::from([frame]), JournalKind::Analyzed, OnTimeout::Refuse)
                        .await?;
                }
                Ok(ArchiveResponse::Accepted)
            }
        }
    }

    /// Returns a part of a segment, once it is sealed and all erasures are applied to it.
    async fn read_part(self: &Arc<Self>, id: String, offset: u64) -> Result<ArchiveResponse> {
        let info = self.catalog.first(|entry| entry.info.id == id).ok_or("no such segment")?;
        // A segment has a row filter while it may still hold erased records.
        if !info.is_sealed || self.catalog.row_filter(&id).is_some() {
            return Ok(ArchiveResponse::Pending);
        }

        self.with_catalog(move |catalog| {
            let reader = catalog.dir.open(&id).map_err(|error| error.to_string())?.reader;
            let part = reader.read_at(offset, PART_BYTES).map_err(|error| error.to_string())?;
            Ok(ArchiveResponse::Part(part, reader.size()))
        })
        .await
    }

    async fn start(self: &Arc<Self>, id: u64, job: Job) -> Result<ArchiveResponse> {
        self.jobs.cancel_abandoned(self.deps.clock.now());
        if self.jobs.is_full() {
            return Err("too many searches are running on this node; retry later".into());
        }

        let is_internal = matches!(job, Job::Scan(..) | Job::Copy { .. });
        if !is_internal {
            let quota = self.deps.view.quotas().map(|quotas| quotas.searches_per_hour);
            lock(&self.searches).admit(quota, self.deps.clock.now())?;
        }

        let job = RunningJob(platform::task::spawn(Arc::clone(self).run(job)));
        // A node's own job is awaited at once. A user's job yields its result only to a later poll.
        if is_internal {
            return self.poll(id, job).await;
        }
        self.jobs.insert(id, job, self.deps.clock.now());
        Ok(ArchiveResponse::Pending)
    }

    fn run(self: Arc<Self>, job: Job) -> BoxFuture<'static, Result<ArchiveResponse>> {
        Box::pin(async move {
            Ok(match job {
                Job::Search { request, all_fields } => {
                    let response = self.search(&SearchRequest { all_fields, ..request }).await?;
                    document(move || serde_json::to_vec(&response)).await?
                }
                Job::Backtest(request) => {
                    ArchiveResponse::Backtest(self.backtest(request).await?.into())
                }
                Job::Raise(request) => {
                    let sink = self.match_sink.get().and_then(Weak::upgrade);
                    let sink = sink.ok_or("the node is starting or stopping")?;
                    let report = self.backtest(request).await?;
                    sink.raise("backtest", &report.matches).await?;
                    ArchiveResponse::Backtest(report.into())
                }
                Job::Copy { id, holder } => {
                    self.fetch_copy(id, &holder).await?;
                    ArchiveResponse::Accepted
                }
                Job::Scan(mut scan, extension) => {
                    scan.goal.extension = extension;
                    let (found, gaps) = self.scan(*scan).await?;
                    document(move || encode_scanned(&found, &gaps)).await?
                }
            })
        })
    }

    /// Waits briefly for a job. It is kept for the next poll if it is still running, or if its
    /// result needs more than one response.
    async fn poll(&self, id: u64, mut job: RunningJob) -> Result<ArchiveResponse> {
        let Ok(result) = timeout(POLL_TIME, &mut job.0).await else {
            self.jobs.insert(id, job, self.deps.clock.now());
            return Ok(ArchiveResponse::Pending);
        };

        match result.map_err(|error| error.to_string())?? {
            ArchiveResponse::Document { mut bytes, .. } if bytes.len() > PART_BYTES => {
                let part = bytes.drain(..PART_BYTES).collect();
                let rest = ArchiveResponse::Document { bytes, has_more: false };
                // The rest becomes a job that is already finished, for the next poll to take.
                let job = RunningJob(platform::task::spawn(async { Ok(rest) }));
                self.jobs.insert(id, job, self.deps.clock.now());
                Ok(ArchiveResponse::Document { bytes: part, has_more: true })
            }
            response => Ok(response),
        }
    }

    pub(crate) fn check_open(&self) -> Result<()> {
        if !self.is_enabled() {
            return Err("its archive is disabled".into());
        }
        if !self.catalog.is_loaded() {
            return Err("its archive is not open yet".into());
        }
        Ok(())
    }

    /// Lists the segments after the ID `after` that have records in `range`. Their *coverage*, the
    /// byte ranges of their sources, is needed only to plan a search, and counts towards the page.
    fn list_page(
        &self,
        range: TimeRange,
        after: &str,
        has_coverage: bool,
    ) -> Result<ArchiveResponse> {
        self.check_open()?;

        let mut items = 0;
        let segments = self.catalog.select(after, usize::MAX, |Entry { info, .. }| {
            if info.times?.intersection(range).is_none() || items >= PAGE_ITEMS {
                return None;
            }
            let mut info = info.clone();
            if !has_coverage {
                info.coverage = Default::default();
            }
            items += 1 + info.coverage.len();
            Some(info)
        });

        let has_more = items >= PAGE_ITEMS;
        Ok(ArchiveResponse::Segments { segments, gaps: self.catalog.gaps(), has_more })
    }
}

/// Encodes a result on a blocking thread, because it may have tens of megabytes.
async fn document<E: ToString>(
    encode: impl FnOnce() -> std::result::Result<Vec<u8>, E> + Send + 'static,
) -> Result<ArchiveResponse> {
    let encoding = spawn_blocking(|| encode().map_err(|error| error.to_string()));
    let bytes = encoding.await.map_err(|error| error.to_string())??;
    Ok(ArchiveResponse::Document { bytes, has_more: false })
}

fn export_audit_entry(range: TimeRange) -> String {
    let is_open = |time| time == TimeRange::ALL.from || time == TimeRange::ALL.to;
    let describe = |time| if is_open(time) { "any time".into() } else { formatting::time(time) };
    let from = describe(range.from);
    let to = describe(range.to);
    format!("ExportArchive export the records from {from} to {to}")
}

/// Describes a search or backtest. The jobs between nodes are not audited.
fn job_audit_entry(job: &Job) -> Option<String> {
    match job {
        Job::Search { request, .. } => {
            let period = describe_period(request.since.as_deref(), request.until.as_deref());
            Some(format!("Search {}{period}", request.query))
        }
        Job::Backtest(request) | Job::Raise(request) => {
            let subject = match &request.subject {
                BacktestSubject::Rules { ids, .. } => format!("rule {}", ids.join(", ")),
                BacktestSubject::Indicators(list) | BacktestSubject::NewIndicators { list, .. } => {
                    format!("list {list}")
                }
            };
            let period = describe_period(request.since.as_deref(), request.until.as_deref());
            let effect = if matches!(job, Job::Raise(_)) { ", and raise findings" } else { "" };
            Some(format!("Backtest {subject}{period}{effect}"))
        }
        Job::Scan(..) | Job::Copy { .. } => None,
        Job::Retired1(never) | Job::Retired2(never) => match *never {},
    }
}

/// Returns the given bounds, each after a space.
fn describe_period(since: Option<&str>, until: Option<&str>) -> String {
    let since = since.map(|time| format!(" since {time}"));
    let until = until.map(|time| format!(" until {time}"));
    since.into_iter().chain(until).collect()
}

impl rpc::Service for Archive {
    const NAME: &'static str = "archive";
    type Request = ArchiveRequest;
    type Response = ArchiveResponse;

    fn permission(request: &ArchiveRequest) -> Permission {
        match request {
            ArchiveRequest::RecordsWithoutCopy => Permission::Read,
            ArchiveRequest::Start(_, Job::Raise(_)) => Permission::Write(Resource::Threats),
            _ => Permission::Search,
        }
    }

    fn is_export(request: &ArchiveRequest) -> bool {
        matches!(request, ArchiveRequest::Export { .. })
    }

    fn audit(request: &ArchiveRequest) -> Option<String> {
        match request {
            ArchiveRequest::Export { range, .. } => Some(export_audit_entry(*range)),
            ArchiveRequest::Start(_, job) => job_audit_entry(job),
            _ => None,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: ArchiveRequest,
    ) -> BoxFuture<'_, std::result::Result<ArchiveResponse, Error>> {
        // Operators may send the requests that are audited, and those that need an ID from one.
        let is_audited = matches!(
            request,
            ArchiveRequest::Start(_, Job::Search { .. } | Job::Backtest(_) | Job::Raise(_))
                | ArchiveRequest::Poll(_)
                | ArchiveRequest::Export { .. }
                // Only an export reveals a segment's ID, which is partly random.
                | ArchiveRequest::Fetch { .. }
        );
        let is_allowed = is_audited
            || matches!(request, ArchiveRequest::RecordsWithoutCopy)
            || caller.operator().is_none();

        Box::pin(async move {
            if !is_allowed {
                return Err(Error::rejected("only nodes may list, scan or write segments"));
            }
            if matches!(request, ArchiveRequest::Start(_, Job::Raise(_))) {
                caller.authorize(Permission::Search).map_err(Error::rejected)?;
            }
            self.serve(request).await.map_err(Error::Rejected)
        })
    }
}
