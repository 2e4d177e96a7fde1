//! The in-process world: production node components (openraft, replication, coordination, the
//! transport, redb) on a simulated network and simulated disks.
//!
//! Each node has its own tokio runtime with a paused clock. All runtimes are stepped on one thread,
//! by one [`net::TICK`] at a time or by up to [`net::MAX_LAG`] while idle, so a plan always
//! produces the same run.
//!
//! Only I/O and time are replaced: [`cluster::fabric::Transport`], redb's `StorageBackend`
//! ([`store::sim`]), the wall clock and the lease clock. Killing a process drops its runtime. A
//! paused process is not stepped.
//!
//! turmoil steps hosts the same way, but does not fit: its partitions drop packets without
//! retransmitting them, and it supports neither pausing a host nor clock drift.

mod actors;
mod actuators;
mod bad_disks;
mod clients;
mod damaged;
mod detection;
mod disks;
mod faults;
mod host;
mod net;
mod panics;
mod part;
mod responder;
mod seen;
mod setting_up;
mod strangers;
mod stream;
mod trust;
mod turns;

use crate::experiment::Moment;
use crate::ingest;
use crate::journal::What;
use crate::plan::{Action, MILLI, Micros, Plan, PlannedFault, PlannedNode, SECOND};
use crate::schedule::{self, Stage as _};
use crate::strangers::Strangers;
use crate::world::{NodeState, Outcome};
use clients::{Around, FOUNDER};
use cluster::coordinator::Fences;
use host::{Clients, Common, Host};
use net::Net;
use regions::threats::Handling;
use seen::{Seen, seen};
use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex};
use threat::entropy::mix64;
use threat::lock;
use trust::Trust;

/// Interval at which the state of all nodes is polled.
const LOOK: Micros = 20 * MILLI;

/// Delay before a process that exited on its own is restarted, as a service manager would do.
const AGAIN: Micros = SECOND;

/// Whether runs are reproducible. tokio's RNG can be seeded only in builds that use this
/// repository's `.cargo/config.toml`.
pub const REPEATS: bool = cfg!(tokio_unstable);

/// A scheduled simulation event.
#[derive(Clone, Copy, Debug)]
enum Due {
    Fault(schedule::Due),
    Restart(usize, u64),
    Resume(usize),
    Heal,
    Look,
    Knock(usize),
}

/// The state of one run in the in-process world.
pub struct InProcess {
    common: Common,
    hosts: Vec<Host>,
    clients: Clients,
    strangers: Option<Strangers>,
    around: Option<Arc<Around>>,
    now: Micros,
    due: BTreeMap<(Micros, u64), Due>,
    order: u64,
    faults: faults::State,
    /// The term in which each node currently leads, and the number of workloads it acts for.
    led: Vec<Option<u64>>,
    acting: Vec<u32>,
    paused_at: Vec<Micros>,
    /// A receiver of effects that enforces fencing tokens.
    sink: Fences,
    /// Sequence number of the last control log request made by the harness.
    requests: u64,
    /// Failed actors that have not been seen to restart yet.
    failed: actors::Failed,
}

/// Runs a plan.
///
/// # Errors
/// Fails if the cluster does not form.
pub fn run(plan: &Plan) -> Result<Outcome, String> {
    panics::watch();
    let mut world = InProcess::new(plan)?;
    world.set_up()?;
    world.run_until(plan.end());
    Ok(world.finish())
}

/// Runs a plan up to `until` and returns the state of every node.
///
/// # Errors
/// See [`run`].
pub fn states(plan: &Plan, until: Micros) -> Result<Vec<NodeState>, String> {
    let mut world = InProcess::new(plan)?;
    world.set_up()?;
    world.run_until(until);
    let state = |(host, planned): (&Host, &PlannedNode)| {
        let status = host.within(|part| (part.status)()).flatten();
        let leads = world.led[host.at].is_some();
        let standing = match (host.is_up(), host.paused) {
            (false, _) => "down",
            (true, Some(_)) => "paused",
            (true, None) => "up",
        };
        let acting = world.acting[host.at];
        let mut state = NodeState { name: planned.name.clone(), standing, ..NodeState::default() };
        if let Some(status) = status {
            let threats = status.threats.records as usize;
            let (term, applied) = (status.term, status.applied);
            state = NodeState { term, leads, applied, acting, threats, ..state };
        }
        state
    };
    Ok(world.hosts.iter().zip(&plan.nodes).map(state).collect())
}

