//! Ingests the bytes of a source: decodes them, forwards the events to the owner of their site, and
//! acknowledges once all have verdicts.
//!
//! Responses carry the source position, so a sender can continue at any node. Only `streams` keep
//! state between requests, and losing it costs nothing but time.
//!
//! An *append* is a request with the next bytes of a source. Its *durability* says on how many
//! nodes the verdicts must be stored before the acknowledgement.
//!
//! A sender may have an unordered file analyzed as a *sorted stream* of events. A *mark* then
//! enters that range of the file in the ledger, so that it is not analyzed a second time.

mod by_site;
mod copies;
mod multi_source;
mod streams;

pub use copies::DeliveredNews;

use crate::limits::{
    APPEND_TIMEOUT, MAX_APPEND_BYTES, MAX_APPEND_WEIGHT, MAX_PARTS_IN_FLIGHT, MAX_RECORD_BYTES,
    MAX_SOURCE_NAME_BYTES, MAX_SOURCES_PER_REQUEST,
};
use crate::owner::site_owner::SiteOwner;
use crate::protocol::lane::call_encoded;
use crate::protocol::message::{
    self, AnalyzedRange, AppendOutcome, CopiedLog, DataResponse, Durability, PassedLog, Share,
    SiteChoice, SiteTarget, SourceSection,
};
use crate::protocol::priority::{Permits, Priority};
use crate::protocol::split::{Portion, parts};
use crate::receiver::accounting::{IngestStats, Tally};
use crate::receiver::quota::IngestQuota;
use crate::sender::decoder;
use actors::detection::provider::ValueProvider;
use actors::losses::Losses;
use archive::{Archive, Intake, PositionedBatch, Received};
use cluster::topology::{ClusterView, Owner};
use cluster::trace;
use cluster::transport::Transport;
use domain::{Text, lock};
use parsers::{Checkpoint, Decoder, DecoderOptions, RecordNotes};
use pipeline::parallel_decoding;
use pipeline::recognition::UntypedCounts;
use rules::RuleSet;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tracing::{Instrument as _, Span, info_span};

/// Decodes sources and routes their events.
pub struct Ingest {
    /// Analyzes the events that this node owns.
    pub local: SiteOwner,
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub stats: Arc<IngestStats>,
    pub archive: Option<Arc<Archive>>,
    /// The rules, which decide whether a program's records are supported.
    pub rules: Arc<dyn ValueProvider<RuleSet>>,
    /// Limits the unanswered messages per owner.
    pub in_flight: Mutex<BTreeMap<u64, Arc<Permits>>>,
    /// The time at which events first found each site of this region in another one.
    pub failed_over_at: Mutex<BTreeMap<u32, Duration>>,
    pub quota: Mutex<IngestQuota>,
    pub streams: streams::Streams,
    pub delivered_news: Mutex<DeliveredNews>,
    pub losses: Losses,
}

/// A source's event count, by the node that analyzed the events.
type AnalyzedBy = BTreeMap<u64, u64>;

/// The events that go to one owner, by source.
type PortionsBySource<'a> = Vec<(&'a Text, Vec<Portion<'a>>)>;

pub struct AppendRequest {
    pub site: SiteChoice,
    pub source: Text,
    pub durability: Durability,
    pub options: DecoderOptions,
    /// The position returned by the previous response.
    pub at: Option<Box<Checkpoint>>,
    /// Whether these are the source's final bytes.
    pub last: bool,
}

/// The decoded part of one source in a request.
struct Decoded {
    decoder: Decoder,
    batches: Vec<PositionedBatch>,
    /// The approximate size of the events in bytes. Decoding stops once it reaches
    /// [`MAX_APPEND_WEIGHT`].
    weight: usize,
    /// The decoder's rejections, which may reach beyond the last batch.
    rejections: Vec<parsers::Rejection>,
    notes: RecordNotes,
}

impl Decoded {
    /// Decodes `bytes` from the position `at`. `last` says that they end the source.
    async fn decode(
        source: &str,
        options: DecoderOptions,
        at: Option<&Checkpoint>,
        bytes: &[u8],
        last: bool,
    ) -> Self {
        let mut decoder = with_notes(decoder(&within_limits(options), at));
        parallel_decoding::push(&mut decoder, bytes).await;
        if last {
            decoder.finish();
        }

        // An unfilled batch normally waits for a longer request. None can be longer than the limit,
        // so flush, or the sender would never advance.
        let flush = last || bytes.len() == MAX_APPEND_BYTES;
        let mut batches = Vec::new();
        let mut weight = 0;
        let mut start = at.map_or(0, |at| at.offset);
        while weight < MAX_APPEND_WEIGHT
            && let Some(batch) = decoder.next_batch(flush)
        {
            let end = batch.end_offset;
            weight += batch.events.iter().map(parsers::weight).sum::<usize>();
            batches.push(PositionedBatch { batch, start });
            start = end;
        }

        parallel_decoding::log(source, &decoder);
        let rejections = decoder.take_rejections();
        let notes = decoder.take_notes();
        Self { decoder, batches, weight, rejections, notes }
    }

