//! The actor of one notification channel. It runs on every node, and delivers on one at a time.
//!
//! The delivering node is the channel's *sender*, and replicates its delivery state so that a
//! successor continues where it stopped.

use super::config::ChannelConfig;
use super::delivery::{DeliveryLoop, send_test};
use super::detached::Mandate;
use super::limits::{REFRESH_INTERVAL, SCAN_INTERVAL};
use super::mailbox::ChannelMessage;
use super::message::{ChannelStatus, DeliveryLogEntry, DeliveryOutcome, NotifyResponse};
use super::notifier::Notifier;
use super::progress::ChannelProgress;
use super::protocol::ChannelDriver;
use actors::behavior::{Behavior, Context, Handled};
use cluster::topology::Peer;
use domain::lock;
use formatting::time;
use serde::Serialize;
use std::sync::Arc;
use std::time::Duration;

/// The published status of a [`ChannelActor`].
#[derive(Clone, Serialize)]
pub struct ChannelActorStatus {
    kind: String,
    is_sender: bool,
    #[serde(flatten)]
    delivery: Option<ChannelStatus>,
}

/// Owns a channel's delivery state while this node is its sender.
pub struct ChannelActor {
    notifier: Arc<Notifier>,
    config: Arc<ChannelConfig>,
    /// Present while this node is the sender, and has merged the delivery state of its peers.
    delivery: Option<DeliveryLoop>,
    /// The time at which the delivery state is merged with that of the peers again.
    refresh_at: Duration,
    /// The time of the next round, which a backoff may put minutes ahead.
    round_at: Duration,
    /// The mandate at the last round.
    mandate: Option<Mandate>,
    /// The peers that were alive at the last round.
    live_peers: Vec<Peer>,
}

impl ChannelActor {
    pub const fn new(notifier: Arc<Notifier>, config: Arc<ChannelConfig>) -> Self {
        Self {
            notifier,
            config,
            delivery: None,
            refresh_at: Duration::ZERO,
            round_at: Duration::ZERO,
            mandate: None,
            live_peers: Vec::new(),
        }
    }

    /// Fetches the delivery state of the peers that have appeared, in the background.
    fn catch_up(&mut self, cx: &mut Context<ChannelMessage>) {
        let live = self.notifier.deps.cluster.live_peers();
        let appeared: Vec<Peer> =
            live.iter().filter(|peer| !self.live_peers.contains(peer)).cloned().collect();
        self.live_peers = live;
        if !appeared.is_empty() {
            cx.spawn(Arc::clone(&self.notifier).catch_up(self.config.name.clone(), appeared));
        }
    }

    /// Takes over, serves or gives up the channel. Returns the pause before the next round.
    async fn deliver(&mut self) -> Duration {
        let notifier = &self.notifier;
        let name = &self.config.name;
        // A consumer fetches its messages through the API, so there is nothing to send.
        if let ChannelDriver::Consumer(_) = self.config.spec.target.driver() {
            notifier.set_progress(name, ChannelProgress::Fetched);
            return REFRESH_INTERVAL;
        }

        let mandate = notifier.mandate(name);
        let now = notifier.deps.clock.now();
        // Another node may have delivered while this actor was suspended.
        let has_moved = std::mem::replace(&mut self.mandate, mandate) != mandate;
        if (has_moved || now >= self.refresh_at)
            && let Some(ended) = self.delivery.take()
        {
            ended.finish().await;
        }

        if mandate.is_none() {
            notifier.clear_status(name);
            return SCAN_INTERVAL;
        }
        if let Some(delivery) = &mut self.delivery {
            delivery.observe_regions();
            if now >= self.round_at {
                let pause = delivery.round().await;
                self.round_at = notifier.deps.clock.now() + pause;
            }
            // A backoff must not hide the start or the end of a cut.
            return self.round_at.saturating_sub(notifier.deps.clock.now()).min(SCAN_INTERVAL);
        }

        let state = notifier.merged_state(name).await;
        let problem = state.as_ref().err().map(ToString::to_string);
        notifier.update_status(name, |status| status.problem = problem);
        let Ok(state) = state else { return SCAN_INTERVAL };
        let delivery = DeliveryLoop::new(Arc::clone(notifier), Arc::clone(&self.config), state);
        self.delivery = Some(delivery);
        self.refresh_at = now + REFRESH_INTERVAL;
        self.round_at = now;
        Duration::ZERO
    }
}

impl Behavior for ChannelActor {
    type Message = ChannelMessage;
    type Status = ChannelActorStatus;

    fn start(&mut self, cx: &mut Context<ChannelMessage>) {
        cx.schedule(Duration::ZERO, ChannelMessage::Deliver);
    }

    async fn handle(
        &mut self,
        message: ChannelMessage,
        cx: &mut Context<ChannelMessage>,
    ) -> Handled {
        match message {
            ChannelMessage::Deliver => {
                self.catch_up(cx);
                let pause = self.deliver().await;
                cx.schedule(pause, ChannelMessage::Deliver);
            }
            // After a test of the channel, pending notifications are retried without a backoff.
            ChannelMessage::Tested => {
                if let Some(delivery) = &mut self.delivery {
                    delivery.retry_now();
                    self.round_at = Duration::ZERO;
                }
                cx.schedule(Duration::ZERO, ChannelMessage::Deliver);
            }
        }
        Ok(())
    }

    fn status(&self) -> ChannelActorStatus {
        ChannelActorStatus {
            kind: self.config.spec.target.kind(),
            is_sender: self.delivery.is_some(),
            delivery: lock(&self.notifier.statuses).get(&self.config.name).cloned(),
        }
    }
}

/// Sends a test message and logs the result, which the caller may not wait for.
pub async fn test(notifier: &Notifier, config: &ChannelConfig) -> NotifyResponse {
    let tested = send_test(notifier, config).await;
    notifier.log(&[DeliveryLogEntry {
        at: time(notifier.deps.clock.wall()),
        channel: config.name.clone(),
        node: notifier.deps.me.name.clone(),
        id: "test".into(),
        summary: "Test message".into(),
        outcome: if tested.is_ok() { DeliveryOutcome::Sent } else { DeliveryOutcome::Failed },
        reason: tested.clone().err(),
    }]);
    tested.map_or_else(NotifyResponse::Failed, |()| NotifyResponse::Done)
}
