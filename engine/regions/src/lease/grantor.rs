//! The leader's side of leases. It ensures that two owners of a workload never act at the same
//! time.

use super::{Renewal, Terms};
use crate::control_log::Workloads;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;
use threat::mutants::{Mutant, is_live};

/// The grantor's decision on a renewal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// The lease is extended.
    Acknowledged,
    /// The sender does not own the workload under this epoch, or has released the lease.
    NotTheOwner,
    /// An earlier owner may still be acting. Retry after this delay.
    TooEarly(Duration),
}

/// The grant state of one workload.
#[derive(Clone, Copy, Debug)]
struct Grant {
    epoch: u64,
    /// The time from which no earlier epoch can act.
    free: Duration,
    /// The time of this epoch's last acknowledgment.
    last: Option<Duration>,
    released: bool,
}

impl Grant {
    /// Returns the time by which this owner and all earlier ones must have stopped.
    fn may_act_until(&self, lapse: Duration) -> Duration {
        self.last.map_or(self.free, |last| self.free.max(last + lapse))
    }
}

/// The lease grantor of the Raft leader, for one term. It persists nothing: a new leader assumes
/// that every lease was just renewed.
///
/// Owners keep acting across a leader change. The new leader only has to wait for owners of earlier
/// epochs, and none of those was acknowledged after the current epoch was committed. A leader that
/// has known the epoch for a full lease therefore need not wait.
///
/// Every decision must be linearizable. After a renewal arrives, a quorum must confirm the
/// leadership, and the decision must use the state applied by then. A deposed leader thus cannot
/// acknowledge a renewal that was sent after its successor took over.
#[derive(Clone, Debug)]
pub struct Grantor {
    terms: Terms,
    /// The earliest time for granting an epoch that was unknown when this term began.
    free: Duration,
    /// Bounded by the workloads in the control log.
    grants: BTreeMap<u32, Grant>,
}

impl Grantor {
    /// Creates the grantor of a new leader. `known` holds each workload's applied epoch and the
    /// time at which this node first saw it.
    pub fn new(now: Duration, terms: Terms, known: &BTreeMap<u32, (u64, Duration)>) -> Self {
        let grant = |(workload, (epoch, since)): (&u32, &(u64, Duration))| {
            let free = now.min(*since) + terms.lapse();
            (*workload, Grant { epoch: *epoch, free, last: None, released: false })
        };
        let free = now + terms.lapse();
        Self { terms, free, grants: known.iter().map(grant).collect() }
    }

    /// Drops the grants of removed workloads, but remembers how long their last owners may act,
    /// because their entities may move to another workload. Call this before deciding a batch of
    /// renewals.
    pub fn forget_removed(&mut self, log: &Workloads) {
        // Both maps are sorted. Looking up each key took as long as deciding all renewals.
        let mut all = log.all().keys();
        if !self.grants.keys().all(|workload| all.any(|known| known == workload)) {
            let (lapse, free) = (self.terms.lapse(), &mut self.free);
            self.grants.retain(|workload, grant| {
                let stays = log.all().contains_key(workload);
                if !stays {
                    *free = (*free).max(grant.may_act_until(lapse));
                }
                stays
            });
        }
    }

    /// Decides a renewal from `node` against the applied state. Confirm leadership first, as the
    /// type's documentation describes, and read `now` afterwards.
    pub fn renewal(
        &mut self,
        now: Duration,
        node: u64,
        renewal: Renewal,
        log: &Workloads,
    ) -> Answer {
        let current = log.all().get(&renewal.workload);
        if current.is_none_or(|w| w.owner != Some(node) || w.epoch != renewal.epoch) {
            return Answer::NotTheOwner;
        }
        let grant = self.grant(renewal.workload, renewal.epoch);
        if grant.released {
            return Answer::NotTheOwner;
        }
        if now < grant.free && !is_live(Mutant::NewOwnerDoesNotWait) {
            return Answer::TooEarly(grant.free - now);
        }
        grant.last = grant.last.max(Some(now));
        Answer::Acknowledged
    }

    /// Records that the owner of this epoch has stopped for good. Its later renewals are rejected.
    pub fn release(&mut self, (workload, epoch): (u32, u64), log: &Workloads) {
        if log.all().get(&workload).is_some_and(|w| w.epoch >= epoch) {
            let known = self.grants.get(&workload).map(|g| g.epoch);
            let any = is_live(Mutant::ReleaseOfAnyEpoch);
            if any || known.is_none_or(|known| known <= epoch) {
                let grant = self.grant(workload, epoch);
                (grant.last, grant.released) = (None, true);
            }
        }
    }

    /// Returns the time of the owner's last acknowledgment in this term.
    pub fn last(&self, workload: u32) -> Option<Duration> {
        self.grants.get(&workload)?.last
    }

    /// Returns the grant for `epoch`, starting a new one if the epoch has advanced.
    fn grant(&mut self, workload: u32, epoch: u64) -> &mut Grant {
        let lapse = self.terms.lapse();
        let unknown = Grant { epoch, free: self.free, last: None, released: false };
        let grant = self.grants.entry(workload).or_insert(unknown);
        if grant.epoch < epoch {
            // The previous leader may have acknowledged an owner that this one has not heard from,
            // or an intermediate epoch that this node learned of only after its election. The
            // release of an earlier epoch does not cover those.
            let free = self.free.max(grant.may_act_until(lapse));
            *grant = Grant { epoch, free, last: None, released: false };
        }
        grant
    }
}
