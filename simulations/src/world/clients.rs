//! Simulated clients. Each performs one operation at a time and retries while that is safe. Its
//! operations and their timing derive from the seed, the client index and the operation number.

use super::data::Batch;
use super::{Event, NodeRequest, NodeResponse, World};
use crate::experiment::WorkloadKind;
use crate::journal::{self, Done, Truth, What};
use crate::operations::{self, request, said, skewed};
use crate::plan::{MILLI, Micros, Plan, PlannedWorkload, SECOND, unit};
use regions::threats::Status;
use std::rc::Rc;
use threat::entropy::mix64;

/// Timeouts for one attempt and for a whole operation.
const PATIENCE: Micros = 5 * SECOND;
const GIVES_UP: Micros = 15 * SECOND;
const PAUSE: Micros = 200 * MILLI;
/// No operation starts this close to the end of the run, so that those in flight can complete.
const QUIET: Micros = 3 * SECOND;
/// One-way latency between a client and a node.
const WAY: Micros = 120;

/// Random stream IDs.
const START: u64 = 50;
const WHAT: u64 = 51;
const EVENTS: u64 = 52;
const WHERE: u64 = 53;
const HOSTS: u64 = 54;
const LOST: u64 = 55;

/// A client's operation in progress.
struct Doing {
    op: u64,
    ask: NodeRequest,
    said: journal::Operation,
    since: Micros,
    attempt: u64,
    ticket: u64,
    /// Whether an attempt timed out, so that the operation may have taken effect.
    unknown: bool,
}

/// A simulated client.
pub struct Client {
    workload: usize,
    /// Index within the workload.
    number: u32,
    doing: Option<Doing>,
    /// The offset after the last event that was scored or shed.
    offset: u64,
}

/// Creates all clients of a plan.
pub fn all(plan: &Plan) -> Vec<Client> {
    let of = |(workload, planned): (usize, &PlannedWorkload)| {
        (0..planned.clients).map(move |number| Client { workload, number, doing: None, offset: 0 })
    };
    plan.workloads.iter().enumerate().flat_map(of).collect()
}

