//! The server side of the transport.
//!
//! A connection starts with mutual TLS and a hello, in which the peer states its node id, its
//! tenant and the lane. Until then it is *half-open*. The oldest half-open connections are evicted,
//! so that strangers cannot lock members out by holding connections.

use super::client::{Transport, TransportState};
use super::error::Error;
use super::frame::{self, Frame, RESPONSE_BIT};
use super::hello::{self, Caller, Hello};
use super::identity::{Identity, Principal};
use super::lane::Lane;
use super::limits::{
    ACCEPT_RETRY_DELAY, HELLO_TIMEOUT, KEEPALIVE_INTERVAL, LOG_INTERVAL, MAX_CONNECTIONS,
    MAX_FRAME_BYTES, MAX_HALF_OPEN, MAX_IN_FLIGHT, MAX_QUEUED, SERVER_IDLE_TIMEOUT,
};
use super::stream::{BoxStream, Listener};
use super::writer;
use crate::BoxFuture;
use crate::log_throttle::LogThrottle;
use crate::trace::{self, TraceContext};
use domain::{Text, lock};
use std::collections::{BTreeMap, VecDeque};
use std::pin::pin;
use std::sync::{Arc, Mutex};
use tokio::sync::{Semaphore, mpsc};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, sleep, timeout};
use tracing::{Instrument as _, Span, info_span};

/// A handler of requests from nodes and operators.
pub trait RequestHandler: Send + Sync + 'static {
    /// Returns the response to a request from an authenticated peer.
    fn handle_request<'a>(&'a self, caller: &'a Caller, request: Vec<u8>)
    -> BoxFuture<'a, Vec<u8>>;

    /// Returns whether the caller should keep waiting while a request is handled. Otherwise, it
    /// drops a silent connection, which cancels the requests that are stuck on it.
    fn needs_keepalives(&self, caller: &Caller, _request: &[u8]) -> bool {
        caller.lane == Lane::Control
    }

    /// Takes over a connection on [`Lane::Actors`]. By default it is closed.
    fn handle_stream(&self, _caller: Caller, _stream: BoxStream) {}
}

/// Connection counters since the server started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct ServerStats {
    pub accepted: u64,
    /// Connections that completed the hello exchange.
    pub established: u64,
    /// Connections whose handshake or hello failed or timed out.
    pub handshake_failed: u64,
    /// Hellos and requests that the authorizer rejected.
    pub unauthorized: u64,
    /// Half-open connections evicted to make room for newer ones.
    pub evicted: u64,
    /// Authenticated connections dropped at the connection limit.
    pub over_limit: u64,
    pub accept_errors: u64,
}

/// A running transport server. Dropping it closes all its connections.
#[derive(Debug)]
pub struct TransportServer {
    inner: Arc<Inner>,
    acceptor: Arc<Acceptor>,
    /// The accept loop, until a supervisor takes it over.
    task: AbortHandle,
}

/// The state of the accept loop. Established connections outlive a restart of the loop.
#[derive(derive_more::Debug)]
#[debug("Acceptor")]
struct Acceptor {
    listener: tokio::sync::Mutex<Box<dyn Listener>>,
    connections: Mutex<JoinSet<()>>,
}

impl Drop for TransportServer {
    fn drop(&mut self) {
        self.task.abort();
        lock(&self.acceptor.connections).abort_all();
    }
}

#[derive(derive_more::Debug)]
#[debug("Inner({:?})", self.stats)]
struct Inner {
    shared: Arc<TransportState>,
    handler: Arc<dyn RequestHandler>,
    stats: Mutex<ServerStats>,
    /// Throttles log messages about rejected certificates.
    certificate_log: LogThrottle,
    /// The free connection slots of each tenant.
    slots: Mutex<BTreeMap<Option<Text>, Arc<Semaphore>>>,
    /// Connections that are still in the handshake, oldest first.
    half_open: Mutex<VecDeque<ConnectionTask>>,
    /// The connection of each node and lane. A new one replaces the abandoned old one.
    nodes: Mutex<BTreeMap<LinkKey, ConnectionTask>>,
}

struct ConnectionTask {
    /// The connection's position in the order of acceptance.
    number: u64,
    handle: AbortHandle,
}

/// A node, a lane and a tenant.
type LinkKey = (Identity, Lane, Option<Text>);

