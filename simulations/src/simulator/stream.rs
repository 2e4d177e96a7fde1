//! Adapts the simulated network to the platform's streams and listeners.

use super::net::{ConnectState, SharedNetwork};
use domain::lock;
use platform::simulation::{BoxStream, SimulatedListener};
use std::future::poll_fn;
use std::io::{ErrorKind, Result};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// One end of a connection.
struct SimStream {
    net: SharedNetwork,
    /// The ID of the outgoing pipe. That of the incoming one is `out ^ 1`.
    out: u64,
}

impl Drop for SimStream {
    fn drop(&mut self) {
        lock(&self.net).close(self.out);
    }
}

impl AsyncRead for SimStream {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<Result<()>> {
        lock(&self.net).read(self.out ^ 1, buf, cx.waker()).map_or(Poll::Pending, Poll::Ready)
    }
}

impl AsyncWrite for SimStream {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &[u8]) -> Poll<Result<usize>> {
        match lock(&self.net).write(self.out, buf, cx.waker()) {
            None => Poll::Ready(Err(ErrorKind::BrokenPipe.into())),
            Some(0) if !buf.is_empty() => Poll::Pending,
            Some(count) => Poll::Ready(Ok(count)),
        }
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Result<()>> {
        lock(&self.net).shutdown(self.out);
        Poll::Ready(Ok(()))
    }
}

pub async fn connect(net: &SharedNetwork, host: usize, address: &str) -> Result<BoxStream> {
    let out = lock(net).connect(host, address).ok_or(ErrorKind::ConnectionRefused)?;
    // From here on, dropping the future closes the connection.
    let stream = SimStream { net: Arc::clone(net), out };
    poll_fn(|cx| match lock(net).poll_connect(out, cx.waker()) {
        ConnectState::Pending => Poll::Pending,
        ConnectState::Open => Poll::Ready(Ok(())),
        ConnectState::Refused => Poll::Ready(Err(ErrorKind::ConnectionRefused)),
    })
    .await?;
    Ok(Box::new(stream))
}

pub struct SimListener {
    pub net: SharedNetwork,
    pub address: SocketAddr,
    /// Whether its process has ended, after which the port may belong to another.
    pub has_ended: Arc<AtomicBool>,
}

impl SimulatedListener for SimListener {
    fn address(&self) -> SocketAddr {
        self.address
    }

    /// The port of the peer's address is the number of its host.
    fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<(BoxStream, SocketAddr)> {
        let accepted = lock(&self.net).accept(self.address.port(), cx.waker());
        let Some((out, host)) = accepted else { return Poll::Pending };
        let peer = SocketAddr::from(([127, 0, 0, 1], host as u16));
        Poll::Ready((Box::new(SimStream { net: Arc::clone(&self.net), out }), peer))
    }
}

impl Drop for SimListener {
    fn drop(&mut self) {
        if !self.has_ended.load(Ordering::Relaxed) {
            lock(&self.net).stop_listening(self.address.port());
        }
    }
}
