//! Serves the requests of operators and of other nodes.

use crate::Archive;
use crate::catalog::{Catalog, Entry};
use crate::message::{ArchiveRequest, ArchiveResponse, Job, encode_scanned};
use cluster::BoxFuture;
use cluster::rpc::{self, Error};
use cluster::transport::{Caller, Permission};
use domain::lock;
use platform::task::spawn_blocking;
use search::{BacktestSubject, SearchRequest, TimeRange};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::task::JoinHandle;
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

/// The jobs that wait for a poll, with the time of the last one.
#[derive(Default)]
pub(crate) struct Jobs(Mutex<BTreeMap<u64, (Duration, RunningJob)>>);

struct RunningJob(JoinHandle<Result<ArchiveResponse>>);

impl Drop for RunningJob {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Jobs {
    pub fn cancel_abandoned(&self, now: Duration) {
        lock(&self.0).retain(|_, (polled, _)| now < *polled + ABANDONED_AFTER);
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
                let job = lock(&self.jobs.0).remove(&id);
                self.poll(id, job.ok_or("the node has restarted; repeat the search")?.1).await
            }
            ArchiveRequest::List { range, after, has_coverage } => {
                self.list_page(range, &after, has_coverage)
            }
            ArchiveRequest::Fetch { id, offset } => {
                let info =
                    self.catalog.first(|entry| entry.info.id == id).ok_or("no such segment")?;
                if !info.is_sealed || self.catalog.row_filter(&id).is_some() {
                    return Ok(ArchiveResponse::Pending);
                }
                let read = move |catalog: &Catalog| {
                    let reader = catalog.dir.open(&id)?.reader;
                    Ok(ArchiveResponse::Part(reader.read_at(offset, PART_BYTES)?, reader.size()))
                };
                self.with_catalog(move |it| read(it).map_err(|it: std::io::Error| it.to_string()))
                    .await
            }
            ArchiveRequest::Export { range, after } => {
                let page = self.list_page(range, &after, false);
                let close = move |catalog: &Catalog| {
                    catalog.close_journals();
                    page
                };
                self.with_catalog(close).await
            }
            ArchiveRequest::Inventory { digests, from } => {
                self.inventory_page(&digests, from).map(ArchiveResponse::Inventory)
            }
            ArchiveRequest::Losses(range) => Ok(ArchiveResponse::Losses(self.known_losses(range))),
            ArchiveRequest::RecordsWithoutCopy => {
                self.check_open().map(|()| ArchiveResponse::Records(self.records_without_copy()))
            }
            ArchiveRequest::Append(frame) => {
                // This node reports a failure, and the sender could not do better.
                if self.is_enabled() {
                    self.append(vec![frame], false).await;
                }
                Ok(ArchiveResponse::Accepted)
            }
        }
    }

    async fn start(self: &Arc<Self>, id: u64, job: Job) -> Result<ArchiveResponse> {
        self.jobs.cancel_abandoned(self.deps.clock.now());
        if lock(&self.jobs.0).len() >= MAX_JOBS {
            return Err("too many searches are running on this node; retry later".into());
        }
        let is_internal = matches!(job, Job::Scan(_) | Job::ExtendedScan(..) | Job::Copy { .. });
        if !is_internal {
            let quota = self.deps.view.quotas().map(|it| it.searches_per_hour);
            lock(&self.searches).admit(quota, self.deps.clock.now())?;
        }
        let job = RunningJob(tokio::spawn(Arc::clone(self).run(job)));
        if is_internal {
            return self.poll(id, job).await;
        }
        lock(&self.jobs.0).insert(id, (self.deps.clock.now(), job));
        Ok(ArchiveResponse::Pending)
    }

    fn run(self: Arc<Self>, job: Job) -> BoxFuture<'static, Result<ArchiveResponse>> {
        Box::pin(async move {
            Ok(match job {
                Job::Search(it) => ArchiveResponse::Search(self.search(&it).await?.into()),
                Job::ExtendedSearch { request, all_fields } => {
                    let response = self.search(&SearchRequest { all_fields, ..request }).await?;
                    document(move || serde_json::to_vec(&response)).await?
                }
                Job::Backtest(it) => ArchiveResponse::Backtest(self.backtest(it).await?.into()),
                Job::Copy { id, holder } => {
                    self.fetch_copy(id, &holder).await?;
                    ArchiveResponse::Accepted
                }
                Job::Scan(scan) => {
                    let (found, gaps) = self.scan(*scan).await?;
                    ArchiveResponse::Scanned(found.into(), gaps)
                }
                Job::ExtendedScan(mut scan, extension) => {
                    scan.goal.extension = extension;
                    let (found, gaps) = self.scan(*scan).await?;
                    document(move || encode_scanned(&found, &gaps)).await?
                }
            })
        })
    }

    async fn poll(&self, id: u64, mut job: RunningJob) -> Result<ArchiveResponse> {
        let Ok(result) = timeout(POLL_TIME, &mut job.0).await else {
            lock(&self.jobs.0).insert(id, (self.deps.clock.now(), job));
            return Ok(ArchiveResponse::Pending);
        };

        match result.map_err(|error| error.to_string())?? {
            ArchiveResponse::Document { mut bytes, .. } if bytes.len() > PART_BYTES => {
                let part = bytes.drain(..PART_BYTES).collect();
                let rest = ArchiveResponse::Document { bytes, has_more: false };
                let job = RunningJob(tokio::spawn(async { Ok(rest) }));
                lock(&self.jobs.0).insert(id, (self.deps.clock.now(), job));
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

    fn list_page(
        &self,
        range: TimeRange,
        after: &str,
        has_coverage: bool,
    ) -> Result<ArchiveResponse> {
        self.check_open()?;
        let mut items = 0;
        let segments = self.catalog.select(after, usize::MAX, |Entry { info, .. }| {
            info.times?.intersection(range).filter(|_| items < PAGE_ITEMS)?;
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

impl rpc::Service for Archive {
    const NAME: &'static str = "archive";
    type Request = ArchiveRequest;
    type Response = ArchiveResponse;

    fn permission(request: &ArchiveRequest) -> Permission {
        match request {
            ArchiveRequest::RecordsWithoutCopy => Permission::Read,
            _ => Permission::Search,
        }
    }

    fn audit(request: &ArchiveRequest) -> Option<String> {
        if let ArchiveRequest::Export { range: TimeRange { from, to }, .. } = request {
            let is_open = |time| time == TimeRange::ALL.from || time == TimeRange::ALL.to;
            let format = |time| if is_open(time) { "any time".into() } else { text::time(time) };
            let [from, to] = [*from, *to].map(format);
            return Some(format!("ExportArchive export the records from {from} to {to}"));
        }
        let ArchiveRequest::Start(_, job) = request else { return None };
        let (action, since, until) = match job {
            Job::Search(it) | Job::ExtendedSearch { request: it, .. } => {
                (format!("Search {}", it.query), &it.since, &it.until)
            }
            Job::Backtest(it) => match &it.subject {
                BacktestSubject::Rules { ids, .. } => {
                    (format!("Backtest rule {}", ids.join(", ")), &it.since, &it.until)
                }
                BacktestSubject::Indicators(list) => {
                    (format!("Backtest list {list}"), &it.since, &it.until)
                }
            },
            Job::Scan(_) | Job::ExtendedScan(..) | Job::Copy { .. } => return None,
        };
        let bounds = [("since", since), ("until", until)].into_iter();
        let bounds = bounds.filter_map(|(name, it)| Some(format!(" {name} {}", it.as_ref()?)));
        Some(action + &bounds.collect::<String>())
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: ArchiveRequest,
    ) -> BoxFuture<'_, std::result::Result<ArchiveResponse, Error>> {
        let is_audited = matches!(
            request,
            ArchiveRequest::Start(_, Job::Search(_) | Job::ExtendedSearch { .. } | Job::Backtest(_))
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
            self.serve(request).await.map_err(Error::Rejected)
        })
    }
}
