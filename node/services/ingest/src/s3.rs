//! Ingests the log files that services such as CloudTrail deliver to an S3 bucket.
//!
//! Keys are not ordered by arrival, so the bucket is listed and read in the order of upload times.
//! Each version of an object is a stream of the ledger.
//!
//! The *ledger* lists the analyzed byte ranges of each stream, so reading an object twice counts
//! nothing twice. The *checkpoint* only spares the next reader most of those downloads.
//!
//! The poller calls `poll` repeatedly. After each call, it stores the checkpoint and waits for the
//! returned time. The `sink` has records analyzed, and reports problems to operators.

use crate::config_error::InputConfigError;
use crate::gateway::{Gateway, IngestPosition};
use crate::poller::{self, PolledSource, PollerDeps, Sink};
use actors::service::Service;
use actors::supervise::member_names;
use archive::{Bucket, BucketConfig, Download, MAX_OBJECT_BYTES, StoredObject};
use domain::entity::hash_bytes;
use host::timezone::Timezone;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Read as _};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;
use unpacking::{Source, Unpacked};

/// The period before the newest read object that a listing still covers. An object is dated at the
/// start of its upload, so it may appear after newer ones.
const OVERLAP_SECS: i64 = 3_600;

/// The objects that one listing queues. The remaining ones wait for the next.
const MAX_QUEUED_OBJECTS: usize = 50_000;

/// The recent objects that a checkpoint names. A successor downloads the others again.
const MAX_STORED_OBJECTS: usize = 1_500;

/// The size limit for an object after decompression.
const MAX_TEXT_BYTES: u64 = 1 << 30;

/// The time for which objects are read between two checkpoints.
const CHECKPOINT_INTERVAL: Duration = Duration::from_secs(2);

/// An `[[s3]]` entry of a node's configuration. The credentials come from `AWS_ACCESS_KEY_ID` and
/// `AWS_SECRET_ACCESS_KEY` in the node's environment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct S3Config {
    /// The bucket and an optional directory, as in `s3://audit/AWSLogs`.
    pub url: String,
    /// The URL of an S3-compatible service. Defaults to Amazon S3.
    pub endpoint: Option<String>,
    /// The bucket's region. Defaults to `us-east-1`.
    pub region: Option<String>,
    /// The seconds between listings of the bucket. Defaults to 60.
    #[serde(default = "default_interval")]
    pub interval_secs: u64,
    /// The age in days of the oldest objects that the first listing reads. Defaults to 7.
    #[serde(default = "default_backfill")]
    pub backfill_days: u32,
    /// The time zone of timestamps that have none; UTC by default.
    #[serde(default)]
    pub timezone: Timezone,
    /// The site of the logs. By default, the site of the region that reads the bucket first.
    pub site: Option<String>,
}

const fn default_interval() -> u64 {
    60
}

const fn default_backfill() -> u32 {
    7
}

impl S3Config {
    fn bucket(&self) -> BucketConfig {
        let Self { url, endpoint, region, .. } = self.clone();
        BucketConfig { url, endpoint, region }
    }

    fn name(&self) -> String {
        self.url.trim_start_matches("s3://").trim_end_matches('/').to_owned()
    }

    /// Validates the settings without contacting the service.
    pub fn check(&self) -> Result<(), InputConfigError> {
        let problem = if self.bucket().location().is_none() {
            InputConfigError::S3Url
        } else if self.endpoint.as_deref().is_some_and(|endpoint| !host::http::is_safe(endpoint)) {
            InputConfigError::S3Endpoint
        } else if !(1..=86_400).contains(&self.interval_secs) {
            InputConfigError::S3Interval
        } else {
            return Ok(());
        };
        Err(problem)
    }
}

/// Returns one actor per bucket.
pub fn services(gateway: &Arc<Gateway>, buckets: &[S3Config]) -> Vec<Service> {
    let names = member_names("source", buckets.iter().map(S3Config::name));
    let service = |(name, config): (String, S3Config)| {
        let deps = PollerDeps {
            gateway: Arc::clone(gateway),
            source: format!("s3:{}", config.name()),
            site: config.site.clone(),
            timezone: config.timezone.clone(),
        };
        poller::service(name, deps, move || Reader {
            config: config.clone(),
            bucket: None,
            queue: BTreeSet::new(),
            done: BTreeMap::new(),
            list_at: Instant::now(),
        })
    };
    names.into_iter().zip(buckets.iter().cloned()).map(service).collect()
}

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Progress {
    /// Objects that were uploaded before this time, in seconds, are not read.
    floor: Option<i64>,
    /// The IDs of the latest objects that were read.
    recent: Vec<u64>,
}

impl Progress {
    fn mark_read(&mut self, object: &StoredObject) {
        self.floor = self.floor.max(Some(object.modified - OVERLAP_SECS));
        self.recent.push(object_id(object));
        self.recent.drain(..self.recent.len().saturating_sub(MAX_STORED_OBJECTS));
    }
}

struct Reader {
    config: S3Config,
    bucket: Option<Bucket>,
    /// The unread objects, oldest first.
    queue: BTreeSet<StoredObject>,
    /// The upload time of each object above the floor that was read, by ID.
    done: BTreeMap<u64, i64>,
    list_at: Instant,
}

