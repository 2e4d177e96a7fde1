//! Console actions: forms that are translated into API requests. They therefore get the API's
//! same-origin check, RBAC and audit logging.
//!
//! A form is posted to `/do/ACTION`. Its field `act` names the pressed button, and `back` the page
//! to return to. A `plan_` function translates it into a *plan*: the API calls to make, a
//! confirmation, and the calls that undo them. Once the calls have succeeded, the rest of the plan
//! is kept under a random token, by which the next page shows the confirmation and its Undo button.

use super::exceptions::parse_rules;
use super::forms::{ActionPlan, ApiCall, Form, Plan};
use super::incident_list::default_filter;
use super::layout::{bare_response, render_error};
use super::sign_in::{self, safe_redirect};
use super::widgets::tenants;
use super::widgets::{sign_in_url, url_encode};
use super::{
    finding_actions, incident_actions, response_actions, rules, saved_searches, second_factor,
    user_actions,
};
use crate::Console;
use api::PROBLEM_MEDIA_TYPE;
use api::guard::SECOND_FACTOR_PAGE;
use api::one_time_codes::parse_key;
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::header::{CONTENT_TYPE, COOKIE, HOST, HeaderMap, HeaderName, ORIGIN, SET_COOKIE};
use axum::http::{Request, StatusCode};
use axum::response::{IntoResponse, Redirect, Response};
use coordination::control_log::access::AuthenticatedCaller;
use domain::{Text, lock};
use host::entropy;
use hyper::service::Service as _;
use hyper_util::service::TowerToHyperService;
use maud::html;
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Mutex;

/// The number of actions that can be undone: several minutes' worth for a large team.
const MAX_HISTORY: usize = 256;

const MAX_RESPONSE_BYTES: usize = 4 << 20;

/// The form fields whose text is shown again after a refusal. None of them holds a secret.
const TEXT_FIELDS: [&str; 3] = ["text", "note", "reason"];

/// The API router, for in-process calls.
#[derive(Clone)]
pub struct ApiRouter(pub Router);

/// A completed action and the calls that undo it.
#[derive(Clone, Debug)]
struct CompletedAction {
    token: String,
    user: Text,
    message: String,
    undo: Vec<ApiCall>,
}

/// Recently completed actions, for confirmation toasts and undo.
#[derive(Default)]
pub struct ActionHistory(Mutex<VecDeque<CompletedAction>>);

impl ActionHistory {
    /// Remembers an action, and returns the token by which a URL's `done` parameter refers to it.
    pub fn record(&self, user: &Text, message: String, undo: Vec<ApiCall>) -> String {
        let token = entropy::secret()[..16].to_owned();
        let mut actions = lock(&self.0);
        if actions.len() == MAX_HISTORY {
            actions.pop_front();
        }
        actions.push_back(CompletedAction {
            token: token.clone(),
            user: user.clone(),
            message,
            undo,
        });
        token
    }

    pub fn clear(&self) {
        lock(&self.0).clear();
    }

    fn find(&self, user: &Text, token: &str) -> Option<CompletedAction> {
        lock(&self.0).iter().find(|action| action.token == token && action.user == *user).cloned()
    }

    /// Returns an action's confirmation message and whether it can be undone.
    pub fn confirmation(&self, user: &Text, token: &str) -> Option<(String, bool)> {
        let completed = self.find(user, token)?;
        Some((completed.message, !completed.undo.is_empty()))
    }
}

