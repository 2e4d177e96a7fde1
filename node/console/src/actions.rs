//! Console actions: forms that are translated into API requests. They therefore get the API's
//! same-origin check, RBAC and audit logging.

use super::exceptions::parse_rules;
use super::layout::render_error;
use super::sign_in::{self, safe_redirect};
use super::widgets::url_encode;
use crate::Console;
use admin::{EXPECTED_REASON, assignee, label_of};
use api::PROBLEM_MEDIA_TYPE;
use axum::Router;
use axum::body::{Body, Bytes, to_bytes};
use axum::http::header::{CONTENT_TYPE, COOKIE, HOST, HeaderMap, HeaderName, ORIGIN, SET_COOKIE};
use axum::http::{Request, StatusCode};
use axum::response::{IntoResponse, Redirect, Response};
use cluster::replication::ReplicatedFinding;
use coordination::control_log::access::AuthenticatedCaller;
use domain::{Text, lock};
use host::entropy;
use hyper::service::Service as _;
use hyper_util::service::TowerToHyperService;
use pipeline::findings::view::status_name;
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Mutex;
use text::plural;

/// The number of actions that can be undone: several minutes' worth for a large team.
const MAX_HISTORY: usize = 256;

/// The size limit for reading an API response.
const MAX_RESPONSE_BYTES: usize = 4 << 20;

/// The API router, for in-process calls.
#[derive(Clone)]
pub struct ApiRouter(pub Router);

/// The fields of a form, in order.
pub type FormFields = Vec<(String, String)>;

/// An API request made on a user's behalf.
#[derive(Clone, Debug, PartialEq)]
struct ApiCall {
    pub method: &'static str,
    pub path: String,
    pub body: Value,
}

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
    fn record(&self, user: &Text, message: String, undo: Vec<ApiCall>) -> String {
        let token = entropy::secret()[..16].to_owned();
        let mut all = lock(&self.0);
        if all.len() == MAX_HISTORY {
            all.pop_front();
        }
        all.push_back(CompletedAction { token: token.clone(), user: user.clone(), message, undo });
        token
    }

    fn find(&self, user: &Text, token: &str) -> Option<CompletedAction> {
        lock(&self.0)
            .iter()
            .find(|completed| completed.token == token && completed.user == *user)
            .cloned()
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
    form: &FormFields,
) -> Response {
    let field = |name: &str| form.iter().find(|(n, _)| n == name).map(|(_, value)| value);
    if action == "sign-in" {
        return sign_in(api, routes, headers, form, safe_redirect(field("to"))).await;
    }
    let to = safe_redirect(field("back"));
    let Ok(caller) = api.authenticate(headers) else {
        return Redirect::to(&sign_in::url(to)).into_response();
    };
    // Some forms read findings before they call the API.
    if !api.can_read(headers) {
        return render_error(StatusCode::FORBIDDEN, "this role may only send logs");
    }
    let token = field("token").map_or("", String::as_str);
    let planned = match action {
        "sign-out" => return sign_out(routes, headers).await,
        "password" => plan_password(field("password"), field("again"), field("current")),
        "undo" => match api.history.find(&caller.name, token) {
            Some(completed) => Ok((completed.undo, "Taken back".to_owned(), Vec::new())),
            None => Err("this can no longer be taken back here".to_owned()),
        },
        "triage" => plan_triage(api, &caller, form).await,
        "order" => plan_region_order(field("region"), field("order"), field("reason")),
        "bundle" => plan_bundle_stage(&field),
        "act" => plan_actor_command(&field),
        "experiment" | "stop-experiment" | "replay" => plan_experiment(action, &field),
        "except" => plan_add_exception(&field),
        "unexcept" => plan_remove_exception(field("id")),
        "playbook" => plan_playbook_activation(&field),
        "learning" => plan_retraining(&field),
        "respond" => plan_response(&field),
        "notify" => plan_channel(&field),
        "end-order" => plan_region_order(field("region"), None, field("reason")),
        _ => Err(format!("there is no deed {action}")),
    };
    let (calls, message, mut undo) = match planned {
        Ok(planned) => planned,
        Err(error) => return render_error(StatusCode::UNPROCESSABLE_ENTITY, &error),
    };
    for action in calls {
        let path = action.path.clone();
        let response = call_api(routes, headers, action).await;
        match response.status() {
            StatusCode::CREATED => undo.extend(undo_creation(&path, response).await),
            status if status.is_success() => {}
            _ => return error_page(response).await,
        }
    }
    let token = api.history.record(&caller.name, message, undo);
    let sign = if to.contains('?') { '&' } else { '?' };
    Redirect::to(&format!("{to}{sign}done={token}")).into_response()
}

