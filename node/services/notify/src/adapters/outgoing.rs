//! Sends notifications over HTTP, syslog, SMTP or to a file. Every connection is checked for SSRF.

use super::smtp::SmtpServer;
use crate::config::ChannelSpec;
use crate::oauth::OAuthClient;
use crate::protocol::{ChannelResponse, Email, HttpRequest, Payload, SmtpTls, StreamPayload};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use crate::token_exchange::{parse_token, token_request};
use domain::lock;
use host::address::{EgressPolicy, Encryption};
use host::http::ClientOptions;
use host::tls::TlsOptions;
use rustls::ClientConnection;
use std::fs::OpenOptions;
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::net::{Shutdown, SocketAddr, TcpStream, ToSocketAddrs as _};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use ureq::http::Request;

/// The response timeout. Standard Webhooks recommends 15 to 30 seconds.
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

pub(super) const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// The largest response that is read: the results of a thousand documents.
const MAX_RESPONSE_BYTES: u64 = 1 << 20;

/// The time a server has to close the connection after reading everything. One that keeps it open
/// has most likely read everything too.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The client for one notification channel. It reuses connections.
pub struct ChannelClient {
    allowed: EgressPolicy,
    tls: TlsOptions,
    /// An error in building the HTTP client is reported by each request.
    agent: Result<ureq::Agent, String>,
    oauth: Option<OAuthClient>,
    token: Mutex<Option<CachedToken>>,
    /// The destination of a channel of the type `file`.
    file: PathBuf,
    /// Runs before each delivery, because a permission can be withdrawn.
    check: Box<dyn Fn() -> Result<(), SettingsError> + Send + Sync>,
}

struct CachedToken {
    token: Secret,
    replace_at: Instant,
}

fn http_client(allowed: EgressPolicy, tls: TlsOptions) -> Result<ureq::Agent, String> {
    ClientOptions { tls, policy: Some(allowed), ..ClientOptions::new(RESPONSE_TIMEOUT) }
        .build()
        .map_err(|error| error.to_string())
}

impl ChannelClient {
    pub fn new(spec: &ChannelSpec, file: PathBuf) -> Self {
        let allowed = spec.egress_policy();
        Self {
            allowed,
            tls: spec.tls.clone(),
            agent: http_client(allowed, spec.tls.clone()),
            oauth: spec.target.settings().oauth(),
            token: Mutex::default(),
            file,
            check: Box::new(|| Ok(())),
        }
    }

    /// Makes deliveries fail while `check` does.
    pub fn guarded_by(
        self,
        check: impl Fn() -> Result<(), SettingsError> + Send + Sync + 'static,
    ) -> Self {
        Self { check: Box::new(check), ..self }
    }

    /// Runs [`Self::send`] on a detached thread, so that shutdown does not wait for a slow channel.
    pub async fn send_detached(
        self: Arc<Self>,
        payload: Payload,
    ) -> Result<ChannelResponse, String> {
        let sent = platform::task::spawn_detached(move || self.send(&payload)).await;
        sent.map_err(|error| error.to_string())?
    }

    /// Sends a payload and waits for the response.
    ///
    /// # Errors
    /// Returns the reason there was no response. It contains no secrets.
    pub fn send(&self, payload: &Payload) -> Result<ChannelResponse, String> {
        (self.check)().map_err(|error| error.to_string())?;
        match payload {
            Payload::Http(request) => self.send_http(request),
            Payload::Stream(stream) => {
                self.send_stream(stream).map(|()| ChannelResponse::default())
            }
            Payload::Email(email) => self.send_email(email),
            Payload::Lines(lines) => {
                self.append_to_file(lines).map_err(|error| error.to_string())?;
                Ok(ChannelResponse::default())
            }
        }
    }

    fn append_to_file(&self, lines: &str) -> io::Result<()> {
        let mut file = OpenOptions::new().create(true).append(true).open(&self.file)?;
        file.write_all(lines.as_bytes())?;
        platform::disk::sync_data(&file)
    }

