//! Runs a node's production data path and supervised detection actors on a simulated disk, and
//! records every verdict.

use super::actors::FaultPoints;
use super::actuators::Actuators;
use super::host::SharedEnv;
use super::observer::Observer;
use super::process::ProcessState;
use crate::experiment::WorkloadKind;
use crate::ingest::{LINE_LEN, RULE, client_of};
use crate::journal::{JournalEvent, VerdictRecord};
use crate::operations::describe_event;
use crate::plan::Micros;
use actors::detection::models::ModelHost;
use actors::detection::observer::VerdictObserver;
use actors::detection::provider::FixedValue;
use actors::ports::{Buggify, Clock, ThreadMode};
use actors::service::Service;
use cluster::coordinator::{self, TokioClock};
use cluster::member::Member;
use cluster::rpc::Registry;
use cluster::topology::{ClusterView, cluster_view};
use cluster::transport::Transport;
use datapath::{DataPath, DataPathDeps, NodeCapacity, WHOLE_SOURCE};
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::features::FeatureBatch;
use detection::rules::RuleSet;
use domain::{Ballot, SourceNames, Timestamp, Verdict, lock};
use node::bootstrap::services;
use pipeline::recorder;
use pipeline::supervision_tree::{EDGE, LEARNING, PipelineDeps, idle};
use respond::ResponseService;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::Store;
use triage::{IncidentDeps, IncidentService};

/// A process's wall clock.
pub type WallClock = Arc<dyn Fn() -> Timestamp + Send + Sync>;

/// The dependencies of a node's detection pipeline.
pub struct DetectionDeps {
    pub node: usize,
    pub data: Arc<DataPath>,
    pub registry: Arc<Registry>,
    pub store: Arc<Store>,
    pub rules: Arc<RuleSet>,
    pub models: Option<Arc<Bundle>>,
    pub fault_points: Arc<FaultPoints>,
    pub observer: Arc<Mutex<Observer>>,
    pub wall: WallClock,
    pub checkpoint_every: Duration,
}

/// Returns the rules of all nodes: the built-in ones, plus one that matches known-bad events on its
/// own.
pub fn rules() -> Arc<RuleSet> {
    Arc::new(RuleSet::load(true, &[("known-bad.yml".to_owned(), RULE.to_owned())]).0)
}

impl DetectionDeps {
    pub fn open(
        (node, data, fault_points): (usize, Arc<DataPath>, Arc<FaultPoints>),
        disk: &store::sim::SimDisk,
        env: &SharedEnv,
        wall: WallClock,
    ) -> store::Result<Self> {
        Ok(Self {
            node,
            data,
            registry: Arc::default(),
            store: Arc::new(Store::with_backend(disk.backend())?),
            rules: Arc::clone(&env.rules),
            models: env.models.clone(),
            fault_points,
            observer: Arc::clone(&env.observer),
            wall,
            checkpoint_every: Duration::from_micros(env.plan.tuning.compare_every),
        })
    }

    /// Returns the outward-facing services. Only responses run in this world; the rest are idle.
    fn edge(&self, member: &Member, clock: Arc<SimClock>) -> [Service; EDGE.len()] {
        let mut edge = EDGE.map(idle);
        if lock(&self.observer).plan.has_workload(WorkloadKind::Responses) {
            let responses = ResponseService::new(respond::ResponseDeps {
                control_log: member.reader(),
                cluster: Arc::new(cluster_view(member)),
                findings: Arc::clone(member.replication()),
                changed: respond::FindingChanges::new(1),
                losses: Default::default(),
                traces: Arc::default(),
                io: Arc::new(Actuators { node: self.node, observer: Arc::clone(&self.observer) }),
                clock,
            });
            let [.., runs, selector, optimizer, _uplink, _tenants] = &mut edge;
            self.registry.register(&responses);
            [*runs, *selector, *optimizer] = responses.services();
        }
        edge
    }

    /// Returns the actor that files and replicates incidents. It is idle unless analysts use them.
    fn incidents(
        &self,
        member: &Member,
        (transport, clock): (&Arc<Transport>, &Arc<SimClock>),
        state: &ProcessState,
    ) -> store::Result<Service> {
        if !lock(&self.observer).plan.has_workload(WorkloadKind::Incidents) {
            return Ok(idle("incidents"));
        }
        let incidents = IncidentService::open(IncidentDeps {
            transport: Arc::clone(transport),
            view: Arc::new(cluster_view(member)),
            findings: Arc::clone(member.replication()),
            store: Arc::clone(&self.store),
            threads: ThreadMode::Inline,
            clock: Arc::clone(clock) as Arc<dyn Clock>,
            rules: Arc::new(FixedValue(Arc::clone(&self.rules))),
        })?;
        self.registry.register(&incidents);
        *lock(&state.incidents) = Arc::downgrade(&incidents);
        Ok(incidents.service())
    }

