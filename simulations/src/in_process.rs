//! The in-process world: whole production nodes on the [simulated platform](crate::simulator).
//!
//! Each node starts through [`bootstrap::start`], from a configuration file and a data
//! directory, with mutual TLS, its API and all of its actors. Only the platform is replaced.
//!
//! The harness injects the plan's faults and writes what it observes to the journal. A node *acts*
//! for a workload while it holds a valid lease. X1 labels a crash or hang, and X3 state that is
//! unreadable or handled unsafely.

mod actors;
mod actuators;
mod auth;
mod bad_disks;
mod clients;
mod collection;
mod convergence;
mod datagrams;
mod edge_node;
mod environment;
mod faults;
mod host;
mod inspection;
mod intruders;
mod observer;
mod panics;
mod probes;
mod process;
mod responder;
mod scenarios;
mod setup;
mod states;
mod stepping;

pub use states::{NodeState, states};

use crate::committed::digest_prefix;
use crate::experiment::Trigger;
use crate::ingest;
use crate::intruders::Intruders;
use crate::journal::{Journal, JournalEvent};
use crate::outcome::RunOutcome;
use crate::plan::{FaultAction, MILLI, Micros, Plan, SECOND};
use crate::schedule::{self, FaultInjector as _, Termination};
use clients::ClientContext;
use cluster::coordinator::SharedFence;
use coordination::findings::{ReplicatedFinding, TriageState};
use coordination::spread::WORKLOADS;
use domain::entropy::mix64;
use domain::lock;
use environment::{SetupError, SharedEnv};
use host::{ClientHost, Host};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::sync::{Arc, Mutex};

const POLL_INTERVAL: Micros = 20 * MILLI;

/// Delay before a process that exited on its own is restarted, as a service manager would do.
const RESTART_DELAY: Micros = SECOND;

/// Whether runs are reproducible. tokio draws the order of `select!` branches and of wake-ups from
/// a generator that only its unstable API can seed. A crate cannot enable that API for a
/// dependency, so the flag comes from `.cargo/config.toml`, which `cargo install --git` ignores.
pub const IS_DETERMINISTIC: bool = cfg!(tokio_unstable);

