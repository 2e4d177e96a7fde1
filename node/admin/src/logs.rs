//! Looks up the findings that an ingest request contributed to.

use super::{Cluster, Error, Node};
use cluster::fabric::Fabric;
use cluster::replication::{Query, Rank, Record};
use ingest::gateway::Position;
use std::collections::BTreeMap;
use std::sync::Arc;
use threat::entity::hash_bytes;

impl Cluster {
    /// Returns the findings for the records of a stream from `start` onwards, most severe first.
    /// Every node is queried for its own findings, because replication lags slightly.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn found_in(&self, start: &Position) -> Result<Vec<Record>, Error> {
        let (source, start) = (hash_bytes(start.stream.as_bytes()), start.offset);
        let ask = |fabric: Arc<Fabric>, address: String| async move {
            Node { fabric, address }.found_in(source, start, Query::default()).await
        };
        let mut all: BTreeMap<_, Record> = BTreeMap::new();
        // Unreachable nodes analyzed none of the records, since the reachable ones acknowledged
        // them.
        for record in self.each(ask).await?.into_values().flatten().flat_map(|list| list.records) {
            let known = all.get(&record.id).map_or(0, Record::verdicts);
            if record.verdicts() > known {
                all.insert(record.id, record);
            }
        }
        let mut all: Vec<Record> = all.into_values().collect();
        all.sort_by_key(Rank::of);
        Ok(all)
    }
}
