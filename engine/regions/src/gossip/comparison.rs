//! An anti-entropy session with one member. It runs rounds until the replicas are equal or no more
//! progress is possible.

use super::Links;
use crate::anti_entropy::{self, Answer, Message};
use crate::threats::ThreatState;
use crate::threats::collection::Mark;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::time::Duration;
use threat::Timestamp;

/// Maximum messages per round: twice the four that the protocol needs. Only a faulty peer needs
/// more.
pub const STEPS: usize = 8;

/// Maximum rounds per session. Repairing an entire replica takes about 250.
pub const ROUNDS: usize = 2_048;

/// A node's reply to one anti-entropy message.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Reply {
    /// Messages for the other side to process.
    pub messages: Vec<Message>,
    /// Number of records that were new or changed an existing record.
    pub repaired: u64,
    /// Whether a size limit truncated the reply.
    pub cut: bool,
    /// Whether the replier could not accept some of the other side's records.
    pub lacks: bool,
    /// The replier's wall time.
    pub now: Timestamp,
}

impl Reply {
    /// Builds a reply from the local outcome and wall time.
    pub fn new(answer: Answer, now: Timestamp) -> Self {
        let Answer { messages, repaired, cut, lacks, .. } = answer;
        Self { messages, repaired: repaired as u64, cut, lacks, now }
    }
}

/// An anti-entropy session in progress.
#[derive(Debug)]
pub struct Comparison {
    own: u64,
    with: u64,
    rounds: usize,
    /// Whether the previous round was complete, so that this one only verifies equality.
    looked: bool,
    round: Round,
}

#[derive(Debug, Default)]
struct Round {
    queue: VecDeque<Message>,
    steps: usize,
    mark: Mark,
    /// The earliest wall time of either side in this round.
    theirs: Timestamp,
    equal: bool,
    cut: bool,
    /// Whether the peer may still lack some local records.
    left_out: bool,
    repaired: u64,
}

impl Comparison {
    /// Creates a session between the local node `own` and the member `peer`.
    pub fn new(own: u64, with: u64) -> Self {
        Self { own, with, rounds: 0, looked: false, round: Round::default() }
    }

    pub const fn with(&self) -> u64 {
        self.with
    }

    /// Starts a round at wall time `now`.
    pub fn begin(&mut self, state: &ThreatState, now: Timestamp) {
        let queue = [anti_entropy::begin(state)].into();
        self.rounds += 1;
        self.round = Round { queue, mark: state.mark(now), theirs: now, ..Round::default() };
    }

    /// Returns the next message to send, or `None` when the round is over.
    pub fn message(&mut self) -> Option<Message> {
        let round = &mut self.round;
        let message = if round.steps < STEPS { round.queue.pop_front() } else { None };
        round.steps += usize::from(message.is_some());
        message
    }

    /// Handles the reply to the last message at monotonic time `now`. Returns the messages to
    /// process locally, or `None` to end the session because the peer is already repairing both
    /// sides.
    pub fn replied(
        &mut self,
        links: &mut Links,
        mut reply: Reply,
        now: Duration,
    ) -> Option<Vec<Message>> {
        let round = &mut self.round;
        round.left_out |= reply.cut || reply.lacks || reply.messages.len() > STEPS;
        round.cut |= reply.cut;
        round.repaired += reply.repaired;
        round.theirs = round.theirs.min(reply.now);
        if round.steps == 1 {
            round.equal = reply.messages.is_empty();
            let lately = links.answered(self.with, now);
            // Both sides start a sync when a link heals. The lower id wins.
            if !round.equal && self.with < self.own && lately {
                return None;
            }
        }
        reply.messages.truncate(STEPS);
        Some(reply.messages)
    }

    /// Records the local reply to one of the peer's messages.
    pub fn took(&mut self, reply: Reply) {
        let round = &mut self.round;
        round.queue.extend(reply.messages);
        round.repaired += reply.repaired;
        round.cut |= reply.cut;
        round.left_out |= reply.cut;
    }

    /// Ends a round and returns whether another should follow.
    pub fn end(&mut self, state: &mut ThreatState, links: &mut Links, now: Duration) -> bool {
        let round = &self.round;
        if round.queue.is_empty() && !round.left_out {
            state.told(self.with, round.mark, round.theirs);
        }
        links.compared(self.with, round.equal, now);
        // Another round is pointless if this one repaired nothing.
        let more = round.repaired > 0 && (round.cut || !self.looked) && self.rounds < ROUNDS;
        // Run one more round after the last repair to verify equality.
        self.looked = !round.cut;
        more
    }
}
