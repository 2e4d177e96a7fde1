//! Runs the tenants of a node. Each is wired like the node itself, from its own member, directory
//! and supervision tree, so none of its subsystems holds a reference to another tenant's.
//!
//! The *default* tenant is the one that every cluster has, and it runs the others. A *meter*
//! records a tenant's usage.

use super::pipeline::{self, Prepared};
use super::{Error, RunningNode, Subsystems, tenant_stores};
use ::pipeline::rules::{LoadError, ReloadableRules};
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::service::Service;
use api::Api;
use cluster::consensus::FatalHandler;
use cluster::member::{ControlLogReader, TenantDeps};
use datapath::DataPath;
use datapath::receiver::budget::IngestBudget;
use domain::{Text, lock};
use encryption::{NodeVault, TenantFiles};
use host::{clock, files};
use ingest::gateway::Gateway;
use node_config::NodeConfig;
use node_config::adapters::cluster_files::NodeIdentity;
use observability::{Monitor, Reporter, Stall, gauge};
use platform::task::JoinHandle;
use platform::task::spawn_blocking;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::Duration;
use tenancy::{Meters, TenantService, UsageMeter};
use tokio::sync::watch;

const INTERVAL: Duration = Duration::from_millis(100);

/// The ticks between writes of the usage. A crash loses these ten seconds of it.
const TICKS_PER_SAVE: u32 = 100;

/// Loads the rules of a tenant, given its configuration.
pub type TenantRules = Arc<dyn Fn(&NodeConfig) -> Result<ReloadableRules, LoadError> + Send + Sync>;

/// A tenant that this node runs.
struct RunningTenant {
    node: RunningNode,
    meter: Arc<UsageMeter>,
    actors: JoinHandle<()>,
}

/// The parts of the default tenant from which the others are started.
pub(super) struct TenantHostDeps {
    pub config: NodeConfig,
    pub log: ControlLogReader,
    pub api: Weak<Api>,
    pub vault: Arc<NodeVault>,
    pub identity: NodeIdentity,
    pub budget: IngestBudget,
    pub fatal: FatalHandler,
}

/// Starts and stops a node's tenants as the control log changes.
pub struct TenantHost {
    deps: TenantHostDeps,
    rules: OnceLock<TenantRules>,
    /// `None` after shutdown. The lock is held while a tenant starts or stops.
    running: tokio::sync::Mutex<Option<BTreeMap<Text, RunningTenant>>>,
    /// The removed tenants whose files are known to be gone.
    deleted: Mutex<BTreeSet<Text>>,
    meters: Meters,
    monitors: Mutex<BTreeMap<Text, Arc<Monitor>>>,
    /// The corrupt databases that each tenant had when it started.
    corrupt_files: Mutex<BTreeMap<Text, Vec<PathBuf>>>,
    failure: watch::Sender<Option<String>>,
}

impl TenantHost {
    pub(super) fn new(deps: TenantHostDeps) -> Arc<Self> {
        Arc::new(Self {
            deps,
            rules: OnceLock::new(),
            running: Some(BTreeMap::new()).into(),
            deleted: Mutex::default(),
            meters: Meters::default(),
            monitors: Mutex::default(),
            corrupt_files: Mutex::default(),
            failure: watch::Sender::default(),
        })
    }

    /// Supplies the loader of rules, without which no tenant starts.
    pub fn load_rules_with(&self, rules: TenantRules) {
        let _ = self.rules.set(rules);
    }

    pub(super) fn service(self: &Arc<Self>) -> Service {
        let host = Arc::clone(self);
        Service::actor("tenants", &Inbox::new(), move |_| TenantActor(Arc::clone(&host)))
    }

    pub(super) fn rpc_service(&self, log: ControlLogReader) -> Arc<TenantService> {
        Arc::new(TenantService { log, meters: Arc::clone(&self.meters) })
    }

    /// Waits until a tenant cannot start or its actors have escalated a failure. The node must then
    /// exit, because it would otherwise retain the leases for that tenant's events.
    pub(super) async fn failure(&self) -> String {
        let mut failure = self.failure.subscribe();
        let reason = failure.wait_for(Option::is_some).await;
        reason.ok().and_then(|reason| reason.clone()).unwrap_or_default()
    }

    pub(super) async fn inputs(&self) -> Vec<(Arc<Gateway>, Arc<DataPath>)> {
        let running = self.running.lock().await;
        let tenants = running.iter().flat_map(BTreeMap::values);
        tenants
            .map(|tenant| (Arc::clone(&tenant.node.gateway), Arc::clone(&tenant.node.data)))
            .collect()
    }

