//! Endpoints to list, test and change rules.
//!
//! A cluster keeps all added, edited and disabled rules in one document. A change replaces the
//! version that it was computed from, and fails if another change came first.

use super::body::Object;
use super::guard::require_permission;
use super::problem::Problem;
use super::{ApiState, SharedState};
use admin::rules::Rule;
use admin::rules::{RuleCatalog, RuleChange, RuleTest};
use axum::extract::Path;
use axum::http::StatusCode;
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::control_log::{ControlLog, Document};
use coordination::roles::{Permission, Resource};
use pipeline::adapters::documents::RULES;
use pipeline::adapters::parsers::PARSERS;
use platform::task::spawn_blocking;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(list_rules, add_rule))
        .routes(routes!(read_rule, change_rule))
        .routes(routes!(test_rule))
}

/// Records to test a rule with.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RuleTestRequest {
    /// Log records in any supported format, up to 128 KiB.
    records: String,
    /// An unsaved version of the rule to test instead. Requires `playbooks:write`.
    yaml: Option<String>,
}

fn rule_document(log: &ControlLog) -> Option<Document> {
    log.documents().all().get(RULES).cloned()
}

impl ApiState {
    /// Returns the cluster's rules, or the built-in ones in standalone mode.
    pub async fn rule_catalog(&self) -> Result<Arc<RuleCatalog>, Problem> {
        let document = self.control.read(rule_document)?;
        Ok(self.rules.get(self.findings.cluster().zip(document)).await?)
    }

    /// Replaces the given version of the rule document, and waits until this node has the new one.
    async fn put_rules(&self, version: Option<u64>, text: &[u8]) -> Result<(), Problem> {
        self.cluster()?.put_document(RULES, version, text).await?;
        let is_newer =
            |log: &ControlLog| rule_document(log).map(|document| document.version) != version;
        self.wait_for_applied(|log| is_newer(log).then_some(())).await
    }

    /// Returns the cluster's parsers, or the built-in ones in standalone mode.
    pub async fn parsers(&self) -> Result<parsers::Parsers, Problem> {
        let has_added = self.control.read(|log| log.documents().all().contains_key(PARSERS))?;
        match self.findings.cluster().filter(|_| has_added) {
            Some(cluster) => Ok(cluster.parsers().await?),
            None => Ok(parsers::Parsers::default()),
        }
    }
}

/// List rules
#[utoipa::path(
    get,
    path = "/api/v1/rules",
    tag = "cluster",
    responses((status = 200, description = "The built-in and added rules.", body = RuleList)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn list_rules(api: SharedState) -> Result<Json<RuleList>, Problem> {
    Ok(Json(RuleList { rules: api.rule_catalog().await?.rules.clone() }))
}

/// The rules of the cluster.
#[derive(Serialize, ToSchema)]
struct RuleList {
    /// The built-in and added rules.
    rules: Vec<Rule>,
}

/// A rule that was added.
#[derive(Serialize, ToSchema)]
struct AddedRule {
    /// The rule's ID.
    id: String,
}

/// A rule with its text.
#[derive(Serialize, ToSchema)]
struct RuleDetails {
    #[serde(flatten)]
    rule: Rule,
    /// The text in use.
    yaml: String,
    /// The text before any edit.
    original: String,
}

/// A new rule.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewRule {
    /// One Sigma rule.
    yaml: String,
    enabled: bool,
}

/// Add a rule on all nodes
#[utoipa::path(
    post,
    path = "/api/v1/rules",
    tag = "cluster",
    request_body = NewRule,
    responses((status = 201, description = "The rule's `id`.", body = AddedRule)),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
async fn add_rule(
    api: SharedState,
    Json(Object(NewRule { yaml, enabled })): Json<Object<NewRule>>,
) -> Result<(StatusCode, Json<AddedRule>), Problem> {
    let catalog = api.rule_catalog().await?;
    let version = catalog.version;
    let added = spawn_blocking(move || catalog.add(&yaml, enabled)).await;
    let added = added.map_err(Problem::internal)??;
    let id = added.id;
    api.put_rules(version, &added.document).await?;
    Ok((StatusCode::CREATED, Json(AddedRule { id })))
}

/// Read a rule
#[utoipa::path(
    get,
    path = "/api/v1/rules/{id}",
    tag = "cluster",
    params(("id" = String, Path, description = "The rule's ID or title.")),
    responses((status = 200, description = "The rule, with its `yaml` and its `original` text.",
               body = RuleDetails)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn read_rule(api: SharedState, Path(id): Path<String>) -> Result<Json<RuleDetails>, Problem> {
    let catalog = api.rule_catalog().await?;
    let rule = catalog.find(&id)?.clone();
    Ok(Json(RuleDetails { yaml: rule.yaml.clone(), original: rule.original.clone(), rule }))
}

/// Edit, disable or enable a rule on all nodes
#[utoipa::path(
    patch,
    path = "/api/v1/rules/{id}",
    tag = "cluster",
    params(("id" = String, Path, description = "The rule's ID or title.")),
    request_body = RuleChange,
    responses((status = 204, description = "The change is being distributed to all nodes.")),
    extensions(("x-permission" = json!("playbooks:write"))),
)]
async fn change_rule(
    api: SharedState,
    Path(id): Path<String>,
    Json(Object(change)): Json<Object<RuleChange>>,
) -> Result<StatusCode, Problem> {
    let catalog = api.rule_catalog().await?;
    let version = catalog.version;
    let changed = spawn_blocking(move || catalog.change(&id, &change)).await;
    // `None` means that the rule is already as requested.
    let Some(text) = changed.map_err(Problem::internal)?? else {
        return Ok(StatusCode::NO_CONTENT);
    };
    api.put_rules(version, &text).await.map(|()| StatusCode::NO_CONTENT)
}

/// Test a rule against records
///
/// Nothing is stored, and the records create no findings.
#[utoipa::path(
    post,
    path = "/api/v1/rules/{id}/tests",
    tag = "cluster",
    params(("id" = String, Path, description = "The rule's ID or title.")),
    request_body = RuleTestRequest,
    responses((status = 200, description = "The matches, or why the closest record did not match.",
               body = RuleTest)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn test_rule(
    api: SharedState,
    Extension(caller): Extension<AuthenticatedCaller>,
    Path(id): Path<String>,
    Json(Object(RuleTestRequest { records, yaml })): Json<Object<RuleTestRequest>>,
) -> Result<Json<RuleTest>, Problem> {
    if yaml.is_some() {
        require_permission(&caller, Permission::Write(Resource::Playbooks))?;
    }
    Ok(Json(api.rule_catalog().await?.test(id, yaml, records, api.parsers().await?).await?))
}
