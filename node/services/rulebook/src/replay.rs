//! Runs records through the stages of `detect` that rules depend on: decoding, windows, matching
//! and correlation.

use domain::{EventBatch, RuleHit, SourceId};
use host::{ByteSource, InputLocation, ReadError};
use parsers::{Decoder, DecoderOptions, Quarantine};
use rules::{Correlator, EventView, RuleSet, WindowValues};
use search::Replay;

/// A callback that receives each event with its rule hits, including correlations that fired on it.
pub type EventCallback<'e> = &'e mut dyn FnMut(&EventView<'_>, Vec<RuleHit>);

/// The state of one log's replay through the rules.
pub struct RuleReplay<'r> {
    rules: &'r RuleSet,
    decoder: Decoder,
    replay: Replay,
    /// If set, takes the place of `replay`.
    fixed: Option<FixedWindowReplay>,
}

/// Matches and correlates events that all have the same window values.
struct FixedWindowReplay {
    window: WindowValues,
    correlator: Correlator,
}

impl FixedWindowReplay {
    fn feed(&mut self, rules: &RuleSet, batch: &EventBatch, on_event: EventCallback<'_>) {
        for event in &batch.events {
            let view = EventView::new(event, &self.window, batch.raw(event));
            let matched = rules.evaluate(&view);

            let mut hits = matched.hits;
            if let Some(input) = &matched.correlation {
                hits.extend(self.correlator.feed(input));
            }
            on_event(&view, hits);
        }
    }
}

impl<'r> RuleReplay<'r> {
    pub fn new(rules: &'r RuleSet, options: DecoderOptions) -> Self {
        Self {
            rules,
            decoder: Decoder::new(SourceId(0), options),
            replay: Replay::new(rules),
            fixed: None,
        }
    }

    /// Gives every event these window values instead of computed ones, for a rule's test case.
    /// The events are then not enriched from context tables. Call it before the first input.
    pub fn set_window(&mut self, window: WindowValues) {
        self.fixed = Some(FixedWindowReplay { window, correlator: Correlator::new(self.rules) });
    }

    pub fn push(&mut self, bytes: &[u8], on_event: EventCallback<'_>) {
        self.decoder.push(bytes);
        self.evaluate(false, on_event);
    }

    /// Processes a whole log, decompressing it if necessary. Returns the damage that cost records.
    pub fn read(
        &mut self,
        input: &InputLocation,
        on_event: EventCallback<'_>,
    ) -> Result<Vec<String>, ReadError> {
        let mut source = ByteSource::open(input)?;
        let mut chunk = Vec::new();
        while source.read_chunk(&mut chunk)? > 0 {
            self.push(&chunk, on_event);
            chunk.clear();
        }
        Ok(if source.has_lost_records() { source.problems() } else { Vec::new() })
    }

    /// Processes any buffered input and returns the records that could not be parsed.
    pub fn finish(mut self, on_event: EventCallback<'_>) -> Quarantine {
        self.decoder.finish();
        self.evaluate(true, on_event);
        self.decoder.quarantine().clone()
    }

    fn evaluate(&mut self, flush: bool, on_event: EventCallback<'_>) {
        while let Some(batch) = self.decoder.next_batch(flush) {
            match &mut self.fixed {
                Some(fixed) => fixed.feed(self.rules, &batch, on_event),
                None => self.replay.feed(self.rules, batch, on_event),
            }
        }
    }
}
