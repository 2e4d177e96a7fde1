//! The per-node coordinator: failure detection, failure agreement, lease granting and, on the
//! leader, workload placement.
//!
//! It combines the state machines of the `coordination` crate for one process. It has no tasks or
//! connections; [`crate::member`] carries out its decisions.
//!
//! Each node judges its peers by their heartbeats, and lists those that it considers dead in its
//! own. A node or region (a *subject*) has *failed* once a majority of the voters lists it. The
//! *grantor* is the leader's record of leases, which keeps two owners from acting at once.

mod checkpoints;
mod clock;
mod heartbeat;
mod hung;
pub mod limits;
mod load;
mod ownership;
mod planner;
mod progress;
mod sites;
mod status;
mod table;

pub use checkpoints::CheckpointAges;
pub use clock::{BootClock, Clock, TokioClock};
pub use heartbeat::{Heartbeat, NodeLoad};
pub use load::{LoadReport, MeasuredLoad};
pub use ownership::{Ownership, SharedFence};
pub use sites::{NodeLoadView, SiteView, SitesView};
pub use status::{
    LeaseStatus, MovePreview, PeerLiveness, PlacementStatus, PlannedMove, WorkloadView,
};
pub use table::WorkloadOwner;

use coordination::agreement::{FailureAgreement, FailureReport, Subject, dead_subjects};
use coordination::control_log::ControlLog;
use coordination::directives::{self, RegionDirective};
use coordination::failure_detector::{FailureDetector, Liveness, LivenessChange};
use coordination::lease::{
    Grantor, LeaseRenewal, LeaseTerms, ReleasedLease, RenewalDecision, SeenEpoch,
};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

#[derive(Clone, Debug)]
struct ReceivedHeartbeat {
    at: Duration,
    beat: Heartbeat,
}

/// One member's view of its peers, and its share of the cluster's decisions.
#[derive(Debug, Default)]
pub struct Coordinator {
    me: u64,
    incarnation: u64,
    detector: FailureDetector,
    agreement: FailureAgreement,
    heartbeats: BTreeMap<u64, ReceivedHeartbeat>,
    /// The time at which each previously dead peer recovered.
    recovered_at: BTreeMap<u64, Duration>,
    sent_heartbeats: u64,
    /// Whether this node accepts workloads. It stops doing so before it shuts down.
    ready: bool,
    load: NodeLoad,
    /// Each workload's epoch, and the time at which it was first seen.
    epochs_seen: BTreeMap<u32, SeenEpoch>,
    /// The members that may own workloads.
    admitted: BTreeSet<u64>,
    /// The time at which the set of admitted nodes last changed.
    admitted_changed_at: Duration,
    /// The term that this node leads, with its lease grantor.
    grantor: Option<(u64, Grantor)>,
    /// Nodes that this leader is draining for removal.
    leaving: BTreeSet<u64>,
    /// The time since which a majority of the voters has been healthy.
    healthy_since: Option<Duration>,
    last_balanced: Duration,
    /// Workloads that should move but fit nowhere, with the reason.
    unplaced: BTreeMap<u32, String>,
    /// Members that lag behind this leader's log.
    progress: progress::Progress,
    reports: load::LoadReports,
    /// The time at which a peer last refused this node's heartbeat.
    rejected_at: Option<Duration>,
}

impl Coordinator {
    pub fn new(me: u64, incarnation: u64) -> Self {
        Self { me, incarnation, ready: true, ..Self::default() }
    }

    /// Makes the heartbeats ask any leader to move this node's workloads away.
    pub const fn stop_accepting(&mut self) {
        self.ready = false;
    }

    /// Sets the nodes that are being drained before their removal.
    pub fn set_leaving(&mut self, nodes: &BTreeSet<u64>) {
        self.leaving.clone_from(nodes);
    }

    /// Updates the coordinator from the applied state. The Raft `voters` also vote on failures.
    pub fn observe(&mut self, now: Duration, log: &ControlLog, voters: &BTreeSet<u64>) {
        self.observe_members(now, log);
        self.observe_voters(voters);
        self.observe_epochs(now, log);
    }

