//! Workload clients. Each performs one operation at a time over the real transport, authenticated
//! by a certificate. Its operations derive from the seed, the client index and the operation
//! number.

use super::state::SharedState;
use crate::analyst::Analyst;
use crate::experiment::WorkloadKind;
use crate::ingest::ClientLog;
use crate::journal::{JournalEvent, Operation, OperationResult};
use crate::operations::{
    AttemptResult, OPERATION_STREAM, OPERATION_TIMEOUT, QUIET_PERIOD, REQUEST_TIMEOUT, RETRY_DELAY,
    START_STREAM, operation_id, pick_node, request, triage_update, write, zipf_key,
};
use crate::plan::{MILLI, Micros, Plan, PlannedWorkload, SECOND, unit};
use cluster::control::{ControlRequest, ControlResponse, call};
use cluster::transport::Transport;
use coordination::findings::{TriageState, TriageStatus};
use domain::entropy::mix64;
use std::sync::Arc;
use tokio::time::sleep;

/// A workload client.
pub struct Client {
    /// Index among all clients.
    pub number: usize,
    pub workload: usize,
    pub index_in_workload: u32,
    pub plan: Arc<Plan>,
    pub shared: Arc<SharedState>,
    pub transport: Arc<Transport>,
    /// Node addresses, by plan index.
    pub addresses: Arc<Vec<String>>,
}

impl Client {
    fn work(&self) -> &PlannedWorkload {
        &self.plan.workloads[self.workload]
    }

    /// Performs operations until shortly before the end of the run.
    pub async fn run(self) {
        let mut log = ClientLog::default();
        let mut analyst = Analyst::new(self.number, self.addresses.to_vec());
        let every = self.work().every;
        let mut at = SECOND / 4 + self.plan.draw(START_STREAM, self.number as u64, 0) % every;

        for number in 0u32.. {
            sleep(self.shared.recorder.until(at)).await;
            if at + QUIET_PERIOD >= self.plan.end() {
                return;
            }

            // A minimized plan lists the only operations to perform.
            let only = self.work().only.as_ref();
            if only.is_none_or(|only| only.contains(&(self.index_in_workload, number))) {
                self.operate(number, &mut log, &mut analyst).await;
            }

            // Operations are sequential, so missed slots are skipped.
            let every = ((every as f64 / self.shared.observed().burst) as Micros).max(MILLI);
            let late = self.shared.recorder.now().saturating_sub(at);
            at += every * (late / every).max(1);
        }
    }

    async fn operate(&self, number: u32, log: &mut ClientLog, analyst: &mut Analyst) {
        let op = operation_id(self.number, number);
        // In the journal, clients are numbered after the nodes.
        let subject = self.plan.nodes.len() + self.number;
        let record_invocation = |operation: Operation| {
            self.shared.recorder.record(subject, JournalEvent::Invoked { op, operation })
        };

        let result = match self.work().kind {
            WorkloadKind::Ingest => {
                record_invocation(log.append(self.number, self.work().batch));
                let nodes = self.addresses.to_vec();
                log.send(&self.plan, self.number, self.workload, &self.transport, nodes).await
            }
            WorkloadKind::Control => {
                let (request, operation) = self.command(number);
                record_invocation(operation.clone());
                self.control(&request, &operation).await
            }
            // These run only in the in-process world, or have a client of their own.
            WorkloadKind::Responses
            | WorkloadKind::Searches
            | WorkloadKind::Attacks
            | WorkloadKind::Tenants
            | WorkloadKind::Erasures
            | WorkloadKind::Rotations
            | WorkloadKind::Sites
            | WorkloadKind::Edge
            | WorkloadKind::Noise
            | WorkloadKind::Datagrams
            | WorkloadKind::Containment
            | WorkloadKind::Availability => return,
            WorkloadKind::Incidents => {
                let record = |event| self.shared.recorder.record(subject, event);
                return analyst.operate(&self.plan, &self.transport, number, record).await;
            }
            WorkloadKind::Threats => {
                let drawn = self.plan.draw(OPERATION_STREAM, self.number as u64, number.into());
                let Some(id) = self.pick_finding(drawn) else { return };
                let update = Box::new(triage_update(drawn));
                let closes = update.status == Some(TriageStatus::Closed);
                record_invocation(Operation::Triage { finding: id, closes });
                self.triage(ControlRequest::Triage { id, update }).await
            }
        };
        self.shared.recorder.record(subject, JournalEvent::Completed { op, result });
    }

    /// Builds a read, or a write of a unique value. Compare-and-set operations need bundles, which
    /// these clients lack, so they become plain writes.
    fn command(&self, number: u32) -> (ControlRequest, Operation) {
        let drawn = self.plan.draw(OPERATION_STREAM, self.number as u64, number.into());
        let key = zipf_key(unit(mix64(drawn)), self.work());
        let mix = self.work().mix;
        if unit(drawn) * (mix.read + mix.write + mix.cas) < mix.read {
            return (ControlRequest::Flags { linearizable: true }, Operation::Read { key });
        }

        let value = operation_id(self.number, number);
        let request = request(self.number, number, write(key, value));
        (ControlRequest::Propose(Box::new(request)), Operation::Write { key, value })
    }

    /// Sends a request to one node after another until it completes. Retries are idempotent.
    async fn control(&self, request: &ControlRequest, operation: &Operation) -> OperationResult {
        let since = self.shared.recorder.now();
        let mut unknown = false;
        for attempt in 0.. {
            let address = &self.addresses[pick_node(&self.plan, self.number, attempt)];
            match self.attempt(address, request, operation).await {
                AttemptResult::Done(result) => return result,
                AttemptResult::Retry => {}
                AttemptResult::Unknown => unknown = true,
            }

            if self.shared.recorder.now() > since + OPERATION_TIMEOUT {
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
        operation: &Operation,
    ) -> AttemptResult {
        let mut response = call(&self.transport, address, request, REQUEST_TIMEOUT).await;
        if let Ok(ControlResponse::Elsewhere { leader: Some(leader) }) = &response {
            response = call(&self.transport, leader, request, REQUEST_TIMEOUT).await;
        }

        match response {
            Ok(ControlResponse::Refused(_)) => AttemptResult::Retry,
            Ok(response) => AttemptResult::from_response(&response, operation),
            Err(_) => AttemptResult::Unknown,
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
            let node = pick_node(&self.plan, self.number, attempt);
            match call(&self.transport, &self.addresses[node], &request, REQUEST_TIMEOUT).await {
                Ok(ControlResponse::Finding(record)) => {
                    // Without any stamp, the update had no effect, which the checker reports.
                    let last = record.triage().and_then(TriageState::last_stamp);
                    let stamp = last.unwrap_or(MIN_STAMP);
                    return OperationResult::Triaged { stamp, is_latest: last.is_some(), node };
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
