//! The log shipper behind `watchfire send`. It sends files to a cluster, to their end or as they
//! grow, merged by time. It saves acknowledged positions, and so resumes after any interruption.
//!
//! Reading and log rotation are left to `host`, and analysis to the receiving node's `datapath`.
//! Start with [`LogShipper`]. [`LogFollowService`] runs it inside a node.
//!
//! A *feed* is one open input, and a *round* sends the earliest records of all feeds. A file that
//! is out of order is analyzed in a *sorted pass*. The feed then *repeats* the file as it is, so
//! that the records are counted and archived.

pub mod adapters;
mod feed;
mod retained_text;
mod service;
mod sorting;

pub use service::{LogFollowService, LogGroup};

use crate::adapters::positions::{self, LogPosition, PositionStore};
use admin::{ClusterClient, IngestRoute, SourceProgress};
use datapath::protocol::message::{Durability, SiteChoice};
use datapath::sender::{self, IngestClient, LogBuffer, RefusedLog};
use domain::IntakeCounts;
use feed::Feed;
use flow_control::reorder::MAX_REORDER_BYTES;
use host::follow::{self, POLL_INTERVAL};
use host::{Clock as _, InputLocation, ReadError, SystemClock};
use parsers::DecoderOptions;
use pipeline::inputs::start_time;
use pipeline::reader::{MAX_MERGED_INPUTS, QuarantineSample};
use pipeline::recognition::UntypedCounts;
use retained_text::TextBudget;
use std::collections::{BTreeMap, VecDeque};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::sleep;

/// The interval between position saves, one log at a time. After a crash, later records are resent
/// and the cluster deduplicates them.
const SAVE_INTERVAL: Duration = Duration::from_millis(200);

const DISCOVERY_RETRY_DELAY: Duration = Duration::from_millis(500);

/// The interval at which a sender looks up its nodes again. It then returns to its preferred one.
const REDISCOVERY_INTERVAL: Duration = Duration::from_secs(30);

/// A failure to ship one or all logs.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Cluster(#[from] admin::Error),
    #[error(transparent)]
    Sending(#[from] sender::Error),
    #[error(transparent)]
    Positions(#[from] positions::Error),
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Follow(#[from] follow::Error),
    #[error("cannot delete the spool's rotated file; allow the node to write there: {0}")]
    Spool(std::io::Error),
    #[error("internal error: the log reader panicked; please report this")]
    Panicked,
    #[error("the file was rotated while it was being read: run the command again")]
    Rotated,
    #[error("interrupted")]
    Interrupted,
    #[error("the source name is too long for an unsorted file: set a shorter one with --source")]
    LongName,
    #[error("a pipe needs a source name: set one with --source")]
    UnnamedPipe,
    /// The source name is already in use, and there is no saved position for it.
    #[error(
        "the cluster has already analyzed {events} events from source {name}, and there is no \
         saved position for it. If this is the same log, add --again (no event is counted \
         twice); otherwise choose another --source"
    )]
    SourceInUse { name: String, events: u64 },
    /// The log starts like a previously sent one, but differs before that one's saved `offset`.
    #[error(
        "this log begins like source {name}, but its first {offset} bytes do not all match what \
         was already sent: choose another --source to send it as a new log"
    )]
    ContentMismatch { name: String, offset: u64 },
}

pub struct ShipperConfig {
    /// Preferred node, by name or address.
    pub to: Option<String>,
    /// The site of the logs. By default, that of the preferred or first configured node's region.
    pub site: Option<String>,
    pub durability: Durability,
    pub options: DecoderOptions,
    /// The source name. By default each log gets its own.
    pub name: Option<String>,
    /// Whether to resend from the beginning, including acknowledged records.
    pub resend: bool,
    /// Whether to follow the logs across growth and rotation until stopped.
    pub follow: bool,
    /// Whether each followed log is a [spool](adapters::spool).
    pub is_spool: bool,
    /// Whether to send the logs sequentially instead of merging them.
    pub sequential: bool,
    /// The longest time without an acknowledgement. Exceeding it fails, or warns when following.
    pub timeout: Duration,
    pub warn: Box<dyn Fn(&str) + Send + Sync>,
}

