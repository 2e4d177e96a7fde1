//! The membership service: joins the cluster, tracks peer addresses and negotiates the feature
//! level.
//!
//! *Seeds* are the configured addresses of other nodes. The node that *bootstraps* creates the
//! cluster, so it has nobody to ask for admission.

use super::{COMMIT_TIMEOUT, Inner, LOG_INTERVAL, LocalNode, RETRY_DELAY, negotiation, recovery};
use crate::consensus;
use crate::control::{self, ControlRequest, ControlResponse};
use crate::log_throttle::LogThrottle;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

const JOIN_RETRY_DELAY: Duration = Duration::from_secs(1);

/// Runs until consensus stops. Besides joining, it lets a node that was restored from a backup
/// catch up, and makes a leader step down once it is no longer a voter.
pub(super) async fn run(inner: Arc<Inner>) {
    // These two never complete, because that would end the `select!` and its other branches.
    let joining = async {
        // Run both at once: the leader cannot reach a moved node until it announces its address.
        tokio::join!(recovery::catch_up(&inner), join_cluster(&inner));
        compare_profiles(&inner).await;
        std::future::pending().await
    };
    let handing_over = async {
        inner.links.hand_over_when_demoted(&inner).await;
        std::future::pending().await
    };

    tokio::select! {
        biased;
        () = inner.links.track_addresses(&inner) => {}
        () = handing_over => {}
        () = negotiation::run(&inner) => {}
        () = joining => {}
    }
}

/// Registers this node, directly if it bootstraps or leads the cluster, otherwise by retrying
/// through the leader until it is admitted.
pub(super) async fn join_cluster(inner: &Inner) {
    let me = &inner.me;
    let LocalNode { id, address, incarnation, is_voter: votes, .. } = me.clone();
    let request = ControlRequest::Join { id, address, incarnation, votes };
    let throttle = LogThrottle::new(LOG_INTERVAL);

    let mut tries = 0;
    while !inner.is_admitted() {
        if inner.bootstrap || inner.consensus.status().role == consensus::RaftRole::Leader {
            // The loop condition detects a failure.
            let _ = inner.admit_node(me.clone(), inner.consensus.level()).await;
            sleep(RETRY_DELAY).await;
            continue;
        }

        let mut addresses = inner.seeds.clone();
        addresses.extend(inner.consensus.status().members.into_values());
        addresses.retain(|address| *address != me.address);
        if addresses.is_empty() {
            sleep(RETRY_DELAY).await; // With no known peers, this node will become the leader.
            continue;
        }

        // Rotate the addresses, because an unreachable first one may use up the whole timeout.
        let turn = tries % addresses.len();
        addresses.rotate_left(turn);
        tries += 1;

        let call = control::call_leader(&inner.transport, &addresses, &request, COMMIT_TIMEOUT);
        let failure = match call.await {
            Ok(ControlResponse::Refused(reason) | ControlResponse::Unknown(reason)) => Some(reason),
            // Success. The loop ends once this node has applied its admission.
            Ok(_) => None,
            Err(error) => Some(error.to_string()),
        };
        // The first attempt often coincides with an election, so do not log it.
        if let Some(failure) = failure
            && tries > 1
            && throttle.due().is_some()
        {
            tracing::warn!(node = me.name, error = %failure, "failed to join cluster; retrying");
        }
        sleep(JOIN_RETRY_DELAY).await;
    }
}

/// Warns if a peer uses another Raft timing profile, which would make elections start too early or
/// too late. The first peer that reports its profile suffices.
async fn compare_profiles(inner: &Inner) {
    let ours = inner.profile.name();
    let request = ControlRequest::CompareTimingProfile(ours.to_owned());
    for (id, address) in inner.consensus.status().members {
        if id == inner.me.id {
            continue;
        }

        let response =
            control::call(&inner.transport, &address, &request, COMMIT_TIMEOUT / 2).await;
        if let Ok(ControlResponse::Profile(theirs)) = response {
            if theirs != ours {
                tracing::warn!(address, theirs, ours, "`profile` must be the same on all nodes");
            }
            return;
        }
    }
}
