//! Copies the steps of playbook runs into the histories of their incidents, which outlast the runs.
//!
//! Every node does so. They write under the same keys, so each step appears once.

use super::IncidentService;
use crate::limits::TICK;
use cluster::rpc;
use incidents::ResponseNote;
use std::time::Duration;

/// The time for which a step waits for its finding to be filed. The finding may have expired.
const MAX_WAIT: Duration = Duration::from_secs(600);

/// Returns the steps of the runs that have changed since a version, and advances that version.
pub type ResponseFeed = Box<dyn Fn(&mut u64) -> Vec<ResponseNote> + Send + Sync>;

/// Runs until the store fails.
pub(super) async fn run(service: &IncidentService) -> rpc::Error {
    let mut version = 0;
    let mut waiting = Vec::new();
    loop {
        tokio::time::sleep(TICK).await;
        let Some(feed) = service.responses.get() else { continue };

        let now = service.deps.clock.now();
        waiting.extend(feed(&mut version).into_iter().map(|note| (note, now + MAX_WAIT)));

        let mut entries = Vec::new();
        for (note, deadline) in std::mem::take(&mut waiting) {
            match service.replica.read().response_entry(&note) {
                Some(entry) => entries.push(entry),
                None if now < deadline => waiting.push((note, deadline)),
                None => {}
            }
        }
        if let Err(error) = service.replica.write(entries).await {
            return error;
        }
    }
}
