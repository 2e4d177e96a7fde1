//! The HTTP API: REST routes, log ingest, event streams, authentication and the OpenAPI document.
//!
//! Each resource has a module of handlers with their OpenAPI descriptions. Handlers call the same
//! [`admin`] operations as the CLI. HTML pages are left to `web-console`, which plugs in as a
//! [`Frontend`].
//!
//! Start with [`Api`] and the route table in `routes`. A request passes through `server`
//! (connections), `common` (middleware) and [`guard`] (access control) to its handler.

mod actor_commands;
mod analysis;
mod archive;
mod audit;
mod bundles;
mod collectors;
mod common;
mod compat;
mod cors;
mod dashboard;
mod documents;
mod edges;
mod engagement;
mod events;
mod evidence;
mod exceptions;
mod experiments;
mod explanations;
mod export_route;
mod findings;
mod forecasts;
pub mod guard;
mod health;
mod identity_service;
mod incident_routes;
mod incident_stream;
mod incident_timeline;
mod instrumentation;
mod integrations;
#[doc(hidden)]
pub mod internals;
mod learning;
mod logs;
mod members;
mod metrics;
mod model_switch;
mod node_answers;
mod nodes;
mod notify;
mod oidc;
mod openid;
mod people;
mod precision;
mod preferences;
pub mod pseudonyms;
mod region_scope;
mod report_route;
mod responses;
mod risk_routes;
mod routes;
mod rules;
mod saved_searches;
pub mod second_factor;
mod sessions;
mod shippers;
mod sites;
mod socket;
mod sources;
mod tenant_routing;
mod tenants;
mod trends;
mod upload;

pub use http_server::{assets, body, limits, one_time_codes, openapi, problem};

use crate::oidc::{issuer, tokens};
use ::notify::Notifier;
use actors::mailbox::Meter;
use actors::timings::Latencies;
use audit_log::spool::AuditSpool;
pub use http_server::control::ControlLogHandle;
use http_server::{auth_schemes, cursor, hub, idempotency, passwords, rate_limit, server};
use mcp::ToolAccess;
use node_config::api::ApiConfig;
pub use problem::PROBLEM_MEDIA_TYPE;
pub use tokens::is_oidc_user;

use ::domain::{Text, Timestamp, lock};
use actors::ports::Clock;
use actors::service::Service;
use admin::{ClusterClient, FindingSource, issue_token};
use audit_log::adapters::log_file::AuditFile;
use axum::extract::{DefaultBodyLimit, State};
use axum::{Router, middleware};
use cluster::replication::{ReplicatedFinding, Replication};
use cluster::tcp::PeerListener;
use coordination::control_log::ControlLog;
use coordination::control_log::access::TokenKind;
use coordination::roles::Role;
use experiment_runner::ExperimentRunner;
use guard::Guard;
use host::clock::SystemClock;
use host::{entropy, files, web};
use hub::EventHub;
use idempotency::IdempotencyCache;
use incident_service::IncidentService;
use issuer::Issuer;
use limits::{LINK_TTL_SECS, MAX_FILE_BYTES, REQUEST_BURST, REQUESTS_PER_SECOND};
use observability::FindingTraces;
use observability::{Backlog, Monitor, Reporter};
use passwords::PasswordService;
use problem::Problem;
use rate_limit::{RateLimiter, SignInLimits};
use response_service::FindingChanges;
use routes::api_routes;
use serde_json::Value;
use std::borrow::BorrowMut;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::Duration;
pub use tenant_routing::tenant_path;
pub use tenants::{Queue, QueueTenant, TenantIncident, brand_style};
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_rustls::TlsAcceptor;
use tower_http::CompressionLevel;
use tower_http::compression::CompressionLayer;
pub use upload::Uploads;

/// Delay before retrying to bind an address that is in use.
const BIND_RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// Interval between polls for changes, and so the maximum delay that polling adds to a stream
/// event.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Maximum wait for this node to apply a committed command.
const APPLY_TIMEOUT: Duration = Duration::from_secs(4);

