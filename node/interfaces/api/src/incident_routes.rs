//! Endpoints to read, triage, comment on, merge and split incidents.

mod opening;
mod pins;

use super::body::{Object, deserialize_ids};
use super::findings::{RequestedStatus, deserialize_present, parse_severity};
use super::problem::Problem;
use super::{ApiState, SharedState};
use admin::{HistoryEntry, IncidentSelection, IncidentView};
use axum::extract::{Path, Query};
use axum::http::HeaderMap;
use axum::http::StatusCode;
use axum::http::header::CONTENT_DISPOSITION;
use axum::response::{AppendHeaders, Html, IntoResponse};
use axum::{Extension, Json};
use coordination::control_log::access::AuthenticatedCaller;
use coordination::roles::{Permission, Resource};
use domain::{FindingId, Text};
use incidents::{
    Action, Annotation, ClosingReason, CommentId, IncidentId, IncidentList, IncidentRecord, Update,
};
use report::story_views::{AnswerView, StepView, StoryView};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

type Caller = Extension<AuthenticatedCaller>;

pub fn routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(incidents, opening::open_incident))
        .routes(routes!(incident, update_incident))
        .routes(routes!(add_comment))
        .routes(routes!(edit_comment, erase_comment))
        .routes(routes!(merge_incidents))
        .routes(routes!(unmerge_incidents))
        .routes(routes!(split_incident))
        .routes(routes!(pins::pin_event))
        .routes(routes!(pins::unpin_event))
        .routes(routes!(super::incident_timeline::incident_timeline))
        .routes(routes!(case_report))
}

/// An incident with its history.
#[derive(Serialize, ToSchema)]
struct IncidentDetails {
    #[serde(flatten)]
    incident: IncidentView,
    /// The changes and comments, oldest first.
    history: Vec<HistoryEntry>,
    /// The answers about an intrusion. Only `GET` has this and the next two.
    #[serde(skip_serializing_if = "Option::is_none")]
    answers: Option<Vec<AnswerView>>,
    /// The most significant steps, by place and then by time.
    #[serde(skip_serializing_if = "Option::is_none")]
    story: Option<Vec<StepView>>,
    /// The reasons why steps may be missing.
    #[serde(skip_serializing_if = "Option::is_none")]
    search_gaps: Option<Vec<String>>,
}

/// A comment that was added or edited.
#[derive(Serialize, ToSchema)]
struct WrittenComment {
    /// The comment's ID.
    #[schema(value_type = String)]
    id: Option<CommentId>,
}

impl ApiState {
    /// Returns all incidents. They are transferred only if they have changed since the last call.
    pub async fn incident_list(&self) -> Result<Arc<IncidentList>, admin::Error> {
        let fetch = async |known: Option<_>| self.findings.incident_list(known.as_ref()).await;
        self.known_incidents.get(self.now(), fetch).await
    }

    async fn incident(&self, id: IncidentId) -> Result<IncidentRecord, admin::Error> {
        self.findings.resolve_incident(&*self.incident_list().await?, id).await
    }

    async fn incident_details(&self, id: IncidentId) -> Result<Json<IncidentDetails>, Problem> {
        let incident = IncidentView::from(&self.incident(id).await?);
        let history = self.findings.incident_history(id).await?.iter().map(Into::into).collect();
        Ok(Json(IncidentDetails {
            incident,
            history,
            answers: None,
            story: None,
            search_gaps: None,
        }))
    }

    /// Carries out an action, and returns the ID of the comment that it wrote, if any.
    async fn act(
        &self,
        id: IncidentId,
        action: Action,
        caller: &Caller,
    ) -> Result<Option<CommentId>, Problem> {
        // The store of a standalone run must have a single writer, so actions run one at a time.
        let _guard = self.triage_lock.lock().await;
        let outcome = self.findings.act_on_incident(id, action, &caller.name).await;
        self.known_incidents.invalidate(self.now());
        Ok(outcome?.comment)
    }
}

/// Filters and pagination for the list of incidents.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct IncidentQuery {
    /// `open`, `in-progress`, `closed` or `all`. By default, all that are not closed.
    status: Option<String>,
    /// Only this user's incidents, or the unassigned ones if the value is empty.
    assignee: Option<String>,
    /// `false` selects the queue, and `true` the incidents folded as noise. Both by default.
    folded: Option<bool>,
    /// Only incidents with a finding that matches this search, as in `/api/v1/findings`.
    q: Option<String>,
    /// Whether to use the caller's default filter if there is no `q`.
    #[serde(default)]
    default_filter: bool,
    /// The maximum number of incidents; all by default.
    limit: Option<u32>,
    /// The number of incidents to skip.
    offset: Option<u32>,
}

