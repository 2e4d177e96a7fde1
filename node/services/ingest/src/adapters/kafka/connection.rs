//! An authenticated connection to one Kafka broker, which carries one request at a time.

use super::{KafkaConfig, SaslMechanism};
use crate::adapters::credentials::{read_secret, tls_config};
use bytes::Bytes;
use kafka_protocol::error::ParseResponseErrorCode as _;
use kafka_protocol::messages::api_versions_response::ApiVersion;
use kafka_protocol::messages::{self, ApiKey, RequestHeader, ResponseHeader};
use kafka_protocol::protocol::{Decodable, Encodable, StrBytes};
use rsasl::prelude::{Mechname, SASLClient, SASLConfig};
use rustls::pki_types::ServerName;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// By default, a broker accepts no larger request, and so stores no larger batch.
const MAX_RESPONSE_BYTES: u32 = 100 << 20;

/// A failure after which the connection is unusable.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("no response")]
    Timeout,
    #[error("the connection was closed; check `tls` and `user` if this persists")]
    Closed,
    #[error(transparent)]
    Io(std::io::Error),
    #[error("the response is too large, or not Kafka's; check the port and `tls`")]
    Oversized,
    #[error("invalid message: {0}")]
    Protocol(String),
    #[error("no version of {0:?} is supported by both sides")]
    Unsupported(ApiKey),
    #[error("authentication failed: {0}; check `user`, `password` and `mechanism`")]
    Authentication(String),
}

impl From<std::io::Error> for Error {
    fn from(error: std::io::Error) -> Self {
        match error.kind() {
            std::io::ErrorKind::UnexpectedEof => Self::Closed,
            _ => Self::Io(error),
        }
    }
}

impl Error {
    fn protocol(cause: impl ToString) -> Self {
        Self::Protocol(cause.to_string())
    }

    fn authentication(cause: impl ToString) -> Self {
        Self::Authentication(cause.to_string())
    }
}

/// A request, with the versions in which this client sends it.
pub trait Request: Encodable + Sync {
    const KEY: ApiKey;
    const VERSIONS: RangeInclusive<i16>;
    type Response: Decodable;
}

macro_rules! requests {
    ($($key:ident: $request:ident => $response:ident, $versions:expr;)*) => {$(
        impl Request for messages::$request {
            const KEY: ApiKey = ApiKey::$key;
            const VERSIONS: RangeInclusive<i16> = $versions;
            type Response = messages::$response;
        }
    )*};
}

requests! {
    ApiVersions: ApiVersionsRequest => ApiVersionsResponse, 0..=0;
    SaslHandshake: SaslHandshakeRequest => SaslHandshakeResponse, 1..=1;
    SaslAuthenticate: SaslAuthenticateRequest => SaslAuthenticateResponse, 0..=1;
    // Earlier versions would create a missing topic.
    Metadata: MetadataRequest => MetadataResponse, 4..=8;
    ListOffsets: ListOffsetsRequest => ListOffsetsResponse, 2..=3;
    // Brokers serve a topic that is configured for zstd only from version 10.
    Fetch: FetchRequest => FetchResponse, 4..=11;
}

/// The host and port of a broker.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Address {
    pub host: String,
    pub port: u16,
}

impl Address {
    pub fn parse(text: &str) -> Option<Self> {
        let (host, port) = text.rsplit_once(':')?;
        Some(Self { host: host.trim_matches(['[', ']']).to_owned(), port: port.parse().ok()? })
    }

    /// Describes a failure of this broker.
    pub fn describe(&self, error: &Error) -> String {
        format!("broker {}:{}: {error}", self.host, self.port)
    }
}

/// Opens connections with the configured credentials.
pub struct Connector {
    tls: Option<TlsConnector>,
    credentials: Option<Arc<SASLConfig>>,
    mechanism: SaslMechanism,
}

impl Connector {
    pub fn new(config: &KafkaConfig) -> Result<Self, String> {
        let mut connector = Self { tls: None, credentials: None, mechanism: config.mechanism };

        if config.uses_tls() {
            let tls = tls_config(&config.authorities, &config.certificate, &config.key)?;
            connector.tls = Some(Arc::new(tls).into());
        }
        if let Some((user, password)) = config.user.clone().zip(read_secret(&config.password)?) {
            let credentials = SASLConfig::with_credentials(None, user, password);
            connector.credentials = Some(credentials.map_err(|error| error.to_string())?);
        }
        Ok(connector)
    }

    pub async fn connect(&self, address: &Address) -> Result<Connection, Error> {
        timeout(CONNECT_TIMEOUT, self.handshake(address)).await.map_err(|_| Error::Timeout)?
    }

