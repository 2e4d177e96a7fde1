//! `watchfire tail`: prints findings or incidents as they arrive, over the API's WebSocket.
//!
//! The client subscribes, and then receives messages such as
//! `{"event": "finding", "id": "…", "data": {…}}`, whose `id` is a position to resume from. A named
//! consumer is a subscription that the cluster stores. Its messages also have a `sequence` number,
//! which the client acknowledges so that they are not delivered again.

use crate::api_client::{api_key, base_url, tls_options};
use crate::options::IncompleteArgs;
use anyhow::{Context, Error, Result, anyhow, bail};
use clap::Args;
use formatting::visible;
use rustls::{ClientConfig, ClientConnection, StreamOwned};
use serde_json::{Value, json};
use std::io::{self, Read, Write};
use std::net::{TcpStream, ToSocketAddrs as _};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;
use tungstenite::client::IntoClientRequest as _;
use tungstenite::{HandshakeError, Message, WebSocket};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The server sends a ping every ten seconds.
const READ_TIMEOUT: Duration = Duration::from_secs(25);

const RETRY_DELAY: Duration = Duration::from_secs(1);

/// The name of this client's only subscription on the socket.
const CHANNEL: &str = "tail";

const AFTER_HELP: &str = "\
The API key is read from WATCHFIRE_API_KEY. After a lost connection, the command resumes at the next
--url. With --consumer, it also receives what happened while it was not running.

Examples:
  export WATCHFIRE_API_KEY=$(watchfire access key me --role viewer | head -1)
  watchfire tail --severity high
  watchfire tail --incidents --query 'chain:* OR relevance>=0.8'
  watchfire notify add export consumer --reader me
  watchfire tail --consumer export --output ndjson >> findings.jsonl";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Address of a node's API; repeat it to fail over
    #[arg(long, default_value = "http://127.0.0.1:8300")]
    url: Vec<String>,
    /// PEM certificates to trust instead of the system's
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// Print incidents instead of findings; the filters then see the escalated severity, and
    /// --query also takes chain, relevance and noise
    #[arg(long, conflicts_with = "consumer")]
    incidents: bool,
    /// Minimum severity: low, medium, high or critical
    #[arg(long, value_name = "LEVEL")]
    severity: Option<String>,
    /// Only findings of these classes, such as `scan,brute_force`
    #[arg(long)]
    class: Option<String>,
    /// Only findings whose host or account contains this text
    #[arg(long, value_name = "TEXT")]
    entity: Option<String>,
    /// Only findings that match this search, such as "country:DE NOT class:scan"
    #[arg(long, value_name = "SEARCH", allow_hyphen_values = true)]
    query: Option<String>,
    /// Read this named consumer, and acknowledge each finding once it is printed
    #[arg(long, value_name = "NAME", conflicts_with_all = ["severity", "class", "entity", "query"])]
    consumer: Option<String>,
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = LineFormat::Text)]
    output: LineFormat,
    /// Exit after this many findings
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    count: Option<u64>,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum LineFormat {
    /// Human-readable text
    Text,
    /// One JSON object per finding
    #[value(alias = "jsonl", alias = "json")]
    Ndjson,
}

impl Arguments {
    const fn topic(&self) -> &'static str {
        if self.incidents { "incident" } else { "finding" }
    }
}

trait Connection: Read + Write {}
impl<T: Read + Write> Connection for T {}

type Socket = WebSocket<Box<dyn Connection>>;

enum Failure {
    /// Another attempt, or another node, may succeed.
    Connection(Error),
    Fatal(Error),
}

fn lost(error: impl Into<Error>) -> Failure {
    Failure::Connection(error.into())
}

