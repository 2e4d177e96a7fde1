//! Pipelining of heartbeats: the empty appends that carry the commit index and the leader's
//! liveness.
//!
//! openraft 0.9 allows one message in flight per follower and announces each commit separately. The
//! next entry would wait for that response, so consecutive commands would take two round trips
//! each. Instead, a heartbeat is sent in the background and answered locally if the result is
//! already known, because the follower has acknowledged the previous entry under the same vote.
//! Raft never retracts such an acknowledgment.
//!
//! A response also implies that the follower is alive. openraft 0.9 uses that only to report the
//! time since the last quorum contact, which may therefore be up to [`TRUST_BEATS`] heartbeats too
//! short.

use super::limits::BEATS_FLYING;
use super::types::{NodeId, Types};
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse};
use openraft::{LogId, Vote};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::Instant;

/// Number of heartbeat intervals for which a response counts as proof of liveness. An idle follower
/// gets one message per interval.
pub(super) const TRUST_BEATS: u32 = 2;

/// One follower's acknowledged position and its in-flight heartbeats.
pub(super) struct Beats {
    /// The vote under which `matching` was acknowledged.
    vote: Option<Vote<NodeId>>,
    /// The last entry that the follower acknowledged.
    matching: Option<LogId<NodeId>>,
    heard: Heard,
    trust: Duration,
    flying: JoinSet<()>,
}

/// The send time of the last successful request. After a failure it is not trusted until a
/// synchronous request succeeds.
#[derive(Clone, Default)]
struct Heard(Arc<Mutex<State>>);

#[derive(Clone, Copy, Default)]
struct State {
    asked: Option<Instant>,
    refused: bool,
}

impl Heard {
    fn state(&self) -> MutexGuard<'_, State> {
        // Nothing panics while holding this lock.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn note(&self, asked: Instant, good: bool) {
        let mut state = self.state();
        if good {
            state.asked = state.asked.max(Some(asked));
        } else {
            state.refused = true;
        }
    }
}

impl Beats {
    pub(super) fn new(heartbeat: Duration) -> Self {
        let (vote, matching, heard) = (None, None, Heard::default());
        Self { vote, matching, heard, trust: heartbeat * TRUST_BEATS, flying: JoinSet::new() }
    }

    /// Returns whether the response to `rpc` is known in advance.
    pub(super) fn knows(&mut self, rpc: &AppendEntriesRequest<Types>, now: Instant) -> bool {
        while self.flying.try_join_next().is_some() {}
        let State { asked, refused } = *self.heard.state();
        rpc.entries.is_empty()
            && self.vote == Some(rpc.vote)
            && rpc.prev_log_id <= self.matching
            && !refused
            && asked.is_some_and(|asked| now.duration_since(asked) <= self.trust)
            && self.flying.len() < BEATS_FLYING
    }

    /// Sends a heartbeat in the background. `sent` resolves to whether it succeeded.
    pub(super) fn fly(&mut self, now: Instant, sent: impl Future<Output = bool> + Send + 'static) {
        let heard = self.heard.clone();
        self.flying.spawn(async move { heard.note(now, sent.await) });
    }

    /// Records the response to a synchronous append whose last entry is `last`.
    pub(super) fn answered(
        &mut self,
        vote: Vote<NodeId>,
        last: Option<LogId<NodeId>>,
        asked: Instant,
        response: Option<&AppendEntriesResponse<NodeId>>,
    ) {
        if self.vote != Some(vote) {
            (self.vote, self.matching) = (Some(vote), None);
        }
        let matching = match response {
            Some(AppendEntriesResponse::Success) => last,
            Some(AppendEntriesResponse::PartialSuccess(matching)) => *matching,
            _ => return self.heard.note(asked, false),
        };
        self.matching = self.matching.max(matching);
        *self.heard.state() = State { asked: Some(asked), refused: false };
    }
}