impl InProcess {
    fn new(plan: &Plan) -> Result<Self, String> {
        crate::mutants::plant(plan);
        cluster::consensus::seed_thread(plan.seed);
        let plan = Arc::new(plan.clone());
        let net = Arc::new(Mutex::new(Net::new(Arc::clone(&plan))));
        let named = plan.nodes.iter().enumerate().map(|(at, n)| (n.name.clone(), at));
        let mut common = Common {
            seen: Arc::new(Mutex::new(Seen::new(Arc::clone(&plan), Arc::clone(&net)))),
            trust: Trust::new(&plan).map_err(|e| e.to_string())?,
            addresses: Arc::new(named.collect()),
            rules: detection::rules(),
            models: None,
            net,
            plan,
        };
        if common.ingests() {
            common.models = Some(crate::learnt::learnt()?);
        }
        let nodes = common.plan.nodes.len();
        let comes = |fault: &PlannedFault| matches!(fault.action, Action::Strangers(_));
        let strangers = if common.plan.faults.iter().any(comes) {
            strangers::strangers(&common).map_err(|e| e.to_string())?
        } else {
            None
        };
        Ok(Self {
            clients: Clients::new(&common)?,
            strangers,
            hosts: (0..nodes).map(|at| Host::new(&common.plan, at)).collect(),
            common,
            around: None,
            now: 0,
            due: BTreeMap::new(),
            order: 0,
            faults: faults::State::default(),
            led: vec![None; nodes],
            acting: vec![0; nodes],
            paused_at: vec![0; nodes],
            sink: Fences::default(),
            requests: 0,
            failed: actors::Failed::default(),
        })
    }

    fn push(&mut self, at: Micros, due: Due) {
        self.order += 1;
        self.due.insert((at.max(self.now + 1), self.order), due);
    }

    fn note(&self, who: impl Into<Option<usize>>, what: What) {
        seen(&self.common.seen).note(who, what);
    }

    fn broken(&self, invariant: &'static str, who: usize, what: String) {
        self.note(who, What::Broken { invariant, what });
    }

    fn happens(&mut self, due: Due) {
        match due {
            Due::Fault(due) => {
                let Ok(()) = self.fault(due);
            }
            Due::Restart(at, life) => {
                if self.hosts[at].is_up() || self.hosts[at].incarnation != life {
                    return;
                }
                if self.may_start(at) {
                    self.boot(at);
                } else {
                    self.push(self.now + LOOK, Due::Restart(at, life));
                }
            }
            Due::Resume(at) => self.resume(at),
            Due::Heal => self.heal(),
            Due::Knock(fault) => self.knocks(fault),
            Due::Look => {
                self.look();
                self.push(self.now + LOOK, Due::Look);
            }
        }
    }

    /// Starts a node's process.
    fn boot(&mut self, at: usize) {
        match self.hosts[at].boot(&self.common) {
            Ok(()) => self.note(at, What::Up),
            Err(what) => self.does_not_start(at, &what),
        }
    }

    /// Terminates a node's process, and schedules its restart if `restart` is set.
    fn end(&mut self, at: usize, power: bool, restart: Option<Micros>) {
        if !self.hosts[at].is_up() {
            return;
        }
        self.hosts[at].end(power, &self.common.net);
        (self.led[at], self.acting[at]) = (None, 0);
        if let Some(around) = &self.around {
            lock(&around.views)[at] = None;
        }
        self.note(at, What::Down);
        if let Some(after) = restart {
            let life = self.hosts[at].incarnation;
            self.push(self.now + after, Due::Restart(at, life));
        }
    }

    /// Polls all nodes and records changes of leadership and workload ownership.
    fn look(&mut self) {
        for at in 0..self.hosts.len() {
            if self.hosts[at].paused.is_some() {
                continue;
            }
            let id = *lock(&self.hosts[at].told.id);
            if id.is_some() {
                self.hosts[at].id = id;
                seen(&self.common.seen).ids[at] = id;
            }
            let Some((term, acting, view)) = self.hosts[at]
                .within(|part| (part.view.leads_in(), part.ownership.acting(), part.view.clone()))
            else {
                continue;
            };
            if let Some(around) = &self.around {
                lock(&around.views)[at] = Some(view);
            }
            if let Some(term) = term.filter(|term| self.led[at] != Some(*term)) {
                self.note(at, What::Leads { term });
                self.moment(Moment::Leader, at);
            }
            self.led[at] = term;
            self.acts(at, &acting);
        }
        self.look_for_actors();
        let installed = std::mem::take(&mut seen(&self.common.seen).installed);
        installed.into_iter().for_each(|at| self.moment(Moment::Snapshot, at));
    }

