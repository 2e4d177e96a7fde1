//! Introspection: the status that each actor last published, and the node's directory of actors.
//!
//! Observing never sends a message, so a reader gets the last value and its age even from a hung
//! actor. Each node has its own directory, which lets several nodes share a process. Supervisors
//! register their children and track their lifecycle (see [`supervise`](crate::supervise)); an
//! actor only adds its observation. Observations are not rendered here: they serialize into the
//! format that the reader chooses.

use crate::gate::Gate;
use crate::mailbox::MailboxMetrics;
use crate::ports::Clock;
use crate::timings::Timings;
use domain::lock;
use flow_control::supervision::{ExitReason, MAX_RECENT_FAILURES};
use flow_control::tree::{LifecycleStatus, LiveTree};
use ractor::{ActorCell, ActorStatus};
use serde::Serialize;
use std::any::Any;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError, RwLock};
use std::time::Duration;

/// The maximum number of paths in a directory. A node has a few hundred actors; the limit prevents
/// leaked dynamic names from exhausting memory.
pub const MAX_DIRECTORY_PATHS: usize = 65_536;

/// A cell that holds the last value an actor published.
#[derive(Debug)]
pub struct Observed<T> {
    cell: Arc<RwLock<Published<T>>>,
    clock: Arc<dyn Clock>,
}

#[derive(Debug)]
struct Published<T> {
    at: Duration,
    value: Arc<T>,
}

impl<T> Clone for Observed<T> {
    fn clone(&self) -> Self {
        Self { cell: Arc::clone(&self.cell), clock: Arc::clone(&self.clock) }
    }
}

impl<T: Serialize + Clone + Send + Sync + 'static> Observed<T> {
    pub fn new(clock: Arc<dyn Clock>, value: T) -> Self {
        let first = Published { at: clock.now(), value: Arc::new(value) };
        Self { cell: Arc::new(RwLock::new(first)), clock }
    }

    pub fn publish(&self, value: T) {
        let fresh = Published { at: self.clock.now(), value: Arc::new(value) };
        *self.cell.write().unwrap_or_else(PoisonError::into_inner) = fresh;
    }

    /// Returns the last value and its age.
    pub fn read(&self) -> (Arc<T>, Duration) {
        let Published { at, value } = &*self.cell.read().unwrap_or_else(PoisonError::into_inner);
        (Arc::clone(value), self.clock.now().saturating_sub(*at))
    }
}

/// A source of observations without its value type, so that one directory can hold all of them.
trait ErasedObserved: Any + Send + Sync {
    fn observe(&self) -> Observation;
}

impl<T: Serialize + Clone + Send + Sync + 'static> ErasedObserved for Observed<T> {
    fn observe(&self) -> Observation {
        let (value, age) = self.read();
        Observation { age, value }
    }
}

/// An observation that is computed when it is serialized.
struct LazyObservation<F>(Arc<F>);

impl<T, F> ErasedObserved for LazyObservation<F>
where
    T: Serialize,
    F: Fn() -> T + Send + Sync + 'static,
{
    fn observe(&self) -> Observation {
        Observation { age: Duration::ZERO, value: Arc::new(Self(Arc::clone(&self.0))) }
    }
}

impl<T: Serialize, F: Fn() -> T> Serialize for LazyObservation<F> {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.0)().serialize(serializer)
    }
}

/// A published value and its age. The value is serialized only on demand.
#[derive(Clone, Serialize, derive_more::Debug)]
#[debug("Observation({:?})", self.age)]
pub struct Observation {
    pub age: Duration,
    #[serde(serialize_with = "serialize_erased")]
    pub value: Arc<dyn erased_serde::Serialize + Send + Sync>,
}

impl Observation {
    /// Adds the keys of a supervisor's summary to the value.
    fn with_summary(self, summary: Option<&dyn ErasedObserved>) -> Self {
        #[derive(Serialize)]
        struct Merged {
            #[serde(flatten, serialize_with = "serialize_erased")]
            own: Arc<dyn erased_serde::Serialize + Send + Sync>,
            #[serde(flatten, serialize_with = "serialize_erased")]
            summary: Arc<dyn erased_serde::Serialize + Send + Sync>,
        }

        let Some(summary) = summary else { return self };
        let merged = Merged { own: self.value, summary: summary.observe().value };
        Self { age: self.age, value: Arc::new(merged) }
    }
}

