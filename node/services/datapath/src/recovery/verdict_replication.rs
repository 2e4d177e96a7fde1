//! Replicates verdicts to other nodes for the `region` and `global` durability classes.
//!
//! Copies are sent in commit order, one batch at a time; jobs that complete meanwhile form the next
//! batch. Failed copies are not queued: the sender gets an error, and its retry replicates them.
//!
//! The durability `region` needs a majority of this region's nodes, and `global` also a node in
//! another region.

use crate::limits::{
    MAX_COMPLETED_JOBS, MAX_COPIES_IN_FLIGHT, MAX_ENTRIES_PER_COPY, REPLICATION_TIMEOUT,
};
use crate::protocol::lane::call_encoded;
use crate::protocol::message::{DataRequest, DataResponse, Durability, VerdictCopies, encode};
use crate::recovery::verdict_writer::CompletedJob;
use actors::observe::Observed;
use actors::service::Service;
use cluster::replication::{Replication, split_batches};
use cluster::topology::{ClusterView, Peer};
use cluster::transport::Transport;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::{Mutex, Semaphore, mpsc};
use tokio::task::JoinSet;

struct VerdictReplicator {
    transport: Arc<Transport>,
    view: Arc<dyn ClusterView>,
    findings: Arc<Replication>,
    /// Limits the unanswered messages per peer.
    in_flight: BTreeMap<u64, Arc<Semaphore>>,
    tasks: JoinSet<()>,
}

/// The jobs that did and did not reach their requested durability.
#[derive(Clone, Copy, Default, serde::Serialize)]
struct CopyStatus {
    acknowledged_jobs: u64,
    failed_jobs: u64,
}

/// Returns a restartable service that replicates the jobs from `completed`.
pub fn service(
    transport: &Arc<Transport>,
    view: &Arc<dyn ClusterView>,
    findings: &Arc<Replication>,
    completed: mpsc::Receiver<CompletedJob>,
) -> Service {
    let transport = Arc::clone(transport);
    let view = Arc::clone(view);
    let findings = Arc::clone(findings);
    let completed = Arc::new(Mutex::new(completed));

    Service::new("copies", move |child| {
        let observed = Observed::new(Arc::clone(&child.context.clock), CopyStatus::default());
        child.context.directory.attach(&child.path, observed.clone());

        let completed = Arc::clone(&completed);
        let replicator = VerdictReplicator {
            transport: Arc::clone(&transport),
            view: Arc::clone(&view),
            findings: Arc::clone(&findings),
            in_flight: BTreeMap::new(),
            tasks: JoinSet::new(),
        };
        Box::pin(async move {
            replicator.run(&mut *completed.lock().await, &observed).await;
            // The queue only closes when the node is already shutting down.
            std::future::pending().await
        })
    })
}

/// Whether copies have reached each durability class, or why not.
#[derive(Clone, Debug)]
struct ReplicationOutcome {
    region: Result<(), String>,
    global: Result<(), String>,
}

impl ReplicationOutcome {
    fn for_class(&self, durability: Durability) -> Result<(), String> {
        match durability {
            Durability::Local => Ok(()),
            Durability::Region => self.region.clone(),
            Durability::Global => self.global.clone(),
        }
    }
}

impl VerdictReplicator {
    /// Replicates jobs until the queue closes. On cancellation, senders get no reply and retry.
    async fn run(
        mut self,
        completed: &mut mpsc::Receiver<CompletedJob>,
        observed: &Observed<CopyStatus>,
    ) {
        let mut status = CopyStatus::default();
        let mut chunk: Vec<CompletedJob> = Vec::new();
        while completed.recv_many(&mut chunk, MAX_COMPLETED_JOBS).await > 0 {
            // Discard the results of the sends that have ended.
            while self.tasks.try_join_next().is_some() {}
            self.complete(&mut chunk, &mut status).await;
            observed.publish(status);
        }
    }

    /// Takes the jobs, replicates them together, and replies to each.
    async fn complete(&mut self, jobs: &mut Vec<CompletedJob>, status: &mut CopyStatus) {
        let mut all_findings = Vec::new();
        let mut copies = VerdictCopies::default();
        let mut strongest = Durability::Local;
        let mut waiting = Vec::new();
        for job in jobs.drain(..) {
            all_findings.extend(job.copies.findings.iter().cloned());
            if job.durability > Durability::Local {
                copies.ledger.extend(job.copies.ledger);
                copies.findings.extend(job.copies.findings);
            }
            strongest = strongest.max(job.durability);
            waiting.push((job.durability, job.reply));
        }

        // The writer has merged these findings locally, but ignores a refusal for lack of room.
        // Merging them again reports that to the senders.
        let findings = Arc::clone(&self.findings);
        let (merged, outcome) =
            tokio::join!(findings.merge(all_findings), self.replicate(copies, strongest));
        let merged = merged.map_err(|error| error.to_string());

        for (durability, reply) in waiting {
            let result = merged.clone().and(outcome.for_class(durability));
            status.acknowledged_jobs += u64::from(result.is_ok());
            status.failed_jobs += u64::from(result.is_err());
            // The caller may have gone away.
            let _gone = reply.send(result);
        }
    }

