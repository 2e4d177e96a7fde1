//! The clients of both worlds. Each performs one operation at a time over the transport, like the
//! CLI, and retries while that is safe. Its operations and their timing derive from the seed, the
//! client index and the operation number.

use crate::analyst::Analyst;
use crate::committed::KEY_PREFIX;
use crate::experiment::WorkloadKind;
use crate::ingest::ClientLog;
use crate::journal::{JournalEvent, Operation, OperationResult};
use crate::operations::{
    OPERATION_STREAM, OPERATION_TIMEOUT, QUIET_PERIOD, REQUEST_TIMEOUT, RETRY_DELAY, START_STREAM,
    operation_id, pick_node, request, triage_update, write, zipf_key,
};
use crate::plan::{MILLI, Micros, Plan, PlannedWorkload, SECOND, unit};
use cluster::control::{self, ControlRequest, ControlResponse};
use cluster::transport::{Error as LinkError, Transport};
use coordination::control_log::Command;
use coordination::findings::{TriageState, TriageStatus};
use domain::FindingId;
use domain::entropy::mix64;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

/// An arbitrary ID that selects a stream of random numbers from the run's seed.
const ANSWER_STREAM: u64 = 122;

/// The services that the harness of a world provides to a client.
pub trait ClientWorld: Send + Sync {
    fn now(&self) -> Micros;

    fn record(&self, subject: usize, event: JournalEvent);

    /// Returns the factor by which a fault has raised the rate of operations.
    fn burst(&self) -> f64;

    /// Picks one of the findings that analysts may triage.
    fn finding(&self, key: usize) -> Option<FindingId>;

    /// Returns whether the node with this plan index may have this ID.
    fn has_id(&self, _node: usize, _id: u64) -> bool {
        true
    }

    /// Returns a command that advances a bundle's rollout from its state on `node`.
    fn bundle_step(&self, _node: usize, _drawn: u64) -> Option<Command> {
        None
    }

    fn start_playbook_run(self: Arc<Self>, _id: u64) {}
}

enum Attempt {
    Done(OperationResult),
    /// The operation had no effect.
    Retry,
    /// The operation may have taken effect.
    Unknown,
}

pub struct Client {
    /// Index among all clients.
    pub index: usize,
    pub workload: usize,
    pub index_in_workload: u32,
    pub plan: Arc<Plan>,
    pub world: Arc<dyn ClientWorld>,
    pub transport: Arc<Transport>,
    /// Node addresses, by plan index.
    pub addresses: Vec<String>,
}

impl Client {
    fn planned(&self) -> &PlannedWorkload {
        &self.plan.workloads[self.workload]
    }

    /// Records an event of this client. In the journal, clients are numbered after the nodes.
    fn record(&self, event: JournalEvent) {
        self.world.record(self.plan.nodes.len() + self.index, event);
    }

    /// Performs operations from about the time `start` until shortly before the end of the run.
    pub async fn run(self, start: Micros) {
        let planned = self.planned();
        let first = start + self.plan.draw(START_STREAM, self.index as u64, 0) % planned.every;
        let mut due = Instant::now() + Duration::from_micros(first);
        let mut log = ClientLog::default();
        let mut analyst = Analyst::new(self.index, self.addresses.clone());

        for number in 0u32.. {
            sleep_until(due).await;
            if self.world.now() + QUIET_PERIOD > self.plan.end() {
                return;
            }
            let interval = (planned.every as f64 / self.world.burst()) as Micros;
            due += Duration::from_micros(interval.max(MILLI));

            // A minimized plan lists the only operations to perform.
            let only = planned.only.as_ref();
            if only.is_none_or(|only| only.contains(&(self.index_in_workload, number))) {
                match planned.kind {
                    WorkloadKind::Ingest => self.ingest(number, &mut log).await,
                    WorkloadKind::Control | WorkloadKind::Threats => self.operate(number).await,
                    WorkloadKind::Incidents => {
                        let record = |event| self.record(event);
                        analyst.operate(&self.plan, &self.transport, number, record).await;
                    }
                    // Runs need the liveness phase to finish.
                    WorkloadKind::Responses if self.world.now() < self.plan.duration => {
                        Arc::clone(&self.world)
                            .start_playbook_run(operation_id(self.index, number));
                    }
                    // The other workloads have no such clients.
                    _ => return,
                }
            }

            // Operations are sequential, so missed slots are skipped.
            due = due.max(Instant::now());
        }
    }

    async fn ingest(&self, number: u32, log: &mut ClientLog) {
        let op = operation_id(self.index, number);
        let operation = log.append(self.index, self.planned().batch);
        self.record(JournalEvent::Invoked { op, operation });

        let nodes = self.addresses.clone();
        let result = log.send(&self.plan, self.index, self.workload, &self.transport, nodes).await;
        self.record(JournalEvent::Completed { op, result });
    }

