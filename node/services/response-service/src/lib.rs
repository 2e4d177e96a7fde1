//! Runs playbooks for findings and incidents, using the state machines of the `response` crate.
//!
//! A run performs actions, such as blocking an address, through the actuators that the response
//! configuration names.
//!
//! A run's state is stored in the control log. Its ID hashes to a workload, and the node that holds
//! that workload's lease owns the run. The owner commits the run's progress before each action
//! (`stored`). A run therefore resumes after a node failure, and first checks which actions
//! already took effect. A partitioned region cannot commit, so it runs only the playbooks that were
//! approved for that case (`detached`).
//!
//! A run may wait for a user, for example to approve an action. Any node accepts the answer and
//! writes it to the stored state, which the owner polls.
//!
//! Each node has three permanent actors:
//! - The run manager starts one actor for each run that the node owns.
//! - The selector ranks the playbooks for a finding by the outcomes of past runs.
//! - The optimizer orders the proposed responses, to make the most of the analysts' time.
//!
//! Playbook semantics, the safety policy and the actuator protocols are left to `response`. Start
//! with [`ResponseService`], then see `driver` for the life of a run and `selector` for the
//! choice of playbooks.

pub mod adapters;
mod advisories;
mod automatic;
mod cache;
mod capacity;
pub mod config;
mod detached;
mod driver;
mod executor;
mod experience;
mod graph;
mod held_runs;
mod history;
mod incident_notes;
mod incident_rules;
mod integration_checks;
mod io;
mod lost_blocks;
pub mod message;
mod optimizer;
mod outline;
mod plan;
mod principal;
mod progress;
mod proposals;
mod protection;
mod questions;
mod replay;
mod requests;
mod runs;
mod selector;
mod shared_accounts;
mod start;
mod stored;
mod variables;

pub use held_runs::HeldRun;
pub use io::ResponseIo;
pub use selector::SelectorStatus;
pub use start::NOT_CONFIGURED;

use actors::losses::Losses;
use actors::mailbox::Inbox;
use actors::ports::Clock;
use actors::service::Service;
use cache::PlaybookCache;
use capacity::Demands;
use cluster::BoxFuture;
use cluster::member::ControlLogReader;
use cluster::replication::{ReplicatedFinding, Replication};
use cluster::topology::ClusterView;
use config::ResponseConfig;
use coordination::control_log::{ControlLog, Hash, RESPONSES_STOPPED_FLAG, RunRecord};
use detached::RunSpool;
use domain::{Example, FindingId, Text, lock};
use incident_service::IncidentService;
use integration_checks::IntegrationChecks;
use observability::FindingTraces;
use observability::calls::CallStats;
use observability::health::{DependencyKind, HealthDetails};
use optimizer::{Optimizer, OptimizerMessage};
use pipeline::adapters::documents::{DocumentOwner, DocumentRejection, RESPONSE_CONFIG};
use progress::ResponseProgress;
use protection::Resolutions;
use runs::RunManager;
use selector::{Selector, SelectorMessage};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::Duration;
use tokio::sync::broadcast;

/// Interval for polling run ownership and changes made by users.
const POLL_INTERVAL: Duration = Duration::from_millis(150);

/// The wait for the selector or the optimizer: less than a remote caller waits.
const CALL_TIMEOUT: Duration = Duration::from_secs(3);

const RETRY_DELAY: Duration = Duration::from_secs(1);

/// Capacity of the channel of changed findings. A lagging receiver rescans all findings.
pub const FINDING_CHANNEL_CAPACITY: usize = 256;

/// Broadcasts the findings that changed on this node.
pub type FindingChanges = broadcast::Sender<Arc<Vec<ReplicatedFinding>>>;

/// Fetches the stored events of a finding from all reachable nodes.
pub type ExampleSource = Box<dyn Fn(FindingId) -> BoxFuture<'static, Vec<Example>> + Send + Sync>;

/// The parts of the node that [`ResponseService`] uses.
pub struct ResponseDeps {
    pub control_log: ControlLogReader,
    /// The source of the leases that decide which runs this node owns.
    pub cluster: Arc<dyn ClusterView>,
    /// This node's replica of the cluster's findings.
    pub findings: Arc<Replication>,
    /// The changes to `findings`, which may start runs automatically.
    pub changed: FindingChanges,
    pub examples: ExampleSource,
    /// Counts responses that fail to start and outputs that are dropped.
    pub losses: Losses,
    /// The trace of each finding, to which the actions of its runs add spans.
    pub traces: Arc<FindingTraces>,
    /// The data directory, where runs wait while the region is detached.
    pub data: PathBuf,
    /// The name of this node's machine, which local actuators change.
    pub machine: String,
    pub io: Arc<dyn ResponseIo>,
    pub clock: Arc<dyn Clock>,
}

/// The response service: runs playbooks and serves requests about runs.
pub struct ResponseService {
    deps: ResponseDeps,
    incidents: OnceLock<Weak<IncidentService>>,
    spool: RunSpool,
    /// The pre-approved playbooks that this region could not run while detached.
    detached_warnings: Mutex<Vec<String>>,
    /// The warnings about unattended rules that may wait for approval.
    advisories: Mutex<Vec<String>>,
    playbook_cache: PlaybookCache,
    /// The cached configuration and the hash of its document.
    config: Mutex<Option<(Hash, Arc<ResponseConfig>)>>,
    /// The addresses of the host names that actions must not block.
    resolutions: Mutex<Resolutions>,
    /// Held while a run counts its next actions against the hourly limit and saves them, so that
    /// two runs on this node cannot both take the last free slot.
    budget_lock: tokio::sync::Mutex<()>,
    demands: Mutex<Demands>,
    selector: Inbox<SelectorMessage>,
    optimizer: Inbox<OptimizerMessage>,
    /// Whether the last request to each actuator reached it, or the reason why not.
    actuators: Mutex<BTreeMap<String, Result<(), String>>>,
    actuator_calls: CallStats,
    integration_checks: Mutex<IntegrationChecks>,
    /// The work that the actors have completed, from which the node's backlog is derived.
    progress: ResponseProgress,
    /// The run version up to which the stored expiry times of runs have been verified.
    expiries_checked: Mutex<u64>,
}

