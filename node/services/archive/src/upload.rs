//! Uploads segments to the bucket.
//!
//! A segment's origin splits it into parts, one for each site, log and day. Their keys follow from
//! their rows, so an upload that is repeated after a failure or a crash replaces the same objects.
//!
//! An encrypted segment stays *whole*, outside the partitions: it would make the queries of SQL
//! engines fail, and the keys of its parts would reveal their sites and logs. An export can be
//! split into the same layout instead.
//!
//! After an erasure or a new parser has rewritten a segment, each holder asks the bucket which of
//! its objects exist, and replaces them in the same form. A node may neither read nor delete
//! objects, so a part that has no rows left is replaced with an empty one.
//!
//! A node that was down or cut off may not know of an erasure, so an [`ErasureFence`] guards all
//! writes. If one is committed during a write, the node's own rewrite replaces the object again.

use crate::adapters::bucket::{Bucket, BucketError, Destination, Sizes};
use crate::adapters::files::SEGMENT;
use crate::catalog::Catalog;
use crate::config::BucketConfig;
use crate::inventory::Inventory;
use crate::segment::SegmentInfo;
use crate::segment::partition::{self, Part, PartitionColumns};
use crate::{Archive, Error, Member};
use bytes::Bytes;
use cluster::BoxFuture;
use coordination::control_log::tenants::DEFAULT_TENANT;
use futures_util::future::join_all;
use parquet::file::reader::SerializedFileReader;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Most parts are small, so the time of an upload is that of its round trips.
const CONCURRENT_REQUESTS: usize = 8;

const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// The start of a Parquet file that is not encrypted.
const PARQUET_MAGIC: &[u8] = b"PAR1";

type Result<T, E = String> = std::result::Result<T, E>;

fn reason(error: impl ToString) -> String {
    error.to_string()
}

/// Returns the digest of all erasures that were committed before the call, or `None` if no quorum
/// confirms it.
pub type CommittedErasures = Box<dyn Fn() -> BoxFuture<'static, Option<u64>> + Send + Sync>;

/// The reason why a segment was not uploaded. Other segments would meet all but the first too.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Failure {
    #[error("{0}")]
    Segment(String),
    #[error(transparent)]
    Bucket(#[from] BucketError),
    #[error("uploads wait until this node reaches a quorum, because it may have missed an erasure")]
    NoQuorum,
    #[error("uploads wait until this node has applied the latest erasure")]
    NewErasure,
}

/// A check that the objects of an upload reflect all erasures of the cluster.
pub(crate) struct ErasureFence<'a> {
    /// The digest of the erasures that the node knew before it selected the segment.
    pub known: u64,
    pub committed: &'a CommittedErasures,
}

impl ErasureFence<'_> {
    async fn check(&self) -> Result<(), Failure> {
        let committed = (self.committed)().await.ok_or(Failure::NoQuorum)?;
        if committed == self.known { Ok(()) } else { Err(Failure::NewErasure) }
    }
}

/// A file in the bucket's layout.
pub struct Object {
    /// The key below the configured prefix.
    pub key: String,
    pub content: Vec<u8>,
}

fn tenant_directory(tenant: Option<&str>) -> String {
    format!("events/tenant={}", tenant.unwrap_or(DEFAULT_TENANT))
}

fn part_key(tenant: Option<&str>, path: &str) -> String {
    format!("{}/{path}.{SEGMENT}", tenant_directory(tenant))
}

/// Splits the exported segment `id` into the parts that a bucket would hold. Blocks.
pub fn split_export(
    id: &str,
    content: Vec<u8>,
    tenant: Option<&str>,
    columns: PartitionColumns,
) -> Result<Vec<Object>, Error> {
    let parts = SerializedFileReader::new(Bytes::from(content))
        .map_err(reason)
        .and_then(|file| partition::split(&file, id, columns))
        .map_err(|reason| Error::Segment { reason })?;

    let to_object = |Part { path, content }| Object { key: part_key(tenant, &path), content };
    Ok(parts.into_iter().map(to_object).collect())
}

