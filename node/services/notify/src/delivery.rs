//! The delivery loop of one channel: find undelivered changes, send them and record them. It runs
//! on one node at a time.
//!
//! A human channel gets one notice per incident, a machine channel every change of a finding, and a
//! risk channel the risk levels of entities. A consumer fetches its own messages. Alerts go out
//! first.
//!
//! There is no queue. Each *round* scans the findings for differences from the delivery state. That
//! state is replicated, so another node can take over.
//!
//! If the destination fails, the round ends and the loop backs off. If it rejects one message, that
//! message is held: it stays pending while the others are sent.

mod alerts;
pub mod incident_notices;
mod risk_levels;

use super::change::FindingUpdate;
use super::config::{ChannelConfig, ChannelSpec};
use super::controls::Replay;
use super::delivery_state::{DeliveryEntry, DeliveryState, DeliveryUpdate, incident_key};
use super::detached::LostRegions;
use super::limits::{
    CONVERGENCE_WAIT, GROUPING_INTERVAL, INITIAL_BACKOFF, MAX_BACKOFF, MAX_CHANGES_PER_SCAN,
    MAX_RETRY_AFTER_SECS, PAUSE_FACTOR, RATE_WINDOW, REPLICATION_INTERVAL, RISK_INTERVAL_SECS,
    SCAN_INTERVAL,
};
use super::message::{DeliveryLogEntry, DeliveryOutcome};
use super::notices;
use super::notifier::Notifier;
use super::progress::{ChannelProgress, ScanInputs};
use super::protocol::{
    ChannelDriver, DeliveryContext, DeliveryStep, MachineChannel, Payload, SendOutcome,
};
use super::redaction::Redactor;
use super::rejections::{RejectionDecision, Rejections};
use super::test_message;
use crate::adapters::outgoing::ChannelClient;
use actors::losses::Loss;
use cluster::replication::ReplicatedFinding;
use cluster::trace::{self, TraceContext};
use domain::entropy::mix64;
use domain::mutants::{Mutant, is_live};
use domain::{FindingId, Severity, Timestamp};
use formatting::{time, visible};
use host::entropy::random;
use incidents::Snapshot;
use observability::calls::Call;
use platform::task::JoinHandle;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use tracing::{Instrument as _, info_span};

struct RoundFailure {
    reason: String,
    /// The channel's requested retry delay, in seconds.
    retry_after: Option<u64>,
}

impl RoundFailure {
    fn requested_delay(&self) -> Duration {
        Duration::from_secs(self.retry_after.unwrap_or(0).min(MAX_RETRY_AFTER_SECS))
    }
}

struct RoundResult {
    /// Whether nothing is left to send, apart from held messages.
    is_drained: bool,
    pause: Duration,
}

/// The data that one round compares with the delivery state.
struct Scan {
    /// The versions to report as delivered if nothing is left to send.
    inputs: ScanInputs,
    /// A hash that changes whenever the scan could find something new.
    digest: u64,
    /// The incidents, or none if the channel does not use them.
    snapshot: Arc<Snapshot>,
}

/// The changes that a scan has found for a machine channel.
struct Changes {
    /// The earliest first, and rejected ones last.
    found: Vec<FindingUpdate>,
    /// Whether there may be more new ones.
    is_truncated: bool,
    /// Whether others become due with time alone.
    has_deferred: bool,
}

/// The messages that count towards the rate limit.
#[derive(Default)]
struct RateWindow {
    started_at: Duration,
    /// The priority of each message.
    sent: Vec<Severity>,
}

impl RateWindow {
    fn restart_if_elapsed(&mut self, now: Duration) {
        if now >= self.started_at + RATE_WINDOW {
            *self = Self { started_at: now, sent: Vec::new() };
        }
    }
}

/// Returns the exponential backoff after this many earlier `failures`.
fn backoff(failures: u32) -> Duration {
    (INITIAL_BACKOFF * 2u32.pow(failures.min(16))).min(MAX_BACKOFF)
}

