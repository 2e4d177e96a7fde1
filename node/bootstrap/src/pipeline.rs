//! Wires up a cluster node's detection pipeline and services.
//!
//! Services add themselves to `running.registry` to receive requests, and to `running.monitor` to
//! report metrics and warnings.
//!
//! The tree's `edge` branch holds the inputs, the API and the outputs, and is unrelated to edge
//! nodes.

mod planning;
mod protection;
mod stalls;

use self::planning::PlanningServices;
use self::protection::ProtectionServices;
use super::archive::{self, DeferredAnalysis};
use super::exceptions::ClusterExceptions;
use super::model_switch::DisabledModels;
use super::networks::ClusterNetworks;
use super::services::services;
use super::{Error, RunningNode, edge_nodes};
use ::archive::Archive;
use actor_admin::ActorAdminDeps;
use actors::detection::models::{Learner, ModelHost};
use actors::detection::observer::NoopObserver;
use actors::detection::windows::WindowConfig;
use actors::ports::{Clock, ThreadMode};
use actors::service::Service;
use cluster::BoxFuture;
use cluster::topology::{ClusterView, cluster_view};
use collectors::{Collectors, CollectorsDeps};
use datapath::analytics::examples::ClusterExamples;
use datapath::analytics::feedback::FeedbackService;
use datapath::analytics::inspection::{Inspector, InspectorDeps};
use datapath::protocol::message::Durability;
use datapath::{DataPathDeps, NodeCapacity};
use domain::SourceNames;
use host::{SystemClock, usage};
use incident_service::{IncidentDeps, IncidentService, SETTLED_FILE, SettledStore};
use ingest::nats::NatsIngest;
use ingest::netflow::NetflowIngest;
use ingest::syslog::SyslogIngest;
use investigation_service::Investigator;
use model_service::retraining::federation::RegionalTrainer;
use model_service::retraining::{self, Retraining};
use model_service::rollout;
use model_service::rollout::parsers::ParserService;
use node_config::{LogsConfig, NodeConfig};
use node_health::checker::HealthChecker;
use node_health::diagnostics::DiagnosticsService;
use node_health::renewal::CertificateRenewer;
use node_health::source_monitor::{SourceMonitor, SourceMonitorDeps};
use notify::Notifier;
use pipeline::adapters::documents::{DocumentOwner, DocumentStore};
use pipeline::adapters::output::{FindingsOutput, checkpoint_name};
use pipeline::recorder::{self, Bundles};
use pipeline::rules::ReloadableRules;
use pipeline::supervision_tree::{EDGE, PipelineDeps, group, idle};
use response_service::ResponseService;
use response_service::adapters::action_executor::HostExecutor;
use shipper::{LogFollowService, LogGroup};
use standalone::{LIVE_STALL_TIMEOUT, shard_count};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::Store;
use subscriptions::{ConfigChecker, Subscriptions, SubscriptionsDeps};

pub(super) const EVENTS_FILE: &str = "events.redb";
const METRIC_HISTORY_FILE: &str = "metric-history.json";
const SOURCES_FILE: &str = "sources.json";

/// The future that runs a node's actors until the node must exit.
pub type PipelineFuture = BoxFuture<'static, Result<(), datapath::Error>>;

/// Opens the store of findings, examples, models and the verdict ledger.
pub(super) fn open_event_store(config: &NodeConfig) -> Result<Arc<Store>, Error> {
    let path = config.data.join(EVENTS_FILE);
    let store = Store::open(&path).map_err(|error| match error {
        store::Error::Corrupt { detail } => Error::EventStoreCorrupt { path, detail },
        other => other.into(),
    })?;
    Ok(Arc::new(store))
}

pub(super) fn open_settled_store(config: &NodeConfig) -> Result<Arc<SettledStore>, Error> {
    let path = config.data.join(SETTLED_FILE);
    let store = SettledStore::open(&config.data).map_err(|error| match error {
        store::Error::Corrupt { detail } => Error::SettledStoreCorrupt { path, detail },
        other => other.into(),
    })?;
    Ok(Arc::new(store))
}

/// The databases that a node's services open, as opposed to those of its cluster member.
pub(super) struct ServiceStores {
    pub events: Arc<Store>,
    pub settled: Arc<SettledStore>,
}

