//! Delivers the changes of risk levels. The delivery state holds the last level of each entity.

use super::{DeliveryLoop, RoundFailure, RoundResult};
use crate::delivery_state::{DeliveryEntry, FindingState, risk_key};
use crate::filter::matches_entity;
use crate::limits::PAUSE_FACTOR;
use crate::message::DeliveryOutcome;
use crate::protocol::{RiskChange, RiskChannel, SendOutcome};
use domain::entity::Entity;
use incidents::Snapshot;
use risk::{EntityRisk, RiskIndex, RiskLevel};
use std::sync::Arc;
use std::time::Duration;
use text::visible;

impl DeliveryLoop {
    /// Returns the entities whose level differs from the one that was sent, or else from low.
    fn risk_changes(&self, index: &RiskIndex) -> Vec<RiskChange> {
        let (now, about) = (self.wall(), &self.config.spec.filter.about);
        let change = |entity: &Entity, level: RiskLevel, subject: &Entity| {
            let (key, levels) =
                (risk_key(entity), [RiskLevel::Low, RiskLevel::Medium, RiskLevel::High]);
            let sent = self.state.get(key);
            let previous = sent.and_then(|sent| {
                levels.into_iter().find(|it| it.severity() == sent.state.severity())
            });
            (level != previous.unwrap_or(RiskLevel::Low)).then(|| RiskChange {
                id: format!(
                    "{key}-{:x}-{}",
                    sent.map_or(self.config.added, |it| it.at),
                    level.name()
                ),
                risk: EntityRisk { entity: entity.clone(), ..index.risk(subject, now) },
                previous,
            })
        };
        let is_wanted =
            |it: &Entity| about.is_empty() || about.iter().any(|one| matches_entity(one, it));
        let own = index.scores(now).filter(|it| is_wanted(it.0));
        let own = own.filter_map(|(it, score)| change(it, RiskLevel::from_score(score), it));
        // An address that was reported before its host's name was known must fall again, too.
        let renamed = index.renamed().filter(|it| self.state.get(risk_key(it.0)).is_some());
        let renamed =
            renamed.filter_map(|(it, host)| change(it, index.risk(host, now).level(), host));
        own.chain(renamed).collect()
    }

    pub(super) async fn deliver_risk(
        &mut self,
        channel: &dyn RiskChannel,
        snapshot: &Snapshot,
    ) -> Result<RoundResult, RoundFailure> {
        let (config, clock) = (Arc::clone(&self.config), Arc::clone(&self.notifier.deps.clock));
        let (started, mut changes) = (clock.now(), self.risk_changes(&snapshot.assessment.risk));
        let pause = (clock.now() - started) * PAUSE_FACTOR;
        // Rotate, so that an event that makes the receiver fail cannot block the others.
        let first = self.total_failures % changes.len().max(1);
        changes.rotate_left(first);
        let mut held = 0;
        for (index, change) in changes.iter().enumerate() {
            if !self.notifier.is_sender(&config.name) || self.notifier.is_paused(&config.name) {
                return Ok(RoundResult { is_drained: false, pause: Duration::ZERO });
            }
            self.set_pending(changes.len() - index + held);
            let (key, level) = (risk_key(&change.risk.entity), change.risk.level());
            let summary = visible(&format!("Risk of {}: {}", change.risk.entity, level.name()));
            let is_done = !self.must_wait(key)
                && match self.deliver(Vec::new(), |ctx| channel.step(Some(change), ctx)).await {
                    SendOutcome::Accepted => {
                        self.failures = 0;
                        self.rejections.accept([key]);
                        self.log(&change.id, &summary, DeliveryOutcome::Sent, None);
                        true
                    }
                    SendOutcome::Refused(reason) => self.reject(key, &change.id, &summary, reason),
                    other => return Err(self.record_failure(other, &change.id, &summary)),
                };
            if is_done {
                let (at, state) =
                    (self.notifier.now(), FindingState::from_severity(level.severity()));
                self.mark(vec![(key, DeliveryEntry { at, notified_at: at, state })]);
            }
            held += usize::from(!is_done);
        }
        self.rejections.end_round(held, clock.now());
        self.set_pending(held);
        self.flush_replication().await;
        Ok(RoundResult { is_drained: true, pause })
    }
}