impl ResponseService {
    pub fn new(deps: ResponseDeps) -> Arc<Self> {
        Arc::new(Self {
            spool: RunSpool::open(&deps.data),
            detached_warnings: Mutex::default(),
            advisories: Mutex::default(),
            deps,
            incidents: OnceLock::new(),
            playbook_cache: PlaybookCache::default(),
            config: Mutex::default(),
            resolutions: Mutex::default(),
            budget_lock: tokio::sync::Mutex::default(),
            demands: Mutex::default(),
            selector: Inbox::default(),
            optimizer: Inbox::default(),
            actuators: Mutex::default(),
            actuator_calls: CallStats::default(),
            integration_checks: Mutex::default(),
            progress: ResponseProgress::default(),
            expiries_checked: Mutex::default(),
        })
    }

    /// Returns the run manager, the selector and the optimizer, for the node to supervise.
    pub fn services(self: &Arc<Self>) -> [Service; 3] {
        let manager = Arc::clone(self);
        let selector = Arc::clone(self);
        let optimizer = Arc::clone(self);
        [
            Service::actor("responses", &Inbox::new(), move |_| {
                RunManager::new(Arc::clone(&manager))
            }),
            Service::actor("selector", &self.selector, move |_| {
                Selector::new(Arc::clone(&selector))
            }),
            Service::actor("optimizer", &self.optimizer, move |_| {
                Optimizer::new(Arc::clone(&optimizer))
            }),
        ]
    }

    /// Returns the IDs of the unfinished runs that this node owns.
    fn own_runs(&self) -> Vec<Text> {
        let unfinished = |log: &ControlLog| {
            let all = log.runs().all().iter().filter(|(_, run)| run.ended.is_none());
            all.map(|(id, _)| id.clone()).collect()
        };
        let open: Vec<Text> = self.deps.control_log.read(unfinished).unwrap_or_default();
        let open = open.into_iter().chain(self.spool.unfinished());
        open.filter(|id| self.run_epoch(id).is_some()).collect()
    }

    /// Returns the site's response configuration. No action runs until it is committed and has
    /// reached this node.
    fn config(&self) -> Option<Arc<ResponseConfig>> {
        // The control log holds only the document's hash. Its text is distributed separately.
        let hash = |log: &ControlLog| Some(log.documents().all().get(RESPONSE_CONFIG)?.hash);
        let hash = self.deps.control_log.read(hash).flatten()?;

        let mut config = lock(&self.config);
        if let Some((cached_hash, config)) = &*config
            && *cached_hash == hash
        {
            return Some(Arc::clone(config));
        }

        let parsed = Arc::new(ResponseConfig::parse(&self.deps.io.config(hash)?).ok()?);
        *config = Some((hash, Arc::clone(&parsed)));
        Some(parsed)
    }

    /// Returns whether an operator has stopped all responses. An unreadable log counts as stopped.
    fn is_halted(&self) -> bool {
        let flag = |log: &ControlLog| log.settings().flags().contains_key(RESPONSES_STOPPED_FLAG);
        self.deps.control_log.read(flag).unwrap_or(true)
    }

    /// Returns the committed runs, and those in this node's spool.
    fn runs(&self) -> BTreeMap<Text, RunRecord> {
        let mut runs = self.committed_runs();
        runs.extend(self.spool.all());
        runs
    }

    fn committed_runs(&self) -> BTreeMap<Text, RunRecord> {
        self.deps.control_log.read(|log| log.runs().all().clone()).unwrap_or_default()
    }
}

impl observability::Reporter for ResponseService {
    fn warnings(&self) -> Vec<String> {
        let unusable_playbooks = lock(&self.detached_warnings).clone();
        let advisories = lock(&self.advisories).clone();
        [
            self.protection_warnings(),
            self.spool.warnings(),
            unusable_playbooks,
            advisories,
            self.integration_warnings(),
        ]
        .concat()
    }

    /// Lists each configured actuator with the result of its last request, if it has had one.
    fn health(&self, out: &mut HealthDetails) {
        let Some(config) = self.config() else { return };
        let contacted = lock(&self.actuators);
        for name in config.site.actuators.keys() {
            out.add_dependency(DependencyKind::Actuator, name, contacted.get(name).cloned().into());
        }
        out.add_calls(DependencyKind::Actuator, &self.actuator_calls);
    }

    fn backlog(&self, out: &mut observability::Backlog) {
        self.add_unfinished(out);
    }
}

impl DocumentOwner for ResponseService {
    fn owns(&self, name: &str) -> bool {
        name == RESPONSE_CONFIG
    }

    /// Validates a new configuration before it is committed.
    fn prepare<'a>(
        self: Arc<Self>,
        _: &'a str,
        text: &'a [u8],
    ) -> BoxFuture<'a, Result<(), DocumentRejection>> {
        Box::pin(async move {
            let config = ResponseConfig::parse(text).map_err(DocumentRejection::invalid)?;
            config.check_queries().map_err(DocumentRejection::invalid)?;
            config.regions.map_or(Ok(()), |regions| self.check_regions(&regions))
        })
    }
}

#[cfg(test)]
testkit::install_content!();
