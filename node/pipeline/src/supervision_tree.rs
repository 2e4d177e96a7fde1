//! Declares and starts the node's supervision tree.
//!
//! ```text
//! node
//! ├─ cluster         (cluster mode) ── membership, replication, coordinator, rollout, …
//! ├─ detection
//! │  ├─ threats
//! │  └─ shard[i]
//! │     ├─ ensemble
//! │     ├─ features
//! │     └─ detectors ── forest, sequence, bayes, neighbours, users, labelled
//! ├─ response        (cluster mode)
//! │  └─ forecaster
//! ├─ learning        (cluster mode) ── sampler, trainer
//! ├─ dealer          (cluster mode)
//! └─ edge            (cluster mode)
//!    ├─ api
//!    ├─ notify
//!    ├─ syslog
//!    ├─ nats
//!    ├─ responses
//!    └─ selector
//! ```
//!
//! Cluster services keep their state outside the actors, so it survives a restart. A detector can
//! also be restarted, because it holds neither entity state nor in-flight batches. The `features`,
//! `ensemble`, `threats` and `dealer` actors hold events that have no verdict yet, so their
//! failures escalate immediately: the node exits and resumes from the last barrier on its next
//! start. Actors that only consume or serve findings must never stop detection, so they are
//! restarted indefinitely.

use actors::detection::current::Current;
use actors::detection::detector::Detector;
use actors::detection::ensemble::EnsembleActor;
use actors::detection::features::Features;
use actors::detection::models::{Learner, ModelHost};
use actors::detection::recorder::Recorder;
use actors::detection::threats::{Threats, ThreatsMessage};
use actors::detection::watch::Watch;
use actors::detection::{DetectorMessage, EnsembleMessage, FeaturesMessage};
use actors::losses::Losses;
use actors::mailbox::{CreditedRef, Inbox};
use actors::observe::{Directory, Observed};
use actors::ports::{Buggify, Clock, Threads};
use actors::response::forecaster::{Forecaster, ForecasterMessage, Hours};
use actors::service::Service;
use actors::supervise::{Child, Context, Message, root};
use actors::worker::Abandoned;
use cluster::BoxFuture;
use detection::calibration::Budget;
use detection::exceptions::Exceptions;
use detection::features::Limits;
use detection::rules::RuleSet;
use flow::breaker;
use flow::supervision::{Backoff, Exit, Intensity, Policy, Strategy};
use flow::tree::{Kind, Spec};
use ractor::ActorRef;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use threat::limits::SHARD_CREDITS;
use threat::{DetectorKind, SourceNames, Threat};
use tokio::task::JoinHandle;

/// Escalates every failure. These actors hold events without a verdict, which only a restart from
/// the last barrier recovers.
const FRAGILE: Policy = Policy {
    strategy: Strategy::OneForAll,
    intensity: Intensity { restarts: 0, window: Duration::from_secs(1) },
    backoff: Policy::new(Strategy::OneForAll).backoff,
};

/// Restarts a detector within 100 ms of its first failure. Backoff slows a crash loop to at most 31
/// restarts per window, so one failing detector never escalates: the other two still vote. Two
/// failing detectors leave no usable vote; they exceed 40 restarts per window and stop the node.
pub const DETECTORS: Policy = Policy {
    strategy: Strategy::OneForOne,
    intensity: Intensity { restarts: 40, window: Duration::from_secs(60) },
    backoff: Backoff {
        first: Duration::from_millis(20),
        factor: 2.0,
        max: Duration::from_secs(5),
        jitter: 0.5,
        healthy: Duration::from_secs(5),
    },
};

/// Restarts a cluster service within 100 ms of its first failure. A service that keeps failing for
/// most of a minute makes the node useless to its peers, so the node exits and they take over.
pub const CLUSTER: Policy = Policy {
    strategy: Strategy::OneForOne,
    intensity: Intensity { restarts: 15, window: Duration::from_secs(60) },
    backoff: DETECTORS.backoff,
};

/// The children of the `cluster` branch, in start order.
pub const SERVICES: [&str; 10] = [
    "membership",
    "replication",
    "coordinator",
    "rollout",
    "steward",
    "teacher",
    "health",
    "logs",
    "copies",
    "checkpoints",
];

/// The children of the `learning` branch, in start order.
pub const LEARNING: [&str; 2] = ["sampler", "trainer"];

/// The children of the `edge` branch, in start order.
pub const EDGE: [&str; 6] = ["api", "notify", "syslog", "nats", "responses", "selector"];

/// Restarts indefinitely: the backoff is too long for the restart limit to be reached. Each restart
/// resumes from the state persisted in the previous hour.
pub const RESPONSE: Policy = Policy {
    strategy: Strategy::OneForOne,
    intensity: Intensity { restarts: 20, window: Duration::from_secs(60) },
    backoff: Backoff {
        first: Duration::from_millis(500),
        factor: 2.0,
        max: Duration::from_secs(300),
        jitter: 0.5,
        healthy: Duration::from_secs(600),
    },
};