/// An error that prevents the API from starting.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The TLS certificate or key cannot be loaded.
    #[error(transparent)]
    Files(#[from] files::Error),
    /// A route does not declare its required permission.
    #[error("{0}")]
    Route(String),
}

pub const FIRST_ADMIN: &str = "admin";

/// Returns the path of a sign-in link. The secret goes in the fragment, which browsers do not send,
/// so it never appears in a server log.
pub fn sign_in_path(tenant: Option<&str>, secret: &str) -> String {
    format!("{}/sign-in#{secret}", tenant_path(tenant))
}

/// The protocol of the connections that the API accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scheme {
    Http,
    Https,
}

/// The extractor through which handlers get the [`ApiState`].
type SharedState = State<Arc<ApiState>>;

/// The state of one tenant, shared by its request handlers.
///
/// The trait object exists only to save compile time. rustc proves that the state is `Send` and
/// `Sync` about twenty times per handler, and would otherwise walk the types of most of the node's
/// subsystems each time.
pub struct ApiState(Box<dyn BorrowMut<ApiStateFields> + Send + Sync>);

impl Deref for ApiState {
    type Target = ApiStateFields;

    fn deref(&self) -> &ApiStateFields {
        (*self.0).borrow()
    }
}

impl DerefMut for ApiState {
    fn deref_mut(&mut self) -> &mut ApiStateFields {
        (*self.0).borrow_mut()
    }
}

/// The contents of [`ApiState`]. Functions should take that type, which is cheaper to compile.
pub struct ApiStateFields {
    /// The name of the tenant, unless it is the default one.
    pub tenant: Option<Text>,
    /// The APIs of the other tenants. Only the default tenant has any.
    tenants: Mutex<BTreeMap<Text, Arc<Api>>>,
    pub control: ControlLogHandle,
    findings: FindingSource,
    /// Fans out changes to event streams.
    pub hub: EventHub,
    /// Buffers the changes of incidents for event streams.
    incident_hub: EventHub,
    /// The node's local copy of the audit log.
    audit_file: Option<AuditFile>,
    audit_file_problem: Arc<audit::AuditFileHealth>,
    /// Holds a cluster node's audit entries while it has no quorum.
    audit_spool: Option<Arc<AuditSpool>>,
    clock: Arc<dyn Clock>,
    /// The session cookie name. It includes the cluster name because browsers send a host's cookies
    /// to all of its ports.
    cookie: String,
    /// Whether connections use TLS.
    secure: bool,
    rate_limiter: RateLimiter,
    readiness: Mutex<Option<health::ReadinessCheck>>,
    /// Limits the requests without credentials, by client.
    anonymous_requests: RateLimiter,
    sign_in_limits: SignInLimits,
    passwords: PasswordService,
    idempotency: IdempotencyCache,
    /// The ingest state of a cluster node.
    pub uploads: Option<Arc<Uploads>>,
    /// Serializes triage updates on this node.
    triage_lock: tokio::sync::Mutex<()>,
    /// The latest list of incidents.
    known_incidents: http_server::shared_read::SharedRead<Arc<incidents::IncidentList>>,
    rules: admin::rules::RuleCache,
    evidence: evidence::EvidenceCache,
    /// The trusted OIDC issuer, if configured.
    issuer: Option<Arc<Issuer>>,
    /// Chaos experiments; set only if the binary includes the simulator.
    experiments: OnceLock<Arc<ExperimentRunner>>,
    /// The owner of the named consumers; set only on a cluster node.
    notifier: OnceLock<Weak<Notifier>>,
    /// Supplies incidents and the confidence of findings; set only on a cluster node.
    assessor: OnceLock<Weak<IncidentService>>,
    /// Serves edge nodes; set only on a cluster node.
    edges: OnceLock<Arc<uplink::EdgeHub>>,
    /// This node's copy of the findings and their filings, which hold the names that searches
    /// match; set only on a cluster node.
    replica: OnceLock<Weak<Replication>>,
    /// Set only by `detect`, which has no archive.
    log_search: OnceLock<archive::LogSearch>,
    pub response_targets: incidents::targets::ResponseTargets,
    /// The origins that may make cross-origin requests.
    cors_origins: Vec<String>,
    /// The losses, warnings and metrics of the node's subsystems.
    pub monitor: Arc<Monitor>,
    /// The requests in progress and handled.
    requests: Meter,
    request_times: Latencies,
    pub engagement: engagement::Engagement,
}

