//! Per-shard entity state, and the extraction of feature blocks from a shard's rows of a batch.
//!
//! A *hot* entity is in the bounded table of recently active ones, and has full windows. Many more
//! keep a *compact* state, which survives their eviction. A *pair* is a source's traffic to one
//! server and port. Table updates take a key and then the ID of the owning entity, by which
//! checkpoints are divided.

mod checkpoint;

use crate::cross_shard::EventContext;
use crate::rows::{self, FeatureRow, api_calls, processes};
use crate::source_state::{CompactState, PairState, SourceState, TEN_MINUTES};
use crate::source_windows;
use crate::state::{Agents, PortsOnHost, Repeats, Subdomains};
use crate::table::{Hour, StateTable, Table, TableLosses};
use crate::timelines::{Timelines, WINDOW_SKEW};
use crate::window_fields::{WindowField, WindowValues};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{Dns, Flow, Http};
use domain::limits::{MAX_COMPACT_ENTITIES, MAX_HOT_ENTITIES};
use domain::{Body, Endpoint, EntityId, Event, EventBatch, EventClass, MemoryBudget, SiteId};
use models::block::{Block, History, Token};
use models::bundle::Bundle;
use models::schema::Schema;
use models::schemas;
use models::tokens;
use ndarray::Array2;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Number of pairs tracked per hot entity. A workstation has a few dozen active peers and ports.
const PAIRS_PER_HOT: usize = 4;

const FLOWS: Timelines<SourceState> =
    Timelines { time: |source| source.flows.started_at(), skew: WINDOW_SKEW };
const QUERIES: Timelines<SourceState> =
    Timelines { time: |source| source.queries.started_at(), skew: WINDOW_SKEW };
const PAIRS: Timelines<PairState> =
    Timelines { time: |pair| (pair.count > 0).then_some(pair.last), skew: WINDOW_SKEW };
const PORTS: Timelines<PortsOnHost> =
    Timelines { time: |ports| ports.0.started_at(), skew: WINDOW_SKEW };
const NAMES: Timelines<Subdomains> =
    Timelines { time: |names| names.0.started_at(), skew: WINDOW_SKEW };
const AGENTS: Timelines<Agents> =
    Timelines { time: |hosts| hosts.0.started_at(), skew: WINDOW_SKEW };

/// Capacity limits for one shard's entity state.
#[derive(Clone, Copy, Debug)]
pub struct FeatureLimits {
    pub hot: usize,
    pub compact: usize,
}

impl FeatureLimits {
    /// Divides the node's limits among its shards.
    pub fn per_shard(shards: usize) -> Self {
        let shards = shards.max(1);
        Self {
            hot: MAX_HOT_ENTITIES.div_ceil(shards),
            compact: MAX_COMPACT_ENTITIES.div_ceil(shards),
        }
    }

    #[must_use]
    pub fn within(self, memory: MemoryBudget) -> Self {
        Self { hot: memory.scale(self.hot), compact: memory.scale(self.compact) }
    }
}

/// The rows of a [`FeatureBatch`] that belong to one event class.
#[derive(Debug)]
pub struct ClassBlock {
    pub class: EventClass,
    pub block: Block,
    /// The index in [`FeatureBatch::rows`] of each row of `block`, ascending.
    pub positions: Vec<u32>,
}

/// A shard's rows of one batch, with all inputs for the detectors, rules and ensemble.
#[derive(Debug)]
pub struct FeatureBatch {
    pub batch: Arc<EventBatch>,
    /// Indices of this shard's events in the batch.
    pub rows: Vec<u32>,
    /// Window fields of each row.
    pub windows: Vec<WindowValues>,
    /// For each row, the number of earlier similar events (same service and state) from its source.
    pub repeats: Vec<u32>,
    /// The same rows as model input, in one block per class.
    pub blocks: Vec<ClassBlock>,
    /// The bundle that scores this batch. All voters of a verdict use the same bundle.
    pub bundle: Option<Arc<Bundle>>,
}

