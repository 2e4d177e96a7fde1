//! The client side of the transport. Connections are opened on demand and reopened after failures.
//!
//! Each lane has its own connection, so that it cannot delay the others. A *link* is the queue and
//! the task for one address and lane. Its requests share the connection, and responses are matched
//! to them by number.

use super::error::Error;
use super::frame::{self, Frame, RESPONSE_BIT};
use super::hello::{self, Caller, PeerAuthorizer};
use super::identity::Identity;
use super::lane::Lane;
use super::limits::{
    CONNECT_TIMEOUT, IDLE_TIMEOUT, MAX_FRAME_BYTES, MAX_LINKS, MAX_QUEUED, MAX_RECONNECT_DELAY,
    MIN_RECONNECT_DELAY, SILENCE_TIMEOUT,
};
use super::stream::{BoxStream, Connector};
use super::tls::Credentials;
use super::writer;
use crate::BoxFuture;
use crate::trace::{self, TraceContext};
use domain::entropy::Rng;
use domain::{Text, lock};
use std::collections::BTreeMap;
use std::ops::Range;
use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, RwLock};
use std::time::{Duration, SystemTime};
use tokio::io::ReadHalf;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};
use tracing::info_span;

/// Artificial latency toward a region, for emulating several datacenters on one machine. Both sides
/// apply it, so a round trip takes twice as long.
pub trait RegionDelay: Send + Sync + 'static {
    /// Returns the one-way delay to a node in `region`.
    fn delay_to(&self, region: &str) -> Duration;
}

/// State shared by all connections of a node.
pub(super) struct TransportState {
    /// This node's id, or 0 for an operator or a node that has none yet.
    node: AtomicU64,
    credentials: RwLock<Arc<Credentials>>,
    connector: Arc<dyn Connector>,
    delay: Option<Arc<dyn RegionDelay>>,
    authorizer: OnceLock<Box<dyn PeerAuthorizer>>,
}

impl TransportState {
    pub(super) fn rejection_reason(&self, peer: &Caller) -> Option<String> {
        self.authorizer.get()?.rejection_reason(peer)
    }

    pub(super) fn credentials(&self) -> Arc<Credentials> {
        // Nothing panics while holding this lock.
        Arc::clone(&self.credentials.read().unwrap_or_else(PoisonError::into_inner))
    }

    pub(super) fn node(&self) -> u64 {
        self.node.load(Ordering::Relaxed)
    }

    pub(super) fn delay(&self, caller: &Caller) -> Duration {
        let delay = self.delay.as_ref().zip(caller.region());
        delay.map_or(Duration::ZERO, |(delay, region)| delay.delay_to(region))
    }
}

/// The RPC client of a node or operator. Dropping it closes its connections.
#[derive(derive_more::Debug)]
#[debug("Transport({:?})", self.shared.credentials().identity())]
pub struct Transport {
    shared: Arc<TransportState>,
    tenant: Option<Text>,
    links: Mutex<Links>,
}

struct Links {
    /// By address and lane.
    queues: BTreeMap<(String, Lane), LinkQueue>,
    tasks: JoinSet<()>,
    rng: Rng,
}

struct LinkQueue {
    requests: mpsc::Sender<QueuedRequest>,
    last_used: Instant,
}

struct QueuedRequest {
    body: Vec<u8>,
    /// The expected node id, or 0 for any.
    expected: u64,
    trace: Option<TraceContext>,
    reply_tx: oneshot::Sender<Result<Vec<u8>, Error>>,
}

impl Transport {
    /// Creates a client with these credentials. `seed` drives the reconnect jitter.
    pub fn new(
        credentials: Credentials,
        connector: Arc<dyn Connector>,
        delay: Option<Arc<dyn RegionDelay>>,
        seed: u64,
    ) -> Self {
        let tenant = credentials.identity().tenant.as_deref().map(Text::from);
        let shared = TransportState {
            node: AtomicU64::new(0),
            credentials: RwLock::new(Arc::new(credentials)),
            connector,
            delay,
            authorizer: OnceLock::new(),
        };
        Self::without_links(Arc::new(shared), tenant, seed)
    }

