//! Sends notifications over HTTP, syslog, SMTP or to a file, with SSRF protection on every
//! connection.

use crate::mail::{Letter, Tls};
use crate::sending::{Answer, Http, Piece, Stream};
use host::address::Allowed;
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
const PATIENCE: Duration = Duration::from_secs(20);

const CONNECT: Duration = Duration::from_secs(10);

/// The largest response that is read: the results of a thousand documents.
const BYTES: u64 = 1 << 20;

/// The time a server has to close the connection after reading everything. One that keeps it open
/// has most likely read everything too.
const END: Duration = Duration::from_secs(5);

/// The client for one notification channel. It reuses connections.
pub struct Outgoing {
    allowed: Allowed,
    agent: ureq::Agent,
    /// The output path of a file channel.
    file: PathBuf,
}

impl Outgoing {
    /// Creates a client restricted to the `allowed` addresses. The host's root certificates are
    /// loaded here.
    pub fn new(allowed: Allowed, file: PathBuf) -> Self {
        Self { allowed, agent: http::guarded_client(allowed, PATIENCE), file }
    }

    /// Runs [`Self::send`] on a detached thread, so that shutdown does not wait for a slow channel.
    ///
    /// # Errors
    /// See [`Self::send`].
    pub async fn post(self: Arc<Self>, piece: Piece) -> Result<Answer, String> {
        let (tell, told) = oneshot::channel();
        thread::spawn(move || {
            // The receiver is gone if the channel was reconfigured meanwhile.
            let _ = tell.send(self.send(&piece));
        });
        told.await.unwrap_or_else(|_| Err("sending failed in this node".into()))
    }

    /// Sends a payload and waits for the response.
    ///
    /// # Errors
    /// Returns the reason there was no response. It contains no secrets.
    pub fn send(&self, piece: &Piece) -> Result<Answer, String> {
        match piece {
            Piece::Http(request) => self.http(request),
            Piece::Stream(stream) => self.stream(stream).map(|()| Answer::default()),
            Piece::Letter(letter) => self.letter(letter),
            Piece::Lines(lines) => {
                let opened = OpenOptions::new().create(true).append(true).open(&self.file);
                let written = opened.and_then(|mut file| {
                    file.write_all(lines.as_bytes())?;
                    file.sync_data()
                });
                written.map(|()| Answer::default()).map_err(|error| error.to_string())
            }
        }
    }

    /// Writes the bytes, half-closes the connection and waits for the peer to close it. Syslog has
    /// no other acknowledgement.
    fn stream(&self, Stream { server, tls, bytes }: &Stream) -> Result<(), String> {
        self.allowed.check_server(server, !tls)?;
        let mut socket = self.connect(server)?;
        let sent = if *tls {
            let host =
                server.rsplit_once(':').map_or("", |(host, _)| host).trim_matches(['[', ']']);
            let name = host.to_owned().try_into().map_err(|_| format!("{host:?} is no name"))?;
            let session = ClientConnection::new(tls_config()?, name);
            wrapped(session.map_err(|error| error.to_string())?, socket, bytes)
        } else {
            socket.write_all(bytes).and_then(|()| end(socket, |_| Ok(())))
        };
        sent.map_err(|error| error.to_string())
    }

    /// Resolves a server's addresses, all of which must be allowed.
    fn found(&self, server: &str) -> Result<Vec<SocketAddr>, String> {
        let found = server.to_socket_addrs().map_err(|error| error.to_string())?;
        let found: Vec<SocketAddr> = found.collect();
        found.iter().try_for_each(|address| self.allowed.check(address.ip()))?;
        Ok(found)
    }

    /// Sends an email, connecting to the address that was validated.
    fn letter(&self, letter: &Letter) -> Result<Answer, String> {
        self.allowed.check_server(&letter.server, letter.tls == Tls::None)?;
        let address = self.found(&letter.server)?.into_iter().next();
        let address = address.ok_or("its name is not known")?;
        let host = letter.server.rsplit_once(':').map_or("", |(host, _)| host);
        let parameters = || {
            TlsParameters::new_rustls(host.trim_matches(['[', ']']).to_owned())
                .map_err(|error| error.to_string())
        };
        let tls = match letter.tls {
            Tls::None => client::Tls::None,
            Tls::Wrapped => client::Tls::Wrapper(parameters()?),
            Tls::Started => client::Tls::Required(parameters()?),
        };
        let mut builder = SmtpTransport::builder_dangerous(address.ip().to_string())
            .port(address.port())
            .tls(tls)
            .timeout(Some(PATIENCE));
        if let Some((user, password)) = &letter.account {
            builder = builder.credentials((user.clone(), password.show().to_owned()).into());
        }
        hand_over(&builder.build(), letter)
    }