/// List incidents
///
/// Returns incidents with their triage state and recommended next steps, as printed by
/// `watchfire incidents list --output json`. The `X-Total-Count` header holds the total across all
/// pages. All findings are grouped, so `X-Findings-Omitted` is always 0. Under concurrent requests,
/// the list may be a second old, but it reflects all triage done through this node's API.
#[utoipa::path(
    get,
    path = "/api/v1/incidents",
    tag = "findings",
    params(IncidentQuery),
    responses((status = 200, description = "By severity and then risk, folded ones last.",
               body = [IncidentView])),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn incidents(
    api: SharedState,
    caller: Caller,
    Query(query): Query<IncidentQuery>,
) -> Result<impl IntoResponse, Problem> {
    let IncidentQuery { status, assignee, folded, mut q, default_filter, limit, offset } = query;
    if default_filter && q.is_none() {
        q = api.default_filter_of(&caller)?;
    }

    let mut wanted =
        IncidentSelection::new(status.as_deref(), assignee).map_err(Problem::bad_request)?;
    let list = api.incident_list().await?;
    wanted.is_folded = folded;
    let search = search::findings::Query::parse(q.as_deref().unwrap_or_default(), api.wall());
    let search = search.map_err(Problem::bad_request)?;
    let list = api.findings.prepare_selection(&mut wanted, &search, list).await?;

    let matching = || list.incidents.iter().filter(|incident| wanted.matches(incident));
    let page =
        matching().skip(offset.unwrap_or(0) as usize).take(limit.unwrap_or(u32::MAX) as usize);
    let page: Vec<IncidentView> = page.map(Into::into).collect();
    let counts = [("x-total-count", matching().count() as u64), ("x-findings-omitted", 0)];
    Ok((AppendHeaders(counts), Json(page)))
}

/// Show an incident
///
/// Every ID that the incident has had resolves to it. `history` holds its changes and comments,
/// oldest first. `answers` and `story` describe an intrusion.
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{id}",
    tag = "findings",
    params(("id" = String, Path, description = "The incident ID.")),
    responses((status = 200, description = "The incident.", body = IncidentDetails)),
    extensions(("x-permission" = json!("*:read"))),
)]
async fn incident(
    api: SharedState,
    Path(id): Path<IncidentId>,
) -> Result<Json<IncidentDetails>, Problem> {
    let StoryView { answers, story, search_gaps } =
        api.findings.story(&api.incident(id).await?).await?;
    let Json(details) = api.incident_details(id).await?;
    Ok(Json(IncidentDetails {
        answers: Some(answers),
        story: Some(story),
        search_gaps: Some(search_gaps),
        ..details
    }))
}

/// Export a case report
///
/// Returns one HTML file with the answers, the story, the comments, the conclusion, the responses
/// and the hashes of the evidence.
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{id}/report",
    tag = "findings",
    params(("id" = String, Path, description = "The incident ID.")),
    responses((status = 200, description = "The report.", content((String = "text/html")))),
    extensions(("x-permission" = json!("events:search"))),
)]
async fn case_report(
    api: SharedState,
    Path(id): Path<IncidentId>,
) -> Result<impl IntoResponse, Problem> {
    let page = api.findings.case(id).await?.page();
    let file = format!("attachment; filename=\"{id}.html\"");
    Ok(([(CONTENT_DISPOSITION, file)], Html(page)))
}