/// An event's place among the earlier events of its entity.
struct SequenceContext {
    history: History,
    token: Token,
    /// The number of earlier similar events.
    repeats: u32,
}

/// The columns of a [`Block`] while its rows are added.
struct BlockBuilder {
    numeric: Vec<f32>,
    categories: Vec<u64>,
    entity: Vec<EntityId>,
    token: Vec<Token>,
    history: Vec<History>,
    time: Vec<domain::Timestamp>,
    positions: Vec<u32>,
}

impl BlockBuilder {
    fn with_capacity(schema: &Schema, rows: usize) -> Self {
        Self {
            numeric: Vec::with_capacity(rows * schema.numeric.len()),
            categories: Vec::with_capacity(rows * schema.categories.len()),
            entity: Vec::with_capacity(rows),
            token: Vec::with_capacity(rows),
            history: Vec::with_capacity(rows),
            time: Vec::with_capacity(rows),
            positions: Vec::with_capacity(rows),
        }
    }
}

/// A shard's entity state and feature extractor.
pub struct Featurizer {
    schemas: BTreeMap<EventClass, Arc<Schema>>,
    hot: StateTable<SourceState>,
    compact: StateTable<CompactState>,
    pairs: StateTable<PairState>,
    ports_on_host: StateTable<PortsOnHost>,
    subdomains: StateTable<Subdomains>,
    agents: StateTable<Agents>,
    repeats: StateTable<Repeats>,
    /// The cohort that the tables charge new entries to.
    cohort: u8,
    /// The hour that the tables are set to.
    hour: Option<Hour>,
    row: FeatureRow,
}

impl Featurizer {
    pub fn new(limits: FeatureLimits) -> Self {
        let pairs = limits.hot * PAIRS_PER_HOT;
        Self {
            schemas: schemas::all(),
            hot: StateTable::new(limits.hot),
            compact: StateTable::new(limits.compact),
            pairs: StateTable::new(pairs),
            ports_on_host: StateTable::new(limits.hot),
            subdomains: StateTable::new(limits.hot),
            agents: StateTable::new(limits.hot),
            repeats: StateTable::new(pairs),
            cohort: 0,
            hour: None,
            row: FeatureRow::default(),
        }
    }

    pub fn hot_entities(&self) -> usize {
        self.hot.len()
    }

    pub fn compact_entities(&self) -> usize {
        self.compact.len()
    }

    fn tables(&mut self) -> [&mut dyn Table; 7] {
        let Self { hot, compact, pairs, ports_on_host, subdomains, agents, repeats, .. } = self;
        [hot, compact, pairs, ports_on_host, subdomains, agents, repeats]
    }

    /// Makes the following lookups and updates apply to `site`, because sites share the tables.
    fn select_site(&mut self, site: SiteId) {
        for table in self.tables() {
            table.set_site(site);
        }
    }

    #[inline]
    fn select_cohort_and_hour(&mut self, cohort: u8, hour: Hour) {
        if self.cohort == cohort && self.hour == Some(hour) {
            return;
        }

        self.cohort = cohort;
        self.hour = Some(hour);
        for table in self.tables() {
            table.set_cohort(cohort);
            table.set_hour(hour);
        }
    }

    /// Resets the state under the selected keys.
    pub fn forget(&mut self, is_selected: &dyn Fn(u64) -> bool) {
        for table in self.tables() {
            table.forget(is_selected);
        }
    }

    /// Returns the state that this shard has discarded since the last call.
    pub fn take_losses(&mut self) -> TableLosses {
        self.tables().into_iter().map(Table::take_losses).sum()
    }

