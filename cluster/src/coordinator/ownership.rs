//! Workload ownership and leases, for code that routes events or performs effects.
//!
//! The control log assigns a workload to a node, which may act only while the leader keeps
//! acknowledging its lease renewals.

use super::checkpoints::CheckpointTimes;
use super::clock::Clock;
use super::limits::{LEASE_RETRY_INTERVAL, MAX_WORKLOADS};
use super::status::LeaseStatus;
use super::table::{RoutingTable, WorkloadOwner};
use coordination::control_log::{ControlLog, Workloads};
use coordination::lease::{
    Fence, FenceError, Lease, LeaseRenewal, LeaseTerms, MAX_PENDING_RENEWALS, ReleasedLease,
    RenewalDecision,
};
use domain::lock;
use domain::mutants::{Mutant, is_live};
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock};
use std::time::Duration;
use tokio::sync::watch;

/// This node's view of workload ownership, and the leases that it holds. Cheap to clone.
#[derive(Clone, derive_more::Debug)]
#[debug("Ownership({:?})", self.active_leases())]
pub struct Ownership {
    pub(super) shared: Arc<Shared>,
}

pub(super) struct Shared {
    me: u64,
    incarnation: u64,
    pub(super) clock: Arc<dyn Clock>,
    table: RwLock<RoutingTable>,
    leases: Mutex<BTreeMap<u32, LeaseEntry>>,
    /// The time of the oldest renewal request since the leader's last response.
    unanswered_since: Mutex<Option<Duration>>,
    detached_since: Mutex<Option<Duration>>,
    changes: watch::Sender<u64>,
    pub(super) checkpoint_times: Mutex<CheckpointTimes>,
}

/// A lease of this node.
struct LeaseEntry {
    lease: Lease,
    last_request: Option<Duration>,
    /// Acknowledged renewals, each waiting for this node to apply the leader's log index. All are
    /// retained, because a node that always lags slightly would otherwise never activate one.
    pending_acks: VecDeque<(u64, LeaseRenewal)>,
    /// Whether the lease was valid at the last notification.
    was_valid: bool,
}

impl LeaseEntry {
    const fn new(lease: Lease) -> Self {
        Self { lease, last_request: None, pending_acks: VecDeque::new(), was_valid: false }
    }

    /// Returns whether the regular renewal is due, or the retry for a lease that is not valid.
    fn needs_renewal(&self, now: Duration) -> bool {
        let can_retry =
            self.last_request.is_none_or(|at| now.saturating_sub(at) >= LEASE_RETRY_INTERVAL);
        self.lease.is_renewal_due(now) || (can_retry && !self.lease.can_act(now))
    }
}

impl Ownership {
    pub fn new(me: u64, incarnation: u64, clock: Arc<dyn Clock>) -> Self {
        let shared = Arc::new(Shared {
            me,
            incarnation,
            clock,
            table: RwLock::default(),
            leases: Mutex::default(),
            unanswered_since: Mutex::default(),
            detached_since: Mutex::default(),
            changes: watch::Sender::new(0),
            checkpoint_times: Mutex::default(),
        });
        Self { shared }
    }

    pub fn owner_of(&self, shard: u32) -> Option<Arc<WorkloadOwner>> {
        let table = self.table();
        table.owned.get(table.shards.get(&shard)?).cloned()
    }

    pub fn workload_of(&self, shard: u32) -> Option<u32> {
        self.table().shards.get(&shard).copied()
    }

    /// Returns the fencing token if this node holds a valid lease on the workload. Call this
    /// immediately before each effect.
    pub fn lease_epoch(&self, workload: u32) -> Option<u64> {
        let now = self.shared.clock.now();
        let leases = self.leases();
        let entry = leases.get(&workload)?;
        self.can_act(entry, now).then(|| entry.lease.epoch())
    }

    fn can_act(&self, entry: &LeaseEntry, now: Duration) -> bool {
        entry.lease.can_act(now) || (is_live(Mutant::DetachedNodeResponds) && self.is_detached())
    }

