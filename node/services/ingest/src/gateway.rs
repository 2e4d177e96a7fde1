//! The entry point for records that senders push: HTTP requests, syslog and NATS messages.
//!
//! Such records have no enclosing file, so the gateway supplies the missing context: a position
//! that lets the data path recognize a retry (`streams`), and the table headers that arrived in
//! earlier requests (`headers`).
//!
//! The data path treats all input as named byte *streams*, and skips the offsets that it has
//! analyzed. So a request is appended to a stream that it has to itself (*leases*) until it is
//! acknowledged, and a retry uses the same position.

mod draining;
mod headers;
mod reading;
mod streams;

pub(crate) use draining::DrainGuard;
pub use draining::{DRAIN_TIMEOUT, DrainTimeout};
pub use streams::IngestPosition;

use actors::mailbox::{MessageGuard, Meter};
use archive::StoreError;
use datapath::limits::MAX_RECORD_BYTES;
use datapath::protocol::message::Durability;
use datapath::receiver::accounting::{IngestStats, Tally};
use datapath::receiver::budget::{Reservation, SenderBudget};
use datapath::receiver::semaphores::Semaphores;
use datapath::recovery::registers::{self, Registers, WaitFor};
use datapath::{DataPath, DataPathUnavailable};
use domain::{IntakeCounts, Text};
use draining::Drain;
use headers::HeaderStore;
use host::clock::{Clock as _, SystemClock, set_reference_date};
use host::timezone::Timezone;
use observability::{Backlog, Reporter};
use parsers::{Decoder, DecoderOptions};
use pipeline::parallel_decoding;
use pipeline::reader::QuarantineSample;
use reading::StreamReader;
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Weak};
use std::time::Duration;
use streams::{Pool, Streams};

/// The time for which a retry of an acknowledged request is recognized. Senders retry in minutes.
const RECEIPT_LIFETIME: Duration = Duration::from_secs(3_600);

/// The time for which an unacknowledged request can be resumed: senders retry through an outage.
pub const PENDING_LIFETIME: Duration = Duration::from_secs(7 * 24 * 3_600);

/// The time for which a request without an idempotency key is recognized after the archive has last
/// refused it. That covers a restart with a larger disk.
const REFUSAL_LIFETIME: Duration = Duration::from_hours(24);

/// The pause before a source repeats records that the archive has refused. Making room takes an
/// operator, and each attempt fetches and parses them again.
pub const ARCHIVE_RETRY_DELAY: Duration = Duration::from_secs(20);

/// A request that was not completed. Some of its events may have been analyzed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The owners of its events did not confirm them.
    #[error(transparent)]
    Unavailable(#[from] DataPathUnavailable),
    /// All of its events were analyzed, but its records are not in the archive.
    #[error(transparent)]
    NotArchived(StoreError),
    #[error(transparent)]
    Registers(#[from] registers::Error),
    #[error("this node is shutting down")]
    Stopped,
}

/// Complete records from one source.
#[derive(Clone, Copy)]
pub struct PushRequest<'a> {
    /// The name of the source in metrics and warnings, such as `http:shipper`.
    pub source: &'a str,
    /// The site of the records, if it is not that of this node's region.
    pub site: Option<&'a str>,
    pub records: &'a [u8],
    /// The zone of timestamps that name none.
    pub timezone: &'a Timezone,
    /// Whether the records are sent as they are written, so that their arrival can date them.
    pub is_live: bool,
    /// Whether the sender was authenticated, or is declared as trusted.
    pub is_trusted: bool,
    /// Whether the sender keeps the records until they are acknowledged. Otherwise, those that the
    /// archive cannot store count as lost.
    pub can_retry: bool,
    pub durability: Durability,
    /// Whether the caller will ask the site's owner for the score of each event.
    pub wants_scores: bool,
}

impl<'a> PushRequest<'a> {
    const fn pool(&self) -> Pool<'a> {
        Pool { source: self.source, site: self.site, wants_scores: self.wants_scores }
    }
}

/// Receives the line number and the error of each record that could not be parsed.
pub type OnRejection<'a> = &'a mut (dyn FnMut(u64, &parsers::Error) + Send);