/// Calls the API with the credentials and origin headers of the form submission.
async fn call_api(routes: &ApiRouter, headers: &HeaderMap, call: ApiCall) -> Response {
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
        return render_error(StatusCode::UNPROCESSABLE_ENTITY, "this cannot be asked for");
    };
    match TowerToHyperService::new(routes.0.clone()).call(request).await {
        Ok(response) => response.into_response(),
        Err(never) => match never {},
    }
}

/// Returns the call that deletes a resource, given the response that created it.
async fn undo_creation(path: &str, response: Response) -> Option<ApiCall> {
    let created = to_bytes(response.into_body(), MAX_RESPONSE_BYTES).await.ok()?;
    let created: Value = serde_json::from_slice(&created).ok()?;
    let path = format!("{path}/{}", url_encode(created["id"].as_str()?));
    Some(ApiCall { method: "DELETE", path, body: Value::Null })
}

/// Extracts the status and error detail from an API response.
async fn error_detail(response: Response) -> (StatusCode, String) {
    let status = response.status();
    let is_problem = response
        .headers()
        .get(CONTENT_TYPE)
        .is_some_and(|k| k.as_bytes() == PROBLEM_MEDIA_TYPE.as_bytes());
    let bytes: Bytes = to_bytes(response.into_body(), MAX_RESPONSE_BYTES).await.unwrap_or_default();
    let body: Value = serde_json::from_slice(&bytes).unwrap_or_default();
    let detail = body["detail"].as_str().filter(|_| is_problem);
    (status, detail.map_or_else(|| String::from_utf8_lossy(&bytes).into_owned(), str::to_owned))
}

async fn error_page(response: Response) -> Response {
    let (status, detail) = error_detail(response).await;
    render_error(status, &detail)
}

async fn sign_in(
    api: &Console,
    routes: &ApiRouter,
    headers: &HeaderMap,
    form: &FormFields,
    to: &str,
) -> Response {
    let credentials = form.iter().filter(|(name, _)| name != "to");
    let body: BTreeMap<&String, &String> = credentials.map(|(name, value)| (name, value)).collect();
    let call = ApiCall { method: "POST", path: "/api/v1/sessions".into(), body: json!(body) };
    let response = call_api(routes, headers, call).await;
    if !response.status().is_success() {
        let (status, detail) = error_detail(response).await;
        return sign_in::error_page(api, to, status, &detail, headers);
    }
    with_cookies(&response, Redirect::to(to).into_response())
}

async fn sign_out(routes: &ApiRouter, headers: &HeaderMap) -> Response {
    let path = "/api/v1/sessions/current".into();
    let response =
        call_api(routes, headers, ApiCall { method: "DELETE", path, body: Value::Null }).await;
    with_cookies(&response, Redirect::to("/sign-in").into_response())
}

fn with_cookies(response: &Response, mut redirect: Response) -> Response {
    for cookie in response.headers().get_all(SET_COOKIE) {
        redirect.headers_mut().append(SET_COOKIE, cookie.clone());
    }
    redirect
}

/// The calls to make, the confirmation message, and the calls that undo them.
type ActionPlan = Result<(Vec<ApiCall>, String, Vec<ApiCall>), String>;

fn plan_password(
    new: Option<&String>,
    confirmation: Option<&String>,
    current: Option<&String>,
) -> ActionPlan {
    if new.is_none() || new != confirmation {
        return Err("both passwords have to be the same".into());
    }
    let path = "/api/v1/me/password".into();
    let call = ApiCall {
        method: "PUT",
        path,
        body: json!({ "password": new, "current_password": current }),
    };
    Ok((vec![call], "Your password is set; other sessions have ended".into(), Vec::new()))
}

