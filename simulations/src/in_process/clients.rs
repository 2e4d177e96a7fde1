//! Simulated clients. Each performs one operation at a time over the transport, like the CLI, and
//! retries while that is safe. Its operations and their timing derive from the seed, the client
//! index and the operation number.

use super::host::ClientHost;
use super::observer::{Observer, lock_observer};
use super::responder::Responder;
use crate::committed::KEY_PREFIX;
use crate::experiment::WorkloadKind;
use crate::ingest::{ClientLog, LogSender};
use crate::journal::{JournalEvent, Operation, OperationResult};
use crate::operations::{bundle_step, request, triage_update, write, zipf_key};
use crate::plan::{MILLI, Micros, Plan, SECOND, unit};
use cluster::control::{self, ControlResponse};
use cluster::member::ControlLogReader;
use cluster::transport::Error as LinkError;
use cluster::transport::Transport;
use coordination::control_log::Client as Name;
use coordination::findings::{TriageState, TriageStatus};
use domain::FindingId;
use domain::entropy::mix64;
use domain::lock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

/// Timeouts for one attempt and for a whole operation.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const OPERATION_TIMEOUT: Micros = 15 * SECOND;
const RETRY_DELAY: Duration = Duration::from_millis(200);
/// No operation starts this close to the end of the run, so that those in flight can complete.
const QUIET_PERIOD: Micros = 3 * SECOND;

/// Random stream IDs.
const START_STREAM: u64 = 50;
const OPERATION_STREAM: u64 = 51;
const NODE_STREAM: u64 = 53;

/// State shared by all clients.
pub struct ClientContext {
    pub plan: Arc<Plan>,
    pub observer: Arc<Mutex<Observer>>,
    pub transport: Arc<Transport>,
    /// Findings that analysts may triage.
    pub findings: Vec<FindingId>,
    /// The applied control log of each running node.
    pub views: Mutex<Vec<Option<ControlLogReader>>>,
    /// Request rate, as a percentage of the configured rate.
    pub burst: AtomicU64,
}

/// Starts all clients of a plan.
pub fn start(clients: &ClientHost, context: &Arc<ClientContext>) {
    let mut number = 0;
    for (workload, planned) in context.plan.workloads.iter().enumerate() {
        for index_in_workload in 0..planned.clients {
            let client = Client {
                context: Arc::clone(context),
                client: number,
                workload,
                index_in_workload,
            };
            clients.runtime.spawn(client.run());
            number += 1;
        }
    }
}

struct Client {
    context: Arc<ClientContext>,
    /// Index among all clients.
    client: usize,
    workload: usize,
    /// Index within the workload.
    index_in_workload: u32,
}

/// The result of one attempt.
enum AttemptResult {
    Done(OperationResult),
    /// The operation had no effect and can be retried.
    Retry,
    /// The operation may have taken effect.
    Unknown,
}

impl Client {
    async fn run(self) {
        let plan = Arc::clone(&self.context.plan);
        let planned = &plan.workloads[self.workload];
        let first = SECOND + plan.draw(START_STREAM, self.client as u64, 0) % planned.every;
        let mut due = Instant::now() + Duration::from_micros(first);
        let mut log = ClientLog::default();
        for number in 0u32.. {
            sleep_until(due).await;
            if lock_observer(&self.context.observer).now() > plan.end().saturating_sub(QUIET_PERIOD)
            {
                return;
            }
            let burst = self.context.burst.load(Ordering::Relaxed).max(1);
            due += Duration::from_micros((planned.every * 100 / burst).max(MILLI));
            let only = planned.only.as_ref();
            if only.is_none_or(|only| only.contains(&(self.index_in_workload, number))) {
                match planned.kind {
                    WorkloadKind::Ingest => self.ingest(number, &mut log).await,
                    WorkloadKind::Responses => self.respond(number),
                    WorkloadKind::Control | WorkloadKind::Threats => self.operate(number).await,
                }
            }
            // Operations are sequential, so missed slots are skipped.
            due = due.max(Instant::now());
        }
    }

    /// Starts a playbook run. Runs start only in the safety phase, which leaves the liveness phase
    /// for them to finish.
    fn respond(&self, number: u32) {
        if lock_observer(&self.context.observer).now() < self.context.plan.duration {
            let run = (self.client as u64) << 32 | u64::from(number);
            tokio::spawn(Responder::new(Arc::clone(&self.context), run).drive());
        }
    }

    async fn ingest(&self, number: u32, log: &mut ClientLog) {
        let plan = &self.context.plan;
        let (client, workload) = (self.client, self.workload);
        let op = (client as u64) << 32 | u64::from(number);
        let subject = plan.nodes.len() + client;
        let operation = log.append(client, plan.workloads[workload].batch);
        lock_observer(&self.context.observer)
            .record(subject, JournalEvent::Invoked { op, operation });
        let mut nodes: Vec<String> = plan.nodes.iter().map(|node| node.name.clone()).collect();
        nodes.rotate_left(self.pick_node(0));
        let result = log.send(LogSender {
            plan,
            client,
            workload,
            transport: &self.context.transport,
            nodes,
        });
        let result = result.await;
        lock_observer(&self.context.observer)
            .record(subject, JournalEvent::Completed { op, result });
    }

