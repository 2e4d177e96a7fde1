//! Ingests the log files that services such as CloudTrail deliver to an S3 bucket.
//!
//! Keys are not ordered by arrival, so the bucket is listed and read in the order of upload times.
//! Each version of an object is a stream of the ledger.
//!
//! Reading an object twice therefore counts nothing twice. The checkpoint only spares the next
//! reader most of those downloads.
//!
//! The poller calls `poll` repeatedly. After each call, it stores the checkpoint and waits for the
//! returned time. The `sink` has records analyzed, and reports problems to operators.

mod listing;

use crate::config_error::InputConfigError;
use crate::gateway::{Gateway, IngestPosition};
use crate::poller::{self, PolledSource, PollerDeps, Sink};
use actors::service::Service;
use actors::supervise::member_names;
use archive::aws::{AwsIdentity, AwsKeys, AwsRole};
use archive::{Bucket, BucketConfig, BucketError, Download, MAX_OBJECT_BYTES, StoredObject};
use domain::entity::hash_bytes;
use host::timezone::Timezone;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Read as _};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;
use unpacking::{Source, Unpacked};

/// The period before the newest read object that a listing still covers. A replica keeps the time
/// of its original, and can take two days to appear.
const OVERLAP_SECS: i64 = 48 * HOUR_SECS;

const HOUR_SECS: i64 = 3_600;

/// The objects that one listing queues. The remaining ones wait for the next.
const MAX_QUEUED_OBJECTS: usize = 50_000;

/// The recent objects that a checkpoint names. A successor downloads the others again.
const MAX_STORED_OBJECTS: usize = 1_500;

/// The size limit for an object after decompression.
const MAX_TEXT_BYTES: u64 = 1 << 30;

/// The time for which objects are read between two checkpoints.
const CHECKPOINT_INTERVAL: Duration = Duration::from_secs(2);

/// An `[[s3]]` entry of a node's configuration. By default, the credentials come from
/// `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY` in the node's environment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct S3Config {
    /// The bucket and an optional directory, as in `s3://audit/AWSLogs`.
    pub url: String,
    /// The URL of an S3-compatible service. Defaults to Amazon S3.
    pub endpoint: Option<String>,
    /// The bucket's region. Defaults to `us-east-1`.
    pub region: Option<String>,
    /// Use the role of the node's instance, task or pod instead of an access key.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub node_role: bool,
    /// The ARN of a role to assume with those credentials.
    pub role_arn: Option<String>,
    /// The external ID that this role requires.
    pub external_id: Option<String>,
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
        BucketConfig { url, endpoint, region, partition_columns: None }
    }

    fn open(&self) -> Result<Bucket, BucketError> {
        let keys = (!self.node_role).then(AwsKeys::from_environment).transpose()?;
        let external_id = self.external_id.clone();
        let role = self.role_arn.clone().map(|arn| AwsRole { arn, external_id });
        Bucket::with_identity(&self.bucket(), AwsIdentity { keys, role })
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
    /// The XOR of the IDs that were read, by the hour of their upload. If the objects of an hour
    /// give the same, a successor need not download them.
    #[serde(default)]
    hours: BTreeMap<i64, u64>,
}

