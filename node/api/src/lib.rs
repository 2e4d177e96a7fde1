//! The HTTP API: what the command line can do, for people with browsers and for programs.
//!
//! A handler is a function with its description for OpenAPI in the file of its resource, and calls
//! the [operations](admin) that commands call, too. What holds for all requests stands
//! in `around`, connections are in `serving`.

mod acting;
pub mod adapters;
mod agreement;
mod around;
mod audit;
pub mod body;
mod bundles;
pub mod chaos;
mod cursor;
mod dashboard;
mod documents;
mod events;
mod exceptions;
mod experiments;
mod findings;
mod folding;
pub mod guard;
mod health;
mod hub;
mod issuer;
mod learning;
pub mod limits;
mod logs;
mod members;
mod metrics;
mod nodes;
mod notify;
pub mod openapi;
mod openid;
mod passwords;
mod people;
pub mod problem;
mod rates;
mod reach;
mod reasons;
mod repeats;
mod responses;
mod serving;
mod sessions;
mod shippers;
mod signatures;
mod socket;
mod threat;
mod tokens;
mod trends;
mod upload;

use admin::api_config::Settings;
pub use agreement::Agreement;
pub use problem::PROBLEM;
pub use tokens::is_marked;

use crate::adapters::audit::AuditFile;
use crate::adapters::experiments::Experiments;
use ::threat::Timestamp;
use actors::ports::Clock;
use actors::service::Service;
use admin::{Findings, pass};
use axum::extract::DefaultBodyLimit;
use axum::http::StatusCode;
use axum::{Router, middleware};
use cluster::replication::{Record, Replication};
use cluster::tcp::Door;
use datapath::traces::Traces;
use guard::Guard;
use host::clock::SystemClock;
use host::{entropy, files, web};
use hub::Hub;
use issuer::Issuer;
use limits::{BURST, FILE_BYTES, GUESSES, GUESSES_PER_SECOND, LINK_SECS, PER_SECOND};
use monitor::Monitor;
use passwords::Passwords;
use problem::Problem;
use rates::Rates;
use regions::control_log::ControlLog;
use regions::control_log::access::Kind;
use regions::roles::Role;
use repeats::Repeats;
use respond::Changed;
use rustls::version::TLS13;
use serde_json::Value;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_rustls::TlsAcceptor;
use tower_http::CompressionLevel;
use tower_http::compression::CompressionLayer;
pub use upload::Uploads;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

/// Delay before retrying to bind an address that is in use.
const AGAIN: Duration = Duration::from_secs(5);

/// Interval between polls for changes, and so the maximum delay that polling adds to a stream
/// event.
const LOOK_EVERY: Duration = Duration::from_millis(250);

/// Maximum wait for this node to apply a committed command.
const HEARD_WITHIN: Duration = Duration::from_secs(4);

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

/// The name of the first administrator.
pub const FIRST: &str = "admin";

/// Returns the path of a sign-in link. The secret goes in the fragment, which browsers do not send,
/// so it never appears in a server log.
pub fn sign_in_path(secret: &str) -> String {
    format!("/sign-in#{secret}")
}

/// State shared by all request handlers.
pub struct Shared {
    pub agreement: Agreement,
    findings: Findings,
    /// Fans out changes to event streams.
    pub hub: Hub,
    /// The node's local copy of the audit log.
    kept_audit: Option<AuditFile>,
    audit_file_problem: Arc<audit::FileProblem>,
    clock: Arc<dyn Clock>,
    /// The session cookie name. It includes the cluster name because browsers send a host's cookies
    /// to all of its ports.
    cookie: String,
    /// Whether connections use TLS.
    secure: bool,
    rates: Rates,
    /// Per-user rate limit on password attempts.
    guesses: Rates,
    passwords: Passwords,
    repeats: Repeats,
    /// The ingest state of a cluster node.
    pub uploads: Option<Arc<Uploads>>,
    /// Serializes triage updates on this node.
    triage: tokio::sync::Mutex<()>,
    /// The trusted OIDC issuer, if configured.
    issuer: Option<Arc<Issuer>>,
    /// Chaos experiments; set only if the binary includes the simulator.
    experiments: OnceLock<Arc<Experiments>>,
    /// The losses, warnings and metrics of the node's subsystems.
    pub monitor: Arc<Monitor>,
}