/// The services that a cluster node runs alongside detection.
pub struct Around {
    /// One per name in [`SERVICES`].
    pub cluster: Vec<Service>,
    /// Model training, one per name in [`LEARNING`].
    pub learning: [Service; LEARNING.len()],
    /// Dispatches events to the shards.
    pub dealer: Service,
    /// The API, listeners, notifications and responses, one per name in [`EDGE`].
    pub edge: [Service; EDGE.len()],
}

/// The forecaster's data source and inbox.
#[derive(Clone)]
pub struct Forecasts {
    /// The hourly counts that forecasts are fitted to.
    pub hours: Arc<dyn Hours>,
    pub inbox: Inbox<ForecasterMessage>,
}

/// The configuration and dependencies of the detection pipeline.
#[derive(Clone)]
pub struct Parts {
    /// The number of entity partitions, each with its own state and threads.
    pub shards: usize,
    pub rules: Arc<dyn Current<RuleSet>>,
    /// The accepted false positive rate.
    pub budget: Budget,
    /// The longest time a detector may make no progress.
    pub patience: Duration,
    /// Source names by ID.
    pub sources: SourceNames,
    /// Findings restored from an earlier run.
    pub known: Vec<Threat>,
    /// Whether findings are evicted from memory once their hour has passed.
    pub closes: bool,
    pub models: ModelHost,
    /// Learns from observed events; `None` disables learning.
    pub learns: Option<Learner>,
    /// Suppress matching verdicts.
    pub exceptions: Arc<dyn Current<Exceptions>>,
    /// Makes records durable.
    pub recorder: Arc<dyn Recorder>,
    /// Observes verdicts as they are produced.
    pub watch: Arc<dyn Watch>,
    /// `None` in standalone mode.
    pub forecasts: Option<Forecasts>,
    /// Counts discarded data and reached limits.
    pub losses: Losses,
    /// Fault injection.
    pub buggify: Arc<dyn Buggify>,
    /// Thread pools for scoring and blocking I/O.
    pub threads: Threads,
    pub clock: Arc<dyn Clock>,
}

/// A running node.
pub struct Node {
    pub directory: Directory,
    /// The features actor of each shard.
    pub shards: Vec<CreditedRef<FeaturesMessage>>,
    pub threats: Inbox<ThreatsMessage>,
    /// Tracks abandoned worker threads.
    pub abandoned: Arc<Abandoned>,
    root: ActorRef<Message>,
    /// Completes when the supervision tree has terminated.
    pub ended: JoinHandle<()>,
}

/// Returns the specification of the supervision tree, for cluster or standalone mode.
pub fn declared(shards: usize, in_cluster: bool) -> Spec {
    let detectors = DetectorKind::ALL.map(|kind| Spec::worker(kind.name()));
    let shard = |i: usize| {
        Spec::supervisor(
            format!("shard[{i}]"),
            FRAGILE,
            [
                Spec::worker("ensemble"),
                Spec::worker("features"),
                Spec::supervisor("detectors", DETECTORS, detectors.clone()),
            ],
        )
    };
    let children = [Spec::worker("threats")].into_iter().chain((0..shards).map(shard));
    let detection = Spec::supervisor("detection", FRAGILE, children);
    let branches = match in_cluster {
        false => vec![detection],
        true => vec![
            Spec::supervisor("cluster", CLUSTER, SERVICES.map(Spec::worker)),
            detection,
            Spec::supervisor("response", RESPONSE, [Spec::worker("forecaster")]),
            Spec::supervisor("learning", RESPONSE, LEARNING.map(Spec::worker)),
            Spec::worker("dealer"),
            Spec::supervisor("edge", RESPONSE, EDGE.map(Spec::worker)),
        ],
    };
    Spec::supervisor("node", FRAGILE, branches)
}

/// Returns the declared policy of the supervisor of the actor at `path`.
pub fn policy_above(path: &str) -> Option<Policy> {
    let (mut spec, mut policy) = (declared(1, true), None);
    for step in path.split('/').skip(1) {
        let name = step.split('[').next();
        let Kind::Supervisor(own) = spec.kind else { return None };
        policy = Some(own);
        spec = spec.children.into_iter().find(|child| child.name.split('[').next() == name)?;
    }
    policy
}

/// Returns whether the actor at `path` can be restarted without stopping the node.
pub fn bears_restart(path: &str) -> bool {
    policy_above(path).is_some_and(|policy| policy.intensity.restarts > 0)
}

