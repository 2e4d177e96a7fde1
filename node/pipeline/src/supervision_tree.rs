//! Declares and starts the node's supervision tree, which `ARCHITECTURE.md` shows.
//!
//! Cluster services keep their state outside the actors, so it survives a restart. A detector can
//! also be restarted, because it holds neither entity state nor in-flight batches. The `features`,
//! `ensemble`, `threats` and `dealer` actors hold events that have no verdict yet, so their
//! failures escalate immediately: the node exits and resumes from the last barrier on its next
//! start. So does a failure of `consensus`, because Raft can only resume from its log. Actors that
//! only consume or serve findings must never stop detection, so they are restarted indefinitely.
//!
//! The `_spec` functions describe the tree as data, for queries and for comparison with a running
//! node. The `_branch` and `_child` functions build the actors, and run again on a restart. The
//! `dealer` dispatches events to the shards, and `threats` merges verdicts into findings.

use actors::detection::detector::DetectorActor;
use actors::detection::ensemble::EnsembleActor;
use actors::detection::features::FeaturesActor;
use actors::detection::findings::{FindingsActor, FindingsMessage};
use actors::detection::models::{Learner, ModelHost};
use actors::detection::observer::VerdictObserver;
use actors::detection::pretrained::{DestinationDetector, PretrainedInboxes, ProcessDetector};
use actors::detection::provider::ValueProvider;
use actors::detection::recorder::Recorder;
use actors::detection::windows::{ScoreWindows, WindowConfig, WindowDeps, WindowVoter};
use actors::detection::{DetectorMessage, EnsembleMessage, FeaturesMessage};
use actors::losses::Losses;
use actors::mailbox::{CreditedRef, Inbox};
use actors::observe::{Directory, Observed};
use actors::ports::{Buggify, Clock, ThreadMode};
use actors::response::forecaster::{ForecastStore, ForecasterActor, ForecasterMessage};
use actors::service::{Service, observe_state};
use actors::supervise::{ActorContext, Child, SupervisorMessage, spawn_root};
use actors::worker::AbandonedThreads;
use cluster::BoxFuture;
use detection::exceptions::Exceptions;
use domain::limits::SHARD_CREDITS;
use domain::{DetectorKind, Finding, SourceNames};
use features::FeatureLimits;
use features::networks::InternalNetworks;
use flow_control::breaker;
use flow_control::supervision::{
    Backoff, ExitReason, Restart, RestartIntensity, Strategy, SupervisorPolicy,
};
use flow_control::tree::{NodeKind, TreeSpec};
use models::calibration::Budget;
use ractor::ActorRef;
use rules::RuleSet;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinHandle;

/// Escalates every failure: only a restart from the last barrier recovers events without a verdict.
const ESCALATE: SupervisorPolicy = SupervisorPolicy {
    strategy: Strategy::OneForAll,
    intensity: RestartIntensity { restarts: 0, window: Duration::from_secs(1) },
    backoff: SupervisorPolicy::new(Strategy::OneForAll).backoff,
};

