//! Uploads the segments that this node has received to the bucket.
//!
//! A segment is split into *parts*, one for each site, log and day. Their keys follow from their
//! rows, so an upload that is repeated after a failure or a crash replaces the same objects.
//!
//! An erasure or a new parser rewrites a segment, which can leave a partition without rows. A node
//! may neither list nor delete objects. It therefore notes each part in a file before it uploads
//! it, and replaces those that no longer exist with empty ones.
//!
//! An encrypted segment stays whole, outside the partitions: it would make the queries of SQL
//! engines fail, and the keys of its parts would reveal their sites and logs.

use crate::Archive;
use crate::adapters::bucket::{Bucket, BucketError};
use crate::adapters::files::{PARTS, SEGMENT};
use crate::catalog::{Catalog, Entry};
use crate::segment::SegmentInfo;
use crate::segment::partition::{self, Part};
use bytes::Bytes;
use coordination::control_log::tenants::DEFAULT_TENANT;
use futures_util::future::join_all;
use parquet::file::reader::SerializedFileReader;
use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

/// The segments that one round tries, so that a damaged one does not hold up the others.
const ATTEMPTS: usize = 16;

/// Most parts are small, so the time of an upload is that of its round trips.
const CONCURRENT_REQUESTS: usize = 8;

const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// The start of a Parquet file that is not encrypted.
const PARQUET_MAGIC: &[u8] = b"PAR1";

type Result<T> = std::result::Result<T, String>;

fn reason(error: impl ToString) -> String {
    error.to_string()
}

pub(crate) struct Object {
    /// The key below the configured prefix.
    pub key: String,
    pub content: Vec<u8>,
}

/// The objects to write for one segment.
pub(crate) struct Upload {
    pub current: Vec<Object>,
    /// Empty replacements for earlier parts. They go last, so that no record is ever absent.
    pub emptied: Vec<Object>,
}

impl Upload {
    /// Makes the objects, and notes the parts durably. The default `tenant` is `None`. Blocks.
    pub fn prepare(catalog: &Catalog, info: &SegmentInfo, tenant: Option<&str>) -> Result<Self> {
        let SegmentInfo { id, origin, .. } = info;
        let to_object = |Part { path, content }| {
            let tenant = tenant.unwrap_or(DEFAULT_TENANT);
            Object { key: format!("events/tenant={tenant}/{path}.{SEGMENT}"), content }
        };
        let earlier = read_part_list(catalog, id)?;
        let content = catalog.dir.read_sealed(id).map_err(reason)?;

        let mut current = Vec::new();
        let mut paths = BTreeSet::new();
        if info.can_be_split() && content.starts_with(PARQUET_MAGIC) {
            let file = SerializedFileReader::new(Bytes::from(content)).map_err(reason)?;
            for part in partition::split(&file, id)? {
                paths.insert(part.path.clone());
                current.push(to_object(part));
            }
        } else {
            let prefix = tenant.map_or_else(String::new, |name| format!("tenants/{name}/"));
            current.push(Object { key: format!("{prefix}{origin}/{id}.{SEGMENT}"), content });
        }

        if !paths.is_subset(&earlier) {
            let list = serde_json::to_vec(&(&earlier | &paths)).map_err(reason)?;
            catalog.dir.write(id, PARTS, &list).map_err(reason)?;
        }

        let mut emptied = Vec::new();
        for path in &earlier - &paths {
            emptied.push(to_object(Part { path, content: partition::empty_part(info)? }));
        }
        Ok(Self { current, emptied })
    }

    pub async fn send(&self, bucket: &Bucket) -> std::result::Result<(), BucketError> {
        let current = self.current.chunks(CONCURRENT_REQUESTS);
        for objects in current.chain(self.emptied.chunks(CONCURRENT_REQUESTS)) {
            // All requests are awaited, because an abandoned one could overwrite a later upload.
            for result in join_all(objects.iter().map(|object| put(bucket, object))).await {
                result?;
            }
        }
        Ok(())
    }
}

/// Writes an object. It tries twice, because a failure repeats the upload of the whole segment.
async fn put(bucket: &Bucket, object: &Object) -> std::result::Result<(), BucketError> {
    if bucket.put(&object.key, object.content.clone()).await.is_ok() {
        return Ok(());
    }
    tokio::time::sleep(RETRY_PAUSE).await;
    bucket.put(&object.key, object.content.clone()).await
}

/// Returns the paths of a segment's parts that may be in the bucket.
fn read_part_list(catalog: &Catalog, id: &str) -> Result<BTreeSet<String>> {
    let list = match catalog.dir.read(id, PARTS) {
        Ok(json) => serde_json::from_slice(&json).map_err(reason),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(BTreeSet::new()),
        Err(error) => Err(reason(error)),
    };
    list.map_err(|error| {
        format!(
            "its .{PARTS} file is unreadable ({error}); delete the objects with this ID from the \
             bucket, and then that file"
        )
    })
}

impl Archive {
    /// Uploads the oldest own segment that is not in the bucket. Returns whether there was one.
    pub(crate) async fn upload(self: &Arc<Self>) -> Result<bool> {
        let Some(config) = &self.deps.config.bucket else { return Ok(false) };
        let info_if_due = |entry: &Entry| {
            let is_own = entry.info.origin == self.deps.name;
            (is_own && entry.info.is_sealed && !entry.is_in_bucket()).then(|| entry.info.clone())
        };

        let mut result = Ok(false);
        for info in self.catalog.select("", ATTEMPTS, info_if_due) {
            let config = config.clone();
            let bucket = self.with_catalog(move |_| Bucket::new(&config).map_err(reason)).await?;

            let SegmentInfo { id, rows, bytes, .. } = info.clone();
            let transport = Arc::clone(&self.deps.transport);
            let prepare = move |catalog: &_| Upload::prepare(catalog, &info, transport.tenant());
            match self.with_catalog(prepare).await {
                Ok(upload) => {
                    upload.send(&bucket).await.map_err(reason)?;
                    self.with_catalog(move |catalog| catalog.mark_uploaded(&id, rows, bytes))
                        .await?;
                    return Ok(true);
                }
                Err(error) => result = Err(format!("{id}: {error}")),
            }
        }
        result
    }
}