/// Returns whether the node works without the actor at `path`. Verdicts tolerate a missing
/// detector, and nothing waits for a forecast.
pub fn bears_stop(path: &str) -> bool {
    let is_voter = path.contains("/detectors/");
    bears_restart(path) && (is_voter || path.starts_with("node/response/"))
}

/// The inboxes of one shard. They outlive actor restarts.
#[derive(Clone)]
struct Shard {
    features: Inbox<FeaturesMessage>,
    ensemble: Inbox<EnsembleMessage>,
    detectors: BTreeMap<DetectorKind, Inbox<DetectorMessage>>,
}

impl Shard {
    fn new() -> Self {
        let detectors = DetectorKind::ALL.into_iter().map(|kind| (kind, Inbox::new())).collect();
        Self { features: Inbox::new(), ensemble: Inbox::new(), detectors }
    }
}

/// Handles to a node's actors. They are created before the actors start and outlive restarts.
#[derive(Clone)]
pub struct References {
    pub directory: Directory,
    /// The features actor of each shard.
    pub dealt_to: Vec<CreditedRef<FeaturesMessage>>,
    pub threats: Inbox<ThreatsMessage>,
    shards: Vec<Shard>,
}

impl References {
    /// Creates the handles for a node with `shards` shards.
    pub fn new(shards: usize) -> Self {
        let shards: Vec<Shard> = (0..shards).map(|_| Shard::new()).collect();
        let dealt_to = shards.iter().map(|s| s.features.credited(SHARD_CREDITS)).collect();
        Self { directory: Directory::new(), dealt_to, threats: Inbox::new(), shards }
    }
}

/// Starts the actors of a standalone node.
///
/// # Errors
/// Fails if an actor cannot be spawned.
pub fn start(parts: Parts) -> BoxFuture<'static, Result<Node, ractor::SpawnErr>> {
    let references = References::new(parts.shards);
    start_all(parts, references, None)
}

/// Starts the supervision tree, including the cluster services if there are any.
///
/// # Errors
/// Fails if an actor cannot be spawned.
pub fn start_all(
    parts: Parts,
    references: References,
    around: Option<Around>,
) -> BoxFuture<'static, Result<Node, ractor::SpawnErr>> {
    Box::pin(async move {
        let References { directory, dealt_to, threats, shards } = references;
        let context =
            Context { clock: Arc::clone(&parts.clock), directory: directory.clone(), seed: 1 };
        let abandoned = Arc::new(Abandoned::default());
        let detection = {
            let (parts, threats, abandoned) =
                (parts.clone(), threats.clone(), Arc::clone(&abandoned));
            Child::supervisor("detection", FRAGILE, move || {
                let mut children = vec![threats_child(&parts, &threats)];
                for (i, shard) in shards.iter().enumerate() {
                    children.push(shard_child(i, shard, &parts, &threats, &abandoned));
                }
                children
            })
        };
        let response = parts.forecasts.clone().map(|forecasts| response(forecasts, &parts));
        let (cluster, others) = around
            .map(|Around { cluster, learning, dealer, edge }| {
                let branch = |name, policy, all: Vec<Service>| {
                    Child::supervisor(name, policy, move || {
                        all.iter().map(Service::child).collect()
                    })
                };
                let learning = branch("learning", RESPONSE, learning.into());
                let edge = branch("edge", RESPONSE, edge.into());
                (branch("cluster", CLUSTER, cluster), [learning, dealer.child(), edge])
            })
            .unzip();
        // Children stop in reverse order, so the cluster services outlive the last verdict.
        let others = others.into_iter().flatten();
        let branches = cluster.into_iter().chain([detection]).chain(response).chain(others);
        let (root, ended) = root("node", FRAGILE, branches.collect(), context).await?;
        Ok(Node { directory, shards: dealt_to, threats, abandoned, root, ended })
    })
}

impl Node {
    /// Returns the last actor failure, as the reason the tree terminated. Skips supervisors that
    /// only escalated a child's failure.
    pub fn why_ended(&self) -> String {
        let failures = self.directory.list().into_iter().filter_map(|listed| {
            let last = listed.failures.into_iter().next_back()?;
            let own = !listed.supervisor || last.reason == Exit::Killed;
            own.then(|| (last.at, format!("{} {}", listed.path, last.reason)))
        });
        let last = failures.max_by_key(|(at, _)| *at);
        last.map_or_else(|| "the supervision tree ended".into(), |(_, what)| what)
    }

    /// Stops all actors, children first, and waits for them to exit.
    pub fn stop(mut self) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            self.root.stop(None);
            // A panic during shutdown still leaves the tree stopped.
            let _panicked = (&mut self.ended).await.is_err();
        })
    }
}

impl Drop for Node {
    /// Stops the actors so that they release the store.
    fn drop(&mut self) {
        self.root.stop(None);
    }
}

