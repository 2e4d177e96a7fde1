//! Console actions: forms that are translated into API requests. They therefore get the API's
//! same-origin check, RBAC and audit logging.

use super::exceptions::rules;
use super::frame::problem;
use super::look::encoded;
use super::sign_in::{self, within};
use crate::Console;
use admin::{EXPECTED, assignee, label_of};
use api::PROBLEM;
use axum::Router;
use axum::body::{Body, Bytes, to_bytes};
use axum::http::header::{CONTENT_TYPE, COOKIE, HOST, HeaderMap, HeaderName, ORIGIN, SET_COOKIE};
use axum::http::{Request, StatusCode};
use axum::response::{IntoResponse, Redirect, Response};
use cluster::replication::Record;
use host::entropy;
use hyper::service::Service as _;
use hyper_util::service::TowerToHyperService;
use pipeline::findings::view::status;
use regions::control_log::access::Caller;
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Mutex;
use text::plural;
use threat::{Text, lock};

/// The number of actions that can be undone: several minutes' worth for a large team.
const KEPT: usize = 256;

/// The size limit for reading an API response.
const ANSWER_BYTES: usize = 4 << 20;

/// The API router, for in-process calls.
#[derive(Clone)]
pub struct Routes(pub Router);

/// The fields of a form, in order.
pub type Form = Vec<(String, String)>;

/// An API request made on a user's behalf.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Deed {
    pub method: &'static str,
    pub path: String,
    pub body: Value,
}

/// A completed action and the calls that undo it.
#[derive(Clone, Debug)]
struct Told {
    token: String,
    who: Text,
    words: String,
    back: Vec<Deed>,
}

/// Recently completed actions, for confirmation toasts and undo.
#[derive(Default)]
pub struct Done(Mutex<VecDeque<Told>>);

impl Done {
    fn keep(&self, who: &Text, words: String, back: Vec<Deed>) -> String {
        let token = entropy::secret()[..16].to_owned();
        let mut all = lock(&self.0);
        if all.len() == KEPT {
            all.pop_front();
        }
        all.push_back(Told { token: token.clone(), who: who.clone(), words, back });
        token
    }

    fn find(&self, who: &Text, token: &str) -> Option<Told> {
        lock(&self.0).iter().find(|told| told.token == token && told.who == *who).cloned()
    }

    /// Returns an action's confirmation message and whether it can be undone.
    pub fn words(&self, who: &Text, token: &str) -> Option<(String, bool)> {
        let told = self.find(who, token)?;
        Some((told.words, !told.back.is_empty()))
    }
}

/// Executes a form's action and redirects back to the page that submitted it.
pub async fn act(
    api: &Console,
    routes: &Routes,
    deed: &str,
    headers: &HeaderMap,
    form: &Form,
) -> Response {
    let field = |name: &str| form.iter().find(|(n, _)| n == name).map(|(_, value)| value);
    if deed == "sign-in" {
        return sign_in(api, routes, headers, form, within(field("to"))).await;
    }
    let to = within(field("back"));
    let Ok(caller) = api.caller(headers) else {
        return Redirect::to(&sign_in::path(to)).into_response();
    };
    // Some forms read findings before they call the API.
    if !api.can_read(headers) {
        return problem(StatusCode::FORBIDDEN, "this role may only send logs");
    }
    let token = field("token").map_or("", String::as_str);
    let planned = match deed {
        "sign-out" => return sign_out(routes, headers).await,
        "password" => password(field("password"), field("again"), field("current")),
        "undo" => match api.done.find(&caller.name, token) {
            Some(told) => Ok((told.back, "Taken back".to_owned(), Vec::new())),
            None => Err("this can no longer be taken back here".to_owned()),
        },
        "triage" => triage(api, &caller, form).await,
        "order" => order(field("region"), field("order"), field("reason")),
        "bundle" => bundle(&field),
        "act" => act_on(&field),
        "experiment" | "stop-experiment" | "replay" => super::chaos::plan(deed, &field),
        "except" => except(&field),
        "unexcept" => unexcept(field("id")),
        "playbook" => playbook(&field),
        "learning" => learning(&field),
        "respond" => respond(&field),
        "notify" => notify(&field),
        "end-order" => order(field("region"), None, field("reason")),
        _ => Err(format!("there is no deed {deed}")),
    };
    let (deeds, words, mut back) = match planned {
        Ok(planned) => planned,
        Err(why) => return problem(StatusCode::UNPROCESSABLE_ENTITY, &why),
    };
    for deed in deeds {
        let path = deed.path.clone();
        let answer = ask(routes, headers, deed).await;
        match answer.status() {
            StatusCode::CREATED => back.extend(removal(&path, answer).await),
            status if status.is_success() => {}
            _ => return failed(answer).await,
        }
    }
    let token = api.done.keep(&caller.name, words, back);
    let sign = if to.contains('?') { '&' } else { '?' };
    Redirect::to(&format!("{to}{sign}done={token}")).into_response()
}