/// Executes a form's action and redirects back to the page that submitted it.
pub async fn handle_form(
    api: &Console,
    routes: &ApiRouter,
    action: &str,
    headers: &HeaderMap,
    form: &Form,
) -> Response {
    // These also serve a user who lacks a required second factor.
    match action {
        "sign-in" => return sign_in(api, routes, headers, form).await,
        "add-second-factor" => return add_second_factor(api, routes, headers, form).await,
        "sign-out" if api.authenticate_any_factor(headers).is_ok() => {
            return sign_out(routes, headers, form).await;
        }
        _ => {}
    }

    let back = safe_redirect(form.get("back"));
    let Ok(caller) = api.authenticate(headers) else {
        return Redirect::to(&sign_in_url(back)).into_response();
    };
    // Some plans read findings directly, before the API has checked any permission.
    if !api.can_read(headers) {
        return render_error(StatusCode::FORBIDDEN, "this role may not read findings");
    }

    let Plan { calls, message, mut undo } = match plan_action(api, &caller, action, form).await {
        Ok(planned) => planned,
        Err(error) => return refusal(StatusCode::UNPROCESSABLE_ENTITY, &error, headers, form),
    };

    let mut to = back.to_owned();
    for call in calls {
        let path = call.path.clone();
        let response = call_api(routes, headers, call).await;
        match response.status() {
            // A new sign-in link or API key is shown once, in place of the redirect.
            StatusCode::CREATED if action == "user" => {
                let created = json_body(response).await;
                return user_actions::secret_page(api, headers, &message, &created);
            }
            StatusCode::CREATED if action == "subscribe" => {
                if let Some(secret) = json_body(response).await["secret"].as_str() {
                    return user_actions::signing_secret_page(api, headers, &message, secret);
                }
            }
            StatusCode::CREATED if action == "open-incident" => {
                let created = json_body(response).await;
                to = format!("/incidents/{}", created["id"].as_str().unwrap_or_default());
            }
            StatusCode::CREATED => undo.extend(undo_creation(&path, &json_body(response).await)),
            status if status.is_success() => {}
            status => return refusal(status, &error_detail(response).await, headers, form),
        }
    }

    let token = api.history.record(&caller.name, message, undo);
    Redirect::to(&with_confirmation(&to, &token)).into_response()
}

/// Translates a form into API calls, without making them.
async fn plan_action(
    api: &Console,
    caller: &AuthenticatedCaller,
    action: &str,
    form: &Form,
) -> ActionPlan {
    match action {
        "password" => plan_password(form),
        "remove-second-factor" => second_factor::plan_removal(form),
        "require-second-factor" => second_factor::plan_policy(form),
        "undo" => match api.history.find(&caller.name, form.get("token").unwrap_or_default()) {
            Some(completed) => Ok(Plan {
                calls: completed.undo,
                message: "Action undone".to_owned(),
                undo: Vec::new(),
            }),
            None => Err("this action can no longer be undone".to_owned()),
        },
        "triage" => finding_actions::plan(api, caller, form).await,
        "incident" => incident_actions::plan(api, caller, form).await,
        "incidents" => incident_actions::plan_bulk(api, caller, form).await,
        "default-filter" => default_filter::plan(api, caller, form),
        "open-incident" => incident_actions::plan_opening(form),
        "save-search" => saved_searches::plan(api, form, saved_searches::Change::Save),
        "delete-search" => saved_searches::plan(api, form, saved_searches::Change::Delete),
        "rule" => rules::plan(api, form).await,
        "user" => user_actions::plan(api, form),
        "order" => plan_region_order(form, form.get("order")),
        "end-order" => plan_region_order(form, None),
        "site" => plan_site(form),
        "source" => super::sources::plan(form),
        "collector" => super::collectors::plan(form),
        "bundle" => plan_bundle_stage(form),
        "act" => plan_actor_command(form),
        "experiment" | "stop-experiment" | "replay" => plan_experiment(action, form),
        "except" => plan_add_exception(form),
        "unexcept" => plan_remove_exception(form),
        "playbook" => plan_playbook_activation(form),
        "identity" => super::playbooks::identity::plan(form),
        "learning" => plan_retraining(form),
        "respond" => response_actions::plan(form),
        "notify" => plan_channel(form),
        "subscribe" => plan_subscription(form),
        _ => Err(format!("unknown action {action}")),
    }
}

