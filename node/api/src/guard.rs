//! Who asks, whether they may, and the note of what they change: for every route in one place. What
//! a route needs stands in its description, as `x-permission`.

use super::body::whole;
use super::limits::{BODY_BYTES, DETAIL_BYTES, FILE_BYTES, STRANGERS_BYTES};
use super::problem::Problem;
use super::repeats::First;
use super::serving::Known;
use super::shippers::read_key;
use super::{Shared, notify, responses, tokens};
use axum::body::{Body, Bytes};
use axum::extract::{MatchedPath, Request, State};
use axum::http::header::{ALLOW, AUTHORIZATION, COOKIE, HOST, HeaderMap, ORIGIN};
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use axum::middleware::Next;
use axum::response::{AppendHeaders, IntoResponse, Response};
use regions::control_log::Command;
use regions::control_log::access::{Caller, PassId};
use regions::control_log::audit::Entry;
use regions::roles::{Permission, Resource};
use std::collections::BTreeMap;
use std::sync::Arc;
use text::visible;
use threat::Text;
use utoipa::openapi::OpenApi;

/// The name of the extension of an operation that says what it needs.
pub const PERMISSION: &str = "x-permission";

/// What a route needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// Nothing: it is how people sign in, or how the node is.
    Nothing,
    /// A role with this permission.
    May(Permission),
}

