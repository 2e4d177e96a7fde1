//! Receives syslog over TCP (RFC 6587), TLS (RFC 5425) and UDP (RFC 5426).
//!
//! Syslog has no acknowledgements. Each listener therefore has one short queue and stops reading
//! while it is full, so that backpressure leaves unsent records with the senders.
//!
//! Connections put *chunks* of whole messages into that queue, and the actor joins them into
//! batches. Each batch is analyzed at a position, by which a retry is recognized.

mod datagrams;
mod framing;

use crate::config_error::InputConfigError;
use crate::gateway::{
    DRAIN_TIMEOUT, DrainGuard, Gateway, IngestPosition, PushRequest, QueuedRecords,
};
use crate::senders::{check_senders, parse_network};
use crate::totals::with_totals;
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::{CreditedRef, Inbox};
use actors::service::Service;
use actors::supervise::member_names;
use cluster::tcp::PeerListener;
use cluster::transport::BoxStream;
use datapath::protocol::message::Durability;
use datapath::receiver::accounting::RejectReason;
use domain::MemoryBudget;
use framing::SyslogFramer;
use host::timezone::Timezone;
use host::{files, web};
use pipeline::supervision_tree::group;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

/// Connections per listener with the default memory budget, and with any. Further ones wait.
const DEFAULT_CONNECTIONS: usize = 24_000;
const MIN_CONNECTIONS: usize = 4_096;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The read size. With the queue length below, at most 16 MiB is buffered.
const CHUNK_BYTES: usize = 64 << 10;
/// The read size of a quiet connection, of which there are thousands.
const QUIET_CHUNK_BYTES: usize = 2 << 10;
const MAX_QUEUED_CHUNKS: usize = 256;

const BATCH_BYTES: usize = 1 << 20;

const RETRY_DELAY: Duration = Duration::from_secs(1);

/// The silence after which a stopping node assumes that no message is in flight: a round trip
/// between continents.
const LINGER_TIMEOUT: Duration = Duration::from_millis(300);

/// The transport of a syslog listener.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SyslogProtocol {
    #[default]
    Tcp,
    Udp,
}

/// A `[[syslog]]` entry of a node's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyslogConfig {
    /// An address and a port, such as `0.0.0.0:6514`.
    pub listen: String,
    /// `tcp`, the default, or `udp`.
    #[serde(default)]
    pub protocol: SyslogProtocol,
    /// The addresses or networks that may send, such as `192.0.2.0/24`. Required for UDP.
    #[serde(default)]
    pub senders: Vec<String>,
    /// Whether responses may act on these records without approval. Defaults to false, unless
    /// `clients` is set.
    pub trusted: Option<bool>,
    /// The server's certificate chain in PEM, leaf first. TLS is off without it.
    pub certificate: Option<PathBuf>,
    /// The certificate's private key in PEM.
    pub key: Option<PathBuf>,
    /// CA certificates in PEM. If set, clients must present a certificate issued by one.
    pub clients: Option<PathBuf>,
    /// The time zone of timestamps that have none; UTC by default.
    #[serde(default)]
    pub timezone: Timezone,
    /// Other time zones for some senders, by address or network. The narrowest network applies.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub timezones: BTreeMap<String, Timezone>,
    /// The site of the logs. By default, the site of this node's region.
    pub site: Option<String>,
}

/// The position of a zone in `timezones`, or `None` for the listener's own.
type ZoneIndex = Option<usize>;

/// Whole messages whose times are in one zone.
type Chunk = (ZoneIndex, QueuedRecords);