impl Shared {
    /// Creates the API state for the cluster named `cluster`.
    pub fn new(
        agreement: Agreement,
        findings: Findings,
        cluster: &str,
        kept_audit: Option<AuditFile>,
        secure: bool,
    ) -> Self {
        let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
        let (monitor, audit_file_problem) = (Arc::<Monitor>::default(), Arc::default());
        monitor.register_weak::<audit::FileProblem>(&audit_file_problem);
        Self {
            audit_file_problem,
            agreement,
            findings,
            hub: Hub::new(entropy::secret()[..12].to_owned(), clock.wall()),
            kept_audit,
            cookie: format!("watchfire-{cluster}"),
            secure,
            rates: Rates::new(Arc::clone(&clock), PER_SECOND, BURST),
            guesses: Rates::new(Arc::clone(&clock), GUESSES_PER_SECOND, GUESSES),
            clock,
            passwords: Passwords::default(),
            repeats: Repeats::default(),
            uploads: None,
            triage: tokio::sync::Mutex::default(),
            issuer: None,
            experiments: OnceLock::new(),
            monitor,
        }
    }

    pub fn experiments(&self) -> Option<&Arc<Experiments>> {
        self.experiments.get()
    }

    /// Polls the local control log until `query` returns a value, so that a handler can read its
    /// own committed write.
    async fn soon<T>(&self, look: impl Fn(&ControlLog) -> Option<T>) -> Result<T, Problem> {
        let until = self.clock.now() + HEARD_WITHIN;
        while self.clock.now() < until {
            if let Some(found) = self.agreement.read(&look)? {
                return Ok(found);
            }
            sleep(Duration::from_millis(5)).await;
        }
        let detail = "this node does not hear of what the others agree on: ask another";
        Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail))
    }
}

/// Pages for browsers that share the API's server and access control.
pub trait Frontend: Send + Sync {
    /// Returns the permissions of the pages, for the guard.
    fn permissions(&self) -> guard::Needs;

    /// Returns the pages. Forms are submitted as requests to `api`.
    fn routes(self: Arc<Self>, guard: Arc<Guard>, api: Router, openapi: &Value) -> Router;

    fn findings_changed(&self, findings: &[Record]);
}

/// A node's API server. It outlives the incarnations of its actor.
pub struct Api {
    shared: Arc<Shared>,
    frontend: Option<Arc<dyn Frontend>>,
    settings: Settings,
    /// The configured listen address, or `None` if the API is disabled.
    wanted: Option<SocketAddr>,
    /// The bound address, once listening.
    bound: watch::Sender<Option<SocketAddr>>,
    ends: watch::Sender<bool>,
    ended: watch::Sender<bool>,
}

impl Api {
    /// Creates the API, which starts listening once its [service](Self::service) runs.
    pub fn new(mut shared: Shared, settings: Settings, wanted: Option<SocketAddr>) -> Self {
        let issuer = settings.openid.clone();
        shared.issuer = issuer.map(|issuer| Issuer::new(issuer, Arc::clone(&shared.clock)));
        let (bound, ends, ended) = (watch::Sender::new(None), watch::Sender::new(false), false);
        let ended = watch::Sender::new(ended);
        Self { shared: Arc::new(shared), frontend: None, settings, wanted, bound, ends, ended }
    }

