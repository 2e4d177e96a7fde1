//! Queries how much of a log a cluster has already analyzed.
//!
//! A node keeps its ledger per workload.

use super::ClusterClient;
use super::client::NODE_TIMEOUT;
use cluster::transport::Lane;
use datapath::protocol::message::{DataRequest, DataResponse, decode_response, encode};
use domain::Text;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use store::LedgerEntry;
use tokio::task::JoinSet;

/// The analyzed portion of a source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SourceProgress {
    pub events: u64,
    /// The offset from which no event has been analyzed.
    pub end: u64,
    /// The number of nodes that responded.
    pub nodes: usize,
}

impl ClusterClient {
    /// Queries the nodes' ledgers for `source`. Unresponsive nodes are removed from `nodes`, so
    /// that later queries do not wait for them again.
    pub async fn source_progress(&self, nodes: &mut Vec<String>, source: &str) -> SourceProgress {
        let mut tasks = JoinSet::new();
        for address in nodes.iter().cloned() {
            let transport = Arc::clone(&self.transport);
            let source = Text::from(source);
            tasks.spawn(async move {
                let body = encode(&DataRequest::Ledger { source }, &[]).ok()?;
                // The node ID 0 accepts whichever node is at the address.
                let ledgers =
                    transport.call(&address, 0, Lane::Data, body, NODE_TIMEOUT).await.ok()?;
                match decode_response(&ledgers) {
                    Ok(DataResponse::Ledger(entries)) => Some((address, entries)),
                    _ => None,
                }
            });
        }

        let ledgers: BTreeMap<String, Vec<LedgerEntry>> =
            tasks.join_all().await.into_iter().flatten().collect();
        nodes.retain(|node| ledgers.contains_key(node));
        SourceProgress { nodes: ledgers.len(), ..sum(ledgers.into_values().flatten().collect()) }
    }
}

/// Sums ledger entries. Nodes may hold overlapping replicas of a workload's range, which count
/// once, or consecutive ranges.
fn sum(mut entries: Vec<LedgerEntry>) -> SourceProgress {
    // An entry's `source` includes its workload. Of the ranges with the same start, the first one
    // counts. That is the longest and then the fullest, because a site may have marked a range as
    // empty while the node with its verdicts was unreachable.
    entries.sort_by_cached_key(|entry| {
        (entry.source.clone(), entry.start, Reverse(entry.end), Reverse(entry.events))
    });

    let mut all = SourceProgress::default();
    for of_workload in entries.chunk_by(|a, b| a.source == b.source) {
        let mut end = 0;
        for entry in of_workload.iter().filter(|entry| entry.end > entry.start) {
            if entry.start >= end {
                all.events += entry.events;
                end = entry.end;
            }
        }
        all.end = all.end.max(end);
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(source: &str, start: u64, end: u64, events: u64) -> LedgerEntry {
        LedgerEntry { source: source.into(), start, end, events, flagged: 0, verdicts: [0; 32] }
    }

    #[test]
    fn replicated_ledger_entries_count_once() {
        let ledgers = [
            // A lagging replica, its original, and the range that the next owner analyzed.
            entry("1/log", 0, 50, 5),
            entry("1/log", 0, 80, 8),
            entry("1/log", 80, 90, 1),
            entry("2/log", 0, 70, 3),
        ];
        assert_eq!(sum(ledgers.to_vec()), SourceProgress { events: 12, end: 90, nodes: 0 });
        assert_eq!(sum(Vec::new()), SourceProgress::default());
    }

    #[test]
    fn replica_that_missed_some_verdicts_does_not_lower_the_count() {
        let ledgers = vec![entry("1/log", 0, 80, 4), entry("1/log", 0, 80, 8)];
        assert_eq!(sum(ledgers).events, 8);
    }
}