/// The delivery loop's state while this node delivers to a channel.
pub struct DeliveryLoop {
    notifier: Arc<Notifier>,
    config: Arc<ChannelConfig>,
    state: DeliveryState,
    client: Arc<ChannelClient>,
    /// The updates not yet replicated to peers.
    unreplicated: DeliveryUpdate,
    replication: Option<JoinHandle<()>>,
    replicated_at: Duration,
    /// The digest of the last scan, if it left nothing to deliver. An equal scan is skipped.
    idle_digest: Option<u64>,
    /// Failures since the last success.
    failures: u32,
    /// Never reset. Pending messages are rotated by it, so each failure puts another one first.
    total_failures: usize,
    rejections: Rejections,
    /// The IDs of failed messages on a human channel.
    failed: BTreeSet<String>,
    /// The findings per message, clamped to the channel's limit before use. A rejection halves it,
    /// and a success doubles it.
    batch: usize,
    window: RateWindow,
    alerts: alerts::AlertDelivery,
    /// The last request to resend past findings that was applied to `state`.
    replay: Replay,
    lost_regions: LostRegions,
    /// The time at which this node learned of another sender's message about an incident. That
    /// message may be newer than this node's replica, so only an escalation is sent at once.
    inherited_at: BTreeMap<FindingId, Duration>,
}

impl DeliveryLoop {
    /// Replicates the remaining updates, before another node or a fresh state takes over.
    pub async fn finish(self) {
        self.notifier.replicate(&self.config.name, self.unreplicated).await;
    }

    /// Lets the next round retry the messages that were rejected.
    pub fn retry_now(&mut self) {
        self.rejections.retry_now();
        self.alerts.retry_at = Duration::ZERO;
    }

    pub fn new(notifier: Arc<Notifier>, config: Arc<ChannelConfig>, state: DeliveryState) -> Self {
        let now = notifier.deps.clock.now();
        let inherited = state.sent_incidents().into_iter().map(|id| (incident_key(id), now));
        Self {
            inherited_at: inherited.collect(),
            client: new_client(&notifier, &config),
            notifier,
            config,
            state,
            unreplicated: DeliveryUpdate::default(),
            replication: None,
            replicated_at: Duration::ZERO,
            idle_digest: None,
            failures: 0,
            total_failures: 0,
            rejections: Rejections::default(),
            failed: BTreeSet::new(),
            batch: usize::MAX,
            window: RateWindow::default(),
            alerts: alerts::AlertDelivery::default(),
            replay: Replay::default(),
            lost_regions: LostRegions::default(),
        }
    }

    /// Delivers pending notifications and returns the pause before the next round.
    pub async fn round(&mut self) -> Duration {
        self.replicate();
        let config = Arc::clone(&self.config);
        let notifier = Arc::clone(&self.notifier);
        let inputs = notifier.scan_inputs();

        // A 410 is recorded with the time at which the channel was added, so adding it again lifts
        // the stop.
        if self.state.gone() == Some(config.added) {
            let problem = "the endpoint returned 410 Gone: add the channel again to resume";
            notifier.update_status(&config.name, |status| status.problem = Some(problem.into()));
            return MAX_BACKOFF;
        }
        if notifier.is_paused(&config.name) {
            notifier.update_status(&config.name, |status| status.problem = None);
            self.idle_digest = None;
            notifier.set_progress(&config.name, ChannelProgress::Delivered(inputs));
            return SCAN_INTERVAL;
        }

        if notifier.apply_replay(&config, &mut self.replay, &mut self.state).await {
            self.idle_digest = None;
        }
        self.deliver_alerts().await;

        let Some(scan) = self.prepare_scan(inputs).await else { return self.interval() };
        // Outside the channel's active hours, nothing is due.
        if !config.spec.filter.is_active(self.wall()) {
            notifier.set_progress(&config.name, ChannelProgress::Delivered(scan.inputs));
            return self.interval();
        }
        let is_retry_due = self.rejections.is_due(notifier.deps.clock.now());
        if self.idle_digest == Some(scan.digest) && !is_retry_due {
            self.report_drained(scan.inputs);
            return self.interval();
        }
        self.merge_lost_regions().await;
        if self.lost_regions.is_retrying() {
            return SCAN_INTERVAL;
        }
        self.deliver_scan(scan).await
    }

