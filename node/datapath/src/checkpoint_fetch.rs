//! Fetches checkpoints from peers in the region on takeover, because the new owner need not be the
//! replica that received them.

use super::checkpoints::{CheckpointStore, CheckpointVersion};
use super::limits::{REPLICATION_TIMEOUT, VERSION_QUERY_TIMEOUT};
use super::message::{DataRequest, DataResponse, decode_response, encode};
use actors::losses::Loss;
use cluster::topology::{ClusterView, Peer};
use cluster::transport::{Lane, Transport};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;

/// Sends a request to a peer and decodes the response.
pub async fn call(
    transport: &Transport,
    peer: &Peer,
    request: &DataRequest,
    timeout: Duration,
) -> Result<DataResponse, String> {
    let body = encode(request, &[]).map_err(|e| e.to_string())?;
    let response = transport.call(&peer.address, peer.node, Lane::Data, body, timeout).await;
    decode_response(&response.map_err(|e| e.to_string())?).map_err(|e| e.to_string())
}

/// Fetches the checkpoints of `workloads` for which a peer in the region has a newer version. If a
/// fetch fails, the older local state is used.
///
/// # Errors
/// Fails if the store fails.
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
            let response =
                call(&transport, &peer, &DataRequest::CheckpointVersions, VERSION_QUERY_TIMEOUT)
                    .await;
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
            let response = call(
                transport,
                &peer,
                &DataRequest::Fetch { workload, after },
                REPLICATION_TIMEOUT,
            )
            .await;
            let Ok(DataResponse::Part(part)) = response else {
                checkpoints.losses.record(Loss::EntityCheckpointIncomplete, 1);
                break;
            };
            after = part.states.last().map(|s| (s.kind, s.key));
            let more = !part.last && after.is_some();
            match checkpoints.run_blocking(move |checkpoints| checkpoints.apply_remote(&part)).await
            {
                Ok(result) => result.map(drop)?,
                Err(error) => tracing::error!("a checkpoint is not kept: {error}"),
            }
            if !more {
                break;
            }
        }
    }
    Ok(())
}
