//! The change stream over Server-Sent Events, and the subscription logic it shares with WebSocket.

use super::Shared;
use super::findings::severity;
use super::hub::{OVER, Told, Whom};
use super::limits::{PING, STREAMS};
use super::problem::Problem;
use actors::losses::Loss;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::IntoResponse;
use axum::response::sse::{Event, Sse};
use futures_util::stream;
use serde::Deserialize;
use serde_json::json;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use threat::{Severity, ThreatClass};
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::timeout;
use utoipa::IntoParams;

/// The reconnection delay advertised to clients.
const AGAIN: Duration = Duration::from_secs(2);

/// The topics that clients can subscribe to.
const TOPICS: [&str; 2] = ["finding", "audit"];

/// Selects the events of a stream.
#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Topics {
    /// A comma-separated list of `finding` and `audit`. Defaults to both.
    topics: Option<String>,
    /// The minimum severity of findings.
    severity: Option<String>,
    /// Only findings of these classes, such as `scan,brute_force`.
    class: Option<String>,
    /// Only findings whose host, account or source name contains this text.
    entity: Option<String>,
    /// Send each finding separately instead of grouping similar ones. Implied by `entity`.
    #[serde(default)]
    unfold: bool,
    /// The ID of the last event received, for clients that cannot send `Last-Event-ID`.
    after: Option<String>,
}

/// A parsed and validated stream query.
pub struct Wanted {
    topics: Option<Vec<String>>,
    severity: Severity,
    classes: Option<Vec<ThreatClass>>,
    entity: Option<String>,
    not: Whom,
}

impl Wanted {
    fn of(topics: &Topics) -> Result<Self, Problem> {
        let unfit = |detail: String| Problem::new(StatusCode::BAD_REQUEST, detail);
        let each = |all: &Option<String>| -> Option<Vec<String>> {
            Some(all.as_ref()?.split(',').map(|one| one.trim().to_owned()).collect())
        };
        let chosen = each(&topics.topics);
        if let Some(other) = chosen.iter().flatten().find(|one| !TOPICS.contains(&one.as_str())) {
            return Err(unfit(format!(
                "{other:?} is no topic: there are {}",
                TOPICS.join(" and ")
            )));
        }
        let class = |name: String| {
            let found = ThreatClass::ALL.into_iter().find(|class| class.name() == name);
            let known = || ThreatClass::ALL.map(ThreatClass::name).join(", ");
            found.ok_or_else(|| unfit(format!("{name:?} is no class: there are {}", known())))
        };
        let classes = each(&topics.class).map(|all| all.into_iter().map(class).collect());
        let each_alone = topics.unfold || topics.entity.is_some();
        Ok(Self {
            topics: chosen,
            severity: topics.severity.as_deref().map_or(Ok(Severity::ALL[0]), severity)?,
            classes: classes.transpose()?,
            entity: topics.entity.clone(),
            not: if each_alone { Whom::Folded } else { Whom::Unfolded },
        })
    }

    /// Returns whether `event` passes the filter.
    pub fn wants(&self, told: &Told) -> bool {
        let topic = if told.class.is_some() { TOPICS[0] } else { told.name };
        let class = |class| self.classes.as_ref().is_none_or(|all| all.contains(&class));
        told.whom != self.not
            && self.topics.as_ref().is_none_or(|all| all.iter().any(|one| one == topic))
            && told.severity >= self.severity
            && told.class.is_none_or(class)
            && (told.class.is_none()
                || self.entity.as_ref().is_none_or(|part| told.entity.contains(part)))
    }
}

/// An event as sent to a client.
pub struct Entry {
    /// The position to resume from after this event.
    pub id: String,
    pub name: &'static str,
    /// The JSON payload.
    pub data: String,
}

/// A client's position in the change stream.
pub struct Cursor {
    wanted: Wanted,
    next: u64,
    /// A message to send before any event.
    first: Option<Entry>,
}

impl Cursor {
    /// Creates a cursor that resumes after `last_event_id`, or starts at the present for a new
    /// client.
    ///
    /// # Errors
    /// Returns 400 for an unknown topic, class or severity.
    pub fn of(api: &Shared, topics: &Topics, known: Option<String>) -> Result<Self, Problem> {
        let (wanted, next) = (Wanted::of(topics)?, *api.hub.news().borrow());
        let mut cursor = Self { wanted, next, first: None };
        if let Some(known) = known.or_else(|| topics.after.clone()) {
            match known.parse().ok().and_then(|known| api.hub.resume(&known)) {
                Some(number) => cursor.next = number,
                None => cursor.first = Some(cursor.entry(api, None, "resync", SNAPSHOT.into())),
            }
        }
        Ok(cursor)
    }

