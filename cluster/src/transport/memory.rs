//! In-process connections for tests and simulations.

use super::hello::Caller;
use super::server::RequestHandler;
use super::stream::{BoxStream, Connector, Listener};
use crate::BoxFuture;
use domain::lock;
use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};
use tokio::io::duplex;
use tokio::sync::mpsc;

const BUFFER: usize = 64 << 10;

/// Maximum connections waiting to be accepted.
const BACKLOG: usize = 1_024;

type Listeners = BTreeMap<String, mpsc::Sender<BoxStream>>;

/// An in-process network of named listeners.
#[derive(Clone, Default)]
pub struct MemoryConnector(Arc<Mutex<Listeners>>);

impl MemoryConnector {
    /// Listens on `address` until the listener is dropped.
    pub fn listen(&self, address: &str) -> MemoryListener {
        let (sender, receiver) = mpsc::channel(BACKLOG);
        lock(&self.0).insert(address.to_owned(), sender);
        MemoryListener(receiver)
    }
}

impl Connector for MemoryConnector {
    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<BoxStream>> {
        Box::pin(async move {
            let refused = || io::Error::from(io::ErrorKind::ConnectionRefused);
            let sender = lock(&self.0).get(address).cloned().ok_or_else(refused)?;
            let (ours, theirs) = duplex(BUFFER);
            sender.send(Box::new(theirs)).await.map_err(|_| refused())?;
            Ok(Box::new(ours) as BoxStream)
        })
    }
}

/// The listener of one in-process address.
pub struct MemoryListener(mpsc::Receiver<BoxStream>);

impl Listener for MemoryListener {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<BoxStream>> {
        Box::pin(async move {
            match self.0.recv().await {
                Some(stream) => Ok(stream),
                // The sender is gone, so no more connections can arrive.
                None => std::future::pending().await,
            }
        })
    }
}

/// A stub handler that returns an empty response to every request.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoopHandler;

impl RequestHandler for NoopHandler {
    fn handle_request<'a>(&'a self, _: &'a Caller, _: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        Box::pin(std::future::ready(Vec::new()))
    }
}
