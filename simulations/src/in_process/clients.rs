//! Simulated clients. Each performs one operation at a time over the transport, like the CLI, and
//! retries while that is safe. Its operations and their timing derive from the seed, the client
//! index and the operation number.

use super::host::ClientHost;
use super::observer::Observer;
use super::responder::Responder;
use crate::analyst::Analyst;
use crate::experiment::WorkloadKind;
use crate::ingest::ClientLog;
use crate::journal::{JournalEvent, Operation, OperationResult};
use crate::operations::{
    AttemptResult, OPERATION_STREAM, OPERATION_TIMEOUT, QUIET_PERIOD, REQUEST_TIMEOUT, RETRY_DELAY,
    START_STREAM, bundle_step, operation_id, pick_node, request, triage_update, write, zipf_key,
};
use crate::plan::{MILLI, Micros, Plan, SECOND, unit};
use cluster::control::{self, ControlRequest, ControlResponse};
use cluster::member::ControlLogReader;
use cluster::transport::Error as LinkError;
use cluster::transport::Transport;
use coordination::findings::{TriageState, TriageStatus};
use domain::FindingId;
use domain::entropy::mix64;
use domain::lock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

/// An arbitrary ID that selects a stream of random numbers from the run's seed.
const ANSWER_STREAM: u64 = 122;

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

pub fn start(clients: &ClientHost, context: &Arc<ClientContext>) {
    for (client, (workload, index_in_workload)) in context.plan.clients().enumerate() {
        let client = Client { context: Arc::clone(context), client, workload, index_in_workload };
        clients.process.spawn(client.run());
    }
}

struct Client {
    context: Arc<ClientContext>,
    /// Index among all clients.
    client: usize,
    workload: usize,
    index_in_workload: u32,
}

impl Client {
    fn now(&self) -> Micros {
        lock(&self.context.observer).now()
    }

    /// Records an event of this client. In the journal, clients are numbered after the nodes.
    fn record(&self, event: JournalEvent) {
        lock(&self.context.observer).record(self.context.plan.nodes.len() + self.client, event);
    }

    async fn run(self) {
        let plan = Arc::clone(&self.context.plan);
        let planned = &plan.workloads[self.workload];
        let first = SECOND + plan.draw(START_STREAM, self.client as u64, 0) % planned.every;
        let mut due = Instant::now() + Duration::from_micros(first);
        let mut log = ClientLog::default();
        let mut analyst = Analyst::new(self.client, plan.node_names());

        for number in 0u32.. {
            sleep_until(due).await;
            if self.now() > plan.end().saturating_sub(QUIET_PERIOD) {
                return;
            }

            let burst = self.context.burst.load(Ordering::Relaxed).max(1);
            due += Duration::from_micros((planned.every * 100 / burst).max(MILLI));

            // A minimized plan lists the only operations to perform.
            let only = planned.only.as_ref();
            if only.is_none_or(|only| only.contains(&(self.index_in_workload, number))) {
                match planned.kind {
                    WorkloadKind::Ingest => self.ingest(number, &mut log).await,
                    WorkloadKind::Responses => self.respond(number),
                    WorkloadKind::Incidents => {
                        let record = |event| self.record(event);
                        analyst.operate(&plan, &self.context.transport, number, record).await;
                    }
                    WorkloadKind::Control | WorkloadKind::Threats => self.operate(number).await,
                    // The others are scenarios, which have no clients.
                    _ => return,
                }
            }

            // Operations are sequential, so missed slots are skipped.
            due = due.max(Instant::now());
        }
    }

    /// Starts a playbook run. Runs start only in the safety phase, which leaves the liveness phase
    /// for them to finish.
    fn respond(&self, number: u32) {
        if self.now() < self.context.plan.duration {
            let run = operation_id(self.client, number);
            platform::task::spawn(Responder::new(Arc::clone(&self.context), run).drive());
        }
    }

    async fn ingest(&self, number: u32, log: &mut ClientLog) {
        let ClientContext { plan, transport, .. } = &*self.context;
        let op = operation_id(self.client, number);
        let operation = log.append(self.client, plan.workloads[self.workload].batch);
        self.record(JournalEvent::Invoked { op, operation });
        let result = log.send(plan, self.client, self.workload, transport, plan.node_names()).await;
        self.record(JournalEvent::Completed { op, result });
    }