/// See [`ApiState::erasure_state`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ErasureState {
    ordered: Option<u64>,
    applied: Option<u64>,
}

impl ApiState {
    pub fn new(
        control: ControlLogHandle,
        findings: FindingSource,
        cluster: &str,
        audit_file: Option<AuditFile>,
        scheme: Scheme,
    ) -> Self {
        let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
        let monitor = Arc::<Monitor>::default();
        let audit_file_problem = Arc::default();
        monitor.register_weak::<audit::AuditFileHealth>(&audit_file_problem);
        let audit_spool = audit::open_spool(&control, &findings, audit_file.as_ref());
        if let Some(spool) = &audit_spool {
            monitor.register_weak(spool);
        }

        Self(Box::new(ApiStateFields {
            tenant: control.reader().and_then(|log| log.tenant()),
            tenants: Mutex::default(),
            audit_file_problem,
            audit_spool,
            control,
            findings,
            incident_hub: EventHub::new(entropy::secret()[..12].to_owned(), clock.wall()),
            hub: EventHub::new(entropy::secret()[..12].to_owned(), clock.wall()),
            audit_file,
            cookie: format!("watchfire-{cluster}"),
            secure: scheme == Scheme::Https,
            readiness: Default::default(),
            rate_limiter: RateLimiter::new(Arc::clone(&clock), REQUESTS_PER_SECOND, REQUEST_BURST),
            anonymous_requests: RateLimiter::new(
                Arc::clone(&clock),
                REQUESTS_PER_SECOND,
                REQUEST_BURST,
            ),
            sign_in_limits: SignInLimits::new(&clock),
            clock,
            passwords: PasswordService::default(),
            idempotency: IdempotencyCache::default(),
            uploads: None,
            triage_lock: tokio::sync::Mutex::default(),
            known_incidents: Default::default(),
            rules: Default::default(),
            evidence: Default::default(),
            issuer: None,
            experiments: OnceLock::new(),
            notifier: OnceLock::new(),
            assessor: OnceLock::new(),
            edges: OnceLock::new(),
            replica: OnceLock::new(),
            log_search: OnceLock::new(),
            response_targets: Default::default(),
            cors_origins: Vec::new(),
            monitor,
            requests: Meter::default(),
            request_times: Latencies::default(),
            engagement: Default::default(),
        }))
    }

    pub fn findings(&self) -> &FindingSource {
        &self.findings
    }

    /// Returns the cluster client, or 404 in standalone mode.
    fn cluster(&self) -> Result<&ClusterClient, Problem> {
        let detail = "this endpoint requires a cluster; the server is in standalone mode";
        self.findings.cluster().ok_or_else(|| Problem::not_found(detail))
    }

    pub fn experiments(&self) -> Option<&Arc<ExperimentRunner>> {
        self.experiments.get()
    }

    /// Returns the monotonic time.
    pub fn now(&self) -> Duration {
        self.clock.now()
    }

    /// Returns how many findings erasures of personal data have changed since the start. When this
    /// rises, caches of findings must be dropped.
    pub fn erased(&self) -> u64 {
        self.replica.get().and_then(Weak::upgrade).map_or(0, |replica| replica.erased())
    }

