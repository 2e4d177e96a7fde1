//! Forms the cluster as in production: the first node bootstraps it, and the others request IDs and
//! join.
//!
//! Simulated time passes only in `tick`, so waiting means ticking until a condition holds.

use super::environment::{EDGE_NODE, START_TIME, SetupError};
use super::{Error, InProcessWorld, ScheduledEvent, actuators, scenarios};
use crate::experiment::WorkloadKind;
use crate::operations::prepare_bundles;
use crate::plan::{MILLI, Micros, SECOND};
use admin::ClusterClient;
use cluster::BoxFuture;
use cluster::control::{self, ControlRequest};
use coordination::control_log::access::TokenKind;
use coordination::control_log::{Client, Command, CommandRequest};
use coordination::findings::{ReplicatedFinding, SourceCount};
use coordination::roles::Role;
use coordination::spread::WORKLOADS;
use domain::entity::Entity;
use domain::{Finding, FindingClass, FindingId, Severity, Timestamp, lock};
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

const HARNESS_CLIENT: Client = Client { opened: 0, nonce: 1 };

const SETUP_TIMEOUT: Micros = 120 * SECOND;

const PROPOSAL_RETRY_DELAY: Duration = Duration::from_millis(100);

const COMMIT_TIMEOUT: Duration = Duration::from_secs(10);

const KEY_LIFETIME_SECS: f64 = 90.0 * 86_400.0;

/// Maximum number of findings that analysts triage: a few for each partition of the digests.
const MAX_FINDINGS: u32 = 1_024;

impl InProcessWorld {
    pub(super) fn set_up(&mut self) -> Result<(), Error> {
        self.boot(0);
        self.wait_until("the cluster to bootstrap", |world| world.active_workloads() > 0)?;
        // Nodes join one at a time, so that IDs follow plan order.
        for at in 1..self.hosts.len() {
            self.boot(at);
            self.wait_until("a node to receive its ID", |world| world.hosts[at].id.is_some())?;
        }
        self.wait_until("all nodes to join", |world| world.is_formed())?;

        if self.env.plan.has_workload(WorkloadKind::Control) {
            self.register_bundles()?;
        }
        if self.env.plan.has_workload(WorkloadKind::Responses) {
            let observer = Arc::clone(&self.env.observer);
            self.prepare("the playbook", actuators::set_up(self.cluster_client(), observer))?;
        }
        let scenarios = self.set_up_scenarios()?;
        let findings = self.seed_findings();
        let settled = self.now + SECOND;
        self.wait_until("findings to replicate", |world| world.now >= settled)?;

        // The run's time starts now.
        lock(&self.env.observer).started = Some(lock(&self.env.net).now());
        lock(&self.env.net).take_traffic(self.hosts.len());
        self.now = 0;
        self.due.clear();
        self.schedule_faults();
        self.schedule_edge_outage();
        self.schedule_datagrams();
        self.push(self.env.plan.duration, ScheduledEvent::Heal);
        self.push(0, ScheduledEvent::Poll);

        self.start_clients(findings.iter().map(|record| record.id).collect());
        for scenario in scenarios {
            self.clients.process.spawn(scenario);
        }
        Ok(())
    }

    fn set_up_scenarios(&mut self) -> Result<Vec<BoxFuture<'static, ()>>, Error> {
        if self.env.plan.has_workload(WorkloadKind::Edge) {
            let key = self.create_key(EDGE_NODE, Role::Edge)?;
            self.start_edge_node(&key)?;
        }