fn serialize_erased<S: serde::Serializer>(
    value: &Arc<dyn erased_serde::Serialize + Send + Sync>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    erased_serde::serialize(value.as_ref(), serializer)
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ActorFailure {
    /// The time since the node started.
    pub at: Duration,
    pub reason: ExitReason,
}

/// A snapshot of one actor in the directory.
#[derive(Clone, Debug, Serialize)]
pub struct ActorListing {
    /// The names from the root to the actor, joined by `/`.
    pub path: String,
    pub supervisor: bool,
    pub status: LifecycleStatus,
    pub restarts: u64,
    /// The most recent failures, oldest first, at most [`MAX_RECENT_FAILURES`].
    pub failures: Vec<ActorFailure>,
    /// Mailbox metrics across all incarnations, if available.
    pub mailbox: Option<MailboxMetrics>,
    /// The last published value.
    pub observation: Option<Observation>,
}

struct Entry {
    /// The declaration order among siblings.
    position: usize,
    supervisor: bool,
    status: LifecycleStatus,
    starts: u64,
    failures: VecDeque<ActorFailure>,
    cell: Option<ActorCell>,
    observed: Option<Arc<dyn ErasedObserved>>,
    /// Further keys for the state of a supervisor, about its children.
    summary: Option<Arc<dyn ErasedObserved>>,
    mailbox: Option<Arc<dyn Fn() -> MailboxMetrics + Send + Sync>>,
    /// Suspends or resumes message delivery.
    suspender: Option<Arc<dyn Fn(bool) + Send + Sync>>,
    gate: Gate,
    /// Whether an operator stopped the actor, so that its supervisor must not restart it.
    is_stopped: bool,
}

impl Entry {
    const fn new(position: usize, supervisor: bool, gate: Gate) -> Self {
        Self {
            position,
            supervisor,
            status: LifecycleStatus::Starting,
            starts: 0,
            failures: VecDeque::new(),
            cell: None,
            observed: None,
            summary: None,
            mailbox: None,
            suspender: None,
            gate,
            is_stopped: false,
        }
    }

    /// Returns the registered status, adjusted for a stop, exit or suspension since then.
    fn status(&self) -> LifecycleStatus {
        // ractor's statuses after `Upgrading` are draining, stopping and stopped.
        let running =
            self.cell.as_ref().is_some_and(|cell| cell.get_status() <= ActorStatus::Upgrading);
        match self.status {
            _ if self.is_stopped && !running => LifecycleStatus::Stopped,
            LifecycleStatus::Up if !running => LifecycleStatus::Restarting,
            LifecycleStatus::Up if self.gate.is_suspended() => LifecycleStatus::Suspended,
            ref registered => registered.clone(),
        }
    }

    fn listing(&self, path: &str) -> ActorListing {
        let summary = self.summary.as_deref();
        ActorListing {
            path: path.to_owned(),
            supervisor: self.supervisor,
            status: self.status(),
            restarts: self.starts.saturating_sub(1),
            failures: self.failures.iter().cloned().collect(),
            mailbox: self.mailbox.as_ref().map(|read| read()),
            observation: self.observed.as_ref().map(|state| state.observe().with_summary(summary)),
        }
    }
}

/// The actors of one node, by path.
#[derive(Clone, Default, derive_more::Debug)]
#[debug("Directory({} paths)", self.lock().len())]
pub struct Directory {
    entries: Arc<Mutex<BTreeMap<String, Entry>>>,
    timings: Timings,
}

impl Directory {
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the timing measurements that the node's actors share through this directory.
    pub const fn timings(&self) -> &Timings {
        &self.timings
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, BTreeMap<String, Entry>> {
        lock(&self.entries)
    }

    fn update(&self, path: &str, change: impl FnOnce(&mut Entry)) {
        if let Some(entry) = self.lock().get_mut(path) {
            change(entry);
        }
    }

    /// Registers an actor that is not up yet. An existing entry retains its history.
    pub(crate) fn declare(&self, path: &str, position: usize, supervisor: bool) {
        let mut entries = self.lock();
        if let Some(entry) = entries.get_mut(path) {
            entry.position = position;
            entry.supervisor = supervisor;
            entry.status = if entry.starts == 0 {
                LifecycleStatus::Starting
            } else {
                LifecycleStatus::Restarting
            };
            return;
        }

        if entries.len() >= MAX_DIRECTORY_PATHS {
            tracing::error!(path, "actor directory is full; not listing this actor");
            return;
        }

        // A child that joins a suspended supervisor is suspended with it.
        let parent = path.rsplit_once('/').and_then(|(parent, _)| entries.get(parent));
        let gate = Gate::default();
        gate.set_suspended(parent.is_some_and(|parent| parent.gate.is_suspended()));
        entries.insert(path.to_owned(), Entry::new(position, supervisor, gate));
    }

    pub(crate) fn mark_up(&self, path: &str, cell: ActorCell) {
        self.update(path, |entry| {
            entry.status = LifecycleStatus::Up;
            entry.cell = Some(cell);
            entry.starts += 1;
        });
    }

    /// Records that an actor and all its descendants are down.
    pub(crate) fn mark_down(&self, path: &str, status: LifecycleStatus) {
        let mut entries = self.lock();
        if let Some(entry) = entries.get_mut(path) {
            entry.status = status;
        }

        let prefix = format!("{path}/");
        let descendants =
            entries.range_mut(prefix.clone()..).take_while(|(other, _)| other.starts_with(&prefix));
        for (_, entry) in descendants {
            if entry.status != LifecycleStatus::Finished {
                entry.status = LifecycleStatus::Down;
            }
        }
    }

    pub(crate) fn record_failure(&self, path: &str, failure: ActorFailure) {
        if let Some(entry) = self.lock().get_mut(path) {
            if entry.failures.len() == MAX_RECENT_FAILURES {
                entry.failures.pop_front();
            }
            entry.failures.push_back(failure);
        }
    }

    /// Removes an actor and all its descendants permanently.
    pub(crate) fn remove(&self, path: &str) {
        self.lock().retain(|other, _| !is_in_subtree(other, path));
    }

    /// Removes the children of `path`, with their descendants, unless `keep` accepts their name.
    pub(crate) fn retain_children(&self, path: &str, keep: impl Fn(&str) -> bool) {
        let prefix = format!("{path}/");
        self.lock().retain(|other, _| {
            let child = other.strip_prefix(&prefix).and_then(|rest| rest.split('/').next());
            child.is_none_or(&keep)
        });
    }

    /// Returns whether the actor at `path` is running or will be started.
    pub(crate) fn is_supervised(&self, path: &str) -> bool {
        let is_final = |status| matches!(status, LifecycleStatus::Down | LifecycleStatus::Finished);
        self.lock().get(path).is_some_and(|entry| !is_final(entry.status()))
    }

    /// Returns the status of the actor at `path`.
    pub fn status(&self, path: &str) -> Option<LifecycleStatus> {
        self.lock().get(path).map(Entry::status)
    }

    /// Returns the suspension switch of the actor at `path`.
    pub fn gate(&self, path: &str) -> Gate {
        self.lock().get(path).map(|entry| entry.gate.clone()).unwrap_or_default()
    }

    /// Returns the actors at or below `path` that have not stopped.
    pub(crate) fn live_actors(&self, path: &str) -> Vec<ActorCell> {
        self.lock()
            .iter()
            .filter(|(other, _)| is_in_subtree(other, path))
            .filter_map(|(_, entry)| entry.cell.clone())
            .filter(|cell| cell.get_status() != ActorStatus::Stopped)
            .collect()
    }

    /// Attaches an actor's observation to its path, replacing that of an earlier incarnation.
    pub fn attach<T>(&self, path: &str, observed: Observed<T>)
    where
        T: Serialize + Clone + Send + Sync + 'static,
    {
        self.update(path, |entry| entry.observed = Some(Arc::new(observed)));
    }

    /// Attaches a reader of state that outlives the actor. `read` must never wait for the actor.
    pub fn attach_reader<T, F>(&self, path: &str, read: F)
    where
        T: Serialize,
        F: Fn() -> T + Send + Sync + 'static,
    {
        self.update(path, |entry| entry.observed = Some(Arc::new(LazyObservation(Arc::new(read)))));
    }

    /// Attaches a reader of a map, whose keys are added to the state of a supervisor.
    pub fn attach_summary<T: Serialize>(
        &self,
        path: &str,
        read: impl Fn() -> T + Send + Sync + 'static,
    ) {
        self.update(path, |entry| entry.summary = Some(Arc::new(LazyObservation(Arc::new(read)))));
    }

    /// Attaches a reader of the metrics of an actor's mailbox or work queue. It must be fast.
    pub fn attach_mailbox(
        &self,
        path: &str,
        read: impl Fn() -> MailboxMetrics + Send + Sync + 'static,
    ) {
        self.update(path, |entry| entry.mailbox = Some(Arc::new(read)));
    }

    /// Attaches a function that is called when the actor is suspended or resumed.
    pub(crate) fn attach_suspender(
        &self,
        path: &str,
        suspender: impl Fn(bool) + Send + Sync + 'static,
    ) {
        if self.gate(path).is_suspended() {
            suspender(true);
        }
        self.update(path, |entry| entry.suspender = Some(Arc::new(suspender)));
    }

    /// Suspends an actor and its descendants: their messages are buffered, and their background
    /// work pauses. Returns `false` if the actor is unknown.
    pub fn suspend(&self, path: &str) -> bool {
        self.set_suspended(path, true)
    }

    /// Undoes [`Self::suspend`]. Returns `false` if the actor is unknown.
    pub fn resume(&self, path: &str) -> bool {
        self.set_suspended(path, false)
    }

    fn set_suspended(&self, path: &str, is_suspended: bool) -> bool {
        let affected: Vec<_> = {
            let entries = self.lock();
            let affected = entries.iter().filter(|(other, _)| is_in_subtree(other, path));
            affected.map(|(_, entry)| (entry.gate.clone(), entry.suspender.clone())).collect()
        };

        // Outside the lock, which the delivery of released messages may need.
        for (gate, suspender) in &affected {
            if let Some(suspender) = suspender {
                suspender(is_suspended);
            }
            gate.set_suspended(is_suspended);
        }
        !affected.is_empty()
    }

    /// Kills an actor and holds its restart. Returns `false` if the actor is unknown.
    pub fn stop(&self, path: &str) -> bool {
        self.set_stopped(path, true)
    }

    /// Lets the supervisor restart a stopped actor. Returns `false` if the actor is unknown.
    pub fn allow_restart(&self, path: &str) -> bool {
        self.set_stopped(path, false)
    }

    fn set_stopped(&self, path: &str, is_stopped: bool) -> bool {
        let cell = {
            let mut entries = self.lock();
            let Some(entry) = entries.get_mut(path) else { return false };
            entry.is_stopped = is_stopped;
            entry.cell.clone()
        };

        if is_stopped && let Some(cell) = cell {
            cell.kill();
        }
        true
    }

    pub(crate) fn is_stopped(&self, path: &str) -> bool {
        self.lock().get(path).is_some_and(|entry| entry.is_stopped)
    }

    /// Returns the last value of the actor at `path` and its age, if it publishes a `T`.
    pub fn read<T>(&self, path: &str) -> Option<(Arc<T>, Duration)>
    where
        T: Serialize + Clone + Send + Sync + 'static,
    {
        let observed: Arc<dyn Any + Send + Sync> = self.lock().get(path)?.observed.clone()?;
        Some(observed.downcast_ref::<Observed<T>>()?.read())
    }

    /// Returns the actor at `path` if it is up or suspended.
    pub fn actor(&self, path: &str) -> Option<ActorCell> {
        let entries = self.lock();
        let entry = entries.get(path)?;
        let is_up = matches!(entry.status(), LifecycleStatus::Up | LifecycleStatus::Suspended);
        entry.cell.clone().filter(|_| is_up)
    }

    /// Returns a snapshot of the actor at `path`.
    pub fn listing(&self, path: &str) -> Option<ActorListing> {
        self.lock().get(path).map(|entry| entry.listing(path))
    }

    /// Lists all actors in pre-order, with siblings in declaration order.
    pub fn list(&self) -> Vec<ActorListing> {
        let entries = self.lock();
        let mut listings: Vec<ActorListing> =
            entries.iter().map(|(path, entry)| entry.listing(path)).collect();
        listings.sort_by_cached_key(|listing| positions_from_root(&entries, &listing.path));
        listings
    }

    /// Returns the live tree under `root`, with siblings in declaration order.
    pub fn tree(&self, root: &str) -> Option<LiveTree> {
        live_tree(&self.lock(), root)
    }
}

/// Returns whether `path` is `root` or one of its descendants.
fn is_in_subtree(path: &str, root: &str) -> bool {
    path.strip_prefix(root).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Returns the position among its siblings of each ancestor of `path`, and then its own.
fn positions_from_root(entries: &BTreeMap<String, Entry>, path: &str) -> Vec<usize> {
    let ancestors = path.match_indices('/').map(|(end, _)| &path[..end]);
    ancestors
        .chain([path])
        .filter_map(|path| entries.get(path))
        .map(|entry| entry.position)
        .collect()
}

fn live_tree(entries: &BTreeMap<String, Entry>, path: &str) -> Option<LiveTree> {
    let entry = entries.get(path)?;

    let prefix = format!("{path}/");
    let mut children: Vec<(usize, &String)> = entries
        .range(prefix.clone()..)
        .take_while(|(other, _)| other.starts_with(&prefix))
        .filter(|(descendant, _)| !descendant[prefix.len()..].contains('/'))
        .map(|(child, entry)| (entry.position, child))
        .collect();
    children.sort_unstable();

    Some(LiveTree {
        name: path.rsplit('/').next().unwrap_or(path).to_owned(),
        supervisor: entry.supervisor,
        status: entry.status(),
        restarts: entry.starts.saturating_sub(1),
        children: children.into_iter().filter_map(|(_, child)| live_tree(entries, child)).collect(),
    })
}
