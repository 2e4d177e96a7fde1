//! The client side of the transport. Connections are opened on demand and reopened after failures.

use super::error::Error;
use super::frame::{self, ANSWER, Frame};
use super::hello::{self, Caller, Judge};
use super::identity::Identity;
use super::lane::Lane;
use super::limits::{
    CONNECT_TIME, FRAME_BYTES, IDLE, LINKS, QUEUED, REDIAL_FIRST, REDIAL_LAST, SILENCE,
};
use super::secured::Secured;
use super::tls::Credentials;
use super::transport::{BoxStream, Transport};
use super::writer;
use crate::BoxFuture;
use std::collections::BTreeMap;
use std::ops::Range;
use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, RwLock};
use std::time::{Duration, SystemTime};
use threat::entropy::Rng;
use threat::lock;
use tokio::io::ReadHalf;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};

/// Artificial latency toward a region, for emulating several datacenters on one machine. Both sides
/// apply it, so a round trip takes twice as long.
pub trait Delay: Send + Sync + 'static {
    /// Returns the one-way delay to a node in `region`.
    fn to(&self, region: &str) -> Duration;
}

/// State shared by all connections of a node.
pub(super) struct Shared {
    node: AtomicU64,
    credentials: RwLock<Arc<dyn Secured>>,
    transport: Arc<dyn Transport>,
    delay: Option<Arc<dyn Delay>>,
    judge: OnceLock<Box<dyn Judge>>,
}

impl Shared {
    pub(super) fn refuses(&self, other: &Caller) -> Option<String> {
        self.judge.get()?.refuses(other)
    }

    pub(super) fn credentials(&self) -> Arc<dyn Secured> {
        // Nothing panics while holding this lock.
        Arc::clone(&self.credentials.read().unwrap_or_else(PoisonError::into_inner))
    }

    pub(super) fn node(&self) -> u64 {
        self.node.load(Ordering::Relaxed)
    }

    pub(super) fn delay(&self, caller: &Caller) -> Duration {
        let delay = self.delay.as_ref().zip(caller.region());
        delay.map_or(Duration::ZERO, |(delay, region)| delay.to(region))
    }
}

/// The RPC client of a node or operator. Dropping it closes its connections.
pub struct Fabric {
    shared: Arc<Shared>,
    links: Mutex<Links>,
}

struct Links {
    /// The request queue of each link, with the time of its last use.
    queues: BTreeMap<(String, Lane), (mpsc::Sender<Asked>, Instant)>,
    tasks: JoinSet<()>,
    rng: Rng,
}

/// A queued request and the channel for its response.
struct Asked {
    body: Vec<u8>,
    /// The expected node id, or 0 for any.
    expected: u64,
    tell: oneshot::Sender<Result<Vec<u8>, Error>>,
}

impl Fabric {
    /// Creates a client with these credentials. `seed` drives the reconnect jitter.
    pub fn new(
        credentials: Credentials,
        transport: Arc<dyn Transport>,
        delay: Option<Arc<dyn Delay>>,
        seed: u64,
    ) -> Self {
        Self::of(Arc::new(credentials), transport, delay, seed)
    }

    /// Creates a client that authenticates without TLS, or not at all.
    #[cfg(any(test, feature = "sim"))]
    pub fn secured_by(
        secured: Arc<dyn Secured>,
        transport: Arc<dyn Transport>,
        delay: Option<Arc<dyn Delay>>,
        seed: u64,
    ) -> Self {
        Self::of(secured, transport, delay, seed)
    }

    fn of(
        secured: Arc<dyn Secured>,
        transport: Arc<dyn Transport>,
        delay: Option<Arc<dyn Delay>>,
        seed: u64,
    ) -> Self {
        let credentials = RwLock::new(secured);
        let (node, judge) = (AtomicU64::new(0), OnceLock::new());
        let shared = Shared { node, credentials, transport, delay, judge };
        let (queues, tasks) = (BTreeMap::new(), JoinSet::new());
        let links = Links { queues, tasks, rng: Rng::fork(seed, "fabric") };
        Self { shared: Arc::new(shared), links: Mutex::new(links) }
    }

    /// Sets this node's id. Connections that announced another id are reopened.
    pub fn is_node(&self, id: u64) {
        if self.shared.node.swap(id, Ordering::Relaxed) != id {
            let mut links = lock(&self.links);
            links.queues.clear();
        }
    }