    /// Updates the state with the given rows of a batch, in order, and returns their features.
    /// `contexts` has one entry per event in the batch.
    pub fn extract(
        &mut self,
        batch: &Arc<EventBatch>,
        rows: Vec<u32>,
        contexts: &[EventContext],
        bundle: Option<Arc<Bundle>>,
    ) -> FeatureBatch {
        self.select_site(batch.site);
        let mut builders: BTreeMap<EventClass, BlockBuilder> = BTreeMap::new();
        self.prefetch(rows.iter().map(|index| &batch.events[*index as usize]));
        let mut windows: Vec<_> =
            rows.iter().map(|index| contexts[*index as usize].window).collect();
        let mut repeats = Vec::with_capacity(rows.len());

        for (position, (&index, window)) in rows.iter().zip(&mut windows).enumerate() {
            let event = &batch.events[index as usize];
            let context = &contexts[index as usize];
            let entity = event.entity_id();
            self.select_cohort_and_hour(context.cohort, Hour::of(event.time));

            let sequence = self.update_state(event, entity, window);
            rows::fill(event, event.raw.len as usize, window, &mut self.row);

            let class = event.class();
            let remaining = rows.len() - position;
            let builder = builders
                .entry(class)
                .or_insert_with(|| BlockBuilder::with_capacity(&self.schemas[&class], remaining));
            builder.numeric.extend_from_slice(&self.row.numeric);
            builder.categories.extend_from_slice(&self.row.categories);
            builder.entity.push(entity);
            builder.token.push(sequence.token);
            builder.history.push(sequence.history);
            builder.time.push(event.time);
            builder.positions.push(position as u32);

            // The models do not flag an event with many repeats. The flows of a flood, whatever
            // their source, and a device's retries of an old password always count as such.
            let is_explained = window.is_flood_surge() || window.is_old_password(event);
            repeats.push(if is_explained { u32::MAX } else { sequence.repeats });
        }

        let build = |(class, builder)| self.build_block(class, builder, bundle.as_deref());
        let blocks = builders.into_iter().map(build).collect();
        FeatureBatch { batch: Arc::clone(batch), rows, windows, repeats, blocks, bundle }
    }

    fn build_block(
        &self,
        class: EventClass,
        builder: BlockBuilder,
        bundle: Option<&Bundle>,
    ) -> ClassBlock {
        let schema = Arc::clone(&self.schemas[&class]);
        let BlockBuilder { numeric, categories, entity, token, history, time, positions } = builder;
        let raw = to_matrix(entity.len(), schema.numeric.len(), numeric);
        let categories = to_matrix(entity.len(), schema.categories.len(), categories);
        let encoded = match bundle.and_then(|bundle| bundle.classes.get(&class)) {
            Some(models) => models.encoder.encode(raw.view(), categories.view()),
            None => Array2::zeros((entity.len(), 0)),
        };

        let block = Block { schema, raw, categories, encoded, entity, token, history, time };
        ClassBlock { class, block, positions }
    }