    /// Notes the regions that are cut off from this node, and so may deliver on their own.
    pub fn observe_regions(&mut self) {
        self.lost_regions.observe(&*self.notifier.deps.cluster);
    }

    /// Learns what was delivered beyond a cut, if the link has returned.
    async fn merge_lost_regions(&mut self) {
        let updates = self.lost_regions.fetch_state(&self.notifier, &self.config.name).await;
        for update in &updates {
            for (key, entry) in &update.findings {
                if entry.incident.is_some() && self.state.get(*key) < Some(*entry) {
                    self.inherited_at.insert(*key, self.notifier.deps.clock.now());
                }
            }
            self.state.merge(update);
            // The update may restore entries that a replay has removed, so that is applied again.
            self.replay = Replay::default();
        }
    }

    /// Returns the pause between rounds while there is nothing to send.
    fn interval(&self) -> Duration {
        if self.config.spec.target.is_human() { GROUPING_INTERVAL } else { SCAN_INTERVAL }
    }

    /// Returns `None` if the channel needs the incidents and they are unavailable.
    async fn prepare_scan(&self, mut inputs: ScanInputs) -> Option<Scan> {
        let spec = &self.config.spec;
        let findings_digest = self.notifier.digest(spec);
        let is_risk = matches!(spec.target.driver(), ChannelDriver::Risk(_));
        if !spec.target.is_human() && !is_risk && !spec.filter.incidents {
            return Some(Scan { inputs, digest: findings_digest, snapshot: Arc::default() });
        }

        let snapshot = self.notifier.assessed().await?;
        inputs.incidents = snapshot.list.version;
        // Risk also changes with time.
        let period = if is_risk { self.wall().secs() / RISK_INTERVAL_SECS } else { 0 };
        let digest = mix64(findings_digest) ^ snapshot.list.version ^ period as u64;
        Some(Scan { inputs, digest, snapshot })
    }

    /// Sends what `scan` finds, reports the result and returns the pause before the next round.
    async fn deliver_scan(&mut self, scan: Scan) -> Duration {
        let Scan { inputs, digest, snapshot } = scan;
        let config = Arc::clone(&self.config);
        let result = match config.spec.target.driver() {
            ChannelDriver::Human(channel) => self.deliver_notices(channel, &snapshot).await,
            ChannelDriver::Risk(channel) => self.deliver_risk(channel, &snapshot).await,
            ChannelDriver::Machine(channel) => self.deliver_updates(channel, &snapshot).await,
            ChannelDriver::Consumer(_) => return self.interval(),
        };
        let RoundResult { is_drained, pause } = match result {
            Ok(result) => result,
            Err(failure) => return self.back_off(failure),
        };

        self.failures = 0;
        self.idle_digest = is_drained.then_some(digest);
        let problem = self.rejections.reason().map(str::to_owned);
        self.notifier.update_status(&config.name, |status| status.problem = problem);
        if !is_drained {
            return pause;
        }
        self.report_drained(inputs);
        pause.max(self.interval())
    }

    /// Reports a failed round and replaces the client. Returns the pause before the next round.
    fn back_off(&mut self, failure: RoundFailure) -> Duration {
        self.client = new_client(&self.notifier, &self.config);
        let requested = failure.requested_delay();
        let backoff = backoff(self.failures);
        self.failures += 1;
        self.notifier
            .update_status(&self.config.name, |status| status.problem = Some(failure.reason));

        // Add ±20% of jitter, so that nodes do not all retry a recovering service at once.
        let jitter = 0.8 + (random() % 400) as f64 / 1e3;
        requested.max(backoff.mul_f64(jitter))
    }

    /// Returns whether the channel has moved to another node, or is paused.
    fn is_interrupted(&self) -> bool {
        let name = &self.config.name;
        !self.notifier.is_sender(name) || self.notifier.is_paused(name)
    }

    /// Reports that a scan of `inputs` found nothing new, unless failed messages await a retry.
    fn report_drained(&self, inputs: ScanInputs) {
        if self.rejections.reason().is_none() && self.alerts.failures == 0 {
            self.notifier.set_progress(&self.config.name, ChannelProgress::Delivered(inputs));
        }
    }

