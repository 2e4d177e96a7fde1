//! The change stream over WebSocket. One socket multiplexes several channels, each with its own
//! filter, priority and credit-based flow control.

use super::events::{StreamCursor, StreamMessage, StreamQuery};
use super::guard::check_same_origin;
use super::hub::CLOSED;
use super::limits::PING_INTERVAL;
use super::problem::Problem;
use super::{ApiState, SharedState};
use axum::extract::ws::{Message, WebSocket, WebSocketUpgrade};
use axum::http::HeaderMap;
use axum::response::Response;
use serde::Deserialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const MAX_CHANNELS: usize = 32;

const MAX_MESSAGE_BYTES: usize = 4 << 10;

/// A client that accepts no data for this long is disconnected.
const SEND_TIMEOUT: Duration = Duration::from_secs(30);

/// A control message from the client.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case", tag = "do")]
enum ClientMessage {
    /// Opens a channel, replacing any channel of the same name.
    Subscribe {
        channel: String,
        /// The same filter as the query of `/api/v1/events`.
        #[serde(default, rename = "wants")]
        filter: StreamQuery,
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

struct Subscription {
    cursor: StreamCursor,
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
    responses((status = 101, description = "The connection is upgraded to WebSocket.")),
    extensions(("x-permission" = json!("*:read"))),
)]
pub async fn socket(
    api: SharedState,
    headers: HeaderMap,
    upgrade: WebSocketUpgrade,
) -> Result<Response, Problem> {
    // Browsers let any page open a WebSocket with this origin's cookies.
    check_same_origin(&headers)?;
    let permit = api.acquire_stream_permit()?;
    let upgrade = upgrade.max_message_size(MAX_MESSAGE_BYTES).max_frame_size(MAX_MESSAGE_BYTES);
    Ok(upgrade.on_upgrade(async move |mut socket| {
        serve_socket(&api, &headers, &mut socket).await;
        drop(permit);
    }))
}

async fn serve_socket(api: &ApiState, credentials: &HeaderMap, socket: &mut WebSocket) {
    let (mut channels, mut updates) = (BTreeMap::new(), api.hub.subscribe());
    loop {
        if *updates.borrow_and_update() == CLOSED || !api.can_read(credentials) {
            return;
        }
        let text = match next_message(api, &mut channels) {
            Some((channel, message)) => encode_message(&channel, &message),
            None => tokio::select! {
                changed = updates.changed() => match changed {
                    Ok(()) => continue,
                    Err(_) => return,
                },
                received = socket.recv() => match received {
                    Some(Ok(Message::Text(text))) => {
                        match handle_message(api, &mut channels, &text) {
                            Ok(()) => continue,
                            Err(error) => json!({ "error": error }).to_string(),
                        }
                    }
                    Some(Ok(Message::Close(_)) | Err(_)) | None => return,
                    Some(Ok(_)) => continue,
                },
                () = sleep(PING_INTERVAL) => r#"{"event":"ping"}"#.to_owned(),
            },
        };
        if !matches!(timeout(SEND_TIMEOUT, socket.send(Message::text(text))).await, Ok(Ok(()))) {
            return;
        }
    }
}

/// Returns the next message of the highest-priority channel that has both a message and credit.
fn next_message(
    api: &ApiState,
    channels: &mut BTreeMap<String, Subscription>,
) -> Option<(String, StreamMessage)> {
    let mut ready: Vec<_> = channels.iter_mut().filter(|(_, c)| c.credit != Some(0)).collect();
    ready.sort_by_key(|(_, channel)| std::cmp::Reverse(channel.priority));
    ready.into_iter().find_map(|(name, channel)| {
        let message = channel.cursor.next_message(api)?;
        channel.credit = channel.credit.map(|credit| credit - 1);
        Some((name.clone(), message))
    })
}

fn encode_message(channel: &str, message: &StreamMessage) -> String {
    let StreamMessage { id, name, data } = message;
    // `data` is already JSON.
    format!(r#"{{"channel":{},"event":"{name}","id":"{id}","data":{data}}}"#, json!(channel))
}

fn handle_message(
    api: &ApiState,
    channels: &mut BTreeMap<String, Subscription>,
    text: &str,
) -> Result<(), String> {
    match serde_json::from_str(text).map_err(|error| error.to_string())? {
        ClientMessage::Subscribe { channel, filter, priority, credit } => {
            if channels.len() >= MAX_CHANNELS && !channels.contains_key(&channel) {
                return Err(format!("a socket can have at most {MAX_CHANNELS} channels"));
            }
            let cursor = StreamCursor::new(api, &filter, None).map_err(|problem| problem.detail)?;
            channels.insert(channel, Subscription { cursor, priority, credit });
        }
        ClientMessage::Unsubscribe { channel } => drop(channels.remove(&channel)),
        ClientMessage::Credit { channel, more } => {
            let unknown = || format!("channel {channel:?} not found");
            let subscription = channels.get_mut(&channel).ok_or_else(unknown)?;
            subscription.credit = subscription.credit.map(|credit| credit.saturating_add(more));
        }
    }
    Ok(())
}