    /// Returns the epoch of each workload whose events this node may analyze: those that it has
    /// leased or, while it is detached, all that it last owned. Analysis by two owners is safe,
    /// because findings merge and checkpoints are fenced.
    pub fn analysis_epochs(&self) -> BTreeMap<u32, u64> {
        if !self.is_detached() {
            return self.active_leases();
        }
        self.leases().iter().map(|(workload, entry)| (*workload, entry.lease.epoch())).collect()
    }

    /// Returns whether this node's region is cut off from the quorum and continues on its own.
    pub fn is_detached(&self) -> bool {
        lock(&self.shared.detached_since).is_some()
    }

    /// Returns the time for which this node has been detached, or zero if it is not.
    pub(crate) fn detached_for(&self) -> Duration {
        let since = *lock(&self.shared.detached_since);
        since.map_or(Duration::ZERO, |since| self.shared.clock.now().saturating_sub(since))
    }

    /// Sets whether this node is detached, and returns whether that is a change.
    pub(crate) fn set_detached(&self, is_detached: bool) -> bool {
        let mut since = lock(&self.shared.detached_since);
        let has_changed = since.is_some() != is_detached;
        if has_changed {
            *since = is_detached.then(|| self.shared.clock.now());
        }
        has_changed
    }

    /// Returns the time for which the leader has not responded to this node's renewals.
    pub(crate) fn unanswered_for(&self) -> Duration {
        let since = *lock(&self.shared.unanswered_since);
        since.map_or(Duration::ZERO, |since| self.shared.clock.now().saturating_sub(since))
    }

    /// Returns the epoch of each workload with a valid lease.
    pub fn active_leases(&self) -> BTreeMap<u32, u64> {
        let mut all = BTreeMap::new();
        self.for_each_lease(|workload, epoch| _ = all.insert(workload, epoch));
        all
    }

