//! Live page updates. Each tab has its own event stream, and all tabs that show the same page share
//! one rendering.

use super::{Ask, Part, Sheet, overview, pages};
use crate::Console;
use axum::Extension;
use axum::extract::{Query, State};
use axum::http::header::HeaderMap;
use axum::http::{StatusCode, Uri};
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use futures_util::stream;
use regions::control_log::access::Caller;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use threat::lock;
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::{sleep, timeout};

/// The minimum time between two renderings of a page.
const LEAST: Duration = Duration::from_millis(200);

/// The interval at which a page is re-rendered without a change notification.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The keep-alive interval. After three times this without a message, the page considers the node
/// unreachable.
const PING: Duration = Duration::from_secs(2);

type Parts = Arc<Vec<Part>>;

/// The latest rendering of a page that has viewers.
struct Scene(watch::Sender<Parts>);

/// All pages that have viewers.
#[derive(Default)]
pub struct Live(Mutex<BTreeMap<Ask, Weak<Scene>>>);

impl Live {
    /// Joins the viewers of a page. The first viewer starts its render loop.
    fn join(&self, api: &Arc<Console>, ask: Ask) -> Arc<Scene> {
        let mut all = lock(&self.0);
        if let Some(scene) = all.get(&ask).and_then(Weak::upgrade) {
            return scene;
        }
        all.retain(|_, scene| scene.strong_count() > 0);
        let scene = Arc::new(Scene(watch::Sender::default()));
        tokio::spawn(play(Arc::downgrade(api), Arc::downgrade(&scene), ask.clone()));
        all.insert(ask, Arc::downgrade(&scene));
        scene
    }
}

/// Collects all fragments of a page that can change.
fn parts(lights: Part, sheet: Sheet) -> Parts {
    let title = maud::html! { title #title { (sheet.title) " · Watchfire" } };
    let first = [title.into(), lights, sheet.head];
    Arc::new(first.into_iter().chain(sheet.left).chain(sheet.right).collect())
}

/// Re-renders a page for as long as it has viewers.
async fn play(api: Weak<Console>, scene: Weak<Scene>, ask: Ask) {
    let Some(mut changes) = api.upgrade().map(|api| api.board.follow()) else { return };
    loop {
        {
            let (Some(api), Some(scene)) = (api.upgrade(), scene.upgrade()) else { return };
            changes.mark_unchanged();
            let (lights, sheet) = tokio::join!(overview::lights(&api), pages::render(&api, &ask));
            let new = parts(lights, sheet);
            scene.0.send_if_modified(|parts| {
                let differs = *parts != new;
                *parts = new;
                differs
            });
        }
        sleep(LEAST).await;
        // Render again on either a change or a timeout.
        let _told = timeout(LOOK_EVERY, changes.changed()).await.is_ok();
    }
}

/// Identifies the page that a tab shows.
#[derive(Deserialize)]
pub struct Shows {
    page: String,
}

/// The state of one tab's stream.
struct Tab {
    api: Arc<Console>,
    /// Keeps the page's render loop running.
    _scene: Arc<Scene>,
    news: watch::Receiver<Parts>,
    sent: Parts,
    who: HeaderMap,
    _room: OwnedSemaphorePermit,
}

/// Streams updates for a page. Each `patch` event carries the fragments that changed.
pub async fn follow(
    State(api): State<Arc<Console>>,
    Extension(caller): Extension<Caller>,
    Query(Shows { page }): Query<Shows>,
    headers: HeaderMap,
) -> Response {
    let ask = page.parse::<Uri>().ok().and_then(|uri| Ask::of(&uri, &caller));
    let Some(mut ask) = ask else { return StatusCode::BAD_REQUEST.into_response() };
    // Drop the selected row from the key, so that all viewers of the list share one rendering.
    if ask.page == "/threats" {
        ask.query.remove("on");
    }
    let Ok(room) = api.room() else {
        return StatusCode::SERVICE_UNAVAILABLE.into_response();
    };
    let scene = api.live.join(&api, ask);
    let news = scene.0.subscribe();
    let tab = Tab { api, _scene: scene, news, sent: Parts::default(), who: headers, _room: room };
    Sse::new(stream::unfold(tab, step)).into_response()
}

async fn step(mut tab: Tab) -> Option<(Result<Event, Infallible>, Tab)> {
    loop {
        if !tab.api.can_read(&tab.who) {
            return None;
        }
        let parts = Arc::clone(&tab.news.borrow_and_update());
        let new = parts.iter().filter(|part| !tab.sent.contains(part));
        // SSE treats a carriage return as a line break.
        let text: String = new.map(|part| part.0.replace('\r', "")).collect();
        tab.sent = parts;
        if !text.is_empty() {
            return Some((Ok(Event::default().event("patch").data(text)), tab));
        }
        tokio::select! {
            changed = tab.news.changed() => changed.ok()?,
            () = tab.api.hub.over() => return None,
            () = sleep(PING) => {
                return Some((Ok(Event::default().event("ping").data("")), tab));
            }
        }
    }
}
