//! Dispatches batches to the local shards, in both standalone and cluster mode. Each batch gets a
//! sequence number and its cross-shard context.
//!
//! Small batches are coalesced into messages of hundreds of events. This does not affect results:
//! each batch keeps its sequence number, models and rules.
//!
//! Dispatch waits while a shard has no credits (backpressure). A barrier gives the findings actor
//! the positions of all sources, so that positions, counts and findings are committed atomically.

use actors::detection::current::Current;
use actors::detection::models::ModelHost;
use actors::detection::threats::{Barrier, ThreatsMessage};
use actors::detection::{Deal, FeaturesMessage};
use actors::mailbox::{CreditedRef, Inbox};
use actors::ports::Clock;
use detection::bundle::Bundle;
use detection::features::{Around, Surroundings};
use detection::rules::RuleSet;
use intake::{BATCH_BYTES, weight};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use threat::entropy::mix64;
use threat::limits::{BATCH_EVENTS, JOINED_BATCHES, JOINED_EVENTS};
use threat::{EntityId, EventBatch};

/// Batches that are being coalesced.
struct Hand {
    batch: EventBatch,
    around: Vec<Around>,
    weight: usize,
    bundle: Option<Arc<Bundle>>,
    rules: Arc<RuleSet>,
    /// The time at which the first batch was read.
    read_at: Duration,
}

impl Hand {
    fn is_full(&self) -> bool {
        self.batch.events.len() >= JOINED_EVENTS
            || self.batch.joined.len() >= JOINED_BATCHES
            || self.weight >= BATCH_BYTES
    }

    fn goes_with(&self, bundle: Option<&Arc<Bundle>>, rules: &Arc<RuleSet>) -> bool {
        self.bundle.as_ref().map(Arc::as_ptr) == bundle.map(Arc::as_ptr)
            && Arc::ptr_eq(&self.rules, rules)
    }
}

/// Partitions batches by entity and sends them to the shards.
pub struct Dealer {
    /// The features actor of each shard.
    pub shards: Vec<CreditedRef<FeaturesMessage>>,
    /// The state that spans shards.
    pub surroundings: Surroundings,
    /// Whether batches may wait for models, which is only acceptable for finite sources.
    pub patient: bool,
    /// The number of batches dispatched.
    pub dealt: u64,
    /// The number of times dispatch stalled on a shard without credits.
    pub held_back: u64,
    /// The number of events dispatched.
    events: u64,
    hand: Option<Hand>,
    threats: Inbox<ThreatsMessage>,
    models: ModelHost,
    rules: Arc<dyn Current<RuleSet>>,
    /// The rules used for the previous batch.
    matched: Option<Arc<RuleSet>>,
    clock: Arc<dyn Clock>,
}

impl Dealer {
    pub fn new(
        shards: Vec<CreditedRef<FeaturesMessage>>,
        threats: Inbox<ThreatsMessage>,
        models: ModelHost,
        rules: Arc<dyn Current<RuleSet>>,
        patient: bool,
        clock: Arc<dyn Clock>,
    ) -> Self {
        Self {
            shards,
            surroundings: Surroundings::default(),
            patient,
            dealt: 0,
            held_back: 0,
            events: 0,
            hand: None,
            threats,
            models,
            matched: None,
            rules,
            clock,
        }
    }

    /// Returns the local shard of an entity. The ID is rehashed, because reusing the bits that
    /// select the node would leave some local shards empty.
    pub fn shard(&self, id: EntityId) -> usize {
        EntityId(mix64(id.0)).shard(self.shards.len())
    }

    /// Dispatches a non-empty batch. Either all of it is dispatched or the node exits. The batch
    /// may be buffered until [`Self::flush`] or a barrier.
    pub async fn deal(&mut self, mut batch: EventBatch) {
        let read_at = self.clock.now();
        batch.sequence = self.dealt;
        if self.patient && !self.models.is_ready(self.dealt, self.events) {
            self.flush().await;
            self.models.ready(self.dealt, self.events).await;
        }
        let (bundle, rules) = (self.models.bundle_for(self.dealt, self.patient), self.rules());
        if self.hand.as_ref().is_some_and(|hand| !hand.goes_with(bundle.as_ref(), &rules)) {
            self.flush().await;
        }
        self.dealt += 1;
        self.events += batch.events.len() as u64;
        let mut around = self.surroundings.observe(&batch);
        let weight = batch.events.iter().map(weight).sum();
        match &mut self.hand {
            Some(hand) => {
                // Reserve once, to avoid copying on every doubling.
                if hand.batch.joined.is_empty() {
                    let first = hand.around.len().max(1);
                    let room = (JOINED_EVENTS + BATCH_EVENTS).saturating_sub(first);
                    hand.batch
                        .bytes
                        .reserve((hand.batch.bytes.len() / first * room).min(BATCH_BYTES));
                    hand.batch.events.reserve(room);
                    hand.around.reserve(room);
                }
                hand.batch.join(batch);
                hand.around.append(&mut around);
                hand.weight += weight;
            }
            None => self.hand = Some(Hand { batch, around, weight, bundle, rules, read_at }),
        }
        if self.hand.as_ref().is_some_and(Hand::is_full) {
            self.flush().await;
        }
    }

    /// Sends the buffered batches to the shards.
    pub async fn flush(&mut self) {
        let Some(Hand { batch, around, bundle, rules, read_at, .. }) = self.hand.take() else {
            return;
        };
        let mut rows: BTreeMap<usize, Vec<u32>> = BTreeMap::new();
        for (row, event) in (0u32..).zip(&batch.events) {
            rows.entry(self.shard(event.entity_id())).or_default().push(row);
        }
        let (batch, around, parts) = (Arc::new(batch), Arc::new(around), rows.len());
        for (shard, rows) in rows {
            let (batch, around, bundle) = (Arc::clone(&batch), Arc::clone(&around), bundle.clone());
            let rules = Arc::clone(&rules);
            let discarded = self.surroundings.take_losses();
            let deal = Deal { batch, around, discarded, rows, parts, bundle, rules, read_at };
            let to = &self.shards[shard];
            if let Err(refused) = to.try_send(FeaturesMessage::Deal(deal)) {
                self.held_back += 1;
                to.send(refused.into_message()).await;
            }
        }
    }

    /// Returns the rules for the next batch, first announcing any change to the correlation stage.
    fn rules(&mut self) -> Arc<RuleSet> {
        let rules = self.rules.now();
        if !self.matched.as_ref().is_some_and(|matched| Arc::ptr_eq(&rules, matched)) {
            let message = ThreatsMessage::Rules(self.dealt, Arc::clone(&rules));
            // The findings actor is only gone during shutdown; its supervisor reports the reason.
            let _ending = self.threats.send(message).is_err();
            self.matched = Some(Arc::clone(&rules));
        }
        rules
    }

    /// Commits everything dispatched since the previous barrier, together with the source
    /// `positions`.
    pub async fn barrier(&mut self, positions: Barrier) {
        self.flush().await;
        let message = ThreatsMessage::Barrier(self.dealt, positions);
        // The findings actor is only gone during shutdown; its supervisor reports the reason.
        let _ending = self.threats.send(message).is_err();
    }
}