    fn received<'a>(&'a self, source: &'a str) -> Received<'a> {
        Received { source, batches: &self.batches, notes: &self.notes }
    }

    /// Returns a section of a [sorted](crate::protocol::sorted) stream, whose position is the sum
    /// of its sections' lengths.
    fn sorted(section: &SourceSection, batches: Vec<PositionedBatch>) -> Self {
        let mut next = decoder(&section.options, section.at.as_deref()).checkpoint().clone();
        next.offset = next.offset.saturating_add(section.length.into());
        Self {
            decoder: decoder(&section.options, Some(&next)),
            batches,
            weight: 0,
            rejections: Vec::new(),
            notes: RecordNotes::default(),
        }
    }

    /// Counts the records of the batches. Rejections after the last batch are left out, because the
    /// sender sends those records again.
    fn tally(&self, rules: &RuleSet) -> Tally {
        let behind = self.decoder.rejections_after_checkpoint();
        let rejections = &self.rejections[..self.rejections.len() - behind as usize];
        tally(&self.batches, rejections, &untyped_counts(&self.batches), rules)
    }
}

/// Lowers a sender's limits on records and batches to those of a node.
fn within_limits(mut options: DecoderOptions) -> DecoderOptions {
    options.max_record_bytes = options.max_record_bytes.min(MAX_RECORD_BYTES);
    options.batch_events = options.batch_events.min(domain::limits::MAX_BATCH_EVENTS);
    options
}

/// Makes a decoder take the notes that accounting and the archive need.
fn with_notes(mut decoder: Decoder) -> Decoder {
    decoder.list_rejections();
    decoder.note_records();
    decoder
}

fn untyped_counts(batches: &[PositionedBatch]) -> UntypedCounts {
    let mut kinds = UntypedCounts::default();
    for PositionedBatch { batch, .. } in batches {
        kinds.observe(batch);
    }
    kinds
}

fn tally(
    batches: &[PositionedBatch],
    rejections: &[parsers::Rejection],
    kinds: &UntypedCounts,
    rules: &RuleSet,
) -> Tally {
    let mut tally = Tally::default();
    for parsers::Rejection { error, .. } in rejections {
        tally.reject(error.into(), 1, || error.to_string());
    }

    let mut events = 0;
    for PositionedBatch { batch, .. } in batches {
        tally.arrivals.observe(batch);
        tally.relays.observe(batch);
        events += batch.events.len() as u64;
    }
    tally.set_events(events, kinds, rules);
    tally
}

/// Validates the source names of one request: length, count and uniqueness.
pub(crate) fn check_names<'a>(names: impl Iterator<Item = &'a Text>) -> Result<(), String> {
    let mut seen = BTreeSet::new();
    for name in names {
        if name.is_empty() || name.len() > MAX_SOURCE_NAME_BYTES {
            return Err(format!("a source name must be 1 to {MAX_SOURCE_NAME_BYTES} bytes long"));
        }
        if !seen.insert(name) || seen.len() > MAX_SOURCES_PER_REQUEST {
            let reason =
                format!("a request allows up to {MAX_SOURCES_PER_REQUEST} distinct sources");
            return Err(reason);
        }
    }
    Ok(())
}

impl Ingest {
    /// Decodes `bytes`, has the events analyzed, and returns the position up to which all have
    /// verdicts. The records are counted under the name `sender`.
    pub async fn append(
        self: &Arc<Self>,
        sender: &str,
        append: AppendRequest,
        bytes: &[u8],
    ) -> DataResponse {
        let AppendRequest { site, source, durability, options, at, last } = append;
        if let Err(reason) = check_names([&source].into_iter()) {
            return DataResponse::Refused(reason);
        }
        if bytes.len() > MAX_APPEND_BYTES {
            let reason = format!("the request exceeds the limit of {MAX_APPEND_BYTES} bytes");
            return DataResponse::Refused(reason);
        }

        let options = DecoderOptions { parsers: self.rules.current().parsers().clone(), ..options };
        let decoded = Decoded::decode(&source, options, at.as_deref(), bytes, last).await;
        let analysis = self.analyze(&site, &source, durability, &decoded.batches);
        let received = [decoded.received(&source)];
        let analyzed_by = match self.archive_append(&site, &received, analysis).await {
            Ok(analyzed_by) => analyzed_by,
            Err(reason) => {
                return DataResponse::Appended(Box::new(unacknowledged(at.map(|at| *at), reason)));
            }
        };

        self.count(sender, &source, &site, &decoded);
        let mut appended = acknowledged(&decoded.decoder, analyzed_by);
        // Without a reason, the sender would treat a source's final bytes as acknowledged.
        if decoded.weight >= MAX_APPEND_WEIGHT {
            appended.retry_reason =
                Some("request partly processed; resend the remaining records".into());
        }
        DataResponse::Appended(Box::new(appended))
    }

