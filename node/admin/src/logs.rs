//! Finds the findings that the records of a request are part of.

use super::{Cluster, Error, Node};
use cluster::fabric::Fabric;
use cluster::replication::{Query, Rank, Record};
use ingest::gateway::Position;
use std::collections::BTreeMap;
use std::sync::Arc;
use threat::entity::hash_bytes;

impl Cluster {
    /// The threats that records tell of, or others of the same program that came after them, the
    /// most severe first. Each node is asked for those that it judged: others hear of them a moment
    /// later.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn found_in(&self, start: &Position) -> Result<Vec<Record>, Error> {
        let (source, start) = (hash_bytes(start.stream.as_bytes()), start.offset);
        let ask = |fabric: Arc<Fabric>, address: String| async move {
            Node { fabric, address }.found_in(source, start, Query::default()).await
        };
        let mut all: BTreeMap<_, Record> = BTreeMap::new();
        // Who does not answer judged none of them: the log was acknowledged by others.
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
