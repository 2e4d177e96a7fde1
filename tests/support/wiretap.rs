//! A proxy between the nodes of a test cluster. It holds their keys, so it sees their traffic in
//! plain text. It can also cut a node off.

use crate::support::nodes::NODE_NAMES;
use cluster::transport::{Credentials, Principal};
use platform::net::{self, BoxStream, Listener};
use platform::task::Runtime;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, split};
use tokio::sync::watch;

/// The bytes of one direction of a connection.
type Capture = Arc<Mutex<Vec<u8>>>;

pub struct Wiretap {
    shared: Arc<Shared>,
    _runtime: Runtime,
}

struct Shared {
    /// By name, including the operator `me`.
    credentials: BTreeMap<&'static str, Credentials>,
    /// With the names of the sender and the receiver.
    captures: Mutex<Vec<([String; 2], Capture)>>,
    isolated: watch::Sender<Option<&'static str>>,
}

impl Wiretap {
    /// Forwards the three ports from `first` to the nodes, which listen from `first_node` on.
    pub fn start(dir: &Path, first: u16, first_node: u16) -> Self {
        let read = |file: String| std::fs::read_to_string(dir.join(file)).unwrap();
        let load = |name: &'static str| {
            let [certificate, key] = ["pem", "key"].map(|kind| read(format!("{name}.{kind}")));
            (name, Credentials::from_pem(&read("ca.pem".into()), &certificate, &key).unwrap())
        };
        let shared = Arc::new(Shared {
            credentials: NODE_NAMES.into_iter().chain(["me"]).map(load).collect(),
            captures: Mutex::default(),
            isolated: watch::Sender::new(None),
        });
        let runtime = Runtime::new().unwrap();
        for (index, node) in (0..).zip(NODE_NAMES) {
            let listener =
                runtime.block_on(Listener::bind(&format!("127.0.0.1:{}", first + index)));
            let (listener, shared) = (listener.unwrap(), Arc::clone(&shared));
            runtime.handle().spawn(async move {
                while let Ok((socket, _)) = listener.accept().await {
                    tokio::spawn(Arc::clone(&shared).relay(socket, node, first_node + index));
                }
            });
        }
        Self { shared, _runtime: runtime }
    }

    /// Stalls all traffic between a node and its peers, as a cut link does. `None` ends the cut.
    pub fn isolate(&self, node: Option<&'static str>) {
        self.shared.isolated.send_replace(node);
    }

    /// Returns how often `text` has travelled from the sender to the receiver that `link` selects.
    pub fn count(&self, text: &str, link: impl Fn(&str, &str) -> bool) -> usize {
        let captures = self.shared.captures.lock().unwrap();
        let selected = captures.iter().filter(|([from, to], _)| link(from, to));
        let count = |bytes: &[u8]| String::from_utf8_lossy(bytes).matches(text).count();
        selected.map(|(_, bytes)| count(&bytes.lock().unwrap())).sum()
    }
}

impl Shared {
    async fn relay(self: Arc<Self>, socket: BoxStream, node: &str, port: u16) -> Option<()> {
        let onward = net::connect(&format!("127.0.0.1:{port}")).await.ok()?;
        let (client, peer, _) = self.credentials[node].server_handshake(socket).await.ok()?;
        let (Principal::Node { name, .. } | Principal::Operator { name, .. }) = &peer.principal;
        let (server, ..) = self.credentials[&**name].client_handshake(onward).await.ok()?;
        let ((from_client, to_client), (from_server, to_server)) = (split(client), split(server));
        tokio::select! {
            end = self.copy([name, node], from_client, to_server) => end,
            end = self.copy([node, name], from_server, to_client) => end,
        }
    }

    async fn copy(
        &self,
        link: [&str; 2],
        mut from: impl AsyncRead + Unpin,
        mut to: impl AsyncWrite + Unpin,
    ) -> Option<()> {
        let capture = Capture::default();
        self.captures.lock().unwrap().push((link.map(str::to_owned), Arc::clone(&capture)));
        let is_cut =
            |node: &str| link.contains(&node) && !link.contains(&"me") && link[0] != link[1];
        let (mut isolated, mut buffer) = (self.isolated.subscribe(), vec![0; 1 << 16]);
        loop {
            let length = from.read(&mut buffer).await.ok().filter(|length| *length > 0)?;
            isolated.wait_for(|node| !node.is_some_and(is_cut)).await.ok()?;
            capture.lock().unwrap().extend(&buffer[..length]);
            to.write_all(&buffer[..length]).await.ok()?;
            to.flush().await.ok()?;
        }
    }
}