/// Full finding IDs.
#[derive(Deserialize)]
struct FindingIds(#[serde(deserialize_with = "deserialize_ids")] Vec<FindingId>);

/// A change of an incident. Only the given fields change.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct IncidentUpdateRequest {
    /// The triage status.
    status: Option<RequestedStatus>,
    /// The reason for closing: `true_positive` or `false_positive`, which also label the findings,
    /// `expected`, `duplicate` or `undetermined`.
    #[schema(value_type = Option<String>, example = "true_positive")]
    reason: Option<ClosingReason>,
    /// The assigned user; `null` removes the assignee.
    #[serde(default, deserialize_with = "deserialize_present")]
    #[schema(value_type = Option<String>)]
    assignee: Option<Option<String>>,
    /// Whether the attack has been contained.
    contained: Option<bool>,
    /// The findings that the analyst saw. Only their status changes; the default is all.
    #[schema(value_type = Option<Vec<String>>)]
    findings: Option<FindingIds>,
    /// A severity in place of the detected one, which `null` restores. New evidence ends a lower
    /// severity.
    #[serde(default, deserialize_with = "deserialize_present")]
    #[schema(value_type = Option<String>, example = "high")]
    severity: Option<Option<String>>,
    /// The tags to add. Each is one word of up to 40 characters.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    add_tags: Vec<Text>,
    /// The tags to remove.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    remove_tags: Vec<Text>,
}

impl IncidentUpdateRequest {
    /// Returns the changes of tags and severity. They are separate actions from the triage update.
    fn annotations(&self) -> Result<Vec<Annotation>, Problem> {
        let mut annotations = Vec::new();
        if !self.add_tags.is_empty() || !self.remove_tags.is_empty() {
            annotations.push(Annotation::Tags {
                add: self.add_tags.clone(),
                remove: self.remove_tags.clone(),
            });
        }
        if let Some(name) = &self.severity {
            annotations
                .push(Annotation::Severity(name.as_deref().map(parse_severity).transpose()?));
        }
        Ok(annotations)
    }
}

/// Triage an incident
///
/// An incident stays open if it has an open finding that is not listed in `findings`.
#[utoipa::path(
    patch,
    path = "/api/v1/incidents/{id}",
    tag = "findings",
    params(("id" = String, Path, description = "The incident ID.")),
    request_body = IncidentUpdateRequest,
    responses((status = 200, description = "The updated incident.", body = IncidentDetails)),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn update_incident(
    api: SharedState,
    caller: Caller,
    Path(id): Path<IncidentId>,
    Json(Object(request)): Json<Object<IncidentUpdateRequest>>,
) -> Result<(HeaderMap, Json<IncidentDetails>), Problem> {
    let annotations = request.annotations()?;
    let IncidentUpdateRequest { status, reason, assignee, contained, findings, .. } = request;
    let status = status.map(Into::into);
    let assignee = assignee.map(|name| name.map(Into::into));
    let mut update = Update { status, reason, assignee, contained, findings: None };

    // `findings` only narrows an update, so it is set after this check.
    let has_update = update != Update::default();
    if !has_update && annotations.is_empty() {
        return Err(Problem::invalid(
            "specify at least one of status, assignee, contained, severity or tags",
        ));
    }
    update.findings = findings.map(|ids| ids.0);

    let mut warnings = HeaderMap::new();
    // Only a new assignee is validated: the current one may have been disabled since.
    if let Some(Some(name)) = &mut update.assignee
        && !api.incident(id).await?.assignees.contains(name)
    {
        *name = api.resolve_assignee(name, &caller, &mut warnings)?;
    }

    for annotation in annotations {
        api.act(id, Action::Annotate(annotation), &caller).await?;
    }
    if has_update {
        api.act(id, Action::Update(update), &caller).await?;
    }
    Ok((warnings, api.incident_details(id).await?))
}

/// A comment on an incident.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct CommentRequest {
    /// Plain text of up to 4,096 bytes.
    text: String,
}

/// Comment on an incident
#[utoipa::path(
    post,
    path = "/api/v1/incidents/{id}/comments",
    tag = "findings",
    params(("id" = String, Path, description = "The incident ID.")),
    request_body = CommentRequest,
    responses((status = 201, description = "The comment.", body = WrittenComment)),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn add_comment(
    api: SharedState,
    caller: Caller,
    Path(id): Path<IncidentId>,
    Json(Object(request)): Json<Object<CommentRequest>>,
) -> Result<(StatusCode, Json<WrittenComment>), Problem> {
    let comment = api.act(id, Action::Comment(request.text), &caller).await?;
    Ok((StatusCode::CREATED, Json(WrittenComment { id: comment })))
}

