//! Fetches checkpoints from peers on takeover: the new owner need not be a replica.
//!
//! Workloads from the number `WORKLOADS` on are sites. Lower ones have checkpoints only in data
//! from before there were sites.

use crate::limits::{REPLICATION_TIMEOUT, VERSION_QUERY_TIMEOUT};
use crate::protocol::lane::call;
use crate::protocol::message::{DataRequest, DataResponse};
use crate::recovery::checkpoints::{CheckpointStore, CheckpointVersion};
use actors::losses::Loss;
use cluster::topology::{ClusterView, Peer};
use cluster::transport::Transport;
use coordination::spread::WORKLOADS;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use tokio::task::JoinSet;

/// Fetches the checkpoints of `workloads` for which a peer has a newer version. If a fetch fails,
/// the older local state is used.
pub async fn fetch(
    transport: &Arc<Transport>,
    view: &Arc<dyn ClusterView>,
    checkpoints: &Arc<CheckpointStore>,
    workloads: &BTreeSet<u32>,
) -> Result<(), store::Error> {
    let region = view.region();
    // A site's newest state is wherever its last owner was, so all regions are asked.
    let is_site = workloads.last() >= Some(&WORKLOADS);
    let mut tasks = JoinSet::new();
    for peer in view.live_peers().into_iter().filter(|peer| is_site || peer.region == region) {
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
        for (workload, version) in versions {
            if !workloads.contains(&workload) {
                continue;
            }
            let version = CheckpointVersion::from(version);
            let known = newest.get(&workload).map(|(version, _)| *version);
            let known = known.or_else(|| own.get(&workload).copied()).unwrap_or_default();
            // Among peers with the newest version, prefer this region. A tie with the local version
            // needs no fetch.
            let is_nearer =
                version == known && peer.region == region && newest.contains_key(&workload);
            if version > known || is_nearer {
                newest.insert(workload, (version, peer.clone()));
            }
        }
    }

    for (workload, (_, peer)) in newest {
        // A site that returns home needs only the changes since its last complete checkpoint.
        // Sequence 0 means that the local one is incomplete.
        let since = own
            .get(&workload)
            .copied()
            .filter(|version| workload >= WORKLOADS && version.sequence > 0);
        fetch_from(transport, &peer, checkpoints, workload, since).await?;
    }
    Ok(())
}

/// Copies a peer's state of one workload page by page: all of it, or the changes after `since`.
async fn fetch_from(
    transport: &Transport,
    peer: &Peer,
    checkpoints: &Arc<CheckpointStore>,
    workload: u32,
    since: Option<CheckpointVersion>,
) -> Result<(), store::Error> {
    let mut after = None;
    loop {
        let request = match since {
            Some(since) => DataRequest::FetchChanges { workload, after, since: since.into() },
            None => DataRequest::Fetch { workload, after },
        };
        let response = call(transport, peer, &request, REPLICATION_TIMEOUT).await;
        let Ok(DataResponse::Part(part)) = response else {
            checkpoints.losses.record(Loss::EntityCheckpointIncomplete, 1);
            break;
        };

        after = part.states.last().map(|state| (state.kind, state.key));
        let has_more = !part.last && after.is_some();
        match checkpoints.run_blocking(move |store| store.apply_remote(&part)).await {
            Ok(result) => result.map(drop)?,
            Err(error) => {
                tracing::error!(%error, workload, "cannot store a checkpoint")
            }
        }
        if !has_more {
            break;
        }
    }
    Ok(())
}

/// Migrates the checkpoints that the region has stored without a site, if `workload` is its default
/// site and has never had an owner.
pub async fn adopt_entity_state(
    transport: &Arc<Transport>,
    view: &Arc<dyn ClusterView>,
    checkpoints: &Arc<CheckpointStore>,
    workload: u32,
) -> Result<(), store::Error> {
    let site = view.site_routes(&view.default_site()).first().map(|site| site.workload);
    let is_new = |site: &u32| *site == workload && !checkpoints.versions().contains_key(site);
    let Some(site) = site.filter(is_new) else { return Ok(()) };

    fetch(transport, view, checkpoints, &(0..WORKLOADS).collect()).await?;
    checkpoints.run_blocking(move |store| store.adopt_shared(site)).await.unwrap_or_else(|error| {
        tracing::error!(%error, site, "cannot adopt the entity state of earlier releases");
        Ok(())
    })
}