    /// Sets the authorizer for both inbound and outbound peers. Only the first call has an effect.
    /// Without one, any valid certificate is accepted, which is how operators run.
    pub fn judged_by(&self, judge: Box<dyn Judge>) {
        let _ = self.shared.judge.set(judge);
    }

    /// Uses these credentials for new connections; existing ones stay.
    pub fn rotate(&self, credentials: Credentials) {
        let mut held = self.shared.credentials.write().unwrap_or_else(PoisonError::into_inner);
        *held = Arc::new(credentials);
    }

    /// Returns the local identity.
    pub fn identity(&self) -> Identity {
        self.shared.credentials().identity().clone()
    }

    /// Returns the validity period of the local certificate, or `None` if it does not expire.
    pub fn valid(&self) -> Option<Range<SystemTime>> {
        self.shared.credentials().valid().cloned()
    }

    /// Sends a request to node `expected` (0 for any) at `address` and returns the response.
    ///
    /// # Errors
    /// Returns any [`Error`]. After [`Error::Timeout`] or a connection error, the outcome is
    /// unknown.
    pub fn ask<'a>(
        &'a self,
        address: &'a str,
        expected: u64,
        lane: Lane,
        body: Vec<u8>,
        within: Duration,
    ) -> BoxFuture<'a, Result<Vec<u8>, Error>> {
        Box::pin(async move {
            frame::check_body(&body, FRAME_BYTES)?;
            let queue = self.queue(address, lane)?;
            let (tell, told) = oneshot::channel();
            let asking = async {
                let gone = || Error::NotConnected("this node is shutting down".into());
                queue.send(Asked { body, expected, tell }).await.map_err(|_| gone())?;
                told.await.map_err(|_| gone())?
            };
            timeout(within, asking).await.unwrap_or(Err(Error::Timeout))
        })
    }

    pub(super) const fn shared(&self) -> &Arc<Shared> {
        &self.shared
    }

    fn queue(&self, address: &str, lane: Lane) -> Result<mpsc::Sender<Asked>, Error> {
        let mut links = lock(&self.links);
        let (key, now) = ((address.to_owned(), lane), Instant::now());
        if let Some((queue, used)) = links.queues.get_mut(&key) {
            *used = now;
            return Ok(queue.clone());
        }
        if links.queues.len() >= LINKS {
            // Drop idle links, so that stale addresses do not accumulate. Their tasks end with
            // their queues.
            links.queues.retain(|_, (_, used)| now.duration_since(*used) < IDLE);
            while links.tasks.try_join_next().is_some() {}
        }
        if links.queues.len() >= LINKS {
            return Err(Error::Full(LINKS));
        }
        let (queue, asked) = mpsc::channel(QUEUED);
        let rng = Rng::new(links.rng.next_u64());
        let link = Link { shared: Arc::clone(&self.shared), address: key.0.clone(), lane };
        links.tasks.spawn(link.run(asked, rng));
        links.queues.insert(key, (queue.clone(), now));
        Ok(queue)
    }
}

impl std::fmt::Debug for Fabric {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Fabric").field(self.shared.credentials().identity()).finish()
    }
}

/// The connection task for one address and lane.
struct Link {
    shared: Arc<Shared>,
    address: String,
    lane: Lane,
}

impl Link {
    async fn run(self, mut queue: mpsc::Receiver<Asked>, mut rng: Rng) {
        let mut pause = REDIAL_FIRST;
        while let Some(first) = queue.recv().await {
            if first.tell.is_closed() {
                continue;
            }
            match timeout(CONNECT_TIME, self.connect()).await.unwrap_or(Err(Error::Timeout)) {
                Ok((stream, caller)) => {
                    pause = REDIAL_FIRST;
                    self.converse(stream, &caller, first, &mut queue).await;
                }
                Err(error) => {
                    let reason = error.to_string();
                    let _ = first.tell.send(Err(error));
                    let until = Instant::now() + pause.mul_f64(0.5 + rng.unit() / 2.0);
                    refuse(&mut queue, until, &reason).await;
                    pause = REDIAL_LAST.min(pause * 2);
                }
            }
        }
    }

    async fn connect(&self) -> Result<(BoxStream, Caller), Error> {
        let credentials = self.shared.credentials();
        let stream = self.shared.transport.connect(&self.address).await?;
        let (mut stream, identity) = credentials.dialled(stream).await?;
        hello::say(&mut stream, self.lane, self.shared.node()).await?;
        let said = hello::hear(&mut stream).await?;
        Ok((stream, Caller { identity, node: said.node, lane: self.lane }))
    }

