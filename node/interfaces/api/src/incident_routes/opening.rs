//! The endpoint that opens an incident from a search.

use super::pins::parse_event;
use super::{Caller, IncidentDetails};
use crate::SharedState;
use crate::body::Object;
use crate::findings::parse_severity;
use crate::guard::require_permission;
use crate::problem::Problem;
use admin::PinnedEventView;
use axum::Json;
use axum::http::StatusCode;
use coordination::roles::Permission;
use formatting::{plural, time, truncate};
use incidents::{Action, Annotation, MAX_COMMENT_BYTES, TriageStatus, Update};
use search::{FoundEvent, Search, SearchRequest, TimeRange};
use serde::Deserialize;
use utoipa::ToSchema;

const PINNED_EVENTS: usize = 10;

/// An incident that a search has revealed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewIncident {
    /// A title of up to 120 characters.
    title: String,
    /// The severity.
    #[schema(example = "high")]
    severity: String,
    /// The search for its events.
    #[schema(example = "user:ann status:failure")]
    query: String,
    /// The start of the search: a time, or an age such as `24h`.
    since: Option<String>,
    /// The end of the search.
    until: Option<String>,
}

/// Open an incident from a search
///
/// The incident is assigned to the caller. Its history names the search, and the ten earliest
/// matches are pinned to it. This also requires `events:search`.
#[utoipa::path(
    post,
    path = "/api/v1/incidents",
    tag = "findings",
    request_body = NewIncident,
    responses((status = 201, description = "The new incident.", body = IncidentDetails)),
    extensions(("x-permission" = json!("threats:write"))),
)]
pub(super) async fn open_incident(
    api: SharedState,
    caller: Caller,
    Json(Object(new)): Json<Object<NewIncident>>,
) -> Result<(StatusCode, Json<IncidentDetails>), Problem> {
    require_permission(&caller, Permission::Search)?;
    let severity = parse_severity(&new.severity)?;
    // Only the query's filter runs. Commands such as `| top user` would leave no events to pin.
    let request = SearchRequest {
        query: search::Query::parse(&new.query).map_err(Problem::invalid)?.filter().to_owned(),
        since: new.since,
        until: new.until,
        limit: Some(PINNED_EVENTS),
        oldest_first: true,
        ..SearchRequest::default()
    };
    let range = Search::new(&request, api.wall()).map_err(Problem::invalid)?.goal.range;

    let found = api.cluster()?.search(&request).await?;
    let pinned =
        |FoundEvent { time, summary, raw, .. }| parse_event(PinnedEventView { time, summary, raw });
    let pins = found.events.into_iter().map(pinned).collect::<Result<_, _>>()?;

    let id = api.findings.open_incident(new.title, severity).await?;
    let ownership = Update {
        status: Some(TriageStatus::InProgress),
        assignee: Some(Some(caller.name.clone())),
        ..Update::default()
    };
    for action in [
        Action::Update(ownership),
        Action::Annotate(Annotation::Pin(pins)),
        Action::Comment(describe_search(&new.query, range, found.matched)),
    ] {
        api.act(id, action, &caller).await?;
    }
    Ok((StatusCode::CREATED, api.incident_details(id).await?))
}

fn describe_search(query: &str, range: TimeRange, matched: u64) -> String {
    let mut text = format!("Opened from a search with {}", plural(matched, "match", "matches"));
    if range.from != TimeRange::ALL.from {
        text += &format!(" since {}", time(range.from));
    }
    if range.to != TimeRange::ALL.to {
        text += &format!(" until {}", time(range.to));
    }
    // The limit is in bytes, but `truncate` counts characters, which have up to four.
    truncate(&format!("{text}:\n{query}"), MAX_COMMENT_BYTES / 4)
}
