//! A per-client reply cache that makes retried commands idempotent (Ongaro, "Consensus: bridging
//! theory and practice", 2014, section 6.3).
//!
//! A *client* is a node or an operator's command that proposes changes, and it numbers its
//! requests. The cache is bounded. A retry whose reply was evicted is rejected, because it could
//! otherwise be applied twice.

use super::command::Client;
use super::limits::{MAX_CLIENTS, MAX_REPLIES_PER_CLIENT};
use super::reply::{CommandReply, Rejection};
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct ClientSession {
    /// By the sequence number of the request.
    replies: BTreeMap<u64, CommandReply>,
    /// Replies up to and including this sequence number have been evicted.
    forgotten: Option<u64>,
    /// The log index of the client's last new request.
    last: u64,
}

/// Cached replies by client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ReplyCache {
    all: BTreeMap<Client, ClientSession>,
    /// The greatest `opened` index of any evicted client.
    forgotten: Option<u64>,
}

impl ReplyCache {
    pub(super) fn len(&self) -> usize {
        self.all.len()
    }

    /// Returns the cached reply, or a rejection if the request cannot be applied safely. Returns
    /// `None` for a new request.
    pub(super) fn lookup(&self, index: u64, client: Client, sequence: u64) -> Option<CommandReply> {
        if is_live(Mutant::RetryDoneTwice) {
            return None;
        }

        if let Some(session) = self.all.get(&client) {
            if let Some(reply) = session.replies.get(&sequence) {
                return Some(reply.clone());
            }
            let is_evicted = session.forgotten.is_some_and(|forgotten| sequence <= forgotten);
            return is_evicted
                .then_some(CommandReply::Rejected(Rejection::ReplyEvicted { sequence }));
        }

        // The client is new or was evicted. `opened` is the log index that it saw when it started.
        // A future index is refused: once evicted, it would raise `forgotten` above new clients.
        if client.opened > index {
            return Some(CommandReply::Rejected(Rejection::FutureClient(client)));
        }
        // The request of an evicted client may have been applied already.
        let may_be_evicted = self.forgotten.is_some_and(|forgotten| client.opened <= forgotten);
        may_be_evicted.then_some(CommandReply::Rejected(Rejection::ClientEvicted(client)))
    }

    pub(super) fn insert(
        &mut self,
        index: u64,
        client: Client,
        sequence: u64,
        reply: CommandReply,
    ) {
        if !self.all.contains_key(&client) && self.all.len() >= MAX_CLIENTS {
            self.evict_idlest();
        }

        let session = self.all.entry(client).or_default();
        session.last = index;
        session.replies.insert(sequence, reply);
        if session.replies.len() > MAX_REPLIES_PER_CLIENT {
            let evicted = session.replies.pop_first().map(|(sequence, _)| sequence);
            session.forgotten = session.forgotten.max(evicted);
        }
    }

    fn evict_idlest(&mut self) {
        let idlest = self.all.iter().min_by_key(|(client, session)| (session.last, **client));
        if let Some((&client, _)) = idlest {
            self.all.remove(&client);
            self.forgotten = self.forgotten.max(Some(client.opened));
        }
    }
}
