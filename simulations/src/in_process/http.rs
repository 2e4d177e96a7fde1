//! The HTTP services that a simulated cluster calls. Unlike a library's server, they can drop a
//! connection at any point.

use platform::net::{BoxStream, Listener};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};

pub struct Request {
    /// The host that sent it.
    pub caller: usize,
    pub method: String,
    pub path: String,
    pub body: String,
}

pub struct Reply {
    pub delay: Duration,
    /// `None` closes the connection without a response.
    pub status: Option<u16>,
}

type Handler = dyn Fn(Request) -> Reply + Send + Sync;

/// Serves requests for as long as the process runs, and returns the service's URL.
pub async fn serve(handler: Arc<Handler>) -> io::Result<String> {
    let listener = Listener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}", listener.address()?);
    tokio::spawn(async move {
        while let Ok((stream, peer)) = listener.accept().await {
            tokio::spawn(respond(stream, peer.port().into(), Arc::clone(&handler)));
        }
    });
    Ok(url)
}

async fn respond(stream: BoxStream, caller: usize, handler: Arc<Handler>) -> Option<()> {
    let mut stream = BufReader::new(stream);
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        stream.read_line(&mut head).await.ok().filter(|length| *length > 0)?;
    }
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    stream.read_exact(&mut body).await.ok()?;

    let mut words = head.split(' ').map(str::to_owned);
    let body = String::from_utf8(body).ok()?;
    let reply = handler(Request { caller, method: words.next()?, path: words.next()?, body });

    tokio::time::sleep(reply.delay).await;
    let response = format!("HTTP/1.1 {} \r\ncontent-length: 0\r\n\r\n", reply.status?);
    stream.write_all(response.as_bytes()).await.ok()
}