fn response(forecasts: Forecasts, parts: &Parts) -> Child {
    let (clock, threads) = (Arc::clone(&parts.clock), parts.threads);
    Child::supervisor("response", RESPONSE, move || {
        let (Forecasts { hours, inbox }, clock) = (forecasts.clone(), Arc::clone(&clock));
        vec![Child::worker("forecaster", &inbox.clone(), move |place| {
            let observed = Observed::new(Arc::clone(&clock), Default::default());
            place.context.directory.attach(&place.path, observed.clone());
            let actor = Forecaster {
                hours: Arc::clone(&hours),
                settings: forecast::Settings::default(),
                clock: Arc::clone(&clock),
                threads,
                observed,
            };
            (actor, inbox.clone())
        })]
    })
}

fn threats_child(parts: &Parts, inbox: &Inbox<ThreatsMessage>) -> Child {
    let parts = parts.clone();
    Child::worker("threats", inbox, move |place| {
        let observed = Observed::new(Arc::clone(&parts.clock), Default::default());
        place.context.directory.attach(&place.path, observed.clone());
        let actor = Threats {
            rules: Arc::clone(&parts.rules),
            budget: parts.budget,
            sources: parts.sources.clone(),
            known: parts.known.clone(),
            closes: parts.closes,
            learns: parts.learns.clone(),
            exceptions: Arc::clone(&parts.exceptions),
            recorder: Arc::clone(&parts.recorder),
            watch: Arc::clone(&parts.watch),
            losses: parts.losses.clone(),
            clock: Arc::clone(&parts.clock),
            observed,
        };
        (actor, ())
    })
}

fn shard_child(
    index: usize,
    shard: &Shard,
    parts: &Parts,
    threats: &Inbox<ThreatsMessage>,
    abandoned: &Arc<Abandoned>,
) -> Child {
    let (shard, parts, threats) = (shard.clone(), parts.clone(), threats.clone());
    let abandoned = Arc::clone(abandoned);
    Child::supervisor(format!("shard[{index}]"), FRAGILE, move || {
        let detectors = {
            let (shard, parts, abandoned) = (shard.clone(), parts.clone(), Arc::clone(&abandoned));
            Child::supervisor("detectors", DETECTORS, move || {
                shard
                    .detectors
                    .iter()
                    .map(|(&kind, inbox)| {
                        detector_child(kind, index, inbox, &shard.ensemble, &parts, &abandoned)
                    })
                    .collect()
            })
        };
        vec![ensemble_child(&shard, &parts, &threats), features_child(&shard, &parts), detectors]
    })
}

fn ensemble_child(shard: &Shard, parts: &Parts, threats: &Inbox<ThreatsMessage>) -> Child {
    let (inbox, shard, parts, threats) =
        (shard.ensemble.clone(), shard.clone(), parts.clone(), threats.clone());
    Child::worker("ensemble", &inbox.clone(), move |place| {
        let observed = Observed::new(Arc::clone(&parts.clock), Default::default());
        place.context.directory.attach(&place.path, observed.clone());
        let actor = EnsembleActor {
            budget: parts.budget,
            patience: parts.patience,
            breaker: breaker::Settings::default(),
            detectors: shard.detectors.clone(),
            threats: threats.clone(),
            clock: Arc::clone(&parts.clock),
            observed,
        };
        (actor, inbox.clone())
    })
}

fn features_child(shard: &Shard, parts: &Parts) -> Child {
    let (ensemble, parts) = (shard.ensemble.clone(), parts.clone());
    Child::worker("features", &shard.features, move |place| {
        let observed = Observed::new(Arc::clone(&parts.clock), Default::default());
        place.context.directory.attach(&place.path, observed.clone());
        let actor = Features {
            limits: Limits::per_shard(parts.shards),
            ensemble: ensemble.clone(),
            losses: parts.losses.clone(),
            observed,
        };
        (actor, ())
    })
}

fn detector_child(
    kind: DetectorKind,
    shard: usize,
    inbox: &Inbox<DetectorMessage>,
    ensemble: &Inbox<EnsembleMessage>,
    parts: &Parts,
    abandoned: &Arc<Abandoned>,
) -> Child {
    let (ensemble, parts, abandoned) = (ensemble.clone(), parts.clone(), Arc::clone(abandoned));
    Child::worker(kind.name(), inbox, move |place| {
        let observed = Observed::new(Arc::clone(&parts.clock), None);
        place.context.directory.attach(&place.path, observed.clone());
        let actor = Detector {
            kind,
            name: format!("{}-{shard}", kind.name()),
            ensemble: ensemble.clone(),
            clock: Arc::clone(&parts.clock),
            abandoned: Arc::clone(&abandoned),
            buggify: Arc::clone(&parts.buggify),
            threads: parts.threads,
            observed,
        };
        (actor, ())
    })
}