/// Adds the token of a completed action to the query of `url`, before any fragment.
fn with_confirmation(url: &str, token: &str) -> String {
    let (page, fragment) = url.split_at(url.find('#').unwrap_or(url.len()));
    let sign = if page.contains('?') { '&' } else { '?' };
    format!("{page}{sign}done={token}{fragment}")
}

/// Renders the reason why a form was refused, with the user's text so that it can be copied. If the
/// console's script sent the form, the form stays on screen and only this page's first paragraph is
/// shown.
fn refusal(status: StatusCode, detail: &str, headers: &HeaderMap, form: &Form) -> Response {
    let typed = TEXT_FIELDS.iter().flat_map(|name| form.all(name));
    let body = html! {
        main.narrow {
            div.brand { (tenants::brand(None, &Default::default())) }
            h1 { (status.canonical_reason().unwrap_or("Error")) }
            p { (detail) }
            @for text in typed.filter(|text| !text.trim().is_empty()) {
                label.field { span { "Your text" } textarea readonly rows="6" { (text) } }
            }
            div.acts { a.btn href=(safe_redirect(form.get("back"))) { "Back" } }
        }
    };
    (status, bare_response("Error", headers, &body)).into_response()
}

/// Calls the API with the credentials and origin headers of the form submission.
pub async fn call_api(routes: &ApiRouter, headers: &HeaderMap, call: ApiCall) -> Response {
    let ApiCall { method, path, body } = call;
    let site = HeaderName::from_static("sec-fetch-site");
    let mut request = Request::builder().method(method).uri(path);
    for name in [COOKIE, HOST, ORIGIN, site] {
        for value in headers.get_all(&name) {
            request = request.header(&name, value);
        }
    }

    let request = request.header(CONTENT_TYPE, "application/json");
    let Ok(request) = request.body(Body::from(body.to_string())) else {
        return render_error(StatusCode::UNPROCESSABLE_ENTITY, "invalid request");
    };
    let Ok(response) = TowerToHyperService::new(routes.0.clone()).call(request).await;
    response.into_response()
}

pub async fn json_body(response: Response) -> Value {
    let bytes = to_bytes(response.into_body(), MAX_RESPONSE_BYTES).await.unwrap_or_default();
    serde_json::from_slice(&bytes).unwrap_or_default()
}

/// Returns the call that reverts a `POST` to `path`, given the resource that it `created`.
fn undo_creation(path: &str, created: &Value) -> Option<ApiCall> {
    let resource = format!("{path}/{}", url_encode(created["id"].as_str()?));
    Some(match path {
        // A playbook run cannot be deleted.
        "/api/v1/responses" => ApiCall::new("POST", format!("{resource}/undo"), Value::Null),
        _ => ApiCall::new("DELETE", resource, Value::Null),
    })
}

/// Returns the `detail` of an error in the RFC 9457 format, or else the whole body.
pub async fn error_detail(response: Response) -> String {
    let content_type = response.headers().get(CONTENT_TYPE);
    let is_problem = content_type.is_some_and(|kind| kind == PROBLEM_MEDIA_TYPE);
    let bytes = to_bytes(response.into_body(), MAX_RESPONSE_BYTES).await.unwrap_or_default();
    let body: Value = serde_json::from_slice(&bytes).unwrap_or_default();
    let detail = body["detail"].as_str().filter(|_| is_problem);
    detail.map_or_else(|| String::from_utf8_lossy(&bytes).into_owned(), str::to_owned)
}

async fn sign_in(api: &Console, routes: &ApiRouter, headers: &HeaderMap, form: &Form) -> Response {
    let to = safe_redirect(form.get("to"));
    let body: BTreeMap<_, _> = form.0.iter().filter(|(name, _)| name != "to").cloned().collect();
    let call = ApiCall::new("POST", "/api/v1/sessions", json!(body));
    let response = call_api(routes, headers, call).await;

    if !response.status().is_success() {
        let status = response.status();
        let detail = error_detail(response).await;
        return (status, sign_in::form(api, to, Some(&detail), headers)).into_response();
    }
    with_cookies(&response, Redirect::to(to).into_response())
}

