//! Services on loopback for a cluster to call.

use crate::os::thread;
use crate::os::{TcpListener, TcpStream};
use crate::support::wait::until;
use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

/// A mock service on loopback that can be broken and repaired.
#[derive(Clone, Default)]
pub struct MockService {
    pub address: String,
    broken: Arc<AtomicBool>,
    accepted: Arc<Mutex<Vec<String>>>,
}

impl MockService {
    pub fn start(serve: impl Fn(&Self, &TcpStream) -> io::Result<()> + Send + 'static) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let service =
            Self { address: listener.local_addr().unwrap().to_string(), ..Self::default() };
        let shared = service.clone();
        thread::spawn(move || {
            for socket in listener.incoming().flatten() {
                // The client may disconnect at any time.
                let _ = serve(&shared, &socket);
            }
        });
        service
    }

    /// Starts an HTTP service. `respond` receives the head and body of each request.
    pub fn http(respond: fn(&Self, &str, &str) -> (u16, String)) -> Self {
        Self::start(move |service, mut socket| {
            let (mut reader, mut head) = (BufReader::new(socket), String::new());
            while reader.read_line(&mut head)? > 2 {}
            let length =
                head.lines().find_map(|l| l.strip_prefix("content-length: ")?.parse().ok());
            let mut body = String::new();
            reader.take(length.unwrap_or(0)).read_to_string(&mut body)?;
            let (status, body) = respond(service, &head, &body);
            let head = format!("HTTP/1.1 {status} X\r\nConnection: close");
            write!(socket, "{head}\r\nContent-Length: {}\r\n\r\n{body}", body.len())
        })
    }

    /// Starts an HTTP service that accepts the body of every request.
    pub fn recorder() -> Self {
        Self::http(|service, _, body| {
            service.accept(body);
            (200, String::new())
        })
    }

    pub fn is_broken(&self) -> bool {
        self.broken.load(Ordering::SeqCst)
    }

    pub fn set_broken(&self, broken: bool) {
        self.broken.store(broken, Ordering::SeqCst);
    }

    pub fn accept(&self, message: &str) {
        self.accepted.lock().unwrap().push(message.to_owned());
    }

    pub fn accepted(&self) -> Vec<String> {
        self.accepted.lock().unwrap().clone()
    }

    pub fn count(&self, host: &str) -> usize {
        self.accepted.lock().unwrap().iter().filter(|message| message.contains(host)).count()
    }

    pub fn wait_for(&self, host: &str) {
        until(&format!("{host} is delivered"), || (self.count(host) > 0).then_some(()));
    }
}
