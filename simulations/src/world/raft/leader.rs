//! The Raft leader: replication, commitment and leadership confirmation.

use super::{Append, Message, Raft, RaftConfig, Role, Step};
use std::rc::Rc;

/// The leader's view of its followers.
#[derive(Debug)]
pub struct LeaderState {
    pub next: Vec<u64>,
    pub matched: Vec<u64>,
    pub acked: Vec<u64>,
    /// The ID of the outstanding request to each follower.
    pub in_flight: Vec<Option<u64>>,
    pub last_request: u64,
    /// Index of the first entry of the term.
    pub first: u64,
    pub round: u64,
}

impl Raft {
    /// Starts a leadership confirmation round and returns its number.
    pub fn confirm(&mut self, step: &mut Step<'_>) -> Option<u64> {
        let Role::Leader(leader) = &mut self.role else { return None };
        leader.round += 1;
        let (me, round) = (self.me, leader.round);
        for &voter in step.config.voters.iter().filter(|v| **v != me) {
            self.send_append(voter, step);
        }
        Some(round)
    }

    /// Returns the latest round that a quorum has acknowledged, once an entry of the current term
    /// is committed.
    pub fn confirmed(&self, config: &RaftConfig) -> Option<u64> {
        let Role::Leader(leader) = &self.role else { return None };
        if self.commit < leader.first {
            return None;
        }
        Some(config.quorum_value(|v| if v == self.me { leader.round } else { leader.acked[v] }))
    }

    /// Sends a heartbeat, with any missing entries, to every other node.
    pub fn heartbeat(&mut self, step: &mut Step<'_>) {
        let me = self.me;
        for to in (0..step.config.nodes).filter(|n| *n != me) {
            self.send_append(to, step);
        }
    }

    pub(super) fn replicate(&mut self, step: &mut Step<'_>) {
        let (me, last) = (self.me, self.last().0);
        for to in (0..step.config.nodes).filter(|n| *n != me) {
            let Role::Leader(leader) = &self.role else { return };
            if leader.in_flight[to].is_none() && leader.next[to] <= last {
                self.send_append(to, step);
            }
        }
    }

    fn send_append(&mut self, to: usize, step: &mut Step<'_>) {
        let (term, commit) = (self.hard.term, self.commit);
        let Role::Leader(leader) = &self.role else { return };
        let request_id = leader.last_request + 1;
        let (next, round) = (leader.next[to], (leader.round, request_id));
        let message = match (self.term_of(next - 1), &self.snapshot) {
            (Some(before), _) => {
                let from = (next - 1 - self.base.0) as usize;
                let some = self.log.iter().skip(from).take(step.config.tuning.append_entries);
                let entries = some.cloned().collect();
                let before = (next - 1, before);
                Message::Append(Rc::new(Append { term, before, entries, commit, round }))
            }
            (None, Some(snapshot)) => Message::Install { term, snapshot: snapshot.clone(), round },
            (None, None) => return,
        };
        if let Role::Leader(leader) = &mut self.role {
            (leader.in_flight[to], leader.last_request) = (Some(request_id), request_id);
        }
        step.out.sends.push((to, message, step.now));
    }

    pub(super) fn on_appended(
        &mut self,
        from: usize,
        (matched, end): (Option<u64>, u64),
        (round, request_id): (u64, u64),
        step: &mut Step<'_>,
    ) {
        let last = self.last().0;
        let Role::Leader(leader) = &mut self.role else { return };
        leader.acked[from] = leader.acked[from].max(round);
        // A duplicated reply must not trigger a second request.
        let waited = leader.in_flight[from].take_if(|in_flight| *in_flight == request_id).is_some();
        match matched {
            Some(index) => {
                leader.matched[from] = leader.matched[from].max(index);
                leader.next[from] = leader.matched[from] + 1;
            }
            None => {
                // A node that lost its disk has fewer entries than it acknowledged before.
                leader.matched[from] = leader.matched[from].min(end);
                leader.next[from] = leader.next[from].saturating_sub(1).min(end + 1).max(1);
            }
        }
        if waited && leader.next[from] <= last {
            self.send_append(from, step);
        }
    }

    /// Commits the highest entry of the current term that is durable on a quorum.
    pub fn advance_commit(&mut self, step: &mut Step<'_>) {
        let Role::Leader(leader) = &self.role else { return };
        let own = step.disk.durable(step.now).1;
        let quorum_index =
            step.config.quorum_value(|v| if v == self.me { own } else { leader.matched[v] });
        if quorum_index > self.commit && self.term_of(quorum_index) == Some(self.hard.term) {
            self.commit = quorum_index;
        }
    }
}