    async fn operate(&self, number: u32) {
        let Some((message, operation)) = self.operation(number) else { return };
        let op = operation_id(self.index, number);
        let is_triage = matches!(operation, Operation::Triage { .. });
        self.record(JournalEvent::Invoked { op, operation: operation.clone() });

        let deadline = (self.world.now() + OPERATION_TIMEOUT).min(self.plan.end() - SECOND);
        let mut attempt = 0;
        // Whether any attempt may have taken effect without a response.
        let mut is_unknown = false;
        let result = loop {
            match self.attempt(&message, &operation, attempt).await {
                Attempt::Done(_) if self.loses_answer(&message, op, attempt) => is_unknown = true,
                Attempt::Done(result) => break result,
                Attempt::Retry => {}
                Attempt::Unknown => is_unknown = true,
            }

            // An analyst would check the current state before writing again, so triage is not
            // retried blindly.
            if self.world.now() > deadline || (is_triage && is_unknown) {
                break if is_unknown { OperationResult::Unknown } else { OperationResult::Failed };
            }
            attempt += 1;
            sleep(RETRY_DELAY).await;
        };
        self.record(JournalEvent::Completed { op, result });
    }

    /// Returns whether the answer to a command is lost, so that the client sends it again.
    fn loses_answer(&self, message: &ControlRequest, op: u64, attempt: u64) -> bool {
        let drawn = unit(self.plan.draw(ANSWER_STREAM, op, attempt));
        matches!(message, ControlRequest::Propose(_)) && drawn < self.plan.tuning.answers_lost
    }

    /// Derives the client's `number`-th request, and its description for the journal.
    fn operation(&self, number: u32) -> Option<(ControlRequest, Operation)> {
        let planned = self.planned();
        let drawn = self.plan.draw(OPERATION_STREAM, self.index as u64, number.into());
        let key = zipf_key(unit(mix64(drawn)), planned);

        if planned.kind == WorkloadKind::Threats {
            let id = self.world.finding(key as usize)?;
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

        let home = pick_node(&self.plan, self.index, 0);
        let is_cas = roll >= mix.read + mix.write;
        let value = operation_id(self.index, number);
        let (command, operation) = match is_cas.then(|| self.world.bundle_step(home, drawn)) {
            Some(Some(step)) => (step, Operation::Activate),
            _ => (write(key, value), Operation::Write { key, value }),
        };
        let request = request(self.index, number, command);
        Some((ControlRequest::Propose(Box::new(request)), operation))
    }

    /// Sends a request to one node, and follows a redirect to the leader.
    async fn attempt(
        &self,
        message: &ControlRequest,
        operation: &Operation,
        count: u64,
    ) -> Attempt {
        let node = pick_node(&self.plan, self.index, count);
        let call = async |address: &str| {
            control::call(&self.transport, address, message, REQUEST_TIMEOUT).await
        };
        let mut response = call(&self.addresses[node]).await;
        if let Ok(ControlResponse::Elsewhere { leader: Some(leader) }) = &response {
            response = call(leader).await;
        }

        match response {
            Ok(response) => self.interpret(&response, operation, node),
            Err(control::Error::Link(LinkError::NotConnected(_) | LinkError::ConnectionEnded)) => {
                Attempt::Retry
            }
            Err(_) => Attempt::Unknown,
        }
    }

    fn interpret(&self, response: &ControlResponse, operation: &Operation, node: usize) -> Attempt {
        Attempt::Done(match (response, operation) {
            (ControlResponse::Reply(reply), _) => match reply.rejection() {
                Some(_) => OperationResult::Refused,
                // The reply has no log index. The checker takes it from the applied entries.
                None => OperationResult::At { index: 0, value: None },
            },
            (ControlResponse::Flags { applied, flags }, Operation::Read { key }) => {
                let text = flags.get(&format!("{KEY_PREFIX}{key}"));
                OperationResult::At { index: *applied, value: text.and_then(|it| it.parse().ok()) }
            }
            (ControlResponse::Finding(record), _) => {
                let Some(stamp) = record.triage().and_then(TriageState::last_stamp) else {
                    return Attempt::Done(OperationResult::Failed);
                };
                // The update has won if the latest stamp is from the node that received it.
                let is_latest = self.world.has_id(node, stamp.replica.node);
                OperationResult::Triaged { stamp, is_latest, node }
            }
            // The node may not know the finding yet, or no longer.
            (ControlResponse::Refused(_), Operation::Triage { .. }) => OperationResult::Refused,
            (ControlResponse::Refused(_) | ControlResponse::Elsewhere { .. }, _) => {
                return Attempt::Retry;
            }
            _ => return Attempt::Unknown,
        })
    }
}
