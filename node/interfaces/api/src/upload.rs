//! Reads the body and the options of a request that carries log records.
//!
//! A body stays unread until the node has memory for it. Its size after decompression and
//! conversion is unknown, so it gets the limit of a small text first, and that of a large one if it
//! outgrows that. What it does not need returns to the node before the analysis.

use super::ApiState;
use super::limits::BODY_TIMEOUT;
use super::problem::Problem;
use admin::IDENTITY_SITE;
use axum::body::Body;
use axum::extract::{FromRequest, Request};
use axum::http::StatusCode;
use axum::http::header::{CONTENT_ENCODING, CONTENT_LENGTH, HeaderMap};
use axum::http::request::Parts;
use coordination::control_log::access::AuthenticatedCaller;
use datapath::limits::MAX_SMALL_TEXT_BYTES;
use datapath::protocol::message::Durability;
use datapath::receiver::budget::{Reservation, SenderBudget};
use domain::Text;
use flate2::read::MultiGzDecoder;
use futures_util::StreamExt as _;
use host::timezone::Timezone;
use ingest::gateway::{self, Gateway, OnRejection, PushOutcome};
use ingest::protocols::{TooManyRecords, check_lines};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::Read as _;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// The size limit for a body, before and after decompression. Shippers send batches of up to 20 MiB
/// by default, and drop a batch that is refused.
const MAX_BYTES: usize = 64 << 20;

/// The memory of a request whose body is unread, with the buffers of its connection.
const WAITING_BYTES: usize = 32 << 10;

/// Allows the largest body over a 2 Mbit/s link.
pub const UPLOAD_TIMEOUT: Duration = Duration::from_secs(300);

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// Returns whether requests to this path carry log records.
pub fn is_upload(path: &str) -> bool {
    matches!(path, "/api/v1/logs" | "/v1/logs")
        || path.starts_with("/services/collector")
        || path.ends_with("/_bulk")
}

/// The state that the ingest routes of a node share.
pub struct Uploads {
    gateway: Arc<Gateway>,
    /// Each sender's time zone, by API key name.
    timezones: BTreeMap<String, Timezone>,
}

impl Uploads {
    /// Counts an ingest request that was refused before its body was read.
    pub(super) fn record_refusal(&self, caller: &AuthenticatedCaller, problem: &Problem) {
        self.record_error(&source_name(caller), problem);
    }

    fn record_error(&self, source: &str, problem: &Problem) {
        let error = format!("a request was refused: {}", problem.detail);
        self.gateway.stats().record_error(source, &error);
    }

    pub const fn new(gateway: Arc<Gateway>, timezones: BTreeMap<String, Timezone>) -> Self {
        Self { gateway, timezones }
    }
}

/// The memory that a request holds until it is dropped.
struct Memory {
    budget: SenderBudget,
    _waiting: Reservation,
    small: Reservation,
    large: Option<Reservation>,
}

impl Memory {
    /// Waits for the memory of a small text. Fails at once if too many requests are waiting.
    async fn reserve(gateway: &Gateway, source: &str, site: Option<&str>) -> Result<Self, Problem> {
        let budget = gateway.budget_of(source, site).map_err(|error| unacknowledged(&error))?;
        let waiting = budget.try_enqueue(WAITING_BYTES).ok_or_else(|| {
            Problem::unavailable("too many requests are waiting at this node; send it again")
        })?;

        let small = budget.reserve_text(MAX_SMALL_TEXT_BYTES).await;
        Ok(Self { budget, _waiting: waiting, small, large: None })
    }

    const fn has_room_for(&self, bytes: usize) -> bool {
        self.large.is_some() || bytes <= MAX_SMALL_TEXT_BYTES
    }

    /// Waits for the memory of the largest text. A reservation cannot grow in steps, because
    /// requests that hold one part while they wait for another could deadlock.
    async fn grow(&mut self) {
        if self.large.is_none() {
            self.large = Some(self.budget.reserve_text(MAX_BYTES).await);
        }
    }

    fn shrink_to(&mut self, bytes: usize) {
        match &mut self.large {
            Some(large) => {
                large.shrink_to(bytes);
                self.small.shrink_to(0);
            }
            None => self.small.shrink_to(bytes),
        }
    }
}