/// Plans an actor command.
fn plan_actor_command<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> ActionPlan {
    let (node, path) = field("node").zip(field("path")).ok_or("name an actor")?;
    let act = field("act").ok_or("say what is to be done")?;
    let reason = field("reason").filter(|r| !r.trim().is_empty()).ok_or("give a reason")?;
    let call = |act: &str| {
        let body = json!({ "node": node, "path": path, "act": act, "reason": reason });
        ApiCall { method: "POST", path: "/api/v1/actors/acts".into(), body }
    };
    let (word, undo) = match &**act {
        "suspend" => ("is suspended", Some("resume")),
        "resume" => ("goes on", Some("suspend")),
        "stop" => ("is stopped", Some("start")),
        "start" => ("is started", None),
        _ => ("is restarted", None),
    };
    let message = format!("{} on {node} {word}", super::actors::display_path(path));
    Ok((vec![call(act)], message, undo.map(call).into_iter().collect()))
}

/// Plans the creation of an exception.
fn plan_add_exception<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> ActionPlan {
    let non_empty =
        |name: &str| field(name).map(|text| text.trim()).filter(|text| !text.is_empty());
    let rules: Vec<&str> = field("rules").map_or_else(Vec::new, |r| parse_rules(r).collect());
    let days: u16 =
        non_empty("days").and_then(|days| days.parse().ok()).ok_or("say for how long")?;
    let body = json!({
        "host": non_empty("host"),
        "account": non_empty("account"),
        "address": non_empty("address"),
        "rules": rules,
        "reason": non_empty("reason").ok_or("give a reason")?,
        "days": days,
    });
    let call = ApiCall { method: "POST", path: "/api/v1/exceptions".into(), body };
    Ok((vec![call], "The exception holds from now on".into(), Vec::new()))
}

fn plan_remove_exception(id: Option<&String>) -> ActionPlan {
    let path = format!("/api/v1/exceptions/{}", url_encode(id.ok_or("name an exception")?));
    let call = ApiCall { method: "DELETE", path, body: Value::Null };
    Ok((vec![call], "What it hid is reported from now on".into(), Vec::new()))
}

/// Plans adding, testing or removing a notification channel.
fn plan_channel<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> ActionPlan {
    let name = field("name").ok_or("name a target")?;
    let path = format!("/api/v1/notify/targets/{}", url_encode(name));
    let call = |method, path, body| vec![ApiCall { method, path, body }];
    let (calls, message) = match field("act").map(String::as_str) {
        Some("test") => {
            let path = format!("{path}/test");
            (call("POST", path, Value::Null), format!("{name} took the test message"))
        }
        Some("remove") => (call("DELETE", path, Value::Null), format!("{name} is told no more")),
        _ => {
            let kind = field("kind").ok_or("choose a kind")?;
            let secret = field("secret").ok_or("give an address or a key")?.trim();
            let secret_field = if kind == "pagerduty" { "key" } else { "url" };
            let body = json!({
                "target": { "kind": kind, secret_field: secret },
                "filter": { "severity": field("severity") },
                "internal": field("internal").is_some(),
            });
            (call("PUT", path, body), format!("{name} is told from now on"))
        }
    };
    Ok((calls, message, Vec::new()))
}

/// Plans starting, answering or undoing a playbook run, or toggling the emergency stop.
fn plan_response<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> ActionPlan {
    let act = field("act").map_or("", String::as_str);
    let run = || field("run").map(|run| url_encode(run)).ok_or("name a run");
    let (method, path, body, message) = match act {
        "run" => {
            let playbook = field("playbook").ok_or("name a playbook")?;
            let body = json!({ "playbook": playbook, "finding": field("finding") });
            ("POST", String::new(), body, format!("{playbook} has begun"))
        }
        "stop-all" | "resume" => {
            let stopped = act == "stop-all";
            let message = if stopped { "All responses are stopped" } else { "Responses go on" };
            ("PUT", "/stopped".into(), json!({ "stopped": stopped }), message.to_owned())
        }
        "undo" => ("POST", format!("/{}/undo", run()?), Value::Null, "It is being undone".into()),
        answer => {
            let reason = field("reason").map_or("", |reason| reason.trim());
            let body = json!({ "question": field("question"), "answer": answer, "reason": reason });
            ("POST", format!("/{}/answers", run()?), body, "The run was told".into())
        }
    };
    let path = format!("/api/v1/responses{path}");
    Ok((vec![ApiCall { method, path, body }], message, Vec::new()))
}

