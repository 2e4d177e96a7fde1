//! The web console: server-rendered pages on top of the same operations as the API.
//!
//! A page consists of fragments, which are elements with an ID. The same function renders them for
//! the initial response and for live updates to all viewers of that page (`live`). Changes are
//! submitted as forms, which `actions` turns into API requests. Authorization, auditing and the
//! HTTP server are therefore left to `api`.
//!
//! Attributes steer `console.js`. A live update leaves the order of a `data-hold` list alone while
//! the user is in it, and skips a fragment whose `data-of` differs. A `data-auto` form submits on
//! every change, and a `data-whole` form loads a full page. The keys `j` and `k` move between
//! `data-row` elements. In a panel's header, `fresh` indicates the age of its data.
//!
//! Start with the table of pages in `pages`, then read one page, such as `audit`.

mod account;
mod actions;
mod actors;
mod attention;
mod audit;
mod chaos;
mod cluster;
mod cluster_cache;
mod cluster_size;
mod collectors;
mod controls;
mod diagnostics;
mod edges;
mod events;
mod exceptions;
mod finding_actions;
mod finding_cache;
mod findings;
mod forecast;
mod incident;
mod incident_actions;
mod incident_list;
mod layout;
mod learning;
mod live;
mod log_coverage;
mod log_families;
mod models;
mod notify;
mod onboarding;
mod overview;
mod pages;
mod parser_list;
mod peers;
mod playbooks;
mod pseudonyms;
mod queue;
mod response_actions;
mod responses;
mod risk;
mod routes;
mod rule_editor;
mod rules;
mod saved_searches;
mod search;
mod second_factor;
mod sign_in;
mod sites;
mod sources;
mod summary;
mod throughput;
mod user_actions;
mod users;
mod widgets;

use crate::widgets::{evidence, forms, graph, map, plot};
use admin::changes;
use api::assets::{cache_control, versioned_url};
use api::{ApiState, ErasureState};
use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, COOKIE, HOST, HeaderMap};
use axum::http::uri::Authority;
use axum::http::{HeaderName, HeaderValue, Uri};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Router};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::roles::{Permission, Resource, Role};
use domain::{Text, lock};
use finding_cache::FindingCache;
use maud::{Html, html};
use node_config::NodeConfig;
use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock, Mutex};

/// The console of a node: the state of its API, and the caches that all pages share.
#[derive(derive_more::Deref)]
pub struct Console {
    #[deref(forward)]
    api: Arc<ApiState>,
    findings: Arc<FindingCache>,
    sources: cluster_cache::ClusterCache,
    throughput: throughput::ThroughputTracker,
    incidents: incident::IncidentCache,
    live: live::LivePages,
    history: actions::ActionHistory,
    /// The state of the erasures under which the caches were filled.
    erasures: Mutex<ErasureState>,
    /// The addresses for logs; set only on a cluster node.
    listeners: Option<onboarding::Listeners>,
}

impl Console {
    /// Creates the console for an API; pass this to `Api::with_frontend`.
    pub fn new(api: Arc<ApiState>) -> Self {
        Self {
            api,
            findings: Default::default(),
            sources: Default::default(),
            throughput: Default::default(),
            incidents: Default::default(),
            live: Default::default(),
            history: Default::default(),
            erasures: Default::default(),
            listeners: None,
        }
    }

    /// Empties the caches that may hold what has been erased since they were filled.
    fn forget_erased(&self) {
        let current = self.api.erasure_state();
        let mut known = lock(&self.erasures);
        if std::mem::replace(&mut *known, current) != current {
            self.findings.invalidate();
            self.incidents.clear();
            self.history.clear();
        }
    }

    /// Creates the console of a cluster node, which also tells users where to send logs.
    pub fn for_node(api: Arc<ApiState>, config: &NodeConfig) -> Self {
        let listeners = onboarding::Listeners::new(config, api.tenant.clone());
        Self { listeners, ..Self::new(api) }
    }
}

/// Everything that determines a page's content. Equal requests can share one rendering.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PageRequest {
    /// The path of the page's row in [`pages::PAGES`].
    page: &'static str,
    /// The path of the navigation entry to highlight.
    section: &'static str,
    /// The last segment of `/incidents/{id}` or `/threats/{id}`.
    id: String,
    query: BTreeMap<String, String>,
    role: Role,
    /// The user's name, set only if the page depends on it.
    user: Option<Text>,
    /// The session cookie, set only for `/queue`. That page lists the incidents of several tenants,
    /// each of which checks the session for itself.
    cookie: Option<HeaderValue>,
    /// The name by which the browser reached this node, set only for the pages that show it.
    host: Option<String>,
}