/// Restarts a detector within 100 ms of its first failure. Backoff slows a crash loop to at most 31
/// restarts per window, so one failing detector never escalates: the other two still vote. Two
/// failing detectors leave no usable vote; they exceed 40 restarts per window and stop the node.
pub const DETECTOR_POLICY: SupervisorPolicy = SupervisorPolicy {
    strategy: Strategy::OneForOne,
    intensity: RestartIntensity { restarts: 40, window: Duration::from_secs(60) },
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
pub const CLUSTER_POLICY: SupervisorPolicy = SupervisorPolicy {
    strategy: Strategy::OneForOne,
    intensity: RestartIntensity { restarts: 15, window: Duration::from_secs(60) },
    backoff: DETECTOR_POLICY.backoff,
};

/// The children of the `cluster` branch, in start order.
pub const SERVICES: [&str; 14] = [
    "listener",
    "membership",
    "replication",
    "coordinator",
    "rollout",
    "steward",
    "teacher",
    "health",
    "logs",
    "incidents",
    "copies",
    "filings",
    "checkpoints",
    "recounts",
];

/// The children of the `learning` branch, in start order.
pub const LEARNING: [&str; 2] = ["sampler", "trainer"];

/// The children of `archive`, in start order.
const ARCHIVE: [&str; 4] = ["writer", "sealer", "copier", "catch-up"];

/// The children of the `edge` branch, in start order.
pub const EDGE: [&str; 24] = [
    "archive",
    "api",
    "channels",
    "notify",
    "syslog",
    "netflow",
    "nats",
    "kafka",
    "s3",
    "collectors",
    "collect",
    "subscriptions",
    "investigator",
    "deadlines",
    "capacity",
    "vault",
    "privacy",
    "runs",
    "responses",
    "selector",
    "optimizer",
    "reminders",
    "uplink",
    "tenants",
];

/// The supervisors that have any number of children, each with their kind and restart rule.
const GROUPS: [(&str, &str, Restart); 9] = [
    ("logs", "source", Restart::Permanent),
    ("syslog", "source", Restart::Permanent),
    ("netflow", "source", Restart::Permanent),
    ("nats", "source", Restart::Permanent),
    ("kafka", "source", Restart::Permanent),
    ("s3", "source", Restart::Permanent),
    ("collectors", "collector", Restart::Permanent),
    ("channels", "channel", Restart::Permanent),
    ("runs", "run", Restart::Transient),
];

/// Restarts indefinitely. The backoff allows a child eight restarts per window, so even 512 failing
/// children do not reach the limit and stop their siblings.
pub const RESTART_FOREVER: SupervisorPolicy = SupervisorPolicy {
    strategy: Strategy::OneForOne,
    intensity: RestartIntensity { restarts: 4_096, window: Duration::from_secs(60) },
    backoff: Backoff {
        first: Duration::from_millis(500),
        factor: 2.0,
        max: Duration::from_secs(300),
        jitter: 0.5,
        healthy: Duration::from_secs(600),
    },
};

/// The services that a cluster node runs alongside detection.
pub struct ClusterServices {
    pub consensus: Service,
    /// One per name in [`SERVICES`].
    pub cluster: Vec<Service>,
    /// Model training, one per name in [`LEARNING`].
    pub learning: [Service; LEARNING.len()],
    pub dispatcher: Service,
    /// The API, listeners, notifications and responses, one per name in [`EDGE`].
    pub edge: [Service; EDGE.len()],
}

/// The forecaster's data source and inbox.
#[derive(Clone)]
pub struct ForecastDeps {
    pub hours: Arc<dyn ForecastStore>,
    pub inbox: Inbox<ForecasterMessage>,
}

/// The configuration and dependencies of the detection pipeline.
#[derive(Clone)]
pub struct PipelineDeps {
    /// The number of entity partitions, each with its own state and threads.
    pub shards: usize,
    pub memory: domain::MemoryBudget,
    pub rules: Arc<dyn ValueProvider<RuleSet>>,
    /// The accepted false positive rate.
    pub budget: Budget,
    pub windows: WindowConfig,
    /// Whether the models of single events may report records without typed fields.
    pub reports_generic_anomalies: bool,
    /// The longest time a detector may make no progress.
    pub stall_timeout: Duration,
    pub sources: SourceNames,
    pub restored_findings: Vec<Finding>,
    /// Whether findings are evicted from memory once their hour has passed.
    pub evict_expired: bool,
    pub models: ModelHost,
    /// The detectors that an operator has turned off.
    pub disabled_models: Arc<dyn ValueProvider<BTreeSet<DetectorKind>>>,
    pub internal_networks: Arc<dyn ValueProvider<InternalNetworks>>,
    /// Learns from observed events; `None` disables learning.
    pub learner: Option<Learner>,
    pub exceptions: Arc<dyn ValueProvider<Exceptions>>,
    pub recorder: Arc<dyn Recorder>,
    pub watch: Arc<dyn VerdictObserver>,
    /// `None` in standalone mode.
    pub forecasts: Option<ForecastDeps>,
    pub losses: Losses,
    pub buggify: Arc<dyn Buggify>,
    /// Thread pools for scoring and blocking I/O.
    pub threads: ThreadMode,
    pub clock: Arc<dyn Clock>,
}

/// A running node.
pub struct Node {
    pub directory: Directory,
    pub shards: Vec<CreditedRef<FeaturesMessage>>,
    pub findings: Inbox<FindingsMessage>,
    pub abandoned: Arc<AbandonedThreads>,
    root: ActorRef<SupervisorMessage>,
    /// Completes when the supervision tree has terminated.
    pub terminated: JoinHandle<()>,
}

/// Returns the specification of the branch that analyzes events.
fn detection_spec(shards: usize) -> TreeSpec {
    let detectors = DetectorKind::PER_EVENT.map(|kind| TreeSpec::worker(kind.name()));
    let shard = |index: usize| {
        let detectors = TreeSpec::supervisor("detectors", DETECTOR_POLICY, detectors.clone());
        let children = [TreeSpec::worker("ensemble"), TreeSpec::worker("features"), detectors];
        TreeSpec::supervisor(format!("shard[{index}]"), ESCALATE, children)
    };
    let voters = DetectorKind::PER_WINDOW.into_iter().chain(DetectorKind::PRETRAINED);
    let voters = voters.map(|kind| TreeSpec::worker(kind.name()));
    let voters = TreeSpec::supervisor("detectors", DETECTOR_POLICY, voters);
    let children = [TreeSpec::worker("threats"), voters].into_iter().chain((0..shards).map(shard));
    TreeSpec::supervisor("detection", ESCALATE, children)
}

/// Returns the specification of the supervision tree of a run without a cluster.
pub fn standalone_tree_spec(shards: usize) -> TreeSpec {
    TreeSpec::supervisor("node", ESCALATE, [detection_spec(shards)])
}

/// Returns the specification of a cluster node's supervision tree.
pub fn tree_spec(shards: usize) -> TreeSpec {
    let branches = [
        TreeSpec::worker("consensus"),
        TreeSpec::supervisor("cluster", CLUSTER_POLICY, SERVICES.map(service_spec)),
        detection_spec(shards),
        TreeSpec::supervisor("response", RESTART_FOREVER, [TreeSpec::worker("forecaster")]),
        TreeSpec::supervisor("learning", RESTART_FOREVER, LEARNING.map(TreeSpec::worker)),
        TreeSpec::worker("dealer"),
        TreeSpec::supervisor("edge", RESTART_FOREVER, EDGE.map(service_spec)),
    ];
    TreeSpec::supervisor("node", ESCALATE, branches)
}

fn service_spec(name: &str) -> TreeSpec {
    match GROUPS.iter().find(|(group, ..)| *group == name) {
        Some(&(_, kind, restart)) => TreeSpec::supervisor(
            name,
            RESTART_FOREVER,
            [TreeSpec::worker(kind).many().restart(restart)],
        ),
        None if name == "archive" => {
            TreeSpec::supervisor(name, RESTART_FOREVER, ARCHIVE.map(TreeSpec::worker))
        }
        None => TreeSpec::worker(name),
    }
}

/// Returns a supervisor that restarts its members indefinitely.
pub fn group(name: &str, members: Vec<Service>) -> Service {
    Service::supervisor(name, RESTART_FOREVER, members)
}

/// Returns a service of the declared kind that does nothing, for a node without that subsystem.
pub fn idle(name: &str) -> Service {
    match service_spec(name).kind {
        NodeKind::Supervisor(_) if name == "archive" => group(name, ARCHIVE.map(idle).into()),
        NodeKind::Supervisor(_) => group(name, Vec::new()),
        NodeKind::Worker => Service::new(name, |_| Box::pin(std::future::pending()))
            .with_observer(observe_state(|| IdleStatus { in_use: false })),
    }
}

#[derive(serde::Serialize)]
struct IdleStatus {
    in_use: bool,
}

/// Returns the declared policy of the supervisor of the actor at `path`.
pub fn supervisor_policy(path: &str) -> Option<SupervisorPolicy> {
    // Names are compared without their index, so a tree with one shard also serves for `shard[3]`.
    // The first step of a path is the root.
    let mut spec = tree_spec(1);
    let mut policy = None;
    for step in path.split('/').skip(1) {
        let name = step.split('[').next();
        let NodeKind::Supervisor(own) = spec.kind else { return None };
        policy = Some(own);
        spec = spec.children.into_iter().find(|child| child.name.split('[').next() == name)?;
    }
    policy
}

/// Returns whether the actor at `path` can be restarted without stopping the node.
pub fn is_restartable(path: &str) -> bool {
    supervisor_policy(path).is_some_and(|policy| policy.intensity.restarts > 0)
}

/// Returns whether the node works without the actor at `path`. Verdicts tolerate a missing
/// detector, and nothing waits for a forecast.
pub fn is_stoppable(path: &str) -> bool {
    let is_detector = path.contains("/detectors/");
    is_restartable(path) && (is_detector || path.starts_with("node/response/"))
}

/// Returns whether the node needs the actor at `path` in order to analyze and acknowledge events.
pub fn is_required(path: &str) -> bool {
    let service = path.strip_prefix("node/cluster/");
    // These two branches cannot be restarted as a whole, but analysis does not depend on them.
    let stops_node = !is_restartable(path) && !matches!(path, "node/learning" | "node/response");
    stops_node || matches!(service, Some("listener" | "coordinator" | "copies" | "checkpoints"))
}

/// The inboxes of one shard. They outlive actor restarts.
#[derive(Clone)]
struct ShardInboxes {
    features: Inbox<FeaturesMessage>,
    ensemble: Inbox<EnsembleMessage>,
    detectors: BTreeMap<DetectorKind, Inbox<DetectorMessage>>,
}

impl ShardInboxes {
    fn new() -> Self {
        let detectors =
            DetectorKind::PER_EVENT.into_iter().map(|kind| (kind, Inbox::new())).collect();
        Self { features: Inbox::new(), ensemble: Inbox::new(), detectors }
    }
}

/// Handles to a node's actors. They are created before the actors start and outlive restarts.
#[derive(Clone)]
pub struct ActorHandles {
    pub directory: Directory,
    pub shard_inputs: Vec<CreditedRef<FeaturesMessage>>,
    pub findings: Inbox<FindingsMessage>,
    shards: Vec<ShardInboxes>,
}

impl ActorHandles {
    pub fn new(shards: usize) -> Self {
        let shards: Vec<ShardInboxes> = (0..shards).map(|_| ShardInboxes::new()).collect();
        let shard_inputs =
            shards.iter().map(|shard| shard.features.credited(SHARD_CREDITS)).collect();
        Self { directory: Directory::new(), shard_inputs, findings: Inbox::new(), shards }
    }
}

pub fn start(deps: PipelineDeps) -> BoxFuture<'static, Result<Node, ractor::SpawnErr>> {
    let handles = ActorHandles::new(deps.shards);
    start_all(deps, handles, None)
}