    fn acts(&mut self, at: usize, all: &BTreeMap<u32, u64>) {
        for (&workload, &epoch) in all {
            let mut known = seen(&self.common.seen);
            if known.agreed.acted.insert(workload, (epoch, at)) == Some((epoch, at)) {
                continue;
            }
            known.note(at, What::Effect { workload, epoch });
            let accepted = self.sink.admit(workload, epoch).is_ok();
            known.note(at, What::Received { workload, epoch, accepted });
            if !accepted {
                known.note(at, What::Sometimes("stale-owner-refused"));
            }
        }
        let acting = all.len() as u32;
        if acting != self.acting[at] {
            if acting < self.acting[at] {
                self.note(at, What::Sometimes("lease-lapsed"));
            }
            let more = acting > self.acting[at];
            self.acting[at] = acting;
            self.note(at, What::Acts { workloads: acting });
            if more {
                self.moment(Moment::Owner, at);
            }
        }
    }

    /// Records the final state of every node and returns the outcome.
    fn finish(mut self) -> Outcome {
        for host in &self.hosts {
            let told = host.within(|part| {
                let status = (part.status)();
                let floor = part.replication.status().floor.map(|f| f.micros());
                let known = self.around.iter().flat_map(|a| &a.known);
                let word = |id: &threat::ThreatId| {
                    let record = part.replication.get(*id)?;
                    Some((*id, record.handling().and_then(Handling::last)?))
                };
                (status, floor, known.filter_map(word).collect::<Vec<_>>())
            });
            let Some((Some(status), floor, words)) = told else { continue };
            let number = |hex: &str| u64::from_str_radix(hex.get(..16).unwrap_or(hex), 16);
            let digest = number(&status.digest.unwrap_or_default()).unwrap_or_default();
            self.note(host.at, What::State { index: status.applied, digest });
            let digest = number(&status.threats.digest).unwrap_or_default();
            let threats = status.threats.records;
            self.note(host.at, What::Knows { digest, floor, threats });
            for (threat, stamp) in words {
                self.note(host.at, What::Word { threat, stamp });
            }
            let counted = ingest::counted(&self.common.plan, &host.threats());
            counted.into_iter().for_each(|what| self.note(host.at, what));
        }
        self.look_at_trees();
        for what in panics::take() {
            self.note(None, What::Broken { invariant: "X1", what });
        }
        for at in 0..self.hosts.len() {
            self.hosts[at].end(false, &self.common.net);
            match self.hosts[at].kept() {
                Ok(kept) => kept.into_iter().for_each(|what| self.note(at, what)),
                Err(what) => {
                    self.broken("X3", at, format!("its file of events cannot be read: {what}"));
                }
            }
        }
        let (mut trace, steps) = {
            let net = lock(&self.common.net);
            (net.trace, net.steps)
        };
        let checked = seen(&self.common.seen).promises;
        self.note(None, What::Promised(checked));
        let mut journal = std::mem::take(&mut seen(&self.common.seen).journal);
        // Hosts run one after another within a tick, so their entries may be out of time order.
        journal.entries.sort_by_key(|entry| entry.at);
        for entry in &journal.entries {
            let what = serde_json::to_vec(entry).unwrap_or_default();
            let word = |part: &[u8]| part.iter().fold(0, |word, b| word << 8 | u64::from(*b));
            trace = what.chunks(8).fold(trace, |trace, part| mix64(trace ^ word(part)));
        }
        Outcome { journal, trace, steps, skipped: Vec::new() }
    }

    fn around(&mut self, known: Vec<threat::ThreatId>) {
        let around = Arc::new(Around {
            plan: Arc::clone(&self.common.plan),
            seen: Arc::clone(&self.common.seen),
            fabric: Arc::clone(&self.clients.fabric),
            known,
            views: Mutex::new(vec![None; self.hosts.len()]),
            burst: AtomicU64::new(100),
        });
        self.around = Some(Arc::clone(&around));
        self.look();
        clients::start(&self.clients, &around);
    }

    /// Wraps `command` in the harness's next control log request.
    fn request(&mut self, command: regions::control_log::Command) -> regions::control_log::Request {
        self.requests += 1;
        regions::control_log::Request { client: FOUNDER, sequence: self.requests, command }
    }
}

#[cfg(test)]
mod tests;