/// Edit your own comment
#[utoipa::path(
    put,
    path = "/api/v1/incidents/{id}/comments/{comment}",
    tag = "findings",
    params(
        ("id" = String, Path, description = "The incident ID."),
        ("comment" = String, Path, description = "The comment ID."),
    ),
    request_body = CommentRequest,
    responses((status = 200, description = "The comment.", body = WrittenComment)),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn edit_comment(
    api: SharedState,
    caller: Caller,
    Path((id, comment)): Path<(IncidentId, CommentId)>,
    Json(Object(request)): Json<Object<CommentRequest>>,
) -> Result<Json<WrittenComment>, Problem> {
    let action = Action::EditComment { id: comment, text: Some(request.text), is_admin: false };
    Ok(Json(WrittenComment { id: api.act(id, action, &caller).await? }))
}

/// Erase a comment
///
/// Its author or an administrator can erase the text on all nodes. The history still shows who
/// wrote a comment, and when.
#[utoipa::path(
    delete,
    path = "/api/v1/incidents/{id}/comments/{comment}",
    tag = "findings",
    params(
        ("id" = String, Path, description = "The incident ID."),
        ("comment" = String, Path, description = "The comment ID."),
    ),
    responses((status = 204, description = "The comment is erased.")),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn erase_comment(
    api: SharedState,
    caller: Caller,
    Path((id, comment)): Path<(IncidentId, CommentId)>,
) -> Result<StatusCode, Problem> {
    // An administrator is someone who may manage users, and is not restricted to some regions.
    let is_admin =
        caller.role.allows(Permission::Write(Resource::People)) && caller.regions.is_empty();
    api.act(id, Action::EditComment { id: comment, text: None, is_admin }, &caller).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// An incident to merge.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct MergeRequest {
    /// The ID of the other incident.
    #[schema(value_type = String, example = "inc-3fa92b01c770")]
    id: IncidentId,
}

/// Merge two incidents
///
/// The older incident retains its ID, and the other ID becomes an alias.
#[utoipa::path(
    post,
    path = "/api/v1/incidents/{id}/aliases",
    tag = "findings",
    params(("id" = String, Path, description = "The incident ID.")),
    request_body = MergeRequest,
    responses((status = 200, description = "The merged incident.", body = IncidentDetails)),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn merge_incidents(
    api: SharedState,
    caller: Caller,
    Path(id): Path<IncidentId>,
    Json(Object(request)): Json<Object<MergeRequest>>,
) -> Result<Json<IncidentDetails>, Problem> {
    api.act(id, Action::Merge(request.id), &caller).await?;
    api.incident_details(id).await
}

/// Undo a merge
#[utoipa::path(
    delete,
    path = "/api/v1/incidents/{id}/aliases/{alias}",
    tag = "findings",
    params(
        ("id" = String, Path, description = "The incident ID."),
        ("alias" = String, Path, description = "The alias that becomes an incident again."),
    ),
    responses((status = 200, description = "The remaining incident.", body = IncidentDetails)),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn unmerge_incidents(
    api: SharedState,
    caller: Caller,
    Path((id, alias)): Path<(IncidentId, IncidentId)>,
) -> Result<Json<IncidentDetails>, Problem> {
    api.act(id, Action::Unmerge(alias), &caller).await?;
    api.incident_details(id).await
}

/// The findings that form a new incident.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct SplitRequest {
    /// Full finding IDs. At least one finding must remain in the incident.
    #[schema(value_type = Vec<String>)]
    findings: FindingIds,
}

/// Split an incident
///
/// Moves findings to a new incident. The original retains its ID, assignee and comments, and the
/// two are not merged again automatically.
#[utoipa::path(
    post,
    path = "/api/v1/incidents/{id}/splits",
    tag = "findings",
    params(("id" = String, Path, description = "The incident ID.")),
    request_body = SplitRequest,
    responses((status = 201, description = "The new incident.", body = IncidentDetails)),
    extensions(("x-permission" = json!("threats:write"))),
)]
async fn split_incident(
    api: SharedState,
    caller: Caller,
    Path(id): Path<IncidentId>,
    Json(Object(request)): Json<Object<SplitRequest>>,
) -> Result<(StatusCode, Json<IncidentDetails>), Problem> {
    let FindingIds(findings) = request.findings;
    let moved = findings.first().copied();
    api.act(id, Action::Split(findings), &caller).await?;

    // The action does not return the new incident, so find it by one of the moved findings.
    let list = api.incident_list().await?;
    let new = moved.and_then(|finding| list.of_finding(finding));
    let new = new.ok_or(admin::Error::from(incidents::Error::FindingsMoved))?;
    Ok((StatusCode::CREATED, api.incident_details(new.id).await?))
}
