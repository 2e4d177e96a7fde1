//! Wires up a cluster node's detection pipeline and services.

use super::agreed::Agreed;
use super::{Error, Running, services};
use actors::detection::models::{Learner, ModelHost};
use actors::ports::{Clock, Off, Threads};
use actors::service::Service;
use admin::config::NodeConfig;
use admin::node_health::Health;
use admin::renewal::Renewal;
use cluster::BoxFuture;
use cluster::topology::{ClusterView, cluster_view};
use datapath::Needs;
use datapath::feedback::Teaching;
use datapath::message::Durability;
use detect::{LIVE_PATIENCE, shards};
use host::{SystemClock, usage};
use ingest::nats::Nats;
use ingest::syslog::Syslog;
use models::retraining::{self, Retraining};
use models::rollout;
use notify::Sinks;
use pipeline::adapters::documents::Documents;
use pipeline::adapters::output::{Output, checkpoint_name};
use pipeline::recorder::{self, Bundles};
use pipeline::rules::Rules;
use pipeline::supervision_tree::{EDGE, Parts};
use respond::Responses;
use respond::adapters::performing::Machine;
use shipper::Followed;
use std::sync::{Arc, Mutex};
use store::Store;
use threat::SourceNames;

/// The file name of the event store.
const EVENTS: &str = "events.redb";

/// The future that runs a node's actors until the node must exit.
pub type Detecting = BoxFuture<'static, Result<(), datapath::Error>>;

/// Opens the store of findings, examples, models and the verdict ledger.
pub(super) fn events(config: &NodeConfig) -> Result<Arc<Store>, Error> {
    let path = config.data.join(EVENTS);
    let store = Store::open(&path).map_err(|error| match error {
        store::Error::Corrupt { what } => Error::Events { path, what },
        other => other.into(),
    })?;
    Ok(Arc::new(store))
}

/// Prepares a node's actors. The returned future participates in the cluster and analyzes events
/// while it is polled. The node must exit when it completes.
///
/// # Errors
/// Fails if the store or the findings output cannot be opened.
pub fn detect<'a>(
    config: &'a NodeConfig,
    running: &'a Running,
    rules: Arc<Rules>,
) -> BoxFuture<'a, Result<Detecting, Error>> {
    Box::pin(async move {
        let store = Arc::clone(&running.events);
        let settings = &config.detection;
        let keeper = Arc::new(Bundles(Some(Arc::clone(&store))));
        let trained = recorder::latest_bundle(&store)?.map(Arc::new);
        let models = ModelHost::learning(trained.clone());
        models.train_after(trained);
        let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
        let host = models.clone();
        let view: Arc<dyn ClusterView> = Arc::new(cluster_view(&running.member));
        let sinks = sinks(config, running, &view, &clock);
        let responses = responses(config, running, &view, &clock);
        let retraining = retraining(config, running, &models, &clock);
        let shadowing = running.models.begin(rollout::Needs {
            store: Arc::clone(&store),
            fabric: Arc::clone(&running.fabric),
            view: running.member.view(),
            me: running.member.me().clone(),
            host: models.clone(),
            budget: settings.budget,
            given: rollout::Given::new(Documents::open(&config.data), Arc::clone(&rules)),
            document_owners: vec![sinks.clone(), responses.clone()],
            clock: Arc::clone(&clock),
            losses: running.monitor.losses().clone(),
        });
        let parts = Parts {
            shards: shards(settings.shards),
            rules,
            budget: settings.budget,
            patience: LIVE_PATIENCE,
            sources: SourceNames::default(),
            known: recorder::known_threats(&store, running.monitor.losses())?,
            closes: true,
            models,
            // The feedback service applies labels on top of these models.
            learns: Some(Learner { host, keeper, seed: settings.seed, labels: Arc::default() }),
            exceptions: Arc::new(Agreed::new(running.member.view())),
            // The data path substitutes its own recorder.
            recorder: Arc::new(recorder::Nowhere),
            watch: Arc::new([shadowing, retraining.clone()]),
            // The data path also supplies the forecast data.
            forecasts: None,
            losses: running.monitor.losses().clone(),
            buggify: Arc::new(Off),
            threads: Threads::default(),
            clock,
        };
        let teacher = Arc::new(teaching(running, &store, &view, &parts)).service();
        let health = Arc::new(health(config, running));
        let own = [teacher, health.service(), logs(config, running).service()];
        let needs = Needs {
            parts,
            output: output(config, &store)?,
            store,
            fabric: Arc::clone(&running.fabric),
            view,
            threats: Arc::clone(running.member.replication()),
            traces: running.traces.clone(),
            services: services(&running.member, &running.models, &running.steward, own),
            learning: retraining.services(),
            edge: edge(config, running, &sinks, &responses),
            checkpoint_every: datapath::limits::CHECKPOINT_EVERY,
            processor_time: usage::processor_time,
        };
        let (me, view) = (running.member.me().clone(), running.member.view());
        running.steward.begin(me, view, Arc::clone(&running.fabric), health);
        running.registry.register(&running.steward);
        running.registry.register(&running.models);
        running.registry.register(&sinks);
        running.registry.register(&responses);
        running.registry.register(&retraining);
        Ok(Arc::clone(&running.data).run(needs))
    })
}

