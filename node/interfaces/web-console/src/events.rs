//! The pages that search the archive: the search page, and the page of a host or an account.
//!
//! They search through the API, which authorizes and audits each search, and are therefore not
//! updated while they are open.

use super::actions::{ApiRouter, call_api, error_detail};
use super::forms::{ApiCall, Form};
use super::widgets::events::{self as view, refine};
use super::widgets::{incident_url, severity_tag, url_encode};
use super::{Console, PageContent, PageRequest, layout, overview, rules, saved_searches};
use api::problem::Problem;
use axum::Extension;
use axum::body::to_bytes;
use axum::extract::{Query, State};
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::http::{HeaderMap, Uri};
use axum::response::{IntoResponse as _, Redirect, Response};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::roles::Resource;
use formatting::visible;
use maud::{Html, html};
use search::{DEFAULT_EVENTS, SearchRequest, SearchResponse};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::sync::Arc;

const MAX_RESPONSE_BYTES: usize = 128 << 20;
const MAX_INCIDENTS: usize = 10;
const MAX_PIN_TARGETS: usize = 100;

/// The events in an export. `watchfire search --all` has no limit.
const MAX_EXPORT_EVENTS: usize = 10_000;

/// Posts to the API with the user's session.
pub async fn post<T: DeserializeOwned>(
    routes: &ApiRouter,
    headers: &HeaderMap,
    path: &str,
    body: Value,
) -> Result<T, String> {
    let response = call_api(routes, headers, ApiCall::new("POST", path, body)).await;
    if !response.status().is_success() {
        return Err(error_detail(response).await);
    }

    let body = to_bytes(response.into_body(), MAX_RESPONSE_BYTES).await.unwrap_or_default();
    serde_json::from_slice(&body).map_err(|error| error.to_string())
}

/// Builds a search with a summary. `param` looks up the time bounds and the page's cursor.
fn search_request(query: String, param: impl Fn(&'static str) -> Option<String>) -> SearchRequest {
    let given = |name| param(name).filter(|value| !value.is_empty());
    SearchRequest {
        query,
        since: given("since"),
        until: given("until"),
        after: given("after"),
        summary: true,
        ..SearchRequest::default()
    }
}

/// Returns the search of a page, after the change that its button or time picker has made. The
/// parameter `and` adds a term, `column` toggles a column, and `period` replaces the times.
fn page_search(mut query: String, request: &PageRequest) -> SearchRequest {
    let param = |name: &str| request.query.get(name).filter(|value| !value.is_empty()).cloned();
    if let Some(term) = param("and") {
        query = refine::add_term(&query, &term);
    }
    if let Some(field) = param("column") {
        query = refine::toggle_column(&query, &field);
    }

    let search = search_request(query, param);
    let (since, until) = match request.param("period") {
        "" => (search.since, search.until),
        "all" => (None, None),
        "dates" => (param("from"), param("to")),
        age => (Some(age.to_owned()), None),
    };
    SearchRequest { since, until, limit: Some(DEFAULT_EVENTS), all_fields: true, ..search }
}

/// The host, address or account that a page is about.
struct PageEntity<'a> {
    kind: &'static str,
    name: &'a str,
}

fn entity(request: &PageRequest) -> Option<PageEntity<'_>> {
    match (request.param("host"), request.param("account")) {
        ("", "") => None,
        ("", name) => Some(PageEntity { kind: "Account", name }),
        (name, _) => {
            let kind = if name.parse::<std::net::IpAddr>().is_ok() { "Address" } else { "Host" };
            Some(PageEntity { kind, name })
        }
    }
}

impl PageEntity<'_> {
    /// Returns the query for its events, and the panel of its incidents, under any of its names.
    async fn look_up(&self, api: &Console) -> (String, Html) {
        let loaded = api.finding_snapshot().await.ok();
        let snapshot = loaded.clone().unwrap_or_default();
        let (query, names) = if self.kind == "Account" {
            (view::account_query(self.name), snapshot.account_names(self.name))
        } else {
            let names = snapshot.host_names(self.name);
            (view::hosts_query(&names), names)
        };
        (query, incidents(&snapshot.incidents_naming_any(&names), self.name, loaded.is_some()))
    }
}

/// Returns the page with only its title. Live updates render this in place of the full page, so
/// they refresh the navigation bar without repeating the search.
pub async fn frame(_: &Console, request: &PageRequest) -> PageContent {
    let title = entity(request).map_or("Events".into(), |entity| visible(entity.name));
    PageContent::single_column(&title, html! {}, Vec::new())
}

