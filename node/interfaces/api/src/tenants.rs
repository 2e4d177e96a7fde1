//! Endpoints for the list of tenants, the queue over several of them, and a tenant's brand.

use super::problem::Problem;
use super::{ApiState, SharedState};
use admin::{Gathered, IncidentSelection, IncidentView};
use axum::extract::Query;
use axum::http::Uri;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, HeaderMap};
use axum::response::{AppendHeaders, IntoResponse};
use axum::routing::get;
use axum::{Extension, Json, Router};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::control_log::tenants::{Brand, DEFAULT_TENANT, Quotas};
use coordination::roles::Role;
use domain::{Text, lock};
use futures_util::future::join_all;
use http_server::assets::cache_control;
use incidents::IncidentRecord;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::sync::Arc;
use tenancy::Usage;
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new().routes(routes!(list_tenants)).routes(routes!(queue))
}

/// Returns the routes of a tenant's logo and colour, which its sign-in page needs, too.
pub fn brand_routes() -> Router<Arc<ApiState>> {
    let logo = async |api: SharedState, uri: Uri| {
        let logo = api.brand().logo.ok_or_else(|| Problem::not_found("the tenant has no logo"))?;
        let headers = [(CONTENT_TYPE, "image/png"), (CACHE_CONTROL, cache_control(&uri, &logo))];
        Ok::<_, Problem>((headers, logo))
    };
    let style = async |api: SharedState, uri: Uri| {
        let style = api.brand().colour.map(brand_style).unwrap_or_default();
        ([(CONTENT_TYPE, "text/css"), (CACHE_CONTROL, cache_control(&uri, &style))], style)
    };
    Router::new().route("/logo.png", get(logo)).route("/brand.css", get(style))
}

/// Returns the stylesheet for a tenant's colour. Text does not get the colour, because its contrast
/// would depend on it.
pub fn brand_style(rgb: [u8; 3]) -> String {
    let colour = formatting::hex(&rgb);
    format!("body{{border-top:4px solid #{colour}}}.brand svg{{color:#{colour}}}")
}

/// A tenant in a [`Queue`], with the caller's role there.
pub struct QueueTenant {
    pub name: Text,
    pub role: Role,
    /// The number of its selected incidents, or `None` if they could not be read.
    pub count: Option<usize>,
}

/// An incident in a [`Queue`].
pub struct TenantIncident {
    pub tenant: Text,
    pub incident: IncidentRecord,
}

/// The incidents of several tenants.
#[derive(Default)]
pub struct Queue {
    /// The tenants in which the caller has a role.
    pub tenants: Vec<QueueTenant>,
    /// The most urgent incidents, each with its tenant.
    pub incidents: Vec<TenantIncident>,
}

/// A tenant whose incidents the caller may read.
struct ReadableTenant {
    name: Text,
    role: Role,
    api: Arc<ApiState>,
}

impl ApiState {
    /// Returns the tenant's brand. Its title defaults to the tenant's name.
    pub fn brand(&self) -> Brand {
        let brand = self
            .control
            .reader()
            .and_then(|log| log.tenant_settings(|settings| settings.brand.clone()));
        let brand = brand.unwrap_or_default();
        Brand { title: brand.title.or_else(|| self.tenant.clone()), ..brand }
    }

    /// Returns whether this is the default tenant of a cluster that has others.
    pub fn has_tenants(&self) -> bool {
        !lock(&self.tenants).is_empty()
    }

    /// Returns the tenants whose incidents the request's credentials may read, with the role.
    fn readable_tenants(self: &Arc<Self>, headers: &HeaderMap) -> Vec<ReadableTenant> {
        let others: Vec<_> =
            lock(&self.tenants).values().map(|tenant| Arc::clone(&tenant.state)).collect();
        let readable = |api: Arc<Self>| {
            let role = api
                .authenticate(headers)
                .ok()
                .filter(|caller| api.may_read_names(caller.role))?
                .role;
            let name = api.tenant.clone().unwrap_or(DEFAULT_TENANT.into());
            Some(ReadableTenant { name, role, api })
        };
        [Arc::clone(self)].into_iter().chain(others).filter_map(readable).collect()
    }