/// The order of the writes. A row that moves reaches its new part before it leaves the old one.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    Create,
    Grow,
    Shrink,
    Empty,
}

pub(crate) type Stages = BTreeMap<Stage, Vec<Object>>;

/// The upload of one segment, or of a part that was restored from the bucket.
pub(crate) struct Upload {
    info: SegmentInfo,
    /// `None` for the default tenant.
    tenant: Option<String>,
    /// The paths of the parts before the segment was rewritten. Empty if it was not.
    outdated: BTreeSet<String>,
}

impl Upload {
    /// Reads the outdated paths from the disk. Blocks.
    pub fn new(catalog: &Catalog, info: SegmentInfo, tenant: Option<&str>) -> Result<Self> {
        let outdated = catalog.outdated_paths(&info.id)?;
        Ok(Self { info, tenant: tenant.map(str::to_owned), outdated })
    }

    fn part_key(&self, path: &str) -> String {
        part_key(self.tenant.as_deref(), path)
    }

    fn whole_key(&self) -> String {
        let SegmentInfo { id, origin, .. } = &self.info;
        match &self.tenant {
            Some(tenant) => format!("tenants/{tenant}/{origin}/{id}.{SEGMENT}"),
            None => format!("{origin}/{id}.{SEGMENT}"),
        }
    }

    /// Asks the bucket for the objects that a rewrite has outdated.
    pub async fn find_outdated(&self, bucket: &impl Destination) -> Result<Sizes, BucketError> {
        let mut found = Sizes::new();
        if self.outdated.is_empty() {
            return Ok(found);
        }

        let id = &self.info.id;
        if self.info.whole_id().is_some() {
            let start = match self.outdated.iter().find(|path| path.ends_with(id)) {
                Some(path) => self.part_key(path),
                // The rows of a mixed or reparsed part do not reveal its partition.
                None => format!("{}/site=", tenant_directory(self.tenant.as_deref())),
            };
            return bucket.find(&start, &format!("/{id}.{SEGMENT}")).await;
        }

        let parts = self.outdated.iter().map(|path| self.part_key(path));
        let keys: Vec<_> = parts.chain([self.whole_key()]).collect();
        for keys in keys.chunks(CONCURRENT_REQUESTS) {
            for sizes in join_all(keys.iter().map(|key| bucket.find(key, key))).await {
                found.extend(sizes?);
            }
        }
        Ok(found)
    }

    /// Makes the objects to write, given the `outdated` ones in the bucket. Blocks.
    pub fn prepare(
        &self,
        catalog: &Catalog,
        mut outdated: Sizes,
        columns: PartitionColumns,
    ) -> Result<Stages> {
        let id = &self.info.id;
        let mut stages = Stages::new();
        let mut add = |stage, key, content| {
            stages.entry(stage).or_default().push(Object { key, content });
        };

        if self.info.whole_id().is_some() {
            for key in outdated.into_keys() {
                add(Stage::Shrink, key, catalog.dir.read(id, SEGMENT).map_err(reason)?);
            }
            return Ok(stages);
        }

        let has_whole = outdated.remove(&self.whole_key()).is_some();
        let mut needs_parts = !outdated.is_empty();
        // Other holders only replace parts. Their vault key and their bucket may differ.
        if catalog.is_origin(&self.info) {
            let content = catalog.dir.read_sealed(id).map_err(reason)?;
            needs_parts |= self.info.can_be_split() && content.starts_with(PARQUET_MAGIC);
            if has_whole || !needs_parts {
                add(Stage::Create, self.whole_key(), content);
            }
        }

        if needs_parts {
            for Part { path, content } in partition::split(&*catalog.open(id)?, id, columns)? {
                let key = self.part_key(&path);
                let stage = match outdated.remove(&key) {
                    None => Stage::Create,
                    Some(size) if size < content.len() as u64 => Stage::Grow,
                    Some(_) => Stage::Shrink,
                };
                add(stage, key, content);
            }
        }
        for key in outdated.into_keys() {
            add(Stage::Empty, key, partition::empty_part(&self.info, columns)?);
        }
        Ok(stages)
    }
}

