//! Authentication, RBAC and audit logging for all routes. Each route declares its required
//! permission as `x-permission` in its OpenAPI description.
//!
//! Three limits apply on top of a role's permissions. Only the provider may change the cluster
//! itself. A caller with a region scope may change only those regions. A *pseudonymous* role sees
//! stand-ins for all names, and may use only the routes made for it. A user who lacks a required
//! second factor may only add one.
//!
//! Audit entries go to the control log, which needs a quorum. Without one, `WithoutQuorum::Spool`
//! keeps the entry on this node's disk and lets the request proceed, whereas `Fail` refuses it.

use super::audit::{WithoutQuorum, describe_request, is_export, is_triage};
use super::auth_schemes::normalize_authorization;
use super::body::read_body;
use super::health::is_probe;
use super::idempotency::{CacheLookup, Fingerprint};
use super::limits::{MAX_BODY_BYTES, MAX_FILE_BYTES, MAX_INGEST_DELAY, MAX_UNAUTHENTICATED_BYTES};
use super::problem::Problem;
use super::server::AuthenticatedFlag;
use super::{ApiState, tokens};
use axum::body::{Body, Bytes};
use axum::extract::{MatchedPath, Request, State};
use axum::http::header::{ALLOW, AUTHORIZATION, COOKIE, HOST, HeaderMap, HeaderValue, ORIGIN};
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use axum::middleware::Next;
use axum::response::{AppendHeaders, IntoResponse, Response};
use coordination::control_log::access::{AuthenticatedCaller, TokenId};
use coordination::roles::{Permission, Resource, Role};
use http_server::client::Client;
use std::collections::BTreeMap;
use std::sync::Arc;
use tracing::Instrument as _;
use utoipa::openapi::OpenApi;
use utoipa::openapi::path::Operation;

pub const PERMISSION_EXTENSION: &str = "x-permission";

/// The access requirement of a route.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Requirement {
    /// No credentials are required, as for sign-in and health checks.
    Public,
    Permission(Permission),
}