/// A request with log records. Requests that cannot be read are counted as errors of their source.
pub struct Upload {
    /// The decompressed body.
    pub records: Vec<u8>,
    /// The idempotency key, if the sender gave one.
    pub key: Option<Vec<u8>>,
    /// Replaces the records when a retry is compared with the first attempt. It is set if their
    /// conversion fills in the current time, which would make the two differ.
    pub fingerprint: Option<blake3::Hash>,
    /// The sender's name in metrics and warnings.
    pub source: String,
    /// Whether the scores of the events are retained for the response.
    pub wants_scores: bool,
    uploads: Arc<Uploads>,
    site: Option<Text>,
    timezone: Timezone,
    memory: Memory,
}

fn query_parameter<'a>(parts: &'a Parts, wanted: &str) -> Option<Cow<'a, str>> {
    let mut query = form_urlencoded::parse(parts.uri.query().unwrap_or_default().as_bytes());
    query.find(|(name, _)| name == wanted).map(|(_, value)| value)
}

fn source_name(caller: &AuthenticatedCaller) -> String {
    format!("http:{}", caller.name)
}

impl ApiState {
    /// Returns the site of an upload: that of the key, or else the one in the query.
    fn select_site(
        &self,
        caller: &AuthenticatedCaller,
        parts: &Parts,
    ) -> Result<Option<Text>, Problem> {
        let Some(name) = query_parameter(parts, "site") else {
            return Ok(caller.site.clone());
        };

        if let Some(own) = caller.site.as_ref().filter(|own| **own != *name) {
            return Err(Problem::forbidden(format!("this key sends only to site {own}")));
        }
        let exists = self.control.read(|log| log.sites().find(&name).is_some())?;
        // The identity site tracks accounts across the other sites, and takes no logs itself.
        if !exists || name == IDENTITY_SITE {
            return Err(Problem::invalid(format!("no site named {name:?} accepts logs")));
        }
        Ok(Some(name.as_ref().into()))
    }
}

impl FromRequest<Arc<ApiState>> for Upload {
    type Rejection = Problem;

    async fn from_request(request: Request, api: &Arc<ApiState>) -> Result<Self, Problem> {
        let (parts, body) = request.into_parts();
        let (Some(uploads), Some(caller)) =
            (&api.uploads, parts.extensions.get::<AuthenticatedCaller>())
        else {
            return Err(Problem::not_found("`detect --serve` cannot ingest logs; use a cluster"));
        };

        let source = source_name(caller);
        let refuse = |problem: &Problem| uploads.record_error(&source, problem);
        let site = api.select_site(caller, &parts).inspect_err(refuse)?;
        let memory = Memory::reserve(&uploads.gateway, &source, site.as_deref()).await;
        let memory = memory.inspect_err(refuse)?;

        let mut upload = Self {
            records: Vec::new(),
            key: parts.headers.get("idempotency-key").map(|key| key.as_bytes().to_vec()),
            fingerprint: None,
            source,
            wants_scores: false,
            uploads: Arc::clone(uploads),
            timezone: uploads.timezones.get(&*caller.name).cloned().unwrap_or_default(),
            site,
            memory,
        };
        upload.read(&parts, body).await.map_err(|problem| upload.refuse(problem))?;
        Ok(upload)
    }
}

impl Upload {
    pub fn gateway(&self) -> &Gateway {
        &self.uploads.gateway
    }

    /// Counts the request as refused, and returns the response.
    pub fn refuse(&self, problem: Problem) -> Problem {
        self.uploads.record_error(&self.source, &problem);
        problem
    }

    /// Passes the records to the gateway, through which a node ingests logs, and waits for their
    /// analysis. With an idempotency key, a retry is not analyzed again.
    pub async fn submit(
        &mut self,
        durability: Durability,
        on_rejection: OnRejection<'_>,
    ) -> Result<PushOutcome, Problem> {
        self.memory.shrink_to(self.records.len());

        let Self { records, source, timezone, .. } = &*self;
        let request = gateway::PushRequest {
            source,
            site: self.site.as_deref(),
            records,
            timezone,
            is_live: false,
            is_trusted: true,
            can_retry: true,
            durability,
            wants_scores: self.wants_scores,
        };

        let content = self.fingerprint.as_ref().map_or(&records[..], |hash| hash.as_bytes());
        let outcome = match &self.key {
            Some(key) => self.gateway().submit_once(request, key, content, on_rejection).await,
            None => self.gateway().submit(request, on_rejection).await,
        };
        outcome.map_err(|error| unacknowledged(&error))
    }