/// What all routes need, by their paths.
pub type Needs = BTreeMap<(String, &'static str), Need>;

/// Reads what each route needs from its description.
///
/// # Errors
/// The route that does not say it.
pub fn needs(described: &OpenApi) -> Result<Needs, String> {
    let mut needs = Needs::new();
    for (path, item) in &described.paths.paths {
        let operations = [
            ("GET", &item.get),
            ("PUT", &item.put),
            ("POST", &item.post),
            ("DELETE", &item.delete),
            ("PATCH", &item.patch),
        ];
        for (method, operation) in operations {
            let Some(operation) = operation else { continue };
            let said = operation.extensions.as_ref().and_then(|all| all.get(PERMISSION)?.as_str());
            let need = match said {
                Some("none") => Some(Need::Nothing),
                Some(text) => text.parse().ok().map(Need::May),
                None => None,
            };
            let need = need.ok_or_else(|| format!("{method} {path} has no {PERMISSION}"))?;
            needs.insert((path.clone(), method), need);
        }
    }
    Ok(needs)
}

/// The guard of an API.
pub struct Guard {
    /// What each route needs.
    pub needs: Needs,
    /// Who is who.
    pub shared: Arc<Shared>,
}

/// Lets a request through if whoever asks may.
pub async fn admit(
    State(guard): State<Arc<Guard>>,
    mut request: Request,
    next: Next,
) -> Result<Response, Problem> {
    read_key(request.headers_mut());
    // What is read is read, with its body or without.
    let method = match request.method() {
        &Method::HEAD => "GET",
        method => method.as_str(),
    };
    let path = request.extensions().get::<MatchedPath>().map(|path| path.as_str().to_owned());
    let need = guard.needs.iter().find(|((p, m), _)| Some(p) == path.as_ref() && *m == method);
    let Some((_, need)) = need else {
        return Ok(guard.other_methods(path.as_deref()));
    };
    if method != "GET" {
        same_site(request.headers())?;
    }
    let Need::May(permission) = *need else {
        guard.shared.rates.take("")?;
        let (parts, body) = request.into_parts();
        let body = whole(body, STRANGERS_BYTES).await?;
        return Ok(next.run(Request::from_parts(parts, Body::from(body))).await);
    };
    guard.shared.hear_issuer(request.headers()).await;
    let caller = guard.shared.caller(request.headers())?;
    if let Some(known) = request.extensions().get::<Known>() {
        known.is();
    }
    let is_ingest = permission == Permission::Write(Resource::Events);
    guard.shared.rates.take(&caller.name).inspect_err(|problem| {
        // Some shippers drop such a batch, so the operator needs to know which sender it was.
        if let Some(uploads) = guard.shared.uploads.as_ref().filter(|_| is_ingest) {
            uploads.record_refusal(&caller, problem);
        }
    })?;
    if !caller.role.may(permission) {
        let detail = format!("the role {} has no permission for {permission}", caller.role);
        return Err(Problem::new(StatusCode::FORBIDDEN, detail));
    }
    request.extensions_mut().insert(caller.clone());
    // Logs are not audited, and their routes read the body themselves under other limits.
    if is_ingest {
        guard.shared.within(&caller, permission, request.uri().path(), &[])?;
        return Ok(next.run(request).await);
    }
    let files = [Resource::Bundles, Resource::Playbooks].map(Permission::Write);
    let most = if files.contains(&permission) { FILE_BYTES } else { BODY_BYTES };
    let (parts, body) = request.into_parts();
    let body = whole(body, most).await?;
    guard.shared.within(&caller, permission, parts.uri.path(), &body)?;
    // Some questions are too long for a path.
    if permission == Permission::Read {
        let mut response = next.run(Request::from_parts(parts, Body::from(body))).await;
        if let Some(age) = guard.shared.agreement.staleness() {
            response.headers_mut().insert("x-staleness-ms", age.into());
        }
        return Ok(response);
    }
    // What has begun is done to its end, also when whoever asked has gone.
    let change = async move { guard.change(&caller, parts, body, next).await };
    tokio::spawn(change).await.unwrap_or_else(|_| {
        let detail = "it failed, and may be half done: the log of this node says why";
        Err(Problem::new(StatusCode::INTERNAL_SERVER_ERROR, detail))
    })
}

impl Guard {
    /// There is such a path, but not with this method.
    fn other_methods(&self, path: Option<&str>) -> Response {
        let there = self.needs.keys().filter(|(p, _)| Some(&**p) == path).map(|(_, m)| *m);
        let allow = there.collect::<Vec<_>>().join(", ");
        let detail = format!("this path has {allow}");
        let told = Problem::new(StatusCode::METHOD_NOT_ALLOWED, detail);
        (AppendHeaders([(ALLOW, allow)]), told).into_response()
    }

    /// Notes a change before it is made, so that none is without its note, and what was refused
    /// after it.
    async fn change(
        &self,
        caller: &Caller,
        parts: Parts,
        body: Bytes,
        next: Next,
    ) -> Result<Response, Problem> {
        let what = format!("{} {}", parts.method, parts.uri);
        let mut hasher = blake3::Hasher::new();
        let of = hasher.update(what.as_bytes()).update(b"\n").update(&body).finalize();
        let (repeats, now) = (&self.shared.repeats, self.shared.clock.now());
        let named = match repeats.first(&caller.name, &parts.headers, *of.as_bytes(), now)? {
            First::Done(response) => return Ok(response),
            First::New(named) => named,
        };
        let response = match self.shared.note(caller, &what, detail(parts.uri.path(), &body)).await
        {
            Ok(()) => next.run(Request::from_parts(parts, Body::from(body))).await,
            Err(problem) => return Ok(repeats.keep(named, problem.into_response()).await),
        };
        let response = repeats.keep(named, response).await;
        if !response.status().is_success() {
            // After a server error, such as a timeout, the change may still have been applied.
            let is_unknown = response.status().is_server_error();
            let outcome = if is_unknown { "outcome unknown" } else { "not done" };
            // It is known from the first note that it was tried.
            let _untold =
                self.shared.note(caller, &what, format!("{outcome}: {}", response.status()));
            let _untold = _untold.await.is_err();
        }
        Ok(response.into_response())
    }
}

/// What a body says, or how a long one begins with the hash of all of it. Passwords are not noted,
/// nor what is secret in targets.
fn detail(path: &str, body: &Bytes) -> String {
    if path.ends_with("/password") {
        return "a new password".into();
    }
    if path.starts_with(notify::TARGETS) {
        return notify::noted(body);
    }
    if path.starts_with(responses::RUNS) {
        return responses::noted(body);
    }
    let text = String::from_utf8_lossy(&body[..body.len().min(DETAIL_BYTES)]);
    let text = visible(&text);
    if text.len() < DETAIL_BYTES && body.len() < DETAIL_BYTES {
        return text;
    }
    let (bytes, hash) = (body.len(), blake3::hash(body).to_hex());
    let end = format!("… ({bytes} bytes, BLAKE3 {hash})");
    let begins = &text[..text.floor_char_boundary(DETAIL_BYTES - end.len())];
    format!("{begins}{end}")
}

/// Refuses what another page has a browser send. Programs say nothing of where they come from.
pub fn same_site(headers: &HeaderMap) -> Result<(), Problem> {
    let text = |name: &str| headers.get(name).map(|value| value.to_str().unwrap_or("?"));
    let site = text("sec-fetch-site").is_none_or(|site| matches!(site, "same-origin" | "none"));
    let origin = text(ORIGIN.as_str()).is_none_or(|origin| {
        let host = origin.split_once("://").map(|(_, host)| host);
        host.is_some() && host == text(HOST.as_str())
    });
    if site && origin {
        return Ok(());
    }
    Err(Problem::new(StatusCode::FORBIDDEN, "another site sent this: changes come from here alone"))
}

/// The secret that a request shows: a key in `Authorization`, or the cookie of a session.
pub fn shown<'a>(headers: &'a HeaderMap, cookie: &str) -> Option<&'a str> {
    if let Some(header) = headers.get(AUTHORIZATION) {
        return header.to_str().ok()?.strip_prefix("Bearer ").map(str::trim);
    }
    let all = headers.get_all(COOKIE).iter().filter_map(|value| value.to_str().ok());
    all.flat_map(|value| value.split(';')).find_map(|one| {
        let (name, value) = one.trim().split_once('=')?;
        (name == cookie).then_some(value)
    })
}

