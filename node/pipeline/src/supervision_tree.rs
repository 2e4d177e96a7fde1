//! The node's actors: declared as data, started, and handed out by reference.
//!
//! ```text
//! node
//! ├─ cluster         (nodes of a cluster) ── membership, replication, coordinator, rollout, …
//! ├─ detection
//! │  ├─ threats
//! │  └─ shard[i]
//! │     ├─ ensemble
//! │     ├─ features
//! │     └─ detectors ── forest, sequence, bayes, neighbours, users, labelled
//! ├─ response        (nodes of a cluster)
//! │  └─ forecaster
//! ├─ learning        (nodes of a cluster) ── sampler, trainer
//! ├─ dealer          (nodes of a cluster)
//! └─ edge            (nodes of a cluster)
//!    ├─ api
//!    ├─ notify
//!    ├─ syslog
//!    ├─ nats
//!    ├─ responses
//!    └─ selector
//! ```
//! What a node does with others goes on with what it knew, which stands outside of these actors.
//! A detector's exit is mended by its supervisor: its shard's entities and all batches on their way
//! are elsewhere. Features, ensemble, threats and dealer hold events that have no verdict yet, so
//! their exits escalate at once: the node ends, and its next start goes on from the last barrier.
//! What is done with findings, or asked about them, is never a reason to stop finding: its actors
//! are started again for ever.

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

/// Any exit of these escalates: what they held has no verdict, and only a start from the last
/// barrier gives it one.
const FRAGILE: Policy = Policy {
    strategy: Strategy::OneForAll,
    intensity: Intensity { restarts: 0, window: Duration::from_secs(1) },
    backoff: Policy::new(Strategy::OneForAll).backoff,
};

/// A detector comes back within 100 ms of its first exit. One that dies again and again is slowed
/// down by its back-off to a restart every few seconds, at most 31 in the window: alone it never
/// escalates, since the two other voters go on without it. Two such leave no vote to be had, and
/// more than 40 restarts in the window escalate and end the node.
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

/// Comes back within 100 ms of its first exit. What fails on and on, for most of a minute, leaves
/// the node of no use to others: it ends, and they do its work.
pub const CLUSTER: Policy = Policy {
    strategy: Strategy::OneForOne,
    intensity: Intensity { restarts: 15, window: Duration::from_secs(60) },
    backoff: DETECTORS.backoff,
};

/// What is in the branch `cluster`, in this order.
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

/// What is in the branch `learning`, in this order.
pub const LEARNING: [&str; 2] = ["sampler", "trainer"];

/// What is in the branch `edge`, in this order.
pub const EDGE: [&str; 6] = ["api", "notify", "syslog", "nats", "responses", "selector"];

/// Comes back for ever: with such pauses there are never as many restarts within the window. Each
/// goes on from what was kept in the hour before.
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

/// What a node of a cluster has beside the actors of its detection.
pub struct Around {
    /// What it does with other nodes: [`SERVICES`].
    pub cluster: Vec<Service>,
    /// Makes new models: [`LEARNING`].
    pub learning: [Service; LEARNING.len()],
    /// Deals events to the shards.
    pub dealer: Service,
    /// Answers people and programs, and tells them what is found: [`EDGE`].
    pub edge: [Service; EDGE.len()],
}

/// What a node's forecasts are made from, and where the forecaster is asked.
#[derive(Clone)]
pub struct Forecasts {
    /// What was seen.
    pub hours: Arc<dyn Hours>,
    /// The forecaster.
    pub inbox: Inbox<ForecasterMessage>,
}

/// What a node's detection is made of.
#[derive(Clone)]
pub struct Parts {
    /// Slices of entities, each with its own state and threads.
    pub shards: usize,
    /// The rules.
    pub rules: Arc<dyn Current<RuleSet>>,
    /// How many false verdicts the user accepts.
    pub budget: Budget,
    /// How long a detector may make no progress.
    pub patience: Duration,
    /// Names of the sources, by id.
    pub sources: SourceNames,
    /// Threats found before, to go on with.
    pub known: Vec<Threat>,
    /// Gives threats up when their hour is over.
    pub closes: bool,
    /// The models.
    pub models: ModelHost,
    /// Who learns from what is watched; `None` when nothing is to be learnt.
    pub learns: Option<Learner>,
    /// What is not to be reported.
    pub exceptions: Arc<dyn Current<Exceptions>>,
    /// Makes records durable.
    pub recorder: Arc<dyn Recorder>,
    /// Sees verdicts as they are made.
    pub watch: Arc<dyn Watch>,
    /// What is forecast from; `None` outside of a cluster.
    pub forecasts: Option<Forecasts>,
    /// Counts discarded data and reached limits.
    pub losses: Losses,
    /// Planted faults.
    pub buggify: Arc<dyn Buggify>,
    /// Where scoring is done, and what waits for disks.
    pub threads: Threads,
    /// The clocks.
    pub clock: Arc<dyn Clock>,
}

