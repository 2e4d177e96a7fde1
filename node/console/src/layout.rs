//! The layout shared by all pages: the document head, navigation bar, dialogs and keyboard
//! shortcuts.

use super::peers::peer_consoles;
use super::widgets::{icon, sign_in_url};
use super::{Console, PageContent, PageRequest};
use axum::body::to_bytes;
use axum::extract::Request;
use axum::http::header::{
    CONTENT_SECURITY_POLICY, CONTENT_TYPE, COOKIE, HeaderMap, REFERRER_POLICY,
};
use axum::http::{HeaderName, StatusCode, Uri};
use axum::middleware::Next;
use axum::response::{Html, IntoResponse, Redirect, Response};
use coordination::control_log::access::AuthenticatedCaller;
use maud::{DOCTYPE, Markup, PreEscaped, html};

const ICONS: PreEscaped<&str> = PreEscaped(include_str!("icons.svg"));

/// The SVG path of the logo's flame, in a 24 by 24 box.
const FLAME: &str = "M12 2c1 4 6 6.5 6 12a6 6 0 0 1-12 0c0-2.5 1.2-4.2 2.5-5.5.2 2 .9 3 2 3.5\
                     C10 8.5 10.5 5 12 2z";

const MAX_ERROR_BYTES: usize = 64 << 10;

pub struct NavItem {
    pub path: &'static str,
    pub name: &'static str,
    pub icon: &'static str,
    /// The shortcut key that follows `g`.
    key: &'static str,
    /// Whether the page is also available in standalone mode.
    standalone: bool,
}

const NAV_ITEMS: &[NavItem] = &[
    NavItem { path: "/", name: "Overview", icon: "home", key: "o", standalone: true },
    NavItem { path: "/threats", name: "Findings", icon: "eye", key: "t", standalone: true },
    NavItem { path: "/actors", name: "System health", icon: "tree", key: "a", standalone: false },
    NavItem { path: "/cluster", name: "Cluster", icon: "net", key: "c", standalone: false },
    NavItem { path: "/models", name: "Models", icon: "model", key: "m", standalone: false },
    NavItem { path: "/responses", name: "Responses", icon: "act", key: "r", standalone: false },
    NavItem { path: "/forecast", name: "Forecast", icon: "up", key: "f", standalone: false },
    NavItem { path: "/chaos", name: "Chaos", icon: "loop", key: "h", standalone: false },
    NavItem { path: "/audit", name: "Audit", icon: "ask", key: "u", standalone: true },
];

pub fn nav_items(api: &Console) -> impl Iterator<Item = &'static NavItem> + Clone {
    let (in_cluster, has_experiments) =
        (api.findings().cluster().is_some(), api.experiments().is_some());
    let available = NAV_ITEMS.iter().filter(move |item| in_cluster || item.standalone);
    available.filter(move |item| has_experiments || item.path != "/chaos")
}

pub(super) fn logo() -> Markup {
    html! {
        svg viewBox="0 0 24 24" width="22" height="22" aria-hidden="true" {
            path d=(FLAME) {}
            path.base d="M4 22h16" {}
        }
    }
}

/// Returns the theme selected by the user's cookie.
fn theme(headers: &HeaderMap) -> Option<&'static str> {
    let cookies = headers.get_all(COOKIE).iter().filter_map(|value| value.to_str().ok());
    let mut all = cookies.flat_map(|value| value.split(';')).map(str::trim);
    all.find_map(|one| match one {
        "watchfire-theme=dark" => Some("dark"),
        "watchfire-theme=light" => Some("light"),
        _ => None,
    })
}