#[derive(Clone, Debug, Default)]
pub struct ShipOutcome {
    /// The path, or `-` for standard input.
    pub name: String,
    pub counts: IntakeCounts,
    /// The acknowledged bytes. For a followed log, those of its last file.
    pub offset: u64,
    /// Events acknowledged in earlier runs.
    pub earlier: u64,
    /// Events sent in this run that the cluster had already analyzed.
    pub duplicates: u64,
    /// Events sent in this run, by owning node.
    pub analyzed_by: BTreeMap<u64, u64>,
    /// A sample of quarantined records.
    pub quarantined: Vec<QuarantineSample>,
    pub retries: u64,
    /// Events that the sender had to parse too.
    pub parsed_locally: u64,
    pub kinds: UntypedCounts,
    /// Whether damaged parts of the log were skipped.
    pub has_lost_records: bool,
    pub error: Option<String>,
}

impl ShipOutcome {
    fn failed(input: &InputLocation, reason: String) -> Self {
        Self { name: input.to_string(), error: Some(reason), ..Self::default() }
    }

    pub const fn analyzed(&self) -> u64 {
        self.counts.events.saturating_sub(self.earlier + self.duplicates)
    }

    /// Adds the results of a finished log, of whose events `earlier` were sent by earlier runs.
    fn add(&mut self, log: LogBuffer, earlier: u64) {
        let sent = log.sent;
        let kinds = log.kinds;
        self.offset = sent.offset();
        self.counts.add(&sent.counts);
        self.earlier += earlier;
        self.retries += sent.retries;
        self.parsed_locally += log.parsed_locally;
        for (node, events) in sent.analyzed_by {
            *self.analyzed_by.entry(node).or_default() += events;
        }
        if self.quarantined.is_empty() {
            self.quarantined = sent.quarantined;
        }
        self.kinds.add(kinds);
    }
}

/// The result of [`LogShipper::run`].
#[derive(Default)]
pub struct ShipReport {
    pub logs: Vec<ShipOutcome>,
    /// The names of the nodes by ID.
    pub names: BTreeMap<u64, String>,
}

/// A progress report from a [`LogShipper`].
pub struct ShipProgress<'a> {
    pub bytes: u64,
    pub stall_reason: Option<&'a str>,
}

struct ShipperContext {
    cluster: ClusterClient,
    /// The addresses of the nodes to ask for their ledgers, which list the analyzed byte ranges.
    query_nodes: Vec<String>,
    /// The names of the nodes by ID.
    names: BTreeMap<u64, String>,
    /// Whether the cluster's parsers are loaded. Sorting may parse the records here, and without
    /// these parsers it would skip their masking of fields.
    has_parsers: bool,
    discovered_at: Duration,
    /// Whether the last round made no progress.
    is_stalled: bool,
    positions: PositionStore,
    text_budget: TextBudget,
    config: ShipperConfig,
    clock: SystemClock,
}

impl ShipperContext {
    fn now(&self) -> Duration {
        self.clock.now()
    }

    async fn ingest_route(&self) -> Result<IngestRoute, admin::Error> {
        self.cluster.ingest_route(self.config.to.as_deref(), self.config.site.as_deref()).await
    }

    /// Directs `client` to a route's nodes and site.
    fn use_route(&mut self, client: &mut IngestClient<'_>, route: IngestRoute) {
        // The default site must not change in the middle of a log.
        self.config.site.get_or_insert_with(|| route.site.to_string());
        // For finished files, the site waits for models that are in training, so that the result
        // does not depend on timing.
        let is_replay = !self.config.follow;
        let site = SiteChoice { is_replay, ..SiteChoice::new(route.site) };
        self.query_nodes = route.members;
        self.names.extend(route.names);

        client.set_destination(route.nodes.clone(), Some(site));
        // Return to the preferred node, unless a stall is making the client try the others.
        if !self.is_stalled {
            client.reset_order(&route.nodes);
        }
    }

    /// Looks up the nodes again, because members and owners change. A failure changes nothing.
    async fn rediscover(&mut self, client: &mut IngestClient<'_>) {
        if let Ok(route) = self.ingest_route().await {
            self.use_route(client, route);
        }
        self.discovered_at = self.now();
    }

    /// Adopts the cluster's parsers, without which the logs that need them are not merged by time.
    async fn load_parsers(&mut self) {
        match self.cluster.parsers().await {
            Ok(parsers) => {
                self.config.options.parsers = parsers;
                self.has_parsers = true;
            }
            Err(error) => (self.config.warn)(&format!(
                "cannot load the cluster's parsers, so unsorted logs are sent as they are: {error}"
            )),
        }
    }

