//! The gossip loop: pushes changes and runs anti-entropy as [`regions::gossip`] schedules them.

use super::limits::{
    ASK_TIME, BATCHES, REPAIR_BYTES_A_SECOND, TELL_EVERY, TOLD_BYTES, TOLD_RECORDS,
};
use super::peers::Peer;
use super::wire::{self, Gossip, Heard};
use super::{Error, Replication};
use crate::fabric::Lane;
use regions::anti_entropy::{self, Message};
use regions::gossip::{Comparison, Links, Reply};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use threat::entropy::Rng;
use threat::{Timestamp, lock};
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval, sleep};

/// Runs the loop. `seed` determines the timing and peers of random syncs.
pub(super) async fn run(own: Arc<Replication>, seed: u64) {
    let mut rng = Rng::fork(seed, "gossip");
    // A previous run's in-flight messages are lost, so sync with every peer again.
    *lock(&own.links) = Links::default();
    let mut tasks = JoinSet::new();
    let mut tick = interval(TELL_EVERY);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tick.tick().await;
        while tasks.try_join_next().is_some() {}
        let around = own.around();
        // A disk failure stops the node through the fatal handler.
        if own.settle(&around) && own.writer.stored().await.is_err() {
            return;
        }
        lock(&own.links).know(&around.members());
        let peers = around.peers;
        lock(&own.times).keep(|id| peers.contains_key(&id));
        own.tell(&peers, &mut tasks);
        let with = lock(&own.links).begin(own.steady(), own.compare_every, &mut rng);
        for (id, peer) in peers.into_iter().filter(|(id, _)| with.contains(id)) {
            tasks.spawn(Arc::clone(&own).compare(id, peer.address));
        }
    }
}

impl Replication {
    /// Pushes changed records to every reachable peer that has a free slot.
    fn tell(self: &Arc<Self>, peers: &BTreeMap<u64, Peer>, tasks: &mut JoinSet<()>) {
        for _ in 0..BATCHES {
            let (floor, records) = {
                let state = &mut lock(&self.held).state;
                (state.floor(), state.take_changed(TOLD_RECORDS, TOLD_BYTES))
            };
            if records.is_empty() {
                return;
            }
            // Cannot fail for records within their limits.
            let Ok(body) = wire::encode(&Gossip::Records { floor, records }) else { return };
            for (&id, peer) in peers {
                if lock(&self.links).may_send(id) {
                    let (own, body) = (Arc::clone(self), body.clone());
                    let address = peer.address.clone();
                    tasks.spawn(async move {
                        match own.push(id, &address, body, ASK_TIME).await {
                            Ok(()) | Err(Error::Answer) => lock(&own.links).arrived(id),
                            Err(error) => lock(&own.links).lost(id, error.to_string()),
                        }
                    });
                }
            }
        }
    }

    /// Runs an anti-entropy session with one peer.
    async fn compare(self: Arc<Self>, id: u64, address: String) {
        let mut comparison = Comparison::new(self.id(), id);
        loop {
            match self.round(&mut comparison, &address).await {
                Ok(Some(pause)) => sleep(pause).await,
                Ok(None) => break,
                Err(error) => {
                    lock(&self.links).failed(id, error.to_string());
                    break;
                }
            }
        }
        lock(&self.links).end(id, self.steady());
    }

    /// Runs one round. Returns the rate-limiting pause before the next, or `None` if the session is
    /// over.
    async fn round(
        &self,
        comparison: &mut Comparison,
        address: &str,
    ) -> Result<Option<Duration>, Error> {
        let (now, id) = (self.time(), comparison.with());
        let floor = {
            let state = &lock(&self.held).state;
            comparison.begin(state, now);
            state.floor()
        };
        let (mut bytes, mut repairs) = (0, None);
        while let Some(message) = comparison.message() {
            let body = wire::encode(&Gossip::Compare { floor, message })?;
            bytes += body.len();
            let answer = self.ask_bytes(id, address, body, ASK_TIME).await?;
            bytes += answer.len();
            let reply = match wire::decode(&answer)? {
                Heard::Compared(reply) => reply,
                Heard::Refused(reason) => return Err(Error::Refused(reason)),
                Heard::OtherFloor => return Err(Error::OtherFloor),
                Heard::Stored { .. } => return Err(Error::Answer),
            };
            let steady = self.steady();
            lock(&self.times).heard(id, reply.now, steady);
            let replied = comparison.replied(&mut lock(&self.links), reply, steady);
            let Some(messages) = replied else { return Ok(None) };
            if repairs.is_none() && !messages.is_empty() {
                // The semaphore is never closed.
                repairs = self.repairs.acquire().await.ok();
            }
            for message in messages {
                comparison.took(self.step(floor, message).await?);
            }
        }
        let mut held = lock(&self.held);
        let again = comparison.end(&mut held.state, &mut lock(&self.links), self.steady());
        let pause = Duration::from_secs_f64(bytes as f64 / REPAIR_BYTES_A_SECOND as f64);
        Ok(again.then_some(pause))
    }

    /// Processes one anti-entropy message. It replies only once the local state is durable, because
    /// the peer treats the reply as an acknowledgment.
    pub(super) async fn step(
        &self,
        floor: Option<Timestamp>,
        message: Message,
    ) -> Result<Reply, Error> {
        let (wall, now) = ((self.wall)(), self.time());
        let answer = {
            let mut held = lock(&self.held);
            Self::same_floor(floor, &held)?;
            let super::Held { state, clock, .. } = &mut *held;
            anti_entropy::answer(state, clock, now, message)
        };
        self.count_invalid(answer.refused.len() as u64);
        self.counters.taken.fetch_add(answer.repaired as u64, Ordering::Relaxed);
        if let Some(error) = answer.refused.first() {
            tracing::warn!("{} records of another node are refused: {error}", answer.refused.len());
        }
        self.writer.stored().await?;
        Ok(Reply::new(answer, wall))
    }

    /// Pushes records to a peer and waits until they are durable there.
    pub(super) async fn push(
        &self,
        id: u64,
        address: &str,
        body: Vec<u8>,
        within: Duration,
    ) -> Result<(), Error> {
        match wire::decode(&self.ask_bytes(id, address, body, within).await?)? {
            Heard::Stored { no_room: 0, refused: 0 } => Ok(()),
            Heard::Refused(reason) => Err(Error::Refused(reason)),
            Heard::OtherFloor => Err(Error::OtherFloor),
            Heard::Stored { .. } | Heard::Compared(_) => Err(Error::Answer),
        }
    }

    /// Sends a request and returns the raw response.
    async fn ask_bytes(
        &self,
        id: u64,
        address: &str,
        body: Vec<u8>,
        within: Duration,
    ) -> Result<Vec<u8>, Error> {
        self.counters.sent.fetch_add(body.len() as u64, Ordering::Relaxed);
        Ok(self.fabric.ask(address, id, Lane::Gossip, body, within).await?)
    }
}