fn head(title: &str, extra: &Markup) -> Markup {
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
pub(super) fn bare_response(title: &str, headers: &HeaderMap, body: &Markup) -> Response {
    ([REFERRER], Html(bare_page(title, headers, body).into_string())).into_response()
}

/// Renders a page without the navigation bar, as for users that are not signed in.
pub fn bare_page(title: &str, headers: &HeaderMap, body: &Markup) -> Markup {
    html! {
        (DOCTYPE)
        html lang="en" data-theme=[theme(headers)] { (head(title, &html! {})) body { (body) } }
    }
}

pub fn render_error(status: StatusCode, detail: &str) -> Response {
    let body = html! {
        main.narrow {
            (logo())
            h1 { (status.canonical_reason().unwrap_or("Error")) }
            p { (detail) }
            div.acts { a.btn href="/" { "Overview" } }
        }
    };
    (status, Html(bare_page("Error", &HeaderMap::new(), &body).into_string())).into_response()
}

/// Redirects unauthenticated requests to the sign-in page and back, and renders other errors as
/// pages.
pub async fn handle_errors(uri: Uri, request: Request, next: Next) -> Response {
    let response = next.run(request).await;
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
    let (status, bytes) =
        (response.status(), to_bytes(response.into_body(), MAX_ERROR_BYTES).await);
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
    indicators: &Markup,
    content: &PageContent,
) -> Response {
    let others = peer_consoles(api, headers);
    let origins: String = others.iter().map(|(_, origin)| format!(" {origin}")).collect();
    // The usual CSP, extended so that the page can probe other nodes.
    let policy = format!(
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'{origins}; \
         img-src 'self' data:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
    );
    let items = nav_items(api);
    let extra = html! { script src=(*super::SCRIPT_URL) defer {} };
    let page = html! {
        (DOCTYPE)
        html lang="en" data-theme=[theme(headers)] {
            (head(&content.title, &extra))
            body {
                a.skip href="#main" { "Skip to content" }
                (ICONS)
                header.top {
                    a.brand href="/" aria-label="Watchfire" { (logo()) span { "Watchfire" } }
                    nav.nav #nav aria-label="Pages" {
                        @for item in items.clone() {
                            @let current = (request.section == item.path).then_some("page");
                            a href=(item.path) aria-current=[current] data-go=(item.key) {
                                (icon(item.icon, "")) (item.name)
                            }
                        }
                    }
                    (indicators)
                    span.fresh #link role="status" { "live" }
                    a.icon href="/search" data-dialog="find" aria-label="Search"
                        title="Search (Ctrl K)" { (icon("find", "")) }
                    button.icon #theme aria-label="Toggle theme" { (icon("theme", "")) }
                    a.icon href="/me" aria-label={ "Signed in as " (caller.name) }
                        title={ (caller.name) ", " (caller.role) } { (icon("user", "")) }
                }
                (connection_lost_banner(&others))
                (detached_banner(api))
                (main(content))
                (toast(api, caller, uri))
                (shortcuts_dialog(items))
                (search_dialog())
            }
        }
    };
    let policy = [(CONTENT_SECURITY_POLICY, policy)];
    ([REFERRER], policy, Html(page.into_string())).into_response()
}

fn main(content: &PageContent) -> Markup {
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
fn toast(api: &Console, caller: &AuthenticatedCaller, uri: &Uri) -> Markup {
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

pub(super) fn detached_banner(api: &Console) -> Markup {
    html! {
        div.lost #detached hidden[!api.control.is_detached()] role="status" {
            (icon("warn", ""))
            p { b { "This region is detached." } " It shows only its own new findings. Responses \
                and changes wait until it reaches the other regions." }
        }
    }
}

/// Renders the hidden connection-lost banner, with links to other nodes.
fn connection_lost_banner(others: &[(String, String)]) -> Markup {
    html! {
        div.lost #lost hidden role="alert" {
            (icon("warn", ""))
            p { b { "Connection lost." } " " span data-told {} }
            @for (name, origin) in others {
                a.btn.small hidden data-other=(origin) href=(origin) { "Switch to " (name) }
            }
        }
    }
}

fn search_dialog() -> Markup {
    html! {
        dialog #find closedby="any" aria-label="Search" {
            form role="search" action="/search" { label.query {
                (icon("find", "")) span.sr { "Search" }
                input type="search" name="q" autofocus autocomplete="off" spellcheck="false"
                    placeholder="Address, account, node or page";
            } }
            div role="status" {}
        }
    }
}

fn shortcuts_dialog<'a>(items: impl Iterator<Item = &'a NavItem>) -> Markup {
    html! {
        dialog #help closedby="any" aria-labelledby="help-title" {
            h2 #help-title { "Keyboard shortcuts" }
            dl.keys {
                div {
                    dt { kbd { "g" } }
                    dd {
                        "then "
                        @for item in items { kbd { (item.key) } " " (item.name) " " }
                    }
                }
                div { dt { kbd { "j" } " " kbd { "k" } } dd { "Next and previous row" } }
                div { dt { kbd { "Enter" } } dd { "Open the row" } }
                div { dt { kbd { "Ctrl" } " " kbd { "K" } } dd { "Search everything" } }
                div { dt { kbd { "/" } } dd { "Filter this page" } }
                div { dt { kbd { "z" } } dd { "Pause or resume live updates" } }
                div { dt { kbd { "?" } } dd { "Show this list" } }
            }
            form.acts method="dialog" {
                label { input #single type="checkbox" checked; " Single-letter shortcuts" }
                button.btn { "Close " kbd { "Esc" } }
            }
        }
    }
}
