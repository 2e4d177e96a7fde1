//! Election scheduling: voters that lose contact with the leader take turns as candidates.
//!
//! With random timeouts and slow links, two voters often become candidates at once. If the leader
//! failed while writing, one of them often lacks its last entry. That candidate cannot win, and may
//! block the other with its vote until a further timeout has passed.
//!
//! Here, voters take turns by id within the same bounds. openraft orders votes by term and then by
//! id, so the later candidate of a term has the greater vote, and an earlier candidate with a
//! shorter log cannot block it. Standard Raft needs random timeouts because its votes within a term
//! are unordered (Ongaro and Ousterhout, "In search of an understandable consensus algorithm",
//! 2014, section 5.2).
//!
//! In openraft, a node's *vote* is the term and the candidate that it supports. The vote is
//! *committed* once that candidate has won.

use super::participation::{Participation, SharedParticipation};
use super::profile::TimingProfile;
use super::types::{NodeId, Raft, Types};
use openraft::{Instant as _, RaftState, ServerState};
use std::time::Duration;
use tokio::time::{Instant, sleep_until};

/// Maximum number of times that the timeout doubles after failed elections. A new election cancels
/// the current one, and on a slow disk persisting a vote can take longer than the minimum timeout.
const MAX_DOUBLINGS: u32 = 2;

/// A voter's position in the order of candidacies.
#[derive(Clone, Copy, Debug)]
struct Turn {
    /// The number of candidates that go first.
    rank: u32,
    voters: u32,
}

/// The inputs that determine when a voter starts an election.
#[derive(Clone, Copy, Debug)]
struct ElectionState {
    is_leader: bool,
    /// `None` for a learner.
    turn: Option<Turn>,
    /// Whether the current vote is committed to a leader.
    had_leader: bool,
    /// The time of the last leader contact or vote, or `None` if there was none since startup.
    last_contact: Option<Instant>,
}

impl ElectionState {
    fn from_raft(state: &RaftState<Types>, id: NodeId) -> Self {
        let membership = state.membership_state.effective();
        let vote = state.vote_ref();
        let had_leader = vote.is_committed();

        // The unresponsive leader does not get a turn.
        let lost_leader = Some(vote.leader_id.node_id).filter(|leader| had_leader && *leader != id);
        let candidates = || membership.voter_ids().filter(|voter| Some(*voter) != lost_leader);
        let is_voter = candidates().any(|voter| voter == id);
        // The counts are small enough for `u32`.
        let turn = is_voter.then(|| Turn {
            rank: candidates().filter(|voter| *voter < id).count() as u32,
            voters: membership.voter_ids().count() as u32,
        });

        let is_leader = state.server_state == ServerState::Leader;
        let last_contact = state.vote_last_modified().map(|at| Instant::now() - at.elapsed());
        Self { is_leader, turn, had_leader, last_contact }
    }

    /// Returns when the next election is due, after `tries` failed ones since leader contact.
    fn due_at(&self, started: Instant, profile: &TimingProfile, tries: u32) -> Option<Instant> {
        let Turn { rank, voters } = self.turn.filter(|_| !self.is_leader)?;
        if voters == 1 && tries == 0 {
            // A sole voter need not wait.
            return Some(started);
        }

        // The other voters refuse to vote until the leader's lease has run out. After that, the
        // candidates are spaced evenly over the range of election timeouts.
        let since = self.last_contact.unwrap_or(started);
        let had_leader = self.had_leader && self.last_contact.is_some();
        let lease = if had_leader { profile.election_max } else { Duration::ZERO };
        let spacing = (profile.election_max - profile.election_min) / voters;
        let backoff = 1 << tries.saturating_sub(1).min(MAX_DOUBLINGS);
        Some(since + lease + (profile.election_min + spacing * rank) * backoff)
    }
}

/// Starts elections when they are due, until Raft stops.
pub(super) async fn run(
    raft: Raft,
    id: NodeId,
    profile: TimingProfile,
    participation: SharedParticipation,
) {
    let started = Instant::now();
    let mut tries = 0;
    while let Ok(election) =
        raft.with_raft_state(move |state| ElectionState::from_raft(state, id)).await
    {
        if election.had_leader && election.last_contact.is_some() {
            tries = 0;
        }

        let now = Instant::now();
        let next_check = match election.due_at(started, &profile, tries) {
            // A node that is recovering from a backup may not run yet.
            _ if participation.get() < Participation::Full => now + profile.heartbeat,
            // If a leader or learner changes its role now, no election is due before this.
            None => now + profile.election_min,
            Some(at) if at > now => at,
            Some(_) => {
                // `false` skips the Pre-Vote round, which earlier releases would not answer.
                if raft.trigger().elect(false).await.is_err() {
                    return;
                }
                tries += 1;
                continue;
            }
        };
        sleep_until(next_check).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn voters_take_turns_within_the_bounds() {
        let started = Instant::now();
        let last = started + Duration::from_secs(5);
        let last_contact = Some(last);
        for profile in [TimingProfile::LAN, TimingProfile::WAN_80, TimingProfile::WAN_150] {
            let at = |turn, had_leader, last_contact| {
                let election = ElectionState {
                    is_leader: false,
                    turn: Some(Turn { rank: turn, voters: 3 }),
                    had_leader,
                    last_contact,
                };
                election.due_at(started, &profile, 0).unwrap()
            };
            let (first, second) = (at(0, true, last_contact), at(1, true, last_contact));
            assert_eq!(first - last, profile.election_max + profile.election_min);
            // A vote's round trip fits between two turns, because a heartbeat is at least two round
            // trips.
            assert!(second - first >= profile.heartbeat.mul_f64(0.9), "{:?}", second - first);
            assert!(at(2, true, last_contact) - last <= profile.election_max * 2);
            // Without a leader there is no lease to wait for. Without any contact, the timeout runs
            // from startup.
            assert_eq!(at(0, false, last_contact) - last, profile.election_min);
            assert_eq!(at(0, true, None) - started, profile.election_min);
        }
        let election = ElectionState {
            is_leader: true,
            turn: Some(Turn { rank: 0, voters: 3 }),
            had_leader: true,
            last_contact,
        };
        assert_eq!(election.due_at(started, &TimingProfile::LAN, 0), None);
        assert_eq!(
            ElectionState { is_leader: false, turn: None, ..election }.due_at(
                started,
                &TimingProfile::LAN,
                0
            ),
            None
        );
        let alone = ElectionState {
            is_leader: false,
            turn: Some(Turn { rank: 0, voters: 1 }),
            had_leader: true,
            last_contact: None,
        };
        let at = |tries| alone.due_at(started, &TimingProfile::LAN, tries).unwrap() - started;
        assert_eq!(at(0), Duration::ZERO);
        // Repeated elections back off exponentially.
        let min = TimingProfile::LAN.election_min;
        assert_eq!([at(1), at(2), at(3), at(9)], [min, min * 2, min * 4, min * 4]);
    }
}