/// Plans starting a training cycle or changing the retraining mode.
fn plan_retraining<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> ActionPlan {
    let act = field("act").ok_or("say what learning is to do")?;
    let (method, path, body, message) = match &**act {
        "run" => ("POST", "/api/ml/retraining", Value::Null, "A cycle is asked for".into()),
        mode => {
            ("PATCH", "/api/v1/learning", json!({ "mode": mode }), format!("Learning is {mode}"))
        }
    };
    Ok((vec![ApiCall { method, path: path.into(), body }], message, Vec::new()))
}

/// Plans the activation of a playbook version.
fn plan_playbook_activation<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> ActionPlan {
    let name = field("name").ok_or("name a playbook")?;
    let version: u64 = field("version").and_then(|v| v.parse().ok()).ok_or("name a version")?;
    let body = json!({ "version": version, "reason": field("reason") });
    let path = format!("/api/v1/playbooks/{}/active", url_encode(name));
    let message = format!("Version {version} of {name} is active");
    Ok((vec![ApiCall { method: "PUT", path, body }], message, Vec::new()))
}

/// Plans promoting or rolling back a model bundle.
fn plan_bundle_stage<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> ActionPlan {
    let version: u64 =
        field("version").and_then(|v| v.parse().ok()).ok_or("name the version of a bundle")?;
    let stage = field("stage").ok_or("say how far the bundle is to be")?;
    let reason = field("reason").filter(|r| !r.trim().is_empty()).ok_or("give a reason")?;
    let mut body = json!({ "stage": stage, "reason": reason });
    if let Some(region) = field("region") {
        body["region"] = json!(region);
    }
    let path = format!("/api/v1/bundles/{version}/stage");
    let message = format!("Bundle {version}: {}", stage.replace('-', " "));
    Ok((vec![ApiCall { method: "PUT", path, body }], message, Vec::new()))
}

/// Translates a form of this page into API calls.
fn plan_experiment<'a>(action: &str, field: &impl Fn(&str) -> Option<&'a String>) -> ActionPlan {
    let count = |name: &str| -> Result<u64, String> {
        let text = field(name).and_then(|text| text.trim().parse().ok());
        text.ok_or_else(|| format!("{name}: a whole number"))
    };
    let post = |path: String, body: Value| vec![ApiCall { method: "POST", path, body }];
    let runs = "/api/v1/experiments/runs";
    let (calls, message) = match action {
        "experiment" => {
            let name = field("experiment").ok_or("name an experiment")?;
            let body = json!({
                "experiment": name,
                "world": field("world"),
                "first": count("first")?,
                "seeds": count("seeds")?,
                "minutes": count("minutes")?,
            });
            (post(runs.into(), body), format!("{name} has begun"))
        }
        "stop-experiment" => {
            let run = count("run")?;
            (post(format!("{runs}/{run}/stop"), json!({})), format!("Run {run} ends"))
        }
        _ => {
            let (run, seed) = (count("run")?, count("seed")?);
            let body = json!({ "seed": seed });
            (post(format!("{runs}/{run}/replays"), body), format!("Seed {seed} runs again"))
        }
    };
    Ok((calls, message, Vec::new()))
}

/// Plans a region operation, or its end if `order` is `None`.
fn plan_region_order(
    region: Option<&String>,
    order: Option<&String>,
    reason: Option<&String>,
) -> ActionPlan {
    let region = region.ok_or("name a region")?;
    let reason = reason.filter(|reason| !reason.trim().is_empty()).ok_or("give a reason")?;
    let path = format!("/api/v1/regions/{}/order", url_encode(region));
    let end = ApiCall { method: "DELETE", path: path.clone(), body: json!({ "reason": reason }) };
    Ok(match order {
        None => (vec![end], format!("The order for {region} has ended"), Vec::new()),
        Some(order) => {
            let body = json!({ "order": order, "reason": reason });
            let message = format!("{region} has the order {order}");
            (vec![ApiCall { method: "PUT", path, body }], message, vec![end])
        }
    })
}