    /// Sends requests and routes responses until the connection ends, then fails the pending
    /// requests.
    async fn converse(
        &self,
        stream: BoxStream,
        caller: &Caller,
        first: Asked,
        queue: &mut mpsc::Receiver<Asked>,
    ) {
        let (reading, writing) = tokio::io::split(stream);
        let waiting = Arc::new(Mutex::new(Waiting::default()));
        let mut tasks = JoinSet::new();
        tasks.spawn(hand_out(reading, Arc::clone(&waiting)));
        let (frames, outgoing) = mpsc::channel(QUEUED);
        tasks.spawn(writer::run(writing, outgoing, self.shared.delay(caller)));
        let (mut next, mut number, mut last) = (Some(first), 0, Instant::now());
        let mut look = pin!(sleep_until(last + SILENCE));
        loop {
            if let Some(Asked { body, expected, tell }) = next.take() {
                if expected != 0 && expected != caller.node {
                    let _ = tell.send(Err(Error::OtherNode { found: caller.node, expected }));
                    // The peer may have vanished silently and been replaced, so reconnect if the
                    // connection is stale.
                    if last.elapsed() > SILENCE {
                        break;
                    }
                } else if let Some(reason) = self.shared.refuses(caller) {
                    let _ = tell.send(Err(Error::NotBelieved(reason)));
                } else {
                    (number, last) = (number + 1, Instant::now());
                    lock(&waiting).put(number, tell);
                    if frames.send((last, Frame { number, body })).await.is_err() {
                        break;
                    }
                }
            }
            tokio::select! {
                // Check for a closed connection first, so that a busy queue cannot hide it.
                biased;
                _ = tasks.join_next() => break,
                () = &mut look => {
                    let now = Instant::now();
                    let silent = lock(&waiting).silent_at(now);
                    if silent <= now || now.duration_since(last) > IDLE {
                        break;
                    }
                    look.as_mut().reset(silent);
                }
                asked = queue.recv() => match asked {
                    Some(asked) => next = Some(asked),
                    None => break,
                },
            }
        }
        lock(&waiting).end();
    }
}

/// Fails all requests until the reconnect backoff ends.
async fn refuse(queue: &mut mpsc::Receiver<Asked>, until: Instant, reason: &str) {
    loop {
        tokio::select! {
            biased;
            () = sleep_until(until) => return,
            asked = queue.recv() => match asked {
                Some(asked) => drop(asked.tell.send(Err(Error::NotConnected(reason.into())))),
                None => return,
            },
        }
    }
}

/// The pending requests of one connection, by frame number.
#[derive(Default)]
struct Waiting {
    tells: BTreeMap<u64, oneshot::Sender<Result<Vec<u8>, Error>>>,
    /// The time since which requests have been pending without any response.
    silent: Option<Instant>,
}

impl Waiting {
    fn put(&mut self, number: u64, tell: oneshot::Sender<Result<Vec<u8>, Error>>) {
        self.silent.get_or_insert_with(Instant::now);
        self.tells.insert(number, tell);
    }

    fn take(&mut self, number: u64) -> Option<oneshot::Sender<Result<Vec<u8>, Error>>> {
        let tell = self.tells.remove(&number);
        self.silent = (!self.tells.is_empty()).then(Instant::now);
        tell
    }

    /// Returns the earliest time at which the connection counts as dead, and drops abandoned
    /// requests.
    fn silent_at(&mut self, now: Instant) -> Instant {
        self.tells.retain(|_, tell| !tell.is_closed());
        self.silent.unwrap_or(now) + SILENCE
    }

    fn end(&mut self) {
        for (_, tell) in std::mem::take(&mut self.tells) {
            let _ = tell.send(Err(Error::NotConnected(super::ENDED.into())));
        }
    }
}

/// Routes responses until the connection ends or delivers a frame that is not a response.
async fn hand_out(mut reading: ReadHalf<BoxStream>, waiting: Arc<Mutex<Waiting>>) {
    while let Ok(Some(Frame { number, body })) = frame::read(&mut reading, FRAME_BYTES).await {
        if number & ANSWER == 0 {
            return;
        }
        // The caller may have given up.
        if let Some(tell) = lock(&waiting).take(number & !ANSWER) {
            let _ = tell.send(Ok(body));
        }
    }
}
