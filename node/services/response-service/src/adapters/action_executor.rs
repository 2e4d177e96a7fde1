//! Executes response actions: local programs, SSH commands, and HTTP and LDAP requests.

use crate::ResponseIo;
use cluster::BoxFuture;
use cluster::member::ControlLogReader;
use coordination::control_log::Hash;
use domain::Timestamp;
use host::address::{EgressError, EgressPolicy};
use host::http::{ClientOptions, egress_error};
use host::tls::TlsOptions;
use pipeline::adapters::documents::{DocumentStore, RESPONSE_CONFIG};
use platform::task::{spawn_blocking, spawn_waiting};
use response::actions::{IoReply, IoRequest};
use response::document::Secret;
use std::io::{ErrorKind, Read, Write as _};
use std::net::IpAddr;
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::{Duration, Instant};
use store::Store;

const HTTP_TIMEOUT: Duration = Duration::from_secs(20);

const PROGRAM_TIMEOUT: Duration = Duration::from_secs(60);

/// The time allowed for a program's output to arrive after it exits.
const OUTPUT_TIMEOUT: Duration = Duration::from_secs(2);

const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The largest output that is read: a table of tens of thousands of blocked addresses.
const MAX_OUTPUT_BYTES: u64 = 8 << 20;

/// Playbooks may reach the internal network, but never cloud metadata services.
pub(super) const HOST_EGRESS: EgressPolicy = EgressPolicy { internal: true, plain: true };

/// The destinations of a tenant without host access.
const PUBLIC_EGRESS: EgressPolicy = EgressPolicy { internal: false, plain: true };

const HOST_ACCESS_ADVICE: &str =
    "the provider can allow it with `watchfire tenants set --host-access true`";

/// Executes response actions on this node's host.
pub struct HostExecutor {
    /// Holds the playbooks.
    pub store: Arc<Store>,
    pub data: PathBuf,
    /// Decides whether the tenant may use this host and its networks.
    pub log: ControlLogReader,
}

impl ResponseIo for HostExecutor {
    fn config(&self, hash: Hash) -> Option<Vec<u8>> {
        DocumentStore::open(&self.data).text(RESPONSE_CONFIG, &blake3::Hash::from(hash).to_string())
    }

    fn playbook(&self, hash: Hash) -> BoxFuture<'_, Option<Vec<u8>>> {
        let store = Arc::clone(&self.store);
        let read = spawn_blocking(move || store.view().ok()?.blob(hash).ok()?);
        Box::pin(async { read.await.ok()? })
    }

    fn perform(&self, request: IoRequest, tls: TlsOptions) -> BoxFuture<'_, IoReply> {
        let perform = if self.log.has_host_access() { perform } else { perform_in_public };
        let performed = spawn_waiting(move || perform(&request, tls));
        Box::pin(async { performed.await.unwrap_or_else(|error| IoReply::Lost(error.to_string())) })
    }

    fn resolve(&self, name: String) -> BoxFuture<'_, Option<Vec<IpAddr>>> {
        let lookup = spawn_blocking(move || platform::net::resolve(&name));
        Box::pin(async {
            let addresses = lookup.await.ok()?.ok()?;
            (!addresses.is_empty()).then_some(addresses)
        })
    }
}

/// Performs a request and blocks until it ends. A failure is `Unsent` if it certainly had no
/// effect, and `Lost` if it may have had one.
pub fn perform(request: &IoRequest, tls: TlsOptions) -> IoReply {
    match request {
        IoRequest::Program { argv, env, input, .. } => run_program(argv, env, input),
        IoRequest::Ssh { login, line, input, .. } => run_program(&login.argv(line), &[], input),
        IoRequest::Http { method, url, headers, body, .. } => {
            send_http(method, url, headers, body, tls, HOST_EGRESS)
        }
        IoRequest::Ldap(request) => super::ldap::perform(request, &tls, HOST_EGRESS),
        IoRequest::Pause { .. } => IoReply::Unsent("only a run can wait out a pause".into()),
    }
}