impl SyslogConfig {
    /// Validates the settings without opening files or sockets.
    pub fn check(&self) -> Result<(), InputConfigError> {
        if self.listen.parse::<std::net::SocketAddr>().is_err() {
            return Err(InputConfigError::ListenAddress { address: self.listen.clone() });
        }

        match self.protocol {
            SyslogProtocol::Udp if self.certificate.is_some() => {
                return Err(InputConfigError::TlsWithUdp);
            }
            SyslogProtocol::Tcp if self.senders.is_empty() => {}
            SyslogProtocol::Tcp | SyslogProtocol::Udp => check_senders(&self.senders)?,
        }

        if !self.timezones.is_empty() {
            check_senders(&Vec::from_iter(self.timezones.keys().cloned()))?;
        }

        match (&self.certificate, &self.key, &self.clients) {
            (Some(_), Some(_), _) | (None, None, None) => Ok(()),
            (None, None, Some(_)) => Err(InputConfigError::ClientsWithoutTls),
            _ => Err(InputConfigError::IncompleteIdentity),
        }
    }

    /// Returns whether senders are authenticated, or declared as trusted. Addresses in `senders`
    /// can be forged or shared, so they do not suffice.
    pub fn is_trusted(&self) -> bool {
        self.trusted.unwrap_or(self.clients.is_some())
    }

    fn admits(&self, sender: IpAddr) -> bool {
        let mut networks = self.senders.iter().filter_map(|network| parse_network(network));
        self.senders.is_empty() || networks.any(|network| network.contains(&sender.to_canonical()))
    }

    /// Returns the zone of a sender's times.
    fn zone_of(&self, sender: IpAddr) -> ZoneIndex {
        let networks = self.timezones.keys().map(|network| parse_network(network)).enumerate();
        let networks = networks.filter_map(|(index, network)| Some((index, network?)));
        let matching = networks.filter(|(_, network)| network.contains(&sender.to_canonical()));
        matching.max_by_key(|(_, network)| network.prefix_len()).map(|(index, _)| index)
    }

    fn zone(&self, index: ZoneIndex) -> &Timezone {
        index.and_then(|index| self.timezones.values().nth(index)).unwrap_or(&self.timezone)
    }

    /// Returns the listener's name. TCP and UDP may share a port.
    fn name(&self) -> String {
        match self.protocol {
            SyslogProtocol::Tcp => self.listen.clone(),
            SyslogProtocol::Udp => format!("udp:{}", self.listen),
        }
    }

    fn tls(&self) -> Result<Option<TlsAcceptor>, files::Error> {
        let (Some(certificate), Some(key)) = (&self.certificate, &self.key) else {
            return Ok(None);
        };
        // Devices often support only older TLS versions.
        let versions = rustls::ALL_VERSIONS;
        let config = web::server_config(certificate, key, self.clients.as_deref(), versions)?;
        Ok(Some(TlsAcceptor::from(Arc::new(config))))
    }
}

/// The counters shown as the actor's state.
#[derive(Debug, Default, Serialize)]
struct SyslogCounters {
    connections: AtomicU64,
    events: AtomicU64,
    set_aside: AtomicU64,
    too_long: AtomicU64,
}

/// The service that ingests syslog.
pub struct SyslogIngest {
    pub gateway: Arc<Gateway>,
    pub listeners: Vec<SyslogConfig>,
    pub memory: MemoryBudget,
}

impl SyslogIngest {
    /// Returns the supervisor of one actor per listener.
    pub fn service(self) -> Service {
        let names = member_names("source", self.listeners.iter().map(SyslogConfig::name));
        let max_connections = self.memory.scale_up(DEFAULT_CONNECTIONS).max(MIN_CONNECTIONS);
        let mut sources = Vec::new();
        let mut counters = Vec::new();

        for (name, settings) in names.into_iter().zip(self.listeners) {
            let inbox = Inbox::new();
            let listener = Arc::new(Listener::new(
                settings,
                Arc::clone(&self.gateway),
                &inbox,
                max_connections,
            ));
            counters.push(Arc::clone(&listener.counts));
            let source = SyslogSource { listener, connections: Arc::default() };
            sources.push(Service::actor(name, &inbox, move |_| source.clone()));
        }
        with_totals(group("syslog", sources), counters)
    }
}