    /// Loads the entries for `events` from the two tables that outgrow the cache.
    fn prefetch<'e>(&self, events: impl Iterator<Item = &'e Event>) {
        let keys = events.filter(|event| matches!(event.body, Body::Flow(_))).filter_map(|event| {
            let entity = event.entity_id();
            let dst = event.dst.as_ref()?;
            Some((pair_key(event, entity, dst), peer_key(entity, dst)))
        });

        let (pairs, peers): (Vec<u64>, Vec<u64>) = keys.unzip();
        self.pairs.prefetch(&pairs);
        self.ports_on_host.prefetch(&peers);
    }

    /// Returns the full state of an entity. One that was not hot starts from its compact state.
    #[inline]
    fn hot_source(&mut self, entity: EntityId) -> &mut SourceState {
        let compact = &mut self.compact;
        let mut evicted = None;
        let source = self.hot.entry_by(
            entity.0,
            entity.0,
            || SourceState {
                compact: compact.get(entity.0).copied().unwrap_or_default(),
                ..SourceState::default()
            },
            |old, _| evicted = Some(old),
        );
        if let Some(old) = evicted {
            // Only the compact part of the evicted entity remains to be checkpointed. It needs no
            // owner here, because `take_changed` uses its key.
            compact.mark(old, 0);
        }

        source
    }

    /// Updates all state with one event, and completes its window values.
    fn update_state(
        &mut self,
        event: &Event,
        entity: EntityId,
        window: &mut WindowValues,
    ) -> SequenceContext {
        let source = self.hot_source(entity);
        source.compact.count_event(event.time);
        window
            .set(WindowField::SrcAge, event.time.since(source.compact.first_seen).max(0.0) as f32);

        let port = event.dst.as_ref().and_then(|dst| dst.port);
        let token = event_token(event, port);
        let history = match token_class(&event.body) {
            None => History::default(),
            Some(class) => {
                let before = source.histories[class];
                source.histories[class].push(token);
                before
            }
        };

        match &event.body {
            // A flood does not count for its sources, which may be forged or innocent reflectors.
            _ if window.is_flood_surge() => {}
            Body::Flow(flow) => {
                self.update_peers(event, flow, entity, window);
                let source = FLOWS.touch(&mut self.hot, entity.0, entity.0, event);
                source_windows::update_flow(source, event, flow, window);
            }
            Body::Dns(dns) => {
                let source = QUERIES.touch(&mut self.hot, entity.0, entity.0, event);
                source_windows::update_dns(source, event, dns, window);
                self.update_dns(event, dns, entity, window);
            }
            Body::Http(http) => self.update_http(event, http, entity, window),
            // These events have no byte counts.
            Body::Tls(_) | Body::Authentication(_) => self.update_pair(event, entity, 0.0, window),
            _ => {}
        }

        let Repeats(count) =
            self.repeats.touch_by(repeat_key(event, entity, token, port), entity.0);
        let repeats = *count;
        *count = repeats.saturating_add(1);

        // Keep the compact copy current, so that an eviction from the hot table cannot lose it.
        if let Some(source) = self.hot.get(entity.0) {
            *self.compact.touch(entity.0) = source.compact;
        }
        SequenceContext { history, token, repeats }
    }

    /// Counts an event for its pair, and sets the fields by which rules recognize beacons.
    fn update_pair(
        &mut self,
        event: &Event,
        entity: EntityId,
        bytes: f32,
        window: &mut WindowValues,
    ) {
        let Some(dst) = &event.dst else { return };
        let key = pair_key(event, entity, dst);
        let pair = PAIRS.touch(&mut self.pairs, key, entity.0, event);
        pair.add(event.time, bytes);

        window.set(WindowField::PairCount, pair.count as f32);
        window.set(WindowField::PairInterval, pair.gaps.mean());
        window.set(WindowField::PairIntervalCv, pair.gaps.variation());
        window.set(WindowField::PairBytesCv, pair.bytes.variation());
        window.set(WindowField::PairRegularity, pair.regularity);
        window.set(WindowField::PairAge, event.time.since(pair.first).max(0.0) as f32);
        window.set(WindowField::PairBytes, pair.bytes.mean() * pair.count as f32);
    }

    /// Counts a flow for its pair, and among the ports that its source tried on the destination.
    fn update_peers(
        &mut self,
        event: &Event,
        flow: &Flow,
        entity: EntityId,
        window: &mut WindowValues,
    ) {
        let bytes = flow.sent().unwrap_or(0) as f32 + flow.received().unwrap_or(0) as f32;
        self.update_pair(event, entity, bytes, window);

        let Some(dst) = &event.dst else { return };
        let key = peer_key(entity, dst);
        let PortsOnHost(ports) = PORTS.touch(&mut self.ports_on_host, key, entity.0, event);
        if let Some(port) = dst.port {
            ports.record(event.time, TEN_MINUTES, u64::from(port));
        }
        // The field may already hold the higher count of the source's IPv6 network.
        window.raise(WindowField::SrcPortsOnHost10m, ports.estimate());

        let sent = flow.sent().unwrap_or(0) as f32;
        window.set(WindowField::UploadRatio, sent / (flow.received().unwrap_or(0) as f32 + 1.0));
    }

    /// Counts the distinct names that a source queried under one domain, which reveal a tunnel.
    fn update_dns(
        &mut self,
        event: &Event,
        dns: &Dns,
        entity: EntityId,
        window: &mut WindowValues,
    ) {
        let Some(query) = &dns.query else { return };
        let key = mix64(entity.0 ^ hash_bytes(rows::zone(query).as_bytes()));
        let Subdomains(names) = NAMES.touch(&mut self.subdomains, key, entity.0, event);
        names.record(event.time, TEN_MINUTES, hash_bytes(query.as_bytes()));
        window.set(WindowField::DnsSubdomains10m, names.estimate());
        window.set(
            WindowField::DnsSubdomainsRatio10m,
            names.estimate() / window.get(WindowField::DnsQueries10m).max(1.0),
        );

        let longest = query.split('.').max_by_key(|label| label.len()).unwrap_or_default();
        window.set(WindowField::DnsQueryEntropy, rows::entropy(longest));
        window.set(WindowField::DnsQueryLength, query.len() as f32);
    }

    /// Counts a request for its pair, and the hosts that its source reached with this user agent.
    fn update_http(
        &mut self,
        event: &Event,
        http: &Http,
        entity: EntityId,
        window: &mut WindowValues,
    ) {
        let bytes =
            http.request_bytes.unwrap_or(0) as f32 + http.response_bytes.unwrap_or(0) as f32;
        self.update_pair(event, entity, bytes, window);

        let (Some(agent), Some(host)) = (&http.user_agent, &http.host) else { return };
        // A crawler that visits many virtual hosts of one server is not one of the site's clients.
        if event.is_from_access_log() {
            return;
        }

        let key = mix64(entity.0 ^ hash_bytes(agent.as_bytes()));
        let Agents(hosts) = AGENTS.touch(&mut self.agents, key, entity.0, event);
        hosts.record(event.time, TEN_MINUTES, hash_bytes(host.as_bytes()));
        window.set(WindowField::HttpHostsUa10m, hosts.estimate());
    }
}