    /// Discovers the ingest nodes, retrying until the acknowledgement timeout.
    async fn discover(&self) -> Result<IngestRoute, Error> {
        let ShipperConfig { timeout, follow, warn, .. } = &self.config;
        let mut deadline = pin!(sleep(*timeout));
        let mut warned = false;
        loop {
            let error = match self.ingest_route().await {
                Err(error @ admin::Error::Unreachable(_)) => error,
                found => return Ok(found?),
            };
            if !warned {
                warned = true;
                warn(&format!("{error}\nwaiting for a node to respond"));
            }
            tokio::select! {
                () = sleep(DISCOVERY_RETRY_DELAY) => {}
                () = &mut deadline, if !follow => return Err(error.into()),
            }
        }
    }

    async fn query_ledger(&mut self, source: &str) -> SourceProgress {
        self.cluster.source_progress(&mut self.query_nodes, source).await
    }

    /// Returns how much of a log the cluster has analyzed. A new log that is too short to be
    /// distinguished from others is renamed to an unused source name.
    async fn resolve_source(&mut self, position: &mut LogPosition) -> SourceProgress {
        loop {
            let summary = self.query_ledger(&position.source).await;
            let is_identified = self.config.name.is_some() || self.positions.has(&position.source);
            if is_identified || !position.is_ambiguous(summary.end) {
                return summary;
            }
            position.rename();
        }
    }
}

pub struct LogShipper {
    ctx: ShipperContext,
    waiting: VecDeque<InputLocation>,
    /// Inputs with the same source name as an open one. They wait until a feed closes.
    deferred: Vec<InputLocation>,
    open: Vec<Feed>,
    outcomes: Vec<ShipOutcome>,
    saved_at: Duration,
}

impl LogShipper {
    pub fn new(cluster: ClusterClient, positions: PositionStore, config: ShipperConfig) -> Self {
        Self {
            ctx: ShipperContext {
                cluster,
                query_nodes: Vec::new(),
                names: BTreeMap::new(),
                has_parsers: false,
                discovered_at: Duration::ZERO,
                is_stalled: false,
                positions,
                text_budget: TextBudget::default(),
                config,
                clock: SystemClock::start(),
            },
            waiting: VecDeque::new(),
            deferred: Vec::new(),
            open: Vec::new(),
            outcomes: Vec::new(),
            saved_at: Duration::ZERO,
        }
    }

