//! The in-process world: whole production nodes on the [simulated platform](crate::simulator).
//!
//! Each node starts through [`node::bootstrap::start`], from a configuration file and a data
//! directory, with mutual TLS, its API and all of its actors. Only the platform is replaced.

mod actors;
mod actuators;
mod auth;
mod bad_disks;
mod clients;
mod convergence;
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
mod stepping;

use crate::committed::digest_prefix;
use crate::experiment::Trigger;
use crate::ingest;
use crate::intruders::Intruders;
use crate::journal::JournalEvent;
use crate::plan::{FaultAction, MILLI, Micros, Plan, PlannedNode, SECOND};
use crate::schedule::{self, FaultInjector as _};
use crate::world::{NodeState, RunOutcome};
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
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex};

const POLL_INTERVAL: Micros = 20 * MILLI;

/// Delay before a process that exited on its own is restarted, as a service manager would do.
const RESTART_DELAY: Micros = SECOND;

/// Whether runs are reproducible. tokio's RNG can be seeded only in builds that use this
/// repository's `.cargo/config.toml`.
pub const IS_DETERMINISTIC: bool = cfg!(tokio_unstable);

#[derive(Clone, Copy, Debug)]
enum ScheduledEvent {
    Fault(schedule::FaultEvent),
    Restart(usize, u64),
    Resume(usize),
    Heal,
    Poll,
    Attempt(usize),
    Edge(edge_node::EdgeEvent),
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
    /// Failed actors that have not been seen to restart yet.
    failed: actors::FailedActors,
    /// The number of sites for which each node holds a lease.
    sites: Vec<u32>,
    /// The findings from the time of healing that some node may still lack.
    unconverged: Option<Vec<ReplicatedFinding>>,
    segments_at_healing: BTreeSet<OsString>,
}

/// Runs a plan.
///
/// # Errors
/// Fails if the cluster does not form.
pub fn run(plan: &Plan) -> Result<RunOutcome, String> {
    panics::capture();
    let mut world = InProcessWorld::new(plan).map_err(|error| error.to_string())?;
    world.set_up()?;
    world.run_until(plan.end());
    Ok(world.finish())
}

