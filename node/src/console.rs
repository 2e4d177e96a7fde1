//! The web console: pages for people, over the operations that the API's handlers call.
//!
//! A page is made of parts, which are elements with an id. One function makes them for the first
//! page and, when something has changed, for all who look at the same page ([`live`]). What people
//! change is a form, which becomes a request to the API ([`deeds`]) and so passes its guard.

mod actors;
mod audit;
mod board;
mod changes;
mod chaos;
mod cluster;
mod deeds;
mod exceptions;
mod forecast;
mod frame;
mod graph;
mod incident;
mod inspect;
mod learning;
mod live;
mod look;
mod map;
mod me;
mod models;
mod needs;
mod notify;
mod others;
mod overview;
pub mod pace;
mod playbooks;
mod plot;
mod reasons;
mod responses;
mod search;
mod sign_in;
mod sources;
mod summary;
mod threats;

pub use deeds::{Form, Routes, act};
pub use frame::{lead, outside};

use crate::api::Shared;
use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, HeaderMap};
use axum::http::{HeaderName, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Router};
use board::Board;
use maud::Markup;
use regions::control_log::access::Caller;
use regions::roles::{Permission, Resource, Role};
use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};
use threat::{Text, ThreatId};

/// What consoles have in common.
#[derive(Default)]
pub struct Console {
    /// The findings.
    pub board: Board,
    sources: sources::Sources,
    pace: pace::Pace,
    reasons: incident::Reasons,
    live: live::Live,
    done: deeds::Done,
}

/// Addresses of pages, for whoever is signed in.
pub const PATHS: &[&str] = &[
    "/",
    "/threats",
    "/threats/{id}",
    "/exceptions",
    "/notify",
    "/actors",
    "/cluster",
    "/models",
    "/playbooks",
    "/responses",
    "/forecast",
    "/chaos",
    "/audit",
    "/summary",
    "/search",
    "/me",
    "/live",
];

/// Which page.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Page {
    Overview,
    Threats,
    Threat(ThreatId),
    Exceptions,
    Notify,
    Actors,
    Cluster,
    Models,
    Playbooks,
    Responses,
    Forecast,
    Chaos,
    Audit,
    Summary,
    Search,
    Me,
}

/// What somebody looks at. Who asks for the same sees the same.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ask {
    page: Page,
    /// What the address says after `?`.
    query: BTreeMap<String, String>,
    role: Role,
    /// Who asks, where that matters.
    who: Option<Text>,
}

impl Ask {
    /// What an address of the console asks for.
    fn of(uri: &Uri, caller: &Caller) -> Option<Self> {
        let page = match uri.path() {
            "/" => Page::Overview,
            "/threats" => Page::Threats,
            "/exceptions" => Page::Exceptions,
            "/notify" => Page::Notify,
            "/actors" => Page::Actors,
            "/cluster" => Page::Cluster,
            "/models" => Page::Models,
            "/playbooks" => Page::Playbooks,
            "/responses" => Page::Responses,
            "/forecast" => Page::Forecast,
            "/chaos" => Page::Chaos,
            "/audit" => Page::Audit,
            "/summary" => Page::Summary,
            "/search" => Page::Search,
            "/me" => Page::Me,
            other => Page::Threat(threats::id(other.strip_prefix("/threats/")?)?),
        };
        let query = axum::extract::Query::<BTreeMap<String, String>>::try_from_uri(uri);
        let mut query = query.ok()?.0;
        // It is told once, beside the page.
        query.remove("done");
        let is_own = page == Page::Me || query.values().any(|value| value == "mine");
        let who = is_own.then(|| caller.name.clone());
        Some(Self { page, query, role: caller.role, who })
    }

    /// What the address says of something.
    fn field(&self, name: &str) -> &str {
        self.query.get(name).map_or("", String::as_str)
    }

    /// Whether who asks may change something of this kind.
    fn may(&self, resource: Resource) -> bool {
        self.role.may(Permission::Write(resource))
    }
}

/// An element with an id, which is sent anew when its text has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part(Arc<str>);