    /// Sends copies to the peers, and waits for the `strongest` class or for all replies.
    async fn replicate(
        &mut self,
        copies: VerdictCopies,
        strongest: Durability,
    ) -> ReplicationOutcome {
        if strongest == Durability::Local {
            return ReplicationOutcome { region: Ok(()), global: Ok(()) };
        }

        let home = self.view.region();
        let (local_peers, remote_peers): (Vec<Peer>, Vec<Peer>) =
            self.view.peers().into_iter().partition(|peer| peer.region == home);
        // Together with this node, these form a majority of the region.
        let local_quorum = local_peers.len().div_ceil(2);
        let remote_quorum = usize::from(strongest == Durability::Global);
        let remote_peers =
            if remote_quorum > 0 { one_per_region(remote_peers) } else { Vec::new() };

        let frames = match encode_frames(copies) {
            Ok(frames) => Arc::new(frames),
            Err(error) => {
                let failed = Err(error.to_string());
                return ReplicationOutcome { region: failed.clone(), global: failed };
            }
        };
        let (reply, mut results) = mpsc::unbounded_channel();
        for peer in local_peers.iter().chain(&remote_peers) {
            self.spawn_send(peer.clone(), Arc::clone(&frames), reply.clone());
        }
        drop(reply);

        let mut local_acks = 0;
        let mut remote_acks = 0;
        let mut errors = Vec::new();
        while local_acks < local_quorum || remote_acks < remote_quorum {
            match results.recv().await {
                Some((peer, Ok(()))) if peer.region == home => local_acks += 1,
                Some((_, Ok(()))) => remote_acks += 1,
                Some((peer, Err(reason))) => errors.push(format!("node {}: {reason}", peer.node)),
                None => break,
            }
        }

        let errors = if errors.is_empty() { "no peer available".into() } else { errors.join("; ") };
        let region = if local_acks >= local_quorum {
            Ok(())
        } else {
            Err(format!(
                "replicated to {local_acks} of {local_quorum} required peers in {home}: {errors}"
            ))
        };
        let global = match &region {
            Ok(()) if remote_acks < remote_quorum => {
                Err(format!("not replicated to another region: {errors}"))
            }
            region => region.clone(),
        };
        ReplicationOutcome { region, global }
    }

    /// Sends copies to a peer, in a task that continues after the quorum is reached.
    fn spawn_send(
        &mut self,
        peer: Peer,
        frames: Arc<Vec<Vec<u8>>>,
        reply: mpsc::UnboundedSender<(Peer, Result<(), String>)>,
    ) {
        let permits = self.in_flight.entry(peer.node);
        let permits =
            Arc::clone(permits.or_insert_with(|| Arc::new(Semaphore::new(MAX_COPIES_IN_FLIGHT))));
        let Ok(permit) = permits.try_acquire_owned() else {
            let _gone = reply.send((peer, Err("the peer is not responding".into())));
            return;
        };

        let transport = Arc::clone(&self.transport);
        self.tasks.spawn(async move {
            let result = send_frames(&transport, &peer, &frames).await;
            drop(permit);
            // The receiver is gone once the quorum is reached.
            let _gone = reply.send((peer, result));
        });
    }
}

async fn send_frames(transport: &Transport, peer: &Peer, frames: &[Vec<u8>]) -> Result<(), String> {
    for frame in frames {
        let body = frame.clone();
        match call_encoded(transport, &peer.address, peer.node, body, REPLICATION_TIMEOUT).await? {
            DataResponse::Stored => {}
            other => return Err(format!("unexpected response: {other:?}")),
        }
    }
    Ok(())
}

/// Encodes copies as messages that each fit into a frame. Findings come first, because a ledger
/// entry implies that its findings are stored.
pub fn encode_frames(
    copies: VerdictCopies,
) -> Result<Vec<Vec<u8>>, crate::protocol::message::Error> {
    let findings = split_batches(&copies.findings)
        .into_iter()
        .map(|chunk| VerdictCopies { findings: chunk.to_vec(), ..VerdictCopies::default() });
    let ledger = copies.ledger.chunks(MAX_ENTRIES_PER_COPY);
    let ledger =
        ledger.map(|chunk| VerdictCopies { ledger: chunk.to_vec(), ..VerdictCopies::default() });
    findings.chain(ledger).map(|copies| encode(&DataRequest::Replicate(copies), &[])).collect()
}

/// Returns the peer with the lowest ID in each region. All senders choose the same peer, so that a
/// source's ledger is not scattered.
fn one_per_region(peers: Vec<Peer>) -> Vec<Peer> {
    let mut first: BTreeMap<String, Peer> = BTreeMap::new();
    for peer in peers {
        first.entry(peer.region.clone()).or_insert(peer);
    }
    first.into_values().collect()
}