/// A running node.
pub struct Node {
    /// Where its actors are listed.
    pub directory: Directory,
    /// The features actor of each shard.
    pub shards: Vec<CreditedRef<FeaturesMessage>>,
    /// The threats actor.
    pub threats: Inbox<ThreatsMessage>,
    /// Threads left behind.
    pub abandoned: Arc<Abandoned>,
    root: ActorRef<Message>,
    /// Done when the tree has ended.
    pub ended: JoinHandle<()>,
}

/// The declared tree, of a node of a cluster or of one alone.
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

/// The policy of the supervisor above an actor of a node, as it is declared.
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

/// Whether the end of an actor is mended without the end of the node.
pub fn bears_restart(path: &str) -> bool {
    policy_above(path).is_some_and(|policy| policy.intensity.restarts > 0)
}

/// Whether a node does its work without an actor: verdicts come without the vote of a detector, and
/// nothing waits for a forecast.
pub fn bears_stop(path: &str) -> bool {
    let is_voter = path.contains("/detectors/");
    bears_restart(path) && (is_voter || path.starts_with("node/response/"))
}

/// The references of one shard, which outlive its actors' incarnations.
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

/// The references to a node's actors, which are there before these and outlive their incarnations.
#[derive(Clone)]
pub struct References {
    /// Where the actors are listed.
    pub directory: Directory,
    /// The features actor of each shard.
    pub dealt_to: Vec<CreditedRef<FeaturesMessage>>,
    /// The threats actor.
    pub threats: Inbox<ThreatsMessage>,
    shards: Vec<Shard>,
}

impl References {
    /// Those of a node with so many shards.
    pub fn new(shards: usize) -> Self {
        let shards: Vec<Shard> = (0..shards).map(|_| Shard::new()).collect();
        let dealt_to = shards.iter().map(|s| s.features.credited(SHARD_CREDITS)).collect();
        Self { directory: Directory::new(), dealt_to, threats: Inbox::new(), shards }
    }
}

/// Starts the actors of a node that is alone.
///
/// # Errors
/// When an actor does not start.
pub fn start(parts: Parts) -> BoxFuture<'static, Result<Node, ractor::SpawnErr>> {
    let references = References::new(parts.shards);
    start_all(parts, references, None)
}

/// Starts all actors, those of a node of a cluster with what is around them.
///
/// # Errors
/// When an actor does not start.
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
        // The last is stopped first: what is judged until then has somebody who takes it.
        let others = others.into_iter().flatten();
        let branches = cluster.into_iter().chain([detection]).chain(response).chain(others);
        let (root, ended) = root("node", FRAGILE, branches.collect(), context).await?;
        Ok(Node { directory, shards: dealt_to, threats, abandoned, root, ended })
    })
}

impl Node {
    /// Why the tree has ended: the last failure of an actor, but for supervisors that failed, which
    /// they do for what others did.
    pub fn why_ended(&self) -> String {
        let failures = self.directory.list().into_iter().filter_map(|listed| {
            let last = listed.failures.into_iter().next_back()?;
            let own = !listed.supervisor || last.reason == Exit::Killed;
            own.then(|| (last.at, format!("{} {}", listed.path, last.reason)))
        });
        let last = failures.max_by_key(|(at, _)| *at);
        last.map_or_else(|| "the supervision tree ended".into(), |(_, what)| what)
    }

    /// Stops all actors, children first, and waits for their end.
    pub fn stop(mut self) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            self.root.stop(None);
            // A tree that panicked while it stopped has stopped.
            let _panicked = (&mut self.ended).await.is_err();
        })
    }
}

impl Drop for Node {
    /// Nobody deals to its actors any more: they stop, and let go of the store.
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