/// Returns the inputs for estimating the node's capacity. `shard_count(0)` is the number of CPUs,
/// up to the limit on shards.
fn capacity(config: &NodeConfig) -> NodeCapacity {
    NodeCapacity {
        cores: shard_count(0) as u32,
        cpu_time: usage::cpu_time,
        configured: config.detection.capacity.map(u64::from),
    }
}

/// Loads the models that the node last trained itself. It scores with them only if it `learns`,
/// but its next training run continues from them in either case.
fn load_models(store: &Store, learns: bool) -> Result<ModelHost, Error> {
    let trained = recorder::latest_bundle(store)?.map(Arc::new);
    let models =
        if learns { ModelHost::with_learning(trained.clone()) } else { ModelHost::new(None) };
    models.set_trained(trained);
    Ok(models)
}

/// Configures the detectors of windows. A node keeps their state by site, and restores it when it
/// becomes the site's owner, so nothing is resumed here.
fn window_config(config: &NodeConfig, store: Arc<Bundles>) -> WindowConfig {
    WindowConfig {
        budget: config.detection.incident_budget,
        seed: config.detection.seed,
        store: Some(store),
        resumed: None,
    }
}

/// Prepares a node's actors. The returned future participates in the cluster and analyzes events
/// while it is polled. The node must exit when it completes.
pub fn prepare_pipeline<'a>(
    config: &'a NodeConfig,
    running: &'a RunningNode,
    rules: Arc<ReloadableRules>,
) -> BoxFuture<'a, Result<PipelineFuture, Error>> {
    Box::pin(async move {
        let Prepared { actors, .. } = prepare(config, running, rules)?;
        let Some(tenants) = running.tenants.clone() else { return Ok(actors) };

        // The node also hosts other tenants, and a fatal failure among them stops it too.
        running.registry.register(&tenants.rpc_service(running.member.reader()));
        running.monitor.register_weak(&tenants);
        Ok(Box::pin(async move {
            tokio::select! {
                ended = actors => ended,
                reason = tenants.failure() => Err(datapath::Error::Terminated(reason)),
            }
        }) as PipelineFuture)
    })
}

/// One tenant's actors, which have not started yet.
pub(super) struct Prepared {
    pub actors: PipelineFuture,
    pub archive: Arc<Archive>,
}

/// The services of a tenant on which several others depend.
pub(super) struct SharedServices {
    pub responses: Arc<ResponseService>,
    pub incidents: Arc<IncidentService>,
    pub notifier: Arc<Notifier>,
    pub retraining: Arc<Retraining>,
    pub collectors: Arc<Collectors>,
}

impl SharedServices {
    fn open(
        config: &NodeConfig,
        running: &RunningNode,
        view: &Arc<dyn ClusterView>,
        rules: &Arc<ReloadableRules>,
        models: &ModelHost,
        clock: &Arc<dyn Clock>,
    ) -> Result<Self, Error> {
        let responses = responses(config, running, view, clock);
        let incidents = incidents(config, running, view, rules, Arc::clone(&responses), clock)?;
        let notifier = notifier(config, running, view, &incidents, clock);
        let retraining = retraining(config, running, models, rules, clock);
        let collectors = collectors(config, running, view);
        Ok(Self { responses, incidents, notifier, retraining, collectors })
    }
}

