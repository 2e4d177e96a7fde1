//! The table of pages. A new page is a module with a function `page`, and a row here.

use super::{
    Console, PageContent, PageRequest, account, actors, audit, chaos, cluster, collectors,
    controls, diagnostics, events, exceptions, findings, forecast, incident, incident_list, models,
    notify, overview, parser_list, playbooks, queue, responses, risk, rules, search, sites,
    sources, summary, users,
};
use ::cluster::BoxFuture;
use incidents::IncidentId;

/// A page for signed-in users.
pub struct Page {
    pub path: &'static str,
    /// The path of the navigation entry that is highlighted on this page.
    pub section: &'static str,
    render: for<'a> fn(&'a Console, &'a PageRequest) -> BoxFuture<'a, PageContent>,
}

macro_rules! page {
    ($path:literal, $section:literal, $render:path) => {
        Page {
            path: $path,
            section: $section,
            render: |console, request| Box::pin($render(console, request)),
        }
    };
}

pub const PAGES: &[Page] = &[
    page!("/", "/", overview::page),
    page!("/summary", "/summary", summary::page),
    page!("/incidents", "/incidents", incident_list::page),
    page!("/incidents/{id}", "/incidents", incident::page),
    page!("/queue", "/queue", queue::page),
    page!("/risk", "/risk", risk::page),
    // These two are served by `events::page`. Live updates render only their empty frame, so that
    // the search is not repeated.
    page!("/events", "/events", events::frame),
    page!("/entity", "/events", events::frame),
    page!("/sources", "/sources", sources::page),
    page!("/collectors", "/collectors", collectors::page),
    page!("/parsers", "/parsers", parser_list::page),
    page!("/rules", "/rules", rules::page),
    page!("/users", "/users", users::page),
    page!("/threats", "/threats", findings::page),
    page!("/threats/{id}", "/threats", incident::page),
    page!("/exceptions", "/exceptions", exceptions::page),
    page!("/notify", "/notify", notify::page),
    page!("/actors", "/actors", actors::page),
    page!("/diagnostics", "/actors", diagnostics::page),
    page!("/cluster", "/cluster", cluster::page),
    page!("/sites", "/sites", sites::page),
    page!("/models", "/models", models::page),
    page!("/responses", "/responses", responses::page),
    page!("/playbooks", "/playbooks", playbooks::page),
    page!("/forecast", "/forecast", forecast::page),
    page!("/chaos", "/chaos", chaos::page),
    page!("/audit", "/audit", audit::page),
    page!("/evidence", "/evidence", controls::page),
    page!("/search", "/search", search::page),
    page!("/me", "/me", account::page),
];

impl Page {
    /// Returns whether the page is available. Some need the simulator, or a cluster.
    pub fn is_served(&self, console: &Console) -> bool {
        match self.section {
            "/chaos" => console.experiments().is_some(),
            "/evidence" | "/sources" | "/collectors" | "/rules" | "/users" => {
                console.findings().cluster().is_some()
            }
            _ => true,
        }
    }
}

/// Returns the page that a URL's path leads to, and the ID in that path, which may be empty.
pub fn resolve(path: &str) -> Option<(&'static Page, &str)> {
    let (route, id) = match path.rsplit_once('/') {
        Some(("/incidents", id)) if id.parse::<IncidentId>().is_ok() => ("/incidents/{id}", id),
        Some(("/threats", id)) if incident::is_finding_prefix(id) => ("/threats/{id}", id),
        Some(("/incidents" | "/threats", _)) => return None,
        _ => (path, ""),
    };
    Some((find(route)?, id))
}

pub fn find(path: &str) -> Option<&'static Page> {
    PAGES.iter().find(|page| page.path == path)
}

pub(super) async fn render(console: &Console, request: &PageRequest) -> PageContent {
    // A request is only created for a known page, so the fallback is never used.
    (find(request.page).unwrap_or(&PAGES[0]).render)(console, request).await
}
