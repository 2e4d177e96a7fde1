//! Looks up the findings that an ingest request contributed to.

use super::{ClusterClient, Error, NodeClient};
use cluster::control::ControlRequest;
use cluster::replication::{FindingQuery, FindingRank, ReplicatedFinding};
use domain::entity::hash_bytes;
use ingest::gateway::IngestPosition;
use std::collections::BTreeMap;

impl ClusterClient {
    /// Returns the findings for the records of a stream from `start` onwards, most severe first.
    /// Every node is queried for its own findings, because replication lags slightly.
    pub async fn findings_since(
        &self,
        start: &IngestPosition,
    ) -> Result<Vec<ReplicatedFinding>, Error> {
        let source = hash_bytes(start.stream.as_bytes());
        let start = start.offset;
        let request = |node: NodeClient| async move {
            let request = |query| ControlRequest::ListFindingsFromSource { source, start, query };
            node.pages(FindingQuery::default(), request).await
        };

        let mut all: BTreeMap<_, ReplicatedFinding> = BTreeMap::new();
        // Unreachable nodes analyzed none of the records, since the reachable ones acknowledged
        // them.
        let lists = self.broadcast(request).await?.into_values().flatten();
        for record in lists.flat_map(|list| list.records) {
            // Of several nodes' copies of a finding, the one with the most events is kept.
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