/// Creates one tenant's services and its detection pipeline.
pub(super) fn prepare(
    config: &NodeConfig,
    running: &RunningNode,
    rules: Arc<ReloadableRules>,
) -> Result<Prepared, Error> {
    let store = Arc::clone(&running.events);
    let settings = &config.detection;
    let bundle_store = Arc::new(Bundles(Some(store.clone())));

    // Training needs more memory than an edge node has, so it uses only the cluster's models.
    let learns = config.uplink.is_none();
    let models = load_models(&store, learns)?;
    let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
    let region = config.region.clone();
    // The feedback service applies labels on top of these models.
    let learner = Learner {
        host: models.clone(),
        store: bundle_store.clone(),
        seed: settings.seed,
        labels: Arc::default(),
    };

    let view: Arc<dyn ClusterView> = Arc::new(cluster_view(&running.member));
    let shared = SharedServices::open(config, running, &view, &rules, &models, &clock)?;
    let planning = planning::services(config, running, &shared, &clock);

    // These services have their configuration in cluster documents, which the rollout distributes.
    let owners = vec![
        shared.notifier.clone() as _,
        shared.responses.clone() as _,
        shared.collectors.clone() as _,
        Arc::new(ConfigChecker(running.member.reader())) as _,
    ];
    let rollout = rollout_deps(config, running, &models, &rules, owners, &clock);
    // The observers of verdicts: shadow scoring with a candidate bundle, sampling for retraining,
    // inspection requests, and a chaos experiment's probe.
    let shadowing = running.rollout.init(rollout);
    let sampler = if learns { shared.retraining.clone() as _ } else { Arc::new(NoopObserver) as _ };
    let sources = SourceNames::default();
    let inspector = inspector(config, running, &sources, &models, &clock);
    let probe = running.instrumentation.verdict_observer(&sources, &view);

    let pipeline = PipelineDeps {
        shards: shard_count(settings.shards),
        memory: config.memory_budget(),
        rules,
        budget: settings.budget,
        windows: window_config(config, bundle_store),
        stall_timeout: LIVE_STALL_TIMEOUT,
        sources,
        restored_findings: recorder::load_open_findings(&store, running.monitor.losses())?,
        evict_expired: true,
        models,
        internal_networks: Arc::new(ClusterNetworks(running.member.reader())),
        reports_generic_anomalies: config.detection.report_generic_anomalies,
        disabled_models: Arc::new(DisabledModels { view: running.member.reader(), region }),
        learner: learns.then_some(learner),
        exceptions: Arc::new(ClusterExceptions::new(running.member.reader())),
        // The data path substitutes its own recorder, and supplies the forecast data.
        recorder: Arc::new(recorder::NullRecorder),
        forecasts: None,
        watch: Arc::new(vec![shadowing, sampler, inspector, probe]),
        losses: running.monitor.losses().clone(),
        buggify: running.instrumentation.fault_points(),
        threads: ThreadMode::default(),
        clock,
    };
    prepare_data_path(config, running, pipeline, view, &shared, planning)
}

/// Creates the remaining services, and hands all to the data path, which runs them.
fn prepare_data_path(
    config: &NodeConfig,
    running: &RunningNode,
    pipeline: PipelineDeps,
    view: Arc<dyn ClusterView>,
    shared: &SharedServices,
    planning: PlanningServices,
) -> Result<Prepared, Error> {
    let SharedServices { responses, incidents, notifier, retraining, .. } = shared;
    let store = Arc::clone(&running.events);

    let feedback = Arc::new(feedback_service(running, &store, &view, &pipeline));
    let health = Arc::new(health(config, running, notifier));
    let logs = group("logs", log_follower(config, running).services());
    let own = [Arc::clone(&feedback).service(), health.service(), logs, incidents.service()];
    let (consensus, services) = services(running, own);

    let archive = archive::open(config, running, &view, &pipeline)?;
    let protection = protection::services(config, running, shared, &archive, &pipeline.clock);

    let deps = DataPathDeps {
        pipeline,
        output: open_output(config, &store)?,
        store,
        transport: Arc::clone(&running.transport),
        view,
        findings: Arc::clone(running.member.replication()),
        traces: running.traces.clone(),
        consensus,
        services,
        learning: retraining.services(),
        edge: edge_services(config, running, shared, &archive, planning, protection)?,
        archive: Some(Arc::clone(&archive)),
        checkpoint_interval: running.instrumentation.checkpoint_interval(),
        capacity: capacity(config),
    };
    init_admin(running, health, responses, incidents, &feedback);
    Ok(Prepared { actors: Arc::clone(&running.data).run(deps), archive })
}

/// Serves requests about this node's analysis, and returns the observer that collects their data.
fn inspector(
    config: &NodeConfig,
    running: &RunningNode,
    sources: &SourceNames,
    models: &ModelHost,
    clock: &Arc<dyn Clock>,
) -> Arc<Inspector> {
    let inspector = Inspector::new(InspectorDeps {
        data: Arc::downgrade(&running.data),
        monitor: Arc::downgrade(&running.monitor),
        sources: sources.clone(),
        models: models.clone(),
        region: config.region.clone(),
        clock: Arc::clone(clock),
    });
    running.registry.register(&inspector);
    inspector
}