/// Calls the API with the credentials and origin headers of the form submission.
async fn ask(routes: &Routes, headers: &HeaderMap, deed: Deed) -> Response {
    let Deed { method, path, body } = deed;
    let site = HeaderName::from_static("sec-fetch-site");
    let mut request = Request::builder().method(method).uri(path);
    for name in [COOKIE, HOST, ORIGIN, site] {
        for value in headers.get_all(&name) {
            request = request.header(&name, value);
        }
    }
    let request = request.header(CONTENT_TYPE, "application/json");
    let Ok(request) = request.body(Body::from(body.to_string())) else {
        return problem(StatusCode::UNPROCESSABLE_ENTITY, "this cannot be asked for");
    };
    match TowerToHyperService::new(routes.0.clone()).call(request).await {
        Ok(answer) => answer.into_response(),
        Err(never) => match never {},
    }
}

/// Returns the call that deletes a resource, given the response that created it.
async fn removal(path: &str, answer: Response) -> Option<Deed> {
    let made = to_bytes(answer.into_body(), ANSWER_BYTES).await.ok()?;
    let made: Value = serde_json::from_slice(&made).ok()?;
    let path = format!("{path}/{}", encoded(made["id"].as_str()?));
    Some(Deed { method: "DELETE", path, body: Value::Null })
}

/// Extracts the status and error detail from an API response.
async fn reason(answer: Response) -> (StatusCode, String) {
    let status = answer.status();
    let is_told =
        answer.headers().get(CONTENT_TYPE).is_some_and(|k| k.as_bytes() == PROBLEM.as_bytes());
    let bytes: Bytes = to_bytes(answer.into_body(), ANSWER_BYTES).await.unwrap_or_default();
    let told: Value = serde_json::from_slice(&bytes).unwrap_or_default();
    let detail = told["detail"].as_str().filter(|_| is_told);
    (status, detail.map_or_else(|| String::from_utf8_lossy(&bytes).into_owned(), str::to_owned))
}

async fn failed(answer: Response) -> Response {
    let (status, detail) = reason(answer).await;
    problem(status, &detail)
}

async fn sign_in(
    api: &Console,
    routes: &Routes,
    headers: &HeaderMap,
    form: &Form,
    to: &str,
) -> Response {
    let shown = form.iter().filter(|(name, _)| name != "to");
    let body: BTreeMap<&String, &String> = shown.map(|(name, value)| (name, value)).collect();
    let deed = Deed { method: "POST", path: "/api/v1/sessions".into(), body: json!(body) };
    let answer = ask(routes, headers, deed).await;
    if !answer.status().is_success() {
        let (status, detail) = reason(answer).await;
        return sign_in::refused(api, to, status, &detail, headers);
    }
    with_cookies(&answer, Redirect::to(to).into_response())
}

async fn sign_out(routes: &Routes, headers: &HeaderMap) -> Response {
    let path = "/api/v1/sessions/current".into();
    let answer = ask(routes, headers, Deed { method: "DELETE", path, body: Value::Null }).await;
    with_cookies(&answer, Redirect::to("/sign-in").into_response())
}

fn with_cookies(answer: &Response, mut told: Response) -> Response {
    for cookie in answer.headers().get_all(SET_COOKIE) {
        told.headers_mut().append(SET_COOKIE, cookie.clone());
    }
    told
}

/// The calls to make, the confirmation message, and the calls that undo them.
pub(super) type Planned = Result<(Vec<Deed>, String, Vec<Deed>), String>;

fn password(new: Option<&String>, again: Option<&String>, current: Option<&String>) -> Planned {
    if new.is_none() || new != again {
        return Err("both passwords have to be the same".into());
    }
    let path = "/api/v1/me/password".into();
    let deed =
        Deed { method: "PUT", path, body: json!({ "password": new, "current_password": current }) };
    Ok((vec![deed], "Your password is set; other sessions have ended".into(), Vec::new()))
}

/// Plans an actor command.
fn act_on<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> Planned {
    let (node, path) = field("node").zip(field("path")).ok_or("name an actor")?;
    let act = field("act").ok_or("say what is to be done")?;
    let reason = field("reason").filter(|r| !r.trim().is_empty()).ok_or("give a reason")?;
    let deed = |act: &str| {
        let body = json!({ "node": node, "path": path, "act": act, "reason": reason });
        Deed { method: "POST", path: "/api/v1/actors/acts".into(), body }
    };
    let (word, back) = match &**act {
        "suspend" => ("is suspended", Some("resume")),
        "resume" => ("goes on", Some("suspend")),
        "stop" => ("is stopped", Some("start")),
        "start" => ("is started", None),
        _ => ("is restarted", None),
    };
    let words = format!("{} on {node} {word}", super::actors::short(path));
    Ok((vec![deed(act)], words, back.map(deed).into_iter().collect()))
}

