//! Decodes the streams of a request side by side, a bounded portion at a time.

use super::{IngestPosition, OnRejection, PushOutcome};
use archive::{PositionedBatch, Received};
use datapath::limits::{CHUNK_BYTES, MAX_APPEND_WEIGHT};
use datapath::protocol::message::quarantine_samples;
use datapath::receiver::accounting::Tally;
use domain::Timestamp;
use parsers::{Decoder, RecordNotes};
use pipeline::parallel_decoding;
use pipeline::recognition::UntypedCounts;
use rules::RuleSet;

/// The progress in the records of one stream.
pub(super) struct StreamReader<'a> {
    pub decoder: Decoder,
    /// The records that the decoder has not seen yet.
    unread: &'a [u8],
    start: &'a IngestPosition,
    is_trusted: bool,
    /// The stream's offset after the last batch.
    offset: u64,
    /// The latest event time in the last batch.
    reached: Option<Timestamp>,
    is_exhausted: bool,
    /// The current portion.
    batches: Vec<PositionedBatch>,
    notes: RecordNotes,
    tally: Tally,
    kinds: UntypedCounts,
}

/// Fills the readers' portions with as many batches as the data path takes at once, always from the
/// stream that is furthest behind in time.
pub(super) async fn read_ahead(readers: &mut [StreamReader<'_>], on_rejection: OnRejection<'_>) {
    let mut weight = 0;
    while weight < MAX_APPEND_WEIGHT {
        let unfinished = readers.iter_mut().filter(|reader| !reader.is_exhausted);
        let Some(reader) = unfinished.min_by_key(|reader| reader.reached) else { break };
        weight += reader.read_batch(on_rejection).await;
    }

    for reader in readers.iter_mut().filter(|reader| !reader.batches.is_empty()) {
        reader.notes = reader.decoder.take_notes().shifted(reader.start.offset);
    }
}

impl<'a> StreamReader<'a> {
    pub fn new(
        mut decoder: Decoder,
        records: &'a [u8],
        start: &'a IngestPosition,
        is_trusted: bool,
    ) -> Self {
        decoder.list_rejections();
        decoder.note_records();
        Self {
            decoder,
            unread: records,
            start,
            is_trusted,
            offset: start.offset,
            reached: None,
            is_exhausted: records.is_empty(),
            batches: Vec::new(),
            notes: RecordNotes::default(),
            tally: Tally::default(),
            kinds: UntypedCounts::default(),
        }
    }

    /// Adds the next batch to the portion, and returns its weight.
    async fn read_batch(&mut self, on_rejection: OnRejection<'_>) -> usize {
        let mut next = self.decoder.next_batch(self.unread.is_empty());
        while next.is_none() && !self.unread.is_empty() {
            self.decode_chunk(on_rejection).await;
            next = self.decoder.next_batch(self.unread.is_empty());
        }
        self.report_rejections(on_rejection);
        let Some(mut batch) = next else {
            self.is_exhausted = true;
            return 0;
        };

        self.kinds.observe(&batch);
        self.tally.arrivals.observe(&batch);
        self.tally.relays.observe(&batch);
        if !self.is_trusted {
            batch.mark_untrusted();
        }

        // The decoder counts from the start of the request.
        for event in &mut batch.events {
            event.position.offset += self.start.offset;
        }
        batch.end_offset += self.start.offset;

        let weight = batch.events.iter().map(parsers::weight).sum();
        let start = std::mem::replace(&mut self.offset, batch.end_offset);
        self.reached = batch.latest().or(self.reached);
        self.batches.push(PositionedBatch { batch, start });
        weight
    }

    async fn decode_chunk(&mut self, on_rejection: OnRejection<'_>) {
        self.report_rejections(on_rejection);
        tokio::task::yield_now().await;

        let (chunk, rest) = self.unread.split_at(self.unread.len().min(CHUNK_BYTES));
        self.unread = rest;
        parallel_decoding::push(&mut self.decoder, chunk).await;
        if rest.is_empty() {
            self.decoder.finish();
        }
    }

    fn report_rejections(&mut self, on_rejection: OnRejection<'_>) {
        for parsers::Rejection { line, error } in self.decoder.take_rejections() {
            self.tally.reject((&error).into(), 1, || error.to_string());
            on_rejection(line, &error);
        }
    }

    pub const fn is_exhausted(&self) -> bool {
        self.is_exhausted
    }

    pub fn drop_portion(&mut self) {
        self.batches.clear();
        self.notes = RecordNotes::default();
    }

    /// Returns the current portion, unless it is empty.
    pub fn received(&self) -> Option<Received<'_>> {
        let Self { start, batches, notes, .. } = self;
        (!batches.is_empty()).then(|| Received { source: &start.stream, batches, notes })
    }

    pub fn into_outcome(self, rules: &RuleSet) -> PushOutcome {
        let Self { decoder, start, offset, mut tally, kinds, .. } = self;
        let counts = decoder.counts();
        tally.set_events(counts.events, &kinds, rules);

        let end = IngestPosition { stream: start.stream.clone(), offset };
        PushOutcome {
            start: start.clone(),
            end,
            counts,
            tally,
            examples: quarantine_samples(&decoder),
            not_archived: None,
        }
    }
}
