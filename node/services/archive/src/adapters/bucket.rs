//! Writes and reads the objects of an S3-compatible bucket.

use crate::config::BucketConfig;
use futures_util::StreamExt as _;
use object_store::aws::{AmazonS3, AmazonS3Builder, Checksum};
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
};
use object_store::list::{PaginatedListOptions, PaginatedListStore as _};
use object_store::path::Path;
use object_store::{
    ClientOptions, Error, GetOptions, ObjectStore as _, ObjectStoreExt as _, RetryConfig,
};
use std::collections::BTreeMap;
use std::time::Duration;

/// The time for one request, which holds one segment.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(120);

/// The largest object that is read.
pub const MAX_OBJECT_BYTES: u64 = 256 << 20;

/// An entry of a bucket's listing.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StoredObject {
    /// The time of its upload, in seconds since the epoch.
    pub modified: i64,
    pub key: String,
    pub etag: String,
    pub size: u64,
}

/// The result of a download.
pub enum Download {
    Content(Vec<u8>),
    Deleted,
    Replaced,
    /// S3 also denies access to objects in cold storage, or whose encryption key may not be used.
    Denied,
}

/// A failure to set up or use a bucket.
#[derive(Debug, thiserror::Error)]
pub enum BucketError {
    #[error("set {name} in the node's environment")]
    MissingVariable { name: &'static str },
    #[error("{reason}")]
    HttpClient { reason: String },
    #[error(transparent)]
    Key(object_store::path::Error),
    #[error(transparent)]
    Store(Error),
    #[error("replacing outdated objects needs the right to list the bucket: {0}")]
    List(Error),
}

/// A prefix in a bucket.
pub struct Bucket {
    store: AmazonS3,
    prefix: String,
}

impl Bucket {
    pub fn new(config: &BucketConfig) -> Result<Self, BucketError> {
        let (name, prefix) = config.location().unwrap_or_default();
        // Without explicit keys, the library would ask the cloud's metadata service.
        let variable = |name: &'static str| {
            platform::process::variable(name).ok_or(BucketError::MissingVariable { name })
        };

        let mut builder = AmazonS3Builder::new()
            .with_bucket_name(name)
            .with_region(config.region.as_deref().unwrap_or("us-east-1"))
            .with_access_key_id(variable("AWS_ACCESS_KEY_ID")?)
            .with_secret_access_key(variable("AWS_SECRET_ACCESS_KEY")?)
            // A bucket with Object Lock refuses an upload without a checksum.
            .with_checksum_algorithm(Checksum::SHA256)
            // The caller retries, and reports the failure meanwhile.
            .with_retry(RetryConfig { max_retries: 0, ..RetryConfig::default() })
            .with_http_connector(Client(
                host::http::ClientOptions::new(REQUEST_TIMEOUT)
                    .build()
                    .map_err(|error| BucketError::HttpClient { reason: error.to_string() })?,
            ));
        if let Ok(token) = variable("AWS_SESSION_TOKEN") {
            builder = builder.with_token(token);
        }
        if let Some(endpoint) = &config.endpoint {
            builder = builder.with_endpoint(endpoint).with_allow_http(true);
        }

        let store = builder.build().map_err(BucketError::Store)?;
        Ok(Self { store, prefix: prefix.to_owned() })
    }

    /// Passes every object under the prefix to `visit`, without holding the listing in memory.
    pub async fn list(&self, mut visit: impl FnMut(StoredObject)) -> Result<(), BucketError> {
        let prefix = Path::parse(&self.prefix).map_err(BucketError::Key)?;
        let mut objects = self.store.list(Some(&prefix));
        while let Some(object) = objects.next().await {
            let object = object.map_err(BucketError::Store)?;
            visit(StoredObject {
                modified: object.last_modified.timestamp(),
                key: object.location.into(),
                etag: object.e_tag.unwrap_or_default(),
                size: object.size,
            });
        }
        Ok(())
    }

    /// Downloads the version of an object that was listed.
    pub async fn get(&self, object: &StoredObject) -> Result<Download, BucketError> {
        let path = Path::parse(&object.key).map_err(BucketError::Key)?;
        let if_match = Some(object.etag.clone()).filter(|etag| !etag.is_empty());
        let options = GetOptions { if_match, ..GetOptions::default() };

        let download = async { self.store.get_opts(&path, options).await?.bytes().await };
        match download.await {
            Ok(bytes) => Ok(Download::Content(bytes.into())),
            Err(Error::NotFound { .. }) => Ok(Download::Deleted),
            Err(Error::Precondition { .. }) => Ok(Download::Replaced),
            Err(Error::PermissionDenied { .. }) => Ok(Download::Denied),
            Err(error) => Err(BucketError::Store(error)),
        }
    }
}

/// The sizes of objects, by their keys.
pub(crate) type Sizes = BTreeMap<String, u64>;

/// The operations that uploads need. Keys are relative to the configured prefix.
pub(crate) trait Destination {
    async fn put(&self, key: &str, content: Vec<u8>) -> Result<(), BucketError>;

    /// Lists the objects whose keys begin with `start`, and returns those that end with `end`.
    async fn find(&self, start: &str, end: &str) -> Result<Sizes, BucketError>;
}

impl Destination for Bucket {
    async fn put(&self, key: &str, content: Vec<u8>) -> Result<(), BucketError> {
        let path = format!("{}/{key}", self.prefix).into();
        self.store.put(&path, content.into()).await.map(drop).map_err(BucketError::Store)
    }

    async fn find(&self, start: &str, end: &str) -> Result<Sizes, BucketError> {
        let root = Path::from(self.prefix.as_str());
        let start = Path::from(format!("{}/{start}", self.prefix));

        let mut found = Sizes::new();
        let mut page_token = None;
        loop {
            let options = PaginatedListOptions { page_token, ..PaginatedListOptions::default() };
            let page = self.store.list_paginated(Some(start.as_ref()), options).await;
            let page = page.map_err(BucketError::List)?;
            for object in page.result.objects {
                let Some(names) = object.location.prefix_match(&root) else { continue };
                let key = String::from(names.collect::<Path>());
                if key.ends_with(end) {
                    found.insert(key, object.size);
                }
            }

            page_token = page.page_token;
            if page_token.is_none() {
                return Ok(found);
            }
        }
    }
}

/// Sends the requests with the client that the rest of the program uses.
#[derive(Clone, Debug)]
struct Client(ureq::Agent);

impl HttpConnector for Client {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait::async_trait]
impl HttpService for Client {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let (head, body) = request.into_parts();
        let body = http_body_util::BodyExt::collect(body).await?.to_bytes();

        let agent = self.0.clone();
        let exchange = move || {
            let (head, mut body) =
                agent.run(http::Request::from_parts(head, &body[..]))?.into_parts();
            let body = body.with_config().limit(MAX_OBJECT_BYTES + 1).read_to_vec()?;
            Ok::<_, ureq::Error>(HttpResponse::from_parts(head, body.into()))
        };

        let response = platform::task::spawn_waiting(exchange).await;
        let response = response.map_err(|error| HttpError::new(HttpErrorKind::Unknown, error))?;
        response.map_err(|error| HttpError::new(HttpErrorKind::Request, error))
    }
}
