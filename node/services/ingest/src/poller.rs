//! The actor of a source that nodes poll, such as a Kafka topic or an S3 bucket.
//!
//! Such a source is immutable, so each of its bytes has a fixed position in a stream of the ledger,
//! which is committed together with the findings. Records that are read again are skipped there.
//! The checkpoint therefore only says where to resume, and may lag behind without causing repeats.
//! For the same reason, two nodes may briefly read at once after the first checkpoint.
//!
//! One node, the *reader*, polls at a time. Its claim and the checkpoint are registers.

use crate::gateway::{self, ARCHIVE_RETRY_DELAY, Gateway, IngestPosition, PushRequest};
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::service::Service;
use datapath::protocol::message::Durability;
use datapath::receiver::budget::Reservation;
use datapath::recovery::registers::WaitFor;
use domain::{Text, lock};
use host::timezone::Timezone;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The time after which another node replaces a reader that is up but does not read.
const CLAIM_LIFETIME: Duration = Duration::from_secs(90);

const RENEWAL_INTERVAL: Duration = Duration::from_secs(20);

/// The time in which simultaneous claims reach a majority, after which only the last one holds.
const ELECTION_DELAY: Duration = Duration::from_secs(2);

/// The interval at which the other nodes check on the reader, and at which a failure is retried.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);

/// A source may be out of the configuration for a long time, and must then resume.
const CHECKPOINT_LIFETIME: Duration = Duration::from_secs(10 * 365 * 24 * 3_600);

/// The usual size of logs relative to their compressed form.
const COMPRESSION_RATIO: usize = 10;

/// A source of logs that is read by polling.
pub trait PolledSource: Send + 'static {
    /// The place at which to resume.
    type Checkpoint: Clone + Default + PartialEq + Serialize + DeserializeOwned + Send + Sync;

    /// Reads some records and advances `checkpoint`. Returns the pause before the next call.
    fn poll(
        &mut self,
        checkpoint: &mut Self::Checkpoint,
        sink: Sink<'_>,
    ) -> impl Future<Output = Result<Duration, String>> + Send;
}

/// The settings that all polled sources have.
#[derive(Clone)]
pub struct PollerDeps {
    pub gateway: Arc<Gateway>,
    /// The name in metrics and warnings, which also identifies the source across nodes.
    pub source: String,
    pub site: Option<String>,
    pub timezone: Timezone,
}

/// Analyzes the records of a polled source.
#[derive(Clone, Copy)]
pub struct Sink<'a> {
    pub deps: &'a PollerDeps,
    site: Option<&'a str>,
    problems: &'a Mutex<Vec<String>>,
    is_refused: &'a AtomicBool,
}

impl Sink<'_> {
    /// Waits until the node has memory to decompress `bytes` of the source.
    pub async fn reserve(self, bytes: usize) -> Result<Reservation, String> {
        let PollerDeps { gateway, source, .. } = self.deps;
        let reserved = gateway.reserve_text(source, self.site, bytes * COMPRESSION_RATIO).await;
        reserved.map_err(|error| format!("analysis is delayed: {error}"))
    }

    /// Returns once the records of each stream, which start at its position, have durable verdicts.
    pub async fn analyze(self, streams: &[(&[u8], IngestPosition)]) -> Result<(), String> {
        let PollerDeps { gateway, source, timezone, .. } = self.deps;
        let request = PushRequest {
            source,
            site: self.site,
            records: &[],
            timezone,
            is_live: false,
            is_trusted: true,
            can_retry: true,
            durability: Durability::Region,
            wants_scores: false,
        };
        let analyzed = gateway.append_merged(request, streams).await;
        let is_refused = matches!(analyzed, Err(gateway::Error::NotArchived(_)));
        self.is_refused.store(is_refused, Ordering::Relaxed);
        analyzed.map_err(|error| format!("analysis is delayed: {error}"))
    }

    /// Raises a warning about records that are skipped.
    pub fn report(self, problem: &str) {
        lock(self.problems).push(problem.to_owned());
    }
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct Stored<C> {
    /// The first reader's site. Each site has its own ledger, so a successor must use the same.
    site: Option<Text>,
    checkpoint: C,
}

struct Poller<S: PolledSource> {
    deps: PollerDeps,
    source: S,
    /// The progress, while this node is the reader.
    reading: Option<Stored<S::Checkpoint>>,
    renew_at: Instant,
    /// Whether the last poll succeeded, if there was one.
    is_connected: Option<bool>,
    problems: Mutex<Vec<String>>,
    /// Whether the archive has refused the records of the current poll.
    is_refused: AtomicBool,
}

#[derive(Clone, Serialize)]
struct PollerStatus {
    is_reader: bool,
}

struct Poll;

