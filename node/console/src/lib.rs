//! The web console: server-rendered pages on top of the same operations as the API.
//!
//! A page consists of fragments, which are elements with an ID. The same function renders them for
//! the initial response and for live updates to all viewers of that page ([`live`]). Changes are
//! submitted as forms, which [`actions`] turns into API requests, so they pass the API's
//! authorization and auditing.

mod actors;
mod audit;
mod board;
mod changes;
mod chaos;
mod cluster;
mod deeds;
mod docs;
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
mod pace;
mod pages;
mod playbooks;
mod plot;
mod reasons;
mod responses;
mod routes;
mod search;
mod sign_in;
mod sources;
mod summary;
mod threats;

use api::Shared;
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
use std::ops::Deref;
use std::sync::{Arc, LazyLock};
use threat::{Text, ThreatId};

/// The console of a node: the state of its API, and the caches that all pages share.
pub struct Console {
    api: Arc<Shared>,
    board: Board,
    sources: sources::Sources,
    pace: pace::Pace,
    reasons: incident::Reasons,
    live: live::Live,
    done: deeds::Done,
}

impl Console {
    /// Creates the console for an API; pass this to `Api::with_frontend`.
    pub fn new(api: Arc<Shared>) -> Self {
        let (board, sources, pace, reasons, live, done) = Default::default();
        Self { api, board, sources, pace, reasons, live, done }
    }
}

impl Deref for Console {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        &self.api
    }
}

/// Everything that determines a page's content. Equal requests can share one rendering.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ask {
    /// The path of the page's row in [`pages::PAGES`].
    page: &'static str,
    section: &'static str,
    finding: Option<ThreatId>,
    query: BTreeMap<String, String>,
    role: Role,
    /// The user's name, set only if the page depends on it.
    who: Option<Text>,
}

impl Ask {
    /// Parses a console URI, or returns `None` if it is not a valid page.
    fn of(uri: &Uri, caller: &Caller) -> Option<Self> {
        let (path, finding) = match uri.path().strip_prefix("/threats/") {
            Some(id) => ("/threats/{id}", Some(threats::id(id)?)),
            None => (uri.path(), None),
        };
        let &pages::Page { path: page, section, .. } = pages::find(path)?;
        let query = axum::extract::Query::<BTreeMap<String, String>>::try_from_uri(uri);
        let mut query = query.ok()?.0;
        // `done` selects a one-time toast and is not part of the page's content.
        query.remove("done");
        let is_own = page == "/me" || query.values().any(|value| value == "mine");
        let who = is_own.then(|| caller.name.clone());
        Some(Self { page, section, finding, query, role: caller.role, who })
    }

    /// Returns a query parameter, or an empty string if it is absent.
    fn field(&self, name: &str) -> &str {
        self.query.get(name).map_or("", String::as_str)
    }

    /// Returns whether the viewer's role may modify `resource`.
    fn may(&self, resource: Resource) -> bool {
        self.role.may(Permission::Write(resource))
    }
}

/// An HTML element with an ID, which is resent whenever its markup changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part(Arc<str>);

impl From<Markup> for Part {
    fn from(markup: Markup) -> Self {
        Self(markup.into_string().into())
    }
}

/// A rendered page.
struct Sheet {
    title: String,
    /// The CSS class that lays out the columns.
    class: &'static str,
    /// The heading above the columns.
    head: Part,
    left: Vec<Part>,
    right: Vec<Part>,
}

/// The stylesheet, followed by the script for behavior that plain HTML lacks.
const STYLE: &str = concat!(include_str!("../../report/src/look.css"), include_str!("console.css"));
const SCRIPT: &str = include_str!("console.js");

/// Asset URLs include a content hash, so that browsers can cache them indefinitely.
static STYLE_AT: LazyLock<String> = LazyLock::new(|| address("/console.css", STYLE));
static SCRIPT_AT: LazyLock<String> = LazyLock::new(|| address("/console.js", SCRIPT));

fn address(path: &str, text: &str) -> String {
    format!("{path}?{}", &blake3::hash(text.as_bytes()).to_hex()[..12])
}

/// Returns the router for static assets and the sign-in page.
fn files() -> Router<Arc<Console>> {
    let css = |uri: Uri| async move { file(&uri, "text/css", STYLE) };
    let js = |uri: Uri| async move { file(&uri, "text/javascript", SCRIPT) };
    let sign_in = include_str!("sign-in.js");
    let sign_in = move |uri: Uri| async move { file(&uri, "text/javascript", sign_in) };
    let icon = include_str!("icon.svg");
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
        // Pages served by other nodes load an asset to probe whether this node is up.
        (HeaderName::from_static("cross-origin-resource-policy"), "cross-origin"),
    ];
    (headers, text).into_response()
}

async fn show(
    State(api): State<Arc<Console>>,
    Extension(caller): Extension<Caller>,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    let Some(ask) = Ask::of(&uri, &caller) else {
        return frame::problem(StatusCode::BAD_REQUEST, "this address is none of the console's");
    };
    let (lights, sheet) = tokio::join!(overview::lights(&api), pages::render(&api, &ask));
    frame::page(&api, &ask, &caller, &headers, &uri, &lights, &sheet)
}