/// Returns a key that is equal for the similar events of a source.
#[inline]
fn repeat_key(event: &Event, entity: EntityId, token: Token, port: Option<u16>) -> u64 {
    let service = mix64(u64::from(token) | u64::from(rows::port_category(port)) << 16);
    let program = event.process().map_or(0, |process| processes::program_hash(&process));
    mix64(entity.0 ^ service) ^ event.class() as u64 ^ api_calls::repeat_hash(event) ^ program
}

/// Returns the key of a source's traffic of one class to a server and port.
fn pair_key(event: &Event, entity: EntityId, dst: &Endpoint) -> u64 {
    // A name identifies a server that has many addresses, or that is behind a proxy.
    let name = event.server_name().map(|name| hash_bytes(name.as_bytes()));
    let server = name.unwrap_or_else(|| dst.host.hash64());
    mix64(entity.0 ^ server.rotate_left(17))
        ^ mix64(u64::from(dst.port.unwrap_or(0)) << 8 | event.class() as u64)
}

/// Returns the key of a source's flows to all ports of a host.
fn peer_key(entity: EntityId, dst: &Endpoint) -> u64 {
    mix64(entity.0 ^ dst.host.hash64().rotate_left(29))
}

fn to_matrix<T: Default>(rows: usize, width: usize, values: Vec<T>) -> Array2<T> {
    // `fill` produces `width` values per row, which its test checks for every class.
    Array2::from_shape_vec((rows, width), values).unwrap_or_else(|_| Array2::default((rows, width)))
}

/// Returns the index of a class's history in [`SourceState::histories`].
const fn token_class(body: &Body) -> Option<usize> {
    Some(match body {
        Body::Flow(_) => 0,
        Body::Dns(_) => 1,
        Body::Http(_) => 2,
        Body::Tls(_) => 3,
        Body::Authentication(_) => 4,
        _ => return None,
    })
}

fn event_token(event: &Event, port: Option<u16>) -> Token {
    match &event.body {
        Body::Flow(flow) => tokens::flow(flow, port),
        Body::Dns(dns) => tokens::dns(dns),
        Body::Http(http) => tokens::http(http),
        Body::Tls(tls) => tokens::tls(tls, port),
        Body::Authentication(auth) => tokens::authentication(auth),
        _ => 0,
    }
}