    fn entry(&self, api: &Shared, last: Option<&Told>, name: &'static str, data: String) -> Entry {
        Entry { id: api.hub.position(self.next, last).to_string(), name, data }
    }

    /// Returns the next message, if one is available.
    pub fn look(&mut self, api: &Shared) -> Option<Entry> {
        if let Some(first) = self.first.take() {
            return Some(first);
        }
        let before = self.next;
        let (missed, found) = api.hub.after(&mut self.next, &self.wanted);
        if missed > 0 {
            api.monitor.losses().record(Loss::StreamEventMissed, missed);
            // Rewind so that the next call returns the event just found.
            self.next = before + missed;
            let data = json!({ "missed": missed, "snapshot": "/api/v1/findings" }).to_string();
            return Some(self.entry(api, None, "lagged", data));
        }
        let (number, told) = found?;
        let id = api.hub.position(number, Some(&told)).to_string();
        Some(Entry { id, name: told.name, data: told.data.clone() })
    }

    /// Returns a keep-alive message. It carries the current position, so that an idle client can
    /// still resume without a gap.
    pub fn ping(&self, api: &Shared) -> Entry {
        self.entry(api, None, "ping", "{}".into())
    }
}

/// The state of an open SSE stream.
struct Reading {
    api: Arc<Shared>,
    cursor: Cursor,
    /// The request headers, used to re-check the credentials before each message.
    who: HeaderMap,
    news: watch::Receiver<u64>,
    _room: OwnedSemaphorePermit,
}

impl Shared {
    /// Acquires a permit for one more stream, or returns 503 at the limit.
    pub fn room(&self) -> Result<OwnedSemaphorePermit, Problem> {
        Arc::clone(&self.hub.room).try_acquire_owned().map_err(|_| {
            self.monitor.losses().record(Loss::StreamRefused, 1);
            let detail = format!("{STREAMS} streams are open here: ask another node");
            Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail)
        })
    }
}

/// Stream changes
///
/// The events are `finding` (a new or changed finding in the format of `/api/v1/findings`; changes
/// within five seconds are coalesced), `findings` (the count and IDs of further similar findings
/// that changed within five seconds) and `audit`. A `ping` is sent every ten seconds.
///
/// A client that reconnects with `Last-Event-ID`, to any node, receives the events it missed. A
/// different node may also repeat some events. If the gap is too large, `resync` instructs the
/// client to reload `/api/v1/findings`. A slow client receives `lagged` instead, with the number of
/// missed events.
#[utoipa::path(
    get,
    path = "/api/v1/events",
    tag = "events",
    params(Topics),
    responses((status = 200, description = "A stream without end.", body = String,
               content_type = "text/event-stream")),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn events(
    State(api): State<Arc<Shared>>,
    Query(topics): Query<Topics>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, Problem> {
    let room = api.room()?;
    let known = headers.get("last-event-id").and_then(|id| id.to_str().ok().map(str::to_owned));
    let news = api.hub.news();
    let cursor = Cursor::of(&api, &topics, known)?;
    let reading = Reading { api, cursor, who: headers, news, _room: room };
    Ok(Sse::new(stream::unfold(reading, step)))
}

/// The payload of `resync`: the endpoint that serves the full current state.
const SNAPSHOT: &str = r#"{"snapshot":"/api/v1/findings"}"#;

async fn step(mut reading: Reading) -> Option<(Result<Event, Infallible>, Reading)> {
    loop {
        let over = *reading.news.borrow_and_update() == OVER;
        if over || !reading.api.can_read(&reading.who) {
            return None;
        }
        let entry = match reading.cursor.look(&reading.api) {
            Some(entry) => entry,
            None => match timeout(PING, reading.news.changed()).await {
                Ok(Ok(())) => continue,
                Ok(Err(_)) => return None,
                Err(_) => reading.cursor.ping(&reading.api),
            },
        };
        let event = Event::default().id(entry.id).event(entry.name).data(entry.data);
        return Some((Ok(event.retry(AGAIN)), reading));
    }
}
