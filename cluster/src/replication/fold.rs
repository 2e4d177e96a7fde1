//! Local writes: findings from this node's detection, and triage updates.

use super::limits::{TOLD_BYTES, TOLD_RECORDS};
use super::wire::{self, Gossip};
use super::{Error, Replication};
use crate::BoxFuture;
use regions::threats::{self, Record, Said, Taken};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use threat::ThreatId;
use threat::lock;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout_at};

impl Replication {
    /// Returns how often a record made here joined an overflow finding since the start.
    pub fn merged(&self) -> u64 {
        lock(&self.held).state.merged()
    }

    /// Merges locally created records and returns once they are durable here. Peers receive them
    /// asynchronously.
    ///
    /// # Errors
    /// Returns [`Error::NotAccepted`] after the accepted records are durable, or
    /// [`Error::Stopped`].
    pub fn fold(&self, records: Vec<Record>) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let (mut no_room, mut refused, mut first) = (0, 0, None);
            {
                let mut held = lock(&self.held);
                for record in records {
                    match held.state.take(record) {
                        Ok(Taken::NoRoom) => no_room += 1,
                        Ok(_) => {}
                        Err(error) => {
                            refused += 1;
                            first.get_or_insert(error);
                        }
                    }
                }
            }
            self.writer.stored().await?;
            if no_room + refused > 0 {
                return Err(Error::NotTaken { no_room, refused, first });
            }
            Ok(())
        })
    }

    /// Like [`Self::merge`], but also waits until `need` of `peers` have stored the records, and
    /// returns their ids.
    ///
    /// # Errors
    /// See [`Self::merge`]. Returns [`Error::TooFewReplicas`] if too few peers succeed within the
    /// timeout.
    pub fn fold_replicated<'a>(
        self: &'a Arc<Self>,
        records: Vec<Record>,
        peers: &'a [u64],
        need: usize,
        within: Duration,
    ) -> BoxFuture<'a, Result<Vec<u64>, Error>> {
        Box::pin(async move {
            let until = Instant::now() + within;
            let (mut frames, floor) = (Vec::new(), lock(&self.held).state.floor());
            for part in parts(&records) {
                frames.push(wire::encode(&Gossip::Records { floor, records: part.to_vec() })?);
            }
            let (known, frames) = (self.peers(), Arc::new(frames));
            let mut tasks = JoinSet::new();
            for id in peers.iter().collect::<BTreeSet<_>>() {
                if let Some(peer) = known.get(id) {
                    let (own, frames) = (Arc::clone(self), Arc::clone(&frames));
                    tasks.spawn(own.keep(*id, peer.address.clone(), frames, within));
                }
            }
            let mut durable = Vec::new();
            let enough = async {
                while durable.len() < need
                    && let Some(done) = tasks.join_next().await
                {
                    durable.extend(done.ok().and_then(Result::ok));
                }
            };
            let (folded, _) = tokio::join!(self.fold(records), timeout_at(until, enough));
            folded?;
            // Let the remaining pushes finish, since they are still useful.
            tasks.detach_all();
            if durable.len() < need {
                return Err(Error::NotEnough { durable, need, within });
            }
            Ok(durable)
        })
    }

    /// Pushes the frames to a peer, and returns its id once they are durable there.
    async fn keep(
        self: Arc<Self>,
        id: u64,
        address: String,
        frames: Arc<Vec<Vec<u8>>>,
        within: Duration,
    ) -> Result<u64, Error> {
        for frame in frames.iter() {
            self.push(id, &address, frame.clone(), within).await?;
        }
        Ok(id)
    }

    /// Applies a triage update and returns the resulting record once it is durable here.
    ///
    /// # Errors
    /// Returns [`Error::Record`], [`Error::Stopped`] or [`Error::NotAccepted`].
    pub fn handle<'a>(
        &'a self,
        id: ThreatId,
        said: &'a Said,
    ) -> BoxFuture<'a, Result<Record, Error>> {
        Box::pin(async move {
            self.settle(&self.around());
            let now = self.time();
            let record = {
                let mut held = lock(&self.held);
                let stamp = held.clock.tick(now);
                if held.state.handle(id, said, stamp)? == Taken::NoRoom {
                    return Err(Error::NotTaken { no_room: 1, refused: 0, first: None });
                }
                held.state.get(id).cloned().ok_or(threats::Error::Unknown { id })?
            };
            self.writer.stored().await?;
            Ok(record)
        })
    }
}

/// Splits records into batches within the message limits.
pub fn parts(records: &[Record]) -> Vec<&[Record]> {
    let (mut all, mut from, mut bytes) = (Vec::new(), 0, 0);
    for (at, record) in records.iter().enumerate() {
        let size = record.encode().map_or(TOLD_BYTES, |encoded| encoded.len());
        if at > from && (bytes + size > TOLD_BYTES || at - from == TOLD_RECORDS) {
            all.push(&records[from..at]);
            (from, bytes) = (at, 0);
        }
        bytes += size;
    }
    if from < records.len() {
        all.push(&records[from..]);
    }
    all
}