/// Access requirements keyed by path and method.
pub type RouteRequirements = BTreeMap<(String, &'static str), Requirement>;

/// Reads each route's access requirement from the OpenAPI document.
///
/// # Errors
/// Returns a message naming the first route without a valid `x-permission`.
pub fn route_requirements(openapi: &OpenApi) -> Result<RouteRequirements, String> {
    let mut requirements = RouteRequirements::new();
    for (path, item) in &openapi.paths.paths {
        let operations = [
            ("GET", &item.get),
            ("PUT", &item.put),
            ("POST", &item.post),
            ("DELETE", &item.delete),
            ("PATCH", &item.patch),
        ];
        for (method, operation) in operations {
            let Some(operation) = operation else { continue };
            let requirement = declared_requirement(operation)
                .ok_or_else(|| format!("{method} {path} has no {PERMISSION_EXTENSION}"))?;
            requirements.insert((path.clone(), method), requirement);
        }
    }
    Ok(requirements)
}

fn declared_requirement(operation: &Operation) -> Option<Requirement> {
    match operation.extensions.as_ref()?.get(PERMISSION_EXTENSION)?.as_str()? {
        "none" => Some(Requirement::Public),
        permission => permission.parse().ok().map(Requirement::Permission),
    }
}

/// The state of the authorization middleware.
pub struct Guard {
    pub requirements: RouteRequirements,
    pub state: Arc<ApiState>,
}

/// Authenticates, rate-limits and authorizes a request, and audits it if it is a write.
pub async fn authorize(
    State(guard): State<Arc<Guard>>,
    mut request: Request,
    next: Next,
) -> Result<Response, Problem> {
    // Log shippers send their key under other schemes, such as `Splunk`, which become `Bearer`.
    normalize_authorization(request.headers_mut());

    // `HEAD` requires the same permission as `GET`.
    let method = match request.method() {
        &Method::HEAD => "GET",
        method => method.as_str(),
    };
    let path = request.extensions().get::<MatchedPath>().map(|path| path.as_str().to_owned());
    let Some(requirement) = guard.requirement(method, path.as_deref()) else {
        return Ok(guard.method_not_allowed(path.as_deref()));
    };
    if method != "GET" && !guard.state.is_allowed_cross_origin(request.headers()) {
        check_same_origin(request.headers())?;
    }

    let Requirement::Permission(permission) = requirement else {
        return guard.run_public(path.as_deref(), request, next).await;
    };

    guard.state.refresh_issuer_keys(request.headers()).await;
    let caller = guard.state.authenticate_any_factor(request.headers())?;
    if guard.state.needs_second_factor(&caller)? && !path.as_deref().is_some_and(is_enrollment) {
        return refuse_without_second_factor(request.uri().path());
    }
    // This protects the connection from eviction when the server is at its limit.
    if let Some(connection) = request.extensions().get::<AuthenticatedFlag>() {
        connection.set();
    }
    guard.state.engagement.record_request(&caller, guard.state.now());

    let is_ingest = permission == Permission::Write(Resource::Events);
    if is_ingest {
        guard.pace_sender(&caller).await?;
    } else {
        guard.state.rate_limiter.acquire(&caller.name)?;
    }

    require_permission(&caller, permission)?;
    guard.state.check_tenant_scope(permission)?;
    if guard.state.is_pseudonymous(caller.role) && !path.as_deref().is_some_and(shows_no_names) {
        return refuse_pseudonymous(&caller, request.uri().path());
    }
    request.extensions_mut().insert(caller.clone());

    // Logs and the reports of edge nodes are not audited, and their routes read the body under
    // other limits. The scope check needs no body for them.
    if is_ingest || permission == Permission::Write(Resource::Uplink) {
        guard.state.check_region_scope(&caller, permission, request.uri().path(), &[])?;
        return Ok(guard.mark_detached(next.run(request).await));
    }

    let (parts, body) = request.into_parts();
    let body = read_body(body, max_body_bytes(permission)).await?;
    guard.state.check_region_scope(&caller, permission, parts.uri.path(), &body)?;

    // The permission decides, not the method, because some reads use `POST` for a long query.
    // Searches of the archive run as writes, so that each is audited with its body.
    let is_event_export = permission == Permission::Search && is_export(&parts.uri);
    if permission == Permission::Read || is_event_export {
        guard.run_read(&caller, parts, body, next).await
    } else {
        guard.spawn_write(caller, parts, body, next).await
    }
}

const fn max_body_bytes(permission: Permission) -> usize {
    match permission {
        Permission::Write(Resource::Bundles | Resource::Playbooks) => MAX_FILE_BYTES,
        _ => MAX_BODY_BYTES,
    }
}

/// Hashes a request, so that a retry can be told from another use of its `Idempotency-Key`.
fn fingerprint(parts: &Parts, body: &[u8]) -> Fingerprint {
    let mut hasher = blake3::Hasher::new();
    hasher.update(format!("{} {}\n", parts.method, parts.uri).as_bytes());
    hasher.update(body);
    *hasher.finalize().as_bytes()
}

/// The console's page on which a user adds a second factor.
pub const SECOND_FACTOR_PAGE: &str = "/second-factor";

/// Returns whether a user who lacks a required second factor may use a route.
fn is_enrollment(route: &str) -> bool {
    [SECOND_FACTOR_PAGE, "/api/v1/me/second-factor", "/api/v1/me", "/api/v1/sessions/current"]
        .contains(&route)
}

fn second_factor_required() -> Problem {
    Problem::forbidden(format!("a second factor is required; add one at {SECOND_FACTOR_PAGE}"))
}

/// Sends a browser to the page that adds a second factor, and a program 403.
fn refuse_without_second_factor(path: &str) -> Result<Response, Problem> {
    if !is_for_programs(path) {
        return Ok(axum::response::Redirect::to(SECOND_FACTOR_PAGE).into_response());
    }
    Err(second_factor_required())
}

fn is_for_programs(path: &str) -> bool {
    path.starts_with("/api/") || path == "/metrics"
}

/// The console's only page for roles that are limited to pseudonyms.
pub const PSEUDONYMS_PAGE: &str = "/pseudonyms";

/// Returns whether a role that is limited to pseudonyms may use a route. New routes are closed to
/// it.
fn shows_no_names(route: &str) -> bool {
    route.starts_with("/api/v1/pseudonyms/")
        || [PSEUDONYMS_PAGE, "/api/v1/me/password"].contains(&route)
        || is_enrollment(route)
}

/// Refuses a route that shows names: a browser is sent to its only page, and a program gets 403.
fn refuse_pseudonymous(caller: &AuthenticatedCaller, path: &str) -> Result<Response, Problem> {
    if !is_for_programs(path) {
        return Ok(axum::response::Redirect::to(PSEUDONYMS_PAGE).into_response());
    }
    Err(Problem::forbidden(format!(
        "role {} is limited to pseudonyms; use /api/v1/pseudonyms/incidents",
        caller.role
    )))
}

/// Returns 403 unless the caller's role has `permission`.
pub(super) fn require_permission(
    caller: &AuthenticatedCaller,
    permission: Permission,
) -> Result<(), Problem> {
    if caller.role.allows(permission) {
        return Ok(());
    }
    Err(Problem::forbidden(format!("role {} lacks the permission {permission}", caller.role)))
}

impl Guard {
    fn requirement(&self, method: &str, path: Option<&str>) -> Option<Requirement> {
        let path = path?;
        let (_, requirement) = self
            .requirements
            .iter()
            .find(|((route, allowed), _)| route == path && *allowed == method)?;
        Some(*requirement)
    }

    /// Delays a sender of logs that exceeds the rate limit. Only one with hundreds of concurrent
    /// requests is refused.
    async fn pace_sender(&self, caller: &AuthenticatedCaller) -> Result<(), Problem> {
        let reserved = self.state.rate_limiter.reserve(&caller.name, MAX_INGEST_DELAY);
        let delay = reserved.inspect_err(|problem| {
            // Some shippers drop such a batch, so the operator needs to know which sender it was.
            if let Some(uploads) = &self.state.uploads {
                uploads.record_refusal(caller, problem);
            }
        })?;

        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
        Ok(())
    }

    /// Adds `x-detached` if this region is cut off from the quorum, so that the response reflects
    /// only its own data.
    fn mark_detached(&self, mut response: Response) -> Response {
        if self.state.control.is_detached() {
            response.headers_mut().insert("x-detached", HeaderValue::from_static("true"));
        }
        response
    }

    fn method_not_allowed(&self, path: Option<&str>) -> Response {
        let methods = self
            .requirements
            .keys()
            .filter(|(route, _)| Some(&**route) == path)
            .map(|(_, method)| *method);
        let allow = methods.collect::<Vec<_>>().join(", ");
        let detail = format!("method not allowed; this path supports {allow}");
        let problem = Problem::new(StatusCode::METHOD_NOT_ALLOWED, detail);
        (AppendHeaders([(ALLOW, allow)]), problem).into_response()
    }

    /// Runs a request that needs no credentials, under the limits for anonymous clients.
    async fn run_public(
        &self,
        path: Option<&str>,
        request: Request,
        next: Next,
    ) -> Result<Response, Problem> {
        if !path.is_some_and(is_probe) {
            self.state.anonymous_requests.acquire(&Client::rate_limit_key())?;
        }

        let (parts, body) = request.into_parts();
        let body = read_body(body, MAX_UNAUTHENTICATED_BYTES).await?;
        Ok(next.run(Request::from_parts(parts, Body::from(body))).await)
    }

    /// Runs a read, which is audited only if it exports a file.
    async fn run_read(
        &self,
        caller: &AuthenticatedCaller,
        parts: Parts,
        body: Bytes,
        next: Next,
    ) -> Result<Response, Problem> {
        if is_export(&parts.uri) {
            let entry = self.state.audit_entry(&caller.name, &format!("GET {}", parts.uri), "");
            self.state.record_audit(entry, WithoutQuorum::Spool).await?;
        }

        let mut response = next.run(Request::from_parts(parts, Body::from(body))).await;
        // The response may lack the changes of the member that has been silent longest.
        if let Some(age) = self.state.control.staleness() {
            response.headers_mut().insert("x-staleness-ms", age.into());
        }
        Ok(self.mark_detached(response))
    }

    /// Runs a write in its own task, so that it completes even if the client disconnects.
    async fn spawn_write(
        self: Arc<Self>,
        caller: AuthenticatedCaller,
        parts: Parts,
        body: Bytes,
        next: Next,
    ) -> Result<Response, Problem> {
        let change = async move {
            let response = self.run_write(&caller, parts, body, next).await;
            // The caller's next list of incidents must reflect this write.
            self.state.known_incidents.invalidate(self.state.now());
            response
        };
        // The client's address, which the audit entry names, is task-local.
        let change = Client::scope(Client::current(), change);

        platform::task::spawn(change.in_current_span()).await.unwrap_or_else(|_| {
            Err(Problem::internal("the request failed and may be partly applied; see the node log"))
        })
    }

    /// Runs a write with idempotency handling. The audit entry is stored first, so no change goes
    /// unrecorded; a failure adds a second entry. Only triage and searches work without a quorum.
    async fn run_write(
        &self,
        caller: &AuthenticatedCaller,
        parts: Parts,
        body: Bytes,
        next: Next,
    ) -> Result<Response, Problem> {
        let hash = fingerprint(&parts, &body);
        let idempotency = &self.state.idempotency;
        let now = self.state.clock.now();
        let reservation = match idempotency.reserve(&caller.name, &parts.headers, hash, now)? {
            CacheLookup::Completed(response) => return Ok(response),
            CacheLookup::New(reservation) => reservation,
        };

        let (action, detail) = describe_request(&parts, &body);
        let entry = self.state.audit_entry(&caller.name, &action, &detail);
        let path = parts.uri.path();
        let is_search = path == "/api/v1/search" || path.ends_with("/backtests");
        let policy =
            if is_triage(path) || is_search { WithoutQuorum::Spool } else { WithoutQuorum::Fail };
        if let Err(mut problem) = self.state.record_audit(entry.clone(), policy).await {
            if policy == WithoutQuorum::Fail {
                // The entry may still commit, and must not read as a change that was made.
                self.state.audit_failure(entry, "not done: 503 Service Unavailable", policy).await;
                problem = Problem::unavailable(
                    "the change was not made, because this node could not reach a quorum to audit \
                     it; retry later or on another node",
                );
            }
            return Ok(idempotency.store(reservation, problem.into_response()).await);
        }

        let response = next.run(Request::from_parts(parts, Body::from(body))).await;
        let response = idempotency.store(reservation, response).await;
        let status = response.status();
        if !status.is_success() {
            // After a server error, such as a timeout, the change may still have been applied.
            let outcome = if status.is_server_error() { "outcome unknown" } else { "not done" };
            self.state.audit_failure(entry, &format!("{outcome}: {status}"), policy).await;
        }
        Ok(self.mark_detached(response))
    }
}

/// Rejects cross-site browser requests (CSRF protection). Other clients send neither `Origin` nor
/// `Sec-Fetch-Site`, and pass.
pub fn check_same_origin(headers: &HeaderMap) -> Result<(), Problem> {
    // A header that is not text becomes `?`, so that it does not pass as an absent one.
    // `Sec-Fetch-Site: none` means that the user started the request, as from a bookmark.
    let text = |name: &str| headers.get(name).map(|value| value.to_str().unwrap_or("?"));
    let is_same_origin =
        text("sec-fetch-site").is_none_or(|site| matches!(site, "same-origin" | "none"));
    let is_same_host = text(ORIGIN.as_str()).is_none_or(|origin| {
        let host = origin.split_once("://").map(|(_, host)| host);
        host.is_some() && host == text(HOST.as_str())
    });

    if is_same_origin && is_same_host {
        return Ok(());
    }
    Err(Problem::forbidden("cross-site requests are not allowed"))
}

/// Builds a `Set-Cookie` value that scripts cannot read and cross-site requests do not carry.
pub fn build_cookie(api: &ApiState, name: &str, secret: &str, seconds: f64) -> String {
    let public_url = api.issuer.as_ref().and_then(|issuer| issuer.settings.url.as_ref());
    let uses_https = api.secure
        || public_url.is_some_and(|url| url.starts_with("https:"))
        || Client::current().is_some_and(|client| client.uses_https);
    let secure = if uses_https { "; Secure" } else { "" };
    format!("{name}={secret}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}")
}

/// Returns the request's secret: the bearer token if there is an `Authorization` header, otherwise
/// the session cookie.
pub fn extract_secret<'a>(headers: &'a HeaderMap, cookie: &str) -> Option<&'a str> {
    if let Some(header) = headers.get(AUTHORIZATION) {
        return header.to_str().ok()?.strip_prefix("Bearer ").map(str::trim);
    }
    let all = headers.get_all(COOKIE).iter().filter_map(|value| value.to_str().ok());
    all.flat_map(|value| value.split(';')).find_map(|pair| {
        let (name, value) = pair.trim().split_once('=')?;
        (name == cookie).then_some(value)
    })
}