struct Tail<'a> {
    arguments: &'a Arguments,
    key: String,
    tls: Arc<ClientConfig>,
    /// The position in the stream to resume from.
    position: Option<String>,
    printed: u64,
    /// Whether any connection has had its subscription confirmed.
    has_subscribed: bool,
    /// Whether a node has reported that it skipped findings.
    has_missed: bool,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let urls = arguments.url.iter().map(|url| base_url(url)).collect::<Result<Vec<_>>>()?;
    let tls = Arc::new(tls_options(arguments.ca.as_deref())?.client_config().map_err(Error::msg)?);
    let mut tail = Tail {
        arguments,
        key: api_key()?,
        tls,
        position: None,
        printed: 0,
        has_subscribed: false,
        has_missed: false,
    };

    for (attempt, url) in urls.iter().cycle().enumerate() {
        match tail.follow(url) {
            Ok(()) => break,
            Err(Failure::Fatal(error)) => return Err(error),
            // A wrong address must not look like a quiet cluster.
            Err(Failure::Connection(error))
                if !tail.has_subscribed && attempt + 1 == urls.len() =>
            {
                bail!("cannot connect to {url}: {error}")
            }
            Err(Failure::Connection(error)) => eprintln!("watchfire: {url}: {error}; reconnecting"),
        }
        std::thread::sleep(RETRY_DELAY);
    }
    Ok(arguments.incomplete.exit_code(!tail.has_missed))
}

impl Tail<'_> {
    /// Connects to the first address of `host` that accepts, with TLS if `is_secure`.
    fn open(&self, host: &str, port: u16, is_secure: bool) -> Result<Box<dyn Connection>> {
        let mut socket = Err(anyhow!("host not found"));
        for address in (host, port).to_socket_addrs()? {
            socket = socket.or_else(|_| Ok(TcpStream::connect_timeout(&address, CONNECT_TIMEOUT)?));
        }
        let socket = socket?;
        socket.set_read_timeout(Some(READ_TIMEOUT))?;
        if !is_secure {
            return Ok(Box::new(socket));
        }

        let session = ClientConnection::new(Arc::clone(&self.tls), host.to_owned().try_into()?)?;
        Ok(Box::new(StreamOwned::new(session, socket)))
    }

    fn connect(&self, url: &str) -> Result<Socket, Failure> {
        let address = format!("{}/api/v1/socket", url.replacen("http", "ws", 1));
        let mut request = address.into_client_request().map_err(lost)?;
        let bearer = format!("Bearer {}", self.key).parse().context("invalid API key");
        request.headers_mut().insert("authorization", bearer.map_err(Failure::Fatal)?);

        let uri = request.uri();
        let is_secure = url.starts_with("https");
        // A URL has brackets around an IPv6 address, which the resolver does not accept.
        let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let port = uri.port_u16().unwrap_or(if is_secure { 443 } else { 80 });
        let connection = self.open(host, port, is_secure).map_err(lost)?;

        match tungstenite::client(request.clone(), connection) {
            Ok((socket, _)) => Ok(socket),
            Err(HandshakeError::Failure(tungstenite::Error::Http(response)))
                if matches!(response.status().as_u16(), 401 | 403) =>
            {
                let status = response.status();
                let advice = "it must be valid and allow reading";
                Err(Failure::Fatal(anyhow!("{url} refused the API key ({status}): {advice}")))
            }
            Err(HandshakeError::Failure(tungstenite::Error::Http(response)))
                if matches!(response.status().as_u16(), 400 | 426) =>
            {
                let advice = "a proxy must pass on the headers of a WebSocket upgrade";
                Err(lost(anyhow!("{}: {advice}", response.status())))
            }
            Err(error) => Err(lost(anyhow!("{error}"))),
        }
    }

    /// Returns the request to subscribe. A named consumer has its filter and position on the
    /// server, so it sends no `wants`. `unfold` asks for similar findings one by one, not grouped.
    fn subscription(&self) -> Value {
        let Arguments { severity, class, entity, query, consumer, .. } = self.arguments;
        let topic = self.arguments.topic();
        let wants = consumer.is_none().then(|| {
            json!({
                "topics": topic, "unfold": true, "severity": severity, "class": class,
                "entity": entity, "q": query, "after": self.position,
            })
        });
        json!({ "channel": CHANNEL, "confirm": true, "consumer": consumer, "wants": wants })
    }

    /// Prints the findings of one connection. Returns once `--count` is reached.
    fn follow(&mut self, url: &str) -> Result<(), Failure> {
        let topic = self.arguments.topic();
        let mut socket = self.connect(url)?;
        let send = |socket: &mut Socket, command: Value| {
            socket.send(Message::text(command.to_string())).map_err(lost)
        };
        send(&mut socket, self.subscription())?;

        // The sequence number of the last acknowledgement, until the server has confirmed it.
        let mut unconfirmed = Value::Null;
        while Some(self.printed) != self.arguments.count || !unconfirmed.is_null() {
            let Message::Text(text) = socket.read().map_err(lost)? else { continue };
            let message: Value = serde_json::from_str(&text).map_err(lost)?;
            if let Some(error) = message["error"].as_str() {
                // An error before the first confirmation means that the subscription was refused.
                let failure =
                    if self.has_subscribed { Failure::Connection } else { Failure::Fatal };
                return Err(failure(anyhow!("{}", visible(error))));
            }

            match message["event"].as_str().unwrap_or_default() {
                "subscribed" if !self.has_subscribed => {
                    self.has_subscribed = true;
                    eprintln!("waiting for {topic}s from {url}");
                }
                "finding" | "incident" if Some(self.printed) != self.arguments.count => {
                    self.print(&message).map_err(|error| Failure::Fatal(error.into()))?;
                    // Only a named consumer's findings have a sequence number to acknowledge.
                    unconfirmed = message["sequence"].clone();
                    if !unconfirmed.is_null() {
                        let ack =
                            json!({ "do": "ack", "channel": CHANNEL, "sequence": unconfirmed });
                        send(&mut socket, ack)?;
                    }
                }
                "acked" if message["sequence"] == unconfirmed => unconfirmed = Value::Null,
                "lagged" | "resync" => {
                    self.has_missed = true;
                    eprintln!("watchfire: some {topic}s were missed; --consumer prevents that");
                }
                _ => {}
            }

            // After a reconnection, the node confirms the subscription and then replays earlier
            // findings. Resuming from the confirmation's ID would skip those not yet received.
            let is_reconfirmation = message["event"] == "subscribed" && self.position.is_some();
            if let Some(id) = message["id"].as_str().filter(|_| !is_reconfirmation) {
                self.position = Some(id.to_owned());
            }
        }
        Ok(())
    }

    fn print(&mut self, message: &Value) -> io::Result<()> {
        let data = &message["data"];
        let line = if self.arguments.output == LineFormat::Ndjson {
            data.to_string()
        } else if message["event"] == "incident" {
            incident_line(data)
        } else {
            finding_line(data)
        };

        writeln!(io::stdout(), "{}", formatting::escape_controls(&line))?;
        self.printed += 1;
        Ok(())
    }
}