/// The result of a completed request.
#[derive(Clone, Debug)]
pub struct PushOutcome {
    /// The position of its first byte.
    pub start: IngestPosition,
    /// The position for the next request.
    pub end: IngestPosition,
    pub counts: IntakeCounts,
    pub tally: Tally,
    /// The first records that could not be parsed.
    pub examples: Vec<QuarantineSample>,
    /// The reason why the request must not be acknowledged, although it was analyzed.
    not_archived: Option<StoreError>,
}

/// The record of a request with an idempotency key. It is kept in a register, a small value that is
/// replicated to a majority of the nodes.
#[derive(Serialize, Deserialize)]
struct Receipt {
    position: IngestPosition,
    /// The durability with which the request was acknowledged, if it was.
    acknowledged: Option<Durability>,
    /// The site of the first attempt, which also applies to a retry in another region.
    #[serde(default)]
    site: Option<Text>,
}

/// The register of a request without an idempotency key that was analyzed but not archived. Its
/// retries may last for hours, and reach other nodes.
#[derive(Serialize, Deserialize)]
struct Refusal {
    position: IngestPosition,
    /// The site of the first attempt, as in a [`Receipt`].
    site: Option<Text>,
}

/// Decodes pushed records and passes their events to the data path.
pub struct Gateway {
    /// Weak, because the data path owns the actors that own the gateway.
    data: Weak<DataPath>,
    stats: Arc<IngestStats>,
    clock: SystemClock,
    streams: Streams,
    headers: HeaderStore,
    /// Makes a retry wait for an attempt that still runs at this node.
    attempts: Semaphores,
    /// The records that were received and are not analyzed yet.
    unanalyzed: Meter,
    drain: Drain,
}

/// Records that a listener has queued for analysis.
pub(crate) struct QueuedRecords {
    pub records: Vec<u8>,
    pub _guard: QueueGuard,
}

/// Counts queued records in the node's backlog, and makes a stopping node wait for them.
pub(crate) struct QueueGuard {
    _backlog: MessageGuard,
    _drain: DrainGuard,
}

impl Reporter for Gateway {
    fn backlog(&self, out: &mut Backlog) {
        out.add_queue("received batches to analyze", self.unanalyzed.metrics().depth);
    }
}

impl Gateway {
    pub fn new(data: &Arc<DataPath>) -> Self {
        Self {
            data: Arc::downgrade(data),
            stats: Arc::clone(data.stats()),
            clock: SystemClock::start(),
            streams: Streams::default(),
            headers: HeaderStore::new(),
            attempts: Semaphores::new(1),
            unanalyzed: Meter::default(),
            drain: Drain::default(),
        }
    }

    pub(crate) fn queue_guard(&self) -> QueueGuard {
        QueueGuard { _backlog: self.unanalyzed.start(), _drain: self.drain.guard() }
    }

    pub(crate) fn drain_guard(&self) -> DrainGuard {
        self.drain.guard()
    }

    /// Closes the syslog and NetFlow listeners, and waits until their records are analyzed. The
    /// node's actors must keep running meanwhile.
    pub async fn drain(&self) -> Result<(), DrainTimeout> {
        self.drain.run().await
    }

    fn data(&self) -> Result<Arc<DataPath>, Error> {
        self.data.upgrade().ok_or(Error::Stopped)
    }

    pub fn stats(&self) -> &IngestStats {
        &self.stats
    }

    pub fn registers(&self) -> Result<Arc<Registers>, Error> {
        Ok(self.data()?.registers()?)
    }

    /// Returns the share of the node's memory for the records that `source` sends to `site`.
    pub fn budget_of(&self, source: &str, site: Option<&str>) -> Result<SenderBudget, Error> {
        Ok(self.data()?.budget_of(source, site)?)
    }

    /// Waits until `source` may fetch or decompress about `bytes` of records for `site`.
    pub async fn reserve_text(
        &self,
        source: &str,
        site: Option<&str>,
        bytes: usize,
    ) -> Result<Reservation, Error> {
        let budget = self.budget_of(source, site)?;
        Ok(budget.reserve_text(bytes).await)
    }

    /// Returns the site of records that name none.
    pub(crate) fn default_site(&self) -> Result<Text, Error> {
        Ok(self.data()?.default_site()?)
    }