/// The credentials of an open stream, which are checked again before it sends.
pub enum StreamCredentials {
    /// A session or API key, whose hash is computed only once.
    Token(TokenId),
    /// Anything else, such as a JWT, which is authenticated in full each time.
    Other(HeaderMap),
}

impl StreamCredentials {
    pub fn new(api: &ApiState, headers: HeaderMap) -> Self {
        match extract_secret(&headers, &api.cookie).filter(|secret| !tokens::is_jwt(secret)) {
            Some(secret) => Self::Token(TokenId::from_secret(secret.as_bytes())),
            None => Self::Other(headers),
        }
    }

    pub fn can_read(&self, api: &ApiState) -> bool {
        let id = match self {
            Self::Token(id) => id,
            Self::Other(headers) => return api.can_read(headers),
        };
        let caller = api.control.authenticate(id, api.clock.wall());
        let may_read = |caller: AuthenticatedCaller| {
            api.may_read_names(caller.role) && matches!(api.needs_second_factor(&caller), Ok(false))
        };
        caller.ok().flatten().is_some_and(may_read)
    }
}

impl ApiState {
    /// Returns 403 for a change of the cluster itself, unless this is the default tenant.
    fn check_tenant_scope(&self, permission: Permission) -> Result<(), Problem> {
        if permission.is_cluster_wide() && self.tenant.is_some() {
            let detail = format!("only the provider has the permission {permission}");
            return Err(Problem::forbidden(detail));
        }
        Ok(())
    }

