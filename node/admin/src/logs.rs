//! Looks up the findings that an ingest request contributed to.

use super::{ClusterClient, Error, NodeClient};
use cluster::replication::{FindingQuery, FindingRank, ReplicatedFinding};
use cluster::transport::Transport;
use domain::entity::hash_bytes;
use ingest::gateway::IngestPosition;
use std::collections::BTreeMap;
use std::sync::Arc;

impl ClusterClient {
    /// Returns the findings for the records of a stream from `start` onwards, most severe first.
    /// Every node is queried for its own findings, because replication lags slightly.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn findings_since(
        &self,
        start: &IngestPosition,
    ) -> Result<Vec<ReplicatedFinding>, Error> {
        let (source, start) = (hash_bytes(start.stream.as_bytes()), start.offset);
        let request = |transport: Arc<Transport>, address: String| async move {
            NodeClient { transport, address }
                .findings_since(source, start, FindingQuery::default())
                .await
        };
        let mut all: BTreeMap<_, ReplicatedFinding> = BTreeMap::new();
        // Unreachable nodes analyzed none of the records, since the reachable ones acknowledged
        // them.
        for record in
            self.broadcast(request).await?.into_values().flatten().flat_map(|list| list.records)
        {
            let known = all.get(&record.id).map_or(0, ReplicatedFinding::verdicts);
            if record.verdicts() > known {
                all.insert(record.id, record);
            }
        }
        let mut all: Vec<ReplicatedFinding> = all.into_values().collect();
        all.sort_by_key(FindingRank::from_record);
        Ok(all)
    }
}