    /// Writes the bytes, half-closes the connection and waits for the peer to close it. Syslog has
    /// no other acknowledgement.
    fn send_stream(&self, stream: &StreamPayload) -> Result<(), String> {
        let StreamPayload { server, tls, bytes } = stream;
        let encryption = if *tls { Encryption::Tls } else { Encryption::Plain };
        self.allowed.check_server(server, encryption).map_err(|error| error.to_string())?;
        let mut socket = self.connect(server)?;

        let sent = if *tls {
            let host = host_of(server);
            let name = host.to_owned().try_into().map_err(|_| format!("invalid host {host:?}"))?;
            let config = self.tls.client_config().map_err(|error| error.to_string())?;
            let session = ClientConnection::new(Arc::new(config), name);
            write_tls(session.map_err(|error| error.to_string())?, socket, bytes)
        } else {
            socket.write_all(bytes).and_then(|()| finish(socket, |_| Ok(())))
        };
        sent.map_err(|error| error.to_string())
    }

    /// Resolves a server's addresses, all of which must be allowed.
    fn resolve(&self, server: &str) -> Result<Vec<SocketAddr>, String> {
        let addresses = server.to_socket_addrs().map_err(|error| error.to_string())?;
        let addresses: Vec<SocketAddr> = addresses.collect();
        for address in &addresses {
            self.allowed.check(address.ip()).map_err(|error| error.to_string())?;
        }
        Ok(addresses)
    }

    fn send_email(&self, email: &Email) -> Result<ChannelResponse, String> {
        let encryption =
            if email.tls == SmtpTls::None { Encryption::Plain } else { Encryption::Tls };
        self.allowed.check_server(&email.server, encryption).map_err(|error| error.to_string())?;
        let server = SmtpServer {
            addresses: self.resolve(&email.server)?,
            host: host_of(&email.server),
            tls: &self.tls,
            token: self.access_token()?,
        };
        server.submit(email)
    }

    /// Returns a valid access token, if the channel uses OAuth.
    fn access_token(&self) -> Result<Option<Secret>, String> {
        let Some(client) = &self.oauth else { return Ok(None) };
        let mut cached = lock(&self.token);
        if cached.as_ref().is_none_or(|cached| platform::clock::instant() >= cached.replace_at) {
            // The pin and the client certificate are for the channel's server, not for this one.
            let agent = http_client(self.allowed, self.tls.authorities_only())?;
            let response = self.exchange(&agent, &token_request(client));
            let response =
                response.map_err(|reason| format!("cannot obtain an OAuth token: {reason}"))?;
            let (token, lifetime) = parse_token(&response)?;
            let replace_at = platform::clock::instant() + lifetime;
            *cached = Some(CachedToken { token, replace_at });
        }
        Ok(cached.as_ref().map(|cached| cached.token.clone()))
    }

    fn connect(&self, server: &str) -> Result<TcpStream, String> {
        let addresses = self.resolve(server)?;
        let mut reason = "host not found".to_owned();
        for address in addresses {
            match TcpStream::connect_timeout(&address, CONNECT_TIMEOUT) {
                Ok(socket) => {
                    socket
                        .set_write_timeout(Some(RESPONSE_TIMEOUT))
                        .and_then(|()| socket.set_read_timeout(Some(RESPONSE_TIMEOUT)))
                        .map_err(|error| error.to_string())?;
                    return Ok(socket);
                }
                Err(error) => reason = error.to_string(),
            }
        }
        Err(reason)
    }

    fn send_http(&self, request: &HttpRequest) -> Result<ChannelResponse, String> {
        let agent = self.agent.as_ref()?;
        let Some(token) = self.access_token()? else { return self.exchange(agent, request) };
        let bearer = format!("Bearer {}", token.expose());
        let response =
            self.exchange(agent, &request.clone().with_header("authorization", bearer))?;
        // The body may echo the token. The caller never sees the token, so it cannot redact it.
        let body = String::from_utf8_lossy(&response.body).replace(token.expose(), "[redacted]");
        Ok(ChannelResponse { body: body.into(), ..response })
    }

