//! Replicates verdicts to other nodes for the `region` and `global` durability classes.
//!
//! Copies are sent in commit order, one batch at a time; jobs that complete meanwhile form the next
//! batch. Failed copies are not queued: the sender receives an error and retries, which replicates
//! them again.

use super::keeper::Judged;
use super::limits::{JUDGED, KEEP_TIME, KEEPS_UNDER_WAY, KEPT_ENTRIES};
use super::message::{Copies, DataRequest, DataResponse, Durability, decode_told, encode};
use actors::service::Service;
use cluster::fabric::{Fabric, Lane};
use cluster::replication::{Replication, parts};
use cluster::topology::{ClusterView, Peer};
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::{Mutex, Semaphore, mpsc};
use tokio::task::JoinSet;

/// Replicates verdicts to peers.
struct Placing {
    fabric: Arc<Fabric>,
    view: Arc<dyn ClusterView>,
    threats: Arc<Replication>,
    /// Limits the unanswered messages per peer.
    under_way: BTreeMap<u64, Arc<Semaphore>>,
    asking: JoinSet<()>,
}

/// Returns a restartable service that replicates the jobs from `completed`.
pub fn service(
    fabric: &Arc<Fabric>,
    view: &Arc<dyn ClusterView>,
    threats: &Arc<Replication>,
    judged: mpsc::Receiver<Judged>,
) -> Service {
    let (fabric, view, threats) = (Arc::clone(fabric), Arc::clone(view), Arc::clone(threats));
    let judged = Arc::new(Mutex::new(judged));
    Service::new("copies", move |_| {
        let judged = Arc::clone(&judged);
        let placing = Placing::new(Arc::clone(&fabric), Arc::clone(&view), Arc::clone(&threats));
        Box::pin(async move {
            placing.run(&mut *judged.lock().await).await;
            // The queue only closes when the node is already shutting down.
            std::future::pending().await
        })
    })
}

/// The outcome of replication for each durability class.
#[derive(Clone, Debug)]
struct Reached {
    region: Result<(), String>,
    global: Result<(), String>,
}

impl Placing {
    fn new(fabric: Arc<Fabric>, view: Arc<dyn ClusterView>, threats: Arc<Replication>) -> Self {
        Self { fabric, view, threats, under_way: BTreeMap::new(), asking: JoinSet::new() }
    }

    /// Replicates completed jobs until the queue closes. If this is cancelled, the senders of
    /// in-flight jobs get no reply and retry.
    async fn run(mut self, judged: &mut mpsc::Receiver<Judged>) {
        let mut some: Vec<Judged> = Vec::new();
        while judged.recv_many(&mut some, JUDGED).await > 0 {
            while self.asking.try_join_next().is_some() {}
            let (mut copies, mut most) = (Copies::default(), Durability::Local);
            let (mut own, mut waiting) = (Vec::new(), Vec::new());
            for done in some.drain(..) {
                own.extend(done.copies.threats.iter().cloned());
                if done.durability > Durability::Local {
                    copies.ledger.extend(done.copies.ledger);
                    copies.threats.extend(done.copies.threats);
                }
                most = most.max(done.durability);
                waiting.push((done.durability, done.tell));
            }
            let threats = Arc::clone(&self.threats);
            let (shared, reached) = tokio::join!(threats.fold(own), self.place(copies, most));
            let shared = shared.map_err(|error| error.to_string());
            for (durability, tell) in waiting {
                let answer = match durability {
                    Durability::Local => shared.clone(),
                    Durability::Region => shared.clone().and(reached.region.clone()),
                    Durability::Global => shared.clone().and(reached.global.clone()),
                };
                // The caller may have gone away.
                let _gone = tell.send(answer);
            }
        }
    }

