//! Adapts the simulated network to the transport's stream, connector and listener traits.

use super::net::{ConnectState, SharedNetwork};
use cluster::BoxFuture;
use cluster::transport::{BoxStream, Connector, Listener};
use domain::lock;
use std::collections::BTreeMap;
use std::future::poll_fn;
use std::io::{Error, ErrorKind, Result};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// One end of a connection.
struct SimStream {
    net: SharedNetwork,
    /// The outgoing pipe.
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

/// Opens connections from one host.
pub struct SimConnector {
    pub net: SharedNetwork,
    pub host: usize,
    /// Host indices, by listen address.
    pub addresses: Arc<BTreeMap<String, usize>>,
}

impl Connector for SimConnector {
    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, Result<BoxStream>> {
        Box::pin(async move {
            let unknown = || Error::new(ErrorKind::NotFound, format!("unknown host {address}"));
            let to = *self.addresses.get(address).ok_or_else(unknown)?;
            let out = lock(&self.net).connect(self.host, to);
            // From here on, dropping the future closes the connection.
            let stream = SimStream { net: Arc::clone(&self.net), out };
            poll_fn(|cx| match lock(&self.net).poll_connect(out, cx.waker()) {
                ConnectState::Pending => Poll::Pending,
                ConnectState::Open => Poll::Ready(Ok(())),
                ConnectState::Refused => Poll::Ready(Err(ErrorKind::ConnectionRefused)),
            })
            .await?;
            Ok(Box::new(stream) as BoxStream)
        })
    }
}

/// Accepts connections on one host.
pub struct SimListener {
    pub net: SharedNetwork,
    pub host: usize,
}

impl Listener for SimListener {
    fn accept(&mut self) -> BoxFuture<'_, Result<BoxStream>> {
        Box::pin(async move {
            let accept = |cx: &mut Context<'_>| lock(&self.net).accept(self.host, cx.waker());
            let out = poll_fn(|cx| accept(cx).map_or(Poll::Pending, Poll::Ready)).await;
            Ok(Box::new(SimStream { net: Arc::clone(&self.net), out }) as BoxStream)
        })
    }
}