    /// Connects, asks which request versions the broker supports, and authenticates if configured.
    async fn handshake(&self, address: &Address) -> Result<Connection, Error> {
        let socket = TcpStream::connect((address.host.as_str(), address.port)).await?;
        socket.set_nodelay(true)?;
        let stream: Box<dyn Stream> = match &self.tls {
            Some(tls) => {
                let name = ServerName::try_from(address.host.clone()).map_err(Error::protocol)?;
                Box::new(tls.connect(name, socket).await?)
            }
            None => Box::new(socket),
        };

        let mut connection = Connection { stream, versions: Vec::new(), correlation_id: 0 };
        let offer = connection.exchange(&messages::ApiVersionsRequest::default(), 0).await?;
        connection.versions = offer.api_keys;

        if let Some(credentials) = &self.credentials {
            connection.authenticate(self.mechanism, Arc::clone(credentials)).await?;
        }
        Ok(connection)
    }
}

trait Stream: AsyncRead + AsyncWrite + Send + Sync + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Sync + Unpin> Stream for T {}

/// An open connection.
pub struct Connection {
    stream: Box<dyn Stream>,
    /// The versions of each request that the broker supports.
    versions: Vec<ApiVersion>,
    correlation_id: i32,
}

impl Connection {
    /// Sends a request in the latest version that both sides support.
    pub async fn call<R: Request>(&mut self, request: &R) -> Result<R::Response, Error> {
        let offer = self.versions.iter().find(|offer| offer.api_key == R::KEY as i16);
        let version = offer
            .and_then(|offer| {
                (offer.min_version..=offer.max_version)
                    .rfind(|version| R::VERSIONS.contains(version))
            })
            .ok_or(Error::Unsupported(R::KEY))?;

        timeout(REQUEST_TIMEOUT, self.exchange(request, version))
            .await
            .map_err(|_| Error::Timeout)?
    }

    /// Encodes a request in this version, sends it, and decodes the response.
    async fn exchange<R: Request>(
        &mut self,
        request: &R,
        version: i16,
    ) -> Result<R::Response, Error> {
        self.correlation_id = self.correlation_id.wrapping_add(1);
        let header = RequestHeader::default()
            .with_request_api_key(R::KEY as i16)
            .with_request_api_version(version)
            .with_correlation_id(self.correlation_id)
            .with_client_id(Some(StrBytes::from_static_str("watchfire")));

        let mut message = Vec::new();
        let header_version = R::KEY.request_header_version(version);
        header.encode(&mut message, header_version).map_err(Error::protocol)?;
        request.encode(&mut message, version).map_err(Error::protocol)?;

        let mut response = self.round_trip(&message).await?;

        let header_version = R::KEY.response_header_version(version);
        let header =
            ResponseHeader::decode(&mut response, header_version).map_err(Error::protocol)?;
        if header.correlation_id != self.correlation_id {
            return Err(Error::protocol("the response belongs to another request"));
        }
        R::Response::decode(&mut response, version).map_err(Error::protocol)
    }

    /// Sends one message and reads one, each preceded by its length.
    async fn round_trip(&mut self, message: &[u8]) -> Result<Bytes, Error> {
        let frame = [&(message.len() as u32).to_be_bytes(), message].concat();
        self.stream.write_all(&frame).await?;
        self.stream.flush().await?;

        let length = self.stream.read_u32().await?;
        if length > MAX_RESPONSE_BYTES {
            return Err(Error::Oversized);
        }
        let mut response = vec![0; length as usize];
        self.stream.read_exact(&mut response).await?;
        Ok(response.into())
    }

    /// Agrees on the SASL mechanism, and then answers the broker's challenges until it is complete.
    async fn authenticate(
        &mut self,
        mechanism: SaslMechanism,
        credentials: Arc<SASLConfig>,
    ) -> Result<(), Error> {
        let name = match mechanism {
            SaslMechanism::Plain => "PLAIN",
            SaslMechanism::ScramSha256 => "SCRAM-SHA-256",
            SaslMechanism::ScramSha512 => "SCRAM-SHA-512",
        };

        let request = messages::SaslHandshakeRequest::default()
            .with_mechanism(StrBytes::from_static_str(name));
        let response = self.call(&request).await?;
        if response.error_code.is_err() {
            let offered: Vec<&str> = response.mechanisms.iter().map(StrBytes::as_str).collect();
            return Err(Error::Authentication(format!(
                "the broker offers {offered:?}, not {name}"
            )));
        }

        let name = Mechname::parse(name.as_bytes()).map_err(Error::authentication)?;
        let mut session =
            SASLClient::new(credentials).start_suggested(&[name]).map_err(Error::authentication)?;
        let mut challenge: Option<Bytes> = None;
        loop {
            let mut answer = Vec::new();
            let state =
                session.step(challenge.as_deref(), &mut answer).map_err(Error::authentication)?;
            if state.has_sent_message() {
                challenge = Some(self.send_sasl_message(answer).await?);
            }
            if state.is_finished() {
                return Ok(());
            }
        }
    }

    async fn send_sasl_message(&mut self, message: Vec<u8>) -> Result<Bytes, Error> {
        let request = messages::SaslAuthenticateRequest::default().with_auth_bytes(message.into());
        let response = self.call(&request).await?;
        match (response.error_code.err(), response.error_message) {
            (None, _) => Ok(response.auth_bytes),
            (Some(_), Some(explanation)) => Err(Error::authentication(explanation.as_str())),
            (Some(error), None) => Err(Error::authentication(error)),
        }
    }
}
