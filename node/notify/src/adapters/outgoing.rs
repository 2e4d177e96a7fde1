//! Sends notifications over HTTP, syslog, SMTP or to a file. Every connection is checked for SSRF.

use crate::protocol::{ChannelResponse, Email, HttpRequest, Payload, SmtpTls, StreamPayload};
use host::address::EgressPolicy;
use host::http;
use lettre::address::Envelope;
use lettre::transport::smtp::client::{self, TlsParameters};
use lettre::{SmtpTransport, Transport as _};
use rustls::{ClientConfig, ClientConnection, RootCertStore};
use rustls_native_certs::load_native_certs;
use std::error::Error as _;
use std::fs::OpenOptions;
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::net::{Shutdown, SocketAddr, TcpStream, ToSocketAddrs as _};
use std::path::PathBuf;
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};
use tokio::sync::oneshot;
use ureq::http::Request;

/// The response timeout. Standard Webhooks recommends 15 to 30 seconds.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// The largest response that is read: the results of a thousand documents.
const MAX_RESPONSE_BYTES: u64 = 1 << 20;

/// The time a server has to close the connection after reading everything. One that keeps it open
/// has most likely read everything too.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The client for one notification channel. It reuses connections.
pub struct ChannelClient {
    allowed: EgressPolicy,
    agent: ureq::Agent,
    file: PathBuf,
}

impl ChannelClient {
    /// Creates a client restricted to the `allowed` addresses, and loads the root certificates.
    pub fn new(allowed: EgressPolicy, file: PathBuf) -> Self {
        Self { allowed, agent: http::guarded_client(allowed, RESPONSE_TIMEOUT), file }
    }

    /// Runs [`Self::send`] on a detached thread, so that shutdown does not wait for a slow channel.
    pub async fn send_detached(
        self: Arc<Self>,
        payload: Payload,
    ) -> Result<ChannelResponse, String> {
        let (tx, rx) = oneshot::channel();
        thread::spawn(move || {
            // The receiver is gone if the channel was reconfigured meanwhile.
            let _ = tx.send(self.send(&payload));
        });
        rx.await.unwrap_or_else(|_| Err("the delivery thread failed".into()))
    }

    /// Sends a payload and waits for the response.
    ///
    /// # Errors
    /// Returns the reason there was no response. It contains no secrets.
    pub fn send(&self, payload: &Payload) -> Result<ChannelResponse, String> {
        match payload {
            Payload::Http(request) => self.send_http(request),
            Payload::Stream(stream) => {
                self.send_stream(stream).map(|()| ChannelResponse::default())
            }
            Payload::Email(email) => self.send_email(email),
            Payload::Lines(lines) => {
                let opened = OpenOptions::new().create(true).append(true).open(&self.file);
                let written = opened.and_then(|mut file| {
                    file.write_all(lines.as_bytes())?;
                    file.sync_data()
                });
                written.map(|()| ChannelResponse::default()).map_err(|error| error.to_string())
            }
        }
    }