impl World<'_> {
    pub(super) fn start_clients(&mut self) {
        for client in 0..self.clients.len() {
            let every = self.plan.workloads[self.clients[client].workload].every;
            // Give the nodes a second to acquire leases.
            let at = SECOND + self.plan.draw(START, client as u64, 0) % every;
            self.push(at, Event::Client { client, number: 0 });
        }
    }

    /// Starts a client's next operation.
    pub(super) fn client_begins(&mut self, client: usize, number: u32) {
        let planned = &self.plan.workloads[self.clients[client].workload];
        let every = (planned.every as f64 / self.faults.burst) as Micros;
        if self.now + every.max(1) < self.plan.end().saturating_sub(QUIET) {
            self.push(self.now + every.max(1), Event::Client { client, number: number + 1 });
        }
        let Client { number: of, doing, .. } = &self.clients[client];
        let of = *of;
        // Operations are sequential, so this slot is skipped while one is in progress.
        if doing.is_some()
            || planned.only.as_ref().is_some_and(|only| !only.contains(&(of, number)))
        {
            return;
        }
        let Some((ask, said)) = self.operation(client, number) else { return };
        let op = (client as u64) << 32 | u64::from(number);
        let (since, ticket) = (self.now, self.ticket());
        let what = What::Asked { op, ask: said.clone() };
        self.note(self.nodes.len() + client, what);
        let (attempt, unknown) = (0, false);
        let doing = Doing { op, ask, said, since, attempt, ticket, unknown };
        self.clients[client].doing = Some(doing);
        self.attempt(client, 0);
    }

    fn operation(
        &mut self,
        client: usize,
        number: u32,
    ) -> Option<(NodeRequest, journal::Operation)> {
        let planned = &self.plan.workloads[self.clients[client].workload];
        let drawn = self.plan.draw(WHAT, client as u64, number.into());
        let key = skewed(unit(mix64(drawn)), planned);
        match planned.kind {
            WorkloadKind::Ingest => {
                let batch = self.batch(client);
                let (source, start, end) = (batch.source, batch.start, batch.end());
                let said = journal::Operation::Judge { source, start, end };
                Some((NodeRequest::Append(Rc::new(batch)), said))
            }
            WorkloadKind::Control => {
                let mix = planned.mix;
                let part = unit(drawn) * (mix.read + mix.write + mix.cas);
                if part < mix.read {
                    return Some((NodeRequest::Read(key), journal::Operation::Read { key }));
                }
                if part < mix.read + mix.write {
                    let value = (client as u64) << 32 | u64::from(number);
                    let command = operations::write(key, value);
                    let ask = NodeRequest::Propose(Rc::new(request(client, number, command)));
                    return Some((ask, journal::Operation::Write { key, value }));
                }
                let near = self.nodes[self.choose(client, 0)].run.as_ref()?;
                let command = operations::bundle_step(self.plan, &near.log, drawn)?;
                let ask = NodeRequest::Propose(Rc::new(request(client, number, command)));
                Some((ask, journal::Operation::Activate))
            }
            WorkloadKind::Responses => None,
            WorkloadKind::Threats => {
                let id = *self.known.get(key as usize % self.known.len().max(1))?;
                let said = said(drawn);
                let closes = said.status == Some(Status::Closed);
                let ask = NodeRequest::Handle(id, Rc::new(said));
                Some((ask, journal::Operation::Handle { threat: id, closes }))
            }
        }
    }

    /// Generates the next batch of a client's source. Each event depends only on its offset, so
    /// resent events are identical.
    fn batch(&self, client: usize) -> Batch {
        let planned = &self.plan.workloads[self.clients[client].workload];
        let mix = planned.mix;
        let total = mix.benign + mix.known_bad + mix.unusual;
        let start = self.clients[client].offset;
        let event = |offset: u64| {
            let drawn = self.plan.draw(EVENTS, client as u64, offset);
            let truth = match unit(drawn) * total {
                part if part < mix.benign => Truth::Benign,
                part if part < mix.benign + mix.known_bad => Truth::KnownBad,
                _ => Truth::Unusual,
            };
            // The events of one batch concern only a few hosts.
            let few = self.plan.draw(HOSTS, client as u64, offset / u64::from(planned.batch));
            (skewed(unit(few), planned) & !1 | (drawn >> 20) as u32 & 1, truth)
        };
        let events = (start..start + u64::from(planned.batch)).map(event).collect();
        Batch { source: client as u32, start, events, hasty: client % 4 == 3 }
    }

    /// Picks the node for an attempt: the client's home node first, then the others.
    fn choose(&self, client: usize, attempt: u64) -> usize {
        let nodes = self.nodes.len() as u64;
        let home = self.plan.draw(WHERE, client as u64, 0);
        ((home + attempt * (1 + home / nodes % 3)) % nodes) as usize
    }

    /// Sends the current operation to a node after `delay`.
    fn attempt(&mut self, client: usize, pause: Micros) {
        let Some(doing) = &self.clients[client].doing else { return };
        let (attempt, ticket, ask) = (doing.attempt, doing.ticket, doing.ask.clone());
        let node = self.choose(client, attempt);
        let at = self.now + pause;
        self.push(at + WAY, Event::FromClient { client, node, ticket, ask });
        self.push(at + PATIENCE, Event::Patience { client, ticket });
    }

    pub(super) fn asked_by_client(
        &mut self,
        client: usize,
        node: usize,
        ticket: u64,
        ask: NodeRequest,
    ) {
        if self.nodes[node].down {
            let event = Event::ToClient { client, ticket, told: NodeResponse::Waits };
            return self.push(self.now + WAY, event);
        }
        let asker = super::consensus::Asker::Client(client, ticket);
        self.with(node, |world, run| world.asked(run, asker, ask));
    }

    pub(super) fn tell_client(&mut self, client: usize, ticket: u64, told: NodeResponse) {
        self.push(self.now + WAY, Event::ToClient { client, ticket, told });
    }

    /// Sends a response at `at`, when the write is durable, provided that the node is still alive
    /// then.
    pub(super) fn tell_client_at(
        &mut self,
        node: usize,
        client: usize,
        ticket: u64,
        at: Micros,
        told: NodeResponse,
    ) {
        self.faults.promises.push((node, self.nodes[node].life, at, client, ticket));
        self.push(at + WAY, Event::ToClient { client, ticket, told });
    }

    pub(super) fn client_waited(&mut self, client: usize, ticket: u64) {
        let Some(doing) = &mut self.clients[client].doing else { return };
        if doing.ticket == ticket {
            doing.unknown = true;
            self.again(client);
        }
    }

    fn again(&mut self, client: usize) {
        let ticket = self.ticket();
        let now = self.now;
        let Some(doing) = &mut self.clients[client].doing else { return };
        // An analyst would check the current state before writing again, so triage is not retried
        // blindly.
        let once = matches!(doing.said, journal::Operation::Handle { .. });
        if now > doing.since + GIVES_UP || (once && doing.unknown) || now + SECOND > self.plan.end()
        {
            let done = if doing.unknown { Done::Unknown } else { Done::Failed };
            return self.done(client, done);
        }
        doing.attempt += 1;
        doing.ticket = ticket;
        self.attempt(client, PAUSE);
    }

    pub(super) fn client_told(&mut self, client: usize, ticket: u64, told: NodeResponse) {
        if self.broke_promise(client, ticket) {
            return;
        }
        let Some(doing) = &self.clients[client].doing else { return };
        let lost = || unit(self.plan.draw(LOST, client as u64, ticket));
        let losing = self.plan.tuning.answers_lost;
        if doing.ticket != ticket || (losing > 0.0 && lost() < losing) {
            return;
        }
        let done = match told {
            NodeResponse::Reply(index, reply) => match reply.refusal() {
                Some(_) => Done::Refused,
                None => Done::At { index, value: None },
            },
            NodeResponse::Value(index, value) => Done::At { index, value },
            NodeResponse::Judged => Done::Judged,
            NodeResponse::Handled(node, stamp, stands) => Done::Handled { stamp, stands, node },
            NodeResponse::Refused => Done::Refused,
            NodeResponse::Waits => return self.again(client),
        };
        self.done(client, done);
    }

    /// Returns whether the node terminated before this deferred response was due to be sent.
    fn broke_promise(&mut self, client: usize, ticket: u64) -> bool {
        let promises = &mut self.faults.promises;
        let found = promises.iter().position(|p| (p.3, p.4) == (client, ticket));
        let Some(found) = found else { return false };
        let (node, life, at, ..) = promises.swap_remove(found);
        self.nodes[node].life != life && self.nodes[node].ended <= at
    }

    fn done(&mut self, client: usize, done: Done) {
        let Some(doing) = self.clients[client].doing.take() else { return };
        if let (journal::Operation::Judge { end, .. }, Done::Judged | Done::Refused) =
            (&doing.said, &done)
        {
            // Shed events are not resent.
            self.clients[client].offset = *end;
        }
        let who = self.nodes.len() + client;
        self.note(who, What::Answered { op: doing.op, done });
    }
}