    /// Stops all tenants and closes their files.
    pub async fn shutdown(&self) {
        let running = self.running.lock().await.take();
        for (name, tenant) in running.into_iter().flatten() {
            self.stop(&name, tenant).await;
        }
    }

    /// Starts the tenants that the control log has added, and deletes those that it has removed.
    async fn reconcile(&self) {
        let mut running = self.running.lock().await;
        let (Some(running), Some(rules)) = (running.as_mut(), self.rules.get()) else { return };

        let changes = self.deps.log.read(|log| {
            let tenants = log.tenants();
            let deleted = lock(&self.deleted);
            let added = tenants.all().keys().filter(|name| !running.contains_key(*name)).cloned();
            let removed = tenants.removed().difference(&deleted).cloned();
            (added.collect::<Vec<_>>(), removed.collect::<Vec<_>>())
        });
        let (added, removed) = changes.unwrap_or_default();

        for name in added {
            match self.start(&name, rules).await {
                Ok(tenant) => _ = running.insert(name, tenant),
                Err(error) => return fail(&self.failure, &name, &error),
            }
        }
        for name in removed {
            if let Some(tenant) = running.remove(&name) {
                self.stop(&name, tenant).await;
            }
            self.delete_files(name).await;
        }
    }

    /// Opens a tenant's stores and rules, registers it with the cluster, the vault and the API, and
    /// starts its actors.
    async fn start(&self, name: &Text, rules: &TenantRules) -> Result<RunningTenant, Error> {
        let TenantHostDeps { log, api, vault, identity, fatal, .. } = &self.deps;
        let config = self.deps.config.for_tenant(name);

        let own = config.clone();
        let fatal = fatal.clone();
        let rules = Arc::clone(rules);
        let opened = spawn_blocking(move || {
            let (findings, stores) = tenant_stores::open(&own, &fatal)?;
            let rules = rules(&own).map_err(|error| Error::Tenant(error.to_string()))?;
            Ok::<_, Error>((findings, stores, rules))
        });
        let (findings, stores, rules) =
            opened.await.map_err(|error| Error::Tenant(error.to_string()))??;
        let corrupt_files = tenant_stores::corrupt_files(&config.data);
        lock(&self.corrupt_files).insert(name.clone(), corrupt_files);

        let parts = Subsystems::new(self.deps.budget.for_tenant(name));
        let deps = TenantDeps {
            findings: findings.with_retention(config.retention()),
            wall: Arc::new(clock::wall),
            data: parts.data.clone(),
            bulk: parts.rollout.clone(),
            services: Arc::clone(&parts.registry),
        };
        let stopping = || Error::Tenant("the node is shutting down".into());
        let member = log.start_tenant(name, deps).ok_or_else(stopping)?;
        let api = api.upgrade().ok_or_else(stopping)?;
        vault.add_tenant(
            name,
            TenantFiles { data: config.data.clone(), archive: config.archive_dir() },
        );

        let new_api = |state| api.for_tenant(state, &config.api);
        let node =
            parts.assemble(&config, member, stores, Arc::clone(vault), identity.clone(), new_api);
        let Prepared { actors, archive } = pipeline::prepare(&config, &node, Arc::new(rules))?;
        let meter =
            Arc::new(UsageMeter::open(&config.data, Arc::clone(node.data.stats()), archive)?);

        lock(&self.monitors).insert(name.clone(), Arc::clone(&node.monitor));
        lock(&self.meters).insert(name.clone(), Arc::downgrade(&meter));
        node.registry.register(&self.rpc_service(node.member.reader()));
        api.add_tenant(name.clone(), Arc::clone(&node.api));

        let failure = self.failure.clone();
        let name = name.clone();
        let actors = platform::task::spawn(async move {
            if let Err(error) = actors.await {
                fail(&failure, &name, &error);
            }
        });
        Ok(RunningTenant { node, meter, actors })
    }

    async fn stop(&self, name: &Text, RunningTenant { node, meter, actors }: RunningTenant) {
        if let Some(api) = self.deps.api.upgrade() {
            api.remove_tenant(name);
        }
        node.api.shutdown().await;
        actors.abort();
        let _aborted = actors.await;

        lock(&self.monitors).remove(name);
        lock(&self.meters).remove(name);
        save_usage(vec![meter]).await;

        // Only the default tenant's shutdown can fail.
        let _ = node.member.shutdown().await;
        node.data.shutdown().await;
    }

