//! Reports on a node's analysis: the scores of recent events, account profiles and performance.

mod message;

pub use message::{
    DetectorPerformance, DetectorVote, InspectionRequest, InspectionResponse, LogonDeviation,
    NodePerformance, ScoredEvent,
};

use super::DataPath;
use actors::detection::models::ModelHost;
use actors::detection::observer::VerdictObserver;
use actors::ports::Clock;
use cluster::transport::{Caller, Permission};
use cluster::{BoxFuture, rpc};
use detection::features::FeatureBatch;
use detection::features::account::AccountProfile;
use detection::features::state::{StateEntry, StateKind};
use domain::entity::hash_bytes;
use domain::{SiteId, SourceNames, Text, Verdict, lock};
use monitor::Monitor;
use monitor::health::ModelHealth;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

/// Ends the names of the streams whose scores are retained. Other logs pay nothing for that.
pub const SCORED_SUFFIX: &str = "-scored";

/// The scores that one request returns, which fit into a frame.
pub const MAX_SCORED_EVENTS: usize = 5_000;

/// The scores that are retained until their requests fetch them, which takes milliseconds.
const MAX_RETAINED_EVENTS: usize = 4 * MAX_SCORED_EVENTS;

/// The period over which throughput, latency and CPU use are measured.
const WINDOW: Duration = Duration::from_secs(10);

const MAX_BATCH_SAMPLES: usize = 8_192;

pub struct InspectorDeps {
    /// Weak, because the data path owns its observers.
    pub data: Weak<DataPath>,
    pub monitor: Weak<Monitor>,
    pub sources: SourceNames,
    pub models: ModelHost,
    pub region: String,
    pub clock: Arc<dyn Clock>,
}

/// Observes the verdicts of a node, and serves requests about them.
pub struct Inspector {
    deps: InspectorDeps,
    /// Recent events, each with its stream and offset.
    scored: Mutex<VecDeque<(Text, u64, ScoredEvent)>>,
    /// The time, number of events and latency of recent batches.
    batches: Mutex<VecDeque<(Duration, usize, Duration)>>,
    /// Two earlier readings of the process's CPU time, each with the time of the reading.
    cpu: Mutex<[(Duration, Duration); 2]>,
    /// The ID and size of the bundle that was last measured.
    bundle_size: Mutex<(u64, usize)>,
}

impl Inspector {
    pub fn new(deps: InspectorDeps) -> Arc<Self> {
        let cpu = Mutex::new([(deps.clock.now(), host::usage::cpu_time()); 2]);
        let (scored, batches, bundle_size) = Default::default();
        Arc::new(Self { deps, scored, batches, cpu, bundle_size })
    }

    fn scores(&self, stream: &str, start: u64, end: u64) -> Vec<ScoredEvent> {
        let scored = lock(&self.scored);
        let own = scored.iter().filter(|it| it.0 == stream && (start..end).contains(&it.1));
        own.take(MAX_SCORED_EVENTS).map(|(.., event)| event.clone()).collect()
    }

    /// Returns the profile that has seen the most of an account, among those of all sites.
    async fn profile(&self, account: &str) -> Result<Option<AccountProfile>, String> {
        let data = self.deps.data.upgrade().ok_or("this node is shutting down")?;
        let states = data.entity_states(StateKind::Account as u8, hash_bytes(account.as_bytes()));
        let profiles = states.await?.into_iter().filter_map(|it| {
            let store::EntityState { kind, key, owner, bytes, .. } = it;
            StateEntry { site: SiteId(0), kind, key, owner, bytes }.account_profile().ok()
        });
        Ok(profiles.max_by_key(|profile| profile.logons))
    }

    /// Returns the CPU use since an earlier call, in percent of one core.
    fn cpu_percent(&self) -> f64 {
        let (now, used) = (self.deps.clock.now(), host::usage::cpu_time());
        let mut readings = lock(&self.cpu);
        if now >= readings[1].0 + WINDOW {
            *readings = [readings[1], (now, used)];
        }
        let (since, before) = readings[0];
        100.0 * used.saturating_sub(before).as_secs_f64() / (now - since).as_secs_f64().max(1e-3)
    }