    /// Also serves the frontend that `create` returns.
    pub fn with_frontend<F: Frontend + 'static>(
        self,
        create: impl FnOnce(Arc<Shared>) -> F,
    ) -> Self {
        Self { frontend: Some(Arc::new(create(Arc::clone(&self.shared)))), ..self }
    }

    /// Enables chaos experiments. Call this before the API starts listening.
    pub fn simulate(&self, experiments: Experiments) {
        // Only the first call has an effect.
        let _given = self.shared.experiments.set(Arc::new(experiments));
    }

    /// Creates a standalone API over the findings of a single run.
    pub fn alone(findings: Findings, address: SocketAddr) -> Self {
        let shared = Shared::new(Agreement::Alone(Box::default()), findings, "run", None, false);
        Self::new(shared, Settings::default(), Some(address))
    }

    /// Serves requests until [`Self::shutdown`] is called.
    ///
    /// # Errors
    /// Returns an error if the TLS files cannot be loaded or a route declares no permission.
    pub async fn run(&self) -> Result<(), Error> {
        match self.wanted {
            Some(address) => self.listen(address).await,
            None => Ok(()),
        }
    }

    /// Waits until the API is listening and returns its base URL, or `None` if it is disabled.
    pub async fn address(&self) -> Option<String> {
        self.wanted?;
        let mut bound = self.bound.subscribe();
        let address = (*bound.wait_for(Option::is_some).await.ok()?)?;
        let scheme = if self.settings.certificate.is_some() { "https" } else { "http" };
        Some(format!("{scheme}://{address}"))
    }

    /// Forwards changes of replicated findings to event streams, the console, traces and `changed`.
    pub fn follow_findings(&self, threats: &Replication, traces: Traces, changed: Changed) {
        let (shared, frontend) = (Arc::clone(&self.shared), self.frontend.clone());
        threats.follow(Box::new(move |records| {
            traces.told(&records);
            if changed.receiver_count() > 0 {
                // The last receiver may have just been dropped.
                let _ = changed.send(Arc::new(records.clone()));
            }
            frontend.iter().for_each(|frontend| frontend.findings_changed(&records));
            shared.hub.changed(records, shared.clock.now());
        }));
    }

    /// Returns whether no user has signed in yet.
    pub fn is_new(&self) -> bool {
        let is_new = |log: &ControlLog| log.access().people().is_empty();
        self.shared.agreement.read(is_new).unwrap_or_default()
    }

    /// Creates a sign-in link for the first administrator and returns its path. Returns `None` once
    /// any user has signed in.
    pub async fn first_link(&self) -> Option<String> {
        if !self.is_new() {
            return None;
        }
        let made = pass(Kind::Link, FIRST, Role::Admin, FIRST, LINK_SECS);
        self.shared.agreement.propose(made.command).await.ok()?;
        Some(sign_in_path(&made.secret))
    }

    /// Stops accepting connections and waits briefly for in-flight requests.
    pub async fn end(&self) {
        let listens = self.bound.borrow().is_some();
        self.shared.hub.end();
        self.ends.send_replace(true);
        if listens {
            let mut ended = self.ended.subscribe();
            // `self` holds the sender, so the channel cannot close first.
            let _ = tokio::time::timeout(limits::END_TIME, ended.wait_for(|ended| *ended)).await;
        }
    }

    /// Returns a service that serves requests for the lifetime of the node.
    pub fn service(self: &Arc<Self>) -> Service {
        let api = Arc::clone(self);
        Service::new("api", move |_| {
            let api = Arc::clone(&api);
            Box::pin(async move {
                if let Err(error) = api.run().await {
                    tracing::warn!("no API: {error}");
                    return Err(error.into());
                }
                // The API is disabled or has shut down.
                std::future::pending().await
            })
        })
    }

    async fn listen(&self, address: SocketAddr) -> Result<(), Error> {
        let app = self.app().map_err(Error::Route)?;
        let tls = match (&self.settings.certificate, &self.settings.key) {
            (Some(certificate), Some(key)) => Some(web::server(certificate, key, None, &[&TLS13])?),
            _ => None,
        };
        // A restarted actor binds the same address as its previous incarnation.
        let wanted = self.bound.borrow().unwrap_or(address);
        let mut told = false;
        let door = loop {
            match Door::bind(&wanted.to_string()).await {
                Ok(door) => break door,
                Err(error) if !told => {
                    told = true;
                    tracing::warn!(
                        "no API yet: {wanted}: {error}; `listen` under [api] names another place"
                    );
                }
                Err(_) => {}
            }
            sleep(AGAIN).await;
        };
        self.bound.send_replace(door.address().ok());
        let tls = tls.map(|tls| TlsAcceptor::from(Arc::new(tls)));
        let losses = self.shared.monitor.losses();
        tokio::select! {
            () = serving::serve(Box::new(door), tls, app, self.ends.subscribe(), losses) => {}
            () = self.follow() => {}
        }
        self.ended.send_replace(true);
        Ok(())
    }

    /// Periodically flushes stream events and appends to the local audit file.
    async fn follow(&self) {
        let last = self.shared.kept_audit.as_ref().map_or(Ok(0), AuditFile::last);
        let mut known = last.unwrap_or_else(|error| {
            self.shared
                .audit_file_problem
                .set(Some(format!("{error}; repair it and restart the node")));
            u64::MAX
        });
        loop {
            let Shared { hub, clock, agreement, .. } = &*self.shared;
            hub.tick(clock.now(), clock.wall(), agreement.staleness());
            self.shared.follow_audit(&mut known);
            sleep(LOOK_EVERY).await;
        }
    }

    fn app(&self) -> Result<Router, String> {
        let in_cluster = self.shared.findings.cluster().is_some();
        let simulates = self.shared.experiments().is_some();
        let (routes, described) = described(in_cluster, simulates).split_for_parts();
        let all = openapi::describe(&described).map_err(|error| error.to_string())?;
        let shared = Arc::clone(&self.shared);
        let mut needs = guard::needs(&described)?;
        needs.extend(self.frontend.iter().flat_map(|frontend| frontend.permissions()));
        let guard = Arc::new(Guard { needs, shared });
        let admit = middleware::from_fn_with_state(Arc::clone(&guard), guard::admit);
        let routes = routes.route_layer(admit).with_state(Arc::clone(&self.shared));
        let pages = self.frontend.clone().map(|it| it.routes(guard, routes.clone(), &all));
        let losses = self.shared.monitor.losses().clone();
        Ok(routes
            .merge(pages.unwrap_or_default())
            .fallback(around::nothing)
            .layer(DefaultBodyLimit::max(FILE_BYTES))
            .layer(middleware::from_fn_with_state(losses, around::answer))
            .layer(CompressionLayer::new().quality(CompressionLevel::Fastest)))
    }
}