    /// Sends one request. A response body that is too large or unreadable is returned as empty.
    fn exchange(
        &self,
        agent: &ureq::Agent,
        request: &HttpRequest,
    ) -> Result<ChannelResponse, String> {
        self.allowed.check_url(&request.url).map_err(|error| error.to_string())?;
        let mut built = Request::builder().method(request.method).uri(&request.url);
        for (name, value) in &request.headers {
            built = built.header(*name, value);
        }

        let invalid = "the URL or a secret contains characters that are invalid in HTTP";
        let response = match request.method {
            "GET" => built.body(()).map(|built| agent.run(built)),
            _ => built.body(&request.body[..]).map(|built| agent.run(built)),
        };
        let mut response =
            response.map_err(|_| invalid.to_owned())?.map_err(|error| describe(&error))?;

        let retry_after = response.headers().get("retry-after");
        let retry_after = retry_after.and_then(|after| after.to_str().ok()?.trim().parse().ok());
        let cookies = response.headers().get_all("set-cookie").iter();
        let cookies = cookies.filter_map(|header| header.to_str().ok()?.split(';').next());
        let cookies = cookies.map(|pair| pair.trim().to_owned()).collect();
        let status = response.status().as_u16();
        let body = response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_vec();
        Ok(ChannelResponse { status, retry_after, cookies, body: body.unwrap_or_default() })
    }
}

/// Writes the bytes over TLS and waits for the close. With TLS 1.3, a server's rejection of this
/// node may only arrive after everything is written.
fn write_tls(mut session: ClientConnection, mut socket: TcpStream, bytes: &[u8]) -> io::Result<()> {
    let mut stream = rustls::Stream::new(&mut session, &mut socket);
    stream.write_all(bytes)?;
    stream.flush()?;
    session.process_new_packets().map_err(io::Error::other)?;

    session.send_close_notify();
    while session.wants_write() {
        session.write_tls(&mut socket)?;
    }

    finish(socket, |mut read| {
        while !read.is_empty() && session.read_tls(&mut read)? > 0 {
            session.process_new_packets().map_err(io::Error::other)?;
            // Syslog servers send no data.
            let _ = io::copy(&mut session.reader(), &mut io::sink());
        }
        Ok(())
    })
}

/// Half-closes the socket and passes incoming data to `inspect` until the peer closes or
/// [`CLOSE_TIMEOUT`] elapses.
fn finish(
    mut socket: TcpStream,
    mut inspect: impl FnMut(&[u8]) -> io::Result<()>,
) -> io::Result<()> {
    socket.shutdown(Shutdown::Write)?;

    let deadline = Instant::now() + CLOSE_TIMEOUT;
    let mut buffer = [0; 4_096];
    loop {
        let left = deadline.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Ok(());
        }
        socket.set_read_timeout(Some(left))?;
        match socket.read(&mut buffer) {
            Ok(0) => return Ok(()),
            Ok(count) => inspect(&buffer[..count])?,
            Err(error) => match error.kind() {
                ErrorKind::WouldBlock | ErrorKind::TimedOut => return Ok(()),
                ErrorKind::Interrupted => {}
                _ => return Err(error),
            },
        }
    }
}

/// Returns the host of `host:port`, without the brackets of an IPv6 address.
fn host_of(server: &str) -> &str {
    server.rsplit_once(':').map_or("", |(host, _)| host).trim_matches(['[', ']'])
}

