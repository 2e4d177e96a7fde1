//! The playbook selector. It owns the success statistics, and ranks the active playbooks.
//!
//! Finished runs leave their outcome in the control log, so the selectors of all nodes agree, and a
//! restarted one loses nothing.

use super::cache::ActivePlaybook;
use super::stored::outcome::decode_outcome;
use super::{CALL_TIMEOUT, ResponseService};
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::CallError;
use domain::Text;
use response::selection::{Candidate, Experience, RankedPlaybook, ResponseCase, rank};
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use utoipa::ToSchema;

/// The interval at which the published statistics follow the control log.
const REFRESH_INTERVAL: Duration = Duration::from_secs(1);

/// An active playbook with its estimate for one case.
pub(super) struct Ranking {
    pub active: ActivePlaybook,
    pub ranked: RankedPlaybook,
    /// The analyst hours that a run needs.
    pub hours: f64,
    /// Whether a person may choose it, which needs no estimate.
    pub is_offered: bool,
}

pub(super) enum SelectorMessage {
    /// Learns from the runs that have finished since the last message.
    Refresh,
    /// Ranks the active playbooks for each case, best first and ineligible ones last.
    Rank(Vec<ResponseCase>, oneshot::Sender<Vec<Vec<Ranking>>>),
    Status(oneshot::Sender<SelectorStatus>),
}

/// The finished runs of a playbook, for findings of any class.
#[derive(Clone, Default, Serialize, ToSchema)]
struct RunCounts {
    runs: u64,
    succeeded: u64,
}

/// The selector's statistics.
#[derive(Clone, Default, Serialize, ToSchema)]
pub struct SelectorStatus {
    /// By name, or by document ID if the playbook is not active.
    playbooks: BTreeMap<String, RunCounts>,
    /// The cases ranked since the actor started.
    rankings: u64,
}

pub(super) struct Selector {
    service: Arc<ResponseService>,
    experience: Experience,
    /// The newest outcome in `experience`. Each is unique, because it has a run ID and a time.
    newest: Option<Text>,
    status: SelectorStatus,
}

impl Selector {
    pub(super) fn new(service: Arc<ResponseService>) -> Self {
        Self {
            service,
            experience: Experience::default(),
            newest: None,
            status: SelectorStatus::default(),
        }
    }

    /// Rebuilds the statistics if the control log has a new outcome.
    async fn refresh(&mut self) {
        let changed = self.service.deps.control_log.read(|log| {
            let lines = log.runs().outcomes();
            (lines.back() != self.newest.as_ref()).then(|| lines.clone())
        });
        let Some(lines) = changed.flatten() else { return };

        self.experience = Experience::default();
        self.newest = lines.back().cloned();
        for outcome in lines.iter().filter_map(|line| decode_outcome(line)) {
            self.experience.record(outcome);
        }

        let playbooks = self.service.active_playbooks().await;
        self.status.playbooks.clear();
        for outcome in self.experience.outcomes() {
            let active = playbooks.iter().find(|active| active.playbook.id == outcome.playbook);
            let name = active.map_or(&*outcome.playbook, |active| &active.name);
            let counts = self.status.playbooks.entry(name.to_owned()).or_default();
            counts.runs += 1;
            counts.succeeded += u64::from(outcome.success);
        }
    }

    async fn rank(&mut self, cases: &[ResponseCase]) -> Vec<Vec<Ranking>> {
        let playbooks = self.service.active_playbooks().await;
        let now = self.service.deps.clock.wall();
        let candidates: Vec<_> =
            playbooks.iter().map(|active| Candidate::new(&active.playbook, now)).collect();
        let ranking = |case: &ResponseCase, ranked: RankedPlaybook| {
            let index =
                candidates.iter().position(|candidate| candidate.playbook == ranked.playbook)?;
            let active = playbooks[index].clone();
            let hours = candidates[index].claims.hours;
            Some(Ranking { active, ranked, hours, is_offered: candidates[index].is_offered(case) })
        };

        self.status.rankings += cases.len() as u64;
        let rank_for = |case| {
            let ranked = rank(case, &candidates, &self.experience, now);
            ranked.into_iter().filter_map(|ranked| ranking(case, ranked)).collect()
        };
        cases.iter().map(rank_for).collect()
    }
}

impl Behavior for Selector {
    type Message = SelectorMessage;
    type Status = SelectorStatus;

    fn start(&mut self, cx: &mut Context<SelectorMessage>) {
        cx.inbox().tick(REFRESH_INTERVAL, || SelectorMessage::Refresh);
        // These tasks respond to changed findings and incidents. Starting a run waits for
        // Raft, so that happens outside the mailbox.
        cx.spawn(Arc::clone(&self.service).watch());
        cx.spawn(Arc::clone(&self.service).watch_incidents());
        cx.spawn(Arc::clone(&self.service).follow_detachment());
        cx.spawn(Arc::clone(&self.service).watch_advisories());
        cx.spawn(Arc::clone(&self.service).watch_integrations());
        cx.spawn(Arc::clone(&self.service).watch_blocks());
    }

    async fn handle(
        &mut self,
        message: SelectorMessage,
        _: &mut Context<SelectorMessage>,
    ) -> Handled {
        self.refresh().await;
        match message {
            SelectorMessage::Refresh => {}
            SelectorMessage::Rank(cases, reply) => drop(reply.send(self.rank(&cases).await)),
            SelectorMessage::Status(reply) => drop(reply.send(self.status())),
        }
        Ok(())
    }

    fn status(&self) -> SelectorStatus {
        self.status.clone()
    }
}

impl ResponseService {
    /// Requests the selector's statistics through its mailbox.
    pub async fn query_selector(&self) -> Result<SelectorStatus, CallError> {
        self.selector.call(CALL_TIMEOUT, SelectorMessage::Status).await
    }

    pub(super) async fn rank(&self, cases: Vec<ResponseCase>) -> Result<Vec<Vec<Ranking>>, String> {
        let ranked = self.selector.call(CALL_TIMEOUT, |reply| SelectorMessage::Rank(cases, reply));
        ranked.await.map_err(|error| format!("the playbook selector did not respond: {error}"))
    }
}
