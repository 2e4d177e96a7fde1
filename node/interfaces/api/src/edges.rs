//! Endpoints for edge nodes: those that they call, and their list.
//!
//! An edge node is invited with a token, which holds an API key named `NAME (invited)`. Joining
//! replaces that key with one named `NAME`, of which the edge node sends only the hash.
//!
//! The *hub* is this node's service that accepts their reports and serves their downloads.

use super::body::read_body;
use super::guard::extract_secret;
use super::limits::{KEY_DAYS, SECS_PER_DAY};
use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::body::Body;
use axum::extract::Path;
use axum::http::{HeaderMap, StatusCode};
use axum::{Extension, Json};
use coordination::control_log::access::{AccessToken, AuthenticatedCaller, TokenId, TokenKind};
use coordination::control_log::{Command, CommandReply};
use std::sync::Arc;
use uplink::protocol::{self, MAX_REPORT_BYTES};
use uplink::{EdgeHub, EdgeStatus, EdgeToken};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

type Caller = Extension<AuthenticatedCaller>;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(list_edges))
        .routes(routes!(join))
        .routes(routes!(report))
        .routes(routes!(download))
}

fn unavailable(error: impl ToString) -> Problem {
    Problem::unavailable(error.to_string())
}

impl ApiState {
    pub fn edge_nodes(&self) -> Vec<EdgeStatus> {
        self.edges.get().map(|hub| hub.list()).unwrap_or_default()
    }

    /// Returns the hub, if the caller is an edge node that has joined.
    fn hub_for(&self, caller: &AuthenticatedCaller) -> Result<&EdgeHub, Problem> {
        if caller.name.ends_with(EdgeToken::KEY_SUFFIX) {
            return Err(Problem::forbidden(
                "a token only allows joining; run `watchfire edge join`",
            ));
        }
        Ok(self.edges.get().ok_or_else(|| unavailable("the node is starting"))?)
    }
}

/// List edge nodes
#[utoipa::path(
    get,
    path = "/api/v1/edges",
    tag = "logs",
    responses((status = 200, description = "The edge nodes, by name.", body = [EdgeStatus])),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn list_edges(api: SharedState) -> Json<Vec<EdgeStatus>> {
    Json(api.edge_nodes())
}

/// Join as an edge node
///
/// For `watchfire edge join`. Replaces the key of a token with the key whose hash is the body.
#[utoipa::path(
    post,
    path = "/api/v1/uplink/join",
    tag = "logs",
    request_body(content = String, content_type = "application/octet-stream"),
    responses((status = 204, description = "The new key is valid.")),
    extensions(("x-permission" = json!("uplink:write"))),
)]
async fn join(
    api: SharedState,
    Extension(caller): Caller,
    headers: HeaderMap,
    body: Body,
) -> Result<StatusCode, Problem> {
    let name = caller.name.strip_suffix(EdgeToken::KEY_SUFFIX);
    let name = name.ok_or_else(|| Problem::conflict("this edge node has already joined"))?;
    let hash = <[u8; 32]>::try_from(&*read_body(body, 32).await?);
    let id =
        TokenId(hash.map_err(|_| Problem::bad_request("the body must be a hash of 32 bytes"))?);

    let invitation = extract_secret(&headers, &api.cookie).unwrap_or_default();
    api.audit(&caller, "POST /api/v1/uplink/join", format!("joined with key {id}")).await?;

    let since = api.wall();
    let lifetime = f64::from(*KEY_DAYS.end()) * SECS_PER_DAY;
    let pass = AccessToken {
        kind: TokenKind::Key,
        name: name.into(),
        role: caller.role,
        by: caller.name.clone(),
        since,
        until: since.plus_secs(lifetime),
    };

    let invitation = TokenId::from_secret(invitation.as_bytes());
    // Of concurrent calls, only one succeeds. A failure leaves the invitation valid.
    let exchange = Command::ReplaceToken { old: invitation, id, pass: Box::new(pass) };
    if api.control.propose(exchange).await? != CommandReply::Done {
        return Err(Problem::conflict("the token has already been used"));
    }

    // Respond only once this node accepts the new key, so that the edge node can use it at once.
    api.wait_for_applied(|log| log.authenticate(&id, since)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Report the findings of an edge node
///
/// For edge nodes, in an internal format. Repeating a report changes nothing.
#[utoipa::path(
    post,
    path = "/api/v1/uplink/reports",
    tag = "logs",
    request_body(content = String, content_type = "application/octet-stream"),
    responses((status = 200, description = "The findings are stored.", body = String,
               content_type = "application/octet-stream")),
    extensions(("x-permission" = json!("uplink:write"))),
)]
async fn report(
    api: SharedState,
    Extension(caller): Caller,
    body: Body,
) -> Result<Vec<u8>, Problem> {
    let hub = api.hub_for(&caller)?;
    let report = protocol::decode(&read_body(body, MAX_REPORT_BYTES).await?).map_err(|error| {
        Problem::bad_request(format!("{error}; upgrade the cluster before its edge nodes"))
    })?;

    let reply = hub.accept(&caller.name, report).await.map_err(unavailable)?;
    protocol::encode(&reply).map_err(unavailable)
}

/// Download rules or models for an edge node
#[utoipa::path(
    get,
    path = "/api/v1/uplink/blobs/{hash}",
    tag = "logs",
    params(("hash" = String, Path, description = "The BLAKE3 hash of the content.")),
    responses((status = 200, description = "The content.", body = String,
               content_type = "application/octet-stream")),
    extensions(("x-permission" = json!("uplink:write"))),
)]
async fn download(
    api: SharedState,
    Extension(caller): Caller,
    Path(hash): Path<String>,
) -> Result<Vec<u8>, Problem> {
    let hash = blake3::Hash::from_hex(hash).map_err(|_| Problem::bad_request("invalid hash"))?;
    let blob = api.hub_for(&caller)?.blob(hash.into()).await.map_err(unavailable)?;
    blob.ok_or_else(|| Problem::not_found("this node does not have that content"))
}