/// Plans the creation of an exception.
fn except<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> Planned {
    let given = |name: &str| field(name).map(|text| text.trim()).filter(|text| !text.is_empty());
    let rules: Vec<&str> = field("rules").map_or_else(Vec::new, |r| rules(r).collect());
    let days: u16 = given("days").and_then(|days| days.parse().ok()).ok_or("say for how long")?;
    let body = json!({
        "host": given("host"),
        "account": given("account"),
        "address": given("address"),
        "rules": rules,
        "reason": given("reason").ok_or("give a reason")?,
        "days": days,
    });
    let deed = Deed { method: "POST", path: "/api/v1/exceptions".into(), body };
    Ok((vec![deed], "The exception holds from now on".into(), Vec::new()))
}

fn unexcept(id: Option<&String>) -> Planned {
    let path = format!("/api/v1/exceptions/{}", encoded(id.ok_or("name an exception")?));
    let deed = Deed { method: "DELETE", path, body: Value::Null };
    Ok((vec![deed], "What it hid is reported from now on".into(), Vec::new()))
}

/// Plans adding, testing or removing a notification channel.
fn notify<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> Planned {
    let name = field("name").ok_or("name a target")?;
    let path = format!("/api/v1/notify/targets/{}", encoded(name));
    let deed = |method, path, body| vec![Deed { method, path, body }];
    let (deeds, words) = match field("act").map(String::as_str) {
        Some("test") => {
            let path = format!("{path}/test");
            (deed("POST", path, Value::Null), format!("{name} took the test message"))
        }
        Some("remove") => (deed("DELETE", path, Value::Null), format!("{name} is told no more")),
        _ => {
            let kind = field("kind").ok_or("choose a kind")?;
            let secret = field("secret").ok_or("give an address or a key")?.trim();
            let place = if kind == "pagerduty" { "key" } else { "url" };
            let body = json!({
                "target": { "kind": kind, place: secret },
                "filter": { "severity": field("severity") },
                "internal": field("internal").is_some(),
            });
            (deed("PUT", path, body), format!("{name} is told from now on"))
        }
    };
    Ok((deeds, words, Vec::new()))
}

/// Plans starting, answering or undoing a playbook run, or toggling the emergency stop.
fn respond<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> Planned {
    let act = field("act").map_or("", String::as_str);
    let run = || field("run").map(|run| encoded(run)).ok_or("name a run");
    let (method, path, body, words) = match act {
        "run" => {
            let playbook = field("playbook").ok_or("name a playbook")?;
            let body = json!({ "playbook": playbook, "finding": field("finding") });
            ("POST", String::new(), body, format!("{playbook} has begun"))
        }
        "stop-all" | "resume" => {
            let stopped = act == "stop-all";
            let words = if stopped { "All responses are stopped" } else { "Responses go on" };
            ("PUT", "/stopped".into(), json!({ "stopped": stopped }), words.to_owned())
        }
        "undo" => ("POST", format!("/{}/undo", run()?), Value::Null, "It is being undone".into()),
        answer => {
            let reason = field("reason").map_or("", |reason| reason.trim());
            let body = json!({ "question": field("question"), "answer": answer, "reason": reason });
            ("POST", format!("/{}/answers", run()?), body, "The run was told".into())
        }
    };
    let path = format!("/api/v1/responses{path}");
    Ok((vec![Deed { method, path, body }], words, Vec::new()))
}

/// Plans starting a training cycle or changing the retraining mode.
fn learning<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> Planned {
    let act = field("act").ok_or("say what learning is to do")?;
    let (method, path, body, words) = match &**act {
        "run" => ("POST", "/api/ml/retraining", Value::Null, "A cycle is asked for".into()),
        mode => {
            ("PATCH", "/api/v1/learning", json!({ "mode": mode }), format!("Learning is {mode}"))
        }
    };
    Ok((vec![Deed { method, path: path.into(), body }], words, Vec::new()))
}

/// Plans the activation of a playbook version.
fn playbook<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> Planned {
    let name = field("name").ok_or("name a playbook")?;
    let version: u64 = field("version").and_then(|v| v.parse().ok()).ok_or("name a version")?;
    let body = json!({ "version": version, "reason": field("reason") });
    let path = format!("/api/v1/playbooks/{}/active", encoded(name));
    let words = format!("Version {version} of {name} is active");
    Ok((vec![Deed { method: "PUT", path, body }], words, Vec::new()))
}