impl PageRequest {
    /// Parses a console URI, or returns `None` if it is not a valid page.
    fn from_uri(uri: &Uri, caller: &AuthenticatedCaller, headers: &HeaderMap) -> Option<Self> {
        let (&pages::Page { path: page, section, .. }, id) = pages::resolve(uri.path())?;

        let query = axum::extract::Query::<BTreeMap<String, String>>::try_from_uri(uri);
        let mut query = query.ok()?.0;
        // `done` selects a one-time toast and is not part of the page's content.
        query.remove("done");

        let is_personal =
            matches!(page, "/" | "/me" | "/incidents" | "/incidents/{id}" | "/threats/{id}")
                || query.values().any(|value| value == "mine");
        let user = is_personal.then(|| caller.name.clone());
        let cookie = headers.get(COOKIE).filter(|_| page == "/queue").cloned();
        let host = requested_host(headers).filter(|_| matches!(page, "/" | "/sources"));
        Some(Self {
            page,
            section,
            id: id.to_owned(),
            query,
            role: caller.role,
            user,
            cookie,
            host,
        })
    }

    /// Returns a query parameter, or an empty string if it is absent.
    fn param(&self, name: &str) -> &str {
        self.query.get(name).map_or("", String::as_str)
    }

    fn can_write(&self, resource: Resource) -> bool {
        self.role.allows(Permission::Write(resource))
    }
}

/// Returns the host that a request names, without its port.
fn requested_host(headers: &HeaderMap) -> Option<String> {
    let authority = Authority::try_from(headers.get(HOST)?.as_bytes()).ok()?;
    Some(authority.host().to_owned())
}

/// A rendered page. Each part is a fragment: an element with an ID, which is resent whenever its
/// markup changes.
struct PageContent {
    title: String,
    /// The CSS class that lays out the columns.
    class: &'static str,
    head: Html,
    left: Vec<Html>,
    right: Vec<Html>,
}

impl PageContent {
    fn single_column(title: &str, head: Html, panels: Vec<Html>) -> Self {
        Self { title: title.into(), class: "whole", head, left: panels, right: Vec::new() }
    }

    /// Returns the page to show when its data could not be loaded.
    fn unavailable(title: &str, class: &'static str, heading: &str, error: Html) -> Self {
        let head = html! { div.head #head { h1 { (heading) } } };
        Self { class, ..Self::single_column(title, head, vec![error]) }
    }
}

/// The stylesheet, followed by the script for behavior that plain HTML lacks.
const STYLE: &str = concat!(
    include_str!("../../report/src/look.css"),
    include_str!("console.css"),
    include_str!("styles/incident.css"),
    include_str!("styles/findings.css"),
    include_str!("styles/events.css"),
    include_str!("styles/sources.css"),
    include_str!("styles/onboarding.css"),
    include_str!("styles/rules.css"),
    include_str!("styles/maps.css"),
    include_str!("styles/users.css"),
    include_str!("styles/responses.css")
);
const SCRIPT: &str = include_str!("console.js");

static STYLE_URL: LazyLock<String> = LazyLock::new(|| versioned_url("/console.css", STYLE));
static SCRIPT_URL: LazyLock<String> = LazyLock::new(|| versioned_url("/console.js", SCRIPT));

/// Returns the router for static assets and the sign-in page.
fn assets() -> Router<Arc<Console>> {
    let asset = |kind, text| get(move |uri: Uri| async move { file(&uri, kind, text) });
    Router::new()
        .route("/sign-in", get(sign_in::page))
        .route("/console.css", asset("text/css", STYLE))
        .route("/console.js", asset("text/javascript", SCRIPT))
        .route("/sign-in.js", asset("text/javascript", include_str!("sign-in.js")))
        .route("/icon.svg", asset("image/svg+xml", include_str!("icon.svg")))
}

fn file(uri: &Uri, kind: &'static str, text: &'static str) -> Response {
    let headers: [(HeaderName, &str); 3] = [
        (CONTENT_TYPE, kind),
        (CACHE_CONTROL, cache_control(uri, text)),
        // Pages served by other nodes load an asset to probe whether this node is up.
        (HeaderName::from_static("cross-origin-resource-policy"), "cross-origin"),
    ];
    (headers, text).into_response()
}

async fn serve_page(
    State(api): State<Arc<Console>>,
    Extension(caller): Extension<AuthenticatedCaller>,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    let Some(request) = PageRequest::from_uri(&uri, &caller, &headers) else {
        return layout::not_found(&headers);
    };

    // After an action, the browser is redirected here with `done=TOKEN`. The page must show the
    // action's result, so the cached findings are dropped.
    let token = uri.query().and_then(|query| query.split_once("done="));
    if token.is_some_and(|(_, token)| api.history.confirmation(&caller.name, token).is_some()) {
        api.findings.invalidate();
    }

    let (indicators, content) =
        tokio::join!(overview::status_indicators(&api), pages::render(&api, &request));
    layout::page(&api, &request, &caller, &headers, &uri, &indicators, &content)
}

#[cfg(test)]
testkit::install_content!();