fn text(value: &Value) -> String {
    visible(value.as_str().unwrap_or_default())
}

fn finding_line(finding: &Value) -> String {
    format!(
        "{}  {:13} {:11} {:.12}  {} {}: {}",
        text(&finding["last_seen"]),
        text(&finding["severity"]).to_uppercase(),
        text(&finding["status"]),
        text(&finding["id"]),
        text(&finding["class"]),
        text(&finding["entity"]["name"]),
        formatting::plural(finding["verdicts"].as_u64().unwrap_or(0), "event", "events"),
    )
}

fn incident_line(incident: &Value) -> String {
    let description = match &incident["merged_into"] {
        Value::Null => describe_incident(incident),
        successor => format!("merged into {}", text(successor)),
    };
    format!(
        "{}  {:13} {:11} {}  {description}",
        text(&incident["last_seen"]["time"]),
        text(&incident["severity"]).to_uppercase(),
        text(&incident["status"]),
        text(&incident["id"]),
    )
}

fn describe_incident(incident: &Value) -> String {
    let mut parts = vec![text(&incident["title"])];
    for chain in incident["chains"].as_array().into_iter().flatten() {
        parts.push(format!("[chain: {}]", text(chain)));
    }
    if let Some(relevance) = incident["relevance"].as_f64() {
        parts.push(format!("[relevance: {relevance:.2}]"));
    }
    if incident["folded"] == true {
        parts.push("[noise]".into());
    }
    parts.join(" ")
}
