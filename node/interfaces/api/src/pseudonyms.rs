//! The routes for roles that are limited to pseudonyms.
//!
//! Such roles see a stable stand-in like `p-3fa2c9d1e0` for each account, host and address. To
//! reveal one, the known names are searched for the one that has this pseudonym.

use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::Json;
use axum::extract::{Path, Query};
use cluster::replication::Replication;
use privacy::pseudonyms::{PAGE_SIZE, PseudonymousIncident, Pseudonyms};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use utoipa::{IntoParams, ToSchema};

/// The incidents to list.
#[derive(Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields, default)]
pub struct PseudonymQuery {
    /// Include closed incidents.
    pub closed: bool,
    /// The number of incidents to skip.
    pub offset: usize,
}

/// A request to reveal a name.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RevealRequest {
    /// The justification, for the audit log.
    reason: String,
}

/// The name behind a pseudonym.
#[derive(Serialize, ToSchema)]
pub struct RevealedName {
    /// The account, host or address.
    name: String,
}

impl ApiState {
    /// Returns the keyed mapping from names to pseudonyms, and this node's copy of the findings.
    /// The key exists only once a role has been limited to pseudonyms.
    fn pseudonyms(&self) -> Result<(Pseudonyms, Arc<Replication>), Problem> {
        let key = self.control.read(|log| log.privacy().pseudonym_key())?;
        let replica = self.replica.get().and_then(std::sync::Weak::upgrade);
        let unused = "no role has been limited to pseudonyms; see `watchfire privacy pseudonyms`";
        key.map(Pseudonyms).zip(replica).ok_or_else(|| Problem::not_found(unused))
    }

    /// Returns a page of incidents without names, in queue order.
    pub async fn pseudonymous_incidents(
        &self,
        query: &PseudonymQuery,
    ) -> Result<Vec<PseudonymousIncident>, Problem> {
        let (pseudonyms, findings) = self.pseudonyms()?;
        let mut all = self.findings.incident_list(None).await?;
        if query.closed {
            all = self.findings.with_settled(all).await?;
        }
        let selected =
            all.incidents.iter().filter(|incident| query.closed || !incident.is_closed());
        let page = selected.skip(query.offset).take(PAGE_SIZE);
        Ok(page.map(|incident| pseudonyms.incident(incident, |id| findings.get(id))).collect())
    }
}

/// List incidents with pseudonyms
///
/// Returns up to 100 incidents in queue order, without names, IDs or free text. Roles that are
/// limited to pseudonyms can read nothing else.
#[utoipa::path(
    get,
    path = "/api/v1/pseudonyms/incidents",
    operation_id = "pseudonymous_incidents",
    tag = "findings",
    params(PseudonymQuery),
    responses((status = 200, description = "The incidents.", body = Vec<PseudonymousIncident>)),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn incidents(
    api: SharedState,
    Query(query): Query<PseudonymQuery>,
) -> Result<Json<Vec<PseudonymousIncident>>, Problem> {
    api.pseudonymous_incidents(&query).await.map(Json)
}

/// Reveal the name behind a pseudonym
///
/// The audit log records the pseudonym and the reason first, but not the name.
#[utoipa::path(
    post,
    path = "/api/v1/pseudonyms/{pseudonym}/reveal",
    tag = "findings",
    params(("pseudonym" = String, Path, description = "A pseudonym, such as `p-3fa2c9d1e0`.")),
    request_body = RevealRequest,
    responses((status = 200, description = "The name.", body = RevealedName)),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub async fn reveal(
    api: SharedState,
    Path(pseudonym): Path<String>,
    Json(RevealRequest { reason }): Json<RevealRequest>,
) -> Result<Json<RevealedName>, Problem> {
    if reason.trim().is_empty() {
        return Err(Problem::bad_request("give a reason, which is recorded in the audit log"));
    }

    let (pseudonyms, findings) = api.pseudonyms()?;
    let mut name = None;
    findings
        .for_each(|finding| {
            if name.is_none() {
                name = pseudonyms.reveal(&pseudonym, finding);
            }
        })
        .await;
    if name.is_none() {
        // Findings may know a host only by its address, while their incident shows its name.
        let all = api.findings.all_incidents().await?;
        let mut names = all.incidents.iter().map(|incident| incident.summary.entity.to_string());
        name = names.find(|name| pseudonyms.of(name) == pseudonym);
    }

    let name = name.ok_or_else(|| Problem::not_found("no finding has this pseudonym"))?;
    Ok(Json(RevealedName { name }))
}