    /// Refreshes the issuer's keys if the request carries a JWT that needs it.
    async fn refresh_issuer_keys(&self, headers: &HeaderMap) {
        let Some(issuer) = &self.issuer else { return };
        let token = extract_secret(headers, &self.cookie).filter(|secret| tokens::is_jwt(secret));
        if let Some(Ok(header)) = token.map(tokens::parse_header) {
            issuer.refresh_for(&header).await;
        }
    }

    /// Returns whether the request's credentials are still valid and allow reading.
    pub fn can_read(&self, headers: &HeaderMap) -> bool {
        self.authenticate(headers).is_ok_and(|caller| self.may_read_names(caller.role))
    }

    pub(super) fn may_read_names(&self, role: Role) -> bool {
        role.allows(Permission::Read) && !self.is_pseudonymous(role)
    }

    /// Returns whether a role is limited to pseudonyms. While the node shuts down, the setting
    /// cannot be read, and every role counts as limited.
    pub fn is_pseudonymous(&self, role: Role) -> bool {
        self.control.read(|log| log.privacy().pseudonymous_roles().contains(&role)).unwrap_or(true)
    }

    /// Authenticates a request.
    ///
    /// # Errors
    /// Returns 401 if the credentials are missing or invalid, 403 if the user lacks a required
    /// second factor, and 503 if the node cannot tell.
    pub fn authenticate(&self, headers: &HeaderMap) -> Result<AuthenticatedCaller, Problem> {
        let caller = self.authenticate_any_factor(headers)?;
        if self.needs_second_factor(&caller)? { Err(second_factor_required()) } else { Ok(caller) }
    }