enum SyslogMessage {
    /// Opens the socket.
    Bind,
    /// Analyzes the next batch of queued records.
    Received,
}

/// The actor of one listener.
#[derive(Clone)]
struct SyslogSource {
    listener: Arc<Listener>,
    /// The open connections. They hold unread records, so they survive a restart of the actor.
    connections: Arc<Mutex<JoinSet<()>>>,
}

impl Behavior for SyslogSource {
    type Message = SyslogMessage;
    type Status = Arc<SyslogCounters>;

    fn start(&mut self, cx: &mut Context<SyslogMessage>) {
        cx.schedule(Duration::ZERO, SyslogMessage::Bind);
        // The previous incarnation may have left a backlog.
        cx.run(async { SyslogMessage::Received });
    }

    async fn handle(&mut self, message: SyslogMessage, cx: &mut Context<SyslogMessage>) -> Handled {
        let Self { listener, connections } = &*self;
        match message {
            SyslogMessage::Bind if listener.settings.protocol == SyslogProtocol::Udp => {
                cx.spawn(Arc::clone(listener).receive_datagrams());
            }
            SyslogMessage::Bind => match listener.bind().await {
                Ok((socket, tls)) => {
                    cx.spawn(Arc::clone(listener).listen(socket, tls, Arc::clone(connections)));
                }
                Err(error) => {
                    let error = format!("cannot listen: {error}");
                    listener.gateway.stats().record_disconnected(&listener.source, &error);
                    cx.schedule(RETRY_DELAY, SyslogMessage::Bind);
                }
            },
            SyslogMessage::Received => {
                if listener.analyze_batch().await {
                    // Records remain, so ask for another turn. A full mailbox already holds one.
                    let _full = listener.mailbox.try_send(SyslogMessage::Received);
                }
            }
        }
        Ok(())
    }

    fn status(&self) -> Arc<SyslogCounters> {
        Arc::clone(&self.listener.counts)
    }
}

/// The records that were received but not yet analyzed. Senders cannot repeat them, so they survive
/// a restart of the actor.
struct Backlog {
    chunks: mpsc::Receiver<Chunk>,
    /// The batches that were taken from the queue. Only the first may be sent at `position` again.
    batches: BTreeMap<ZoneIndex, QueuedRecords>,
    position: IngestPosition,
}

/// Joins the oldest queued chunks into one batch for each zone.
fn take_batches(chunks: &mut mpsc::Receiver<Chunk>) -> BTreeMap<ZoneIndex, QueuedRecords> {
    let mut batches = BTreeMap::<_, QueuedRecords>::new();
    let mut bytes = 0;
    while bytes < BATCH_BYTES
        && let Ok((zone, chunk)) = chunks.try_recv()
    {
        bytes += chunk.records.len();
        match batches.get_mut(&zone) {
            Some(batch) => batch.records.extend(chunk.records),
            None => _ = batches.insert(zone, chunk),
        }
    }
    batches
}

struct Listener {
    /// The source name in metrics and warnings.
    source: String,
    settings: SyslogConfig,
    gateway: Arc<Gateway>,
    counts: Arc<SyslogCounters>,
    queue: mpsc::Sender<Chunk>,
    backlog: Mutex<Backlog>,
    mailbox: CreditedRef<SyslogMessage>,
    permits: Arc<Semaphore>,
    max_connections: usize,
}

impl Listener {
    fn new(
        settings: SyslogConfig,
        gateway: Arc<Gateway>,
        inbox: &Inbox<SyslogMessage>,
        max_connections: usize,
    ) -> Self {
        let (queue, chunks) = mpsc::channel(MAX_QUEUED_CHUNKS);
        let position = IngestPosition::new("syslog");
        Self {
            source: format!("syslog:{}", settings.name()),
            settings,
            gateway,
            counts: Arc::default(),
            queue,
            backlog: Mutex::new(Backlog { chunks, batches: BTreeMap::new(), position }),
            // One message is being handled, and the other covers whatever arrives meanwhile.
            mailbox: inbox.credited(2),
            permits: Arc::new(Semaphore::new(max_connections)),
            max_connections,
        }
    }

