//! Runs a node's production data path and supervised detection actors on a simulated disk, and
//! records every verdict.

use super::actors::Planted;
use super::actuators::Actuators;
use super::host::Common;
use super::part::Told;
use super::seen::{Seen, seen};
use crate::experiment::WorkloadKind;
use crate::ingest::{LINE, RULE, about, client_of};
use crate::journal::{Judged, Source, What};
use crate::plan::Micros;
use actors::detection::current::Fixed;
use actors::detection::models::ModelHost;
use actors::detection::watch::Watch;
use actors::ports::{Buggify, Clock, Threads};
use actors::service::Service;
use cluster::coordinator::{self, TokioClock};
use cluster::fabric::Fabric;
use cluster::member::Member;
use cluster::rpc::Registry;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::features::FeatureBatch;
use detection::rules::RuleSet;

use cluster::topology::{ClusterView, cluster_view};
use datapath::traces::Traces;
use datapath::{DataPath, Needs};
use node::bootstrap::services;
use pipeline::recorder;
use pipeline::supervision_tree::{EDGE, LEARNING, Parts};
use respond::Responses;
use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::Store;
use threat::{Ballot, SourceNames, Timestamp, Verdict, VerdictSource, lock};

/// The dependencies of a node's detection pipeline.
pub struct Detecting {
    pub at: usize,
    pub data: Arc<DataPath>,
    pub registry: Arc<Registry>,
    pub store: Arc<Store>,
    pub rules: Arc<RuleSet>,
    pub models: Option<Arc<Bundle>>,
    pub planted: Arc<Planted>,
    pub seen: Arc<Mutex<Seen>>,
    pub wall: Arc<dyn Fn() -> Timestamp + Send + Sync>,
    pub checkpoint_every: Duration,
}

/// Returns the rules of all nodes: the built-in ones, plus one that matches known-bad events on its
/// own.
pub fn rules() -> Arc<RuleSet> {
    Arc::new(RuleSet::load(true, &[("known-bad.yml".to_owned(), RULE.to_owned())]).0)
}

impl Detecting {
    /// Opens the event store on `disk`.
    ///
    /// # Errors
    /// Fails if the store cannot be opened.
    pub fn open(
        (at, data, planted): (usize, Arc<DataPath>, Arc<Planted>),
        disk: &store::sim::SimDisk,
        common: &Common,
        wall: Arc<dyn Fn() -> Timestamp + Send + Sync>,
    ) -> store::Result<Self> {
        Ok(Self {
            at,
            data,
            registry: Arc::default(),
            store: Arc::new(Store::with_backend(disk.backend())?),
            rules: Arc::clone(&common.rules),
            models: common.models.clone(),
            planted,
            seen: Arc::clone(&common.seen),
            wall,
            checkpoint_every: Duration::from_micros(common.plan.tuning.compare_every),
        })
    }

    /// Returns the outward-facing services. Only responses run in this world; the rest are idle.
    fn edge(&self, member: &Member, clock: Arc<Virtual>) -> [Service; EDGE.len()] {
        let mut edge = EDGE.map(idle);
        if seen(&self.seen).plan.has(WorkloadKind::Responses) {
            let responses = Responses::new(respond::Needs {
                view: member.view(),
                cluster: Arc::new(cluster_view(member)),
                threats: Arc::clone(member.replication()),
                changed: respond::Changed::new(1),
                losses: Default::default(),
                outside: Arc::new(Actuators { at: self.at, seen: Arc::clone(&self.seen) }),
                clock,
            });
            let [.., runs, selector] = &mut edge;
            self.registry.register(&responses);
            [*runs, *selector] = responses.services();
        }
        edge
    }