/// Starts the supervision tree, including the cluster services if there are any.
pub fn start_all(
    deps: PipelineDeps,
    handles: ActorHandles,
    services: Option<ClusterServices>,
) -> BoxFuture<'static, Result<Node, ractor::SpawnErr>> {
    Box::pin(async move {
        let ActorHandles { directory, shard_inputs, findings, shards } = handles;
        let context =
            ActorContext { clock: Arc::clone(&deps.clock), directory: directory.clone(), seed: 1 };
        let abandoned = Arc::new(AbandonedThreads::default());

        let detection =
            detection_branch(deps.clone(), shards, findings.clone(), Arc::clone(&abandoned));
        let response = deps.forecasts.clone().map(|forecasts| response_branch(forecasts, &deps));
        let mut branches = vec![detection];
        branches.extend(response);
        if let Some(services) = services {
            branches = with_cluster_services(branches, services);
        }

        let (root, terminated) = spawn_root("node", ESCALATE, branches, context).await?;
        Ok(Node { directory, shards: shard_inputs, findings, abandoned, root, terminated })
    })
}

/// Returns all children of a cluster node's root, in start order.
fn with_cluster_services(pipeline: Vec<Child>, services: ClusterServices) -> Vec<Child> {
    let cluster = Service::supervisor("cluster", CLUSTER_POLICY, services.cluster);
    let learning = group("learning", services.learning.into());
    let edge = group("edge", services.edge.into());

    // Children stop in reverse order, so the cluster services outlive the last verdict.
    let mut branches = vec![services.consensus.child(), cluster.child()];
    branches.extend(pipeline);
    branches.extend([learning.child(), services.dispatcher.child(), edge.child()]);
    branches
}

