//! Safe recovery of a node that was restored from a backup.
//!
//! The node may have acknowledged entries and cast votes after the backup was made. Together with
//! another voter that lacks those entries, it could form a majority that undoes committed writes.
//! It therefore stays silent until a majority of the voters is reachable without it, because one of
//! them has every entry that it helped to commit. It then follows only leaders elected after that
//! point, and votes again once it has caught up with them.
//!
//! If all voters are reachable but too many were restored, no better information exists, and the
//! one with the longest log runs for election first.

use super::{AGREE_TIME, Inner, RETRY, TOLD_EVERY};
use crate::consensus::{Others, Participation};
use crate::control::{self, ControlRequest, ControlResponse, NodeStatus};
use crate::fabric::Fabric;
use crate::seldom::Seldom;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

/// The role that a node reports during recovery.
const RESTORED: &str = "restored";

/// The election delay for restored nodes that do not have the longest log.
const AFTER_THE_FIRST: Duration = Duration::from_secs(10);

/// The recovery path that the reachable voters allow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Quorum {
    /// Too few voters are reachable.
    Missing {
        /// The highest known term.
        term: u64,
    },
    /// A majority is reachable without this node, so it knows everything that this node promised.
    Without {
        /// The highest known term.
        term: u64,
        /// The last index of the longest log in that majority.
        last_log: u64,
    },
    /// All voters are reachable, but too many were restored.
    All {
        /// The highest known term.
        term: u64,
        /// Whether no voter has a longer log than this node.
        first: bool,
    },
}

/// Classifies the reachable nodes, using the voter set of the node with the highest applied index.
fn quorum(me: &NodeStatus, others: &BTreeMap<u64, NodeStatus>) -> Quorum {
    let newest = others.values().chain([me]).max_by_key(|s| s.applied).unwrap_or(me);
    let voters: BTreeSet<u64> = newest.voters.iter().copied().filter(|id| *id != me.id).collect();
    let there: Vec<&NodeStatus> = voters.iter().filter_map(|id| others.get(id)).collect();
    let sound: Vec<&&NodeStatus> = there.iter().filter(|s| s.role != RESTORED).collect();
    let term = there.iter().map(|s| s.term).max().unwrap_or_default().max(me.term);
    if sound.len() > newest.voters.len() / 2 {
        let last_log = sound.iter().map(|s| s.last_log).max().unwrap_or_default();
        Quorum::Without { term, last_log }
    } else if there.len() == voters.len() {
        Quorum::All { term, first: there.iter().all(|s| s.last_log <= me.last_log) }
    } else {
        Quorum::Missing { term }
    }
}

/// Returns once the node participates fully, which is immediate unless it was restored.
pub(super) async fn catch_up(inner: &Inner) {
    let consensus = &inner.consensus;
    let (mut promised, mut all_since, told) = (None, None, Seldom::new(TOLD_EVERY));
    while consensus.participation() < Participation::Full {
        let led_anew = promised.is_some_and(|term| consensus.applied_term() > term);
        let (others, silent) = hear(inner).await;
        let seen = match quorum(&inner.status(false), &others) {
            Quorum::Missing { term } if consensus.others() == Others::Lost => {
                Quorum::All { term, first: true }
            }
            seen => seen,
        };
        let (Quorum::Missing { term } | Quorum::Without { term, .. } | Quorum::All { term, .. }) =
            seen;
        // Fence only once. Recovery then waits for a leader of a later term.
        if promised.is_none()
            && !matches!(seen, Quorum::Missing { .. })
            && consensus.follows_after(term).await
        {
            promised = Some(term);
        }
        let to = match seen {
            Quorum::Missing { .. } => {
                if told.due().is_some() {
                    tell(&inner.me.name, &silent);
                }
                Participation::Silent
            }
            _ if promised.is_none() => Participation::Silent,
            Quorum::Without { last_log, .. } if led_anew && reached(inner, last_log).await => {
                Participation::Full
            }
            Quorum::Without { .. } => Participation::Follows,
            Quorum::All { first, .. } => {
                let since: Instant = *all_since.get_or_insert_with(Instant::now);
                let stands = first || since.elapsed() > AFTER_THE_FIRST;
                if stands { Participation::Full } else { Participation::Votes }
            }
        };
        consensus.participate(to);
        sleep(RETRY).await;
    }
    if promised.is_some() {
        tracing::warn!("{} was restored from a copy and votes again", inner.me.name);
    }
}

/// Waits for `index` to be applied, with a timeout because that entry may be truncated instead.
async fn reached(inner: &Inner, index: u64) -> bool {
    let mut applied = inner.consensus.changes();
    let reached = applied.wait_for(|applied| *applied >= index);
    timeout(AGREE_TIME, reached).await.is_ok_and(|there| there.is_ok())
}