    /// Returns a value that changes when an erasure is ordered, and again when this node has
    /// applied it. What was cached under another value may hold erased data.
    pub fn erasure_state(&self) -> ErasureState {
        let service = self.assessor.get().and_then(Weak::upgrade);
        ErasureState {
            ordered: self.control.read(|log| log.privacy().version()).ok(),
            applied: service.map(|service| service.applied_erasures()),
        }
    }

    pub fn wall(&self) -> Timestamp {
        self.clock.wall()
    }

    pub fn is_secure(&self) -> bool {
        self.secure
    }

    /// Polls the local control log until `query` returns a value, so that a handler can read its
    /// own committed write.
    async fn wait_for_applied<T>(
        &self,
        query: impl Fn(&ControlLog) -> Option<T>,
    ) -> Result<T, Problem> {
        let deadline = self.clock.now() + APPLY_TIMEOUT;
        while self.clock.now() < deadline {
            if let Some(found) = self.control.read(&query)? {
                return Ok(found);
            }
            sleep(Duration::from_millis(5)).await;
        }
        let detail = "this node is behind the rest of the cluster; retry on another node";
        Err(Problem::unavailable(detail))
    }
}

/// Pages for browsers that share the API's server and access control.
pub trait Frontend: Send + Sync {
    /// Returns the permissions of the pages, for the guard.
    fn permissions(&self) -> guard::RouteRequirements;

    /// Returns the pages and the fallback for unknown paths. Forms become requests to `api`.
    fn routes(self: Arc<Self>, guard: Arc<Guard>, api: Router, openapi: &Value) -> Router;

    fn findings_changed(&self, findings: &[ReplicatedFinding]);
}

/// A node's API server. It outlives the incarnations of its actor.
pub struct Api {
    state: Arc<ApiState>,
    frontend: Option<Arc<dyn Frontend>>,
    settings: ApiConfig,
    /// Built on first use, because the API of an idle tenant should cost nothing.
    app: OnceLock<Result<Router, String>>,
    /// The configured listen address, or `None` if the API is disabled.
    listen_address: Option<SocketAddr>,
    /// The bound address, once listening.
    bound: watch::Sender<Option<SocketAddr>>,
    /// The reason why the last attempt to listen failed.
    bind_error: Mutex<Option<String>>,
    shutdown_requested: watch::Sender<bool>,
    shutdown_complete: watch::Sender<bool>,
}

impl Api {
    /// Creates the API, which starts listening once its [service](Self::service) runs.
    pub fn new(
        mut state: ApiState,
        settings: ApiConfig,
        listen_address: Option<SocketAddr>,
    ) -> Self {
        state.cors_origins.clone_from(&settings.cors_origins);
        if state.issuer.is_none()
            && let Some(config) = settings.openid.clone()
        {
            let issuer = Issuer::new(config, state.clock.clone());
            state.monitor.register_weak(&issuer);
            state.issuer = Some(issuer);
        }

        Self {
            state: Arc::new(state),
            frontend: None,
            settings,
            app: OnceLock::new(),
            listen_address,
            bound: watch::Sender::default(),
            bind_error: Mutex::default(),
            shutdown_requested: watch::Sender::default(),
            shutdown_complete: watch::Sender::default(),
        }
    }

    /// Creates the API of another tenant, which shares only the OIDC issuer with this one.
    pub fn for_tenant(&self, mut state: ApiState, settings: &ApiConfig) -> Self {
        state.issuer.clone_from(&self.state.issuer);
        Self::new(state, settings.clone(), None)
    }

    /// Serves a tenant's API on this one's listener.
    pub fn add_tenant(&self, name: Text, api: Arc<Self>) {
        lock(&self.state.tenants).insert(name, api);
    }

    pub fn remove_tenant(&self, name: &str) {
        lock(&self.state.tenants).remove(name);
    }