/// Runs a plan up to `until` and returns the state of every node.
pub fn states(plan: &Plan, until: Micros) -> Result<Vec<NodeState>, String> {
    let mut world = InProcessWorld::new(plan).map_err(|error| error.to_string())?;
    world.set_up()?;
    world.run_until(until);
    let state = |(host, planned): (&Host, &PlannedNode)| {
        let status = host.with_node(|node| node.member.status());
        let leads = world.leader_terms[host.index].is_some();
        let lifecycle = match (host.is_up(), host.paused) {
            (false, _) => "down",
            (true, Some(_)) => "paused",
            (true, None) => "up",
        };
        let acting = world.acting[host.index];
        let mut state = NodeState { name: planned.name.clone(), lifecycle, ..NodeState::default() };
        if let Some(status) = status {
            let findings = status.threats.records as usize;
            let (term, applied) = (status.term, status.applied);
            state = NodeState { term, leads, applied, acting, findings, ..state };
        }
        state
    };
    Ok(world.hosts.iter().zip(&plan.nodes).map(state).collect())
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
            failed: actors::FailedActors::default(),
            sites: vec![0; nodes],
            unconverged: None,
            edge: None,
            segments_at_healing: BTreeSet::new(),
        })
    }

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
            ScheduledEvent::Restart(at, incarnation) => {
                if self.hosts[at].is_up() || self.hosts[at].incarnation != incarnation {
                    return;
                }
                if self.can_start(at) {
                    self.boot(at);
                } else {
                    self.restart_after(at, POLL_INTERVAL);
                }
            }
            ScheduledEvent::Resume(at) => self.resume(at),
            ScheduledEvent::Heal => {
                self.start_convergence();
                self.segments_at_healing = self.copyable_segments();
                self.heal();
            }
            ScheduledEvent::Edge(event) => self.handle_edge_event(event),
            ScheduledEvent::Attempt(fault) => self.next_attempt(fault),
            ScheduledEvent::Poll => {
                self.poll_nodes();
                self.poll_convergence();
                self.push(self.now + POLL_INTERVAL, ScheduledEvent::Poll);
            }
        }
    }

    fn boot(&mut self, at: usize) {
        self.hosts[at].boot(&self.env);
        self.record(at, JournalEvent::Up);
    }

    fn terminate(&mut self, at: usize, power_cut: bool, restart: Option<Micros>) {
        if !self.hosts[at].is_up() {
            return;
        }
        let killed = self.hosts[at].kill(power_cut);
        self.check_harness(killed);
        self.check_encryption(at);
        (self.leader_terms[at], self.acting[at]) = (None, 0);
        if let Some(context) = &self.client_context {
            lock(&context.views)[at] = None;
        }
        self.record(at, JournalEvent::Down);
        if let Some(after) = restart {
            self.restart_after(at, after);
        }
    }

    fn restart_after(&mut self, at: usize, delay: Micros) {
        self.push(self.now + delay, ScheduledEvent::Restart(at, self.hosts[at].incarnation));
    }

    /// Polls all nodes and records changes of leadership and workload ownership.
    fn poll_nodes(&mut self) {
        for at in 0..self.hosts.len() {
            if self.hosts[at].paused.is_some() {
                continue;
            }
            let Some((id, term, acting, view)) = self.hosts[at].with_node(|node| {
                let view = node.member.reader();
                let leases = node.member.ownership().active_leases();
                (node.member.me().id, view.leader_term(), leases, view)
            }) else {
                continue;
            };
            self.hosts[at].id = Some(id);
            lock(&self.env.observer).ids[at] = Some(id);
            if let Some(context) = &self.client_context {
                lock(&context.views)[at] = Some(view);
            }
            if let Some(term) = term.filter(|term| self.leader_terms[at] != Some(*term)) {
                self.record(at, JournalEvent::Leads { term });
                self.on_trigger(Trigger::Leader, at);
            }
            self.leader_terms[at] = term;
            self.record_ownership(at, &acting);
        }
        lock(&self.env.observer).are_all_nodes_up =
            self.running_hosts().count() == self.hosts.len();
        self.poll_failed_actors();
        let installed = std::mem::take(&mut lock(&self.env.observer).installed);
        installed.into_iter().for_each(|at| self.on_trigger(Trigger::Snapshot, at));
    }

    fn record_ownership(&mut self, at: usize, all: &BTreeMap<u32, u64>) {
        for (&workload, &epoch) in all {
            let mut observer = lock(&self.env.observer);
            if observer.committed.acted.insert(workload, (epoch, at)) == Some((epoch, at)) {
                continue;
            }
            observer.record(at, JournalEvent::Effect { workload, epoch });
            let accepted = self.fences.admit(workload, epoch).is_ok();
            observer.record(at, JournalEvent::Received { workload, epoch, accepted });
            if !accepted {
                observer.record(at, JournalEvent::Sometimes("stale-owner-refused"));
            }
        }
        let acting = all.range(..WORKLOADS).count() as u32;
        self.sites[at] = all.len() as u32 - acting;
        if acting != self.acting[at] {
            if acting < self.acting[at] {
                self.record(at, JournalEvent::Sometimes("lease-lapsed"));
            }
            let more = acting > self.acting[at];
            self.acting[at] = acting;
            self.record(at, JournalEvent::Acts { workloads: acting });
            if more {
                self.on_trigger(Trigger::Owner, at);
            }
        }
    }

    fn finish(mut self) -> RunOutcome {
        for host in &self.hosts {
            let state = host.with_node(|node| {
                let status = node.member.status();
                let floor = node.member.replication().status().floor.map(|f| f.micros());
                let finding_ids = self.client_context.iter().flat_map(|a| &a.findings);
                let last_stamp = |id: &domain::FindingId| {
                    let record = node.member.replication().get(*id)?;
                    Some((*id, record.triage().and_then(TriageState::last_stamp)?))
                };
                (status, floor, finding_ids.filter_map(last_stamp).collect::<Vec<_>>())
            });
            let Some((status, floor, stamps)) = state else { continue };
            let digest = status.digest.as_deref().and_then(digest_prefix).unwrap_or_default();
            self.record(host.index, JournalEvent::State { index: status.applied, digest });
            let digest = digest_prefix(&status.threats.digest).unwrap_or_default();
            let findings = status.threats.records;
            self.record(host.index, JournalEvent::FindingsDigest { digest, floor, findings });
            for (finding, stamp) in stamps {
                self.record(host.index, JournalEvent::LatestTriage { finding, stamp });
            }
            let counted = ingest::verdict_counts(&self.env.plan, &host.findings());
            counted.into_iter().for_each(|event| self.record(host.index, event));
        }
        self.check_supervision_trees();
        self.check_segment_copies();
        let shown = crate::analyst::shown_incidents(&lock(&self.env.observer).journal);
        for host in &self.hosts {
            host.resolve_incidents(&shown).into_iter().for_each(|it| self.record(host.index, it));
        }
        for message in panics::take() {
            self.record(None, JournalEvent::Broken { invariant: "X1", message });
        }
        for at in 0..self.hosts.len() {
            self.check_encryption(at);
            match self.hosts[at].stored_verdicts(&self.env) {
                Ok(stored) => stored.into_iter().for_each(|event| self.record(at, event)),
                Err(error) => {
                    let message = format!("failed to read the event store: {error}");
                    self.record_violation("X3", at, message);
                }
            }
        }
        let (mut trace, steps) = {
            let net = lock(&self.env.net);
            (net.trace, net.steps)
        };
        let checked = lock(&self.env.observer).promises;
        self.record(None, JournalEvent::Promised(checked));
        let mut journal = std::mem::take(&mut lock(&self.env.observer).journal);
        // Hosts run one after another within a tick, so their entries may be out of time order.
        journal.entries.sort_by_key(|entry| entry.at);
        // Messages are hashed too, so rewording one changes the trace hash of stored reports.
        for entry in &journal.entries {
            let event = serde_json::to_vec(entry).unwrap_or_default();
            let word = |part: &[u8]| part.iter().fold(0, |word, b| word << 8 | u64::from(*b));
            trace = event.chunks(8).fold(trace, |trace, part| mix64(trace ^ word(part)));
        }
        RunOutcome { journal, trace, steps, skipped: Vec::new() }
    }

    fn start_clients(&mut self, findings: Vec<domain::FindingId>) {
        let context = Arc::new(ClientContext {
            plan: Arc::clone(&self.env.plan),
            observer: Arc::clone(&self.env.observer),
            transport: Arc::clone(&self.clients.transport),
            findings,
            views: Mutex::new(vec![None; self.hosts.len()]),
            burst: AtomicU64::new(100),
        });
        self.client_context = Some(Arc::clone(&context));
        self.poll_nodes();
        clients::start(&self.clients, &context);
    }
}

#[cfg(test)]
mod tests;
