//! Bounds the memory of the records that a node has received and not yet acknowledged.
//!
//! A request reserves memory before each step that needs it, and otherwise waits with its body
//! unread. It draws on the *pools* in the order in which [`Pools`] lists them, and never waits for
//! a pool of which it holds a part, so requests cannot deadlock.
//!
//! The tenants of a node share the pools. A sender may hold a quarter of each, a *lane* half, and a
//! tenant three quarters. A lane is the senders of one site and priority, which stall together.
//! Requests queue for their own share first, so a backlog delays others by one share at most.

use crate::limits::{
    LARGE_TEXT_POOL, MAX_PARSING_BYTES, MAX_SMALL_TEXT_BYTES, MIN_PARSING_BYTES, PARSING_FACTOR,
    PARSING_POOL, PoolSize, SMALL_TEXT_POOL, STREAM_POOL, WAITING_POOL,
};
use crate::protocol::priority::Priority;
use crate::receiver::semaphores::Semaphores;
use domain::MemoryBudget;
use std::sync::Arc;
use tokio::sync::OwnedSemaphorePermit;

/// The quarters of a pool for one sender, one lane, one tenant and the node.
const QUARTERS: [usize; 4] = [1, 2, 3, 4];

/// The names of a sender, its lane, its tenant and the node.
type Holders = [String; QUARTERS.len()];

/// A part of a pool, which returns to it when this is dropped.
#[must_use]
pub struct Reservation(Vec<OwnedSemaphorePermit>);

impl Reservation {
    /// Returns all but `bytes` to the pool.
    pub fn shrink_to(&mut self, bytes: usize) {
        for permit in &mut self.0 {
            let excess = permit.num_permits().saturating_sub(bytes);
            drop(permit.split(excess));
        }
    }
}

/// An amount that exceeds a share takes all of it, so that every request is admitted eventually.
struct Pool([Semaphores; QUARTERS.len()]);

impl Pool {
    fn new(size: PoolSize, memory: MemoryBudget) -> Self {
        let total = memory.scale(size.default).max(size.min);
        Self(QUARTERS.map(|quarters| Semaphores::new((total * quarters).div_ceil(4))))
    }

    async fn reserve(&self, holders: &Holders, amount: usize) -> Reservation {
        let mut permits = Vec::new();
        for (shares, holder) in self.0.iter().zip(holders) {
            permits.push(shares.acquire(holder, amount).await);
        }
        Reservation(permits)
    }

    fn try_reserve(&self, holders: &Holders, amount: usize) -> Option<Reservation> {
        let levels = self.0.iter().zip(holders);
        let permits = levels.map(|(shares, holder)| shares.try_acquire(holder, amount));
        permits.collect::<Option<_>>().map(Reservation)
    }
}

struct Pools {
    waiting: Pool,
    small_texts: Pool,
    /// Separate, so that a small request never queues behind a large and slow one.
    large_texts: Pool,
    parsing: Pool,
    streams: Pool,
}

/// One tenant's access to the node's memory for incoming records.
#[derive(Clone)]
pub struct IngestBudget {
    pools: Arc<Pools>,
    /// Empty for the default tenant.
    tenant: String,
}

impl Default for IngestBudget {
    fn default() -> Self {
        Self::new(MemoryBudget::default())
    }
}

impl IngestBudget {
    /// Creates the pools of a node, and returns the default tenant's access to them.
    pub fn new(memory: MemoryBudget) -> Self {
        let pools = Pools {
            waiting: Pool::new(WAITING_POOL, memory),
            small_texts: Pool::new(SMALL_TEXT_POOL, memory),
            large_texts: Pool::new(LARGE_TEXT_POOL, memory),
            parsing: Pool::new(PARSING_POOL, memory),
            streams: Pool::new(STREAM_POOL, memory),
        };
        Self { pools: Arc::new(pools), tenant: String::new() }
    }