impl From<Markup> for Part {
    fn from(markup: Markup) -> Self {
        Self(markup.into_string().into())
    }
}

/// A page as it is now.
struct Sheet {
    /// What its tab says.
    title: String,
    /// How its columns are laid out.
    class: &'static str,
    /// Above its columns.
    head: Part,
    left: Vec<Part>,
    right: Vec<Part>,
}

impl Shared {
    async fn sheet(&self, ask: &Ask) -> Sheet {
        match ask.page {
            Page::Overview => overview::page(self, ask).await,
            Page::Threats => threats::page(self, ask).await,
            Page::Threat(id) => incident::page(self, ask, id).await,
            Page::Exceptions => exceptions::page(self, ask).await,
            Page::Notify => notify::page(self, ask).await,
            Page::Actors => actors::page(self, ask).await,
            Page::Cluster => cluster::page(self, ask).await,
            Page::Models => models::page(self, ask).await,
            Page::Playbooks => playbooks::page(self, ask).await,
            Page::Responses => responses::page(self, ask).await,
            Page::Forecast => forecast::page(self, ask).await,
            Page::Chaos => chaos::page(self, ask),
            Page::Audit => audit::page(self, ask).await,
            Page::Summary => summary::page(self, ask).await,
            Page::Search => search::page(self, ask).await,
            Page::Me => me::page(ask),
        }
    }
}

/// The pages; that of chaos experiments where there are some.
pub fn pages(simulates: bool) -> Router<Arc<Shared>> {
    let is_page = |path: &&&str| **path != "/live" && (simulates || **path != "/chaos");
    let pages = PATHS.iter().filter(is_page);
    let pages = pages.fold(Router::new(), |all, path| all.route(path, get(show)));
    pages.route("/live", get(live::follow))
}

/// What pages look like, and what HTML cannot do by itself.
const STYLE: &str = concat!(include_str!("look.css"), include_str!("console/console.css"));
const SCRIPT: &str = include_str!("console/console.js");

/// Addresses of both, which change with them: browsers keep what they loaded.
static STYLE_AT: LazyLock<String> = LazyLock::new(|| address("/console.css", STYLE));
static SCRIPT_AT: LazyLock<String> = LazyLock::new(|| address("/console.js", SCRIPT));

fn address(path: &str, text: &str) -> String {
    format!("{path}?{}", &blake3::hash(text.as_bytes()).to_hex()[..12])
}

/// What pages load, and where people sign in.
pub fn files() -> Router<Arc<Shared>> {
    let css = |uri: Uri| async move { file(&uri, "text/css", STYLE) };
    let js = |uri: Uri| async move { file(&uri, "text/javascript", SCRIPT) };
    let sign_in = include_str!("console/sign-in.js");
    let sign_in = move |uri: Uri| async move { file(&uri, "text/javascript", sign_in) };
    let icon = include_str!("console/icon.svg");
    let icon = move |uri: Uri| async move { file(&uri, "image/svg+xml", icon) };
    Router::new()
        .route("/sign-in", get(sign_in::page))
        .route("/console.css", get(css))
        .route("/console.js", get(js))
        .route("/sign-in.js", get(sign_in))
        .route("/icon.svg", get(icon))
}

fn file(uri: &Uri, kind: &'static str, text: &'static str) -> Response {
    let is_named_by_content = uri.query().is_some();
    let keep =
        if is_named_by_content { "private, max-age=31536000, immutable" } else { "no-store" };
    let headers: [(HeaderName, &str); 3] = [
        (CONTENT_TYPE, kind),
        (CACHE_CONTROL, keep),
        // Pages of other nodes look whether this one is there.
        (HeaderName::from_static("cross-origin-resource-policy"), "cross-origin"),
    ];
    (headers, text).into_response()
}

async fn show(
    State(api): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    let Some(ask) = Ask::of(&uri, &caller) else {
        return frame::problem(StatusCode::BAD_REQUEST, "this address is none of the console's");
    };
    let (lights, sheet) = tokio::join!(overview::lights(&api), api.sheet(&ask));
    frame::page(&api, &ask, &caller, &headers, &uri, &lights, &sheet)
}
