//! Batches proposals into log entries. Requests accumulate while earlier entries are in flight, so
//! batching needs no linger timer.

use super::error::Error;
use super::limits::{ENTRY_INTERVAL, MAX_ENTRY_BYTES, MAX_ENTRY_REQUESTS};
use super::profile::TimingProfile;
use super::types::{Batch, Raft, Types};
use coordination::control_log::{CommandReply, CommandRequest};
use openraft::errors::{ClientWriteError, ForwardToLeader};
use openraft::impls::ProgressResponder;
use openraft::raft::{ClientWriteResponse, ClientWriteResult};
use openraft::rt::WatchReceiver as _;
use openraft::type_config::alias::OneshotReceiverOf;
use std::collections::VecDeque;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;

/// A request and the channel for its reply.
pub(super) struct Proposal {
    pub request: CommandRequest,
    pub bytes: usize,
    pub reply_tx: oneshot::Sender<Result<CommandReply, Error>>,
}

type ReplySenders = Vec<oneshot::Sender<Result<CommandReply, Error>>>;

/// Proposes batches until the queue is closed.
pub(super) async fn run(
    raft: Raft,
    profile: TimingProfile,
    mut proposals: mpsc::Receiver<Proposal>,
) {
    let mut waiting = VecDeque::new();
    let mut in_flight = JoinSet::new();
    loop {
        while in_flight.len() >= max_in_flight(&raft, profile) {
            in_flight.join_next().await;
        }

        if waiting.is_empty() {
            let Some(first) = proposals.recv().await else { break };
            waiting.push_back(first);
        }
        while waiting.len() < MAX_ENTRY_REQUESTS
            && let Ok(next) = proposals.try_recv()
        {
            waiting.push_back(next);
        }

        let (batch, senders) = next_batch(&mut waiting);
        if senders.is_empty() {
            continue;
        }
        // `ff` is "fire and forget": this returns without waiting for the commit.
        let (responder, receiver) = ProgressResponder::complete_only();
        match raft.client_write_ff(batch, Some(responder)).await {
            Ok(()) => {
                in_flight.spawn(forward_replies(receiver, senders));
            }
            Err(_) => fail_all(senders, || Error::Stopped),
        }
    }

    // Deliver the replies that are still in flight.
    while in_flight.join_next().await.is_some() {}
}

/// Returns the maximum number of entries in flight. With several voters, a second entry overlaps
/// with the replies to the first; on a single node it would only split one fsync into two. Slow
/// links get more, because an entry that misses the next append waits a whole round trip.
fn max_in_flight(raft: &Raft, profile: TimingProfile) -> usize {
    let voters = raft.metrics().borrow_watched().membership_config.voter_ids().count();
    let depth = profile.heartbeat.as_millis() / ENTRY_INTERVAL.as_millis();
    if voters > 1 { depth as usize } else { 1 }
}

/// Takes the next batch. Proposals whose callers gave up are skipped, since they can be retried.
fn next_batch(waiting: &mut VecDeque<Proposal>) -> (Batch, ReplySenders) {
    let mut batch = Vec::new();
    let mut senders = Vec::new();
    let mut bytes = 0;
    while batch.len() < MAX_ENTRY_REQUESTS
        && let Some(next) = waiting.pop_front()
    {
        if next.reply_tx.is_closed() {
            continue;
        }
        if !batch.is_empty() && bytes + next.bytes > MAX_ENTRY_BYTES {
            waiting.push_front(next);
            break;
        }

        bytes += next.bytes;
        batch.push(next.request);
        senders.push(next.reply_tx);
    }
    (Batch(batch), senders)
}

type Receiver = OneshotReceiverOf<Types, ClientWriteResult<Types>>;

/// Waits until an entry is applied, and gives each of its proposals its own reply, or the error.
async fn forward_replies(receiver: Receiver, senders: ReplySenders) {
    match receiver.await {
        Ok(Ok(ClientWriteResponse { data: replies, .. })) => {
            for (sender, reply) in senders.into_iter().zip(replies) {
                // The caller may have given up.
                let _ = sender.send(Ok(reply));
            }
        }
        // Another leader may still commit a discarded entry, but a retry is applied only once.
        Ok(Err(
            ClientWriteError::ForwardToLeader(to) | ClientWriteError::LogEntryDiscarded(to),
        )) => fail_all(senders, || not_leader(&to)),
        _ => fail_all(senders, || Error::Stopped),
    }
}

fn fail_all(senders: ReplySenders, error: impl Fn() -> Error) {
    for sender in senders {
        let _ = sender.send(Err(error()));
    }
}

/// Converts openraft's redirect into an error that identifies the leader.
pub(super) fn not_leader(to: &ForwardToLeader<Types>) -> Error {
    let address = to.leader_node.as_ref().map(|node| node.addr.clone());
    Error::NotLeader { leader: to.leader_id, address }
}

#[cfg(test)]
mod tests {
    use super::*;
    use coordination::control_log::{Client, Command};

    fn proposal(
        sequence: u64,
        bytes: usize,
    ) -> (Proposal, oneshot::Receiver<Result<CommandReply, Error>>) {
        let command = Command::AdmitNode { node: 1 };
        let request = CommandRequest { client: Client::default(), sequence, command };
        let (reply_tx, reply_rx) = oneshot::channel();
        (Proposal { request, bytes, reply_tx }, reply_rx)
    }

    #[test]
    fn batch_is_ordered_and_bounded_by_count_and_bytes() {
        let (mut waiting, reply_rx): (VecDeque<_>, Vec<_>) =
            (0..MAX_ENTRY_REQUESTS as u64 + 3).map(|n| proposal(n, 1)).unzip();
        let (batch, senders) = next_batch(&mut waiting);
        assert_eq!(
            (batch.0.len(), senders.len(), waiting.len()),
            (MAX_ENTRY_REQUESTS, MAX_ENTRY_REQUESTS, 3)
        );
        assert!(batch.0.windows(2).all(|w| w[0].sequence < w[1].sequence));
        drop(reply_rx);
        assert_eq!(next_batch(&mut waiting).0.0.len(), 0, "abandoned proposals are skipped");
        let sizes = [MAX_ENTRY_BYTES + 9, MAX_ENTRY_BYTES - 1, 1, 1];
        let (mut waiting, _reply_rx): (VecDeque<_>, Vec<_>) =
            sizes.into_iter().zip(0..).map(|(bytes, n)| proposal(n, bytes)).unzip();
        let counts: Vec<usize> = (0..3).map(|_| next_batch(&mut waiting).0.0.len()).collect();
        assert_eq!(counts, [1, 2, 1], "an oversized request gets its own entry");
    }
}
