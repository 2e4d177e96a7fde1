//! The actors that work on the stored files: sealing and retention, copies, and deferred analysis.
//!
//! Under overload, records of low priority are only stored (*deferred*), and are analyzed later
//! (*catch-up*).

use crate::Archive;
use crate::catalog::{Catalog, Entry, SEALING};
use crate::frame::{JournalKind, PositionedBatch};
use crate::repair::Schedule;
use crate::segment::PRODUCT_KEY;
use crate::segment::read::Group;
use actors::behavior::{Behavior, Context, Handled};
use actors::losses::Loss;
use actors::mailbox::Inbox;
use actors::service::Service;
use cluster::BoxFuture;
use domain::Text;
use search::{Restorer, StoredRow};
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

const INTERVAL: Duration = Duration::from_secs(1);

/// The number of batches in one deferred request, which bounds its delay of live requests.
const CATCH_UP_BATCHES: usize = 4;

type Result<T> = std::result::Result<T, String>;

/// The reason why deferred records cannot be analyzed now.
#[derive(Debug, thiserror::Error)]
pub enum AnalysisError {
    #[error("this node is shutting down")]
    Stopped,
    /// The owner of the site did not confirm the events.
    #[error("{reason}")]
    Unavailable { reason: String },
}

/// Analyzes the records that were deferred.
pub trait Analyzer: Send + Sync {
    /// Analyzes batches of `stream` exactly once, however often they are repeated.
    fn analyze<'a>(
        &'a self,
        site: &'a str,
        stream: &'a Text,
        batches: &'a [PositionedBatch],
    ) -> BoxFuture<'a, std::result::Result<(), AnalysisError>>;
}

#[derive(Clone)]
enum Duty {
    Seal,
    Copy(Schedule),
    CatchUp(Arc<dyn Analyzer>),
}

pub(crate) fn services(archive: &Arc<Archive>, analyzer: Arc<dyn Analyzer>) -> [Service; 3] {
    let duties = [
        ("sealer", Duty::Seal),
        ("copier", Duty::Copy(Schedule::default())),
        ("catch-up", Duty::CatchUp(analyzer)),
    ];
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
        let (activity, result) = match &mut self.duty {
            Duty::Seal => (SEALING, archive.seal().await),
            // The sealer loads the catalog. Until then, the others have no activity to report on.
            _ if !archive.catalog.is_loaded() => ("", Ok(false)),
            Duty::Copy(schedule) => {
                if !schedule.is_due((archive.deps.members)(), archive.deps.clock.now()) {
                    cx.schedule(INTERVAL, Tick);
                    return Ok(());
                }
                ("copy segments", archive.copy(schedule).await)
            }
            Duty::CatchUp(analyzer) => {
                ("analyze deferred records", archive.catch_up(&**analyzer).await)
            }
        };

        archive.catalog.report(activity, &result);
        let has_worked = result == Ok(true);
        self.status.rounds += u64::from(has_worked);
        self.status.error = result.err();
        cx.schedule(if has_worked { Duration::ZERO } else { INTERVAL }, Tick);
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
        let result = platform::task::spawn_blocking(move || work(&archive.catalog)).await;
        result.map_err(|error| error.to_string())?
    }

    /// Runs one round of retention, sealing, rewriting and tallying. Returns whether it had work.
    async fn seal(self: &Arc<Self>) -> Result<bool> {
        let config = self.deps.config.clone();
        let now = self.deps.clock.wall();
        self.jobs.cancel_abandoned(self.deps.clock.now());
        let is_overloaded = self.load.is_overloaded(self.deps.clock.now());
        let quota = self.deps.view.quotas().map(|quotas| quotas.archive_bytes);
        let parsers = self.deps.rules.current().parsers().clone();

        self.with_catalog(move |catalog| {
            catalog.load()?;
            // Save first, because closing a journal needs a lock that a stalled writer holds.
            let saved = catalog.save_history();

            let due = now.plus_secs(-(config.seal_secs as f64));
            catalog.close_journal(JournalKind::Analyzed, due);
            // The journal of deferred records closes as soon as the overload ends, because catch-up
            // reads only sealed segments.
            catalog.close_journal(JournalKind::Deferred, if is_overloaded { due } else { now });

            let disk = catalog.dir.disk_space().map_or(u64::MAX, |space| space.total);
            let expiry = config.expiry(now, catalog.policy_days());
            let max_bytes = quota.unwrap_or(config.max_bytes(disk));
            catalog.retain(expiry, max_bytes)?;
            let _reported = catalog.check_room();

            // On this actor, because retention must not delete a segment that is being rewritten.
            let sealed = catalog.seal_next();
            let erased = catalog.erase_next();
            let parsed = catalog.reparse_next(&parsers);
            catalog.report("apply the added parsers", &parsed);
            let has_tallied = catalog.tally_next();

            let has_worked = sealed? | erased? | (parsed == Ok(true)) | has_tallied;
            saved?;
            Ok(has_worked)
        })
        .await
    }

    /// Makes the copies of segments that the cluster lacks, and uploads a segment to the bucket.
    /// Returns whether it had work.
    async fn copy(self: &Arc<Self>, schedule: &mut Schedule) -> Result<bool> {
        let reachable = self.survey(&schedule.members).await;
        let repaired = self.repair(schedule, &reachable).await;
        let uploaded = self.upload(&reachable).await;
        if repaired == Ok(true) || uploaded == Ok(true) {
            schedule.repeat_now();
        }
        Ok(repaired? | uploaded?)
    }

    /// Analyzes the deferred segments, oldest first. One that fails does not hold up the others.
    async fn catch_up(self: &Arc<Self>, analyzer: &dyn Analyzer) -> Result<bool> {
        let id_if_ready = |entry: &Entry| {
            (entry.is_pending && entry.info.is_sealed).then(|| entry.info.id.clone())
        };
        let ready = self.catalog.select_all(id_if_ready);
        let mut result = Ok(!ready.is_empty());
        for id in ready {
            if let Err(error) = self.analyze_segment(id, analyzer).await {
                result = Err(error);
            }
        }
        result
    }

    /// Analyzes a deferred segment. A site that fails does not hold up the others.
    async fn analyze_segment(self: &Arc<Self>, id: String, analyzer: &dyn Analyzer) -> Result<()> {
        let mut errors = BTreeMap::<Text, String>::new();
        // The events of sites that no longer exist.
        let mut orphaned = 0;
        // An event's offset is its position among those of its site, so a repeat is recognized.
        let mut offsets: BTreeMap<Text, u64> = BTreeMap::new();

        for index in 0.. {
            let segment_id = id.clone();
            let read = move |catalog: &Catalog| read_batches(catalog, &segment_id, index);
            let Some(by_site) = self.with_catalog(read).await? else { break };

            for (site, mut batches) in by_site {
                let stream = Text::from(format!("catch-up#{id}#{site}"));
                number_events(&mut batches, offsets.entry(site.clone()).or_default());
                if !site.is_empty() && self.deps.view.site_routes(&site).is_empty() {
                    orphaned += batches
                        .iter()
                        .map(|positioned| positioned.batch.events.len() as u64)
                        .sum::<u64>();
                } else if !errors.contains_key(&site)
                    && let Err(error) =
                        self.analyze_batches(&site, &stream, &batches, analyzer).await
                {
                    errors.insert(site, error);
                }
            }
        }

        if let Some(error) = errors.into_values().next() {
            return Err(error);
        }
        self.deps.losses.record(Loss::ArchiveRecordNotAnalyzed, orphaned);
        self.with_catalog(move |catalog| catalog.mark_analyzed(&id)).await
    }

    /// Analyzes a few batches at a time, and pauses whenever the node is overloaded.
    async fn analyze_batches(
        &self,
        site: &str,
        stream: &Text,
        batches: &Batches,
        analyzer: &dyn Analyzer,
    ) -> Result<()> {
        for part in batches.chunks(CATCH_UP_BATCHES) {
            while self.load.is_overloaded(self.deps.clock.now()) {
                tokio::time::sleep(INTERVAL).await;
            }
            analyzer.analyze(site, stream, part).await.map_err(|error| error.to_string())?;
        }
        Ok(())
    }
}