    async fn operate(&self, number: u32) {
        let Some((message, operation)) = self.operation(number) else { return };
        let op = operation_id(self.client, number);
        let is_triage = matches!(operation, Operation::Triage { .. });
        self.record(JournalEvent::Invoked { op, operation: operation.clone() });

        let since = self.now();
        let mut attempt = 0;
        // Whether any attempt may have taken effect without a response.
        let mut unknown = false;
        let result = loop {
            match self.attempt(&message, &operation, attempt).await {
                AttemptResult::Done(_) if self.loses_answer(&message, number, attempt) => {
                    unknown = true;
                }
                AttemptResult::Done(result) => break result,
                AttemptResult::Retry => {}
                AttemptResult::Unknown => unknown = true,
            }

            let now = self.now();
            let late = now > since + OPERATION_TIMEOUT || now + SECOND > self.context.plan.end();
            // An analyst would check the current state before writing again, so triage is not
            // retried blindly.
            if late || (is_triage && unknown) {
                break if unknown { OperationResult::Unknown } else { OperationResult::Failed };
            }
            attempt += 1;
            sleep(RETRY_DELAY).await;
        };
        self.record(JournalEvent::Completed { op, result });
    }

    /// Returns whether the answer to a command is lost, so that the client sends it again.
    fn loses_answer(&self, message: &ControlRequest, number: u32, attempt: u64) -> bool {
        let plan = &self.context.plan;
        let drawn = plan.draw(ANSWER_STREAM, operation_id(self.client, number), attempt);
        matches!(message, ControlRequest::Propose(_)) && unit(drawn) < plan.tuning.answers_lost
    }

    /// Derives the client's `number`-th request, and its description for the journal.
    fn operation(&self, number: u32) -> Option<(ControlRequest, Operation)> {
        let plan = &self.context.plan;
        let planned = &plan.workloads[self.workload];
        let drawn = plan.draw(OPERATION_STREAM, self.client as u64, number.into());
        let key = zipf_key(unit(mix64(drawn)), planned);

        if planned.kind == WorkloadKind::Threats {
            let findings = &self.context.findings;
            let id = *findings.get(key as usize % findings.len().max(1))?;
            let update = triage_update(drawn);
            let closes = update.status == Some(TriageStatus::Closed);
            let message = ControlRequest::Triage { id, update: Box::new(update) };
            return Some((message, Operation::Triage { finding: id, closes }));
        }

        let mix = planned.mix;
        let roll = unit(drawn) * (mix.read + mix.write + mix.cas);
        if roll < mix.read {
            return Some((ControlRequest::Flags { linearizable: true }, Operation::Read { key }));
        }
        let (command, operation) = if roll < mix.read + mix.write {
            let value = operation_id(self.client, number);
            (write(key, value), Operation::Write { key, value })
        } else {
            // The `cas` share of the mix advances a bundle's rollout from the state on one node.
            let views = lock(&self.context.views);
            let view = views[pick_node(plan, self.client, 0)].clone()?;
            (view.read(|log| bundle_step(plan, log, drawn)).flatten()?, Operation::Activate)
        };

        let request = request(self.client, number, command);
        Some((ControlRequest::Propose(Box::new(request)), operation))
    }

    /// Sends a request to one node, and follows a redirect to the leader.
    async fn attempt(
        &self,
        message: &ControlRequest,
        operation: &Operation,
        attempt: u64,
    ) -> AttemptResult {
        let plan = &self.context.plan;
        let node = pick_node(plan, self.client, attempt);
        let transport = &self.context.transport;
        let address = &plan.nodes[node].name;
        let mut response = control::call(transport, address, message, REQUEST_TIMEOUT).await;
        if let Ok(ControlResponse::Elsewhere { leader: Some(leader) }) = &response {
            response = control::call(transport, leader, message, REQUEST_TIMEOUT).await;
        }

        match response {
            Ok(ControlResponse::Finding(record)) => {
                let Some(stamp) = record.triage().and_then(TriageState::last_stamp) else {
                    return AttemptResult::Done(OperationResult::Failed);
                };
                // The update has won if the latest stamp is from the node that received it.
                let id = lock(&self.context.observer).ids[node];
                let is_latest = id == Some(stamp.replica.node);
                AttemptResult::Done(OperationResult::Triaged { stamp, is_latest, node })
            }
            Ok(ControlResponse::Refused(_)) => AttemptResult::Done(OperationResult::Refused),
            Ok(response) => AttemptResult::from_response(&response, operation),
            // Another node may be reachable.
            Err(control::Error::Link(LinkError::NotConnected(_) | LinkError::ConnectionEnded)) => {
                AttemptResult::Retry
            }
            Err(_) => AttemptResult::Unknown,
        }
    }
}
