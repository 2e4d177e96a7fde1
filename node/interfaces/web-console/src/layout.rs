//! The layout shared by all pages: the document head and the navigation bar.

use super::peers::peer_consoles;
use super::widgets::overlays::{connection_lost_banner, search_dialog, shortcuts_dialog};
use super::widgets::{icon, sign_in_url, tenants};
use super::{Console, PageContent, PageRequest};
use axum::body::to_bytes;
use axum::extract::Request;
use axum::http::header::{
    CONTENT_SECURITY_POLICY, CONTENT_TYPE, COOKIE, HeaderMap, REFERRER_POLICY,
};
use axum::http::{HeaderName, StatusCode, Uri};
use axum::middleware::Next;
use axum::response::{IntoResponse, Redirect, Response};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::control_log::tenants::GUEST_SUFFIX;
use coordination::roles::Role;
use formatting::number;
use maud::{DOCTYPE, Html, html};

const ICONS: Html = Html::from_already_escaped_const(include_str!("icons.svg"));

const MAX_ERROR_BYTES: usize = 64 << 10;

/// A page in the navigation.
pub struct NavItem {
    pub path: &'static str,
    pub name: &'static str,
    pub icon: &'static str,
    /// The shortcut key that follows `g`.
    key: char,
    /// The menu that holds the page, or `None` if it is in the bar itself.
    menu: Option<Menu>,
}

/// A drop-down menu of the navigation bar.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Menu {
    name: &'static str,
    icon: &'static str,
}

const MANAGE: Menu = Menu { name: "Manage", icon: "tune" };
const REPORTS: Menu = Menu { name: "Reports", icon: "page" };
const SYSTEM: Menu = Menu { name: "System", icon: "host" };

const fn item(
    path: &'static str,
    name: &'static str,
    icon: &'static str,
    key: char,
    menu: Option<Menu>,
) -> NavItem {
    NavItem { path, name, icon, key, menu }
}

const NAV_ITEMS: &[NavItem] = &[
    item("/", "Overview", "home", 'o', None),
    item("/queue", "Queue", "inbox", 'q', None),
    item("/incidents", "Incidents", "warn", 'i', None),
    item("/events", "Events", "find", 'v', None),
    item("/risk", "Hosts and accounts", "host", 'd', None),
    item("/responses", "Responses", "act", 'r', None),
    item("/sources", "Sources", "inbox", 's', Some(MANAGE)),
    item("/collectors", "Collectors", "net", 'z', Some(MANAGE)),
    item("/parsers", "Parsers", "page", 'k', Some(MANAGE)),
    item("/rules", "Rules", "tune", 'l', Some(MANAGE)),
    item("/exceptions", "Exceptions", "off", 'e', Some(MANAGE)),
    item("/playbooks", "Playbooks", "act", 'p', Some(MANAGE)),
    item("/notify", "Notifications", "bell", 'n', Some(MANAGE)),
    item("/users", "Users", "user", 'w', Some(MANAGE)),
    item("/threats", "Findings", "eye", 't', Some(REPORTS)),
    item("/summary", "Summary", "page", 'y', Some(REPORTS)),
    item("/audit", "Audit", "ask", 'u', Some(REPORTS)),
    item("/evidence", "Evidence", "page", 'b', Some(REPORTS)),
    item("/actors", "System health", "tree", 'a', Some(SYSTEM)),
    item("/cluster", "Cluster", "net", 'c', Some(SYSTEM)),
    item("/sites", "Sites", "host", 'x', Some(SYSTEM)),
    item("/models", "Models", "model", 'm', Some(SYSTEM)),
    item("/forecast", "Forecast", "up", 'f', Some(SYSTEM)),
    item("/chaos", "Chaos", "loop", 'h', Some(SYSTEM)),
];

/// The pages that need no cluster.
const STANDALONE_PATHS: [&str; 8] =
    ["/", "/incidents", "/threats", "/events", "/exceptions", "/risk", "/summary", "/audit"];

pub fn nav_items(api: &Console) -> impl Iterator<Item = &'static NavItem> + Clone {
    let in_cluster = api.findings().cluster().is_some();
    let has_experiments = api.experiments().is_some();
    let has_tenants = api.has_tenants();

    NAV_ITEMS.iter().filter(move |item| match item.path {
        "/chaos" => in_cluster && has_experiments,
        "/queue" => in_cluster && has_tenants,
        path => in_cluster || STANDALONE_PATHS.contains(&path),
    })
}

/// The pages in the menus of analysts and responders, besides those in the bar itself.
const TRIAGE_PATHS: [&str; 3] = ["/exceptions", "/threats", "/summary"];

/// Returns the pages in a role's menus. The others stay reachable by links and by the search.
fn menu_items(api: &Console, role: Role) -> impl Iterator<Item = &'static NavItem> + Clone {
    let size = api.cluster_size();
    let has_content = move |item: &NavItem| match item.path {
        "/cluster" => size.has_several_nodes,
        "/sites" => size.has_several_sites,
        _ => true,
    };
    let is_for_role = move |item: &NavItem| match role {
        Role::Analyst | Role::Responder => item.menu.is_none() || TRIAGE_PATHS.contains(&item.path),
        Role::DetectionEngineer => {
            item.menu != Some(SYSTEM) && !["/users", "/evidence"].contains(&item.path)
        }
        _ => true,
    };
    nav_items(api).filter(move |item| has_content(item) && is_for_role(item))
}

