//! Authentication, RBAC and audit logging for all routes. Each route declares its required
//! permission as `x-permission` in its OpenAPI description.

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

/// The OpenAPI extension that holds an operation's required permission.
pub const PERMISSION: &str = "x-permission";

/// The access requirement of a route.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// No credentials are required, as for sign-in and health checks.
    Nothing,
    /// The caller's role must have this permission.
    May(Permission),
}

/// Access requirements keyed by path and method.
pub type Needs = BTreeMap<(String, &'static str), Need>;

/// Reads each route's access requirement from the OpenAPI document.
///
/// # Errors
/// Returns a message naming the first route without a valid `x-permission`.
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

/// The state of the authorization middleware.
pub struct Guard {
    pub needs: Needs,
    pub shared: Arc<Shared>,
}

/// Authenticates, rate-limits and authorizes a request, and audits it if it is a write.
pub async fn admit(
    State(guard): State<Arc<Guard>>,
    mut request: Request,
    next: Next,
) -> Result<Response, Problem> {
    read_key(request.headers_mut());
    // `HEAD` requires the same permission as `GET`.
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
    // Some reads use `POST` because the query is too long for a URL.
    if permission == Permission::Read {
        let mut response = next.run(Request::from_parts(parts, Body::from(body))).await;
        if let Some(age) = guard.shared.agreement.staleness() {
            response.headers_mut().insert("x-staleness-ms", age.into());
        }
        return Ok(response);
    }
    // Spawn the write so that it runs to completion even if the client disconnects.
    let change = async move { guard.change(&caller, parts, body, next).await };
    tokio::spawn(change).await.unwrap_or_else(|_| {
        let detail = "it failed, and may be half done: the log of this node says why";
        Err(Problem::new(StatusCode::INTERNAL_SERVER_ERROR, detail))
    })
}

impl Guard {
    /// Returns 405 with the methods that `path` supports.
    fn other_methods(&self, path: Option<&str>) -> Response {
        let there = self.needs.keys().filter(|(p, _)| Some(&**p) == path).map(|(_, m)| *m);
        let allow = there.collect::<Vec<_>>().join(", ");
        let detail = format!("this path has {allow}");
        let told = Problem::new(StatusCode::METHOD_NOT_ALLOWED, detail);
        (AppendHeaders([(ALLOW, allow)]), told).into_response()
    }

    /// Runs a write with idempotency handling. The audit entry is committed first, so no change
    /// goes unrecorded; a failure adds a second entry.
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
            // Best effort: the first entry already records the attempt.
            let _untold =
                self.shared.note(caller, &what, format!("{outcome}: {}", response.status()));
            let _untold = _untold.await.is_err();
        }
        Ok(response.into_response())
    }
}

/// Returns the audit detail for a request body. A long body is truncated and followed by its hash.
/// Passwords and channel secrets are redacted.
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

/// Rejects cross-site browser requests (CSRF protection). Other clients send neither `Origin` nor
/// `Sec-Fetch-Site`, and pass.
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

/// Returns the request's secret: the bearer token if there is an `Authorization` header, otherwise
/// the session cookie.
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
    /// Appends an entry to the audit log.
    ///
    /// # Errors
    /// See [`ControlLogHandle::propose`](super::ControlLogHandle::propose).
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

    /// Refreshes the issuer's keys if the request carries a JWT that needs it.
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

    /// Authenticates a request.
    ///
    /// # Errors
    /// Returns 401 if the credentials are missing or invalid, and 503 if the node is shutting down.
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