/// Returns all routes with their OpenAPI descriptions. Cluster and experiment routes are included
/// only where available.
fn described(in_cluster: bool, simulates: bool) -> OpenApiRouter<Arc<Shared>> {
    let routes = OpenApiRouter::new()
        .routes(routes!(health::health))
        .routes(routes!(sessions::sign_in))
        .routes(routes!(openid::begin))
        .routes(routes!(sessions::sign_out))
        .routes(routes!(sessions::who))
        .routes(routes!(sessions::set_password))
        .routes(routes!(people::people))
        .routes(routes!(people::change_person, people::remove_person))
        .routes(routes!(people::invite))
        .routes(routes!(people::keys, people::make_key))
        .routes(routes!(people::revoke_key))
        .routes(routes!(audit::audit))
        .routes(routes!(findings::findings))
        .routes(routes!(findings::finding, findings::triage))
        .routes(routes!(findings::triage_many))
        .routes(routes!(findings::explanation))
        .routes(routes!(findings::incidents))
        .routes(routes!(exceptions::exceptions, exceptions::except))
        .routes(routes!(exceptions::unexcept))
        .routes(routes!(threat::export))
        .routes(routes!(trends::trends))
        .routes(routes!(dashboard::metrics))
        .routes(routes!(reasons::explain))
        .routes(routes!(threat::bulk))
        .routes(routes!(events::events))
        .routes(routes!(socket::socket));
    if !in_cluster {
        return routes;
    }
    let routes = if simulates { routes.merge(simulated()) } else { routes };
    routes
        .routes(routes!(metrics::read_metrics))
        .routes(routes!(logs::send))
        .routes(routes!(shippers::collect))
        .routes(routes!(shippers::collect_too))
        .routes(routes!(shippers::collect_lines))
        .routes(routes!(shippers::collects))
        .routes(routes!(shippers::take_documents))
        .routes(routes!(shippers::take_documents_of))
        .routes(routes!(shippers::takes))
        .routes(routes!(logs::detect))
        .routes(routes!(logs::behaviour))
        .routes(routes!(logs::network))
        .routes(routes!(trends::predictions))
        .routes(routes!(members::members))
        .routes(routes!(members::remove))
        .routes(routes!(members::vote))
        .routes(routes!(members::barred))
        .routes(routes!(members::bar, members::unbar))
        .routes(routes!(members::flags))
        .routes(routes!(members::set_flag, members::clear_flag))
        .routes(routes!(nodes::regions))
        .routes(routes!(nodes::order, nodes::end_order))
        .routes(routes!(nodes::own))
        .routes(routes!(bundles::bundles, bundles::register))
        .routes(routes!(bundles::retire))
        .routes(routes!(bundles::step))
        .routes(routes!(bundles::playbooks, bundles::publish))
        .routes(routes!(bundles::activate))
        .routes(routes!(documents::documents))
        .routes(routes!(documents::document, documents::put_document, documents::remove_document))
        .routes(routes!(notify::targets))
        .routes(routes!(notify::put_target, notify::remove_target))
        .routes(routes!(notify::test_target))
        .routes(routes!(notify::messages))
        .routes(routes!(nodes::actors))
        .routes(routes!(acting::act))
        .routes(routes!(nodes::forecasts))
        .merge(responses())
}

