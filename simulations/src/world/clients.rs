//! Simulated clients. Each performs one operation at a time and retries while that is safe. Its
//! operations and their timing derive from the seed, the client index and the operation number.
//!
//! A *workload* here is a group of simulated clients of one kind. A *ticket* is a unique number
//! that pairs a response with its request. A node's *incarnation* tells its successive processes
//! apart.

use super::data::{Batch, BatchEvent};
use super::faults::DeferredResponse;
use super::{Event, NodeRequest, NodeResponse, VirtualWorld};
use crate::experiment::WorkloadKind;
use crate::journal::{JournalEvent, Operation, OperationResult};
use crate::operations::{
    self, EVENT_STREAM, OPERATION_STREAM, OPERATION_TIMEOUT, QUIET_PERIOD, START_STREAM,
    describe_event, operation_id, pick_node, request, triage_update, zipf_key,
};
use crate::plan::{Micros, Plan, SECOND, unit};
use coordination::findings::TriageStatus;
use domain::entropy::mix64;
use std::rc::Rc;

const REQUEST_TIMEOUT: Micros = operations::REQUEST_TIMEOUT.as_micros() as Micros;
const RETRY_DELAY: Micros = operations::RETRY_DELAY.as_micros() as Micros;
/// One-way latency between a client and a node.
const CLIENT_LATENCY: Micros = 120;

/// An arbitrary ID that selects a stream of random numbers from the run's seed.
const LOSS_STREAM: u64 = 55;

/// A client's operation in progress.
struct PendingOperation {
    op: u64,
    request: NodeRequest,
    operation: Operation,
    since: Micros,
    attempt: u64,
    /// Identifies the current attempt. Responses and timeouts of earlier ones are ignored.
    ticket: u64,
    /// Whether an attempt timed out, so that the operation may have taken effect.
    unknown: bool,
}

/// A simulated client.
pub struct VirtualClient {
    workload: usize,
    /// Index within the workload.
    number: u32,
    pending: Option<PendingOperation>,
    /// The offset after the last event that was scored or shed.
    offset: u64,
}

pub fn all(plan: &Plan) -> Vec<VirtualClient> {
    let client = |(workload, number)| VirtualClient { workload, number, pending: None, offset: 0 };
    plan.clients().map(client).collect()
}

