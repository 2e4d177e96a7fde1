//! Delivers the messages about alerts. They have their own rate limit and backoff, so that they
//! cannot hold up findings.
//!
//! A human channel, such as chat or mail, gets rate-limited notices, and a machine channel, such as
//! a SIEM, gets events.

use super::{DeliveryLoop, RateWindow, RoundFailure, backoff, new_client};
use crate::alert_messages::AlertMessage;
use crate::alerts::{Alert, AlertKind};
use crate::channel::Channel;
use crate::config::ChannelSpec;
use crate::delivery_state::DeliveryEntry;
use crate::message::DeliveryOutcome;
use crate::notices::{IncidentNotice, NoticeReason, rate_limit};
use crate::protocol::{ChannelDriver, DeliveryContext, HumanChannel, MachineChannel, SendOutcome};
use actors::losses::Loss;
use domain::FindingId;
use std::sync::Arc;
use std::time::Duration;

/// Messages per round on a machine channel, after which findings have their turn.
const MAX_PER_ROUND: usize = 50;

#[derive(Default)]
pub(super) struct AlertDelivery {
    /// Failures since the last success.
    pub failures: u32,
    pub retry_at: Duration,
    window: RateWindow,
}

/// Returns a notice's delivery entries with the lead flag. It records that the alert was not just
/// part of a summary, so that its end is sent too.
fn lead_entries(notice: &IncidentNotice) -> Vec<(FindingId, DeliveryEntry)> {
    let mut marks = notice.marks.clone();
    for (_, entry) in &mut marks {
        entry.state = entry.state.with_lead(true);
    }
    marks
}

/// Returns whether a channel is for more than certain attacks or hosts, and so for alerts too.
fn is_general(spec: &ChannelSpec) -> bool {
    let filter = &spec.filter;
    filter.classes.is_empty() && filter.about.is_empty() && filter.query.is_none()
}

impl DeliveryLoop {
    /// Sends the pending alerts, unless the channel is backing off or outside its active hours. The
    /// channel's loop calls it repeatedly, and each call is one *round*.
    pub(super) async fn deliver_alerts(&mut self) {
        // Alerts describe the whole cluster, of which a detached region has an outdated picture.
        if self.notifier.detached_region().is_some() {
            return;
        }

        let now = self.notifier.deps.clock.now();
        if now < self.alerts.retry_at || !self.config.spec.filter.is_active(self.wall()) {
            return;
        }

        self.alerts.window.restart_if_elapsed(now);
        let sent_before = self.alerts.window.sent.len();
        let result = self.send_alerts().await;
        if self.alerts.window.sent.len() > sent_before {
            self.flush_replication().await;
        }

        let problem = match result {
            Ok(()) if self.alerts.failures == 0 => return,
            Ok(()) => {
                self.alerts.failures = 0;
                None
            }
            Err(failure) => {
                let delay = backoff(self.alerts.failures).max(failure.requested_delay());
                self.alerts.retry_at = now + delay;
                self.alerts.failures += 1;
                self.client = new_client(&self.notifier, &self.config);
                Some(failure.reason)
            }
        };
        self.notifier.update_status(&self.config.name, |status| status.problem = problem);
    }

    /// Returns whether an alert passes the channel's filter.
    fn is_wanted(&self, alert: &Alert) -> bool {
        let spec = &self.config.spec;
        let filter = &spec.filter;
        let min_severity = filter.severity.unwrap_or(spec.default_severity());
        // A new channel is not warned of the whole backlog.
        let is_backlog = alert.kind == AlertKind::ResponseTarget
            && alert.since.millis() < self.config.added
            && self.state.get(alert.key()).is_none();

        alert.severity >= min_severity
            && !is_backlog
            && (is_general(spec) || self.is_last_resort(alert))
    }

    /// Returns whether this channel must report a fault despite its filter, because no person would
    /// hear of it otherwise. It then also reports the fault's end.
    fn is_last_resort(&self, alert: &Alert) -> bool {
        let is_fault = !matches!(alert.kind, AlertKind::CriticalWindow | AlertKind::ResponseTarget);
        let has_general_channel = || {
            let mut channels = self.notifier.committed_configs();
            channels.any(|other| other.spec.target.is_human() && is_general(&other.spec))
        };

        is_fault
            && self.config.spec.target.is_human()
            && (self.state.get(alert.key()).is_some() || !has_general_channel())
    }

    /// Returns the pending messages. Alerts that were only part of a summary end without one.
    fn alert_messages(&mut self) -> Vec<AlertMessage> {
        let now = self.notifier.now();
        let (summarized, mut messages): (Vec<_>, Vec<_>) = self
            .notifier
            .alerts()
            .iter()
            .filter(|alert| self.is_wanted(alert))
            .filter_map(|alert| alert.pending(self.state.get(alert.key()), now))
            .partition(|message| message.was_summarized);
        self.mark(summarized.into_iter().flat_map(|message| message.notice.marks).collect());

        // Rotate, so that a message that the channel rejects cannot block the others.
        let first = self.alerts.failures as usize % messages.len().max(1);
        messages.rotate_left(first);
        messages
    }

    async fn send_alerts(&mut self) -> Result<(), RoundFailure> {
        let config = Arc::clone(&self.config);
        let messages = self.alert_messages();
        if !messages.is_empty() {
            // A crash must not leave the channel with an alert that this node cannot end.
            self.notifier.save_alerts().await;
        }

        match config.spec.target.driver() {
            ChannelDriver::Human(channel) => self.send_alert_notices(channel, messages).await,
            ChannelDriver::Machine(channel) => self.send_alert_events(channel, &messages).await,
            ChannelDriver::Consumer(_) | ChannelDriver::Risk(_) => Ok(()),
        }
    }