    fn observe_members(&mut self, now: Duration, log: &ControlLog) {
        let members = log.nodes().members();
        for id in members.keys().filter(|id| **id != self.me) {
            // The detector has room for all members. If departed ones still fill it, they are
            // dropped below, and the next call adds this peer.
            let _ = self.detector.watch(now, *id);
        }

        let departed: Vec<u64> =
            self.detector.peers().filter(|id| !members.contains_key(id)).collect();
        for id in departed {
            self.detector.unwatch(id);
            self.heartbeats.remove(&id);
            self.recovered_at.remove(&id);
            self.reports.remove(id);
        }

        let admitted = members.iter().filter(|(_, node)| node.admitted).map(|(id, _)| id);
        if !admitted.clone().eq(&self.admitted) {
            self.admitted = admitted.copied().collect();
            self.admitted_changed_at = now;
        }
    }

    fn observe_voters(&mut self, voters: &BTreeSet<u64>) {
        let subjects = voters.iter().map(|id| Subject::Node(*id));
        if !subjects.clone().eq(self.agreement.voters().iter().cloned()) {
            // Cannot fail: Raft has far fewer voters than the limit.
            let _ = self.agreement.set_voters(subjects.collect());
        }
    }

    /// Notes when each workload changed owners, from which lease waits and move cooldowns count.
    fn observe_epochs(&mut self, now: Duration, log: &ControlLog) {
        let epochs =
            log.workloads().all().iter().map(|(number, workload)| (*number, workload.epoch));
        let seen = self.epochs_seen.iter().map(|(number, seen)| (*number, seen.epoch));
        // Fast path: usually nothing has moved, and a lookup per workload is expensive.
        if epochs.clone().eq(seen) {
            return;
        }

        let with_first_seen = |(number, epoch): (u32, u64)| {
            let known = self.epochs_seen.get(&number).filter(|known| known.epoch == epoch);
            (number, known.copied().unwrap_or(SeenEpoch { epoch, since: now }))
        };
        self.epochs_seen = epochs.map(with_first_seen).collect();
    }

    /// Advances time. Returns whether any peer's liveness changed.
    pub fn tick(&mut self, now: Duration) -> bool {
        let mut changes = Vec::new();
        self.detector.tick(now, &mut changes);
        self.log_changes(&changes);

        let healthy = self.agreement.has_healthy_quorum(now);
        self.healthy_since = healthy.then(|| self.healthy_since.unwrap_or(now));
        !changes.is_empty()
    }

    /// Builds the next heartbeat for all peers.
    pub fn next_heartbeat(&mut self, now: Duration, log: &ControlLog) -> Heartbeat {
        self.sent_heartbeats += 1;
        let dead: BTreeSet<u64> = self.detector.dead().collect();
        let beat = Heartbeat {
            incarnation: self.incarnation,
            number: self.sent_heartbeats,
            ready: self.ready,
            load: self.load.clone(),
            dead: dead_subjects(log.nodes(), &dead),
        };
        self.report(now, self.me, &beat);
        beat
    }

    /// Records a peer's heartbeat. A duplicate or outdated one counts only as a sign of life.
    /// Returns whether the peer's failure report, readiness or liveness changed.
    pub fn on_heartbeat(&mut self, now: Duration, from: u64, beat: Heartbeat) -> bool {
        let mut changes = Vec::new();
        self.detector.heartbeat(now, from, &mut changes);
        if self.detector.is_damped(from) && self.is_needed_for_failover(now, from) {
            self.detector.end_damping(from, &mut changes);
        }
        if changes.iter().any(|change| change.from == Liveness::Dead) {
            self.recovered_at.insert(from, now);
        }
        self.log_changes(&changes);

        // The detector watches only members.
        if self.detector.state(from).is_none() {
            return false;
        }

        self.report(now, from, &beat);
        let known = self.heartbeats.get(&from).map(|received| &received.beat);
        if known.is_some_and(|known| known.sequence() >= beat.sequence()) {
            return false;
        }

        let changed =
            known.is_none_or(|known| known.dead != beat.dead || known.ready != beat.ready);
        let beat = Heartbeat { load: beat.load.bounded(), ..beat };
        self.heartbeats.insert(from, ReceivedHeartbeat { at: now, beat });
        changed || !changes.is_empty()
    }