/// Loads the incidents and serves them.
fn incidents(
    config: &NodeConfig,
    running: &RunningNode,
    view: &Arc<dyn ClusterView>,
    rules: &Arc<ReloadableRules>,
    responses: Arc<ResponseService>,
    clock: &Arc<dyn Clock>,
) -> Result<Arc<IncidentService>, Error> {
    let incidents = IncidentService::open(IncidentDeps {
        transport: Arc::clone(&running.transport),
        view: Arc::clone(view),
        findings: Arc::clone(running.member.replication()),
        store: Arc::clone(&running.events),
        threads: ThreadMode::default(),
        clock: Arc::clone(clock),
        rules: rules.clone(),
        settled: Arc::clone(&running.settled),
        is_edge: config.uplink.is_some(),
    })?;

    responses.follow_incidents(&incidents);
    incidents.follow_responses(Box::new(move |version| responses.incident_notes(version)));
    running.registry.register(&incidents);
    running.api.enable_confidence(&incidents);
    running.incidents.get_or_init(|| Arc::clone(&incidents));
    Ok(incidents)
}

/// Connects the services that report progress and control actors to what they observe, and
/// registers the remaining request handlers.
fn init_admin(
    running: &RunningNode,
    health: Arc<HealthChecker>,
    responses: &Arc<ResponseService>,
    incidents: &Arc<IncidentService>,
    feedback: &Arc<FeedbackService>,
) {
    running.progress.init(running.member.reader(), &running.monitor, incidents, feedback);
    let deps = ActorAdminDeps {
        local: running.member.me().clone(),
        view: running.member.reader(),
        transport: Arc::clone(&running.transport),
        health,
        responses: Arc::clone(responses),
    };
    running.actor_admin.init(deps, &running.registry);

    running.registry.register(&running.rollout);
    running.registry.register(&Arc::new(ParserService(Arc::clone(&running.rollout))));
    running.registry.register(&running.traces);
}

/// Returns the services of the supervision tree's `edge` branch, in the order of `EDGE`. The groups
/// `channels`, `collectors` and `runs` start empty, and get an actor for each of those.
fn edge_services(
    config: &NodeConfig,
    running: &RunningNode,
    shared: &SharedServices,
    archive: &Arc<Archive>,
    planning: PlanningServices,
    protection: ProtectionServices,
) -> Result<[Service; EDGE.len()], Error> {
    let nats = NatsIngest { gateway: Arc::clone(&running.gateway), streams: config.nats.clone() };
    let syslog = SyslogIngest {
        gateway: Arc::clone(&running.gateway),
        listeners: config.syslog.clone(),
        memory: config.memory_budget(),
    };
    let netflow =
        NetflowIngest { gateway: Arc::clone(&running.gateway), listeners: config.netflow.clone() };
    let [run_manager, selector, optimizer] = shared.responses.services();
    // Under overload, records may be archived unanalyzed. The archive catches up through this.
    let deferred = Arc::new(DeferredAnalysis {
        data: Arc::downgrade(&running.data),
        may_be_untrusted: config.has_untrusted_listener(),
    });

    Ok([
        group("archive", archive.services(deferred)),
        running.api.service(),
        group("channels", Vec::new()),
        shared.notifier.service(),
        syslog.service(),
        group("netflow", netflow.services()),
        nats.service(),
        group("kafka", ingest::kafka::services(&running.gateway, &config.kafka)),
        group("s3", ingest::s3::services(&running.gateway, &config.s3)),
        group("collectors", Vec::new()),
        shared.collectors.service(),
        subscriptions(config, running, archive).service(),
        investigator(running, &shared.incidents, archive).service(),
        planning.deadlines,
        planning.capacity,
        protection.vault,
        protection.privacy,
        group("runs", Vec::new()),
        run_manager,
        selector,
        optimizer,
        planning.reminders,
        edge_nodes::service(config, running)?,
        running.tenants.as_ref().map_or_else(|| idle("tenants"), |tenants| tenants.service()),
    ])
}

fn rollout_deps(
    config: &NodeConfig,
    running: &RunningNode,
    models: &ModelHost,
    rules: &Arc<ReloadableRules>,
    document_owners: Vec<Arc<dyn DocumentOwner>>,
    clock: &Arc<dyn Clock>,
) -> rollout::RolloutDeps {
    let documents = DocumentStore::open(&config.data);
    let content_quota = running.transport.tenant().map(|tenant| rollout::ContentQuota {
        max_bytes: config.content_quota(tenant),
        measure: tenancy::content_size,
    });
    rollout::RolloutDeps {
        content_quota,
        store: Arc::clone(&running.events),
        data: config.data.clone(),
        transport: Arc::clone(&running.transport),
        view: running.member.reader(),
        me: running.member.me().clone(),
        host: models.clone(),
        budget: config.detection.budget,
        documents: rollout::ClusterDocuments::new(documents, Arc::clone(rules)),
        document_owners,
        clock: Arc::clone(clock),
        losses: running.monitor.losses().clone(),
    }
}

