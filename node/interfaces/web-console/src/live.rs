//! Live page updates. Each tab has its own event stream, and all tabs that show the same page share
//! one rendering.

use super::layout;
use super::{Console, PageContent, PageRequest, overview, pages};
use axum::Extension;
use axum::extract::{Query, State};
use axum::http::header::HeaderMap;
use axum::http::{StatusCode, Uri};
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use coordination::control_log::access::AuthenticatedCaller;
use domain::lock;
use futures_util::stream;
use maud::Html;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::{sleep, timeout};

/// The minimum time between two renderings of a page.
const MIN_RENDER_INTERVAL: Duration = Duration::from_millis(200);

/// The interval at which a page is re-rendered without a change notification.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The keep-alive interval. After three times this without a message, the page considers the node
/// unreachable.
const PING_INTERVAL: Duration = Duration::from_secs(2);

/// The HTML of a page's parts. Each is one element, which replaces the one with the same ID.
type Fragments = Arc<Vec<String>>;

/// The latest rendering of a page that has viewers.
struct LivePage(watch::Sender<Fragments>);

/// All pages that have viewers.
#[derive(Default)]
pub struct LivePages(Mutex<BTreeMap<PageRequest, Weak<LivePage>>>);

impl LivePages {
    /// Joins the viewers of a page. The first viewer starts its render loop.
    fn join(&self, api: &Arc<Console>, request: PageRequest) -> Arc<LivePage> {
        let mut pages = lock(&self.0);
        if let Some(live_page) = pages.get(&request).and_then(Weak::upgrade) {
            return live_page;
        }

        pages.retain(|_, live_page| live_page.strong_count() > 0);
        let live_page = Arc::new(LivePage(watch::Sender::default()));
        platform::task::spawn(render_loop(
            Arc::downgrade(api),
            Arc::downgrade(&live_page),
            request.clone(),
        ));
        pages.insert(request, Arc::downgrade(&live_page));
        live_page
    }
}

/// Lists all replaceable parts of a page: its title, the banner of a node that is cut off from the
/// quorum, its heading, the status indicators and the panels.
fn collect_fragments(
    api: &Console,
    indicators: layout::Indicators,
    content: PageContent,
) -> Fragments {
    let title = maud::html! { title #title { (content.title) " · Watchfire" } };
    let all = [title, layout::detached_banner(api), content.head]
        .into_iter()
        .chain(indicators.fragments())
        .chain(content.left)
        .chain(content.right);
    Arc::new(all.map(Html::into_string).collect())
}

/// Re-renders a page for as long as it has viewers.
async fn render_loop(api: Weak<Console>, live_page: Weak<LivePage>, request: PageRequest) {
    let Some(mut changes) = api.upgrade().map(|api| api.findings.subscribe()) else { return };
    loop {
        // The block drops the strong references before the wait, so that the page can go away.
        {
            let (Some(api), Some(live_page)) = (api.upgrade(), live_page.upgrade()) else { return };
            changes.mark_unchanged();
            let (indicators, content) =
                tokio::join!(overview::status_indicators(&api), pages::render(&api, &request));
            let new = collect_fragments(&api, indicators, content);
            live_page.0.send_if_modified(|fragments| {
                let differs = *fragments != new;
                *fragments = new;
                differs
            });
        }

        sleep(MIN_RENDER_INTERVAL).await;
        // Render again on either a change or a timeout.
        let _changed = timeout(POLL_INTERVAL, changes.changed()).await.is_ok();
    }
}

/// Identifies the page that a tab shows.
#[derive(Deserialize)]
pub struct LiveQuery {
    page: String,
}

/// The state of one tab's stream.
struct Tab {
    api: Arc<Console>,
    /// Keeps the page's render loop running.
    _live_page: Arc<LivePage>,
    updates: watch::Receiver<Fragments>,
    sent: Fragments,
    credentials: HeaderMap,
    /// Counts this tab against the node's limit of streams.
    _permit: OwnedSemaphorePermit,
}

/// Streams updates for a page. Each `patch` event carries the fragments that changed.
pub async fn stream_page(
    State(api): State<Arc<Console>>,
    Extension(caller): Extension<AuthenticatedCaller>,
    Query(LiveQuery { page }): Query<LiveQuery>,
    headers: HeaderMap,
) -> Response {
    let request =
        page.parse::<Uri>().ok().and_then(|uri| PageRequest::from_uri(&uri, &caller, &headers));
    let Some(mut request) = request else { return StatusCode::BAD_REQUEST.into_response() };
    // Drop the selected row from the key, so that all viewers of the list share one rendering.
    if request.page == "/threats" {
        request.query.remove("on");
    }

    let Ok(permit) = api.acquire_stream_permit() else {
        return StatusCode::SERVICE_UNAVAILABLE.into_response();
    };
    let live_page = api.live.join(&api, request);
    let updates = live_page.0.subscribe();
    let tab = Tab {
        api,
        _live_page: live_page,
        updates,
        sent: Fragments::default(),
        credentials: headers,
        _permit: permit,
    };
    Sse::new(stream::unfold(tab, next_event)).into_response()
}

/// Waits for the fragments that a tab lacks, or for the next ping. Ends the stream once the session
/// may no longer read, or the node shuts down.
async fn next_event(mut tab: Tab) -> Option<(Result<Event, Infallible>, Tab)> {
    loop {
        if !tab.api.can_read(&tab.credentials) {
            return None;
        }

        let fragments = Arc::clone(&tab.updates.borrow_and_update());
        let new = fragments.iter().filter(|fragment| !tab.sent.contains(fragment));
        // SSE treats a carriage return as a line break.
        let text: String = new.map(|fragment| fragment.replace('\r', "")).collect();
        tab.sent = fragments;
        if !text.is_empty() {
            return Some((Ok(Event::default().event("patch").data(text)), tab));
        }

        tokio::select! {
            changed = tab.updates.changed() => changed.ok()?,
            () = tab.api.hub.closed() => return None,
            () = sleep(PING_INTERVAL) => {
                // Browsers drop an event without data.
                return Some((Ok(Event::default().event("ping").data("{}")), tab));
            }
        }
    }
}