impl TransportServer {
    /// Starts serving connections from `listener`.
    pub fn start(
        transport: &Transport,
        listener: Box<dyn Listener>,
        handler: Arc<dyn RequestHandler>,
    ) -> Self {
        let inner = Arc::new(Inner {
            shared: Arc::clone(transport.shared()),
            handler,
            stats: Mutex::default(),
            certificate_log: LogThrottle::new(LOG_INTERVAL),
            slots: Mutex::default(),
            half_open: Mutex::default(),
            nodes: Mutex::default(),
        });
        let acceptor =
            Arc::new(Acceptor { listener: listener.into(), connections: Mutex::default() });

        let task =
            platform::task::spawn(accept(Arc::clone(&inner), Arc::clone(&acceptor))).abort_handle();
        Self { inner, acceptor, task }
    }

    /// Ends the server's own accept loop, and returns one for the caller to run and restart. It
    /// must be dropped together with the server.
    pub fn take_accept_loop(&self) -> BoxFuture<'static, ()> {
        self.task.abort();
        Box::pin(accept(Arc::clone(&self.inner), Arc::clone(&self.acceptor)))
    }

    pub fn stats(&self) -> ServerStats {
        *lock(&self.inner.stats)
    }
}

async fn accept(inner: Arc<Inner>, acceptor: Arc<Acceptor>) {
    let mut listener = acceptor.listener.lock().await;
    loop {
        let Ok(stream) = listener.accept().await else {
            lock(&inner.stats).accept_errors += 1;
            sleep(ACCEPT_RETRY_DELAY).await;
            continue;
        };
        let number = {
            let mut stats = lock(&inner.stats);
            stats.accepted += 1;
            stats.accepted
        };

        let mut connections = lock(&acceptor.connections);
        // Release the tasks of connections that have ended.
        while connections.try_join_next().is_some() {}
        let mut half_open = lock(&inner.half_open);
        if half_open.len() >= MAX_HALF_OPEN
            && let Some(oldest) = half_open.pop_front()
        {
            oldest.handle.abort();
            lock(&inner.stats).evicted += 1;
        }

        let handle = connections.spawn(Arc::clone(&inner).connection(number, stream));
        half_open.push_back(ConnectionTask { number, handle });
    }
}

impl Inner {
    /// Authenticates a connection, and serves it until it ends.
    async fn connection(self: Arc<Self>, number: u64, stream: BoxStream) {
        let handshake = timeout(HELLO_TIMEOUT, self.handshake(stream)).await;
        let task = self.take_half_open(number);
        let (stream, caller) = match handshake.unwrap_or(Err(Error::Timeout)) {
            Ok(authenticated) => authenticated,
            Err(error) => return self.record_failed_handshake(&error),
        };
        let Some(task) = task else {
            // The connection was evicted just as its handshake completed.
            lock(&self.stats).handshake_failed += 1;
            return;
        };

        // `_slot` counts this connection toward its tenant's limit until the function returns.
        let all_free = || Arc::new(Semaphore::new(MAX_CONNECTIONS));
        let slots = lock(&self.slots).entry(caller.tenant.clone()).or_insert_with(all_free).clone();
        let Ok(_slot) = slots.try_acquire_owned() else {
            lock(&self.stats).over_limit += 1;
            return;
        };
        lock(&self.stats).established += 1;

        if caller.lane == Lane::Actors {
            return self.handler.handle_stream(caller, stream);
        }
        let key = (caller.identity.clone(), caller.lane, caller.tenant.clone());
        if matches!(caller.identity.principal, Principal::Node { .. })
            && let Some(previous) = lock(&self.nodes).insert(key.clone(), task)
        {
            previous.handle.abort();
        }

        self.serve_requests(stream, caller).await;

        // A newer connection may have taken the entry.
        let mut nodes = lock(&self.nodes);
        if nodes.get(&key).is_some_and(|task| task.number == number) {
            nodes.remove(&key);
        }
    }

    fn take_half_open(&self, number: u64) -> Option<ConnectionTask> {
        let mut half_open = lock(&self.half_open);
        let position = half_open.iter().position(|task| task.number == number)?;
        half_open.remove(position)
    }

    fn record_failed_handshake(&self, error: &Error) {
        if let Error::Refused(_) = error {
            lock(&self.stats).unauthorized += 1;
            return;
        }

        if error.is_certificate_error()
            && let Some(suppressed) = self.certificate_log.due()
        {
            tracing::warn!(%error, suppressed, "rejected connection");
        }
        lock(&self.stats).handshake_failed += 1;
    }

