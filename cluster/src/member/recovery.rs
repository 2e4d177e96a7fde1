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
//!
//! The *participation* thus rises from `Silent` through `Follows` (accepts entries) and `Votes` to
//! `Full` (runs for election), and never falls.

use super::{COMMIT_TIMEOUT, Inner, LOG_INTERVAL, RETRY_DELAY};
use crate::consensus::{MissingVoters, Participation};
use crate::control::{self, ControlRequest, ControlResponse, NodeRole, NodeStatus};
use crate::log_throttle::LogThrottle;
use crate::transport::Transport;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

/// The election delay for restored nodes that do not have the longest log.
const SHORTER_LOG_DELAY: Duration = Duration::from_secs(10);

/// The recovery path that the reachable voters allow. `term` is the highest known term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Quorum {
    /// Too few voters are reachable.
    Missing { term: u64 },
    /// A majority is reachable without this node, so it knows everything that this node promised.
    /// Its longest log ends at `last_log`.
    Without { term: u64, last_log: u64 },
    /// All voters are reachable, but too many were restored. `first` if no log is longer than ours.
    All { term: u64, first: bool },
}

/// Classifies the reachable nodes, using the voter set of the node with the highest applied index.
fn quorum(me: &NodeStatus, others: &BTreeMap<u64, NodeStatus>) -> Quorum {
    let newest = others.values().chain([me]).max_by_key(|status| status.applied).unwrap_or(me);
    let voters: BTreeSet<u64> = newest.voters.iter().copied().filter(|id| *id != me.id).collect();
    let reachable: Vec<&NodeStatus> = voters.iter().filter_map(|id| others.get(id)).collect();
    let intact: Vec<&&NodeStatus> =
        reachable.iter().filter(|status| status.role != NodeRole::Restored).collect();
    let term = reachable.iter().map(|status| status.term).max().unwrap_or_default().max(me.term);

    if intact.len() > newest.voters.len() / 2 {
        let last_log = intact.iter().map(|status| status.last_log).max().unwrap_or_default();
        Quorum::Without { term, last_log }
    } else if reachable.len() == voters.len() {
        Quorum::All { term, first: reachable.iter().all(|status| status.last_log <= me.last_log) }
    } else {
        Quorum::Missing { term }
    }
}

/// Returns once the node participates fully, which is immediate unless it was restored.
pub(super) async fn catch_up(inner: &Inner) {
    let consensus = &inner.consensus;
    let throttle = LogThrottle::new(LOG_INTERVAL);
    let mut fenced_term = None;
    let mut all_reachable_since = None;

    while consensus.participation() < Participation::Full {
        let has_new_leader = fenced_term.is_some_and(|term| consensus.applied_term() > term);
        let (others, errors) = survey(inner).await;
        let seen = match quorum(&inner.status(false), &others) {
            // The operator has declared the missing voters lost, so the reachable ones are all.
            Quorum::Missing { term } if consensus.missing_voters() == MissingVoters::Lost => {
                Quorum::All { term, first: true }
            }
            seen => seen,
        };

        // Fencing rejects all leaders up to `term`, which forces an election. It happens only once,
        // and recovery then waits for a leader of a later term.
        if fenced_term.is_none()
            && let Quorum::Without { term, .. } | Quorum::All { term, .. } = seen
            && consensus.fence_term(term).await
        {
            fenced_term = Some(term);
        }

        let participation = match seen {
            Quorum::Missing { .. } => {
                if throttle.due().is_some() {
                    warn_waiting(&inner.me.name, &errors);
                }
                Participation::Silent
            }
            _ if fenced_term.is_none() => Participation::Silent,
            Quorum::Without { last_log, .. }
                if has_new_leader && wait_applied(inner, last_log).await =>
            {
                Participation::Full
            }
            Quorum::Without { .. } => Participation::Follows,
            Quorum::All { first, .. } => {
                let since: Instant = *all_reachable_since.get_or_insert_with(Instant::now);
                let can_run = first || since.elapsed() > SHORTER_LOG_DELAY;
                if can_run { Participation::Full } else { Participation::Votes }
            }
        };
        consensus.raise_participation(participation);
        sleep(RETRY_DELAY).await;
    }

    if fenced_term.is_some() {
        tracing::warn!(node = inner.me.name, "restored node has caught up and votes again");
    }
}