    /// Connects to the first reachable address of a server.
    fn connect(&self, server: &str) -> Result<TcpStream, String> {
        let found = self.found(server)?;
        let mut why = "its name is not known".to_owned();
        for address in found {
            match TcpStream::connect_timeout(&address, CONNECT) {
                Ok(socket) => {
                    let limited = socket.set_write_timeout(Some(PATIENCE));
                    limited
                        .and_then(|()| socket.set_read_timeout(Some(PATIENCE)))
                        .map_err(|error| error.to_string())?;
                    return Ok(socket);
                }
                Err(error) => why = error.to_string(),
            }
        }
        Err(why)
    }

    fn http(&self, request: &Http) -> Result<Answer, String> {
        self.allowed.check_url(&request.url)?;
        let mut built = Request::builder().method(request.method).uri(&request.url);
        for (name, value) in &request.headers {
            built = built.header(*name, value);
        }
        let wrong = "the address or a secret has characters that no request may have";
        let answer = match request.method {
            "GET" => built.body(()).map(|built| self.agent.run(built)),
            _ => built.body(&request.body[..]).map(|built| self.agent.run(built)),
        };
        let mut answer = answer.map_err(|_| wrong.to_owned())?.map_err(|error| words(&error))?;
        let retry_after = answer.headers().get("retry-after").and_then(|after| after.to_str().ok());
        let retry_after = retry_after.and_then(|after| after.trim().parse().ok());
        let status = answer.status().as_u16();
        let body = answer.body_mut().with_config().limit(BYTES).read_to_vec();
        Ok(Answer { status, retry_after, body: body.unwrap_or_default() })
    }
}

