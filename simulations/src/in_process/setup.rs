//! Forms the cluster as in production: the first node bootstraps it, and the others request IDs and
//! join.

use super::observer::lock_observer;
use super::{InProcessWorld, ScheduledEvent, actuators};
use crate::experiment::WorkloadKind;
use crate::journal::GroundTruth;
use crate::plan::{MILLI, Micros, SECOND};
use crate::world::{START_TIME, finding_record};
use cluster::control::{self, ControlRequest, ControlResponse};
use coordination::control_log::Command;
use coordination::findings::{ReplicatedFinding, SourceCount};
use coordination::spread::WORKLOADS;
use domain::lock;
use std::sync::Arc;
use std::time::Duration;

/// Timeout of each setup step.
const SETUP_TIMEOUT: Micros = 120 * SECOND;

const COMMIT_TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum number of findings that analysts triage.
const MAX_FINDINGS: u32 = 256;

impl InProcessWorld {
    /// Bootstraps the cluster and waits until it is fully formed.
    pub(super) fn set_up(&mut self) -> Result<(), String> {
        self.boot(0);
        self.wait_until("the first node founds a cluster", |world| world.active_workloads() > 0)?;
        // Nodes join one at a time, so that IDs follow plan order.
        for at in 1..self.hosts.len() {
            self.boot(at);
            self.wait_until("a node gets its id", |world| world.hosts[at].id.is_some())?;
        }
        self.wait_until("all take part", |world| world.is_formed())?;
        self.register_bundles()?;
        if self.env.plan.has_workload(WorkloadKind::Responses) {
            for command in actuators::commands() {
                self.propose(command);
                let deadline = self.now + SECOND;
                self.wait_until("a playbook is known", |world| world.now >= deadline)?;
            }
        }
        let findings = self.seed_findings();
        let settled = self.now + SECOND;
        self.wait_until("threats are told", |world| world.now >= settled)?;
        lock_observer(&self.env.observer).started = Some(lock(&self.env.net).now());
        self.now = 0;
        self.due.clear();
        self.schedule_faults();
        self.push(self.env.plan.duration, ScheduledEvent::Heal);
        self.push(0, ScheduledEvent::Poll);
        self.start_clients(findings.iter().map(|record| record.id).collect());
        Ok(())
    }

    fn wait_until(
        &mut self,
        description: &str,
        condition: impl Fn(&Self) -> bool,
    ) -> Result<(), String> {
        let until = self.now + SETUP_TIMEOUT;
        loop {
            for _ in 0..20 {
                self.tick();
            }
            self.poll_nodes();
            if condition(self) {
                return Ok(());
            }
            if self.now > until {
                return Err(format!("not within {} s: {description}", SETUP_TIMEOUT / SECOND));
            }
        }
    }

    fn active_workloads(&self) -> u32 {
        self.acting.iter().sum()
    }

    /// Returns whether all nodes are members, all voters vote and every workload has an active
    /// owner.
    fn is_formed(&self) -> bool {
        let plan = &self.env.plan;
        let voters = plan.nodes.iter().filter(|n| n.voter).count().max(1);
        let is_ready = |host: &super::Host| {
            let status = host.with_node(|handle| (handle.status)()).flatten();
            status.is_some_and(|status| {
                status.members.len() == plan.nodes.len()
                    && status.members.values().all(|member| member.admitted)
                    && status.voters.len() == voters
            })
        };
        self.active_workloads() == WORKLOADS && self.hosts.iter().all(is_ready)
    }

    /// Registers three bundles that are ready on all nodes, matching the initial state of
    /// [`crate::world`].
    fn register_bundles(&mut self) -> Result<(), String> {
        let evidence = || domain::Text::from("a trial");
        for bundle in 1..=3u8 {
            let version = u64::from(bundle);
            let mut all = vec![
                Command::RegisterBundle { hash: [bundle; 32], evidence: evidence() },
                Command::ShadowBundle { version, evidence: evidence() },
            ];
            let ids: Vec<u64> = self.hosts.iter().filter_map(|host| host.id).collect();
            let ready = |node| Command::ReadyBundle { version, node, evidence: evidence() };
            all.extend(ids.into_iter().map(ready));
            for command in all {
                self.propose(command);
            }
        }
        let (transport, first) =
            (Arc::clone(&self.clients.transport), vec![self.env.plan.nodes[0].name.clone()]);
        let done = Arc::new(std::sync::atomic::AtomicBool::new(false));
        let flag = Arc::clone(&done);
        self.clients.runtime.spawn(async move {
            let request = ControlRequest::Flags { linearizable: true };
            let response = control::call_leader(&transport, &first, &request, COMMIT_TIMEOUT).await;
            let ok = matches!(response, Ok(ControlResponse::Flags(..)));
            flag.store(ok, std::sync::atomic::Ordering::Relaxed);
        });
        let relaxed = std::sync::atomic::Ordering::Relaxed;
        self.wait_until("bundles are known", |_| done.load(relaxed))
    }

    /// Proposes a command in the background.
    pub(super) fn propose(&mut self, command: Command) {
        let request = ControlRequest::Propose(Box::new(self.request(command)));
        let transport = Arc::clone(&self.clients.transport);
        let all: Vec<String> = self.env.plan.nodes.iter().map(|n| n.name.clone()).collect();
        self.clients.runtime.spawn(async move {
            // The log shows whether the command was committed.
            let _ = control::call_leader(&transport, &all, &request, COMMIT_TIMEOUT).await;
        });
    }

    /// Seeds the nodes with findings, which they then replicate to each other.
    fn seed_findings(&self) -> Vec<ReplicatedFinding> {
        let keys = self.env.plan.workloads.iter().map(|w| w.keys).max().unwrap_or_default();
        let mut all = Vec::new();
        for key in 0..keys.min(MAX_FINDINGS) {
            let at = key as usize % self.hosts.len();
            let count = SourceCount { source: u64::from(key), segment: 0, offset: 1, verdicts: 1 };
            let wall = START_TIME + (self.now / MILLI * MILLI) as i64;
            let record = finding_record(key, GroundTruth::KnownBad, wall, count);
            all.push(record.clone());
            let Some(handle) = self.hosts[at].process.handle() else { continue };
            self.hosts[at].spawn(async move {
                // If this fails, the finding stays unknown and triage updates to it are refused.
                let _ = handle.replication.merge(vec![record]).await;
            });
        }
        all
    }
}