    /// Writes the bytes, half-closes the connection and waits for the peer to close it. Syslog has
    /// no other acknowledgement.
    fn send_stream(&self, stream: &StreamPayload) -> Result<(), String> {
        let StreamPayload { server, tls, bytes } = stream;
        self.allowed.check_server(server, !tls)?;
        let mut socket = self.connect(server)?;
        let sent = if *tls {
            let host = host_of(server);
            let name = host.to_owned().try_into().map_err(|_| format!("invalid host {host:?}"))?;
            let session = ClientConnection::new(tls_config()?, name);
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
        addresses.iter().try_for_each(|address| self.allowed.check(address.ip()))?;
        Ok(addresses)
    }

    /// Sends an email, connecting to the address that was validated.
    fn send_email(&self, email: &Email) -> Result<ChannelResponse, String> {
        self.allowed.check_server(&email.server, email.tls == SmtpTls::None)?;
        let address = self.resolve(&email.server)?.into_iter().next();
        let address = address.ok_or("host not found")?;
        let host = host_of(&email.server);
        let parameters =
            || TlsParameters::new_rustls(host.into()).map_err(|error| error.to_string());
        let tls = match email.tls {
            SmtpTls::None => client::Tls::None,
            SmtpTls::Implicit => client::Tls::Wrapper(parameters()?),
            SmtpTls::StartTls => client::Tls::Required(parameters()?),
        };
        let mut builder = SmtpTransport::builder_dangerous(address.ip().to_string())
            .port(address.port())
            .tls(tls)
            .timeout(Some(RESPONSE_TIMEOUT));
        if let Some((user, password)) = &email.account {
            builder = builder.credentials((user.clone(), password.expose().to_owned()).into());
        }
        submit_email(&builder.build(), email)
    }

    fn connect(&self, server: &str) -> Result<TcpStream, String> {
        let addresses = self.resolve(server)?;
        let mut reason = "host not found".to_owned();
        for address in addresses {
            match TcpStream::connect_timeout(&address, CONNECT_TIMEOUT) {
                Ok(socket) => {
                    let limited = socket.set_write_timeout(Some(RESPONSE_TIMEOUT));
                    limited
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
        self.allowed.check_url(&request.url)?;
        let mut built = Request::builder().method(request.method).uri(&request.url);
        for (name, value) in &request.headers {
            built = built.header(*name, value);
        }
        let invalid = "the URL or a secret contains characters that are invalid in HTTP";
        let response = match request.method {
            "GET" => built.body(()).map(|built| self.agent.run(built)),
            _ => built.body(&request.body[..]).map(|built| self.agent.run(built)),
        };
        let mut response =
            response.map_err(|_| invalid.to_owned())?.map_err(|error| describe(&error))?;
        let retry_after = response.headers().get("retry-after");
        let retry_after = retry_after.and_then(|after| after.to_str().ok()?.trim().parse().ok());
        let status = response.status().as_u16();
        let body = response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_vec();
        Ok(ChannelResponse { status, retry_after, body: body.unwrap_or_default() })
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
    let (deadline, mut buffer) = (Instant::now() + CLOSE_TIMEOUT, [0; 4_096]);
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

/// Sends an email to all recipients at once. If the server rejects it, retries each recipient
/// separately, so that one dead mailbox does not block the others.
fn submit_email(server: &SmtpTransport, email: &Email) -> Result<ChannelResponse, String> {
    let send = |envelope: &Envelope| -> Result<ChannelResponse, String> {
        let Err(error) = server.send_raw(envelope, &email.text) else {
            return Ok(ChannelResponse { status: 250, ..ChannelResponse::default() });
        };
        let status = error.status().map(u16::from).ok_or_else(|| error.to_string())?;
        let message = error.source().map(ToString::to_string).unwrap_or_default();
        Ok(ChannelResponse { status, body: message.into(), ..ChannelResponse::default() })
    };
    let (all, to) = (send(&email.envelope)?, email.envelope.to());
    // Only these codes concern mailboxes or the message. Other failures, such as a wrong password,
    // are not retried per recipient.
    if to.len() < 2 || !matches!(all.status, 450..460 | 550..560) {
        return Ok(all);
    }
    let mut rejected = Vec::new();
    for recipient in to {
        let envelope = Envelope::new(email.envelope.from().cloned(), vec![recipient.clone()]);
        match send(&envelope.map_err(|error| error.to_string())?) {
            Ok(response) if response.status < 300 => {}
            Ok(ChannelResponse { status, body, .. }) => {
                let text = String::from_utf8_lossy(&body);
                rejected.push(format!("not delivered to {recipient}: SMTP {status}: {text}"));
            }
            Err(reason) => rejected.push(format!("not delivered to {recipient}: {reason}")),
        }
    }
    if rejected.len() == to.len() {
        return Ok(all);
    }
    Ok(ChannelResponse { status: 250, retry_after: None, body: rejected.join("; ").into() })
}

/// Returns the host of `host:port`, without the brackets of an IPv6 address.
fn host_of(server: &str) -> &str {
    server.rsplit_once(':').map_or("", |(host, _)| host).trim_matches(['[', ']'])
}

fn tls_config() -> Result<Arc<ClientConfig>, String> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(load_native_certs().certs);
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let versions =
        ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let config = versions.map_err(|error| error.to_string())?.with_root_certificates(roots);
    Ok(Arc::new(config.with_no_client_auth()))
}

/// Describes an error without the URL, which often contains secrets.
fn describe(error: &ureq::Error) -> String {
    match error {
        ureq::Error::Io(error) => error.to_string(),
        ureq::Error::Timeout(_) => format!("timed out after {} s", RESPONSE_TIMEOUT.as_secs()),
        ureq::Error::HostNotFound => "host not found".into(),
        ureq::Error::Tls(reason) => (*reason).into(),
        ureq::Error::Rustls(error) => error.to_string(),
        ureq::Error::Protocol(_) => "invalid HTTP response".into(),
        _ => "connection failed".into(),
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use ::cluster::transport::{Identity, authority};
    use host::web;
    use rustls::ServerConnection;
    use rustls::pki_types::CertificateDer;
    use rustls::pki_types::pem::PemObject as _;
    use std::io::{BufRead as _, BufReader};
    use std::net::TcpListener;
    use std::sync::mpsc::{Receiver, Sender, channel};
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
        let client =
            ChannelClient::new(EgressPolicy { internal: true, plain: false }, PathBuf::new());
        let send = |to: &[&str]| {
            let to = to.iter().map(|recipient| recipient.parse().unwrap()).collect();
            let envelope = Envelope::new(Some("w@a.example".parse().unwrap()), to).unwrap();
            let (server, text) = (server.clone(), b"Subject: a\r\n\r\nb".to_vec());
            client.send(&Payload::Email(Email {
                server,
                tls: SmtpTls::None,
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
        host::http::install_crypto_provider();
        let client = ClientConfig::builder().with_root_certificates(roots).with_no_client_auth();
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
