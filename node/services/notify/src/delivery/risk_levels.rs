//! Delivers the changes of risk levels. The delivery state holds the last level of each entity.
//!
//! A change that the receiver rejects is held for a later round, until it is accepted or dropped.

use super::{DeliveryLoop, RoundFailure, RoundResult};
use crate::delivery_state::{DeliveryEntry, FindingState, risk_key};
use crate::filter::matches_entity;
use crate::limits::PAUSE_FACTOR;
use crate::message::DeliveryOutcome;
use crate::protocol::{RiskChange, RiskChannel, SendOutcome};
use domain::Timestamp;
use domain::entity::Entity;
use formatting::visible;
use incidents::Snapshot;
use incidents::risk::{EntityRisk, RiskIndex, RiskLevel};
use std::sync::Arc;
use std::time::Duration;

impl DeliveryLoop {
    /// Returns the entities whose level differs from the one that was sent, or else from low.
    fn risk_changes(&self, index: &RiskIndex) -> Vec<RiskChange> {
        let now = self.wall();
        let about = &self.config.spec.filter.about;

        let mut changes = Vec::new();
        for (entity, score) in index.scores(now) {
            if about.is_empty() || about.iter().any(|pattern| matches_entity(pattern, entity)) {
                let level = RiskLevel::from_score(score);
                changes.extend(self.risk_change(entity, level, entity, index, now));
            }
        }

        // The index lists a host under its name once that is known. If its address was reported
        // earlier, keep updating the address too, or the receiver would never see it fall.
        for (address, host) in index.renamed() {
            if self.state.get(risk_key(&address)).is_some() {
                let level = index.risk(&host, now).level();
                changes.extend(self.risk_change(&address, level, &host, index, now));
            }
        }

        // A detached region knows only a part of the risk, so any other level might lower the one
        // that the rest of the cluster has reported.
        if self.notifier.detached_region().is_some() {
            changes.retain(|change| change.risk.level() == RiskLevel::High);
        }
        changes
    }

    /// Returns the message for `entity` if `level` is news. `index` knows it as `indexed_as`.
    fn risk_change(
        &self,
        entity: &Entity,
        level: RiskLevel,
        indexed_as: &Entity,
        index: &RiskIndex,
        now: Timestamp,
    ) -> Option<RiskChange> {
        let key = risk_key(entity);
        let sent = self.state.get(key);
        // The delivery state stores a level as the corresponding severity.
        let previous = sent.and_then(|sent| {
            [RiskLevel::Low, RiskLevel::Medium, RiskLevel::High]
                .into_iter()
                .find(|level| level.severity() == sent.state.severity())
        });
        if level == previous.unwrap_or(RiskLevel::Low) {
            return None;
        }

        // This makes the ID the same on retries, but new when a level is reached again.
        let last_sent_at = sent.map_or(self.config.added, |sent| sent.at);
        Some(RiskChange {
            id: format!("{key}-{last_sent_at:x}-{}", level.name()),
            risk: EntityRisk { entity: entity.clone(), ..index.risk(indexed_as, now) },
            previous,
        })
    }

    /// Runs one round. The pause before the next is a multiple of the time spent finding the
    /// changes, which bounds the share of CPU time that this takes.
    pub(super) async fn deliver_risk(
        &mut self,
        channel: &dyn RiskChannel,
        snapshot: &Snapshot,
    ) -> Result<RoundResult, RoundFailure> {
        let clock = Arc::clone(&self.notifier.deps.clock);
        let started = clock.now();
        let mut changes = self.risk_changes(&snapshot.assessment.risk);
        let pause = (clock.now() - started) * PAUSE_FACTOR;
        // Rotate, so that an event that makes the receiver fail cannot block the others.
        let first = self.total_failures % changes.len().max(1);
        changes.rotate_left(first);

        let mut held = 0;
        for (index, change) in changes.iter().enumerate() {
            if self.is_interrupted() {
                return Ok(RoundResult { is_drained: false, pause: Duration::ZERO });
            }
            self.set_pending(changes.len() - index + held);
            let is_done = self.send_risk(channel, change).await?;
            if !is_done {
                held += 1;
            }
        }

        self.rejections.end_round(held, clock.now());
        self.set_pending(held);
        self.flush_replication().await;
        Ok(RoundResult { is_drained: true, pause })
    }

    /// Sends one change. Returns `false` if it stays pending because it was rejected.
    async fn send_risk(
        &mut self,
        channel: &dyn RiskChannel,
        change: &RiskChange,
    ) -> Result<bool, RoundFailure> {
        let key = risk_key(&change.risk.entity);
        if self.must_wait(key) {
            return Ok(false);
        }

        let level = change.risk.level();
        let summary = visible(&format!("Risk of {}: {}", change.risk.entity, level.name()));
        match self.deliver(Vec::new(), |ctx| channel.step(Some(change), ctx)).await {
            SendOutcome::Accepted => {
                self.failures = 0;
                self.rejections.accept([key]);
                self.log(&change.id, &summary, DeliveryOutcome::Sent, None);
            }
            SendOutcome::Refused(reason) => {
                let is_dropped = self.reject(key, &change.id, &summary, reason);
                if !is_dropped {
                    return Ok(false);
                }
            }
            other => return Err(self.record_failure(other, &change.id, &summary)),
        }

        // A dropped change is recorded too, so that it is not sent again.
        let at = self.notifier.now();
        let state = FindingState::from_severity(level.severity());
        let entry = DeliveryEntry { at, notified_at: at, state, ..DeliveryEntry::default() };
        self.mark(vec![(key, entry)]);
        Ok(true)
    }
}
