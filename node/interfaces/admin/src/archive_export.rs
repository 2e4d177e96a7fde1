//! Downloads the archive's segments from all nodes.

use super::client::node_errors;
use super::{ClusterClient, Error, NodeClient};
use archive::{Object, PartitionColumns, client};
use search::TimeRange;
use std::collections::BTreeMap;

/// The segments of an export.
pub struct ArchiveListing {
    /// The addresses of the nodes that have each segment, by its ID.
    pub segments: BTreeMap<String, Vec<String>>,
    /// The name and error of each node that did not list its segments.
    pub failures: Vec<(String, String)>,
}

impl ClusterClient {
    /// Lists the segments with records in `range`. Each node audits the request.
    pub async fn list_segments(&self, range: TimeRange) -> Result<ArchiveListing, Error> {
        let list = |NodeClient { transport, address }| async move {
            Ok((client::export(&transport, &address, range).await?, address))
        };
        let results = self.broadcast(list).await?;
        let mut segments = BTreeMap::<_, Vec<_>>::new();
        for (ids, address) in results.values().flatten() {
            for id in ids.iter() {
                segments.entry(id.clone()).or_default().push(address.clone());
            }
        }
        Ok(ArchiveListing { segments, failures: node_errors(&results).collect() })
    }

    /// Downloads a segment as plain Parquet from the first of `holders` that delivers it.
    pub async fn segment(&self, id: &str, holders: &[String]) -> Result<Vec<u8>, Error> {
        let mut errors = Vec::new();
        for address in holders {
            match client::fetch(&self.transport, address, id).await {
                Ok(content) => return Ok(content),
                Err(error) => errors.push((address.clone(), error.to_string())),
            }
        }
        Err(Error::Unreachable(errors))
    }

    /// Downloads a segment, and splits it by site, log and day as in a bucket.
    pub async fn segment_parts(
        &self,
        id: &str,
        holders: &[String],
        columns: PartitionColumns,
    ) -> Result<Vec<Object>, Error> {
        let content = self.segment(id, holders).await?;
        archive::split_export(id, content, self.transport.tenant(), columns)
            .map_err(|error| Error::Unexpected(format!("it is unreadable: {error}")))
    }
}
