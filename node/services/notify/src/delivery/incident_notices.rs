//! Delivers one notice per incident to a channel that people read.
//!
//! Incidents over the rate limit share one summary.
//!
//! A notice that the service rejects is held for a retry after a backoff, and does not count
//! against a round being drained. It is dropped if it keeps failing while others are accepted.

use super::{DeliveryLoop, RoundFailure, RoundResult};
use crate::channel::Channel;
use crate::config::ChannelSpec;
use crate::delivery_state::DeliveryEntry;
use crate::limits::{GROUPING_INTERVAL, MAX_GROUPED_FINDINGS, PAUSE_FACTOR};
use crate::message::DeliveryOutcome;
use crate::notices::{
    self, IncidentNotice, NoticeReason, STEP_FACTS, TrackedFinding, group, rate_limit,
};
use crate::protocol::{DeliveryContext, HumanChannel, SendOutcome};
use actors::losses::Loss;
use cluster::replication::{FindingRank, ReplicatedFinding};
use domain::timeline::Step;
use domain::{FindingClass, FindingId, Severity, Timestamp, lock};
use formatting::{truncate, visible};
use incidents::story::{self, Line};
use incidents::{Assessment, Snapshot, TriageStatus, finding_status};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

/// The findings whose events supply an attack's main steps, most severe first.
const MAX_STEP_FINDINGS: usize = 32;

const MAX_STEP_CHARS: usize = 300;

/// The severities that people are told.
pub struct NotifiedSeverities<'a> {
    assessment: &'a Assessment,
    /// The severity that an analyst has chosen for each finding's incident.
    chosen: BTreeMap<FindingId, Severity>,
}

impl<'a> NotifiedSeverities<'a> {
    pub fn new(snapshot: &'a Snapshot) -> Self {
        let mut chosen = BTreeMap::new();
        for incident in &snapshot.list.incidents {
            if incident.annotations.detected_severity.is_some() {
                chosen.extend(incident.findings().map(|id| (id, incident.summary.severity)));
            }
        }
        Self { assessment: &snapshot.assessment, chosen }
    }

    /// Returns a finding with its severity lowered for background, and raised by an escalation or
    /// an analyst. A closed finding keeps at least its delivered severity. Otherwise a false
    /// positive, which loses its escalation, could fall below the filter and stay unreported.
    pub fn apply<'r>(
        &self,
        record: &'r ReplicatedFinding,
        delivered: Option<DeliveryEntry>,
    ) -> Cow<'r, ReplicatedFinding> {
        let escalation = self.assessment.escalations.get(record.id);
        let is_closed = finding_status(record.triage()) == TriageStatus::Closed;
        let severity = (escalation.map(|escalation| escalation.severity))
            .max(self.chosen.get(&record.id).copied())
            .max(delivered.filter(|_| is_closed).map(|entry| entry.state.severity()));

        let mut record = Cow::Borrowed(record);
        if is_demoted(&record, self.assessment) {
            record.to_mut().severity = Severity::Low;
        }
        if let Some(severity) = severity
            && severity > record.severity
        {
            record.to_mut().severity = severity;
        }
        record
    }
}

/// Describes the first step of each of the most severe rules, in order of time.
fn main_steps(steps: &[Step], spec: &ChannelSpec) -> Vec<String> {
    let describe = |line: &Line<'_>| {
        let title = line.cause.map_or("", |cause| &cause.title);
        let place =
            if line.place.is_empty() { String::new() } else { format!(" ({})", line.place) };
        let details = if spec.quote_commands { line.text.to_string() } else { line.names_only() };
        let separator = if details.is_empty() { "" } else { ": " };
        let text = format!("{} {title}{place}{separator}{details}", formatting::time(line.time));
        truncate(&visible(&text), MAX_STEP_CHARS)
    };
    story::main_steps(steps, STEP_FACTS.len()).iter().map(describe).collect()
}