/// Describes an error without the URL, which often contains secrets.
fn describe(error: &ureq::Error) -> String {
    match error {
        ureq::Error::Timeout(_) => format!("timed out after {} s", RESPONSE_TIMEOUT.as_secs()),
        other => host::http::describe_error(other),
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::channel::Channel;
    use crate::channel::file::FileChannel;
    use ::cluster::transport::{Identity, authority};
    use host::web;
    use lettre::address::Envelope;
    use rustls::ServerConnection;
    use rustls::pki_types::CertificateDer;
    use rustls::pki_types::pem::PemObject as _;
    use rustls::{ClientConfig, RootCertStore};
    use std::io::{BufRead as _, BufReader};
    use std::net::TcpListener;
    use std::sync::mpsc::{Receiver, Sender, channel};
    use std::thread;
    use std::time::SystemTime;

    /// The recipients and text of an email.
    type ReceivedEmail = (Vec<String>, String);

    /// Starts a mail server that rejects the recipients and texts matched by `refuses`.
    pub fn mail_server(refuses: fn(&str) -> bool) -> (String, Receiver<ReceivedEmail>) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let (tx, rx) = channel();
        thread::spawn(move || {
            for socket in listener.incoming() {
                // The client may disconnect at any time.
                let _ = serve_smtp(&socket.unwrap(), refuses, &tx);
            }
        });
        (address, rx)
    }

    fn serve_smtp(
        mut socket: &TcpStream,
        refuses: fn(&str) -> bool,
        tx: &Sender<ReceivedEmail>,
    ) -> io::Result<()> {
        let mut lines = BufReader::new(socket).lines();
        let mut to = Vec::new();
        socket.write_all(b"220 here\r\n")?;
        while let Some(line) = lines.next() {
            let line = line?;
            let response = match line.split([' ', ':']).next() {
                Some("RCPT") if refuses(&line) => "550 5.1.1 nobody",
                Some("RCPT") => {
                    to.push(line);
                    "250 yes"
                }
                Some("DATA") => {
                    socket.write_all(b"354 go on\r\n")?;
                    let text = lines.by_ref().map_while(Result::ok).take_while(|line| line != ".");
                    let text = text.collect::<Vec<_>>().join("\n");
                    if refuses(&text) {
                        "550 5.7.1 not this"
                    } else {
                        let _ = tx.send((std::mem::take(&mut to), text));
                        "250 taken"
                    }
                }
                _ => "250 yes",
            };
            socket.write_all(format!("{response}\r\n").as_bytes())?;
        }
        Ok(())
    }

    #[test]
    fn rejected_recipient_does_not_block_others() {
        let (server, received) = mail_server(|line| line.contains("gone@"));
        let spec = ChannelSpec::new(Channel::File(FileChannel::new(Default::default())));
        let client = ChannelClient::new(&ChannelSpec { internal: true, ..spec }, PathBuf::new());
        let send = |to: &[&str]| {
            let to = to.iter().map(|recipient| recipient.parse().unwrap()).collect();
            let envelope = Envelope::new(Some("w@a.example".parse().unwrap()), to).unwrap();
            let (server, text) = (server.clone(), b"Subject: a\r\n\r\nb".to_vec());
            client.send(&Payload::Email(Email {
                server,
                tls: SmtpTls::None,
                greeting: "a.example".into(),
                account: None,
                envelope,
                text,
            }))
        };
        let sent = send(&["ann@a.example", "gone@a.example", "bob@a.example"]).unwrap();
        assert_eq!((sent.status, received.try_iter().count()), (250, 2));
        assert!(sent.body.starts_with(b"not delivered to gone@a.example: SMTP 550"));
        // The reason is returned if no recipient accepts it.
        let refused = send(&["gone@a.example"]).unwrap();
        assert_eq!((refused.status, &refused.body[..]), (550, &b"5.1.1 nobody"[..]));
    }

    #[test]
    fn tls_client_rejection_fails_the_send() {
        let (dir, now) = (tempfile::tempdir().unwrap(), SystemTime::now());
        let ca = authority::create("acme", now).unwrap();
        let identity = Identity::node("acme", "eu", "eu-1").unwrap();
        let own =
            authority::issue(&ca.key, &identity, now, authority::CERTIFICATE_LIFETIME).unwrap();
        let file = |name: &str, text: &str| {
            let path = dir.path().join(name);
            std::fs::write(&path, text).unwrap();
            path
        };
        let (authorities, certificate) =
            (file("authority", &ca.certificate), file("certificate", &own.certificate));
        let (key, versions) = (file("key", &own.key), [&rustls::version::TLS13]);
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_slice(ca.certificate.as_bytes()).unwrap()).unwrap();
        let provider = Arc::new(host::tls::crypto_provider());
        let builder = ClientConfig::builder_with_provider(provider);
        let builder = builder.with_safe_default_protocol_versions().unwrap();
        let client = builder.with_root_certificates(roots).with_no_client_auth();
        let client = Arc::new(client);
        // The first server accepts any client; the second requires a client certificate.
        for clients in [None, Some(&*authorities)] {
            let server = web::server_config(&certificate, &key, clients, &versions).unwrap();
            let listener = TcpListener::bind("127.0.0.1:0").unwrap();
            let socket = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
            let serving = thread::spawn(move || {
                let (mut socket, _) = listener.accept().unwrap();
                let mut session = ServerConnection::new(Arc::new(server)).unwrap();
                let _ = session.complete_io(&mut socket);
                io::copy(&mut socket, &mut io::sink()).unwrap();
            });
            let name = "acme.watchfire.internal".try_into().unwrap();
            let session = ClientConnection::new(Arc::clone(&client), name).unwrap();
            let sent = write_tls(session, socket, b"1 a");
            assert_eq!(sent.is_ok(), clients.is_none(), "{sent:?}");
            serving.join().unwrap();
        }
    }
}