    /// Also serves the frontend that `create` returns.
    pub fn with_frontend<F: Frontend + 'static>(
        self,
        create: impl FnOnce(Arc<ApiState>) -> F,
    ) -> Self {
        Self { frontend: Some(Arc::new(create(Arc::clone(&self.state)))), ..self }
    }

    /// Enables chaos experiments. Call this once, before the API starts listening.
    pub fn enable_experiments(&self, experiments: ExperimentRunner) {
        let _ = self.state.experiments.set(Arc::new(experiments));
    }

    /// Enables named consumers: WebSocket clients that fetch the findings of a notification
    /// channel, and so receive each at least once.
    pub fn enable_consumers(&self, notifier: &Arc<Notifier>) {
        let _ = self.state.notifier.set(Arc::downgrade(notifier));
    }

    /// Lets exports and analysis results state the estimated confidence of findings.
    pub fn enable_confidence(&self, incidents: &Arc<IncidentService>) {
        let _ = self.state.assessor.set(Arc::downgrade(incidents));
    }

    pub fn enable_edge_nodes(&self, hub: uplink::EdgeHub) {
        self.state.monitor.register_weak(self.state.edges.get_or_init(|| Arc::new(hub)));
    }

    /// Creates a standalone API over the findings and the logs of a single run.
    pub fn standalone(
        findings: FindingSource,
        logs: archive::LogSearch,
        address: SocketAddr,
    ) -> Self {
        let control = ControlLogHandle::Standalone(Box::default());
        // `run` stands in for the cluster's name. There is no audit file.
        let state = ApiState::new(control, findings, "run", None, Scheme::Http);
        let _ = state.log_search.set(logs);
        Self::new(state, ApiConfig::default(), Some(address))
    }

    /// Serves requests until [`Self::shutdown`] is called.
    ///
    /// # Errors
    /// Returns an error if the TLS files cannot be loaded or a route declares no permission.
    pub async fn run(&self) -> Result<(), Error> {
        match self.listen_address {
            Some(address) => self.listen(address).await,
            // A tenant is served by the default tenant's listener, but has its own streams and
            // audit file to update.
            None if self.state.tenant.is_some() => {
                self.poll_changes().await;
                Ok(())
            }
            None => Ok(()),
        }
    }

    /// Waits until the API is listening and returns its base URL, or `None` if it is disabled.
    pub async fn address(&self) -> Option<String> {
        self.listen_address?;
        let mut bound = self.bound.subscribe();
        let address = (*bound.wait_for(Option::is_some).await.ok()?)?;
        let scheme = if self.settings.certificate.is_some() { "https" } else { "http" };
        Some(format!("{scheme}://{address}"))
    }

    /// Forwards changes of replicated findings to event streams, the console, traces and `changed`.
    pub fn follow_findings(
        &self,
        findings: &Arc<Replication>,
        traces: Arc<FindingTraces>,
        changed: FindingChanges,
    ) {
        let state = Arc::clone(&self.state);
        let frontend = self.frontend.clone();
        let _ = state.replica.set(Arc::downgrade(findings));

        findings.set_listener(Box::new(move |records| {
            traces.on_published(&records);
            if changed.receiver_count() > 0 {
                // The last receiver may have just been dropped.
                let _ = changed.send(Arc::new(records.clone()));
            }
            if let Some(frontend) = &frontend {
                frontend.findings_changed(&records);
            }
            state.hub.publish_findings(records, state.clock.now());
        }));
    }

    /// Returns whether no user has signed in yet.
    pub fn has_no_users(&self) -> bool {
        let is_new = |log: &ControlLog| log.access().users().is_empty();
        self.state.control.read(is_new).unwrap_or_default()
    }

    /// Creates a sign-in link for the first administrator and returns its path. Returns `None` once
    /// any user has signed in.
    pub async fn create_bootstrap_link(&self) -> Option<String> {
        if !self.has_no_users() {
            return None;
        }
        let token =
            issue_token(TokenKind::Link, FIRST_ADMIN, Role::Admin, FIRST_ADMIN, LINK_TTL_SECS);
        self.state.control.propose(token.command).await.ok()?;
        Some(sign_in_path(None, &token.secret))
    }

    /// Stops accepting connections and waits briefly for in-flight requests.
    pub async fn shutdown(&self) {
        let is_listening = self.bound.borrow().is_some();
        self.state.hub.close();
        for tenant in lock(&self.state.tenants).values() {
            tenant.state.hub.close();
        }
        self.shutdown_requested.send_replace(true);

        if is_listening {
            let mut ended = self.shutdown_complete.subscribe();
            // `self` holds the sender, so the channel cannot close first.
            let _ = tokio::time::timeout(limits::SHUTDOWN_TIMEOUT, ended.wait_for(|ended| *ended))
                .await;
        }
    }

    /// Returns a service that serves requests for the lifetime of the node.
    pub fn service(self: &Arc<Self>) -> Service {
        let api = Arc::clone(self);
        Service::new("api", move |child| {
            instrumentation::observe(&api.state, child);
            let api = Arc::clone(&api);
            Box::pin(async move {
                // Audit entries that waited for a quorum are committed even if the API is disabled
                // or has shut down. That never ends, so the join returns only an error.
                let Err(error) = tokio::try_join!(api.run(), api.state.commit_spooled_audit());
                tracing::warn!(%error, "failed to start the API");
                Err(error.into())
            })
        })
    }

    /// Binds the listener, retrying until it succeeds. Only the first failure is logged.
    async fn bind(&self, address: SocketAddr) -> PeerListener {
        // A restarted actor binds the same address as its previous incarnation.
        let listen_address = self.bound.borrow().unwrap_or(address);
        let listener = loop {
            let error = match PeerListener::bind(&listen_address.to_string()).await {
                Ok(listener) => break listener,
                Err(error) => error,
            };
            let is_first_failure = lock(&self.bind_error).replace(error.to_string()).is_none();
            if is_first_failure {
                tracing::warn!(
                    address = %listen_address, %error,
                    "failed to bind the API address; retrying (see `listen` under [api])"
                );
            }
            sleep(BIND_RETRY_INTERVAL).await;
        };

        *lock(&self.bind_error) = None;
        self.bound.send_replace(listener.address().ok());
        listener
    }

    async fn listen(&self, address: SocketAddr) -> Result<(), Error> {
        let app = self.router().map_err(Error::Route)?;
        let tls = match (&self.settings.certificate, &self.settings.key) {
            (Some(certificate), Some(key)) => {
                // Shippers on Windows Server 2019 and earlier have only TLS 1.2.
                Some(web::server_config(certificate, key, None, rustls::ALL_VERSIONS)?)
            }
            _ => None,
        };
        let listener = self.bind(address).await;

        let tls = tls.map(|tls| TlsAcceptor::from(Arc::new(tls)));
        let losses = self.state.monitor.losses();
        // The configuration was validated, and trusting nobody is the safe fallback.
        let proxies = self.settings.proxy_networks().unwrap_or_default().into();
        tokio::select! {
            () = server::serve(
                listener, proxies, tls, app, self.shutdown_requested.subscribe(), losses
            ) => {}
            () = self.poll_changes() => {}
        }

        self.shutdown_complete.send_replace(true);
        Ok(())
    }

    /// Feeds the streams. Grouping findings into incidents can be slow, so it has its own loop.
    async fn poll_changes(&self) {
        tokio::join!(self.poll_findings_and_audit(), self.state.publish_incidents());
    }

    /// Periodically flushes stream events and appends to the local audit file.
    async fn poll_findings_and_audit(&self) {
        // The filings that were loaded from disk are not changes.
        if let Some(replica) = self.state.replica.get().and_then(Weak::upgrade) {
            replica.filings().take_changed();
        }

        let last = self.state.audit_file.as_ref().map_or(Ok(0), AuditFile::last_number);
        let mut last_audit_number = last.unwrap_or_else(|error| {
            let problem = format!("{error}; repair the audit file and restart the node");
            self.state.audit_file_problem.set(Some(problem));
            // No entry has a higher number, so nothing is appended to the damaged file.
            u64::MAX
        });

        let mut erased = 0;
        let mut applied_erasures = 0;
        loop {
            let ApiStateFields { hub, clock, control, .. } = &**self.state;
            // Buffered stream events may still hold the personal data that was erased.
            if erased < self.state.erased() {
                erased = self.state.erased();
                hub.clear();
            }
            let applied = self.state.erasure_state().applied.unwrap_or_default();
            if std::mem::replace(&mut applied_erasures, applied) != applied {
                self.state.idempotency.forget_responses();
            }
            self.publish_refiled();
            hub.tick(clock.now(), clock.wall(), control.staleness());
            self.state.sync_audit_log(&mut last_audit_number);
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Offers the findings whose filings have changed to the streams with a search.
    fn publish_refiled(&self) {
        let Some(replica) = self.state.replica.get().and_then(Weak::upgrade) else { return };
        let changed = replica.filings().take_changed();
        let findings = changed.into_iter().filter_map(|id| Some((id, replica.get(id)?)));
        self.state.hub.publish_refiled(findings.collect());
    }

    /// Returns the router of this tenant.
    fn app(&self) -> Result<Router, String> {
        self.app.get_or_init(|| self.build_app()).clone()
    }

    fn build_app(&self) -> Result<Router, String> {
        let in_cluster = self.state.findings.cluster().is_some();
        let has_experiments = self.state.experiments().is_some();
        let (mut routes, openapi) = api_routes(in_cluster, has_experiments).split_for_parts();
        let spec = openapi::openapi_document(&openapi).map_err(|error| error.to_string())?;

        let state = Arc::clone(&self.state);
        let mut requirements = guard::route_requirements(&openapi)?;
        requirements.extend(self.frontend.iter().flat_map(|frontend| frontend.permissions()));
        if in_cluster {
            routes = routes.merge(shippers::aliases(&mut requirements));
        }
        // MCP tools call the guarded routes, which check any further permission.
        let read = guard::Requirement::Permission(coordination::roles::Permission::Read);
        requirements.insert((mcp::PATH.to_owned(), "POST"), read);
        let guard = Arc::new(Guard { requirements, state });

        let admit = middleware::from_fn_with_state(Arc::clone(&guard), guard::authorize);
        let routes = routes.route_layer(admit.clone()).with_state(Arc::clone(&self.state));
        let access =
            if self.settings.mcp_writes { ToolAccess::ReadWrite } else { ToolAccess::ReadOnly };
        let assistant = mcp::router(routes.clone(), access).route_layer(admit);
        let pages =
            self.frontend.clone().map(|frontend| frontend.routes(guard, routes.clone(), &spec));

        let losses = self.state.monitor.losses().clone();
        let app = routes
            .merge(assistant)
            .merge(tenants::brand_routes().with_state(Arc::clone(&self.state)))
            .merge(pages.unwrap_or_else(|| Router::new().fallback(common::not_found)))
            .layer(DefaultBodyLimit::max(MAX_FILE_BYTES))
            .layer(middleware::from_fn_with_state(Arc::clone(&self.state), shippers::adapt))
            .layer(middleware::from_fn_with_state(losses, common::wrap_request))
            .layer(middleware::from_fn_with_state(Arc::clone(&self.state), instrumentation::record))
            .layer(CompressionLayer::new().quality(CompressionLevel::Fastest));
        Ok(cors::apply(app, &self.state.cors_origins))
    }
}

impl Reporter for Api {
    fn warnings(&self) -> Vec<String> {
        self.state.exception_warning().into_iter().chain(self.state.search_warning()).collect()
    }

    fn backlog(&self, out: &mut Backlog) {
        let Some(address) = self.listen_address else { return };
        if let Some(error) = &*lock(&self.bind_error) {
            out.starting.push(format!("the API cannot listen on {address}: {error}"));
        } else if self.bound.borrow().is_none() {
            out.starting.push("the API is starting".into());
        }
    }
}
