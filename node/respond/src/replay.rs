//! Simulates a playbook on past findings, under the current safety policy.

use super::ResponseService;
use super::message::{PlaybookPlan, ReplayMatch, ReplayReport, ReplayRequest, StartRunRequest};
use super::start::{NOT_CONFIGURED, find_active};
use cluster::replication::ReplicatedFinding;
use domain::Classification;
use response::selection::Candidate;
use std::collections::BTreeMap;
use std::sync::Arc;
use text::time;

const DEFAULT_DAYS: u32 = 30;

/// Findings reported with a plan, so that the result fits into one response. All are counted.
const MAX_REPORTED: usize = 200;

impl ResponseService {
    pub(super) async fn replay(&self, replay: ReplayRequest) -> Result<ReplayReport, String> {
        let (config, others) =
            (self.config().ok_or(NOT_CONFIGURED)?, self.active_playbooks().await);
        let playbook = match &replay.document {
            Some(text) => {
                let read = response::check::import(text).playbook;
                Arc::new(
                    read.ok_or("invalid playbook: run `watchfire playbook check` for details")?,
                )
            }
            None => Arc::clone(&find_active(&others, &replay.playbook)?.playbook),
        };
        let now = self.deps.clock.wall();
        let seconds = f64::from(replay.days.unwrap_or(DEFAULT_DAYS)) * 86_400.0;
        let candidate = Candidate::new(&playbook, now);
        let automatic = |record: &ReplicatedFinding| {
            let mut own = config.automatic.iter().filter(|rule| rule.applies_to(record));
            own.find(|rule| rule.arm(record.entity.id()) == playbook.name)
        };
        let is_false_positive = |record: &ReplicatedFinding| {
            record.classification() == Some(Classification::FalsePositive)
        };
        let (mut report, mut latest) = (ReplayReport::default(), BTreeMap::new());
        let visit = |record: &ReplicatedFinding| {
            if now.since(record.last_seen) > seconds {
                return;
            }
            report.findings += 1;
            if candidate.is_for(record.class) || automatic(record).is_some() {
                report.matched += 1;
                report.false_positives += u64::from(is_false_positive(record));
                latest.insert((record.last_seen, record.id), record.clone());
                if latest.len() > MAX_REPORTED {
                    latest.pop_first();
                }
            }
        };
        self.deps.findings.for_each(visit).await;
        let mut request = StartRunRequest { values: replay.values, ..StartRunRequest::default() };
        for record in latest.values().rev() {
            request.approval = automatic(record).is_some_and(|rule| rule.approval);
            report.latest.push(ReplayMatch {
                finding: record.id.to_string(),
                time: time(record.last_seen),
                entity: record.entity.to_string(),
                class: record.class.name().into(),
                false_positive: is_false_positive(record),
                automatic: automatic(record).is_some(),
                plan: match self.new_run(&playbook, &others, Some(record), &request) {
                    Ok(run) => self.simulate(run),
                    Err(reason) => PlaybookPlan { steps: Vec::new(), problems: vec![reason] },
                },
            });
            tokio::task::yield_now().await;
        }
        Ok(report)
    }
}
