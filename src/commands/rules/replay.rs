//! Records through what `detect` does up to the rules: decoding, windows, matching, correlations.

use detection::engine::matches;
use detection::features::{Featurizer, Limits, Surroundings};
use detection::rules::{Correlator, EventView, RuleSet};
use host::{ByteSource, Place, ReadError};
use intake::{Decoder, Options, Quarantine};
use std::sync::Arc;
use threat::{RuleHit, SourceId};

/// Entities whose windows are remembered, as of a node with one shard.
const SHARDS: usize = 1;

/// Takes each event with what it matched, correlations that fired with it included.
pub type Each<'e> = &'e mut dyn FnMut(&EventView<'_>, Vec<RuleHit>);

/// One log on its way through the rules.
pub struct Replay<'r> {
    rules: &'r RuleSet,
    decoder: Decoder,
    surroundings: Surroundings,
    featurizer: Featurizer,
    correlator: Correlator,
}

impl<'r> Replay<'r> {
    /// Nothing was read yet.
    pub fn new(rules: &'r RuleSet, options: Options) -> Self {
        Self {
            rules,
            decoder: Decoder::new(SourceId(0), options),
            surroundings: Surroundings::default(),
            featurizer: Featurizer::new(Limits::per_shard(SHARDS)),
            correlator: Correlator::new(rules),
        }
    }

    /// Takes the next bytes of the log.
    pub fn push(&mut self, bytes: &[u8], each: Each<'_>) {
        self.decoder.push(bytes);
        self.judge(false, each);
    }

    /// Takes a whole log, whatever it is packed in.
    pub fn read(&mut self, place: &Place, each: Each<'_>) -> Result<(), ReadError> {
        let mut source = ByteSource::open(place)?;
        let mut chunk = Vec::new();
        while source.read_chunk(&mut chunk)? > 0 {
            self.push(&chunk, each);
            chunk.clear();
        }
        Ok(())
    }

    /// The log has ended. Gives back what of it could not be read.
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
