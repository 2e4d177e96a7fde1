//! Has a node taken in, and follows where the others are.

use super::{AGREE_TIME, Inner, RETRY, TOLD_EVERY, negotiation, restored};
use crate::consensus;
use crate::control::{self, ControlRequest, ControlResponse};
use crate::seldom::Seldom;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Pause before a node that is not taken in yet asks again.
const ARRIVE_AGAIN: Duration = Duration::from_secs(1);

/// Runs until consensus has ended.
pub(super) async fn run(inner: Arc<Inner>) {
    let arriving = async {
        // Leaders reach one that has moved only once it has told them where it is.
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

/// Makes this node known: by itself if it founds the cluster, else by asking until it is taken in.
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
            // Refusals are told in the state: it is looked at again.
            let _ = inner.take_in(me.clone(), inner.consensus.level()).await;
            sleep(RETRY).await;
        } else {
            let mut addresses = inner.seeds.clone();
            addresses.extend(inner.consensus.status().members.into_values());
            addresses.retain(|a| *a != me.address);
            if addresses.is_empty() {
                sleep(RETRY).await; // It will lead: it knows nobody else.
                continue;
            }
            // Another begins each time: one that is cut off may take all of it.
            let turn = tries % addresses.len();
            addresses.rotate_left(turn);
            tries += 1;
            let why = match control::ask_leader(&inner.fabric, &addresses, &ask, AGREE_TIME).await {
                Ok(ControlResponse::Refused(reason) | ControlResponse::Unknown(reason)) => reason,
                Ok(_) => String::new(),
                Err(error) => error.to_string(),
            };
            // The first try often comes while a leader is elected.
            if !why.is_empty() && tries > 1 && told.due().is_some() {
                tracing::warn!("{} is not taken in yet: {why}", me.name);
            }
            sleep(ARRIVE_AGAIN).await;
        }
    }
}

/// Warns when another node has other timeouts of consensus: elections would then begin too early or
/// too late. Released nodes before this question refuse it.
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
