//! Gossip scheduling: decides to which members a node pushes changes, and when it runs anti-entropy
//! with each. Anti-entropy repairs skipped and lost pushes, so a slow member never holds back the
//! others.
//!
//! The caller sends the messages and reports the results. [`GossipLinks`] tracks each member, and a
//! [`SyncSession`] drives the [`anti_entropy`](crate::anti_entropy) protocol.

mod comparison;

pub use comparison::{Comparison, ROUNDS, Reply, STEPS};

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use threat::entropy::Rng;

/// Maximum number of unacknowledged batches per member.
pub const IN_FLIGHT: usize = 4;

/// Delay before retrying an unresponsive member. It is short so that repair starts as soon as a
/// link heals.
pub const PROBE_EVERY: Duration = Duration::from_millis(200);

/// A member that started a sync with this node so recently is repairing both sides. A second sync
/// would send everything twice.
pub const ASKED_LATELY: Duration = Duration::from_secs(1);

/// The state of the link to one member. Times are on the local monotonic clock.
#[derive(Clone, Debug, Default)]
pub struct Link {
    /// Whether the member responded to the last request.
    pub answers: bool,
    /// The time of the last completed sync round.
    pub compared: Option<Duration>,
    /// Whether that round found the replicas equal.
    pub equal: bool,
    /// Number of batches that were skipped or lost.
    pub missed: u64,
    /// The error that made the member unreachable.
    pub trouble: Option<String>,
    /// Whether a sync has completed since the last failure.
    settled: bool,
    comparing: bool,
    /// Whether the member missed a batch after the last sync began, which that sync may not cover.
    behind: bool,
    in_flight: usize,
    tried: Option<Duration>,
    asked: Option<Duration>,
}

/// The links to all other members, by id.
#[derive(Clone, Debug, Default)]
pub struct Links {
    all: BTreeMap<u64, Link>,
    /// The time of the next sync with a random member.
    next: Option<Duration>,
}

impl Links {
    /// Adds links to new members and drops those to former members.
    pub fn know(&mut self, members: &BTreeSet<u64>) {
        self.all.retain(|id, _| members.contains(id));
        for id in members {
            self.all.entry(*id).or_default();
        }
    }

    pub const fn all(&self) -> &BTreeMap<u64, Link> {
        &self.all
    }

    /// Returns the reachable members.
    pub fn answering(&self) -> BTreeSet<u64> {
        self.all.iter().filter(|(_, link)| link.answers).map(|(id, _)| *id).collect()
    }

    /// Reserves an in-flight slot for a batch. Returns `false` and counts a miss if the member is
    /// unreachable or has no free slot.
    pub fn may_send(&mut self, id: u64) -> bool {
        let Some(link) = self.all.get_mut(&id) else { return false };
        let may = link.answers && link.in_flight < IN_FLIGHT;
        if may {
            link.in_flight += 1;
        } else {
            link.miss();
        }
        may
    }

    /// Records that a batch was delivered.
    pub fn arrived(&mut self, id: u64) {
        if let Some(link) = self.all.get_mut(&id) {
            link.in_flight = link.in_flight.saturating_sub(1);
        }
    }

    /// Records that a batch was lost.
    pub fn lost(&mut self, id: u64, trouble: String) {
        self.arrived(id);
        self.failed(id, trouble);
        if let Some(link) = self.all.get_mut(&id) {
            link.miss();
        }
    }

    /// Marks a member as unreachable.
    pub fn failed(&mut self, id: u64, trouble: String) {
        if let Some(link) = self.all.get_mut(&id) {
            (link.answers, link.settled, link.trouble) = (false, false, Some(trouble));
        }
    }

    /// Records that the member started a sync with this node.
    pub fn asked(&mut self, id: u64, now: Duration) {
        if let Some(link) = self.all.get_mut(&id) {
            link.asked = Some(now);
        }
    }

    /// Starts the syncs that are due and returns their peers: members with a new or failed link,
    /// members that missed a batch and have none in flight, and one random reachable member at
    /// random intervals between `min` and `max`.
    pub fn begin(
        &mut self,
        now: Duration,
        (least, greatest): (Duration, Duration),
        rng: &mut Rng,
    ) -> BTreeSet<u64> {
        let mut with = self.due(now);
        if self.next.is_none_or(|next| now >= next) {
            let idle = |(id, link): (&u64, &Link)| (link.answers && !link.comparing).then_some(*id);
            let idle: Vec<u64> = self.all.iter().filter_map(idle).collect();
            // Skip the first one, so that nodes do not all sync at startup.
            with.extend(self.next.and_then(|_| rng.pick(&idle)));
            self.next = Some(now + least + (greatest - least).mul_f64(rng.unit()));
        }
        for id in &with {
            if let Some(link) = self.all.get_mut(id) {
                (link.comparing, link.behind) = (true, false);
            }
        }
        with
    }

    fn due(&self, now: Duration) -> BTreeSet<u64> {
        let due = |link: &Link| {
            let waits = link.tried.is_some_and(|at| now.saturating_sub(at) < PROBE_EVERY);
            let behind = !link.settled || (link.behind && link.in_flight == 0);
            behind && !link.comparing && !waits
        };
        self.all.iter().filter(|(_, link)| due(link)).map(|(id, _)| *id).collect()
    }

    /// Records the end of a sync, successful or not.
    pub fn end(&mut self, id: u64, now: Duration) {
        if let Some(link) = self.all.get_mut(&id) {
            (link.comparing, link.tried) = (false, Some(now));
        }
    }

    /// Marks the member as reachable. Returns whether it recently started a sync of its own.
    fn answered(&mut self, id: u64, now: Duration) -> bool {
        let Some(link) = self.all.get_mut(&id) else { return false };
        link.answers = true;
        link.asked.is_some_and(|at| now.saturating_sub(at) < ASKED_LATELY)
    }

    /// Records a completed sync round.
    fn compared(&mut self, id: u64, equal: bool, now: Duration) {
        if let Some(link) = self.all.get_mut(&id) {
            (link.compared, link.equal, link.settled) = (Some(now), equal, true);
            link.trouble = None;
        }
    }
}

impl Link {
    const fn miss(&mut self) {
        self.missed += 1;
        self.behind = true;
    }
}

#[cfg(test)]
mod tests;
