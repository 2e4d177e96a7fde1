//! Receives syslog over TCP (RFC 6587) and TLS (RFC 5425) from devices and relays.
//!
//! Syslog has no acknowledgements. Each listener therefore has one short queue and stops reading
//! while it is full, so that backpressure leaves unsent records with the senders.

mod framing;

use crate::gateway::{Gateway, IngestPosition, PushRequest};
use actors::service::{Service, observe_state};
use cluster::tcp::PeerListener;
use cluster::transport::{BoxStream, Listener as _};
use datapath::accounting::RejectReason;
use datapath::message::Durability;
use framing::SyslogFramer;
use host::timezone::Timezone;
use host::{files, web};
use serde::{Deserialize, Serialize};
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt as _};
use tokio::sync::{Semaphore, mpsc};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

/// Connections per listener: the devices of a large site. Further ones wait.
const MAX_CONNECTIONS: usize = 4_096;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The read size. With the queue length below, at most 16 MiB is buffered.
const CHUNK_BYTES: usize = 64 << 10;
const MAX_QUEUED_CHUNKS: usize = 256;

const BATCH_BYTES: usize = 1 << 20;

const RETRY_DELAY: Duration = Duration::from_secs(1);

/// A `[[syslog]]` entry of a node's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyslogConfig {
    /// An address and a port, such as `0.0.0.0:6514`.
    pub listen: String,
    /// The server's certificate chain in PEM, leaf first. TLS is off without it.
    pub certificate: Option<PathBuf>,
    /// The certificate's private key in PEM.
    pub key: Option<PathBuf>,
    /// CA certificates in PEM. If set, clients must present a certificate issued by one.
    pub clients: Option<PathBuf>,
    /// The time zone of timestamps that have none; UTC by default.
    #[serde(default)]
    pub timezone: Timezone,
}