    fn without_links(shared: Arc<TransportState>, tenant: Option<Text>, seed: u64) -> Self {
        // `fabric` is only the label that separates this random stream from others with this seed.
        let links = Links {
            queues: BTreeMap::new(),
            tasks: JoinSet::new(),
            rng: Rng::fork(seed, "fabric"),
        };
        Self { shared, tenant, links: Mutex::new(links) }
    }

    /// Returns a client whose requests reach only this tenant. It has its own connections, so that
    /// one tenant's backlog cannot delay another's requests.
    pub fn for_tenant(&self, tenant: &str) -> Self {
        let seed = lock(&self.links).rng.next_u64();
        Self::without_links(Arc::clone(&self.shared), Some(tenant.into()), seed)
    }

    /// Returns the tenant that requests reach, unless that is the default one.
    pub fn tenant(&self) -> Option<&str> {
        self.tenant.as_deref()
    }

    fn link(&self, address: &str, lane: Lane) -> Link {
        Link {
            shared: Arc::clone(&self.shared),
            tenant: self.tenant.clone(),
            address: address.to_owned(),
            lane,
        }
    }

    /// Sets this node's id. Connections that announced another id are reopened.
    pub fn set_node_id(&self, id: u64) {
        if self.shared.node.swap(id, Ordering::Relaxed) != id {
            lock(&self.links).queues.clear();
        }
    }

    /// Sets the authorizer for both inbound and outbound peers. Only the first call has an effect.
    /// Without one, any valid certificate is accepted, which is how operators run.
    pub fn set_authorizer(&self, authorizer: Box<dyn PeerAuthorizer>) {
        let _ = self.shared.authorizer.set(authorizer);
    }

    /// Uses these credentials for new connections; existing ones stay.
    pub fn rotate(&self, credentials: Credentials) {
        let mut current = self.shared.credentials.write().unwrap_or_else(PoisonError::into_inner);
        *current = Arc::new(credentials);
    }

    pub fn identity(&self) -> Identity {
        self.shared.credentials().identity().clone()
    }

    /// Returns the validity period of the current certificate.
    pub fn validity(&self) -> Range<SystemTime> {
        self.shared.credentials().validity().clone()
    }

    /// Sends a request to node `expected` (0 for any) at `address` and returns the response. After
    /// a timeout or a connection error, the outcome is unknown.
    pub fn call<'a>(
        &'a self,
        address: &'a str,
        expected: u64,
        lane: Lane,
        body: Vec<u8>,
        within: Duration,
    ) -> BoxFuture<'a, Result<Vec<u8>, Error>> {
        Box::pin(async move {
            frame::check_body(&body, MAX_FRAME_BYTES)?;
            let queue = self.queue(address, lane)?;

            let span = trace::child_span(
                || info_span!(target: trace::TARGET, "rpc", otel.kind = "client", ?lane, address),
            );
            let trace = TraceContext::from_span(&span);

            let (reply_tx, reply_rx) = oneshot::channel();
            let exchange = async {
                let closed = || Error::NotConnected("this node is shutting down".into());
                let request = QueuedRequest { body, expected, trace, reply_tx };
                queue.send(request).await.map_err(|_| closed())?;
                reply_rx.await.map_err(|_| closed())?
            };
            let response = timeout(within, exchange).await.unwrap_or(Err(Error::Timeout));
            response.inspect_err(|error| trace::record_error(&span, error))
        })
    }

    /// Opens a connection on [`Lane::Actors`] to node `expected`, and returns its stream. The
    /// caller must end it once [`Self::rejection_reason`] returns a reason.
    pub fn open_stream<'a>(
        &'a self,
        address: &'a str,
        expected: u64,
    ) -> BoxFuture<'a, Result<(BoxStream, Caller), Error>> {
        Box::pin(async move {
            let link = self.link(address, Lane::Actors);
            let (stream, peer) =
                timeout(CONNECT_TIMEOUT, link.connect()).await.unwrap_or(Err(Error::Timeout))?;

            if peer.node != expected {
                return Err(Error::OtherNode { found: peer.node, expected });
            }
            if let Some(reason) = self.rejection_reason(&peer) {
                return Err(Error::PeerRejected(reason));
            }
            Ok((stream, peer))
        })
    }

    /// Returns the reason why the authorizer currently rejects `peer`, if it does.
    pub fn rejection_reason(&self, peer: &Caller) -> Option<String> {
        self.shared.rejection_reason(peer)
    }

    pub(super) const fn shared(&self) -> &Arc<TransportState> {
        &self.shared
    }

    /// Returns the request queue of a link, and starts the link's task on first use.
    fn queue(&self, address: &str, lane: Lane) -> Result<mpsc::Sender<QueuedRequest>, Error> {
        let mut links = lock(&self.links);
        let key = (address.to_owned(), lane);
        let now = Instant::now();
        if let Some(queue) = links.queues.get_mut(&key) {
            queue.last_used = now;
            return Ok(queue.requests.clone());
        }

        if links.queues.len() >= MAX_LINKS {
            // Drop idle links and with them their tasks, so stale addresses do not accumulate.
            links.queues.retain(|_, queue| now.duration_since(queue.last_used) < IDLE_TIMEOUT);
            while links.tasks.try_join_next().is_some() {}
        }
        if links.queues.len() >= MAX_LINKS {
            return Err(Error::Full(MAX_LINKS));
        }

        let (queue, requests) = mpsc::channel(MAX_QUEUED);
        let rng = Rng::new(links.rng.next_u64());
        links.tasks.spawn(self.link(address, lane).run(requests, rng));
        links.queues.insert(key, LinkQueue { requests: queue.clone(), last_used: now });
        Ok(queue)
    }
}