pub async fn page(
    State(api): State<Arc<Console>>,
    Extension(routes): Extension<ApiRouter>,
    Extension(caller): Extension<AuthenticatedCaller>,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    let Some(request) = PageRequest::from_uri(&uri, &caller, &headers) else {
        return layout::not_found(&headers);
    };

    let entity = entity(&request);
    let mut content = frame(&api, &request).await;
    let mut query = request.query.get("q").cloned();
    if let Some(entity) = &entity {
        let (own_query, incidents) = entity.look_up(&api).await;
        query = Some(own_query);
        content.left.push(incidents);
    }
    let search = page_search(query.clone().unwrap_or_default(), &request);
    let result: Option<Result<SearchResponse, _>> = match query {
        Some(_) => Some(post(&routes, &headers, "/api/v1/search", json!(search)).await),
        None => None,
    };

    content.head = html! {
        div.head #head {
            div { h1 { @if let Some(entity) = &entity { (entity.kind) " " } (content.title) } }
            (view::form(&search, result.iter().flatten().next(), api.wall()))
        }
    };

    if entity.is_some() {
        content.left.extend(super::risk::details(&api, &request).await);
    }
    match result {
        None => {
            let in_cluster = api.findings().cluster().is_some();
            content.left.extend(in_cluster.then(|| saved_searches::panel(&api, &request, None)));
            content.left.push(view::introduction());
        }
        Some(Ok(found)) => {
            content.left.extend(view::results(&search, &found));
            content.right.extend(side_panels(&api, &request, &caller, &search, &found).await);
        }
        Some(Err(error)) => {
            content.left.push(html! { p.say.bad #event-error role="alert" { (visible(&error)) } });
        }
    }

    content.class = if content.right.is_empty() { "whole" } else { "search" };
    let indicators = overview::status_indicators(&api).await;
    layout::page(&api, &request, &caller, &headers, &uri, &indicators, &content)
}

/// Renders the summaries of a result, and the actions on it that the user's role allows.
async fn side_panels(
    api: &Console,
    request: &PageRequest,
    caller: &AuthenticatedCaller,
    search: &SearchRequest,
    found: &SearchResponse,
) -> Vec<Html> {
    // The state of `detect` has no place for searches, rules and new incidents.
    let in_cluster = api.findings().cluster().is_some();
    let mut panels =
        Vec::from_iter(in_cluster.then(|| saved_searches::panel(api, request, Some(search))));
    if request.can_write(Resource::Threats) && !found.events.is_empty() {
        panels.extend(pin_form(api, caller, search).await);
    }
    if in_cluster && request.can_write(Resource::Threats) && found.matched > 0 {
        panels.push(view::incident_form(search));
    }
    panels.extend(view::summaries(search, found));

    // Saving a query as a rule needs this permission, which covers rules as well as playbooks.
    let may_save = in_cluster
        && request.can_write(Resource::Playbooks)
        && search::Query::parse(&search.query).is_ok_and(|query| !query.matches_all());
    if may_save {
        panels.push(view::save_form(&search.query));
    }
    panels
}

/// Renders the choice of an incident to pin events to: the user's own first, then the rest of the
/// queue.
async fn pin_form(
    api: &Console,
    caller: &AuthenticatedCaller,
    search: &SearchRequest,
) -> Option<Html> {
    let snapshot = api.finding_snapshot().await.ok()?;
    let mut open: Vec<_> = snapshot.records.queue().collect();
    open.sort_by_key(|incident| !incident.assignees.contains(&caller.name));
    open.truncate(MAX_PIN_TARGETS);
    (!open.is_empty()).then(|| view::pin_form(search, &open))
}

/// Renders the incidents that involve a host or account.
fn incidents(all: &[&incidents::IncidentRecord], name: &str, is_loaded: bool) -> Html {
    html! {
        section.panel #entity-incidents {
            header {
                h2 { "Incidents" }
                a.more href={ "/threats?q=" (url_encode(&admin::query::quote("", name))) } {
                    "All findings"
                }
            }

            @if all.is_empty() {
                p.none {
                    @if is_loaded {
                        "No incident involves it."
                    } @else {
                        "Failed to load them."
                    }
                }
            } @else {
                ul.body.examples {
                    @for incident in all.iter().take(MAX_INCIDENTS) {
                        li {
                            (severity_tag(incident.summary.severity)) " "
                            a href=(incident_url(&incident.summary)) {
                                (visible(&incident.summary.title))
                            }
                            @if incident.is_closed() { span.soft { " (closed)" } }
                        }
                    }
                }
            }
        }
    }
}

/// Returns the results as a file. Its name says if they are incomplete.
pub async fn export(
    Extension(routes): Extension<ApiRouter>,
    Query(fields): Query<Vec<(String, String)>>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let form = Form(fields);
    let mut search = search_request(form.get("q").unwrap_or_default().into(), |name| {
        form.get(name).map(Into::into)
    });
    search.summary = false;

    let mut all = SearchResponse::default();
    loop {
        search.limit = Some(MAX_EXPORT_EVENTS - all.events.len());
        let page = post(&routes, &headers, "/api/v1/search", json!(search)).await;
        all.append(page.map_err(Problem::invalid)?);
        search.after.clone_from(&all.next);
        if all.next.is_none() || all.events.len() == MAX_EXPORT_EVENTS {
            break;
        }
    }

    // `selected` is the number of events that a complete result would list.
    let selected =
        search::Query::parse(&search.query).map_or(0, |query| query.selected(all.matched));
    let has_more = all.next.is_some() || (all.events.len() as u64) < selected;
    let is_partial = has_more || all.approximate || !all.missing.is_empty();

    let (kind, extension, body) = match form.get("format") {
        Some("json") => ("application/json", "json", json!(all).to_string()),
        _ => ("text/csv", "csv", all.to_csv()),
    };
    let name = if is_partial { "events-incomplete" } else { "events" };
    let file = format!("attachment; filename=\"{name}.{extension}\"");
    Ok(([(CONTENT_TYPE, kind), (CONTENT_DISPOSITION, &file)], body).into_response())
}

/// Saves a query as a disabled rule, and opens that rule.
pub async fn save_rule(
    Extension(routes): Extension<ApiRouter>,
    headers: HeaderMap,
    axum::Form(fields): axum::Form<Vec<(String, String)>>,
) -> Result<Redirect, Problem> {
    let form = Form(fields);
    let field = |name| form.get(name).unwrap_or_default();
    let title = field("title").trim();
    let level = domain::Severity::parse(field("level")).map_or("medium", formatting::severity_key);
    let yaml = search::Query::parse(field("q")).and_then(|query| query.to_rule(title, level));

    let rule = json!({ "yaml": yaml.map_err(Problem::invalid)?, "enabled": false });
    let saved: Value =
        post(&routes, &headers, "/api/v1/rules", rule).await.map_err(Problem::invalid)?;
    Ok(Redirect::to(&rules::rule_url(saved["id"].as_str().unwrap_or_default())))
}