/// Returns a bulk triage call.
fn triage_call(ids: &[String], change: &Value) -> ApiCall {
    let body = json!({ "ids": ids, "change": change });
    ApiCall { method: "POST", path: "/api/v1/findings/changes".into(), body }
}

/// Returns the triage update that restores a finding's current state. A standalone run stores only
/// the label.
fn previous_state(record: &ReplicatedFinding, in_cluster: bool) -> Value {
    let label = label_of(record);
    if !in_cluster {
        return json!({ "classification": label });
    }
    let assignee = assignee(record);
    let status = status_name(record.status());
    json!({ "status": status, "assignee": assignee, "classification": label })
}

/// Plans a triage update. Each `row` field selects a whole row of the list, and each `finding`
/// field one finding.
async fn plan_triage(api: &Console, caller: &AuthenticatedCaller, form: &FormFields) -> ActionPlan {
    let snapshot = api.finding_snapshot().await.map_err(|error| error.to_string())?;
    let all = |name: &'static str| form.iter().filter(move |(n, _)| n == name).map(|(_, v)| v);
    let mut records: BTreeMap<String, &ReplicatedFinding> = BTreeMap::new();
    for id in all("row").filter_map(|id| id.parse().ok()) {
        let row = snapshot.row(id).into_iter().flat_map(|row| row.records());
        records.extend(row.map(|record| (record.id.to_string(), record)));
    }
    for id in all("finding").filter_map(|id| id.parse().ok()) {
        records.extend(snapshot.record(id).map(|record| (record.id.to_string(), record)));
    }
    if records.is_empty() {
        return Err("choose a finding first: those of this form are no longer known".into());
    }
    let in_cluster = api.findings().cluster().is_some();
    let closed = |label: &str| match in_cluster {
        true => json!({ "classification": label, "status": "closed" }),
        false => json!({ "classification": label }),
    };
    let choice = all("say").next().map_or("", String::as_str);
    let (update, message) = match choice {
        "take" => (json!({ "status": "in-progress", "assignee": caller.name }), "taken by you"),
        "tp" => (closed("true_positive"), "labelled as true positive"),
        "fp" => (closed("false_positive"), "labelled as false positive"),
        "expected" => (json!({ "status": "closed" }), "labelled as expected"),
        "close" => (json!({ "status": "closed" }), "closed"),
        "reopen" => (json!({ "status": "open", "assignee": null }), "opened again"),
        "unlabel" => (json!({ "classification": null }), "without a label again"),
        _ => return Err("this form says nothing of the findings".into()),
    };
    // Findings with the same previous state are restored in one call.
    let mut by_previous: BTreeMap<String, (Value, Vec<String>)> = BTreeMap::new();
    for (id, record) in &records {
        let previous = previous_state(record, in_cluster);
        by_previous
            .entry(previous.to_string())
            .or_insert((previous, Vec::new()))
            .1
            .push(id.clone());
    }
    let mut undo: Vec<ApiCall> =
        by_previous.into_values().map(|(previous, ids)| triage_call(&ids, &previous)).collect();
    let ids: Vec<String> = records.keys().cloned().collect();
    let mut calls = vec![triage_call(&ids, &update)];
    if choice == "expected" {
        // A standalone run cannot close findings.
        if !in_cluster {
            (calls, undo) = Default::default();
        }
        calls.splice(..0, exception_calls(api, records.values().copied())?);
    }
    let message = format!("{} {message}", plural(ids.len() as u64, "finding", "findings"));
    Ok((calls, message, undo))
}

/// Returns the calls that create exceptions for `records`. Findings that differ only by hour share
/// one exception.
fn exception_calls<'a>(
    api: &Console,
    records: impl Iterator<Item = &'a ReplicatedFinding>,
) -> Result<Vec<ApiCall>, String> {
    let mut all = BTreeMap::new();
    for record in records {
        let exception = api.findings().exception_for(record).map_err(|error| error.to_string())?;
        let body = json!({ "finding": record.id.to_string(), "reason": EXPECTED_REASON });
        all.insert(
            exception.id(),
            ApiCall { method: "POST", path: "/api/v1/exceptions".into(), body },
        );
    }
    Ok(all.into_values().collect())
}