impl SyslogConfig {
    /// Validates the settings without opening files or sockets.
    pub fn check(&self) -> Result<(), String> {
        if self.listen.parse::<std::net::SocketAddr>().is_err() {
            return Err(format!("invalid listen address {:?}: expected IP:PORT", self.listen));
        }
        match (&self.certificate, &self.key, &self.clients) {
            (Some(_), Some(_), _) | (None, None, None) => Ok(()),
            (None, None, Some(_)) => Err("`clients` requires `certificate` and `key`".into()),
            _ => Err("`certificate` and `key` must be set together".into()),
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
}

impl SyslogIngest {
    /// Returns a service that listens for the life of the node.
    pub fn service(self) -> Service {
        let (all, counts) = (Arc::new(self), Arc::<SyslogCounters>::default());
        let published = Arc::clone(&counts);
        let service = Service::new("syslog", move |_| {
            let (all, counts) = (Arc::clone(&all), Arc::clone(&counts));
            Box::pin(async move {
                let mut tasks = JoinSet::new();
                for settings in all.listeners.clone() {
                    let (queue, records) = mpsc::channel(MAX_QUEUED_CHUNKS);
                    let listener = Arc::new(Listener {
                        source: format!("syslog:{}", settings.listen),
                        settings,
                        gateway: Arc::clone(&all.gateway),
                        counts: Arc::clone(&counts),
                        queue,
                    });
                    tasks.spawn(Arc::clone(&listener).listen());
                    tasks.spawn(listener.analyze(records));
                }
                // The tasks end only by panicking. The supervisor then restarts all listeners.
                match tasks.join_next().await {
                    Some(ended) => Ok(ended?),
                    None => std::future::pending().await,
                }
            })
        });
        service.with_observer(observe_state(move || Arc::clone(&published)))
    }
}

struct Listener {
    /// The source name in metrics and warnings.
    source: String,
    settings: SyslogConfig,
    gateway: Arc<Gateway>,
    counts: Arc<SyslogCounters>,
    queue: mpsc::Sender<Vec<u8>>,
}

impl Listener {
    /// Analyzes the queued records in the order of their arrival.
    async fn analyze(self: Arc<Self>, mut queue: mpsc::Receiver<Vec<u8>>) {
        let (source, timezone) = (&*self.source, &self.settings.timezone);
        let mut position = IngestPosition::new("syslog");
        while let Some(mut batch) = queue.recv().await {
            while batch.len() < BATCH_BYTES
                && let Ok(more) = queue.try_recv()
            {
                batch.extend(more);
            }
            let request =
                PushRequest { source, records: &batch, timezone, durability: Durability::Local };
            let outcome = loop {
                match self.gateway.append(request, &position, &mut |_, _| ()).await {
                    Ok(outcome) => break outcome,
                    Err(error) => tracing::warn!(source, %error, "ingest delayed"),
                }
                sleep(RETRY_DELAY).await;
            };
            self.counts.events.fetch_add(outcome.counts.events, Relaxed);
            self.counts.set_aside.fetch_add(outcome.counts.quarantined, Relaxed);
            position = outcome.end;
        }
    }

    fn report(&self, error: &str) {
        self.gateway.stats().record_error(&self.source, error);
    }

    async fn listen(self: Arc<Self>) {
        let (mut socket, tls) = loop {
            let socket =
                PeerListener::bind(&self.settings.listen).await.map_err(|error| error.to_string());
            let tls = self.settings.tls().map_err(|error| error.to_string());
            match socket.and_then(|socket| Ok((socket, tls?))) {
                Ok(ready) => break ready,
                Err(error) => self.report(&format!("cannot listen: {error}")),
            }
            sleep(RETRY_DELAY).await;
        };
        self.gateway.stats().clear_error(&self.source);
        tracing::info!(target: "logs", address = self.settings.listen, "listening for syslog");
        let (permits, mut open) = (Arc::new(Semaphore::new(MAX_CONNECTIONS)), JoinSet::new());
        loop {
            while open.try_join_next().is_some() {}
            if permits.available_permits() == 0 {
                self.report(&format!("connection limit of {MAX_CONNECTIONS} reached"));
            }
            // The semaphore is never closed.
            let Ok(permit) = Arc::clone(&permits).acquire_owned().await else { return };
            let stream = match socket.accept().await {
                Ok(stream) => stream,
                Err(error) => {
                    self.report(&format!("cannot accept a connection: {error}"));
                    sleep(RETRY_DELAY).await;
                    continue;
                }
            };
            self.counts.connections.fetch_add(1, Relaxed);
            let (listener, tls) = (Arc::clone(&self), tls.clone());
            open.spawn(async move {
                listener.serve(stream, tls).await;
                drop(permit);
            });
        }
    }

    async fn serve(&self, stream: BoxStream, tls: Option<TlsAcceptor>) {
        let Some(tls) = tls else { return self.read(stream).await };
        match timeout(HANDSHAKE_TIMEOUT, tls.accept(stream)).await {
            Ok(Ok(stream)) => self.read(stream).await,
            Ok(Err(error)) if error.kind() == ErrorKind::InvalidData => {
                self.report(&format!("TLS handshake failed: {error}"))
            }
            // A load balancer's health check connects and sends nothing.
            _ => {}
        }
    }

    /// Queues the messages of a connection until it ends.
    async fn read(&self, mut stream: impl AsyncRead + Unpin) {
        let (mut framing, mut chunk) = (SyslogFramer::default(), vec![0; CHUNK_BYTES]);
        let (stats, source) = (self.gateway.stats(), &self.source);
        loop {
            // A reset ends the stream like a close; the data received is still analyzed.
            let read = stream.read(&mut chunk).await.unwrap_or(0);
            let records = match read {
                0 => framing.end().unwrap_or_else(|| {
                    let example = "a syslog message is shorter than its declared length";
                    stats.reject(source, RejectReason::Truncated, 1, example);
                    Vec::new()
                }),
                _ => framing.push(&chunk[..read]),
            };
            let too_long = framing.take_oversized();
            self.counts.too_long.fetch_add(too_long, Relaxed);
            let example = "a syslog message exceeds 64 KiB";
            stats.reject(source, RejectReason::Oversized, too_long, example);
            if !records.is_empty() && self.queue.send(records).await.is_err() || read == 0 {
                return;
            }
        }
    }
}