/// Returns whether a finding counts as low because it is background: failed guessing or scanning
/// from outside.
fn is_demoted(record: &ReplicatedFinding, assessment: &Assessment) -> bool {
    use FindingClass::{Anomaly, BruteForce, Scan};

    // Every round visits every record, so convert only those that can be background.
    record.severity > Severity::Low
        && matches!(record.class, Anomaly | BruteForce | Scan)
        && assessment.escalations.is_demoted(&record.to_finding())
}

/// Returns whether a notice would open a second ticket for what may be one break-in.
fn awaits_investigation(notice: &IncidentNotice, snapshot: &Snapshot, now: Timestamp) -> bool {
    let id = notice.incident_id().filter(|_| notice.reason == NoticeReason::New);
    let incident = id.and_then(|id| snapshot.list.resolve(id));
    incident.is_some_and(|incident| snapshot.list.may_join_another(incident, now))
}

impl DeliveryLoop {
    /// Runs one round of delivery: groups the pending findings into notices, and sends as many as
    /// the rate limit's current `window` allows. A failure other than a rejection ends the round.
    pub(super) async fn deliver_notices(
        &mut self,
        channel: &dyn HumanChannel,
        snapshot: &Snapshot,
    ) -> Result<RoundResult, RoundFailure> {
        let clock = Arc::clone(&self.notifier.deps.clock);
        let started = clock.now();
        let candidates = self.candidates(snapshot).await;
        let grouped = group(&candidates, &self.state, snapshot, self.notifier.now());
        // Pausing in proportion to the scan's duration bounds its share of the CPU.
        let pause = (clock.now() - started) * PAUSE_FACTOR;
        // These findings add nothing to an earlier notice, so they need no message.
        self.mark(grouped.silent);

        self.window.restart_if_elapsed(clock.now());
        let total = grouped.notices.len();
        let mut ready = grouped.notices;
        ready.retain(|notice| !awaits_investigation(notice, snapshot, clock.wall()));
        let mut notices = rate_limit(ready, &self.window.sent);
        // Send failed messages last, so that they cannot block the others. Held ones follow the new
        // ones, the least recently rejected first.
        notices.sort_by_key(|notice| {
            (self.failed.contains(&notice.id()), self.rejections.turn(notice.lead))
        });
        let covered: usize = notices.iter().map(IncidentNotice::incident_count).sum();

        // Counts the rejected notices, which stay pending for a retry.
        let mut held = 0;
        let mut pending = total;
        for mut notice in notices {
            self.set_pending(pending);
            if self.must_wait(notice.lead) {
                held += 1;
                continue;
            }

            // A region that is cut off from the quorum marks its messages, which may be duplicates.
            notice.detached_region = self.notifier.detached_region();
            let id = notice.id();
            let summary = notice.title();
            // The delivery joins the OpenTelemetry traces of its findings. The other marks record
            // which victims were reported.
            let findings = notice
                .marks
                .iter()
                .map(|(id, _)| *id)
                .filter(|id| candidates.contains_key(id))
                .collect();
            match self.send_notice(channel, &mut notice, findings).await {
                SendOutcome::Accepted => self.record_notice(&notice, None),
                SendOutcome::Partial(mut rejected) => {
                    self.record_notice(&notice, rejected.pop().map(|(_, reason)| reason))
                }
                SendOutcome::Refused(reason) => {
                    let is_dropped = self.reject(notice.lead, &id, &summary, reason);
                    if !is_dropped {
                        held += 1;
                        continue;
                    }
                }
                other => {
                    self.failed.insert(id.clone());
                    return Err(self.record_failure(other, &id, &summary));
                }
            }

            self.failed.remove(&id);
            pending -= notice.incident_count();
            self.window.sent.push(notice.priority());
            self.mark(notice.delivered_entries());
        }

        self.rejections.end_round(held, clock.now());
        // Notices over the rate limit stay pending.
        self.set_pending(pending);
        Ok(RoundResult { is_drained: covered == total, pause: pause.max(GROUPING_INTERVAL) })
    }