/// Returns the services of the `edge` branch: API, notifications, listeners and responses.
fn edge(
    config: &NodeConfig,
    running: &Running,
    sinks: &Arc<Sinks>,
    responses: &Arc<Responses>,
) -> [Service; EDGE.len()] {
    let nats = Nats { gateway: Arc::clone(&running.gateway), streams: config.nats.clone() };
    let syslog = Syslog { gateway: Arc::clone(&running.gateway), listeners: config.syslog.clone() };
    let (api, syslog, nats) = (running.api.service(), syslog.service(), nats.service());
    let [runs, selector] = responses.services();
    [api, sinks.service(), syslog, nats, runs, selector]
}

fn health(config: &NodeConfig, running: &Running) -> Health {
    running.monitor.register_weak(running.member.replication());
    running.monitor.register_weak(&running.events);
    running.monitor.register(Arc::new(running.member.view()));
    running.monitor.register_weak(running.data.stats());
    running.monitor.register_weak(&running.models);
    Health {
        monitor: Arc::clone(&running.monitor),
        fabric: Arc::clone(&running.fabric),
        threats: Arc::clone(running.member.replication()),
        renewal: Renewal { tls: config.tls.clone(), data: config.data.clone() },
        not_renewed: Mutex::default(),
        told: Mutex::default(),
    }
}

fn sinks(
    config: &NodeConfig,
    running: &Running,
    view: &Arc<dyn ClusterView>,
    clock: &Arc<dyn Clock>,
) -> Arc<Sinks> {
    let sinks = Sinks::new(notify::Needs {
        fabric: Arc::clone(&running.fabric),
        view: running.member.view(),
        me: running.member.me().clone(),
        cluster: Arc::clone(view),
        threats: Arc::clone(running.member.replication()),
        data: config.data.clone(),
        losses: running.monitor.losses().clone(),
        clock: Arc::clone(clock),
    });
    running.monitor.register_weak(&sinks);
    sinks
}

fn responses(
    config: &NodeConfig,
    running: &Running,
    view: &Arc<dyn ClusterView>,
    clock: &Arc<dyn Clock>,
) -> Arc<Responses> {
    Responses::new(respond::Needs {
        view: running.member.view(),
        cluster: Arc::clone(view),
        threats: Arc::clone(running.member.replication()),
        changed: running.changed.clone(),
        losses: running.monitor.losses().clone(),
        outside: Arc::new(Machine {
            store: Arc::clone(&running.events),
            data: config.data.clone(),
        }),
        clock: Arc::clone(clock),
    })
}

fn retraining(
    config: &NodeConfig,
    running: &Running,
    host: &ModelHost,
    clock: &Arc<dyn Clock>,
) -> Arc<Retraining> {
    Retraining::new(retraining::Needs {
        fabric: Arc::clone(&running.fabric),
        view: running.member.view(),
        me: running.member.me().clone(),
        cluster: Arc::new(cluster_view(&running.member)),
        threats: Arc::clone(running.member.replication()),
        store: Arc::clone(&running.events),
        data: config.data.clone(),
        host: host.clone(),
        budget: config.detection.budget,
        clock: Arc::clone(clock),
    })
}

fn logs(config: &NodeConfig, running: &Running) -> Followed {
    Followed {
        fabric: Arc::clone(&running.fabric),
        address: running.member.me().address.clone(),
        notes: config.data.join("sent"),
        paths: config.logs.iter().map(|logs| (logs.path.clone(), logs.timezone.clone())).collect(),
        source: format!("logs:{}", config.name),
        stats: Arc::clone(running.data.stats()),
        durability: Durability::Region,
    }
}

fn teaching(
    running: &Running,
    store: &Arc<Store>,
    view: &Arc<dyn ClusterView>,
    parts: &Parts,
) -> Teaching {
    Teaching {
        store: Arc::clone(store),
        fabric: Arc::clone(&running.fabric),
        view: Arc::clone(view),
        threats: Arc::clone(running.member.replication()),
        host: parts.models.clone(),
        keeper: Arc::new(Bundles(Some(Arc::clone(store)))),
        threads: parts.threads,
        losses: running.monitor.losses().clone(),
    }
}

/// Reopens the findings output at its committed length.
fn output(config: &NodeConfig, store: &Store) -> Result<Option<Output>, Error> {
    let Some(path) = &config.detection.output else { return Ok(None) };
    let opened = Output::resume(path, store.view()?.checkpoint(&checkpoint_name(path))?);
    Ok(Some(opened.map_err(|error| Error::Output { path: path.clone(), error })?))
}
