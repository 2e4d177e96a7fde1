//! The response optimizer. It orders the proposed responses to the open findings, so that the
//! available analyst hours achieve the most.

use super::message::{QueuedResponse, ResponseQueue};
use super::selector::Ranking;
use super::{CALL_TIMEOUT, ResponseService};
use actors::behavior::{Behavior, Context, Handled};
use cluster::replication::{FindingRank, ReplicatedFinding};
use coordination::findings::TriageStatus;
use domain::Severity;
use response::selection::{ResponseOption, allocate};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use tokio::sync::oneshot;

/// The most urgent findings that are considered: more than a shift can handle.
const MAX_FINDINGS: usize = 100;

/// The best playbooks per finding that are considered. Each needs a dry run.
const MAX_OPTIONS: usize = 4;

/// More hours than a large team has in a month.
const MAX_HOURS: f64 = 10_000.0;

pub(super) enum OptimizerMessage {
    /// Orders the responses for this many analyst hours.
    Allocate(f64, oneshot::Sender<Result<ResponseQueue, String>>),
}

#[derive(Clone, Default, Serialize)]
pub(super) struct OptimizerStatus {
    allocations: u64,
    /// The hours that the last allocation had, and those that it used.
    available_hours: f64,
    allocated_hours: f64,
}

pub(super) struct Optimizer {
    service: Arc<ResponseService>,
    status: OptimizerStatus,
}

/// Returns the worth of stopping a finding. It doubles with each level of severity.
fn weight(severity: Severity) -> f64 {
    f64::from(severity.id()).exp2()
}

impl Optimizer {
    pub(super) fn new(service: Arc<ResponseService>) -> Self {
        Self { service, status: OptimizerStatus::default() }
    }

    /// Returns the most urgent open findings without a run that is unfinished or has succeeded, and
    /// the number of others.
    async fn open_findings(&self) -> (Vec<ReplicatedFinding>, usize) {
        let runs = self.service.list().into_iter();
        let is_effective = |status: &str| !matches!(status, "failed" | "stopped");
        let handled: BTreeSet<String> =
            runs.filter(|run| is_effective(&run.status)).filter_map(|run| run.finding).collect();
        let (mut urgent, mut omitted) = (BTreeMap::new(), 0);
        let visit = |record: &ReplicatedFinding| {
            if record.status() == TriageStatus::Closed || handled.contains(&record.id.to_string()) {
                return;
            }
            let rank = FindingRank::from_record(record);
            let is_full = urgent.len() >= MAX_FINDINGS;
            omitted += usize::from(is_full);
            if !is_full || urgent.last_key_value().is_some_and(|(last, _)| rank < *last) {
                urgent.insert(rank, record.clone());
            }
            if urgent.len() > MAX_FINDINGS {
                urgent.pop_last();
            }
        };
        self.service.deps.findings.for_each(visit).await;
        (urgent.into_values().collect(), omitted)
    }

    /// Returns the worthwhile responses to a finding, best first.
    async fn options(
        &self,
        record: &ReplicatedFinding,
        rankings: Vec<Ranking>,
    ) -> Vec<(ResponseOption, QueuedResponse)> {
        let (severity, mut options) = (record.effective_severity(), Vec::new());
        for Ranking { active, ranked, hours } in rankings {
            let Some(odds) = ranked.odds.ok().filter(|odds| odds.value > 0.0) else { break };
            if options.len() < MAX_OPTIONS && self.service.can_run(&active, record.id).await {
                let response = QueuedResponse {
                    finding: record.id.to_string(),
                    entity: record.entity.to_string(),
                    severity: severity.name().to_lowercase(),
                    playbook: active.name.to_string(),
                    success: odds.chance.mean,
                    hours,
                };
                options.push((
                    ResponseOption { value: odds.value * weight(severity), hours },
                    response,
                ));
            }
        }
        options
    }

    async fn allocate(&mut self, hours: f64) -> Result<ResponseQueue, String> {
        let (records, omitted) = self.open_findings().await;
        let rankings = self.service.rank(records.iter().map(|it| self.service.case(it)).collect());
        let (mut values, mut responses) = (Vec::new(), Vec::new());
        for (record, rankings) in records.iter().zip(rankings.await?) {
            let (value, response): (Vec<_>, Vec<_>) =
                self.options(record, rankings).await.into_iter().unzip();
            values.push(value);
            responses.push(response);
        }
        let mut queue = ResponseQueue { hours, omitted, ..ResponseQueue::default() };
        let mut scheduled = Vec::new();
        for ((chosen, values), mut responses) in
            allocate(&values, hours).into_iter().zip(&values).zip(responses)
        {
            match chosen {
                Some(index) => scheduled.push((values[index].value, responses.swap_remove(index))),
                None if responses.is_empty() => queue.without_playbook += 1,
                None => queue.deferred.push(responses.swap_remove(0)),
            }
        }
        scheduled.sort_by(|a, b| b.0.total_cmp(&a.0));
        queue.scheduled = scheduled.into_iter().map(|(_, response)| response).collect();
        self.status = OptimizerStatus {
            allocations: self.status.allocations + 1,
            available_hours: hours,
            allocated_hours: queue.allocated_hours(),
        };
        Ok(queue)
    }
}

impl Behavior for Optimizer {
    type Message = OptimizerMessage;
    type Status = OptimizerStatus;

    fn start(&mut self, _: &mut Context<OptimizerMessage>) {}

    async fn handle(
        &mut self,
        OptimizerMessage::Allocate(hours, reply): OptimizerMessage,
        _: &mut Context<OptimizerMessage>,
    ) -> Handled {
        // An allocation scans all findings, so skip it if the caller has stopped waiting.
        if !reply.is_closed() {
            let _gone = reply.send(self.allocate(hours).await);
        }
        Ok(())
    }

    fn status(&self) -> OptimizerStatus {
        self.status.clone()
    }
}

impl ResponseService {
    pub(super) async fn queue(&self, hours: f64) -> Result<ResponseQueue, String> {
        if !(0.0..=MAX_HOURS).contains(&hours) {
            return Err(format!("the analyst hours must be from 0 to {MAX_HOURS}, not {hours}"));
        }
        self.config().ok_or(super::start::NOT_CONFIGURED)?;
        let queue =
            self.optimizer.call(CALL_TIMEOUT, |reply| OptimizerMessage::Allocate(hours, reply));
        queue.await.map_err(|error| format!("the response optimizer did not respond: {error}"))?
    }
}