/// Loads the table of sources and serves it.
fn source_monitor(
    config: &NodeConfig,
    running: &RunningNode,
    notifier: &Arc<Notifier>,
) -> Arc<SourceMonitor> {
    let sources = SourceMonitor::open(SourceMonitorDeps {
        transport: Arc::clone(&running.transport),
        control_log: running.member.reader(),
        view: Arc::new(cluster_view(&running.member)),
        stats: Arc::clone(running.data.stats()),
        notifier: Arc::clone(notifier),
        clock: Arc::new(SystemClock::start()),
        path: config.data.join(SOURCES_FILE),
        min_silence: Duration::from_secs(config.sources.min_silence_secs),
        limits: datapath::receiver::accounting::SourceLimits::new(config.memory_budget()),
    });

    running.monitor.register_weak(&sources);
    running.registry.register(&sources);
    sources
}

/// Registers the node's core subsystems with the monitor, and returns the health checker.
fn health(config: &NodeConfig, running: &RunningNode, notifier: &Arc<Notifier>) -> HealthChecker {
    let stalls = stalls::monitor(running, notifier);
    let sources = source_monitor(config, running, notifier);
    running.monitor.register_weak(running.member.replication());
    running.monitor.register_weak(&running.events);
    running.monitor.register(Arc::new(running.member.reader()));
    running.monitor.register_weak(&running.data);
    running.monitor.register_weak(running.data.stats());
    running.monitor.register_weak(&running.data.stats().quality);
    running.monitor.register_weak(&running.rollout);

    // It adds to the peers that the control log's reader lists, so it is registered after that.
    let history = config.data.join(METRIC_HISTORY_FILE);
    let diagnostics = DiagnosticsService::open(running.member.reader(), &running.monitor, history);
    running.monitor.register_weak(&diagnostics);
    running.registry.register(&diagnostics);

    HealthChecker {
        diagnostics,
        monitor: Arc::clone(&running.monitor),
        transport: Arc::clone(&running.transport),
        replication: Arc::clone(running.member.replication()),
        sources,
        stalls,
        renewal: CertificateRenewer { tls: config.tls.clone(), data_dir: config.data.clone() },
        memory_budget_mib: config.memory_mb,
        renewal_error: Mutex::default(),
        logged: Mutex::default(),
    }
}

fn notifier(
    config: &NodeConfig,
    running: &RunningNode,
    view: &Arc<dyn ClusterView>,
    incidents: &Arc<IncidentService>,
    clock: &Arc<dyn Clock>,
) -> Arc<Notifier> {
    let notifier = Notifier::new(notify::NotifierDeps {
        transport: Arc::clone(&running.transport),
        view: running.member.reader(),
        me: running.member.me().clone(),
        cluster: Arc::clone(view),
        findings: Arc::clone(running.member.replication()),
        incidents: Arc::clone(incidents),
        data: config.data.clone(),
        console_url: config.console_url(),
        traces: Arc::clone(&running.traces),
        losses: running.monitor.losses().clone(),
        clock: Arc::clone(clock),
    });

    running.monitor.register_weak(&notifier);
    // WebSocket clients may then fetch the deliveries of a channel.
    running.api.enable_consumers(&notifier);
    running.registry.register(&notifier);
    notifier
}

fn investigator(
    running: &RunningNode,
    incidents: &Arc<IncidentService>,
    archive: &Arc<Archive>,
) -> Arc<Investigator> {
    let investigator = Arc::new(Investigator {
        incidents: Arc::clone(incidents),
        findings: Arc::clone(running.member.replication()),
        archive: Arc::clone(archive),
        control_log: running.member.reader(),
        clock: Arc::new(SystemClock::start()),
    });
    running.monitor.register_weak(&investigator);
    investigator
}

fn collectors(
    config: &NodeConfig,
    running: &RunningNode,
    view: &Arc<dyn ClusterView>,
) -> Arc<Collectors> {
    let collectors = Collectors::new(CollectorsDeps {
        log: running.member.reader(),
        cluster: Arc::clone(view),
        gateway: Arc::clone(&running.gateway),
        node: config.name.clone(),
        data: config.data.clone(),
    });

    running.monitor.register_weak(&collectors);
    running.registry.register(&collectors);
    collectors
}

