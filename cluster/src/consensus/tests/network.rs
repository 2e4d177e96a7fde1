//! An in-process Raft network with delay, loss and partitions.

use crate::consensus::{
    NodeId, RaftHandler, RaftPeer, RaftTransport, RaftTransportError, ResponseFuture,
};
use domain::entropy::Rng;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::{sleep, timeout};

#[derive(Debug)]
struct Inner {
    nodes: BTreeMap<NodeId, RaftHandler>,
    /// Directed `(from, to)` pairs that drop all messages.
    cut: BTreeSet<(NodeId, NodeId)>,
    loss: f64,
    latency: Duration,
    delay: Duration,
    rng: Rng,
}

/// The network between all Raft nodes of a process.
#[derive(Clone, Debug)]
pub struct MemoryNet(Arc<Mutex<Inner>>);

impl MemoryNet {
    /// Creates an empty network without delay or loss.
    pub fn new(seed: u64) -> Self {
        let (nodes, cut) = (BTreeMap::new(), BTreeSet::new());
        let rng = Rng::fork(seed, "net");
        let (latency, delay) = (Duration::ZERO, Duration::ZERO);
        let inner = Inner { nodes, cut, loss: 0.0, latency, delay, rng };
        Self(Arc::new(Mutex::new(inner)))
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        // No holder of this lock can leave the state half updated.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the transport for node `from`.
    pub fn transport(&self, from: NodeId) -> Arc<dyn RaftTransport> {
        Arc::new(MemoryRaftTransport { net: self.clone(), from })
    }

    /// Starts routing requests for `id` to its handler.
    pub fn connect(&self, id: NodeId, handler: RaftHandler) {
        self.lock().nodes.insert(id, handler);
    }

    /// Makes a node unreachable.
    pub fn disconnect(&self, id: NodeId) {
        self.lock().nodes.remove(&id);
    }

    /// Silently partitions a node from `others`, or heals those links if `cut` is false.
    pub fn set_partitioned(&self, id: NodeId, others: &[NodeId], cut: bool) {
        let mut inner = self.lock();
        for &other in others.iter().filter(|o| **o != id) {
            for pair in [(id, other), (other, id)] {
                if cut {
                    inner.cut.insert(pair);
                } else {
                    inner.cut.remove(&pair);
                }
            }
        }
    }

    /// Sets the loss probability and the maximum random one-way delay.
    pub fn set_faults(&self, loss: f64, delay: Duration) {
        let mut inner = self.lock();
        (inner.loss, inner.delay) = (loss, delay);
    }

    /// Sets a fixed one-way latency that is added to the random delay.
    pub fn set_latency(&self, latency: Duration) {
        self.lock().latency = latency;
    }

    /// Draws a message's delay, or `None` if it is lost.
    fn draw_delay(&self, from: NodeId, to: NodeId) -> Option<Duration> {
        let inner = &mut *self.lock();
        let lost = inner.rng.chance(inner.loss) || inner.cut.contains(&(from, to));
        (!lost).then(|| inner.latency + inner.delay.mul_f64(inner.rng.unit()))
    }
}

struct MemoryRaftTransport {
    net: MemoryNet,
    from: NodeId,
}

impl MemoryRaftTransport {
    async fn deliver(&self, to: NodeId, request: Vec<u8>) -> Result<Vec<u8>, RaftTransportError> {
        let (net, from) = (self.net.clone(), self.from);
        let handler = net.lock().nodes.get(&to).cloned();
        let Some(handler) = handler else {
            return Err(RaftTransportError::Unreachable(format!("node {to} is down")));
        };
        let Some(outbound) = net.draw_delay(from, to) else { return std::future::pending().await };
        // Use a separate task, so that a delivered request is processed even if the caller gives
        // up.
        let response = tokio::spawn(async move {
            pause(outbound).await;
            handler.handle_request(from, &request).await
        });
        let response = response
            .await
            .map_err(|_| RaftTransportError::Unreachable("the handler panicked".into()))?;
        let Some(inbound) = net.draw_delay(to, from) else { return std::future::pending().await };
        pause(inbound).await;
        Ok(response)
    }
}

/// Skips the timer for a zero delay, because timers have millisecond granularity.
async fn pause(time: Duration) {
    if !time.is_zero() {
        sleep(time).await;
    }
}

impl RaftTransport for MemoryRaftTransport {
    fn send<'a>(
        &'a self,
        to: &'a RaftPeer,
        request: Vec<u8>,
        within: Duration,
    ) -> ResponseFuture<'a> {
        Box::pin(async move {
            let delivered = timeout(within, self.deliver(to.id, request)).await;
            delivered.unwrap_or(Err(RaftTransportError::Timeout))
        })
    }
}
