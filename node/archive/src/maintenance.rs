//! The actors that work on the stored files: sealing and retention, copies, and deferred analysis.

use crate::adapters::bucket::Bucket;
use crate::adapters::files::SEGMENT;
use crate::catalog::{Catalog, Entry, SEALING};
use crate::segment::SegmentInfo;
use crate::segment::read::Group;
use crate::{Archive, Member, client};
use actors::behavior::{Behavior, Context, Handled};
use actors::losses::Loss;
use actors::mailbox::Inbox;
use actors::service::Service;
use cluster::BoxFuture;
use domain::{EventBatch, Text};
use search::{Restorer, StoredRow, TimeRange};
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

const INTERVAL: Duration = Duration::from_secs(1);

/// The longest pause between the checks for segments to copy.
const MAX_COPY_INTERVAL: Duration = Duration::from_secs(30);

/// The number of batches in one deferred request, which bounds its delay of live requests.
const CATCH_UP_BATCHES: usize = 4;

type Result<T> = std::result::Result<T, String>;

/// Analyzes the records that were deferred.
pub trait Analyzer: Send + Sync {
    /// Analyzes batches of `stream` exactly once, however often they are repeated.
    fn analyze<'a>(
        &'a self,
        site: &'a str,
        stream: &'a Text,
        batches: &'a [(EventBatch, u64)],
    ) -> BoxFuture<'a, Result<()>>;
}

#[derive(Clone)]
enum Duty {
    Seal,
    Copy,
    CatchUp(Arc<dyn Analyzer>),
}

pub(crate) fn services(archive: &Arc<Archive>, analyzer: Arc<dyn Analyzer>) -> [Service; 3] {
    let duties =
        [("sealer", Duty::Seal), ("copier", Duty::Copy), ("catch-up", Duty::CatchUp(analyzer))];
    duties.map(|(name, duty)| {
        let archive = Arc::clone(archive);
        Service::actor(name, &Inbox::new(), move |_| Maintainer {
            archive: Arc::clone(&archive),
            duty: duty.clone(),
            status: MaintenanceStatus::default(),
        })
    })
}

#[derive(Clone, Default, Serialize)]
struct MaintenanceStatus {
    /// The rounds that sealed, copied or analyzed something.
    rounds: u64,
    error: Option<String>,
}

struct Tick;

/// Performs one duty at intervals.
struct Maintainer {
    archive: Arc<Archive>,
    duty: Duty,
    status: MaintenanceStatus,
}

impl Behavior for Maintainer {
    type Message = Tick;
    type Status = MaintenanceStatus;

    fn start(&mut self, cx: &mut Context<Tick>) {
        if self.archive.is_enabled() {
            cx.schedule(Duration::ZERO, Tick);
        }
    }

    async fn handle(&mut self, _: Tick, cx: &mut Context<Tick>) -> Handled {
        let archive = &self.archive;
        let seal_interval = Duration::from_secs(archive.deps.config.seal_secs);
        let (activity, result, pause) = match &self.duty {
            Duty::Seal => (SEALING, archive.seal().await, INTERVAL),
            _ if !archive.catalog.is_loaded() => ("", Ok(false), INTERVAL),
            Duty::Copy => {
                ("copy segments", archive.copy().await, seal_interval.min(MAX_COPY_INTERVAL))
            }
            Duty::CatchUp(analyzer) => {
                ("analyze deferred records", archive.catch_up(&**analyzer).await, INTERVAL)
            }
        };
        archive.catalog.report(activity, &result);
        let has_worked = result == Ok(true);
        self.status.rounds += u64::from(has_worked);
        self.status.error = result.err();
        cx.schedule(if has_worked { Duration::ZERO } else { pause }, Tick);
        Ok(())
    }

    fn status(&self) -> MaintenanceStatus {
        self.status.clone()
    }
}