/// Writes one stage after another, and stops at a failure.
pub(crate) async fn send(
    bucket: &impl Destination,
    stages: Stages,
    fence: &ErasureFence<'_>,
) -> Result<(), Failure> {
    for stage in stages.into_values() {
        for objects in stage.chunks(CONCURRENT_REQUESTS) {
            fence.check().await?;
            // All requests are awaited, because an abandoned one could overwrite a later upload.
            for result in join_all(objects.iter().map(|object| put(bucket, object))).await {
                result?;
            }
        }
    }
    Ok(())
}

/// Writes an object. It tries twice, because a failure repeats the upload of the whole segment.
async fn put(bucket: &impl Destination, object: &Object) -> Result<(), BucketError> {
    if bucket.put(&object.key, object.content.clone()).await.is_ok() {
        return Ok(());
    }
    tokio::time::sleep(RETRY_PAUSE).await;
    bucket.put(&object.key, object.content.clone()).await
}

/// Returns whether this is a restored part that the holders of its whole segment replace, because
/// they may have moved its rows. `reachable` includes this node.
///
/// Fails if no holder is reachable. They may never return, so the part must stay outdated.
pub(crate) fn is_left_to_holders(
    info: &SegmentInfo,
    inventory: &Inventory,
    reachable: &[&str],
) -> Result<bool> {
    let Some(whole) = info.whole_id() else { return Ok(false) };
    if inventory.held_by(|node| reachable.contains(&node)).contains(whole) {
        return Ok(true);
    }
    if inventory.held(None).contains(whole) {
        return Err("only unreachable nodes hold its whole segment; start or remove them".into());
    }
    Ok(false)
}

impl Archive {
    /// Uploads the next segment that is absent or outdated. Returns whether there was one.
    pub(crate) async fn upload(self: &Arc<Self>, reachable: &[Member]) -> Result<bool> {
        let Some(config) = &self.deps.config.bucket else { return Ok(false) };

        let reachable: Vec<_> = reachable.iter().map(|member| member.name.as_str()).collect();
        let parsers = self.deps.rules.current().parsers().digest();
        let fence = ErasureFence {
            known: self.catalog.known_erasures(),
            committed: &self.deps.committed_erasures,
        };

        let mut result = Ok(false);
        for info in self.catalog.next_uploads(parsers) {
            let config = config.clone();
            let bucket = self.with_catalog(move |_| Bucket::new(&config).map_err(reason)).await?;
            match self.upload_segment(&bucket, info.clone(), &reachable, &fence).await {
                Ok(()) => {
                    self.with_catalog(move |catalog| catalog.mark_uploaded(&info)).await?;
                    return Ok(true);
                }
                Err(Failure::Segment(error)) => result = Err(format!("{}: {error}", info.id)),
                Err(error) => return Err(reason(error)),
            }
        }
        result
    }

    async fn upload_segment(
        self: &Arc<Self>,
        bucket: &Bucket,
        info: SegmentInfo,
        reachable: &[&str],
        fence: &ErasureFence<'_>,
    ) -> Result<(), Failure> {
        if is_left_to_holders(&info, &self.inventory(), reachable).map_err(Failure::Segment)? {
            return Ok(());
        }

        let transport = Arc::clone(&self.deps.transport);
        let start = move |catalog: &_| Upload::new(catalog, info, transport.tenant());
        let upload = self.with_catalog(start).await.map_err(Failure::Segment)?;
        let outdated = upload.find_outdated(bucket).await?;

        let config = self.deps.config.bucket.as_ref();
        let columns = config.map(BucketConfig::partition_columns).unwrap_or_default();
        let prepare = move |catalog: &_| upload.prepare(catalog, outdated, columns);
        let stages = self.with_catalog(prepare).await.map_err(Failure::Segment)?;
        send(bucket, stages, fence).await
    }
}