/// The reason why a cluster could not be formed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A failure outside the nodes, such as in writing their files.
    #[error("{0}")]
    Harness(SetupError),
    #[error("timed out after {seconds} s waiting for {awaited}")]
    Timeout { seconds: u64, awaited: &'static str },
    /// A failed request for something that the workloads need.
    #[error("failed to set up {subject}: {error}")]
    Preparation { subject: &'static str, error: SetupError },
}

#[derive(Clone, Copy, Debug)]
enum ScheduledEvent {
    Fault(schedule::FaultEvent),
    /// Starts a node, unless it has been started since this incarnation.
    Restart {
        node: usize,
        incarnation: u64,
    },
    Resume(usize),
    Heal,
    Poll,
    /// The next attempt of the `Intruders` or `BadInput` fault with this index.
    Attempt(usize),
    Edge(edge_node::EdgeEvent),
    /// Sends a datagram to each node, and again after this interval.
    Datagrams(Micros),
}

pub struct InProcessWorld {
    hosts: Vec<Host>,
    clients: ClientHost,
    edge: Option<edge_node::EdgeNode>,
    /// Declared after the hosts, so that they end before their files are deleted.
    env: SharedEnv,
    intruders: Option<Intruders>,
    client_context: Option<Arc<ClientContext>>,
    now: Micros,
    /// Pending events, by their time and then the `order` in which they were scheduled.
    due: BTreeMap<(Micros, u64), ScheduledEvent>,
    order: u64,
    faults: faults::FaultState,
    /// The term in which each node currently leads, and the number of workloads it acts for.
    leader_terms: Vec<Option<u64>>,
    acting: Vec<u32>,
    /// A receiver of effects that enforces fencing tokens.
    fences: SharedFence,
    /// Sequence number of the last control log request made by the harness.
    requests: u64,
    /// Closes when that request has been answered.
    last_proposal: Option<tokio::sync::oneshot::Receiver<()>>,
    /// The number of sites for which each node holds a lease.
    sites: Vec<u32>,
    /// The findings from the time of healing that some node may still lack.
    unconverged: Option<Vec<ReplicatedFinding>>,
    segments_at_healing: BTreeSet<OsString>,
    sightings: collection::Sightings,
}

/// Runs a plan.
///
/// # Errors
/// Fails if the cluster does not form.
pub fn run(plan: &Plan) -> Result<RunOutcome, Error> {
    panics::capture();
    let mut world = InProcessWorld::new(plan).map_err(Error::Harness)?;
    world.set_up()?;
    world.run_until(plan.end());
    Ok(world.finish())
}

/// Extends the hash of a run's network trace with its journal.
fn hash_journal(mut trace: u64, journal: &Journal) -> u64 {
    // Messages are hashed too, so rewording one changes the trace hash of stored reports.
    for entry in &journal.entries {
        for chunk in serde_json::to_vec(entry).unwrap_or_default().chunks(8) {
            let word = chunk.iter().fold(0, |word, byte| word << 8 | u64::from(*byte));
            trace = mix64(trace ^ word);
        }
    }
    trace
}

impl InProcessWorld {
    fn new(plan: &Plan) -> Result<Self, SetupError> {
        plan.activate_mutant();
        let env = SharedEnv::new(Arc::new(plan.clone()))?;
        let nodes = plan.nodes.len();
        let has_intruders = plan.has_fault(|action| matches!(action, FaultAction::Intruders(_)));
        let intruders = has_intruders.then(|| intruders::intruders(&env)).transpose()?;
        let new_host = |at| env.configure(at).map(|config| Host::new(&env, at, config));

        Ok(Self {
            clients: ClientHost::new(&env)?,
            intruders,
            hosts: (0..nodes).map(new_host).collect::<Result<_, _>>()?,
            env,
            client_context: None,
            now: 0,
            due: BTreeMap::new(),
            order: 0,
            faults: faults::FaultState::default(),
            leader_terms: vec![None; nodes],
            acting: vec![0; nodes],
            fences: SharedFence::default(),
            requests: 0,
            last_proposal: None,
            sites: vec![0; nodes],
            unconverged: None,
            edge: None,
            segments_at_healing: BTreeSet::new(),
            sightings: BTreeMap::new(),
        })
    }

    /// Schedules an event, at the earliest for the next tick.
    fn push(&mut self, at: Micros, due: ScheduledEvent) {
        self.order += 1;
        self.due.insert((at.max(self.now + 1), self.order), due);
    }

    fn record(&self, node: impl Into<Option<usize>>, event: JournalEvent) {
        lock(&self.env.observer).record(node, event);
    }

    fn record_violation(&self, invariant: &'static str, node: usize, message: String) {
        self.record(node, JournalEvent::Broken { invariant, message });
    }

    /// Makes the run inconclusive if the harness could not change a node's files.
    fn check_harness(&self, result: Result<(), impl std::error::Error>) {
        if let Err(error) = result {
            self.record(None, JournalEvent::Inconclusive(format!("the harness failed: {error}")));
        }
    }

    fn handle(&mut self, due: ScheduledEvent) {
        match due {
            ScheduledEvent::Fault(due) => {
                let Ok(()) = self.handle_fault_event(due);
            }
            ScheduledEvent::Restart { node, incarnation } => {
                if self.hosts[node].is_up() || self.hosts[node].incarnation != incarnation {
                    return;
                }
                if self.can_start(node) {
                    self.boot(node);
                } else {
                    self.restart_after(node, POLL_INTERVAL);
                }
            }
            ScheduledEvent::Resume(node) => self.resume(node),
            ScheduledEvent::Heal => {
                self.start_convergence();
                self.segments_at_healing = self.copyable_segments();
                self.heal();
            }
            ScheduledEvent::Edge(event) => self.handle_edge_event(event),
            ScheduledEvent::Datagrams(interval) => self.send_datagrams(interval),
            ScheduledEvent::Attempt(fault) => self.next_attempt(fault),
            ScheduledEvent::Poll => {
                self.poll_nodes();
                self.poll_convergence();
                self.poll_collection();
                self.push(self.now + POLL_INTERVAL, ScheduledEvent::Poll);
            }
        }
    }

    fn boot(&mut self, node: usize) {
        self.hosts[node].boot(&self.env);
        self.record(node, JournalEvent::Up);
    }

    /// Brings a node down. It starts again after the delay `restart`, if there is one.
    fn terminate(&mut self, node: usize, termination: Termination, restart: Option<Micros>) {
        if !self.hosts[node].is_up() {
            return;
        }

        self.poll_collection();
        let killed = self.hosts[node].kill(termination);
        self.check_harness(killed);
        self.check_encryption(node);

        self.leader_terms[node] = None;
        self.acting[node] = 0;
        if let Some(context) = &self.client_context {
            lock(&context.views)[node] = None;
        }

        self.record(node, JournalEvent::Down);
        if let Some(after) = restart {
            self.restart_after(node, after);
        }
    }

    fn restart_after(&mut self, node: usize, delay: Micros) {
        let incarnation = self.hosts[node].incarnation;
        self.push(self.now + delay, ScheduledEvent::Restart { node, incarnation });
    }

    /// Polls all nodes and records changes of leadership and workload ownership.
    fn poll_nodes(&mut self) {
        for node in 0..self.hosts.len() {
            if self.hosts[node].paused.is_none() {
                self.poll_node(node);
            }
        }
        lock(&self.env.observer).are_all_nodes_up =
            self.running_hosts().count() == self.hosts.len();
        self.poll_failed_actors();

        let triggers = std::mem::take(&mut lock(&self.env.observer).triggers);
        for (trigger, node) in triggers {
            self.on_trigger(trigger, node);
        }
    }

    fn poll_node(&mut self, node: usize) {
        let polled = self.hosts[node].with_node(|running| {
            let view = running.member.reader();
            let leases = running.member.ownership().active_leases();
            (running.member.me().id, view.leader_term(), leases, view)
        });
        let Some((id, leader_term, leases, view)) = polled else { return };

        self.hosts[node].id = Some(id);
        lock(&self.env.observer).ids[node] = Some(id);
        if let Some(context) = &self.client_context {
            lock(&context.views)[node] = Some(view);
        }

        if let Some(term) = leader_term
            && self.leader_terms[node] != leader_term
        {
            self.record(node, JournalEvent::Leads { term });
            self.on_trigger(Trigger::Leader, node);
        }
        self.leader_terms[node] = leader_term;
        self.record_ownership(node, &leases);
    }

    /// Simulates an external action, such as a response, under each lease whose holder or epoch has
    /// changed. Its receiver refuses an outdated epoch. `leases` maps workloads to epochs.
    fn record_ownership(&mut self, node: usize, leases: &BTreeMap<u32, u64>) {
        for (&workload, &epoch) in leases {
            let mut observer = lock(&self.env.observer);
            let previous = observer.committed.acted.insert(workload, (epoch, node));
            if previous == Some((epoch, node)) {
                continue;
            }
            observer.record(node, JournalEvent::Effect { workload, epoch });

            // The network has delayed an action of the previous owner until after this one.
            let delayed = previous.filter(|(earlier, _)| *earlier < epoch);
            for (epoch, sender) in [(epoch, node)].into_iter().chain(delayed) {
                let accepted = self.fences.admit(workload, epoch).is_ok();
                observer.record(sender, JournalEvent::Received { workload, epoch, accepted });
                if !accepted {
                    observer.record(sender, JournalEvent::Sometimes("stale-owner-refused"));
                }
            }
        }

        // Numbers below `WORKLOADS` are the shared workloads. Higher ones belong to sites.
        let acting = leases.range(..WORKLOADS).count() as u32;
        self.sites[node] = leases.len() as u32 - acting;
        if acting != self.acting[node] {
            // A node that hands over its workloads also has fewer leases, but no longer owns them.
            if acting < self.acting[node] && acting < self.owned_workloads(node) {
                self.record(node, JournalEvent::Sometimes("lease-lapsed"));
            }
            let has_gained = acting > self.acting[node];
            self.acting[node] = acting;
            self.record(node, JournalEvent::Acts { workloads: acting });
            if has_gained {
                self.on_trigger(Trigger::Owner, node);
            }
        }
    }

    /// Returns the number of shared workloads that the control log assigns to a node.
    fn owned_workloads(&self, node: usize) -> u32 {
        let observer = lock(&self.env.observer);
        let shared = observer.committed.owners.range(..WORKLOADS);
        shared.filter(|(_, assigned)| assigned.owner == observer.ids[node]).count() as u32
    }

    /// Records the digests of a node's control log and findings, unless it is down.
    fn record_final_state(&self, host: &Host) {
        let state = host.with_node(|node| {
            let status = node.member.status();
            let floor = node.member.replication().status().floor.map(|floor| floor.micros());
            let finding_ids = self.client_context.iter().flat_map(|context| &context.findings);
            let last_stamp = |id: &domain::FindingId| {
                let record = node.member.replication().get(*id)?;
                Some((*id, record.triage().and_then(TriageState::last_stamp)?))
            };
            (status, floor, finding_ids.filter_map(last_stamp).collect::<Vec<_>>())
        });
        let Some((status, floor, stamps)) = state else { return };

        let digest = status.digest.as_deref().and_then(digest_prefix).unwrap_or_default();
        self.record(host.index, JournalEvent::State { index: status.applied, digest });
        let digest = digest_prefix(&status.threats.digest).unwrap_or_default();
        let findings = status.threats.records;
        self.record(host.index, JournalEvent::FindingsDigest { digest, floor, findings });
        for (finding, stamp) in stamps {
            self.record(host.index, JournalEvent::LatestTriage { finding, stamp });
        }
        for event in ingest::verdict_counts(&self.env.plan, &host.findings()) {
            self.record(host.index, event);
        }
    }

    /// Kills a node and records the verdicts on its disk.
    fn record_stored_verdicts(&mut self, node: usize) {
        match self.hosts[node].stored_verdicts(&self.env) {
            Ok(stored) => {
                for event in stored {
                    self.record(node, event);
                }
            }
            Err(error) => {
                let message = format!("failed to read the event store: {error}");
                self.record_violation("X3", node, message);
            }
        }
    }

    fn finish(mut self) -> RunOutcome {
        let traffic = lock(&self.env.net).take_traffic(self.hosts.len());
        for host in &self.hosts {
            self.record_final_state(host);
        }
        self.check_supervision_trees();
        self.record_mailbox_peaks();
        self.check_datagram_counts();
        self.check_segment_copies();

        let shown = crate::analyst::shown_incidents(&lock(&self.env.observer).journal);
        for host in &self.hosts {
            for event in host.resolve_incidents(&shown) {
                self.record(host.index, event);
            }
        }
        for message in panics::take() {
            self.record(None, JournalEvent::Broken { invariant: "X1", message });
        }

        for node in 0..self.hosts.len() {
            self.check_encryption(node);
            self.record_stored_verdicts(node);
        }

        let trace = lock(&self.env.net).trace;
        let steps = lock(&self.env.net).steps;
        let checked = lock(&self.env.observer).promises;
        self.record(None, JournalEvent::Promised(checked));

        let mut journal = std::mem::take(&mut lock(&self.env.observer).journal);
        // Hosts run one after another within a tick, so their entries may be out of time order.
        journal.entries.sort_by_key(|entry| entry.at);
        let trace = hash_journal(trace, &journal);
        RunOutcome { journal, trace, steps, traffic, skipped: Vec::new() }
    }

    fn start_clients(&mut self, findings: Vec<domain::FindingId>) {
        let context = Arc::new(ClientContext {
            plan: Arc::clone(&self.env.plan),
            observer: Arc::clone(&self.env.observer),
            transport: Arc::clone(&self.clients.transport),
            findings,
            views: Mutex::new(vec![None; self.hosts.len()]),
            burst: Mutex::new(1.0),
        });
        self.client_context = Some(Arc::clone(&context));
        self.poll_nodes();
        clients::start(&self.clients, &context);
    }
}

#[cfg(test)]
mod tests;