    /// Runs the pipeline. If it stops, the process is marked for termination.
    pub async fn run(self, member: &Member, transport: Arc<Transport>, state: Arc<ProcessState>) {
        let view: Arc<dyn ClusterView> = Arc::new(cluster_view(member));
        let sources = SourceNames::default();
        let clock =
            Arc::new(SimClock { steady: TokioClock::start(), wall: Arc::clone(&self.wall) });
        let edge = self.edge(member, Arc::clone(&clock));
        let incidents = self.incidents(member, (&transport, &clock), &state);
        let watch = VerdictRecorder {
            node: self.node,
            observer: Arc::clone(&self.observer),
            sources: sources.clone(),
            view: Arc::clone(&view),
        };
        let restored_findings = recorder::load_open_findings(&self.store, &Default::default());
        let pipeline = restored_findings.map(|restored_findings| PipelineDeps {
            shards: 1,
            memory: Default::default(),
            rules: Arc::new(FixedValue(self.rules)),
            budget: Budget::PerMillion(10.0),
            windows: Default::default(),
            stall_timeout: detect::LIVE_STALL_TIMEOUT,
            sources,
            restored_findings,
            evict_expired: true,
            models: ModelHost::new(self.models),
            internal_networks: Arc::new(FixedValue::default()),
            disabled_models: Arc::new(FixedValue::default()),
            learner: None,
            // The data path substitutes its own exceptions.
            exceptions: Arc::new(FixedValue::default()),
            recorder: Arc::new(recorder::NullRecorder),
            watch: Arc::new(watch),
            // Likewise for the forecast inputs.
            forecasts: None,
            losses: Default::default(),
            buggify: self.fault_points as Arc<dyn Buggify>,
            threads: ThreadMode::Inline,
            clock,
        });
        if let (Ok(pipeline), Ok(incidents)) = (pipeline, incidents) {
            // This world has no model rollouts, actor admin, feedback or health checks.
            let own = [idle("teacher"), idle("health"), idle("logs"), incidents];
            let (consensus, services) = services(member, &Arc::default(), &Arc::default(), own);
            let deps = DataPathDeps {
                pipeline,
                store: self.store,
                output: None,
                archive: None,
                transport,
                view,
                findings: Arc::clone(member.replication()),
                traces: Arc::default(),
                consensus,
                services,
                learning: LEARNING.map(idle),
                edge,
                checkpoint_interval: self.checkpoint_every,
                capacity: NodeCapacity { cores: 1, cpu_time: || Duration::ZERO, configured: None },
            };
            // As in production, a node does not outlive its detection pipeline.
            if let Err(error) = self.data.run(deps).await {
                *lock(&state.detection_error) = Some(error.to_string());
            }
        }
        state.fatal.store(true, Ordering::Relaxed);
    }
}

/// A process's monotonic and wall clocks, driven by the simulation.
struct SimClock {
    steady: TokioClock,
    wall: WallClock,
}

impl std::fmt::Debug for SimClock {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Virtual")
    }
}

impl Clock for SimClock {
    fn now(&self) -> Duration {
        coordinator::Clock::now(&self.steady)
    }

    fn wall(&self) -> Timestamp {
        (self.wall)()
    }
}

/// Records verdicts in the journal as they are produced.
struct VerdictRecorder {
    node: usize,
    observer: Arc<Mutex<Observer>>,
    sources: SourceNames,
    view: Arc<dyn ClusterView>,
}

impl VerdictObserver for VerdictRecorder {
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], took: Duration) {
        let batch = &features.batch;
        let mut seen = lock(&self.observer);
        let (plan, now) = (Arc::clone(&seen.plan), seen.now());
        let epoch = self.view.analysis_epochs().get(&batch.site.0.into()).copied();
        for verdict in verdicts {
            let source = self.sources.get(batch.source_of(verdict.event));
            let Some(client) = source.and_then(|s| client_of(&s)) else { continue };
            let Some((workload, _)) = plan.clients().nth(client as usize) else { continue };
            let Some(event) = batch.events.get(verdict.event as usize) else { continue };
            let line = event.position.offset / LINE_LEN;
            let (host, truth) =
                describe_event(&plan, client as usize, &plan.workloads[workload], line);
            let voted = |ballot: &Ballot| matches!(ballot, Ballot::Voted { .. });
            let dispatched = now.saturating_sub(took.as_micros() as Micros);
            let record = VerdictRecord {
                source: client,
                offset: line + 1,
                workload: WHOLE_SOURCE,
                epoch: epoch.unwrap_or_default(),
                taken: dispatched,
                dispatched,
                decided: now,
                bundle: verdict.bundle,
                host,
                truth,
                voted: verdict.votes.iter().filter(|vote| voted(&vote.ballot)).count() as u32,
                by: verdict.source.into(),
                flagged: verdict.flagged,
            };
            seen.record(self.node, JournalEvent::Verdict(record));
            if verdict.flagged && self.view.is_detached() {
                seen.record(self.node, JournalEvent::Sometimes("detected-while-detached"));
            }
        }
    }
}
