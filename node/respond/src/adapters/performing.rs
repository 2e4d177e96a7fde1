//! Executes response actions: local programs, SSH commands and HTTP requests.

use crate::Outside;
use cluster::BoxFuture;
use host::address::Allowed;
use host::http;
use pipeline::adapters::documents::{Documents, RESPONSE_CONFIG};
use regions::control_log::Hash;
use response::actions::{Reply, Request};
use std::io::{ErrorKind, Read, Write as _};
use std::net::{IpAddr, ToSocketAddrs as _};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::{Duration, Instant};
use store::Store;
use tokio::task::spawn_blocking;

/// The time for one HTTP request to an actuator.
const HTTP_TIMEOUT: Duration = Duration::from_secs(20);

/// The time a program has to exit.
const PATIENCE: Duration = Duration::from_secs(60);

/// The time allowed for its output to arrive after it exits.
const REST: Duration = Duration::from_secs(2);

/// The interval between checks for its exit.
const LOOK_EVERY: Duration = Duration::from_millis(5);

/// The largest output that is read: a table of tens of thousands of blocked addresses.
const BYTES: u64 = 8 << 20;

/// Executes response actions on this node's host.
pub struct Machine {
    /// Holds the playbooks.
    pub store: Arc<Store>,
    /// The node's data directory.
    pub data: PathBuf,
}

impl Outside for Machine {
    fn config(&self, hash: Hash) -> Option<Vec<u8>> {
        Documents::open(&self.data).text(RESPONSE_CONFIG, &blake3::Hash::from(hash).to_string())
    }

    fn playbook(&self, hash: Hash) -> BoxFuture<'_, Option<Vec<u8>>> {
        let store = Arc::clone(&self.store);
        let read = spawn_blocking(move || store.view().ok()?.blob(hash).ok()?);
        Box::pin(async { read.await.ok()? })
    }

    fn perform(&self, request: Request) -> BoxFuture<'_, Reply> {
        let performed = spawn_blocking(move || perform(&request));
        Box::pin(async { performed.await.unwrap_or_else(|error| Reply::Lost(error.to_string())) })
    }

    fn addresses(&self, names: Vec<String>) -> BoxFuture<'_, Vec<IpAddr>> {
        let found = spawn_blocking(move || {
            let found = names.iter().filter_map(|name| (name.as_str(), 0).to_socket_addrs().ok());
            found.flatten().map(|address| address.ip()).collect()
        });
        Box::pin(async { found.await.unwrap_or_default() })
    }
}

/// Executes a request and waits for its result.
pub fn perform(request: &Request) -> Reply {
    match request {
        Request::Program { argv, input, .. } => run(argv, input),
        Request::Ssh { login, line, input, .. } => run(&login.argv(line), input),
        Request::Http { method, url, headers, body, .. } => ask(method, url, headers, body),
    }
}

fn run(argv: &[String], input: &str) -> Reply {
    let Some((program, arguments)) = argv.split_first() else {
        return Reply::Unsent("no program is named".into());
    };
    let mut command = Command::new(program);
    command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = match command.spawn() {
        Ok(child) => child,
        Err(error) => return Reply::Unsent(format!("{program}: {error}")),
    };
    let (input, mut stdin) = (input.to_owned(), child.stdin.take());
    // The program may write before it has read all input, so each pipe gets a thread.
    let writing = thread::spawn(move || {
        let _ended = stdin.as_mut().map(|stdin| stdin.write_all(input.as_bytes()));
    });
    let (output, errors) = (read(child.stdout.take()), read(child.stderr.take()));
    let until = Instant::now() + PATIENCE;
    let status = loop {
        match child.try_wait() {
            Ok(Some(status)) => break status,
            Ok(None) if Instant::now() < until => thread::sleep(LOOK_EVERY),
            _ => {
                let _gone = child.kill().and_then(|()| child.wait());
                return Reply::Lost(format!("{program} did not end within {PATIENCE:?}"));
            }
        }
    };
    drop(writing);
    // Its background processes may keep the pipes open.
    let text = |all: mpsc::Receiver<String>| all.recv_timeout(REST).unwrap_or_default();
    match status.code() {
        Some(code) => Reply::Exit { code, output: text(output), errors: text(errors) },
        None => Reply::Lost(format!("{program} was ended by a signal")),
    }
}

fn read(from: Option<impl Read + Send + 'static>) -> mpsc::Receiver<String> {
    let (tell, told) = mpsc::channel();
    thread::spawn(move || {
        let mut all = Vec::new();
        let _ended = from.map(|from| from.take(BYTES).read_to_end(&mut all));
        let _given_up = tell.send(String::from_utf8_lossy(&all).into_owned());
    });
    told
}

fn ask(method: &str, url: &str, headers: &[(String, String)], body: &[u8]) -> Reply {
    // Playbooks may reach the internal network, but never cloud metadata services.
    let allowed = Allowed { internal: true, plain: true };
    if let Err(reason) = allowed.check_url(url) {
        return Reply::Unsent(reason);
    }
    let mut request = ureq::http::Request::builder().method(method).uri(url);
    for (name, value) in headers {
        request = request.header(name, value);
    }
    let request = match request.body(body) {
        Ok(request) => request,
        Err(error) => return Reply::Unsent(error.to_string()),
    };
    match http::guarded_client(allowed, HTTP_TIMEOUT).run(request) {
        Ok(mut answer) => {
            let read = answer.body_mut().with_config().limit(BYTES).read_to_vec();
            let body = String::from_utf8_lossy(&read.unwrap_or_default()).into_owned();
            Reply::Answer { status: answer.status().as_u16(), body }
        }
        Err(error) if was_not_sent(&error) => Reply::Unsent(error.to_string()),
        Err(error) => Reply::Lost(error.to_string()),
    }
}

/// Returns whether the request failed before a connection existed.
fn was_not_sent(error: &ureq::Error) -> bool {
    match error {
        ureq::Error::HostNotFound | ureq::Error::ConnectionFailed | ureq::Error::BadUri(_) => true,
        ureq::Error::Timeout(kind) => {
            matches!(kind, ureq::Timeout::Resolve | ureq::Timeout::Connect)
        }
        ureq::Error::Io(error) => {
            // The resolver reports a disallowed address as `Other`.
            matches!(error.kind(), ErrorKind::ConnectionRefused | ErrorKind::Other)
        }
        _ => false,
    }
}
