//! Dispatches batches to the local shards, in both standalone and cluster mode. Each batch gets a
//! sequence number and its cross-shard context.
//!
//! Small batches are coalesced into messages of hundreds of events. This does not affect results:
//! each batch keeps its sequence number, models and rules.
//!
//! Dispatch waits while a shard has no credits (backpressure). A barrier gives the findings actor
//! the positions of all sources, so that positions, counts and findings are committed atomically.
//!
//! The *cross-shard context* of an event is computed here, because it depends on entities of
//! several shards. A source is *finite* if it ends, as a file does. Its batches wait for models in
//! training, so that results do not depend on timing.

use actors::detection::findings::{Barrier, FindingsMessage};
use actors::detection::models::ModelHost;
use actors::detection::provider::ValueProvider;
use actors::detection::{DivisionMessage, FeaturesMessage, ShardBatch};
use actors::mailbox::{CreditedRef, Inbox};
use actors::ports::Clock;
use detection::processor::DivisionNetworks;
use domain::entropy::mix64;
use domain::limits::{FINITE_JOIN_FACTOR, JOINED_EVENTS, MAX_BATCH_EVENTS, MAX_JOINED_BATCHES};
use domain::{EntityId, EventBatch, SiteId};
use features::identity::GlobalWindows;
use features::networks::InternalNetworks;
use features::state::StateEntry;
use features::{CrossShardState, EventContext};
use models::bundle::Bundle;
use parsers::{MAX_BATCH_WEIGHT, weight};
use rules::{PassedMatch, RuleSet};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// Batches that are being coalesced.
struct PendingBatch {
    batch: EventBatch,
    /// The cross-shard context of each event in `batch`, in the same order.
    context: Vec<EventContext>,
    /// The approximate memory of the events, in bytes.
    weight: usize,
    bundle: Option<Arc<Bundle>>,
    rules: Arc<RuleSet>,
    /// The time at which the first batch was read.
    read_at: Duration,
}

impl PendingBatch {
    /// `scale` multiplies the limits on events and batches.
    fn is_full(&self, scale: usize) -> bool {
        self.batch.events.len() >= JOINED_EVENTS * scale
            || self.batch.joined.len() >= MAX_JOINED_BATCHES * scale
            || self.weight >= MAX_BATCH_WEIGHT
    }

    /// Reserves room for all batches before the first join, to avoid copying on every doubling.
    fn reserve(&mut self, scale: usize) {
        if self.batch.joined.is_empty() {
            // The last batch to join may overshoot the limit. The bytes per event are estimated
            // from the first batch.
            let first = self.context.len().max(1);
            let additional = (JOINED_EVENTS * scale + MAX_BATCH_EVENTS).saturating_sub(first);
            let bytes = self.batch.bytes.len() / first * additional;
            self.batch.bytes.reserve(bytes.min(MAX_BATCH_WEIGHT));
            self.batch.events.reserve(additional);
            self.context.reserve(additional);
        }
    }

    /// Returns whether `next` can join. A message to a shard has one site, bundle and rule set.
    fn is_compatible(
        &self,
        next: &EventBatch,
        bundle: Option<&Arc<Bundle>>,
        rules: &Arc<RuleSet>,
    ) -> bool {
        self.batch.site == next.site
            && self.bundle.as_ref().map(Arc::as_ptr) == bundle.map(Arc::as_ptr)
            && Arc::ptr_eq(&self.rules, rules)
    }
}

/// Partitions batches by entity and sends them to the shards.
pub struct ShardDispatcher {
    pub shards: Vec<CreditedRef<FeaturesMessage>>,
    pub cross_shard: CrossShardState,
    networks: Arc<dyn ValueProvider<InternalNetworks>>,
    /// Whether batches may wait for models, which is only acceptable for finite sources.
    pub wait_for_models: bool,
    /// The number of batches dispatched, which is also the next sequence number.
    pub dispatched: u64,
    /// The number of times dispatch stalled on a shard without credits.
    pub stalls: u64,
    events: u64,
    pending: Option<PendingBatch>,
    findings: Inbox<FindingsMessage>,
    models: ModelHost,
    rules: Arc<dyn ValueProvider<RuleSet>>,
    /// The rules that were last announced to the findings actor.
    last_rules: Option<Arc<RuleSet>>,
    /// The roles of sites that were last announced to it.
    divisions: BTreeMap<SiteId, Option<DivisionNetworks>>,
    clock: Arc<dyn Clock>,
}