fn subscriptions(
    config: &NodeConfig,
    running: &RunningNode,
    archive: &Arc<Archive>,
) -> Arc<Subscriptions> {
    let subscriptions = Subscriptions::new(SubscriptionsDeps {
        log: running.member.reader(),
        cluster: Arc::new(cluster_view(&running.member)),
        gateway: Arc::clone(&running.gateway),
        rollout: Arc::clone(&running.rollout),
        archive: Arc::clone(archive),
        data: config.data.clone(),
        is_edge: config.uplink.is_some(),
    });

    running.monitor.register_weak(&subscriptions);
    running.registry.register(&subscriptions);
    subscriptions
}

fn responses(
    config: &NodeConfig,
    running: &RunningNode,
    view: &Arc<dyn ClusterView>,
    clock: &Arc<dyn Clock>,
) -> Arc<ResponseService> {
    let executor = HostExecutor {
        store: Arc::clone(&running.events),
        data: config.data.clone(),
        log: running.member.reader(),
    };
    let examples = ClusterExamples {
        store: Arc::clone(&running.events),
        transport: Arc::clone(&running.transport),
        view: Arc::clone(view),
    };
    let responses = ResponseService::new(response_service::ResponseDeps {
        examples: Box::new(move |id| Box::pin(examples.clone().collect(id))),
        control_log: running.member.reader(),
        cluster: Arc::clone(view),
        findings: Arc::clone(running.member.replication()),
        changed: running.changed.clone(),
        losses: running.monitor.losses().clone(),
        traces: Arc::clone(&running.traces),
        data: config.data.clone(),
        machine: usage::hostname(),
        io: Arc::new(executor),
        clock: Arc::clone(clock),
    });

    running.monitor.register_weak(&responses);
    running.registry.register(&responses);
    responses
}

fn retraining(
    config: &NodeConfig,
    running: &RunningNode,
    host: &ModelHost,
    rules: &Arc<ReloadableRules>,
    clock: &Arc<dyn Clock>,
) -> Arc<Retraining> {
    let retraining = Retraining::new(retraining::RetrainingDeps {
        transport: Arc::clone(&running.transport),
        view: running.member.reader(),
        me: running.member.me().clone(),
        cluster: Arc::new(cluster_view(&running.member)),
        findings: Arc::clone(running.member.replication()),
        store: Arc::clone(&running.events),
        data: config.data.clone(),
        host: host.clone(),
        rules: Arc::clone(rules),
        budget: config.detection.budget,
        clock: Arc::clone(clock),
    });

    running.registry.register(&retraining);
    running.registry.register(&Arc::new(RegionalTrainer(Arc::clone(&retraining))));
    retraining
}

/// Creates the service that follows the configured log files, and sends their records to this
/// node's own address, as an external shipper would.
fn log_follower(config: &NodeConfig, running: &RunningNode) -> LogFollowService {
    let group = |logs: &LogsConfig| LogGroup {
        timezone: logs.timezone.clone(),
        site: logs.site.clone(),
        is_spool: logs.spool,
    };
    LogFollowService {
        transport: Arc::clone(&running.transport),
        address: running.member.me().address.clone(),
        positions_dir: config.data.join("sent"),
        paths: config.logs.iter().map(|logs| (logs.path.clone(), group(logs))).collect(),
        source: format!("logs:{}", config.name),
        stats: Arc::clone(running.data.stats()),
        durability: Durability::Region,
    }
}

fn feedback_service(
    running: &RunningNode,
    store: &Arc<Store>,
    view: &Arc<dyn ClusterView>,
    pipeline: &PipelineDeps,
) -> FeedbackService {
    FeedbackService {
        store: Arc::clone(store),
        transport: Arc::clone(&running.transport),
        view: Arc::clone(view),
        findings: Arc::clone(running.member.replication()),
        host: pipeline.models.clone(),
        bundle_store: Arc::new(Bundles(Some(Arc::clone(store)))),
        threads: pipeline.threads,
        losses: running.monitor.losses().clone(),
        applied: Default::default(),
    }
}

/// Reopens the file to which findings are written, if one is configured. It resumes at the length
/// that the store has committed.
fn open_output(config: &NodeConfig, store: &Store) -> Result<Option<FindingsOutput>, Error> {
    let Some(path) = &config.detection.output else { return Ok(None) };
    let opened = FindingsOutput::resume(path, store.view()?.checkpoint(&checkpoint_name(path))?);
    Ok(Some(opened.map_err(|error| Error::Output { path: path.clone(), error })?))
}