impl VirtualWorld<'_> {
    pub(super) fn start_clients(&mut self) {
        for client in 0..self.clients.len() {
            let every = self.plan.workloads[self.clients[client].workload].every;
            // Give the nodes a second to acquire leases.
            let at = SECOND + self.plan.draw(START_STREAM, client as u64, 0) % every;
            self.push(at, Event::StartOperation { client, number: 0 });
        }
    }

    pub(super) fn start_operation(&mut self, client: usize, number: u32) {
        let planned = &self.plan.workloads[self.clients[client].workload];
        let every = (planned.every as f64 / self.faults.burst) as Micros;
        let next = self.now + every.max(1);
        if next < self.plan.end().saturating_sub(QUIET_PERIOD) {
            self.push(next, Event::StartOperation { client, number: number + 1 });
        }

        let VirtualClient { number: index, pending, .. } = &self.clients[client];
        let is_selected = planned.only.as_ref().is_none_or(|only| only.contains(&(*index, number)));
        // Operations are sequential, so this slot is skipped while one is in progress.
        if pending.is_some() || !is_selected {
            return;
        }

        let Some((message, operation)) = self.operation(client, number) else { return };
        let op = operation_id(client, number);
        let ticket = self.next_ticket();
        let event = JournalEvent::Invoked { op, operation: operation.clone() };
        self.record(self.nodes.len() + client, event);

        self.clients[client].pending = Some(PendingOperation {
            op,
            request: message,
            operation,
            since: self.now,
            attempt: 0,
            ticket,
            unknown: false,
        });
        self.attempt(client, 0);
    }

    /// Returns a client's next request with its description for the journal. Returns `None` if
    /// there is nothing to act on, or if the virtual world does not model the workload.
    fn operation(&mut self, client: usize, number: u32) -> Option<(NodeRequest, Operation)> {
        let planned = &self.plan.workloads[self.clients[client].workload];
        let drawn = self.plan.draw(OPERATION_STREAM, client as u64, number.into());
        let key = zipf_key(unit(mix64(drawn)), planned);

        match planned.kind {
            WorkloadKind::Ingest => {
                let batch = self.batch(client);
                let operation = Operation::Ingest {
                    source: batch.source,
                    start: batch.start,
                    end: batch.end(),
                };
                Some((NodeRequest::Append(Rc::new(batch)), operation))
            }
            WorkloadKind::Control => {
                let mix = planned.mix;
                let roll = unit(drawn) * (mix.read + mix.write + mix.cas);
                if roll < mix.read {
                    return Some((NodeRequest::Read(key), Operation::Read { key }));
                }
                if roll < mix.read + mix.write {
                    let value = operation_id(client, number);
                    let command = operations::write(key, value);
                    let message = NodeRequest::Propose(Rc::new(request(client, number, command)));
                    return Some((message, Operation::Write { key, value }));
                }

                let near = self.nodes[pick_node(self.plan, client, 0)].run.as_ref()?;
                let command = operations::bundle_step(self.plan, &near.log, drawn)?;
                let message = NodeRequest::Propose(Rc::new(request(client, number, command)));
                Some((message, Operation::Activate))
            }
            WorkloadKind::Responses
            | WorkloadKind::Incidents
            | WorkloadKind::Searches
            | WorkloadKind::Attacks
            | WorkloadKind::Tenants
            | WorkloadKind::Erasures
            | WorkloadKind::Rotations
            | WorkloadKind::Sites
            | WorkloadKind::Edge
            | WorkloadKind::Noise
            | WorkloadKind::Containment
            | WorkloadKind::Availability => None,
            WorkloadKind::Threats => {
                let id = *self.findings.get(key as usize % self.findings.len().max(1))?;
                let update = triage_update(drawn);
                let closes = update.status == Some(TriageStatus::Closed);
                let message = NodeRequest::Triage(id, Rc::new(update));
                Some((message, Operation::Triage { finding: id, closes }))
            }
        }
    }

    /// Generates the next batch of a client's source. Each event depends only on its offset, so
    /// resent events are identical.
    fn batch(&self, client: usize) -> Batch {
        let planned = &self.plan.workloads[self.clients[client].workload];
        let start = self.clients[client].offset;
        let event = |offset: u64| {
            let (host, truth) = describe_event(self.plan, client, planned, offset);
            // Spread each batch over two neighbouring hosts.
            let drawn = self.plan.draw(EVENT_STREAM, client as u64, offset);
            BatchEvent { host: (host & !1) | ((drawn >> 20) as u32 & 1), truth }
        };

        let events = (start..start + u64::from(planned.batch)).map(event).collect();
        // Every fourth source cannot be slowed down, so its events are shed under overload.
        Batch { source: client as u32, start, events, cannot_wait: client % 4 == 3 }
    }

    /// Sends the current operation to a node after `delay`.
    fn attempt(&mut self, client: usize, delay: Micros) {
        let Some(pending) = &self.clients[client].pending else { return };
        let ticket = pending.ticket;
        let request = pending.request.clone();
        let node = pick_node(self.plan, client, pending.attempt);

        let at = self.now + delay;
        self.push(at + CLIENT_LATENCY, Event::FromClient { client, node, ticket, request });
        self.push(at + REQUEST_TIMEOUT, Event::ClientTimeout { client, ticket });
    }

    pub(super) fn on_client_request(
        &mut self,
        client: usize,
        node: usize,
        ticket: u64,
        message: NodeRequest,
    ) {
        if self.nodes[node].down {
            return self.reply_to_client(client, ticket, NodeResponse::Retry);
        }
        let requester = super::consensus::Requester::Client { client, ticket };
        self.with_node(node, |world, run| world.handle_request(run, requester, message));
    }

    pub(super) fn reply_to_client(&mut self, client: usize, ticket: u64, response: NodeResponse) {
        self.push(self.now + CLIENT_LATENCY, Event::ToClient { client, ticket, response });
    }

    /// Sends a response at `at`, when the write is durable, provided that the node is still alive
    /// then.
    pub(super) fn reply_to_client_at(
        &mut self,
        node: usize,
        client: usize,
        ticket: u64,
        at: Micros,
        response: NodeResponse,
    ) {
        let incarnation = self.nodes[node].incarnation;
        self.faults.deferred_responses.insert(ticket, DeferredResponse { node, incarnation, at });
        self.push(at + CLIENT_LATENCY, Event::ToClient { client, ticket, response });
    }

    pub(super) fn on_client_timeout(&mut self, client: usize, ticket: u64) {
        let Some(pending) = &mut self.clients[client].pending else { return };
        if pending.ticket == ticket {
            pending.unknown = true;
            self.retry(client);
        }
    }

    fn retry(&mut self, client: usize) {
        let ticket = self.next_ticket();
        let now = self.now;
        let Some(pending) = &mut self.clients[client].pending else { return };

        // An analyst would check the current state before writing again, so triage is not retried
        // blindly.
        let is_triage = matches!(pending.operation, Operation::Triage { .. });
        if now > pending.since + OPERATION_TIMEOUT
            || (is_triage && pending.unknown)
            || now + SECOND > self.plan.end()
        {
            let result =
                if pending.unknown { OperationResult::Unknown } else { OperationResult::Failed };
            return self.complete(client, result);
        }

        pending.attempt += 1;
        pending.ticket = ticket;
        self.attempt(client, RETRY_DELAY);
    }

    pub(super) fn on_client_response(
        &mut self,
        client: usize,
        ticket: u64,
        response: NodeResponse,
    ) {
        if self.is_response_lost(ticket) {
            return;
        }
        let Some(pending) = &self.clients[client].pending else { return };
        let lost = || unit(self.plan.draw(LOSS_STREAM, client as u64, ticket));
        let loss_rate = self.plan.tuning.answers_lost;
        if pending.ticket != ticket || (loss_rate > 0.0 && lost() < loss_rate) {
            return;
        }

        let result = match response {
            NodeResponse::Reply { index, reply } => match reply.rejection() {
                Some(_) => OperationResult::Refused,
                None => OperationResult::At { index, value: None },
            },
            NodeResponse::Value { index, value } => OperationResult::At { index, value },
            NodeResponse::Ingested => OperationResult::Ingested,
            NodeResponse::Triaged { node, stamp, is_latest } => {
                OperationResult::Triaged { stamp, is_latest, node }
            }
            NodeResponse::Refused => OperationResult::Refused,
            NodeResponse::Retry => return self.retry(client),
        };
        self.complete(client, result);
    }

    /// Returns whether the node terminated before this deferred response was due to be sent.
    fn is_response_lost(&mut self, ticket: u64) -> bool {
        let Some(deferred) = self.faults.deferred_responses.remove(&ticket) else { return false };
        let node = &self.nodes[deferred.node];
        node.incarnation != deferred.incarnation && node.ended <= deferred.at
    }

    fn complete(&mut self, client: usize, result: OperationResult) {
        let Some(pending) = self.clients[client].pending.take() else { return };
        if let Operation::Ingest { end, .. } = &pending.operation
            && matches!(result, OperationResult::Ingested | OperationResult::Refused)
        {
            // Shed events are not resent.
            self.clients[client].offset = *end;
        }

        let subject = self.nodes.len() + client;
        self.record(subject, JournalEvent::Completed { op: pending.op, result });
    }
}