async fn sign_out(routes: &ApiRouter, headers: &HeaderMap, form: &Form) -> Response {
    let call = ApiCall::new("DELETE", "/api/v1/sessions/current", Value::Null);
    let response = call_api(routes, headers, call).await;

    let status = response.status();
    if !status.is_success() {
        let detail = format!("You are still signed in: {}", error_detail(response).await);
        return refusal(status, &detail, headers, form);
    }
    with_cookies(&response, Redirect::to("/sign-in").into_response())
}

/// After a mistake, this shows the same key again, because the user's app already has it.
async fn add_second_factor(
    api: &Console,
    routes: &ApiRouter,
    headers: &HeaderMap,
    form: &Form,
) -> Response {
    let Ok(caller) = api.authenticate_any_factor(headers) else {
        return Redirect::to(&sign_in_url(SECOND_FACTOR_PAGE)).into_response();
    };
    // Otherwise another site could make the page show a key that it knows.
    if let Err(problem) = api::guard::check_same_origin(headers) {
        return problem.into_response();
    }
    let Some(key) = form.get("key").filter(|key| parse_key(key).is_some()) else {
        return Redirect::to(SECOND_FACTOR_PAGE).into_response();
    };

    let body = json!({
        "key": key,
        "one_time_code": form.get("one_time_code").unwrap_or_default(),
        "current_password": form.get("current"),
    });
    let response =
        call_api(routes, headers, ApiCall::new("PUT", api::second_factor::PATH, body)).await;
    let status = response.status();
    if !status.is_success() {
        let error = error_detail(response).await;
        return (status, second_factor::key_page(api, headers, &caller.name, key, Some(&error)))
            .into_response();
    }
    second_factor::recovery_page(api, headers, &json_body(response).await["recovery_codes"])
}

/// Passes the cookies that the API's `response` sets or deletes on to the browser.
fn with_cookies(response: &Response, mut redirect: Response) -> Response {
    for cookie in response.headers().get_all(SET_COOKIE) {
        redirect.headers_mut().append(SET_COOKIE, cookie.clone());
    }
    redirect
}

fn plan_password(form: &Form) -> ActionPlan {
    let new = form.get("password");
    if new.is_none() || new != form.get("again") {
        return Err("the passwords do not match".into());
    }
    let body = json!({ "password": new, "current_password": form.get("current") });
    ApiCall::new("PUT", "/api/v1/me/password", body)
        .confirmed_by("Password set. Your other sessions were signed out")
}

fn plan_actor_command(form: &Form) -> ActionPlan {
    let (node, path) = form.get("node").zip(form.get("path")).ok_or("select a component")?;
    let act = form.get("act").ok_or("select an action")?;
    let reason = form.reason()?;
    let call = |act: &str| {
        let body = json!({ "node": node, "path": path, "act": act, "reason": reason });
        ApiCall::new("POST", "/api/v1/actors/acts", body)
    };

    let (word, undo) = match act {
        "suspend" => ("suspended", Some("resume")),
        "resume" => ("resumed", Some("suspend")),
        "stop" => ("stopped", Some("start")),
        "start" => ("started", None),
        "kill" => ("killed", None),
        _ => ("restarted", None),
    };
    let message = format!("{} on {node} {word}", super::actors::display_path(path));
    Ok(Plan { calls: vec![call(act)], message, undo: undo.map(call).into_iter().collect() })
}

fn plan_add_exception(form: &Form) -> ActionPlan {
    let non_empty = |name| form.get(name).map(str::trim).filter(|text| !text.is_empty());
    let rules: Vec<&str> = parse_rules(form.get("rules").unwrap_or_default()).collect();
    let days: u16 =
        non_empty("days").and_then(|days| days.parse().ok()).ok_or("select a duration")?;

    let body = json!({
        "host": non_empty("host"),
        "account": non_empty("account"),
        "address": non_empty("address"),
        "filter": non_empty("filter"),
        "rules": rules,
        "reason": non_empty("reason").ok_or("a reason is required")?,
        "days": days,
    });
    ApiCall::new("POST", "/api/v1/exceptions", body).confirmed_by("Exception added")
}