    /// Replaces the records by the result of `convert`, which runs on a blocking thread.
    pub async fn convert<T: Send + 'static>(
        &mut self,
        convert: impl Fn(&[u8]) -> Result<(Vec<u8>, T), Problem> + Send + Sync + 'static,
    ) -> Result<T, Problem> {
        let body = std::mem::take(&mut self.records);
        let bytes = body.len();
        let conversion = Arc::new(move || convert(&body));

        loop {
            let parsing = self.memory.budget.reserve_parsing(bytes).await;
            let conversion = Arc::clone(&conversion);
            // The work continues if the client goes away, so it owns the reservation.
            let work = move || {
                let _parsing = parsing;
                conversion()
            };
            let (records, rest) = blocking(work).await?.map_err(|problem| self.refuse(problem))?;
            if self.memory.has_room_for(records.len()) {
                self.records = records;
                return Ok(rest);
            }

            // The result must not wait in memory that is not reserved.
            drop((records, rest));
            self.memory.grow().await;
        }
    }

    /// Reads the time zone and the whole body, which it decompresses.
    async fn read(&mut self, parts: &Parts, body: Body) -> Result<(), Problem> {
        if let Some(name) = query_parameter(parts, "timezone") {
            // A plus sign that was not escaped arrives as a space.
            let timezone = name.replace(' ', "+").parse();
            self.timezone = timezone.map_err(Problem::bad_request)?;
        }

        let is_gzip = is_declared_gzip(&parts.headers)?;
        let length: Option<usize> =
            parts.headers.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse().ok());
        if length.is_some_and(|length| length > MAX_BYTES) {
            return Err(too_large());
        }

        let mut frames = body.into_data_stream();
        while let Some(frame) = timeout(BODY_TIMEOUT, frames.next()).await.map_err(|_| stalled())? {
            let frame = frame.map_err(|_| stalled())?;
            if self.records.len() + frame.len() > MAX_BYTES {
                return Err(too_large());
            }
            if !self.memory.has_room_for(self.records.len() + frame.len()) {
                self.memory.grow().await;
            }
            self.records.extend_from_slice(&frame);
        }

        // Some senders compress without declaring it.
        if is_gzip || self.records.starts_with(&GZIP_MAGIC) {
            self.decompress().await?;
        }
        check_lines(&self.records).map_err(too_many_records)
    }

    /// Decompresses the records. The memory grows only if they exceed a small text.
    async fn decompress(&mut self) -> Result<(), Problem> {
        let compressed = Arc::new(std::mem::take(&mut self.records));
        for limit in [MAX_SMALL_TEXT_BYTES, MAX_BYTES] {
            if !self.memory.has_room_for(limit) {
                self.memory.grow().await;
            }
            let compressed = Arc::clone(&compressed);
            // One extra byte shows whether the records exceed the limit.
            let records = blocking(move || gunzip(&compressed, limit + 1)).await??;
            if records.len() <= limit {
                self.records = records;
                return Ok(());
            }
        }
        Err(too_large())
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Problem> {
    platform::task::spawn_blocking(work).await.map_err(Problem::internal)
}

fn is_declared_gzip(headers: &HeaderMap) -> Result<bool, Problem> {
    let encoding = headers.get(CONTENT_ENCODING).map_or("", |name| name.to_str().unwrap_or("?"));
    match &*encoding.to_ascii_lowercase() {
        "" | "identity" => Ok(false),
        "gzip" | "x-gzip" => Ok(true),
        other => {
            let detail = format!("Content-Encoding {other:.20} is not supported: use gzip or none");
            Err(Problem::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, detail))
        }
    }
}

fn gunzip(compressed: &[u8], limit: usize) -> Result<Vec<u8>, Problem> {
    let mut records = Vec::new();
    let read = MultiGzDecoder::new(compressed).take(limit as u64).read_to_end(&mut records);
    read.map_err(|error| Problem::bad_request(format!("the body is not valid gzip: {error}")))?;
    Ok(records)
}

fn unacknowledged(error: &gateway::Error) -> Problem {
    Problem::unavailable(format!("the records were not acknowledged ({error}); send them again"))
}

fn too_large() -> Problem {
    let limit = MAX_BYTES >> 20;
    let detail = format!("the uncompressed body exceeds {limit} MiB: send smaller batches");
    Problem::new(StatusCode::PAYLOAD_TOO_LARGE, detail)
}

pub fn too_many_records(error: TooManyRecords) -> Problem {
    Problem::new(StatusCode::PAYLOAD_TOO_LARGE, error.to_string())
}

fn stalled() -> Problem {
    let detail = "the body was not received in full and nothing was analyzed; send it again";
    Problem::new(StatusCode::REQUEST_TIMEOUT, detail)
}
