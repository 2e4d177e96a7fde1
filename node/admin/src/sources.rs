//! Queries how much of a log a cluster has already analyzed.

use super::Cluster;
use super::asking::NODE_TIME;
use cluster::fabric::Lane;
use datapath::message::{DataRequest, DataResponse, decode_told, encode};
use std::collections::BTreeMap;
use std::sync::Arc;
use store::LedgerEntry;
use threat::Text;
use tokio::task::JoinSet;

/// The analyzed portion of a source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Judged {
    /// The number of events analyzed.
    pub events: u64,
    /// The offset from which no event has been analyzed.
    pub end: u64,
    /// The number of nodes that responded.
    pub nodes: usize,
}

impl Cluster {
    /// Queries the nodes' ledgers for `source`. Unresponsive nodes are removed from `nodes`, so
    /// that later queries do not wait for them again.
    pub async fn judged(&self, nodes: &mut Vec<String>, source: &str) -> Judged {
        let mut asking = JoinSet::new();
        for address in nodes.iter().cloned() {
            let (fabric, source) = (Arc::clone(&self.fabric), Text::from(source));
            asking.spawn(async move {
                let body = encode(&DataRequest::Ledger { source }, &[]).ok()?;
                let told = fabric.ask(&address, 0, Lane::Data, body, NODE_TIME).await.ok()?;
                match decode_told(&told) {
                    Ok(DataResponse::Ledger(entries)) => Some((address, entries)),
                    _ => None,
                }
            });
        }
        let told: BTreeMap<String, Vec<LedgerEntry>> =
            asking.join_all().await.into_iter().flatten().collect();
        nodes.retain(|node| told.contains_key(node));
        Judged { nodes: told.len(), ..sum(told.into_values().flatten().collect()) }
    }
}

/// Sums ledger entries. Nodes may hold overlapping replicas of a workload's range, which count
/// once, or consecutive ranges.
fn sum(mut entries: Vec<LedgerEntry>) -> Judged {
    entries.sort_by(|a, b| (&a.source, a.start, b.end).cmp(&(&b.source, b.start, a.end)));
    let mut all = Judged::default();
    for of_workload in entries.chunk_by(|a, b| a.source == b.source) {
        let mut end = 0;
        for entry in of_workload.iter().filter(|entry| entry.end > entry.start) {
            if entry.start >= end {
                (all.events, end) = (all.events + entry.events, entry.end);
            }
        }
        all.end = all.end.max(end);
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_several_nodes_have_counts_once() {
        let entry = |source: &str, start, end, events| LedgerEntry {
            source: source.into(),
            start,
            end,
            events,
            threats: 0,
            verdicts: [0; 32],
        };
        let told = [
            // A lagging replica, its original, and the range that the next owner analyzed.
            entry("1/log", 0, 50, 5),
            entry("1/log", 0, 80, 8),
            entry("1/log", 80, 90, 1),
            entry("2/log", 0, 70, 3),
        ];
        assert_eq!(sum(told.to_vec()), Judged { events: 12, end: 90, nodes: 0 });
        assert_eq!(sum(Vec::new()), Judged::default());
    }
}
