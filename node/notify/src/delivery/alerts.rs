//! Delivers the messages about alerts. They have their own rate limit and backoff, so that
//! they cannot hold up findings.

use super::{DeliveryLoop, RoundFailure, new_client};
use crate::alert_messages::AlertMessage;
use crate::alerts::{Alert, AlertKind};
use crate::delivery_state::DeliveryEntry;
use crate::limits::{
    INITIAL_BACKOFF, MAX_BACKOFF, MAX_MESSAGES, MAX_RETRY_AFTER_SECS, RATE_WINDOW,
};
use crate::message::DeliveryOutcome;
use crate::notices::{IncidentNotice, NoticeReason, rate_limit};
use crate::protocol::{ChannelDriver, DeliveryContext, SendOutcome};
use actors::losses::Loss;
use std::sync::Arc;
use std::time::Duration;

/// Messages per round on a machine channel, after which findings have their turn.
const MAX_PER_ROUND: usize = 50;

#[derive(Default)]
pub(super) struct AlertDelivery {
    /// Failures since the last success.
    pub failures: u32,
    pub retry_at: Duration,
    /// The start of the rate limit window, and the messages sent in it.
    window: (Duration, usize),
}

impl DeliveryLoop {
    pub(super) async fn deliver_alerts(&mut self) {
        let now = self.notifier.deps.clock.now();
        if now < self.alerts.retry_at || !self.config.spec.filter.is_active(self.wall()) {
            return;
        }
        if now >= self.alerts.window.0 + RATE_WINDOW {
            self.alerts.window = (now, 0);
        }
        let sent = self.alerts.window.1;
        let result = self.send_alerts().await;
        if self.alerts.window.1 > sent {
            self.flush_replication().await;
        }
        let problem = match result {
            Ok(()) if std::mem::take(&mut self.alerts.failures) == 0 => return,
            Ok(()) => None,
            Err(RoundFailure { reason, retry_after }) => {
                let backoff = INITIAL_BACKOFF * 2u32.pow(self.alerts.failures.min(16));
                let asked = Duration::from_secs(retry_after.unwrap_or(0).min(MAX_RETRY_AFTER_SECS));
                self.alerts.retry_at = now + backoff.min(MAX_BACKOFF).max(asked);
                self.alerts.failures += 1;
                self.client = new_client(&self.notifier, &self.config);
                Some(reason)
            }
        };
        self.notifier.update_status(&self.config.name, |status| status.problem = problem);
    }

    /// Returns the pending messages that pass the channel's filter.
    fn alert_messages(&mut self) -> Vec<AlertMessage> {
        let (spec, now) = (&self.config.spec, self.notifier.now());
        let (filter, alerts) = (&spec.filter, self.notifier.alerts());
        // A channel for certain attacks or hosts is not meant for operational problems.
        let is_general =
            filter.classes.is_empty() && filter.about.is_empty() && filter.query.is_none();
        let min_severity = filter.severity.unwrap_or(spec.default_severity());
        let wanted = alerts.iter().filter(|it| is_general && it.severity >= min_severity);
        // A new channel is not warned of the whole backlog.
        let is_backlog = |it: &&Alert| {
            it.kind == AlertKind::ResponseTarget
                && it.since.millis() < self.config.added
                && self.state.get(it.key()).is_none()
        };
        let pending = wanted
            .filter(|it| !is_backlog(it))
            .filter_map(|it| it.pending(self.state.get(it.key()), now));
        let (unnamed, mut messages): (Vec<_>, Vec<_>) = pending.partition(|it| it.was_summarized);
        self.mark(unnamed.into_iter().flat_map(|it| it.notice.marks).collect());
        // Rotate, so that a message that the channel rejects cannot block the others.
        let first = self.alerts.failures as usize % messages.len().max(1);
        messages.rotate_left(first);
        messages
    }

    async fn send_alerts(&mut self) -> Result<(), RoundFailure> {
        let (config, messages) = (Arc::clone(&self.config), self.alert_messages());
        match config.spec.target.driver() {
            ChannelDriver::Human(channel) => {
                let mut notices: Vec<_> = messages.into_iter().map(|it| it.notice).collect();
                // A summary is about one kind, so the others wait for the next round.
                let kind = |it: &IncidentNotice| it.alert.as_ref().map(|alert| alert.kind);
                let urgent = notices.iter().min_by_key(|it| it.reason == NoticeReason::Closed);
                let first = urgent.and_then(kind);
                notices.retain(|notice| kind(notice) == first);
                notices.sort_by_key(|notice| std::cmp::Reverse(notice.incident.severity));
                let capacity = MAX_MESSAGES.saturating_sub(self.alerts.window.1);
                for notice in rate_limit(notices, capacity) {
                    let step = |ctx: DeliveryContext<'_>| channel.step(&notice, ctx);
                    let outcome = self.deliver(Vec::new(), step).await;
                    self.record_alert(&notice, &notice.id(), outcome)?;
                }
            }
            ChannelDriver::Machine(channel) => {
                for AlertMessage { notice, update, .. } in messages.iter().take(MAX_PER_ROUND) {
                    let is_sender = self.notifier.is_sender(&config.name);
                    let Some(alert) = notice.alert.as_ref().filter(|_| is_sender) else { break };
                    if !channel.subscribes_to(&alert.event.0) {
                        let marks = notice.marks.iter().map(|(id, entry)| {
                            (*id, DeliveryEntry { state: entry.state.with_lead(true), ..*entry })
                        });
                        self.mark(marks.collect());
                        continue;
                    }
                    let step = |ctx: DeliveryContext<'_>| channel.alert_step(alert, update, ctx);
                    let outcome = self.deliver(Vec::new(), step).await;
                    self.record_alert(notice, &update.id(), outcome)?;
                }
            }
            ChannelDriver::Consumer(_) | ChannelDriver::Risk(_) => {}
        }
        Ok(())
    }

    fn record_alert(
        &mut self,
        notice: &IncidentNotice,
        id: &str,
        outcome: SendOutcome,
    ) -> Result<(), RoundFailure> {
        let undelivered = match outcome {
            SendOutcome::Accepted => None,
            SendOutcome::Partial(mut rejected) if self.config.spec.target.is_human() => {
                self.notifier.deps.losses.record(Loss::MailRecipientRejected, 1);
                rejected.pop().map(|(_, reason)| reason)
            }
            SendOutcome::Refused(reason) => {
                return Err(self.record_failure(
                    SendOutcome::Retry(reason, None),
                    id,
                    &notice.title(),
                ));
            }
            other => return Err(self.record_failure(other, id, &notice.title())),
        };
        self.log(id, &notice.title(), DeliveryOutcome::Sent, undelivered);
        self.alerts.window.1 += 1;
        let mut marks = notice.marks.clone();
        match notice.reason {
            NoticeReason::Overflow(more) => {
                self.notifier.deps.losses.record(Loss::NotificationSummarized, more as u64);
            }
            _ => marks.iter_mut().for_each(|(_, it)| it.state = it.state.with_lead(true)),
        }
        self.mark(marks);
        Ok(())
    }
}