/// Performs a request for a tenant without host access: only HTTP, to public addresses.
fn perform_in_public(request: &IoRequest, tls: TlsOptions) -> IoReply {
    let IoRequest::Http { method, url, headers, body, .. } = request else {
        return IoReply::Unsent(format!(
            "this tenant may not run programs or SSH, or use LDAP; {HOST_ACCESS_ADVICE}"
        ));
    };

    send_http(method, url, headers, body, tls, PUBLIC_EGRESS)
}

/// Reports a refused private address, which only a tenant without host access can run into.
fn private_address_refusal() -> IoReply {
    IoReply::Unsent(format!("this tenant may not reach private addresses; {HOST_ACCESS_ADVICE}"))
}

fn run_program(argv: &[String], env: &[(&str, Secret)], input: &str) -> IoReply {
    let Some((program, arguments)) = argv.split_first() else {
        return IoReply::Unsent("the action names no program to run".into());
    };
    let mut command = Command::new(program);
    command.envs(env.iter().map(|(name, value)| (name, &value.0)));
    command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = match command.spawn() {
        Ok(child) => child,
        Err(error) => return IoReply::Unsent(format!("{program}: {error}")),
    };

    // The program may write before it has read all input, so each pipe gets a thread.
    let input = input.to_owned();
    let stdin = child.stdin.take();
    thread::spawn(move || {
        if let Some(mut stdin) = stdin {
            let _ended = stdin.write_all(input.as_bytes());
        }
    });
    let output = read_in_background(child.stdout.take());
    let errors = read_in_background(child.stderr.take());

    let Some(status) = wait_or_kill(&mut child, PROGRAM_TIMEOUT) else {
        return IoReply::Lost(format!("{program} timed out after {PROGRAM_TIMEOUT:?}"));
    };
    // Its background processes may keep the pipes open.
    let text = |pipe: mpsc::Receiver<String>| pipe.recv_timeout(OUTPUT_TIMEOUT).unwrap_or_default();
    match status.code() {
        Some(code) => IoReply::Exit { code, output: text(output), errors: text(errors) },
        None => IoReply::Lost(format!("{program} was terminated by a signal")),
    }
}

/// Waits up to `timeout` for a program to exit. Returns `None` if it had to be killed.
fn wait_or_kill(child: &mut Child, timeout: Duration) -> Option<ExitStatus> {
    let deadline = Instant::now() + timeout;
    loop {
        match child.try_wait() {
            Ok(Some(status)) => return Some(status),
            Ok(None) if Instant::now() < deadline => thread::sleep(POLL_INTERVAL),
            _ => {
                let _gone = child.kill().and_then(|()| child.wait());
                return None;
            }
        }
    }
}

fn read_in_background(pipe: Option<impl Read + Send + 'static>) -> mpsc::Receiver<String> {
    let (tx, rx) = mpsc::channel();
    thread::spawn(move || {
        let mut bytes = Vec::new();
        if let Some(pipe) = pipe {
            let _ended = pipe.take(MAX_OUTPUT_BYTES).read_to_end(&mut bytes);
        }
        let _given_up = tx.send(String::from_utf8_lossy(&bytes).into_owned());
    });
    rx
}

/// Returns the reply for a URL that must not be requested.
fn url_refusal(url: &str, allowed: EgressPolicy) -> Option<IoReply> {
    Some(match allowed.check_url(url).err()? {
        EgressError::Internal { .. } => private_address_refusal(),
        error => IoReply::Unsent(error.to_string()),
    })
}