    async fn operate(&self, number: u32) {
        let Some((message, operation)) = self.operation(number) else { return };
        let op = (self.client as u64) << 32 | u64::from(number);
        let subject = self.context.plan.nodes.len() + self.client;
        let once = matches!(operation, Operation::Triage { .. });
        let since = {
            let mut observer = lock_observer(&self.context.observer);
            observer.record(subject, JournalEvent::Invoked { op, operation: operation.clone() });
            observer.now()
        };
        let (mut attempt, mut unknown) = (0, false);
        let result = loop {
            match self.attempt(&message, &operation, attempt).await {
                AttemptResult::Done(result) => break result,
                AttemptResult::Retry => {}
                AttemptResult::Unknown => unknown = true,
            }
            let now = lock_observer(&self.context.observer).now();
            let late = now > since + OPERATION_TIMEOUT || now + SECOND > self.context.plan.end();
            // An analyst would check the current state before writing again, so triage is not
            // retried blindly.
            if late || (once && unknown) {
                break if unknown { OperationResult::Unknown } else { OperationResult::Failed };
            }
            attempt += 1;
            sleep(RETRY_DELAY).await;
        };
        lock_observer(&self.context.observer)
            .record(subject, JournalEvent::Completed { op, result });
    }

    fn operation(&self, number: u32) -> Option<(control::ControlRequest, Operation)> {
        let plan = &self.context.plan;
        let planned = &plan.workloads[self.workload];
        let drawn = plan.draw(OPERATION_STREAM, self.client as u64, number.into());
        let key = zipf_key(unit(mix64(drawn)), planned);
        if planned.kind == WorkloadKind::Threats {
            let findings = &self.context.findings;
            let id = *findings.get(key as usize % findings.len().max(1))?;
            let update = triage_update(drawn);
            let closes = update.status == Some(TriageStatus::Closed);
            let message = control::ControlRequest::Handle { id, update: Box::new(update) };
            return Some((message, Operation::Triage { finding: id, closes }));
        }
        let mix = planned.mix;
        let roll = unit(drawn) * (mix.read + mix.write + mix.cas);
        if roll < mix.read {
            return Some((
                control::ControlRequest::Flags { linearizable: true },
                Operation::Read { key },
            ));
        }
        let (command, operation) = if roll < mix.read + mix.write {
            let value = (self.client as u64) << 32 | u64::from(number);
            (write(key, value), Operation::Write { key, value })
        } else {
            let views = lock(&self.context.views);
            let view = views[self.pick_node(0)].clone()?;
            (view.read(|log| bundle_step(plan, log, drawn)).flatten()?, Operation::Activate)
        };
        let request = request(self.client, number, command);
        Some((control::ControlRequest::Propose(Box::new(request)), operation))
    }

    /// Picks the node for an attempt: the client's home node first, then the others.
    fn pick_node(&self, attempt: u64) -> usize {
        let nodes = self.context.plan.nodes.len() as u64;
        let home = self.context.plan.draw(NODE_STREAM, self.client as u64, 0);
        ((home + attempt * (1 + home / nodes % 3)) % nodes) as usize
    }

    async fn attempt(
        &self,
        message: &control::ControlRequest,
        operation: &Operation,
        attempt: u64,
    ) -> AttemptResult {
        let plan = &self.context.plan;
        let node = self.pick_node(attempt);
        let mut address = plan.nodes[node].name.clone();
        let transport = &self.context.transport;
        let mut response = control::call(transport, &address, message, REQUEST_TIMEOUT).await;
        if let Ok(ControlResponse::Elsewhere { leader }) = &response {
            let Some(leader) = leader.clone() else { return AttemptResult::Retry };
            address = leader;
            response = control::call(transport, &address, message, REQUEST_TIMEOUT).await;
        }
        match response {
            Ok(ControlResponse::Reply(reply)) => match reply.rejection() {
                Some(_) => AttemptResult::Done(OperationResult::Refused),
                // The reply has no log index. The checker takes it from the journal's applied
                // entries.
                None => AttemptResult::Done(OperationResult::At { index: 0, value: None }),
            },
            Ok(ControlResponse::Flags(index, flags)) => {
                let Operation::Read { key } = operation else { return AttemptResult::Retry };
                let value = flags.get(&format!("{KEY_PREFIX}{key}")).and_then(|v| v.parse().ok());
                AttemptResult::Done(OperationResult::At { index, value })
            }
            Ok(ControlResponse::Threat(record)) => {
                let Some(stamp) = record.triage().and_then(TriageState::last_stamp) else {
                    return AttemptResult::Done(OperationResult::Failed);
                };
                let id = lock_observer(&self.context.observer).ids[node];
                let is_latest = id == Some(stamp.replica.node);
                AttemptResult::Done(OperationResult::Triaged { stamp, is_latest, node })
            }
            Ok(ControlResponse::Elsewhere { .. }) => AttemptResult::Retry,
            Ok(ControlResponse::Refused(_)) => AttemptResult::Done(OperationResult::Refused),
            Ok(_) => AttemptResult::Unknown,
            // Another node may be reachable.
            Err(control::Error::Link(LinkError::NotConnected(_) | LinkError::ConnectionEnded)) => {
                AttemptResult::Retry
            }
            Err(_) => AttemptResult::Unknown,
        }
    }
}

/// The control log client that the harness uses to set up the cluster.
pub const HARNESS_CLIENT: Name = Name { opened: 0, nonce: 1 };
