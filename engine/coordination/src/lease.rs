//! Leases, which determine the node that may act for a workload and for how long (after Gray,
//! Cheriton: "Leases", SOSP 1989).
//!
//! There are three state machines:
//!
//! - [`Lease`] runs on the owner, which may act while the lease is valid on its own clock. The
//!   lease counts from when the renewal was *sent*, because the delay of the response is unknown.
//! - [`Grantor`] runs on the Raft leader. It acknowledges renewals of the current epoch, and a new
//!   owner's first renewal only once the previous lease must have expired.
//! - [`Fence`] runs on the receiver of effects and rejects earlier epochs, because an owner can be
//!   paused right after checking its lease and act when it resumes.
//!
//! Clocks are never compared. The assumptions are that during one lease no clock drifts from true
//! time by more than [`LeaseTerms::drift_permille`], and that clocks keep counting while a machine
//! is suspended. Fencing still works if they are violated; only unfenced external effects, such as
//! firewall changes, could then come from two owners.

mod fence;
mod grantor;

pub use fence::{Fence, FenceError, MAX_FENCED};
pub use grantor::{Grantor, RenewalDecision, SeenEpoch};

use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::time::Duration;

/// Maximum number of in-flight renewals tracked. At four per second they span twice the lease
/// length, so acknowledging an older one would grant no time.
pub const MAX_PENDING_RENEWALS: usize = 16;

/// Lease parameters, which must be the same on all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseTerms {
    /// The time for which an owner may act after sending a renewal that is acknowledged.
    pub length: Duration,
    /// Maximum clock drift in thousandths. Must be below 1000.
    pub drift_permille: u32,
}

impl Default for LeaseTerms {
    /// Two seconds with 5% drift, which is more than any working clock has.
    fn default() -> Self {
        Self { length: Duration::from_secs(2), drift_permille: 50 }
    }
}

impl LeaseTerms {
    /// Returns the time that a grantor must wait until an acknowledged lease has expired on every
    /// clock: 2.21 s by default. A slow owner clock stretches the lease to `length / (1 - drift)`,
    /// and a fast grantor clock counts `1 + drift` times that.
    pub fn safe_wait(&self) -> Duration {
        let drift = u128::from(self.drift_permille.min(999));
        let drift = if is_live(Mutant::LeaseWithoutDrift) { 0 } else { drift };
        let nanos = (self.length.as_nanos() * (1_000 + drift)).div_ceil(1_000 - drift);
        Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
    }
}

/// A request to extend a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseRenewal {
    pub workload: u32,
    pub epoch: u64,
    /// Increases with each renewal, including across restarts of the node.
    pub sequence: u64,
}

/// A renewal that has not been acknowledged yet.
#[derive(Clone, Copy, Debug)]
struct SentRenewal {
    sequence: u64,
    at: Duration,
}

/// A node's right to act for one workload under one epoch. The node creates a new lease for each
/// assignment that it observes.
#[derive(Clone, Debug)]
pub struct Lease {
    workload: u32,
    epoch: u64,
    terms: LeaseTerms,
    sent: VecDeque<SentRenewal>,
    next_sequence: u64,
    /// The send time of the latest acknowledged renewal.
    held_from: Option<Duration>,
    released: bool,
}

impl Lease {
    /// Creates a lease that is invalid until its first renewal is acknowledged. An epoch survives a
    /// restart of its owner, so sequence numbers include `incarnation`: an acknowledgment meant for
    /// the previous process must not validate this lease.
    pub const fn new(workload: u32, epoch: u64, incarnation: u64, terms: LeaseTerms) -> Self {
        let sent = VecDeque::new();
        let next_sequence = incarnation << 32;
        Self { workload, epoch, terms, sent, next_sequence, held_from: None, released: false }
    }

    /// Returns the fencing token for effects.
    pub const fn epoch(&self) -> u64 {
        self.epoch
    }

    /// Returns a renewal to send, or `None` after release. `now` must be read before sending.
    pub fn renew(&mut self, now: Duration) -> Option<LeaseRenewal> {
        let is_first = self.sent.is_empty() && self.held_from.is_none();
        if self.released || (is_live(Mutant::RenewalsEnd) && !is_first) {
            return None;
        }

        let sequence = self.next_sequence;
        self.next_sequence += 1;
        if self.sent.len() >= MAX_PENDING_RENEWALS {
            self.sent.pop_front();
        }
        self.sent.push_back(SentRenewal { sequence, at: now });
        Some(LeaseRenewal { workload: self.workload, epoch: self.epoch, sequence })
    }

    /// Handles an acknowledgment. Duplicate, stale and foreign ones are ignored.
    pub fn on_ack(&mut self, renewal: LeaseRenewal) {
        if renewal.workload != self.workload || renewal.epoch != self.epoch || self.released {
            return;
        }
        let Some(acked) = self.sent.iter().find(|sent| sent.sequence == renewal.sequence) else {
            return;
        };

        self.held_from = self.held_from.max(Some(acked.at));
        // Earlier in-flight renewals cannot extend the lease any further.
        self.sent.retain(|sent| sent.sequence > renewal.sequence);
    }

    /// Returns whether an effect may start. Check this immediately before each effect.
    pub fn can_act(&self, now: Duration) -> bool {
        !self.remaining(now).is_zero()
    }

    /// Returns the remaining validity. An effect that would take longer must not start.
    pub fn remaining(&self, now: Duration) -> Duration {
        let held = self.held_from.filter(|_| !self.released);
        if held.is_some() && is_live(Mutant::LeaseNeverLapses) {
            return self.terms.length;
        }
        held.map_or(Duration::ZERO, |from| (from + self.terms.length).saturating_sub(now))
    }

    /// Renewals are due every quarter of a lease, so three may be lost.
    pub fn is_renewal_due(&self, now: Duration) -> bool {
        let last = self.sent.back().map(|sent| sent.at).max(self.held_from);
        !self.released && last.is_none_or(|at| now.saturating_sub(at) >= self.terms.length / 4)
    }

    /// Releases the lease permanently. Pass the result to [`Grantor::release`] so that the next
    /// owner need not wait.
    pub fn release(&mut self) -> ReleasedLease {
        self.released = true;
        self.held_from = None;
        self.sent.clear();
        ReleasedLease { workload: self.workload, epoch: self.epoch }
    }
}

/// An owner's notice that it has stopped acting for a workload under this epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReleasedLease {
    pub workload: u32,
    pub epoch: u64,
}

#[cfg(test)]
mod property_tests;
#[cfg(test)]
mod tests;