/// Plans promoting or rolling back a model bundle.
fn bundle<'a>(field: &impl Fn(&str) -> Option<&'a String>) -> Planned {
    let version: u64 =
        field("version").and_then(|v| v.parse().ok()).ok_or("name the version of a bundle")?;
    let stage = field("stage").ok_or("say how far the bundle is to be")?;
    let reason = field("reason").filter(|r| !r.trim().is_empty()).ok_or("give a reason")?;
    let mut body = json!({ "stage": stage, "reason": reason });
    if let Some(region) = field("region") {
        body["region"] = json!(region);
    }
    let path = format!("/api/v1/bundles/{version}/stage");
    let words = format!("Bundle {version}: {}", stage.replace('-', " "));
    Ok((vec![Deed { method: "PUT", path, body }], words, Vec::new()))
}

/// Plans a region operation, or its end if `order` is `None`.
fn order(region: Option<&String>, order: Option<&String>, reason: Option<&String>) -> Planned {
    let region = region.ok_or("name a region")?;
    let reason = reason.filter(|reason| !reason.trim().is_empty()).ok_or("give a reason")?;
    let path = format!("/api/v1/regions/{}/order", encoded(region));
    let end = Deed { method: "DELETE", path: path.clone(), body: json!({ "reason": reason }) };
    Ok(match order {
        None => (vec![end], format!("The order for {region} has ended"), Vec::new()),
        Some(order) => {
            let body = json!({ "order": order, "reason": reason });
            let words = format!("{region} has the order {order}");
            (vec![Deed { method: "PUT", path, body }], words, vec![end])
        }
    })
}

/// Returns a bulk triage call.
fn change(ids: &[String], change: &Value) -> Deed {
    let body = json!({ "ids": ids, "change": change });
    Deed { method: "POST", path: "/api/v1/findings/changes".into(), body }
}

/// Returns the triage update that restores a finding's current state. A standalone run stores only
/// the label.
fn before(record: &Record, in_cluster: bool) -> Value {
    let label = label_of(record);
    if !in_cluster {
        return json!({ "classification": label });
    }
    let assignee = assignee(record);
    let status = status(record.status());
    json!({ "status": status, "assignee": assignee, "classification": label })
}

/// Plans a triage update. Each `row` field selects a whole row of the list, and each `finding`
/// field one finding.
async fn triage(api: &Console, caller: &Caller, form: &Form) -> Planned {
    let sorted = api.sorted().await.map_err(|error| error.to_string())?;
    let all = |name: &'static str| form.iter().filter(move |(n, _)| n == name).map(|(_, v)| v);
    let mut records: BTreeMap<String, &Record> = BTreeMap::new();
    for id in all("row").filter_map(|id| id.parse().ok()) {
        let row = sorted.row(id).into_iter().flat_map(|row| row.records());
        records.extend(row.map(|record| (record.id.to_string(), record)));
    }
    for id in all("finding").filter_map(|id| id.parse().ok()) {
        records.extend(sorted.record(id).map(|record| (record.id.to_string(), record)));
    }
    if records.is_empty() {
        return Err("choose a finding first: those of this form are no longer known".into());
    }
    let in_cluster = api.findings().cluster().is_some();
    let closed = |label: &str| match in_cluster {
        true => json!({ "classification": label, "status": "closed" }),
        false => json!({ "classification": label }),
    };
    let say = all("say").next().map_or("", String::as_str);
    let (said, words) = match say {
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
    let mut alike: BTreeMap<String, (Value, Vec<String>)> = BTreeMap::new();
    for (id, record) in &records {
        let was = before(record, in_cluster);
        alike.entry(was.to_string()).or_insert((was, Vec::new())).1.push(id.clone());
    }
    let mut back: Vec<Deed> = alike.into_values().map(|(was, ids)| change(&ids, &was)).collect();
    let ids: Vec<String> = records.keys().cloned().collect();
    let mut deeds = vec![change(&ids, &said)];
    if say == "expected" {
        // A standalone run cannot close findings.
        if !in_cluster {
            (deeds, back) = Default::default();
        }
        deeds.splice(..0, exceptions(api, records.values().copied())?);
    }
    let words = format!("{} {words}", plural(ids.len() as u64, "finding", "findings"));
    Ok((deeds, words, back))
}

/// Returns the calls that create exceptions for `records`. Findings that differ only by hour share
/// one exception.
fn exceptions<'a>(
    api: &Console,
    records: impl Iterator<Item = &'a Record>,
) -> Result<Vec<Deed>, String> {
    let mut all = BTreeMap::new();
    for record in records {
        let named = api.findings().exception_for(record).map_err(|error| error.to_string())?;
        let body = json!({ "finding": record.id.to_string(), "reason": EXPECTED });
        all.insert(named.id(), Deed { method: "POST", path: "/api/v1/exceptions".into(), body });
    }
    Ok(all.into_values().collect())
}
