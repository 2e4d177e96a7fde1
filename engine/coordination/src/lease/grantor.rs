//! The leader's side of leases. It ensures that two owners of a workload never act at the same
//! time.
//!
//! An owner keeps sending *renewals*, and may act for one lease after each acknowledged one. After
//! `safe_wait`, such a lease has expired on every clock, allowing for drift.

use super::{LeaseRenewal, LeaseTerms, ReleasedLease};
use crate::control_log::Workloads;
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// The grantor's decision on a renewal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RenewalDecision {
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
    safe_from: Duration,
    /// The time of this epoch's last acknowledgment.
    last_ack: Option<Duration>,
    released: bool,
}

impl Grant {
    const fn new(epoch: u64, safe_from: Duration) -> Self {
        Self { epoch, safe_from, last_ack: None, released: false }
    }

    /// Returns the time by which this owner and all earlier ones must have stopped.
    fn expires_at(&self, safe_wait: Duration) -> Duration {
        self.last_ack.map_or(self.safe_from, |last| self.safe_from.max(last + safe_wait))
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
    terms: LeaseTerms,
    /// The earliest time for granting an epoch that was unknown when this term began.
    safe_from: Duration,
    /// Bounded by the workloads in the control log.
    grants: BTreeMap<u32, Grant>,
}

/// A workload's epoch, and the time at which this node first saw it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeenEpoch {
    pub epoch: u64,
    pub since: Duration,
}

impl Grantor {
    /// Creates the grantor of a new leader. `known` holds each workload's applied epoch.
    pub fn new(now: Duration, terms: LeaseTerms, known: &BTreeMap<u32, SeenEpoch>) -> Self {
        let safe_wait = terms.safe_wait();
        let grants = known
            .iter()
            .map(|(&workload, &SeenEpoch { epoch, since })| {
                (workload, Grant::new(epoch, now.min(since) + safe_wait))
            })
            .collect();
        Self { terms, safe_from: now + safe_wait, grants }
    }

    /// Drops the grants of removed workloads, but remembers how long their last owners may act,
    /// because their entities may move to another workload. Call this before deciding a batch of
    /// renewals.
    pub fn prune_removed(&mut self, log: &Workloads) {
        // Fast path: every grant's workload still exists. Both maps are sorted, so one shared
        // iterator checks this in a single pass, which is much cheaper than a lookup per key.
        let mut existing = log.all().keys();
        if self.grants.keys().all(|workload| existing.any(|known| known == workload)) {
            return;
        }

        let safe_wait = self.terms.safe_wait();
        self.grants.retain(|workload, grant| {
            let exists = log.all().contains_key(workload);
            if !exists {
                self.safe_from = self.safe_from.max(grant.expires_at(safe_wait));
            }
            exists
        });
    }

    /// Decides a renewal from `node` against the applied state. Confirm leadership first, as the
    /// type's documentation describes, and read `now` afterwards.
    pub fn decide(
        &mut self,
        now: Duration,
        node: u64,
        renewal: LeaseRenewal,
        log: &Workloads,
    ) -> RenewalDecision {
        let current = log.all().get(&renewal.workload);
        if current
            .is_none_or(|current| current.owner != Some(node) || current.epoch != renewal.epoch)
        {
            return RenewalDecision::NotTheOwner;
        }

        let grant = self.grant(renewal.workload, renewal.epoch);
        if grant.released {
            return RenewalDecision::NotTheOwner;
        }
        if now < grant.safe_from && !is_live(Mutant::NewOwnerDoesNotWait) {
            return RenewalDecision::TooEarly(grant.safe_from - now);
        }

        grant.last_ack = grant.last_ack.max(Some(now));
        RenewalDecision::Acknowledged
    }

    /// Records that the owner of this epoch has stopped for good. Its later renewals are rejected.
    pub fn release(&mut self, lease: ReleasedLease, log: &Workloads) {
        let ReleasedLease { workload, epoch } = lease;

        // Ignore an epoch that has not been assigned, or whose successor already has the grant.
        if log.all().get(&workload).is_none_or(|current| current.epoch < epoch) {
            return;
        }
        let is_superseded = self.grants.get(&workload).is_some_and(|grant| grant.epoch > epoch);
        if is_superseded && !is_live(Mutant::ReleaseOfAnyEpoch) {
            return;
        }

        // Without an acknowledgment, the next owner does not wait for this lease to expire.
        let grant = self.grant(workload, epoch);
        grant.last_ack = None;
        grant.released = true;
    }

    /// Returns the time of the owner's last acknowledgment in this term.
    pub fn last_ack(&self, workload: u32) -> Option<Duration> {
        self.grants.get(&workload)?.last_ack
    }

    /// Returns the grant for `epoch`, starting a new one if the epoch has advanced.
    fn grant(&mut self, workload: u32, epoch: u64) -> &mut Grant {
        let safe_wait = self.terms.safe_wait();
        let grant = self.grants.entry(workload).or_insert(Grant::new(epoch, self.safe_from));
        if grant.epoch < epoch {
            // The previous leader may have acknowledged an owner that this one has not heard from,
            // or an intermediate epoch that this node learned of only after its election. The
            // release of an earlier epoch does not cover those.
            let safe_from = self.safe_from.max(grant.expires_at(safe_wait));
            *grant = Grant::new(epoch, safe_from);
        }
        grant
    }
}