    fn model_bytes(&self) -> usize {
        let Some(bundle) = self.deps.models.base() else { return 0 };
        let mut known = lock(&self.bundle_size);
        if known.0 != bundle.id() {
            *known = (bundle.id(), bundle.encode().map_or(0, |bytes| bytes.len()));
        }
        known.1
    }

    fn detectors(&self) -> Vec<DetectorPerformance> {
        let health = self.deps.monitor.upgrade().map(|it| it.health()).unwrap_or_default();
        let detector = |model: &ModelHealth| {
            let shards = health.circuit_breakers.iter().filter(|it| it.model == model.name);
            DetectorPerformance {
                name: model.name.into(),
                status: model.status,
                latency_ms: shards.clone().map(|it| it.response_time).fold(0.0, f64::max),
                failure_rate: shards.map(|it| it.failure_rate).fold(0.0, f64::max),
            }
        };
        health.models.iter().map(detector).collect()
    }

    fn performance(&self) -> NodePerformance {
        let now = self.deps.clock.now();
        let mut recent = Vec::from(lock(&self.batches).clone());
        recent.retain(|(at, ..)| now < *at + WINDOW);
        let is_truncated = recent.len() == MAX_BATCH_SAMPLES;
        let period = recent.first().filter(|_| is_truncated).map_or(WINDOW, |it| now - it.0);
        recent.sort_unstable_by_key(|(.., latency)| *latency);
        let percentile = |percent: usize| {
            recent.get(recent.len() * percent / 100).map(|it| it.2.as_secs_f64() * 1e3)
        };
        let events: usize = recent.iter().map(|(_, events, _)| events).sum();
        NodePerformance {
            region: self.deps.region.clone(),
            events_per_second: events as f64 / period.as_secs_f64().max(1e-3),
            latency_p50_ms: percentile(50),
            latency_p95_ms: percentile(95),
            cpu_percent: self.cpu_percent(),
            memory_bytes: (host::usage::memory_mib() * 1_048_576.0) as u64,
            model_bytes: self.model_bytes(),
            detectors: self.detectors(),
        }
    }
}

impl VerdictObserver for Inspector {
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], latency: Duration) {
        let mut batches = lock(&self.batches);
        if batches.len() == MAX_BATCH_SAMPLES {
            batches.pop_front();
        }
        batches.push_back((self.deps.clock.now(), verdicts.len(), latency));
        drop(batches);
        let stream = self.deps.sources.get(features.batch.source);
        let Some(stream) = stream.filter(|name| name.ends_with(SCORED_SUFFIX)) else { return };
        let mut scored = lock(&self.scored);
        for (verdict, windows) in verdicts.iter().zip(&features.windows) {
            let Some(event) = features.batch.events.get(verdict.event as usize) else { continue };
            if scored.len() == MAX_RETAINED_EVENTS {
                scored.pop_front();
            }
            let score = ScoredEvent::new(event, verdict, windows);
            scored.push_back((stream.clone(), event.position.offset, score));
        }
    }
}

impl rpc::Service for Inspector {
    const NAME: &'static str = "inspection";
    type Request = InspectionRequest;
    type Response = InspectionResponse;

    fn permission(request: &InspectionRequest) -> Permission {
        match request {
            InspectionRequest::Scores { .. }
            | InspectionRequest::Profile(_)
            | InspectionRequest::Performance => Permission::Read,
        }
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        request: InspectionRequest,
    ) -> BoxFuture<'_, Result<InspectionResponse, rpc::Error>> {
        Box::pin(async move {
            Ok(match request {
                InspectionRequest::Scores { stream, start, end } => {
                    InspectionResponse::Scores(self.scores(&stream, start, end))
                }
                InspectionRequest::Profile(account) => InspectionResponse::Profile(
                    self.profile(&account).await.map_err(rpc::Error::Rejected)?,
                ),
                InspectionRequest::Performance => {
                    InspectionResponse::Performance(self.performance())
                }
            })
        })
    }
}