fn object_id(object: &StoredObject) -> u64 {
    hash_bytes(format!("{}\0{}", object.key, object.etag).as_bytes())
}

/// Returns whether an object may hold logs. CloudTrail's digests only sign the other files.
fn is_log(object: &StoredObject) -> bool {
    object.size > 0 && !object.key.contains("/CloudTrail-Digest/")
}

impl PolledSource for Reader {
    type Checkpoint = Progress;

    async fn poll(&mut self, progress: &mut Progress, sink: Sink<'_>) -> Result<Duration, String> {
        let bucket = match &mut self.bucket {
            Some(bucket) => bucket,
            empty => {
                empty.insert(Bucket::new(&self.config.bucket()).map_err(|error| error.to_string())?)
            }
        };
        let backfill = i64::from(self.config.backfill_days) * 86_400;
        let floor = *progress.floor.get_or_insert(host::clock::wall().secs() - backfill);

        if self.queue.is_empty() && Instant::now() >= self.list_at {
            self.queue = list_unread(bucket, floor, &progress.recent, &mut self.done).await?;
            // After a full queue, the next listing follows without a pause.
            if self.queue.len() < MAX_QUEUED_OBJECTS {
                self.list_at = Instant::now() + Duration::from_secs(self.config.interval_secs);
            }
        }

        let started = Instant::now();
        while let Some(object) = self.queue.first()
            && started.elapsed() < CHECKPOINT_INTERVAL
        {
            if read_object(bucket, object, sink).await? {
                self.done.insert(object_id(object), object.modified);
                progress.mark_read(object);
            }
            self.queue.pop_first();
        }

        self.done.retain(|_, modified| Some(*modified) >= progress.floor);
        Ok(if self.queue.is_empty() { self.list_at - Instant::now() } else { Duration::ZERO })
    }
}

/// Lists the oldest logs from the time `floor` on that are not `done`. The objects that the
/// checkpoint names as `recent` are added to `done`.
async fn list_unread(
    bucket: &Bucket,
    floor: i64,
    recent: &[u64],
    done: &mut BTreeMap<u64, i64>,
) -> Result<BTreeSet<StoredObject>, String> {
    let recent = BTreeSet::from_iter(recent);
    let mut unread = BTreeSet::new();

    let visit = |object: StoredObject| {
        let id = object_id(&object);
        if recent.contains(&id) {
            done.insert(id, object.modified);
        } else if object.modified >= floor && is_log(&object) && !done.contains_key(&id) {
            unread.insert(object);
            if unread.len() > MAX_QUEUED_OBJECTS {
                unread.pop_last();
            }
        }
    };
    bucket.list(visit).await.map_err(|error| error.to_string())?;
    Ok(unread)
}

/// Analyzes an object, or reports why it is skipped. Returns false if the next listing should
/// queue it again.
async fn read_object(
    bucket: &Bucket,
    object: &StoredObject,
    sink: Sink<'_>,
) -> Result<bool, String> {
    let key = &object.key;
    if object.size > MAX_OBJECT_BYTES {
        sink.report(&format!("{key} was skipped: it exceeds {} MiB", MAX_OBJECT_BYTES >> 20));
        return Ok(true);
    }

    let content = match bucket.get(object).await.map_err(|error| format!("{key}: {error}"))? {
        Download::Content(content) => content,
        // The new version has another ID, so the next listing queues it.
        Download::Replaced => return Ok(true),
        Download::Deleted => {
            sink.report(&format!("{key} was deleted before it was read"));
            return Ok(true);
        }
        Download::Denied => {
            sink.report(&format!(
                "access to {key} is denied; check s3:GetObject, its KMS key and its storage class"
            ));
            return Ok(false);
        }
    };

    let unpacked = platform::task::spawn_blocking(|| unpack(content)).await;
    let (records, problems) = unpacked.map_err(|error| error.to_string())?;
    // A key alone can reach the length limit of a stream's name, so it is cut. The ID keeps the
    // name unique.
    let stream = format!("{}/{key:.128}#{:016x}", sink.deps.source, object_id(object));
    sink.analyze(&[(&records, IngestPosition { stream, offset: 0 })]).await?;
    for problem in &problems {
        sink.report(&format!("{key}: {problem}"));
    }
    Ok(true)
}

/// Returns the text of an object, as far as it is readable, and the reasons for any missing part.
fn unpack(content: Vec<u8>) -> (Vec<u8>, Vec<String>) {
    let mut source = match Unpacked::new(Source::Stream(Box::new(Cursor::new(content)))) {
        Ok(source) => source,
        Err(error) => return (Vec::new(), vec![error.to_string()]),
    };
    let mut text = Vec::new();
    let read = source.by_ref().take(MAX_TEXT_BYTES).read_to_end(&mut text);

    let mut problems = source.problems();
    if let Err(error) = read {
        problems.push(error.to_string());
    }
    if text.len() as u64 == MAX_TEXT_BYTES {
        problems.push(format!("only its first {} GiB were read", MAX_TEXT_BYTES >> 30));
    }
    (text, problems)
}