        let context = scenarios::Context {
            plan: Arc::clone(&self.env.plan),
            observer: Arc::clone(&self.env.observer),
            cluster: self.cluster_client(),
            key: self.create_key("scenarios", Role::Admin)?,
            disks: self.hosts.iter().map(|host| Arc::clone(&host.disk)).collect(),
        };
        self.prepare("the scenarios", scenarios::set_up(context))
    }

    fn create_key(&mut self, name: &'static str, role: Role) -> Result<String, Error> {
        let cluster = self.cluster_client();
        self.prepare("an API key", async move {
            let token =
                cluster.create_token(TokenKind::Key, name, role, KEY_LIFETIME_SECS, &[]).await?;
            Ok(token.secret)
        })
    }

    fn wait_until(
        &mut self,
        awaited: &'static str,
        condition: impl Fn(&Self) -> bool,
    ) -> Result<(), Error> {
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
                let seconds = SETUP_TIMEOUT / SECOND;
                return Err(Error::Timeout { seconds, awaited });
            }
        }
    }

    fn active_workloads(&self) -> u32 {
        self.acting.iter().sum()
    }

    /// Returns whether all nodes are members, all voters vote and every workload and site has
    /// an active owner.
    fn is_formed(&self) -> bool {
        let plan = &self.env.plan;
        let voters = plan.voters().len().max(1);
        let is_ready = |host: &super::Host| {
            let status = host.with_node(|node| node.member.status());
            status.is_some_and(|status| {
                status.members.len() == plan.nodes.len()
                    && status.members.values().all(|member| member.admitted)
                    && status.voters.len() == voters
            })
        };
        // Expect one site per region and one more, the identity site.
        let has_sites = self.sites.iter().sum::<u32>() as usize > plan.regions.len();
        has_sites && self.active_workloads() == WORKLOADS && self.hosts.iter().all(is_ready)
    }

    /// Registers three bundles that are ready on all nodes, for clients to activate.
    fn register_bundles(&mut self) -> Result<(), Error> {
        let ids: Vec<u64> = self.hosts.iter().filter_map(|host| host.id).collect();
        for command in prepare_bundles(&ids) {
            self.propose(command);
        }

        let transport = Arc::clone(&self.clients.transport);
        let nodes = self.env.plan.node_names();
        self.prepare("the bundles", async move {
            let request = ControlRequest::Flags { linearizable: true };
            control::call_leader(&transport, &nodes, &request, COMMIT_TIMEOUT).await?;
            Ok(())
        })
    }

    pub(super) fn cluster_client(&self) -> ClusterClient {
        ClusterClient::new(Arc::clone(&self.clients.transport), self.env.plan.node_names())
    }

    /// Runs a task on the client host, and the simulation until the task is done.
    pub(super) fn prepare<T: Send + 'static>(
        &mut self,
        subject: &'static str,
        task: impl Future<Output = Result<T, SetupError>> + Send + 'static,
    ) -> Result<T, Error> {
        let (done, mut outcome) = oneshot::channel();
        self.clients.process.spawn(async { _ = done.send(task.await) });
        self.wait_until(subject, |_| !outcome.is_empty())?;
        let outcome = outcome.try_recv().map_err(|error| Error::Harness(error.into()))?;
        outcome.map_err(|error| Error::Preparation { subject, error })
    }

    /// Commits a command after the earlier ones, however long the cluster has no leader. Otherwise
    /// a drain could outlast its fault.
    pub(super) fn propose(&mut self, command: Command) {
        self.requests += 1;
        let request = CommandRequest { client: HARNESS_CLIENT, sequence: self.requests, command };
        let request = ControlRequest::Propose(Box::new(request));

        let transport = Arc::clone(&self.clients.transport);
        let nodes: Vec<String> = self.env.plan.node_names();
        // Each proposal waits until its predecessor drops `answered`, which keeps them in order.
        let (answered, next) = oneshot::channel();
        let previous = self.last_proposal.replace(next);

        self.clients.process.spawn(async move {
            if let Some(previous) = previous {
                let _closed = previous.await;
            }
            let call = || control::call_leader(&transport, &nodes, &request, COMMIT_TIMEOUT);
            while !matches!(call().await, Ok(control::ControlResponse::Reply(_))) {
                tokio::time::sleep(PROPOSAL_RETRY_DELAY).await;
            }
            drop(answered);
        });
    }

    /// Seeds the nodes with findings, which they then replicate to each other.
    fn seed_findings(&self) -> Vec<ReplicatedFinding> {
        let workloads = self.env.plan.workloads.iter();
        let triaging = workloads.filter(|workload| {
            matches!(workload.kind, WorkloadKind::Threats | WorkloadKind::Incidents)
        });
        let keys = triaging.map(|workload| workload.keys).max().unwrap_or_default();

        let mut findings = Vec::new();
        for key in 0..keys.min(MAX_FINDINGS) {
            let at = key as usize % self.hosts.len();
            let wall = Timestamp::from_micros(START_TIME + (self.now / MILLI * MILLI) as i64);
            let record = scan_finding(key, wall);
            findings.push(record.clone());

            self.hosts[at].with_node(|node| {
                let replication = Arc::clone(node.member.replication());
                // If this fails, the finding stays unknown and triage updates to it are refused.
                platform::task::spawn(async move { _ = replication.merge(vec![record]).await });
            });
        }
        findings
    }
}

/// Returns a finding with one event. Hosts are numbered from 10.0.0.0.
fn scan_finding(host: u32, at: Timestamp) -> ReplicatedFinding {
    let entity = Entity::Host(domain::Host::Ip(Ipv4Addr::from(0x0a00_0000 + host).into()));
    let finding = Finding {
        id: FindingId::new(&entity, FindingClass::Scan, at.hour()),
        entity,
        class: FindingClass::Scan,
        technique: None,
        severity: Severity::Medium,
        score: 5.0,
        first_seen: at,
        last_seen: at,
        count: 1,
        targets: Default::default(),
        rules: Default::default(),
        voters: Default::default(),
        missing: Default::default(),
        labels: Default::default(),
    };
    let count = SourceCount { source: u64::from(host), segment: 0, offset: 1, verdicts: 1 };
    ReplicatedFinding::from_finding(&finding, count)
}
