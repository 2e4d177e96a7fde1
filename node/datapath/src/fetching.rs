//! Fetches checkpoints from peers in the region on takeover, because the new owner need not be the
//! replica that received them.

use super::checkpoints::{Checkpoints, Mark};
use super::limits::{ASK_HOLDERS_TIME, KEEP_TIME};
use super::message::{DataRequest, DataResponse, decode_told, encode};
use actors::losses::Loss;
use cluster::fabric::{Fabric, Lane};
use cluster::topology::{ClusterView, Peer};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;

/// Sends a request to a peer and decodes the response.
pub async fn ask(
    fabric: &Fabric,
    peer: &Peer,
    ask: &DataRequest,
    time: Duration,
) -> Result<DataResponse, String> {
    let body = encode(ask, &[]).map_err(|e| e.to_string())?;
    let told = fabric.ask(&peer.address, peer.node, Lane::Data, body, time).await;
    decode_told(&told.map_err(|e| e.to_string())?).map_err(|e| e.to_string())
}

/// Fetches the checkpoints of `workloads` for which a peer in the region has a newer version. If a
/// fetch fails, the older local state is used.
///
/// # Errors
/// Fails if the store fails.
pub async fn fetch(
    fabric: &Arc<Fabric>,
    view: &Arc<dyn ClusterView>,
    checkpoints: &Arc<Checkpoints>,
    workloads: &BTreeMap<u32, u64>,
) -> Result<(), store::Error> {
    let here = view.region();
    let mut asking = JoinSet::new();
    for peer in view.peers().into_iter().filter(|p| p.region == here) {
        let fabric = Arc::clone(fabric);
        asking.spawn(async move {
            let told = ask(&fabric, &peer, &DataRequest::Held, ASK_HOLDERS_TIME).await;
            (peer, told)
        });
    }
    let own = checkpoints.marks();
    let mut newest: BTreeMap<u32, (Mark, Peer)> = BTreeMap::new();
    while let Some(told) = asking.join_next().await {
        let Ok((peer, Ok(DataResponse::Held(marks)))) = told else { continue };
        for (workload, mark) in marks.into_iter().filter(|(w, _)| workloads.contains_key(w)) {
            let known = newest.get(&workload).map(|(mark, _)| *mark);
            let known = known.or_else(|| own.get(&workload).copied()).unwrap_or_default();
            if mark > known {
                newest.insert(workload, (mark, peer.clone()));
            }
        }
    }
    for (workload, (_, peer)) in newest {
        let mut after = None;
        loop {
            let told = ask(fabric, &peer, &DataRequest::Fetch { workload, after }, KEEP_TIME).await;
            let Ok(DataResponse::Part(part)) = told else {
                checkpoints.losses.record(Loss::EntityCheckpointIncomplete, 1);
                break;
            };
            after = part.states.last().map(|s| (s.kind, s.key));
            let more = !part.last && after.is_some();
            match checkpoints.aside(move |checkpoints| checkpoints.hold(&part)).await {
                Ok(held) => held.map(drop)?,
                Err(error) => tracing::error!("a checkpoint is not kept: {error}"),
            }
            if !more {
                break;
            }
        }
    }
    Ok(())
}