    /// Runs the pipeline. If it stops, the process is marked for termination.
    pub async fn run(self, member: &Member, fabric: Arc<Fabric>, told: Arc<Told>) {
        let view: Arc<dyn ClusterView> = Arc::new(cluster_view(member));
        let sources = SourceNames::default();
        let clock = Arc::new(Virtual { steady: TokioClock::start(), wall: Arc::clone(&self.wall) });
        let edge = self.edge(member, Arc::clone(&clock));
        let watch = Watcher {
            at: self.at,
            seen: Arc::clone(&self.seen),
            sources: sources.clone(),
            view: Arc::clone(&view),
        };
        let known = recorder::known_threats(&self.store, &Default::default());
        let parts = known.map(|known| Parts {
            shards: 1,
            rules: Arc::new(Fixed(self.rules)),
            budget: Budget::PerMillion(10.0),
            patience: detect::LIVE_PATIENCE,
            sources,
            known,
            closes: true,
            models: ModelHost::new(self.models),
            learns: None,
            // The data path substitutes its own exceptions.
            exceptions: Arc::new(Fixed::default()),
            recorder: Arc::new(recorder::Nowhere),
            watch: Arc::new(watch),
            // Likewise for the forecast inputs.
            forecasts: None,
            losses: Default::default(),
            buggify: self.planted as Arc<dyn Buggify>,
            threads: Threads::Caller,
            clock,
        });
        if let Ok(parts) = parts {
            let needs = Needs {
                parts,
                store: self.store,
                output: None,
                fabric,
                view,
                threats: Arc::clone(member.replication()),
                traces: Traces::default(),
                // This world has no model rollouts or actor admin requests.
                services: services(member, &Arc::default(), &Arc::default(), nobody()),
                learning: LEARNING.map(idle),
                edge,
                checkpoint_every: self.checkpoint_every,
                processor_time: || Duration::ZERO,
            };
            // As in production, a node does not outlive its detection pipeline.
            if let Err(error) = self.data.run(needs).await {
                *lock(&told.blind) = Some(error.to_string());
            }
        }
        told.fatal.store(true, Ordering::Relaxed);
    }
}

/// A process's monotonic and wall clocks, driven by the simulation.
struct Virtual {
    steady: TokioClock,
    wall: Arc<dyn Fn() -> Timestamp + Send + Sync>,
}

impl std::fmt::Debug for Virtual {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Virtual")
    }
}

impl Clock for Virtual {
    fn now(&self) -> Duration {
        coordinator::Clock::now(&self.steady)
    }

    fn wall(&self) -> Timestamp {
        (self.wall)()
    }
}

/// Records verdicts in the journal as they are produced.
struct Watcher {
    at: usize,
    seen: Arc<Mutex<Seen>>,
    sources: SourceNames,
    view: Arc<dyn ClusterView>,
}

impl Watch for Watcher {
    fn decided(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], took: Duration) {
        let batch = &features.batch;
        let mut seen = seen(&self.seen);
        let (plan, now) = (Arc::clone(&seen.plan), seen.now());
        let epochs: BTreeMap<u32, u64> = self.view.acting();
        for verdict in verdicts {
            let source = self.sources.get(batch.source_of(verdict.event));
            let Some(client) = source.and_then(|s| client_of(&s)) else { continue };
            let Some(workload) = plan.workload_of(client as usize) else { continue };
            let Some(event) = batch.events.get(verdict.event as usize) else { continue };
            let shard = event.entity().id().shard(self.view.shards());
            let Some(owner) = self.view.owner(shard) else { continue };
            let line = event.position.offset / LINE;
            let (host, truth) = about(&plan, (client as usize, workload), line);
            let voted = |ballot: &Ballot| matches!(ballot, Ballot::Voted { .. });
            let dealt = now.saturating_sub(took.as_micros() as Micros);
            seen.note(
                self.at,
                What::Verdict(Judged {
                    source: client,
                    offset: line + 1,
                    workload: owner.workload,
                    epoch: epochs.get(&owner.workload).copied().unwrap_or_default(),
                    taken: dealt,
                    dealt,
                    decided: now,
                    bundle: verdict.bundle,
                    host,
                    truth,
                    voted: verdict.votes.iter().filter(|vote| voted(&vote.ballot)).count() as u32,
                    by: match verdict.source {
                        VerdictSource::Ml => Source::Ml,
                        VerdictSource::Rules => Source::Rules,
                    },
                    threat: verdict.threat,
                }),
            );
        }
    }
}

/// Returns idle stand-ins for the feedback, health and log services, which this world does not
/// exercise.
fn nobody() -> [Service; 3] {
    ["teacher", "health", "logs"].map(idle)
}

fn idle(name: &str) -> Service {
    Service::new(name, |_| Box::pin(std::future::pending()))
}
