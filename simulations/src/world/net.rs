//! The virtual network: message latency, loss and ordering.

use super::{Event, World};
use crate::plan::{MILLI, Micros, unit};
use crate::schedule::Trouble;
use std::collections::BTreeMap;

/// An ordered channel on a link. Messages in one lane arrive in order, as on one connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    Raft,
    Control,
    Gossip,
    Data,
}

const LANES: usize = 4;

/// Random stream IDs.
const JITTER: u64 = 1;
const LOSS: u64 = 2;
const AGAIN: u64 = 3;

/// The state of all links.
#[derive(Debug)]
pub struct Net {
    nodes: usize,
    trouble: Vec<Trouble>,
    /// Number of messages sent, by link.
    sent: Vec<u64>,
    /// Arrival time of the last message, by link and lane.
    last: Vec<[Micros; LANES]>,
    /// Messages held by clogged links.
    pub held: Vec<(usize, usize, Event)>,
}

impl Net {
    pub fn new(nodes: usize) -> Self {
        Self {
            nodes,
            trouble: vec![Trouble::default(); nodes * nodes],
            sent: vec![0; nodes * nodes],
            last: vec![[0; LANES]; nodes * nodes],
            held: Vec::new(),
        }
    }

    pub fn trouble(&self, from: usize, to: usize) -> &Trouble {
        &self.trouble[from * self.nodes + to]
    }

    /// Replaces the active link faults, keyed by `(from, to)`.
    pub fn set(&mut self, troubles: &BTreeMap<(usize, usize), Trouble>) {
        self.trouble.fill(Trouble::default());
        for ((from, to), trouble) in troubles {
            self.trouble[from * self.nodes + to] = *trouble;
        }
    }
}

impl World<'_> {
    /// Sends a message at `at`, provided that the sender is still alive then.
    pub(super) fn send(
        &mut self,
        (from, to): (usize, usize),
        lane: Lane,
        at: Micros,
        body: super::Body,
    ) {
        let link = from * self.net.nodes + to;
        let plan = self.plan;
        let base = &plan.links[plan.nodes[from].region][plan.nodes[to].region];
        let number = self.net.sent[link];
        self.net.sent[link] += 1;
        let trouble = self.net.trouble[link];
        if trouble.cut {
            return;
        }
        let loss = base.loss.max(trouble.loss);
        if loss > 0.0 && unit(plan.draw(LOSS, link as u64, number)) < loss {
            return;
        }
        let drawn = plan.draw(JITTER, link as u64, number);
        let delay = base.delay + drawn % (base.jitter + 1) + trouble.extra;
        let slot = &mut self.net.last[link][lane as usize];
        let arrives = (at + delay).max(*slot + 1);
        *slot = arrives;
        let life = self.nodes[from].life;
        let twice =
            trouble.twice > 0.0 && unit(plan.draw(AGAIN, link as u64, number)) < trouble.twice;
        let event = Event::Deliver { to, from, life, left: at, body };
        if trouble.clogged {
            self.net.held.push((from, to, event));
            return;
        }
        if twice {
            self.push(arrives + MILLI + drawn % (50 * MILLI), event.clone());
        }
        self.push(arrives, event);
    }

    /// Releases the messages held by links that are no longer clogged.
    pub(super) fn unclog(&mut self) {
        let held = std::mem::take(&mut self.net.held);
        for (from, to, event) in held {
            if self.net.trouble(from, to).clogged {
                self.net.held.push((from, to, event));
            } else {
                let at = self.now + self.plan.links[0][0].delay;
                self.push(at, event);
            }
        }
    }
}