/// Returns the XOR of some IDs by hour. Each comes with its time of upload.
fn digests(objects: impl Iterator<Item = (u64, i64)>) -> BTreeMap<i64, u64> {
    let mut hours = BTreeMap::new();
    for (id, modified) in objects {
        *hours.entry(modified.div_euclid(HOUR_SECS)).or_default() ^= id;
    }
    hours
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

/// Returns whether an object may hold logs.
pub fn is_log(object: &StoredObject) -> bool {
    object.size > 0 && !object.key.contains(listing::DIGESTS)
}

impl PolledSource for Reader {
    type Checkpoint = Progress;

    async fn poll(&mut self, progress: &mut Progress, sink: Sink<'_>) -> Result<Duration, String> {
        let bucket = match &mut self.bucket {
            Some(bucket) => bucket,
            empty => empty.insert(self.config.open().map_err(|error| error.to_string())?),
        };
        let backfill = i64::from(self.config.backfill_days) * 86_400;
        let floor = *progress.floor.get_or_insert(host::clock::wall().secs() - backfill);

        if self.queue.is_empty() && Instant::now() >= self.list_at {
            self.queue = list_unread(bucket, floor, progress, &mut self.done).await?;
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
        progress.hours = digests(self.done.iter().map(|(id, modified)| (*id, *modified)));
        Ok(if self.queue.is_empty() { self.list_at - Instant::now() } else { Duration::ZERO })
    }
}

/// Lists the oldest logs from the time `floor` on that are not `done`. The objects that the
/// checkpoint shows to have been read are added to `done`.
async fn list_unread(
    bucket: &Bucket,
    floor: i64,
    progress: &Progress,
    done: &mut BTreeMap<u64, i64>,
) -> Result<BTreeSet<StoredObject>, String> {
    let is_successor = done.is_empty();
    let mut unread = BTreeSet::new();
    let mut enqueue = |object| {
        unread.insert(object);
        if unread.len() > MAX_QUEUED_OBJECTS {
            unread.pop_last();
        }
    };

    // The objects of the hours from which an earlier reader has read.
    let mut inherited = Vec::new();
    let hour = |object: &StoredObject| object.modified.div_euclid(HOUR_SECS);
    let visit = |object: StoredObject| {
        if object.modified < floor || !is_log(&object) || done.contains_key(&object_id(&object)) {
            return;
        }
        // The checkpoints of earlier releases have no hours.
        let is_known = progress.hours.is_empty() || progress.hours.contains_key(&hour(&object));
        if is_successor && is_known && !progress.recent.is_empty() {
            inherited.push(object);
        } else {
            enqueue(object);
        }
    };
    listing::list_recent(bucket, floor, visit).await.map_err(|error| error.to_string())?;

    let listed = digests(inherited.iter().map(|object| (object_id(object), object.modified)));
    let recent = BTreeSet::from_iter(&progress.recent);
    for object in inherited {
        let id = object_id(&object);
        if recent.contains(&id) || listed.get(&hour(&object)) == progress.hours.get(&hour(&object))
        {
            done.insert(id, object.modified);
        } else {
            enqueue(object);
        }
    }
    Ok(unread)
}

/// Analyzes an object, or reports why it is skipped. Returns false if the next listing should
/// queue it again.
async fn read_object(
    bucket: &Bucket,
    object: &StoredObject,
    sink: Sink<'_>,
) -> Result<bool, String> {
    // A larger object is skipped.
    let size = if object.size <= MAX_OBJECT_BYTES { object.size as usize } else { 0 };
    let mut memory = sink.reserve(size).await?;
    let Some(log) = download(bucket, object, &sink.deps.source).await? else {
        sink.report(&format!(
            "access to {} is denied; check s3:GetObject, its KMS key and its storage class",
            object.key
        ));
        return Ok(false);
    };

    memory.shrink_to(log.records.len());
    if !log.records.is_empty() {
        sink.analyze(&[(&log.records, log.position)]).await?;
    }
    for problem in &log.problems {
        sink.report(problem);
    }
    Ok(true)
}

/// The readable text of an object.
pub struct LogObject {
    pub records: Vec<u8>,
    /// The start of the object's own stream.
    pub position: IngestPosition,
    /// The reasons for any missing part.
    pub problems: Vec<String>,
}

/// Downloads and unpacks an object of the input `source`. Returns `None` if access is denied.
pub async fn download(
    bucket: &Bucket,
    object: &StoredObject,
    source: &str,
) -> Result<Option<LogObject>, String> {
    let key = &object.key;
    // A key alone can reach the length limit of a stream's name, so it is cut. The ID keeps the
    // name unique.
    let stream = format!("{source}/{key:.128}#{:016x}", object_id(object));
    let position = IngestPosition { stream, offset: 0 };
    let mut log = LogObject { records: Vec::new(), position, problems: Vec::new() };
    if object.size > MAX_OBJECT_BYTES {
        log.problems.push(format!("{key} was skipped: it exceeds {} MiB", MAX_OBJECT_BYTES >> 20));
        return Ok(Some(log));
    }

    match bucket.get(object).await.map_err(|error| format!("{key}: {error}"))? {
        Download::Content(content) => {
            let unpacked = platform::task::spawn_blocking(|| unpack(content)).await;
            let (records, problems) = unpacked.map_err(|error| error.to_string())?;
            log.records = records;
            log.problems.extend(problems.iter().map(|problem| format!("{key}: {problem}")));
        }
        // The new version has another ID, and is read in its turn.
        Download::Replaced => {}
        Download::Deleted => log.problems.push(format!("{key} was deleted before it was read")),
        Download::Denied => return Ok(None),
    }
    Ok(Some(log))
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