impl Node {
    /// Returns the last actor failure, skipping supervisors that only escalated a child's.
    pub fn exit_reason(&self) -> String {
        let failures = self.directory.list().into_iter().filter_map(|listed| {
            let last = listed.failures.into_iter().next_back()?;
            let is_own_failure = !listed.supervisor || last.reason == ExitReason::Killed;
            is_own_failure.then(|| (last.at, format!("{} {}", listed.path, last.reason)))
        });
        let last = failures.max_by_key(|(at, _)| *at);
        last.map_or_else(|| "no cause was recorded".into(), |(_, reason)| reason)
    }

    /// Stops all actors, children first, and waits for them to exit.
    pub fn stop(mut self) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            self.root.stop(None);
            // A panic during shutdown still leaves the tree stopped.
            let _panicked = (&mut self.terminated).await.is_err();
        })
    }
}

impl Drop for Node {
    /// Stops the actors so that they release the store.
    fn drop(&mut self) {
        self.root.stop(None);
    }
}

fn detection_branch(
    deps: PipelineDeps,
    shards: Vec<ShardInboxes>,
    findings: Inbox<FindingsMessage>,
    abandoned: Arc<AbandonedThreads>,
) -> Child {
    Child::supervisor("detection", ESCALATE, move || {
        let voters = SiteDetectors::default();
        let mut children =
            vec![findings_child(&deps, &findings, &voters), voters_child(&deps, &voters)];
        for (index, shard) in shards.iter().enumerate() {
            children.push(shard_child(index, shard, &deps, &findings, &abandoned));
        }
        children
    })
}