/// Writes the bytes over TLS and waits for the close. With TLS 1.3, a server's rejection of this
/// node may only arrive after everything is written.
fn wrapped(mut session: ClientConnection, mut socket: TcpStream, bytes: &[u8]) -> io::Result<()> {
    let mut stream = rustls::Stream::new(&mut session, &mut socket);
    stream.write_all(bytes)?;
    stream.flush()?;
    session.process_new_packets().map_err(io::Error::other)?;
    session.send_close_notify();
    while session.wants_write() {
        session.write_tls(&mut socket)?;
    }
    end(socket, |mut read| {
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
fn end(mut socket: TcpStream, mut look: impl FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
    socket.shutdown(Shutdown::Write)?;
    let (until, mut some) = (Instant::now() + END, [0; 4_096]);
    loop {
        let left = until.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Ok(());
        }
        socket.set_read_timeout(Some(left))?;
        match socket.read(&mut some) {
            Ok(0) => return Ok(()),
            Ok(count) => look(&some[..count])?,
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
fn hand_over(server: &SmtpTransport, letter: &Letter) -> Result<Answer, String> {
    let send = |envelope: &Envelope| -> Result<Answer, String> {
        let Err(error) = server.send_raw(envelope, &letter.text) else {
            return Ok(Answer { status: 250, ..Answer::default() });
        };
        let status = error.status().map(u16::from).ok_or_else(|| error.to_string())?;
        let words = error.source().map(ToString::to_string).unwrap_or_default();
        Ok(Answer { status, body: words.into(), ..Answer::default() })
    };
    let (all, to) = (send(&letter.envelope)?, letter.envelope.to());
    // Only these codes concern mailboxes or the message. Other failures, such as a wrong password,
    // are not retried per recipient.
    if to.len() < 2 || !matches!(all.status, 450..460 | 550..560) {
        return Ok(all);
    }
    let mut rejected = Vec::new();
    for one in to {
        let envelope = Envelope::new(letter.envelope.from().cloned(), vec![one.clone()]);
        match send(&envelope.map_err(|error| error.to_string())?) {
            Ok(answer) if answer.status < 300 => {}
            Ok(Answer { status, body, .. }) => {
                let text = String::from_utf8_lossy(&body);
                rejected.push(format!("not delivered to {one}: SMTP {status}: {text}"));
            }
            Err(why) => rejected.push(format!("not delivered to {one}: {why}")),
        }
    }
    if rejected.len() == to.len() {
        return Ok(all);
    }
    Ok(Answer { status: 250, body: rejected.join("; ").into(), ..Answer::default() })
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
fn words(error: &ureq::Error) -> String {
    match error {
        ureq::Error::Io(error) => error.to_string(),
        ureq::Error::Timeout(_) => format!("no answer within {} s", PATIENCE.as_secs()),
        ureq::Error::HostNotFound => "its name is not known".into(),
        ureq::Error::Tls(reason) => (*reason).into(),
        ureq::Error::Rustls(error) => error.to_string(),
        ureq::Error::Protocol(_) => "it does not speak HTTP".into(),
        _ => "it cannot be reached".into(),
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use ::cluster::fabric::{Identity, authority};
    use host::web;
    use rustls::ServerConnection;
    use rustls::pki_types::CertificateDer;
    use rustls::pki_types::pem::PemObject as _;
    use std::io::{BufRead as _, BufReader};
    use std::net::TcpListener;
    use std::sync::mpsc::{Receiver, Sender, channel};
    use std::time::SystemTime;

    /// The recipients and text of an email.
    type Taken = (Vec<String>, String);

    /// Starts a mail server that rejects the recipients and texts matched by `refuses`.
    pub fn mail_server(refuses: fn(&str) -> bool) -> (String, Receiver<Taken>) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let (tell, told) = channel();
        thread::spawn(move || {
            for socket in listener.incoming() {
                // The client may disconnect at any time.
                let _ = take(&socket.unwrap(), refuses, &tell);
            }
        });
        (address, told)
    }

    fn take(
        mut socket: &TcpStream,
        refuses: fn(&str) -> bool,
        tell: &Sender<Taken>,
    ) -> io::Result<()> {
        let mut lines = BufReader::new(socket).lines();
        let mut to = Vec::new();
        socket.write_all(b"220 here\r\n")?;
        while let Some(line) = lines.next() {
            let line = line?;
            let answer = match line.split([' ', ':']).next() {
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
                        let _ = tell.send((std::mem::take(&mut to), text));
                        "250 taken"
                    }
                }
                _ => "250 yes",
            };
            socket.write_all(format!("{answer}\r\n").as_bytes())?;
        }
        Ok(())
    }

    #[test]
    fn a_mailbox_that_is_gone_keeps_a_letter_from_no_other() {
        let (server, taken) = mail_server(|line| line.contains("gone@"));
        let way = Outgoing::new(Allowed { internal: true, plain: false }, PathBuf::new());
        let send = |to: &[&str]| {
            let to = to.iter().map(|one| one.parse().unwrap()).collect();
            let envelope = Envelope::new(Some("w@a.example".parse().unwrap()), to).unwrap();
            let (server, text) = (server.clone(), b"Subject: a\r\n\r\nb".to_vec());
            way.send(&Piece::Letter(Letter {
                server,
                tls: Tls::None,
                account: None,
                envelope,
                text,
            }))
        };
        let sent = send(&["ann@a.example", "gone@a.example", "bob@a.example"]).unwrap();
        assert_eq!((sent.status, taken.try_iter().count()), (250, 2));
        assert!(sent.body.starts_with(b"not delivered to gone@a.example: SMTP 550"));
        // The reason is returned if no recipient accepts it.
        let refused = send(&["gone@a.example"]).unwrap();
        assert_eq!((refused.status, &refused.body[..]), (550, &b"5.1.1 nobody"[..]));
    }

    #[test]
    fn a_server_that_turns_this_node_away_has_taken_nothing() {
        let (folder, now) = (tempfile::tempdir().unwrap(), SystemTime::now());
        let made = authority::found("acme", now).unwrap();
        let identity = Identity::node("acme", "eu", "eu-1").unwrap();
        let own = authority::issue(&made.key, &identity, now, authority::CERTIFICATE_LIFE).unwrap();
        let file = |name: &str, text: &str| {
            let path = folder.path().join(name);
            std::fs::write(&path, text).unwrap();
            path
        };
        let (authorities, certificate) =
            (file("authority", &made.certificate), file("certificate", &own.certificate));
        let (key, versions) = (file("key", &own.key), [&rustls::version::TLS13]);
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_slice(made.certificate.as_bytes()).unwrap()).unwrap();
        let client = ClientConfig::builder().with_root_certificates(roots).with_no_client_auth();
        let client = Arc::new(client);
        // The first server accepts any client; the second requires a client certificate.
        for clients in [None, Some(&*authorities)] {
            let server = web::server(&certificate, &key, clients, &versions).unwrap();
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
            let sent = wrapped(session, socket, b"1 a");
            assert_eq!(sent.is_ok(), clients.is_none(), "{sent:?}");
            serving.join().unwrap();
        }
    }
}
