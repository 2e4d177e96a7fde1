//! The state shared by all behaviours: the queue of records that the sensor will log, and the
//! internal resolver's cache.
//!
//! A behaviour emits a whole page view or session at once, including records with later times, so
//! the queue puts them in order.

use super::record::{Auth, AuthEvent, CampaignId, RecordBody, TrafficRecord};
use super::world::World;
use domain::{Text, Timestamp};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// Records waiting to be yielded in time order. The size is bounded by the output of one wake-up
/// per behaviour: a page or session each, a few hundred records at most.
#[derive(Debug, Default)]
pub(super) struct PendingRecords {
    /// The time, sequence number and slot of each record. The sequence number breaks ties.
    order: BinaryHeap<Reverse<(Timestamp, u64, u32)>>,
    slots: Vec<Option<TrafficRecord>>,
    free: Vec<u32>,
    sequence: u64,
}

impl PendingRecords {
    fn push(&mut self, record: TrafficRecord) {
        let time = record.time;
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(None);
            (self.slots.len() - 1) as u32
        });
        self.slots[slot as usize] = Some(record);
        self.order.push(Reverse((time, self.sequence, slot)));
        self.sequence += 1;
    }

    pub(super) fn next_time(&self) -> Option<Timestamp> {
        self.order.peek().map(|&Reverse((time, ..))| time)
    }

    pub(super) fn pop(&mut self) -> Option<TrafficRecord> {
        let Reverse((_, _, slot)) = self.order.pop()?;
        self.free.push(slot);
        self.slots[slot as usize].take()
    }

    #[cfg(test)]
    pub(super) fn capacity(&self) -> usize {
        self.slots.len()
    }
}

/// The simulated network, shared by all behaviours.
#[derive(Debug)]
pub(super) struct Network {
    pub world: World,
    pub pending: PendingRecords,
    /// Expiry time of each site's address in the internal resolver's cache.
    pub resolved: Vec<Timestamp>,
}

impl Network {
    pub(super) fn new(world: World) -> Self {
        let resolved = vec![Timestamp::from_micros(i64::MIN); world.sites.len()];
        Self { world, pending: PendingRecords::default(), resolved }
    }

    /// Queues a record. `campaign` is the simulated attack that caused it, or `None` if it is
    /// benign.
    pub(super) fn emit(&mut self, time: Timestamp, campaign: Option<CampaignId>, body: RecordBody) {
        self.pending.push(TrafficRecord { time, campaign, body });
    }

    /// Emits a line of a machine's authentication log.
    pub(super) fn auth(
        &mut self,
        time: Timestamp,
        campaign: Option<CampaignId>,
        host: &Text,
        pid: u32,
        user: &Text,
        event: AuthEvent,
    ) {
        let auth = Auth { host: host.clone(), pid, user: user.clone(), event };
        self.emit(time, campaign, RecordBody::Auth(Box::new(auth)));
    }
}