impl Shared {
    /// Adds to the audit log.
    ///
    /// # Errors
    /// As [`Agreement::propose`](super::Agreement::propose).
    pub async fn note(&self, caller: &Caller, what: &str, detail: String) -> Result<(), Problem> {
        let cut = |text: &str| Text::from(&text[..text.floor_char_boundary(DETAIL_BYTES)]);
        let entry = Entry {
            at: self.clock.wall(),
            who: caller.name.clone(),
            what: cut(&visible(what)),
            detail: cut(&detail),
        };
        self.agreement.propose(Command::Note(Box::new(entry))).await.map(drop)
    }

    /// Asks the issuer what the token of a request needs, if it shows one.
    async fn hear_issuer(&self, headers: &HeaderMap) {
        let Some(issuer) = &self.issuer else { return };
        let token = shown(headers, &self.cookie).filter(|shown| tokens::is_token(shown));
        if let Some(Ok(header)) = token.map(tokens::header) {
            issuer.hear_for(&header).await;
        }
    }

    /// Returns whether the request's credentials are still valid and allow reading.
    pub fn can_read(&self, headers: &HeaderMap) -> bool {
        self.caller(headers).is_ok_and(|caller| caller.role.may(Permission::Read))
    }

    /// Who asks.
    ///
    /// # Errors
    /// 401 when that is not known, 503 when the node is about to end.
    pub fn caller(&self, headers: &HeaderMap) -> Result<Caller, Problem> {
        let secret = shown(headers, &self.cookie);
        if let (Some(issuer), Some(token)) = (&self.issuer, secret)
            && tokens::is_token(token)
        {
            return self.agreement.read(|log| issuer.caller(token, log.access()))?;
        }
        let known = match secret.map(|secret| PassId::of(secret.as_bytes())) {
            None => None,
            Some(id) => self.agreement.read(|log| log.caller(&id, self.clock.wall()))?,
        };
        known.ok_or_else(|| {
            let detail = match secret {
                None => {
                    "sign in, or send `Authorization: Bearer KEY` with a key of `watchfire access \
                     key`"
                }
                Some(_) => "the session or the key has ended, or never was: sign in again",
            };
            Problem::new(StatusCode::UNAUTHORIZED, detail)
        })
    }
}