    fn needs_second_factor(&self, caller: &AuthenticatedCaller) -> Result<bool, Problem> {
        self.control.read(|log| log.needs_second_factor(caller))
    }

    /// Like [`Self::authenticate`], but also admits a user who lacks a required second factor.
    pub fn authenticate_any_factor(
        &self,
        headers: &HeaderMap,
    ) -> Result<AuthenticatedCaller, Problem> {
        let caller = self.identify(headers)?;
        let name = &caller.name;
        if tokens::is_oidc_user(name)
            && self.control.reader().is_some_and(|log| log.is_disabled_for_tenant(name))
        {
            return Err(Problem::forbidden(format!("user {name} is disabled")));
        }
        Ok(caller)
    }

    /// Returns the caller behind a JWT of the OIDC issuer, a session or an API key.
    fn identify(&self, headers: &HeaderMap) -> Result<AuthenticatedCaller, Problem> {
        let Some(secret) = extract_secret(headers, &self.cookie) else {
            return Err(Problem::unauthorized(
                "sign in, or send `Authorization: Bearer KEY` (see `watchfire access key`)",
            ));
        };
        if let Some(issuer) = &self.issuer
            && tokens::is_jwt(secret)
        {
            let tenant = self.tenant.as_deref();
            return self.control.read(|log| issuer.authenticate(secret, log.access(), tenant))?;
        }

        let id = TokenId::from_secret(secret.as_bytes());
        match self.control.authenticate(&id, self.clock.wall())? {
            Some(caller) => Ok(caller),
            // The key may be too new for this node. Shippers drop a batch after a 401, so ask for a
            // retry instead.
            None if self.control.may_be_behind() => Err(Problem::unavailable(
                "this node does not know the session or API key, but may be behind the cluster; \
                 retry later or on another node",
            )),
            None => Err(Problem::unauthorized("the session or API key is invalid or has expired")),
        }
    }
}