fn plan_remove_exception(form: &Form) -> ActionPlan {
    let id = url_encode(form.get("id").ok_or("select an exception")?);
    ApiCall::new("DELETE", format!("/api/v1/exceptions/{id}"), Value::Null)
        .confirmed_by("Exception removed")
}

/// Plans adding, changing, moving or removing a site. A site with a `parent` takes the events of
/// its `networks` from that site.
fn plan_site(form: &Form) -> ActionPlan {
    let non_empty = |name| form.get(name).map(str::trim).filter(|text| !text.is_empty());
    let name = non_empty("name").ok_or("a site name is required")?;
    let path = format!("/api/v1/sites/{}", url_encode(name));
    let failover = non_empty("failover");
    let networks: Option<Vec<_>> =
        non_empty("networks").map(|list| list.split(',').map(str::trim).collect());

    let (call, verb) = match form.get("act") {
        Some("add") => {
            let body = json!({
                "name": name,
                "home": non_empty("home"),
                "failover": failover,
                "parent": non_empty("parent"),
                "networks": networks.unwrap_or_default(),
            });
            (ApiCall::new("POST", "/api/v1/sites", body), "added")
        }
        Some("set") => (
            ApiCall::new("PATCH", path, json!({ "failover": failover, "networks": networks })),
            "saved",
        ),
        Some("move") => (
            ApiCall::new("PUT", format!("{path}/owner"), json!({ "node": form.get("node") })),
            "moved",
        ),
        Some("remove") => (ApiCall::new("DELETE", path, Value::Null), "removed"),
        _ => return Err("select an action".into()),
    };
    call.confirmed_by(format!("Site {name} {verb}"))
}

fn plan_channel(form: &Form) -> ActionPlan {
    let name = form.get("name").ok_or("a channel name is required")?;
    let path = format!("/api/v1/notify/targets/{}", url_encode(name));
    match form.get("act") {
        Some("test") => ApiCall::new("POST", format!("{path}/test"), Value::Null)
            .confirmed_by(format!("Test notification sent to {name}")),
        Some(act @ ("pause" | "resume")) => {
            ApiCall::new("POST", format!("{path}/{act}"), Value::Null)
                .confirmed_by(format!("Channel {name} {act}d"))
        }
        Some("remove") => ApiCall::new("DELETE", path, Value::Null)
            .confirmed_by(format!("Channel {name} removed")),
        // The action is `add`.
        _ => {
            let kind = form.get("kind").ok_or("select a channel type")?;
            let secret = form.get("secret").ok_or("a webhook URL or key is required")?.trim();
            let secret_field = if kind == "pagerduty" { "key" } else { "url" };
            let body = json!({
                "target": { "kind": kind, secret_field: secret },
                "filter": { "severity": form.get("severity") },
                "internal": form.get("internal").is_some(),
            });
            ApiCall::new("PUT", path, body).confirmed_by(format!("Channel {name} saved"))
        }
    }
}

/// Plans adding a webhook or SIEM that receives incidents.
fn plan_subscription(form: &Form) -> ActionPlan {
    let filled = |field| form.get(field).map(str::trim).filter(|text| !text.is_empty());
    let name = filled("name").ok_or("a channel name is required")?;
    let kind = filled("kind").ok_or("select a channel type")?;
    let endpoint = filled("endpoint").ok_or("a URL or an address is required")?;

    let mut body = json!({
        "name": name,
        "filters": { "incidents": true, "query": filled("query") },
        "internal": form.get("internal").is_some(),
    });
    let path = if kind == "webhook" {
        body["url"] = endpoint.into();
        "/api/webhooks/register"
    } else {
        body["platform"] = kind.into();
        body["endpoint"] = endpoint.into();
        body["token"] = filled("token").into();
        "/api/integrations/siem"
    };
    ApiCall::new("POST", path.to_owned(), body).confirmed_by(format!("Channel {name} saved"))
}