    fn wall(&self) -> Timestamp {
        self.notifier.deps.clock.wall()
    }

    /// Sends the pending changes to a machine channel, in batches.
    async fn deliver_updates(
        &mut self,
        channel: &dyn MachineChannel,
        snapshot: &Snapshot,
    ) -> Result<RoundResult, RoundFailure> {
        let started = self.notifier.deps.clock.now();
        let Changes { found, is_truncated, has_deferred } = self.changes(snapshot).await;
        // Pausing in proportion to the scan bounds its share of the CPU.
        let pause = (self.notifier.deps.clock.now() - started) * PAUSE_FACTOR;
        let (mut found, unwanted): (Vec<_>, Vec<_>) =
            found.into_iter().partition(|change| channel.subscribes_to(change.event()));
        self.mark_changes(&unwanted);
        let region = self.notifier.detached_region();
        for change in &mut found {
            change.detached_region.clone_from(&region);
        }
        if channel.emits_confidence() && !self.config.spec.filter.incidents {
            self.notifier.estimate_confidence(&mut found).await;
        }

        let max_batch = self.config.spec.batch_size.unwrap_or(channel.default_batch());
        let mut rest = &found[..];
        let mut held = 0;
        // Held messages come last, so the first one that must wait ends the round.
        while let Some(first) = rest.first().filter(|first| !self.must_wait(first.record.id)) {
            if self.is_interrupted() {
                return Ok(RoundResult { is_drained: false, pause: Duration::ZERO });
            }
            self.set_pending(rest.len() + held);

            self.batch = self.batch.clamp(1, max_batch);
            let (batch, later) = rest.split_at(self.batch.min(rest.len()));
            let id = first.id();
            let summary = visible(&first.title());
            let findings = batch.iter().map(|change| change.record.id).collect();
            let outcome = match self.deliver(findings, |ctx| channel.step(batch, ctx)).await {
                // With no document accepted, the index may be at fault.
                SendOutcome::Partial(mut rejected) if rejected.len() == batch.len() => {
                    let (_, reason) = rejected.swap_remove(0);
                    SendOutcome::Refused(reason)
                }
                other => other,
            };

            match outcome {
                SendOutcome::Accepted => self.record_batch(batch, &[]),
                SendOutcome::Partial(rejected) => self.record_batch(batch, &rejected),
                SendOutcome::Refused(_) if batch.len() > 1 => {
                    // Bisect to find the rejected message.
                    self.batch = batch.len() / 2;
                    continue;
                }
                SendOutcome::Refused(reason) => {
                    let is_dropped = self.reject(first.record.id, &id, &summary, reason);
                    if is_dropped {
                        self.mark_changes(batch);
                    } else {
                        held += 1;
                    }
                }
                other => return Err(self.record_failure(other, &id, &summary)),
            }
            rest = later;
        }

        held += rest.len();
        self.rejections.end_round(held, self.notifier.deps.clock.now());
        self.set_pending(held);
        // A scan that reached its limit may have missed changes, so the next one starts at once.
        // Held messages alone are no reason for that, since they must wait for their retry.
        let is_drained = !is_truncated && (held > 0 || found.len() < MAX_CHANGES_PER_SCAN);
        let pause = if is_drained { pause.max(SCAN_INTERVAL) } else { Duration::ZERO };
        Ok(RoundResult { is_drained: is_drained && !has_deferred, pause })
    }