impl Archive {
    pub(crate) async fn with_catalog<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Catalog) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let archive = Arc::clone(self);
        let result = tokio::task::spawn_blocking(move || work(&archive.catalog)).await;
        result.map_err(|error| error.to_string())?
    }

    async fn seal(self: &Arc<Self>) -> Result<bool> {
        let (config, now) = (self.deps.config.clone(), self.deps.clock.wall());
        self.jobs.cancel_abandoned(self.deps.clock.now());
        let is_overloaded = self.load.is_overloaded(self.deps.clock.now());
        let quota = self.deps.view.quotas().map(|it| it.archive_bytes);
        self.with_catalog(move |catalog| {
            catalog.load()?;
            // First, because a stalled writer holds the journals.
            let saved = catalog.save_history();
            let due = now.plus_secs(-(config.seal_secs as f64));
            catalog.close_journal(false, due);
            catalog.close_journal(true, if is_overloaded { due } else { now });
            let disk = host::usage::disk_space(&catalog.dir.0).map_or(u64::MAX, |it| it.1);
            let expiry = now.plus_secs(-86_400.0 * f64::from(config.retention_days));
            let max_bytes = quota.unwrap_or(config.max_bytes(disk));
            catalog.retain(expiry, max_bytes, config.bucket.is_some())?;
            // On this actor, because retention must not delete a segment that is being rewritten.
            let (sealed, erased) = (catalog.seal_next(), catalog.erase_next());
            saved.and(Ok(sealed? | erased?))
        })
        .await
    }

    async fn copy(self: &Arc<Self>) -> Result<bool> {
        let (fetched, uploaded) = (self.fetch_copies().await, self.upload().await);
        Ok(fetched? | uploaded?)
    }

    /// Returns the node whose segments this one copies. The nodes of a region form a ring.
    fn partner(&self) -> Option<Member> {
        let mut others = (self.deps.members)();
        others.retain(|it| it.region == self.deps.view.region() && it.name != self.deps.name);
        others.into_iter().min_by_key(|it| (it.name < self.deps.name, it.name.clone()))
    }

    async fn fetch_copies(self: &Arc<Self>) -> Result<bool> {
        let Some(partner) = self.partner().filter(|_| self.deps.config.copies) else {
            return Ok(false);
        };
        // Other warnings report a node that is down.
        let Ok((mut segments, _)) = self.list(&partner, TimeRange::ALL, false).await else {
            return Ok(false);
        };
        segments
            .retain(|it| it.is_sealed && it.origin == partner.name && self.catalog.wants_copy(it));
        let Some(SegmentInfo { id, .. }) = segments.pop() else { return Ok(false) };
        let content = client::fetch(&self.deps.transport, &partner.address, &id).await;
        let content = content.map_err(|error| format!("{}: {error}", partner.name))?;
        self.with_catalog(move |catalog| catalog.add_copy(&id, content.into())).await.map(|()| true)
    }

    async fn upload(self: &Arc<Self>) -> Result<bool> {
        let Some(config) = &self.deps.config.bucket else { return Ok(false) };
        let is_own = |info: &SegmentInfo| info.is_sealed && info.origin == self.deps.name;
        let Some(SegmentInfo { id, origin, rows, .. }) =
            self.catalog.first(|it| is_own(&it.info) && !it.is_uploaded)
        else {
            return Ok(false);
        };
        let (config, own) = (config.clone(), id.clone());
        let prepare = move |catalog: &Catalog| {
            let content = catalog.dir.read_sealed(&own).map_err(|error| error.to_string())?;
            Ok((Bucket::new(&config)?, content))
        };
        let (bucket, content) = self.with_catalog(prepare).await?;
        bucket.put(&format!("{origin}/{id}.{SEGMENT}"), content).await?;
        self.with_catalog(move |catalog| catalog.mark_uploaded(&id, rows)).await.map(|()| true)
    }

    /// Analyzes the deferred segments, oldest first. One that fails does not hold up the others.
    async fn catch_up(self: &Arc<Self>, analyzer: &dyn Analyzer) -> Result<bool> {
        let is_ready =
            |it: &Entry| (it.is_pending && it.info.is_sealed).then(|| it.info.id.clone());
        let mut result = Ok(false);
        for id in self.catalog.select("", usize::MAX, is_ready) {
            result = self.analyze_segment(id, analyzer).await.and(result.map(|_| true));
        }
        result
    }

    /// Pauses whenever the node is overloaded.
    async fn analyze_segment(self: &Arc<Self>, id: String, analyzer: &dyn Analyzer) -> Result<()> {
        let (mut errors, mut orphaned) = (BTreeMap::<Text, String>::new(), 0);
        // An event's offset is its position among those of its site, so a repeat is recognized.
        let mut offsets: BTreeMap<Text, u64> = BTreeMap::new();
        for index in 0.. {
            let own = id.clone();
            let read = move |catalog: &Catalog| read_batches(catalog, &own, index);
            let Some(by_site) = self.with_catalog(read).await? else { break };
            for (site, mut batches) in by_site {
                let stream = Text::from(format!("catch-up#{id}#{site}"));
                let next = offsets.entry(site.clone()).or_default();
                for (batch, start) in &mut batches {
                    batch.events.iter_mut().for_each(|event| event.position.offset += *next);
                    (*start, batch.end_offset) = (*next, *next + batch.events.len() as u64);
                    *next = batch.end_offset;
                }
                if !site.is_empty() && self.deps.view.site_routes(&site).is_empty() {
                    orphaned += batches.drain(..).map(|it| it.0.events.len() as u64).sum::<u64>();
                }
                for part in batches.chunks(CATCH_UP_BATCHES) {
                    if errors.contains_key(&site) {
                        break;
                    }
                    while self.load.is_overloaded(self.deps.clock.now()) {
                        tokio::time::sleep(INTERVAL).await;
                    }
                    let result = analyzer.analyze(&site, &stream, part).await;
                    errors.extend(result.err().map(|error| (site.clone(), error)));
                }
            }
        }
        errors.into_values().next().map_or(Ok(()), Err)?;
        self.deps.losses.record(Loss::ArchiveRecordNotAnalyzed, orphaned);
        self.with_catalog(move |catalog| catalog.mark_analyzed(&id)).await
    }
}

type Batches = Vec<(EventBatch, u64)>;

/// Restores the events of a row group by site. Returns `None` after the last group.
fn read_batches(
    catalog: &Catalog,
    id: &str,
    index: usize,
) -> Result<Option<BTreeMap<Text, Batches>>> {
    let file = catalog.open(id, 0)?;
    if index == file.num_row_groups() {
        return Ok(None);
    }
    let (group, mut restorer) = (Group::open(&*file, index)?, Restorer::default());
    let mut by_site: BTreeMap<Text, Vec<StoredRow>> = BTreeMap::new();
    for at in 0..group.len() {
        if group.key(0)?.get(at) != search::UNPARSED.as_bytes() {
            let row = group.row(at)?;
            by_site.entry(row.site.clone()).or_default().push(row);
        }
    }
    let restore = |(site, rows): (Text, Vec<StoredRow>)| {
        (site, restorer.batches(&rows).map(|(batch, _)| (batch, 0)).collect())
    };
    Ok(Some(by_site.into_iter().map(restore).collect()))
}