impl ShardDispatcher {
    pub fn new(
        shards: Vec<CreditedRef<FeaturesMessage>>,
        findings: Inbox<FindingsMessage>,
        models: ModelHost,
        rules: Arc<dyn ValueProvider<RuleSet>>,
        networks: Arc<dyn ValueProvider<InternalNetworks>>,
        wait_for_models: bool,
        clock: Arc<dyn Clock>,
    ) -> Self {
        Self {
            shards,
            cross_shard: CrossShardState::default(),
            networks,
            wait_for_models,
            dispatched: 0,
            stalls: 0,
            events: 0,
            pending: None,
            findings,
            models,
            last_rules: None,
            divisions: BTreeMap::new(),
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
    pub async fn dispatch(&mut self, batch: EventBatch) {
        self.dispatch_with(batch, &BTreeMap::new()).await;
    }

    /// Like [`Self::dispatch`], with the identity site's values for the logons at these offsets.
    ///
    /// The identity site's values are applied to the windows that were computed locally.
    pub async fn dispatch_with(
        &mut self,
        mut batch: EventBatch,
        global: &BTreeMap<u64, GlobalWindows>,
    ) {
        let read_at = self.clock.now();
        batch.sequence = self.dispatched;
        if self.wait_for_models && !self.models.is_ready(self.dispatched, self.events) {
            // Training may need the buffered events, so send them before waiting for it.
            self.flush().await;
            self.models.wait_ready(self.dispatched, self.events).await;
        }

        let bundle = self.models.bundle_for(self.dispatched, self.wait_for_models);
        let rules = self.rules();
        if let Some(pending) = &self.pending
            && !pending.is_compatible(&batch, bundle.as_ref(), &rules)
        {
            self.flush().await;
        }
        self.dispatched += 1;
        self.events += batch.events.len() as u64;

        self.add_context(&mut batch, &rules);
        let weight: usize = batch.events.iter().map(weight).sum();
        // Latency does not matter for finite sources, so they get larger messages.
        let scale = if self.wait_for_models { FINITE_JOIN_FACTOR } else { 1 };
        let context = self.observe(&batch, global, scale);
        match &mut self.pending {
            Some(pending) => {
                pending.batch.join(batch);
                pending.context = context;
                pending.weight += weight;
            }
            None => {
                self.pending = Some(PendingBatch { batch, context, weight, bundle, rules, read_at })
            }
        }

        if self.pending.as_ref().is_some_and(|pending| pending.is_full(scale)) {
            self.flush().await;
        }
    }

    fn add_context(&self, batch: &mut EventBatch, rules: &RuleSet) {
        let networks = self.networks.current();
        let tables = rules.context.current();
        // Attribute relayed requests to their clients first, so that the next steps describe the
        // client and not the proxy.
        tables.follow_proxies(&mut batch.events, networks.networks());
        self.cross_shard.mark_internal(batch, &networks);
        tables.enrich(&mut batch.events);
    }

    /// Makes the next batches of `site` pass matches to a parent site, if it has `networks`.
    pub fn set_division(&mut self, site: SiteId, networks: Option<DivisionNetworks>) {
        if self.divisions.get(&site).unwrap_or(&None) != &networks {
            self.divisions.insert(site, networks.clone());
            self.send_in_order(DivisionMessage::Role(site, networks));
        }
    }

    /// Counts copies of events that other parts of a divided site analyze, and correlates the
    /// `matches` that were passed for some of the rows.
    pub fn dispatch_copies(&mut self, mut batch: EventBatch, matches: Vec<(u32, PassedMatch)>) {
        let rules = self.rules();
        self.add_context(&mut batch, &rules);
        self.cross_shard.observe_copies(&batch);
        self.send_in_order(DivisionMessage::Copies(Arc::new(batch), matches));
    }

    fn send_in_order(&self, message: DivisionMessage) {
        let message = FindingsMessage::Division { before: self.dispatched, message };
        let _shutting_down = self.findings.send(message);
    }

    /// Takes the contexts of the pending events, and returns them followed by those of `batch`.
    fn observe(
        &mut self,
        batch: &EventBatch,
        global: &BTreeMap<u64, GlobalWindows>,
        scale: usize,
    ) -> Vec<EventContext> {
        let mut contexts = match &mut self.pending {
            Some(pending) => {
                pending.reserve(scale);
                std::mem::take(&mut pending.context)
            }
            None => Vec::new(),
        };
        let first_new = contexts.len();

        self.cross_shard.observe_into(batch, &mut contexts);
        for (event, context) in batch.events.iter().zip(&mut contexts[first_new..]) {
            if let Some(values) = global.get(&event.position.offset) {
                values.apply(&mut context.window);
            }
        }
        contexts
    }

    /// Sends each shard its rows of the pending batches.
    pub async fn flush(&mut self) {
        let Some(PendingBatch { batch, context, bundle, rules, read_at, .. }) = self.pending.take()
        else {
            return;
        };

        let mut rows_by_shard: BTreeMap<usize, Vec<u32>> = BTreeMap::new();
        for (row, event) in (0u32..).zip(&batch.events) {
            rows_by_shard.entry(self.shard(event.entity_id())).or_default().push(row);
        }

        let batch = Arc::new(batch);
        let contexts = Arc::new(context);
        let parts = rows_by_shard.len();
        for (shard, rows) in rows_by_shard {
            let shard_batch = ShardBatch {
                batch: Arc::clone(&batch),
                contexts: Arc::clone(&contexts),
                discarded: self.cross_shard.take_losses(),
                rows,
                parts,
                bundle: bundle.clone(),
                rules: Arc::clone(&rules),
                read_at,
            };
            let inbox = &self.shards[shard];
            if let Err(refused) = inbox.try_send(FeaturesMessage::Process(shard_batch)) {
                self.stalls += 1;
                inbox.send(refused.into_message()).await;
            }
        }
    }

    /// Returns the rules for the next batch, first announcing any change to the correlation stage.
    fn rules(&mut self) -> Arc<RuleSet> {
        let rules = self.rules.current();
        if !self.last_rules.as_ref().is_some_and(|last_rules| Arc::ptr_eq(&rules, last_rules)) {
            let message =
                FindingsMessage::Rules { from: self.dispatched, rules: Arc::clone(&rules) };
            // The findings actor is only gone during shutdown; its supervisor reports the reason.
            let _shutting_down = self.findings.send(message).is_err();
            self.last_rules = Some(Arc::clone(&rules));
        }
        rules
    }

    /// Requests the changed state of the window detectors, as of the batches dispatched so far, so
    /// that it can be saved. The findings actor holds that state.
    pub fn capture_windows(&self) -> oneshot::Receiver<Vec<StateEntry>> {
        let (reply, response) = oneshot::channel();
        // Without the findings actor, the receiver reports that the request was dropped.
        let _shutting_down =
            self.findings.send(FindingsMessage::TakeChanges { end: self.dispatched, reply });
        response
    }

    /// Restores such state, before the findings actor processes any later batch.
    pub fn restore_windows(&self, entries: Vec<StateEntry>) {
        let _shutting_down = self.findings.send(FindingsMessage::Restore(entries));
    }

    /// Ends the wait of a site's connections for its other logs. They are judged if this node still
    /// owns the site.
    pub fn report_idle(&self, site: SiteId, is_owned: bool) {
        let message = if is_owned {
            FindingsMessage::SiteIdle(site)
        } else {
            FindingsMessage::SiteMoved(site)
        };
        let _shutting_down = self.findings.send(message);
    }

    /// Resets the detection state of those whose personal data is to be erased, after the events
    /// that were dispatched before. The state has no date, so an erasure of any period covers it.
    pub async fn forget(&mut self, erasures: &Arc<erasure::Erasures>) {
        self.flush().await;
        self.cross_shard.forget(&|key| erasures.covers_profile(key, erasure::UNDATED));
        for shard in &self.shards {
            shard.send(FeaturesMessage::Forget(Arc::clone(erasures))).await;
        }
        let _shutting_down = self.findings.send(FindingsMessage::Forget(Arc::clone(erasures)));
    }

    /// Commits everything dispatched since the previous barrier, with the source `positions`.
    pub async fn barrier(&mut self, positions: Barrier) {
        self.flush().await;
        let message = FindingsMessage::Barrier { sequence: self.dispatched, barrier: positions };
        // The findings actor is only gone during shutdown; its supervisor reports the reason.
        let _shutting_down = self.findings.send(message).is_err();
    }
}