    /// Ships `inputs` until all are fully acknowledged or `stop` is set. Returns each log's outcome
    /// and the node names by ID. Fails if no node is reachable or a position cannot be saved.
    pub async fn run(
        mut self,
        inputs: Vec<InputLocation>,
        mut stop: watch::Receiver<bool>,
        mut on_progress: impl FnMut(ShipProgress<'_>),
    ) -> Result<ShipReport, Error> {
        let transport = Arc::clone(self.ctx.cluster.transport());
        let route = tokio::select! {
            found = self.ctx.discover() => found?,
            _ = stop.changed() => return Ok(ShipReport::default()),
        };

        let ShipperConfig { durability, timeout, .. } = self.ctx.config;
        let mut client = IngestClient::new(&transport, Vec::new(), durability, timeout);
        self.ctx.use_route(&mut client, route);
        self.ctx.load_parsers().await;
        self.init_inputs(inputs);

        while !*stop.borrow() {
            // A stalled site may be failing over to a region that is not among the nodes yet.
            let interval =
                if self.ctx.is_stalled { DISCOVERY_RETRY_DELAY } else { REDISCOVERY_INTERVAL };
            if self.ctx.now() >= self.ctx.discovered_at + interval {
                tokio::select! {
                    () = self.ctx.rediscover(&mut client) => {}
                    _ = stop.changed() => break,
                }
            }

            match self.step(&mut client, &mut stop, &mut on_progress).await {
                Ok(true) => {}
                Ok(false) => break,
                Err(Error::Sending(error)) if self.ctx.config.follow => {
                    (self.ctx.config.warn)(&error.to_string());
                    tokio::select! {
                        () = self.ctx.rediscover(&mut client) => {}
                        _ = stop.changed() => break,
                    }
                }
                Err(Error::Sending(error)) => {
                    self.fail_all(&error.to_string());
                    break;
                }
                Err(error) => return Err(error),
            }
        }

        if *stop.borrow() && !self.ctx.config.follow {
            self.fail_all(&Error::Interrupted.to_string());
        }
        for mut feed in std::mem::take(&mut self.open) {
            feed.finish(&mut self.ctx).await?;
            self.outcomes.push(feed.outcome);
        }
        Ok(ShipReport { logs: self.outcomes, names: self.ctx.names })
    }

    /// Queues the inputs or, when following, opens them all.
    fn init_inputs(&mut self, mut inputs: Vec<InputLocation>) {
        let ShipperConfig { follow, options, warn, .. } = &self.ctx.config;
        if !follow {
            // Not all can be open at once, so those that are close in time are opened together.
            if inputs.len() > MAX_MERGED_INPUTS {
                inputs.sort_by_cached_key(|input| start_time(input, options));
            }
            self.waiting = inputs.into();
            return;
        }

        for input in inputs {
            let InputLocation::File(path) = input else { continue };
            match Feed::follow(&self.ctx, path) {
                Ok(feed) => self.open.push(feed),
                Err(error) => warn(&error.to_string()),
            }
        }
    }

    /// Reads more input, sends the next records and saves a position. Returns `false` when done.
    async fn step(
        &mut self,
        client: &mut IngestClient<'_>,
        stop: &mut watch::Receiver<bool>,
        on_progress: &mut impl FnMut(ShipProgress<'_>),
    ) -> Result<bool, Error> {
        let done = self.bytes_done();
        let mut on_sort_progress =
            |bytes: u64| on_progress(ShipProgress { bytes: done + bytes, stall_reason: None });
        self.open(stop, &mut on_sort_progress).await;
        if *stop.borrow() {
            return Ok(true);
        }
        tokio::select! {
            filled = self.fill(&mut on_sort_progress) => filled?,
            _ = stop.changed() => return Ok(true),
        }
        let is_changed = tokio::select! {
            closed = self.close(client) => closed?,
            _ = stop.changed() => return Ok(true),
        };
        if self.open.is_empty() && self.waiting.is_empty() {
            return Ok(false);
        }

        // After a log has closed, the next step first opens a waiting one. Sending now would let
        // the other logs advance past that one's first events.
        if !is_changed {
            self.send_round(client, stop, on_progress).await?;
        }
        Ok(true)
    }

    /// Sends the next records of the open logs, and applies the cluster's responses.
    async fn send_round(
        &mut self,
        client: &mut IngestClient<'_>,
        stop: &mut watch::Receiver<bool>,
        on_progress: &mut impl FnMut(ShipProgress<'_>),
    ) -> Result<(), Error> {
        // A repeating feed resends a file whose events were already analyzed in sorted order. While
        // there are any, only they are sent.
        let is_repeating = self.open.iter().any(Feed::is_repeating);
        let feeds = self
            .open
            .iter_mut()
            .enumerate()
            .filter(|(_, feed)| !is_repeating || feed.is_repeating());
        // The round refers to logs by their position in `logs`, which `indices` maps to `open`.
        let (indices, mut logs): (Vec<usize>, Vec<&mut LogBuffer>) =
            feeds.filter_map(|(index, feed)| Some((index, feed.log()?))).unzip();
        for log in &mut logs {
            log.has_successor = !self.waiting.is_empty();
        }
        for log in logs.iter_mut().filter(|log| log.skipped > 0 && self.ctx.config.follow) {
            let count = std::mem::take(&mut log.skipped);
            (self.ctx.config.warn)(&format!("{}: oversized records skipped: {count}", log.source));
        }

        let mut round = tokio::select! {
            round = client.send_round(&mut logs) => round?,
            _ = stop.changed() => return Ok(()),
        };
        self.ctx.is_stalled = round.advanced.is_empty() && round.retry_reason.is_some();
        if round.is_empty() && self.ctx.config.follow {
            tokio::select! {
                () = sleep(POLL_INTERVAL) => {}
                _ = stop.changed() => {}
            }
        }

        for index in &round.advanced {
            self.open[indices[*index]].dirty = true;
        }
        self.save_position()?;

        // Remove in reverse order, so that the remaining indices stay valid.
        round.refused.sort();
        for RefusedLog { index, reason } in round.refused.into_iter().rev() {
            let feed = &mut self.open[indices[index]];
            feed.outcome.error = Some(format!("rejected by the cluster: {reason}"));
            feed.finish(&mut self.ctx).await?;
            self.remove_feed(indices[index]);
        }

        let bytes = self.bytes_done();
        on_progress(ShipProgress { bytes, stall_reason: round.retry_reason.as_deref() });
        Ok(())
    }

    fn bytes_done(&self) -> u64 {
        let open = self.open.iter().map(Feed::progress);
        self.outcomes.iter().map(|outcome| outcome.offset).chain(open).sum()
    }

    /// Opens as many of the waiting inputs as can be merged.
    async fn open(&mut self, stop: &mut watch::Receiver<bool>, on_progress: &mut impl FnMut(u64)) {
        let max_open = if self.ctx.config.sequential { 1 } else { MAX_MERGED_INPUTS };
        let mut buffered: usize = self.open.iter().map(Feed::sort_buffer_bytes).sum();
        while self.open.len() < max_open
            && !*stop.borrow()
            && let Some(input) = self.waiting.pop_front()
        {
            let busy = self.open.iter().filter_map(Feed::source).map(ToOwned::to_owned).collect();
            let opened = async {
                let Some(mut feed) = Feed::once(&mut self.ctx, &input, &busy).await? else {
                    return Ok(None);
                };
                if self.ctx.has_parsers {
                    let limit = MAX_REORDER_BYTES.saturating_sub(buffered);
                    let sorting = feed.sort(&mut self.ctx, limit, on_progress);
                    // Filling a sort buffer can take long.
                    tokio::select! {
                        taken = sorting => buffered += taken?,
                        Ok(()) = stop.changed() => {}
                    }
                }
                Ok::<_, Error>(Some(feed))
            };

            match opened.await {
                Ok(Some(feed)) => self.open.push(feed),
                Ok(None) => self.deferred.push(input),
                Err(error) => self.outcomes.push(ShipOutcome::failed(&input, error.to_string())),
            }
        }
    }

    /// Refills the feeds that have too little to send.
    async fn fill(&mut self, on_progress: &mut impl FnMut(u64)) -> Result<(), Error> {
        let now = self.ctx.now();
        for feed in self.open.iter_mut().filter(|feed| feed.idle_until <= now) {
            match feed.fill(&mut self.ctx, on_progress).await {
                Err(error) if self.ctx.config.follow => feed.back_off(&self.ctx, &error),
                Err(error) => feed.fail(&mut self.ctx, error).await?,
                Ok(()) => {}
            }
        }
        Ok(())
    }

    /// Closes the logs that are fully acknowledged. Returns whether a pass or an input has ended.
    async fn close(&mut self, client: &mut IngestClient<'_>) -> Result<bool, Error> {
        let mut index = 0;
        let mut is_changed = false;
        while index < self.open.len() {
            let feed = &mut self.open[index];
            match feed.end_sorting(client).await {
                Ok(true) => is_changed = true,
                Ok(false) if feed.log().is_some_and(|log| log.is_done()) => {
                    feed.finish(&mut self.ctx).await?
                }
                Ok(false) => {}
                Err(error) => feed.fail(&mut self.ctx, error).await?,
            }
            if feed.is_finished() {
                self.remove_feed(index);
                is_changed = true;
            } else {
                index += 1;
            }
        }
        Ok(is_changed)
    }

    fn remove_feed(&mut self, index: usize) {
        self.outcomes.push(self.open.remove(index).outcome);
        // With this log's final position saved, deferred inputs can be compared with it.
        self.waiting.extend(self.deferred.drain(..));
    }

    /// Saves the position that has gone unsaved the longest.
    fn save_position(&mut self) -> Result<(), Error> {
        let now = self.ctx.now();
        if now.saturating_sub(self.saved_at) < SAVE_INTERVAL {
            return Ok(());
        }
        self.saved_at = now;

        let moved = self.open.iter_mut().filter(|feed| feed.dirty);
        let Some(feed) = moved.min_by_key(|feed| feed.saved_at) else { return Ok(()) };
        match feed.save_position(&mut self.ctx) {
            Err(error) if self.ctx.config.follow => feed.back_off(&self.ctx, &error),
            result => result?,
        }
        Ok(())
    }

    fn fail_all(&mut self, reason: &str) {
        for feed in &mut self.open {
            feed.outcome.error.get_or_insert_with(|| reason.to_owned());
        }
        for input in self.waiting.drain(..).chain(self.deferred.drain(..)) {
            self.outcomes.push(ShipOutcome::failed(&input, reason.to_owned()));
        }
    }
}

async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    platform::task::spawn_blocking(work).await.map_err(|_| Error::Panicked)?
}

#[cfg(test)]
testkit::install_content!();