fn response_branch(forecasts: ForecastDeps, deps: &PipelineDeps) -> Child {
    let clock = Arc::clone(&deps.clock);
    let threads = deps.threads;

    Child::supervisor("response", RESTART_FOREVER, move || {
        let ForecastDeps { hours, inbox } = forecasts.clone();
        let clock = Arc::clone(&clock);
        vec![Child::worker("forecaster", &inbox.clone(), move |ctx| {
            let observed = Observed::new(Arc::clone(&clock), Default::default());
            ctx.context.directory.attach(&ctx.path, observed.clone());
            let actor = ForecasterActor {
                store: Arc::clone(&hours),
                settings: forecast::ForecastConfig::default(),
                clock: Arc::clone(&clock),
                threads,
                observed,
            };
            (actor, inbox.clone())
        })]
    })
}

/// The mailboxes of the detectors that all shards share.
#[derive(Default)]
struct SiteDetectors {
    windows: [Inbox<ScoreWindows>; 3],
    pretrained: PretrainedInboxes,
}

fn voters_child(deps: &PipelineDeps, inboxes: &SiteDetectors) -> Child {
    let voter = |(kind, inbox): (DetectorKind, _)| {
        let buggify = Arc::clone(&deps.buggify);
        let make = move |_: &_| WindowVoter { kind, buggify: Arc::clone(&buggify), scored: 0 };
        Service::actor(kind.name(), inbox, make)
    };
    let mut voters: Vec<_> =
        DetectorKind::PER_WINDOW.into_iter().zip(&inboxes.windows).map(voter).collect();

    let PretrainedInboxes { destinations, processes } = &inboxes.pretrained;
    let buggify = Arc::clone(&deps.buggify);
    let make = move |_: &_| DestinationDetector::new(Arc::clone(&buggify));
    voters.push(Service::actor(DetectorKind::Destinations.name(), destinations, make));
    let buggify = Arc::clone(&deps.buggify);
    let make = move |_: &_| ProcessDetector::new(Arc::clone(&buggify));
    voters.push(Service::actor(DetectorKind::ProcessTrees.name(), processes, make));

    Service::supervisor("detectors", DETECTOR_POLICY, voters).child()
}

fn findings_child(
    deps: &PipelineDeps,
    inbox: &Inbox<FindingsMessage>,
    voters: &SiteDetectors,
) -> Child {
    let windows = WindowDeps {
        config: deps.windows.clone(),
        voters: voters.windows.clone(),
        models: deps.models.clone(),
        disabled: Arc::clone(&deps.disabled_models),
        losses: deps.losses.clone(),
        memory: deps.memory,
    };
    let pretrained = voters.pretrained.clone();
    let deps = deps.clone();

    Child::worker("threats", inbox, move |ctx| {
        let observed = Observed::new(Arc::clone(&deps.clock), Default::default());
        ctx.context.directory.attach(&ctx.path, observed.clone());
        let actor = FindingsActor {
            rules: Arc::clone(&deps.rules),
            budget: deps.budget,
            sources: deps.sources.clone(),
            resumed: deps.restored_findings.clone(),
            closes_findings: deps.evict_expired,
            learner: deps.learner.clone(),
            windows: windows.clone(),
            pretrained: pretrained.clone(),
            reports_generic_anomalies: deps.reports_generic_anomalies,
            exceptions: Arc::clone(&deps.exceptions),
            recorder: Arc::clone(&deps.recorder),
            observer: Arc::clone(&deps.watch),
            losses: deps.losses.clone(),
            clock: Arc::clone(&deps.clock),
            observed,
        };
        (actor, ())
    })
}