/// The connection task for one address and lane.
struct Link {
    shared: Arc<TransportState>,
    tenant: Option<Text>,
    address: String,
    lane: Lane,
}

impl Link {
    /// Connects whenever a request is waiting, and backs off after failures.
    async fn run(self, mut queue: mpsc::Receiver<QueuedRequest>, mut rng: Rng) {
        let mut backoff = MIN_RECONNECT_DELAY;
        while let Some(first) = queue.recv().await {
            // The caller has given up.
            if first.reply_tx.is_closed() {
                continue;
            }

            match timeout(CONNECT_TIMEOUT, self.connect()).await.unwrap_or(Err(Error::Timeout)) {
                Ok((stream, peer)) => {
                    backoff = MIN_RECONNECT_DELAY;
                    self.serve_connection(stream, &peer, first, &mut queue).await;
                }
                Err(error) => {
                    let reason = error.to_string();
                    let _ = first.reply_tx.send(Err(error));

                    let jitter = 0.5 + rng.unit() / 2.0;
                    let until = Instant::now() + backoff.mul_f64(jitter);
                    fail_until(&mut queue, until, &reason).await;
                    backoff = MAX_RECONNECT_DELAY.min(backoff * 2);
                }
            }
        }
    }

    /// Connects over TLS and exchanges hellos, in which each side states its node id.
    async fn connect(&self) -> Result<(BoxStream, Caller), Error> {
        let credentials = self.shared.credentials();
        let stream = self.shared.connector.connect(&self.address).await?;
        let (mut stream, identity, issued) = credentials.client_handshake(stream).await?;

        hello::send(&mut stream, self.lane, self.shared.node(), self.tenant.as_ref()).await?;
        let peer_hello = hello::receive(&mut stream).await?;
        let peer =
            Caller { identity, issued, node: peer_hello.node, lane: self.lane, tenant: None };
        Ok((stream, peer))
    }