    /// Adds records of a log to the statistics of their sender.
    fn count(&self, sender: &str, source: &Text, site: &SiteChoice, decoded: &Decoded) {
        self.stats.quality.observe_log(sender, source, &decoded.batches);
        self.stats.record_log(
            sender,
            source,
            site.is_replay,
            &decoded.tally(&self.rules.current()),
        );
    }

    /// Runs a step for which a request waits. The archive takes a slow one as a sign of overload.
    pub async fn watch_load<T>(&self, step: impl Future<Output = T>) -> T {
        match &self.archive {
            Some(archive) => archive.watch_load(step).await,
            None => step.await,
        }
    }

    /// Archives records whose analysis is separate. Returns the reason if they must be sent again.
    async fn archive_only(
        &self,
        site: &SiteChoice,
        received: &[Received<'_>],
    ) -> Result<(), String> {
        let Some(archive) = &self.archive else { return Ok(()) };
        archive.try_store(&site.site, received).await.map_err(|error| error.to_string())
    }

    /// Runs the `analysis` of an append, and archives its records.
    async fn archive_append<T>(
        &self,
        site: &SiteChoice,
        received: &[Received<'_>],
        analysis: impl Future<Output = Result<T, String>>,
    ) -> Result<T, String> {
        // Boxed for the same reason as in `archive_during`.
        let analysis = Box::pin(analysis);
        if site.sorted_until.is_empty() {
            let intake = self.archive_during(site, received, true, analysis).await?;
            intake.stored.map_err(|error| error.to_string())?;
            return Ok(intake.analyzed);
        }

        // Events that were analyzed as a sorted stream do not go to their owner again, so the
        // analysis would not notice its failure.
        self.archive_only(site, received).await?;
        analysis.await
    }

    /// Runs `analysis` while the records are archived. Only a sender that `can_retry` is refused if
    /// they cannot be.
    pub async fn archive_during<T, E>(
        &self,
        site: &SiteChoice,
        received: &[Received<'_>],
        can_retry: bool,
        analysis: impl Future<Output = Result<T, E>>,
    ) -> Result<Intake<T>, E> {
        // Boxed, because both branches would otherwise hold a copy of this large future.
        let analysis = Box::pin(analysis);
        let Some(archive) = &self.archive else {
            return Ok(Intake { analyzed: analysis.await?, stored: Ok(()) });
        };
        archive.store_during(&site.site, received, can_retry, analysis).await
    }

    /// Sends batches to the owners of their events, and returns the number of events by owner.
    /// Returns the reason if some events still lack a verdict after [`APPEND_TIMEOUT`].
    pub async fn analyze(
        &self,
        site: &SiteChoice,
        source: &Text,
        durability: Durability,
        batches: &[PositionedBatch],
    ) -> Result<AnalyzedBy, String> {
        let span = ingest_span(batches.iter());
        let analysis = self.analyze_in_parts(site, source, durability, batches);
        let result = analysis.instrument(span.clone()).await;
        result.inspect_err(|reason| trace::record_error(&span, reason))
    }

    /// Sends one message at a time, so that a source's events are analyzed in order.
    async fn analyze_in_parts(
        &self,
        site: &SiteChoice,
        source: &Text,
        durability: Durability,
        mut batches: &[PositionedBatch],
    ) -> Result<AnalyzedBy, String> {
        let clock = &self.local.engine.clock;
        let deadline = clock.now() + APPEND_TIMEOUT;
        let mut total = AnalyzedBy::new();

        for range in parts(batches) {
            let count =
                batches.partition_point(|positioned| positioned.batch.end_offset <= range.end);
            let (part, later) = batches.split_at(count);
            batches = later;

            let limit = deadline.saturating_sub(clock.now());
            let analyzed = self.deliver(site, limit, durability, &[(source, part)]).await?;
            for (node, events) in analyzed.into_iter().flatten() {
                *total.entry(node).or_default() += events;
            }
        }
        Ok(total)
    }

    /// Records that a sender has had a range of a log analyzed in sorted order.
    pub async fn mark(
        &self,
        site: Option<SiteChoice>,
        durability: Durability,
        range: &AnalyzedRange,
    ) -> DataResponse {
        if let Err(reason) = check_names([&range.source].into_iter()) {
            return DataResponse::Refused(reason);
        }
        let Some(site) = site.filter(|_| range.start <= range.end) else {
            return DataResponse::Refused("a mark needs a site and an ascending range".into());
        };
        let marked = self.deliver_mark(&site, durability, range).await;
        marked.map_or_else(DataResponse::Retry, |()| DataResponse::Analyzed)
    }

    fn permits_for(&self, node: u64) -> Arc<Permits> {
        let mut by_node = lock(&self.in_flight);
        let permits =
            by_node.entry(node).or_insert_with(|| Arc::new(Permits::new(MAX_PARTS_IN_FLIGHT)));
        Arc::clone(permits)
    }

    /// Builds the message with events for an owner. It is encoded only if that is another node.
    fn message_for(
        &self,
        owner: &Owner,
        target: SiteTarget,
        durability: Durability,
        sources: &PortionsBySource<'_>,
    ) -> Result<OwnerMessage, String> {
        if owner.node == self.view.node_id() {
            let shares = sources.iter().map(|(source, portions)| share(source, portions));
            return Ok(OwnerMessage::Local(target, shares.collect()));
        }
        let body = message::encode_parts(target, durability, sources);
        Ok(OwnerMessage::Remote(target.priority, body.map_err(|error| error.to_string())?))
    }

    /// Returns the matches that a division passes to its parent site.
    async fn send_to_owner(
        &self,
        owner: &Owner,
        durability: Durability,
        message: OwnerMessage,
    ) -> Result<Vec<PassedLog>, String> {
        self.stats.waiting.record_attempt(owner.workload);
        let response = match message {
            OwnerMessage::Local(target, shares) => {
                self.local.analyze(target, durability, shares).await
            }
            OwnerMessage::LocalWithCopies(target, shares, copies) => {
                self.local.analyze_with_copies(target, durability, shares, copies).await
            }
            OwnerMessage::LocalMark(target, range) => {
                self.local.mark(target, durability, range).await
            }
            OwnerMessage::Remote(priority, body) => {
                let permits = self.permits_for(owner.node);
                // The semaphore is never closed.
                let _permit = permits.acquire(priority).await.map_err(|error| error.to_string())?;
                call_encoded(&self.transport, &owner.address, owner.node, body, APPEND_TIMEOUT)
                    .await?
            }
        };

        self.stats.waiting.record_response(owner.workload, &response);
        match response {
            DataResponse::Analyzed => Ok(Vec::new()),
            DataResponse::Passed(logs) => Ok(logs),
            DataResponse::Retry(reason) | DataResponse::Refused(reason) => Err(reason),
            DataResponse::NotOwner => Err("that node does not currently own these events".into()),
            other => Err(format!("unexpected response: {other:?}")),
        }
    }
}

fn ingest_span<'a>(batches: impl Iterator<Item = &'a PositionedBatch>) -> Span {
    let events: usize = batches.map(|positioned| positioned.batch.events.len()).sum();
    // A sender that follows a quiet log would otherwise start a trace with each poll.
    match events {
        0 => Span::none(),
        _ => info_span!(target: trace::TARGET, "ingest", events = events as i64),
    }
}

/// Returns the response that leaves the sender at its position, so that it sends the bytes again.
fn unacknowledged(before: Option<Checkpoint>, reason: String) -> AppendOutcome {
    let counts = before.as_ref().map(|at| at.counts).unwrap_or_default();
    AppendOutcome {
        at: before,
        counts,
        quarantined: Vec::new(),
        analyzed_by: Vec::new(),
        retry_reason: Some(reason),
    }
}

fn acknowledged(decoder: &Decoder, analyzed_by: BTreeMap<u64, u64>) -> AppendOutcome {
    let at = decoder.checkpoint().clone();
    AppendOutcome {
        counts: at.counts,
        at: Some(at),
        quarantined: message::quarantine_samples(decoder),
        analyzed_by: analyzed_by.into_iter().collect(),
        retry_reason: None,
    }
}

enum OwnerMessage {
    Local(SiteTarget, Vec<Share>),
    LocalWithCopies(SiteTarget, Vec<Share>, Vec<CopiedLog>),
    LocalMark(SiteTarget, AnalyzedRange),
    Remote(Priority, Vec<u8>),
}

fn share(source: &Text, portions: &[Portion<'_>]) -> Share {
    (source.clone(), portions.iter().map(Portion::to_batch).collect())
}