/// Plans starting a training cycle or changing the retraining mode.
fn plan_retraining(form: &Form) -> ActionPlan {
    match form.get("act").ok_or("select an action")? {
        "run" => ApiCall::new("POST", "/api/ml/retraining", Value::Null)
            .confirmed_by("Training requested"),
        mode => ApiCall::new("PATCH", "/api/v1/learning", json!({ "mode": mode }))
            .confirmed_by(format!("Retraining is {mode}")),
    }
}

fn plan_playbook_activation(form: &Form) -> ActionPlan {
    let name = form.get("name").ok_or("select a playbook")?;
    let version: u64 =
        form.get("version").and_then(|text| text.parse().ok()).ok_or("select a version")?;
    let body = json!({ "version": version, "reason": form.get("reason") });
    ApiCall::new("PUT", format!("/api/v1/playbooks/{}/active", url_encode(name)), body)
        .confirmed_by(format!("Version {version} of {name} is active"))
}

fn plan_bundle_stage(form: &Form) -> ActionPlan {
    let version: u64 =
        form.get("version").and_then(|text| text.parse().ok()).ok_or("select a bundle")?;
    let stage = form.get("stage").ok_or("select a rollout stage")?;
    let mut body = json!({ "stage": stage, "reason": form.reason()? });
    if let Some(region) = form.get("region") {
        body["region"] = json!(region);
    }
    ApiCall::new("PUT", format!("/api/v1/bundles/{version}/stage"), body)
        .confirmed_by(format!("Bundle {version}: {}", stage.replace('-', " ")))
}

/// Plans starting or stopping a chaos experiment, or replaying a seed.
fn plan_experiment(action: &str, form: &Form) -> ActionPlan {
    let count = |name: &'static str, label: &str| -> Result<u64, String> {
        let number = form.get(name).and_then(|text| text.trim().parse().ok());
        number.ok_or_else(|| format!("{label} must be a whole number"))
    };
    let post =
        |path: &str, body| ApiCall::new("POST", format!("/api/v1/experiments/runs{path}"), body);

    match action {
        "experiment" => {
            let name = form.get("experiment").ok_or("select an experiment")?;
            let body = json!({
                "experiment": name,
                "first": count("first", "the first seed")?,
                "seeds": count("seeds", "the number of seeds")?,
                "minutes": count("minutes", "the time limit")?,
            });
            post("", body).confirmed_by(format!("Started {name}"))
        }
        "stop-experiment" => {
            let run = count("run", "the run number")?;
            post(&format!("/{run}/stop"), json!({})).confirmed_by(format!("Stopping run {run}"))
        }
        // The action is `replay`.
        _ => {
            let run = count("run", "the run number")?;
            let seed = count("seed", "the seed")?;
            post(&format!("/{run}/replays"), json!({ "seed": seed }))
                .confirmed_by(format!("Replaying seed {seed}"))
        }
    }
}

/// Plans a region operation, or its end if `order` is `None`.
fn plan_region_order(form: &Form, order: Option<&str>) -> ActionPlan {
    let region = form.get("region").ok_or("select a region")?;
    let reason = form.reason()?;
    let path = format!("/api/v1/regions/{}/order", url_encode(region));
    let end = ApiCall::new("DELETE", &path, json!({ "reason": reason }));

    let Some(order) = order else {
        return end.confirmed_by(format!("Region {region} resumed"));
    };
    let call = ApiCall::new("PUT", path, json!({ "order": order, "reason": reason }));
    Ok(Plan {
        calls: vec![call],
        message: format!("Region {region}: {order} started"),
        undo: vec![end],
    })
}