    /// Returns whether `peer` is a voter, another node is falling silent, and too few voters trust
    /// each other to agree on that failure. Flap damping must then yield: it protects against
    /// needless moves, but here it would hold back a necessary one for up to half a minute.
    ///
    /// This holds before the silent node is declared dead, so the quorum never lapses.
    fn is_needed_for_failover(&self, now: Duration, peer: u64) -> bool {
        let overdue: BTreeSet<Subject> = self.detector.overdue().map(Subject::Node).collect();

        self.agreement.voters().contains(&Subject::Node(peer))
            && !overdue.is_empty()
            && !self.agreement.has_healthy_quorum_without(now, &overdue)
    }

    fn log_changes(&self, changes: &[LivenessChange]) {
        for change in changes {
            let LivenessChange { peer, from, to, phi } = *change;
            tracing::info!(node = self.me, peer, phi, ?from, ?to, "peer liveness changed");
        }
    }

    /// Passes a node's failure report to the agreement, which ignores non-voters.
    fn report(&mut self, now: Duration, from: u64, beat: &Heartbeat) {
        let report = FailureReport {
            voter: Subject::Node(from),
            number: beat.sequence(),
            dead: beat.dead.clone(),
        };
        let _ = self.agreement.record(now, report);
    }

    /// Decides a node's renewals. Leadership in `term` must be confirmed; see [`Grantor`].
    pub fn grant(
        &mut self,
        now: Duration,
        term: u64,
        node: u64,
        renewals: &[LeaseRenewal],
        log: &ControlLog,
    ) -> Vec<(LeaseRenewal, RenewalDecision)> {
        // Non-members get no leases, nor do the nodes of a region that an operator has isolated.
        let region = log.nodes().members().get(&node).map(|member| &member.region);
        let directives = directives::all(log.settings());
        let is_isolated =
            region.is_none_or(|region| directives.get(region) == Some(&RegionDirective::Isolate));

        let grantor = self.grantor(now, term);
        grantor.prune_removed(log.workloads());
        if is_isolated {
            return renewals
                .iter()
                .map(|&renewal| (renewal, RenewalDecision::NotTheOwner))
                .collect();
        }
        renewals
            .iter()
            .map(|&renewal| (renewal, grantor.decide(now, node, renewal, log.workloads())))
            .collect()
    }

    /// Records released leases. It has an effect only on the leader.
    pub fn release(&mut self, released: &[ReleasedLease], log: &ControlLog) {
        if let Some((_, grantor)) = &mut self.grantor {
            for lease in released {
                grantor.release(*lease, log.workloads());
            }
        }
    }

    /// Starts the grantor for `term` unless it is already running.
    pub fn begin_term(&mut self, now: Duration, term: u64) {
        self.grantor(now, term);
    }

    /// Forgets all grants, as after a panic. The next grantor starts like that of a new leader.
    pub fn reset_grants(&mut self) {
        self.grantor = None;
    }

    /// Returns the grantor for `term`, discarding that of any other term.
    fn grantor(&mut self, now: Duration, term: u64) -> &mut Grantor {
        self.grantor.take_if(|(known, _)| *known != term);
        let new = || (term, Grantor::new(now, LeaseTerms::default(), &self.epochs_seen));
        let (_, grantor) = self.grantor.get_or_insert_with(new);
        grantor
    }

    /// Returns the failed subjects. After a full partition some nodes reconnect before others, so
    /// votes count only once a majority has been healthy for
    /// [`QUIET_PERIOD`](limits::QUIET_PERIOD).
    fn failed(&self, now: Duration) -> BTreeSet<Subject> {
        let is_quiet = |since| now.saturating_sub(since) >= limits::QUIET_PERIOD;
        let settled = self.healthy_since.is_some_and(is_quiet);
        let mut failed = if settled { self.agreement.failed(now) } else { BTreeSet::new() };
        // Members that no longer apply the log cannot hold leases, so they fail without a vote.
        failed.extend(self.progress.stalled.iter().map(|id| Subject::Node(*id)));
        failed.extend(self.failed_by_hanging().into_iter().map(Subject::Node));
        failed
    }

    fn is_alive(&self, node: u64) -> bool {
        node == self.me || self.detector.state(node) == Some(Liveness::Alive)
    }
}

#[cfg(test)]
mod tests;