fn send_http(
    method: &str,
    url: &str,
    headers: &[(String, String)],
    body: &[u8],
    tls: TlsOptions,
    allowed: EgressPolicy,
) -> IoReply {
    if let Some(refusal) = url_refusal(url, allowed) {
        return refusal;
    }

    let mut request = ureq::http::Request::builder().method(method).uri(url);
    for (name, value) in headers {
        request = request.header(name, value);
    }
    let request = match request.body(body) {
        Ok(request) => request,
        Err(error) => return IoReply::Unsent(error.to_string()),
    };

    let options = ClientOptions { tls, policy: Some(allowed), ..ClientOptions::new(HTTP_TIMEOUT) };
    let agent = match options.build() {
        Ok(agent) => agent,
        Err(error) => return IoReply::Unsent(error.to_string()),
    };
    let mut response = match agent.run(request) {
        Ok(response) => response,
        Err(error) if matches!(egress_error(&error), Some(EgressError::Internal { .. })) => {
            return private_address_refusal();
        }
        Err(error) if was_not_sent(&error) => return IoReply::Unsent(error.to_string()),
        Err(error) => return IoReply::Lost(error.to_string()),
    };

    let status = response.status().as_u16();
    let retry_after_secs = requested_wait(response.headers(), host::clock::wall());
    match response.body_mut().with_config().limit(MAX_OUTPUT_BYTES).read_to_vec() {
        Ok(body) if status == 429 => {
            IoReply::Throttled { retry_after_secs, body: String::from_utf8_lossy(&body).into() }
        }
        Ok(body) => IoReply::Http { status, body: String::from_utf8_lossy(&body).into() },
        // An empty body would read as an actuator that has no entries.
        Err(error) => IoReply::Lost(format!("HTTP {status} with incomplete body: {error}")),
    }
}

/// Returns the seconds for which a throttling server asks its client to wait. Microsoft Graph may
/// send a fraction in `Retry-After`, and Okta sends the Unix time at which its limit resets.
fn requested_wait(headers: &ureq::http::HeaderMap, now: Timestamp) -> Option<u32> {
    let number = |name: &str| headers.get(name)?.to_str().ok()?.parse::<f64>().ok();
    let until_reset = || Some(number("x-rate-limit-reset")? - now.secs_f64());
    // The cast saturates, so a time in the past becomes 0.
    number("retry-after").or_else(until_reset).map(|seconds| seconds.ceil() as u32)
}

/// Returns whether the request failed before a connection existed.
fn was_not_sent(error: &ureq::Error) -> bool {
    match error {
        ureq::Error::HostNotFound | ureq::Error::ConnectionFailed | ureq::Error::BadUri(_) => true,
        ureq::Error::ConnectProxyFailed(_) => true,
        ureq::Error::Timeout(kind) => {
            matches!(kind, ureq::Timeout::Resolve | ureq::Timeout::Connect)
        }
        ureq::Error::Io(error) => {
            // The client reports a disallowed address or a failed TLS handshake as `Other`.
            matches!(error.kind(), ErrorKind::ConnectionRefused | ErrorKind::Other)
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::TcpListener;

    #[test]
    fn truncated_response_body_is_not_taken_for_an_empty_one() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        let server = thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            assert!(stream.read(&mut [0; 4096]).unwrap() > 0);
            stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 100\r\n\r\n[").unwrap();
        });
        let reply = send_http(
            "GET",
            &url,
            &[],
            b"",
            TlsOptions::default(),
            EgressPolicy { internal: true, plain: true },
        );
        assert!(matches!(reply, IoReply::Lost(_)));
        server.join().unwrap();
    }

    #[test]
    fn tenant_without_host_access_cannot_reach_a_private_address() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let request = IoRequest::Http {
            method: "GET".into(),
            url: format!("http://{}/", listener.local_addr().unwrap()),
            headers: Vec::new(),
            body: Vec::new(),
            mutates: false,
        };

        assert_eq!(perform_in_public(&request, TlsOptions::default()), private_address_refusal());
        assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
    }

    #[test]
    fn program_is_killed_at_its_timeout() {
        let mut child = Command::new("sleep").arg("10").spawn().unwrap();
        assert_eq!(wait_or_kill(&mut child, Duration::from_millis(10)), None);
        assert_eq!(child.wait().unwrap().code(), None);
    }

    #[test]
    fn metadata_url_is_refused_even_with_host_access() {
        for host in ["169.254.169.254", "[::ffff:169.254.169.254]", "[fd00:ec2::254]", "2852039166"]
        {
            for allowed in [HOST_EGRESS, PUBLIC_EGRESS] {
                let refusal = url_refusal(&format!("http://{host}/"), allowed);
                assert!(matches!(refusal, Some(IoReply::Unsent(_))), "{host}");
            }
        }
        assert_eq!(url_refusal("http://10.0.0.1/", HOST_EGRESS), None);
    }
}