/// Waits for `index` to be applied, with a timeout because that entry may be truncated instead.
pub(super) async fn wait_applied(inner: &Inner, index: u64) -> bool {
    let mut applied = inner.consensus.changes();
    let reached = applied.wait_for(|applied| *applied >= index);
    timeout(COMMIT_TIMEOUT, reached).await.is_ok_and(|result| result.is_ok())
}

fn warn_waiting(me: &str, unreachable: &BTreeMap<String, String>) {
    let voters: Vec<_> = unreachable.iter().map(|(name, why)| format!("{name} ({why})")).collect();
    tracing::warn!(
        node = me,
        unreachable = voters.join(", "),
        "node was restored from a backup and may lack acknowledged writes, so it does not vote \
         until the other voters form a quorum. Start them. If they are permanently lost, start \
         this node once with --restored, which loses the writes that only they had"
    );
}

/// Queries all transitively known nodes. Returns their statuses by id, and the errors by address.
async fn survey(inner: &Inner) -> (BTreeMap<u64, NodeStatus>, BTreeMap<String, String>) {
    let mut next: BTreeSet<String> = inner.seeds.iter().cloned().collect();
    next.extend(inner.consensus.status().members.into_values());
    let mut visited = BTreeSet::from([inner.me.address.clone()]);
    let mut statuses = BTreeMap::new();
    let mut errors = BTreeMap::new();

    loop {
        let mut probes = JoinSet::new();
        for address in std::mem::take(&mut next) {
            if visited.insert(address.clone()) {
                probes.spawn(status(Arc::clone(&inner.transport), address));
            }
        }
        if probes.is_empty() {
            return (statuses, errors);
        }

        for (address, result) in probes.join_all().await {
            match result {
                Ok(status) => {
                    next.extend(status.members.values().map(|member| member.address.clone()));
                    statuses.insert(status.id, status);
                }
                Err(error) => {
                    errors.insert(address, error);
                }
            }
        }
    }
}

async fn status(
    transport: Arc<Transport>,
    address: String,
) -> (String, Result<NodeStatus, String>) {
    let request = ControlRequest::Status { digest: false };
    let result = match control::call(&transport, &address, &request, COMMIT_TIMEOUT / 2).await {
        Ok(ControlResponse::Status(status)) => Ok(*status),
        Ok(ControlResponse::Refused(reason)) => Err(reason),
        Ok(other) => Err(format!("unexpected response: {other:?}")),
        Err(error) => Err(error.to_string()),
    };
    (address, result)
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

    fn classify(me: &NodeStatus, others: &[&NodeStatus]) -> Quorum {
        quorum(me, &others.iter().map(|s| (s.id, (*s).clone())).collect())
    }

    #[test]
    fn restored_voter_needs_independent_majority_or_all_voters() {
        let three = [1, 2, 3];
        let me = status(1, "restored", &three, (4, 10, 10));
        let two = status(2, "follower", &three, (5, 12, 11));
        let three_ = status(3, "leader", &three, (6, 14, 13));
        assert_eq!(classify(&me, &[]), Quorum::Missing { term: 4 });
        assert_eq!(classify(&me, &[&two]), Quorum::Missing { term: 5 });
        assert_eq!(classify(&me, &[&two, &three_]), Quorum::Without { term: 6, last_log: 14 });
        // If too many voters were restored, the longest log goes first.
        let copy = status(2, "restored", &three, (5, 12, 11));
        assert_eq!(classify(&me, &[&copy, &three_]), Quorum::All { term: 6, first: false });
        let old = status(3, "restored", &three, (3, 9, 9));
        assert_eq!(classify(&copy, &[&me, &old]), Quorum::All { term: 5, first: true });
        // The node with the highest applied index defines the voter set.
        let moved = status(4, "follower", &[1, 4, 5, 6, 7], (9, 90, 90));
        let more = [5, 6].map(|id| status(id, "follower", &[4], (8, 91, 80)));
        assert_eq!(classify(&me, &[&two, &three_, &moved]), Quorum::Missing { term: 9 });
        let all = [&two, &moved, &more[0], &more[1]];
        assert_eq!(classify(&me, &all), Quorum::Without { term: 9, last_log: 91 });
        // A single-node cluster has no peers to consult.
        let alone = status(1, "restored", &[1], (4, 10, 10));
        assert_eq!(classify(&alone, &[]), Quorum::All { term: 4, first: true });
    }
}
