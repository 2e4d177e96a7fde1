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

/// Pause before an address is tried again that another program has.
const AGAIN: Duration = Duration::from_secs(5);

/// How often it is looked for what changed: an event comes so much later at most.
const LOOK_EVERY: Duration = Duration::from_millis(250);

/// Time for this node to hear of what was agreed on.
const HEARD_WITHIN: Duration = Duration::from_secs(4);

/// Why there is no API.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Its certificate or key.
    #[error(transparent)]
    Files(#[from] files::Error),
    /// A route does not say who may use it.
    #[error("{0}")]
    Route(String),
}

/// The name of the first administrator.
pub const FIRST: &str = "admin";

/// Where a link leads. Browsers do not send what follows `#`: it is in no log of a server.
pub fn sign_in_path(secret: &str) -> String {
    format!("/sign-in#{secret}")
}

/// What handlers work with.
pub struct Shared {
    /// What is agreed on.
    pub agreement: Agreement,
    /// What was found, and who has it.
    findings: Findings,
    /// What changes.
    pub hub: Hub,
    /// Where the audit log is kept.
    kept_audit: Option<AuditFile>,
    audit_file_problem: Arc<audit::FileProblem>,
    clock: Arc<dyn Clock>,
    /// The name of the cookie: browsers send those of one machine to all of its ports.
    cookie: String,
    /// Whether all goes through TLS.
    secure: bool,
    rates: Rates,
    /// Guesses of passwords, by person.
    guesses: Rates,
    passwords: Passwords,
    repeats: Repeats,
    /// The ingest state of a cluster node.
    pub uploads: Option<Arc<Uploads>>,
    /// Whoever changes a finding.
    triage: tokio::sync::Mutex<()>,
    /// Whose tokens count.
    issuer: Option<Arc<Issuer>>,
    /// Chaos experiments, where the program has what simulates.
    experiments: OnceLock<Arc<Experiments>>,
    /// The losses, warnings and metrics of the node's subsystems.
    pub monitor: Arc<Monitor>,
}

impl Shared {
    /// What the API of a cluster of this name works with.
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

    /// Chaos experiments, if there are some here.
    pub fn experiments(&self) -> Option<&Arc<Experiments>> {
        self.experiments.get()
    }

    /// What was just agreed on, once this node knows it.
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

/// The API of a node, which outlives the incarnations of its actor.
pub struct Api {
    shared: Arc<Shared>,
    frontend: Option<Arc<dyn Frontend>>,
    settings: Settings,
    /// Where to listen; nowhere if it is off.
    wanted: Option<SocketAddr>,
    /// Where it listens.
    bound: watch::Sender<Option<SocketAddr>>,
    ends: watch::Sender<bool>,
    ended: watch::Sender<bool>,
}

impl Api {
    /// The API of a node, which listens once its [service](Self::service) runs.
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

    /// Has it run chaos experiments, too; before it listens.
    pub fn simulate(&self, experiments: Experiments) {
        // They are given once.
        let _given = self.shared.experiments.set(Arc::new(experiments));
    }

    /// The API on the findings of one run, for which nobody else is asked.
    pub fn alone(findings: Findings, address: SocketAddr) -> Self {
        let shared = Shared::new(Agreement::Alone(Box::default()), findings, "run", None, false);
        Self::new(shared, Settings::default(), Some(address))
    }

    /// Answers until [`Self::end`].
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn run(&self) -> Result<(), Error> {
        match self.wanted {
            Some(address) => self.listen(address).await,
            None => Ok(()),
        }
    }

    /// Where it listens, once it does; nothing if it is off.
    pub async fn address(&self) -> Option<String> {
        self.wanted?;
        let mut bound = self.bound.subscribe();
        let address = (*bound.wait_for(Option::is_some).await.ok()?)?;
        let scheme = if self.settings.certificate.is_some() { "https" } else { "http" };
        Some(format!("{scheme}://{address}"))
    }

    /// Tells streams of the threats that all nodes share.
    pub fn follow_findings(&self, threats: &Replication, traces: Traces, changed: Changed) {
        let (shared, frontend) = (Arc::clone(&self.shared), self.frontend.clone());
        threats.follow(Box::new(move |records| {
            traces.told(&records);
            if changed.receiver_count() > 0 {
                // Whoever listened may have left just now.
                let _ = changed.send(Arc::new(records.clone()));
            }
            frontend.iter().for_each(|frontend| frontend.findings_changed(&records));
            shared.hub.changed(records, shared.clock.now());
        }));
    }

    /// Whether nobody has signed in yet.
    pub fn is_new(&self) -> bool {
        let is_new = |log: &ControlLog| log.access().people().is_empty();
        self.shared.agreement.read(is_new).unwrap_or_default()
    }

    /// The path of a link for the first administrator; nothing once somebody has signed in.
    pub async fn first_link(&self) -> Option<String> {
        if !self.is_new() {
            return None;
        }
        let made = pass(Kind::Link, FIRST, Role::Admin, FIRST, LINK_SECS);
        self.shared.agreement.propose(made.command).await.ok()?;
        Some(sign_in_path(&made.secret))
    }

    /// Takes no more connections, and waits a moment for requests that are under way.
    pub async fn end(&self) {
        let listens = self.bound.borrow().is_some();
        self.shared.hub.end();
        self.ends.send_replace(true);
        if listens {
            let mut ended = self.ended.subscribe();
            // It is never dropped before.
            let _ = tokio::time::timeout(limits::END_TIME, ended.wait_for(|ended| *ended)).await;
        }
    }

    /// Answers for as long as the node runs.
    pub fn service(self: &Arc<Self>) -> Service {
        let api = Arc::clone(self);
        Service::new("api", move |_| {
            let api = Arc::clone(&api);
            Box::pin(async move {
                if let Err(error) = api.run().await {
                    tracing::warn!("no API: {error}");
                    return Err(error.into());
                }
                // There is nothing to do, or nothing any more.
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
        // An actor that was started anew listens where the one before it did.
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

    /// Tells streams what changes, and keeps the audit log.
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

/// All routes with their descriptions; those of nodes and of experiments only if there are some.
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

/// What pages may use.
impl Shared {
    /// What was found.
    pub const fn findings(&self) -> &Findings {
        &self.findings
    }

    /// The steady clock.
    pub fn now(&self) -> Duration {
        self.clock.now()
    }

    /// The time of the day.
    pub fn wall(&self) -> Timestamp {
        self.clock.wall()
    }

    /// Whether all goes through TLS.
    pub const fn is_secure(&self) -> bool {
        self.secure
    }
}

#[cfg(test)]
mod tests;
