//! Workload clients. Each performs one operation at a time over the real transport, authenticated
//! by a certificate. As in the virtual world, its operations derive from the seed, the client index
//! and the operation number.

use super::state::SharedState;
pub use crate::committed::KEY_PREFIX;
use crate::experiment::WorkloadKind;
use crate::ingest::{ClientLog, LogSender};
use crate::journal::{self, JournalEvent, OperationResult};
use crate::operations::{triage_update, zipf_key};
use crate::plan::{MILLI, Micros, Plan, PlannedWorkload, SECOND, unit};
use cluster::control::{ControlRequest, ControlResponse, call};
use cluster::transport::Transport;
use coordination::control_log::{Client as Name, Command, CommandRequest};
use coordination::findings::{TriageState, TriageStatus};
use domain::entropy::mix64;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Timeout of one attempt.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// Timeout of a whole operation.
pub const OPERATION_TIMEOUT: Duration = Duration::from_secs(15);
const RETRY_DELAY: Duration = Duration::from_millis(200);
/// No operation starts this close to the end of the run, so that those in flight can complete.
const QUIET_PERIOD: Micros = 3 * SECOND;

/// Random stream IDs, shared with the virtual world.
const START_STREAM: u64 = 50;
const OPERATION_STREAM: u64 = 51;
const NODE_STREAM: u64 = 53;

/// A workload client.
pub struct Client {
    /// Index among all clients.
    pub number: usize,
    /// Index of the client's workload.
    pub workload: usize,
    /// Index within the workload.
    pub index_in_workload: u32,
    pub plan: Arc<Plan>,
    pub shared: Arc<SharedState>,
    pub transport: Arc<Transport>,
    /// Node addresses, by plan index.
    pub addresses: Arc<Vec<String>>,
}

/// The result of one attempt.
enum AttemptResult {
    Done(OperationResult),
    /// The operation had no effect and can be retried on another node.
    Retry,
    /// The operation may have taken effect.
    Unknown,
}

impl Client {
    fn work(&self) -> &PlannedWorkload {
        &self.plan.workloads[self.workload]
    }

    /// Performs operations until shortly before the end of the run.
    pub async fn run(self) {
        let mut log = ClientLog::default();
        let every = self.work().every;
        let mut at = SECOND / 4 + self.plan.draw(START_STREAM, self.number as u64, 0) % every;
        for number in 0u32.. {
            sleep(self.shared.recorder.until(at)).await;
            if at + QUIET_PERIOD >= self.plan.end() {
                return;
            }
            let only = self.work().only.as_ref();
            if only.is_none_or(|only| only.contains(&(self.index_in_workload, number))) {
                self.operate(number, &mut log).await;
            }
            // Operations are sequential, so missed slots are skipped.
            let every = ((every as f64 / self.shared.observed().burst) as Micros).max(MILLI);
            let late = self.shared.recorder.now().saturating_sub(at);
            at += every * (late / every).max(1);
        }
    }

    async fn operate(&self, number: u32, log: &mut ClientLog) {
        let op = (self.number as u64) << 32 | u64::from(number);
        let subject = self.plan.nodes.len() + self.number;
        let record_invocation = |operation: journal::Operation| {
            self.shared.recorder.record(subject, JournalEvent::Invoked { op, operation })
        };
        let result = match self.work().kind {
            WorkloadKind::Ingest => {
                record_invocation(log.append(self.number, self.work().batch));
                log.send(self.sender()).await
            }
            WorkloadKind::Control => {
                let (operation, payload) = self.command(number);
                record_invocation(payload.clone());
                self.control(&operation, &payload).await
            }
            WorkloadKind::Responses => return,
            WorkloadKind::Threats => {
                let drawn = self.plan.draw(OPERATION_STREAM, self.number as u64, number.into());
                let Some(id) = self.pick_finding(drawn) else { return };
                let payload = triage_update(drawn);
                record_invocation(journal::Operation::Triage {
                    finding: id,
                    closes: payload.status == Some(TriageStatus::Closed),
                });
                self.triage(ControlRequest::Handle { id, update: Box::new(payload) }).await
            }
        };
        self.shared.recorder.record(subject, JournalEvent::Completed { op, result });
    }