/// Consecutive batches of one site.
type Batches = Vec<PositionedBatch>;

/// Gives the events consecutive offsets from `next` on, and advances it.
fn number_events(batches: &mut Batches, next: &mut u64) {
    for PositionedBatch { batch, start } in batches {
        for event in &mut batch.events {
            event.position.offset += *next;
        }
        *start = *next;
        batch.end_offset = *next + batch.events.len() as u64;
        *next = batch.end_offset;
    }
}

/// Restores the parsed events of a row group by site. The batches' start offsets are left at 0 for
/// `number_events`. Returns `None` after the last group.
fn read_batches(
    catalog: &Catalog,
    id: &str,
    index: usize,
) -> Result<Option<BTreeMap<Text, Batches>>> {
    let file = catalog.open(id)?;
    if index == file.num_row_groups() {
        return Ok(None);
    }

    let group = Group::open(&*file, index)?;
    let mut by_site: BTreeMap<Text, Vec<StoredRow>> = BTreeMap::new();
    for at in 0..group.len() {
        if group.key(PRODUCT_KEY)?.get(at) != search::UNPARSED.as_bytes() {
            let row = group.row(at)?;
            by_site.entry(row.site.clone()).or_default().push(row);
        }
    }

    let is_clustered = group.shapes()?.is_some();
    let mut restorer = Restorer::default();
    let restore = |(site, mut rows): (Text, Vec<StoredRow>)| {
        // Detection needs the order of time, which a group of version 2 does not keep. Version 1
        // must stay as it is, because an earlier release may have begun to number its events.
        if is_clustered {
            rows.sort_by_key(|row| (row.time, row.offset));
        }
        (
            site,
            restorer.batches(&rows).map(|(batch, _)| PositionedBatch { batch, start: 0 }).collect(),
        )
    };
    Ok(Some(by_site.into_iter().map(restore).collect()))
}