    /// Completes a notice with its link and steps, sends it, and notes the ticket in its incident.
    async fn send_notice(
        &self,
        channel: &dyn HumanChannel,
        notice: &mut IncidentNotice,
        findings: Vec<FindingId>,
    ) -> SendOutcome {
        let incidents = &self.notifier.deps.incidents;
        notice.link = self.notifier.link(notice);
        if notice.incident_id().is_some() && notice.reason != NoticeReason::Closed {
            let main = notice.incident.findings.iter().take(MAX_STEP_FINDINGS);
            let steps = incidents.steps(main.copied().collect()).await;
            notice.steps = main_steps(&steps, &self.config.spec);
        }

        let ticket = Mutex::new(None);
        let step = |ctx: DeliveryContext<'_>| {
            *lock(&ticket) = channel.ticket(ctx.responses);
            channel.step(notice, ctx)
        };
        let outcome = self.deliver(findings, step).await;

        let number = lock(&ticket).take();
        if let Some((id, number)) = notice.incident_id().zip(number)
            && let Err(error) =
                incidents.note_ticket(id, self.config.name.as_str().into(), number.into()).await
        {
            tracing::warn!(incident = %id, %error, "cannot note the number of a ticket");
        }
        outcome
    }

    /// Records an accepted notice. `undelivered` names a part that failed, such as a recipient.
    fn record_notice(&mut self, notice: &IncidentNotice, undelivered: Option<String>) {
        self.failures = 0;
        self.rejections.accept([notice.lead]);
        let losses = &self.notifier.deps.losses;
        let is_mail = matches!(self.config.spec.target, Channel::Mail(_));
        losses.record(Loss::MailRecipientRejected, u64::from(is_mail && undelivered.is_some()));
        if let NoticeReason::Overflow(attacks) = notice.reason {
            losses.record(Loss::NotificationSummarized, attacks as u64);
        }
        self.log(&notice.id(), &notice.title(), DeliveryOutcome::Sent, undelivered);
    }

    /// Returns the findings to group: undelivered ones, recent ones and leads.
    async fn candidates(&self, snapshot: &Snapshot) -> BTreeMap<FindingId, TrackedFinding> {
        let assessment = &snapshot.assessment;
        let severities = NotifiedSeverities::new(snapshot);
        let state = &self.state;
        let now = self.notifier.now();
        let matches = self.notifier.matcher(&self.config.spec);

        // Undelivered findings sort first, so they are the last to be displaced.
        let mut best: BTreeMap<(bool, FindingRank), TrackedFinding> = BTreeMap::new();
        let mut visit = |record: &ReplicatedFinding| {
            let entry = state.get(record.id);
            // Hold back a new finding that resembles false positives.
            if entry.is_none() && matches(record) && assessment.may_be_noise(record) {
                return;
            }

            let record = &*severities.apply(record, entry);
            let is_new = state.is_pending(record);
            let matters = is_new || entry.is_some_and(|entry| notices::is_covered(&entry, now));
            // A ticket is kept up to date even if its lead no longer passes the filter.
            if entry.is_some_and(|entry| entry.state.is_lead()) || (matters && matches(record)) {
                let tracked = TrackedFinding { record: record.clone(), delivered: entry };
                best.insert((!is_new, FindingRank::from_record(record)), tracked);
                if best.len() > MAX_GROUPED_FINDINGS {
                    best.pop_last();
                }
            }
        };
        let findings = &self.notifier.deps.findings;
        findings.for_each(&mut visit).await;

        // The tickets of incidents that have just settled must still be closed.
        let settled = snapshot.list.incidents.iter().filter(|own| own.details.is_settled);
        let is_lead = |id: &FindingId| state.get(*id).is_some_and(|entry| entry.state.is_lead());
        for lead in settled.flat_map(|incident| incident.findings()).filter(is_lead) {
            findings.get(lead).iter().for_each(&mut visit);
        }
        best.into_values().map(|tracked| (tracked.record.id, tracked)).collect()
    }
}
