//! The events of the virtual world: messages, timers, client operations and faults.

use super::{data, raft};
use crate::plan::Micros;
use crate::schedule::Due;
use cluster::coordinator::Beat;
use regions::anti_entropy;
use regions::control_log::{self, Request};
use regions::gossip::Reply;
use regions::lease::{Answer, Renewal};
use regions::threats::Record;
use std::rc::Rc;
use threat::Timestamp;

/// A message between nodes.
#[derive(Clone, Debug)]
pub enum Body {
    Raft(raft::Message),
    Beat(Rc<Beat>),
    Renew(Rc<Vec<Renewal>>),
    Renewed(u64, Rc<Vec<(Renewal, Answer)>>),
    Released(Rc<Vec<(u32, u64)>>),
    NodeRequest(u64, NodeRequest),
    NodeResponse(u64, NodeResponse),
    Records { batch: u64, floor: Option<Timestamp>, records: Rc<Vec<Record>> },
    Stored { batch: u64, taken: bool },
    Compare { of: u64, floor: Option<Timestamp>, message: Rc<anti_entropy::Message> },
    Compared(u64, Option<Rc<Reply>>),
    Part(Rc<data::Part>),
    Parted(u64, data::Parted),
    Keep(u64, Rc<data::Copies>),
    Kept(u64),
}

/// A request from a client to a node, or from a node to the leader.
#[derive(Clone, Debug)]
pub enum NodeRequest {
    Propose(Rc<Request>),
    Read(u32),
    Append(Rc<data::Batch>),
    Handle(threat::ThreatId, Rc<regions::threats::Said>),
}

/// The response to a [`NodeRequest`].
#[derive(Clone, Debug)]
pub enum NodeResponse {
    Reply(u64, Rc<control_log::Reply>),
    Value(u64, Option<u64>),
    Judged,
    Handled(usize, regions::clock::Stamp, bool),
    Refused,
    /// The request had no effect and can be retried.
    Waits,
}

/// A node's timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// Runs failure detection, lease renewal and gossip.
    Look,
    Beat,
    /// The election or heartbeat timeout, with its generation.
    Raft(u64),
    /// A Raft write has become durable.
    Synced,
    /// The detection pipeline has work due.
    Detection,
    /// A batch of verdicts has become durable.
    Recorded(u64),
    /// Retries an append.
    Again(u64),
}

/// A scheduled simulation event.
#[derive(Clone, Debug)]
pub enum Event {
    Deliver {
        to: usize,
        from: usize,
        life: u32,
        left: Micros,
        body: Body,
    },
    Timer {
        node: usize,
        life: u32,
        timer: Timer,
    },
    /// A client starts its next operation.
    Client {
        client: usize,
        number: u32,
    },
    /// A client's attempt times out.
    Patience {
        client: usize,
        ticket: u64,
    },
    ToClient {
        client: usize,
        ticket: u64,
        told: NodeResponse,
    },
    FromClient {
        client: usize,
        node: usize,
        ticket: u64,
        ask: NodeRequest,
    },
    Fault(Due),
    Restart {
        node: usize,
        life: u32,
    },
    Effect {
        node: usize,
        workload: u32,
        epoch: u64,
    },
    Resume {
        node: usize,
    },
    /// Retries ending the drain of the fault with this index.
    EndOrder(usize),
    Heal,
}
