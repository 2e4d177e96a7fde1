//! What changes on pages, as it changes: one stream for each tab, one rendering for all who look at
//! the same.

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

/// The least time between two looks at a page.
const LEAST: Duration = Duration::from_millis(200);

/// How often it is looked at a page of which no change is told.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// After this time a quiet stream shows that it is there: pages that hear nothing for three times
/// as long take this node for gone.
const PING: Duration = Duration::from_secs(2);

type Parts = Arc<Vec<Part>>;

/// A page that somebody looks at.
struct Scene(watch::Sender<Parts>);

/// All of them.
#[derive(Default)]
pub struct Live(Mutex<BTreeMap<Ask, Weak<Scene>>>);

impl Live {
    /// The page that is asked for; the first who does has it rendered from then on.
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

/// All that may change.
fn parts(lights: Part, sheet: Sheet) -> Parts {
    let title = maud::html! { title #title { (sheet.title) " · Watchfire" } };
    let first = [title.into(), lights, sheet.head];
    Arc::new(first.into_iter().chain(sheet.left).chain(sheet.right).collect())
}

/// Renders a page for as long as somebody looks at it.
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
        // Either way it is time to look.
        let _told = timeout(LOOK_EVERY, changes.changed()).await.is_ok();
    }
}

/// Which page a tab shows.
#[derive(Deserialize)]
pub struct Shows {
    page: String,
}

/// A tab that looks at a page.
struct Tab {
    api: Arc<Console>,
    /// It is rendered as long as somebody holds it.
    _scene: Arc<Scene>,
    news: watch::Receiver<Parts>,
    sent: Parts,
    who: HeaderMap,
    _room: OwnedSemaphorePermit,
}

/// Follows a page: `patch` has the parts that are new.
pub async fn follow(
    State(api): State<Arc<Console>>,
    Extension(caller): Extension<Caller>,
    Query(Shows { page }): Query<Shows>,
    headers: HeaderMap,
) -> Response {
    let ask = page.parse::<Uri>().ok().and_then(|uri| Ask::of(&uri, &caller));
    let Some(mut ask) = ask else { return StatusCode::BAD_REQUEST.into_response() };
    // What is chosen in a list is shown once: the list is the same for all.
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
        // Lines of their own would be told apart by it.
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
