//! The membership service: joins the cluster, tracks peer addresses and negotiates the feature
//! level.

use super::{AGREE_TIME, Inner, RETRY, TOLD_EVERY, negotiation, restored};
use crate::consensus;
use crate::control::{self, ControlRequest, ControlResponse};
use crate::seldom::Seldom;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Delay between join attempts.
const ARRIVE_AGAIN: Duration = Duration::from_secs(1);

/// Runs until consensus stops.
pub(super) async fn run(inner: Arc<Inner>) {
    let arriving = async {
        // Run both at once: the leader can reach a node that moved only after it has announced its
        // address.
        tokio::join!(restored::catch_up(&inner), arrive(&inner));
        compare_profiles(&inner).await;
        std::future::pending().await
    };
    tokio::select! {
        biased;
        () = inner.links.follow(&inner) => {}
        () = negotiation::run(&inner) => {}
        () = arriving => {}
    }
}

/// Registers this node, directly if it bootstraps or leads the cluster, otherwise by retrying
/// through the leader until it is admitted.
pub(super) async fn arrive(inner: &Inner) {
    let me = inner.me.clone();
    let known = |inner: &Inner| {
        let known = |n: &regions::control_log::Node| n.admitted && n.incarnation == me.incarnation;
        inner.consensus.read(|log| log.nodes().present().get(&me.id).is_some_and(known)).1
    };
    let (id, address, incarnation, votes) = (me.id, me.address.clone(), me.incarnation, me.votes);
    let ask = ControlRequest::Arrive { id, address, incarnation, votes };
    let (mut tries, told) = (0, Seldom::new(TOLD_EVERY));
    while !known(inner) {
        if inner.founds || inner.consensus.status().role == consensus::Role::Leader {
            // The loop condition detects a failure.
            let _ = inner.take_in(me.clone(), inner.consensus.level()).await;
            sleep(RETRY).await;
        } else {
            let mut addresses = inner.seeds.clone();
            addresses.extend(inner.consensus.status().members.into_values());
            addresses.retain(|a| *a != me.address);
            if addresses.is_empty() {
                sleep(RETRY).await; // With no known peers, this node will become the leader.
                continue;
            }
            // Rotate the addresses, because an unreachable first one may use up the whole timeout.
            let turn = tries % addresses.len();
            addresses.rotate_left(turn);
            tries += 1;
            let why = match control::ask_leader(&inner.fabric, &addresses, &ask, AGREE_TIME).await {
                Ok(ControlResponse::Refused(reason) | ControlResponse::Unknown(reason)) => reason,
                Ok(_) => String::new(),
                Err(error) => error.to_string(),
            };
            // The first attempt often coincides with an election, so do not log it.
            if !why.is_empty() && tries > 1 && told.due().is_some() {
                tracing::warn!("{} is not taken in yet: {why}", me.name);
            }
            sleep(ARRIVE_AGAIN).await;
        }
    }
}

/// Warns if a peer uses another Raft timing profile, which would make elections start too early or
/// too late. Older releases reject this request.
async fn compare_profiles(inner: &Inner) {
    let (ours, me) = (inner.profile.name(), &inner.me);
    let ask = ControlRequest::Profile(ours.to_owned());
    for (id, address) in inner.consensus.status().members {
        if id == me.id {
            continue;
        }
        let told = control::ask(&inner.fabric, &address, &ask, AGREE_TIME / 2).await;
        if let Ok(ControlResponse::Profile(theirs)) = told {
            if theirs != ours {
                tracing::warn!(
                    "{} has profile {ours:?}, and the node at {address} {theirs:?}: set the same \
                     `profile` in the configurations of all nodes",
                    me.name
                );
            }
            return;
        }
    }
}