    #[must_use]
    pub fn for_tenant(&self, tenant: &str) -> Self {
        Self { pools: Arc::clone(&self.pools), tenant: tenant.to_owned() }
    }

    /// Returns a sender's share. Records that `can_be_deferred` must reach the archive while their
    /// site is overloaded, so they have a lane of their own.
    pub(crate) fn for_sender(
        &self,
        sender: &str,
        site: &str,
        priority: Priority,
        can_be_deferred: bool,
    ) -> SenderBudget {
        let tenant = self.tenant.clone();
        let lane = format!("{tenant}/{site}/{priority:?}/{can_be_deferred}");
        let sender = format!("{lane}/{sender}");
        let holders = [sender, lane, tenant, String::new()];
        SenderBudget { pools: Arc::clone(&self.pools), holders }
    }
}

/// One sender's access to the node's memory for incoming records.
pub struct SenderBudget {
    pools: Arc<Pools>,
    holders: Holders,
}

impl SenderBudget {
    /// Accounts for the `bytes` that a request occupies on arrival. Returns `None` if too many are
    /// waiting, in which case it must be refused.
    pub fn try_enqueue(&self, bytes: usize) -> Option<Reservation> {
        self.pools.waiting.try_reserve(&self.holders, bytes)
    }

    /// Waits until `bytes` of records may be read or decompressed.
    pub async fn reserve_text(&self, bytes: usize) -> Reservation {
        let Pools { small_texts, large_texts, .. } = &*self.pools;
        let pool = if bytes <= MAX_SMALL_TEXT_BYTES { small_texts } else { large_texts };
        pool.reserve(&self.holders, bytes).await
    }

    /// Waits until a text of `bytes` may be converted, or its next portion parsed and analyzed.
    pub async fn reserve_parsing(&self, bytes: usize) -> Reservation {
        let estimate = (bytes * PARSING_FACTOR).clamp(MIN_PARSING_BYTES, MAX_PARSING_BYTES);
        self.pools.parsing.reserve(&self.holders, estimate).await
    }

    /// Accounts for a stream, whose parts are parsed and analyzed between its requests too.
    pub(crate) fn try_open_stream(&self) -> Option<Reservation> {
        self.pools.streams.try_reserve(&self.holders, 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt as _;

    fn sender(tenant: &IngestBudget, name: &str, site: &str) -> SenderBudget {
        tenant.for_sender(name, site, Priority::Normal, false)
    }

    /// Reserves until the sender would have to wait.
    fn exhaust(sender: &SenderBudget) -> Vec<Reservation> {
        std::iter::from_fn(|| sender.reserve_parsing(0).now_or_never()).collect()
    }

    #[test]
    fn sender_site_and_tenant_each_leave_room_for_another() {
        let node = IngestBudget::new(MemoryBudget::from_mib(320).unwrap());
        let acme = node.for_tenant("acme");
        let senders = [
            sender(&node, "a", "eu"),
            sender(&node, "b", "eu"),
            sender(&node, "c", "eu"),
            sender(&node, "a", "us"),
            sender(&node, "a", "ap"),
            sender(&acme, "a", "eu"),
            sender(&acme, "b", "eu"),
        ];

        let held = senders.each_ref().map(exhaust);

        assert_eq!(held.each_ref().map(Vec::len), [8, 8, 0, 8, 0, 8, 0]);
    }

    #[test]
    fn text_above_the_share_is_admitted_alone_until_it_shrinks() {
        let sender = sender(&IngestBudget::default(), "a", "eu");
        let can_reserve = |bytes| sender.reserve_text(bytes).now_or_never().is_some();

        let mut huge = sender.reserve_text(usize::MAX).now_or_never().unwrap();
        assert!(can_reserve(MAX_SMALL_TEXT_BYTES));
        assert!(!can_reserve(MAX_SMALL_TEXT_BYTES + 1));

        huge.shrink_to(1);
        assert!(can_reserve(MAX_SMALL_TEXT_BYTES + 1));
    }
}