    /// Returns up to `limit` incidents of all tenants that the request's credentials may read.
    pub async fn queue(
        self: &Arc<Self>,
        headers: &HeaderMap,
        wanted: &IncidentSelection,
        limit: usize,
    ) -> Queue {
        let tenants = self.readable_tenants(headers);
        let mut queue = Queue::default();
        let lists = join_all(tenants.iter().map(|tenant| tenant.api.incident_list())).await;

        let mut selected = Vec::new();
        for (ReadableTenant { name, role, .. }, list) in tenants.iter().zip(&lists) {
            let before = selected.len();
            let own = list.iter().flat_map(|list| &list.incidents);
            selected.extend(
                own.filter(|incident| wanted.matches(incident)).map(|incident| (name, incident)),
            );
            queue.tenants.push(QueueTenant {
                name: name.clone(),
                role: *role,
                count: list.is_ok().then(|| selected.len() - before),
            });
        }

        // Within a severity, the oldest comes first. Risk scores cannot order this list, because
        // they depend on how each tenant has labelled its own findings.
        selected
            .sort_by_key(|(_, incident)| (Reverse(incident.summary.severity), incident.opened_at));
        let first = selected.into_iter().take(limit).map(|(name, incident)| TenantIncident {
            tenant: name.clone(),
            incident: incident.clone(),
        });
        Queue { incidents: first.collect(), ..queue }
    }
}

/// A tenant with its quotas and usage.
#[derive(Serialize, ToSchema)]
struct TenantView {
    /// The name, as in the path prefix `/t/NAME`.
    name: String,
    /// The name in the console and in reports.
    title: Option<String>,
    /// The limits on each node.
    quotas: Quotas,
    /// The usage of all reachable nodes.
    usage: Usage,
}

/// List tenants
///
/// In the default tenant, returns the tenants in which the caller has a role, or all for an
/// administrator. In another tenant, returns only that one. The `X-Unreachable` header names the
/// nodes whose usage is missing.
#[utoipa::path(
    get,
    path = "/api/v1/tenants",
    tag = "access",
    responses((status = 200, description = "The tenants, by name.", body = [TenantView])),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn list_tenants(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, Problem> {
    let Gathered { found: mut all, missing } = api.cluster()?.tenants().await?;
    if caller.role != Role::Admin {
        let readable = api.readable_tenants(&headers);
        all.retain(|name, _| readable.iter().any(|tenant| tenant.name == *name));
    }

    let views = all.into_iter().map(|(name, tenant)| TenantView {
        name: name.to_string(),
        title: tenant.settings.brand.title.map(|title| title.to_string()),
        quotas: tenant.settings.quotas,
        usage: tenant.usage,
    });
    Ok((AppendHeaders([("x-unreachable", missing.join(","))]), Json(views.collect::<Vec<_>>())))
}

/// Filters for the queue.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct QueueQuery {
    /// `open`, `in-progress`, `closed` or `all`. By default, all that are not closed.
    status: Option<String>,
    /// The maximum number of incidents. Defaults to 1,000.
    limit: Option<u16>,
}

/// An incident with its tenant.
#[derive(Serialize, ToSchema)]
struct QueuedIncident {
    /// The tenant. Its incidents are under `/t/TENANT/api/v1/incidents`.
    tenant: String,
    /// The incident.
    incident: IncidentView,
}

/// List the incidents of several tenants
///
/// Returns the incidents of every tenant in which the caller has a role, without those that are
/// folded as noise. `X-Total-Count` holds their number, and `X-Unreachable` names the tenants that
/// could not be read.
#[utoipa::path(
    get,
    path = "/api/v1/queue",
    tag = "findings",
    params(QueueQuery),
    responses((status = 200, description = "By severity, oldest first.", body = [QueuedIncident])),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn queue(
    api: SharedState,
    headers: HeaderMap,
    Query(QueueQuery { status, limit }): Query<QueueQuery>,
) -> Result<impl IntoResponse, Problem> {
    let mut wanted =
        IncidentSelection::new(status.as_deref(), None).map_err(Problem::bad_request)?;
    wanted.is_folded = Some(false);
    let Queue { tenants, incidents } =
        api.queue(&headers, &wanted, limit.unwrap_or(1_000).into()).await;

    let total: usize = tenants.iter().filter_map(|tenant| tenant.count).sum();
    let unreadable = tenants.iter().filter(|tenant| tenant.count.is_none());
    let failed: Vec<_> = unreadable.map(|tenant| &*tenant.name).collect();
    let view = |TenantIncident { tenant, incident }: &TenantIncident| QueuedIncident {
        tenant: tenant.to_string(),
        incident: IncidentView::from(incident),
    };
    let counts = [("x-total-count", total.to_string()), ("x-unreachable", failed.join(","))];
    Ok((AppendHeaders(counts), Json(incidents.iter().map(view).collect::<Vec<_>>())))
}