    /// Sends requests until the connection ends, then fails the pending ones.
    async fn serve_connection(
        &self,
        stream: BoxStream,
        peer: &Caller,
        first: QueuedRequest,
        queue: &mut mpsc::Receiver<QueuedRequest>,
    ) {
        let (read_half, write_half) = tokio::io::split(stream);
        let pending = Arc::new(Mutex::new(PendingRequests::default()));
        let mut tasks = JoinSet::new();
        tasks.spawn(route_responses(read_half, Arc::clone(&pending)));
        let (frames, outgoing) = mpsc::channel(MAX_QUEUED);
        tasks.spawn(writer::run(write_half, outgoing, self.shared.delay(peer)));

        let mut next = Some(first);
        let mut number = 0;
        let mut last_sent = Instant::now();
        let mut liveness_check = pin!(sleep_until(last_sent + SILENCE_TIMEOUT));
        loop {
            if let Some(QueuedRequest { body, expected, trace, reply_tx }) = next.take() {
                if expected != 0 && expected != peer.node {
                    let _ = reply_tx.send(Err(Error::OtherNode { found: peer.node, expected }));
                    // The peer may have been replaced silently, so reconnect if the link is stale.
                    if last_sent.elapsed() > SILENCE_TIMEOUT {
                        break;
                    }
                } else if let Some(reason) = self.shared.rejection_reason(peer) {
                    let _ = reply_tx.send(Err(Error::PeerRejected(reason)));
                } else {
                    number += 1;
                    last_sent = Instant::now();
                    lock(&pending).insert(number, reply_tx);
                    let frame = Frame::request(number, body, trace, MAX_FRAME_BYTES);
                    if frames.send((last_sent, frame)).await.is_err() {
                        break;
                    }
                }
            }

            tokio::select! {
                // Check for a closed connection first, so that a busy queue cannot hide it.
                biased;
                _ = tasks.join_next() => break,
                () = &mut liveness_check => {
                    let now = Instant::now();
                    let deadline = lock(&pending).silence_deadline(now);
                    if deadline <= now || now.duration_since(last_sent) > IDLE_TIMEOUT {
                        break;
                    }
                    liveness_check.as_mut().reset(deadline);
                }
                request = queue.recv() => match request {
                    Some(request) => next = Some(request),
                    None => break,
                },
            }
        }

        lock(&pending).fail_all();
    }
}

/// Fails all requests until the reconnect backoff ends.
async fn fail_until(queue: &mut mpsc::Receiver<QueuedRequest>, until: Instant, reason: &str) {
    loop {
        tokio::select! {
            biased;
            () = sleep_until(until) => return,
            request = queue.recv() => match request {
                Some(request) => {
                    let _ = request.reply_tx.send(Err(Error::NotConnected(reason.into())));
                }
                None => return,
            },
        }
    }
}

/// The pending requests of one connection, by frame number.
#[derive(Default)]
struct PendingRequests {
    senders: BTreeMap<u64, oneshot::Sender<Result<Vec<u8>, Error>>>,
    /// The time since which requests have been pending without any response.
    silent_since: Option<Instant>,
}

impl PendingRequests {
    fn insert(&mut self, number: u64, reply_tx: oneshot::Sender<Result<Vec<u8>, Error>>) {
        self.silent_since.get_or_insert_with(Instant::now);
        self.senders.insert(number, reply_tx);
    }

    /// Removes a request. Any response ends the silence, even a keepalive, which matches no
    /// request.
    fn take(&mut self, number: u64) -> Option<oneshot::Sender<Result<Vec<u8>, Error>>> {
        let reply_tx = self.senders.remove(&number);
        self.silent_since = (!self.senders.is_empty()).then(Instant::now);
        reply_tx
    }

    /// Returns when the connection will count as dead, and drops abandoned requests.
    fn silence_deadline(&mut self, now: Instant) -> Instant {
        self.senders.retain(|_, reply_tx| !reply_tx.is_closed());
        self.silent_since.unwrap_or(now) + SILENCE_TIMEOUT
    }

    fn fail_all(&mut self) {
        for (_, reply_tx) in std::mem::take(&mut self.senders) {
            let _ = reply_tx.send(Err(Error::ConnectionEnded));
        }
    }
}

/// Routes responses until the connection ends or delivers a frame that is not a response.
async fn route_responses(mut read_half: ReadHalf<BoxStream>, pending: Arc<Mutex<PendingRequests>>) {
    while let Ok(Some(Frame { number, body })) = frame::read(&mut read_half, MAX_FRAME_BYTES).await
    {
        if number & RESPONSE_BIT == 0 {
            return;
        }
        // The caller may have given up.
        if let Some(reply_tx) = lock(&pending).take(number & !RESPONSE_BIT) {
            let _ = reply_tx.send(Ok(body));
        }
    }
}
