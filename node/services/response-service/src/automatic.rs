//! Starts playbooks automatically for new findings, as the site has configured.
//!
//! Each automatic rule pairs a filter on findings with a playbook. Only the node that holds the
//! lease for a finding's ID starts its runs. Their IDs derive from the finding and the rule, so
//! seeing a finding again starts nothing. In a region that is cut off, a delegate takes the place
//! of the lease holders.

use super::cache::ActivePlaybook;
use super::config::{AutomaticRule, BEST, DEFAULT_MIN_SUCCESS};
use super::message::StartRunRequest;
use super::stored::Detachment;
use super::variables::{accepts_entity, incident_variables};
use super::{RETRY_DELAY, ResponseService};
use actors::losses::Loss;
use cluster::replication::ReplicatedFinding;
use coordination::findings::TriageStatus;
use incidents::IncidentRecord;
use incidents::grouping::is_attempt;
use response::admission::Urgency;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::sleep;

/// Older findings trigger no automatic response, so replayed old logs start nothing.
const MAX_FINDING_AGE_SECS: f64 = 3_600.0;

const RESCAN_INTERVAL: Duration = Duration::from_secs(60);

pub(super) const AUTOMATIC_INITIATOR: &str = "watchfire";

/// Returns the urgency of a response to a finding. Failed guessing from the internet can be a High
/// finding, but there is always more of it.
fn finding_urgency(record: &ReplicatedFinding) -> Urgency {
    match Urgency::from(record.effective_severity()) {
        Urgency::High if is_attempt(&record.to_finding()) => Urgency::Routine,
        urgency => urgency,
    }
}

impl ResponseService {
    /// Processes changed findings. Rescans all of them after lagging, and at intervals in case a
    /// playbook could not start earlier.
    pub(super) async fn watch(self: Arc<Self>) {
        let mut changes = self.deps.changed.subscribe();
        let mut rescan_timer = pin!(sleep(RESCAN_INTERVAL));
        loop {
            let received = tokio::select! {
                biased;
                received = changes.recv() => Some(received),
                () = &mut rescan_timer => None,
            };
            // While this guard lives, the node reports the work in its backlog.
            let _matching = self.progress.matching.start();
            match received {
                Some(Ok(records)) => self.respond_by_urgency(&records).await,
                Some(Err(RecvError::Closed)) => return std::future::pending().await,
                Some(Err(RecvError::Lagged(_))) | None => {
                    self.rescan().await;
                    rescan_timer.set(sleep(RESCAN_INTERVAL));
                }
            }
        }
    }

    pub(super) async fn rescan(self: &Arc<Self>) {
        if self.config().is_none_or(|config| config.automatic.is_empty()) {
            return;
        }

        let mut eligible = Vec::new();
        let visit = |record: &ReplicatedFinding| {
            if self.is_eligible(record) {
                eligible.push(record.clone());
            }
        };
        self.deps.findings.for_each(visit).await;
        self.respond_by_urgency(&eligible).await;
    }

    /// Responds to the most urgent findings first.
    async fn respond_by_urgency(self: &Arc<Self>, records: &[ReplicatedFinding]) {
        let mut eligible: Vec<_> =
            records.iter().filter(|record| self.is_eligible(record)).collect();
        eligible.sort_by_cached_key(|record| Reverse(finding_urgency(record)));
        for record in eligible {
            self.respond(record).await;
        }
    }

    /// Returns whether a finding is recent, open and matches an automatic rule.
    fn is_eligible(&self, record: &ReplicatedFinding) -> bool {
        let Some(config) = self.config() else { return false };
        let is_new = self.deps.clock.wall().since(record.last_seen) < MAX_FINDING_AGE_SECS;
        let has_rule = config.automatic.iter().any(|rule| rule.applies_to(record));
        is_new && has_rule && record.status() == TriageStatus::Open
    }

    /// Starts the playbook of each rule that matches a finding, if this node owns the finding.
    async fn respond(self: &Arc<Self>, record: &ReplicatedFinding) {
        if self.is_halted() || self.duty_epoch(&record.id.to_string()).is_none() {
            return;
        }
        if self.names_victim_address(record) {
            return;
        }
        let Some(config) = self.config() else { return };

        let mut matched = BTreeSet::new();
        for rule in config.automatic.iter().filter(|rule| rule.applies_to(record)) {
            // In an A/B test, the entity decides between the rule's two playbooks.
            let name = rule.arm(record.entity.id());
            // A rule that waits for the quorum leaves no run, but still shadows later ones.
            let is_first_match = matched.insert(name);
            if !is_first_match && self.detachment().is_some() {
                continue;
            }

            // The run ID hashes the name in the rule, such as `best`, and not the selected
            // playbook. A new ranking therefore finds the existing run, and starts no second one.
            let id = format!("{}-{}", record.id, &blake3::hash(name.as_bytes()).to_hex()[..8]);
            let has_run = self.version(&id).is_some();
            if !has_run {
                self.start_rule(id, rule, record, None).await;
            }
        }
    }