    /// Analyzes and counts a request without an idempotency key.
    pub async fn submit(
        &self,
        request: PushRequest<'_>,
        on_rejection: OnRejection<'_>,
    ) -> Result<PushOutcome, Error> {
        let body = blake3::hash(request.records);
        let name = refusal_name(request.pool(), body);
        let registers = self.registers()?;
        if let Some(refusal) = registers.read_local::<Refusal>(&name).await?.pop() {
            let request = PushRequest { site: request.site.or(refusal.site.as_deref()), ..request };
            let result = self.append(request, &refusal.position, on_rejection).await;

            // After an acknowledgement, the same records are a new request.
            let lifetime = if result.is_ok() { Duration::ZERO } else { REFUSAL_LIFETIME };
            if let Err(error) = registers.write(&name, &refusal, lifetime, WaitFor::All).await {
                tracing::debug!(source = request.source, %error, "cannot update a refused request");
            }
            return result;
        }

        let lease = self.streams.lease(request.pool(), body);
        let outcome = self.process(request, &lease.position, true, on_rejection).await?;
        if outcome.not_archived.is_some() {
            let refusal =
                Refusal { position: lease.position.clone(), site: Some(self.default_site()?) };
            registers.write(&name, &refusal, REFUSAL_LIFETIME, WaitFor::All).await?;
        }
        lease.complete(outcome.end.clone());
        self.acknowledge(request.source, outcome)
    }

    /// Analyzes and counts a request once, however often and wherever it is retried with the same
    /// `key` and `content`. The content is either the records, or a stand-in for them that is equal
    /// only if they have the same layout.
    ///
    /// The request's position is stored on a majority of the nodes before any event is analyzed.
    /// A retry sends the events at the same position, where the data path skips those it has seen.
    pub async fn submit_once(
        &self,
        request: PushRequest<'_>,
        key: &[u8],
        content: &[u8],
        on_rejection: OnRejection<'_>,
    ) -> Result<PushOutcome, Error> {
        let name = receipt_name(request.source, key, content);
        let registers = self.registers()?;
        let _attempt = self.attempts.acquire(&name, 1).await;

        let earlier: Option<Receipt> = registers.read(&name).await?.pop();
        let is_first = earlier.is_none();
        let pool = request.pool();
        let site = Some(self.default_site()?);
        let mut receipt = earlier.unwrap_or_else(|| Receipt {
            position: self.streams.take(pool),
            acknowledged: None,
            site,
        });
        let site = receipt.site.clone();
        let request = PushRequest { site: request.site.or(site.as_deref()), ..request };

        if let Some(durability) = receipt.acknowledged {
            // The records are sent again only if the retry demands more durability.
            let must_analyze = durability < request.durability;
            let outcome =
                self.process(request, &receipt.position, must_analyze, on_rejection).await?;
            self.stats().record(request.source, &outcome.tally.as_duplicate());
            return Ok(outcome);
        }

        // Write the receipt on a retry too: the first write may have reached only a minority.
        registers.write(&name, &receipt, PENDING_LIFETIME, WaitFor::Majority).await?;
        let outcome = self.process(request, &receipt.position, true, on_rejection).await?;
        // Only the first attempt has taken the stream from this node's pool.
        if is_first {
            self.streams.release(pool, outcome.end.clone());
        }
        let outcome = self.acknowledge(request.source, outcome)?;

        receipt.acknowledged = Some(request.durability);
        let written = registers.write(&name, &receipt, RECEIPT_LIFETIME, WaitFor::Majority).await;
        if let Err(error) = written {
            // The pending receipt still prevents a second analysis.
            tracing::debug!(source = request.source, %error, "cannot mark the request as done");
        }
        Ok(outcome)
    }

    /// Analyzes and counts a request at a position that the caller manages. After an error, only
    /// the same records may be sent at that position.
    pub async fn append(
        &self,
        request: PushRequest<'_>,
        position: &IngestPosition,
        on_rejection: OnRejection<'_>,
    ) -> Result<PushOutcome, Error> {
        let outcome = self.process(request, position, true, on_rejection).await?;
        self.acknowledge(request.source, outcome)
    }

    /// Like [`Self::append`] for several streams of one source, whose events are merged by time.
    /// Each stream's records take the place of those in `request`.
    pub async fn append_merged(
        &self,
        request: PushRequest<'_>,
        streams: &[(&[u8], IngestPosition)],
    ) -> Result<(), Error> {
        for outcome in self.process_streams(request, streams, true, &mut |_, _| ()).await? {
            self.acknowledge(request.source, outcome)?;
        }
        Ok(())
    }

