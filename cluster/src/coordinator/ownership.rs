//! Workload ownership and leases, for code that routes events or performs effects.

use super::carried::Carried;
use super::clock::Clock;
use super::limits::{ASK_AGAIN, WORKLOADS};
use super::table::{Owned, Table};
use super::view::Held;
use regions::control_log::{ControlLog, Workloads};
use regions::lease::{Answer, Fence, Lease, RENEWALS, Refused, Renewal, Terms};
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock};
use std::time::Duration;
use threat::mutants::{Mutant, is_live};
use tokio::sync::watch;

/// This node's view of workload ownership, and the leases that it holds. Cheap to clone.
#[derive(Clone)]
pub struct Ownership(pub(super) Arc<Shared>);

pub(super) struct Shared {
    me: u64,
    incarnation: u64,
    terms: Terms,
    pub(super) clock: Arc<dyn Clock>,
    table: RwLock<Table>,
    leases: Mutex<BTreeMap<u32, Kept>>,
    told: watch::Sender<u64>,
    pub(super) carried: Mutex<Carried>,
}

/// A lease of this node.
struct Kept {
    lease: Lease,
    asked: Option<Duration>,
    /// Acknowledged renewals, each waiting for this node to apply the leader's log index. All are
    /// retained, because a node that always lags slightly would otherwise never activate one.
    ahead: VecDeque<(u64, Renewal)>,
    /// Whether the lease was valid at the last notification.
    acts: bool,
}

impl Ownership {
    /// Creates the view for one incarnation of node `me`.
    pub fn new(me: u64, incarnation: u64, clock: Arc<dyn Clock>) -> Self {
        Self(Arc::new(Shared {
            me,
            incarnation,
            terms: Terms::default(),
            clock,
            table: RwLock::default(),
            leases: Mutex::default(),
            told: watch::Sender::new(0),
            carried: Mutex::default(),
        }))
    }

    /// Returns the owner of a shard's workload, if any.
    pub fn of_shard(&self, shard: u32) -> Option<Arc<Owned>> {
        // Nothing panics while holding this lock.
        let table = self.0.table.read().unwrap_or_else(PoisonError::into_inner);
        table.owned.get(table.shards.get(&shard)?).cloned()
    }

    /// Returns the workload that contains `shard`.
    pub fn workload_of(&self, shard: u32) -> Option<u32> {
        let table = self.0.table.read().unwrap_or_else(PoisonError::into_inner);
        table.shards.get(&shard).copied()
    }

    /// Returns the fencing token if this node holds a valid lease on the workload. Call this
    /// immediately before each effect.
    pub fn acts(&self, workload: u32) -> Option<u64> {
        let now = self.0.clock.now();
        let leases = self.leases();
        let kept = leases.get(&workload)?;
        kept.lease.may_act(now).then(|| kept.lease.epoch())
    }

    /// Returns the epoch of each workload with a valid lease.
    pub fn acting(&self) -> BTreeMap<u32, u64> {
        let mut all = BTreeMap::new();
        self.each_acting(|workload, epoch| {
            all.insert(workload, epoch);
        });
        all
    }