    /// Starts a rule's playbook for a finding, which may stand for its entity in an `incident`.
    pub(super) async fn start_rule(
        self: &Arc<Self>,
        id: String,
        rule: &AutomaticRule,
        record: &ReplicatedFinding,
        incident: Option<&IncidentRecord>,
    ) {
        let detachment = self.detachment();
        let has_stand_in = || self.version(&self.detached_id(&id)).is_some();
        if detachment.is_some() && (!rule.runs_detached() || has_stand_in()) {
            return;
        }
        // Following up on an undone stand-in would restore the block that a user has lifted.
        if rule.runs_detached()
            && self.run_and_stand_ins(&id).iter().any(|run| run.stopped_by().is_some())
        {
            return;
        }

        // Anyone can write such evidence, so a person decides. A cut-off region cannot ask.
        let is_untrusted = self.has_untrusted_evidence(record, incident);
        if is_untrusted && detachment.is_some() {
            return;
        }

        let request = |active: &ActivePlaybook| StartRunRequest {
            id: Some(id.clone()),
            playbook: active.name.to_string(),
            finding: Some(record.id.to_string()),
            values: incident
                .map(|incident| incident_variables(&active.playbook, incident))
                .unwrap_or_default(),
            approval: rule.approval || is_untrusted,
        };

        let name = rule.arm(record.entity.id());
        let playbooks = self.active_playbooks().await;
        let active = match playbooks.iter().find(|candidate| *candidate.name == *name) {
            // An incident has entities of several kinds, so a mismatch is no failure.
            Some(active) if incident.is_some() && !self.can_act_on(active, record).await => {
                Ok(None)
            }
            Some(active) => Ok(Some(active.clone())),
            None if name == BEST => self.select(record, rule, &request).await,
            None => Err("the playbook has no active version".into()),
        };
        let urgency = match incident {
            // Forged break-ins must not use up the room that real ones need.
            _ if is_untrusted => Urgency::Routine,
            Some(incident) => incident.summary.severity.into(),
            None => finding_urgency(record),
        };
        let is_held = is_untrusted && !rule.approval;
        match active {
            Ok(Some(active)) => {
                self.start_once(request(&active), urgency, is_held, detachment).await
            }
            Ok(None) => tracing::debug!(finding = %record.id, "no eligible playbook"),
            Err(reason) => {
                tracing::warn!(playbook = name, reason, "automatic response failed");
                self.deps.losses.record(Loss::AutomaticResponseFailed, 1);
            }
        }
    }

    /// Returns whether a finding, or any other that gives its incident its severity, is untrusted.
    fn has_untrusted_evidence(
        &self,
        record: &ReplicatedFinding,
        incident: Option<&IncidentRecord>,
    ) -> bool {
        let others = incident.into_iter().flat_map(IncidentRecord::findings);
        record.is_untrusted()
            || others.filter_map(|id| self.deps.findings.get(id)).any(|other| other.is_untrusted())
    }

    /// Returns whether a finding has the kind of entity or account that a playbook needs.
    async fn can_act_on(&self, active: &ActivePlaybook, record: &ReplicatedFinding) -> bool {
        accepts_entity(&active.playbook, record)
            && !self.lacks_principal(&active.playbook, record).await
    }

    /// Returns the highest-ranked playbook that is likely enough to succeed, and whose `request`
    /// can run.
    async fn select(
        &self,
        record: &ReplicatedFinding,
        rule: &AutomaticRule,
        request: &(dyn Fn(&ActivePlaybook) -> StartRunRequest + Sync),
    ) -> Result<Option<ActivePlaybook>, String> {
        let min_success = rule.min_success.unwrap_or(DEFAULT_MIN_SUCCESS);
        for ranking in self.rank(vec![self.case(record)]).await?.into_iter().flatten() {
            if ranking.ranked.odds.is_ok_and(|odds| odds.chance.mean >= min_success)
                && let Ok(plan) = self.plan(request(&ranking.active)).await
                && plan.problems.is_empty()
            {
                return Ok(Some(ranking.active));
            }
        }
        Ok(None)
    }

    /// Starts a run if the limits have room for it. Its ID is deterministic, so this is idempotent.
    /// `is_held` says that it needs approval only because its evidence is untrusted.
    async fn start_once(
        self: &Arc<Self>,
        request: StartRunRequest,
        urgency: Urgency,
        is_held: bool,
        detachment: Option<Detachment>,
    ) {
        if !self.has_room_for(&request, urgency) {
            self.deps.losses.record(Loss::AutomaticResponseLimit, 1);
            return;
        }

        let playbook = request.playbook.clone();
        let finding = request.finding.clone();
        let started = match detachment {
            Some(detachment) => self.start_detached(request, detachment).await,
            None => self.start_run(request, AUTOMATIC_INITIATOR, is_held).await,
        };
        if let Err(reason) = started {
            tracing::warn!(playbook, finding, %reason, "automatic response failed");
            self.deps.losses.record(Loss::AutomaticResponseFailed, 1);
            sleep(RETRY_DELAY).await;
        }
    }
}