    /// Counts the records of an analyzed request, unless its sender has to repeat it.
    fn acknowledge(&self, source: &str, outcome: PushOutcome) -> Result<PushOutcome, Error> {
        if let Some(error) = outcome.not_archived {
            return Err(Error::NotArchived(error));
        }
        self.stats.quality.observe_request(source, outcome.counts);
        self.stats().record(source, &outcome.tally);
        Ok(outcome)
    }

    /// Without `must_analyze`, this only decodes, to rebuild an acknowledged request's outcome.
    async fn process(
        &self,
        request: PushRequest<'_>,
        start: &IngestPosition,
        must_analyze: bool,
        on_rejection: OnRejection<'_>,
    ) -> Result<PushOutcome, Error> {
        let streams = [(request.records, start.clone())];
        let mut outcomes =
            self.process_streams(request, &streams, must_analyze, on_rejection).await?;
        // There is one outcome for each stream.
        Ok(outcomes.swap_remove(0))
    }

    /// Decodes the streams in portions, each once the node has memory for its events.
    async fn process_streams(
        &self,
        request: PushRequest<'_>,
        streams: &[(&[u8], IngestPosition)],
        must_analyze: bool,
        on_rejection: OnRejection<'_>,
    ) -> Result<Vec<PushOutcome>, Error> {
        let _unanalyzed = self.unanalyzed.start();
        let data = self.data()?;
        let registers = &*self.registers()?;
        let headers = self.headers.load(registers, request.source, self.clock.now()).await?;

        let parsers = data.rules()?.parsers().clone();
        let options = DecoderOptions { parsers, ..self.options(&request) };
        let mut readers = Vec::new();
        for (records, start) in streams {
            let decoder = Decoder::for_sender(options.clone(), headers.clone());
            readers.push(StreamReader::new(decoder, records, start, request.is_trusted));
        }

        let budget = data.budget_of(request.source, request.site)?;
        let bytes: usize = streams.iter().map(|(records, _)| records.len()).sum();
        let mut not_archived = None;
        while !readers.iter().all(StreamReader::is_exhausted) {
            let _parsing = data.admit(&budget, bytes).await;
            reading::read_ahead(&mut readers, on_rejection).await;

            let received: Vec<_> = readers.iter().filter_map(StreamReader::received).collect();
            if must_analyze {
                let PushRequest { source, site, durability, can_retry, .. } = request;
                // The later portions are analyzed even if this one is not archived.
                match data.receive(source, site, durability, can_retry, &received).await? {
                    Some(error) => not_archived = Some(error),
                    None => {
                        for records in received {
                            self.stats.quality.observe_pushed(source, records.batches);
                        }
                    }
                }
            }
            for reader in &mut readers {
                reader.drop_portion();
            }
        }

        let mut outcomes = Vec::new();
        for reader in readers {
            parallel_decoding::log(request.source, &reader.decoder);
            let latest = reader.decoder.sender_headers();
            // A retry must start with the same headers.
            if must_analyze && not_archived.is_none() && latest != headers {
                self.headers.store(registers, request.source, latest).await?;
            }
            let outcome = reader.into_outcome(&*data.rules()?);
            outcomes.push(PushOutcome { not_archived: not_archived.clone(), ..outcome });
        }
        Ok(outcomes)
    }

    fn options(&self, request: &PushRequest<'_>) -> DecoderOptions {
        let now = self.clock.wall();
        let mut options =
            DecoderOptions { max_record_bytes: MAX_RECORD_BYTES, ..DecoderOptions::default() };
        request.timezone.configure(&mut options, now);
        options.arrival = request.is_live.then_some(now);
        set_reference_date(&mut options, now);
        options
    }
}

/// Returns the register name of a request's receipt. It covers the content, so a key that is reused
/// for other records cannot suppress them.
fn receipt_name(source: &str, key: &[u8], content: &[u8]) -> String {
    register_name("receipt", [source.as_bytes(), key, content])
}

fn refusal_name(pool: Pool<'_>, body: blake3::Hash) -> String {
    let site = pool.site.unwrap_or_default();
    register_name("refusal", [pool.source.as_bytes(), site.as_bytes(), body.as_bytes()])
}

fn register_name(kind: &str, parts: [&[u8]; 3]) -> String {
    let mut hasher = blake3::Hasher::new();
    for part in parts {
        hasher.update(&(part.len() as u64).to_le_bytes()).update(part);
    }
    format!("{kind}/{}", &hasher.finalize().to_hex()[..32])
}