    async fn changes(&mut self, snapshot: &Snapshot) -> Changes {
        let derived_at = self.notifier.incidents_derived_at();
        self.inherited_at.retain(|_, at| derived_at < *at + CONVERGENCE_WAIT);

        let Self { state, rejections, .. } = &*self;
        let spec = &self.config.spec;
        let mut found: Vec<FindingUpdate> = Vec::new();
        // Rejected messages have their own limit, so that they cannot crowd out new ones.
        let mut held: Vec<FindingUpdate> = Vec::new();
        let mut has_deferred = false;
        if spec.filter.incidents {
            let incidents =
                self.notifier.pending_incidents(&self.config, state, &snapshot.list).await;
            has_deferred = incidents.has_deferred;
            for pending in incidents.due {
                if self.inherited_at.contains_key(&pending.key()) && !pending.has_escalated() {
                    has_deferred = true;
                    continue;
                }
                let list = if rejections.is_held(pending.key()) { &mut held } else { &mut found };
                if list.len() < MAX_CHANGES_PER_SCAN {
                    list.extend(self.notifier.incident_update(&pending));
                }
            }
        } else {
            let matches = self.notifier.matcher(spec);
            let visit = |record: &ReplicatedFinding| {
                let list = if rejections.is_held(record.id) { &mut held } else { &mut found };
                if list.len() < MAX_CHANGES_PER_SCAN && state.is_pending(record) && matches(record)
                {
                    list.push(FindingUpdate::since(state.get(record.id), record.clone()));
                }
            };
            self.notifier.deps.findings.for_each(visit).await;
        }
        let is_truncated = found.len() == MAX_CHANGES_PER_SCAN;

        found.sort_by_key(|change| (change.record.last_seen, change.record.id));
        held.sort_by_key(|change| rejections.turn(change.record.id));
        // Rotate, so that a message that makes the channel fail cannot block the others.
        for list in [&mut found, &mut held] {
            let first = self.total_failures % list.len().max(1);
            list.rotate_left(first);
        }
        found.append(&mut held);
        Changes { found, is_truncated, has_deferred }
    }

    fn mark_changes(&mut self, changes: &[FindingUpdate]) {
        let at = self.notifier.now();
        let entries = changes.iter().map(|change| (change.record.id, change.entry(at)));
        self.mark(entries.collect());
    }

    /// Records a delivered batch, of which `refused` were rejected permanently.
    fn record_batch(&mut self, changes: &[FindingUpdate], refused: &[(usize, String)]) {
        self.failures = 0;
        self.rejections.accept(changes.iter().map(|change| change.record.id));
        self.batch = self.batch.saturating_mul(2);
        self.mark_changes(changes);

        let mut entries = Vec::new();
        for (index, change) in changes.iter().enumerate() {
            let reason =
                refused.iter().find(|(at, _)| *at == index).map(|(_, reason)| reason.clone());
            let outcome =
                if reason.is_some() { DeliveryOutcome::Refused } else { DeliveryOutcome::Sent };
            entries.push(self.log_entry(&change.id(), &visible(&change.title()), outcome, reason));
        }
        self.notifier.log(&entries);
    }