/// The parts of the navigation bar that change while a page is open.
pub struct Indicators {
    pub health: Html,
    pub open_incidents: usize,
    pub pending_approvals: usize,
}

impl Indicators {
    /// Renders the count next to the page at `path`, if it has one.
    fn badge(&self, path: &str) -> Option<Html> {
        let (id, count, meaning) = match path {
            "/incidents" => ("open-count", self.open_incidents, " open"),
            "/responses" => ("approval-count", self.pending_approvals, " awaiting approval"),
            _ => return None,
        };
        Some(html! {
            span.count id=(id) hidden[count == 0] { (number(count as u64)) span.sr { (meaning) } }
        })
    }

    /// Returns the badges and the health mark as separate elements, for live updates.
    pub fn fragments(&self) -> impl Iterator<Item = Html> {
        NAV_ITEMS.iter().filter_map(|item| self.badge(item.path)).chain([self.health.clone()])
    }
}

/// Renders the navigation. Its menus are `details` elements, which need no script.
fn navigation(api: &Console, request: &PageRequest, indicators: &Indicators) -> Html {
    let items = || menu_items(api, request.role);
    let links = |menu: Option<Menu>| {
        html! {
            @for item in items().filter(|item| item.menu == menu) {
                @let current = (request.section == item.path).then_some("page");
                a href=(item.path) aria-current=[current] data-go=(item.key) {
                    (icon(item.icon, "")) (item.name)
                    @if let Some(badge) = indicators.badge(item.path) { " " (badge) }
                }
            }
        }
    };

    html! {
        nav.nav #nav aria-label="Pages" {
            (links(None))
            @for menu in [MANAGE, REPORTS, SYSTEM] {
                @if items().any(|item| item.menu == Some(menu)) {
                    details name="menu" {
                        summary { (icon(menu.icon, "")) (menu.name) }
                        div.menu { (links(Some(menu))) }
                    }
                }
            }
        }
    }
}

/// Renders the tenant's logo and name.
pub(super) fn brand(api: &Console) -> Html {
    tenants::brand(api.tenant.as_deref(), &api.brand())
}

/// Returns the theme selected by the user's cookie.
fn theme(headers: &HeaderMap) -> Option<&'static str> {
    let cookies = headers.get_all(COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut all = cookies.flat_map(|value| value.split(';')).map(str::trim);
    all.find_map(|cookie| match cookie {
        "watchfire-theme=dark" => Some("dark"),
        "watchfire-theme=light" => Some("light"),
        _ => None,
    })
}

fn head(title: &str, extra: &Html) -> Html {
    html! {
        head {
            meta charset="utf-8";
            meta name="viewport" content="width=device-width, initial-scale=1";
            title #title { (title) " · Watchfire" }
            link rel="icon" href="/icon.svg";
            link rel="stylesheet" href=(*super::STYLE_URL);
            (extra)
        }
    }
}

/// Under `no-referrer`, browsers hide a form's origin even from its own server, which would fail
/// the same-origin check.
const REFERRER: (HeaderName, &str) = (REFERRER_POLICY, "same-origin");

/// Returns a page without the navigation bar that can submit forms.
pub(super) fn bare_response(title: &str, headers: &HeaderMap, body: &Html) -> Response {
    ([REFERRER], axum::response::Html(bare_page(title, headers, body).into_string()))
        .into_response()
}

/// Renders a page without the navigation bar, as for users that are not signed in.
pub fn bare_page(title: &str, headers: &HeaderMap, body: &Html) -> Html {
    html! {
        (DOCTYPE)
        html lang="en" data-theme=[theme(headers)] { (head(title, &html! {})) body { (body) } }
    }
}

pub fn render_error(status: StatusCode, detail: &str) -> Response {
    error_page(status, status.canonical_reason().unwrap_or("Error"), detail, &HeaderMap::new())
}

pub fn not_found(headers: &HeaderMap) -> Response {
    let detail = "There is no page at this address. Check the link, or use the search.";
    error_page(StatusCode::NOT_FOUND, "Page not found", detail, headers)
}

fn error_page(status: StatusCode, title: &str, detail: &str, headers: &HeaderMap) -> Response {
    let body = html! {
        main.narrow {
            div.brand { (tenants::brand(None, &Default::default())) }
            h1 { (title) }
            p { (detail) }
            div.acts { a.btn.main href="/" { "Overview" } a.btn href="/search" { "Search" } }
        }
    };
    (status, axum::response::Html(bare_page(title, headers, &body).into_string())).into_response()
}