    /// Subscribes to changes of owners and of this node's leases. Expiry is signaled slightly late;
    /// [`Self::lease_epoch`] is always current.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.0.told.subscribe()
    }

    /// Calls `f` with the workload and epoch of each valid lease, in workload order.
    pub fn each_acting(&self, mut tell: impl FnMut(u32, u64)) {
        let now = self.0.clock.now();
        for (workload, kept) in self.leases().iter() {
            if kept.lease.may_act(now) {
                tell(*workload, kept.lease.epoch());
            }
        }
    }

    pub(super) fn leases_held(&self) -> BTreeMap<u32, Held> {
        let now = self.0.clock.now();
        let held = |(workload, kept): (&u32, &Kept)| {
            let left = kept.lease.remaining(now);
            let left_ms = left.as_millis() as u64;
            (!left.is_zero()).then(|| (*workload, Held { epoch: kept.lease.epoch(), left_ms }))
        };
        self.leases().iter().filter_map(held).collect()
    }

    /// Updates the view from the applied state. Returns the released leases, which the caller must
    /// report to the leader.
    pub fn learn(&self, log: &ControlLog) -> Vec<(u32, u64)> {
        let me = self.0.me;
        let changed = {
            let table = self.0.table.read().unwrap_or_else(PoisonError::into_inner);
            !table.is_of(log)
        };
        let mut given_up = Vec::new();
        let mut leases = self.leases();
        let mine = |n: &u32, epoch: u64| {
            log.workloads().all().get(n).is_some_and(|w| w.owner == Some(me) && w.epoch == epoch)
        };
        // Fast path: usually all leases remain.
        if !leases.iter().all(|(number, kept)| mine(number, kept.lease.epoch())) {
            leases.retain(|number, kept| {
                let stays = mine(number, kept.lease.epoch());
                if !stays {
                    given_up.push(kept.lease.give_up());
                }
                stays
            });
        }
        let present = log.nodes().present().contains_key(&me);
        let owned = log.workloads().all().iter().filter(|(_, w)| present && w.owner == Some(me));
        for (number, workload) in owned {
            leases.entry(*number).or_insert_with(|| Kept {
                lease: Lease::new(*number, workload.epoch, self.0.incarnation, self.0.terms),
                asked: None,
                ahead: VecDeque::new(),
                acts: false,
            });
        }
        drop(leases);
        self.caught_up(log.applied());
        if changed {
            self.0.table.write().unwrap_or_else(PoisonError::into_inner).follow(log);
        }
        if changed || !given_up.is_empty() {
            self.tell();
        }
        given_up
    }

    /// Activates the renewals that were waiting for `applied`. This suffices for commands that
    /// affect neither nodes nor owners; [`Self::observe`] also does it.
    pub fn caught_up(&self, applied: u64) {
        for kept in self.leases().values_mut() {
            while let Some((_, renewal)) = kept.ahead.pop_front_if(|(index, _)| *index <= applied) {
                kept.lease.acknowledged(renewal);
            }
        }
    }

    /// Returns the renewals that are due. Send them immediately.
    pub fn due(&self) -> Vec<Renewal> {
        let now = self.0.clock.now();
        let mut leases = self.leases();
        // Usually either all or none are due.
        let (mut renewals, all) = (Vec::new(), leases.len().min(WORKLOADS));
        for kept in leases.values_mut() {
            let again = kept.asked.is_none_or(|at| now.saturating_sub(at) >= ASK_AGAIN);
            let due = kept.lease.due(now) || (again && !kept.lease.may_act(now));
            if due && renewals.len() < WORKLOADS {
                renewals.reserve_exact(all - renewals.len());
                kept.asked = Some(now);
                renewals.extend(kept.lease.renew(now));
            }
        }
        renewals
    }

    /// Handles the leader's decisions, made at log index `at`. They take effect only once this node
    /// has applied that index. Otherwise a node that receives acknowledgments but no entries could
    /// act on stale state forever.
    pub fn answered(&self, applied: u64, at: u64, answers: Vec<(Renewal, Answer)>) {
        let current = applied >= at || is_live(Mutant::StaleRenewalsCount);
        let mut leases = self.leases();
        for (renewal, answer) in answers {
            if let (Answer::Acknowledged, Some(kept)) = (answer, leases.get_mut(&renewal.workload))
            {
                if current {
                    kept.lease.acknowledged(renewal);
                } else {
                    if kept.ahead.len() >= RENEWALS {
                        kept.ahead.pop_front();
                    }
                    kept.ahead.push_back((at, renewal));
                }
            }
        }
        drop(leases);
        self.notice();
    }

    /// Notifies subscribers if any lease became valid or expired since the last call.
    pub fn notice(&self) {
        let now = self.0.clock.now();
        let mut changed = false;
        for kept in self.leases().values_mut() {
            let acts = kept.lease.may_act(now);
            changed |= acts != kept.acts;
            kept.acts = acts;
        }
        if changed {
            self.tell();
        }
    }

    fn tell(&self) {
        self.0.told.send_modify(|count| *count += 1);
    }

    fn leases(&self) -> MutexGuard<'_, BTreeMap<u32, Kept>> {
        // Nothing panics while holding this lock.
        self.0.leases.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl std::fmt::Debug for Ownership {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Ownership").field(&self.acting()).finish()
    }
}

