//! The HTTP server: connection limits, timeouts and graceful shutdown.

use super::limits::{CONNECTIONS, END_TIME, HANDSHAKE_TIME, HEAD_BYTES, HEAD_TIME};
use actors::losses::{Loss, Losses};
use axum::Router;
use axum::body::Body;
use axum::http::Request;
use cluster::fabric::{BoxStream, Listener};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::{Service as _, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

/// Delay after a failed accept, for example when file descriptors are exhausted.
const PAUSE: Duration = Duration::from_millis(50);

/// Records whether a connection has carried an authenticated request. Every request holds it as an
/// extension.
#[derive(Clone, Debug, Default)]
pub struct Known(Arc<AtomicBool>);

impl Known {
    pub fn is(&self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// Open connections, oldest first. At the limit, the oldest unauthenticated connection is evicted,
/// so unauthenticated clients can only displace each other.
#[derive(Default)]
struct Guests(VecDeque<(Known, AbortHandle)>);

impl Guests {
    /// Evicts a connection if necessary. Returns whether a new one can be accepted.
    fn make_room(&mut self, losses: &Losses) -> bool {
        self.0.retain(|(_, task)| !task.is_finished());
        if self.0.len() < CONNECTIONS {
            return true;
        }
        // Either an old connection is closed, or the new one.
        losses.record(Loss::ApiConnectionDropped, 1);
        let stranger = self.0.iter().position(|(known, _)| !known.0.load(Ordering::Relaxed));
        if let Some((_, task)) = stranger.and_then(|at| self.0.remove(at)) {
            task.abort();
            return true;
        }
        false
    }
}

/// Serves connections until `shutdown` is set, then gives in-flight requests a grace period.
pub async fn serve(
    mut door: Box<dyn Listener>,
    tls: Option<TlsAcceptor>,
    app: Router,
    mut ends: watch::Receiver<bool>,
    losses: &Losses,
) {
    let (mut open, mut guests) = (JoinSet::new(), Guests::default());
    loop {
        tokio::select! {
            () = over(&mut ends) => break,
            Some(_) = open.join_next() => {}
            accepted = door.accept() => match accepted {
                // A connection that does not fit is dropped immediately.
                Ok(stream) if guests.make_room(losses) => {
                    let known = Known::default();
                    let talk = talk(stream, tls.clone(), app.clone(), known.clone(), ends.clone());
                    guests.0.push_back((known, open.spawn(talk)));
                }
                Ok(_) => {}
                Err(_) => sleep(PAUSE).await,
            },
        }
    }
    drop(door);
    let all = async { while open.join_next().await.is_some() {} };
    // Connections that outlast the grace period are aborted.
    let _in_time = timeout(END_TIME, all).await.is_ok();
}

async fn over(ends: &mut watch::Receiver<bool>) {
    let _dropped = ends.wait_for(|ends| *ends).await.is_err();
}

/// Serves one connection until it closes.
async fn talk(
    stream: BoxStream,
    tls: Option<TlsAcceptor>,
    app: Router,
    known: Known,
    ends: watch::Receiver<bool>,
) {
    match tls {
        None => exchange(TokioIo::new(stream), app, known, ends).await,
        Some(tls) => {
            // Drop clients whose TLS handshake fails or times out.
            if let Ok(Ok(stream)) = timeout(HANDSHAKE_TIME, tls.accept(stream)).await {
                exchange(TokioIo::new(stream), app, known, ends).await;
            }
        }
    }
}

async fn exchange(
    stream: impl hyper::rt::Read + hyper::rt::Write + Unpin + Send + 'static,
    app: Router,
    known: Known,
    mut ends: watch::Receiver<bool>,
) {
    let app = TowerToHyperService::new(app);
    let answer = service_fn(move |request: Request<Incoming>| {
        let mut request = request.map(Body::new);
        request.extensions_mut().insert(known.clone());
        app.call(request)
    });
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).header_read_timeout(HEAD_TIME).max_buf_size(HEAD_BYTES);
    let mut connection = std::pin::pin!(http.serve_connection(stream, answer).with_upgrades());
    // Connection errors are the client's concern and are not logged.
    tokio::select! {
        _ended = connection.as_mut() => {}
        () = over(&mut ends) => {
            connection.as_mut().graceful_shutdown();
            let _ended = connection.await.is_ok();
        }
    }
}
