//! Network partitions for in-process tests.

use crate::BoxFuture;
use crate::transport::{BoxStream, Connector, MemoryConnector};
use std::collections::BTreeSet;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// The shared set of blocked links.
#[derive(Clone, Default)]
pub struct Partitions(Arc<Mutex<BlockedLinks>>);

#[derive(Default)]
struct BlockedLinks {
    pairs: BTreeSet<(String, String)>,
    isolated: BTreeSet<String>,
}

impl Partitions {
    /// Blocks both directions between two nodes.
    pub fn cut(&self, a: &str, b: &str) {
        let mut partitions = self.0.lock().unwrap();
        partitions.pairs.extend([(a.into(), b.into()), (b.into(), a.into())]);
    }

    /// Blocks the connections that `from` opens to `to`.
    pub fn cut_one_way(&self, from: &str, to: &str) {
        self.0.lock().unwrap().pairs.insert((from.into(), to.into()));
    }

    /// Isolates these nodes from all others.
    pub fn isolate(&self, names: &[&str]) {
        self.0.lock().unwrap().isolated.extend(names.iter().map(|n| (*n).to_owned()));
    }

    /// Removes all partitions.
    pub fn heal(&self) {
        *self.0.lock().unwrap() = BlockedLinks::default();
    }

    fn check(&self, from: &str, to: &str) -> io::Result<()> {
        let partitions = self.0.lock().unwrap();
        let pair = (from.to_owned(), to.to_owned());
        let cut = partitions.pairs.contains(&pair)
            || partitions.isolated.contains(from)
            || partitions.isolated.contains(to);
        if cut { Err(io::ErrorKind::HostUnreachable.into()) } else { Ok(()) }
    }
}

/// One node's in-process connector. Its connections fail when used during a partition.
pub struct PartitionedConnector {
    net: MemoryConnector,
    from: String,
    partitions: Partitions,
}

impl PartitionedConnector {
    pub fn new(net: MemoryConnector, from: &str, partitions: Partitions) -> Self {
        Self { net, from: from.into(), partitions }
    }
}

impl Connector for PartitionedConnector {
    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<BoxStream>> {
        Box::pin(async move {
            self.partitions.check(&self.from, address)?;
            let inner = self.net.connect(address).await?;
            let (from, to) = (self.from.clone(), address.to_owned());
            Ok(Box::new(PartitionedStream { inner, from, to, partitions: self.partitions.clone() })
                as BoxStream)
        })
    }
}

struct PartitionedStream {
    inner: BoxStream,
    from: String,
    to: String,
    partitions: Partitions,
}

impl AsyncRead for PartitionedStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.partitions.check(&self.from, &self.to)?;
        Pin::new(&mut self.inner).poll_read(cx, buf)
    }
}

impl AsyncWrite for PartitionedStream {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.partitions.check(&self.from, &self.to)?;
        Pin::new(&mut self.inner).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_shutdown(cx)
    }
}