    /// Subscribes to changes of owners and of this node's leases. Expiry is signaled slightly late;
    /// [`Self::lease_epoch`] is always current.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.shared.changes.subscribe()
    }

    /// Calls `f` with the workload and epoch of each valid lease, in workload order.
    pub fn for_each_lease(&self, mut f: impl FnMut(u32, u64)) {
        let now = self.shared.clock.now();
        for (workload, entry) in self.leases().iter() {
            if self.can_act(entry, now) {
                f(*workload, entry.lease.epoch());
            }
        }
    }

    pub(super) fn lease_statuses(&self) -> BTreeMap<u32, LeaseStatus> {
        let now = self.shared.clock.now();
        let mut statuses = BTreeMap::new();
        for (workload, entry) in self.leases().iter() {
            let left = entry.lease.remaining(now);
            if !left.is_zero() {
                let left_ms = left.as_millis() as u64;
                statuses.insert(*workload, LeaseStatus { epoch: entry.lease.epoch(), left_ms });
            }
        }
        statuses
    }

    /// Updates the view. Returns the released leases, which the caller must report to the leader.
    pub fn observe(&self, log: &ControlLog) -> Vec<ReleasedLease> {
        let is_table_stale = !self.table().is_current(log);
        let released = self.update_leases(log);
        self.on_applied(log.applied());

        if is_table_stale {
            self.shared.table.write().unwrap_or_else(PoisonError::into_inner).update(log);
        }
        if is_table_stale || !released.is_empty() {
            self.notify();
        }
        released
    }

    /// Creates leases for new assignments to this node, and releases and returns the lost ones.
    fn update_leases(&self, log: &ControlLog) -> Vec<ReleasedLease> {
        let me = self.shared.me;
        let workloads = log.workloads().all();
        let is_assigned = |number: &u32, lease: &Lease| {
            workloads.get(number).is_some_and(|workload| {
                workload.owner == Some(me) && workload.epoch == lease.epoch()
            })
        };

        let mut released = Vec::new();
        let mut leases = self.leases();
        // Fast path: usually all leases remain.
        if !leases.iter().all(|(number, entry)| is_assigned(number, &entry.lease)) {
            leases.retain(|number, entry| {
                let stays = is_assigned(number, &entry.lease);
                if !stays {
                    released.push(entry.lease.release());
                }
                stays
            });
        }

        let is_member = log.nodes().members().contains_key(&me);
        let owned =
            workloads.iter().filter(|(_, workload)| is_member && workload.owner == Some(me));
        for (&number, workload) in owned {
            leases.entry(number).or_insert_with(|| {
                let terms = LeaseTerms::default();
                LeaseEntry::new(Lease::new(number, workload.epoch, self.shared.incarnation, terms))
            });
        }
        released
    }

    /// Activates the renewals that were waiting for `applied`. This suffices for commands that
    /// affect neither nodes nor owners; [`Self::observe`] also does it.
    pub fn on_applied(&self, applied: u64) {
        for entry in self.leases().values_mut() {
            while let Some((_, renewal)) =
                entry.pending_acks.pop_front_if(|(index, _)| *index <= applied)
            {
                entry.lease.on_ack(renewal);
            }
        }
    }

    /// Returns the renewals that are due. Send them immediately.
    pub fn due_renewals(&self) -> Vec<LeaseRenewal> {
        let now = self.shared.clock.now();
        let mut leases = self.leases();
        let max_renewals = leases.len().min(MAX_WORKLOADS);

        let mut renewals = Vec::new();
        for entry in leases.values_mut() {
            if entry.needs_renewal(now) && renewals.len() < MAX_WORKLOADS {
                // Usually either all or none are due, so the first allocates room for all.
                renewals.reserve_exact(max_renewals - renewals.len());
                entry.last_request = Some(now);
                renewals.extend(entry.lease.renew(now));
            }
        }

        // A node without leases sends no renewals, so it is not waiting for a response.
        let mut unanswered_since = lock(&self.shared.unanswered_since);
        if leases.is_empty() {
            *unanswered_since = None;
        } else if !renewals.is_empty() {
            unanswered_since.get_or_insert(now);
        }
        renewals
    }

    /// Handles the leader's decisions, made at log index `at`. They take effect only once this node
    /// has applied that index. Otherwise a node that receives acknowledgments but no entries could
    /// act on stale state forever.
    /// `applied` is the index that this node has applied so far.
    pub fn on_decisions(
        &self,
        applied: u64,
        at: u64,
        decisions: Vec<(LeaseRenewal, RenewalDecision)>,
    ) {
        *lock(&self.shared.unanswered_since) = None;
        let is_caught_up = applied >= at || is_live(Mutant::StaleRenewalsCount);

        let mut leases = self.leases();
        for (renewal, decision) in decisions {
            if decision != RenewalDecision::Acknowledged {
                continue;
            }
            let Some(entry) = leases.get_mut(&renewal.workload) else { continue };

            if is_caught_up {
                entry.lease.on_ack(renewal);
                continue;
            }
            if entry.pending_acks.len() >= MAX_PENDING_RENEWALS {
                entry.pending_acks.pop_front();
            }
            entry.pending_acks.push_back((at, renewal));
        }
        drop(leases);

        self.poll_validity();
    }

    /// Notifies subscribers if any lease became valid or expired since the last call.
    pub fn poll_validity(&self) {
        let now = self.shared.clock.now();
        let mut changed = false;
        for entry in self.leases().values_mut() {
            let is_valid = entry.lease.can_act(now);
            changed |= is_valid != entry.was_valid;
            entry.was_valid = is_valid;
        }
        if changed {
            self.notify();
        }
    }

    fn notify(&self) {
        self.shared.changes.send_modify(|count| *count += 1);
    }

    fn table(&self) -> std::sync::RwLockReadGuard<'_, RoutingTable> {
        // Nothing panics while holding this lock.
        self.shared.table.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn leases(&self) -> MutexGuard<'_, BTreeMap<u32, LeaseEntry>> {
        lock(&self.shared.leases)
    }
}

/// A shared fence against former owners. Check it wherever a message with an epoch arrives. It also
/// learns epochs from the control log. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct SharedFence(Arc<Mutex<Fence>>);

impl SharedFence {
    /// Rejects a message that the workload's owner sent under `epoch` if a later one is known.
    pub fn admit(&self, workload: u32, epoch: u64) -> Result<(), FenceError> {
        lock(&self.0).admit(workload, epoch)
    }

    pub fn rejected(&self) -> u64 {
        lock(&self.0).rejected()
    }

