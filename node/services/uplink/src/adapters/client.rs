//! An edge node's HTTP client for its cluster.

use crate::protocol::{self, BLOB_PATH, JOIN_PATH, REPORT_PATH, Receipt, Report};
use coordination::control_log::Hash;
use coordination::control_log::access::TokenId;
use domain::codec;
use host::files;
use host::http::{ClientOptions, ProxyError};
use host::tls::{TlsError, TlsOptions};
use node_config::UplinkConfig;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;
use tokio::sync::oneshot;

/// The time to reach a node, to exchange a report, and to download a bundle over a slow line.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
const REPORT_TIMEOUT: Duration = Duration::from_secs(30);
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(600);

const MAX_RESPONSE_BYTES: u64 = model_service::rollout::limits::MAX_BUNDLE_BYTES as u64;

/// A failure to set up an [`ApiClient`], or of one of its requests.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    #[error(transparent)]
    Files(#[from] files::Error),
    #[error(transparent)]
    Tls(#[from] TlsError),
    #[error(transparent)]
    Proxy(#[from] ProxyError),
    #[error(transparent)]
    Encode(codec::Error),
    #[error("{0}; upgrade this edge node")]
    Decode(codec::Error),
    /// The failure at each of the cluster's URLs.
    #[error("{}", .0.join("; "))]
    NoNodeAccepted(Vec<String>),
    #[error("a download does not match its checksum")]
    Checksum,
    #[error(transparent)]
    Spawn(std::io::Error),
    #[error("the request's thread failed")]
    ThreadFailed,
}

/// Calls the first of a cluster's nodes that responds.
pub struct ApiClient {
    agent: ureq::Agent,
    urls: Vec<String>,
    key: String,
    /// The index of the URL that worked last.
    current: AtomicUsize,
}

impl ApiClient {
    /// Creates a client that authenticates with the API key `key`. If `authorities` holds CA
    /// certificates, only those are trusted.
    pub fn new(
        urls: Vec<String>,
        authorities: Option<String>,
        key: String,
    ) -> Result<Self, ClientError> {
        let tls = TlsOptions {
            is_exclusive: authorities.is_some(),
            authorities,
            ..TlsOptions::default()
        };
        tls.check()?;
        let agent = ClientOptions { tls, ..ClientOptions::new(DOWNLOAD_TIMEOUT) }.build()?;
        Ok(Self { agent, urls, key, current: AtomicUsize::new(0) })
    }

    pub fn open(config: &UplinkConfig) -> Result<Self, ClientError> {
        let authorities = config.authorities.as_deref().map(files::read).transpose()?;
        let key = files::read(&config.key_file)?.trim().to_owned();
        Self::new(config.urls.clone(), authorities, key)
    }

    /// Exchanges this client's key, the single-use one of an invitation, for the key `permanent`.
    /// Only the hash of the new key is sent. It blocks.
    pub fn join(&self, permanent: &str) -> Result<(), ClientError> {
        self.request(JOIN_PATH, Some(&TokenId::from_secret(permanent.as_bytes()).0)).map(drop)
    }

    /// Sends a report. It blocks.
    pub fn send(&self, report: &Report) -> Result<Receipt, ClientError> {
        let body = protocol::encode(report).map_err(ClientError::Encode)?;
        let response = self.request(REPORT_PATH, Some(&body))?;
        protocol::decode(&response).map_err(ClientError::Decode)
    }

    pub(crate) async fn report(self: &Arc<Self>, report: Report) -> Result<Receipt, ClientError> {
        self.detached(move |this| this.send(&report)).await
    }

    pub(crate) async fn download(self: &Arc<Self>, hash: Hash) -> Result<Vec<u8>, ClientError> {
        let hash = blake3::Hash::from(hash);
        let bytes =
            self.detached(move |this| this.request(&format!("{BLOB_PATH}/{hash}"), None)).await?;
        if blake3::hash(&bytes) != hash {
            return Err(ClientError::Checksum);
        }
        Ok(bytes)
    }

    /// Runs a request on a thread of its own, so that shutdown does not wait for a dead line.
    async fn detached<T: Send + 'static>(
        self: &Arc<Self>,
        request: impl FnOnce(&Self) -> Result<T, ClientError> + Send + 'static,
    ) -> Result<T, ClientError> {
        let (sender, result) = oneshot::channel();
        let this = Arc::clone(self);
        let exchange = move || drop(sender.send(request(&this)));
        platform::task::spawn_thread("uplink", exchange).map_err(ClientError::Spawn)?;
        result.await.unwrap_or(Err(ClientError::ThreadFailed))
    }

    /// Tries each URL in turn, starting with the one that worked last.
    fn request(&self, path: &str, body: Option<&[u8]>) -> Result<Vec<u8>, ClientError> {
        let first = self.current.load(Relaxed);
        let mut errors = Vec::new();
        for (index, url) in self.urls.iter().enumerate().cycle().skip(first).take(self.urls.len()) {
            match self.request_at(&format!("{}{path}", url.trim_end_matches('/')), body) {
                Ok(response) => {
                    self.current.store(index, Relaxed);
                    return Ok(response);
                }
                Err(error) => errors.push(format!("{}: {error}", host::address::url_host(url))),
            }
        }
        Err(ClientError::NoNodeAccepted(errors))
    }

    /// Sends a POST with `body`, or a GET without one, and returns the body of a success.
    fn request_at(&self, url: &str, body: Option<&[u8]>) -> Result<Vec<u8>, String> {
        let bearer = format!("Bearer {}", self.key);
        let response = match body {
            Some(body) => self
                .agent
                .post(url)
                .config()
                .timeout_global(Some(REPORT_TIMEOUT))
                .timeout_connect(Some(CONNECT_TIMEOUT))
                .build()
                .header("authorization", bearer)
                .content_type("application/octet-stream")
                .send(body),
            None => self
                .agent
                .get(url)
                .config()
                .timeout_connect(Some(CONNECT_TIMEOUT))
                .build()
                .header("authorization", bearer)
                .call(),
        };

        let mut response = response.map_err(|error| error.to_string())?;
        let body = response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_vec();
        let body = body.map_err(|error| error.to_string())?;
        if response.status().is_success() {
            return Ok(body);
        }

        let problem: serde_json::Value = serde_json::from_slice(&body).unwrap_or_default();
        let detail = formatting::visible(problem["detail"].as_str().unwrap_or_default());
        Err(format!("{} {detail}", response.status()))
    }
}