fn shard_child(
    index: usize,
    shard: &ShardInboxes,
    deps: &PipelineDeps,
    findings: &Inbox<FindingsMessage>,
    abandoned: &Arc<AbandonedThreads>,
) -> Child {
    let shard = shard.clone();
    let deps = deps.clone();
    let findings = findings.clone();
    let abandoned = Arc::clone(abandoned);

    Child::supervisor(format!("shard[{index}]"), ESCALATE, move || {
        let detectors = detectors_child(index, shard.clone(), deps.clone(), Arc::clone(&abandoned));
        vec![ensemble_child(&shard, &deps, &findings), features_child(&shard, &deps), detectors]
    })
}

fn detectors_child(
    index: usize,
    shard: ShardInboxes,
    deps: PipelineDeps,
    abandoned: Arc<AbandonedThreads>,
) -> Child {
    Child::supervisor("detectors", DETECTOR_POLICY, move || {
        let child =
            |(&kind, inbox)| detector_child(kind, index, inbox, &shard.ensemble, &deps, &abandoned);
        shard.detectors.iter().map(child).collect()
    })
}

fn ensemble_child(
    shard: &ShardInboxes,
    deps: &PipelineDeps,
    findings: &Inbox<FindingsMessage>,
) -> Child {
    let inbox = shard.ensemble.clone();
    let shard = shard.clone();
    let deps = deps.clone();
    let findings = findings.clone();

    Child::worker("ensemble", &inbox.clone(), move |ctx| {
        let observed = Observed::new(Arc::clone(&deps.clock), Default::default());
        ctx.context.directory.attach(&ctx.path, observed.clone());
        let actor = EnsembleActor {
            budget: deps.budget,
            progress_timeout: deps.stall_timeout,
            breaker: breaker_config(deps.stall_timeout),
            detectors: shard.detectors.clone(),
            disabled: Arc::clone(&deps.disabled_models),
            findings: findings.clone(),
            clock: Arc::clone(&deps.clock),
            buggify: Arc::clone(&deps.buggify),
            observed,
        };
        (actor, inbox.clone())
    })
}

/// Returns breaker settings that are as patient as `stall_timeout`. With a fixed limit for slow
/// calls, the findings of a file would depend on how busy the machine is.
fn breaker_config(stall_timeout: Duration) -> breaker::BreakerConfig {
    let defaults = breaker::BreakerConfig::default();
    // A call counts as slow shortly before it would time out. For the 60 ms that live events allow,
    // five sixths is the breaker's default of 50 ms.
    breaker::BreakerConfig {
        slow_call: stall_timeout * 5 / 6,
        probe_timeout: defaults.probe_timeout.max(stall_timeout),
        ..defaults
    }
}

fn features_child(shard: &ShardInboxes, deps: &PipelineDeps) -> Child {
    let ensemble = shard.ensemble.clone();
    let deps = deps.clone();

    Child::worker("features", &shard.features, move |ctx| {
        let observed = Observed::new(Arc::clone(&deps.clock), Default::default());
        ctx.context.directory.attach(&ctx.path, observed.clone());
        let actor = FeaturesActor {
            limits: FeatureLimits::per_shard(deps.shards).within(deps.memory),
            ensemble: ensemble.clone(),
            losses: deps.losses.clone(),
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
    deps: &PipelineDeps,
    abandoned: &Arc<AbandonedThreads>,
) -> Child {
    let ensemble = ensemble.clone();
    let deps = deps.clone();
    let abandoned = Arc::clone(abandoned);

    Child::worker(kind.name(), inbox, move |ctx| {
        let observed = Observed::new(Arc::clone(&deps.clock), None);
        ctx.context.directory.attach(&ctx.path, observed.clone());
        let timings = ctx.context.directory.timings();
        let actor = DetectorActor {
            kind,
            name: format!("{}-{shard}", kind.name()),
            ensemble: ensemble.clone(),
            clock: Arc::clone(&deps.clock),
            abandoned: Arc::clone(&abandoned),
            buggify: Arc::clone(&deps.buggify),
            threads: deps.threads,
            inference: timings.inference.with_labels(&[("model", kind.name())]),
            observed,
        };
        (actor, ())
    })
}