/// A shared fence against former owners. Check it wherever a message with an epoch arrives. It also
/// learns epochs from the control log. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct Fences(Arc<Mutex<Fence>>);

impl Fences {
    /// Admits or rejects a message that the workload's owner sent under `epoch`.
    ///
    /// # Errors
    /// Returns [`FenceError`] if a later epoch is known.
    pub fn admit(&self, workload: u32, epoch: u64) -> Result<(), Refused> {
        self.lock().admit(workload, epoch)
    }

    /// Returns the number of rejected messages.
    pub fn refused(&self) -> u64 {
        self.lock().refused()
    }

    /// Updates the epochs from the applied state.
    pub fn learn(&self, log: &Workloads) {
        self.lock().learn(log);
    }

    fn lock(&self) -> MutexGuard<'_, Fence> {
        // Nothing panics while holding this lock.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use regions::control_log::{Client, Command, Request};

    struct Still;

    impl Clock for Still {
        fn now(&self) -> Duration {
            Duration::from_secs(10)
        }
    }

    fn apply(log: &mut ControlLog, command: Command) {
        let sequence = log.applied() + 1;
        let request = Request { client: Client::default(), sequence, command };
        assert_eq!(log.apply(sequence, &request).refusal(), None);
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
    fn a_renewal_counts_once_all_that_the_leader_had_is_applied_here() {
        let (mut log, ownership) = (log(), Ownership::new(1, 1, Arc::new(Still)));
        ownership.learn(&log);
        let renewal = ownership.due()[0];
        let applied = log.applied();
        ownership.answered(applied, applied + 1, vec![(renewal, Answer::Acknowledged)]);
        assert_eq!(ownership.acts(7), None, "the leader knows of an entry that is not here");
        ownership.learn(&log);
        assert_eq!(ownership.acts(7), None);
        apply(&mut log, Command::SetFlag { name: "a".into(), value: None });
        ownership.learn(&log);
        assert_eq!(ownership.acts(7), Some(1));
    }

    /// A node that always lags by one entry can still act.
    #[test]
    fn a_later_answer_does_not_take_the_place_of_one_that_is_about_to_count() {
        let (mut log, ownership) = (log(), Ownership::new(1, 1, Arc::new(Still)));
        ownership.learn(&log);
        let renewal = ownership.due()[0];
        let later = Renewal { sequence: renewal.sequence + 1, ..renewal };
        for (ahead, renewal) in [(1, renewal), (2, later)] {
            let applied = log.applied();
            ownership.answered(applied, applied + ahead, vec![(renewal, Answer::Acknowledged)]);
        }
        apply(&mut log, Command::SetFlag { name: "a".into(), value: None });
        ownership.learn(&log);
        assert_eq!(ownership.acts(7), Some(1));
    }

    #[test]
    fn the_table_follows_the_log() {
        let (mut log, ownership) = (log(), Ownership::new(2, 1, Arc::new(Still)));
        ownership.learn(&log);
        assert_eq!(ownership.of_shard(7).map(|o| (o.node, o.epoch)), Some((1, 1)));
        let changes = ownership.changes();
        ownership.learn(&log);
        assert!(!changes.has_changed().unwrap(), "nothing changed");
        let address = "h:2".into();
        let (name, region) = ("one".into(), "eu".into());
        apply(&mut log, Command::JoinNode { node: 1, name, region, address, incarnation: 2 });
        ownership.learn(&log);
        assert_eq!(ownership.of_shard(7).unwrap().address, "h:2");
        apply(&mut log, Command::AssignWorkload { workload: 7, owner: None, expected_epoch: 1 });
        ownership.learn(&log);
        assert_eq!(ownership.of_shard(7), None);
        assert_eq!(ownership.workload_of(7), Some(7));
        apply(&mut log, Command::RemoveWorkload { workload: 7, expected_epoch: 2 });
        ownership.learn(&log);
        assert_eq!((ownership.workload_of(7), changes.has_changed().unwrap()), (None, true));
    }
}