/// Redirects unauthenticated requests to the sign-in page and back, and renders other errors as
/// pages.
pub async fn handle_errors(uri: Uri, request: Request, next: Next) -> Response {
    let response = next.run(request).await;
    // `/live` is read by the script, which needs the original status code.
    let is_problem = response.headers().get(CONTENT_TYPE).is_some_and(|kind| {
        kind.as_bytes() == api::PROBLEM_MEDIA_TYPE.as_bytes() && uri.path() != "/live"
    });
    if !is_problem {
        return response;
    }

    if response.status() == StatusCode::UNAUTHORIZED {
        let to = uri.path_and_query().map_or("/", |to| to.as_str());
        return Redirect::to(&sign_in_url(to)).into_response();
    }

    let status = response.status();
    let bytes = to_bytes(response.into_body(), MAX_ERROR_BYTES).await;
    let body: serde_json::Value =
        serde_json::from_slice(&bytes.unwrap_or_default()).unwrap_or_default();
    render_error(status, body["detail"].as_str().unwrap_or_default())
}

/// Renders a full page with the navigation bar.
pub(super) fn page(
    api: &Console,
    request: &PageRequest,
    caller: &AuthenticatedCaller,
    headers: &HeaderMap,
    uri: &Uri,
    indicators: &Indicators,
    content: &PageContent,
) -> Response {
    let others = peer_consoles(api, headers);
    let origins: String = others.iter().map(|(_, origin)| format!(" {origin}")).collect();
    // The usual CSP, extended so that the page can probe other nodes.
    let policy = format!(
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'{origins}; \
         img-src 'self' data:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
    );
    let extra = html! { script src=(*super::SCRIPT_URL) defer {} };

    let page = html! {
        (DOCTYPE)
        html lang="en" data-theme=[theme(headers)] {
            (head(&content.title, &extra))
            body {
                a.skip href="#main" { "Skip to content" }
                (ICONS)
                (top_bar(api, request, caller, indicators))
                (connection_lost_banner(&others))
                (detached_banner(api))
                (main(content))
                (toast(api, caller, uri))
                (shortcuts_dialog(menu_items(api, request.role).map(|item| (item.key, item.name))))
                (search_dialog())
            }
        }
    };

    let policy = [(CONTENT_SECURITY_POLICY, policy)];
    ([REFERRER], policy, axum::response::Html(page.into_string())).into_response()
}

fn top_bar(
    api: &Console,
    request: &PageRequest,
    caller: &AuthenticatedCaller,
    indicators: &Indicators,
) -> Html {
    // A guest is a user of the default tenant, where their account page is, too.
    let is_guest = api.tenant.is_some() && caller.name.ends_with(GUEST_SUFFIX);
    let title = api.brand().title;

    html! {
        header.top {
            a.brand href="/" aria-label=(title.as_deref().unwrap_or("Watchfire")) {
                (brand(api))
            }
            (navigation(api, request, indicators))
            (indicators.health)
            span.fresh #link role="status" { "live" }
            a.icon href="/search" data-dialog="find" aria-label="Search" title="Search (Ctrl K)" {
                (icon("find", ""))
            }
            button.icon #theme aria-label="Toggle theme" { (icon("theme", "")) }
            @if is_guest { a.btn.small href="/t/default/queue" { "All tenants" } }
            a.icon href=(if is_guest { "/t/default/me" } else { "/me" })
                aria-label={ "Signed in as " (caller.name) }
                title={ (caller.name) ", " (caller.role) }
            {
                (icon("user", ""))
            }
        }
    }
}

fn main(content: &PageContent) -> Html {
    html! {
        main #main {
            (content.head)
            div class={ "cols " (content.class) } {
                div.stack { @for part in &content.left { (part) } }
                @if !content.right.is_empty() {
                    div.stack { @for part in &content.right { (part) } }
                }
            }
        }
    }
}

/// Renders the toast that confirms the last action, with an undo button.
fn toast(api: &Console, caller: &AuthenticatedCaller, uri: &Uri) -> Html {
    // An action redirects to a URL that ends with `done=TOKEN`.
    let address = uri.path_and_query().map_or("/", |all| all.as_str());
    let (back, token) = address.split_once("done=").unwrap_or((address, ""));
    let done = api.history.confirmation(&caller.name, token);

    html! {
        div.toast #told role="status" hidden[done.is_none()] {
            @if let Some((message, can_undo)) = done {
                span { (message) }
                @if can_undo {
                    form method="post" action="/do/undo" {
                        input type="hidden" name="token" value=(token);
                        input type="hidden" name="back" value=(back.trim_end_matches(['?', '&']));
                        button.btn data-key="u" { "Undo " kbd { "u" } }
                    }
                }
            }
        }
    }
}

/// Renders the warning that this region is cut off from the quorum. It is always present but
/// usually hidden, so that a live update can show it.
pub(super) fn detached_banner(api: &Console) -> Html {
    html! {
        div.lost #detached hidden[!api.control.is_detached()] role="status" {
            (icon("warn", ""))
            p {
                b { "This region is detached." }
                " It shows only its own new findings. Triage, notifications and pre-approved \
                 responses continue. Other changes wait until it reaches the other regions."
            }
        }
    }
}
