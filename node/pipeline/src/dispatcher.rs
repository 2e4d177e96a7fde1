//! Deals batches to the shards of this process, for `detect` and for nodes alike: numbered, with
//! what is known around their events, and with credits.
//!
//! Small batches are joined, so that a message has hundreds of events. That changes no result: each
//! keeps its number, its models and its rules.
//!
//! When a shard has no credit, dealing waits (back-pressure). A barrier tells the threats actor the
//! positions of all sources before a batch, so that positions, counts and threats are committed
//! together.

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

/// Batches that wait for more to be joined with.
struct Hand {
    batch: EventBatch,
    around: Vec<Around>,
    weight: usize,
    bundle: Option<Arc<Bundle>>,
    rules: Arc<RuleSet>,
    /// When the first was read.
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

/// The dealer.
pub struct Dealer {
    /// The features actor of each shard.
    pub shards: Vec<CreditedRef<FeaturesMessage>>,
    /// What no shard sees alone.
    pub surroundings: Surroundings,
    /// Sources end: batches may wait for models.
    pub patient: bool,
    /// Batches dealt.
    pub dealt: u64,
    /// Times that a shard's credits were gone and dealing stopped.
    pub held_back: u64,
    /// Events dealt.
    events: u64,
    hand: Option<Hand>,
    threats: Inbox<ThreatsMessage>,
    models: ModelHost,
    rules: Arc<dyn Current<RuleSet>>,
    /// The rules of the last batch; none before the first.
    matched: Option<Arc<RuleSet>>,
    clock: Arc<dyn Clock>,
}

impl Dealer {
    /// Deals to these actors, with these models and rules.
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

    /// Where an entity is judged: by other bits of its id than those that choose a node of a
    /// cluster, which would leave some of its shards without entities.
    pub fn shard(&self, id: EntityId) -> usize {
        EntityId(mix64(id.0)).shard(self.shards.len())
    }

    /// Deals a batch that has events. It is dealt whole, or the node ends. It may wait here for
    /// further ones until [`Self::flush`] or a barrier.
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
                // Once, or all is copied each time that it has doubled.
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

    /// Sends what waits here to the shards: no more is at hand.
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

    /// The rules for the next batch; correlations learn of others before they get it.
    fn rules(&mut self) -> Arc<RuleSet> {
        let rules = self.rules.now();
        if !self.matched.as_ref().is_some_and(|matched| Arc::ptr_eq(&rules, matched)) {
            let message = ThreatsMessage::Rules(self.dealt, Arc::clone(&rules));
            // Without a threats actor the node is ending; its supervisor says why.
            let _ending = self.threats.send(message).is_err();
            self.matched = Some(Arc::clone(&rules));
        }
        rules
    }

    /// Has everything recorded that was dealt since the last barrier: all sources stand so now.
    pub async fn barrier(&mut self, positions: Barrier) {
        self.flush().await;
        let message = ThreatsMessage::Barrier(self.dealt, positions);
        // Without a threats actor the node is ending; its supervisor says why.
        let _ending = self.threats.send(message).is_err();
    }
}