    /// Learns the current epochs, so that a former owner is rejected even before the new one has
    /// sent anything.
    pub fn observe(&self, log: &Workloads) {
        lock(&self.0).observe(log);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use coordination::control_log::{Client, Command, CommandRequest};

    struct FrozenClock;

    impl Clock for FrozenClock {
        fn now(&self) -> Duration {
            Duration::from_secs(10)
        }
    }

    fn apply(log: &mut ControlLog, command: Command) {
        let sequence = log.applied() + 1;
        let request = CommandRequest { client: Client::default(), sequence, command };
        assert_eq!(log.apply(sequence, &request).rejection(), None);
    }

    /// Returns a log in which node 1 owns workload 7.
    fn log() -> ControlLog {
        let mut log = ControlLog::default();
        let region = || "eu".into();
        apply(&mut log, Command::AddRegion { region: region() });
        let (name, address, incarnation) = ("one".into(), "h:1".into(), 1);
        let join = Command::JoinNode { node: 1, name, region: region(), address, incarnation };
        apply(&mut log, join);
        apply(&mut log, Command::AdmitNode { node: 1 });
        let (shards, home, failover) = ([7].into(), region(), region());
        apply(&mut log, Command::DefineWorkload { workload: 7, shards, home, failover });
        let (owner, expected_epoch) = (Some(1), 0);
        apply(&mut log, Command::AssignWorkload { workload: 7, owner, expected_epoch });
        log
    }

    #[test]
    fn ack_takes_effect_after_applying_leader_index() {
        let (mut log, ownership) = (log(), Ownership::new(1, 1, Arc::new(FrozenClock)));
        ownership.observe(&log);
        let renewal = ownership.due_renewals()[0];
        let applied = log.applied();
        ownership.on_decisions(
            applied,
            applied + 1,
            vec![(renewal, RenewalDecision::Acknowledged)],
        );
        assert_eq!(ownership.lease_epoch(7), None, "the leader's entry is not applied yet");
        ownership.observe(&log);
        assert_eq!(ownership.lease_epoch(7), None);
        apply(&mut log, Command::SetFlag { name: "a".into(), value: None });
        ownership.observe(&log);
        assert_eq!(ownership.lease_epoch(7), Some(1));
    }

    /// A node that always lags by one entry can still act.
    #[test]
    fn later_ack_does_not_replace_pending_ack() {
        let (mut log, ownership) = (log(), Ownership::new(1, 1, Arc::new(FrozenClock)));
        ownership.observe(&log);
        let renewal = ownership.due_renewals()[0];
        let later = LeaseRenewal { sequence: renewal.sequence + 1, ..renewal };
        for (ahead, renewal) in [(1, renewal), (2, later)] {
            let applied = log.applied();
            ownership.on_decisions(
                applied,
                applied + ahead,
                vec![(renewal, RenewalDecision::Acknowledged)],
            );
        }
        apply(&mut log, Command::SetFlag { name: "a".into(), value: None });
        ownership.observe(&log);
        assert_eq!(ownership.lease_epoch(7), Some(1));
    }

    #[test]
    fn ownership_table_tracks_control_log() {
        let (mut log, ownership) = (log(), Ownership::new(2, 1, Arc::new(FrozenClock)));
        ownership.observe(&log);
        assert_eq!(ownership.owner_of(7).map(|o| (o.node, o.epoch)), Some((1, 1)));
        let changes = ownership.changes();
        ownership.observe(&log);
        assert!(!changes.has_changed().unwrap(), "nothing changed");
        let address = "h:2".into();
        let (name, region) = ("one".into(), "eu".into());
        apply(&mut log, Command::JoinNode { node: 1, name, region, address, incarnation: 2 });
        ownership.observe(&log);
        assert_eq!(ownership.owner_of(7).unwrap().address, "h:2");
        apply(&mut log, Command::AssignWorkload { workload: 7, owner: None, expected_epoch: 1 });
        ownership.observe(&log);
        assert_eq!(ownership.owner_of(7), None);
        assert_eq!(ownership.workload_of(7), Some(7));
        apply(&mut log, Command::RemoveWorkload { workload: 7, expected_epoch: 2 });
        ownership.observe(&log);
        assert_eq!((ownership.workload_of(7), changes.has_changed().unwrap()), (None, true));
    }
}