    /// Tries to analyze the oldest queued records. Returns whether any remain.
    async fn analyze_batch(&self) -> bool {
        let source = &*self.source;
        let Backlog { chunks, batches, position } = &mut *self.backlog.lock().await;
        if batches.is_empty() {
            *batches = take_batches(chunks);
        }
        let Some((zone, QueuedRecords { records, .. })) = batches.first_key_value() else {
            return false;
        };

        let request = PushRequest {
            source,
            site: self.settings.site.as_deref(),
            records,
            timezone: self.settings.zone(*zone),
            is_live: true,
            is_trusted: self.settings.is_trusted(),
            can_retry: false,
            durability: Durability::Local,
            wants_scores: false,
        };
        match self.gateway.append(request, position, &mut |_, _| ()).await {
            Ok(outcome) => {
                self.counts.events.fetch_add(outcome.counts.events, Relaxed);
                self.counts.set_aside.fetch_add(outcome.counts.quarantined, Relaxed);
                batches.pop_first();
                *position = outcome.end;
                !batches.is_empty() || !chunks.is_empty()
            }
            Err(error) => {
                tracing::warn!(source, %error, "ingest delayed");
                sleep(RETRY_DELAY).await;
                true
            }
        }
    }

    fn report(&self, error: &str) {
        self.gateway.stats().record_error(&self.source, error);
    }

    async fn bind(&self) -> Result<(PeerListener, Option<TlsAcceptor>), String> {
        let socket =
            PeerListener::bind(&self.settings.listen).await.map_err(|error| error.to_string())?;
        Ok((socket, self.settings.tls().map_err(|error| error.to_string())?))
    }

    async fn listen(
        self: Arc<Self>,
        mut socket: PeerListener,
        tls: Option<TlsAcceptor>,
        open: Arc<Mutex<JoinSet<()>>>,
    ) {
        self.gateway.stats().record_connected(&self.source);
        tracing::info!(target: "logs", address = self.settings.listen, "listening for syslog");

        let mut drain = self.gateway.drain_guard();
        let mut open = open.lock().await;
        while let Some(Some((stream, zone, permit))) =
            drain.unless_draining(self.accept(&mut socket)).await
        {
            // Discard the results of the connections that have ended.
            while open.try_join_next().is_some() {}

            self.counts.connections.fetch_add(1, Relaxed);
            let listener = Arc::clone(&self);
            let tls = tls.clone();
            let drain = drain.clone();
            open.spawn(async move {
                listener.serve(stream, zone, tls, drain).await;
                drop(permit);
            });
        }
    }

    /// Waits for a free place and the next connection.
    async fn accept(
        &self,
        socket: &mut PeerListener,
    ) -> Option<(BoxStream, ZoneIndex, OwnedSemaphorePermit)> {
        if self.permits.available_permits() == 0 {
            let limit = self.max_connections;
            self.report(&format!("connection limit of {limit} reached; raise `memory_mb`"));
        }
        // The semaphore is never closed.
        let permit = Arc::clone(&self.permits).acquire_owned().await.ok()?;

        loop {
            match socket.accept_from().await {
                Ok((stream, peer)) if self.settings.admits(peer.ip()) => {
                    return Some((stream, self.settings.zone_of(peer.ip()), permit));
                }
                Ok((_, peer)) => {
                    self.report(&format!("refused {}, which is not in `senders`", peer.ip()));
                }
                Err(error) => {
                    self.report(&format!("cannot accept a connection: {error}"));
                    sleep(RETRY_DELAY).await;
                }
            }
        }
    }