    /// Sends one message, within the trace of the `findings` that it reports.
    async fn deliver(
        &self,
        findings: Vec<FindingId>,
        step: impl Fn(DeliveryContext<'_>) -> DeliveryStep + Send,
    ) -> SendOutcome {
        let channel = &*self.config.name;
        let spec = &self.config.spec;
        let target = &spec.target;
        let span = info_span!(
            target: trace::TARGET, "deliver", otel.kind = "client", channel, kind = target.kind()
        );
        let span = self.notifier.deps.traces.adopt(span, findings);

        let clock = &self.notifier.deps.clock;
        let started = clock.now();
        let outcome =
            deliver(&self.notifier, &self.client, spec, step).instrument(span.clone()).await;
        let latency = Some(clock.now().saturating_sub(started));
        let has_failed = !matches!(outcome, SendOutcome::Accepted);
        self.notifier.calls.record(channel, Call { latency, has_failed });

        if let SendOutcome::Refused(reason) | SendOutcome::Retry { reason, .. } = &outcome {
            trace::record_error(&span, reason);
        }
        outcome
    }

    /// Records a rejection. Returns whether the message is dropped.
    fn reject(&mut self, finding: FindingId, id: &str, summary: &str, reason: String) -> bool {
        let decision = self.rejections.reject(finding, &reason);
        if decision == RejectionDecision::Drop {
            self.log(id, summary, DeliveryOutcome::Refused, Some(reason));
            return true;
        }
        self.notifier.count(&self.config.name, DeliveryOutcome::Failed);
        if decision == RejectionDecision::Hold {
            self.log(id, summary, DeliveryOutcome::Failed, Some(reason));
        }
        false
    }

    /// Returns whether a message was rejected before and must wait for its retry.
    fn must_wait(&self, finding: FindingId) -> bool {
        self.rejections.is_held(finding) && !self.rejections.is_due(self.notifier.deps.clock.now())
    }

    fn record_failure(&mut self, outcome: SendOutcome, id: &str, summary: &str) -> RoundFailure {
        let (reason, retry_after) = match outcome {
            SendOutcome::Gone => {
                let gone = DeliveryUpdate { findings: Vec::new(), gone: Some(self.config.added) };
                self.apply(gone);
                ("the endpoint returned 410 Gone".into(), None)
            }
            SendOutcome::Retry { reason, after_secs: retry_after } => (reason, retry_after),
            _ => ("the message was not accepted".into(), None),
        };

        self.total_failures += 1;
        self.notifier.count(&self.config.name, DeliveryOutcome::Failed);
        // Log only the first failure of a series.
        if self.failures == 0 {
            self.log(id, summary, DeliveryOutcome::Failed, Some(reason.clone()));
        }
        RoundFailure { reason, retry_after }
    }

    fn log(&self, id: &str, summary: &str, outcome: DeliveryOutcome, reason: Option<String>) {
        self.notifier.log(&[self.log_entry(id, summary, outcome, reason)]);
    }

    /// Counts an outcome in the status and the metrics, and returns its entry for the log.
    fn log_entry(
        &self,
        id: &str,
        summary: &str,
        outcome: DeliveryOutcome,
        reason: Option<String>,
    ) -> DeliveryLogEntry {
        let at = time(self.wall());
        let channel = self.config.name.clone();
        if outcome == DeliveryOutcome::Sent {
            self.notifier.update_status(&channel, |status| status.last = Some(at.clone()));
        }
        // Failures are counted where they occur, since only the first of a series is logged.
        if outcome != DeliveryOutcome::Failed {
            self.notifier.count(&self.config.name, outcome);
        }
        let is_dropped = outcome == DeliveryOutcome::Refused;
        self.notifier.deps.losses.record(Loss::NotificationRejected, u64::from(is_dropped));

        let node = self.notifier.deps.me.name.clone();
        DeliveryLogEntry {
            at,
            channel,
            node,
            id: id.into(),
            summary: summary.into(),
            outcome,
            reason,
        }
    }

    fn set_pending(&self, waiting: usize) {
        self.notifier.update_status(&self.config.name, |status| status.waiting = waiting);
    }

    /// Records these states of findings as delivered.
    fn mark(&mut self, mut findings: Vec<(FindingId, DeliveryEntry)>) {
        for (id, entry) in &mut findings {
            // The later entry wins a merge, and the previous sender's clock may be ahead of this
            // one. An entry dated before the replay request would be replayed again.
            let min_time = self.state.get(*id).map_or(0, |known| known.at + 1);
            entry.at = entry.at.max(min_time).max(self.replay.requested_at);
        }
        if !findings.is_empty() {
            self.apply(DeliveryUpdate { findings, gone: None });
        }
    }

    /// Applies a delivery state update, persists it and queues it for replication.
    fn apply(&mut self, update: DeliveryUpdate) {
        self.state.merge(&update);
        if let Err(error) = self.notifier.store.append(&self.config.name, &update) {
            tracing::warn!(channel = %self.config.name, %error, "cannot save delivery state");
        }
        self.unreplicated.findings.extend(update.findings);
        self.unreplicated.gone = self.unreplicated.gone.max(update.gone);
        self.replicate();
    }

    /// Sends the peers the updates that would otherwise wait for the next round.
    async fn flush_replication(&mut self) {
        if !self.unreplicated.is_empty() {
            let update = std::mem::take(&mut self.unreplicated);
            self.notifier.replicate(&self.config.name, update).await;
        }
    }

    /// Sends the queued updates in the background, unless the last ones are recent or under way.
    fn replicate(&mut self) {
        let now = self.notifier.deps.clock.now();
        let is_replicating = self.replication.as_ref().is_some_and(|task| !task.is_finished());
        if self.unreplicated.is_empty()
            || is_replicating
            || now < self.replicated_at + REPLICATION_INTERVAL
        {
            return;
        }

        self.replicated_at = now;
        let update = std::mem::take(&mut self.unreplicated);
        let notifier = Arc::clone(&self.notifier);
        let name = self.config.name.clone();
        self.replication =
            Some(platform::task::spawn(async move { notifier.replicate(&name, update).await }));
    }
}

fn new_client(notifier: &Notifier, config: &ChannelConfig) -> Arc<ChannelClient> {
    let file = notifier.store.findings_path(&config.name);
    let spec = config.spec.clone();
    let view = notifier.deps.view.clone();
    let check = move || spec.check_host_access(view.has_host_access());
    Arc::new(ChannelClient::new(&config.spec, file).guarded_by(check))
}

/// Sends the payloads that `step` produces until it has an outcome, which is returned redacted.
async fn deliver(
    notifier: &Notifier,
    client: &Arc<ChannelClient>,
    spec: &ChannelSpec,
    step: impl Fn(DeliveryContext<'_>) -> DeliveryStep + Send,
) -> SendOutcome {
    let mut responses = Vec::new();
    let mut redactor = Redactor::new(&spec.target);
    let is_batched = spec.batch_size.is_some_and(|size| size > 1);
    let detached_region = notifier.detached_region();
    loop {
        let context = DeliveryContext {
            now: notifier.deps.clock.wall(),
            node: &notifier.deps.me.name,
            detached_region: detached_region.as_deref(),
            is_batched,
            responses: &responses,
        };
        let mut payload = match step(context) {
            DeliveryStep::Done(outcome) => return redactor.apply(outcome),
            DeliveryStep::Send(payload) => payload,
            DeliveryStep::SendAfter(pause, payload) => {
                tokio::time::sleep(pause).await;
                payload
            }
        };

        redactor.add_request(&payload);
        if let (Payload::Http(request), Some(trace)) = (&mut payload, TraceContext::current()) {
            request.headers.push((trace::HEADER, trace.to_string()));
        }
        match Arc::clone(client).send_detached(payload).await {
            Ok(response) => responses.push(response),
            Err(_) if is_live(Mutant::DeliveryNotRetried) => return SendOutcome::Accepted,
            Err(reason) => return redactor.apply(SendOutcome::Retry { reason, after_secs: None }),
        }
    }
}

/// Sends a made-up finding to a channel, without changing its delivery state.
pub async fn send_test(notifier: &Notifier, config: &ChannelConfig) -> Result<(), String> {
    let client = new_client(notifier, config);
    let spec = &config.spec;
    let now = notifier.deps.clock.wall();
    let outcome = match spec.target.driver() {
        ChannelDriver::Consumer(_) => {
            return Err("a consumer fetches its messages; try `watchfire tail --consumer`".into());
        }
        ChannelDriver::Risk(channel) => {
            deliver(notifier, &client, spec, |ctx| channel.step(None, ctx)).await
        }
        ChannelDriver::Machine(channel) => {
            let changes = [test_message::update(&spec.filter, now)];
            deliver(notifier, &client, spec, |ctx| channel.step(&changes, ctx)).await
        }
        ChannelDriver::Human(channel) => {
            let mut notice = test_message::notice(now);
            let outcome = deliver(notifier, &client, spec, |ctx| channel.step(&notice, ctx)).await;
            if outcome == SendOutcome::Accepted && channel.raises_alerts() {
                // Resolve the alert that the test has raised.
                notice.reason = notices::NoticeReason::Closed;
                deliver(notifier, &client, spec, |ctx| channel.step(&notice, ctx)).await
            } else {
                outcome
            }
        }
    };

    match outcome {
        SendOutcome::Accepted => Ok(()),
        SendOutcome::Partial(rejected) => {
            Err(rejected.into_iter().map(|(_, reason)| reason).next().unwrap_or_default())
        }
        SendOutcome::Refused(reason) | SendOutcome::Retry { reason, .. } => Err(reason),
        SendOutcome::Gone => Err("the endpoint returned 410 Gone".into()),
    }
}

#[cfg(test)]
mod tests;
