//! Reads and stores the results of analysis on behalf of other nodes.
//!
//! A node with both the findings and the ledger entries can take over without counting those events
//! again.

use crate::protocol::lane::respond;
use crate::protocol::message::{DataResponse, Durability, VerdictCopies};
use crate::recovery::job::wait_for;
use crate::recovery::ledger::{self, Ledger};
use crate::recovery::verdict_writer::{CompletedJob, VerdictWriter};
use actors::ports::ThreadMode;
use cluster::replication::Replication;
use coordination::findings::ReplicatedFinding;
use domain::Text;
use domain::entity::hash_bytes;
use std::sync::Arc;
use store::Store;
use tokio::sync::oneshot;

/// A node's ledger together with its findings.
pub struct CopyStore {
    pub store: Arc<Store>,
    pub ledger: Arc<Ledger>,
    pub findings: Arc<Replication>,
    pub writer: Arc<VerdictWriter>,
    pub threads: ThreadMode,
}

impl CopyStore {
    /// Returns the verdicts for the events of a source after the offset `from`.
    pub async fn read(&self, source: Text, from: u64) -> DataResponse {
        let source_id = hash_bytes(source.as_bytes());
        // A finding's counters may use coarser positions than byte offsets.
        let counted_from = from / crate::protocol::sorted::count_unit(&source);
        let store = Arc::clone(&self.store);
        let read = move || ledger::entries_after(&store.view()?, &source, from);
        let entries = self.threads.run_blocking(read).await;

        // Read after the ledger, so that every entry has its findings.
        let mut findings = Vec::new();
        let collect = |record: &ReplicatedFinding| {
            let mut counts = record.counts().iter();
            if counts.any(|count| count.source == source_id && count.offset > counted_from) {
                findings.push(record.clone());
            }
        };
        self.findings.for_each(collect).await;
        respond(entries, |ledger| DataResponse::Verdicts(VerdictCopies { ledger, findings }))
    }

    pub async fn store(&self, copies: VerdictCopies) -> DataResponse {
        // Findings first: a ledger entry implies that its findings are stored.
        if let Err(error) = self.findings.merge(copies.findings).await {
            return DataResponse::Refused(error.to_string());
        }
        let ledger = Arc::clone(&self.ledger);
        let stored = self.threads.run_blocking(move || ledger.merge_remote(copies.ledger)).await;
        respond(stored, |()| DataResponse::Stored)
    }

    /// Stores and replicates verdicts as if this node had produced them.
    pub async fn adopt(&self, copies: VerdictCopies, durability: Durability) -> DataResponse {
        if let failure @ DataResponse::Refused(_) = self.store(copies.clone()).await {
            return failure;
        }
        // A job without events takes the copies through the writer, which replies once they have
        // the requested durability.
        let (reply, done) = oneshot::channel();
        self.writer.enqueue_empty(CompletedJob { copies, durability, reply }).await;
        wait_for(vec![done]).await
    }
}