    async fn serve(
        &self,
        stream: BoxStream,
        zone: ZoneIndex,
        tls: Option<TlsAcceptor>,
        mut drain: DrainGuard,
    ) {
        let Some(tls) = tls else { return self.read(stream, zone, drain).await };
        match drain.unless_draining(timeout(HANDSHAKE_TIMEOUT, tls.accept(stream))).await {
            Some(Ok(Ok(stream))) => self.read(stream, zone, drain).await,
            Some(Ok(Err(error))) if error.kind() == ErrorKind::InvalidData => {
                self.report(&format!("TLS handshake failed: {error}"))
            }
            // A load balancer's health check connects and sends nothing.
            _ => {}
        }
    }

    /// Queues the messages of a connection until it ends or the node stops.
    async fn read(
        &self,
        mut stream: impl AsyncRead + AsyncWrite + Unpin,
        zone: ZoneIndex,
        mut drain: DrainGuard,
    ) {
        let mut framing = SyslogFramer::default();
        let mut chunk = vec![0; QUIET_CHUNK_BYTES];

        loop {
            match drain.unless_draining(stream.read(&mut chunk)).await {
                Some(Ok(read @ 1..)) => {
                    self.enqueue_chunk(zone, &mut framing, &chunk[..read]).await;
                    let size =
                        if read < QUIET_CHUNK_BYTES { QUIET_CHUNK_BYTES } else { CHUNK_BYTES };
                    if size != chunk.len() {
                        chunk = vec![0; size];
                    }
                }
                // A reset ends the stream like a close; the data received is still analyzed.
                Some(Ok(0) | Err(_)) => break,
                None => {
                    self.linger(&mut stream, zone, &mut framing, &mut chunk).await;
                    break;
                }
            }
        }

        match framing.end() {
            Some(records) => self.enqueue_records(zone, records).await,
            None => {
                let example = "a syslog message is shorter than its declared length";
                self.gateway.stats().reject(&self.source, RejectReason::Truncated, 1, example);
            }
        }
    }

    /// Closes the node's half of a connection, which makes a syslog daemon keep its further
    /// messages, and queues those that are already on their way.
    async fn linger(
        &self,
        stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
        zone: ZoneIndex,
        framing: &mut SyslogFramer,
        chunk: &mut [u8],
    ) {
        let _closed = timeout(LINGER_TIMEOUT, stream.shutdown()).await;
        let read_until_quiet = async {
            while let Ok(Ok(read @ 1..)) = timeout(LINGER_TIMEOUT, stream.read(chunk)).await {
                self.enqueue_chunk(zone, framing, &chunk[..read]).await;
            }
        };

        // The other half of the time is for analyzing the queue.
        if timeout(DRAIN_TIMEOUT / 2, read_until_quiet).await.is_err() {
            let source = &self.source;
            tracing::warn!(source, "closing a busy syslog connection; messages may be lost");
        }
    }

    /// Queues the messages that `chunk` completes.
    async fn enqueue_chunk(&self, zone: ZoneIndex, framing: &mut SyslogFramer, chunk: &[u8]) {
        let records = framing.push(chunk);

        let too_long = framing.take_oversized();
        self.counts.too_long.fetch_add(too_long, Relaxed);
        let example = "a syslog message exceeds 64 KiB";
        self.gateway.stats().reject(&self.source, RejectReason::Oversized, too_long, example);

        self.enqueue_records(zone, records).await;
    }

    /// Waits for room in the queue, adds `records` to it, and wakes the actor.
    async fn enqueue_records(&self, zone: ZoneIndex, records: Vec<u8>) {
        if records.is_empty() {
            return;
        }
        let guard = self.gateway.queue_guard();
        // The queue cannot close, because `self` owns the receiver.
        let _closed = self.queue.send((zone, QueuedRecords { records, _guard: guard })).await;
        let _full = self.mailbox.try_send(SyslogMessage::Received);
    }
}
