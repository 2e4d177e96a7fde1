//! Runs records through the stages of `detect` that rules depend on: decoding, windows, matching
//! and correlation.

use detection::engine::matches;
use detection::features::{Featurizer, Limits, Surroundings};
use detection::rules::{Correlator, EventView, RuleSet};
use host::{ByteSource, Place, ReadError};
use intake::{Decoder, Options, Quarantine};
use std::sync::Arc;
use threat::{RuleHit, SourceId};

/// Shard count used for the entity limits, so that they match those of a single-shard node.
const SHARDS: usize = 1;

/// A callback that receives each event with its rule hits, including correlations that fired on it.
pub type Each<'e> = &'e mut dyn FnMut(&EventView<'_>, Vec<RuleHit>);

/// The state of one log's replay through the rules.
pub struct Replay<'r> {
    rules: &'r RuleSet,
    decoder: Decoder,
    surroundings: Surroundings,
    featurizer: Featurizer,
    correlator: Correlator,
}

impl<'r> Replay<'r> {
    pub fn new(rules: &'r RuleSet, options: Options) -> Self {
        Self {
            rules,
            decoder: Decoder::new(SourceId(0), options),
            surroundings: Surroundings::default(),
            featurizer: Featurizer::new(Limits::per_shard(SHARDS)),
            correlator: Correlator::new(rules),
        }
    }

    /// Processes the next bytes of the log.
    pub fn push(&mut self, bytes: &[u8], each: Each<'_>) {
        self.decoder.push(bytes);
        self.judge(false, each);
    }

    /// Processes a whole log, decompressing it if necessary.
    pub fn read(&mut self, place: &Place, each: Each<'_>) -> Result<(), ReadError> {
        let mut source = ByteSource::open(place)?;
        let mut chunk = Vec::new();
        while source.read_chunk(&mut chunk)? > 0 {
            self.push(&chunk, each);
            chunk.clear();
        }
        Ok(())
    }

    /// Processes any buffered input and returns the records that could not be parsed.
    pub fn finish(mut self, each: Each<'_>) -> Quarantine {
        self.decoder.finish();
        self.judge(true, each);
        self.decoder.quarantine().clone()
    }

    fn judge(&mut self, flush: bool, each: Each<'_>) {
        while let Some(batch) = self.decoder.next_batch(flush) {
            let batch = Arc::new(batch);
            let around = self.surroundings.observe(&batch);
            let rows = (0..batch.events.len() as u32).collect();
            let features = self.featurizer.extract(&batch, rows, &around, None);
            let matched = matches(self.rules, &features);
            for ((event, window), matched) in
                batch.events.iter().zip(&features.windows).zip(matched)
            {
                let mut hits = matched.hits;
                hits.extend(matched.correlation.iter().flat_map(|it| self.correlator.feed(it)));
                each(&EventView::new(event, window, batch.raw(event)), hits);
            }
        }
    }
}