    async fn place(&mut self, copies: Copies, most: Durability) -> Reached {
        let home = self.view.region();
        let (near, far): (Vec<Peer>, Vec<Peer>) =
            self.view.peers().into_iter().partition(|p| p.region == home);
        if most == Durability::Local {
            return Reached { region: Ok(()), global: Ok(()) };
        }
        // Together with this node, these form a majority of the region.
        let (near_needed, far_needed) = match most {
            Durability::Global => (near.len().div_ceil(2), 1),
            _ => (near.len().div_ceil(2), 0),
        };
        let far = if far_needed > 0 { one_of_each(far) } else { Vec::new() };
        let frames = match frames(copies) {
            Ok(frames) => Arc::new(frames),
            Err(error) => {
                let failed = Err(error.to_string());
                return Reached { region: failed.clone(), global: failed };
            }
        };
        let (tell, mut told) = mpsc::unbounded_channel();
        for peer in near.iter().chain(&far) {
            self.ask(peer.clone(), Arc::clone(&frames), tell.clone());
        }
        drop(tell);
        let (mut kept_near, mut kept_far, mut why) = (0, 0, Vec::new());
        while kept_near < near_needed || kept_far < far_needed {
            match told.recv().await {
                Some((peer, Ok(()))) if peer.region == home => kept_near += 1,
                Some((_, Ok(()))) => kept_far += 1,
                Some((peer, Err(reason))) => why.push(format!("node {}: {reason}", peer.node)),
                None => break,
            }
        }
        let why = if why.is_empty() { "there is none".into() } else { why.join("; ") };
        let region = if kept_near >= near_needed {
            Ok(())
        } else {
            Err(format!("{kept_near} of {near_needed} other nodes of {home} keep it: {why}"))
        };
        let global = match &region {
            Ok(()) if kept_far < far_needed => Err(format!("no other region keeps it: {why}")),
            region => region.clone(),
        };
        Reached { region, global }
    }

    /// Sends copies to a peer, in a task that continues after the quorum is reached.
    fn ask(&mut self, peer: Peer, frames: Arc<Vec<Vec<u8>>>, tell: mpsc::UnboundedSender<Placed>) {
        let room = self.under_way.entry(peer.node);
        let room = Arc::clone(room.or_insert_with(|| Arc::new(Semaphore::new(KEEPS_UNDER_WAY))));
        let Ok(permit) = room.try_acquire_owned() else {
            let _gone = tell.send((peer, Err("it does not answer".into())));
            return;
        };
        let fabric = Arc::clone(&self.fabric);
        self.asking.spawn(async move {
            let mut kept = Ok(());
            for frame in frames.iter() {
                kept = ask_to_keep(&fabric, &peer, frame.clone()).await;
                if kept.is_err() {
                    break;
                }
            }
            drop(permit);
            // The receiver is gone once the quorum is reached.
            let _gone = tell.send((peer, kept));
        });
    }
}

async fn ask_to_keep(fabric: &Fabric, peer: &Peer, body: Vec<u8>) -> Result<(), String> {
    let told = fabric.ask(&peer.address, peer.node, Lane::Data, body, KEEP_TIME).await;
    match decode_told(&told.map_err(|e| e.to_string())?) {
        Ok(DataResponse::Kept) => Ok(()),
        Ok(other) => Err(format!("it says {other:?}")),
        Err(error) => Err(error.to_string()),
    }
}

/// Encodes copies as messages that each fit into a frame. Findings come first, because a ledger
/// entry implies that its findings are stored.
pub fn frames(copies: Copies) -> Result<Vec<Vec<u8>>, super::message::Error> {
    let threats = parts(&copies.threats)
        .into_iter()
        .map(|some| Copies { threats: some.to_vec(), ..Copies::default() });
    let ledger = copies.ledger.chunks(KEPT_ENTRIES);
    let ledger = ledger.map(|some| Copies { ledger: some.to_vec(), ..Copies::default() });
    threats.chain(ledger).map(|copies| encode(&DataRequest::Keep(copies), &[])).collect()
}

/// The outcome of replicating to one peer.
type Placed = (Peer, Result<(), String>);

/// Returns the peer with the lowest ID in each region. All senders choose the same peer, so that a
/// source's ledger is not scattered.
fn one_of_each(peers: Vec<Peer>) -> Vec<Peer> {
    let mut first: BTreeMap<String, Peer> = BTreeMap::new();
    for peer in peers {
        first.entry(peer.region.clone()).or_insert(peer);
    }
    first.into_values().collect()
}