    async fn delete_files(&self, name: Text) {
        let config = self.deps.config.for_tenant(&name);
        let delete = move || {
            files::remove_dir(&config.archive_dir())?;
            files::remove_dir(&config.data)
        };
        // Deleting can fail while a blocking task of the tenant is still writing. The name then
        // stays out of `deleted`, so the next tick tries again.
        match spawn_blocking(delete).await {
            Ok(Err(error)) => tracing::debug!(tenant = &*name, %error, "cannot delete files yet"),
            _ => _ = lock(&self.deleted).insert(name),
        }
    }
}

fn fail(failure: &watch::Sender<Option<String>>, tenant: &str, error: &dyn std::error::Error) {
    failure.send_replace(Some(format!("tenant {tenant}: {error}")));
}

async fn save_usage(meters: Vec<Arc<UsageMeter>>) {
    for meter in meters {
        if let Ok(Err(error)) = spawn_blocking(move || meter.save(clock::wall())).await {
            tracing::warn!(%error, "cannot store a tenant's usage");
        }
    }
}

impl Reporter for TenantHost {
    fn warnings(&self) -> Vec<String> {
        let TenantHostDeps { config, log, .. } = &self.deps;
        let is_unknown =
            |name: &&String| log.read(|log| log.of_tenant(Some(name)).is_none()) == Some(true);
        let describe = |name| {
            format!(
                "the inputs under [tenants.{name}] are closed until `watchfire tenants add {name}`"
            )
        };
        let mut warnings: Vec<String> =
            config.tenants.keys().filter(is_unknown).map(describe).collect();

        for (tenant, paths) in lock(&self.corrupt_files).iter() {
            warnings.extend(paths.iter().filter(|path| path.exists()).map(|path| {
                format!(
                    "tenant {tenant}: a corrupt database was replaced, and results that only this \
                     node had are lost; check the disk, and remove {}",
                    path.display()
                )
            }));
        }

        // Only losses of data are passed on. A tenant's other warnings can name its hosts, which
        // not every role of the default tenant may see.
        let monitors = lock(&self.monitors).clone();
        for (tenant, monitor) in monitors {
            monitor.poll();
            let losses = monitor.losses().warnings();
            warnings.extend(losses.iter().map(|loss| format!("tenant {tenant}: {loss}")));
        }
        warnings
    }

    fn metrics(&self, out: &mut observability::Metrics) {
        let help = "Tenants that the node runs, other than the default one.";
        out.one(gauge("tenants", help), lock(&self.meters).len() as f64);

        let monitors = lock(&self.monitors).clone();
        let warnings = monitors.iter().map(|(tenant, monitor)| {
            ([("tenant", tenant.as_str())], monitor.warnings().len() as f64)
        });
        out.add(gauge("tenant_warnings", "Active health warnings, by tenant."), warnings);
    }

    fn stalls(&self) -> Vec<Stall> {
        let monitors = lock(&self.monitors).clone();
        let mut all = Vec::new();
        for (tenant, monitor) in monitors {
            let named = |stall| Stall { tenant: Some(tenant.to_string()), ..stall };
            all.extend(monitor.stalls().into_iter().map(named));
        }
        all
    }

    /// Reports the tenants that have yet to start or stop, for which `cluster wait` waits.
    fn backlog(&self, out: &mut observability::Backlog) {
        let committed = self.deps.log.read(|log| log.tenants().all().keys().cloned().collect());
        let running: BTreeSet<Text> = lock(&self.meters).keys().cloned().collect();
        if let Some(committed) = committed {
            let changing = running.symmetric_difference(&committed).count();
            out.add_queue("tenants to start or stop", changing);
        }
    }
}

/// A timer message that counts modulo `TICKS_PER_SAVE`. The usage is saved at 0.
struct Tick(u32);

#[derive(Clone, Serialize)]
struct TenantsStatus {
    running: usize,
}

struct TenantActor(Arc<TenantHost>);

impl Behavior for TenantActor {
    type Message = Tick;
    type Status = TenantsStatus;

    fn start(&mut self, cx: &mut Context<Tick>) {
        cx.schedule(Duration::ZERO, Tick(1));
    }

    async fn handle(&mut self, Tick(count): Tick, cx: &mut Context<Tick>) -> Handled {
        // In a task, so that a restart of this actor cannot leave a tenant half started.
        let host = Arc::clone(&self.0);
        platform::task::spawn(async move { host.reconcile().await }).await?;

        if count == 0 {
            let meters = lock(&self.0.meters).values().filter_map(Weak::upgrade).collect();
            save_usage(meters).await;
        }
        cx.schedule(INTERVAL, Tick((count + 1) % TICKS_PER_SAVE));
        Ok(())
    }

    fn status(&self) -> TenantsStatus {
        TenantsStatus { running: lock(&self.0.meters).len() }
    }
}