fn responses() -> OpenApiRouter<Arc<Shared>> {
    OpenApiRouter::new()
        .routes(routes!(learning::model_status, learning::post_model_status))
        .routes(routes!(learning::feature_importance))
        .routes(routes!(learning::drift_detection))
        .routes(routes!(learning::retraining))
        .routes(routes!(learning::steer_learning))
        .routes(routes!(learning::custom_scoring))
        .routes(routes!(responses::runs, responses::begin_run))
        .routes(routes!(responses::proposals))
        .routes(routes!(responses::plan))
        .routes(routes!(responses::replay_playbook))
        .routes(routes!(responses::stop_all))
        .routes(routes!(responses::run))
        .routes(routes!(responses::answer))
        .routes(routes!(responses::undo))
}

fn simulated() -> OpenApiRouter<Arc<Shared>> {
    OpenApiRouter::new()
        .routes(routes!(experiments::experiments))
        .routes(routes!(experiments::run_experiment))
        .routes(routes!(experiments::stop_experiment))
        .routes(routes!(experiments::replay_experiment))
        .routes(routes!(experiments::experiment_report))
}

/// Accessors for console pages.
impl Shared {
    pub const fn findings(&self) -> &Findings {
        &self.findings
    }

    /// Returns the monotonic time.
    pub fn now(&self) -> Duration {
        self.clock.now()
    }

    /// Returns the wall-clock time.
    pub fn wall(&self) -> Timestamp {
        self.clock.wall()
    }

    /// Returns whether connections use TLS.
    pub const fn is_secure(&self) -> bool {
        self.secure
    }
}

#[cfg(test)]
mod tests;
