//! The leader's planning loop. It waits for Raft, so that the coordinator never has to.
//!
//! This loop asks the coordinator for the commands that move workloads, and commits them to the
//! control log.

use super::CoordinatorMessage;
use crate::coordinator::limits::{MAX_CONCURRENT_COMMANDS, PLAN_INTERVAL, ROUND_TIMEOUT};
use crate::member::Inner;
use crate::member::proposals::proposal_span;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tracing::Instrument as _;

/// Plans whenever this node leads, until consensus stops.
pub(super) async fn run(inner: &Inner) {
    let mut changes = inner.consensus.watched_changes();
    loop {
        // Check the cheap but lagging metrics first, so that only a leader queries the Raft core.
        let term = match inner.consensus.leader_term() {
            Some(_) => inner.consensus.exact_leader_term().await,
            None => None,
        };
        // Tell the coordinator which term this node leads, if any. It replies whether workloads
        // should move.
        let review = inner.coordination.call(|reply| CoordinatorMessage::Review { term, reply });
        if matches!(review.await, Ok(true)) {
            apply_placement(inner).await;
        }

        let wakeup = async {
            tokio::select! {
                // A fixed order keeps simulations deterministic.
                biased;
                () = inner.coordination.replan.notified() => Ok(()),
                changed = changes.changed() => changed,
            }
        };
        if let Ok(Err(_stopped)) = timeout(PLAN_INTERVAL, wakeup).await {
            return;
        }
    }
}

/// Plans on a linearizable read, which also stops a deposed leader, and proposes the commands.
async fn apply_placement(inner: &Inner) {
    if inner.consensus.read_linearizable(ROUND_TIMEOUT, |_| ()).await.is_err() {
        return;
    }
    let Ok(commands) = inner.coordination.call(CoordinatorMessage::Plan).await else { return };

    for chunk in commands.chunks(MAX_CONCURRENT_COMMANDS) {
        let mut tasks = JoinSet::new();
        for request in chunk.iter().map(|command| inner.new_request(command.clone())) {
            let span = proposal_span(&request.command);
            tasks.spawn(inner.consensus.propose(request, ROUND_TIMEOUT).instrument(span));
        }

        while let Some(Ok(result)) = tasks.join_next().await {
            // After a failure, the next round replans the remainder.
            let Ok(reply) = result else { return };
            if inner.renew_if_evicted(&reply) {
                // The control log has dropped this node's session. The next round uses a new one.
                return;
            }
            if let Some(rejection) = reply.rejection() {
                tracing::info!(leader = inner.me.id, %rejection, "placement rejected");
            }
        }
    }
}
