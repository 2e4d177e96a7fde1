//! Scoring with a bounded cache of per-entity LSTM states.
//!
//! A state is a pure function of a row's history, so the cache only avoids recomputation. A cached
//! state is used only if its history is a prefix of the row's history, and the missing steps are
//! replayed. Scores therefore never depend on the cache contents.

use super::Sequence;
use super::lstm::{HIDDEN, LANES, LstmState};
use super::math::PARALLEL_ROWS;
use crate::block::{Block, History};
use crate::detector::{Error, RowScore, Scorer};
use domain::EntityId;
use domain::entropy::mix64;
use std::sync::Arc;

/// Cache associativity. A linear scan finds the least recently used entry in a set, and the hit
/// rate is close to that of a global LRU.
const WAYS: usize = 8;

/// Entities whose state a scorer caches, in 3.6 MB. A miss costs time, but changes no score.
const CACHED_ENTITIES: usize = 16_384;

/// An entity's state after the start symbol and `history`.
#[derive(Clone, Debug)]
struct CacheEntry {
    entity: EntityId,
    last_used: u64,
    history: History,
    state: LstmState,
}

/// A set-associative LRU cache of entity states, which grows up to `CACHED_ENTITIES`.
#[derive(Clone, Debug)]
pub struct StateCache {
    sets: Vec<Vec<CacheEntry>>,
    clock: u64,
    pub evicted: u64,
    /// Number of tokens fed to the network.
    pub steps: u64,
}

impl StateCache {
    /// Creates a cache for `entities` entities, rounded up to whole sets of eight.
    pub fn new(entities: usize) -> Self {
        let sets = vec![Vec::new(); entities.div_ceil(WAYS).max(1)];
        Self { sets, clock: 0, evicted: 0, steps: 0 }
    }

    pub fn clear(&mut self) {
        for set in &mut self.sets {
            set.clear();
        }
    }

    pub fn len(&self) -> usize {
        self.sets.iter().map(Vec::len).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.sets.iter().all(Vec::is_empty)
    }

    /// Returns the state after `history`, starting from a cached prefix if there is one.
    #[inline(always)]
    fn state(&mut self, model: &Sequence, entity: EntityId, history: &History) -> LstmState {
        self.clock += 1;
        // The high half of the product maps the hash to a set without a division.
        let set_index = (u128::from(mix64(entity.0)) * self.sets.len() as u128) >> 64;
        let set = &mut self.sets[set_index as usize];

        let fresh = || CacheEntry {
            entity,
            last_used: 0,
            history: History::default(),
            state: model.cell.initial_state(),
        };
        let way = match set.iter().position(|entry| entry.entity == entity) {
            Some(way) => way,
            None if set.len() < WAYS => {
                set.push(fresh());
                set.len() - 1
            }
            None => {
                let oldest = set.iter().enumerate().min_by_key(|(_, entry)| entry.last_used);
                let way = oldest.map_or(0, |(way, _)| way);
                self.evicted += 1;
                set[way] = fresh();
                way
            }
        };

        let entry = &mut set[way];
        let tokens = history.as_slice();
        if !tokens.starts_with(entry.history.as_slice()) {
            *entry = fresh();
        }
        for &token in &tokens[entry.history.as_slice().len()..] {
            model.cell.step(model.vocabulary.class(token), &mut entry.state);
            self.steps += 1;
        }

        entry.history = *history;
        entry.last_used = self.clock;
        entry.state
    }
}

/// The sequence model's scorer for one shard.
pub struct SequenceScorer {
    model: Arc<Sequence>,
    cache: StateCache,
    logits: Vec<[[f32; PARALLEL_ROWS]; LANES]>,
}

impl SequenceScorer {
    pub fn new(model: Arc<Sequence>) -> Self {
        Self { model, cache: StateCache::new(CACHED_ENTITIES), logits: Vec::new() }
    }

    /// Returns the state cache, for metrics and for tests that clear it.
    pub fn cache(&mut self) -> &mut StateCache {
        &mut self.cache
    }

    /// Appends the surprisal of each row. A token's *class* is its index in the model's vocabulary.
    /// This is inlined, with all of its callees, into one function per CPU feature set.
    #[inline(always)]
    fn score_rows(&mut self, block: &Block, out: &mut Vec<RowScore>) {
        let model = &self.model;
        out.reserve(block.len());
        for first in (0..block.len()).step_by(PARALLEL_ROWS) {
            let rows = first..block.len().min(first + PARALLEL_ROWS);
            let mut hidden = [[0.0; PARALLEL_ROWS]; HIDDEN];
            let mut classes = [0; PARALLEL_ROWS];
            for (lane, row) in rows.clone().enumerate() {
                let state = self.cache.state(model, block.entity[row], &block.history[row]);
                for (unit, value) in hidden.iter_mut().zip(state.hidden) {
                    unit[lane] = value;
                }
                classes[lane] = model.vocabulary.class(block.token[row]);
            }

            let surprisals = model.cell.surprisals(&hidden, &classes, &mut self.logits);
            out.extend(surprisals[..rows.len()].iter().copied().map(RowScore::Score));
        }
    }
}

impl Scorer for SequenceScorer {
    fn score(&mut self, block: &Block, out: &mut Vec<RowScore>) -> Result<(), Error> {
        out.clear();
        // An event class without tokens has no sequence to predict.
        if block.schema.tokens == 0 {
            out.resize(block.len(), RowScore::Abstain);
            return Ok(());
        }

        self.model.check_alphabet(block)?;
        crate::simd::vectorized(
            #[inline(always)]
            || self.score_rows(block, out),
        );
        Ok(())
    }
}
