//! The response optimizer. It orders the proposed responses to the open findings, so that the
//! available analyst hours achieve the most.

use super::message::{QueuedResponse, ResponseQueue};
use super::selector::Ranking;
use super::{CALL_TIMEOUT, ResponseService};
use crate::message::RunState;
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

/// The worthwhile responses to one finding, best first.
#[derive(Default)]
struct Choices {
    /// The input of the allocation.
    options: Vec<ResponseOption>,
    /// The description of each option.
    responses: Vec<QueuedResponse>,
}

/// Schedules at most one response per finding within `hours`, and defers the other findings.
fn schedule(findings: Vec<Choices>, hours: f64) -> ResponseQueue {
    let options: Vec<_> = findings.iter().map(|choices| choices.options.clone()).collect();
    let allocation = allocate(&options, hours);

    let mut queue = ResponseQueue { hours, ..ResponseQueue::default() };
    let mut scheduled = Vec::new();
    for (chosen, Choices { options, mut responses }) in allocation.into_iter().zip(findings) {
        match chosen {
            Some(index) => scheduled.push((options[index].value, responses.swap_remove(index))),
            None if responses.is_empty() => queue.without_playbook += 1,
            None => queue.deferred.push(responses.swap_remove(0)),
        }
    }

    scheduled.sort_by(|(value, _), (other, _)| other.total_cmp(value));
    queue.scheduled = scheduled.into_iter().map(|(_, response)| response).collect();
    queue
}

impl Optimizer {
    pub(super) fn new(service: Arc<ResponseService>) -> Self {
        Self { service, status: OptimizerStatus::default() }
    }

    /// Returns the most urgent open findings without a run that is unfinished or has succeeded, and
    /// the number of others.
    async fn open_findings(&self) -> (Vec<ReplicatedFinding>, usize) {
        let runs = self.service.list().into_iter();
        let is_effective =
            |status: &RunState| !matches!(status, RunState::Failed | RunState::Stopped);
        let handled: BTreeSet<String> =
            runs.filter(|run| is_effective(&run.status)).filter_map(|run| run.finding).collect();

        let mut urgent = BTreeMap::new();
        let mut omitted = 0;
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

    async fn choices(&self, record: &ReplicatedFinding, rankings: Vec<Ranking>) -> Choices {
        let severity = record.effective_severity();
        let mut choices = Choices::default();
        for Ranking { active, ranked, hours, .. } in rankings {
            // The rankings are sorted, so the rest are ineligible or not worth their cost either.
            let Some(odds) = ranked.odds.ok().filter(|odds| odds.value > 0.0) else { break };
            let has_room = choices.options.len() < MAX_OPTIONS;
            if has_room && self.service.can_run(&active, record).await {
                let value = odds.value * weight(severity);
                choices.options.push(ResponseOption { value, hours });
                choices.responses.push(QueuedResponse {
                    finding: record.id.to_string(),
                    entity: record.entity.to_string(),
                    severity: severity.name().to_lowercase(),
                    playbook: active.name.to_string(),
                    success: odds.chance.mean,
                    hours,
                });
            }
        }
        choices
    }

    async fn allocate(&mut self, hours: f64) -> Result<ResponseQueue, String> {
        let (records, omitted) = self.open_findings().await;
        let cases = records.iter().map(|record| self.service.case(record)).collect();
        let rankings = self.service.rank(cases).await?;
        let mut findings = Vec::new();
        for (record, rankings) in records.iter().zip(rankings) {
            findings.push(self.choices(record, rankings).await);
        }

        let queue = ResponseQueue { omitted, ..schedule(findings, hours) };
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