    fn sender(&self) -> LogSender<'_> {
        let (plan, client, workload) = (&*self.plan, self.number, self.workload);
        let mut nodes = self.addresses.to_vec();
        nodes.rotate_left(self.pick_node(0));
        LogSender { plan, client, workload, transport: &self.transport, nodes }
    }

    /// Picks the node for an attempt: the client's home node first, then the others.
    pub fn pick_node(&self, attempt: u64) -> usize {
        let nodes = self.plan.nodes.len() as u64;
        let home = self.plan.draw(NODE_STREAM, self.number as u64, 0);
        ((home + attempt * (1 + home / nodes % 3)) % nodes) as usize
    }

    /// Builds a read, or a write of a unique value. Compare-and-set operations need bundles, which
    /// these clients lack, so they become plain writes.
    fn command(&self, number: u32) -> (ControlRequest, journal::Operation) {
        let drawn = self.plan.draw(OPERATION_STREAM, self.number as u64, number.into());
        let key = zipf_key(unit(mix64(drawn)), self.work());
        let mix = self.work().mix;
        if unit(drawn) * (mix.read + mix.write + mix.cas) < mix.read {
            return (
                ControlRequest::Flags { linearizable: true },
                journal::Operation::Read { key },
            );
        }
        let value = (self.number as u64) << 32 | u64::from(number);
        let name = format!("{KEY_PREFIX}{key}").into();
        let command = Command::SetFlag { name, value: Some(value.to_string().into()) };
        let client = Name { opened: 0, nonce: 1_000 + self.number as u64 };
        let request = CommandRequest { client, sequence: number.into(), command };
        (ControlRequest::Propose(Box::new(request)), journal::Operation::Write { key, value })
    }

    /// Sends a request to one node after another until it completes. Retries are idempotent.
    async fn control(
        &self,
        request: &ControlRequest,
        operation: &journal::Operation,
    ) -> OperationResult {
        let since = self.shared.recorder.now();
        let mut unknown = false;
        for attempt in 0.. {
            match self.attempt(&self.addresses[self.pick_node(attempt)], request, operation).await {
                AttemptResult::Done(result) => return result,
                AttemptResult::Retry => {}
                AttemptResult::Unknown => unknown = true,
            }
            if self.shared.recorder.now() > since + OPERATION_TIMEOUT.as_micros() as Micros {
                break;
            }
            sleep(RETRY_DELAY).await;
        }
        if unknown { OperationResult::Unknown } else { OperationResult::Failed }
    }

    async fn attempt(
        &self,
        address: &str,
        request: &ControlRequest,
        operation: &journal::Operation,
    ) -> AttemptResult {
        let mut response = call(&self.transport, address, request, REQUEST_TIMEOUT).await;
        if let Ok(ControlResponse::Elsewhere { leader: Some(leader) }) = &response {
            response = call(&self.transport, leader, request, REQUEST_TIMEOUT).await;
        }
        match response {
            Ok(ControlResponse::Reply(reply)) if reply.rejection().is_some() => {
                AttemptResult::Done(OperationResult::Refused)
            }
            // The log index is recovered from the log after the run.
            Ok(ControlResponse::Reply(_)) => {
                AttemptResult::Done(OperationResult::At { index: 0, value: None })
            }
            Ok(ControlResponse::Flags(index, flags)) => {
                let journal::Operation::Read { key } = operation else {
                    return AttemptResult::Retry;
                };
                let value = flags.get(&format!("{KEY_PREFIX}{key}")).and_then(|v| v.parse().ok());
                AttemptResult::Done(OperationResult::At { index, value })
            }
            Ok(ControlResponse::Elsewhere { .. } | ControlResponse::Refused(_)) => {
                AttemptResult::Retry
            }
            _ => AttemptResult::Unknown,
        }
    }

    /// Picks a finding that the nodes have reported.
    fn pick_finding(&self, drawn: u64) -> Option<domain::FindingId> {
        let key = zipf_key(unit(mix64(drawn)), self.work()) as usize;
        let observed = self.shared.observed();
        observed.findings.get(key % observed.findings.len().max(1)).copied()
    }

    /// Writes a triage update at most once, because an analyst would check the current state before
    /// writing again.
    async fn triage(&self, request: ControlRequest) -> OperationResult {
        for attempt in 0..self.addresses.len() as u64 {
            let node = self.pick_node(attempt);
            match call(&self.transport, &self.addresses[node], &request, REQUEST_TIMEOUT).await {
                Ok(ControlResponse::Threat(record)) => {
                    let Some(stamp) = record.triage().and_then(TriageState::last_stamp) else {
                        return OperationResult::Triaged {
                            stamp: MIN_STAMP,
                            is_latest: false,
                            node,
                        };
                    };
                    return OperationResult::Triaged { stamp, is_latest: true, node };
                }
                // The node may not know the finding yet.
                Ok(ControlResponse::Refused(_)) => {}
                _ => return OperationResult::Unknown,
            }
        }
        OperationResult::Refused
    }
}

/// A stamp older than any other.
const MIN_STAMP: coordination::clock::Stamp = coordination::clock::Stamp {
    wall: domain::Timestamp::from_micros(0),
    counter: 0,
    replica: coordination::clock::Replica { node: 0, incarnation: 0 },
};