/// Returns the actor that polls the sources that `create` makes.
pub fn service<S: PolledSource>(
    name: String,
    deps: PollerDeps,
    create: impl Fn() -> S + Send + Sync + 'static,
) -> Service {
    Service::actor(name, &Inbox::new(), move |_| Poller {
        deps: deps.clone(),
        source: create(),
        reading: None,
        renew_at: Instant::now(),
        is_connected: None,
        problems: Mutex::default(),
        is_refused: AtomicBool::new(false),
    })
}

impl<S: PolledSource> Poller<S> {
    /// Register names are read by prefix, so they end in a separator.
    fn register(&self, kind: &str) -> String {
        format!("{kind}/{}/", blake3::hash(self.deps.source.as_bytes()).to_hex())
    }

    /// Becomes or stays the reader if no other node is, and loads the checkpoint on a takeover.
    async fn elect(&mut self) -> Result<(), gateway::Error> {
        if self.reading.is_some() && Instant::now() < self.renew_at {
            return Ok(());
        }

        let registers = self.deps.gateway.registers()?;
        let reader = self.register("reader");
        // A reader that cannot reach the source lets its claim expire, so that another can try.
        // Until one does, it keeps polling, or it would never notice that the source is back.
        let may_read = match self.is_connected {
            Some(false) => !registers.is_claimed_by_peer(&reader).await?,
            _ => registers.claim(&reader, CLAIM_LIFETIME).await?,
        };
        if !may_read {
            self.reading = None;
            return Ok(());
        }
        self.renew_at = Instant::now() + RENEWAL_INTERVAL;
        if self.reading.is_some() {
            return Ok(());
        }

        // Simultaneous claims all succeed, and two first readers could choose different sites or
        // start offsets. So wait, and check without renewing that this claim has prevailed.
        sleep(ELECTION_DELAY).await;
        if registers.is_claimed_by_peer(&reader).await? {
            return Ok(());
        }

        let name = self.register("checkpoint");
        let mut stored: Stored<_> = registers.read(&name).await?.pop().unwrap_or_default();
        if stored.site.is_none() {
            stored.site = Some(self.deps.gateway.default_site()?);
            registers.write(&name, &stored, CHECKPOINT_LIFETIME, WaitFor::Majority).await?;
        }
        self.reading = Some(stored);
        Ok(())
    }

    async fn poll(&mut self) -> Result<Duration, String> {
        if let Err(error) = self.elect().await {
            // The node is starting or has no quorum, which its health already shows.
            tracing::debug!(source = self.deps.source, %error, "cannot elect a reader");
            return Ok(RETRY_INTERVAL);
        }

        let name = self.register("checkpoint");
        let Some(stored) = &mut self.reading else { return Ok(RETRY_INTERVAL) };
        let site = self.deps.site.as_deref().or(stored.site.as_deref());
        let sink =
            Sink { deps: &self.deps, site, problems: &self.problems, is_refused: &self.is_refused };
        let mut checkpoint = stored.checkpoint.clone();
        let result = self.source.poll(&mut checkpoint, sink).await;

        if checkpoint != stored.checkpoint {
            let next = Stored { site: stored.site.clone(), checkpoint };
            let registers = self.deps.gateway.registers().map_err(|error| error.to_string())?;
            let written = registers.write(&name, &next, CHECKPOINT_LIFETIME, WaitFor::Majority);
            written.await.map_err(|error| format!("cannot store the position: {error}"))?;
            *stored = next;
        }
        result
    }
}

impl<S: PolledSource> Behavior for Poller<S> {
    type Message = Poll;
    type Status = PollerStatus;

    fn start(&mut self, cx: &mut Context<Poll>) {
        cx.schedule(Duration::ZERO, Poll);
    }

    async fn handle(&mut self, _: Poll, cx: &mut Context<Poll>) -> Handled {
        let result = self.poll().await;

        let stats = self.deps.gateway.stats();
        let source = &self.deps.source;
        match &result {
            // Record a connection only once, because that clears the source's warnings, including
            // those about skipped records.
            Ok(_) if self.is_connected == Some(true) => {}
            Ok(_) => stats.record_connected(source),
            Err(error) => stats.record_disconnected(source, &format!("cannot read: {error}")),
        }
        for problem in lock(&self.problems).drain(..) {
            stats.record_error(source, &problem);
        }
        self.is_connected = Some(result.is_ok());
        if result.is_err() {
            // The source may have changed, and two readers could disagree on how it continues.
            self.renew_at = Instant::now();
        }

        let is_refused = self.is_refused.swap(false, Ordering::Relaxed);
        let retry_delay = if is_refused { ARCHIVE_RETRY_DELAY } else { RETRY_INTERVAL };
        // Even a long pause is interrupted to renew the claim.
        cx.schedule(result.unwrap_or(retry_delay).min(RENEWAL_INTERVAL), Poll);
        Ok(())
    }

    fn status(&self) -> PollerStatus {
        PollerStatus { is_reader: self.reading.is_some() }
    }
}