    async fn handshake(&self, stream: BoxStream) -> Result<(BoxStream, Caller), Error> {
        let credentials = self.shared.credentials();
        let (mut stream, identity, issued) = credentials.server_handshake(stream).await?;
        let Hello { node, lane, tenant, .. } = hello::receive(&mut stream).await?;
        let caller = Caller { identity, issued, node, lane, tenant };

        // A caller without a region is an operator.
        if caller.region().is_none() && !caller.lane.allows_operators() {
            return Err(Error::NotANode(caller.identity.to_string()));
        }
        let forbidden = caller.check_tenant().err();
        if let Some(reason) = forbidden.or_else(|| self.shared.rejection_reason(&caller)) {
            hello::reject(&mut stream, &reason).await?;
            return Err(Error::Refused(reason));
        }

        // The server's hello names no tenant.
        hello::send(&mut stream, lane, self.shared.node(), None).await?;
        Ok((stream, caller))
    }

    /// Serves requests concurrently and in any order until the connection ends.
    async fn serve_requests(&self, stream: BoxStream, caller: Caller) {
        let (mut read_half, write_half) = tokio::io::split(stream);
        let (frames, outgoing) = mpsc::channel(MAX_QUEUED);
        let mut tasks = JoinSet::new();
        // The writer holds each frame for this delay after its queueing time. That emulates the
        // latency between regions, and is normally zero.
        tasks.spawn(writer::run(write_half, outgoing, self.shared.delay(&caller)));

        let caller = Arc::new(caller);
        let in_flight = Arc::new(Semaphore::new(MAX_IN_FLIGHT));
        // Any error ends the connection, because the frame boundary is lost.
        loop {
            let read =
                timeout(SERVER_IDLE_TIMEOUT, frame::read(&mut read_half, MAX_FRAME_BYTES)).await;
            let Ok(Ok(Some(mut request))) = read else { return };
            let parent = request.take_trace();

            let Ok(permit) = Arc::clone(&in_flight).acquire_owned().await else { return };
            // A client must never send a response, and a closed queue means that writing failed.
            if request.number & RESPONSE_BIT != 0 || frames.is_closed() {
                return;
            }
            // The peer learns the reason when it reconnects.
            if self.shared.rejection_reason(&caller).is_some() {
                lock(&self.stats).unauthorized += 1;
                return;
            }

            while tasks.try_join_next().is_some() {}
            let handler = Arc::clone(&self.handler);
            let caller = Arc::clone(&caller);
            let frames = frames.clone();
            tasks.spawn(async move {
                respond(&*handler, &caller, request, parent, &frames, permit.semaphore()).await;
                drop(permit);
            });
        }
    }
}

/// Handles one request, and queues its response.
async fn respond(
    handler: &dyn RequestHandler,
    caller: &Caller,
    request: Frame,
    parent: Option<TraceContext>,
    frames: &mpsc::Sender<(Instant, Frame)>,
    in_flight: &Semaphore,
) {
    let span = parent.map_or_else(Span::none, |parent| parent.adopt(rpc_span(caller)));
    let needs_keepalives = handler.needs_keepalives(caller, &request.body);
    let response = handler.handle_request(caller, request.body).instrument(span);

    let body = if needs_keepalives {
        with_keepalives(response, frames, in_flight).await
    } else {
        response.await
    };

    // An oversized response is dropped, and the caller sees a timeout.
    if frame::check_body(&body, MAX_FRAME_BYTES).is_ok() {
        let frame = Frame { number: request.number | RESPONSE_BIT, body };
        let _ = frames.send((Instant::now(), frame)).await;
    }
}

/// Awaits a response, and meanwhile keeps the client from taking the connection for dead.
async fn with_keepalives(
    response: impl Future<Output = Vec<u8>>,
    frames: &mpsc::Sender<(Instant, Frame)>,
    in_flight: &Semaphore,
) -> Vec<u8> {
    let mut response = pin!(response);
    loop {
        if let Ok(body) = timeout(KEEPALIVE_INTERVAL, &mut response).await {
            return body;
        }
        // Hung requests could block a full connection forever, so let the client replace it.
        if in_flight.available_permits() > 0 {
            // The frames in a full queue are signs of life themselves.
            let _ = frames.try_send((Instant::now(), Frame::keepalive()));
        }
    }
}

fn rpc_span(Caller { identity, lane, .. }: &Caller) -> Span {
    info_span!(target: trace::TARGET, "rpc", otel.kind = "server", ?lane, caller = %identity)
}
