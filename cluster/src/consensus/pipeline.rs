//! Overlaps the appends to one follower, as far as their order does not matter.
//!
//! The transport may reorder requests, so nothing is sent while entries are in flight. But openraft
//! announces each commit in an append without entries. If the next entries waited for its response,
//! consecutive commands would take two round trips each.

use super::limits::MAX_APPENDS_IN_FLIGHT;
use super::types::Types;
use futures_util::stream::{self, FuturesOrdered, Stream, StreamExt as _};
use openraft::raft::AppendEntriesRequest;
use std::task::Poll;

/// Passes each request to `send`, and yields the responses in the order of the requests.
pub(super) fn pipeline<F: Future>(
    requests: impl Stream<Item = AppendEntriesRequest<Types>> + Unpin,
    send: impl Fn(AppendEntriesRequest<Types>) -> F,
) -> impl Stream<Item = F::Output> {
    let mut requests = requests.fuse();
    let mut in_flight = FuturesOrdered::new();
    let mut has_entries_in_flight = false;

    stream::poll_fn(move |cx| {
        // A request is built when it is polled, so waiting lets more entries share it.
        while !has_entries_in_flight
            && in_flight.len() < MAX_APPENDS_IN_FLIGHT
            && let Poll::Ready(Some(request)) = requests.poll_next_unpin(cx)
        {
            has_entries_in_flight = !request.entries.is_empty();
            in_flight.push_back(send(request));
        }
        if in_flight.is_empty() && !requests.is_done() {
            return Poll::Pending;
        }

        let response = in_flight.poll_next_unpin(cx);
        // The request with entries is always the last one.
        has_entries_in_flight &= !in_flight.is_empty();
        response
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::consensus::types::{Entry, Vote, log_id};
    use openraft::EntryPayload;
    use std::time::Duration;
    use tokio::time::{Instant, sleep};

    #[tokio::test(start_paused = true)]
    async fn only_entries_hold_back_later_requests() {
        let request = |entries| AppendEntriesRequest {
            vote: Vote::new_committed(3, 1),
            prev_log_id: None,
            entries: vec![Entry { log_id: log_id(3, 1, 0), payload: EntryPayload::Blank }; entries],
            leader_commit: None,
        };
        let started = Instant::now();
        let send = |request: AppendEntriesRequest<Types>| async move {
            let sent_at = started.elapsed().as_secs();
            sleep(Duration::from_secs(1)).await;
            (request.entries.len(), sent_at)
        };

        let requests = stream::iter([0, 1, 2, 0, 0, 3].map(request));
        let responses: Vec<_> = pipeline(requests, send).collect().await;
        assert_eq!(responses, [(0, 0), (1, 0), (2, 1), (0, 2), (0, 2), (3, 2)]);
    }
}