fn tell(me: &str, silent: &BTreeMap<String, String>) {
    let why: Vec<String> = silent.iter().map(|(who, why)| format!("{who}: {why}")).collect();
    tracing::warn!(
        "{me} was restored from a copy and does not vote until a majority of the voters is there \
         without it: it may lack what it acknowledged after the copy was made. Start the other \
         voters. If they are lost for good, start this node once with --restored; what they alone \
         knew is lost then. Not reached: {}",
        if why.is_empty() { "none".to_owned() } else { why.join("; ") }
    );
}

/// Queries all transitively known nodes. Returns their statuses by id, and the errors by address.
async fn hear(inner: &Inner) -> (BTreeMap<u64, NodeStatus>, BTreeMap<String, String>) {
    let mut next: BTreeSet<String> = inner.seeds.iter().cloned().collect();
    next.extend(inner.consensus.status().members.into_values());
    let (mut asked, mut heard) = (BTreeSet::from([inner.me.address.clone()]), BTreeMap::new());
    let mut silent = BTreeMap::new();
    loop {
        let mut asking = JoinSet::new();
        for address in std::mem::take(&mut next) {
            if asked.insert(address.clone()) {
                asking.spawn(status(Arc::clone(&inner.fabric), address));
            }
        }
        if asking.is_empty() {
            return (heard, silent);
        }
        for (address, told) in asking.join_all().await {
            match told {
                Ok(status) => {
                    next.extend(status.members.values().map(|member| member.address.clone()));
                    heard.insert(status.id, status);
                }
                Err(why) => {
                    silent.insert(address, why);
                }
            }
        }
    }
}

async fn status(fabric: Arc<Fabric>, address: String) -> (String, Result<NodeStatus, String>) {
    let ask = ControlRequest::Status { digest: false };
    let told = match control::ask(&fabric, &address, &ask, AGREE_TIME / 2).await {
        Ok(ControlResponse::Status(status)) => Ok(*status),
        Ok(ControlResponse::Refused(reason)) => Err(reason),
        Ok(other) => Err(format!("unexpected answer: {other:?}")),
        Err(error) => Err(error.to_string()),
    };
    (address, told)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(id: u64, role: &str, voters: &[u64], (term, last_log, applied): Log) -> NodeStatus {
        NodeStatus {
            id,
            name: format!("n{id}"),
            region: "eu".into(),
            address: format!("n{id}:1"),
            incarnation: 1,
            role: role.into(),
            term,
            leader: None,
            last_log,
            applied,
            snapshot: None,
            serving: true,
            durable: false,
            voters: voters.iter().copied().collect(),
            digest: None,
            members: BTreeMap::new(),
            connections: Default::default(),
            threats: Default::default(),
        }
    }

    /// `(term, last log index, applied index)`
    type Log = (u64, u64, u64);

    fn seen(me: &NodeStatus, others: &[&NodeStatus]) -> Quorum {
        quorum(me, &others.iter().map(|s| (s.id, (*s).clone())).collect())
    }

    #[test]
    fn a_restored_voter_waits_for_a_majority_without_it_or_for_all() {
        let three = [1, 2, 3];
        let me = status(1, RESTORED, &three, (4, 10, 10));
        let two = status(2, "follower", &three, (5, 12, 11));
        let three_ = status(3, "leader", &three, (6, 14, 13));
        assert_eq!(seen(&me, &[]), Quorum::Missing { term: 4 });
        assert_eq!(seen(&me, &[&two]), Quorum::Missing { term: 5 });
        assert_eq!(seen(&me, &[&two, &three_]), Quorum::Without { term: 6, last_log: 14 });
        // If too many voters were restored, the longest log goes first.
        let copy = status(2, RESTORED, &three, (5, 12, 11));
        assert_eq!(seen(&me, &[&copy, &three_]), Quorum::All { term: 6, first: false });
        let old = status(3, RESTORED, &three, (3, 9, 9));
        assert_eq!(seen(&copy, &[&me, &old]), Quorum::All { term: 5, first: true });
        // The node with the highest applied index defines the voter set.
        let moved = status(4, "follower", &[1, 4, 5, 6, 7], (9, 90, 90));
        let more = [5, 6].map(|id| status(id, "follower", &[4], (8, 91, 80)));
        assert_eq!(seen(&me, &[&two, &three_, &moved]), Quorum::Missing { term: 9 });
        let all = [&two, &moved, &more[0], &more[1]];
        assert_eq!(seen(&me, &all), Quorum::Without { term: 9, last_log: 91 });
        // A single-node cluster has no peers to consult.
        let alone = status(1, RESTORED, &[1], (4, 10, 10));
        assert_eq!(seen(&alone, &[]), Quorum::All { term: 4, first: true });
    }
}
