//! The change stream over WebSocket. One socket multiplexes several channels, each with its own
//! filter, priority and credit-based flow control.

use super::Shared;
use super::events::{Cursor, Entry, Topics};
use super::guard::same_site;
use super::hub::OVER;
use super::limits::PING;
use super::problem::Problem;
use axum::extract::State;
use axum::extract::ws::{Message, WebSocket, WebSocketUpgrade};
use axum::http::HeaderMap;
use axum::response::Response;
use serde::Deserialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The most channels on one socket.
const CHANNELS: usize = 32;

/// The size limit for a client message.
const SAID_BYTES: usize = 4 << 10;

/// A client that accepts no data for this long is disconnected.
const PATIENCE: Duration = Duration::from_secs(30);

/// A control message from the client.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case", tag = "do")]
enum Said {
    /// Opens a channel, replacing any channel of the same name.
    Subscribe {
        channel: String,
        /// The same filter as the query of `/api/v1/events`.
        #[serde(default)]
        wants: Topics,
        /// Channels with a higher priority are served first.
        #[serde(default)]
        priority: u8,
        /// The number of events that may be sent before the client grants more. Unlimited by
        /// default.
        credit: Option<u32>,
    },
    Unsubscribe {
        channel: String,
    },
    /// Grants a channel more credit.
    Credit {
        channel: String,
        more: u32,
    },
}

struct Channel {
    cursor: Cursor,
    priority: u8,
    credit: Option<u32>,
}

/// Stream changes over WebSocket
///
/// The client sends JSON commands:
/// `{"do":"subscribe","channel":"urgent","wants":{"severity":"high"},"priority":9,"credit":100}`,
/// `{"do":"credit","channel":"urgent","more":100}` and `{"do":"unsubscribe","channel":"urgent"}`.
/// The server sends the events of `/api/v1/events`, each as
/// `{"channel":…,"event":…,"id":…,"data":…}`. Channels with a higher priority are served first. A
/// channel without credit is paused, and receives `lagged` if it misses events. To resume, set
/// `after` in `wants` to the ID of the last event received.
#[utoipa::path(
    get,
    path = "/api/v1/socket",
    tag = "events",
    responses((status = 101, description = "The connection speaks WebSocket from then on.")),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn socket(
    State(api): State<Arc<Shared>>,
    headers: HeaderMap,
    upgrade: WebSocketUpgrade,
) -> Result<Response, Problem> {
    // Browsers let any page open a WebSocket with this origin's cookies.
    same_site(&headers)?;
    let room = api.room()?;
    let upgrade = upgrade.max_message_size(SAID_BYTES).max_frame_size(SAID_BYTES);
    Ok(upgrade.on_upgrade(async move |mut socket| {
        talk(&api, &headers, &mut socket).await;
        drop(room);
    }))
}

async fn talk(api: &Shared, who: &HeaderMap, socket: &mut WebSocket) {
    let (mut channels, mut news) = (BTreeMap::new(), api.hub.news());
    loop {
        if *news.borrow_and_update() == OVER || !api.can_read(who) {
            return;
        }
        let text = match next(api, &mut channels) {
            Some((channel, entry)) => told(&channel, &entry),
            None => tokio::select! {
                changed = news.changed() => match changed {
                    Ok(()) => continue,
                    Err(_) => return,
                },
                said = socket.recv() => match said {
                    Some(Ok(Message::Text(text))) => match hear(api, &mut channels, &text) {
                        Ok(()) => continue,
                        Err(error) => json!({ "error": error }).to_string(),
                    },
                    Some(Ok(Message::Close(_)) | Err(_)) | None => return,
                    Some(Ok(_)) => continue,
                },
                () = sleep(PING) => r#"{"event":"ping"}"#.to_owned(),
            },
        };
        if !matches!(timeout(PATIENCE, socket.send(Message::text(text))).await, Ok(Ok(()))) {
            return;
        }
    }
}

/// Returns the next message of the highest-priority channel that has both a message and credit.
fn next(api: &Shared, channels: &mut BTreeMap<String, Channel>) -> Option<(String, Entry)> {
    let mut open: Vec<_> = channels.iter_mut().filter(|(_, c)| c.credit != Some(0)).collect();
    open.sort_by_key(|(_, channel)| std::cmp::Reverse(channel.priority));
    open.into_iter().find_map(|(name, channel)| {
        let entry = channel.cursor.look(api)?;
        channel.credit = channel.credit.map(|credit| credit - 1);
        Some((name.clone(), entry))
    })
}

fn told(channel: &str, entry: &Entry) -> String {
    let Entry { id, name, data } = entry;
    // `data` is already JSON.
    format!(r#"{{"channel":{},"event":"{name}","id":"{id}","data":{data}}}"#, json!(channel))
}

fn hear(api: &Shared, channels: &mut BTreeMap<String, Channel>, text: &str) -> Result<(), String> {
    match serde_json::from_str(text).map_err(|error| error.to_string())? {
        Said::Subscribe { channel, wants, priority, credit } => {
            if channels.len() >= CHANNELS && !channels.contains_key(&channel) {
                return Err(format!("a socket has at most {CHANNELS} channels"));
            }
            let cursor = Cursor::of(api, &wants, None).map_err(|problem| problem.detail)?;
            channels.insert(channel, Channel { cursor, priority, credit });
        }
        Said::Unsubscribe { channel } => drop(channels.remove(&channel)),
        Said::Credit { channel, more } => {
            let known = channels.get_mut(&channel);
            let known = known.ok_or_else(|| format!("there is no channel {channel:?}"))?;
            known.credit = known.credit.map(|credit| credit.saturating_add(more));
        }
    }
    Ok(())
}
