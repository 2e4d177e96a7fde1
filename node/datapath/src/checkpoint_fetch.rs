//! Fetches checkpoints from the region's peers on takeover: the new owner need not be a replica.

use super::checkpoints::{CheckpointStore, CheckpointVersion};
use super::lane::call;
use super::limits::{REPLICATION_TIMEOUT, VERSION_QUERY_TIMEOUT};
use super::message::{DataRequest, DataResponse};
use actors::losses::Loss;
use cluster::topology::{ClusterView, Peer};
use cluster::transport::Transport;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::task::JoinSet;

/// Fetches the checkpoints of `workloads` for which a peer in the region has a newer version. If a
/// fetch fails, the older local state is used.
pub async fn fetch(
    transport: &Arc<Transport>,
    view: &Arc<dyn ClusterView>,
    checkpoints: &Arc<CheckpointStore>,
    workloads: &BTreeMap<u32, u64>,
) -> Result<(), store::Error> {
    let region = view.region();
    let mut tasks = JoinSet::new();
    for peer in view.peers().into_iter().filter(|p| p.region == region) {
        let transport = Arc::clone(transport);
        tasks.spawn(async move {
            let request = DataRequest::CheckpointVersions;
            let response = call(&transport, &peer, &request, VERSION_QUERY_TIMEOUT).await;
            (peer, response)
        });
    }
    let own = checkpoints.versions();
    let mut newest: BTreeMap<u32, (CheckpointVersion, Peer)> = BTreeMap::new();
    while let Some(response) = tasks.join_next().await {
        let Ok((peer, Ok(DataResponse::CheckpointVersions(versions)))) = response else { continue };
        for (workload, version) in versions.into_iter().filter(|(w, _)| workloads.contains_key(w)) {
            let known = newest.get(&workload).map(|(version, _)| *version);
            let known = known.or_else(|| own.get(&workload).copied()).unwrap_or_default();
            if version > known {
                newest.insert(workload, (version, peer.clone()));
            }
        }
    }
    for (workload, (_, peer)) in newest {
        let mut after = None;
        loop {
            let request = DataRequest::Fetch { workload, after };
            let response = call(transport, &peer, &request, REPLICATION_TIMEOUT).await;
            let Ok(DataResponse::Part(part)) = response else {
                checkpoints.losses.record(Loss::EntityCheckpointIncomplete, 1);
                break;
            };
            after = part.states.last().map(|s| (s.kind, s.key));
            let more = !part.last && after.is_some();
            match checkpoints.run_blocking(move |store| store.apply_remote(&part)).await {
                Ok(result) => result.map(drop)?,
                Err(error) => {
                    tracing::error!(%error, workload, "cannot store a checkpoint")
                }
            }
            if !more {
                break;
            }
        }
    }
    Ok(())
}