    async fn send_alert_notices(
        &mut self,
        channel: &dyn HumanChannel,
        messages: Vec<AlertMessage>,
    ) -> Result<(), RoundFailure> {
        let mut notices: Vec<_> = messages.into_iter().map(|message| message.notice).collect();
        // Notices over the rate limit become one summary, which can name only one kind of alert. So
        // send one kind per round, and prefer a kind that has a new alert.
        let kind = |notice: &IncidentNotice| notice.alert.as_ref().map(|alert| alert.kind);
        let urgent = notices.iter().min_by_key(|notice| notice.reason == NoticeReason::Closed);
        let urgent_kind = urgent.and_then(kind);
        notices.retain(|notice| kind(notice) == urgent_kind);
        notices.sort_by_key(|notice| std::cmp::Reverse(notice.incident.severity));

        for mut notice in rate_limit(notices, &self.alerts.window.sent) {
            notice.link = self.notifier.link(&notice);
            // The end of a reminder keeps its own lead, because it must not close the ticket.
            if notice.reason == NoticeReason::New
                && let Some(lead) = self.ticket_lead(&notice).await
            {
                notice.lead = lead;
                notice.since = notice.alert.as_ref().map_or(0, |alert| alert.since.millis());
            }

            let step = |ctx: DeliveryContext<'_>| channel.step(&notice, ctx);
            let outcome = self.deliver(Vec::new(), step).await;
            self.record_alert(&notice, &notice.id(), outcome)?;
        }
        Ok(())
    }

    /// Returns the lead of the ticket that this channel has for a reminder's incident.
    async fn ticket_lead(&self, reminder: &IncidentNotice) -> Option<FindingId> {
        let id = reminder.incident_id()?;
        let snapshot = self.notifier.assessed().await?;
        let is_lead = |id: &FindingId| self.state.get(*id).is_some_and(|own| own.state.is_lead());
        snapshot.list.resolve(id)?.findings().filter(is_lead).min()
    }

    async fn send_alert_events(
        &mut self,
        channel: &dyn MachineChannel,
        messages: &[AlertMessage],
    ) -> Result<(), RoundFailure> {
        for AlertMessage { notice, update, .. } in messages.iter().take(MAX_PER_ROUND) {
            if !self.notifier.is_sender(&self.config.name) {
                break;
            }
            let Some(alert) = &notice.alert else { break };
            let event_type = &alert.event.kind;
            if !channel.subscribes_to(event_type) {
                self.mark(lead_entries(notice));
                continue;
            }

            let step = |ctx: DeliveryContext<'_>| channel.alert_step(alert, update, ctx);
            let outcome = self.deliver(Vec::new(), step).await;
            self.record_alert(notice, &update.id(), outcome)?;
        }
        Ok(())
    }

    /// Logs an accepted message and marks it as delivered. Any other outcome fails the round, so a
    /// rejected alert is retried and never dropped.
    fn record_alert(
        &mut self,
        notice: &IncidentNotice,
        id: &str,
        outcome: SendOutcome,
    ) -> Result<(), RoundFailure> {
        let undelivered = match outcome {
            SendOutcome::Accepted => None,
            SendOutcome::Partial(mut rejected) if self.config.spec.target.is_human() => {
                let is_mail = matches!(self.config.spec.target, Channel::Mail(_));
                self.notifier.deps.losses.record(Loss::MailRecipientRejected, u64::from(is_mail));
                rejected.pop().map(|(_, reason)| reason)
            }
            SendOutcome::Refused(reason) => {
                let retry = SendOutcome::Retry { reason, after_secs: None };
                return Err(self.record_failure(retry, id, &notice.title()));
            }
            other => return Err(self.record_failure(other, id, &notice.title())),
        };

        self.log(id, &notice.title(), DeliveryOutcome::Sent, undelivered);
        self.alerts.window.sent.push(notice.priority());
        if let NoticeReason::Overflow(more) = notice.reason {
            self.notifier.deps.losses.record(Loss::NotificationSummarized, more as u64);
            self.mark(notice.marks.clone());
        } else {
            self.mark(lead_entries(notice));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::ChannelConfig;
    use crate::delivery_state::DeliveryState;
    use crate::tests::{TestNode, hostile_notice};
    use domain::Timestamp;

    #[tokio::test(flavor = "multi_thread")]
    async fn missing_ticket_does_not_count_as_a_rejected_email() {
        let node = TestNode::start().await;
        let spec: ChannelSpec = serde_json::from_value(serde_json::json!({
            "target": { "kind": "jira", "url": "https://jira.example", "project": "SOC",
                        "user": "ann@a.example", "token": "t" },
        }))
        .unwrap();
        let config = ChannelConfig::new("soc", spec, "me", Timestamp::default(), "salt".into());
        let notifier = Arc::clone(&node.service);
        let mut delivery =
            DeliveryLoop::new(notifier, Arc::new(config.unwrap()), DeliveryState::default());

        let outcome = SendOutcome::Partial(vec![(0, "no issue has the label".into())]);
        assert!(delivery.record_alert(&hostile_notice(), "id", outcome).is_ok());

        assert_eq!(node.service.deps.losses.total(Loss::MailRecipientRejected), 0);
        node.end().await;
    }
}
